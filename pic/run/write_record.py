"""Keeps the record of writes in the cluster, for the verbs that read no state and for app teams.

A run calls `begin` before it writes the register, and `end` after the hosts. In between, and for
good if the run is killed, the record names the hosts whose entry is only an intention.
"""

import contextlib
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace
from functools import partial
from typing import TypeAlias

from pic.cluster import events, listing
from pic.cluster.listing import CORE, StatusError
from pic.core import logs, wording
from pic.core.errors import ClusterError, TargetError
from pic.core.json_values import Raw, mapping
from pic.core.remedies import Deploy
from pic.model import access, names
from pic.model.access import NO_ACCESS, Access
from pic.model.notices import Notice, Reason
from pic.model.plan import FIELD_MANAGER, LiveResource, Resource, record_id
from pic.model.resource_id import ResourceId
from pic.model.writes import BEGUN, NO_WRITES, Writes, only_empty, unnoted_form
from pic.planning.ownership import unconfirmed_writes
from pic.planning.ownership.memory import USABLE, Memory
from pic.report import event_texts
from pic.run.run_context import RunContext, list_published
from pic.settings.kinds import CONFIG_MAP, register_namespace
from pic.settings.stack_file import PROJECT
from pic.snapshot import failures

NOT_FOUND = 404

Warn: TypeAlias = Callable[[str], None]
LOG: Warn = partial(logs.log, logs.WARN)


def begin(context: RunContext, warn: Warn, *, keeps_reasons: bool = False) -> RunContext:
    """Note the hosts that a run is about to write, and return the context to declare.

    What the record does not take, the register of that context says itself.

    Args:
        context: What the run has planned, and the guard has allowed.
        warn: Is told if the record cannot be written.
        keeps_reasons: Whether the run outlives its failures. A plain `pulumi up` may not, and an
            old reason would then pass for that of the next change of its host.
    """
    memory, changes = context.memory, context.changes
    ended = {it.host: _ended(it, memory) for it in changes.written}
    writes = memory.writes
    rewritten = {it.live.published for it in changes.updated}
    rewritten |= {it.live.published for it in changes.moved}
    writes = replace(
        writes,
        unconfirmed={**writes.unconfirmed, **ended},
        lock_ids={number: it for number, it in writes.lock_ids.items() if number not in rewritten},
    )
    reasons = _reasons_besides(context, () if keeps_reasons else changes.names)
    context = _stored(context, reasons, writes, warn)
    noted = failures.fitted(context.snapshot.writes.get(context.config.label, NO_WRITES))
    absent = NO_ACCESS if noted.is_all else None
    unnoted = {
        host: it
        for host, it in ended.items()
        if not noted.is_stored or noted.unconfirmed.get(host, absent) != it
    }
    return _with_unnoted(context, unnoted)


def _ended(resource: Resource, memory: Memory) -> Access:
    """Return the parts that pic has set for a host, and that its next entry no longer names."""
    entry = memory.register.hosts.get(resource.host)
    had = access.as_json(entry.access if entry else NO_ACCESS)
    earlier = access.as_json(memory.access_to_clear(resource.host))
    asked = access.as_json(resource.spec.access)
    return only_empty({**earlier, **{it: asked[it] for it in asked if it in had or it in earlier}})


def _with_unnoted(context: RunContext, ended: Mapping[str, Access]) -> RunContext:
    register = context.plan.register
    if register is None or not ended:
        return context
    # Without a form, the live object shows all of a host, so nothing trusts its entry.
    hosts = {
        host: replace(it, form=unnoted_form(ended[host])) if it.form and host in ended else it
        for host, it in register.hosts.items()
    }
    return replace(context, plan=replace(context.plan, register=replace(register, hosts=hosts)))


