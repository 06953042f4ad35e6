"""A new class must not lead visitors around what the proxy has asked of them."""

import json
from types import SimpleNamespace

import pytest

from pic.model.register import ProxyEntry
from pic.planning.guard.proxies.bypasses import make_filter_entry
from tests.support.controllers import ADDRESS, HOST, MIDDLEWARES, TRAEFIK, stack_with_traefik
from tests.support.wording import says

DOOR = {MIDDLEWARES: "red-door@kubernetescrd"}
OWN = {"ingressClassName": "pangolin"}
DIRECT = "http://web.red.svc.cluster.local:80"


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        stack.middleware("door", basicAuth={"secret": "users"})
        yield stack


@pytest.mark.slow
@pytest.mark.parametrize("settings", [{}, {"controllers": None}, {"maxWeakened": 5}])
@pytest.mark.parametrize("theirs", [DOOR, {}])
def test_a_host_stays_behind_the_login_of_its_proxy(stack, settings, theirs):
    stack.exposed(theirs=DOOR)
    stack.up()
    stack.ingress("red/web", theirs=theirs, spec=OWN)
    stack.settings |= settings

    held = stack.held()["weakened"]
    assert says(held["reason"], "red-door")
    assert (stack.up(), stack.up(), stack.route()) == (8, 8, ("open", ADDRESS))
    # A Middleware that stays on the Ingress protects nothing any more, which blocks the host.
    assert [stack.up(acknowledge=held["digest"]), stack.up()] == [6 if theirs else 0] * 2
    assert stack.route() == ("blocked" if theirs else "open", DIRECT)


@pytest.mark.parametrize("cause", ["earlier release", "login since the last run"])
def test_a_login_counts_although_the_register_has_not_noted_it(stack, cause):
    stack.settings["foreignProtection"] = "warn"
    stack.exposed(theirs=DOOR if cause == "earlier release" else {})
    stack.up()
    if cause == "earlier release":
        (data,) = (
            it["data"]
            for it in stack.site.cluster.all("ConfigMap")
            if "proxy" in it["data"].get(HOST, "")
        )
        entry = json.loads(data[HOST])
        del entry["proxy"]
        data[HOST] = json.dumps(entry)
    stack.ingress("red/web", theirs=DOOR, spec=OWN)
    digest = stack.held()["weakened"]["digest"]

    assert (stack.up(), stack.up(), stack.route()) == (8, 8, ("open", ADDRESS))
    assert (stack.up(acknowledge=digest), stack.up(), stack.route()) == (0, 0, ("open", DIRECT))


def test_a_host_does_not_return_around_the_login(stack):
    stack.exposed(theirs=DOOR)
    stack.exposed("red/other", "b.example.com")
    stack.up()
    stack.site.delete("Ingress", "red", "web")
    stack.up()
    stack.site.pause(days=10)
    stack.ingress("red/web", spec=OWN)

    assert (stack.up(), stack.route()) == (8, None)


def test_a_trusted_plugin_may_be_a_login_too(stack):
    stack.middleware("door", plugin={"oidc": {}})
    stack.settings["controllers"] = [{**TRAEFIK, "trusted": [*DOOR.values()]}]
    stack.exposed(theirs=DOOR)
    stack.up()

    stack.ingress("red/web", spec=OWN)
    assert [*stack.held()] == ["weakened"]
    stack.ingress("red/web", spec=OWN, sso="true")
    assert (stack.up(), stack.route()) == (0, ("login", DIRECT))


def test_another_port_with_the_same_login_is_no_detour(stack):
    stack.exposed(theirs=DOOR)
    stack.up()

    assert stack.held(controllers=[{**TRAEFIK, "service": "edge/traefik:80"}]) == {}


@pytest.mark.parametrize(
    ("address", "expected"),
    [
        ("traefik:443", ProxyEntry("traefik:443", logins=("door",), filters=("lan",))),
        ("nginx:443", ProxyEntry("nginx:443")),
    ],
)
def test_filters_are_remembered_only_for_their_own_proxy(address, expected):
    before = ProxyEntry("traefik:443", logins=("door",), filters=("lan",))
    without_filters = SimpleNamespace(proxy=SimpleNamespace(address=address), filters=())

    assert make_filter_entry(without_filters, before) == expected


def test_a_blocked_host_remembers_the_login_of_a_proxy_that_the_settings_have_lost(stack):
    stack.exposed(theirs=DOOR)
    stack.up()
    stack.settings["controllers"] = None
    stack.ingress("red/web", spec=OWN, block_access="flase")
    stack.up()
    stack.ingress("red/web", spec=OWN)

    assert (stack.up(), stack.route()) == (8, ("open", ADDRESS))
