"""Decides whether a DNS record belongs to another stack, as `hosts.rivals` does for a host."""

from collections.abc import Sequence

from pic.model.notices import Reason
from pic.model.plan import LiveRecord, Record, record_id
from pic.model.register import GoneBy, RecordEntry, moment
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.neighbours import Theirs
from pic.planning.trail import Problem


def holder(name: str, memory: Memory) -> Theirs[RecordEntry] | None:
    """Return the first other stack that has a record by its register."""
    entries = memory.neighbours.records(name) if memory.neighbours else ()
    return next((it for it in entries if not it.entry.gone), None)


def yields(name: str, others: Sequence[LiveRecord], memory: Memory) -> bool:
    """Say whether our live record has to go, since another stack had it first.

    Args:
        name: The id of the record.
        others: The records of others with that id.
        memory: Has the registers.
    """
    own, rival = _stored(name, memory), _rival(name, others, memory)
    return bool(own and rival and rival.precedes(own, memory.ownership.stack))


def problem(
    record: Record, others: Sequence[LiveRecord], memory: Memory, *, is_live: bool
) -> Problem | None:
    """Return what to say of another stack. With `HOST_CONFLICT` the record is not declared."""
    name, stack = record_id(record), memory.ownership.stack
    own = _stored(name, memory)
    if is_live:
        return _twice(own, others, memory) if own else None
    first = None if others else holder(name, memory)
    if first is None or (own and not first.precedes(own, stack)):
        return None
    if any(owner.namespace == first.entry.namespace for owner in record.owners):
        return None
    message = (
        f"stack {first.stack} has the DNS record of {record.host}, by its register: remove it"
        " there, or use another host"
    )
    return Problem(Reason.HOST_CONFLICT, message, record.host)


def _twice(own: RecordEntry, others: Sequence[LiveRecord], memory: Memory) -> Problem | None:
    reason, rival = Reason.CREATED_TWICE, _rival(own.record, others, memory)
    outcome = "this one was first and keeps it, and that one removes its own in its next run"
    if yields(own.record, others, memory):
        reason = Reason.HOST_CONFLICT
        outcome = "that one was first and keeps it, so this stack removes its own"
    elif rival is None and not others:
        rival = _yielded(own, memory)
        outcome = "this one keeps it, and that one has removed its own"
    if rival is None:
        return None
    message = (
        f"this stack has created the DNS record of {own.host} with {own.ip}, and stack"
        f" {rival.stack} with {rival.entry.ip}: {outcome}"
    )
    return Problem(reason, message, own.host)


def _stored(name: str, memory: Memory) -> RecordEntry | None:
    """Return our entry as the other stack reads it."""
    entry = memory.stored.records.get(name)
    return None if entry is None or entry.gone else entry


def _rival(name: str, others: Sequence[LiveRecord], memory: Memory) -> Theirs[RecordEntry] | None:
    addresses = {it.ip for it in others}
    entries = memory.neighbours.records(name) if memory.neighbours and others else ()
    return next((it for it in entries if not it.entry.gone and it.entry.ip in addresses), None)


def _yielded(own: RecordEntry, memory: Memory) -> Theirs[RecordEntry] | None:
    for it in memory.neighbours.records(own.record) if memory.neighbours else ():
        is_lately = it.entry.gone_by is GoneBy.OWNER and memory.is_recent(it.entry.gone)
        if is_lately and moment(own.since) <= moment(it.entry.since):
            return it
    return None
