"""Keeps the record of writes: a ConfigMap with the unconfirmed hosts and the failed changes.

pic writes the register before the hosts, so for a while an entry is only an intention. A run calls
`record_unconfirmed_hosts` before it writes the register, and `record_outcome` after the hosts. In
between, and for good if the run is killed, the record names these hosts as unconfirmed. Verbs that
read no state rely on it.
"""

import contextlib
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import partial

from pic.cluster import events, listing
from pic.cluster.listing import CORE, StatusError
from pic.core import logs, wording
from pic.core.errors import ClusterError, TargetError
from pic.core.json_values import Raw
from pic.core.remedies import Deploy
from pic.model import names
from pic.model.access_control import access
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.notices import Notice, Reason
from pic.model.resource_id import ResourceId
from pic.model.resource_types import FIELD_MANAGER
from pic.model.resources import LiveResource, Resource, make_record_id
from pic.model.writes import BEGUN, NO_WRITES, Writes, make_unconfirmed_hash, parse_removals
from pic.planning.ownership import unconfirmed_writes
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.owner_kinds import USABLE
from pic.report import event_texts
from pic.run.context import RunContext
from pic.run.run_context import fetch_published_resources
from pic.settings.kinds import CONFIG_MAP, choose_register_namespace
from pic.settings.stack_file import PROJECT
from pic.snapshot import failures
from pic.snapshot.loose import get_map
from pic.snapshot.register import list_buckets

NOT_FOUND = 404

type Warn = Callable[[str], None]
LOG: Warn = partial(logs.log, logs.WARN)


def record_unconfirmed_hosts(
    context: RunContext, warn: Warn, *, keeps_reasons: bool = False
) -> RunContext:
    """Record the hosts that a run will write as unconfirmed, and return the context to declare.

    If the record of writes cannot be stored, or has no room for a host, the returned context marks
    that host as unconfirmed in its planned register instead.

    Args:
        context: What the run has planned, and the guard has allowed.
        warn: Gets a message if the record cannot be written.
        keeps_reasons: Whether to keep the reasons of these hosts' earlier failures. False suits a
            plain `pulumi up`: it may never record its outcome, and an old reason would look new.
    """
    memory = context.memory
    changes = context.changes
    to_clear_by_host = {
        resource.host: _find_access_to_clear(resource, memory) for resource in changes.written
    }
    writes = memory.writes
    # A write can give a credential a new id, so the known ids of these resources are dropped.
    rewritten = {change.live.pangolin_id for change in changes.rewritten}
    writes = replace(
        writes,
        unconfirmed={**writes.unconfirmed, **to_clear_by_host},
        spared=_find_spared_lists(context),
        credential_ids={
            number: ids for number, ids in writes.credential_ids.items() if number not in rewritten
        },
    )
    reasons = _select_pending_failures(context, () if keeps_reasons else changes.names)
    context = _store_if_changed(context, reasons, writes, warn)
    # The ConfigMap has a size limit, so it may hold only a part of the record.
    stored = failures.truncate_writes(context.snapshot.writes.get(context.config.label, NO_WRITES))
    # If the hosts were too many to name (`is_all`), the record counts every host as unconfirmed,
    # but cannot say which access settings to clear.
    if_not_named = NO_ACCESS if stored.is_all else None
    unrecorded = {
        host: to_clear
        for host, to_clear in to_clear_by_host.items()
        if not stored.is_stored or stored.unconfirmed.get(host, if_not_named) != to_clear
    }
    return _with_unconfirmed_marks(context, unrecorded)


def _find_spared_lists(context: RunContext) -> dict[str, frozenset[str]]:
    """Return the value of `Writes.spared` for a run that begins to write."""
    memory, changes = context.memory, context.changes
    written = {resource.host for resource in changes.written}
    spared = {host: lists for host, lists in memory.writes.spared.items() if host not in written}
    entries = context.plan.register.hosts if context.plan.register else {}
    for change in changes.rewritten:
        host = change.resource.host
        if lists := unconfirmed_writes.find_spared_lists(entries.get(host), change.live, memory):
            spared[host] = lists
    return spared


