"""Tests a Gateway or a route whose rules only deny, such as one list of countries for all hosts."""

from contextlib import suppress

import pytest

from dev.gateway_api.objects import HOST, gateway, named, route, rule
from dev.pangolin_api.visitors import Visitor
from pic.core.errors import PangolinError
from pic.settings.parse import parse
from tests.support.api import CORE, GATEWAY_API
from tests.support.publishing import publishing
from tests.support.routes import THROUGH, World, annotated

RU, CN, APP = "deny country RU", "deny country CN", "allow path /api/*"
OFFICE = ["allow cidr 10.0.0.0/8", "deny cidr 0.0.0.0/0", "deny cidr ::/0"]
ADMIN, ONLY = "deny path /admin/*", ["pass country DE", "pass country NL", *OFFICE[1:]]
POLICY = {"apps": [HOST], "guests": [HOST]}


@pytest.fixture(params=["routes", "gateway"])
def world(request):
    entry = THROUGH if request.param == "gateway" else {"gateway": "edge/public"}
    return World(targets="pangolin-api", gateways=[entry], hostPolicy=POLICY)


def planned(world, defaults, *routes):
    """Return the rules of the host, and whether pic reports a conflict."""
    assert [*world.see(annotated(gateway(), **defaults), *routes)] == [HOST]
    rules = [str(it) for it in world.plan.resources[0].spec.access.rules]
    return rules, any(reason == "AnnotationConflict" for _, reason in world.reasons)


@pytest.mark.parametrize(
    ("own", "rules"),
    [
        ({}, [RU]),
        ({"rules": "[]"}, [RU]),
        ({"sso": "true"}, [RU]),
        ({"rules": CN}, [RU, CN]),
        ({"sso": "true", "rules": APP}, [RU, APP]),
        ({"whitelist_emails": "a@example.org", "rules": f"{APP}, {RU}"}, [RU, APP]),
        ({"sso": "true", "rules": "allow country RU"}, [RU, "allow country RU"]),
        ({"rules": ", ".join(OFFICE)}, [RU, *OFFICE]),
    ],
)
def test_a_route_keeps_its_rules_behind_the_denials(world, own, rules):
    assert planned(world, {"rules": RU}, annotated(route(), **own)) == (rules, False)


@pytest.mark.parametrize(
    ("defaults", "rules"),
    [
        ({"rules": RU, "sso": "true"}, [RU, "pass path /api/*"]),
        ({"rules": RU, "whitelist_emails": "a@example.org"}, [RU, "pass path /api/*"]),
        ({"rules": f"pass ip 192.0.2.1, {RU}"}, [RU]),
    ],
)
def test_a_route_allows_nobody_past_a_gateway_that_does_more_than_deny(world, defaults, rules):
    assert planned(world, defaults, annotated(route(), rules=APP)) == (rules, True)


def test_a_further_denial_is_no_conflict_with_a_login_of_the_gateway(world):
    defaults = {"rules": RU, "sso": "true"}

    assert planned(world, defaults, annotated(route(), rules=CN)) == ([RU, CN], False)


@pytest.mark.parametrize(
    ("other", "rules", "is_conflict"),
    [
        ({}, [RU, *OFFICE], False),
        ({"rules": ", ".join(OFFICE)}, [RU, *OFFICE], False),
        ({"sso": "true"}, [RU, "pass cidr 10.0.0.0/8", *OFFICE[1:]], True),
        ({"rules": CN}, [RU, CN, *OFFICE], False),
    ],
)
def test_the_routes_of_one_host_merge_their_own_rules_behind_the_denials(
    world, other, rules, is_conflict
):
    first = annotated(route(rule("/other"), key="apps/other"), **other)
    second = annotated(route(), rules=", ".join(OFFICE))

    assert planned(world, {"rules": RU}, first, second) == (rules, is_conflict)


@pytest.mark.parametrize(
    ("defaults", "own", "rules", "is_conflict"),
    [
        ({"rules": ", ".join(ONLY)}, {}, ONLY, False),
        ({"rules": ", ".join(ONLY)}, {"sso": "true"}, ONLY, False),
        ({"rules": ", ".join(OFFICE), "sso": "true"}, {}, OFFICE, False),
        (
            {"rules": ", ".join(OFFICE)},
            {"sso": "true"},
            ["pass cidr 10.0.0.0/8", *OFFICE[1:]],
            True,
        ),
    ],
)
def test_the_denials_of_a_route_go_before_the_list_of_its_gateway(
    world, defaults, own, rules, is_conflict
):
    denying = annotated(route(), rules=ADMIN, **own)

    assert planned(world, defaults, denying) == ([ADMIN, *rules], is_conflict)


