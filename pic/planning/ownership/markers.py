"""Keeps a stack away from what a twin made: another stack with the same id, as by a copied file.

Twins write the same marker into Pi-hole, so it proves only that one of them made a record. The
registers and the state say which one.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from pic.core import wording
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import LiveRecord, Maker, Record, Snapshot, record_id
from pic.model.register import Register, RegisterStatus, bucket_of
from pic.planning.ownership.memory import Memory, Ownership, matches_settings
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT

# A register is written before the records, so this is a record of a twin with its register
# elsewhere, or one that outlived register and state. The guard holds its removal.
UNPROVEN = "the register of this stack does not have"
_IN_MARKER, _IN_NICE_ID = 8, 60  # characters of the id, and of the name
_MOST_NAMED = 3


def with_doubts(snapshot: Snapshot, memory: Memory, settings: Settings) -> tuple[LiveRecord, ...]:
    """Return the records of a snapshot, with a doubt on each that a twin may have made."""
    records = snapshot.records or ()
    has_register = memory.stored.status in (RegisterStatus.READ, RegisterStatus.ABSENT)
    if not has_register or not memory.ownership.stack:
        return tuple(records)
    registers, entries, state = snapshot.registers or {}, memory.register.records, snapshot.state
    theirs = records_of_same_id(registers, memory.ownership, settings)
    offered = registers.get(memory.ownership.earlier, Register()).records
    own = {it.record for it in (*entries.values(), *offered.values()) if not it.gone}
    # An entry is gone before its record is. Only the state knows whether that deletion failed.
    own |= {it.record for it in state.records} if state else entries.keys() - theirs.keys()

    def decide(record: LiveRecord) -> LiveRecord:
        name = record_id(record)
        twin = theirs.get(name)
        if twin is None:
            # Nearly all records are proven, and a copy of each would take time.
            doubt = "" if name in own else UNPROVEN
            return record if doubt == record.doubt else replace(record, doubt=doubt)
        maker = Maker.UNKNOWN if name in own else Maker.OTHER_STACK
        doubt = f"stack {twin} has too, with the same {wording.setting('stackId')}"
        return replace(record, ours=name in own, maker=maker, doubt=doubt)

    return tuple(decide(it) if it.doubt or (it.ours and not it.legacy) else it for it in records)


def records_of_same_id(
    registers: Mapping[str, Register], ownership: Ownership, settings: Settings
) -> dict[str, str]:
    """Return the name of the twin that has a record in this Pi-hole, by the id of the record.

    The stack in `pic:adoptFrom` counts too: it keeps what this one does not ask for.
    """
    marked = settings.stack_id[:_IN_MARKER]
    return {
        name: stack
        for stack, register in _others(registers, ownership.stack)
        # The entries of a stack that is no twin are not even parsed.
        if any(it.stack_id[:_IN_MARKER] == marked for it in register.buckets.values())
        for name, entry in register.records.items()
        if not entry.gone
        and (bucket := register.buckets.get(bucket_of(entry.host)))
        and bucket.stack_id[:_IN_MARKER] == marked
        # Earlier releases did not say which Pi-hole.
        and bucket.pihole in ("", settings.pihole_url)
    }


def notices(live: Iterable[LiveRecord], planned: Iterable[Record], url: str) -> Iterator[Notice]:
    """Yield a notice for the records with our marker that no Ingress asks for, and that stay."""
    wanted, by_doubt = set(map(record_id, planned)), dict[str, set[str]]()
    for record in live:
        if record.ours and record.doubt not in ("", UNPROVEN) and record_id(record) not in wanted:
            by_doubt.setdefault(record.doubt, set()).add(record_id(record))
    for doubt, names in sorted(by_doubt.items()):
        message = f"pic does not delete the records with its marker that {doubt}: {listed(names)}"
        yield Notice(Reason.RECORD_LEFT, Ref("Pi-hole", "", url), message)


def listed(names: Iterable[str]) -> str:
    """Return the first of some names, and how many more there are."""
    ordered = sorted(names)
    more = f" and {len(ordered) - _MOST_NAMED} more" if ordered[_MOST_NAMED:] else ""
    return f"{', '.join(ordered[:_MOST_NAMED])}{more}"


def stack_with_same_marker(snapshot: Snapshot, ownership: Ownership, settings: Settings) -> str:
    """Return a twin whose resources in Pangolin have the same marker as ours; empty without one.

    That marker has the name of the stack too, but only its letters and digits.
    """
    own = _flat(ownership.stack.removeprefix(f"{PROJECT}."))
    registers = None if snapshot.schema.namespaced else snapshot.registers
    others = _others(registers or {}, ownership.stack, ownership.earlier)
    return next(
        (
            name
            for name, it in others
            if _flat(name) == own and matches_settings(it.known, settings)
        ),
        "",
    )


def _flat(name: str) -> str:
    return re.sub(r"[^A-Za-z0-9]+", "-", name)[:_IN_NICE_ID].strip("-")


def _others(registers: Mapping[str, Register], *labels: str) -> Iterator[tuple[str, Register]]:
    for label in sorted(registers.keys() - {*labels}):
        yield label.removeprefix(f"{PROJECT}."), registers[label]
