"""Tests that pic finds the Service, the port and the scheme of Gateways as they are installed."""

import pytest

from dev.gateway_api.objects import gateway, listener, parent, route, rule
from tests.support.installed_gateways import (
    CHART,
    MERGED,
    OWNED,
    STANDARD,
    TRAEFIK_PORTS,
    balanced,
    cilium,
    envoy,
    secure,
    service,
    traefik,
    with_address,
)
from tests.support.routes import EXPOSED, HELD, TRUSTED, World, conditions, judged
from tests.support.wording import says

ROUTE = judged(route(), conditions(observedGeneration=2))
WEB = listener("web", port=8000)
NUMBERED = [{"port": 80, "targetPort": 81}, {"port": 443, "targetPort": 444}]
INSTALLED = {
    "traefik": traefik(),
    "traefik elsewhere": traefik(namespace="proxies"),
    "traefik, other names": traefik(listener(port=8000), secure(port=8443)),
    "traefik, other ports": traefik(listener("web", port=81), secure("websecure", 444)),
    "traefik, numbers": traefik(listener(port=81), secure(port=444), ports=NUMBERED),
    "envoy": envoy(),
    "envoy merged": envoy(MERGED),
    "envoy beside its Gateway": envoy({**OWNED, **STANDARD}, "edge"),
    "envoy elsewhere": envoy(namespace="network", parametersRef={"namespace": "network"}),
    "cilium": cilium(),
    "older cilium": cilium({}, "ListenersNotReady"),
}
IMITATIONS = [
    *(with_address(service(f"apps/s{at}", it)) for at, it in enumerate((OWNED, MERGED, STANDARD))),
    with_address(service("apps/traefik", CHART, [{"port": 8000}, {"port": 8443}])),
    service(
        "envoy-gateway-system/of-a-tenant",
        {**OWNED, **MERGED, "gateway.envoyproxy.io/owning-gateway-namespace": "apps"},
    ),
]


def through(targets="pangolin-api", **entry):
    entry = {"gateway": "edge/*", "target": "gateway", **entry}
    if entry["target"] == "gateway":
        entry |= TRUSTED
    return World(targets=targets, gateways=[entry])


def way(scheme, port, namespace="edge"):
    return [f"/ → {scheme}://proxy.{namespace}.svc.cluster.local:{port}"]


@pytest.mark.parametrize("address", [list, balanced])
@pytest.mark.parametrize("name", INSTALLED)
def test_the_service_is_found_among_imitations(name, address):
    objects = address(INSTALLED[name])
    namespace = objects[1]["metadata"]["namespace"]
    for target, scheme, port in (("pangolin-api", "https", 443), ("pangolin", "http", 80)):
        world = through(target)

        assert world.see(*objects, *IMITATIONS, ROUTE) == EXPOSED
        assert (world.backends, world.notices) == (way(scheme, port, namespace), [])


@pytest.mark.parametrize("name", INSTALLED)
def test_no_imitation_replaces_a_missing_service(name):
    its_gateway, _, *others = INSTALLED[name]
    world = through("pangolin").deploy(*INSTALLED[name], ROUTE)
    before = world.backends

    assert world.see(its_gateway, *others, *IMITATIONS, ROUTE) == HELD
    assert world.backends == before


def test_in_an_unknown_namespace_only_the_address_counts():
    objects, neighbour = envoy(namespace="network"), with_address(service("apps/other", {}))

    assert through().see(*objects, ROUTE) == {}
    assert through().see(*balanced(objects), neighbour, ROUTE) == EXPOSED
    assert through().see(*balanced(objects), *IMITATIONS, ROUTE) == {}


def test_several_services_are_named():
    world, second = through(), service("edge/internal", CHART, TRAEFIK_PORTS)

    assert world.see(*traefik(), second, ROUTE) == {}
    assert says(world.notices, "edge/internal:443", "edge/proxy:443")
    assert world.see(*balanced(traefik()), second, ROUTE) == EXPOSED


def test_the_name_of_a_listener_does_not_lead_to_the_port_of_another_gateway():
    internal = gateway(secure(port=8443), key="edge/internal")

    assert through().see(*traefik(secure("websecure", 9443)), internal, ROUTE) == {}


@pytest.mark.parametrize(
    ("port", "expected"),
    [(443, way("https", 443)), ("websecure", way("https", 443)), (80, way("http", 80))],
)
def test_a_named_port_has_the_scheme_of_its_listener(port, expected):
    world = through(service=f"proxy:{port}")
    world.see(*traefik(), ROUTE)

    assert (world.backends, world.notices) == (expected, [])


@pytest.mark.parametrize(
    ("objects", "port"),
    [(traefik(ports=[{"port": 7000}]), 7000), (traefik(listener(port=8443)), 443)],
    ids=["no listener", "HTTP at websecure"],
)
def test_plain_http_is_not_guessed(objects, port):
    told = through("pangolin", service=f"proxy:{port}", scheme="http").deploy(*objects, ROUTE)
    world = through("pangolin", service=f"proxy:{port}")

    assert world.see(*objects, ROUTE) == {}
    assert says(world.notices, "scheme", f"edge/proxy:{port}")
    world.deployed = told.deployed
    assert world.see(*objects, ROUTE) == HELD


@pytest.mark.parametrize(
    ("only", "entry"),
    [(WEB, {"service": "proxy:443"}), (secure(port=8443), {"scheme": "http"})],
    ids=["port", "scheme"],
)
def test_a_setting_that_misses_the_listener_is_told(only, entry):
    world = through(**entry)

    assert world.see(*traefik(only), ROUTE) == EXPOSED
    assert says(world.notices, "TargetCannot", only["name"])


@pytest.mark.parametrize(
    ("status", "hosts"),
    [
        (conditions(status="Unknown", reason="Pending"), EXPOSED),
        (conditions(status="Unknown", reason="Pending", observedGeneration=1), {}),
    ],
)
def test_the_default_conditions_are_no_controller(status, hosts):
    assert World().see({**gateway(), "status": status}, route()) == hosts


def test_other_trouble_than_the_address_still_counts():
    assert through().see(*cilium(reason="NoResources"), ROUTE) == {}


@pytest.mark.parametrize("target", ["gateway", "routes"])
def test_routes_on_two_gateways_are_one_host_without_duplicates(target):
    parents = [parent(), parent("edge/second")]
    routes = [route(rule(f"/{it}"), key=f"apps/{it}", parentRefs=parents) for it in "ab"]
    second = service("edge/second", dict.fromkeys(STANDARD, "second"))
    services = service("edge/proxy", STANDARD), second, service("apps/web", {})
    world = through(target=target)

    assert world.see(gateway(), gateway(key="edge/second"), *services, *routes) == EXPOSED
    assert world.notices == []
    assert [fate.host for it in world.plan.sources for fate in it.hosts] == [*EXPOSED] * 2


def test_gateways_without_the_source_expose_nothing_and_warn():
    world = World(sources="ingress")

    assert world.see() == {}
    assert [it.level for it in world.plan.notices] == ["Warning"]
    assert says(world.notices, "httproute", "pic:sources")
