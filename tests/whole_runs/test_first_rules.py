"""Tests that a kept host owns the rules that its source writes again after a rebuild."""

import pytest

from tests.histories import replaying
from tests.histories.steps import Apply, Rebuild, Up

RULE = "- allow path /admin/*"
PASSWORD = {"password-secret-ref": "door"}


@pytest.mark.parametrize(
    ("route", "old_rules", "deleted"),
    [("hosted", RULE, 0), ("", f"{RULE}\n- allow path /api/*", 1)],
    ids=["the same list", "a shorter list"],
)
def test_a_written_rule_stays_while_the_sources_share_no_login(route, old_rules, deleted):
    history = [
        Apply("red/a", annotations={**PASSWORD, "rules": old_rules}, route=route),
        Up(),
        Rebuild(),
        Up(),
        Apply("red/a", annotations={**PASSWORD, "rules": RULE}, route=route),
        Apply("red/a2", annotations={"basic-auth-secret-ref": "door"}, route=route),
        Up(),
        Up(),
    ]

    world = replaying.replay(history)

    assert world.violations == []
    assert sum("DELETE /resource/1/rule/" in line for line in world.trace) == deleted
