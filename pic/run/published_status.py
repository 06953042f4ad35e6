"""Builds the status report of the live hosts, for `status`, `explain` and `up --wait`."""

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from pic.cluster import listing
from pic.cluster.status import StatusReport
from pic.core.json_values import MalformedError, Raw
from pic.model.plan import Plan
from pic.model.problems import Link, ReadyState
from pic.model.published import DetailLevel, HostReading
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.run import plan_steps
from pic.run.context import RunContext
from pic.run.readers import Reading
from pic.run.run_context import fetch_published_resources, gather_context
from pic.run.status_checks.rows import build_checked_report
from pic.snapshot import pangolin
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets
from pic.targets.base.interface import StatusRequest, Target

# Pangolin's list of resources does not show when a problem of these kinds has ended.
_LINKS_NEEDING_DETAILS = (Link.RESOURCE, Link.PROTECTION)


class Poller:
    """Reads the status of the stack's hosts after a run, once for each poll of `pic up --wait`.

    Args:
        context: What the run has read and planned.
        mode: Decides how much is read of each host that the run has not written.
        known: The readings that the first poll need not repeat.
    """

    def __init__(
        self,
        context: RunContext,
        mode: ReadMode = ReadMode.REPORT,
        known: Mapping[ResourceId, HostReading] | None = None,
    ) -> None:
        self._context = context
        self._mode = mode
        self._reusable_readings = known or {}

    def read(self) -> StatusReport:
        """Ask the operator or Pangolin again, and return the status report of the stack's hosts.

        Raises:
            ClusterError: Our objects could not be listed completely.
            TargetError: The target does not answer.
        """
        context = self._context
        target = targets.load_host_target(context.settings)
        # `direct` means the Integration API. Otherwise an operator deploys the hosts.
        if not context.settings.capabilities.direct:
            return _read_operator_report(context)
        listed = _refresh_resource_list(context, target)
        rows = listed.published.resources if listed.published else ()
        written = {resource.host for resource in context.changes.written}
        # For the hosts that the run has written, also read the backends and access.
        read_options = ReadOptions(
            self._mode, {row.id: DetailLevel.SETTINGS for row in rows if row.host in written}
        )
        detail_reader = replace(
            context.detail_reader, read_options=read_options, recent=self._reusable_readings
        )
        current = gather_context(context.config, Reading(listed, context.transport, detail_reader))
        if failure := current.snapshot.unread.get(target.name):
            raise failure.error
        found = build_report(current)
        self._reusable_readings = select_reusable_readings(current, found)
        return found


def select_reusable_readings(
    context: RunContext, found: StatusReport
) -> dict[ResourceId, HostReading]:
    """Return the details of hosts that the next poll can reuse instead of reading them again.

    A host with a problem in its resource or protection is left out, because only a new reading
    shows whether that problem has ended.
    """
    published = context.snapshot.published
    readings = dict(published.readings) if published else {}
    problems = {row.key: row.problems for row in found.rows}
    for live in context.snapshot.live:
        for problem in problems.get(live.key, ()):
            if problem.link in _LINKS_NEEDING_DETAILS and problem.readiness is not ReadyState.READY:
                readings.pop(live.pangolin_id, None)
    return readings


def build_report(
    context: RunContext,
    objects: Sequence[Raw] = (),
    *,
    by_plan: bool = True,
    just_written: Collection[str] = (),
) -> StatusReport:
    """Return the status report of the stack's live hosts, from the context's snapshot. No I/O.

    Args:
        context: What was read and planned.
        objects: The live PangolinResources, with their status. Without them, a row shows only
            the operator's phase, such as `Creating`.
        by_plan: Whether to report what a host lacks of the plan.
        just_written: The hosts for which an operator has had no time to answer.
    """
    plan = context.plan if by_plan else Plan()
    request = StatusRequest(context.snapshot, plan, context.memory, objects)
    rows = targets.load_host_target(context.settings).list_status_rows(request)
    return build_checked_report(context, rows, by_plan=by_plan, just_written=just_written)


def fetch_remaining_hosts(
    context: RunContext, lives: Collection[LiveResource]
) -> tuple[list[str], list[str]]:
    """Ask Pangolin which hosts of some removed resources it still has.

    Returns:
        The hosts whose resource still exists, and the hosts that another resource has.

    Raises:
        TargetError: Pangolin does not answer.
    """
    hosts = {live.pangolin_id: live.host for live in lives}
    rows = fetch_published_resources(context)
    of_others = {row.host for row in rows if row.id not in hosts}.intersection(hosts.values())
    return sorted({hosts[row.id] for row in rows if row.id in hosts}), sorted(of_others)


def _read_operator_report(context: RunContext) -> StatusReport:
    """List the PangolinResources again, and return their status against the run's plan."""
    objects = listing.read_resources(context.transport, context.settings)
    lives = []
    for raw in objects:
        # Skip a malformed object here. `build_report` gets all objects, and gives it a row.
        with suppress(MalformedError):
            lives.append(pangolin.parse_live_resource(raw))
    snapshot = replace(context.snapshot, live=tuple(lives))
    changes = plan_steps.compute_changes(context.config, snapshot, context.plan)
    return build_report(replace(context, snapshot=snapshot, changes=changes), objects)


def _refresh_resource_list(context: RunContext, target: Target) -> Snapshot:
    """Return the run's snapshot with Pangolin's resources listed again, and the planned register.

    If Pangolin does not answer, its error is raised.
    """
    snapshot = context.snapshot
    raw = target.read(RawSnapshot(), context.settings, context.detail_reader.environment or {})
    if failure := raw.unread.get(target.name):
        raise failure.error
    registers = dict(snapshot.registers or {})
    if context.plan.register:
        # The run has written the planned register since it took the snapshot.
        registers[context.config.label] = context.plan.register
    unread = {name: failure for name, failure in snapshot.unread.items() if name != target.name}
    return replace(snapshot, registers=registers, published=raw.published, unread=unread)
