"""The referee decides ordinary edits as the manual does, and notices a pic that does not."""

import pytest

from tests.histories import machine, replaying
from tests.histories.choosing_edits import DEPLOYED, EXPLICIT, HELD, allow_machines
from tests.histories.steps import (
    Apply,
    Delete,
    Dns,
    Edit,
    Gateway,
    Machine,
    Rename,
    RenameHost,
    Set,
    Up,
)

PUBLIC, PASSWORD = Apply("red/a"), Edit("a", "password", value=True)
SSO, NO_SSO = {"sso": "true"}, {"sso": "false"}
# Each history ends with a widening that a lower row of the table holds.
NOT_EXPLICIT = [
    *([Apply("red/a", old), Up(), Apply("red/a", new)] for old, new in HELD),
    [Apply("red/a", SSO), Apply("red/a2", SSO), Up(), Delete("red/a2"), Apply("red/a", NO_SSO)],
    [Apply("red/c"), Apply("red/a", SSO), Up(), Delete("red/a"), Up(), Apply("red/a", NO_SSO)],
    [PUBLIC, Up(), Edit("a", "sso", value=True), Apply("red/a", NO_SSO)],
    [PUBLIC, Up(), PASSWORD, Apply("red/a", {"rules": "- allow cidr 10.0.0.0/8"})],
    [
        *(Gateway("gates", SSO), Apply("red/a", route="routes"), Up()),
        *(Gateway("gates", {}), Apply("red/a", NO_SSO, route="routes")),
    ],
]
# By the case that the referee counts: the steps that lead to it from a public host.
CASES = {
    "a plain explicit edit widens a host": [
        *(Apply("red/a", SSO), Up(), Apply("red/a", NO_SSO), Up(), EXPLICIT),
    ],
    "a host is renamed only in the dashboard": [PASSWORD, Rename("a", "b")],
    "a host is renamed in the dashboard and in its source": [
        *(PASSWORD, RenameHost("red/a", "b"), Up(), Rename("a", "b")),
    ],
    "another namespace asks for a closed host": [
        *(PASSWORD, Delete("red/a"), Up(), Set({"maxMoves": 1}), Apply("blue/a")),
        *(Up(), Up(acknowledge="moved")),
    ],
    "a machine has an address that is not allowed yet": [
        *(allow_machines(1), Machine("red", 1), Up(), Machine("red", 2)),
    ],
    "a host has no allowed address": [Apply("blue/d"), Up(), Machine("red", 1)],
    "SSO from the dashboard stays off": [
        *(Edit("a", "sso", value=True), Up(), Edit("a", "sso", value=False)),
    ],
}


def list_violations(history, settings):
    """Return what the referee finds in a last run that gets settings of which it does not know."""
    with replaying.new_world() as world:
        for step in history:
            world.do(step)
        assert not world.violations, replaying.account(world)
        deploy = world.site.up
        world.site.up = lambda stack, known, full: deploy(stack, known | settings, full=full)
        world.do(Up())
    return world.violations


def test_half_of_the_histories_have_the_setting_unless_its_topics_are_left_out():
    numbers, older = range(100), ("reach", "protection")

    assert 40 < sum(EXPLICIT in machine.history(1, number) for number in numbers) < 60
    assert not any(EXPLICIT in machine.history(1, number, topics=older) for number in numbers)


@pytest.mark.slow
@pytest.mark.parametrize(("old", "new"), DEPLOYED)
def test_the_referee_notices_an_explicit_edit_that_is_held(old, new):
    history = [EXPLICIT, Apply("red/a", old), Up(), Apply("red/a", new)]

    assert list_violations(history, {}) == []
    (violation,) = list_violations(history, {"autoApprove": "none"})
    assert violation.symptom == "an explicit edit is held"


@pytest.mark.slow
@pytest.mark.parametrize("history", NOT_EXPLICIT)
def test_the_referee_notices_another_widening_that_is_deployed(history):
    assert list_violations([EXPLICIT, *history], {}) == []
    (violation,) = list_violations([EXPLICIT, *history], {"maxWeakened": 1})
    assert violation.invariant == 1


@pytest.mark.slow
def test_the_referee_notices_a_closed_host_that_moves_within_a_limit():
    closed = [Apply("red/c"), PUBLIC, Up(), PASSWORD, Delete("red/a"), Up()]
    history = [*closed, Set({"maxMoves": 1}), Apply("blue/a")]

    (violation,) = list_violations(history, {"tenants": "one"})

    assert violation.symptom == "a closed host moves without an approval"


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES)
def test_the_referee_judges_an_ordinary_edit(case):
    world = replaying.replay([Apply("red/c"), PUBLIC, Up(), *CASES[case]])

    assert not world.violations, replaying.account(world)
    assert world.referee.met[case]


@pytest.mark.slow
@pytest.mark.parametrize("records", [["a/A"], ["a/A", "b/A"]])
def test_only_a_single_last_record_goes_without_an_approval(records):
    coming, going = ([Dns("red", record, address) for record in records] for address in (1, 0))

    world = replaying.replay([PUBLIC, *coming, Up(), *going])

    assert not world.violations, replaying.account(world)
    assert world.referee.is_gone("a/A") == (len(records) == 1)
