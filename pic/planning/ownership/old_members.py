"""Keeps the register's note on the members that Pangolin may be unable to revoke. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pic.model.access_control.access import Access
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.old_members import MemberId, OldMembers
from pic.model.register import HostEntry
from pic.model.resources import LiveResource


def update_note(
    new: HostEntry, old: HostEntry | None, lives: Sequence[LiveResource], declared: Access
) -> OldMembers | None:
    """Return the note for the `new` entry of a host, to which a run writes `declared`."""
    if not lives:
        return None
    note = old.old_members if old else None
    if note is None or note.resource != lives[0].pangolin_id:
        note = _make_first_note(old, lives[0])
    if note is None:
        return None
    staying = set(_list_member_ids(new))
    leavers = (
        member
        for member in note.members - staying
        if member in note.leavers or getattr(declared, member.part) is not None
    )
    return replace(note, leavers=frozenset(leavers))


def _make_first_note(entry: HostEntry | None, live: LiveResource) -> OldMembers | None:
    if (seen := live.members_if_old) is None:
        return None
    # An administrator may have taken some off the policy since pic set them.
    deployed = _list_member_ids(entry) if entry and not (entry.gone or live.offered) else ()
    hidden = (it for it in deployed if not (it.part is Part.USERS and seen.has_exact_users))
    return OldMembers(live.pangolin_id, seen.members.union(hidden))


def _list_member_ids(entry: HostEntry) -> Iterator[MemberId]:
    for part in MEMBERS:
        yield from (MemberId(part, it) for it in entry.index_member_ids(part).values() if it)
