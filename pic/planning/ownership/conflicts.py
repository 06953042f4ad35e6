"""Decides which stack keeps a host or a DNS record that several stacks want.

The stack whose register entry is the oldest keeps it, and of two with equal times the one whose
name sorts first. Every stack reads the same registers, so all of them come to one result without
talking to each other. The loser removes its copy in its next run, which counts towards no limit.
The host then has the access that the winner asks for: both stacks warn, and nothing is held.
"""

from collections.abc import Callable, Iterable, Sequence
from enum import StrEnum
from typing import Generic

from pic.core.frozen import frozen
from pic.model.plan import LiveRecord
from pic.model.register import RecordEntry, moment
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.other_stacks import Entry, OtherStackEntry, has_yielded


class Resolution(StrEnum):
    """How a conflict ends for this stack, in the words of its notice."""

    LOST = "The other stack was first and keeps it, so this stack removes its own copy"
    WON = "This stack was first and keeps it. The other stack removes its own copy in its next run"
    OVER = "This stack keeps it, and the other stack has removed its own copy"


@frozen
class Conflict(Generic[Entry]):
    """A host or a record that this stack and a rival have both created."""

    own: Entry
    other: OtherStackEntry[Entry]
    resolution: Resolution

    @property
    def is_lost(self) -> bool:
        """Whether this stack has to remove what it created."""
        return self.resolution is Resolution.LOST


def holder(others: Iterable[OtherStackEntry[Entry]]) -> OtherStackEntry[Entry] | None:
    """Return the oldest entry of another stack that still has the name."""
    return next((it for it in others if not it.entry.gone), None)


def was_first(own: Entry | None, rival: OtherStackEntry[Entry], memory: Memory) -> bool:
    """Say whether this stack still has a name, and registered it before a rival did."""
    return bool(own and not own.gone and not rival.precedes(own, memory.ownership.stack))


def current(
    own: Entry | None,
    others: Iterable[OtherStackEntry[Entry]],
    memory: Memory,
    is_live: Callable[[OtherStackEntry[Entry]], bool],
) -> Conflict[Entry] | None:
    """Return the conflict over a name that is live for this stack and for another one.

    Args:
        own: Our entry as it is stored, since only what both stacks can read may decide.
        others: The entries of the other stacks, the oldest first.
        memory: Names this stack.
        is_live: Says whether the object or the record of another stack's entry exists.
    """
    # The loser's entry goes before its object does, and the deletion may have failed.
    if own is None or (own.gone and not has_yielded(own)):
        return None
    # A damaged entry has no time, and displaces nothing.
    rival = holder(it for it in others if it.alike and it.entry.since and is_live(it))
    if rival is None:
        return None
    is_lost = rival.precedes(own, memory.ownership.stack)
    return Conflict(own, rival, Resolution.LOST if is_lost else Resolution.WON)


def recent(
    own: Entry, others: Iterable[OtherStackEntry[Entry]], memory: Memory
) -> Conflict[Entry] | None:
    """Return a conflict that the rival has ended lately, by removing what it had created."""
    gone = (it for it in others if memory.is_recent(it.entry.gone))
    rival = next((it for it in gone if _overlapped(it.entry, own)), None)
    return Conflict(own, rival, Resolution.OVER) if rival else None


def _overlapped(gone: Entry, own: Entry) -> bool:
    """Say whether another stack had a name while this stack had it too."""
    if moment(own.since) > moment(gone.gone):
        return False
    is_within = moment(gone.since) < moment(own.since) < moment(gone.gone)
    return has_yielded(gone) or (is_within and gone.namespace != own.namespace)


def of_record(
    name: str, foreign: Sequence[LiveRecord], memory: Memory
) -> Conflict[RecordEntry] | None:
    """Return the conflict over a live record of ours, given the foreign records with its id."""
    addresses = {it.ip for it in foreign}
    others = memory.other_records(name) if foreign else ()
    own = memory.stored.records.get(name)
    return current(own, others, memory, lambda it: it.entry.ip in addresses)
