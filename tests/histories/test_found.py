"""Histories that the long search has found, and that the sample does not reach."""

import pytest

from tests.histories import replaying
from tests.histories.steps import Apply, Fail, Lose, MoveRegister, Rename, Up

FOUND = {
    "a renamed resource is not moved back before its deletion": [
        Apply("red/a"),
        Up(),
        Apply("red/a", annotations={"subdomain": "b"}),
        Lose("both"),
        Rename("a"),
        Up(),
    ],
    "a user whom the state knows by id is not added a second time": [
        Apply("red/a", annotations={"sso-users": "ann@example.com"}),
        Up(),
        Apply("red/a"),
        Fail(0, 429),
        Up(acknowledge="all"),
        MoveRegister(),
    ],
}


@pytest.mark.parametrize("name", FOUND)
def test_a_history_that_broke_an_invariant_breaks_none(name):
    assert [str(it) for it in replaying.replay(FOUND[name]).violations] == []
