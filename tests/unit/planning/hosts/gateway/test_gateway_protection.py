"""Tests that protection which pic does not apply never gives a public host in silence."""

import pytest

from dev.gateway_api.objects import HOST, gateway, named, parent, route, rule
from pic.planning.sources.annotations import PREFIX
from tests.support.routes import EXPOSED, THROUGH, World, annotated, with_metadata
from tests.support.wording import says

WEB = {"kind": "HTTPRoute", "name": "web"}
LOGIN = {"oidc": {"clientID": "web"}}


def policy(namespace, **spec):
    return named("SecurityPolicy", f"{namespace}/guard", spec)


def selecting(value):
    return [{"kind": "HTTPRoute", "matchLabels": {"tier": value}}]


@pytest.mark.parametrize(
    ("guard", "hosts"),
    [
        (policy("apps", targetRefs=[WEB], **LOGIN), {}),
        (policy("apps", targetRef=WEB, **LOGIN), {}),
        (policy("edge", targetRefs=[{"kind": "Gateway", "name": "public"}], **LOGIN), {}),
        (policy("apps", targetSelectors=selecting("inner"), **LOGIN), {}),
        (policy("apps", targetSelectors=selecting("outer"), **LOGIN), EXPOSED),
        (policy("apps", targetRefs=[WEB], cors={"allowOrigins": ["*"]}), EXPOSED),
        (policy("other", targetRefs=[WEB], **LOGIN), EXPOSED),
    ],
)
def test_a_policy_holds_what_it_protects_unless_requests_pass_the_gateway(guard, hosts):
    objects = (
        gateway(gatewayClassName="envoy"),
        with_metadata(route(), labels={"tier": "inner"}),
        guard,
    )

    assert World(foreignProtection="hold").see(*objects) == hosts
    assert World(foreignProtection="hold", gateways=[THROUGH]).see(*objects) == EXPOSED


def test_a_policy_that_denies_holds_too():
    guard = policy("apps", targetRef=WEB, authorization={"defaultAction": "Deny"})

    assert World(foreignProtection="hold").see(gateway(), route(), guard) == {}


@pytest.mark.parametrize(
    "keys",
    [
        {f"{PREFIX}role-ids": "[2]", f"{PREFIX}sso": "false"},
        {f"{PREFIX}role-ids": "[2]"},
        {"pangolin.p3l1.de/roles": "Staff"},
        {"pangolin-operator/auth-secret": "a"},
    ],
)
def test_protection_of_another_controller_for_pangolin_holds(keys):
    world = World(foreignProtection="hold")

    assert world.see(gateway(), with_metadata(route(), annotations=keys)) == {}
    assert ("HTTPRoute apps/web", "ForeignProtection") in world.reasons


@pytest.mark.parametrize("name", ["ssoo", "block_acess", "sso_enabled", "sso_user", "rule"])
def test_a_slip_gives_no_public_host(name):
    assert World().see(gateway(), annotated(route(), **{name: "true"})).get(HOST) != "public"


def test_a_login_on_a_service_or_a_listener_set_gives_no_host():
    service = named("Service", "apps/web", {"ports": [{"port": 80}]})
    listeners = gateway()["spec"]["listeners"]
    own = named("ListenerSet", "apps/own", {"parentRef": parent(), "listeners": listeners})
    admitting = gateway(allowedListeners={"namespaces": {"from": "All"}})
    at_set = route(parentRefs=[{"kind": "ListenerSet", "name": "own"}])

    assert World().see(admitting, at_set, own, service) == EXPOSED
    assert World().see(admitting, at_set, annotated(own, sso="true"), service) == {}
    assert World().see(admitting, at_set, own, annotated(service, sso="true")) == {}


def test_a_notice_about_colliding_paths_names_only_some():
    world = World()
    world.see(gateway(), route(*(rule(f"/{'k' * 60}/{at}") for at in range(40))))

    assert 0 < max(map(len, world.notices)) < 800


@pytest.mark.parametrize(
    ("wrong", "fact"),
    [
        (rule(backendRefs=[{"name": "web", "port": "${PORT}"}]), "${PORT}"),
        (rule(backendRefs=[{"name": "web", "port": "8080"}]), "port"),
        (rule(kind="Prefix"), "PathPrefix"),
    ],
    ids=["variable", "quoted port", "type"],
)
def test_a_mistake_in_a_rule_is_named_and_exposes_nothing(wrong, fact):
    world = World()

    assert world.see(gateway(), route(wrong)) == {}
    assert says(world.notices[0], fact)


def test_a_parent_with_a_typo_is_named():
    world = World()

    assert world.see(gateway(), route(parentRefs=[parent("edge/pubic")])) == {}
    assert says(world.notices[0], "pic:gateways", "edge/public")
