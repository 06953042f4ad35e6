"""Checks whether the DNS records and resources with this stack's marker really belong to it.

A marker shows which stack made something. It is a comment on a record's line in Pi-hole, or the
identifier of a resource in Pangolin, and has the id of the stack. Two stacks can have one id, as
after a copied stack file. If both trusted the marker, each would delete the other's records.

So pic also asks Pulumi's state and the registers. A stack's register has an entry for each of its
hosts and records, in ConfigMaps called buckets. Each bucket notes the id of its stack and the URL
of its Pi-hole. A record is live if Pi-hole has it, and an entry is `gone` once its record is
removed.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from pic.core import wording
from pic.core.text import format_first_names
from pic.model.notices import Notice, Reason, Ref
from pic.model.published import format_nice_id_prefix
from pic.model.register import Register, RegisterStatus, choose_bucket
from pic.model.resources import LiveRecord, Maker, Record, make_record_id
from pic.model.snapshot import Snapshot
from pic.planning.ownership.memory import Memory, matches_settings
from pic.planning.ownership.owner_kinds import Ownership
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT

# A live record has a field `doubt`, which says why the record may not be this stack's. Its text is
# worded to follow "the records that" in a message. `UNPROVEN` is the doubt about a record that has
# this stack's marker, but no entry. pic writes the register before the records. So either register
# and state were lost, or the record belongs to a stack with the same id and a register elsewhere.
# The removal of such a record waits for an approval.
UNPROVEN = "the register of this stack does not have"
# How many characters of a stack's id and of its name a marker holds.
_ID_LENGTH = 8
_MOST_NAMED = 3


def list_records_with_doubts(
    snapshot: Snapshot, memory: Memory, settings: Settings
) -> tuple[LiveRecord, ...]:
    """Return the live DNS records, with `doubt` set on each record that may not be this stack's.

    A marker has only a stack id, and a copied stack file has the same id. So the register or the
    state must have the record too. If neither does, `doubt` is `UNPROVEN`. If another stack with
    this id has the record, `doubt` names that stack. Without a readable register, the records stay
    as they are.
    """
    records = snapshot.records or ()
    has_register = memory.stored.status in (RegisterStatus.READ, RegisterStatus.ABSENT)
    if not has_register or not memory.ownership.stack:
        return tuple(records)
    registers = snapshot.registers or {}
    entries = memory.register.records
    state = snapshot.state
    stacks_with_same_id = find_records_with_same_stack_id(registers, memory.ownership, settings)
    adopted = registers.get(memory.ownership.earlier, Register()).records
    own_record_ids = {
        entry.record for entry in (*entries.values(), *adopted.values()) if not entry.gone
    }
    # pic sets `gone` in an entry before it deletes the record, and the deletion may fail. So a live
    # record with a `gone` entry may still be this stack's, and Pulumi's state shows whether it is.
    # If pic does not have the state, it takes such a record for one that it has failed to delete,
    # unless the register of another stack with the same id lists the record.
    if state:
        own_record_ids |= {entry.record for entry in state.records}
    else:
        own_record_ids |= entries.keys() - stacks_with_same_id.keys()

    def with_doubt(record: LiveRecord) -> LiveRecord:
        """Return a record with its `doubt`, which is empty if only this stack has the record."""
        name = make_record_id(record)
        other_stack = stacks_with_same_id.get(name)
        if other_stack is None:
            # Nearly all records have the right `doubt` already, so skipping `replace` saves time.
            doubt = "" if name in own_record_ids else UNPROVEN
            return record if doubt == record.doubt else replace(record, doubt=doubt)
        maker = Maker.UNKNOWN if name in own_record_ids else Maker.OTHER_STACK
        doubt = f"stack {other_stack} has too, with the same {wording.name_setting('stackId')}"
        return replace(record, ours=name in own_record_ids, maker=maker, doubt=doubt)

    # A `legacy` marker, which the first release wrote, has no stack id that could be in doubt.
    return tuple(
        with_doubt(record) if record.doubt or (record.ours and not record.legacy) else record
        for record in records
    )


def find_records_with_same_stack_id(
    registers: Mapping[str, Register], ownership: Ownership, settings: Settings
) -> dict[str, str]:
    """Return the DNS records that belong to other stacks with the same id as this stack.

    The result maps the id of each record to the name of the other stack. Only records in this
    stack's Pi-hole count.

    `pic:adoptFrom` may name a stack whose hosts this stack takes over. That old stack counts as
    another stack too. It hands over only the records that this stack asks for, so this stack must
    not delete the rest.
    """
    # A marker has only the first characters of the id.
    short_id = settings.stack_id[:_ID_LENGTH]
    stack_by_record = {}
    for stack, register in _list_other_registers(registers, ownership.stack):
        # The entries of a stack with another id are not even parsed.
        if not any(
            bucket.stack_id[:_ID_LENGTH] == short_id for bucket in register.buckets.values()
        ):
            continue
        for name, entry in register.records.items():
            if entry.gone:
                continue
            bucket = register.buckets.get(choose_bucket(entry.host))
            if bucket is None or bucket.stack_id[:_ID_LENGTH] != short_id:
                continue
            # Releases before 0.2.0 did not store the URL, so an empty one may mean this Pi-hole.
            if bucket.pihole in ("", settings.pihole_url):
                stack_by_record[name] = stack
    return stack_by_record


def make_left_record_notices(
    live: Iterable[LiveRecord], planned: Iterable[Record], url: str
) -> Iterator[Notice]:
    """Yield notices for the unplanned DNS records that stay because another stack has them too.

    The message quotes the `doubt` of those records, which begins like "stack prod has too". There
    is one notice for each other stack. Records whose doubt is `UNPROVEN` are skipped, since no
    other stack has them. `url` is the Pi-hole's.
    """
    wanted = set(map(make_record_id, planned))
    by_doubt = dict[str, set[str]]()
    for record in live:
        if (
            record.ours
            and record.doubt not in ("", UNPROVEN)
            and make_record_id(record) not in wanted
        ):
            by_doubt.setdefault(record.doubt, set()).add(make_record_id(record))
    for doubt, names in sorted(by_doubt.items()):
        message = (
            f"pic does not delete the records with its marker that {doubt}:"
            f" {format_name_list(names)}"
        )
        yield Notice(Reason.RECORD_LEFT, Ref("Pi-hole", "", url), message)


def format_name_list(names: Iterable[str]) -> str:
    """Return the first few names in sorted order, and how many more there are."""
    return format_first_names(sorted(names), _MOST_NAMED)


def find_stack_with_same_marker(
    snapshot: Snapshot, ownership: Ownership, settings: Settings
) -> str:
    """Return another stack whose resources in Pangolin get this stack's marker; else empty.

    A marker has the stack's id and a simplified name, so the stacks `a.b` and `a_b` get the same
    marker if they have the same id.
    """
    own = format_nice_id_prefix(ownership.stack.removeprefix(f"{PROJECT}."), settings.stack_id)
    # If pic deploys through an operator (`namespaced`), its objects have labels in place of this
    # marker, so no other stack can collide with it.
    registers = None if snapshot.schema.namespaced else snapshot.registers
    others = _list_other_registers(registers or {}, ownership.stack, ownership.earlier)
    for name, register in others:
        # `known` says which Pangolin, organisation and stack id that register is for.
        is_same = format_nice_id_prefix(name, settings.stack_id) == own
        if is_same and matches_settings(register.known, settings):
            return name
    return ""


def _list_other_registers(
    registers: Mapping[str, Register], *labels: str
) -> Iterator[tuple[str, Register]]:
    """Yield the name and the register of each stack whose label is not among `labels`.

    `registers` is keyed by stack label, which is `<project>.<stack>`. The name lacks pic's project.
    """
    for label in sorted(registers.keys() - {*labels}):
        yield label.removeprefix(f"{PROJECT}."), registers[label]


def has_unclear_maker(record: LiveRecord) -> bool:
    """Say whether pic has yet to find out which stack made a DNS record.

    The first release, before 0.1.0, gave all stacks of a cluster the same marker. A record with
    that `legacy` marker counts as `ours` for the time being.
    """
    return record.legacy and record.ours


def select_managed_records(
    records: Iterable[LiveRecord], planned: Collection[str]
) -> Iterator[LiveRecord]:
    """Yield the live DNS records that this stack manages.

    A record that may also be another stack's counts only while it is planned, so pic never deletes
    it.

    Args:
        records: All records in Pi-hole.
        planned: The ids of the planned records.
    """
    for record in records:
        # `UNPROVEN` only says that the register lacks the record. No other stack claims it.
        is_sure = not has_unclear_maker(record) and record.doubt in ("", UNPROVEN)
        if record.ours and (is_sure or make_record_id(record) in planned):
            yield record
