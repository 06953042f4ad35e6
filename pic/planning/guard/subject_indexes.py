"""Looks up the subjects of one plan: its planned, live and removed hosts and DNS records.

A subject is a host or a DNS record whose changes may need a user's approval. It combines what is
deployed (`live`), what the sources ask for (`planned`), and its entry in the register. The sources
are Ingresses, HTTPRoutes and Services. The register is the set of ConfigMaps in which pic remembers
each host and record between runs.

Much of this module answers why a host is removed. pic limits how many hosts a run may remove
without an approval, but a host whose Ingress has `enabled: "false"` is exempt from that limit. The
answer is less sure for a subject that `is_awaited`: its source may just not have been applied yet,
as in a rebuilt cluster, and pic may have forgotten which source that is.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping
from functools import cached_property

from pic.model import names
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.policy import AccessPolicy
from pic.model.ingress import Ingress
from pic.model.notices import NO_STOP, Ignored
from pic.model.register import GoneBy, HostEntry, RecordEntry, hash_source
from pic.model.resources import LiveRecord, LiveResource, Record, Resource, make_record_id
from pic.model.snapshot import Snapshot
from pic.planning.desired import Desired
from pic.planning.guard.subjects import HostSubject, RecordSubject, Subject
from pic.planning.hosts import stack_conflicts
from pic.planning.ownership import conflicts, markers, moves
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.live_entries import make_entry_from_live
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations, selection
from pic.planning.sources.annotations import Switch
from pic.settings.parse import Settings


class HostSubjects:
    """Finds the hosts that the guard judges in one plan.

    Several methods take `staying`: the hosts that exist after the run.

    Attributes:
        planned: The planned resources by host.
        known: The planned hosts that pic remembers or has live, by host.
        entries: The register's entries of all hosts.
        live_ids: The hosts of this stack's live objects.
        closed: The live hosts that an earlier run has blocked in place of deleting them, because
            they have settings from Pangolin's dashboard that pic could not restore.
        live_counts: How many live objects each namespace has, without the closed ones.
        count: The number of hosts in the stack, for the limits that are a share of all hosts.
    """

    def __init__(
        self, request: PlanRequest, inventory: Inventory, planned: Mapping[str, Resource]
    ) -> None:
        self._settings = request.settings
        self._snapshot = request.snapshot
        self._memory = request.memory
        self._inventory = inventory
        self._ours = inventory.ours
        self.planned = planned
        # The planned hosts that are live or registered.
        self.known = {
            host.id: host for host in map(self._find_known_host, planned.values()) if host
        }
        self.entries = self._memory.register.hosts.values()
        self.live_ids = {live.host for live in self._ours}
        self.closed = {entry.host for entry in self.entries if entry.closed} & self.live_ids
        self.live_counts = Counter(
            live.namespace for live in self._ours if live.host not in self.closed
        )
        # A limit may allow a share of this number of hosts.
        self.count = max(sum(not entry.gone for entry in self.entries), len(self._ours))

    @cached_property
    def _sources_by_uid(self) -> Mapping[str, Ingress]:
        """The sources in the snapshot, by uid. Each uid is in the form of a label value."""
        return {names.make_label_value(source.uid): source for source in self._snapshot.ingresses}

    @cached_property
    def _existing_uids(self) -> frozenset[str]:
        """The uids of all sources that exist, even if pic cannot parse them."""
        unreadable = (names.make_label_value(source.uid) for source in self._snapshot.unreadable)
        return frozenset((*self._sources_by_uid, *unreadable))

    def find_removed(self, staying: Collection[str]) -> Iterator[HostSubject]:
        """Yield each live host that pic would delete, unless Kubernetes deletes it.

        `staying` has the hosts that exist after the run.
        """
        for live in self._ours:
            if live.host and live.host not in staying and not self._is_garbage_collected(live):
                yield self._make_unplanned_subject(live)

    def find_live(self, host: str) -> HostSubject | None:
        """Return the subject of a live host, whether it is planned or not; None if not live."""
        live_objects = self._inventory.get_own_objects(host)
        if not live_objects:
            return None
        return self.known.get(host) or self._make_unplanned_subject(live_objects[0])

    def _make_unplanned_subject(self, live: LiveResource) -> HostSubject:
        """Return the subject of a live object whose host is not planned."""
        entry = self._memory.find_entry(live.host) or make_entry_from_live(live)
        return self._make_subject(entry, live=live, planned=None)

    def find_with_history(self, resource: Resource) -> HostSubject | None:
        """Return the subject of a planned host that has existed before; None for a new host.

        `known` has only live and registered hosts. This also finds a host that pic takes over, a
        host that is being deleted, and a protected host whose register entry has expired.
        """
        if known := self.known.get(resource.host):
            return known
        objects = self._list_live_objects(resource.host, resource)
        entry = (
            make_entry_from_live(objects[0])
            if objects
            else self._memory.find_last_entry(resource.host)
        )
        if entry is None:
            return None
        return self._make_subject(entry, live=None, planned=resource)

    def find_current_object(self, resource: Resource) -> LiveResource | None:
        """Return the live object that a resource is written to; None if it needs a new one.

        An object with the resource's namespace and name is preferred. One that is `going`, which
        means being deleted, does not count.
        """
        objects = self._list_live_objects(resource.host, resource)
        same_name = (live for live in objects if live.key == resource.key)
        return next((live for live in (*same_name, *objects) if not live.going), None)

    def find_removed_access(self, host: str) -> AccessPolicy | None:
        """Return the access of a host that pic deletes, for the register; None if it is not live.

        Once the register has hosts, only a resource that was read from Pangolin itself counts. The
        operator's objects are not trusted then, because the users of their namespace can edit them.
        """
        for live in reversed(self._inventory.get_own_objects(host)):
            is_trusted = live.is_observed or not self._memory.register.hosts
            if is_trusted and not self._is_garbage_collected(live):
                return self._make_unplanned_subject(live).approved
        return None

    def any_source_stays(self, staying: Collection[str]) -> bool:
        """Say whether a source of some live host is also a source of a host that stays.

        That is so if an Ingress renames its only host: all live hosts go, but their source stays.
        """
        owners = (owner for host in staying for owner in self.planned[host].owners)
        staying_uids = {names.make_label_value(owner.uid) for owner in owners}
        return any(staying_uids & _collect_source_uids(live) for live in self._ours)

    def is_given_up(self, host: str) -> bool:
        """Say whether a planned move takes a host away from all its present owners.

        The result is False if only the host's object moves, because its owner starts or stops using
        a Gateway in another namespace.
        """
        known = self.known[host]
        planned = self.planned[host]
        # If the entry names no owners, the namespace of the live object counts as the owner. That
        # namespace may still ask for the host through a Gateway, and is then among the `tenants`,
        # the namespaces whose routes own the planned host.
        if not set(known.owners).isdisjoint(planned.tenants):
            return False
        return moves.changes_owners(known.entry, planned)

    def is_disabled(self, subject: Subject, desired: Desired) -> bool:
        """Say whether a live host still has sources, and pic is switched off for all of them."""
        sources = self._find_remaining_sources(subject, desired)
        for source in sources:
            if _is_off(source, desired):
                continue
            # An Ingress of another controller also switches pic off by dropping its opt-in. But if
            # pic has forgotten the host's sources, that Ingress may never have opted in.
            lacks_opt_in = desired.ignored.get(source.key, NO_STOP).reason is Ignored.LOCAL
            if subject.is_awaited or not lacks_opt_in:
                return False
        return bool(sources)

    def _find_remaining_sources(self, subject: Subject, desired: Desired) -> list[Ingress]:
        """Return the sources of a live host that still exist; empty for any other subject.

        A live host records only some of its sources, and behind a Gateway none. So the sources that
        name the host count too, but only in a namespace that is known to own it. A source that has
        never asked for the host does not count. Otherwise its `enabled: "false"` would make the
        removal look intended when the real Ingress is deleted by mistake.
        """
        if not (isinstance(subject, HostSubject) and subject.live):
            return []
        uids = _collect_source_uids(subject.live) & self._sources_by_uid.keys()
        sources = [self._sources_by_uid[uid] for uid in uids]
        naming_the_host = desired.named_by.get(subject.id, ())
        sources.extend(
            source for source in naming_the_host if _counts_as_source(source, subject, desired)
        )
        return sources

    def loses_conflict(self, subject: Subject) -> bool:
        """Say whether a live host is removed because another stack had it first."""
        conflict = stack_conflicts.find_conflict(subject.id, self._inventory, self._memory)
        return conflict is not None and conflict.is_lost

    def is_gone_without_pic(self, host: str) -> bool:
        """Say whether a host's objects are gone already, or Kubernetes deletes them."""
        is_registered = host in self._memory.register.hosts
        lives = self._inventory.get_own_objects(host)
        return is_registered and all(map(self._is_garbage_collected, lives))

    def is_lost(self, host: str) -> bool:
        """Say whether a host has no object, although the last run has left it exposed."""
        entry = self._memory.register.hosts.get(host)
        if entry is None or entry.gone or entry.closed or entry.second_name_of:
            return False
        inventory = self._inventory
        # A resource of others may be pic's former one, which someone has taken back.
        if inventory.get_own_objects(host) or inventory.find_blocking_object(host, None):
            return False
        # The host returns by itself once Kubernetes has deleted its old object.
        is_replaced = any(live.host == host for live in inventory.going)
        return not (is_replaced or host in self.left_with_operator) and self._memory.is_confirmed(
            host
        )

    @cached_property
    def left_with_operator(self) -> set[str]:
        """The registered hosts that only an object of the stack's former operator has.

        Such a stack has switched from the operator's PangolinResources to Pangolin's API. It
        neither plans nor removes these hosts, so they must not be recorded as gone.
        """
        operated = {live.host for live in self._snapshot.operated if not live.going}
        # Only the entry of a host that pic has written to Pangolin itself has a `spec_hash`.
        unmoved = {entry.host for entry in self.entries if not entry.spec_hash}
        return (operated & unmoved) - self.live_ids

    def _find_known_host(self, resource: Resource) -> HostSubject | None:
        """Return the subject of a planned host that is live or registered; None for a new host."""
        entry = self._memory.find_entry(resource.host)
        live_objects = self._inventory.get_own_objects(resource.host)
        live = live_objects[0] if live_objects else None
        if len(live_objects) > 1:
            # Of several objects, take the registered one, else the planned one, else the first.
            registered_key = entry.key if entry else None
            live = max(
                live_objects,
                key=lambda candidate: (
                    candidate.key == registered_key,
                    candidate.key == resource.key,
                ),
            )
        # If the register disagrees with the live object about the namespace, the object counts.
        if live and (entry is None or entry.namespace != live.namespace):
            entry = make_entry_from_live(live)
        # If another stack had the host last, the entry is from its register, and reports name it.
        inherited = None if live else self._memory.find_inherited_entry(resource.host)
        stack = inherited.stack if inherited else ""
        if entry is None:
            return None
        return self._make_subject(entry, live=live, planned=resource, stack=stack)

    def _make_subject(
        self, entry: HostEntry, live: LiveResource | None, planned: Resource | None, stack: str = ""
    ) -> HostSubject:
        """Return the subject for an entry, completed by the host's objects and last write."""
        host = entry.host
        others = (other for other in self._list_live_objects(host, planned) if other is not live)
        objects = (live, *others) if live else tuple(others)
        is_confirmed = self._memory.is_confirmed(host)
        to_clear = self._memory.find_access_to_clear(host)
        # `to_clear` has a value for each part of the access that the last write was meant to
        # remove, if that write may have failed. A credential, such as a password, that the entry
        # has is wanted again, so it does not count.
        credentials_to_clear = frozenset(
            credential
            for credential in CREDENTIALS
            if credential not in entry.access.credentials
            and getattr(to_clear, credential) is not None
        )
        # In a rebuilt cluster, the source of a resource in Pangolin may still arrive. An operator's
        # object (not `is_observed`) names its own source, so pic need not wait for that source.
        is_awaited = bool(live and live.is_observed) and self._memory.is_awaited(host)
        return HostSubject(
            id=host,
            entry=entry,
            live=live,
            planned=planned,
            stack=stack,
            objects=objects,
            is_confirmed=is_confirmed,
            confirmed_lists=self._memory.list_confirmed_lists(host),
            credentials_to_clear=credentials_to_clear,
            is_awaited=is_awaited,
        )

    def _list_live_objects(self, host: str, planned: Resource | None) -> list[LiveResource]:
        """Return all live objects whose protection counts for a host.

        This stack's objects come first. Then comes an object that is not yet this stack's, if the
        planned resource takes it over, and last the objects that are being deleted.
        """
        inventory = self._inventory
        taken_over = inventory.list_adopted_objects(host, planned.key) if planned else ()
        # Objects that are being deleted count, so that a host keeps its login when it is recreated.
        return [
            *inventory.get_own_objects(host),
            *taken_over,
            *inventory.get_terminating_objects(host),
        ]

    def _is_garbage_collected(self, live: LiveResource) -> bool:
        """Say whether Kubernetes deletes an object, since every Ingress that owns it is gone.

        The result is False where pic cannot know: in a namespace outside `pic:namespaces`, or for a
        kind of owner that the run has not read.
        """
        if not live.owners or is_outside_namespaces(live.namespace, self._settings):
            return False
        if not _collect_source_uids(live).isdisjoint(self._existing_uids):
            return False
        return all(has_listed(owner.kind, self._snapshot, self._settings) for owner in live.owners)


