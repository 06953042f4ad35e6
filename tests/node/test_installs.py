"""Each install gets from its values to its first host, object or record."""

from pathlib import Path

import pytest
import yaml

from dev.node import images
from dev.setup import programs
from tests.node.installs import LOGIN, RECORD
from tests.support.helm import CHART

DEV = Path(__file__).parents[2] / "dev"
TARGET_IP = "192.0.2.10"


def test_the_integration_api_gets_a_site_and_a_host(install, pangolin, pangolin_values, measure):
    install.expose("wiki", annotations=LOGIN)

    install.deploy(pangolin_values)

    assert install.newt_was_ready
    install.cluster.until(lambda: pangolin.reach("wiki.example.com") == "login", "host")
    memory = measure()
    assert [site["name"] for site in pangolin.store.sites.values()] == ["Home", "pic"]
    assert [route.host for route in pangolin.routes] == ["wiki.example.com"]
    assert memory.working_set <= memory.request


def test_the_operator_gets_an_object(install, measure):
    install.program = programs.helm3
    tunnels = yaml.safe_load_all((DEV / "examples/01-one-host/tunnels.yaml").read_text())
    statuses = yaml.safe_load_all((DEV / "demos/tutorial-status.yaml").read_text())
    for wanted, reported in zip(tunnels, statuses, strict=True):
        wanted["metadata"]["namespace"] = reported["metadata"]["namespace"] = "apps"
        install.apply(wanted)
        words = ("apply", "--server-side", "--subresource=status", "--field-manager=operator")
        install.cluster.kubectl(*words, "--filename=-", stdin=yaml.safe_dump(reported))
    install.expose("wiki")

    install.deploy({"settings": {"tunnelNamespace": "apps"}})

    install.cluster.until(lambda: install.get("pangolinresources", namespace="apps"), "object")
    memory = measure()
    (resource,) = install.get("pangolinresources", namespace="apps")
    assert resource["spec"]["httpConfig"]["subdomain"] == "wiki"
    assert memory.working_set <= memory.request


def test_pihole_alone_gets_a_record(install, pihole, pihole_url, measure):
    install.secret("pic-pihole", password=pihole.password)
    install.expose("nas", annotations=RECORD)

    install.deploy({"settings": {"piholeUrl": pihole_url, "piholeTargetIp": TARGET_IP}})

    install.cluster.until(lambda: pihole.lines, "record")
    memory = measure()
    assert [line.split()[:2] for line in pihole.lines] == [[TARGET_IP, "nas.example.com"]]
    assert memory.working_set <= memory.request


@pytest.fixture
def account(bare):
    """The name of an account with the roles that the chart grants for Pi-hole alone."""
    values = {"settings": {"piholeUrl": "http://192.0.2.1", "piholeTargetIp": TARGET_IP}}
    only = "--show-only=templates/accounts.yaml"
    roles = bare.helm("template", "pic", CHART, only, values=values).stdout
    bare.cluster.kubectl("create", "--filename=-", stdin=roles)
    yield "pic-watch"
    bare.cluster.kubectl("delete", "--filename=-", stdin=roles)


def test_the_image_with_three_variables_gets_a_record(bare, account, pihole, pihole_url):
    variables = {
        "PIHOLE_URL": pihole_url,
        "PIHOLE_API_TOKEN": pihole.password,
        "DEFAULT_TARGET_IP": TARGET_IP,
    }
    container = {
        "name": "pic",
        "image": f"{images.REPOSITORY}:{images.CURRENT}",
        "env": [{"name": name, "value": value} for name, value in variables.items()],
        # Only the namespace's Pod Security level asks for these.
        "securityContext": {
            "allowPrivilegeEscalation": False,
            "capabilities": {"drop": ["ALL"]},
            "runAsNonRoot": True,
            "seccompProfile": {"type": "RuntimeDefault"},
        },
    }
    labels = {"app.kubernetes.io/component": "watch"}
    metadata = {"name": "pic", "namespace": "pic", "labels": labels}
    spec = {"serviceAccountName": account, "containers": [container]}
    bare.expose("nas", annotations=RECORD)

    bare.apply({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})

    bare.cluster.until(lambda: pihole.lines, "record")
    assert [line.split()[:2] for line in pihole.lines] == [[TARGET_IP, "nas.example.com"]]
