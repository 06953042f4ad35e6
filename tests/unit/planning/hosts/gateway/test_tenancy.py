"""Tests who owns a host behind a Gateway whose namespace is not that of its routes."""

import re

import pytest

from tests.histories import dashboard, objects
from tests.histories.asks import Tenants
from tests.histories.manifests import Manifests
from tests.histories.pangolin_resources import PangolinResources
from tests.support.controllers import stack_with_traefik
from tests.support.rebuilding import TRUSTED
from tests.support.wording import says

DOOR = {"password-secret-ref": "door"}
BLOCK = {"block-access": "true"}
ANY_HOST = {it: ["*.example.com"] for it in ("red", "blue")}
only_api = pytest.mark.parametrize("stack", ["pangolin-api"], indirect=True)


@pytest.fixture(params=["pangolin-api", "pangolin"])
def stack(request):
    """The namespace red has the hosts a and c behind the Gateway gates/public."""
    with stack_with_traefik() as made:
        entry = {"gateway": "gates/public", "target": "gateway", "service": "web:80"} | TRUSTED
        made.settings |= {"controllers": None, "hostPolicy": None, "targets": [request.param]}
        made.settings |= {"sources": ["ingress", "httproute"], "gateways": [entry]}
        if request.param == "pangolin":
            Manifests(made.site, Tenants()).install_tunnels()
            made.settings |= {"tunnelNamespace": "gates", "resourceSchema": "targets"}
        made.site.put("Gateway", "gates", "public", objects.gateway({}, admits=True))
        made.site.put("Service", "gates", "web", objects.backend())
        route(made, "red/a")
        route(made, "red/c")
        assert made.up() == 0
        yield made


def route(stack, key, annotations=(), **spec):
    namespace, name = key.split("/")
    body = objects.route(name, dict(annotations), 80, "gates")
    body["spec"] |= spec
    stack.site.pause(seconds=1)
    stack.site.put("HTTPRoute", namespace, name, body)


def red_leaves(stack):
    stack.site.delete("HTTPRoute", "red", "a")


def live(stack):
    objects_ = PangolinResources(stack.site.cluster).lives("a")
    return next(iter(objects_ or dashboard.lives(stack.server.store, "a")), None)


def offered(stack):
    return re.search("[0-9a-f]{16}", stack.notices()["HostConflict"])[0]


@pytest.mark.slow
@pytest.mark.parametrize("joins_first", [False, True])
def test_a_host_stays_reserved_for_the_namespace_of_its_routes(stack, joins_first):
    route(stack, "blue/a2")
    if joins_first:
        assert stack.up() == 0
    red_leaves(stack)

    assert (stack.up(), live(stack)) == (8, None)
    held = stack.held()["moved"]
    assert (held["stays"], held["insteadOf"]) == ("red (public)", "blue (public)")
    stack.site.pause(hours=25)
    assert (stack.up(), bool(live(stack))) == (0, True)


def test_an_approved_move_keeps_the_object_and_ends_the_old_ownership(stack):
    before = live(stack)
    route(stack, "blue/a")
    red_leaves(stack)

    assert stack.up(acknowledge=stack.held()["moved"]["digest"]) == 0
    assert live(stack) == before
    route(stack, "red/a")
    stack.site.delete("HTTPRoute", "blue", "a")
    assert "moved" in stack.held()


def test_the_settings_allow_a_move_as_for_any_host(stack):
    route(stack, "blue/a")
    red_leaves(stack)

    allowing = {"hostPolicy": ANY_HOST}, {"maxMoves": 1}, {"tenants": "one"}
    assert [stack.held(**it) for it in allowing] == [{}] * 3
    assert stack.up(maxMoves=1, defaultLogin=True) == 0
    assert live(stack).door.sso


@pytest.mark.slow
def test_a_removal_is_judged_by_the_namespace_of_the_routes(stack):
    stack.settings |= {"maxRemovals": 0, "maxRemovalRatio": 0}
    route(stack, "blue/b")
    stack.up()

    assert "outside" in stack.held(namespaces=["blue", "gates"])
    red_leaves(stack)
    assert stack.held(ephemeral=["red"]) == {}
    assert "removed" in stack.held(ephemeral=["gates"])


@pytest.mark.slow
def test_a_guest_becomes_an_owner_by_a_digest(stack):
    route(stack, "blue/a2")
    digest = offered(stack)

    assert says(stack.notices()["HostConflict"].replace(digest, "DIGEST"), "red", "blue")
    assert "HostConflict" not in stack.notices(tenants="one")
    assert "AcknowledgementUnused" not in stack.notices(acknowledge=digest)
    assert stack.up(acknowledge=digest) == 0
    red_leaves(stack)
    assert (stack.up(), bool(live(stack))) == (0, True)


def test_a_watcher_takes_the_digest_of_a_guest(stack):
    route(stack, "blue/a2")

    assert stack.approve_through_watcher(offered(stack)) == offered(stack)


def test_a_guest_does_not_choose_the_tunnel_although_its_route_is_older(stack):
    before = live(stack)
    red_leaves(stack)
    route(stack, "blue/a2", {"tunnel-name": "office"})
    route(stack, "red/a")

    assert (stack.up(), live(stack)) == (0, before)


@pytest.mark.slow
@pytest.mark.parametrize("shares", [False, True])
def test_an_owner_whose_route_is_detached_keeps_the_host(stack, shares):
    route(stack, "blue/a2")
    stack.up(acknowledge=offered(stack) if shares else None)
    route(stack, "red/a", parentRefs=[{"name": "public", "namespace": "gates", "port": 1}])

    assert (stack.up(), bool(live(stack))) == (0, True)
    route(stack, "red/a")
    stack.site.delete("HTTPRoute", "blue", "a2")
    assert stack.held() == {}


