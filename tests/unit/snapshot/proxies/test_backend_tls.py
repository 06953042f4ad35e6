"""Tests that a route is not led past the BackendTLSPolicy of its backend."""

import pytest

from dev.gateway_api.objects import gateway, named, route
from tests.support.routes import EXPOSED, HELD, THROUGH, World
from tests.support.wording import says

WEB = {"group": "", "kind": "Service", "name": "web"}
SERVICE = named("Service", "apps/web", {"ports": [{"name": "main", "port": 80}]})


def policy(targets, key="apps/verified"):
    return named("BackendTLSPolicy", key, {"targetRefs": targets})


@pytest.mark.parametrize(
    ("objects", "hosts"),
    [
        ([SERVICE, policy([WEB])], {}),
        ([SERVICE, policy([{**WEB, "sectionName": "main"}])], {}),
        ([SERVICE, policy([{**WEB, "sectionName": "other"}])], EXPOSED),
        ([policy([{**WEB, "sectionName": "other"}])], {}),
        ([policy([{**WEB, "kind": "Backend"}])], EXPOSED),
        ([policy([{**WEB, "name": "other"}])], EXPOSED),
        ([policy("illegible")], {}),
        ([policy("illegible", "other/verified")], EXPOSED),
    ],
)
def test_a_policy_refuses_the_routes_whose_backend_it_may_name(objects, hosts):
    assert World().see(gateway(), route(), *objects) == hosts


def test_a_live_host_is_kept_and_told_the_way_out():
    world, objects = World().deploy(gateway(), route()), (gateway(), route(), policy([WEB]))

    assert world.see(*objects) == HELD
    assert says(world.notices[0], "BackendTLSPolicy apps/verified", "target: gateway")
    assert World(gateways=[THROUGH]).see(*objects) == EXPOSED