def _find_access_to_clear(resource: Resource, memory: Memory) -> Access:
    """Return the access settings that writing a host has to clear, each with an empty value.

    These are the settings that pic has set and the plan empties, and those that an earlier
    unconfirmed write was to clear.
    """
    entry = memory.register.hosts.get(resource.host)
    deployed = access.as_json(entry.access if entry else NO_ACCESS)
    left_to_clear = access.as_json(memory.find_access_to_clear(resource.host))
    planned = access.as_json(resource.spec.access)
    new_values = {key: planned[key] for key in planned if key in deployed or key in left_to_clear}
    return parse_removals(left_to_clear | new_values)


def _with_unconfirmed_marks(context: RunContext, to_clear: Mapping[str, Access]) -> RunContext:
    """Return the context with the given hosts marked as unconfirmed in the planned register.

    `to_clear` has those hosts, each with the access settings that its write has to clear.
    """
    register = context.plan.register
    if register is None or not to_clear:
        return context
    hosts = dict(register.hosts)
    for host, entry in register.hosts.items():
        # The mark replaces the entry's hash of what was deployed. An operator's host has no
        # hash. It needs no mark, because its PangolinResource shows everything that was deployed.
        if entry.spec_hash and host in to_clear:
            hosts[host] = replace(entry, spec_hash=make_unconfirmed_hash(to_clear[host]))
    return replace(context, plan=replace(context.plan, register=replace(register, hosts=hosts)))


def record_outcome(
    context: RunContext,
    failed: Mapping[str, str],
    done: Collection[str],
    warn: Warn,
    *,
    is_whole: bool,
) -> None:
    """Record which hosts a run has confirmed and which changes failed. This never fails the run.

    Args:
        context: The result of `record_unconfirmed_hosts`, or the context of an idle run.
        failed: Why changes failed, by host or record.
        done: The hosts and records that the engine is known to have written or deleted.
        warn: Gets a message if the record cannot be written.
        is_whole: Whether the run has tried every change.
    """
    changes = context.changes
    done = set(done).difference(failed)
    # A run that has read every target and tried every change replaces all earlier failures.
    earlier_failures = (
        {} if is_whole and not changes.unread else _select_pending_failures(context, done)
    )
    writes = context.memory.writes
    # Hosts can be confirmed only if Pangolin has answered.
    if not context.snapshot.hosts_unread:
        # The engine writes the register first, so any finished host shows that it is written.
        wrote_register = is_whole or bool(done) or not changes.register
        writes = _build_record_after_run(context, done, wrote_register=wrote_register)
    _store_if_changed(
        context, earlier_failures | _select_planned_failures(context, failed), writes, warn
    )


def record_destroy_outcome(
    context: RunContext, failed: Mapping[str, str], *, is_whole: bool
) -> None:
    """Delete the record of writes after a complete destroy, or else store the failures."""
    writes = NO_WRITES if is_whole else context.memory.writes
    _store_if_changed(context, _select_planned_failures(context, failed), writes, LOG)


