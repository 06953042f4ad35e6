"""Each way to close a live host meets each reason for which pic leaves a host as it is."""

import pytest

from tests.histories import replaying
from tests.histories.steps import Apply, Backend, Dns, Gateway, Set, Up, UseOperator

pytestmark = pytest.mark.slow

BLOCK, SSO = {"block-access": "true"}, {"sso": "true"}
OBSTACLES = {
    "kept": [Backend("red", exists=False)],
    "detached": [Gateway("gates", {}, admits=False)],
    "held removal": [
        Set({"maxRemovals": 0, "maxRemovalRatio": 0, "hostPolicy": {"red": ("c.example.com",)}})
    ],
    "no host survives": [Set({"hostPolicy": {"red": ("b.example.com",)}})],
    "no record survives": [Dns("red", "b/A"), Up(), Dns("red", "b/A", 0)],
}
CLOSINGS = {
    "block": ([], Apply("red/a", BLOCK, route="routes")),
    "password": ([], Apply("red/a", {"password-secret-ref": "door"}, route="routes")),
    "login with an operator": ([UseOperator()], Apply("red/a", SSO, route="routes")),
    "block on the Gateway": ([], Gateway("gates", BLOCK, admits=False)),
}


@pytest.mark.parametrize("closing", CLOSINGS)
@pytest.mark.parametrize("obstacle", OBSTACLES)
def test_a_closing_arrives(obstacle, closing):
    target, step = CLOSINGS[closing]
    live = [*target, Apply("red/a", route="routes"), Apply("red/c"), Up()]

    world = replaying.replay([*live, *OBSTACLES[obstacle], step, Up()])

    assert [str(it) for it in world.violations] == []
    (host,) = world.referee.sights["a"].lives
    assert host.door.blocked or host.door.has_login
