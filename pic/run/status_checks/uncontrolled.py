"""Checks the resources that pic does not control, but whose host belongs to one of its sources.

That is so if `pic:takeOver` lists the host, or if the register has had it for the source's
namespace, as after an edit of the resource's identifier. Otherwise any tenant could raise an alarm
by asking for a login on somebody else's host. A private resource cannot be taken over, so it is
checked against any source's block.
"""

from collections.abc import Iterator
from dataclasses import replace

from pic.cluster.status import StatusRow
from pic.core import wording
from pic.core.remedies import Deploy
from pic.model import names
from pic.model.access_control.policy import UNKNOWN, AccessLevel, Part
from pic.model.notices import Reason
from pic.model.problems import HostProblem, ReadyState, make_gap, make_unverified
from pic.model.register import HostEntry
from pic.model.resources import LiveResource
from pic.model.troubles import Cause
from pic.planning.desired import Claimants
from pic.planning.hosts.protection_requests import make_only_allowing_cause, only_allows_addresses
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.other_stacks import has_lost_conflict
from pic.planning.sources.selection import check_host_policy
from pic.run.context import RunContext
from pic.run.status_checks.in_force import ExpectedAccess, find_gaps
from pic.run.status_checks.written import WrittenAccessReader
from pic.targets import registry as targets


def list_rows(context: RunContext, reader: WrittenAccessReader) -> Iterator[StatusRow]:
    """Yield a row for each such resource that may admit someone whom the annotations refuse."""
    for live, entry, expected in _list_resources(context, reader):
        # Without a backend, a resource serves nobody.
        if not expected.restricts or live.is_bare or not live.policy.enabled:
            continue
        if gaps := _check_resource(expected, live):
            advice = _choose_advice(context, live)
            row = StatusRow(
                host=live.host,
                namespace=entry.namespace,
                name=entry.name,
                readiness=ReadyState.READY,
                access=live.policy.label
                if live.routing.is_read or live.policy.private
                else UNKNOWN,
                is_direct=True,
                owners=entry.tenants or (entry.namespace,),
            )
            is_taken = live.host in context.plan.hosts or _is_held(context, live.host)
            if is_taken and not live.policy.private:
                gaps = [gap.without_facts() for gap in gaps]  # The take-over ends them.
            yield row.with_problems(*(replace(gap, advice=advice) for gap in gaps))


def _list_resources(
    context: RunContext, reader: WrittenAccessReader
) -> Iterator[tuple[LiveResource, HostEntry, ExpectedAccess]]:
    """Yield each resource to check, with an entry for its host's owners, and what those ask for."""
    target = targets.load_host_target(context.settings)
    claimants_by_host = {**_find_detached_routes(context), **context.log.desired.claimants}
    for live in context.snapshot.live:
        claimants = claimants_by_host.get(live.host)
        # Only the stack's own resources, and those that it adopts, have a namespace.
        if claimants is None or (live.namespace and not live.offered):
            continue
        if any(own.ambiguity for own in reader.inventory.get_own_objects(live.host)):
            continue  # The row of pic's own resource reports the second one.
        own_entry = _find_owner_entry(live, claimants, reader.memory)
        if not (own_entry or live.pangolin_id.private):
            continue
        entry = own_entry or _make_claimants_entry(live.host, claimants)
        if observed := target.observe_foreign_host(live, entry.key, context.snapshot):
            expected = reader.read_annotations(observed, entry)
            if own_entry or expected.policy.blocked:
                yield observed, entry, expected


def _find_detached_routes(context: RunContext) -> dict[str, Claimants]:
    """Return a route for each host that it may ask for, but cannot claim without its Gateway."""
    return {
        host: Claimants((route.key,), route.namespace, has_resource=False)
        for route, host, problem in context.log.desired.refused_hosts
        if problem.reason is Reason.ROUTE_NOT_ATTACHED
        and check_host_policy(host, route.namespace, context.settings) is None
    }


def _find_owner_entry(live: LiveResource, claimants: Claimants, memory: Memory) -> HostEntry | None:
    """Return an entry for the claimants that have a say in a resource; None if none has."""
    namespaces = tuple(sorted({namespace for namespace, _ in claimants.keys}))
    entry = memory.register.hosts.get(live.host)
    if entry and not has_lost_conflict(entry) and set(entry.owners).intersection(namespaces):
        return entry
    if live.offered:
        return HostEntry(live.host, *live.key, tenants=namespaces)
    return _make_claimants_entry(live.host, claimants) if live.refusal else None


def _make_claimants_entry(host: str, claimants: Claimants) -> HostEntry:
    namespaces = tuple(sorted({namespace for namespace, _ in claimants.keys}))
    name = names.make_object_name(*claimants.keys[0], host)
    return HostEntry(host, claimants.home, name, tenants=namespaces)


def _check_resource(expected: ExpectedAccess, live: LiveResource) -> list[HostProblem]:
    if live.policy.private and expected.policy.blocked:
        text = "the members of a private resource get past its block"
        return [make_gap(Cause("", text, facts=(f"{Part.PRIVATE} {live.pangolin_id}",)))]
    if live.policy.private and expected.names_visitors:
        text = "a private resource has the same host, and lets its own members in"
        return [make_gap(Cause("", text, facts=(f"{Part.PRIVATE} {live.pangolin_id}",)))]
    # For its own hosts, pic remembers what it has not read. Here it has nothing to remember.
    if not live.routing.is_read:
        why = live.routing.why or "it has not read the resource yet"
        return [make_unverified(f"pic does not know who gets in: {why}")]
    gaps = list(find_gaps(expected, live))
    rules = expected.policy.rules
    # pic would block a host of its own for such a list.
    if not gaps and only_allows_addresses(rules) and live.policy.level is AccessLevel.PUBLIC:
        return [make_gap(make_only_allowing_cause(rules))]
    return gaps


def _choose_advice(context: RunContext, live: LiveResource) -> str:
    host = live.host
    if live.policy.private:
        return "pic does not control that private resource. Delete it in Pangolin's dashboard"
    if host in context.plan.hosts:
        return f"pic has not taken its resource over yet. {wording.format_sentence(Deploy())}"
    if _is_held(context, host):
        return "pic changes nothing at its resource until you approve the held take-over"
    return (
        "pic does not control its resource. Protect it in Pangolin's dashboard, or resolve why the"
        " host is refused"
    )


def _is_held(context: RunContext, host: str) -> bool:
    return any(change.host == host for change in context.plan.held)
