"""Defines `Memory`: the register, completed from Pulumi's state where a run has read that.

The people of a namespace can write its live objects. So as soon as there is a register, an object
is this stack's ("ours") only if the register or the state has it. Before the first register, the
labels of an object decide (docs/safety.md).

pic writes the register before the hosts, so an entry is a fact only once its write is confirmed.
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from enum import StrEnum

from pic.model import names
from pic.model.access import NO_ACCESS, Access
from pic.model.ingress import Key
from pic.model.plan import LiveResource, Snapshot
from pic.model.policy import OPEN
from pic.model.published import Known
from pic.model.register import (
    AWAITED,
    INFERRED,
    AnyEntry,
    GoneBy,
    HostEntry,
    RecordEntry,
    Register,
    RegisterStatus,
    choose_bucket,
    format_time,
    has_expired,
    parse_time,
)
from pic.model.widening import find_widenings, find_widenings_to_approve, restrict_policy
from pic.model.writes import NO_WRITES, Writes, parse_access_to_clear
from pic.planning.ownership.limits import Limits
from pic.planning.ownership.other_stacks import (
    Entry,
    OtherStackEntry,
    OtherStacks,
    find_other_stacks,
    has_lost_conflict,
)
from pic.settings.kinds import choose_register_namespace
from pic.settings.parse import Settings

# How long pic remembers the protection of a host that is gone.
_PROTECTION_REMEMBERED_FOR = timedelta(days=30)


# The stack label and the stack id decide. An object that lost its labels may still be ours while
# pic is among its field managers, which the API server records in `metadata.managedFields`. Anyone
# who may write objects can write both, so `Memory` also asks the register.


class OwnerKind(StrEnum):
    """Who owns a live object.

    OURS: This stack.

    STRIPPED: This stack, but the object has lost its labels.

    EARLIER: The stack in `pic:adoptFrom`, or the host is named in `pic:takeOver`. This stack takes
    the object over if a source asks for it, and otherwise leaves it alone.

    OTHER_STACK: Another stack of pic.

    PREDECESSOR: The Go controller, whose labels pic uses too.

    STRANGER: Unknown. The object has this stack's labels, but pic did not make it.

    FOREIGN: Another client.
    """

    OURS = "ours"
    STRIPPED = "stripped"
    EARLIER = "earlier stack"
    OTHER_STACK = "other stack"
    PREDECESSOR = "predecessor"
    STRANGER = "stranger"
    FOREIGN = "foreign"


# An object of these kinds is ours, with or without its labels.
OWN_KINDS = frozenset({OwnerKind.OURS, OwnerKind.STRIPPED})
# An object of these kinds is ours, or becomes ours.
USABLE = OWN_KINDS | {OwnerKind.EARLIER}


@dataclass(frozen=True, slots=True)
class Ownership:
    """The rule that decides who owns an object.

    Attributes:
        stack: The value of our stack label; if it is empty, the objects of all stacks are ours.
        adopt: Whether objects of the predecessor may be taken over.
        earlier: The stack label of the objects to take over; empty if no stack is taken over.
        stack_id: The id of our stack; empty if it has none.
    """

    stack: str
    adopt: bool = False
    earlier: str = ""
    stack_id: str = ""

    def classify_by_labels(self, live: LiveResource) -> OwnerKind:
        """Return who owns an object by its labels alone. `Memory` asks the register too."""
        # `offered` means that `pic:takeOver` names the host. pic then treats the object like one of
        # the earlier stack, which `pic:adoptFrom` names.
        if live.offered:
            return OwnerKind.EARLIER
        # The label comes before the field manager, since pic is the manager in every stack.
        label = live.labels.get(names.STACK_LABEL)
        if label is not None:
            return self._classify_stack_label(label, live.labels.get(names.STACK_ID_LABEL, ""))
        # Fields that pic wrote, but no stack label, mean that someone has removed the labels.
        return (
            OwnerKind.STRIPPED
            if live.has_fields_of_pic
            else self.classify_without_stack_label(live)
        )

    def classify_without_stack_label(self, live: LiveResource) -> OwnerKind:
        """Return who owns an object that has no stack label, by its other labels alone.

        The labels `SEED_LABELS` show pic's predecessor, the Go controller. Without them, another
        client made the object.
        """
        if all(key in live.labels for key in names.SEED_LABELS):
            return OwnerKind.PREDECESSOR
        return OwnerKind.FOREIGN

    def could_have_made(self, live: LiveResource) -> bool:
        """Say whether an object has the stack id, owner uid and name that pic would give it.

        This is the test for an object that has our stack label, but is missing from the register.
        """
        # A Gateway is in the labels and in the name, but never among the ownerReferences.
        is_of_gateway = live.labels.get(names.KIND_LABEL) == names.GATEWAY
        owner = live.owners[0] if live.owners and not is_of_gateway else None
        name_label = live.labels.get(names.NAME_LABEL, "")
        # With pic:ownerReferences false, only the labels name the owner.
        uid_label = live.labels.get(names.UID_LABEL, "")
        # An object keeps its name when another source takes its host, and a long name is cut.
        source_in_name = live.name.removeprefix(f"pic-{live.namespace}-").rpartition("-")[0]
        present_source = owner.name if owner else name_label
        sources = source_in_name, present_source
        return (
            live.labels.get(names.STACK_ID_LABEL, "") == self.stack_id
            and bool(uid_label)
            and (owner is None or names.make_label_value(owner.uid) == uid_label)
            and any(
                live.name == names.make_object_name(live.namespace, source, live.host)
                for source in sources
            )
        )

    def _classify_stack_label(self, label: str, stack_id: str) -> OwnerKind:
        """Return who owns an object with some stack label and stack id.

        `self.earlier` is the label of the stack in `pic:adoptFrom`. That may be our own label, to
        take over what this stack made under another id.
        """
        # A run without a stack name takes the objects of all stacks for its own.
        if not self.stack:
            return OwnerKind.OURS
        if self.stack == label:
            # Objects of the first release, before 0.1.0, bear no id. They count as ours.
            has_other_id = stack_id and self.stack_id and stack_id != self.stack_id
            if has_other_id and label != self.earlier:
                return OwnerKind.OTHER_STACK
            return OwnerKind.OURS
        # Without pic:adoptFrom, `earlier` is empty. An empty label must not match it.
        return OwnerKind.EARLIER if label and label == self.earlier else OwnerKind.OTHER_STACK


NO_REGISTER = Register()


@dataclass(frozen=True, slots=True)
class FollowUp:
    """The changes that the guard would hold if a user approved the move of a host.

    When a namespace asks for the host of another, pic's notice offers a digest for that move.

    Attributes:
        reasons: The reason of each change that would be held.
        digests: The digests to approve together with the move; empty if it can be deployed alone.
    """

    reasons: tuple[str, ...] = ()
    digests: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Memory:
    """The register entries of this stack's hosts and DNS records, and of the other stacks.

    Attributes:
        register: The register, completed from the state and from the stack in `pic:adoptFrom`.
        stored: The register as it is in the cluster.
        strict: Whether only remembered objects are ours. That is so once a register has begun.
        hosts: The host of each object that pic remembers, by the object's namespace and name.
        earlier_keys: Namespace and name of each object of the stack in `pic:adoptFrom`; None if
            that stack has no register.
        now: The time of the API server; empty if it is unknown.
        other_stacks: The other stacks, except that in `pic:adoptFrom`; None if there are none.
        keeps_hashes: Whether entries have a `HostEntry.spec_hash`, as they do with the Integration
            API.
        writes: Which writes to Pangolin have begun, and are not known to be complete.
        carried: The state's copies of the buckets that the register lacks, or has in an older form.
        follow_ups: The changes that would be held after each offered move, by the move's digest.
        new_names: The new name of each host whose rename in the dashboard pic follows.
    """

    ownership: Ownership
    limits: Limits
    register: Register = NO_REGISTER
    stored: Register = NO_REGISTER
    strict: bool = False
    hosts: Mapping[Key, str] = field(default_factory=dict)
    earlier_keys: frozenset[Key] | None = None
    now: str = ""
    other_stacks: OtherStacks | None = None
    keeps_hashes: bool = False
    writes: Writes = NO_WRITES
    carried: Register = NO_REGISTER
    follow_ups: Mapping[str, FollowUp] = field(default_factory=dict)
    new_names: Mapping[str, str] = field(default_factory=dict)

    def follow_renames(self, new_names: Mapping[str, str]) -> "Memory":
        """Return a memory in which each new name has the history of its old name.

        The old entry is gone, and counts as no removal. It stays the source of that history until
        the resource has its new marker, because a killed run may have written either entry alone.
        """
        if not new_names:
            return self
        entries = dict(self.register.hosts)
        host_by_object = dict(self.hosts)
        unconfirmed = dict(self.writes.unconfirmed)
        for old_name, new_name in new_names.items():
            if old := self.register.hosts.get(old_name):
                entries[new_name] = _make_renamed_entry(old, new_name)
                entries[old_name] = replace(old, gone=old.gone or self.now, gone_by=GoneBy.RENAMED)
                host_by_object[entries[new_name].key] = new_name
            if old_name in unconfirmed:
                to_clear = unconfirmed.get(new_name, NO_ACCESS)
                unconfirmed[new_name] = to_clear.with_defaults(unconfirmed[old_name])
        return replace(
            self,
            register=replace(self.register, hosts=entries),
            hosts=host_by_object,
            writes=replace(self.writes, unconfirmed=unconfirmed),
            new_names=new_names,
        )

    def is_confirmed(self, host: str) -> bool:
        """Say whether a host's last write is known to be complete, so that its entry is a fact."""
        # `is_all` says that too many writes were unconfirmed to name their hosts.
        is_in_write_record = self.writes.is_all or host in self.writes.unconfirmed
        # If pic could not store the record of writes, the entry itself has the mark.
        return not is_in_write_record and self._find_access_to_clear_in_entry(host) is None

    def is_inferred(self, name: str) -> bool:
        """Say whether only its marker in the target shows that a host or record is ours.

        That happens after the loss of register and state. A stack without a register always goes by
        the marker, so there the result is False.
        """
        if self.stored.status is RegisterStatus.UNSET:
            return False
        if host_entry := self.register.hosts.get(name):
            # `held` is a tuple of flags here. `INFERRED` says that an earlier run guessed the owner
            # from the marker.
            return INFERRED in host_entry.held or not host_entry.namespace
        record_entry = self.register.records.get(name)
        return record_entry is None or INFERRED in record_entry.held

    def is_awaited(self, name: str) -> bool:
        """Say whether the source of a host or record may still arrive, as in a rebuilt cluster.

        That is so unless an entry that was stored in this cluster knows it. Either pic knows it
        only by its marker, or `assemble_memory` has put `AWAITED` among its entry's flags, `held`.
        """
        entry = self.register.hosts.get(name) or self.register.records.get(name)
        return self.is_inferred(name) or (entry is not None and AWAITED in entry.held)

    @property
    def has_new_id(self) -> bool:
        """Whether `pic:adoptFrom` names this stack, to keep the hosts of its former id."""
        return bool(self.ownership.earlier) and self.ownership.earlier == self.ownership.stack

    def find_access_to_clear(self, host: str) -> Access:
        """Return the parts of a host's access that an unconfirmed write was to remove.

        Each such part has an empty value, and all other parts are None. The record of writes names
        them, or the host's entry if pic could not store that record.
        """
        by_writes = self.writes.unconfirmed.get(host, NO_ACCESS)
        by_entry = self._find_access_to_clear_in_entry(host)
        return by_writes.with_defaults(by_entry) if by_entry else by_writes

    def _find_access_to_clear_in_entry(self, host: str) -> Access | None:
        """Return the access that a host's entry says is still to be removed, or None.

        If pic cannot store the record of writes, it notes an unconfirmed write in the entry's
        `spec_hash` instead. None means that the entry has no such note.
        """
        entry = self.register.hosts.get(host)
        return parse_access_to_clear(entry.spec_hash) if entry else None

    @property
    def other_stack_id(self) -> str:
        """The id in the register, if a stack with another id wrote it; else empty.

        An id does not count as foreign while `pic:adoptFrom` names this stack (`has_new_id`).
        """
        if self.has_new_id:
            return ""
        ids = {bucket.stack_id for bucket in self.stored.buckets.values()}
        return min(ids - {"", self.ownership.stack_id}, default="")

    def find_entry(self, host: str) -> HostEntry | None:
        """Return the entry of a host that exists or is still reserved; else None.

        That is the entry of another stack, if that stack had the host last.
        """
        own = self.register.hosts.get(host)
        if own and not own.gone:
            return own
        if other := self.find_inherited_entry(host):
            # The tunnel, the hash and the move describe what the other stack has deployed.
            return replace(other.entry, tunnel="", spec_hash="", moved_from="")
        return own if own and self.is_unexpired(own) else None

    def find_last_entry(self, host: str) -> HostEntry | None:
        """Return a host's entry, even an expired one if the host was protected; else None.

        With it, the guard notices a host that comes back without its protection. Of several expired
        entries, in any stack, the latest counts. An entry that lost a conflict never does.
        """
        if entry := self.find_entry(host):
            return entry
        of_other_stacks = self.other_stacks.list_host_entries(host) if self.other_stacks else ()
        entries = (self.register.hosts.get(host), *(other.entry for other in of_other_stacks))
        protected = (
            candidate
            for candidate in entries
            if candidate
            and not has_lost_conflict(candidate)
            and self.remembers_protection(candidate)
        )
        return max(protected, key=_rank_by_recency, default=None)

    def remembers_protection(self, entry: AnyEntry) -> bool:
        """Say whether an entry has a protection that pic still remembers after the removal.

        pic remembers it for 30 days, but not for DNS records or preview environments.
        """
        return (
            isinstance(entry, HostEntry)
            and not has_expired(entry.gone, self.now, _PROTECTION_REMEMBERED_FOR)
            # A second name waits for the login of a host that may still be live.
            and (bool(entry.second_name_of) or not self.limits.is_of_preview(entry))
            # The host was protected if making it public (`OPEN`) would be a widening, or if its
            # proxy had a filter that the guard would miss.
            and bool(
                entry.requires_login
                or find_widenings(entry.policy, OPEN)
                or (entry.proxy and entry.proxy.protects)
            )
        )

    def remembers_approvals(self, entry: AnyEntry) -> bool:
        """Say whether pic still remembers an entry's approvals: until 30 days after a removal.

        These are in `shared`: what a user has approved at the ingress controller or Gateway that
        the host leads to, such as a route of another namespace.
        """
        has_approvals = isinstance(entry, HostEntry) and bool(entry.shared)
        return has_approvals and not has_expired(entry.gone, self.now, _PROTECTION_REMEMBERED_FOR)

    def find_inherited_entry(self, host: str) -> OtherStackEntry[HostEntry] | None:
        """Return the entry of another stack that has a host now or had it last; else None."""
        if self.other_stacks is None:
            return None
        return self._find_last_other_owner(
            self.register.hosts.get(host), self.list_other_stack_entries(host)
        )

    def _find_last_other_owner(
        self, own: Entry | None, others: Iterable[OtherStackEntry[Entry]]
    ) -> OtherStackEntry[Entry] | None:
        """Return the entry of the other stack that has a host or record, or had it last.

        The result is None if that is this stack, whose entry is `own`, or if no other entry counts.
        Entries whose reservation has ended do not count, nor do those that lost a conflict.
        """
        if own and not own.gone:
            return None
        owners = (
            other
            for other in others
            if self.is_unexpired(other.entry) and not has_lost_conflict(other.entry)
        )
        last = max(owners, key=lambda other: _rank_by_recency(other.entry), default=None)
        if (
            last
            and own
            and self.is_unexpired(own)
            and _rank_by_recency(own) >= _rank_by_recency(last.entry)
        ):
            return None
        return last

    def list_other_stack_entries(self, host: str) -> list[OtherStackEntry[HostEntry]]:
        """Return the other stacks' entries of a host, the oldest first.

        An entry counts until it expires, and also after that if it lost a conflict. A stale copy of
        this stack's own entry does not count.
        """
        if self.other_stacks is None:
            return []
        found = [
            other
            for other in self.other_stacks.list_host_entries(host)
            if self.is_unexpired(other.entry) or has_lost_conflict(other.entry)
        ]
        own = self.register.hosts.get(host)
        if not own or not self.is_unexpired(own):
            return found
        # After `pic:adoptFrom`, the old stack still has copies of the entries. A copy is dropped
        # only if this stack would see the old stack's resource, in case that exists.
        would_see = self.other_stacks.can_see_resource
        return [
            other for other in found if not (would_see(other) and _is_stale_copy(own, other.entry))
        ]

    def copy_for_next_register(self, kept: Iterable[str], lost: Iterable[str]) -> "Memory":
        """Return a copy of this memory, prepared as the start of the next register.

        Args:
            kept: The hosts of the plan. If another stack had such a host last, its entry is copied.
                The digest of a held change depends on that entry's time and serial.
            lost: The hosts that are removed because another stack had them first.
        """
        if self.other_stacks is None:
            return self
        hosts = dict(self.register.hosts)
        for host in kept:
            if self.find_inherited_entry(host) and (entry := self.find_entry(host)):
                hosts[host] = entry
        for host in lost:
            # A move from its own namespace is how the register notes a lost conflict.
            hosts[host] = replace(hosts[host], moved_from=hosts[host].namespace)
        return replace(self, register=replace(self.register, hosts=hosts))

    def is_unexpired(self, entry: AnyEntry) -> bool:
        """Say whether the host or record of an entry exists, or is still reserved."""
        return not has_expired(entry.gone, self.now, self.limits.move_after)

    def is_recent(self, gone: str) -> bool:
        """Say whether a time of removal is so recent that registers still keep the entry.

        They keep it while the name is reserved (`pic:moveAfter`), and while the removal counts
        towards the limit (`pic:removalWindow`). An empty `gone` means no removal, and gives False.
        """
        age = max(self.limits.move_after, self.limits.settings.removal_window)
        return bool(gone) and not has_expired(gone, self.now, age)

    def find_former_stack_name(self, live: LiveResource) -> str:
        """Return the name that this stack may have had when it made a foreign object; else empty.

        A renamed stack keeps its id. So the name is that of a stack with our id, found on the
        object's labels or in a register that has the host.
        """
        ours = self.ownership
        label = (
            self.other_stacks.find_label_by_id(ours.stack_id, live.host)
            if self.other_stacks
            else ""
        )
        if ours.stack_id and live.labels.get(names.STACK_ID_LABEL) == ours.stack_id:
            label = live.labels.get(names.STACK_LABEL, "")
        # After a rename, the new stack's register is empty. So a stack that has the host in its
        # register is not the renamed one.
        if label == ours.stack or live.host in self.stored.hosts:
            return ""
        # A stack label is `<project>.<stack>`.
        return label.partition(".")[2]

    def find_record_entry(self, record: str) -> RecordEntry | None:
        """Return this stack's entry of a DNS record that exists or is still reserved; else None."""
        entry = self.register.records.get(record)
        return entry if entry and self.is_unexpired(entry) else None

    def list_other_stack_records(self, record: str) -> list[OtherStackEntry[RecordEntry]]:
        """Return the entries that other stacks have for a DNS record, the oldest first."""
        return self.other_stacks.list_record_entries(record) if self.other_stacks else []

    def find_inherited_record(self, record: str) -> OtherStackEntry[RecordEntry] | None:
        """Return the entry of another stack that had a record last and removed it; else None."""
        last = self._find_last_other_owner(
            self.register.records.get(record), self.list_other_stack_records(record)
        )
        # While the other stack has the record, pic:piholeTakeOver decides, and not the guard.
        return last if last and last.entry.gone else None

    def find_last_record_entry(self, record: str) -> RecordEntry | None:
        """Return the entry of a DNS record, or that of another stack that removed it last.

        The result is None if no such entry exists or is still reserved.
        """
        other = self.find_inherited_record(record)
        return other.entry if other else self.find_record_entry(record)

    def with_registered_host(self, live: LiveResource) -> LiveResource:
        """Return a live object with its host reset to the one that pic made it for.

        A tenant can edit the host of an object in its namespace. If pic believed the edit, the
        tenant would seem to own another namespace's host.
        """
        made_for = self.hosts.get(live.key, live.host)
        return live if made_for == live.host else replace(live, host=made_for)

    def classify_owner(self, live: LiveResource) -> OwnerKind:
        """Return who owns a live object, by its labels and by the register.

        Tenants can write labels, so the register has to confirm them. An object with unconfirmed
        labels gets the kind `STRANGER`. `EARLIER` means the stack in `pic:adoptFrom`, and
        `STRIPPED` means that pic wrote the object and someone removed its labels.
        """
        kind = self.ownership.classify_by_labels(live)
        # An observed resource was read from Pangolin. No tenant writes there, so its marker is
        # proof enough.
        if live.is_observed:
            return kind
        if kind is OwnerKind.EARLIER and self.earlier_keys is not None:
            return kind if live.key in self.earlier_keys else OwnerKind.STRANGER
        if kind is OwnerKind.STRIPPED:
            # The name of the field manager is the same in every stack, and anyone may use it.
            return (
                kind
                if live.key in self.hosts
                else self.ownership.classify_without_stack_label(live)
            )
        # `strict` is false until a register has begun. `hosts` has the objects that pic remembers.
        if kind is not OwnerKind.OURS or not self.strict or live.key in self.hosts:
            return kind
        # The object has our labels, but pic does not remember it. If its host has no entry, it must
        # look like pic's work. Otherwise it must be the object that a move has replaced.
        entry = self.find_entry(live.host)
        if entry is None:
            is_ours = self.ownership.could_have_made(live)
        else:
            is_ours = bool(live.uid) and live.uid == entry.former_uid
        return OwnerKind.OURS if is_ours else OwnerKind.STRANGER


