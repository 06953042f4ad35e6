"""Looks up live objects by host or owner, and turns a live object into its own declaration.

A live object is what exists for a host: a PangolinResource in the cluster, or a resource in
Pangolin itself. Planning asks here whether a host such as wiki.example.com has one already, and
whether this stack may change it. The answers also draw on the register, in which pic keeps an entry
with the owner and the access of each host.

A source is an Ingress, an HTTPRoute or a Service. It claims a host by asking for it.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from operator import attrgetter

from pic.core import wording
from pic.model import names
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.former_names import FormerName
from pic.model.ingress import Ingress, Key
from pic.model.notices import Notice, Reason, Ref
from pic.model.register import HostEntry, hash_source
from pic.model.resources import LiveResource, Resource
from pic.model.spec import TunnelRef
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.owner_kinds import OWN_KINDS, USABLE, OwnerKind

_KEY = attrgetter("namespace", "name")


class Inventory:
    """The live objects of a run, grouped by who owns them (`OwnerKind`) and by host.

    "Ours" means this stack's. The earlier stack is the one in `pic:adoptFrom`, and the predecessor
    is the Go controller that pic replaces. An object that Kubernetes is deleting counts as gone, if
    it was ours or could be taken over. Only `going`, `get_terminating_objects`,
    `list_reserving_objects` and `get_source_objects` return such an object.

    Attributes:
        adopt: Whether objects of the predecessor may be taken over.
        owner_kinds: Who owns each object, by namespace and name.
    """

    def __init__(self, live: Iterable[LiveResource], memory: Memory) -> None:
        self.memory = memory
        self.adopt = memory.ownership.adopt
        self.owner_kinds: dict[Key, OwnerKind] = {}
        # `_add_to_indexes` fills these. Each dict is keyed by host, except `_foreign_by_key`.
        self._ours: dict[str, list[LiveResource]] = defaultdict(list)
        self._ours_or_adoptable: list[LiveResource] = []
        self._earlier: dict[str, list[LiveResource]] = defaultdict(list)
        self._predecessors: dict[str, list[LiveResource]] = defaultdict(list)
        self._foreign: dict[str, list[LiveResource]] = defaultdict(list)
        self._foreign_by_key: dict[Key, LiveResource] = {}
        self._going: dict[str, list[LiveResource]] = defaultdict(list)
        for resource in sorted(live, key=_KEY):
            kind = memory.classify_owner(resource)
            # Whoever may write in a namespace can edit the host of an object there. So an object
            # that is or becomes ours (`USABLE`) is indexed by the host that pic made it for.
            self._add_to_indexes(
                memory.with_registered_host(resource) if kind in USABLE else resource, kind
            )

    def _add_to_indexes(self, live: LiveResource, kind: OwnerKind) -> None:
        """Put a live object into the indexes for its kind of owner.

        An object that is being deleted (`going`) is kept apart, if it is ours or could be taken
        over. `USABLE` is `OWN_KINDS` plus `EARLIER`, the stack in `pic:adoptFrom`. `PREDECESSOR` is
        the Go controller that pic replaces, and `self.adopt` allows taking over its objects.
        """
        is_adoptable = self.adopt and kind is OwnerKind.PREDECESSOR
        if kind in USABLE or (live.going and is_adoptable):
            self._ours_or_adoptable.append(live)
            if live.going:
                self._going[live.host].append(live)
                return
        self.owner_kinds[live.key] = kind
        if kind in OWN_KINDS:
            self._ours[live.host].append(live)
        elif kind is OwnerKind.EARLIER:
            self._earlier[live.host].append(live)
        elif kind is OwnerKind.PREDECESSOR:
            self._predecessors[live.host].append(live)
        else:
            self._foreign[live.host].append(live)
            self._foreign_by_key[live.key] = live

    @cached_property
    def _owned(self) -> Mapping[Key, list[LiveResource]]:
        """The live objects by the key of each source that owns them. Few plans need this index."""
        owned = defaultdict(list)
        for live in self._ours_or_adoptable:
            if not live.host:
                continue
            # With pic:ownerReferences false, an object has no `owners`. Its labels still name one
            # source, the oldest.
            source_in_labels = (
                live.labels.get(names.KIND_LABEL, names.INGRESS),
                live.labels.get(names.NAME_LABEL, ""),
            )
            owners = {(owner.kind, names.make_label_value(owner.name)) for owner in live.owners}
            for kind, name in owners | {source_in_labels}:
                owned[names.make_source_key(kind, live.namespace, name)].append(live)
        return owned

    @cached_property
    def ours(self) -> tuple[LiveResource, ...]:
        """Every live object of ours, by namespace and name."""
        return _sort_objects_by_key(self._ours)

    @property
    def earlier(self) -> tuple[LiveResource, ...]:
        """Every live object of the stack in `pic:adoptFrom` or named in `pic:takeOver`, sorted."""
        return _sort_objects_by_key(self._earlier)

    @property
    def going(self) -> tuple[LiveResource, ...]:
        """Every object of ours that Kubernetes is deleting, by namespace and name."""
        return _sort_objects_by_key(self._going)

    def get_terminating_objects(self, host: str) -> list[LiveResource]:
        """Return the objects of ours for a host that Kubernetes is deleting."""
        return self._going.get(host, [])

    def find_registered_entry(self, host: str, namespace: str) -> HostEntry | None:
        """Return the register's entry of a host, if the namespace has the host now; else None."""
        entry = self.memory.find_entry(host)
        return entry if entry and entry.namespace == namespace and not entry.gone else None

    def collect_former_names(self, source: Ingress) -> tuple[FormerName, ...]:
        """Return the former names of the roles and users who may log in to a source's hosts."""
        found = {}
        for entry in self._entries_with_former_names:
            is_of_source = (entry.namespace, entry.source) == (source.home, source.owner.entry)
            if not is_of_source or source.namespace not in entry.owners:
                continue
            # Behind a Gateway, `entry.source` is the Gateway, which all its routes share. So only
            # the route's hash shows whether this route has asked for the host.
            if entry.tenants and hash_source(source.about) not in entry.source_hashes:
                continue
            for former in entry.former_names:
                found[former.part, former.old, former.new] = former
        return tuple(sorted(found.values()))

    @cached_property
    def _entries_with_former_names(self) -> list[HostEntry]:
        entries = self.memory.register.hosts.values()
        return [entry for entry in entries if entry.former_names and not entry.gone]

    def is_confirmed(self, host: str) -> bool:
        """Say whether pic's last write of a host to Pangolin is known to be complete."""
        return self.memory.is_confirmed(host)

    def find_access_to_clear(self, host: str) -> Access:
        """Return the parts of a host's access that an unconfirmed write was to remove.

        Each such part has an empty value, and all other parts are None. A write to Pangolin is
        unconfirmed until a run has seen it complete.
        """
        return self.memory.find_access_to_clear(host)

    def find_registered_tunnel(self, host: str, namespace: str) -> TunnelRef | None:
        """Return the tunnel that a host of a namespace has in the register, or None."""
        entry = self.memory.find_entry(host)
        return TunnelRef.from_entry(entry) if entry and entry.namespace == namespace else None

    def find_registered_access(self, host: str) -> Access:
        """Return the access that pic has set for a host, even if the host's entry has expired."""
        entry = self.memory.find_entry(host) or self.memory.register.hosts.get(host)
        return entry.access if entry else NO_ACCESS

    def find_registered_tenants(self, host: str) -> tuple[str, ...]:
        """Return the namespaces that had routes for a host of a Gateway; empty if unknown."""
        entry = self.memory.find_entry(host)
        return entry.tenants if entry else ()

    def get_own_objects(self, host: str) -> list[LiveResource]:
        """Return our live objects for a host."""
        return self._ours.get(host, [])

    def get_earlier_objects(self, host: str) -> list[LiveResource]:
        """Return a host's live objects of the stack in `pic:adoptFrom`, or from `pic:takeOver`."""
        return self._earlier.get(host, [])

    def get_source_objects(self, ingress: Key) -> list[LiveResource]:
        """Return the live objects that a source owns, in this stack or that of `pic:adoptFrom`.

        Args:
            ingress: Its namespace and name. Other kinds have a prefix, as in `HTTPRoute/web`.
        """
        kind, slash, name = ingress[1].rpartition("/")
        # The index has each name as a label has it, which may be shortened.
        return self._owned.get((ingress[0], f"{kind}{slash}{names.make_label_value(name)}"), [])

    def find_registered_hosts(self, source: Ingress) -> list[str]:
        """Return the exposed hosts that the register has from a source, also beside others."""
        source_hash = hash_source(source.about)
        entries = self.memory.register.hosts.values()
        return [
            entry.host
            for entry in entries
            if not entry.gone and source_hash in entry.recorded_sources
        ]

    def find_blocking_object(self, host: str, adopted: LiveResource | None) -> LiveResource | None:
        """Return an object that is in the way of a host; None if the host is free.

        That is an object of another client or stack, or of the Go controller (the predecessor)
        while adoption is off. A run takes over only one object for a host, so a second candidate is
        in the way too.

        Args:
            host: The public host.
            adopted: The object that the plan takes over for this host, if any.
        """
        if not (host in self._foreign or host in self._predecessors or host in self._earlier):
            return None
        predecessors = () if self.adopt else self.get_predecessor_objects(host)
        foreign: list[LiveResource] = [*self._foreign.get(host, ()), *predecessors]
        return foreign[0] if foreign else self.find_unadopted_object(host, adopted)

    def describe_owning_stack(self, key: Key) -> str:
        """Return how a message names the stack of a foreign object, as far as its labels tell."""
        live = self._foreign_by_key.get(key)
        if live is None:
            return "another stack"
        label = live.labels.get(names.STACK_LABEL, "")
        if label == self.memory.ownership.stack:
            # A stack that was made a second time, elsewhere, has the same name as ours.
            stack_id = live.labels.get(names.STACK_ID_LABEL, "")
            return f"another stack with the name {label} and the id {stack_id}"
        return f"stack {label}" if label else "another stack"

    def find_former_stack_name(self, key: Key) -> str:
        """Return the name that this stack may have had when it made a foreign object; else empty.

        `key` is the object's namespace and name. After a rename, our objects look like another
        stack's.
        """
        if self.owner_kinds.get(key) is not OwnerKind.OTHER_STACK:
            return ""
        return self.memory.find_former_stack_name(self._foreign_by_key[key])

    def list_other_stack_objects(self, host: str) -> list[LiveResource]:
        """Return the objects for a host that bear the label of another stack."""
        lives = self._foreign.get(host, ())
        return [live for live in lives if self.owner_kinds[live.key] is OwnerKind.OTHER_STACK]

    def get_predecessor_objects(self, host: str) -> list[LiveResource]:
        """Return the objects for a host that were made by the Go controller, which pic replaces."""
        return self._predecessors.get(host, [])

    def list_adoptable_objects(self, host: str, claimants: Iterable[Ingress]) -> list[LiveResource]:
        """Return the objects for a host that may be taken over by the sources that claim the host.

        An object of the earlier stack, the one in `pic:adoptFrom`, need only be in the namespace of
        one of these sources, the `claimants`. The labels of the predecessor, the Go controller,
        prove less. So its object must name a claimant as its owner, and adoption must be on.
        """
        if host not in self._earlier and host not in self._predecessors:
            return []
        owners = {(ingress.home, ingress.uid) for ingress in claimants}
        namespaces = {namespace for namespace, _ in owners}
        earlier = [live for live in self._earlier.get(host, ()) if live.namespace in namespaces]
        if not self.adopt:
            return earlier
        of_predecessor = [
            live
            for live in self.get_predecessor_objects(host)
            if (live.namespace, live.labels[names.UID_LABEL]) in owners
        ]
        return earlier + of_predecessor

    def list_reserving_objects(self, host: str, claimants: Iterable[Ingress]) -> list[LiveResource]:
        """Return the objects that show which namespace has a host.

        Those are ours, those that the `claimants` may take over, and those that are being deleted.
        """
        # An object that is being deleted still reserves its host. Otherwise a deletion would be a
        # way to take the host of another namespace.
        return [
            *self.get_own_objects(host),
            *self.list_adoptable_objects(host, claimants),
            *self.get_terminating_objects(host),
        ]

    def list_adopted_objects(self, host: str, key: Key) -> list[LiveResource]:
        """Return the object that a planned host takes over, as a list; empty if there is none.

        It has the planned key, and comes from the stack in `pic:adoptFrom` or from the Go
        controller.

        Args:
            host: The planned host.
            key: Namespace and name of the planned object.
        """
        candidates = [*self._earlier.get(host, ()), *self.get_predecessor_objects(host)]
        return [live for live in candidates if live.key == key]

    def find_unadopted_object(self, host: str, adopted: LiveResource | None) -> LiveResource | None:
        """Return an object for a host that pic could take over but does not; else None.

        It comes from the stack in `pic:adoptFrom`, or from the Go controller if adoption is on.
        `adopted` is the object that the plan does take over.
        """
        predecessors = self.get_predecessor_objects(host) if self.adopt else []
        candidates = [*self._earlier.get(host, ()), *predecessors]
        return next((live for live in candidates if live != adopted), None)


