"""Calls the package as the engine does. tests/engine/test_package.py has the real engine."""

import asyncio
import contextvars
import json
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import grpc
import pytest
from google.protobuf import empty_pb2
from google.protobuf.json_format import MessageToDict
from pulumi.runtime import rpc
from pulumi.runtime.proto import provider_pb2, resource_pb2, resource_pb2_grpc

from dev.gateway_api.objects import route
from pic.component.program import Outside, Program
from pic.model.resource_types import COMPONENT_TYPE
from pic.package import provider
from tests.support import api
from tests.support.component_mocks import INGRESS
from tests.support.wording import says

A, B = "a.example.com", "b.example.com"
KEY = rpc._special_sig_key  # noqa: SLF001 - the SDK says what the engine sends


def urn(token, name):
    return f"urn:pulumi:prod::infra::{token}::{name}"


def reference(token, name):
    return {KEY: rpc._special_resource_sig, "urn": urn(token, name)}  # noqa: SLF001


def output(**fields):
    return {KEY: rpc._special_output_value_sig, **fields}  # noqa: SLF001


WEB = reference(INGRESS, "web")
CHART = "kubernetes:helm.sh/v4:Chart"
MEMBERS = [
    reference(f"{CHART}${it}", "c:prod/web") for it in (INGRESS, "kubernetes:apps/v1:Deployment")
]
ROUTE = urn(f"{CHART}$kubernetes:gateway.networking.k8s.io/v1:HTTPRoute", "c:prod/blog")
OF_CHART = [urn(CHART, "chart"), *(it["urn"] for it in MEMBERS)]
STATES = dict.fromkeys([WEB["urn"], MEMBERS[0]["urn"]], api.ingress("web", A, sso="true"))
STATES[ROUTE] = route(key="prod/blog", hostnames=[B])
REFUSALS = {"second": 'resource hook already registered for name "pic:after-create"', "odd": "no"}


class Monitor(resource_pb2_grpc.ResourceMonitorServicer):
    def GetDeploymentInfo(self, *_):  # noqa: N802 - the name in the protocol
        return resource_pb2.DeploymentInfo()

    def RegisterResource(self, request, context):  # noqa: N802 - the name in the protocol
        if request.name in REFUSALS:
            context.abort(grpc.StatusCode.UNKNOWN, REFUSALS[request.name])
        return resource_pb2.RegisterResourceResponse(urn=urn(request.type, request.name))

    def RegisterResourceOutputs(self, *_):  # noqa: N802 - the name in the protocol
        return empty_pb2.Empty()

    def Invoke(self, request, context):  # noqa: N802 - the name in the protocol
        if request.args["urn"] not in STATES:
            context.abort(grpc.StatusCode.UNKNOWN, "unknown resource")
        found = {"urn": request.args["urn"], "state": STATES[request.args["urn"]]}
        return resource_pb2.ResourceInvokeResponse(**{"return": found})


class Context:
    async def abort(self, _code, message):
        return message


@pytest.fixture
def construct(monkeypatch):
    """Return the hosts of a component, or the error. It plans as under mocks, without a cluster."""
    monkeypatch.setattr(provider, "Program", partial(Program, Outside(is_mocked=True)))
    server = grpc.server(ThreadPoolExecutor(2))
    resource_pb2_grpc.add_ResourceMonitorServicer_to_server(Monitor(), server)
    address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
    server.start()

    def construct(inputs, token=COMPONENT_TYPE, name="public"):
        request = provider_pb2.ConstructRequest(
            project="infra", stack="prod", type=token, name=name, monitorEndpoint=address
        )
        request.inputs.update(inputs)
        call = provider.PackageServicer("1.2.3", "").Construct(request, Context())
        answer = contextvars.copy_context().run(asyncio.run, call)
        return answer if isinstance(answer, str) else MessageToDict(answer.state).get("hosts")

    yield construct
    server.stop(None)


@pytest.mark.parametrize(
    "ingresses",
    [
        [WEB],
        WEB,
        [output(value=[*MEMBERS, "prod/monitor"], dependencies=OF_CHART)],
        {"key": WEB},
        [[WEB], output()],
        output(value=[output(value=WEB)]),
    ],
    ids=["list", "one", "chart", "map", "nested", "outputs"],
)
def test_the_resources_are_found_in_each_form_that_an_sdk_sends(construct, ingresses):
    hosts = construct({"ingresses": ingresses, "maxRemovals": 3, "tunnelNamespace": "pangolin"})

    assert {name: it["access"] for name, it in hosts.items()} == {A: "login"}


@pytest.mark.parametrize(
    ("listed", "hosts"),
    [(["prod/blog"], [A, B]), ([ROUTE], [A, B]), ([], [A])],
    ids=["id", "urn", "filtered out"],
)
def test_a_route_of_a_chart_is_found_by_what_the_sdk_of_the_program_has_left(
    construct, listed, hosts
):
    members = output(value=[*MEMBERS, *listed], dependencies=OF_CHART)

    assert sorted(construct({"ingresses": [members], "gateways": ["*/public"]})) == hosts


@pytest.mark.parametrize("unknown", [rpc.UNKNOWN, output()], ids=["plain", "output"])
def test_an_unknown_setting_is_no_mistake(construct, unknown):
    assert construct({"ingresses": [WEB], "domains": [unknown]}) == rpc.UNKNOWN


@pytest.mark.parametrize(
    ("inputs", "facts"),
    [
        ({"defaultTunel": "a"}, ("defaultTunel", "defaultTunnel")),
        ({"default_tunnel": "a"}, ("default_tunnel", "defaultTunnel")),
        ({"name": "a", "opts": {}}, ("name", "opts")),
        ({"maxRemovals": -1}, ("maxRemovals",)),
        ({"maxRemovals": output(value=-1)}, ("maxRemovals",)),
        ({"pangolinOrg": output(value="a", secret=True)}, ("pangolinOrg", "secret")),
        ({"kubeconfig": "a"}, ("kubeconfig", "providers")),
        ({"dependsOn": []}, ("dependsOn", "option")),
        ({"pangolinApiKey": "a"}, ("PANGOLIN_API_KEY",)),
        ({"ingresses": ["web"]}, ("ingresses",)),
        ({"ingresses": [output(value=[{}, {}], dependencies=OF_CHART)]}, ("chart", "dependsOn")),
        ({"ingresses": [None]}, ("ingresses",)),
        ({"ingresses": [reference(CHART, "shop")]}, ("shop", "resources")),
    ],
)
def test_a_wrong_argument_is_named_as_the_package_spells_it(construct, inputs, facts):
    assert says(construct(inputs), *facts)


def test_a_second_process_of_pic_is_explained_and_any_other_error_passes(construct):
    assert says(construct({}, name="second"), "pic.Provider")
    with pytest.raises(Exception, match=r"^no"):
        construct({}, name="odd")


def test_another_type_is_refused(construct):
    assert says(construct({}, "pic:index:Protection"), COMPONENT_TYPE)


def test_the_schema_has_the_version_of_the_plugin():
    call = provider.PackageServicer("1.2.3", "").GetSchema(provider_pb2.GetSchemaRequest(), None)

    assert json.loads(asyncio.run(call).schema)["version"] == "1.2.3"
