"""Asks the target of the hosts for their state, for `status`, `explain` and `up --wait`."""

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from pic.cluster import listing
from pic.cluster.status import StatusReport
from pic.core.json_values import MalformedError, Raw
from pic.model.plan import LiveResource, Plan, Snapshot
from pic.model.problems import Link, ReadyState
from pic.model.published import Depth, HostReading
from pic.model.resource_id import ResourceId
from pic.planning.depths import Focus, Purpose
from pic.run import planning
from pic.run.reading import Reading
from pic.run.situation import RunContext, gather, listed_now
from pic.run.status_checks.rows import completed
from pic.snapshot import pangolin
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets
from pic.targets.base.interface import StatusRequest, Target

# The list of resources does not show that a problem at one of these links has ended.
_UNLISTED_LINKS = (Link.RESOURCE, Link.PROTECTION)


class Poller:
    """Reads the state of our hosts after a run, as often as a wait needs it.

    Args:
        situation: What the run has read and planned.
        purpose: Decides how much is read of each host that the run has not written.
    """

    def __init__(self, situation: RunContext, purpose: Purpose = Purpose.REPORT) -> None:
        self._situation, self._purpose = situation, purpose
        self._recent: Mapping[ResourceId, HostReading] = {}

    def read(self) -> StatusReport:
        """Read what the operator, or the target itself, says now, and report on our hosts.

        Raises:
            ClusterError: Our objects could not be listed completely.
            TargetError: The target does not answer.
        """
        situation = self._situation
        target = targets.of_hosts(situation.settings)
        if not situation.settings.capabilities.direct:
            return _of_objects(situation)
        listed = _listed(situation, target)
        rows = listed.published.resources if listed.published else ()
        written = {it.host for it in situation.changes.written}
        focus = Focus(self._purpose, {it.id: Depth.SETTINGS for it in rows if it.host in written})
        closer = replace(situation.closer, focus=focus, recent=self._recent)
        now = gather(situation.config, Reading(listed, situation.transport, closer))
        if why := now.snapshot.unread.get(target.name):
            raise why.error
        found = report(now)
        self._recent = reusable_readings(now, found)
        return found


def reusable_readings(situation: RunContext, found: StatusReport) -> dict[ResourceId, HostReading]:
    """Return the readings that the next poll of a wait need not repeat, unless the list changes."""
    published = situation.snapshot.published
    readings = dict(published.readings) if published else {}
    problems = {row.key: row.problems for row in found.rows}
    for live in situation.snapshot.live:
        for problem in problems.get(live.key, ()):
            if problem.link in _UNLISTED_LINKS and problem.readiness is not ReadyState.READY:
                readings.pop(live.published, None)
    return readings


def report(
    situation: RunContext, objects: Sequence[Raw] = (), *, by_plan: bool = True
) -> StatusReport:
    """Return the final rows of our hosts as they were read. Every report uses it. No I/O.

    Args:
        situation: What was read and planned.
        objects: The live PangolinResources, with their status. Without them, a row has only the
            phase of what the operator says.
        by_plan: Whether to report what a host lacks of the plan.
    """
    plan = situation.plan if by_plan else Plan()
    closed = frozenset(situation.trail.closed_ports if by_plan else ())
    request = StatusRequest(situation.snapshot, plan, situation.memory, objects, closed)
    rows = targets.of_hosts(situation.settings).status(request)
    return completed(situation, rows, by_plan=by_plan)


def still_published(situation: RunContext, lives: Collection[LiveResource]) -> tuple[str, ...]:
    """Look which of some resources a direct target still has, and return their hosts.

    Raises:
        TargetError: It does not answer.
    """
    ids = {row.id for row in listed_now(situation)}
    return tuple(sorted({live.host for live in lives if live.published in ids}))


def _of_objects(situation: RunContext) -> StatusReport:
    """List the operator's objects again, and measure them against the plan that was made."""
    objects = listing.read_resources(situation.transport, situation.settings)
    lives = []
    for raw in objects:
        # The report has a row for an object that cannot be read.
        with suppress(MalformedError):
            lives.append(pangolin.live_resource(raw))
    snapshot = replace(situation.snapshot, live=tuple(lives))
    changes = planning.changes_for(situation.config, snapshot, situation.plan)
    return report(replace(situation, snapshot=snapshot, changes=changes), objects)


def _listed(situation: RunContext, target: Target) -> Snapshot:
    snapshot = situation.snapshot
    raw = target.read(RawSnapshot(), situation.settings, situation.closer.environment or {})
    if why := raw.unread.get(target.name):
        raise why.error
    registers = dict(snapshot.registers or {})
    if situation.plan.register:
        # The run that waits has just written it.
        registers[situation.config.label] = situation.plan.register
    unread = {name: why for name, why in snapshot.unread.items() if name != target.name}
    return replace(snapshot, registers=registers, published=raw.published, unread=unread)
