"""Each filter that is not harmless is missed by itself, whatever else stays on its route."""

import json

import pytest

from tests.support.controllers import ADDRESS, HOST, MIDDLEWARES, TRAEFIK, stack_with_traefik
from tests.support.gateway_stack import stack_with_gateway

pytestmark = pytest.mark.slow

OPEN, BLOCKED = ("open", ADDRESS), ("blocked", ADDRESS)
LOST, FILE = "ProxyLoginLost", "authelia@file"
CHECK = {"forwardAuth": {"address": "http://auth"}}
SPECS = {
    "door": {"basicAuth": {"secret": "users"}},
    "check": CHECK,
    "bouncer": CHECK,
    "crowdsec": {"plugin": {"crowdsec": {}}},
    "oidc": {"plugin": {"oidc": {}}},
    "compress": {"compress": {}},
    "chain": {"chain": {"middlewares": [{"name": "door"}, {"name": "crowdsec"}]}},
}


def full(name):
    return name if "@" in name else f"red-{name}@kubernetescrd"


def behind(*names):
    return {MIDDLEWARES: ",".join(map(full, names))} if names else {}


@pytest.fixture
def stack():
    """A strict stack that trusts all filters but `oidc`, with a second host so that one can go."""
    with stack_with_traefik() as stack:
        stack.settings["foreignProtection"] = "warn"
        trusted = [full(it) for it in ("check", "bouncer", "crowdsec", "chain", FILE)]
        stack.settings |= {"controllers": [{**TRAEFIK, "trusted": trusted}]}
        stack.settings["foreignProtection"] = "hold"
        for name, spec in SPECS.items():
            stack.middleware(name, **spec)
        stack.exposed("red/other", "b.example.com")
        yield stack


def change(stack, before, after):
    stack.exposed(theirs=behind(*before))
    assert (stack.up(), stack.route()) == (0, OPEN)
    stack.exposed(theirs=behind(*after))


@pytest.mark.parametrize(
    ("before", "after", "missed"),
    [
        ([FILE], [], FILE),
        ([FILE, "door"], ["door"], FILE),
        (["crowdsec"], ["compress"], "crowdsec"),
        (["check", "bouncer"], ["bouncer"], "check"),
        ([FILE], ["crowdsec"], FILE),
    ],
)
def test_a_missed_filter_warns_and_fails_the_status_until_it_is_approved(
    stack, before, after, missed
):
    change(stack, before, after)

    warning = stack.notices()[LOST]
    assert f"no longer has {full(missed)} in front of" in warning
    assert (stack.up(), stack.up(), stack.route()) == (0, 0, OPEN)
    assert (stack.notices()[LOST], stack.pic("status").code) == (warning, 6)

    assert stack.up(acknowledge=warning.split()[-1]) == 0
    assert (LOST in stack.notices(), stack.pic("status").code) == (False, 0)


@pytest.mark.parametrize("stays", ["bouncer", "crowdsec", FILE])
def test_a_login_that_leaves_blocks_the_host_whatever_stays(stack, stays):
    change(stack, [stays, "door"], [stays])
    assert (stack.up(), stack.up(), stack.route()) == (8, 8, BLOCKED)
    assert full("door") in stack.held()["weakened"]["reason"]

    stack.exposed(theirs=behind(stays, "door"))
    assert (stack.up(), stack.route()) == (0, OPEN)


def test_without_hold_that_fails_the_run_and_blocks_nothing(stack):
    stack.settings["foreignProtection"] = "warn"
    change(stack, ["bouncer", "door"], ["bouncer"])

    assert (stack.up(), stack.route(), stack.pic("status").code) == (6, OPEN, 6)


@pytest.mark.parametrize("successor", ["door", "check", "oidc"])
def test_something_that_replaces_a_login_takes_the_place(stack, successor):
    change(stack, [FILE, "bouncer"], [successor, "bouncer"])

    assert (stack.up(), LOST in stack.notices(), stack.route()) == (0, False, OPEN)


