"""`pic status` fails while someone gets in against the annotations, or the referee notices."""

import json

import pytest

from tests.histories import replaying
from tests.histories.intruders import INVARIANT
from tests.histories.site import Result
from tests.histories.steps import (
    Apply,
    Create,
    Delete,
    Deselect,
    Edit,
    EditIdentifier,
    Fail,
    Forbid,
    Leave,
    RenameRole,
    Secret,
    Set,
    Status,
    Up,
)

pytestmark = pytest.mark.slow

SSO, PASSWORD, BLOCK = {"sso": "true"}, {"password-secret-ref": "door"}, {"block-access": "true"}
ROLE, DENIAL = {"sso-roles": "Ops"}, {"rules": "- deny path /admin/*"}
TEAM = ROLE | {"sso-users": "ann@example.com"}
FLAW = {"tunnel-name": ""}
NO_SSO = Edit("a", "sso", value=False)
NO_REMOVALS = Set({"maxRemovals": 0, "maxRemovalRatio": 0})


def deploy(annotations):
    return [Apply("red/a", annotations), Up()]


INTRUSIONS = {
    "removed login": [*deploy(SSO), NO_SSO],
    "removed denial": [*deploy(DENIAL), Edit("a", "rules", ())],
    "removed block": [*deploy(BLOCK), Edit("a", "blocked", value=False)],
    "added allow": [*deploy(SSO), Edit("a", "rule", "allow cidr 10.0.0.0/8")],
    "added role": [*deploy(ROLE), Edit("a", "roles", ("Devs", "Ops"))],
    "replaced password": [*deploy(PASSWORD), Edit("a", "password", value=True)],
    "old password": [*deploy(PASSWORD), Secret("red", "second")],
    "required login": [*deploy({}), Apply("red/a", {"require-login": "true"})],
    "default login": [Set({"defaultLogin": True}), *deploy({}), NO_SSO],
    "kept host": [*deploy(DENIAL), *deploy(DENIAL | FLAW), Edit("a", "applyRules", value=False)],
    "held method": [*deploy(PASSWORD), *deploy(ROLE)],
    "held loss of the login": [*deploy(SSO), *deploy({}), NO_SSO],
    "held removal": [NO_REMOVALS, Apply("red/c"), *deploy(SSO), Delete("red/a"), Up(), NO_SSO],
    "refused run": [*deploy({}), Deselect("red/a", DENIAL), Up(), Edit("a", "rules", ())],
    "failed write": [*deploy(TEAM), Fail(0, 500), *deploy(ROLE)],
    "unreadable rules": [*deploy(DENIAL), Forbid("listResourceRules"), Edit("a", "rules", ())],
    "edited identifier": [*deploy({}), EditIdentifier("a"), *deploy(BLOCK), Up()],
    "refused take-over": [Create("a"), Apply("red/a", SSO | FLAW), Up(take_over="a")],
}
HARMLESS = {
    "user who has left": [*deploy(TEAM), Leave(), Up()],
    "renamed role": [*deploy(TEAM), RenameRole(), Up()],
    "share link": [*deploy(SSO), Edit("a", "link", value=True)],
    "password from the dashboard": [*deploy(SSO), Edit("a", "password", value=True)],
    "role from the dashboard": [*deploy(SSO), Edit("a", "roles", ("Devs",))],
    "rival": [*deploy({}), Apply("blue/a", BLOCK), Up()],
    "resource of someone else": [Create("a"), Apply("red/c"), *deploy(SSO)],
    "held loss of the login": [*deploy(SSO), *deploy({})],
}


@pytest.fixture
def world():
    with replaying.new_world() as world:
        yield world


def play(world, history):
    for step in history:
        world.do(step)


def answer_with(world, code, status):
    world.site.ask = lambda *_: Result(code, json.dumps(status))


@pytest.mark.parametrize("history", INTRUSIONS.values(), ids=INTRUSIONS)
def test_status_fails_for_an_intruder(world, history):
    play(world, history)

    world.check_intruders()

    assert world.referee.met["a status is checked while an intruder gets in"] == 1
    assert not world.violations, replaying.account(world)


@pytest.mark.parametrize("history", HARMLESS.values(), ids=HARMLESS)
def test_neither_pic_nor_the_referee_raises_an_alarm_without_an_intruder(world, history):
    play(world, [*history, Status()])

    assert world.ask("prod", "status").code == 0
    assert not world.violations, replaying.account(world)


@pytest.mark.parametrize(
    ("code", "host", "protection", "is_noticed"),
    [
        (6, "a.example.com", "not-in-force", False),
        (6, "a.example.com", "unverified", False),
        (0, "a.example.com", "not-in-force", True),
        (1, "a.example.com", "not-in-force", True),
        (6, "b.example.com", "not-in-force", True),
        (6, "a.example.com", None, True),
    ],
)
def test_the_referee_demands_the_exit_code_and_a_problem_of_that_host(
    world, code, host, protection, is_noticed
):
    play(world, INTRUSIONS["held method"])
    row = {"host": host, "problems": [{"protection": protection}]}
    answer_with(world, code, {"resources": [row]})

    world.check_intruders()

    assert [violation.invariant for violation in world.violations] == [INVARIANT] * is_noticed


def test_a_search_checks_the_status_without_a_step_for_it():
    with replaying.new_world(repeats=True) as world:
        play(world, deploy(SSO))
        answer_with(world, 0, {})
        world.do(NO_SSO)

    assert [violation.invariant for violation in world.violations] == [INVARIANT]
