"""Leaves out of a deployment the resources that the engine must not touch.

The engine makes no call for a resource that is declared exactly as the state has it. So pic
declares these resources in that way, or not at all if the state lacks them:

- An object that Kubernetes is deleting. The engine would wait for it, or write to it in vain.
- An object that someone has taken over. The engine would try to delete it, and fail.
- A DNS record that another stack with our id has too.
- Everything in a target that the run has not read.
"""

from collections.abc import Collection, Mapping
from dataclasses import replace
from operator import attrgetter

from pic.backend.state import StackState, StateResource
from pic.core import wording
from pic.core.json_values import as_map
from pic.engine.outcome.events import Failure, find_target_name, parse_resource_name
from pic.engine.prepare import unread
from pic.model.ingress import Deletion
from pic.model.names import STACK_LABEL
from pic.model.notices import Notice, Reason, Ref
from pic.model.resources import LiveRecord, LiveResource, make_record_id
from pic.planning.ownership.markers import UNPROVEN
from pic.planning.ownership.owner_kinds import OWN_KINDS, OwnerKind
from pic.planning.sources.deletions import describe_deletion
from pic.run.context import RunContext
from pic.targets.base.interface import Declaration


def with_kept_resources(
    context: RunContext, state: StackState, *, refreshes: bool = False
) -> RunContext:
    """Return a context that defers waiting hosts, and declares untouchable resources as stored.

    Args:
        context: The snapshot and the plan of the run.
        state: The state as it was stored.
        refreshes: Whether the engine refreshes first. An object that someone has taken over is then
            not declared, or it would get our labels back. A hook prevents its deletion instead.
    """
    context = _with_kept_hosts(without_unread(context, state), state, refreshes=refreshes)
    # A shared record gets its live address, since the other stack may have changed that.
    shared = {
        name: replace(state.records[name], ip=live.ip)
        for name, live in find_shared_records(context, state).items()
    }
    # These records bear the former cluster's marker, and stay until `pic:piholeTakeOver` names
    # them. If they were not declared, the engine would wrongly report them as deleted.
    of_old_cluster = (
        make_record_id(record)
        for record in context.snapshot.records or ()
        if not record.ours
        and record.stack_id
        and context.settings.stack_id.startswith(record.stack_id)
    )
    staying = {*shared, *of_old_cluster}.difference(map(make_record_id, context.plan.records))
    return _with_stored_declarations(
        context, replace(state, records={**state.records, **shared}), staying
    )


def without_unread(context: RunContext, state: StackState) -> RunContext:
    """Replace the plan of each target that was not read by that target's resources in the state."""
    plan = context.plan
    context = replace(context, last_outputs=state.outputs)
    if context.snapshot.records_unread:
        # These records are only requested by the sources. The guard has not judged them.
        context = replace(context, plan=replace(plan, records=()))
    names = map(parse_resource_name, unread.list_target_urns(state, context.unread_targets))
    return _with_stored_declarations(context, state, set(names))


def with_unplanned(context: RunContext, state: StackState) -> RunContext:
    """Keep every resource that the state has and the plan lacks, so that the engine deletes none.

    With a wrong `pic:namespaces`, the state has hosts that the run has not even listed.
    """
    plan = context.plan
    planned = plan.hosts | set(map(make_record_id, plan.records))
    state = drop_old_names(context, state)
    return _with_stored_declarations(context, state, {*state.resources, *state.records} - planned)


def find_old_names(context: RunContext, state: StackState) -> set[str]:
    """Return the names in the state whose resource has become another host by a rename."""
    ownership = context.config.ownership
    hosts = {
        live.pangolin_id: live.host
        for live in context.snapshot.live
        if live.pangolin_id and live.host and ownership.classify_by_labels(live) in OWN_KINDS
    }
    return {
        name
        for name, entry in state.resources.items()
        if entry.pangolin_id in hosts and hosts[entry.pangolin_id] != name.partition("/")[0]
    }


def drop_old_names(context: RunContext, state: StackState) -> StackState:
    """Return the state without the old names of renamed hosts, which stand for no resource."""
    old_names = find_old_names(context, state)
    if not old_names:
        return state
    resources = {name: entry for name, entry in state.resources.items() if name not in old_names}
    return replace(state, resources=resources)


def find_shared_records(context: RunContext, state: StackState) -> dict[str, LiveRecord]:
    """Return the records of the state that a stack with the same id has too, by their id."""
    doubted = (
        record for record in context.snapshot.records or () if record.doubt not in ("", UNPROVEN)
    )
    return {
        make_record_id(record): record
        for record in doubted
        if make_record_id(record) in state.records
    }


def _with_kept_hosts(context: RunContext, state: StackState, *, refreshes: bool) -> RunContext:
    context = _without_private(context, state)
    disowned = {
        name: live
        for name, live in _find_disowned_objects(context, state).items()
        if not _is_unmarked(live, state.resources[name])
        and not (refreshes and _was_relabelled(live, state.resources[name]))
    }
    waiting = _without_waiting(context, state)
    if not disowned:
        return waiting
    config = waiting.config
    # The plan reports the objects that the stack in pic:adoptFrom has left behind.
    lost = (
        live
        for live in disowned.values()
        if config.ownership.classify_by_labels(live) is not OwnerKind.EARLIER
    )
    config = replace(config, remarks=(*config.remarks, *map(_make_disowned_notice, lost)))
    return _with_stored_declarations(replace(waiting, config=config), state, disowned)


