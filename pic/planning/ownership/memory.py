"""Defines `Memory`: what pic remembers of each host and DNS record, and which objects it owns.

The memory is the register, completed from Pulumi's state if the run has read the state. The
register is a set of ConfigMaps, called buckets, with an entry for each host and record. After a
removal the entry is `gone`, and reserves the name for its namespace until it expires
(`pic:moveAfter`).

A live object is one that exists in the cluster or in Pangolin. Whoever may write in a namespace can
create objects there, and give them pic's labels. So as soon as there is a register, labels alone do
not make an object this stack's ("ours"): see `Memory.classify_owner`. Before the first register,
the labels decide (docs/safety.md).

pic writes the register before the hosts. So an entry shows only an intention until its write is
confirmed, which means that a run has seen the write complete. A further ConfigMap, the record of
writes, names the hosts whose last write is unconfirmed.
"""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from pic.model import names
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.policy import LISTS, OPEN, Part
from pic.model.ingress import Key
from pic.model.marks import FlagMark
from pic.model.notices import Held
from pic.model.published import Known
from pic.model.register import (
    AcceptedFacts,
    AnyEntry,
    GoneBy,
    HostEntry,
    RecordEntry,
    Register,
    RegisterStatus,
    has_expired,
    parse_time,
)
from pic.model.resources import LiveResource
from pic.model.writes import NO_WRITES, Writes, parse_access_to_clear
from pic.planning.ownership.limits import Limits
from pic.planning.ownership.other_stacks import (
    OtherStackEntry,
    OtherStacks,
    has_lost_conflict,
)
from pic.planning.ownership.owner_kinds import OwnerKind, Ownership
from pic.settings.parse import Settings
lazy from pic.model.access_control.widening import find_widenings

# How long pic remembers what a user has approved for a host that is gone.
_APPROVALS_REMEMBERED_FOR = timedelta(days=30)


NO_REGISTER = Register()


@dataclass(frozen=True, slots=True)
class FollowUp:
    """The changes that the guard would hold if a user approved the move of a host.

    The guard (`pic.planning.guard`) holds a risky change until a user approves its digest, a code
    that pic prints. When a namespace asks for the host of another, pic prints a digest for that
    move. The move may bring further risky changes, such as a dropped login.

    Attributes:
        changes: The changes that would be held.
        digests: The digests to approve together with the move; empty if it can be deployed alone.
        obstacle: Why the new namespace cannot expose the host; empty if it can.
    """

    changes: tuple[Held, ...] = ()
    digests: tuple[str, ...] = ()
    obstacle: str = ""


