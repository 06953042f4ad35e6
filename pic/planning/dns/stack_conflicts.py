"""Reports a DNS record that another stack wants too. `ownership.conflicts` has the rule."""

from collections.abc import Sequence

from pic.model.notices import Problem, Reason
from pic.model.resources import LiveRecord, Record, make_record_id
from pic.planning.ownership import conflicts
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.other_stacks import has_lost_conflict


def find_conflict(
    record: Record, foreign: Sequence[LiveRecord], memory: Memory, *, is_live: bool
) -> Problem | None:
    """Return a record's conflict with another stack, if any. `HOST_CONFLICT` forbids the record.

    A new record conflicts if another stack's register has it. It does not if this stack registered
    it first, or if the same namespace owns it in both stacks.

    Args:
        record: The planned record.
        foreign: The live records with its id that are not ours.
        memory: Has the registers.
        is_live: Whether this stack has a live record with that id.
    """
    name = make_record_id(record)
    if is_live:
        return _check_created_twice(name, foreign, memory)
    # `records.make_foreign_record_problem` reports a live record in the way, with its address.
    other = None if foreign else conflicts.find_holder(memory.list_other_stack_records(name))
    if other is None or conflicts.was_first(memory.stored.records.get(name), other, memory):
        return None
    if any(owner.namespace == other.entry.namespace for owner in record.owners):
        return None
    message = (
        f"stack {other.stack} owns the DNS record of {record.host}. Remove the record from that"
        " stack, or use another host"
    )
    return Problem(Reason.HOST_CONFLICT, message, record.host)


def _check_created_twice(
    name: str, foreign: Sequence[LiveRecord], memory: Memory
) -> Problem | None:
    """Return the problem if this stack and another one have both created a DNS record.

    `name` is the record's id, and `foreign` are other owners' live records with that id. If this
    stack loses, the reason is `HOST_CONFLICT`, which forbids its record. If it wins, the reason is
    `CREATED_TWICE`, which is still reported for a while after the loser has removed its record.
    """
    conflict = conflicts.find_record_conflict(name, foreign, memory)
    own = memory.stored.records.get(name)
    if own and not own.gone and not foreign:
        # Only our record is left. Another stack's entry may also stem from a takeover, so count
        # only the stacks that removed their record because they lost a conflict.
        losers = (
            candidate
            for candidate in memory.list_other_stack_records(name)
            if has_lost_conflict(candidate.entry)
        )
        conflict = conflicts.find_recent_conflict(own, losers, memory)
    if conflict is None:
        return None
    own = conflict.own
    other = conflict.other
    message = (
        f"this stack created the DNS record of {own.host} with {own.ip}, and stack {other.stack}"
        f" created it with {other.entry.ip}. {conflict.resolution}"
    )
    reason = Reason.HOST_CONFLICT if conflict.is_lost else Reason.CREATED_TWICE
    return Problem(reason, message, own.host)