def _is_unmarked(live: LiveResource, entry: StateResource) -> bool:
    """Say whether a resource in Pangolin has no marker yet, or has lost it.

    It must not stay declared, because the engine would write the marker after a refresh.
    """
    return entry.unclaimed or live.is_foreign


def _was_relabelled(live: LiveResource, entry: StateResource) -> bool:
    """Say whether declaring an object as the state has it would write other labels to it."""
    labels = as_map(as_map(entry.inputs.get("metadata"), "metadata").get("labels"), "labels")
    return any(live.labels.get(key) != value for key, value in labels.items())


def _without_private(context: RunContext, state: StackState) -> RunContext:
    """Keep the private hosts as the state has them, if Pangolin does not list private resources."""
    if not context.snapshot.private_unread:
        return context
    names = {name for name, resource in state.resources.items() if resource.pangolin_id.private}
    # The declaration leaves out hosts that are planned as private. No other may take their place.
    planned = (
        resource
        for resource in context.plan.resources
        if resource.spec.access.private or resource.host not in names
    )
    plan = replace(context.plan, resources=tuple(planned))
    return _with_stored_declarations(replace(context, plan=plan), state, names)


def _find_disowned_objects(context: RunContext, state: StackState) -> Mapping[str, LiveResource]:
    """Return the live objects that the state has, that nothing asks for, and that are not ours."""
    others = {
        live.identity: live
        for live in context.snapshot.live
        if not live.going and context.config.ownership.classify_by_labels(live) not in OWN_KINDS
    }
    planned = context.plan.hosts
    return {
        name: others[entry.identity]
        for name, entry in state.resources.items()
        if entry.identity in others and name not in planned
    }


def find_unmanaged_urns(context: RunContext, state: StackState) -> list[str]:
    """Return the URNs that stand for no resource of this stack in Pangolin.

    Such a URN is the old name of a renamed host. Or no source asks for its resource, which lacks
    our marker after an unfinished take-over or an edit of its niceId. `pic up` drops these URNs
    from the state, and deletes nothing. In a plain `pulumi up`, the provider does that.
    """
    unmarked = [
        name
        for name, live in _find_disowned_objects(context, state).items()
        if _is_unmarked(live, state.resources[name])
    ]
    old_names = sorted(find_old_names(context, state))
    return [state.resources[name].urn for name in (*unmarked, *old_names)]


def find_urns_taken_by_others(context: RunContext, state: StackState) -> list[str]:
    """Return the URNs of the resources in Pangolin that another stack has taken from this one."""
    return [
        state.resources[name].urn
        for name, live in _find_disowned_objects(context, state).items()
        if live.is_observed and STACK_LABEL in live.labels and not state.resources[name].unclaimed
    ]


def _make_disowned_notice(live: LiveResource) -> Notice:
    message = (
        "someone changed its labels, so pic neither changes nor deletes it. No Ingress asks for"
        " its host, so delete it with kubectl"
    )
    if STACK_LABEL in live.labels:
        message = "another stack has taken it over, so this stack neither changes nor deletes it"
    about = Ref(live.kind.name, *live.key)
    return Notice(Reason.NO_LONGER_OURS, about, message, live.host or None)


def _without_waiting(context: RunContext, state: StackState) -> RunContext:
    going = {live.key: live for live in context.changes.going}
    blockers = {
        name: going[entry.key] for name, entry in state.resources.items() if entry.key in going
    }
    for waiting in context.changes.waiting:
        blockers.setdefault(waiting.resource.host, waiting.live)
    if not blockers:
        return context
    planned = {resource.host: resource for resource in context.plan.resources}
    ready = tuple(planned[host] for host in planned if host not in blockers)
    deferred = {host: blockers[host] for host in planned if host in blockers}
    plan = replace(context.plan, resources=ready)
    return _with_stored_declarations(
        replace(context, plan=plan, deferred=deferred), state, blockers
    )


def _with_stored_declarations(
    context: RunContext, state: StackState, names: Collection[str]
) -> RunContext:
    """Declare some hosts and records as the state has them."""
    kept = {target: list(declarations) for target, declarations in context.kept.items()}
    declared = {declaration.name for declarations in kept.values() for declaration in declarations}
    for name in set(names) - declared:
        if entry := state.resources.get(name):
            kept.setdefault(find_target_name(entry.urn), []).append(Declaration(name, entry.inputs))
        elif record := state.records.get(name):
            inputs = {"host": record.host, "ip": record.ip}
            kept.setdefault(find_target_name(record.urn), []).append(Declaration(name, inputs))
    by_name = attrgetter("name")
    return replace(context, kept={target: sorted(kept[target], key=by_name) for target in kept})


def make_deferral_failures(deferred: Mapping[str, LiveResource]) -> tuple[Failure, ...]:
    """Return the deferred hosts as failures, each with the object that it waits for."""
    return tuple(Failure(host, _describe_deferral(live)) for host, live in sorted(deferred.items()))


def _describe_deferral(live: LiveResource) -> str:
    return (
        f"{Reason.HELD_BY_FINALIZER}: Kubernetes is still deleting PangolinResource"
        f" {'/'.join(live.key)}{describe_deletion(live.going or Deletion())}, which has this host."
        f" Run {wording.format_command('up')} again once that object is gone"
    )