def test_a_harmless_filter_and_one_behind_a_login_of_pangolin_are_not_missed(stack):
    change(stack, [FILE, "compress"], [FILE])
    assert (stack.up(), LOST in stack.notices()) == (0, False)

    stack.exposed(sso="true")
    assert (stack.up(), LOST in stack.notices()) == (0, False)


@pytest.mark.parametrize("second", ["crowdsec", "check", "door"])
def test_the_approval_of_one_loss_does_not_cover_another(stack, second):
    stack.settings["foreignProtection"] = "warn"
    change(stack, [FILE, second], [second])
    stack.up()
    digest = stack.notices()[LOST].split()[-1]
    stack.exposed()

    assert LOST in stack.notices(acknowledge=digest)


def test_one_digest_approves_one_cause_at_all_hosts(stack):
    stack.exposed("red/other", "b.example.com", theirs=behind(FILE))
    change(stack, [FILE], [])
    stack.exposed("red/other", "b.example.com")
    for_all = stack.notices()[LOST].partition("--acknowledge ")[2].partition(".")[0]

    assert (stack.up(acknowledge=for_all), stack.pic("status").code) == (0, 0)


@pytest.mark.parametrize("days", [0, 10])
def test_a_host_does_not_return_without_such_a_filter(stack, days):
    change(stack, [FILE, "bouncer"], [])
    stack.site.delete("Ingress", "red", "web")
    stack.up()
    stack.site.pause(days=days)
    stack.exposed(theirs=behind("bouncer"))
    digest = stack.held()["weakened"]["digest"]

    assert (stack.up(), stack.route()) == (8, None)
    assert (stack.up(acknowledge=digest), stack.route(), LOST in stack.notices()) == (
        0,
        OPEN,
        False,
    )


def test_the_upgrade_raises_nothing_and_learns_the_filters(stack):
    change(stack, [FILE, "door"], [FILE, "door"])
    for config_map in stack.site.cluster.all("ConfigMap"):
        if "proxy" in config_map["data"].get(HOST, ""):
            entry = json.loads(config_map["data"][HOST])
            del entry["proxy"]["passed"]
            config_map["data"][HOST] = json.dumps(entry)
    assert (stack.up(), stack.pic("status").code) == (0, 0)

    stack.exposed(theirs=behind("door"))
    assert FILE in stack.notices()[LOST]


def test_middlewares_that_pic_cannot_list_for_a_while_are_not_missed_and_not_forgotten(stack):
    change(stack, ["compress", "chain"], ["compress", "chain"])
    for unlisted in ({"Middleware"}, set()):
        stack.site.cluster.unlisted = unlisted
        assert (stack.up(), stack.route(), LOST in stack.notices()) == (0, OPEN, False)

    stack.exposed(theirs=behind("door"))
    assert full("crowdsec") in stack.notices()[LOST]


def test_a_middleware_that_pic_may_never_list_is_missed_by_its_name(stack):
    stack.settings["foreignProtection"] = "warn"
    stack.site.cluster.unlisted = {"Middleware"}
    change(stack, ["crowdsec"], [])

    assert full("crowdsec") in stack.notices()[LOST]


def test_a_harmless_middleware_that_comes_after_its_route_is_not_missed(stack):
    change(stack, [], ["late"])
    stack.up()
    stack.middleware("late", headers={})

    assert (stack.up(), LOST in stack.notices()) == (0, False)


def test_a_policy_that_keeps_its_external_check_can_lose_its_login():
    check = {"extAuth": {"http": {"backendRefs": [{"name": "auth", "port": 80}]}}}
    with stack_with_gateway() as stack:
        stack.settings["foreignProtection"] = "warn"
        stack.route()
        stack.policy(basicAuth={"users": {"name": "users"}}, **check)
        stack.up()
        stack.policy(**check)

        assert (f"({LOST})" in stack.up().err, stack.pic("status").code) == (True, 6)
