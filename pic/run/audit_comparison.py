"""Compares a plan with what the watcher's audit has read of each host, possibly hours ago.

No plan is made from such a reading. Where one differs from the plan, the host is *doubted*: the
watcher and its next run read it again, and plan from that. So both arrive at the same plan.
"""

from collections.abc import Mapping
from dataclasses import replace

from pic.core.frozen import frozen
from pic.model import unmanaged
from pic.model.plan import LiveResource
from pic.model.policy import AccessPolicy, Part
from pic.model.published import DetailLevel, HostReading, PublicResource
from pic.model.resource_id import ResourceId
from pic.run.run_context import RunContext, read_in_detail, with_readings

Readings = Mapping[ResourceId, HostReading]


@frozen
class AuditComparison:
    """One plan, with two views of what is live.

    Attributes:
        planned: With no more than the next run reads.
        observed: With the best reading of each host, for reports.
        doubted: What the next run has to read although the list shows no difference.
    """

    planned: RunContext
    observed: RunContext
    doubted: frozenset[ResourceId] = frozenset()


def compare(planned: RunContext, earlier: Readings) -> AuditComparison:
    """Lay earlier readings over a context, and plan again if they put a host in doubt."""
    observed = with_readings(planned, _best_readings(planned, earlier))
    doubted = _doubted(planned, observed)
    if not doubted:
        return AuditComparison(planned, observed)
    del observed  # the watcher keeps its peak of memory, and a second plan follows
    planned = read_in_detail(planned, doubted, DetailLevel.SETTINGS)
    return AuditComparison(
        planned, with_readings(planned, _best_readings(planned, earlier)), doubted
    )


def _doubted(planned: RunContext, observed: RunContext) -> frozenset[ResourceId]:
    """Return the resources that a run has to repair, or whose new protection it has to note."""
    if observed is planned:
        return frozenset()
    differing = {it.live.published for it in observed.changes.updated}
    as_planned = {it.published: it for it in planned.snapshot.live if it.shallow}
    entries = planned.memory.register.hosts
    doubted = set()
    for live in observed.snapshot.live:
        assumed = as_planned.get(live.published)
        if assumed is None or live.unread or live.host not in entries:
            continue
        if live.published in differing or _others_differ(
            live, assumed, entries[live.host].declared
        ):
            doubted.add(live.published)
    return frozenset(doubted)


def _others_differ(live: LiveResource, assumed: LiveResource, own: AccessPolicy) -> bool:
    return unmanaged.of(live.policy, own) != unmanaged.of(assumed.policy, own)


def _best_readings(planned: RunContext, earlier: Readings) -> Readings:
    """Return the plan's own readings, and each deeper one that nothing contradicts."""
    published = planned.snapshot.published
    if published is None:
        return {}
    best = dict(published.readings)
    for row in published.resources:
        old, new = earlier.get(row.id), published.readings.get(row.id)
        if old is None or not _is_same_row(old.question.row, row):
            continue
        if new is None or (old.question.level > new.question.level and _agree(old, new)):
            best[row.id] = old
    return best


def _is_same_row(old: PublicResource, new: PublicResource) -> bool:
    return old == new or _without_health(old) == _without_health(new)


def _without_health(row: PublicResource) -> PublicResource:
    # It changes by itself, and reports take it from the newest list.
    return replace(row, targets=tuple(replace(it, health="") for it in row.targets))


def _agree(deep: HostReading, shallow: HostReading) -> bool:
    """Say whether two readings are equal in all that both have asked for."""
    if deep.policy is None or shallow.policy is None:
        return False
    if shallow.question.level >= DetailLevel.SETTINGS and _settings(deep) != _settings(shallow):
        return False
    asked = set(Part) - shallow.policy.remembered
    return deep.policy.taking(shallow.policy, asked) == deep.policy


def _settings(reading: HostReading) -> object:
    if reading.detail is None:
        return reading.problem
    return reading.problem, reading.detail.targets, reading.detail.access
