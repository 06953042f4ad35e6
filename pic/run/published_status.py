"""Asks the target of the hosts for their state, for `status`, `explain` and `up --wait`."""

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from pic.cluster import listing
from pic.cluster.status import StatusReport
from pic.core.json_values import MalformedError, Raw
from pic.model.plan import LiveResource, Plan, Snapshot
from pic.model.problems import Link, ReadyState
from pic.model.published import DetailLevel, HostReading
from pic.model.resource_id import ResourceId
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.run import plan_steps
from pic.run.readers import Reading
from pic.run.run_context import RunContext, gather, list_published
from pic.run.status_checks.rows import checked_report
from pic.snapshot import pangolin
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets
from pic.targets.base.interface import StatusRequest, Target

# The list of resources does not show that a problem at one of these links has ended.
_UNLISTED_LINKS = (Link.RESOURCE, Link.PROTECTION)


class Poller:
    """Reads the state of our hosts after a run, as often as a wait needs it.

    Args:
        context: What the run has read and planned.
        mode: Decides how much is read of each host that the run has not written.
    """

    def __init__(self, context: RunContext, mode: ReadMode = ReadMode.REPORT) -> None:
        self._context, self._mode = context, mode
        self._recent: Mapping[ResourceId, HostReading] = {}

    def read(self) -> StatusReport:
        """Read what the operator, or the target itself, says now, and report on our hosts.

        Raises:
            ClusterError: Our objects could not be listed completely.
            TargetError: The target does not answer.
        """
        context = self._context
        target = targets.of_hosts(context.settings)
        if not context.settings.capabilities.direct:
            return _of_objects(context)
        listed = _listed(context, target)
        rows = listed.published.resources if listed.published else ()
        written = {it.host for it in context.changes.written}
        read_options = ReadOptions(
            self._mode, {it.id: DetailLevel.SETTINGS for it in rows if it.host in written}
        )
        detail_reader = replace(
            context.detail_reader, read_options=read_options, recent=self._recent
        )
        now = gather(context.config, Reading(listed, context.transport, detail_reader))
        if why := now.snapshot.unread.get(target.name):
            raise why.error
        found = report(now)
        self._recent = reusable_readings(now, found)
        return found


def reusable_readings(context: RunContext, found: StatusReport) -> dict[ResourceId, HostReading]:
    """Return the readings that the next poll of a wait need not repeat, unless the list changes."""
    published = context.snapshot.published
    readings = dict(published.readings) if published else {}
    problems = {row.key: row.problems for row in found.rows}
    for live in context.snapshot.live:
        for problem in problems.get(live.key, ()):
            if problem.link in _UNLISTED_LINKS and problem.readiness is not ReadyState.READY:
                readings.pop(live.pangolin_id, None)
    return readings


def report(
    context: RunContext, objects: Sequence[Raw] = (), *, by_plan: bool = True
) -> StatusReport:
    """Return the final rows of our hosts as they were read. Every report uses it. No I/O.

    Args:
        context: What was read and planned.
        objects: The live PangolinResources, with their status. Without them, a row has only the
            phase of what the operator says.
        by_plan: Whether to report what a host lacks of the plan.
    """
    plan = context.plan if by_plan else Plan()
    closed = context.log.desired.closed_ports if by_plan else frozenset()
    request = StatusRequest(context.snapshot, plan, context.memory, objects, closed)
    rows = targets.of_hosts(context.settings).status(request)
    return checked_report(context, rows, by_plan=by_plan)


def still_published(context: RunContext, lives: Collection[LiveResource]) -> tuple[str, ...]:
    """Look which of some resources a direct target still has, and return their hosts.

    Raises:
        TargetError: It does not answer.
    """
    ids = {row.id for row in list_published(context)}
    return tuple(sorted({live.host for live in lives if live.pangolin_id in ids}))


def _of_objects(context: RunContext) -> StatusReport:
    """List the operator's objects again, and measure them against the plan that was made."""
    objects = listing.read_resources(context.transport, context.settings)
    lives = []
    for raw in objects:
        # The report has a row for an object that cannot be read.
        with suppress(MalformedError):
            lives.append(pangolin.live_resource(raw))
    snapshot = replace(context.snapshot, live=tuple(lives))
    changes = plan_steps.changes_for(context.config, snapshot, context.plan)
    return report(replace(context, snapshot=snapshot, changes=changes), objects)


def _listed(context: RunContext, target: Target) -> Snapshot:
    snapshot = context.snapshot
    raw = target.read(RawSnapshot(), context.settings, context.detail_reader.environment or {})
    if why := raw.unread.get(target.name):
        raise why.error
    registers = dict(snapshot.registers or {})
    if context.plan.register:
        # The run that waits has just written it.
        registers[context.config.label] = context.plan.register
    unread = {name: why for name, why in snapshot.unread.items() if name != target.name}
    return replace(snapshot, registers=registers, published=raw.published, unread=unread)