def _make_renamed_entry(old: HostEntry, host: str) -> HostEntry:
    """Return the entry of a renamed resource, with the owners and the access of its old name.

    The fields are listed one by one, because a new name must inherit nothing that approves a later
    change. Its time begins with its first deployment.
    """
    return HostEntry(
        host=host,
        namespace=old.namespace,
        name=names.make_object_name(old.namespace, old.source.partition("/")[2], host),
        source=old.source,
        tunnel=old.tunnel,
        sso=old.sso,
        block_access=old.block_access,
        serial=old.serial,
        gone_by=GoneBy.OWNER if old.closed else None,
        spec_hash=old.spec_hash,
        access=old.access,
        tenants=old.tenants,
        role_ids=old.role_ids,
        former_members=old.former_members,
        unmanaged=old.unmanaged,
        withheld=old.withheld,
        shared=old.shared,
        gateways=old.gateways,
        last_move=old.last_move,
        held=old.held,
        proxy=old.proxy,
        login_by_default=old.login_by_default,
        closed=old.closed,
        reopened=old.reopened,
        requires_login=old.requires_login,
    )


def _rank_by_recency(entry: AnyEntry) -> tuple[bool, bool, datetime, bool, bool]:
    """Return a sort key that is highest for the entry of the stack that had a name last.

    In this order, it prefers an entry that is not gone, one that lost no conflict, the later
    removal, a host with a login, and a host with a block.
    """
    order = not entry.gone, not has_lost_conflict(entry), parse_time(entry.gone)
    if isinstance(entry, RecordEntry):
        return *order, False, False
    return *order, entry.policy.has_login, entry.block_access


