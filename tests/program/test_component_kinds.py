"""Tests what `pic.Exposure` makes of the Services and Secrets of its program."""

import pulumi
import pytest

import pic
from dev.pangolin_api import Pangolin
from pic.cluster.listing import CORE
from tests.support import api as apis
from tests.support import loopback_names
from tests.support.component_mocks import INGRESS, MockedStack
from tests.support.wording import says

HOST = "a.example.com"
PORTS = {"pangolin.ingress.k8s.io/tcp-ports": "15432:80"}


@pytest.fixture
def server():
    with Pangolin() as server:
        yield server


@pytest.fixture
def stack(api, server, tmp_path):
    apis.fill_cluster(api, [])
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}
    return MockedStack(api, {**environment, "PANGOLIN_API_KEY": server.key})


def expose(server, token, body, **arguments):
    pic.Exposure(
        "public",
        ingresses=[pulumi.CustomResource(token, "given", body)],
        targets=["pangolin-api"],
        pangolin_org="home",
        default_tunnel="home",
        register_namespace="pic",
        **{"pangolin_url": server.url, **arguments},
    )


def service(name, annotations):
    metadata = {"name": name, "namespace": "prod", "uid": name, "annotations": annotations}
    return {**apis.service(), "metadata": metadata}


def test_only_a_service_that_is_given_gets_its_ports(stack, api, server):
    given = service("db", PORTS)
    other = service("other", dict.fromkeys(PORTS, "15433:80"))
    api.set_objects(f"{CORE}/services", given, other)
    policy = {"prod": ["tcp:15432-15433"]}

    outcome = stack.pulumi(
        "preview", lambda: expose(server, "kubernetes:core/v1:Service", given, port_policy=policy)
    )

    assert (outcome.error, list(outcome.outputs["hosts"])) == ("", ["tcp:15432"])


def test_a_given_service_learns_that_no_policy_allows_its_port(stack, api, server):
    given = service("db", PORTS)
    api.set_objects(f"{CORE}/services", given)

    outcome = stack.pulumi("preview", lambda: expose(server, "kubernetes:core/v1:Service", given))

    assert outcome.outputs["hosts"] == {}
    assert "PortNotAllowed" in outcome.said("WARNING")


def test_the_source_ranges_of_a_given_service_hold_its_port(stack, api, server):
    given = service("db", PORTS)
    given["spec"] = {**given["spec"], "loadBalancerSourceRanges": ["192.0.2.0/24"]}
    api.set_objects(f"{CORE}/services", given)
    arguments = {"port_policy": {"prod": ["tcp:15432"]}, "foreign_protection": "hold"}

    outcome = stack.pulumi(
        "preview", lambda: expose(server, "kubernetes:core/v1:Service", given, **arguments)
    )

    assert outcome.outputs["hosts"] == {}
    assert "loadBalancerSourceRanges" in outcome.said("WARNING")


def test_a_preview_shows_a_host_whose_secret_is_still_to_come_but_no_run_exposes_it(stack, server):
    def program():
        body = apis.ingress("web", HOST, pincode_secret_ref="door")  # noqa: S106 - a name
        expose(server, INGRESS, body, read_secrets=True)

    preview, run = stack.pulumi("preview", program), stack.pulumi("up", program)

    assert (preview.error, preview.declared) == ("", [f"public/{HOST}"])
    assert says(preview.said("INFO"), "prod/door", "depends_on")
    assert (run.error, run.declared) == ("", [])
    assert "SecretUnusable" in run.said("WARNING")


def test_after_a_lost_state_the_refusal_names_the_id_that_finds_the_hosts_again(stack, api, server):
    given = service("db", PORTS)
    api.set_objects(f"{CORE}/services", given)

    def program(**arguments):
        policy = {"prod": ["tcp:15432"]}
        expose(server, "kubernetes:core/v1:Service", given, port_policy=policy, **arguments)

    stack_id = stack.pulumi("up", program).outputs["pic"]["settings"]["stackId"]
    register = [it["inputs"] for it in stack.state if it["type"].endswith(":ConfigMap")]
    api.set_objects(apis.REGISTER, *register)
    stack.state = []

    refusal = stack.pulumi("up", program).error
    assert says(refusal, stack_id, "stack_id", varying={stack_id: "<id>"})
    assert stack.pulumi("up", lambda: program(stack_id=stack_id)).error == ""


def test_the_host_of_the_api_is_not_exposed_and_the_state_explains_a_silent_api(
    stack, api, server, monkeypatch
):
    loopback_names.resolve_all(monkeypatch)
    given = apis.ingress("web", "api.example.com", HOST)
    apis.fill_cluster(api, [given])
    url = loopback_names.named(server.url, "api.example.com")

    outcome = stack.pulumi("preview", lambda: expose(server, INGRESS, given, pangolin_url=url))
    assert (outcome.error, list(outcome.outputs["hosts"])) == ("", [HOST])

    assert stack.pulumi("up", lambda: expose(server, INGRESS, given)).error == ""
    api.set_objects(apis.REGISTER)
    with apis.serving() as backend:
        url = loopback_names.named(backend.server, "api.example.com")
        outcome = stack.pulumi("up", lambda: expose(server, INGRESS, given, pangolin_url=url))
    assert says(outcome.error, "api.example.com", varying={r":\d{5}\b": ":<port>"})