@dataclass(frozen=True, slots=True)
class Memory:
    """The register entries of this stack's hosts and DNS records, and of the other stacks.

    Attributes:
        register: The register, completed from the state and from the stack in `pic:adoptFrom`.
        stored: The register as it is in the cluster.
        strict: Whether labels alone no longer prove that an object is ours. That is so once the
            stack has had a register.
        hosts: The host of each object that pic remembers, by the object's namespace and name.
        earlier_keys: Namespace and name of each object of the stack in `pic:adoptFrom`; None if
            that stack has no register.
        now: The time of the API server; empty if it is unknown.
        other_stacks: The other stacks, except that in `pic:adoptFrom`; None if there are none.
        writes: Which writes to Pangolin have begun, and are not known to be complete.
        carried: The state's copies of the buckets that the register lacks, or has in an older form.
        follow_ups: The changes that would be held after each move that a user could approve, by the
            move's digest.
        new_names: The new name of each host whose rename in the dashboard pic follows.
        acceptances: What a person has accepted of the findings of each host.
        opt_outs: As in `Bucket`.
    """

    ownership: Ownership
    limits: Limits
    register: Register = NO_REGISTER
    stored: Register = NO_REGISTER
    strict: bool = False
    hosts: Mapping[Key, str] = frozendict()
    earlier_keys: frozenset[Key] | None = None
    now: str = ""
    other_stacks: OtherStacks | None = None
    writes: Writes = NO_WRITES
    carried: Register = NO_REGISTER
    follow_ups: Mapping[str, FollowUp] = frozendict()
    new_names: Mapping[str, str] = frozendict()
    acceptances: Mapping[str, AcceptedFacts] = frozendict()
    opt_outs: Mapping[str, str] = frozendict()

    def follow_renames(self, new_names: Mapping[str, str]) -> Memory:
        """Return a memory in which each new name has the history of its old name.

        Say that someone renames wiki.example.com to docs.example.com in Pangolin's dashboard. The
        new name gets an entry with the owners and the access of the old name. The old entry becomes
        gone, but does not count towards the limit on removals.

        Each run copies the old entry again until the resource's marker, its identifier in Pangolin,
        names the new host. A killed run may have written just one of the two entries.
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
        # If pic could not store the record of writes, the entry's `spec_hash` says that the write
        # is unconfirmed.
        return not is_in_write_record and self._find_access_to_clear_in_entry(host) is None

    def list_confirmed_lists(self, host: str) -> Collection[Part]:
        """Return the lists of a host that Pangolin is known to have had as its entry says."""
        if self.is_confirmed(host):
            return LISTS
        is_recorded = not self.writes.is_all and self._find_access_to_clear_in_entry(host) is None
        spared = self.writes.spared.get(host, ()) if is_recorded else ()
        return [part for part in LISTS if part in spared]

    def is_inferred(self, name: str) -> bool:
        """Say whether pic knows that a host or record is ours only from its marker.

        The marker is the label, identifier or comment that names the stack on the object or record
        itself. Nothing else is left after the loss of register and state. A stack without a
        register always goes by the marker, so there the result is False.
        """
        if self.stored.status is RegisterStatus.UNSET:
            return False
        if host_entry := self.register.hosts.get(name):
            # `INFERRED` says that an earlier run guessed the owner from the marker.
            return FlagMark.INFERRED in host_entry.marks or not host_entry.namespace
        record_entry = self.register.records.get(name)
        return record_entry is None or FlagMark.INFERRED in record_entry.marks

    def is_awaited(self, name: str) -> bool:
        """Say whether the source of a host or record may still arrive, as in a rebuilt cluster.

        The source is the Ingress, HTTPRoute or Service that asks for the name. While a cluster is
        being restored, a missing source need not have been deleted. pic awaits the source unless an
        entry that was stored in this cluster knows it. So either pic knows the name only by its
        marker, or `assemble_memory` has put the flag `AWAITED` into the entry's `marks`.
        """
        entry = self.register.hosts.get(name) or self.register.records.get(name)
        return self.is_inferred(name) or (entry is not None and FlagMark.AWAITED in entry.marks)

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

        If another stack had the host last, the result is the entry of that stack.
        """
        own = self.register.hosts.get(host)
        if own and not own.gone:
            return own
        if other := self.find_inherited_entry(host):
            # These fields describe the other stack's deployment, and do not apply to this stack.
            return replace(other.entry, tunnel="", spec_hash="", moved_from="")
        return own if own and self.is_unexpired(own) else None

    def find_last_entry(self, host: str) -> HostEntry | None:
        """Return a host's entry, even an expired one if the host was protected; else None.

        Say that wiki.example.com had a login, is deleted, and comes back a week later without one.
        The expired entry lets the guard notice the lost login. Of several expired entries, in any
        stack, the latest counts. An entry never counts if its stack lost a conflict, which means
        that it removed the host because another stack had it first.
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

        That has no time limit, but does not apply to DNS records or preview environments.
        """
        return (
            isinstance(entry, HostEntry)
            # Even the entry of a preview environment counts if its host is held because it would
            # bypass the login of another host (`second_name_of`). That other host may still be
            # online.
            and (bool(entry.second_name_of) or not self.limits.is_of_preview(entry))
            # The host was protected if it required a login, if making it public (`OPEN`) would let
            # in someone new, or if its ingress controller or Gateway (`proxy`) had a check, such as
            # a login, whose loss the guard has to notice.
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
        return has_approvals and not has_expired(entry.gone, self.now, _APPROVALS_REMEMBERED_FOR)

    def find_inherited_entry(self, host: str) -> OtherStackEntry[HostEntry] | None:
        """Return the entry of another stack that has a host now or had it last; else None."""
        if self.other_stacks is None:
            return None
        return self._find_last_other_owner(
            self.register.hosts.get(host), self.list_other_stack_entries(host)
        )

    def _find_last_other_owner[Entry: (HostEntry, RecordEntry)](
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
        # After `pic:adoptFrom`, the old stack still has copies of the entries. If this stack then
        # removes a host, the copy wrongly says that the old stack has it. But the old stack may
        # really have a resource for the host, so the copy is ignored only if this stack would see
        # that resource.
        would_see = self.other_stacks.can_see_resource
        return [
            other for other in found if not (would_see(other) and _is_stale_copy(own, other.entry))
        ]

    def copy_for_next_register(self, kept: Iterable[str], lost: Iterable[str]) -> Memory:
        """Return a copy of this memory, prepared as the start of the next register.

        Args:
            kept: The hosts of the plan. If another stack had such a host last, that stack's entry
                is copied. The digest of a held change depends on the entry's time and serial, and
                would otherwise differ in the next run.
            lost: The hosts that are removed because another stack had them first.
        """
        if self.other_stacks is None:
            return self
        hosts = dict(self.register.hosts)
        for host in kept:
            if self.find_inherited_entry(host) and (entry := self.find_entry(host)):
                hosts[host] = entry
        for host in lost:
            # The register has no field for a lost conflict. It notes one as a move from the host's
            # own namespace, which cannot occur otherwise (`has_lost_conflict`).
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
        # While the other stack still has the record, `pic:piholeTakeOver` decides whether this
        # stack may take it. The guard judges only a record that the other stack has removed.
        return last if last and last.entry.gone else None

    def find_last_record_entry(self, record: str) -> RecordEntry | None:
        """Return the entry of a DNS record, or that of another stack that removed it last.

        The result is None if no such entry exists or is still reserved.
        """
        other = self.find_inherited_record(record)
        return other.entry if other else self.find_record_entry(record)

    def with_registered_host(self, live: LiveResource) -> LiveResource:
        """Return a live object with its host reset to the one that pic made it for.

        Whoever may write in the namespace `blog` can change the host of an object there to
        shop.example.com. If pic believed the edit, `blog` would seem to own another namespace's
        host.
        """
        made_for = self.hosts.get(live.key, live.host)
        return live if made_for == live.host else replace(live, host=made_for)

    def classify_owner(self, live: LiveResource) -> OwnerKind:
        """Return who owns a live object, by its labels and by the register.

        Whoever may write in a namespace can set labels, so the register has to back them up. An
        object whose labels it does not back up gets the kind `STRANGER`. `EARLIER` means the stack
        in `pic:adoptFrom`, and `STRIPPED` means that pic wrote the object and someone removed its
        labels.
        """
        kind = self.ownership.classify_by_labels(live)
        # An observed resource was read from Pangolin. Only administrators can write there, so its
        # marker is proof enough.
        if live.is_observed:
            return kind
        if kind is OwnerKind.EARLIER and self.earlier_keys is not None:
            return kind if live.key in self.earlier_keys else OwnerKind.STRANGER
        if kind is OwnerKind.STRIPPED:
            # Only the name of a field manager says that pic wrote this object. That name is the
            # same in every stack, and anyone may use it, so pic must also remember the object.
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
    change. `since` stays empty, so the entry's time begins with its first deployment.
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
        user_ids=old.user_ids,
        former_names=old.former_names,
        stored_access=old.stored_access,
        cut_lists=old.cut_lists,
        unproven_roles=old.unproven_roles,
        unmanaged=old.unmanaged,
        withheld=old.withheld,
        shared=old.shared,
        gateways=old.gateways,
        last_move=old.last_move,
        marks=old.marks,
        proxy=old.proxy,
        login_by_default=old.login_by_default,
        closed=old.closed,
        reopened=old.reopened,
        requires_login=old.requires_login,
        opened_behind_block=old.opened_behind_block,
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


def matches_settings(known: Known | None, settings: Settings) -> bool:
    """Say whether a register is for the configured Pangolin, organisation and stack id.

    `known` is what that register remembers of Pangolin's organisation, if anything.
    """
    place = settings.pangolin_url, settings.pangolin_org, settings.stack_id
    return known is not None and (known.url, known.org, known.stack_id) == place
