"""Builds the register that a run writes: an entry for each host and DNS record of the plan.

The register is pic's record of who owns each name and how the host is protected. It is stored in up
to 16 ConfigMaps, called buckets. Each entry and each bucket has a version number, its serial. An
entry that stays the same keeps its serial, so that a run that changes nothing writes nothing.

A host that is gone keeps its entry for a while. The name stays reserved for its namespace, and the
guard, which judges risky changes, counts the removal (`pic.planning.guard.findings.removals`).

The guard holds a risky change until a user approves its digest, a code that pic prints. The digest
covers the entry's time (`since`) and `serial`. So both must stay while the change is held, or the
printed digest would be void, and the serial must rise after an approval, or the digest would work
twice.

A host is kept if its change is held, or if its source (an Ingress, an HTTPRoute or a Service) is
broken. The plan then declares the host as it is live, which means as it exists in the cluster or in
Pangolin. That declaration lacks some facts and may include edits by others, so the entry of a kept
host also draws on its old entry.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from enum import Enum, auto
from operator import attrgetter

from pic.model import serialise
from pic.model.access_control import unmanaged
from pic.model.access_control.policy import OPEN, AccessPolicy, make_declared_policy
from pic.model.access_control.rule_lists import Rules
from pic.model.marks import EntryMark
from pic.model.names import GATEWAY
from pic.model.plan import LiveResource, Record, Resource
from pic.model.register import (
    BUCKETS,
    ORGANISATION,
    AccessAnnotations,
    AnyEntry,
    Barrier,
    Bucket,
    GoneBy,
    HostEntry,
    RecordEntry,
    Register,
    RegisterStatus,
    choose_bucket,
)
from pic.planning.ownership import bucket_size, edits, moves, write_notes
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.member_ids import MemberIndex
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.other_stacks import Entry
from pic.settings.parse import Settings

_UNREAD_STATUSES = (RegisterStatus.UNSET, RegisterStatus.FORBIDDEN)
# A change of these fields does not raise an entry's serial, so it voids no digest. They are what
# pic has observed, or notes for later runs.
_UNVERSIONED = (
    "role_ids",
    "user_ids",
    "former_names",
    "stored_access",
    "unproven_roles",
    "unmanaged",
    "second_name_of",
    "bypassed",
    "opened_behind_block",
    "former_uid",
    "gateways",
    "last_move",
    "marks",
    "proxy",
    "shared",
    "login_by_default",
    "reopened",
    "annotations",
    "former_annotations",
    "former_sources",
    "dropped_denials",
    "dropped_login",
    "opened_at",
    "rules_while_open",
    "displaced_rules",
    "cut_lists",
)
_get_write_notes = attrgetter(
    "last_move", "reopened", "former_annotations", "dropped_denials", "dropped_login"
)
# Returns the fields of an entry whose change raises its serial.
_CONTENT_GETTERS = {
    kind: attrgetter(
        *(
            entry_field.name
            for entry_field in fields(kind)
            if entry_field.name not in ("since", "serial", *_UNVERSIONED)
        )
    )
    for kind in (HostEntry, RecordEntry)
}


class WithheldFor(Enum):
    """Why pic keeps a host blocked or unpublished."""

    UNWRITABLE_PROTECTION = auto()
    HELD_PROTECTION = auto()  # The protection that its sources ask for is part of a held change.
    MISSING_LOGIN = auto()  # The end of `require-login` is held, and the host has no login.
    UNSEEN_LOGIN = auto()  # As `MISSING_LOGIN`, but the host may have a login that pic cannot see.
    OTHER_CAUSE = auto()  # No approval would end the block.


@dataclass(frozen=True, slots=True)
class Withheld:
    """A host that pic keeps blocked or unpublished while a change of it is held.

    pic does so if it cannot write the approved protection. For example, the host had a password
    from Pangolin's dashboard, and its resource was deleted. The host's entry must not expire
    meanwhile, or pic would forget the password, and time alone would let the change through.

    Attributes:
        resource: Says which namespace and source the host belongs to.
        approved: The protection that pic cannot write, and that the register has to remember.
    """

    resource: Resource
    approved: AccessPolicy
    cause: WithheldFor = WithheldFor.UNWRITABLE_PROTECTION


@dataclass(frozen=True, slots=True, kw_only=True)
class RegisterBuilder:
    """Builds the register that a run writes, from the old register and the guard's decisions.

    Attributes:
        serials: The serial of each bucket that the last deployment wrote, by its digit.
        held: The hosts and records for which this run prints a digest.
        approved: The hosts and records for which this run uses up a digest.
        keeps_hosts: Whether the hosts' entries stay as they are, since Pangolin did not answer.
        keeps_records: Whether the records' entries stay as they are, since Pi-hole did not answer.
        keeps_protection: Whether entries keep their old login and block, since the installed CRD of
            the operator has no fields for them.
        pihole: The URL of the Pi-hole that this run has read; empty if it has read none.
        moved_from: The namespace that each moved host has left, while that namespace still asks for
            the host.
        gateways: The Gateways that each host is published through, by namespace and host.
        approved_owners: The namespaces that this run has approved as owners, by host.
        withheld: The hosts that pic blocks or leaves unpublished for the time being. Their entries
            have the approved access, and not the declared one.
        removed_access: The access of each live host that the run removes.
        members: The roles and users of the organisation, for their ids.
        untouched: The hosts and records whose entry stays as it is.
        foreign_records: The requested hosts whose DNS record belongs to someone else.
        marks: The notes that each entry carries to later runs, such as a limit that has held its
            change, by host or record id.
        default_logins: The hosts whose login came from `pic:defaultLogin`.
        closed: The finished entry of each host that pic blocks in place of deleting it. Such an
            entry does not follow from the host's declaration.
        annotations: The value of `HostEntry.annotations`, by host.
        former_annotations: The value of `HostEntry.former_annotations`, by host.
        unclear_requirements: The hosts whose annotation `require-login` is invalid or misspelt.
        bypasses: The fields `second_name_of` and `bypassed` of each live host that has them.
        opened_behind_blocks: The hosts whose entry gets `opened_behind_block`.
        auto_opened: The hosts whose login `pic:autoApprove` lets this run remove.
        displaced_rules: The value of `HostEntry.displaced_rules`, for each host that has one.
    """

    memory: Memory
    inventory: Inventory
    settings: Settings
    cluster_id: str
    serials: Mapping[str, int]
    held: Collection[str] = ()
    approved: Collection[str] = ()
    keeps_hosts: bool = False
    keeps_records: bool = False
    keeps_protection: bool = False
    pihole: str = ""
    moved_from: Mapping[str, str] = field(default_factory=dict)
    withheld: Mapping[str, Withheld] = field(default_factory=dict)
    removed_access: Mapping[str, AccessPolicy] = field(default_factory=dict)
    members: MemberIndex = field(default_factory=MemberIndex)
    gateways: Mapping[tuple[str, str], Collection[str]] = field(default_factory=dict)
    approved_owners: Mapping[str, Collection[str]] = field(default_factory=dict)
    untouched: Collection[str] = ()
    marks: Mapping[str, tuple[EntryMark, ...]] = field(default_factory=dict)
    default_logins: Collection[str] = ()
    closed: Mapping[str, HostEntry] = field(default_factory=dict)
    annotations: Mapping[str, AccessAnnotations] = field(default_factory=dict)
    former_annotations: Mapping[str, AccessAnnotations] = field(default_factory=dict)
    unclear_requirements: Collection[str] = ()
    bypasses: Mapping[str, tuple[str, Barrier]] = field(default_factory=dict)
    opened_behind_blocks: Collection[str] = ()
    auto_opened: Collection[str] = ()
    displaced_rules: Mapping[str, Rules] = field(default_factory=dict)
    foreign_records: Collection[str] = ()

    def build(
        self,
        resources: Mapping[str, Resource],
        records: Mapping[str, Record],
        reasons: Mapping[str, GoneBy],
    ) -> Register | None:
        """Return the register after a run; None if this run may not write one.

        Args:
            resources: The planned resources by host.
            records: The planned records by their id.
            reasons: Who has removed the hosts and records that the plan lacks, by host and by id.
                The default is pic itself, because no source asks for them.
        """
        old = self.memory.register
        if self.memory.stored.status in _UNREAD_STATUSES or not self.memory.ownership.stack:
            return None
        # A removed host may have no entry yet. It gets one that is built from its live object.
        previous = {**old.hosts, **self._make_missing_entries(resources)}
        # A removed host keeps its protection in its entry, in case it comes back.
        for host in previous.keys() & self.removed_access:
            previous[host] = with_protection_by_others(previous[host], self.removed_access[host])
        planned = {host: self._make_host_entry(resource) for host, resource in resources.items()}
        for host, withheld in self.withheld.items():
            is_live = host in resources and bool(resources[host].spec.targets)
            planned[host] = self._make_withheld_entry(withheld, is_live=is_live)
        for host, entry in planned.items():
            planned[host] = self.members.with_ids(entry, old.hosts.get(host))
        planned.update(self.closed)
        hosts = {
            host: self._without_needless_change(
                self._with_hold_marks(host, entry), previous.get(host)
            )
            for host, entry in self._merge_entries(previous, planned, reasons)
        }
        next_records = self._merge_entries(
            old.records, dict(self._make_record_entries(records)), reasons
        )
        record_entries = {name: self._with_hold_marks(name, entry) for name, entry in next_records}
        # If Pangolin or Pi-hole did not answer, its entries stay: the stored ones, or the newer
        # copies that are `carried` in Pulumi's state.
        stored = self.memory.stored
        carried = self.memory.carried
        if self.keeps_hosts:
            hosts = {**stored.hosts, **carried.hosts}
        if self.keeps_records:
            record_entries = {**stored.records, **carried.records}
        return self._divide_into_buckets(hosts, record_entries)

    def _without_needless_change(self, new: HostEntry, old: HostEntry | None) -> HostEntry:
        """Return the new entry, or the old one if the new only clears the notes on the last write.

        These notes, such as `last_move` and `dropped_denials`, help pic to recover if its last
        write to Pangolin has failed. They matter only until that write is finished, and clearing
        them is not worth a deployment.
        """
        if old is None:
            return new
        if old.rules_while_open is not None:
            # This note says that the last write was to give the host its first protection. So the
            # old entry is reused only if that write is confirmed and the host is still protected.
            # Otherwise a write that repairs or renews the protection would inherit the note, and
            # pass for the first.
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

    def _with_hold_marks(self, name: str, entry: Entry) -> Entry:
        """Return an entry whose field `marks` has this run's marks for a host or record.

        A mark makes later runs go on holding a change that exceeded a limit.
        """
        marks = self.marks.get(name, ())
        return entry if marks == entry.marks else replace(entry, marks=marks)

    def _make_missing_entries(self, resources: Mapping[str, Resource]) -> dict[str, HostEntry]:
        """Return entries, built from live objects, for the unplanned hosts that still need one.

        These are the hosts that this run removes and that the register lacks, and the held hosts
        that have no unexpired entry. `resources` are the planned hosts.
        """
        registered = self.memory.register.hosts
        entries = {}
        # A removed host has no entry if the register was lost.
        for host in self.removed_access.keys() - registered:
            entry = make_entry_from_live(self.inventory.get_own_objects(host)[0])
            if entry.namespace:
                entries[host] = entry
        if not self.held:
            return entries
        # The host is between two namespaces, because its move is held. Without an entry to reserve
        # it, the new namespace would get it in the next run.
        for live in self.inventory.ours:
            old = self._keep_if_unexpired(registered.get(live.host))
            if old is None and live.host in self.held and live.host not in resources:
                entries[live.host] = make_entry_from_live(live)
        return entries

    def _make_host_entry(self, resource: Resource) -> HostEntry:
        """Return the entry for a planned host, still without its time and its serial."""
        host = resource.host
        spec = resource.spec
        registered = self.memory.register.hosts.get(host)
        lives = self.inventory.get_own_objects(host)
        # A kept host is declared as it is live, so its old entry has to complete the new one.
        old = registered if resource.kept else None
        sso, block = self._choose_login_and_block(resource, old, lives)
        source = _format_first_source(resource)
        # A kept resource in Pangolin may name no source. The old entry then supplies it.
        if not source and old and self.settings.capabilities.direct:
            source = old.source
        gateways = tuple(sorted(self.gateways.get((resource.namespace, host), ())))
        moved_from = self.moved_from.get(host, "")
        former_names = resource.former_names
        # A hold may keep a list of roles or users that no source has at the moment. The plan then
        # lacks their former names, so the old entry supplies them.
        if registered and not registered.gone and (resource.kept or host in self.held):
            former_names = registered.former_names
        set_by_others = resource.unmanaged
        # In Pangolin itself, only others disable a host, so that counts among their protection.
        if spec.enabled is False and self.settings.capabilities.direct:
            set_by_others = replace(set_by_others, enabled=False)
        # Dropping `require-login` needs an approval. So an invalid or misspelt annotation must not
        # begin the requirement, or removing that mistake would be held.
        requires_login = resource.requires_login
        if host in self.unclear_requirements:
            requires_login = registered is not None and registered.requires_login
        annotations = self.annotations.get(host, {})
        recorded = old.recorded_sources if old else {}
        second_name_of, bypassed = self.bypasses.get(host, ("", Barrier.LOGIN))
        entry = HostEntry(
            host=host,
            namespace=resource.namespace,
            name=resource.name,
            source=source,
            # The declaration of a kept host may lack the tunnel, so the old entry supplies it.
            tunnel=old.tunnel if old else format_tunnel(resource),
            sso=sso,
            block_access=block,
            spec_hash=self._choose_spec_hash(resource, registered, lives),
            access=spec.access.in_force,
            tenants=self._choose_tenants(resource, old),
            # After a failed move, the host is still in the namespace that it was to leave.
            moved_from="" if moved_from == resource.namespace else moved_from,
            former_names=former_names,
            unmanaged=set_by_others,
            former_uid=_find_former_uid(resource, registered, lives),
            shared=resource.shared,
            proxy=resource.proxy,
            login_by_default=sso and host in self.default_logins,
            gateways=old.gateways if old and old.gateways else gateways,
            last_move=moves.find_move_to_record(resource, lives, self.memory),
            requires_login=requires_login,
            reopened=bool(lives) and self._reopens(host),
            annotations=annotations,
            former_sources={key: recorded[key] for key in recorded if key not in annotations},
            former_annotations=self.former_annotations.get(host, {}),
            second_name_of=second_name_of,
            bypassed=bypassed,
            opened_behind_block=host in self.opened_behind_blocks,
            displaced_rules=self.displaced_rules.get(host),
            cut_lists=resource.cut_lists,
            opened_at="" if spec.policy.has_login else self._find_opening_time(host),
        )
        if registered and lives and lives[0].is_observed:
            is_confirmed = self.memory.is_confirmed(host)
            entry = write_notes.with_notes(entry, registered, lives[0], is_confirmed=is_confirmed)
        # pic can detect edits of a kept host only if the old and the new `spec_hash` are real
        # hashes, and not placeholders such as `UNSETTLED`.
        if old and all(
            serialise.parse_deployed_hash(version.spec_hash) for version in (old, entry)
        ):
            return self._without_edits(entry, old, resource)
        return entry

    def _find_opening_time(self, host: str) -> str:
        """Return when `pic:autoApprove` removed the login of a host; empty if it has not."""
        if host in self.auto_opened:
            return self.memory.now
        old = self.memory.register.hosts.get(host)
        return old.opened_at if old else ""

    def _reopens(self, host: str) -> bool:
        """Say whether this run lifts pic's temporary block, or an earlier try is unconfirmed."""
        old = self.memory.register.hosts.get(host)
        if old is None or host in self.withheld:
            return False
        return old.has_temporary_block(is_confirmed=self.memory.is_confirmed(host))

    def _choose_login_and_block(
        self, resource: Resource, old: HostEntry | None, lives: Sequence[LiveResource]
    ) -> tuple[bool, bool]:
        """Return whether the entry of a planned host has a login, and whether it has a block.

        `old` is the host's old entry if the host is kept, and `lives` are its live objects.
        """
        sso = bool(resource.spec.http.sso)
        block = bool(resource.spec.http.block_access)
        # A kept object of an operator keeps its live login and block. With the Integration API,
        # a hold may cover only the backends, so the plan decides. The plan
        # also decides for a withheld host, since pic has set its live block only for the hold.
        if resource.kept and not (self.settings.capabilities.direct or (old and old.withheld)):
            for live in lives:
                sso |= bool(live.spec.http.sso)
                block |= bool(live.spec.http.block_access)
        # `keeps_protection` means that the installed CRD has no fields for login and block. The
        # entry then remembers both until the CRD is restored.
        remembered = self.memory.find_entry(resource.host) if self.keeps_protection else None
        if remembered and not moves.is_move(remembered, resource):
            return sso or remembered.sso, block or remembered.block_access
        return sso, block

    def _without_edits(self, entry: HostEntry, old: HostEntry, resource: Resource) -> HostEntry:
        """Return the entry of a kept host, without the edits that someone has made in Pangolin.

        A kept host is declared as it is live, edits included. Its entry must not record those as
        pic's own work. So the entry keeps the old hash if the backends were edited. The suffix
        `EDITED` on the hash makes later runs read the host again.
        """
        lives = [
            live
            for live in self.inventory.get_own_objects(resource.host)
            if live.key == resource.key
        ]
        if not any(edits.has_edited_backends(live, old) for live in lives):
            return entry
        spec_hash = serialise.parse_deployed_hash(old.spec_hash)
        return replace(entry, spec_hash=spec_hash + serialise.EDITED)

    def _choose_tenants(self, resource: Resource, old: HostEntry | None) -> tuple[str, ...]:
        """Return the namespaces that own a host behind a Gateway; empty for other hosts.

        A kept host keeps its former owners, and gains those that this run has approved.

        Args:
            resource: The planned host.
            old: The host's old entry if the host is kept; else None.
        """
        if resource.tenants or old is None:
            return resource.tenants
        # The host was not behind a Gateway, and is not about to be. During a held change to a
        # Gateway, that Gateway would already be among the sources.
        if not old.tenants and not any(owner.kind == GATEWAY for owner in resource.owners):
            return ()
        return tuple(sorted({*old.owners, *self.approved_owners.get(resource.host, ())}))

    def _make_withheld_entry(self, withheld: Withheld, *, is_live: bool) -> HostEntry:
        """Return the entry of a withheld host. It has the approved protection, not the deployed.

        `is_live` is true if the host stays published with a block, and false if it has no resource
        or no backend. In the second case, only the entry's field `unmanaged` remembers the
        protection that others had set, such as a password from the dashboard.
        """
        entry = self._make_host_entry(withheld.resource)
        approved = withheld.approved
        access = replace(
            approved.to_access(entry.access), private=approved.private or None
        ).in_force
        # A login or a block that others had set must still count as theirs, and not as pic's.
        last = None if is_live else self.memory.find_last_entry(entry.host)
        earlier_by_others = last.unmanaged if last else OPEN
        set_by_pic = make_declared_policy(
            access,
            sso=approved.sso and not earlier_by_others.sso,
            blocked=approved.blocked and not earlier_by_others.blocked,
        )
        return replace(
            entry,
            sso=set_by_pic.sso,
            block_access=set_by_pic.blocked,
            access=access,
            # This hash matches no plan, so each run reads the host again.
            spec_hash=serialise.UNSETTLED if entry.spec_hash else "",
            unmanaged=entry.unmanaged
            if is_live
            else _compute_protection_by_others(approved, own=set_by_pic),
            withheld=True,
            second_name_of=(last or entry).second_name_of,
            bypassed=(last or entry).bypassed,
        )

    def _choose_spec_hash(
        self, resource: Resource, old: HostEntry | None, lives: Sequence[LiveResource]
    ) -> str:
        """Return the hash of a planned resource, by which a later run can skip reading the host.

        If the host must be read in every run, the result is `UNSETTLED`, which matches no resource.
        """
        if not self.settings.capabilities.direct:
            return ""
        if old and serialise.is_of_old_release(old.spec_hash) and resource.host in self.held:
            # Release 0.1.0 left Pangolin's default login on at new hosts. Its format of the hash
            # lets the next run name that as the likely cause of the hold.
            return old.spec_hash
        # An unchanged hash does not prove an unchanged access if the host uses a shared policy of
        # Pangolin, if its access is unknown (`why`), or if it has a second resource (`ambiguity`).
        if any(live.policy.shared or live.access.why or live.ambiguity for live in lives):
            return serialise.UNSETTLED
        return serialise.hash_spec(resource.spec)

    def _make_record_entries(
        self, records: Mapping[str, Record]
    ) -> Iterator[tuple[str, RecordEntry]]:
        """Yield the id and the entry of each planned DNS record, still without time and serial."""
        for name, record in records.items():
            old = self.memory.register.records.get(name)
            namespace = old.namespace if old else ""
            source = old.source if old else ""
            if record.owners:
                namespace = record.owners[0].namespace
                source = record.owners[0].entry
            # This is the ingress class or the Gateway that the record has its address from.
            proxy = record.proxy
            # After an Ingress changes its class, its status has the old controller's address for a
            # while. Keep the old `proxy` until the address changes. Otherwise the change to the new
            # controller's address would look like a change between the nodes of a single
            # controller.
            if old and old.proxy and old.ip == record.ip and not old.gone:
                proxy = old.proxy
            entry = RecordEntry(
                record=name, ip=record.ip, namespace=namespace, source=source, proxy=proxy
            )
            yield name, entry

    def _merge_entries(
        self, old: Mapping[str, Entry], new: Mapping[str, Entry], reasons: Mapping[str, GoneBy]
    ) -> Iterator[tuple[str, Entry]]:
        """Yield the entries of the next register: the planned ones, and the removed ones as gone.

        A name in `self.untouched` keeps its old entry. A name in `self.approved` gets a new serial,
        so that its digest works only once. `reasons` says who has removed a name, by default pic.
        """
        for name, entry in new.items():
            if name in self.untouched:
                continue
            before = self._keep_if_unexpired(old.get(name))
            if name in self.approved:
                dated = self._with_time_and_serial(before, entry)
                serial = max(dated.serial, before.serial + 1 if before else 1)
                yield name, replace(dated, serial=serial)
            elif name in self.held:
                # The digest that this run prints covers time and serial, so both must stay.
                last = before or self._find_expired_entry(entry) or entry
                yield name, replace(entry, since=last.since, serial=last.serial)
            else:
                yield name, self._with_time_and_serial(before, entry)
        for name, entry in old.items():
            if name in self.untouched or (entry.gone and name not in new):
                yield name, entry
            elif name not in new:
                # The serial stays, or the digest that this run prints would be void at once.
                gone_by = reasons.get(name, GoneBy.PIC)
                yield name, replace(entry, gone=self.memory.now, gone_by=gone_by)

    def _find_expired_entry(self, entry: AnyEntry) -> HostEntry | None:
        """Return the last entry of a host that comes back after its reservation ended, or None.

        `entry` is the planned one. The result is None for a DNS record, and for a host that is
        live.
        """
        is_back = isinstance(entry, HostEntry) and not self.inventory.get_own_objects(entry.host)
        return self.memory.find_last_entry(entry.host) if is_back else None

    def _keep_if_unexpired(self, entry: Entry | None) -> Entry | None:
        """Return an entry, or None if its reservation has ended."""
        return entry if entry and self.memory.is_unexpired(entry) else None

    def _with_time_and_serial(self, old: Entry | None, new: Entry) -> Entry:
        """Return a new entry with the time and serial that follow from the old entry.

        The time starts again if the namespace changes. The serial rises if the content changes.
        """
        if old is None or old.namespace != new.namespace:
            serial = old.serial + 1 if old else 1
            return replace(new, since=self.memory.now, serial=serial)
        # An entry that was made from the state has no time and no serial yet.
        since = old.since or self.memory.now
        serial = old.serial or 1
        # The content is every field except `since`, `serial` and those in `_UNVERSIONED`.
        content_of = _CONTENT_GETTERS[type(new)]
        is_same = content_of(new) == content_of(old)
        if (
            is_same
            and old.since
            and old.serial
            and _get_unversioned_values(new) == _get_unversioned_values(old)
        ):
            return old
        return replace(new, since=since, serial=serial if is_same else serial + 1)

    def _divide_into_buckets(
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
                stack_id=self.settings.stack_id or bucket.stack_id,
                cluster_id=self.cluster_id,
                serial=max(bucket.serial, self.serials.get(digit, 0)),
                pihole=pihole,
            )
            is_same = bucket_hosts == old_hosts[digit] and bucket_records == old_records[digit]
            if not is_same or current != stored.buckets.get(digit):
                taken = self._select_taken_records(bucket_records)
                bucket_records = self._without_expired(bucket_records) | taken
                bucket_hosts = self._select_host_entries(bucket_hosts, bucket_records)
                bucket = replace(current, serial=current.serial + 1)
            if bucket_hosts or bucket_records:
                kept_hosts.update(bucket_hosts)
                kept_records.update(bucket_records)
                buckets[digit] = bucket
        return Register(
            RegisterStatus.READ, hosts=kept_hosts, records=kept_records, buckets=buckets
        )

    def _select_taken_records(self, entries: Mapping[str, RecordEntry]) -> dict[str, RecordEntry]:
        """Return the entries of the requested DNS records that someone else has in Pi-hole.

        These entries must not expire. They show that the record was once this stack's and has been
        taken from it, so that pic does not take the record back.
        """
        return {
            name: entry for name, entry in entries.items() if entry.host in self.foreign_records
        }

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

    def _without_expired(self, entries: Mapping[str, Entry]) -> dict[str, Entry]:
        """Return the entries that must stay: present, lately removed or approved.

        The entry of a held host matters too, since the digest that this run prints covers it.
        """
        memory = self.memory
        return {
            name: entry
            for name, entry in entries.items()
            if not entry.gone
            or name in self.held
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


def _find_former_uid(
    resource: Resource, old: HostEntry | None, lives: Sequence[LiveResource]
) -> str:
    """Return the uid of the object that a host's new object replaces; empty if there is none.

    pic writes the register before a move. From then on the entry names the new object, and only
    this uid proves that the old one is this stack's too.
    """
    for live in lives:
        # A resource in Pangolin moves in place. Only an operator's object is replaced.
        if live.key != resource.key and not live.kind.moves_in_place:
            return live.uid
    return old.former_uid if old and old.key == resource.key else ""


def _get_unversioned_values(entry: AnyEntry) -> object:
    """Return the values of the fields that may change without a new serial, such as role ids."""
    return attrgetter(*_UNVERSIONED)(entry) if isinstance(entry, HostEntry) else entry.proxy


def with_protection_by_others(entry: HostEntry, policy: AccessPolicy) -> HostEntry:
    """Return the entry of a removed host, completed by the protection that others had set.

    `policy` is the whole protection that the host had. The parts that pic has not set go into
    `unmanaged`, so that the guard can hold the host if it comes back without them.
    """
    set_by_others = _compute_protection_by_others(policy, own=entry.declared)
    access = entry.access
    # A hold may have copied a login or rules of others into the entry. They remain theirs.
    copied = entry.unmanaged
    if policy.sso and copied.sso:
        set_by_others = replace(set_by_others, sso=True)
    # If pic has set rules, store the live ones, since someone may have added a `deny`.
    if access.rules:
        added = (rule for rule in policy.rules if rule not in access.rules or rule in copied.rules)
        set_by_others = replace(set_by_others, rules=tuple(added)[: unmanaged.MOST])
        access = replace(access, rules=policy.rules)
    return replace(entry, access=access, unmanaged=OPEN if set_by_others == OPEN else set_by_others)


def _compute_protection_by_others(policy: AccessPolicy, own: AccessPolicy) -> AccessPolicy:
    """Return the protection in `policy` that pic has not set, including a login and a block.

    `policy` is the whole protection of a host, and `own` is the part that pic has set.
    """
    return replace(
        unmanaged.select_protection(policy, own),
        enabled=policy.enabled,
        sso=policy.sso and not own.sso,
        blocked=policy.blocked and not own.blocked,
    )


def _group_by_bucket(entries: Mapping[str, Entry]) -> dict[str, dict[str, Entry]]:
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


def make_entry_from_live(live: LiveResource) -> HostEntry:
    """Return an entry for a live object that no register has."""
    http = live.spec.http
    return HostEntry(
        host=live.host,
        namespace=live.namespace,
        name=live.name,
        source=_format_first_source(live),
        tunnel=format_tunnel(live),
        sso=bool(http.sso),
        block_access=bool(http.block_access),
        access=live.spec.access.in_force,
    )


def format_tunnel(resource: Resource | LiveResource) -> str:
    """Return the tunnel of a resource as `namespace/name`; empty if it has none."""
    tunnel = resource.spec.tunnel
    return f"{tunnel.namespace or resource.namespace}/{tunnel.name}" if tunnel else ""


def _format_first_source(resource: Resource | LiveResource) -> str:
    """Return the first source of a resource, such as `Ingress/web`; empty if it has none."""
    return resource.owners[0].entry if resource.owners else ""
