"""Gives each entry of the register its time (`since`) and its version number (`serial`).

A digest, the code that approves a held change, covers both. So they must stay while the change is
held, or the printed digest would be void. The serial must rise after an approval, or the digest
would work twice. An entry that stays the same keeps both, so that an idle run writes nothing.
"""

from dataclasses import fields, replace
from operator import attrgetter

from pic.model.decisions import GuardDecision
from pic.model.register import AnyEntry, HostEntry, RecordEntry

# A change of these fields does not raise an entry's serial, so it voids no digest. They are what
# pic has observed, or notes for later runs.
_UNVERSIONED = (
    "role_ids",
    "user_ids",
    "former_names",
    "stored_access",
    "unproven_roles",
    "unmanaged",
    "second_name_of",
    "bypassed",
    "opened_behind_block",
    "former_uid",
    "gateways",
    "last_move",
    "marks",
    "proxy",
    "shared",
    "login_by_default",
    "reopened",
    "annotations",
    "former_annotations",
    "former_sources",
    "dropped_denials",
    "dropped_login",
    "opened_at",
    "rules_while_open",
    "displaced_rules",
    "cut_lists",
    "excused_signs",
    "guarded_paths",
    "old_members",
)
# Returns the fields of an entry whose change raises its serial.
_CONTENT_GETTERS = {
    kind: attrgetter(
        *(
            entry_field.name
            for entry_field in fields(kind)
            if entry_field.name not in ("since", "serial", *_UNVERSIONED)
        )
    )
    for kind in (HostEntry, RecordEntry)
}


def with_version[Entry: (HostEntry, RecordEntry)](
    new: Entry, old: Entry | None, decision: GuardDecision, now: str
) -> Entry:
    """Return a new entry with the time and the serial that follow from the old one."""
    if decision.uses_digest:
        dated = _with_time_and_serial(new, old, now)
        return replace(dated, serial=max(dated.serial, old.serial + 1 if old else 1))
    if decision.shows_digest:
        return replace(new, since=old.since, serial=old.serial) if old else new
    return _with_time_and_serial(new, old, now)


def _with_time_and_serial[Entry: (HostEntry, RecordEntry)](
    new: Entry, old: Entry | None, now: str
) -> Entry:
    """Restart the time if the namespace changes, and raise the serial if the content does."""
    if old is None or old.namespace != new.namespace:
        serial = old.serial + 1 if old else 1
        return replace(new, since=now, serial=serial)
    # An entry that was made from the state has no time and no serial yet.
    since = old.since or now
    serial = old.serial or 1
    content_of = _CONTENT_GETTERS[type(new)]
    is_same = content_of(new) == content_of(old)
    if (
        is_same
        and old.since
        and old.serial
        and _get_unversioned_values(new) == _get_unversioned_values(old)
    ):
        return old
    return replace(new, since=since, serial=serial if is_same else serial + 1)


def _get_unversioned_values(entry: AnyEntry) -> object:
    """Return the values of the fields that may change without a new serial, such as role ids."""
    return attrgetter(*_UNVERSIONED)(entry) if isinstance(entry, HostEntry) else entry.proxy