def _sort_objects_by_key(by_host: Mapping[str, list[LiveResource]]) -> tuple[LiveResource, ...]:
    """Return the objects of all hosts, sorted by namespace and name."""
    lives = (live for same_host in by_host.values() for live in same_host)
    return tuple(sorted(lives, key=_KEY))


def make_live_form(live: LiveResource) -> Resource:
    """Return the resource that declares a live object exactly as it is.

    Pulumi deletes whatever a program leaves out, so a host that must not change is declared in this
    form. `kept` says that the resource is such a copy, and `adopts` that its object exists already.
    """
    return Resource(
        host=live.host,
        namespace=live.namespace,
        name=live.name,
        owners=live.owners,
        labels=live.labels,
        spec=live.kept_spec,
        kept=True,
        adopts=True,
    )


def make_repaired_label_notices(inventory: Inventory, plan: Sequence[Resource]) -> list[Notice]:
    """Return a notice for each object of ours that lost its labels, which the plan sets again."""
    return [
        Notice(
            Reason.LABELS_REPAIRED,
            Ref("PangolinResource", resource.namespace, resource.name),
            "another client removed the labels of this object, so pic sets them again",
            host=resource.host,
        )
        for resource in plan
        if inventory.owner_kinds.get(resource.key) is OwnerKind.STRIPPED
    ]


def make_left_behind_notices(inventory: Inventory, plan: Sequence[Resource]) -> list[Notice]:
    """Return a notice for each object of the stack in `pic:adoptFrom` that is not taken over."""
    planned = {resource.key for resource in plan}
    return [
        Notice(
            Reason.LEFT_BEHIND,
            live.about,
            f"this host belongs to the stack in {wording.name_setting('adoptFrom')},"
            " and no Ingress of this stack asks for it. pic leaves it unchanged",
            host=live.host or None,
        )
        for live in inventory.earlier
        # `inventory.earlier` also has the resources whose host `pic:takeOver` names (`offered`).
        # Those do not belong to the stack in `pic:adoptFrom`, so the message would be wrong.
        if live.key not in planned and not live.offered
    ]
