"""Tries the limit on removals before anything fails, so that no result depends on timing."""

from collections.abc import Collection, Iterator

from dev.chaos.holds import REMOVED
from dev.chaos.records import RecordWitness, parse
from dev.chaos.target import Target
from dev.chaos.team import Team
from dev.chaos.world import World

HOLDS_SOMETHING = 8  # the exit code of `pic up`


def remove_one(world: World, team: Team, target: Target, dns: RecordWitness) -> Iterator[str]:
    """Give up one Ingress with its DNS records, and yield what is wrong after `pic up`."""
    hosts = world.give_up_one()
    code = team.pic("up").returncode
    for hold in team.held() or ():
        yield f"held although no limit was exceeded: {hold}"
    for host in sorted(set(target.live_hosts()).intersection(hosts)):
        yield f"not removed: {host}"
    for host, _ in parse(dns.lines()):
        if host in hosts:
            yield f"DNS record not removed: {host}"
    if code != 0:
        yield f"pic up ended with {code} after an ordinary removal"


def restore_all_but_one(world: World, team: Team) -> Iterator[str]:
    """Exceed the limit, restore all Ingresses but one, and yield what is wrong.

    The removal of `world.forgotten_hosts` then stays held until the team approves it.
    """
    wanted = world.wanted
    reclassed = world.reclass_many()
    world.forgotten = reclassed.pop()
    yield from _wrong_holds(team, wanted - world.wanted)
    world.give_back(reclassed)
    yield from _wrong_holds(team, world.forgotten_hosts)


def _wrong_holds(team: Team, expected: Collection[str]) -> Iterator[str]:
    """Run `pic up`, and yield what is wrong unless it holds exactly the removal of these hosts."""
    if (code := team.pic("up").returncode) != HOLDS_SOMETHING:
        yield f"pic up ended with {code}, but must hold {len(expected)} removals"
    held = {(it.name, it.verdict) for it in team.held() or ()}
    removals = {(host, REMOVED) for host in expected}
    for host, verdict in sorted(held - removals):
        yield f"held without a cause: {host} ({verdict})"
    for host, _ in sorted(removals - held):
        yield f"not held although its removal exceeded the limit: {host}"
