"""Asks the target of the hosts for their state, for `status`, `explain` and `up --wait`."""

from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace

from pic.cluster import listing
from pic.cluster.status import StatusReport
from pic.core.json_values import MalformedError, Raw
from pic.model.plan import LiveResource, Plan, Snapshot
from pic.planning.depths import Focus, Purpose
from pic.run import planning
from pic.run.reading import Reading
from pic.run.situation import Situation, gather, listed_now
from pic.run.status_checks.rows import completed
from pic.snapshot import pangolin
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets
from pic.targets.base.interface import StatusRequest, Target


def read_again(situation: Situation, purpose: Purpose = Purpose.REPORT) -> StatusReport:
    """Read what the operator, or the target itself, says now, and report on our hosts.

    Args:
        situation: What was read and planned.
        purpose: Decides how much is read of each host.

    Raises:
        ClusterError: Our objects could not be listed completely.
        TargetError: The target does not answer.
    """
    target = targets.of_hosts(situation.settings)
    if not situation.settings.capabilities.direct:
        return _of_objects(situation)
    plain = replace(situation.closer, focus=Focus(purpose), recent={})
    now = gather(situation.config, Reading(_listed(situation, target), situation.transport, plain))
    if why := now.snapshot.unread.get(target.name):
        raise why.error
    return report(now)


def report(
    situation: Situation, objects: Sequence[Raw] = (), *, by_plan: bool = True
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


def still_published(situation: Situation, lives: Collection[LiveResource]) -> tuple[str, ...]:
    """Look which of some resources a direct target still has, and return their hosts.

    Raises:
        TargetError: It does not answer.
    """
    ids = {row.id for row in listed_now(situation)}
    return tuple(sorted({live.host for live in lives if live.published in ids}))


def _of_objects(situation: Situation) -> StatusReport:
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


def _listed(situation: Situation, target: Target) -> Snapshot:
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
