"""Tests the annotations that a route inherits from its Gateway."""

import pytest

from dev.gateway_api.objects import (
    HOST,
    Object,
    gateway,
    route,
)
from pic.model.access_control.access import Access, parse_rule
from tests.support.routes import (
    World,
    annotated,
)


def test_a_route_overrides_a_default_that_protects_nothing() -> None:
    defaults = annotated(gateway(), enabled="false", backend_scheme="https", subdomain="a")
    world = World()

    assert world.see(defaults, annotated(route(), enabled="true", subdomain="b")) == {
        "b.example.com": "public"
    }
    assert (world.backends, world.notices) == (["/ → https://web.apps.svc.cluster.local:80"], [])


@pytest.mark.parametrize(
    ("defaults", "own", "access", "parts"),
    [
        ({"sso": "true"}, {"sso": "false"}, "login", Access()),
        ({"block_access": "true"}, {"block_access": "false"}, "blocked", Access()),
        (
            {"sso_roles": "Ops"},
            {"sso_roles": "Ops, Devs"},
            "login",
            Access(roles=("Ops",), users=()),
        ),
        (
            {"sso": "true"},
            {"rules": "- allow cidr 0.0.0.0/0"},
            "login",
            Access(rules=(parse_rule("pass cidr 0.0.0.0/0"),)),
        ),
        ({"sso": "true"}, {"whitelist_emails": "a@example.org"}, "login", Access(emails=())),
    ],
)
def test_the_protecting_value_wins(
    defaults: Object, own: Object, access: str, parts: Access
) -> None:
    world = World(targets="pangolin-api")

    assert world.see(annotated(gateway(), **defaults), annotated(route(), **own)) == {HOST: access}
    assert world.plan.resources[0].spec.access == parts
    assert ("HTTPRoute apps/web", "AnnotationConflict") in world.reasons
