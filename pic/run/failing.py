"""Notes in the cluster which changes failed, for the verbs that read no state and for app teams."""

from collections.abc import Callable, Collection, Iterator, Mapping
from functools import partial
from typing import TypeAlias

from pic.cluster import events, listing
from pic.cluster.listing import CORE, StatusError
from pic.core import logs
from pic.core.errors import ClusterError
from pic.core.json_values import Raw, mapping
from pic.model import names
from pic.model.notices import Notice, Reason
from pic.model.plan import FIELD_MANAGER, record_id
from pic.report import event_texts
from pic.run.situation import Situation
from pic.settings.kinds import CONFIG_MAP, register_namespace
from pic.settings.stack_file import PROJECT
from pic.snapshot import failures
from pic.targets import registry as targets

NOT_FOUND = 404
UNEXPLAINED = "see the output of pulumi up for the reason, or run pic up"
_BEGUN = "pulumi up has begun to change it"

Warn: TypeAlias = Callable[[str], None]
_LOG: Warn = partial(logs.log, logs.WARN)


def note(
    situation: Situation, failed: Mapping[str, str], done: Collection[str], *, is_whole: bool
) -> None:
    """Store the failures of a run, and warn at their Ingresses. This never fails the run.

    Args:
        situation: What the run was based on.
        failed: Why changes failed, by host or record.
        done: The hosts and records whose change has ended.
        is_whole: Whether the run has made every change. If not, it may not have tried one that
            failed before.
    """
    kept = {} if is_whole else _noted_besides(situation, done)
    new = {name: failed[name][: failures.LONGEST] for name in situation.changes.names & {*failed}}
    if (kept | new or None) != situation.snapshot.failures.get(situation.config.label):
        _try_to_store(situation, kept | new, _LOG)
    _post_events(situation, new, _LOG)


def begin(situation: Situation, warn: Warn) -> None:
    """Take back what is noted of the changes that a plain `pulumi up` is about to try.

    Its program may not live to see a change succeed: the engine ends it at the first failure, and
    deletes after its end. The old reason would then pass for that of the next change of the host.
    """
    before = situation.snapshot.failures.get(situation.config.label)
    if ((noted := _meanwhile(situation)) or None) != before:
        _try_to_store(situation, noted, warn)


def end(situation: Situation, failed: Collection[str], warn: Warn) -> None:
    """Note what has failed since `begin`. The engine tells a program no reason."""
    tried = situation.changes.names
    new = dict.fromkeys(tried & {*failed}, UNEXPLAINED)
    if (noted := _noted_besides(situation, tried) | new) != _meanwhile(situation):
        _try_to_store(situation, noted, warn)
    _post_events(situation, new, warn)


def _meanwhile(situation: Situation) -> dict[str, str]:
    """Return the note during a plain `pulumi up`: it has other verbs ask Pangolin what is live."""
    updated = situation.changes.updated if targets.of_hosts(situation.settings).direct else ()
    begun = {f"{it.resource.host}{failures.UNCONFIRMED}": _BEGUN for it in updated}
    return _noted_besides(situation, situation.changes.names) | begun


def _noted_besides(situation: Situation, ended: Collection[str]) -> dict[str, str]:
    """Return what is noted of other changes that may still be pending."""
    before = situation.snapshot.failures.get(situation.config.label, {})
    subjects = {name: name.removesuffix(failures.UNCONFIRMED) for name in before}
    # What is pending in a target that was not read is unknown.
    pending = {*subjects.values()} if situation.changes.unread else {*situation.changes.names}
    pending.difference_update(ended)
    return {name: why for name, why in before.items() if subjects[name] in pending}


def _try_to_store(situation: Situation, failed: Mapping[str, str], warn: Warn) -> None:
    try:
        _store(situation, failed)
    except (StatusError, ClusterError) as error:
        warn(f"cannot note what failed, so pic status may not show it: {error}")


def _post_events(situation: Situation, failed: Mapping[str, str], warn: Warn) -> None:
    if not (failed and situation.settings.events):
        return
    notices = _notices(situation, failed)
    try:
        for warning in event_texts.warnings(notices, situation.snapshot.ingresses):
            events.warn(situation.transport, warning)
    except (StatusError, ClusterError) as error:
        warn(f"cannot create the Events for what failed: {error}")


def _store(situation: Situation, failed: Mapping[str, str]) -> None:
    namespace, label = register_namespace(situation.settings), situation.config.label
    if not namespace or situation.snapshot.registers is None:
        return
    name = names.register_name(label.removeprefix(f"{PROJECT}."), failures.BUCKET)
    path = f"{CORE}/namespaces/{namespace}/configmaps/{name}"
    if failed:
        body = failures.config_map(name, label, failed)
        owned = {**mapping(body["metadata"], "metadata"), "ownerReferences": [*_owners(situation)]}
        body = {**body, "metadata": owned}
        situation.transport.request(
            "APPLY", f"{path}?fieldManager={FIELD_MANAGER}&force=true", body
        )
        return
    try:
        situation.transport.request("DELETE", path, None)
    except StatusError as error:
        if error.status != NOT_FOUND:
            raise


def _owners(situation: Situation) -> Iterator[Raw]:
    """Yield the ConfigMaps of the register, so that Kubernetes deletes the note with the last one.

    A plain `pulumi destroy` may run no program. They are read again: this run may have made them.
    """
    for body in listing.read_register(situation.transport, situation.settings).get(CONFIG_MAP, ()):
        metadata = mapping(body.get("metadata"), "metadata")
        labels = mapping(metadata.get("labels"), "labels")
        is_ours = labels.get(names.STACK_LABEL) == situation.config.label
        if is_ours and labels.get(names.BUCKET_LABEL) != failures.BUCKET:
            identity = {key: metadata.get(key) for key in ("name", "uid")}
            yield {"apiVersion": "v1", "kind": CONFIG_MAP, **identity}


def _notices(situation: Situation, failed: Mapping[str, str]) -> Iterator[Notice]:
    owners = {live.host: live.sources for live in situation.changes.removed}
    owners |= {resource.host: resource.owners for resource in situation.plan.resources}
    owners |= {record_id(record): record.owners for record in situation.plan.records}
    for name, why in failed.items():
        for owner in owners.get(name, ()):
            yield Notice(Reason.HOST_FAILED, owner.about, f"the change of {name} failed: {why}")
