"""Decides whose a DNS record is if its marker does not say so.

The marker of earlier versions names only the cluster, so all stacks of a cluster share it. Records
of the interface dns-local have no marker at all. The register and the state know which of these
records this stack has made. As long as neither has been asked, pic keeps such a record where an
Ingress requests it, and never removes it.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace

from pic.backend.state import StackState
from pic.model.register import RegisterStatus
from pic.model.resources import Family, LiveRecord, make_record_id
from pic.model.snapshot import Snapshot
from pic.planning.dns import requests as dns_requests
from pic.planning.ownership import markers
from pic.planning.ownership.memory import Memory
from pic.settings.parse import PiholeApi, Settings


def decide_owners_by_register(snapshot: Snapshot, memory: Memory, settings: Settings) -> Snapshot:
    """Return a snapshot in which the register decides whose the DNS records are.

    Where there is a register, or the state was read, a record without a marker, or with the one of
    earlier versions, is ours if one of them has it. So is one with a shared stack id.
    """
    if not snapshot.records:
        return snapshot
    if settings.pihole_api is PiholeApi.DNS_LOCAL:
        return replace(snapshot, records=decide_unmarked_by_memory(snapshot, memory, settings))
    snapshot = replace(
        snapshot, records=markers.list_records_with_doubts(snapshot, memory, settings)
    )
    return replace(snapshot, records=decide_legacy_by_memory(snapshot, memory))


def decide_owners_by_state(
    snapshot: Snapshot, state: StackState | None, settings: Settings
) -> Snapshot:
    """Return a snapshot in which the state decides on records that no marker proves, if any.

    The state lists the records that pic registered, also where the register does not know them.
    """
    records = snapshot.records or ()
    if settings.pihole_api is not PiholeApi.DNS_LOCAL:
        if any(live.legacy for live in records):
            return replace(
                snapshot,
                records=decide_legacy_by_hosts(records, state.unmarked_hosts if state else ()),
            )
    elif state is not None:
        marked = decide_unmarked_by_hosts(
            records, {record.host for record in state.records.values()}
        )
        if marked != tuple(records):
            return replace(snapshot, records=marked)
    return snapshot


def decide_legacy_by_memory(snapshot: Snapshot, memory: Memory) -> tuple[LiveRecord, ...]:
    """Return the records of a snapshot, with the legacy ones decided by pic's memory, if any."""
    entries = memory.register.records.values()
    hosts = {entry.host for entry in entries if not entry.gone}
    begun = memory.stored.status is RegisterStatus.READ or snapshot.state is not None
    return decide_legacy_by_hosts(snapshot.records or (), hosts if begun else None)


def decide_unmarked_by_memory(
    snapshot: Snapshot, memory: Memory, settings: Settings
) -> tuple[LiveRecord, ...]:
    """Return the records of an interface that has no markers, decided by pic's memory.

    The register proves a record only with the address that it remembers: an entry may be older than
    a record that another client has made since. Before there is a register or a state, a host that
    pic annotated is unclear, but only with the address that all its Ingresses request. So the
    people of a namespace, who can write the annotation, change nothing with it.
    """
    records = snapshot.records or ()
    hosts = {entry.host for entry in snapshot.state.records} if snapshot.state else set()
    if memory.stored.status is RegisterStatus.READ or snapshot.state is not None:
        entries = {
            (entry.record, entry.ip) for entry in memory.register.records.values() if not entry.gone
        }
        return decide_unmarked_by_hosts(
            [
                replace(record, ours=(make_record_id(record), record.ip) in entries)
                for record in records
            ],
            hosts,
        )
    requests = dns_requests.find_annotated_requests(snapshot, settings)
    return tuple(
        replace(record, ours=True, legacy=True) if requests.agree_on(record) else record
        for record in records
    )


def decide_unmarked_by_hosts(
    records: Iterable[LiveRecord], hosts: Collection[str]
) -> tuple[LiveRecord, ...]:
    """Return records without markers, in which the records of the hosts in the state are ours."""
    return tuple(
        replace(
            record, ours=record.host in hosts or (record.ours and not record.legacy), legacy=False
        )
        for record in records
    )


def decide_legacy_by_hosts(
    records: Sequence[LiveRecord], hosts: Collection[str] | None
) -> tuple[LiveRecord, ...]:
    """Return the records, with the owner decided for each one that has the earlier marker.

    A record that is not ours keeps `legacy`, so that a second call may still claim it.

    Args:
        records: All records in Pi-hole.
        hosts: The hosts whose records the register or the state has; None if neither exists, and
            then nothing is decided.
    """
    if hosts is None:
        return tuple(records)
    # Where this stack has a record with its own marker, it made no other.
    replaced = {record.key for record in records if record.ours and not record.legacy}
    return tuple(
        _with_legacy_ownership(record, ours=record.host in hosts and record.key not in replaced)
        for record in records
    )


def _with_legacy_ownership(record: LiveRecord, *, ours: bool) -> LiveRecord:
    return replace(record, ours=ours, legacy=not ours) if record.legacy else record


def select_own_records(
    state: StackState, records: Sequence[LiveRecord], *, marked: bool = True
) -> list[LiveRecord]:
    """Return our records. Where the marker leaves doubt, or there is none, the state decides."""
    declared = {(record.host, Family.of(record.ip)) for record in state.records.values()}
    return [
        record
        for record in decide_legacy_by_hosts(records, state.unmarked_hosts)
        if (record.ours and not record.doubt)
        or ((record.doubt or not marked) and record.key in declared)
    ]