class RecordSubjects:
    """Finds the DNS records that the guard judges. `HostSubjects` describes the attributes."""

    def __init__(
        self,
        request: PlanRequest,
        planned: Mapping[str, Record],
        of_unreadable_sources: Collection[str],
    ) -> None:
        self._of_unreadable_sources = of_unreadable_sources
        self._snapshot = request.snapshot
        self._memory = request.memory
        records = request.snapshot.records
        self._live = {
            make_record_id(record): record
            for record in markers.select_managed_records(records or (), planned)
        }
        self.planned = planned
        # Records that were not read cannot be judged, and no run deploys them.
        self.known = {} if records is None else {name: self._make_subject(name) for name in planned}
        self.entries = self._memory.register.records.values()
        self.live_ids = set(self._live)
        self.closed: set[str] = set()
        # Before the first register, the namespaces are unknown, and all records count together.
        self.live_counts = {"": len(self._live)}
        self.count = len(self._live)

    def find_removed(self, staying: Collection[str]) -> Iterator[RecordSubject]:
        """Yield each live record that pic would delete."""
        return map(self._make_subject, sorted(self.live_ids.difference(staying)))

    def find_live(self, name: str) -> RecordSubject | None:
        """Return the subject of a live record, whether it is planned or not; None if not live."""
        return self._make_subject(name) if name in self._live else None

    def any_source_stays(self, staying: Collection[str]) -> bool:
        """Say whether the source of some live record is also a source of a record that stays."""
        # An owner's `entry` is its kind and name as the register has them, such as `Ingress/web`.
        owners = {
            (owner.namespace, owner.entry)
            for name in staying
            for owner in self.planned[name].owners
        }
        entries = filter(None, map(self._memory.find_record_entry, self._live))
        return any((entry.namespace, entry.source) in owners for entry in entries)

    def is_given_up(self, name: str) -> bool:
        """Say whether pic would remove a record if the new namespace did not ask for it.

        The result is False if the record may belong to another stack, or to a source that pic
        cannot read.
        """
        return name not in self._live or name in self._removable

    def is_disabled(self, subject: Subject, _desired: Desired) -> bool:
        """Say whether a record is removed because its host was renamed in Pangolin's dashboard.

        pic follows such a rename, so the removal of the old name's record is intended. A record
        that its Ingress switches off counts like any other removal.
        """
        if subject.entry.gone_by is GoneBy.RENAMED:
            return True  # A killed run has noted the rename, but has not deleted the record.
        if subject.is_awaited or subject.entry.marks:
            return False  # Its removal already waits for another reason than the rename.
        return subject.entry.host in self._memory.new_names

    def loses_conflict(self, subject: Subject) -> bool:
        """Say whether a live record is removed because another stack had it first."""
        rivals = self._rival_records.get(subject.id, ())
        conflict = conflicts.find_record_conflict(subject.id, rivals, self._memory)
        return conflict is not None and conflict.is_lost

    @cached_property
    def _rival_records(self) -> Mapping[str, list[LiveRecord]]:
        """The live records of others that have the same id as a record of this stack, by id.

        They matter only for conflicts between stacks, so this is empty without other stacks.
        """
        if not self._memory.other_stacks:
            return {}
        rivals: dict[str, list[LiveRecord]] = {}
        for record in self._snapshot.records or ():
            if not record.ours and make_record_id(record) in self._live:
                rivals.setdefault(make_record_id(record), []).append(record)
        return rivals

    @cached_property
    def _removable(self) -> Collection[str]:
        """The ids of the live records that pic would delete if no source asked for them.

        Such a record surely belongs to this stack, and not to a source that pic cannot parse.
        """
        # With no planned ids, this selects only the records that are surely ours.
        surely_ours = map(
            make_record_id, markers.select_managed_records(self._live.values(), planned=())
        )
        return set(surely_ours).difference(self._of_unreadable_sources)

    def _make_subject(self, name: str) -> RecordSubject:
        """Return the subject of a record, with an empty entry if no register has the record.

        If the record is not live and another stack had it last, the entry is that stack's.
        """
        live = self._live.get(name)
        planned = self.planned.get(name)
        inherited = self._memory.find_inherited_record(name) if live is None else None
        if inherited:
            return RecordSubject(
                id=name, entry=inherited.entry, live=None, planned=planned, stack=inherited.stack
            )
        entry = self._memory.find_record_entry(name) or RecordEntry(name, ip="", namespace="")
        # The source may still arrive after a rebuild of the cluster. It may also arrive if the
        # record's comment in Pi-hole names this stack, but the register lacks the record
        # (`UNPROVEN`).
        is_awaited = live is not None and (
            live.doubt == markers.UNPROVEN or self._memory.is_awaited(name)
        )
        return RecordSubject(
            id=name, entry=entry, live=live, planned=planned, is_awaited=is_awaited
        )