def _is_stale_copy(own: HostEntry, other: HostEntry) -> bool:
    """Say whether `other` is a stale copy of `own`, left in the stack of `pic:adoptFrom`.

    A copy has the same object and start time. It is stale if this stack has removed the host, and
    `own` is the newer of the two entries.
    """
    is_newer = own.serial > other.serial or (own.serial == other.serial and not other.gone)
    return bool(own.gone) and is_newer and (own.key, own.since) == (other.key, other.since)


def assemble_memory(snapshot: Snapshot, ownership: Ownership, settings: Settings) -> Memory:
    """Return the `Memory` of a run, from the registers and the state in its snapshot."""
    registers = snapshot.registers
    register = _with_awaited_entries(
        _find_stored_register(registers, ownership.stack, settings), snapshot
    )
    carried = (
        _with_awaited_entries(snapshot.state.carried, snapshot) if snapshot.state else NO_REGISTER
    )
    adopted = (registers or {}).get(ownership.earlier)
    if adopted:
        adopted = _with_awaited_entries(adopted, snapshot)
    # The state fills the gaps of the register. The live hosts show which entries wrongly say
    # "private".
    with_state = _with_state(register, carried, snapshot, ownership)
    complete = _with_public_hosts_corrected(with_state, snapshot, ownership)
    complete = _drop_undone_logins(complete, snapshot, ownership)
    # Once there has been a register, labels alone no longer prove that an object is ours.
    strict = register.status is RegisterStatus.READ or _bears_our_id(snapshot.live, ownership)
    # Register and state can disagree on the host of an object, for example if the register is from
    # an old backup. The state comes last, so it wins.
    deployed = snapshot.state.hosts if snapshot.state else ()
    host_by_object = {entry.key: entry.host for entry in (*complete.hosts.values(), *deployed)}
    if adopted:
        # The stack in `pic:adoptFrom` supplies the entries that this stack lacks.
        complete = replace(
            complete,
            hosts={**adopted.hosts, **complete.hosts},
            records={**adopted.records, **complete.records},
        )
    memory = Memory(
        ownership=ownership,
        limits=Limits(settings),
        register=_with_role_names(_with_former_members(complete, snapshot), snapshot),
        stored=register,
        strict=strict and bool(ownership.stack),
        hosts=host_by_object,
        earlier_keys=frozenset(entry.key for entry in adopted.hosts.values()) if adopted else None,
        now=format_time(parse_time(snapshot.now)) if snapshot.now else "",
        other_stacks=find_other_stacks(snapshot, (ownership.stack, ownership.earlier), settings),
        # Pangolin's list lacks details, so entries keep a hash of what was deployed.
        keeps_hashes=snapshot.schema.partial_list,
        # These are the state's copies of the buckets that the register lacks or has in older form.
        carried=carried,
        writes=snapshot.writes.get(ownership.stack, NO_WRITES).with_failed(
            snapshot.failures.get(ownership.stack, ())
        ),
    )
    return memory.follow_renames(
        {live.former_host: live.host for live in snapshot.live if live.former_host}
    )


