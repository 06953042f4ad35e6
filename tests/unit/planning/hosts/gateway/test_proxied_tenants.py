"""Tests what the route of one tenant can do to the host of another, through a Gateway."""

from dev.gateway_api.objects import HOST, gateway, listener, parent, route
from tests.support.routes import (
    EXPOSED,
    HELD,
    THROUGH,
    World,
    annotated,
    ingress,
    of_year,
    with_metadata,
)

EVIL = route(key="evil/web")


def test_only_a_namespace_that_had_a_host_can_hold_or_block_it() -> None:
    nowhere = [{"kind": "ListenerSet", "name": "none"}]
    ghost = annotated(route(key="evil/web", hostnames=[], parentRefs=nowhere), block_access="true")
    world = World(gateways=[THROUGH]).deploy(gateway(), route())

    assert (world.see(gateway(), ghost), world.see(route(), ghost)) == ({}, HELD)


def test_no_one_joins_the_login_of_another_namespace() -> None:
    world = World(gateways=[THROUGH], targets="pangolin-api")

    world.see(gateway(), annotated(route(), sso="true"), annotated(EVIL, sso_users="e@example.org"))

    assert [(it.spec.http.sso, it.spec.access.users) for it in world.plan.resources] == [(True, ())]
    assert {reason for _, reason in world.reasons} == {"AnnotationConflict"}


def test_an_ingress_in_the_namespace_of_the_gateway_keeps_its_host() -> None:
    own = with_metadata(ingress(), namespace="edge")
    world = World(gateways=[THROUGH]).deploy(gateway(), own)

    assert world.see(gateway(), own, of_year(annotated(EVIL, block_access="true"), 2010)) == EXPOSED
    assert world.reasons == [("HTTPRoute evil/web", "HostConflict")]


def test_the_login_of_a_wildcard_route_counts_for_the_hosts_that_it_covers() -> None:
    wildcard = annotated(route(hostnames=["*.example.com"]), sso="true")
    others = route(key="evil/web", hostnames=[HOST, "app.example.org"])
    world = World(gateways=[THROUGH])

    assert world.see(gateway(), wildcard, others) == {HOST: "login", "app.example.org": "public"}
    assert world.see(gateway(), wildcard) == {}


def test_a_shared_host_keeps_the_login_of_a_route_that_loses_its_listener() -> None:
    guarded = annotated(route(parentRefs=[parent(sectionName="b")]), sso="true")
    both = gateway(listener(), listener("b", port=81))
    world = World(gateways=[THROUGH], tenants="one").deploy(both, guarded, EVIL)

    assert world.see(gateway(), guarded, EVIL) == {HOST: "login (kept)"}