def test_a_wildcard_route_owns_no_host_that_it_protects(stack):
    route(stack, "blue/d", {"sso": "true"}, hostnames=["*.example.com"])
    route(stack, "red/b", {"sso": "true"})
    assert stack.up() == 0

    stack.site.delete("HTTPRoute", "red", "b")
    route(stack, "blue/b")

    assert stack.held()["moved"]["host"] == "b.example.com"


def test_an_ingress_beside_the_gateway_needs_a_digest_to_take_the_host(stack):
    stack.site.put("Ingress", "gates", "a", objects.ingress("a", BLOCK, 81))

    assert (stack.up(), live(stack).door.blocked) == (0, False)
    assert (stack.up(acknowledge=offered(stack)), live(stack).door.blocked) == (0, True)


@pytest.mark.slow
def test_an_owner_who_leaves_the_gateway_keeps_the_host_and_can_close_it(stack):
    route(stack, "blue/a2")
    red_leaves(stack)
    stack.site.put("Ingress", "red", "a", objects.ingress("a", BLOCK, 80))

    assert (stack.up(), live(stack).door.blocked) == (8, True)
    assert stack.up(acknowledge=stack.held()["moved"]["digest"]) == 0
    assert live(stack).backends == {"red"}


@pytest.mark.parametrize(("asked", "part"), [(BLOCK, "blocked"), (DOOR, "sso")])
def test_the_owner_closes_the_host_by_an_ingress_that_does_not_get_it(stack, asked, part):
    stack.site.put("Ingress", "red", "a2", objects.ingress("a2", asked, 80))

    assert (stack.up(), getattr(live(stack).door, part)) == (0 if asked == BLOCK else 6, True)


@only_api
def test_the_owner_removes_a_role_while_the_way_from_the_gateway_is_held(stack):
    route(stack, "red/a", {"sso-roles": "Devs, Ops"})
    stack.up()
    red_leaves(stack)
    stack.site.put("Ingress", "red", "a", objects.ingress("a", {"sso-roles": "Devs"}, 80))

    assert (stack.up(), len(live(stack).door.roles), live(stack).backends) == (8, 1, set())


def test_a_host_is_kept_and_closed_while_its_way_around_the_gateway_has_an_error(stack):
    before = live(stack)
    stack.settings |= {"gateways": ["gates/public"], "tenants": "one"}
    route(stack, "red/a", BLOCK, rules=[{"backendRefs": [{"name": "missing", "port": 80}]}])

    assert stack.up() == 0
    assert live(stack) == before._replace(door=before.door.but(blocked=True))


def test_a_host_is_kept_while_its_way_to_the_gateway_has_an_error(stack):
    assert stack.up(gateways=["gates/public"], tenants="one") == 0
    before = live(stack)
    stack.site.delete("Service", "gates", "web")

    assert (stack.up(), live(stack), before.backends) == (0, before, {"red"})


def test_a_host_is_kept_while_the_next_gateway_of_its_owner_is_missing(stack):
    before = live(stack)
    stack.settings["gateways"] += ["gates/next"]
    route(stack, "red/a", parentRefs=[{"name": "next", "namespace": "gates"}])

    assert (stack.up(), live(stack)) == (0, before)


def test_a_route_of_another_proxy_in_the_same_namespace_is_no_guest(stack):
    stack.settings["gateways"] += [{"gateway": "gates/b", "target": "gateway", "service": "b:80"}]
    stack.site.put("Gateway", "gates", "b", objects.gateway({}, admits=True))
    stack.site.put("Service", "gates", "b", objects.backend())
    before = live(stack)
    route(stack, "blue/a2", BLOCK, parentRefs=[{"name": "b", "namespace": "gates"}])

    assert (stack.up(), live(stack)) == (0, before)
    assert says(stack.notices()["HostConflict"], "red/a", "gates/public")


def test_a_guest_cannot_close_a_host_that_waits_for_its_removal(stack):
    route(stack, "blue/a2", BLOCK)
    red_leaves(stack)

    assert (stack.up(maxRemovals=0, maxRemovalRatio=0), live(stack).door.blocked) == (8, False)


@pytest.mark.slow
@only_api
@pytest.mark.parametrize(("had", "password"), [({}, ""), (DOOR, "red-first")])
def test_the_secret_of_a_guest_is_held_while_the_owner_can_close(stack, had, password):
    stack.settings["hostPolicy"] = ANY_HOST
    route(stack, "red/a", had)
    stack.up()
    route(stack, "red/a", BLOCK)
    route(stack, "blue/a2", DOOR)

    assert (stack.up(), live(stack).door.password, live(stack).door.blocked) == (8, password, True)
    held = stack.held()["moved"]
    assert says(held["reason"], "blue/door")
    assert (stack.up(acknowledge=held["digest"]), live(stack).door.password) == (0, "blue-first")
    assert stack.held() == {}


@only_api
def test_a_guest_gains_nothing_by_keeping_a_host_from_coming_back(stack):
    red_leaves(stack)
    stack.up()
    route(stack, "blue/a2", DOOR)
    route(stack, "red/a")
    assert stack.up() == 8

    stack.site.pause(hours=25)

    assert (stack.up(), live(stack)) == (8, None)


@only_api
def test_the_password_of_the_old_owner_ends_with_a_move(stack):
    route(stack, "red/a", DOOR)
    stack.up()
    red_leaves(stack)
    route(stack, "blue/a")

    assert stack.up(hostPolicy=ANY_HOST) == 8
    assert (live(stack).door.password, live(stack).door.blocked) == ("", True)
