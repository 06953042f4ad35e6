"""Makes the histories that `make histories-engine` runs, and replays them on the simulator."""

from random import Random

from tests.histories import choosing, replaying
from tests.histories.steps import NAMESPACES, Settle

WAYS = ("pic up", "pulumi up", "component", "package", "watcher")
STEPS = 20
# The engine's sites have no clock to advance, one account, and only Ingresses and the Integration
# API.
_IN_PROCESS = ("pause", "hide_register", "approve", "route", "proxy", "share", "dns", "operator")
# The default of `make histories-engine`.
_SEEDS_PER_WEEK = 5


def make_history(way, seed, length=STEPS):
    random = Random(f"{way} {seed}")  # noqa: S311 - it chooses steps
    return [*choosing.history(random, length, without=_IN_PROCESS), Settle()]


def list_weekly(weeks):
    """Return the way and the seed of each history of the first weekly runs."""
    # The workflow appends a zero to the number of its run.
    return [
        (way, week * 10 + offset)
        for week in range(1, weeks + 1)
        for offset in range(_SEEDS_PER_WEEK)
        for way in WAYS
    ]


def simulate(history):
    """Run a history with the settings of the engine's sites, and return its world."""
    with replaying.new_world(namespaces=NAMESPACES) as world:
        return replaying.play(world, history)


def describe_failure(way_and_seed):
    """Return the trace of a history that breaks an invariant on the simulator; else nothing."""
    world = simulate(make_history(*way_and_seed))
    return replaying.account(world) if world.violations else ""


def has_deployed(world):
    return any(record.stack for record in world.referee.records.values())
