"""Compares our live DNS records in Pi-hole with the planned ones."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from pic.model.resources import RECORD_ORDER, Family, LiveRecord, Record, make_record_id
from pic.planning.ownership import markers


@dataclass(frozen=True, slots=True)
class RecordUpdate:
    """A DNS record of ours whose live address differs from the planned one."""

    record: Record
    live: LiveRecord


@dataclass(frozen=True, slots=True)
class RecordChanges:
    """The changes of DNS records in Pi-hole, each part sorted by host, family and address.

    Attributes:
        live_count: How many records are live and ours; 0 if Pi-hole was not read.
        planned_count: How many records the plan has.
        compared: Whether Pi-hole was read. If not, no change is known.
    """

    live_count: int = 0
    planned_count: int = 0
    created: tuple[Record, ...] = ()
    updated: tuple[RecordUpdate, ...] = ()
    removed: tuple[LiveRecord, ...] = ()
    compared: bool = False

    @property
    def written(self) -> tuple[Record, ...]:
        """The planned records that a run creates or changes."""
        return (*self.created, *(update.record for update in self.updated))

    def __bool__(self) -> bool:
        """Whether any record would change."""
        return bool(self.created or self.updated or self.removed)


def compute_record_changes(
    live: Sequence[LiveRecord] | None, planned: Sequence[Record]
) -> RecordChanges:
    """Return the DNS records to create, update and remove, so that Pi-hole matches the plan.

    Only the records that this stack manages count as live. A record's `key` is its host and its
    address family.

    Args:
        live: All records in Pi-hole; None if Pi-hole was not read.
        planned: The records that should exist.
    """
    if live is None:
        return RecordChanges(planned_count=len(planned))
    # Pi-hole keeps its records in a plain list, so the same line may occur twice.
    unique = set(markers.select_managed_records(live, set(map(make_record_id, planned))))
    ours = sorted(unique, key=RECORD_ORDER)
    ordered = sorted(planned, key=RECORD_ORDER)
    live_keys = {record.key for record in ours}
    planned_keys = {record.key for record in planned}
    return RecordChanges(
        live_count=len(ours),
        planned_count=len(planned),
        created=tuple(record for record in ordered if record.key not in live_keys),
        updated=tuple(_find_record_updates(ordered, ours)),
        removed=tuple(record for record in ours if record.key not in planned_keys),
        compared=True,
    )


def _find_record_updates(
    planned: Sequence[Record], ours: Sequence[LiveRecord]
) -> Iterator[RecordUpdate]:
    """Yield an update for each planned DNS record that is live with an outdated address."""
    by_key: dict[tuple[str, Family], list[LiveRecord]] = {}
    for live in ours:
        by_key.setdefault(live.key, []).append(live)
    for record in planned:
        # An interrupted update leaves the old address next to the new one, so check all of them.
        for live in by_key.get(record.key, ()):
            if live.is_outdated(record.ip):
                yield RecordUpdate(record, live)
                break