def matches_settings(known: Known | None, settings: Settings) -> bool:
    """Say whether a register is for the configured Pangolin, organisation and stack id.

    `known` is what that register remembers of Pangolin's organisation, if anything.
    """
    place = settings.pangolin_url, settings.pangolin_org, settings.stack_id
    return known is not None and (known.url, known.org, known.stack_id) == place


def _find_stored_register(
    registers: Mapping[str, Register] | None, stack: str, settings: Settings
) -> Register:
    """Return the register of a stack, or an empty one whose status says why there is none.

    `registers` is None if the run has read none, because no setting names their namespace or
    because pic may not list them.
    """
    if registers is not None:
        return registers.get(stack, Register(RegisterStatus.ABSENT))
    configured = bool(choose_register_namespace(settings))
    return Register(RegisterStatus.FORBIDDEN if configured else RegisterStatus.UNSET)


def _with_awaited_entries(register: Register, snapshot: Snapshot) -> Register:
    """Return a register in which each entry that was stored in another cluster is `AWAITED`.

    It may come from a backup of the namespace, or from the state. A source that is absent in this
    cluster was then not deleted, and may still arrive.
    """
    restored_buckets = {
        digit
        for digit in register.buckets
        if register.is_from_elsewhere(digit, snapshot.cluster_id)
    }
    if not restored_buckets:
        return register

    def with_awaited_flags(entries: Mapping[str, Entry]) -> dict[str, Entry]:
        """Return the entries, with `AWAITED` on each entry in a bucket from another cluster."""
        return {
            name: _with_awaited_flag(entry)
            if choose_bucket(entry.host) in restored_buckets
            else entry
            for name, entry in entries.items()
        }

    return replace(
        register,
        hosts=with_awaited_flags(register.hosts),
        records=with_awaited_flags(register.records),
    )


