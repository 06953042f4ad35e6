"""Tests whose login a public host gets while the routes of two namespaces cannot agree on one."""

from dataclasses import replace

import pytest

from dev.gateway_api.objects import Object, gateway, route, rule
from pic.model.access_control.policy import SECRETS, Part
from pic.model.plan import Plan
from pic.planning.sources.keys import PASSING
from pic.run import plan_steps
from pic.snapshot import assemble
from tests.support.routes import THROUGH, World, annotated, of_year

ANN = "ann@example.com"
OWNER = of_year(route(key="shop/web"), 2022)
# It comes first by age and by name, so only its lack of ownership speaks against it.
GUEST = of_year(route(rule("/guest"), key="guest/web"), 2020)


def plan_routes(*routes: Object) -> Plan:
    """Plan a host that the owner alone has deployed as public."""
    world = World(gateways=[THROUGH], readSecrets=True).deploy(gateway(), OWNER)
    snapshot = assemble.build_snapshot(world.raw(gateway(), *routes))
    snapshot = replace(snapshot, schema=replace(snapshot.schema, access=True))
    return plan_steps.build_plan(world.config, snapshot)


@pytest.mark.parametrize("credential", SECRETS)
def test_the_secret_of_a_guest_does_not_become_the_first_login(credential: Part) -> None:
    guest = annotated(GUEST, **{PASSING[credential]: "door"})

    planned = plan_routes(annotated(OWNER, whitelist_emails=ANN), guest)

    [kept] = planned.resources
    assert (kept.kept, planned.held) == (True, ())
    assert (kept.policy.emails, kept.policy.credentials, kept.policy.blocked) == ((ANN,), {}, False)


@pytest.mark.parametrize("credential", SECRETS)
def test_the_secret_of_the_owner_becomes_the_first_login(credential: Part) -> None:
    owner = annotated(OWNER, **{PASSING[credential]: "door"})

    planned = plan_routes(owner, annotated(GUEST, whitelist_emails=ANN))

    [kept] = planned.resources
    assert (kept.kept, planned.held) == (True, ())
    assert kept.policy.credentials == {credential: "shop/door"}
    assert (kept.policy.emails, kept.policy.blocked) == (None, False)


def test_a_host_is_blocked_if_only_guests_name_logins_and_share_none() -> None:
    other = annotated(route(rule("/other"), key="other/web"), **{PASSING[Part.PASSWORD]: "door"})

    [kept] = plan_routes(OWNER, annotated(GUEST, whitelist_emails=ANN), other).resources

    assert (kept.policy.blocked, kept.policy.has_login) == (True, False)
