"""A Gateway gets the same checks as an ingress controller."""

import pytest

from dev.gateway_api.objects import HOST, gateway, named, route, rule
from tests.support.routes import EXPOSED, THROUGH, World, annotated

ENVOY = gateway(gatewayClassName="envoy")
WEB = [{"kind": "HTTPRoute", "name": "web"}]
LOCAL = {"rules": [{"action": "Allow", "principal": {"clientCIDRs": ["10.0.0.0/8"]}}]}
LIST = named("SecurityPolicy", "apps/lan", {"targetRefs": WEB, "authorization": LOCAL})
LOGIN = named("SecurityPolicy", "apps/door", {"targetRefs": WEB, "oidc": {"clientID": "web"}})
WAF = named(
    "EnvoyExtensionPolicy",
    "edge/waf",
    {"targetRefs": [{"kind": "Gateway", "name": "public"}], "wasm": [{"name": "waf"}]},
)


@pytest.fixture
def world():
    return World(gateways=[THROUGH])


def verdicts(world):
    return [it.verdict for it in world.plan.held]


def test_a_list_refuses_a_new_host_and_blocks_a_live_one(world):
    assert world.see(ENVOY, route(), LIST) == {}
    assert world.deploy(ENVOY, route()).see(ENVOY, route(), LIST) == {HOST: "blocked"}


def test_a_route_that_has_opted_out_holds_the_host(world):
    admin = annotated(route(rule("/admin"), key="other/admin"), enabled="false")

    assert (world.see(ENVOY, route(), admin), verdicts(world)) == ({}, ["shared"])
    assert "HTTPRoute other/admin (/admin)" in world.plan.held[0].reason


def test_a_route_that_the_policy_does_not_allow_holds_the_host(world):
    world.values |= {"hostPolicy": {"apps": [HOST]}}
    admin = route(rule("/admin"), key="other/admin")

    assert (world.see(ENVOY, route(), admin), verdicts(world)) == ({}, ["shared"])
    assert "HTTPRoute other/admin (/admin)" in world.plan.held[0].reason


def test_the_settings_can_vouch_for_a_policy(world):
    trusting = World(gateways=[{**THROUGH, "trusted": ["EnvoyExtensionPolicy edge/waf"]}])

    assert (world.see(ENVOY, route(), WAF), verdicts(world)) == ({}, ["shared"])
    assert trusting.see(ENVOY, route(), WAF) == EXPOSED


def test_a_new_route_is_not_to_blame_for_what_its_gateway_had_before(world):
    world.deploy(ENVOY, route()).deploy(ENVOY, route(), WAF)

    assert world.see(ENVOY, route(), route(rule("/api"), key="apps/api"), WAF) == EXPOSED


@pytest.mark.parametrize("strictness", ["warn", "hold"])
def test_another_target_does_not_lead_around_a_login(world, strictness):
    world.values |= {"foreignProtection": strictness, "hostPolicy": {"apps": [HOST]}}
    world.deploy(ENVOY, route(), LOGIN)
    assert world.reasons == [("HTTPRoute apps/web", "ControllerLogin")]
    before = world.backends

    world.values["gateways"] = "edge/public"
    world.see(ENVOY, route(), LOGIN)

    assert (verdicts(world), world.backends) == (["weakened"], before)
