"""Decides what has to be read beyond the list of resources. No I/O.

The list of Pangolin shows neither block nor paths. The register has the *form* of the targets,
which names them all: where it is not that of the plan, the list proves nothing.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import field

from pic.core.frozen import frozen
from pic.model.access import NO_ACCESS, Access
from pic.model.notices import Verdict
from pic.model.plan import LiveResource, Plan, Resource, Snapshot
from pic.model.published import Published
from pic.model.serialise import form
from pic.planning.changes import differences
from pic.planning.ownership.memory import USABLE, Memory
from pic.targets.base.interface import Look
from pic.targets.pangolin_api import known
from pic.targets.pangolin_api.live import UNLISTED
from pic.targets.pangolin_api.needs import NOTHING, Needs


@frozen
class Questions:
    """What to ask Pangolin next. Each answer may change the plan, so only one part is set.

    Attributes:
        needs: What only the memory of the run shows to be needed.
        lists: Whether to read the sites and base domains.
        details: The ids of resources, each with the parts of access as code that matter.
        entrances: The ids of those of which every way in is wanted.
    """

    needs: Needs = NOTHING
    lists: bool = False
    details: Mapping[int, Access] = field(default_factory=dict)
    entrances: tuple[int, ...] = ()


def questions(snapshot: Snapshot, published: Published, plan: Plan, look: Look) -> Questions | None:
    """Return what a judged plan leaves open; None for nothing."""
    if (needs := _missed(published, look.memory)) != NOTHING:
        return Questions(needs)
    # The watcher must not wait for that: it starts a run, since the register gets a new time.
    everything = look.everything or (published.due and look.timeouts is None)
    if known.needs_lists(published, plan, everything=everything):
        return Questions(lists=True)
    ids = (*_unclear(snapshot, plan, look.memory, everything=everything), *_doubted(snapshot, look))
    # Each resource is asked about once, so that planning ends whatever becomes of the answer.
    answered = {UNLISTED, *published.unread, *published.details}
    if ids := tuple(it for it in ids if it not in answered):
        asked = _asked(snapshot, plan.resources, look.memory)
        return Questions(details={number: asked.get(number, NO_ACCESS) for number in ids})
    # A take-over says what stays.
    wanted = look.entrances.union(it.published for it in snapshot.live if it.offered)
    unread = wanted.difference(published.entrances)
    ids = tuple(row.id for row in published.resources if row.id in unread)
    return Questions(entrances=ids) if ids else None


def _missed(published: Published, memory: Memory) -> Needs:
    """Return what only the state asks for, or a register that this run has written."""
    parts = [it.access for it in memory.register.hosts.values() if not it.gone]
    private = not published.private_asked and any(it.private for it in parts)
    headers = published.response_headers is None and any(it.response_headers for it in parts)
    return Needs(private and published.members is None, private, headers)


def _doubted(snapshot: Snapshot, look: Look) -> Iterator[int]:
    # The register is written first, so it also vouches for a block that Pangolin then rejected.
    memory = look.memory
    for live in snapshot.live:
        is_doubted = live.offered or (
            not memory.is_confirmed(live.host) and memory.kind_of(live) in USABLE
        )
        if live.shallow and (is_doubted or live.published in look.also):
            yield live.published


def _unclear(
    snapshot: Snapshot, plan: Plan, memory: Memory, *, everything: bool
) -> tuple[int, ...]:
    """Return the ids of our resources that have to be read on their own, sorted.

    Args:
        snapshot: With the live resources.
        plan: What should exist, after the guard has judged it.
        memory: What pic remembers of the hosts.
        everything: Whether to read all of ours, for a comparison that trusts nothing.
    """
    by_key = {live.key: live for live in snapshot.live if live.published and live.shallow}
    # A login that the guard keeps may be that of a shared policy, which the list does not show.
    weakened = {it.host for it in plan.held if it.verdict is Verdict.WEAKENED}
    if everything:
        ours = [live for live in by_key.values() if live.labels]
        return tuple(sorted(live.published for live in ours))
    return tuple(
        sorted(
            live.published
            for resource in plan.resources
            if (live := by_key.get(resource.key))
            and (resource.host in weakened or _is_unclear(resource, live, memory))
        )
    )


def _asked(snapshot: Snapshot, planned: Iterable[Resource], memory: Memory) -> Mapping[int, Access]:
    """Return which parts of access as code matter of our resources, by their ids.

    They are those that the plan names, and those that pic remembers to have set.
    """
    plans = {resource.key: resource.spec.access for resource in planned}
    hosts = memory.register.hosts
    lives = [live for live in snapshot.live if live.published and live.labels]
    return {
        live.published: plans.get(live.key, Access()).over(
            hosts[live.host].access if live.host in hosts else Access()
        )
        for live in lives
    }


def _is_unclear(resource: Resource, live: LiveResource, memory: Memory) -> bool:
    entry = memory.register.hosts.get(resource.host)
    # What is held is declared as it is, so all of it has to be known.
    is_known = entry is not None and not resource.held and entry.form == form(resource.spec)
    return not is_known or any(differences(resource, live))
