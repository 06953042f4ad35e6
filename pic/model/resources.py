"""Defines the hosts and DNS records, as they are live and as they should be. No I/O.

- The targets contain `LiveResource` and `LiveRecord`, which a `Snapshot` collects.
- A `Plan` has each `Resource` and `Record` that should exist.
- Both are made of `Family`, `Spec` of `pic.model.spec`, and `Backend` of `pic.model.backends`.

Every value is frozen and equal to another one with equal fields, so plans can be compared. Parsing
has checked the types, and each docstring names the value that stands for an absent field.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from enum import StrEnum
from operator import attrgetter
from typing import ClassVar, Protocol

from pic.model import field_paths
from pic.model.access_control.access import NO_HEADERS, Access, HeaderNames
from pic.model.access_control.former_names import FormerName
from pic.model.access_control.policy import OPEN, AccessPolicy, Part
from pic.model.backends import CLOSED_ADDRESS, Backend
from pic.model.host_kinds import OF_OPERATOR, HostKind
from pic.model.ingress import Deletion, Key, Owner
from pic.model.knowledge import Knowledge
from pic.model.marks import FlagMark
from pic.model.notices import Ref
from pic.model.old_members import SeenMembers
from pic.model.ports import HostOrPort
from pic.model.published import Members
from pic.model.register import ProxyEntry
from pic.model.resource_id import NO_ID, ResourceId
from pic.model.resource_types import (
    KIND,
)
from pic.model.spec import Spec, TunnelRef
from pic.model.troubles import Cause


@dataclass(frozen=True, slots=True)
class FieldChange:
    """One field that differs; `None` means that the field is absent.

    Attributes:
        path: Which field it is. Use `field_paths` to write a path, and to ask what it names.
    """

    path: str
    old: object
    new: object


# The change of a host whose access pic could not read: a run writes all that is asked for.
UNKNOWN_ACCESS = FieldChange(field_paths.ACCESS, "unknown", "as asked")


@dataclass(frozen=True, slots=True)
class LiveResource(HostOrPort):
    """A host as its target has it, ours or not. Other code may rely only on this interface.

    Each target has a subclass with the other fields that it reads: `OperatorObject` for a
    PangolinResource in the cluster, and `PangolinHost` for a resource in Pangolin itself.
    `pic.planning.ownership.memory` tells whose it is.

    Attributes:
        namespace: Like `name` and `labels`, it comes from the register if the target has none.
        host: Its public host; empty if the object does not determine one.
        owners: The Ingresses in its owner references.
        spec: Only the fields that pic could have written.
        going: The deletion of the object or of its namespace; None if neither is being deleted.
        routing: How pic knows the paths and the other settings of its backends. Unless it has read
            them, `spec` has only the address of each backend.
        access: Whether pic knows who gets in at all. If not, `spec` has the remembered access.
        ambiguity: Why a second resource with its host may decide who gets in; empty without one.
        pangolin_id: The id that Pangolin knows it by; `NO_ID` if only an operator knows that.
        credential_ids: The id of its password, PIN code and basic authentication, by credential.
        former_host: The host that its marker still names, if pic follows its rename to `host`.
        offered: Whether others made it, and `pic:takeOver` names its host.
        refusal: Why pic does not take it over, although `pic:takeOver` names its host; else empty.
        headers: The headers that it sets, whoever has added them; none unless `routing` is read.
        read_failure: Why Pangolin failed to show a part of it that the key may read; else empty.
        kind: The kind of resource that its target makes for a host, with the phrases for reports.
        is_observed: Whether pic has read the settings in force, which only administrators can
            change. Otherwise it knows only the spec of an object, which tenants may have edited.
    """

    namespace: str
    name: str
    uid: str
    _: KW_ONLY
    host: str
    labels: Mapping[str, str] = frozendict()
    owners: tuple[Owner, ...] = ()
    spec: Spec = Spec()
    going: Deletion | None = None
    routing: Knowledge = Knowledge()
    access: Knowledge = Knowledge()
    ambiguity: str = ""
    pangolin_id: ResourceId = NO_ID
    credential_ids: Mapping[str, int] = field(default_factory=dict, compare=False)
    offered: bool = False
    refusal: str = ""
    headers: HeaderNames = NO_HEADERS
    read_failure: str = ""
    former_host: str = ""

    kind: ClassVar[HostKind] = OF_OPERATOR
    is_observed: ClassVar[bool] = False

    def find_differences(self, resource: Resource) -> Iterator[FieldChange]:
        """Yield the fields that pic plans for it and whose live value differs."""
        raise NotImplementedError

    def get_knowledge(self, part: Part) -> Knowledge:
        """Return whether a part of `policy` was read, is only remembered, or is unknown."""
        del part
        return self.access

    @property
    def policy(self) -> AccessPolicy:
        """Who gets in, as far as pic knows."""
        return self.spec.policy

    @property
    def redirects_unread(self) -> str:
        """Why pic has asked for its redirects in vain; empty if it has them, or has not asked."""
        return ""

    def list_additions(self, own: Access) -> Sequence[str]:
        """Return a phrase for each setting beyond access and headers that `own` does not have."""
        del own
        return ()

    def drop_departed_users(self, names: tuple[str, ...]) -> tuple[str, ...]:
        """Return a list without the users who are known to have left the host's organisation."""
        return names

    @property
    def known_members(self) -> Members | None:
        """The roles and users of its organisation; None if pic has not asked for them."""
        return None

    @property
    def members_if_old(self) -> SeenMembers | None:
        """As in `Detail`; None if pic has not read that."""
        return None

    @property
    def kept_spec(self) -> Spec:
        """The spec that pic declares to keep this host as it is."""
        return replace(self.spec, targets=tuple(map(_without_crd_defaults, self.spec.targets)))

    @property
    def declared_tunnel(self) -> TunnelRef | None:
        """Its tunnel as pic has declared it; None if pic has not."""
        return self.spec.tunnel

    @property
    def kept_name(self) -> str | None:
        """The `spec.name` that it must keep; None if pic names it after its host."""
        return None

    @property
    def tunnel_key(self) -> Key | None:
        """Namespace and name of its PangolinTunnel; None if it has none."""
        return None

    @property
    def has_fields_of_pic(self) -> bool:
        """Whether the target says that some stack of pic has written to it, whatever its labels."""
        return False

    @property
    def is_unfinished(self) -> bool:
        """Whether it still lacks something that it needs to serve visitors."""
        return self.is_bare

    @property
    def is_bare(self) -> bool:
        """Whether Pangolin is known to have no backend for it, and so no route."""
        return self.is_observed and not self.spec.targets

    @property
    def is_foreign(self) -> bool:
        """Whether it is a resource in Pangolin without the marker of any stack of pic."""
        return self.is_observed and not self.labels

    @property
    def is_disabled_by_others(self) -> bool:
        """Whether an administrator has disabled it, so that pic must not simply enable it."""
        return False

    @property
    def key(self) -> Key:
        """Namespace and name."""
        return self.namespace, self.name

    @property
    def sources(self) -> tuple[Owner, ...]:
        """Its owners; without owner references, the one that its labels name."""
        return self.owners or Owner.from_labels(self.namespace, self.labels)

    @property
    def about(self) -> Ref:
        """The object that a notice about it names."""
        return Ref(KIND, *self.key)

    @property
    def identity(self) -> ResourceId | Key:
        """Its identity in the engine's state: its id in Pangolin, or namespace and name."""
        return self.pangolin_id or self.key


