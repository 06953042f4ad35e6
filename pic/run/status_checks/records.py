"""Compares the DNS records that Pi-hole has with the planned ones."""

from collections import defaultdict
from dataclasses import dataclass, replace

from pic.core import wording
from pic.core.remedies import Deploy
from pic.model.problems import ReadyState
from pic.model.register import RecordEntry
from pic.model.resources import Family, Record
from pic.run.context import RunContext

UNKNOWN = "unknown"
STATES = (ReadyState.ERROR.value, ReadyState.PENDING.value, UNKNOWN, ReadyState.READY.value)


@dataclass(frozen=True, slots=True)
class RecordRow:
    """One DNS record that is planned, or ours in Pi-hole.

    Attributes:
        family: `A` or `AAAA`.
        observed: The addresses that Pi-hole has for it, whoever has set them.
        planned: The address that it should have; empty if the next run removes it.
        state: One of `STATES`. It is unknown if Pi-hole was not read.
    """

    host: str
    family: str
    namespaces: tuple[str, ...]
    observed: tuple[str, ...]
    planned: str
    state: str = ReadyState.READY.value
    message: str = ""


def build_rows(context: RunContext) -> list[RecordRow]:
    """Return a status row for each DNS record that the stack plans or removes, errors first."""
    observed = defaultdict(set)
    for live in context.snapshot.records or ():
        observed[live.key].add(live.ip)
    # The planned record for each host and family; None for a record that the next run removes.
    records: dict[tuple[str, Family], Record | None] = {
        record.key: None for record in context.changes.records.removed
    }
    records.update((record.key, record) for record in context.plan.records)
    entries = context.memory.register.records
    result = []
    for (host, family), record in records.items():
        namespaces = {owner.namespace for owner in record.owners} if record else set()
        entry = entries.get(f"{host}/{family}")
        if entry and not namespaces:
            namespaces.add(entry.namespace)
        addresses = tuple(sorted(observed[host, family]))
        planned = record.ip if record else ""
        row = RecordRow(host, family.value, tuple(sorted(namespaces)), addresses, planned)
        state, message = _compute_state(row, entry, context)
        if record and record.kept and not message:
            message = "pic keeps it as it is for now"
        result.append(replace(row, state=str(state), message=message))
    return sorted(result, key=lambda row: (STATES.index(row.state), row.host, row.family))


def _compute_state(
    row: RecordRow, entry: RecordEntry | None, context: RunContext
) -> tuple[str, str]:
    """Return the state of a DNS record, and a message that explains any problem."""
    if context.snapshot.records is None:
        return UNKNOWN, "Pi-hole was not read"
    if why := context.changes.failed.get(f"{row.host}/{row.family}"):
        return ReadyState.ERROR, f"its last change failed: {why}"
    if not row.planned:
        return (
            ReadyState.PENDING,
            f"nothing asks for it any more. {wording.format_sentence(Deploy())}",
        )
    # Something else in Pi-hole, such as a CNAME, takes precedence over the record.
    if shadow := context.snapshot.shadows.get(row.host):
        return ReadyState.ERROR, f"Pi-hole answers with {shadow} instead"
    return _compare_addresses(row, entry)


def _compare_addresses(row: RecordRow, entry: RecordEntry | None) -> tuple[str, str]:
    """Return a planned record's state and message, from the addresses that Pi-hole has for it."""
    if row.planned not in row.observed:
        # A record that pic has deployed like this is broken. Any other one is yet to come.
        was_deployed = entry is not None and not entry.gone and entry.ip == row.planned
        state = ReadyState.ERROR if was_deployed else ReadyState.PENDING
        found = "has another address" if row.observed else "does not have it"
        if was_deployed and not row.observed:
            found += ", although the register lists it. Someone may have deleted it"
        return state, f"Pi-hole {found}. {wording.format_sentence(Deploy())}"
    if len(row.observed) > 1:
        return ReadyState.ERROR, "Pi-hole has a further address for the name. Delete it there"
    return ReadyState.READY, ""
