"""An ingress controller serves a whole host, with the Ingresses that have not agreed to that."""

import re

import pytest

from tests.support.controllers import ADDRESS, HOST, stack_with_traefik
from tests.support.wording import says

OPEN = ("open", ADDRESS)
DIGESTS = {"[0-9a-f]{16}": "DIGEST"}
DIRECT = "http://web.red.svc.cluster.local:80"
OWN = {"ingressClassName": "pangolin"}


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        yield stack


def level_of_host_shared(stack):
    return {it["reason"]: it["level"] for it in stack.diff()["notices"]}["HostShared"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("key", "host", "others"),
    [
        ("blue/web2", HOST, {}),
        ("blue/web2", "*.example.com", {}),
        ("blue/web2", "", {}),
        ("blue/web2", HOST, {"spec": {"ingressClassName": None}}),
        ("red/web2", HOST, {"spec": {"ingressClassName": "traefik-internal"}}),
        ("blue/web2", HOST, {"enabled": "true", "sso": "true"}),
        ("red/web2", HOST, {"enabled": "false"}),
        ("red/web2", HOST, {"sso": "true"}),
        ("red/web2", HOST, {"sso": "ture"}),
    ],
    ids=["host", "wildcard", "no host", "no class", "class", "login", "off", "own login", "typo"],
)
def test_a_new_host_waits_for_an_ingress_that_has_not_agreed(stack, key, host, others):
    stack.exposed()
    stack.site.pause(seconds=1)
    stack.ingress(key, host, **others)

    held = stack.held()["shared"]
    assert says(held["reason"], key)
    assert (stack.up(), stack.route()) == (8, None)
    assert (stack.up(acknowledge=held["digest"]), stack.route()) == (0, OPEN)
    assert (stack.up(), stack.pic("status").code) == (0, 0)


@pytest.mark.parametrize(("key", "ours"), [("red/web2", {}), ("blue/web2", {"enabled": "true"})])
def test_an_ingress_of_the_same_namespace_or_one_that_opts_in_is_only_named(stack, key, ours):
    stack.exposed()
    stack.site.pause(seconds=1)
    stack.ingress(key, **ours)
    stack.ingress("blue/elsewhere", spec={"ingressClassName": "envoy"})

    assert says(stack.notices()["HostShared"], key, "/admin")
    assert level_of_host_shared(stack) == "Warning"
    assert (stack.up(), stack.route()) == (0, OPEN)
    assert level_of_host_shared(stack) == "Normal"


def test_an_ingress_that_opts_in_needs_an_approval_if_the_policy_does_not_allow_it(stack):
    stack.settings["hostPolicy"] = {"red": [HOST]}
    stack.exposed()
    stack.ingress("blue/web2", enabled="true")

    held = stack.held()["shared"]
    assert says(held["reason"], "blue/web2", "pic:hostPolicy")
    assert (stack.up(), stack.route()) == (8, None)
    assert (stack.up(acknowledge=held["digest"]), stack.route()) == (0, OPEN)


def test_such_an_ingress_fails_the_status_of_a_live_host(stack):
    stack.settings["hostPolicy"] = {"red": [HOST]}
    stack.exposed()
    stack.up()

    stack.ingress("blue/web2", enabled="true")

    assert "blue/web2" in stack.notices()["SharedUnapproved"]
    assert stack.pic("status").code == 6


def test_an_ingress_with_an_unreadable_switch_keeps_the_whole_host_back(stack):
    stack.exposed()
    stack.site.pause(seconds=1)
    stack.ingress("red/web2", enabled="flase")

    stack.up()

    assert stack.route() is None


@pytest.mark.parametrize("ours", [{"sso": "true"}, {"block_access": "true"}, {"enabled": "false"}])
def test_an_approval_ends_when_the_ingress_asks_for_more(stack, ours):
    stack.exposed()
    stack.ingress("blue/web2")
    stack.up(acknowledge=stack.held()["shared"]["digest"])
    assert "SharedUnapproved" not in stack.notices()

    stack.ingress("blue/web2", **ours)

    assert "SharedUnapproved" in stack.notices()


def test_a_watcher_takes_the_digest_of_a_warning(stack):
    stack.exposed()
    stack.up()
    stack.ingress("blue/web2")
    digest = stack.notices()["SharedUnapproved"].split()[-1]

    assert stack.up(acknowledge=stack.approve_through_watcher(digest)) == 0
    assert "SharedUnapproved" not in stack.notices()