def _without_crd_defaults(backend: Backend) -> Backend:
    """Return a live backend as a plan has it: without priority and match if it has no path."""
    # The CRD sets a default priority on every target, also on the one of the whole host.
    if backend.path is None:
        return replace(backend, priority=None, match=None)
    return backend


class Family(StrEnum):
    """The type of a DNS record with an address, one for each version of IP."""

    A = "A"
    AAAA = "AAAA"

    @classmethod
    def of(cls, ip: str) -> Family:
        """Return the family of a valid address."""
        # The address is valid, so a colon is enough to recognise IPv6.
        return cls.AAAA if ":" in ip else cls.A


class Maker(StrEnum):
    """Who made a line in Pi-hole that is not of this stack, as far as its comment shows."""

    UNKNOWN = ""
    OTHER_STACK = "stack"
    OTHER_CLUSTER = "cluster"


@dataclass(frozen=True, slots=True)
class LiveRecord:
    """A DNS record in Pi-hole, ours or not.

    Attributes:
        ours: Whether this stack made it. It carries the marker of the stack; with an interface of
            Pi-hole that has no markers, the register or the state has it.
        alone: Whether its line has no other name, so that pic could take it over.
        legacy: Whether it carries the marker from before 0.1.0, which all stacks of a cluster
            share, and nothing has shown that this stack made it. `pic.targets.pihole.live`
            decides. Until then `ours` is true.
        maker: Which other pic made it. If it is ours, this stack did so in another cluster.
        doubt: Why its marker does not prove that it is ours (`pic.planning.ownership.markers`).
        stack_id: The id in the marker of that other pic; empty if it has none.
    """

    host: str
    ip: str
    ours: bool = False
    alone: bool = True
    legacy: bool = False
    maker: Maker = Maker.UNKNOWN
    doubt: str = ""
    stack_id: str = field(default="", compare=False)

    def is_outdated(self, ip: object) -> bool:
        """Say whether a record of ours needs a write: its address is not `ip`, or it has moved.

        A record has moved if its marker, the comment on its line in Pi-hole, names another cluster.
        """
        return self.ip != ip or self.maker is Maker.OTHER_CLUSTER

    @property
    def key(self) -> tuple[str, Family]:
        """Host and family. pic keeps one record for each."""
        return self.host, Family.of(self.ip)