def has_listed(kind: str, snapshot: Snapshot, settings: Settings) -> bool:
    """Say whether the run has listed the sources of a kind, such as HTTPRoute.

    Only then does a source that is missing from the snapshot count as deleted.
    """
    # Without any Gateway, the API server may just not serve the Gateway API at the moment.
    if kind not in (names.INGRESS, names.SERVICE) and not snapshot.gateways:
        return False
    return settings.reads_kind(kind)


def is_outside_namespaces(namespace: str | None, settings: Settings) -> bool:
    """Say whether `pic:namespaces` leaves a namespace out; False if the namespace is unknown."""
    listed = settings.namespaces
    return bool(listed) and namespace is not None and namespace not in listed


def _counts_as_source(source: Ingress, host: HostSubject, desired: Desired) -> bool:
    """Say whether an Ingress or route that names a host counts as a source of the live host.

    The source must be in a namespace that owns the host. It must also ask for the host, or be
    switched off after it may have asked. Otherwise any namespace could exempt the host from the
    limit on removals, with an Ingress that names the host and has `enabled: "false"`.
    """
    if source.namespace not in host.entry.owners:
        return False
    # A source does not ask for the host if pic ignores it anyway, as an Ingress of another class,
    # or if its annotations publish it under another name (`renames_hosts`).
    if source.key not in desired.ignored and not annotations.read(source.annotations).renames_hosts:
        return True
    return _is_off(source, desired) and _may_have_asked(source, host)