def _with_awaited_flag(entry: Entry) -> Entry:
    """Return an entry with the flag `AWAITED`, which says that its source may still arrive.

    The field `held` has an entry's flags. An entry with `INFERRED`, which pic knows only by its
    marker, counts as awaited already.
    """
    if INFERRED in entry.held:
        return entry
    return replace(entry, held=tuple(sorted({*entry.held, AWAITED})))


def _find_records_stored_here(snapshot: Snapshot, stack_id: str) -> set[str]:
    """Return the DNS records that a stack has stored in this cluster, under any of its names.

    After `pulumi stack rename`, the register still has the old name. The id of the stack stays.
    """
    known = set()
    for stored in (snapshot.registers or {}).values():
        for name, entry in _with_awaited_entries(stored, snapshot).records.items():
            bucket = stored.buckets.get(choose_bucket(entry.host))
            is_own = bucket is not None and bucket.stack_id == stack_id
            has_seen_source = AWAITED not in entry.held and INFERRED not in entry.held
            if is_own and not entry.gone and has_seen_source:
                known.add(name)
    return known


def _with_state(
    register: Register, carried: Register, snapshot: Snapshot, ownership: Ownership
) -> Register:
    """Return a register with the hosts, records and protections that Pulumi's state adds.

    If both have a host, the result has the protection of both.
    """
    state = snapshot.state
    if state is None:
        return register
    # `carried` has the state's copies of the buckets that are missing or older in the register.
    hosts = {**register.hosts, **carried.hosts}
    buckets = {**register.buckets, **carried.buckets}
    # The state may have a host or record without an entry, as after a refresh. Nothing then says in
    # which cluster its source was, so it is marked as awaited. That is not done for a stack that
    # has never had a register, or cannot read it, since such a stack has only the state to go by.
    # With the Integration API (`partial_list`), every stack has had a register.
    had_register = bool(state.serials) or snapshot.schema.partial_list
    is_lost = register.status is RegisterStatus.ABSENT and had_register
    has_register = register.status is RegisterStatus.READ or is_lost
    outdated = {
        digit for digit, bucket in buckets.items() if bucket.serial < state.serials.get(digit, 0)
    }
    for deployed in state.hosts:
        registered = hosts.get(deployed.host)
        if registered is None:
            registered = _with_awaited_flag(deployed) if has_register else deployed
        if registered.is_blocked_by_guard:
            # pic has blocked this host only for now. The state has that block and any edit from
            # the dashboard, and neither belongs in the entry.
            continue
        # The entry may be older than the last deployment: its bucket is stale, or pic may not read
        # the register. A run without that permission updates no entries.
        is_stale = (
            choose_bucket(deployed.host) in outdated or register.status is RegisterStatus.FORBIDDEN
        )
        if is_stale and registered.key == deployed.key:
            hosts[deployed.host] = _with_later_restrictions(registered, deployed)
        else:
            hosts[deployed.host] = replace(
                registered,
                sso=registered.sso or deployed.sso,
                block_access=registered.block_access
                or (deployed.block_access and not registered.reopened),
                access=registered.access.with_defaults(deployed.access),
            )
    records = {**register.records, **carried.records}
    only_in_state = [entry for entry in state.records if entry.record not in records]
    known_here = _find_records_stored_here(snapshot, ownership.stack_id) if only_in_state else set()
    for record in only_in_state:
        is_awaited = has_register and record.record not in known_here
        records[record.record] = _with_awaited_flag(record) if is_awaited else record
    return replace(register, hosts=hosts, records=records)


