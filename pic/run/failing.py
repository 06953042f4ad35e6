"""Notes in the cluster which changes failed, for the verbs that read no state and for app teams."""

from collections.abc import Collection, Iterator, Mapping

from pic.cluster import events
from pic.cluster.listing import CORE, StatusError
from pic.core import logs, names
from pic.core.errors import ClusterError
from pic.core.model import FIELD_MANAGER, record_id
from pic.core.notices import Notice, Reason
from pic.report import event_texts
from pic.run.situation import Situation
from pic.settings.kinds import register_namespace
from pic.settings.stack_file import PROJECT
from pic.snapshot import failures

NOT_FOUND = 404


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
    changes = situation.changes
    before = situation.snapshot.failures.get(situation.config.label)
    # What is pending in a target that was not read is unknown.
    pending = (before or {}) if changes.unread else changes.failed
    kept = {} if is_whole else {name: why for name, why in pending.items() if name not in done}
    new = {name: failed[name][: failures.LONGEST] for name in changes.names & failed.keys()}
    try:
        if (kept | new or None) != before:
            _store(situation, kept | new)
    except (StatusError, ClusterError) as error:
        logs.log(logs.WARN, f"cannot note what failed, so pic status may not show it: {error}")
    try:
        if new and situation.settings.events:
            notices = _notices(situation, new)
            for warning in event_texts.warnings(notices, situation.snapshot.ingresses):
                events.warn(situation.transport, warning)
    except (StatusError, ClusterError) as error:
        logs.log(logs.WARN, f"cannot create the Events for what failed: {error}")


def _store(situation: Situation, failed: Mapping[str, str]) -> None:
    namespace, label = register_namespace(situation.settings), situation.config.label
    if not namespace or situation.snapshot.registers is None:
        return
    name = names.register_name(label.removeprefix(f"{PROJECT}."), failures.BUCKET)
    path = f"{CORE}/namespaces/{namespace}/configmaps/{name}"
    if failed:
        body = failures.config_map(name, label, failed)
        situation.transport.request(
            "APPLY", f"{path}?fieldManager={FIELD_MANAGER}&force=true", body
        )
        return
    try:
        situation.transport.request("DELETE", path, None)
    except StatusError as error:
        if error.status != NOT_FOUND:
            raise


def _notices(situation: Situation, failed: Mapping[str, str]) -> Iterator[Notice]:
    owners = {live.host: live.sources for live in situation.changes.removed}
    owners |= {resource.host: resource.owners for resource in situation.plan.resources}
    owners |= {record_id(record): record.owners for record in situation.plan.records}
    for name, why in failed.items():
        for owner in owners.get(name, ()):
            yield Notice(Reason.HOST_FAILED, owner.about, f"the change of {name} failed: {why}")
