"""The histories of `tests/histories` keep the same invariants in each way to run the real engine.

`make test-all` runs one short history for each way, and `make histories-engine` five long ones.
"""

import os

import pytest

from tests.engine.history_sites import WAYS, open_site
from tests.histories import engine_histories, replaying
from tests.histories.steps import (
    NAMESPACES,
    Apply,
    Create,
    Delete,
    Edit,
    Kill,
    Lose,
    RenameHost,
    Up,
)
from tests.histories.world import World

LONG = int(os.environ.get("PIC_HISTORIES", "0"))
FIRST = int(os.environ.get("PIC_SEED", "1"))
STEPS = engine_histories.STEPS if LONG else 8


@pytest.mark.weekly
@pytest.mark.parametrize("seed", range(FIRST, FIRST + (LONG or 1)))
@pytest.mark.parametrize("way", WAYS)
def test_a_history_breaks_no_invariant(plane, tools, way, seed):
    assert way in engine_histories.WAYS
    history = engine_histories.make_history(way, seed, STEPS)
    with open_site(way, plane, tools) as site:
        # These sites set `pic:namespaces`, so each host behind a proxy needs an approval.
        world = replaying.play(World(site, namespaces=NAMESPACES), history)
    assert not world.violations, replaying.account(world)
    # A broken site deploys nothing. Neither does a history whose hosts are all rightly refused.
    if not engine_histories.has_deployed(world):
        simulated = engine_histories.simulate(history)
        assert not engine_histories.has_deployed(simulated), replaying.account(world)


@pytest.mark.weekly
@pytest.mark.parametrize(
    ("way", "then"),
    [
        pytest.param("pic up", [Lose("state"), Up()], id="pic up without state"),
        pytest.param("pulumi up", [Up(), Up(full=True)], id="pulumi up with state"),
        pytest.param("component", [Lose("state"), Up()], id="component without state"),
    ],
)
def test_a_block_from_the_dashboard_stays(plane, tools, way, then):
    history = [Apply("red/a"), Up(), Edit("a", "blocked", value=True), *then]
    with open_site(way, plane, tools) as site:
        world = replaying.play(World(site), history)
    assert not world.violations, replaying.account(world)


@pytest.mark.weekly
@pytest.mark.parametrize("way", ["pulumi up", "component"])
def test_a_take_over_and_a_renamed_host_wait_for_their_approvals(plane, tools, way):
    history = [Apply("red/c"), Apply("red/a"), Up(), Edit("a", "password", value=True)]
    history += [RenameHost("red/a", "d"), Create("b", targets=("/hook 172.16.0.9:80",))]
    history += [Apply("red/b"), Up(take_over="b")]
    with open_site(way, plane, tools) as site:
        world = World(site)
        for step in history:
            world.do(step)
    assert not world.violations, replaying.account(world)
    assert world.counts["held weakened"] == 2, replaying.account(world)


@pytest.mark.weekly
@pytest.mark.parametrize("way", ["pulumi up", "component", "watcher"])
def test_a_host_with_additions_is_closed_and_opens_again_also_after_a_kill(plane, tools, way):
    additions = [Edit("a", it, value=True) for it in ("password", "link", "header")]
    with open_site(way, plane, tools) as site:
        world = World(site)

        def after(*history):
            for step in history:
                world.do(step)
            assert not world.violations, replaying.account(world)
            return world.referee.sights["a"]

        before = after(Apply("red/c"), Apply("red/a"), Up(), *additions)
        closed = after(Delete("red/a"), Up())
        assert (len(closed.lives), closed.visits) == (1, set()), replaying.account(world)
        # The register is written by now, and the block is not yet lifted.
        assert after(Apply("red/a"), Kill(0), Up(), Up()) == before, replaying.account(world)


@pytest.mark.weekly
def test_a_block_that_a_refresh_has_put_into_the_state_stays(plane, tools):
    with open_site("pic up", plane, tools) as site:
        world = World(site)
        for step in (Apply("red/a"), Up(), Edit("a", "blocked", value=True)):
            world.do(step)
        site.workspace.pulumi("refresh", "--yes", "--stack", "prod")
        # Without a change, pic would not start the engine.
        replaying.play(world, [Apply("red/b"), Up()])
    assert not world.violations, replaying.account(world)