def _build_record_after_run(
    context: RunContext, done: Collection[str], *, wrote_register: bool
) -> Writes:
    """Return the hosts still unconfirmed after a run, with credential ids read from Pangolin.

    Args:
        context: What the run has planned.
        done: The hosts that the engine has written or deleted.
        wrote_register: Whether the engine has written the planned register.
    """
    memory = context.memory
    writes = memory.writes
    changing = context.changes.names
    planned = {resource.host: resource for resource in context.plan.resources}
    # The live hosts that are ours, or that this run takes over.
    lives = {
        live.host: live for live in context.snapshot.live if memory.classify_owner(live) in USABLE
    }
    protected = [
        resource
        for resource in planned.values()
        if resource.host in done and resource.spec.access.credentials
    ]
    new_ids = _read_credential_ids(context, protected, lives)

    def is_unconfirmed(host: str) -> bool:
        """Say whether the live host may still differ from its entry in the register."""
        resource = planned.get(host)
        live = lives.get(host)
        # A setting that an earlier write had to clear, such as a password, may still be set.
        if (
            resource
            and live
            and unconfirmed_writes.find_uncleared_access(resource, live, memory) != NO_ACCESS
        ):
            return True
        if host in done:
            # A host with a password or PIN is confirmed only once pic knows their ids.
            return bool(resource and resource.spec.access.credentials) and host not in new_ids
        if host in changing or not wrote_register:
            return True
        # The host matches the plan, but stays unconfirmed if pic has not read its paths, or could
        # not read its access (`why` has the reason).
        return live is not None and (not live.routing.is_read or bool(live.access.why))

    hosts = set(writes.unconfirmed)
    # `is_all` says that the hosts were too many to name, so every host counts as unconfirmed.
    if writes.is_all:
        hosts.update(memory.register.hosts)
    # A host that was not written keeps the known ids of the credentials that it still has.
    credential_ids = {}
    for host, live in lives.items():
        if host not in done and (known := writes.credential_ids.get(live.pangolin_id)):
            credentials = (
                planned[host].spec.access.credentials
                if host in planned
                else live.policy.credentials
            )
            credential_ids[live.pangolin_id] = {
                credential: credential_id
                for credential, credential_id in known.items()
                if credential in credentials
            }
    credential_ids.update(_select_own_ids(dict(new_ids.values()), writes, lives.values()))
    unconfirmed = {
        host: memory.find_access_to_clear(host) for host in hosts if is_unconfirmed(host)
    }
    return Writes(
        unconfirmed,
        spared={host: lists for host, lists in writes.spared.items() if host in unconfirmed},
        credential_ids={key: ids for key, ids in credential_ids.items() if ids},
    )


def _select_own_ids(
    read: Mapping[ResourceId, dict[str, int]], writes: Writes, lives: Iterable[LiveResource]
) -> dict[ResourceId, dict[str, int]]:
    """Return the ids after a run. Each write changes an id, so one that has stayed is not new."""
    own = dict(read)
    for live in (live for live in lives if live.pangolin_id in read):
        ids, known = read[live.pangolin_id], writes.credential_ids.get(live.pangolin_id, {})
        stayed = (
            name for name in known if name in ids and ids[name] == live.credential_ids.get(name)
        )
        own[live.pangolin_id] = ids | {name: known[name] for name in stayed}
    return own


def _read_credential_ids(
    context: RunContext, protected: Collection[Resource], own_lives: Mapping[str, LiveResource]
) -> dict[str, tuple[ResourceId, dict[str, int]]]:
    """Ask Pangolin which ids it gave to the passwords and PINs of hosts that were just written.

    `protected` are those hosts, and `own_lives` has the stack's own live resources by host.

    Returns:
        For each host, the id of its resource and the id of each credential.
    """
    credentials = {resource.host: resource.spec.access.credentials for resource in protected}
    # Another resource may have the same host name as one of ours.
    ids_of_others = {
        live.pangolin_id for live in context.snapshot.live if live is not own_lives.get(live.host)
    }
    found = {}
    # Without a response the hosts stay unconfirmed, and the next run takes the ids from the state.
    with contextlib.suppress(TargetError):
        for row in fetch_published_resources(context) if credentials else ():
            if row.host in credentials and row.id not in ids_of_others:
                ids = {
                    credential: credential_id
                    for credential, credential_id in row.credential_ids.items()
                    if credential in credentials[row.host]
                }
                found[row.host] = row.id, ids
    return found


def _select_planned_failures(context: RunContext, failed: Mapping[str, str]) -> dict[str, str]:
    """Return the shortened reason of each failure, by host or record, if its change was planned."""
    return {name: failed[name][: failures.LONGEST] for name in context.changes.names & {*failed}}


def _select_pending_failures(context: RunContext, besides: Collection[str]) -> dict[str, str]:
    """Return the recorded failures of changes that are still pending, and not in `besides`."""
    before = context.snapshot.failures.get(context.config.label, {})
    # If a target was not read, pic cannot tell what is pending, and keeps every failure.
    pending = before.keys() if context.changes.unread else context.changes.names
    # Earlier releases stored names that end in `BEGUN` here. Those are no failures.
    return {
        name: why
        for name, why in before.items()
        if name in pending and name not in besides and not name.endswith(BEGUN)
    }


