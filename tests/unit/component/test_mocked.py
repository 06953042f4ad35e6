"""A team's unit tests: under Pulumi's own mocks, the component plans from what it is given."""

import asyncio
import contextvars
import logging
import subprocess
import sys

import pulumi
import pytest
from pulumi import ResourceOptions

import pic
from dev.gateway_api.objects import gateway, route, rule
from dev.harness.workspace import ROOT
from tests.support import api
from tests.support.component_mocks import INGRESS
from tests.support.wording import says

# Pulumi's mocks open an event loop in each thread, and close none.
pytestmark = pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")

A, B = "a.example.com", "b.example.com"
DIRECT = {"targets": ["pangolin-api"], "default_tunnel": "home"}
GATEWAYS = "kubernetes:gateway.networking.k8s.io/v1"


class Mocks(pulumi.runtime.Mocks):
    def new_resource(self, args):
        return args.name, {} if args.name == "silent" else args.inputs

    def call(self, _args):
        return {}


def hosts_of(program, *, preview=False):
    """Return the hosts of the component that a program returns."""
    found = []

    async def body():
        pulumi.runtime.reset_options()
        pulumi.runtime.set_mocks(Mocks(), preview=preview)
        found.append(await program().hosts.future())
        await pulumi.runtime.stack.wait_for_rpcs()

    contextvars.copy_context().run(asyncio.run, body())
    return found[0]


def ingress(name, *hosts, **annotations):
    return pulumi.CustomResource(INGRESS, name, api.ingress(name, *hosts, **annotations))


@pytest.mark.slow
def test_the_example_passes_with_an_empty_path_and_no_kubeconfig():
    done = subprocess.run(
        [sys.executable, "-m", "unittest"],
        cwd=ROOT / "examples" / "python",
        env={"PATH": "", "PYTHONPATH": str(ROOT), "PYTHONDONTWRITEBYTECODE": "1"},
        capture_output=True,
        text=True,
        check=False,
    )

    assert (done.returncode, "Ran 1 test" in done.stderr) == (0, True), done.stderr


@pytest.mark.parametrize("preview", [False, True])
@pytest.mark.parametrize(
    ("annotations", "settings", "access"),
    [
        ({}, {}, "public"),
        ({"sso": "true"}, {}, "login"),
        ({"block_access": "true"}, DIRECT, "blocked"),
        ({}, {**DIRECT, "default_login": True}, "login"),
        ({"sso": "true", "sso_roles": "Devs"}, DIRECT, "login"),
        ({"password_secret_ref": "shop"}, {**DIRECT, "read_secrets": True}, "login"),
    ],
)
def test_a_host_has_the_access_that_it_asks_for(annotations, settings, access, preview, caplog):
    def program():
        return pic.Exposure("public", ingresses=[ingress("web", A, **annotations)], **settings)

    hosts = hosts_of(program, preview=preview)

    entry = {"url": f"https://{A}", "namespace": "prod", "sources": ["Ingress/prod/web"]}
    assert hosts == {A: {**entry, "access": access}}
    assert [it.message for it in caplog.records if it.levelno >= logging.WARNING] == []


def test_an_address_is_exposed_only_if_the_policy_lists_it():
    def program():
        body = {
            "metadata": {"annotations": {"pangolin.ingress.k8s.io/tcp-ports": "2222:22, 8443:443"}},
            "spec": {"type": "ExternalName", "externalName": "192.168.1.20"},
        }
        service = pulumi.CustomResource("kubernetes:core/v1:Service", "nas", body)
        policies = {
            "port_policy": {"default": ["tcp:2222", "tcp:8443"]},
            "address_policy": {"default": ["192.168.1.20:22"]},
        }
        return pic.Exposure("public", ingresses=[service], **policies, **DIRECT)

    assert list(hosts_of(program)) == ["tcp:2222"]


def test_a_service_has_its_ports_and_an_object_gets_the_defaults_of_a_cluster():
    def program():
        body = {
            "metadata": {"annotations": {"pangolin.ingress.k8s.io/tcp-ports": "5432"}},
            "spec": {"ports": [{"port": 5432}]},
        }
        service = pulumi.CustomResource("kubernetes:core/v1:Service", "db", body)
        policy = {"default": ["tcp:5432"]}
        return pic.Exposure("public", ingresses=[service], port_policy=policy, **DIRECT)

    port = hosts_of(program)["tcp:5432"]

    assert (port["protocol"], port["port"], port["sources"]) == (
        "tcp",
        5432,
        ["Service/default/db"],
    )


@pytest.mark.parametrize("has_gateway", [False, True])
def test_a_route_has_its_host(has_gateway):
    def program():
        body = route(rule(), hostnames=[A], parentRefs=[{"name": "public"}])
        key = f"{body['metadata']['namespace']}/public"
        given = [pulumi.CustomResource(f"{GATEWAYS}:HTTPRoute", "web", body)]
        if has_gateway:
            given.append(pulumi.CustomResource(f"{GATEWAYS}:Gateway", "public", gateway(key=key)))
        return pic.Exposure("public", ingresses=given, gateways=[key], **DIRECT)

    assert [*hosts_of(program)] == [A]


def test_each_test_may_declare_the_same_component_again():
    def program():
        pic.Exposure("public", ingresses=[ingress("web", A)])
        return pic.Exposure("public", ingresses=[ingress("blog", B)])

    assert [*hosts_of(program)] == [B]


def test_what_the_mocks_cannot_show_is_not_taken_for_empty_in_silence(caplog):
    def program():
        chart = pulumi.ComponentResource("kubernetes:helm.sh/v4:Chart", "chart")
        chart.resources = pulumi.Output.from_input(None)
        return pic.Exposure("public", opts=ResourceOptions(depends_on=[chart, ingress("web", A)]))

    assert [*hosts_of(program)] == [A]
    assert says(sorted(it.message for it in caplog.records), "depends_on", "chart")


def test_a_mistake_in_an_ingress_gets_the_warning_of_a_deployment(caplog):
    hosts = hosts_of(lambda: pic.Exposure("public", ingresses=[ingress("web", A, sso="ture")]))

    assert hosts[A]["access"] == "login"
    assert "ture" in caplog.text


def test_an_unknown_argument_makes_the_hosts_unknown():
    def program():
        unknown = pulumi.Output.from_input(pulumi.UNKNOWN)
        return pic.Exposure("public", ingresses=[ingress("web", A)], default_tunnel=unknown)

    assert hosts_of(program, preview=True) is None


def test_mocks_without_outputs_are_told_what_to_return():
    with pytest.raises(pulumi.RunError) as caught:
        hosts_of(lambda: pic.Exposure("public", ingresses=[ingress("silent", A)]))

    assert says(caught.value, "silent", "args.inputs")