def _with_public_hosts_corrected(
    register: Register, snapshot: Snapshot, ownership: Ownership
) -> Register:
    """Return a register with the live access for each host that failed to become private.

    pic writes the register before the host. So after a failure, an entry says "private" while the
    host is still on the internet. Nothing is corrected if Pangolin's private resources were not
    read.
    """
    to_correct = {host for host, entry in register.hosts.items() if entry.access.private}
    if not to_correct or snapshot.published is None or snapshot.published.private_unread:
        return register
    lives = [live for live in snapshot.live if live.host in to_correct]
    # These were planned as private. Those that have become private need no correction.
    to_correct -= {live.host for live in lives if live.pangolin_id.private}
    hosts = dict(register.hosts)
    for live in lives:
        if (
            live.host in to_correct
            and live.is_observed
            and ownership.classify_by_labels(live) is OwnerKind.OURS
        ):
            sso = bool(live.spec.http.sso)
            access = live.spec.access.in_force
            hosts[live.host] = replace(hosts[live.host], sso=sso, access=access)
    return replace(register, hosts=hosts)


def _drop_undone_logins(register: Register, snapshot: Snapshot, ownership: Ownership) -> Register:
    """Return a register without each SSO that came from the dashboard, and is off there again.

    A hold copies such a login into the entry, from which pic would otherwise restore it.
    """
    corrected = {}
    for live in snapshot.live:
        entry = register.hosts.get(live.host)
        # Under a shared policy, the entry does not tell who has asked for the login.
        if entry is None or not entry.unmanaged.sso or entry.unmanaged.shared:
            continue
        is_off = not (live.spec.http.sso or live.policy.shared or live.read_failure)
        if is_off and live.is_observed and ownership.classify_by_labels(live) is OwnerKind.OURS:
            by_others = replace(entry.unmanaged, sso=False)
            corrected[live.host] = replace(entry, sso=False, unmanaged=by_others)
    return replace(register, hosts={**register.hosts, **corrected}) if corrected else register