def _is_off(source: Ingress, desired: Desired) -> bool:
    """Say whether a source has `enabled: "false"`, or inherits that from its Gateway."""
    is_inherited = desired.ignored.get(source.key) is selection.DISABLED
    return is_inherited or annotations.read(source.annotations).enabled is Switch.OFF


def _may_have_asked(source: Ingress, host: HostSubject) -> bool:
    """Say whether a source may have asked for a host in an earlier run.

    That is so if the host's entry names the source. If the host `is_awaited`, pic may have
    forgotten its sources, so any source may have asked. The exception is a host behind an ingress
    controller or a Gateway (`proxy`) whose entry lists all its sources there.
    """
    if _has_asked(source, host.entry):
        return True
    entry_lists_all_sources = host.entry.proxy is not None and bool(host.entry.proxy.sources)
    return host.is_awaited and not entry_lists_all_sources


def _has_asked(source: Ingress, entry: HostEntry) -> bool:
    """Say whether the register entry of a host names a source as one that has asked for it.

    An entry names one source, such as `Ingress/web`. For a host behind a proxy, it also has a short
    hash (`hash_source`) of each source.
    """
    if source.owner.entry == entry.source:
        return True
    return entry.proxy is not None and hash_source(source.about) in entry.proxy.sources


def _collect_source_uids(live: LiveResource) -> set[str]:
    """Return the uids of the sources of a live object, as labels have them."""
    return {names.make_label_value(owner.uid) for owner in live.sources} - {""}
