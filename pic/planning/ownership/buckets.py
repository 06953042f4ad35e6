"""Divides the entries of the register into its ConfigMaps, and drops those that have expired.

Each of the up to 16 ConfigMaps is a bucket, and has a version number of its own, its serial.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from pic.model.register import (
    BUCKETS,
    ORGANISATION,
    AnyEntry,
    Bucket,
    HostEntry,
    RecordEntry,
    Register,
    RegisterStatus,
    choose_bucket,
)
from pic.planning.ownership import bucket_size
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory


@dataclass(frozen=True, slots=True, kw_only=True)
class Buckets:
    """Makes the buckets that a run writes.

    Attributes:
        serials: The serial of each bucket that the last deployment wrote, by its digit.
        pihole: The URL of the Pi-hole that this run has read; empty if it has read none.
        needed: The hosts and records whose entries must not expire in this run.
    """

    memory: Memory
    inventory: Inventory
    stack_id: str
    cluster_id: str
    serials: Mapping[str, int]
    pihole: str
    needed: Collection[str]

    def divide_entries(
        self, hosts: Mapping[str, HostEntry], records: Mapping[str, RecordEntry]
    ) -> Register:
        """Return the register that has the given entries, divided into its buckets.

        A bucket that has to be written gets a new serial and loses its expired entries. Any other
        bucket stays exactly as it is stored, so that it causes no write. Empty buckets are left
        out.
        """
        stored = self.memory.stored
        old_hosts = _group_by_bucket(stored.hosts)
        old_records = _group_by_bucket(stored.records)
        new_hosts = _group_by_bucket(hosts)
        new_records = _group_by_bucket(records)
        kept_hosts: dict[str, HostEntry] = {}
        kept_records: dict[str, RecordEntry] = {}
        buckets: dict[str, Bucket] = {}
        for digit in BUCKETS:
            bucket = stored.buckets.get(digit, Bucket())
            bucket_hosts = new_hosts[digit]
            bucket_records = new_records[digit]
            pihole = bucket.pihole
            if bucket_records and self.pihole:
                pihole = self.pihole
            # This is the bucket with this stack's ids, as new as the state's copy. It also notes
            # the URL of the Pi-hole that has its records.
            current = Bucket(
                stack_id=self.stack_id or bucket.stack_id,
                cluster_id=self.cluster_id,
                serial=max(bucket.serial, self.serials.get(digit, 0)),
                pihole=pihole,
                acceptances=_select_for_bucket(self.memory.acceptances, digit),
                opt_outs=_select_for_bucket(self.memory.opt_outs, digit),
            )
            is_same = bucket_hosts == old_hosts[digit] and bucket_records == old_records[digit]
            if not is_same or current != stored.buckets.get(digit):
                bucket_records = self._without_expired(bucket_records)
                bucket_hosts = self._select_host_entries(bucket_hosts, bucket_records)
                bucket = replace(current, serial=current.serial + 1)
            if bucket_hosts or bucket_records or bucket.acceptances or bucket.opt_outs:
                kept_hosts.update(bucket_hosts)
                kept_records.update(bucket_records)
                buckets[digit] = bucket
        return Register(
            RegisterStatus.READ, hosts=kept_hosts, records=kept_records, buckets=buckets
        )

    def _select_host_entries(
        self, hosts: Mapping[str, HostEntry], records: Mapping[str, RecordEntry]
    ) -> dict[str, HostEntry]:
        """Return the unexpired entries of a bucket, and the remembered protections that fit."""
        needed = self._without_expired(hosts)
        expired = (entry for host, entry in hosts.items() if host not in needed)
        memories = bucket_size.select_fitting_memories(
            [*needed.values(), *records.values()],
            list(filter(self.memory.remembers_protection, expired)),
        )
        return needed | {entry.host: entry for entry in memories}

    def _without_expired[Entry: (HostEntry, RecordEntry)](
        self, entries: Mapping[str, Entry]
    ) -> dict[str, Entry]:
        """Return the entries that must stay: present, needed, lately removed or approved."""
        memory = self.memory
        return {
            name: entry
            for name, entry in entries.items()
            if not entry.gone
            or name in self.needed
            or memory.is_recent(entry.gone)
            or memory.remembers_approvals(entry)
            or self._is_served_by_others(entry)
        }

    def _is_served_by_others(self, entry: AnyEntry) -> bool:
        """Say whether a former host is online through a resource that belongs to no stack of pic.

        Its entry stays, because reports need to name the namespace that owned the host.
        """
        other = self.inventory.find_blocking_object(entry.host, None)
        return isinstance(entry, HostEntry) and other is not None and other.is_foreign


def _select_for_bucket[Value](by_name: Mapping[str, Value], digit: str) -> dict[str, Value]:
    return {name: value for name, value in by_name.items() if choose_bucket(name) == digit}


def _group_by_bucket[Entry: (HostEntry, RecordEntry)](
    entries: Mapping[str, Entry],
) -> dict[str, dict[str, Entry]]:
    """Return entries grouped by the digit of their bucket."""
    buckets: dict[str, dict[str, Entry]] = {digit: {} for digit in BUCKETS}
    for name, entry in entries.items():
        buckets[choose_bucket(entry.host)][name] = entry
    return buckets


def list_changed_buckets(planned: Register | None, stored: Register) -> tuple[str, ...]:
    """Return the digits of the buckets that a run has to write or delete.

    One more ConfigMap has what pic remembers of Pangolin's organisation, `Register.known`. If that
    changes, the result ends with its name, `ORGANISATION`.
    """
    if planned is None:
        return ()
    changed = [
        digit for digit in BUCKETS if planned.buckets.get(digit) != stored.buckets.get(digit)
    ]
    if planned.known != stored.known:
        changed.append(ORGANISATION)
    return tuple(changed)
