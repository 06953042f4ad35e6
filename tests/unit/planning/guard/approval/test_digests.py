"""A digest approves the result that was shown beside it, and no other."""

import re

import pytest

from dev.gateway_api.objects import HOST, gateway, route
from tests.support.controllers import stack_with_traefik
from tests.support.routes import THROUGH, World, annotated

OFFICE = "- pass cidr 192.0.2.0/24\n- deny path /*"
OWN = {"ingressClassName": "pangolin"}


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        stack.exposed(sso="true")
        stack.up()
        yield stack


@pytest.mark.parametrize("later", [{}, {"rules": OFFICE.replace("192.0.2", "198.51.100")}])
def test_a_digest_for_rules_in_place_of_a_login_approves_only_those_rules(stack, later):
    stack.exposed(rules=OFFICE)
    digest = stack.held()["weakened"]["digest"]

    stack.exposed(**later)
    assert "weakened" in stack.held(acknowledge=digest)
    stack.exposed(rules=OFFICE)
    assert stack.up(acknowledge=digest) == 0


def test_a_digest_does_not_open_an_ingress_that_has_joined_the_controller_since(stack):
    stack.exposed()
    digest = stack.held()["weakened"]["digest"]

    stack.ingress("red/web2")

    assert "weakened" in stack.held(acknowledge=digest)


@pytest.mark.parametrize("entry", ["edge/public", THROUGH], ids=["routes", "gateway"])
def test_a_digest_does_not_open_a_route_that_has_joined_the_host_since(entry):
    world = World(gateways=[entry]).deploy(gateway(), annotated(route(), sso="true"))
    world.see(gateway(), route())
    world.values["acknowledge"] = world.plan.held[0].digest

    assert world.see(gateway(), route(), route(key="apps/admin")) == {HOST: "login"}
    assert world.see(gateway(), route()) == {HOST: "public"}


def test_a_digest_for_a_move_covers_the_access_in_the_new_namespace(stack):
    stack.ingress("blue/web", spec=OWN, rules=OFFICE)
    [digest] = re.findall("[0-9a-f]{16}", stack.notices()["HostConflict"])
    assert "AcknowledgementUnused" not in stack.notices(acknowledge=digest)

    stack.ingress("blue/web", spec=OWN)

    assert digest in stack.notices(acknowledge=digest)["AcknowledgementUnused"]


def test_a_digest_for_a_stranger_on_a_shared_host_works_once(stack):
    stack.ingress("blue/web2")
    [digest] = re.findall("[0-9a-f]{16}", stack.notices()["SharedUnapproved"])
    stack.up(acknowledge=digest)
    assert "SharedUnapproved" not in stack.notices()
    stack.site.delete("Ingress", "blue", "web2")
    stack.up()

    stack.ingress("blue/web2", enabled="false")

    assert {"SharedUnapproved", "AcknowledgementUnused"} <= stack.notices(acknowledge=digest).keys()
