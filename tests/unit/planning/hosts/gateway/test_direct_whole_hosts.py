"""Tests that no host is exposed without one of its rules."""

import pytest

from dev.gateway_api.objects import (
    WEB,
    Object,
    filtered,
    gateway,
    named,
    route,
    rule,
)
from tests.support.routes import (
    EXPOSED,
    HELD,
    World,
    ingress,
)
from tests.support.wording import says

GUARDED = filtered("ExternalAuth", "/admin")
SERVICE = named("Service", "apps/web", {"ports": [{"port": 80}]})
TEAM = filtered("RequestHeaderModifier", "/a", set=[{"name": "X-Team", "value": "blue"}])


@pytest.mark.parametrize(
    "rules",
    [
        [GUARDED],
        [rule("/admin", backendRefs=[{"name": "absent", "port": 80}])],
        [rule("/a`b", "RegularExpression")],
        [rule("/a)|(b", "RegularExpression")],
        [rule(f"/{at}", "RegularExpression") for at in range(5)],
    ],
)
@pytest.mark.parametrize("other", [route(), ingress()], ids=["route", "ingress"])
def test_a_rule_that_is_lost_holds_the_whole_host(rules: list[Object], other: Object) -> None:
    objects = (gateway(), SERVICE, other, route(*rules, key="apps/admin"))

    assert World().see(*objects) == {}
    assert World().deploy(*objects[:-1]).see(*objects) == HELD


def test_each_source_learns_which_field_holds_its_host() -> None:
    world = World()

    world.see(gateway(), route(), route(rule("/a"), filtered("CORS", "/admin"), key="apps/admin"))

    assert [reason for _, reason in world.reasons] == ["RouteUnsupported"] * 2
    assert says(world.notices, "spec.rules[1].filters[0]", "CORS", "apps/admin", "pic:gateways")


@pytest.mark.parametrize("target", ["pangolin", "pangolin-api"])
def test_a_rule_of_another_namespace_counts_only_with_a_grant(target: str) -> None:
    other = route({**GUARDED, "backendRefs": [{**WEB, "namespace": "apps"}]}, key="auth/web")
    spec = {"from": [{"kind": "HTTPRoute", "namespace": "auth"}], "to": [{"kind": "Service"}]}
    grant = named("ReferenceGrant", "apps/g", spec)

    assert World(targets=target).see(gateway(), route(), other) == EXPOSED
    assert World(targets=target).see(gateway(), route(), other, grant) == {}


@pytest.mark.parametrize("sources", [[route(TEAM, rule())], [route(TEAM), ingress()]])
def test_a_new_host_closes_the_paths_whose_headers_not_all_rules_have(
    sources: list[Object],
) -> None:
    world = World(targets="pangolin-api")

    assert world.see(gateway(), *sources) == EXPOSED
    (resource,) = world.plan.resources
    assert [backend.is_closed for backend in resource.spec.targets] == [True, False]
    assert (resource.spec.access.headers, resource.spec.access.response_headers) == (None, None)
    assert {reason for _, reason in world.reasons} == {"RouteUnsupported"}


@pytest.mark.parametrize(
    "sources",
    [
        [route(filtered("RequestHeaderModifier", "/a", remove=["Range"]), rule())],
        [route(filtered("ResponseHeaderModifier", "/a", remove=["Via"])), ingress()],
    ],
)
def test_all_paths_serve_if_the_rules_differ_only_in_harmless_headers(sources) -> None:
    world = World(targets="pangolin-api")

    assert world.see(gateway(), *sources) == EXPOSED
    (resource,) = world.plan.resources
    assert [backend.is_closed for backend in resource.spec.targets] == [False, False]
    assert (resource.spec.access.headers, resource.spec.access.response_headers) == (None, None)
    assert {reason for _, reason in world.reasons} == {"TargetCannot"}
