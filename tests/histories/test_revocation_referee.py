"""The referee notices a revocation that waits, and a visitor who is locked out without one."""

import pytest

from tests.histories import replaying
from tests.histories.choosing_revocations import MISTAKES
from tests.histories.doors import OPEN
from tests.histories.steps import (
    Apply,
    Backend,
    Delete,
    Deselect,
    Edit,
    Fail,
    Forbid,
    Gateway,
    Leave,
    RenameHost,
    RenameRole,
    Secret,
    Set,
    Status,
    Up,
)

pytestmark = pytest.mark.slow

ROLE, PASSWORD = {"sso-roles": "Ops"}, {"password-secret-ref": "door"}
TEAM = ROLE | {"sso-users": "ann@example.com, bob@example.com"}
DENIAL, FLAW = {"rules": "- deny country DE"}, {"tunnel-name": ""}
LOCKS = PASSWORD | {"pincode-secret-ref": "door"}
WIDE = TEAM | LOCKS | {"rules": "- allow path /admin/*"}
NARROW = ROLE | PASSWORD | DENIAL
WHITELIST = {"whitelist-emails": "eve@example.org"}
WITH_EXCEPTION = ROLE | {"rules": "- allow path /admin/*"}
NO_LIMITS = Set({"maxRemovals": 0, "maxRemovalRatio": 0, "maxRetargeted": 0})
# The steps that bring a host into each state, and narrow it.
STATES = {
    "kept": [Backend("red", exists=False), Apply("red/a", NARROW)],
    "held as weakened": [Apply("red/a", NARROW | {"sso-roles": "Devs, Ops"})],
    "held as retargeted": [Apply("red/a", NARROW, port=81)],
    "held as moved": [Apply("red/a2", NARROW, route="hosted"), Delete("red/a")],
    "held as removed": [RenameHost("red/a", "b"), Apply("red/a", NARROW)],
    "the run is refused": [Deselect("red/a", NARROW)],
}
# By symptom: the old annotations, the new ones, and what a faulty pic would take those for.
FAULTS = {
    "a removed member still gets in": (TEAM, ROLE, TEAM),
    "a removed login or an old password still works": (ROLE | PASSWORD, ROLE, ROLE | PASSWORD),
    "a stricter list of rules waits": (ROLE, ROLE | DENIAL, ROLE),
    "a visitor is locked out whom no annotation removes": (TEAM, TEAM, ROLE),
    "rules stop a visitor whom no list stops": (WIDE, WIDE, TEAM | LOCKS),
    "a host with a login goes offline": (ROLE, ROLE, ROLE | {"block-access": "true"}),
}


def replay_cleanly(history):
    world = replaying.replay(history, repeats=True)
    assert not world.violations, replaying.account(world)
    return world


@pytest.mark.parametrize("state", STATES)
def test_a_host_is_narrowed_in_each_state(state):
    history = [NO_LIMITS, Apply("red/a", WIDE), Up(), Secret("red", "second"), *STATES[state]]

    assert replay_cleanly(history).referee.met[f"a host is narrowed while {state}"] == 1


@pytest.mark.parametrize("is_refused", [False, True])
@pytest.mark.parametrize("symptom", FAULTS)
def test_the_referee_notices_if_pic_misreads_an_edit(symptom, is_refused):
    old, new, misread = FAULTS[symptom]
    edit = Deselect if is_refused else Apply
    with replaying.new_world() as world:
        for step in (Apply("red/a", old), Up(), edit("red/a", misread | FLAW)):
            world.do(step)
        known = world.tenants.deselected if is_refused else world.tenants.ingresses
        known["red/a"] = new | FLAW
        world.do(Up())

    assert [violation.symptom for violation in world.violations] == [symptom]


def test_a_held_list_of_rules_keeps_its_denial_and_loses_its_exception():
    ruled = ROLE | {"rules": "- deny path /admin/*\n- allow country NL"}

    world = replay_cleanly([Apply("red/a", ruled), Up(), Apply("red/a", ROLE)])

    assert world.counts["held weakened"]
    assert world.referee.met["a host is narrowed while held as weakened"]


def test_a_host_is_blocked_while_it_cannot_become_private():
    private = WIDE | {"visibility": "private"}

    world = replay_cleanly([Apply("red/a", WIDE), Up(), Apply("red/a", private)])

    assert not world.referee.sights["a"].visits


