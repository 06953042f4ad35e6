"""Tests hosts that lead through their Gateway."""

import pytest

from dev.gateway_api.objects import (
    HOST,
    Object,
    filtered,
    gateway,
    listener,
    named,
    route,
)
from pic.model.access_control.access import Access
from tests.support.pass_through import passing
from tests.support.routes import (
    EXPOSED,
    THROUGH,
    TRUSTED,
    World,
    annotated,
    with_metadata,
)

FOUND = [{"gateway": "edge/public", "target": "gateway", **TRUSTED}]
LABEL = {"gateway.networking.k8s.io/gateway-name": "public"}
SECURE = listener("https", port=443, protocol="HTTPS")


def proxy(key: str = "edge/proxy", **spec: object) -> Object:
    return named("Service", key, {"ports": [{"port": 80}, {"port": 443}], **spec})


def at(address: str) -> Object:
    return {**gateway(), "status": {"addresses": [{"value": address}]}}


def test_the_routes_of_all_namespaces_share_one_object_of_the_gateway() -> None:
    guarded = annotated(route(filtered("ExternalAuth"), key="auth/web"), sso="true")
    world = World(gateways=[THROUGH]).deploy(gateway(), annotated(route(), sso="true"), guarded)

    (resource,), (live,) = world.plan.resources, world.deployed["PangolinResource"]

    assert [it.about.title for it in resource.owners] == ["Gateway edge/public"]
    assert (world.backends, world.notices) == (["/ → http://proxy.edge.svc.cluster.local:80"], [])
    assert [it.ending for it in world.plan.sources] == ["exposed"] * 2
    assert (live["metadata"]["namespace"], live["metadata"].get("ownerReferences")) == (
        "edge",
        None,
    )


@pytest.mark.parametrize(
    ("objects", "address"),
    [
        ([gateway(), with_metadata(proxy(), labels=LABEL)], "proxy.edge"),
        ([at("10.0.0.7"), proxy("envoy/lb", clusterIP="10.0.0.7"), proxy()], "lb.envoy"),
        ([at("lb.envoy.svc.cluster.local"), proxy("envoy/lb"), proxy()], "lb.envoy"),
        (
            [
                at("192.0.2.1"),
                {**proxy(), "status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.1"}]}}},
            ],
            "proxy.edge",
        ),
    ],
)
def test_the_service_is_found_by_label_or_address(objects: list[Object], address: str) -> None:
    world = World(gateways=FOUND).deploy(*objects, route())

    assert world.backends == [f"/ → http://{address}.svc.cluster.local:80"]


@pytest.mark.parametrize("keys", [["evil/proxy"], ["edge/one", "edge/two"]])
def test_a_service_is_not_guessed(keys: list[str]) -> None:
    world = World(gateways=FOUND)

    assert (
        world.see(gateway(), route(), *(with_metadata(proxy(it), labels=LABEL) for it in keys))
        == {}
    )
    assert world.reasons == [("HTTPRoute apps/web", "BackendNotFound")]


@pytest.mark.parametrize("fields", [{"service": "proxy:443"}, {"scheme": "https"}])
def test_https_needs_a_target_that_sends_the_server_name(fields: Object) -> None:
    objects, entries = (gateway(listener(), SECURE), route()), [{**THROUGH, **fields}]
    operator, own = World(gateways=entries), World(gateways=entries, targets="pangolin-api")

    assert (operator.see(*objects), own.see(*objects)) == ({}, EXPOSED)
    assert operator.reasons == [("HTTPRoute apps/web", "TargetCannot")]
    assert own.plan.resources[0].spec.access == Access(
        pass_through=passing(host_header=HOST, tls_server_name=HOST)
    )


def test_a_route_cannot_reach_the_host_of_another_one_at_the_gateway() -> None:
    world = World(gateways=[THROUGH], targets="pangolin-api")
    sly = annotated(route(), host_header="admin.example.com", subdomain="open")

    assert world.see(gateway(), sly) == EXPOSED
    assert world.plan.resources[0].spec.access == Access(pass_through=passing(host_header=HOST))
    assert world.reasons == [("HTTPRoute apps/web", "TargetCannot")] * 2


def test_the_host_policy_is_about_the_namespace_of_the_route() -> None:
    world = World(gateways=[THROUGH], hostPolicy={"edge": [HOST], "apps": [HOST]})

    assert (world.see(gateway(), route()), world.see(gateway(), route(key="evil/web"))) == (
        EXPOSED,
        {},
    )