def end(
    context: RunContext,
    failed: Mapping[str, str],
    done: Collection[str],
    warn: Warn,
    *,
    is_whole: bool,
) -> None:
    """Confirm what a run has written or found as planned, and note its failures. This never fails.

    Args:
        context: What `begin` has returned, or that of a run with nothing to do.
        failed: Why changes failed, by host or record.
        done: The hosts and records that the engine is known to have written or deleted.
        warn: Is told if the record cannot be written.
        is_whole: Whether the run has tried every change.
    """
    changes, done = context.changes, set(done).difference(failed)
    kept = {} if is_whole and not changes.unread else _reasons_besides(context, done)
    writes = context.memory.writes
    if not context.snapshot.silent:
        # The engine gets no host before it has written the register.
        is_registered = is_whole or bool(done) or not changes.register
        writes = _confirmed(context, done, is_registered=is_registered)
    _stored(context, kept | _of_changes(context, failed), writes, warn)


def end_destroy(context: RunContext, failed: Mapping[str, str], *, is_whole: bool) -> None:
    """Delete the record with the stack, or else note what could not be deleted."""
    writes = NO_WRITES if is_whole else context.memory.writes
    _stored(context, _of_changes(context, failed), writes, LOG)


def _confirmed(context: RunContext, done: Collection[str], *, is_registered: bool) -> Writes:
    """Return the record without the hosts that are now as their entries say."""
    memory, changing = context.memory, context.changes.names
    planned = {it.host: it for it in context.plan.resources}
    lives = {it.host: it for it in context.snapshot.live if memory.kind_of(it) in USABLE}
    locked = [it for it in planned.values() if it.host in done and it.spec.access.locks]
    written = _lock_ids(context, locked, lives)

    def is_open(host: str) -> bool:
        resource, live = planned.get(host), lives.get(host)
        if (
            resource
            and live
            and unconfirmed_writes.uncleared_access(resource, live, memory) != NO_ACCESS
        ):
            return True
        if host in done:
            return bool(resource and resource.spec.access.locks) and host not in written
        if host in changing or not is_registered:
            return True
        return live is not None and (live.shallow or bool(live.unread))

    hosts = {*memory.writes.unconfirmed, *(memory.register.hosts if memory.writes.is_all else ())}
    staying = {
        live.published: planned[host].spec.access.locks if host in planned else live.policy.locks
        for host, live in lives.items()
        if host not in done and live.published in memory.writes.lock_ids
    }
    lock_ids = {
        number: {lock: it for lock, it in memory.writes.lock_ids[number].items() if lock in locks}
        for number, locks in staying.items()
    }
    return Writes(
        {host: memory.access_to_clear(host) for host in hosts if is_open(host)},
        lock_ids={key: it for key, it in (lock_ids | dict(written.values())).items() if it},
    )


def _lock_ids(
    context: RunContext, locked: Collection[Resource], lives: Mapping[str, LiveResource]
) -> dict[str, tuple[ResourceId, dict[str, int]]]:
    """Return the id of each of these resources, and those of its locks, by host; one request."""
    locks = {it.host: it.spec.access.locks for it in locked}
    others = {it.published for it in context.snapshot.live if it is not lives.get(it.host)}
    # Without an answer the hosts stay unconfirmed, and the next run takes the ids from the state.
    with contextlib.suppress(TargetError):
        return {
            row.host: (
                row.id,
                {it: row.lock_ids[it] for it in row.lock_ids if it in locks[row.host]},
            )
            for row in (list_published(context) if locks else ())
            if row.host in locks and row.id not in others
        }
    return {}


def _of_changes(context: RunContext, failed: Mapping[str, str]) -> dict[str, str]:
    return {name: failed[name][: failures.LONGEST] for name in context.changes.names & {*failed}}


def _reasons_besides(context: RunContext, ended: Collection[str]) -> dict[str, str]:
    """Return why other changes have failed that may still be pending."""
    before = context.snapshot.failures.get(context.config.label, {})
    # What is pending in a target that was not read is unknown.
    pending = before.keys() if context.changes.unread else context.changes.names
    return {
        name: why
        for name, why in before.items()
        if name in pending and name not in ended and not name.endswith(BEGUN)
    }