def _with_former_members(register: Register, snapshot: Snapshot) -> Register:
    """Return a register that notes each list of roles or users of which a name has vanished.

    The entry of a kept host follows the live names. Without this note, the next run would take a
    role that was renamed in Pangolin for one that was replaced in the annotation.
    """
    members = snapshot.published.members if snapshot.published else None
    if members is None:
        return register
    counts_by_part = {
        "roles": Counter(role.name for role in members.roles),
        "users": Counter(user.email.lower() or user.username for user in members.users),
    }
    hosts = dict(register.hosts)
    for part, counts in counts_by_part.items():
        if part in members.unread:
            continue
        for host, entry in hosts.items():
            deployed = getattr(entry.access, part)
            if deployed and any(counts[name] != 1 for name in deployed):
                former = entry.former_members.with_defaults(Access(**{part: deployed}))
                hosts[host] = replace(entry, former_members=former)
    return replace(register, hosts=hosts)


def _with_role_names(register: Register, snapshot: Snapshot) -> Register:
    """Return a register whose roles have their present names in Pangolin, found by their ids."""
    members = snapshot.published.members if snapshot.published else None
    if members is None:
        return register
    name_by_id = {role.id: role.name for role in members.roles}
    hosts = dict(register.hosts)
    for host, entry in register.hosts.items():
        names_and_ids = zip(entry.access.roles or (), entry.role_ids, strict=False)
        roles = sorted((name_by_id.get(role_id, name), role_id) for name, role_id in names_and_ids)
        # An entry that lacks the id of some role stays as it is.
        if roles and len(roles) == len(entry.access.roles or ()):
            access = replace(entry.access, roles=tuple(name for name, _ in roles))
            role_ids = tuple(role_id for _, role_id in roles)
            hosts[host] = replace(entry, access=access, role_ids=role_ids)
    return replace(register, hosts=hosts)


