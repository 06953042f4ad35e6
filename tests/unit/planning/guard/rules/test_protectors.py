"""A block or a first login reaches a live host whatever keeps it, but only from its owners."""

from dataclasses import replace

import pytest

from dev.gateway_api.objects import HOST, gateway, parent, route
from tests.support.controllers import stack_with_traefik
from tests.support.routes import THROUGH, World, annotated, with_metadata
from tests.support.tenants import cluster, deployed, ingress, plan, settled
from tests.support.wording import says

A, B = "a.example.com", "b.example.com"
OTHER = ingress(B, name="other")
STRICT = settled(max_removals=0, max_removal_ratio=0.0)
FORGETFUL = replace(STRICT, host_policy={"prod": (B,)})
NO_REMOVALS = {"maxRemovals": 0, "maxRemovalRatio": 0}
STAYING = route(key="apps/other", hostnames=["other.example.com"])
each_lead = pytest.mark.parametrize("entry", ["edge/public", THROUGH], ids=["routes", "gateway"])


def with_public_host(*ingresses):
    world = cluster([ingress(A), OTHER])
    return replace(deployed(world, plan(world)), ingresses=(*ingresses, OTHER))


@pytest.mark.parametrize(
    ("asked", "level"),
    [
        ({"block_access": "true"}, "blocked"),
        ({"sso": "true"}, "login"),
        ({"whitelist_emails": "ann@example.com"}, "login"),
        ({}, "public"),
    ],
)
@pytest.mark.parametrize("cause", ["policy", "class", "sibling"])
def test_a_host_that_waits_for_its_removal_is_closed(asked, level, cause):
    settings, *ingresses = {
        "policy": (FORGETFUL, ingress(A, **asked)),
        "class": (STRICT, replace(ingress(A, **asked), class_name="nginx")),
        "sibling": (FORGETFUL, ingress(A), ingress(A, name="admin", **asked)),
    }[cause]
    world = with_public_host(*ingresses)

    first = plan(world, settings)
    second = plan(deployed(world, first), settings)

    assert [it.policy.level for it in first.resources] == [level, "public"]
    assert [it.verdict for it in first.held] == ["removed"]
    assert (second.resources, second.held[0].digest) == (first.resources, first.held[0].digest)


def test_no_other_namespace_closes_such_a_host():
    world = with_public_host(ingress(A), ingress(A, namespace="evil", block_access="true"))

    assert plan(world, FORGETFUL).resources[0].policy.level == "public"


@pytest.mark.parametrize(
    "asked", [{"password_secret_ref": "door"}, {"whitelist_emails": "ann@example.com"}]
)
def test_an_ingress_that_has_lost_its_class_gives_its_host_the_login_that_it_names(asked):
    with stack_with_traefik() as stack:
        stack.settings |= NO_REMOVALS
        stack.exposed()
        stack.exposed("red/other", B)
        stack.up()

        stack.ingress("red/web", spec={"ingressClassName": "typo"}, **asked)
        assert (stack.up(), stack.route()[0]) == (8, "login")

        stack.exposed(**asked)
        assert stack.held() == {}


def test_the_reports_show_such_a_host_as_live_and_its_block_as_missing():
    with stack_with_traefik() as stack:
        stack.exposed()
        stack.exposed("red/other", B)
        stack.up()
        stack.settings |= NO_REMOVALS | {"hostPolicy": {"red": [B]}}
        digests = {"[0-9a-f]{16}": "DIGEST"}
        assert says(stack.pic("explain", A).out, "exists in Pangolin", varying=digests)

        stack.exposed(block_access="true")

        assert (stack.pic("status").code, stack.up(), stack.route()[0]) == (6, 8, "blocked")


@each_lead
@pytest.mark.parametrize(
    "routes",
    [[], [route(parentRefs=[parent(sectionName="none")])], [route(parentRefs=[])]],
    ids=["deleted", "detached", "without a parent"],
)
def test_a_block_on_the_gateway_reaches_the_host_of_a_route_that_has_left_it(entry, routes):
    world = World(gateways=[entry], ownerReferences=False, **NO_REMOVALS)
    world.deploy(gateway(), route(), STAYING).deploy(gateway(), *routes, STAYING)

    seen = world.see(annotated(gateway(), block_access="true"), *routes, STAYING)

    assert seen[HOST].startswith("blocked")


@each_lead
def test_it_does_so_too_if_the_register_does_not_name_the_gateway(entry):
    world = World(gateways=[entry]).deploy(gateway(), route())
    world.deployed["ConfigMap"] = []
    detached = route(parentRefs=[parent(sectionName="none")])

    seen = world.see(annotated(gateway(), block_access="true"), detached)

    assert seen == {HOST: "blocked (kept)"}


def test_another_gateway_does_not_close_the_host():
    other = annotated(with_metadata(gateway(), name="other"), block_access="true")
    world = World(gateways="edge/*").deploy(gateway(), other, route())

    seen = world.see(gateway(), other, route(parentRefs=[parent(sectionName="none")]))

    assert seen == {HOST: "public (kept)"}
