"""Tests which Secrets a run gets, and which of them a lock names."""

from dataclasses import replace

import pytest

from dev.gateway_api.objects import HOST, gateway, route
from pic.model.access_control.access import Access
from pic.model.access_control.secrets import Secret
from pic.model.host_kinds import SCHEMA_API
from pic.planning.sources import annotations, credentials
from pic.planning.sources.keys import PREFIX
from pic.run import plan_steps
from pic.snapshot import assemble
from tests.support.routes import THROUGH, World, annotated
from tests.support.tenants import cluster, ingress, plan, settled

DOOR, GATE = {"password_secret_ref": "door"}, {"password_secret_ref": "gate"}
PIN, FOREIGN = {"pincode_secret_ref": "prod/pin"}, {"pincode_secret_ref": "bank/pin"}
SSO = {"sso": "true"}


def test_a_run_gets_only_the_secrets_of_its_own_sources_in_their_namespaces():
    sources = [
        ingress("a.example.com", **DOOR, **PIN),
        ingress("b.example.com", name="b", **FOREIGN),
        ingress("c.example.com", name="c", **GATE, enabled="false"),
        replace(ingress("d.example.com", name="d", **GATE), class_name="nginx"),
    ]
    snapshot = replace(cluster(sources), schema=SCHEMA_API)

    assert credentials.list_needed_secrets(snapshot, settled(read_secrets=True)) == (
        ("prod", "door"),
        ("prod", "pin"),
    )
    assert credentials.list_needed_secrets(snapshot, settled()) == ()


@pytest.mark.parametrize(
    ("name", "secrets", "stamp"),
    [
        ("prod/door", {("prod", "door"): Secret("u", "2")}, "prod/door u 2"),
        ("prod/door", {}, "prod/door u 1"),
        ("prod/gate", {}, "prod/gate"),
    ],
)
def test_a_secret_that_was_not_read_counts_as_unchanged(name, secrets, stamp):
    assert (
        credentials.make_stamp("pincode", name, secrets, Access(pincode="prod/door u 1")) == stamp
    )


@pytest.mark.parametrize(
    ("key", "value", "holds"),
    [
        (f"{PREFIX}passwordSecretRef", "door", True),
        (f"{PREFIX}pin-secret-ref", "door", True),
        (f"{PREFIX}basic-auth-secret", "door", True),
        ("pangolin.io/pincode-secret-ref", "door", True),
        (f"{PREFIX}password-secret-ref", None, True),
        (f"{PREFIX}private", "true", True),
        (f"{PREFIX}visiblity", "private", True),
        (f"{PREFIX}visiblity", "public", False),
        (f"{PREFIX}visibility", "public", False),
    ],
)
def test_a_slip_in_a_credential_or_the_visibility_holds(key, value, holds):
    options = annotations.read({key: value})

    assert (options.is_kept, options.credential_unreadable) == (holds, holds)
    assert annotations.asks_for_protection(key, value) == holds


@pytest.mark.parametrize("asked", [DOOR, {"visibility": "private", "sso_roles": "Devs"}])
def test_an_operator_exposes_no_host_with_a_credential_or_a_private_one(asked):
    planned = plan(cluster([ingress("a.example.com", **asked)]), settled(read_secrets=True))

    assert (planned.resources, [it.reason for it in planned.notices]) == (
        (),
        ["ProtectionUnsupported"],
    )


@pytest.mark.parametrize("entry", ["edge/public", THROUGH])
@pytest.mark.parametrize(
    ("of_gateway", "of_route", "logins"),
    [
        (DOOR, {}, [(False, "edge/door")]),
        ({}, DOOR, [(False, "apps/door")]),
        (DOOR | SSO, {}, [(True, "edge/door")]),
        (DOOR, SSO, [(False, "edge/door")]),
        (SSO, DOOR, [(True, None)]),
        (DOOR, GATE, []),
        ({}, {"password_secret_ref": "edge/door"}, []),
        ({"password_secret_ref": "apps/door"}, {}, []),
    ],
)
def test_the_secret_of_a_gateway_is_in_its_namespace_and_no_route_adds_a_way_in(
    entry, of_gateway, of_route, logins
):
    world = World(targets="pangolin-api", readSecrets=True, gateways=[entry])
    objects = annotated(gateway(), **of_gateway), annotated(route(), **of_route)
    snapshot = assemble.build_snapshot(world.raw(*objects))

    planned = plan_steps.build_plan(world.config, snapshot)

    specs = [it.spec for it in planned.resources if it.host == HOST]
    assert [(it.http.sso, it.access.password) for it in specs] == logins
    named = {
        "/".join(it) for it in credentials.list_needed_secrets(snapshot, world.config.settings)
    }
    assert named >= {secret for _, secret in logins if secret}