def test_two_routes_add_their_denials_to_the_list_of_their_gateway(world):
    routes = (
        annotated(route(rule("/other"), key="apps/other"), rules="deny cidr ::/0"),
        annotated(route(), rules=ADMIN),
        route(rule("/third"), key="apps/third"),
    )

    assert planned(world, {"rules": ", ".join(ONLY)}, *routes) == (
        ["deny cidr ::/0", ADMIN, *ONLY[:-1]],
        False,
    )


@pytest.mark.parametrize(
    ("defaults", "first", "second"),
    [
        (ONLY, [APP], None),
        (ONLY, ["deny country DE", "deny country NL"], None),
        ([RU], OFFICE, [APP, CN]),
    ],
)
def test_a_new_host_waits_if_the_lists_would_refuse_everyone(world, defaults, first, second):
    routes = [annotated(route(), rules=", ".join(first))]
    if second:
        routes.append(annotated(route(rule("/other"), key="apps/other"), rules=", ".join(second)))

    assert world.see(annotated(gateway(), rules=", ".join(defaults)), *routes) == {}
    assert "RuleConflict" in {reason for _, reason in world.reasons}


def test_a_route_may_ask_to_refuse_everyone(world):
    closed = annotated(route(), rules=", ".join(OFFICE[1:]))

    assert planned(world, {"rules": ", ".join(ONLY)}, closed) == ([*OFFICE[1:], *ONLY[:2]], False)


def test_another_namespace_cannot_skip_the_login_of_a_shared_host():
    world = World(targets="pangolin-api", gateways=[THROUGH], hostPolicy=POLICY)
    guest = annotated(route(rule("/guest"), key="guests/web"), rules="allow path /*")

    rules, _ = planned(world, {"rules": RU}, annotated(route(), sso="true"), guest)

    assert rules == [RU, "pass path /*"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "fails", ["", "deleteResourceRule", "createResourceRule", "updateResource"]
)
def test_denials_wake_no_dormant_rule_even_if_a_run_breaks_off(tmp_path, fails):
    gateways = parse({"gateways": ["*/*"]}, {})[0].gateways
    with publishing(tmp_path, sources=("httproute",), gateways=gateways) as publisher:
        api, server, seen = publisher.api, publisher.server, set()
        publisher.ingresses()
        api.set_objects(f"{CORE}/services", named("Service", "apps/web", {"ports": [{"port": 80}]}))
        api.set_objects(f"{GATEWAY_API}/gateways", gateway())
        api.set_objects(f"{GATEWAY_API}/httproutes", annotated(route(), sso="true"))
        publisher.deploy()
        dormant = {"action": "ACCEPT", "match": "PATH", "value": "/*", "priority": 1}
        assert server.ask("PUT", f"/resource/{publisher.id_of(HOST)}/rule", dormant).status == 201
        api.set_objects(f"{GATEWAY_API}/gateways", annotated(gateway(), rules=RU))
        server.watch = lambda moment: seen.add(moment.reach(HOST))

        server.forbid(fails)
        with suppress(PangolinError):
            publisher.deploy()
        server.allow(server.key, "home")
        publisher.deploy()

        assert seen == {"login"}
        assert server.reach(HOST, "/", Visitor(country="RU")) == "denied"


@pytest.mark.parametrize(
    ("defaults", "own", "action"),
    [
        ({}, {"sso": "true"}, "pass"),
        ({}, {"whitelist_emails": "a@example.org"}, "pass"),
        ({}, {"sso": "true", "rules": ", ".join(OFFICE)}, "allow"),
        ({}, {}, "allow"),
        ({"sso": "true"}, {}, "allow"),
        ({"sso": "true"}, {"sso": "true"}, "allow"),
    ],
)
def test_an_inherited_allow_skips_no_login_of_the_route_itself(world, defaults, own, action):
    rules, _ = planned(world, defaults | {"rules": ", ".join(OFFICE)}, annotated(route(), **own))

    assert rules == [f"{action} cidr 10.0.0.0/8", *OFFICE[1:]]
