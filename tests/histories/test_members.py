"""Replays histories in which Pangolin loses the name of a listed role or user."""

import pytest

from tests.histories import replaying
from tests.histories.steps import Apply, Delete, Edit, Leave, RenameRole, Up

pytestmark = pytest.mark.slow

ANN = {"sso-users": "ann@example.com"}
ROLES = {"sso-roles": "Devs, Ops"}
HISTORIES = {
    "edited list": [
        Apply("red/a", ROLES),
        Up(),
        RenameRole(),
        Apply("red/a", {"sso-roles": "Ops"}),
    ],
    "successor": [Apply("red/a", ANN), Up(), Leave(), Edit("a", "users", ("bob@example.com",))],
    "deletion with a leftover id": [Apply("red/a", ANN), Up(), Leave(), Delete("red/a")],
    "hold with a leftover id": [Apply("red/a", ANN), Up(), Leave(), Apply("red/a", {})],
}


@pytest.mark.parametrize("name", HISTORIES)
def test_a_lost_name_breaks_no_promise(name):
    world = replaying.replay([*HISTORIES[name], Up()], repeats=True)

    assert not world.violations, replaying.account(world)
