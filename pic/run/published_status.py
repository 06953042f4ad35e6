"""Asks the target of the hosts for their state, for `status`, `explain` and `up --wait`."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace

from pic.cluster import status, wait
from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusReport, StatusRow
from pic.core.json_values import Raw
from pic.model.plan import LiveResource, Plan, Snapshot
from pic.model.published import PublicResource, Published
from pic.report.entrance import access_by
from pic.report.review import Access
from pic.run.reading import Reading
from pic.run.situation import Situation, gather, with_closer_look, with_entrances
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets
from pic.targets.base.interface import StatusRequest, Target


def read_again(
    situation: Situation, choose: Callable[[StatusReport], Sequence[StatusRow]] = lambda _: ()
) -> StatusReport:
    """Read what the operator, or the target itself, says now, and report on our hosts.

    Args:
        situation: What was read and planned.
        choose: Returns the rows whose access has to be that of every way into their host.

    Raises:
        ClusterError: Our objects could not be listed completely.
        TargetError: The target does not answer.
    """
    target = targets.of_hosts(situation.settings)
    if not target.direct:
        return wait.read_report(situation.transport, situation.config.ownership, situation.settings)
    plain = replace(situation.closer, everything=False, also=frozenset())
    listed = Reading(_listed(situation, target), situation.transport, plain)
    now, report = inspected(gather(situation.config, listed))
    now, report = _with_ways_in(now, report, {row.key for row in choose(report)})
    if why := now.snapshot.unread.get(target.name):
        raise why.error
    return report


def _with_ways_in(
    situation: Situation, report: StatusReport, keys: Collection[tuple[str, str]]
) -> tuple[Situation, StatusReport]:
    ids = {it.key: it.published for it in situation.snapshot.live if it.key in keys}
    situation = with_entrances(situation, frozenset(ids.values()))
    published = situation.snapshot.published or Published()
    rows = (_by_entrance(row, published, ids.get(row.key, 0)) for row in report.rows)
    return situation, status.sort_rows(rows)


def _by_entrance(row: StatusRow, published: Published, number: int) -> StatusRow:
    """Return a row with the access that Pangolin holds, so that a probe checks that."""
    entrance = published.entrances.get(number)
    if entrance is None or not entrance.unread.keys().isdisjoint(("rules", "block")):
        return row
    whitelisted = any(it.whitelist for it in published.resources if it.id == number)
    now = access_by(entrance, whitelisted=whitelisted)
    changed = replace(row, access=now.value, ruled=row.ruled or bool(entrance.access.rules))
    if now is not Access.PUBLIC or row.access in ("", now):
        return changed
    problem = f"what pic did not set lets anyone in: see pic explain {row.host}"
    message = "; ".join(filter(None, (problem, row.message)))
    return replace(changed, readiness=ReadyState.ERROR, message=message)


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


def still_published(situation: Situation, lives: Collection[LiveResource]) -> tuple[str, ...]:
    """Look which of some resources a direct target still has, and return their hosts.

    Raises:
        TargetError: It does not answer.
    """
    ids = {row.id for row in listed_now(situation)}
    return tuple(sorted({live.host for live in lives if live.published in ids}))


def listed_now(situation: Situation) -> Sequence[PublicResource]:
    """Return the resources that a direct target has now, whoever made them.

    Raises:
        TargetError: It does not answer.
    """
    settings, environment = situation.settings, situation.closer.environment or {}
    return targets.of_hosts(settings).exposed(situation.snapshot, settings, environment)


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
