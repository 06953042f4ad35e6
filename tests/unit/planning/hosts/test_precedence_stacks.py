"""Tests stacks that share a cluster by namespaces, and see only each other's registers."""

import json

from dev.gateway_api.objects import HOST
from tests.support.routes import EXPOSED, World, ingress, with_metadata
from tests.support.wording import says


def beside_another_stack(world: World) -> World:
    other = World(namespaces="shop").deploy(with_metadata(ingress(), namespace="shop"))
    theirs = json.dumps(other.deployed["ConfigMap"]).replace("prod", "shop")
    world.deployed["ConfigMap"] += json.loads(theirs)
    return world


def test_a_host_of_another_stack_is_not_exposed_twice() -> None:
    world = beside_another_stack(World(namespaces="apps"))

    assert world.see(ingress()) == {}
    assert says(world.notices, "HostConflict", "pic.shop", HOST)


def test_a_live_host_stays() -> None:
    assert (
        beside_another_stack(World(namespaces="apps").deploy(ingress())).see(ingress()) == EXPOSED
    )


def test_a_host_whose_object_is_gone_stays_with_its_stack_until_that_one_runs() -> None:
    assert beside_another_stack(World(namespaces="apps,shop")).see(ingress()) == {}
