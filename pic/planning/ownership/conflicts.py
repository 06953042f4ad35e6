"""Decides which stack keeps a host or a DNS record that several stacks want.

Say that the stacks `blue` and `green` have both created wiki.example.com. Each stack has a
register: ConfigMaps with an entry for each of its hosts and DNS records. The stack with the older
entry keeps the host. If the times are equal, the stack whose name sorts first keeps it. Every stack
reads all registers, so all stacks come to one result without talking to each other.

The loser removes its copy in its next run, and that does not count towards its limit on removals.
The host then has the access that the winner asks for. Both stacks warn, and neither waits for an
approval.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum

from pic.model.register import HostEntry, RecordEntry, parse_time
from pic.model.resources import LiveRecord
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.other_stacks import OtherStackEntry, has_lost_conflict


class Resolution(StrEnum):
    """How a conflict ends for this stack. The values are sentences of its notice."""

    LOST = "The other stack was first and keeps it, so this stack removes its own copy"
    WON = "This stack was first and keeps it. The other stack removes its own copy in its next run"
    OVER = "This stack keeps it, and the other stack has removed its own copy"


@dataclass(frozen=True, slots=True)
class Conflict[Entry: (HostEntry, RecordEntry)]:
    """A host or a DNS record that this stack and another stack have both created."""

    own: Entry
    other: OtherStackEntry[Entry]
    resolution: Resolution

    @property
    def is_lost(self) -> bool:
        """Whether this stack has to remove its copy of the host or record."""
        return self.resolution is Resolution.LOST


def find_holder[Entry: (HostEntry, RecordEntry)](
    others: Iterable[OtherStackEntry[Entry]],
) -> OtherStackEntry[Entry] | None:
    """Return the first entry of another stack that has not removed the name; else None."""
    return next((other for other in others if not other.entry.gone), None)


def was_first[Entry: (HostEntry, RecordEntry)](
    own: Entry | None, other: OtherStackEntry[Entry], memory: Memory
) -> bool:
    """Say whether this stack still has a host or record, and registered it before the other."""
    return bool(own and not own.gone and not other.precedes(own, memory.ownership.stack))


def find_current_conflict[Entry: (HostEntry, RecordEntry)](
    own: Entry | None,
    others: Iterable[OtherStackEntry[Entry]],
    memory: Memory,
    is_live: Callable[[OtherStackEntry[Entry]], bool],
) -> Conflict[Entry] | None:
    """Return the conflict over a host or record that exists in two stacks; else None.

    Args:
        own: This stack's entry as it is stored, since only what both stacks can read may decide.
        others: The entries of the other stacks, the oldest first.
        memory: Has the name of this stack.
        is_live: Says whether the object or the record of another stack's entry exists.
    """
    # A stack that has lost sets `gone` in its entry before it deletes its copy. The deletion may
    # have failed, so such an entry can still be in conflict.
    if own is None or (own.gone and not has_lost_conflict(own)):
        return None
    # A damaged entry has no time, so it cannot win. Nor can the entry of a stack that may deploy to
    # another Pangolin (`is_same_target`).
    other = find_holder(
        rival for rival in others if rival.is_same_target and rival.entry.since and is_live(rival)
    )
    if other is None:
        return None
    is_lost = other.precedes(own, memory.ownership.stack)
    return Conflict(own, other, Resolution.LOST if is_lost else Resolution.WON)


def find_recent_conflict[Entry: (HostEntry, RecordEntry)](
    own: Entry, others: Iterable[OtherStackEntry[Entry]], memory: Memory
) -> Conflict[Entry] | None:
    """Return a conflict that ended lately, when the other stack removed its copy; else None.

    `own` is this stack's entry of a host or record, and `others` are the other stacks' entries for
    the same name.
    """
    lately_removed = (rival for rival in others if memory.is_recent(rival.entry.gone))
    other = next((rival for rival in lately_removed if _was_in_conflict(rival.entry, own)), None)
    return Conflict(own, other, Resolution.OVER) if other else None


def _was_in_conflict[Entry: (HostEntry, RecordEntry)](removed: Entry, own: Entry) -> bool:
    """Say whether the removed entry of another stack was in conflict with this stack's entry.

    It was if both entries existed at the same time, and either the other stack noted that it lost,
    or it had the name first for another namespace. `since` and `gone` are an entry's start and end.
    """
    own_start = parse_time(own.since)
    other_end = parse_time(removed.gone)
    if own_start > other_end:
        return False
    if has_lost_conflict(removed):
        return True
    # If both entries name one namespace, there was no conflict: the host has only been handed over
    # from one stack to the other.
    return parse_time(removed.since) < own_start < other_end and removed.namespace != own.namespace


def find_record_conflict(
    name: str, foreign: Sequence[LiveRecord], memory: Memory
) -> Conflict[RecordEntry] | None:
    """Return the conflict over a DNS record that this stack has in Pi-hole; else None.

    Args:
        name: The id of the record.
        foreign: The records in Pi-hole that have this id and are not this stack's.
        memory: Has the registers.
    """
    addresses = {record.ip for record in foreign}
    others = memory.list_other_stack_records(name) if foreign else ()
    own = memory.stored.records.get(name)
    # The other stack's record exists if Pi-hole has a foreign record with the entry's address.
    return find_current_conflict(
        own, others, memory, is_live=lambda rival: rival.entry.ip in addresses
    )
