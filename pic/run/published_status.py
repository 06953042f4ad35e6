"""Asks the target of the hosts for their state, for `status`, `explain` and `up --wait`."""

from collections.abc import Collection, Sequence
from dataclasses import replace

from pic.cluster import status, wait
from pic.cluster.status import StatusReport
from pic.core.json_values import Raw
from pic.model.plan import Plan, Snapshot
from pic.run.reading import Reading
from pic.run.situation import Situation, gather, with_closer_look
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets
from pic.targets.base.interface import StatusRequest, Target


def read_again(situation: Situation) -> StatusReport:
    """Read what the operator, or the target itself, says now, and report on our hosts.

    Raises:
        ClusterError: Our objects could not be listed completely.
        TargetError: The target does not answer.
    """
    target = targets.of_hosts(situation.settings)
    if not target.direct:
        return wait.read_report(situation.transport, situation.config.ownership)
    plain = replace(situation.closer, everything=False, also=frozenset())
    listed = Reading(_listed(situation, target), situation.transport, plain)
    now, report = inspected(gather(situation.config, listed))
    if why := now.snapshot.unread.get(target.name):
        raise why.error
    return report


def inspected(
    situation: Situation, objects: Sequence[Raw] = (), *, by_plan: bool = True
) -> tuple[Situation, StatusReport]:
    """Look as closely as a status needs; return the situation with that, and the report.

    Args:
        situation: What was read and planned.
        objects: The live PangolinResources, with their status.
        by_plan: Whether to report what a host lacks of the plan.
    """
    target = targets.of_hosts(situation.settings)
    unseen = target.unseen(situation.snapshot)
    situation = with_closer_look(situation, unseen)
    plan = situation.plan if by_plan else Plan()
    request = StatusRequest(situation.snapshot, plan, situation.memory, objects, unseen)
    return situation, status.sort_rows(target.status(request))


def still_published(situation: Situation, hosts: Collection[str]) -> tuple[str, ...]:
    """Look which of some hosts a direct target still has, whoever made them.

    Raises:
        TargetError: It does not answer.
    """
    settings, environment = situation.settings, situation.closer.environment or {}
    exposed = targets.of_hosts(settings).exposed(situation.snapshot, settings, environment)
    return tuple(sorted(exposed & set(hosts)))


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