def test_an_explicit_edit_starts_from_what_a_refused_run_has_left():
    history = [Set({"autoApprove": "explicit"}), Apply("red/a", ROLE | PASSWORD), Up()]
    history += [Deselect("red/a", ROLE), Up(), Apply("red/a", {"sso": "false"})]

    assert replay_cleanly(history).server.reach("a.example.com") == "open"


def test_a_route_that_becomes_an_ingress_leaves_the_login_of_its_gateway_behind():
    history = [Gateway("gates", {"sso": "true"}), Apply("red/a", route="routes"), Up()]

    world = replay_cleanly([*history, Apply("red/a", WHITELIST)])

    assert not world.referee.sights["a"].lives[0].door.sso


def test_a_second_source_with_only_a_whitelist_leaves_the_administrators():
    world = replay_cleanly([Apply("red/a", ROLE), Up(), Apply("red/a2", WHITELIST)])

    assert world.referee.sights["a"].lives[0].door == OPEN.but(sso=True)


@pytest.mark.parametrize("has_moved", [False, True], ids=["waits for the move", "has lost it"])
@pytest.mark.parametrize(
    ("of_ingress", "of_route", "door"),
    [
        ({}, DENIAL, OPEN),
        ({}, ROLE, OPEN.but(sso=True)),
        ({}, {"block-access": "true"}, OPEN.but(blocked=True)),
        (WITH_EXCEPTION, {"require-login": "true"}, None),
        (WITH_EXCEPTION, {"sso-roles": "Devs"}, None),
    ],
)
def test_a_route_of_the_platforms_gateway_only_closes_the_host_of_an_ingress(
    has_moved, of_ingress, of_route, door
):
    history = [Apply("red/a", route="hosted"), Up()] if has_moved else []
    with replaying.new_world() as world:
        for step in (*history, Apply("red/a2", of_ingress), Up(acknowledge="all")):
            world.do(step)
        before = world.referee.sights["a"].lives[0].door
        for step in (Apply("red/a", of_route, route="hosted"), Status(), Up(), Status()):
            world.do(step)

    assert not world.violations, replaying.account(world)
    assert world.referee.sights["a"].lives[0].door == (door or before)


@pytest.mark.parametrize("of_route", [{"block-access": "true"}, {"sso": "true"}], ids=str)
def test_the_referee_notices_if_such_a_route_does_not_close_the_host(of_route):
    with replaying.new_world() as world:
        for step in (Apply("red/a2"), Up(), Apply("red/a", route="hosted")):
            world.do(step)
        world.tenants.apply(Apply("red/a", of_route, route="hosted"))
        world.do(Up())

    assert 2 in {violation.invariant for violation in world.violations}


@pytest.mark.parametrize("mistake", MISTAKES, ids=str)
def test_the_block_for_a_mistake_ends_with_it(mistake):
    world = replay_cleanly([Apply("red/a"), Up(), Apply("red/a", mistake), Up(), Apply("red/a")])

    assert world.referee.met["the block for a protection ends"] == 1


def test_the_block_for_a_refused_password_ends_with_it():
    refused = [Forbid("setResourcePassword"), Apply("red/a", PASSWORD), Up()]

    world = replay_cleanly([Apply("red/a"), Up(), *refused, Apply("red/a")])

    assert world.server.reach("a.example.com") == "open"


def test_sources_that_share_no_login_lock_nobody_out():
    history = [Apply("red/a", TEAM), Up(), Apply("red/a2", PASSWORD, port=81), Up()]

    met = replay_cleanly([*history, Apply("red/a", ROLE)]).referee.met

    assert met["the sources of a host share no login"]
    assert met["a host is narrowed while kept"] == 1


@pytest.mark.parametrize("loss", [Leave(), RenameRole()], ids=str)
def test_an_unknown_name_keeps_only_its_list(loss):
    world = replay_cleanly([Apply("red/a", TEAM), Up(), loss, Apply("red/a", TEAM, port=81)])

    assert world.referee.met["a list has a name that Pangolin does not know"]


def test_the_host_of_the_only_ingress_goes_with_it():
    assert replay_cleanly([Apply("red/a"), Up(), Delete("red/a")]).referee.is_gone("a")


def test_a_denial_from_the_dashboard_outlasts_a_failed_write():
    stricter = Apply("red/a", {"rules": "- deny country DE\n- deny country AQ"})
    failed = [Apply("red/a", DENIAL), Up(), stricter, Fail(0, 500), Up()]

    world = replay_cleanly([*failed, Edit("a", "rule", "deny path /admin/*")])

    assert world.counts["held weakened"]
