"""Tests the annotations that a route inherits from its Gateway."""

import pytest

from dev.gateway_api.objects import (
    HOST,
    Object,
    gateway,
    route,
)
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
    ("defaults", "own", "access"),
    [
        ({"sso": "true"}, {"sso": "false"}, "login"),
        ({"block_access": "true"}, {"block_access": "false"}, "blocked"),
        ({"sso_roles": "Ops"}, {"sso_roles": "Ops, Devs"}, "login (1 role)"),
        ({"sso": "true"}, {"rules": "- allow cidr 0.0.0.0/0"}, "login (1 rule)"),
        ({"sso": "true"}, {"whitelist_emails": "a@example.org"}, "login"),
    ],
)
def test_the_protecting_value_wins(defaults: Object, own: Object, access: str) -> None:
    world = World(targets="pangolin-api")

    assert world.see(annotated(gateway(), **defaults), annotated(route(), **own)) == {HOST: access}
    assert ("HTTPRoute apps/web", "AnnotationConflict") in world.reasons
