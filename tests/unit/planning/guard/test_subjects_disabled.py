"""`enabled: "false"` removes a host outside the limits, whatever its source and its target are."""

import pytest

from dev.gateway_api.objects import HOST, gateway, listener, route, rule
from tests.support.rebuilding import WAYS, host, new_lab
from tests.support.routes import THROUGH, World, annotated

A, B = host("a"), host("b")
STAYING = route(key="apps/staying", hostnames=[B])
WEB, API, GUEST = route(), route(rule("/api"), key="apps/api"), route(rule("/x"), key="guest/x")
both_targets = pytest.mark.parametrize("gateways", ["edge/public", [THROUGH]])


def off(body):
    return annotated(body, enabled="false")


def on(body):
    return annotated(body, enabled="true")


def held_after(gateways, before, after, **settings):
    """Deploy some routes, replace them by others, and return the verdict on each held host."""
    world = World(gateways=gateways, maxRemovals=0)
    for objects in before:
        world.deploy(on(STAYING), *objects)
    assert HOST in world.plan.hosts
    world.values.update(settings)
    world.see(on(STAYING), *after)
    assert (HOST in world.plan.hosts) == bool(world.plan.held)
    return {it.host: it.verdict for it in world.plan.held}


@both_targets
@pytest.mark.parametrize(
    "after",
    [
        [gateway(), off(WEB), off(API)],
        [off(gateway()), WEB, API],
        [gateway(), off(WEB)],
        [gateway(), off(API)],
    ],
    ids=["both routes", "their Gateway", "the older route", "the newer route"],
)
def test_routes_that_are_switched_off_remove_their_host(gateways, after):
    assert held_after(gateways, [[gateway(), WEB, API]], after) == {}


@both_targets
def test_a_route_that_has_its_host_from_the_listener_removes_it_too(gateways):
    parent = gateway(listener(hostname=HOST), listener("other", hostname=B))
    nameless = route(hostnames=[])
    nameless["spec"]["parentRefs"][0]["sectionName"] = "http"

    assert held_after(gateways, [[parent, nameless]], [parent, off(nameless)]) == {}


@both_targets
def test_a_deleted_route_counts_although_routes_opt_in_one_by_one(gateways):
    # With `target: routes`, Kubernetes would delete the object together with its route.
    renamed = on(route(hostnames=["other.example.com"]))

    held = held_after(gateways, [[off(gateway()), on(WEB)]], [off(gateway()), renamed])

    assert held == {HOST: "removed"}


def test_a_route_that_was_always_off_does_not_excuse_the_deletion_of_another():
    before = [[gateway(), WEB], [gateway(), WEB, off(API)]]

    assert held_after([THROUGH], before, [gateway(), off(API)]) == {HOST: "removed"}


def test_a_guest_does_not_make_the_removal_of_a_host_exempt():
    before = [[gateway(), WEB], [gateway(), WEB, GUEST]]

    assert held_after([THROUGH], before, [gateway(), off(GUEST)]) == {HOST: "removed"}


def test_a_route_in_the_namespace_of_the_gateway_does_not_either():
    after = [gateway(), off(route(key="edge/x"))]

    assert held_after([THROUGH], [[gateway(), WEB]], after) == {HOST: "removed"}


def test_a_host_counts_while_one_of_its_routes_still_asks_for_it():
    after = [gateway(), WEB, off(API)]

    held = held_after([THROUGH], [[gateway(), WEB, API]], after, hostPolicy={"apps": [B]})

    assert held == {HOST: "removed"}


@pytest.mark.slow
@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize(("namespace", "held"), [("red", {}), ("blue", {A: {"removed"}})])
def test_only_its_owner_switches_a_host_in_pangolin_off(way, namespace, held):
    with new_lab() as lab:
        lab.expose("a", way)
        lab.expose("b", way)
        lab.up()
        lab.delete("a")
        lab.expose("a", way, namespace, enabled="false")

        assert (lab.up(maxRemovals=0).held, A in lab.ids) == (held, bool(held))
