"""Reduces a run that is refused for removing everything to what closes a host."""

from dataclasses import replace

from pic.model.plan import Plan, Record, record_id
from pic.planning.changes import between
from pic.planning.desired import Desired
from pic.planning.guard import added_protection
from pic.planning.guard.holds import Hold, PlanBuilder, as_it_is
from pic.planning.guard.subjects import HostSubject, HostSubjects
from pic.planning.ownership import change_reasons
from pic.planning.ownership.inventory import live_form
from pic.planning.ownership.memory import PlanRequest


def restrict(
    draft: PlanBuilder, request: PlanRequest, hosts: HostSubjects, desired: Desired
) -> None:
    """Keep each live host and record as it is, but for blocks and first logins. Create nothing."""
    changing, register = _changing(draft, request), request.memory.register
    for name in {*draft.resources, *draft.withheld, *register.hosts, *hosts.live_ids} - {""}:
        host = hosts.live(name)
        if host is None:
            draft.put(name, Hold(None))
            draft.untouched.add(name)
        elif host.live and (host.namespace, name) in desired.closed_ports:
            # Pangolin has no block for a port, and a refused run deletes nothing.
            port = live_form(host.live)
            draft.put(name, Hold(replace(port, spec=replace(port.spec, enabled=False))))
        elif name in changing:
            draft.put(name, _kept(host, draft))
            if name in draft.resources:
                # To give a renamed host its name back would publish it there.
                draft.resources[name] = replace(draft.resources[name], keeps_rename=True)
    draft.records = _live_records(draft, request)
    draft.untouched.update(register.records)


def _changing(draft: PlanBuilder, request: PlanRequest) -> frozenset[str]:
    plan, has_owners = Plan(tuple(draft.resources.values())), request.settings.owner_references
    changes = between(
        request.snapshot, plan, request.stack, request.memory, owner_references=has_owners
    )
    return changes.names


def _kept(host: HostSubject, draft: PlanBuilder) -> Hold:
    kept, planned = as_it_is(host), draft.resources.get(host.id)
    if kept.resource is None or kept.withheld or host.live is None:
        return kept
    if planned is None or host.is_moved_by(planned):
        return kept
    resource = added_protection.closed(kept.resource, host.live, planned.spec.policy)
    if withheld := draft.withheld.get(host.id):
        return Hold(resource, replace(withheld, resource=resource))
    return Hold(resource)


def _live_records(draft: PlanBuilder, request: PlanRequest) -> dict[str, Record]:
    live = change_reasons.counted(request.snapshot.records or (), draft.records)
    return {record_id(it): Record(it.host, it.ip, (), held=True) for it in live}
