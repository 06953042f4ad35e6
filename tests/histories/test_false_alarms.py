"""The referee notices an alarm at a host that is as its annotations say, and at no other."""

import json

import pytest

from tests.histories import replaying
from tests.histories.false_alarms import INVARIANT
from tests.histories.site import Result
from tests.histories.steps import Apply, Edit, Forbid, Leave, RenameRole, Secret, Up

pytestmark = pytest.mark.slow

TEAM = {"sso-roles": "Ops", "sso-users": "ann@example.com, bob@example.com"}
PASSWORD = {"password-secret-ref": "door"}
ALARM = {"resources": [{"host": "a.example.com", "problems": [{"protection": "not-in-force"}]}]}


@pytest.mark.parametrize(
    ("annotations", "later", "is_false"),
    [
        (PASSWORD, [], True),
        (TEAM, [Leave()], True),
        (TEAM, [RenameRole()], True),
        ({"sso": "true"}, [Edit("a", "password", value=True)], True),
        (TEAM, [Edit("a", "password", value=True)], False),
        (TEAM, [Edit("a", "roles", ("Devs", "Ops"))], False),
        (TEAM, [Apply("red/a", TEAM | {"sso-users": ""})], False),
        (TEAM, [Forbid("listResourceRoles")], False),
        (PASSWORD, [Secret("red", "first")], False),
    ],
)
def test_the_referee_tells_a_false_alarm_from_a_true_one(annotations, later, is_false):
    with replaying.new_world(repeats=True) as world:
        for step in (Apply("red/a", annotations), Up(), *later):
            world.do(step)
        assert not world.violations, replaying.account(world)

        world.site.ask = lambda *_: Result(6, json.dumps(ALARM))
        world.do(Edit("a", "link", value=True))

    assert [violation.invariant for violation in world.violations] == [INVARIANT] * is_false
