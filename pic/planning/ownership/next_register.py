"""Builds the register that a run writes, from the old one and the guard's decisions.

The register has an entry for each host and DNS record, with its owner and its protection. A name
that is gone keeps its entry for a while. It stays reserved for its namespace, and its removal
counts towards the guard's limit.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from operator import attrgetter
from typing import assert_never

from pic.model.decisions import (
    Absent,
    Blocked,
    Closed,
    Exposed,
    GuardDecision,
    HostDecision,
    RecordDecision,
    Unpublished,
    Untouched,
    Waiting,
    get_declared_resource,
)
from pic.model.register import GoneBy, HostEntry, RecordEntry, Register, RegisterStatus
from pic.model.resources import Record, Resource
from pic.planning.ownership import old_members, write_notes
from pic.planning.ownership.buckets import Buckets
from pic.planning.ownership.entry_versions import with_version
from pic.planning.ownership.host_entries import HostEntries
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.live_entries import make_entry_from_live, with_protection_by_others
from pic.planning.ownership.member_ids import MemberIndex
from pic.planning.ownership.memory import Memory
from pic.settings.parse import Settings

_UNREAD_STATUSES = (RegisterStatus.UNSET, RegisterStatus.FORBIDDEN)
_REMOVED_HOST = HostDecision(Absent())
_REMOVED_RECORD = RecordDecision(None)
_get_write_notes = attrgetter(
    "last_move", "reopened", "former_annotations", "dropped_denials", "dropped_login"
)


@dataclass(frozen=True, slots=True, kw_only=True)
class RegisterBuilder:
    """Builds the register that a run writes. `Buckets` and `HostEntries` describe further fields.

    Attributes:
        keeps_hosts: Whether the hosts' entries stay as they are, since Pangolin did not answer.
        keeps_records: Whether the records' entries stay as they are, since Pi-hole did not answer.
        members: The roles and users of the organisation, for their ids.
    """

    memory: Memory
    inventory: Inventory
    settings: Settings
    cluster_id: str
    serials: Mapping[str, int]
    keeps_hosts: bool = False
    keeps_records: bool = False
    keeps_protection: bool = False
    pihole: str = ""
    members: MemberIndex = field(default_factory=MemberIndex)

    def build(
        self, hosts: Mapping[str, HostDecision], records: Mapping[str, RecordDecision]
    ) -> Register | None:
        """Return the register after a run; None if this run may not write one.

        A registered host or record without a decision counts as removed.
        """
        memory = self.memory
        if memory.stored.status in _UNREAD_STATUSES or not memory.ownership.stack:
            return None
        # If Pangolin or Pi-hole did not answer, its entries stay: the stored ones, or the newer
        # copies that are `carried` in Pulumi's state.
        host_entries = {**memory.stored.hosts, **memory.carried.hosts}
        if not self.keeps_hosts:
            host_entries = self._build_host_entries(hosts)
        record_entries = {**memory.stored.records, **memory.carried.records}
        if not self.keeps_records:
            record_entries = self._build_record_entries(records)
        # A printed digest covers its entry. The entry of a taken record shows that the record was
        # once this stack's, so that pic does not take it back.
        needed = {name for name, host in hosts.items() if host.shows_digest}
        needed |= {name for name, dns in records.items() if dns.shows_digest or dns.is_taken}
        buckets = Buckets(
            memory=memory,
            inventory=self.inventory,
            stack_id=self.settings.stack_id,
            cluster_id=self.cluster_id,
            serials=self.serials,
            pihole=self.pihole,
            needed=needed,
        )
        return buckets.divide_entries(host_entries, record_entries)

    def _build_host_entries(self, decisions: Mapping[str, HostDecision]) -> dict[str, HostEntry]:
        maker = HostEntries(
            memory=self.memory,
            inventory=self.inventory,
            is_direct=self.settings.capabilities.direct,
            keeps_protection=self.keeps_protection,
        )
        entries = {}
        for host in dict.fromkeys((*decisions, *self.memory.register.hosts)):
            decision = decisions.get(host, _REMOVED_HOST)
            old = self._find_old_entry(host, decision)
            if entry := self._build_host_entry(decision, old, maker):
                entries[host] = self._without_needless_change(_with_marks(entry, decision), old)
        return entries

    def _build_host_entry(
        self, decision: HostDecision, old: HostEntry | None, maker: HostEntries
    ) -> HostEntry | None:
        """Return the entry that follows from the fate of a host; None if it needs none."""
        match fate := decision.fate:
            case Exposed() | Waiting():
                new = self._with_members(maker.make_entry(fate.resource, decision), fate.resource)
            case Blocked() | Unpublished():
                new = self._with_members(maker.make_withheld_entry(fate, decision), fate.resource)
            case Closed():
                new = fate.entry
            case Absent():
                return old and self._mark_gone(old, fate.gone_by)
            case Untouched():
                return old
            case _:
                assert_never(fate)
        before = self._keep_if_unexpired(old)
        is_only_held = decision.shows_digest and not decision.uses_digest
        if before is None and is_only_held and not self.inventory.get_own_objects(new.host):
            # The host comes back after its reservation has ended. Its digest covers the last entry.
            before = self.memory.find_last_entry(new.host)
        return with_version(new, before, decision, self.memory.now)

    def _find_old_entry(self, host: str, decision: HostDecision) -> HostEntry | None:
        """Return a host's entry before the run, completed by a resource that the run deletes."""
        old = self.memory.register.hosts.get(host)
        lives = self.inventory.get_own_objects(host)
        if not lives or get_declared_resource(decision.fate):
            return old
        if decision.shows_digest and self._keep_if_unexpired(old) is None:
            # The host is between two namespaces, because its move is held. Without an entry to
            # reserve it, the new namespace would get it in the next run.
            old = make_entry_from_live(lives[-1])
        elif old is None and decision.removed_access and lives[0].namespace:
            old = make_entry_from_live(lives[0])  # The register was lost.
        if old and decision.removed_access:
            return with_protection_by_others(old, decision.removed_access)
        return old

    def _with_members(self, entry: HostEntry, resource: Resource) -> HostEntry:
        """Return an entry with the ids of its members, and with the note on its old members."""
        old = self.memory.register.hosts.get(entry.host)
        entry = self.members.with_ids(entry, old)
        inventory = self.inventory
        lives = inventory.get_own_objects(entry.host) or inventory.get_earlier_objects(entry.host)
        note = old_members.update_note(entry, old, lives, resource.spec.access)
        return replace(entry, old_members=note) if note else entry

    def _without_needless_change(self, new: HostEntry, old: HostEntry | None) -> HostEntry:
        """Return the new entry, or the old one if the new only clears the notes on the last write.

        These notes, such as `last_move` and `dropped_denials`, help pic to recover if its last
        write to Pangolin has failed. They matter only until that write is finished, and clearing
        them is not worth a deployment.
        """
        if old is None:
            return new
        if old.rules_while_open is not None:
            # This note says that the last write was to give a public host its first protection. It
            # may stay only while that protection is in force. Otherwise pic would take a later,
            # failed repair for that first write, and believe that the host was never protected.
            lives = self.inventory.get_own_objects(old.host)
            is_protected = bool(lives) and not write_notes.is_seen_unprotected(lives[0])
            if not (is_protected and self.memory.is_confirmed(old.host)):
                return new
        elif not any(_get_write_notes(old)):
            return new
        # An entry of an earlier release gains its annotations, and otherwise stays as stored.
        old = replace(old, annotations=old.annotations or new.annotations)
        cleared = replace(
            old,
            last_move=None,
            reopened=False,
            former_annotations={},
            dropped_denials=(),
            dropped_login=False,
            rules_while_open=None,
        )
        return old if new == cleared else new

    def _build_record_entries(
        self, decisions: Mapping[str, RecordDecision]
    ) -> dict[str, RecordEntry]:
        registered = self.memory.register.records
        entries = {}
        for name in dict.fromkeys((*decisions, *registered)):
            decision = decisions.get(name, _REMOVED_RECORD)
            entry = old = registered.get(name)
            if decision.record and not decision.is_untouched:
                new = _make_record_entry(name, decision.record, old)
                entry = with_version(new, self._keep_if_unexpired(old), decision, self.memory.now)
            elif old and not decision.is_untouched:
                entry = self._mark_gone(old, decision.gone_by)
            if entry:
                entries[name] = _with_marks(entry, decision)
        return entries

    def _mark_gone[Entry: (HostEntry, RecordEntry)](self, entry: Entry, gone_by: GoneBy) -> Entry:
        # The serial stays, or the digest that this run prints would be void at once.
        return entry if entry.gone else replace(entry, gone=self.memory.now, gone_by=gone_by)

    def _keep_if_unexpired[Entry: (HostEntry, RecordEntry)](
        self, entry: Entry | None
    ) -> Entry | None:
        """Return an entry, or None if its reservation has ended."""
        return entry if entry and self.memory.is_unexpired(entry) else None


def _with_marks[Entry: (HostEntry, RecordEntry)](entry: Entry, decision: GuardDecision) -> Entry:
    return entry if decision.marks == entry.marks else replace(entry, marks=decision.marks)


def _make_record_entry(name: str, record: Record, old: RecordEntry | None) -> RecordEntry:
    """Return the entry of a declared DNS record, still without a time and a serial."""
    namespace = old.namespace if old else ""
    source = old.source if old else ""
    if record.owners:
        namespace = record.owners[0].namespace
        source = record.owners[0].entry
    # This is the ingress class or the Gateway that the record has its address from.
    proxy = record.proxy
    # After an Ingress changes its class, its status has the old controller's address for a while.
    # Keep the old `proxy` until the address changes. Otherwise the change to the new controller's
    # address would look like a change between the nodes of a single controller.
    if old and old.proxy and old.ip == record.ip and not old.gone:
        proxy = old.proxy
    return RecordEntry(record=name, ip=record.ip, namespace=namespace, source=source, proxy=proxy)
