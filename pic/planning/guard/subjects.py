"""Makes hosts and DNS records into the subjects that `pic.planning.guard.judge` decides about.

A subject has an id, a register entry, a live form and a planned form. This module says how the
forms of each kind differ, and in which words. Digests are made of these words, so they must stay.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property
from operator import attrgetter

from pic.core import wording
from pic.core.frozen import frozen
from pic.model import names
from pic.model.access import LOCKS
from pic.model.backends import Backend
from pic.model.ingress import Ingress
from pic.model.notices import Ref, Verdict
from pic.model.plan import KIND, LiveRecord, LiveResource, Record, Resource, record_id
from pic.model.policy import AccessPolicy, Part
from pic.model.ports import Port
from pic.model.register import HostEntry, RecordEntry
from pic.model.secrets import Stamp
from pic.planning.hosts import protections, stack_conflicts, weakening
from pic.planning.ownership import change_reasons, conflicts, moves
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.markers import UNPROVEN
from pic.planning.ownership.memory import PlanRequest
from pic.planning.ownership.next_register import entry_of_live, tunnel_of
from pic.planning.sources import annotations, selection
from pic.planning.sources.annotations import Switch
from pic.settings.parse import Settings

# What stays and what would come in its place, as a report shows them.
Difference = tuple[str, str]
REMOVALS = (Verdict.REMOVED, Verdict.OUTSIDE)
_ADDRESS = attrgetter("ip", "port")


@frozen
class HostSubject:
    """A host that pic remembers or has live.

    Attributes:
        stack: The other stack whose register has the entry; empty for ours.
        objects: `live`, and what else protects the host: one that is going, or is taken over.
        is_confirmed: Whether its last write is known to be complete.
        ending: The locks that an unconfirmed write was to end, and that the entry no longer has.
        is_awaited: Whether its source may just not have arrived yet, as after a rebuild.
    """

    id: str
    entry: HostEntry
    live: LiveResource | None
    planned: Resource | None
    stack: str = ""
    objects: tuple[LiveResource, ...] = ()
    is_confirmed: bool = True
    ending: frozenset[str] = frozenset()
    is_awaited: bool = False

    @property
    def port(self) -> Port | None:
        """Its port, if it is one."""
        return self.entry.port

    @property
    def current(self) -> LiveResource | None:
        """The object that a change of the host is written to; None if it needs a new one."""
        return next((it for it in self.objects if not it.going), None)

    @property
    def is_moving(self) -> bool:
        """Whether a run has begun to move it to its namespace, and may not have finished."""
        return moves.is_unfinished(self.entry, self.live, is_confirmed=self.is_confirmed)

    @property
    def has_former_backend(self) -> bool:
        """Whether it still leads to a backend of the namespace that it has moved from."""
        return moves.has_former_backend(self.entry, self.live)

    @property
    def approved(self) -> AccessPolicy:
        """Who may get in without another acknowledgement."""
        policy = weakening.approved(self.entry, self.objects, is_confirmed=self.is_confirmed)
        # To keep these for a hold would put the old namespace's password before the new backend.
        # Of a move by release 0.2, the register has only `moved_from`.
        if self.ending and (self.is_moving or self.entry.moved_from):
            for lock in self.ending:
                policy = policy.setting(Part(lock), None)
        return policy

    @property
    def namespace(self) -> str:
        """The namespace that has its object now."""
        return self.live.namespace if self.live else self.entry.namespace

    @property
    def owners(self) -> tuple[str, ...]:
        """The namespaces that own it now."""
        return self.entry.tenants or (self.namespace,)

    def is_moved_by(self, resource: Resource) -> bool:
        """Say whether a resource would give it other owners, or its object another namespace."""
        if resource.namespace != self.namespace:
            return True
        return self.namespace == self.entry.namespace and moves.is_move(self.entry, resource)

    @property
    def place(self) -> str:
        """What stays while its removal is held."""
        owners = " and ".join(self.owners) or self.entry.owners_in_words
        return f"{owners} ({protections.shown(self.approved)})"

    @property
    def named_place(self) -> str:
        """The same, as a digest names it."""
        return _named(self.namespace, self.entry.declared)

    @property
    def about(self) -> Ref:
        """What a notice is about: the Ingress that would change the host, whose owner must know."""
        planned, live = self.planned, self.live
        if owners := (planned.owners if planned else ()) or (live.owners if live else ()):
            return owners[0].about
        if live and live.published:
            return live.about
        return Ref(KIND, self.entry.namespace, live.name if live else self.id)

    def claim(self) -> tuple[Difference, Difference, str] | None:
        """Return how it would go to another namespace, in words and for a digest, and who asks."""
        entry, planned = self.entry, self.planned
        if planned is None or not moves.is_move(entry, planned):
            return None
        old, new = _within(entry.namespace, self.stack), planned.namespace
        named = _named(old, entry.declared), _named(new, planned.spec.policy)
        asking = planned.owners[0].about.title
        reason = f"{asking} asks for the host from another namespace"
        if moves.changes_owners(entry, planned):
            old = _within(entry.owners_in_words, self.stack)
            if planned.tenants:
                new = " and ".join(planned.tenants)
                reason = f"the routes of {new} ask for the host through {asking}"
        after = protections.shown(weakening.after(planned, self.current))
        places = f"{old} ({protections.shown(self.approved)})", f"{new} ({after})"
        return places, named, reason

    def foreign_secrets(self) -> dict[Part, str]:
        """Return the Secrets that it would get from a namespace that does not own it, by lock."""
        planned = self.planned
        if planned is None or not planned.tenants or not self.entry.owners:
            return {}
        # The Gateway may name a Secret for all its hosts, and what the host has was approved.
        trusted = {planned.namespace, *planned.tenants}
        had = {Stamp.of(it).secret for it in self.entry.access.locks.values()}
        stamps = {Part(lock): Stamp.of(it) for lock, it in planned.spec.access.locks.items()}
        return {
            lock: it.secret
            for lock, it in stamps.items()
            if it.namespace not in trusted and it.secret not in had
        }

    def other_tunnel(self) -> Difference | None:
        """Return both tunnels if the new one is in another namespace. An unknown one is not."""
        if self.planned is None or self.planned.held:
            return None
        old, new = self.entry.tunnel, tunnel_of(self.planned)
        if old == new or not (old and new):
            return None
        return (old, new) if old.partition("/")[0] != new.partition("/")[0] else None

    def other_address(self) -> Difference | None:
        """Return the addresses if a live one is gone, or the tunnel has another name."""
        if self.live is None or self.planned is None or self.planned.held:
            return None
        if self.has_former_backend:
            return None  # its move has passed the guard, and only has to be finished
        old, new = self.live.spec, self.planned.spec
        was, will = old.tunnel, new.tunnel
        renamed = was and will and was.name != will.name and not {*was.sites} <= {*will.sites}
        if renamed or not {*map(_ADDRESS, old.targets)} <= {*map(_ADDRESS, new.targets)}:
            return _addresses(old.targets), _addresses(new.targets)
        return None

    def with_tunnels(self, addresses: Difference) -> Difference:
        """Add the names of both tunnels to the addresses, if they differ."""
        was, will = (it and it.spec.tunnel for it in (self.live, self.planned))
        if not (was and will) or was.name == will.name:
            return addresses
        return f"{addresses[0]} through {was.name}", f"{addresses[1]} through {will.name}"


@frozen
class RecordSubject:
    """A DNS record that pic remembers or has live. Its members are those of `HostSubject`."""

    id: str
    entry: RecordEntry
    live: LiveRecord | None
    planned: Record | None
    stack: str = ""
    is_awaited: bool = False

    @property
    def port(self) -> None:
        """A port has no records."""
        return None

    @property
    def namespace(self) -> str | None:
        """The namespace that has it now; None if unknown, since only the register tells."""
        return self.entry.namespace or None

    @property
    def owners(self) -> tuple[str, ...]:
        """The same; empty if unknown."""
        return (self.entry.namespace,) if self.entry.namespace else ()

    @property
    def place(self) -> str:
        """What stays while its removal is held."""
        return self.live.ip if self.live else ""

    named_place = place

    @property
    def about(self) -> Ref:
        """What a notice is about. Those who ask for the record, or had it, must know."""
        sources = [it.about for it in self.planned.owners] if self.planned else []
        kind, _, name = self.entry.source.partition("/")
        if name:
            sources.append(Ref(kind, self.entry.namespace, name))
        return Ref("DNS record", "", self.id, sources=tuple(dict.fromkeys(sources)))

    def claim(self) -> tuple[Difference, Difference, str] | None:
        """Return how it would go to another namespace, in words and for a digest, and who asks."""
        entry, planned = self.entry, self.planned
        if planned is None or not planned.owners or not entry.namespace:
            return None
        owner = planned.owners[0]
        if owner.namespace in ("", entry.namespace):
            return None
        old = _within(entry.namespace, self.stack)
        places = (f"{old} ({entry.ip})", f"{owner.namespace} ({planned.ip})")
        return places, places, f"{owner.about.title} asks for the record from another namespace"

    def other_tunnel(self) -> Difference | None:
        """Return None: a record has no tunnel."""
        return None

    def other_address(self) -> Difference | None:
        """Return both addresses if they differ, unless the record only follows its proxy."""
        live, planned = self.live, self.planned
        if planned and planned.proxy and planned.proxy == self.entry.proxy:
            return None
        return (live.ip, planned.ip) if live and planned and live.ip != planned.ip else None


Subject = HostSubject | RecordSubject


@frozen
class GuardedChange:
    """What a plan would do to a subject, and why that needs an acknowledgement.

    Attributes:
        vacates: Whether the subject goes while the change is held, as its namespace gave it up.
        named: What a digest of release 0.2 names in place of `difference`.
        earlier: The same for the releases before that.
        parts: The parts of the host's access that do not open while it is held.
        is_loss: Whether it is the end of a login or a block, and no other weakening.
        ignores_limit: Whether it is held however many changes of its kind the settings allow.
        foreign_locks: The locks that would come from the Secret of another namespace.
        passes_in_time: Whether it only waits until earlier removals leave `pic:removalWindow`.
        tokens: For a change of the way through a proxy, what the register notes of its approval.
        meanwhile: As in `Held`.
        is_withheld: As in `Held`.
        opens: As in `Held`.
    """

    verdict: Verdict
    subject: Subject
    difference: Difference
    reason: str
    vacates: bool = False
    named: Difference | None = None
    earlier: Difference | None = None
    parts: frozenset[Part] = frozenset()
    is_loss: bool = False
    ignores_limit: bool = False
    foreign_locks: frozenset[Part] = frozenset()
    passes_in_time: bool = False
    tokens: tuple[str, ...] = ()
    meanwhile: str = ""
    is_withheld: bool = False
    opens: bool = False

    @property
    def is_about_access(self) -> bool:
        """Whether a host can take its new backends while this change is held."""
        return bool(self.foreign_locks) or (self.verdict is Verdict.WEAKENED and not self.tokens)

    @property
    def token(self) -> Difference:
        """What its digest in release 0.2 names."""
        return self.named or self.difference


def ids_of(changes: Iterable[GuardedChange]) -> set[str]:
    """Return the hosts and the ids of the records that some changes are about."""
    return {change.subject.id for change in changes}


class HostSubjects:
    """The hosts of a plan.

    Attributes:
        planned: The planned resources by host.
        known: The planned hosts that pic remembers or has live, by host.
        entries: All that the register has of this kind.
        live_ids: The hosts of our live objects.
        live_counts: How many of those objects each namespace has.
        count: Of how many hosts a limit allows a share.
    """

    def __init__(
        self, request: PlanRequest, inventory: Inventory, planned: Mapping[str, Resource]
    ) -> None:
        self._settings, self._snapshot = request.settings, request.snapshot
        self._memory, self._inventory = request.memory, inventory
        self._ours = inventory.ours
        self.planned = planned
        self.known = {it.id: it for it in filter(None, map(self._subject, planned.values()))}
        self.entries = self._memory.register.hosts.values()
        self.live_ids = {live.host for live in self._ours}
        self.live_counts = Counter(live.namespace for live in self._ours)
        self.count = max(sum(not it.gone for it in self.entries), len(self._ours))

    def why_retargeted(self) -> str:
        """Return why a change over the limit is held."""
        return (
            "too many hosts would change their backend or tunnel in one run"
            f" ({wording.setting('maxRetargeted')})"
        )

    def why_removed(self) -> str:
        """Return why a removal over the limit is held."""
        return (
            f"the removals would exceed the limit for hosts ({wording.setting('maxRemovals')},"
            f" {wording.setting('removalWindow')})"
        )

    @cached_property
    def _ingresses(self) -> Mapping[str, Ingress]:
        return {names.label_value(it.uid): it for it in self._snapshot.ingresses}

    @cached_property
    def _existing(self) -> frozenset[str]:
        unreadable = (names.label_value(it.uid) for it in self._snapshot.unreadable)
        return frozenset((*self._ingresses, *unreadable))

    def gone(self, staying: Collection[str]) -> Iterator[HostSubject]:
        """Yield each live object that pic would delete: Kubernetes deletes the others itself."""
        for live in self._ours:
            if live.host and live.host not in staying and not self._is_collected(live):
                entry = self._memory.entry(live.host) or entry_of_live(live)
                yield self._host(entry, live, None)

    def live(self, host: str) -> HostSubject | None:
        """Return a host with its live object, whether it is planned or not; None without one."""
        lives = self._inventory.ours_for(host)
        if not lives:
            return None
        if host in self.known:
            return self.known[host]
        return self._host(self._memory.entry(host) or entry_of_live(lives[0]), lives[0], None)

    def with_a_past(self, resource: Resource) -> HostSubject | None:
        """Return a planned host that has or had protection to compare with; None for a new one."""
        if known := self.known.get(resource.host):
            return known
        objects = self._others(resource.host, resource)
        entry = entry_of_live(objects[0]) if objects else self._memory.last_entry(resource.host)
        return self._host(entry, None, resource) if entry else None

    def current(self, resource: Resource) -> LiveResource | None:
        """Return the live object that a resource is written to; None if it needs a new one."""
        objects = self._others(resource.host, resource)
        own = (it for it in objects if it.key == resource.key)
        return next((it for it in (*own, *objects) if not it.going), None)

    def leaving(self, staying: Collection[str]) -> dict[str, AccessPolicy]:
        """Return the protection of each live host that the run removes.

        Tenants can write an operator's objects, so those count only while the register is empty.
        """
        going = [it for it in self.gone(staying) if it.live]
        if self._memory.register.hosts:
            going = [it for it in going if it.live and it.live.published]
        return {it.id: it.approved for it in going}

    def keep_a_source(self, staying: Collection[str]) -> bool:
        """Say whether the Ingress of a live host has one of those that stay."""
        owners = (owner for host in staying for owner in self.planned[host].owners)
        exposed = {names.label_value(owner.uid) for owner in owners}
        return any(exposed & _owner_uids(live) for live in self._ours)

    def may_vacate(self, host: str) -> bool:
        """Say whether a host may go that the plan gives to another namespace.

        It stays if its owner only asks for it through a Gateway of another namespace, or back.
        """
        return moves.changes_owners(self.known[host].entry, self.planned[host])

    def is_disabled(self, subject: Subject) -> bool:
        """Say whether every Ingress of a live host has switched pic off."""
        uids = _owner_uids(subject.live) if isinstance(subject.live, LiveResource) else set()
        owners = [self._ingresses[uid] for uid in uids & self._ingresses.keys()]
        return bool(owners) and all(map(self._is_off, owners))

    def _is_off(self, ingress: Ingress) -> bool:
        if selection.controller_of(ingress, self._settings):
            return not selection.opts_in(ingress)
        return annotations.read(ingress.annotations).enabled is Switch.OFF

    def yields(self, subject: Subject) -> bool:
        """Say whether a live host goes because another stack had it first."""
        conflict = stack_conflicts.conflict_over(subject.id, self._inventory, self._memory)
        return conflict is not None and conflict.is_lost

    def collected(self, staying: Collection[str]) -> Iterator[str]:
        """Yield the other remembered hosts, of which Kubernetes leaves no object."""
        for host in self._memory.register.hosts.keys() - staying:
            if all(map(self._is_collected, self._inventory.ours_for(host))):
                yield host

    def _subject(self, resource: Resource) -> HostSubject | None:
        entry, lives = self._memory.entry(resource.host), self._inventory.ours_for(resource.host)
        live = lives[0] if lives else None
        if len(lives) > 1:
            # Of several objects, the remembered one counts, else the one that stays.
            preferred = (entry.key if entry else None, resource.key)
            live = min(lives, key=lambda it: preferred.index(it.key) if it.key in preferred else 2)
        if live and (entry is None or entry.namespace != live.namespace):
            entry = entry_of_live(live)
        theirs = None if live else self._memory.inherited(resource.host)
        stack = theirs.stack if theirs else ""
        return self._host(entry, live, resource, stack) if entry else None

    def _host(
        self, entry: HostEntry, live: LiveResource | None, planned: Resource | None, stack: str = ""
    ) -> HostSubject:
        host = entry.host
        others = (it for it in self._others(host, planned) if it is not live)
        objects = (live, *others) if live else tuple(others)
        is_confirmed = self._memory.is_confirmed(host)
        ended = self._memory.access_to_clear(host)
        unnamed = (it for it in LOCKS if it not in entry.access.locks)
        ending = frozenset(it for it in unnamed if getattr(ended, it) is not None)
        # An operator's object says itself whose it is.
        is_awaited = bool(live and live.published) and self._memory.is_awaited(host)
        return HostSubject(
            host, entry, live, planned, stack, objects, is_confirmed, ending, is_awaited
        )

    def _others(self, host: str, planned: Resource | None) -> list[LiveResource]:
        inventory = self._inventory
        taken = inventory.taken_over(host, planned.key) if planned else ()
        # A host that loses its object for a moment must not lose its login with it.
        return [*inventory.ours_for(host), *taken, *inventory.going_for(host)]

    def _is_collected(self, live: LiveResource) -> bool:
        """Say whether Kubernetes deletes an object, since every Ingress that owns it is gone."""
        if not live.owners or is_outside(live.namespace, self._settings):
            return False
        is_gone = _owner_uids(live).isdisjoint(self._existing)
        return is_gone and all(self._sees(owner.kind) for owner in live.owners)

    def _sees(self, kind: str) -> bool:
        """Say whether an owner of a kind would be in the snapshot if it existed."""
        # Without any Gateway, the API server may just not serve the Gateway API at the moment.
        has_kind = kind in (names.INGRESS, names.SERVICE) or bool(self._snapshot.gateways)
        return has_kind and self._settings.reads(kind)


class RecordSubjects:
    """The DNS records of a plan, by their id. Its members are those of `HostSubjects`."""

    def __init__(
        self, request: PlanRequest, planned: Mapping[str, Record], perhaps_wanted: Collection[str]
    ) -> None:
        self._perhaps_wanted = perhaps_wanted
        self._snapshot, self._memory = request.snapshot, request.memory
        records = request.snapshot.records
        self._live = {record_id(it): it for it in change_reasons.counted(records or (), planned)}
        self.planned = planned
        # Records that were not read cannot be judged, and no run deploys them.
        self.known = {} if records is None else {it: self._subject(it) for it in planned}
        self.entries = self._memory.register.records.values()
        self.live_ids = set(self._live)
        # Before the first register, the namespaces are unknown, and all records count together.
        self.live_counts = {"": len(self._live)}
        self.count = len(self._live)

    def why_retargeted(self) -> str:
        """Return why a change over the limit is held."""
        return f"too many records would change in one run ({wording.setting('maxRetargeted')})"

    def why_removed(self) -> str:
        """Return why a removal over the limit is held."""
        return f"the removals would exceed the limit for records ({wording.setting('maxRemovals')})"

    def gone(self, staying: Collection[str]) -> Iterator[RecordSubject]:
        """Yield each live record that pic would delete."""
        return map(self._subject, sorted(self.live_ids.difference(staying)))

    def live(self, name: str) -> RecordSubject | None:
        """Return a record that is live, whether it is planned or not; else None."""
        return self._subject(name) if name in self._live else None

    def keep_a_source(self, staying: Collection[str]) -> bool:
        """Say whether the Ingress of a live record has one of those that stay."""
        owners = {(it.namespace, it.entry) for name in staying for it in self.planned[name].owners}
        entries = filter(None, map(self._memory.record, self._live))
        return any((entry.namespace, entry.source) in owners for entry in entries)

    def may_vacate(self, name: str) -> bool:
        """Say whether a record would go if no other namespace claimed it."""
        return name not in self._never_removed

    def is_disabled(self, _subject: Subject) -> bool:
        """Return False: a record that its Ingress switches off counts like any other removal."""
        return False

    def yields(self, subject: Subject) -> bool:
        """Say whether a live record goes because another stack had it first."""
        conflict = conflicts.of_record(subject.id, self._foreign.get(subject.id, ()), self._memory)
        return conflict is not None and conflict.is_lost

    @cached_property
    def _foreign(self) -> Mapping[str, list[LiveRecord]]:
        """The records of others that have the id of one of ours."""
        found: dict[str, list[LiveRecord]] = {}
        for record in (self._snapshot.records or ()) if self._memory.other_stacks else ():
            if not record.ours and record_id(record) in self._live:
                found.setdefault(record_id(record), []).append(record)
        return found

    @cached_property
    def _never_removed(self) -> Collection[str]:
        """The records that may not be ours, or that an Ingress may want which pic cannot read."""
        live = self._live.values()
        sure = set(map(record_id, change_reasons.counted(live, ())))
        return (self.live_ids - sure) | self.live_ids.intersection(self._perhaps_wanted)

    def _subject(self, name: str) -> RecordSubject:
        if name not in self._live and (theirs := self._memory.inherited_record(name)):
            return RecordSubject(name, theirs.entry, None, self.planned.get(name), theirs.stack)
        entry = self._memory.record(name) or RecordEntry(name, "", "")
        live = self._live.get(name)
        is_awaited = live is not None and (live.doubt == UNPROVEN or self._memory.is_awaited(name))
        return RecordSubject(name, entry, live, self.planned.get(name), is_awaited=is_awaited)


def is_outside(namespace: str | None, settings: Settings) -> bool:
    """Say whether `pic:namespaces` leaves a namespace out. An unknown one may be listed."""
    listed = settings.namespaces
    return bool(listed) and namespace is not None and namespace not in listed


def _within(namespace: str, stack: str) -> str:
    return f"{namespace} of stack {stack}" if stack else namespace


def _named(namespace: str, policy: AccessPolicy) -> str:
    return f"{namespace} ({protections.token(policy)})"


def _owner_uids(live: LiveResource) -> set[str]:
    """Return the uids of the owners, as labels have them."""
    return {names.label_value(owner.uid) for owner in live.sources} - {""}


def _addresses(targets: Collection[Backend]) -> str:
    return ", ".join(sorted({f"{target.ip}:{target.port}" for target in targets}))