def test_an_approval_is_for_the_ingresses_that_it_has_named(stack):
    stack.exposed()
    stack.ingress("blue/web2")
    digest = stack.held()["shared"]["digest"]
    stack.ingress("blue/secret2")

    assert (stack.up(acknowledge=digest), stack.route()) == (8, None)


def test_a_live_host_stays_at_its_backend_and_still_gains_a_login(stack):
    stack.ingress("red/web", spec=OWN)
    stack.up()
    stack.ingress("blue/web2")
    stack.exposed(sso="true")

    assert (stack.up(), stack.route()) == (8, ("login", DIRECT))


def test_an_approved_move_does_not_open_the_old_backend_while_the_host_waits(stack):
    stack.ingress("red/web", spec=OWN, sso="true")
    stack.up()
    stack.exposed("blue/web")
    stack.ingress("red/local2")
    (digest,) = re.findall("--acknowledge (\\w+)", stack.notices()["HostConflict"])

    assert (stack.up(acknowledge=digest), stack.route()) == (8, ("login", DIRECT))


def test_an_ingress_that_comes_later_fails_the_status_until_it_is_accepted(stack):
    stack.exposed()
    stack.up()
    stack.ingress("blue/web2")

    warning = stack.notices()["SharedUnapproved"]
    assert says(warning, "blue/web2", varying=DIGESTS)
    assert (stack.up(), stack.route(), stack.held()) == (0, OPEN, {})
    status = stack.pic("status")
    assert (status.code, "SharedUnapproved" in status.out) == (6, True)

    assert stack.up(acknowledge=warning.split()[-1]) == 0
    assert (stack.pic("status").code, [*stack.notices()]) == (0, ["HostShared"])


def test_a_stack_that_reads_only_some_namespaces_holds_the_host(stack):
    stack.settings["namespaces"] = ["red"]
    stack.exposed()

    held = stack.held()["shared"]
    assert says(held["reason"], "pic:namespaces")
    assert (stack.up(), stack.route()) == (8, None)
    assert (stack.up(acknowledge=held["digest"]), stack.up(), stack.route()) == (0, 0, OPEN)


def test_an_ingress_that_has_lost_its_opt_in_is_not_called_local(stack):
    stack.exposed()
    stack.exposed("red/web2")
    stack.up()
    stack.ingress("red/web2")
    stack.up()

    warning = stack.notices()["SharedUnapproved"]
    assert says(warning, "red/web2 (/admin)", varying=DIGESTS)
    assert "StaysLocal" not in stack.pic("explain", "ingress", "red/web2").out
    assert "reach /admin" in stack.pic("explain", "ingress", "red/web2").out
    stack.up(acknowledge=warning.split()[-1])
    assert (stack.up(), [*stack.notices()]) == (0, ["HostShared"])


def test_an_ingress_without_paths_exposes_the_ingress_routes_of_its_namespace(stack):
    stack.exposed(spec={"rules": [{"host": HOST}]})
    assert says(stack.notices()["TargetCannot"], "no other route")
    stack.middleware("door", basicAuth={"secret": "users"})
    stack.ingress_route("red/app", f"Host(`{HOST}`)", "door")
    assert "ControllerLogin" in stack.notices()

    assert says(stack.notices()["HostShared"], "IngressRoute red/app")
    assert (stack.up(), stack.route()) == (0, OPEN)


@pytest.mark.parametrize(("key", "held"), [("red/web", []), ("red/web2", ["shared"])])
def test_a_default_backend_counts_only_where_a_path_is_left_for_it(stack, key, held):
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    stack.exposed(key)
    stack.ingress("blue/errors", spec={"rules": [], "defaultBackend": backend})

    assert [*stack.held()] == held


def test_many_default_backends_are_counted_and_approved_together(stack):
    spec = {"rules": [], "defaultBackend": {"service": {"name": "web", "port": {"number": 80}}}}
    stack.exposed("red/web2")
    for letter in "abcdefghijk":
        stack.exposed(f"blue/{letter}", spec=spec)
    assert stack.held() == {}
    for letter in "abcdefghijk":
        stack.ingress(f"blue/{letter}", spec=spec)

    held = stack.held()["shared"]
    assert says(held["reason"], "3 Ingresses such as blue/i")
    assert (stack.up(acknowledge=held["digest"]), [*stack.notices()]) == (0, ["HostShared"])
    stack.ingress("blue/z", spec=spec)
    assert "SharedUnapproved" in stack.notices()
