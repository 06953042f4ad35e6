"""Protects what another stack with the same `pic:stackId` has made, as after a copied stack file.

pic marks its DNS records and resources with the id of the stack. If two stacks have one id, that
marker proves only that one of them made a record. The registers and the state say which one.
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

# pic writes the register before the records. So a record without an entry has outlived register and
# state, or belongs to a stack with the same id and a register elsewhere. Its removal is held.
UNPROVEN = "the register of this stack does not have"
_IN_MARKER, _IN_NICE_ID = 8, 60  # characters of the id, and of the name
_MOST_NAMED = 3


def with_doubts(snapshot: Snapshot, memory: Memory, settings: Settings) -> tuple[LiveRecord, ...]:
    """Return the live DNS records, with `doubt` set on each whose marker proves no owner."""
    records = snapshot.records or ()
    has_register = memory.stored.status in (RegisterStatus.READ, RegisterStatus.ABSENT)
    if not has_register or not memory.ownership.stack:
        return tuple(records)
    registers, entries, state = snapshot.registers or {}, memory.register.records, snapshot.state
    of_same_id = records_of_same_id(registers, memory.ownership, settings)
    adopted = registers.get(memory.ownership.earlier, Register()).records
    own = {it.record for it in (*entries.values(), *adopted.values()) if not it.gone}
    # An entry is gone before its record is. Only the state knows whether that deletion failed.
    own |= {it.record for it in state.records} if state else entries.keys() - of_same_id.keys()

    def decide(record: LiveRecord) -> LiveRecord:
        name = record_id(record)
        other_stack = of_same_id.get(name)
        if other_stack is None:
            # Nearly all records are proven, and a copy of each would take time.
            doubt = "" if name in own else UNPROVEN
            return record if doubt == record.doubt else replace(record, doubt=doubt)
        maker = Maker.UNKNOWN if name in own else Maker.OTHER_STACK
        doubt = f"stack {other_stack} has too, with the same {wording.setting('stackId')}"
        return replace(record, ours=name in own, maker=maker, doubt=doubt)

    return tuple(decide(it) if it.doubt or (it.ours and not it.legacy) else it for it in records)


def records_of_same_id(
    registers: Mapping[str, Register], ownership: Ownership, settings: Settings
) -> dict[str, str]:
    """Return the DNS records of the other stacks with this stack's id: the stack's name by record.

    Only records in this stack's Pi-hole count. The stack in `pic:adoptFrom` is included, because it
    keeps the records that this stack does not ask for.
    """
    short_id = settings.stack_id[:_IN_MARKER]
    return {
        name: stack
        for stack, register in _other_registers(registers, ownership.stack)
        # The entries of a stack with another id are not even parsed.
        if any(it.stack_id[:_IN_MARKER] == short_id for it in register.buckets.values())
        for name, entry in register.records.items()
        if not entry.gone
        and (bucket := register.buckets.get(bucket_of(entry.host)))
        and bucket.stack_id[:_IN_MARKER] == short_id
        # Earlier releases did not say which Pi-hole.
        and bucket.pihole in ("", settings.pihole_url)
    }


def notices(live: Iterable[LiveRecord], planned: Iterable[Record], url: str) -> Iterator[Notice]:
    """Yield notices for the unwanted DNS records that stay because another stack has them too."""
    wanted, by_doubt = set(map(record_id, planned)), dict[str, set[str]]()
    for record in live:
        if record.ours and record.doubt not in ("", UNPROVEN) and record_id(record) not in wanted:
            by_doubt.setdefault(record.doubt, set()).add(record_id(record))
    for doubt, names in sorted(by_doubt.items()):
        message = f"pic does not delete the records with its marker that {doubt}: {listed(names)}"
        yield Notice(Reason.RECORD_LEFT, Ref("Pi-hole", "", url), message)


def listed(names: Iterable[str]) -> str:
    """Return the first few names in sorted order, and how many more there are."""
    ordered = sorted(names)
    more = f" and {len(ordered) - _MOST_NAMED} more" if ordered[_MOST_NAMED:] else ""
    return f"{', '.join(ordered[:_MOST_NAMED])}{more}"


def stack_with_same_marker(snapshot: Snapshot, ownership: Ownership, settings: Settings) -> str:
    """Return another stack whose resources in Pangolin have this stack's marker; empty if none.

    That marker has the id and the name of the stack, but of the name only the letters and digits.
    """
    own = _name_in_marker(ownership.stack.removeprefix(f"{PROJECT}."))
    registers = None if snapshot.schema.namespaced else snapshot.registers
    others = _other_registers(registers or {}, ownership.stack, ownership.earlier)
    return next(
        (
            name
            for name, it in others
            if _name_in_marker(name) == own and matches_settings(it.known, settings)
        ),
        "",
    )


def _name_in_marker(name: str) -> str:
    return re.sub(r"[^A-Za-z0-9]+", "-", name)[:_IN_NICE_ID].strip("-")


def _other_registers(
    registers: Mapping[str, Register], *labels: str
) -> Iterator[tuple[str, Register]]:
    """Yield the name and the register of each stack whose label is not among `labels`."""
    for label in sorted(registers.keys() - {*labels}):
        yield label.removeprefix(f"{PROJECT}."), registers[label]