def _store_if_changed(
    context: RunContext, reasons: Mapping[str, str], writes: Writes, warn: Warn
) -> RunContext:
    """Store the record of writes if it has changed, and return the context with that record.

    `reasons` says why changes have failed, by host or record. Nothing is stored for a stack without
    a register. If storing fails, `warn` is told and the context is returned unchanged.
    """
    snapshot = context.snapshot
    label = context.config.label
    before = snapshot.writes.get(label, NO_WRITES)
    writes = replace(writes, is_stored=True)
    same_writes = writes == replace(before, is_stored=True)
    is_same = same_writes and reasons == snapshot.failures.get(label, {})
    # `is_stored` is false if part of the record came from Pulumi's state. Such a record is stored
    # even if unchanged, but only by a run that has other work to do.
    if is_same and (before.is_stored or not context.changes.needs_run):
        return context
    if not choose_register_namespace(context.settings) or snapshot.registers is None:
        return context
    try:
        _store_record(context, reasons, writes)
    except (StatusError, ClusterError) as error:
        warn(
            "cannot record which changes succeeded and which failed, so"
            f" {wording.format_command('status')} may be wrong: {error}"
        )
        return context
    by_stack = {**snapshot.failures, label: reasons}
    snapshot = replace(snapshot, failures=by_stack, writes={**snapshot.writes, label: writes})
    return replace(context, snapshot=snapshot)


def post_failure_events(context: RunContext, failed: Mapping[str, str], warn: Warn = LOG) -> None:
    """Create a warning Event at each Ingress whose change has failed. This never fails the run."""
    if not (failed and context.settings.events):
        return
    notices = _make_failure_notices(context, _select_planned_failures(context, failed))
    try:
        for warning in event_texts.build_warning_texts(notices, context.snapshot.ingresses):
            events.post_warning(context.transport, warning)
    except (StatusError, ClusterError) as error:
        warn(f"cannot create the Events for the failed changes: {error}")


def _store_record(context: RunContext, failed: Mapping[str, str], writes: Writes) -> None:
    """Apply the ConfigMap of the record of writes, or delete it if the record is empty."""
    namespace = choose_register_namespace(context.settings)
    label = context.config.label
    name = names.make_register_name(label.removeprefix(f"{PROJECT}."), failures.BUCKET)
    path = f"{CORE}/namespaces/{namespace}/configmaps/{name}"
    if failed or writes != NO_WRITES:
        body = failures.build_config_map(name, label, failed, writes)
        owned = {
            **get_map(body, "metadata"),
            "ownerReferences": [*_read_owner_references(context)],
        }
        body = {**body, "metadata": owned}
        context.transport.request("APPLY", f"{path}?fieldManager={FIELD_MANAGER}&force=true", body)
        return
    try:
        context.transport.request("DELETE", path, None)
    except StatusError as error:
        if error.status != NOT_FOUND:
            raise


def _read_owner_references(context: RunContext) -> Iterator[Raw]:
    """Yield an owner reference to each ConfigMap of the register, for the record of writes.

    Kubernetes deletes the record with the last of them, also after a `pulumi destroy` that runs
    no program. The ConfigMaps are read again, because this run may have created them.
    """
    config_maps = listing.read_register(context.transport, context.settings).get(CONFIG_MAP, ())
    for stack, bucket, body in list_buckets(config_maps):
        # The record of writes has the labels of a bucket too, and must not own itself.
        if stack == context.config.label and bucket != failures.BUCKET:
            identity = {key: get_map(body, "metadata").get(key) for key in ("name", "uid")}
            yield {"apiVersion": "v1", "kind": CONFIG_MAP, **identity}


def _make_failure_notices(context: RunContext, failed: Mapping[str, str]) -> Iterator[Notice]:
    """Yield a notice for each source that owns a host or DNS record whose change has failed."""
    owners = {live.host: live.sources for live in context.changes.removed}
    owners |= {resource.host: resource.owners for resource in context.plan.resources}
    owners |= {make_record_id(record): record.owners for record in context.plan.records}
    for name, why in failed.items():
        for owner in owners.get(name, ()):
            yield Notice(Reason.HOST_FAILED, owner.about, f"the change of {name} failed: {why}")


def describe_unexplained_failure() -> str:
    """Return the advice that is recorded for a failure when Pulumi gives no reason."""
    advice = "see the output of pulumi up for the reason"
    return advice if wording.is_component() else f"{advice}, or {wording.advise(Deploy())}"