def _with_later_restrictions(stale: HostEntry, deployed: HostEntry) -> HostEntry:
    """Return a stale entry, updated with each restriction that was deployed after it.

    `stale` is from an outdated register, and `deployed` is from Pulumi's state. A widening in
    `deployed` that needs an approval is not copied.
    """
    policy = deployed.declared
    # Undo the widenings if any of them needs an approval.
    if find_widenings_to_approve(stale.declared, policy):
        policy = restrict_policy(stale.declared, policy)
    access = policy.to_access(stale.access.with_defaults(deployed.access)).in_force
    role_ids = stale.role_ids if access.roles == stale.access.roles else ()
    return replace(
        stale, sso=policy.sso, block_access=policy.blocked, access=access, role_ids=role_ids
    )


def _bears_our_id(live: Iterable[LiveResource], ownership: Ownership) -> bool:
    """Say whether some live object has this stack's label and id.

    Only a run with a register sets the id, so such an object shows that there has been a register.
    """
    return bool(ownership.stack_id) and any(
        resource.labels.get(names.STACK_LABEL) == ownership.stack
        and resource.labels.get(names.STACK_ID_LABEL) == ownership.stack_id
        for resource in live
    )


@dataclass(frozen=True, slots=True)
class PlanRequest:
    """All inputs that a plan depends on.

    Attributes:
        stack: The value of the stack label of new objects, before it is shortened to fit a label:
            `<project>.<stack>`.
        memory: The completed register, which says which live objects are ours.
        protects_only: Whether the run is refused, so that it may only add blocks and first logins.
        knows_logins: Whether the snapshot has the logins that hosts would keep. Only then can
            `require-login` or the filters of a proxy refuse a host.
    """

    snapshot: Snapshot
    settings: Settings
    stack: str
    memory: Memory
    protects_only: bool = False
    knows_logins: bool = True