@dataclass(frozen=True, slots=True)
class Resource(HostOrPort):
    """One host that should be exposed: a PangolinResource, or a resource in Pangolin itself.

    Attributes:
        host: The public host, which is also the name of the resource in Pulumi.
        owners: The Ingresses that it comes from; they become its owner references.
        kept: Its sources cannot be resolved at the moment, so pic declares its live form again.
        adopts: A live object has this namespace and name: one of ours, or one to take over.
        inherits: This live object belongs to the Go controller, whose fields pic takes over.
        tenants: The namespaces that own it, if it leads through a Gateway.
        shared: As in `HostEntry`, like `proxy` and `former_names`.
        unmanaged: The protection of others that its resource in Pangolin keeps.
        leaves: It is only imported so that the engine can delete it, and must get no other write.
        keeps_rename: If someone has given it another host in the dashboard, it keeps that one.
        losses: The dashboard's settings that its update deletes, where no field shows that.
        inherited_labels: The ids of the dashboard's labels of the resource that it replaces.
        requires_login: Whether a source has the annotation `require-login`.
        has_default_login: Whether only `pic:defaultLogin` gives it a login.
        waiting_backends: The backends that the live host has while this change waits
            (`closed_paths`). It is None if they all stay, and empty if no path may serve.
        invalid_block: The source whose invalid `block-access` is the only cause to block it, and
            that cause.
        closes_root: Whether a source writes the path `/`, and pic gives it no backend.
        imposed: The mark for a login or a block that no owner asks for (`guard.imposed_marks`).
    """

    host: str
    namespace: str
    name: str
    _: KW_ONLY
    owners: tuple[Owner, ...]
    labels: Mapping[str, str]
    spec: Spec
    kept: bool = False
    adopts: bool = False
    inherits: bool = False
    tenants: tuple[str, ...] = ()
    shared: tuple[str, ...] = ()
    unmanaged: AccessPolicy = field(default=OPEN, compare=False)
    leaves: bool = field(default=False, compare=False)
    keeps_rename: bool = False
    proxy: ProxyEntry | None = None
    losses: tuple[str, ...] = field(default=(), compare=False)
    inherited_labels: tuple[int, ...] = field(default=(), compare=False)
    requires_login: bool = False
    has_default_login: bool = field(default=False, compare=False)
    former_names: tuple[FormerName, ...] = field(default=(), compare=False)
    waiting_backends: tuple[Backend, ...] | None = field(default=None, compare=False)
    invalid_block: tuple[Ref, Cause] | None = field(default=None, compare=False)
    closes_root: bool = field(default=False, compare=False)
    imposed: frozenset[FlagMark] = field(default=frozenset(), compare=False)

    @property
    def shown_backends(self) -> tuple[Backend, ...]:
        """Its backends for a report, with one for a closed root, which Pangolin does not need."""
        backends = self.spec.targets
        if self.closes_root and all(backend.path not in (None, "/") for backend in backends):
            return (*backends, Backend(*CLOSED_ADDRESS))
        return backends

    @property
    def policy(self) -> AccessPolicy:
        """Who gets in once the resource is deployed, including the protection that others set."""
        own = self.spec.policy
        if self.unmanaged.shared:
            # A shared policy of Pangolin decides login and rules. pic can only block or disable.
            return self.unmanaged.with_parts_from(own, (Part.ENABLED, Part.BLOCKED))
        return own.with_unmanaged_from(self.unmanaged)

    @property
    def key(self) -> Key:
        """Namespace and name."""
        return self.namespace, self.name

    def with_block(self) -> Resource:
        """Return a copy that lets nobody in."""
        http = replace(self.spec.http, block_access=True)
        return replace(self, spec=replace(self.spec, http=http))


@dataclass(frozen=True, slots=True)
class Record:
    """One DNS record that should exist in Pi-hole.

    Attributes:
        ip: An IPv4 or IPv6 address in its canonical form. A plan from files alone has a text that
            begins with `unknown`, if the record follows a status.
        owners: The Ingresses that it comes from.
        kept: Its sources cannot be resolved at the moment, so pic declares its live form again.
        proxy: The ingress class or the Gateway whose own address it has; else empty.
        gateways: The Gateways that `proxy` names.
    """

    host: str
    ip: str
    owners: tuple[Owner, ...]
    kept: bool = False
    proxy: str = field(default="", compare=False)
    gateways: frozenset[Ref] = field(default=frozenset(), compare=False)

    @property
    def key(self) -> tuple[str, Family]:
        """Host and family, as in `LiveRecord.key`."""
        return self.host, Family.of(self.ip)


class _RecordKey(Protocol):
    """Anything that is about one record, such as a `Record`, a `LiveRecord` or an edit of one."""

    @property
    def key(self) -> tuple[str, Family]: ...


# Sorts planned or live DNS records by host, address family and address.
RECORD_ORDER = attrgetter("key", "ip")


def make_record_id(record: _RecordKey) -> str:
    """Return the Pulumi name of a record, which is also its resource id: `app.example.com/A`."""
    host, family = record.key
    return f"{host}/{family}"
