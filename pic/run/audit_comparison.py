"""Compares a plan with the audit's readings of the hosts, which may be hours old.

No plan is made from such a reading. Where one differs from the plan, the watcher and its next run
read the host again, and plan from that. So both arrive at the same plan.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace

from pic.model.access_control import unmanaged
from pic.model.access_control.policy import Part
from pic.model.published import DetailLevel, HostReading, PublicResource
from pic.model.resource_id import ResourceId
from pic.run import acceptances, protection_findings
from pic.run.context import RunContext
from pic.run.run_context import gather_context, read_for_next_plan, with_readings

type Readings = Mapping[ResourceId, HostReading]


@dataclass(frozen=True, slots=True)
class AuditComparison:
    """One plan, compared with the live hosts both without and with the audit's readings.

    Attributes:
        planned: The context with only those details that the next run will read.
        observed: The context with the most detailed reading of each host, for reports.
        doubted: The resources that the next run has to read, although Pangolin's list shows no
            difference.
    """

    planned: RunContext
    observed: RunContext
    doubted: frozenset[ResourceId] = frozenset()


def compare_with_audit(context: RunContext, audited: Readings) -> AuditComparison:
    """Compare a plan with the details that the watcher's audit has read of hosts earlier.

    If such a reading differs from the plan, pic reads the host again and plans anew. `context` has
    the plan, and `audited` has the audit's readings.
    """
    with_audit = with_readings(context, _choose_best_readings(context, audited))
    doubted = _find_doubted_resources(context, with_audit) | _find_accepted(with_audit)
    if not doubted:
        return AuditComparison(context, with_audit)
    # Two contexts at once would raise the watcher's peak of memory, which Python never gives back.
    del with_audit
    reading = read_for_next_plan(context, doubted, DetailLevel.SETTINGS)
    config = context.config
    new_log = type(context.log)
    del context
    context = gather_context(config, reading, new_log)
    return AuditComparison(
        context, with_readings(context, _choose_best_readings(context, audited)), doubted
    )


def _find_doubted_resources(context: RunContext, with_audit: RunContext) -> frozenset[ResourceId]:
    """Return the resources in which the audit has found something that the plan did not expect.

    That is a difference from the plan, or a change of the protection that others have set.
    `context` is the run's own, and `with_audit` is the same with the audit's readings.
    """
    if with_audit is context:
        return frozenset()
    differing = {update.live.pangolin_id for update in with_audit.changes.updated}
    # Only hosts that the plan has not read in detail can be doubted.
    unread = {live.pangolin_id: live for live in context.snapshot.live if not live.routing.is_read}
    entries = context.memory.register.hosts
    doubted = set()
    for live in with_audit.snapshot.live:
        remembered = unread.get(live.pangolin_id)
        # `access.why` is set if the audit could not find out who gets in.
        if remembered is None or live.access.why or live.host not in entries:
            continue
        set_by_pic = entries[live.host].declared
        # `unmanaged.select_protection` is the protection that someone other than pic has set.
        others_changed_it = unmanaged.select_protection(
            live.policy, set_by_pic
        ) != unmanaged.select_protection(remembered.policy, set_by_pic)
        if live.pangolin_id in differing or others_changed_it:
            doubted.add(live.pangolin_id)
    return frozenset(doubted)


def _find_accepted(with_audit: RunContext) -> frozenset[ResourceId]:
    """Return the resources whose finding a given digest accepts. A run has to see that finding."""
    given = with_audit.settings.given_digests
    if not given or with_audit.snapshot.published is None:
        return frozenset()
    findings = protection_findings.list_findings(with_audit)
    hosts = {finding.host for finding in acceptances.select_given(findings, given)}
    return frozenset(live.pangolin_id for live in with_audit.snapshot.live if live.host in hosts)


def _choose_best_readings(context: RunContext, audited: Readings) -> Readings:
    """Return one reading for each resource: the run's own, or the audit's from `audited`.

    The audit's reading is older, so it counts only if the resource's row in Pangolin's list is
    unchanged. It then fills a gap, or replaces a less detailed reading that agrees with it.
    """
    published = context.snapshot.published
    if published is None:
        return {}
    best = dict(published.readings)
    for row in published.resources:
        old, new = audited.get(row.id), published.readings.get(row.id)
        # A reading's `question` has the row and the level of detail that it was read with.
        if old is None or not _is_same_row(old.question.row, row):
            continue
        if new is None or (old.question.level > new.question.level and _readings_agree(old, new)):
            best[row.id] = old
    return best


def _is_same_row(old: PublicResource, new: PublicResource) -> bool:
    """Say whether a resource's row in Pangolin's list is unchanged, apart from its health."""
    return old == new or _without_health(old) == _without_health(new)


def _without_health(row: PublicResource) -> PublicResource:
    """Return a row of Pangolin's list with the health of each backend cleared."""
    # The health of a backend changes by itself, and reports take it from the newest list.
    return replace(row, targets=tuple(replace(backend, health="") for backend in row.targets))


def _readings_agree(detailed: HostReading, brief: HostReading) -> bool:
    """Say whether a detailed and a brief reading of a resource agree in their common parts."""
    if detailed.policy is None or brief.policy is None:
        return False
    if brief.question.level >= DetailLevel.SETTINGS and _extract_settings(
        detailed
    ) != _extract_settings(brief):
        return False
    read_parts = set(Part) - brief.policy.remembered
    # They agree if copying the parts that the brief reading has read changes nothing.
    return detailed.policy.with_parts_from(brief.policy, read_parts) == detailed.policy


def _extract_settings(reading: HostReading) -> object:
    """Return the problem, backends and access, which readings at the level SETTINGS must share."""
    if reading.detail is None:
        return reading.problem
    return reading.problem, reading.detail.targets, reading.detail.access