def _stored(
    context: RunContext, reasons: Mapping[str, str], writes: Writes, warn: Warn
) -> RunContext:
    """Write the record if it changes, and return the context with what the cluster has now."""
    snapshot, label = context.snapshot, context.config.label
    before, writes = snapshot.writes.get(label, NO_WRITES), replace(writes, is_stored=True)
    is_same = reasons == snapshot.failures.get(label, {}) and writes == replace(
        before, is_stored=True
    )
    # What only the state knows is worth no write in a run that has nothing to do.
    if is_same and (before.is_stored or not context.changes.needs_run):
        return context
    if not register_namespace(context.settings) or snapshot.registers is None:
        return context
    try:
        _store(context, reasons, writes)
    except (StatusError, ClusterError) as error:
        warn(
            "cannot record which changes succeeded and which failed, so"
            f" {wording.command('status')} may be wrong: {error}"
        )
        return context
    noted = {**snapshot.failures, label: reasons}
    snapshot = replace(snapshot, failures=noted, writes={**snapshot.writes, label: writes})
    return replace(context, snapshot=snapshot)


def post_events(context: RunContext, failed: Mapping[str, str], warn: Warn = LOG) -> None:
    """Warn at the Ingresses whose changes have failed. This never fails the run."""
    if not (failed and context.settings.events):
        return
    notices = _notices(context, _of_changes(context, failed))
    try:
        for warning in event_texts.warnings(notices, context.snapshot.ingresses):
            events.warn(context.transport, warning)
    except (StatusError, ClusterError) as error:
        warn(f"cannot create the Events for the failed changes: {error}")


def _store(context: RunContext, failed: Mapping[str, str], writes: Writes) -> None:
    namespace, label = register_namespace(context.settings), context.config.label
    name = names.register_name(label.removeprefix(f"{PROJECT}."), failures.BUCKET)
    path = f"{CORE}/namespaces/{namespace}/configmaps/{name}"
    if failed or writes != NO_WRITES:
        body = failures.config_map(name, label, failed, writes)
        owned = {**mapping(body["metadata"], "metadata"), "ownerReferences": [*_owners(context)]}
        body = {**body, "metadata": owned}
        context.transport.request("APPLY", f"{path}?fieldManager={FIELD_MANAGER}&force=true", body)
        return
    try:
        context.transport.request("DELETE", path, None)
    except StatusError as error:
        if error.status != NOT_FOUND:
            raise


def _owners(context: RunContext) -> Iterator[Raw]:
    """Yield the ConfigMaps of the register, so that Kubernetes deletes the note with the last one.

    A plain `pulumi destroy` may run no program. They are read again: this run may have made them.
    """
    for body in listing.read_register(context.transport, context.settings).get(CONFIG_MAP, ()):
        metadata = mapping(body.get("metadata"), "metadata")
        labels = mapping(metadata.get("labels"), "labels")
        is_ours = labels.get(names.STACK_LABEL) == context.config.label
        if is_ours and labels.get(names.BUCKET_LABEL) != failures.BUCKET:
            identity = {key: metadata.get(key) for key in ("name", "uid")}
            yield {"apiVersion": "v1", "kind": CONFIG_MAP, **identity}


def _notices(context: RunContext, failed: Mapping[str, str]) -> Iterator[Notice]:
    owners = {live.host: live.sources for live in context.changes.removed}
    owners |= {resource.host: resource.owners for resource in context.plan.resources}
    owners |= {record_id(record): record.owners for record in context.plan.records}
    for name, why in failed.items():
        for owner in owners.get(name, ()):
            yield Notice(Reason.HOST_FAILED, owner.about, f"the change of {name} failed: {why}")


def unexplained() -> str:
    """Return what to record for a failure whose reason Pulumi does not tell the program."""
    advice = "see the output of pulumi up for the reason"
    return advice if wording.is_component() else f"{advice}, or {wording.step(Deploy())}"
