"""Defines the register: pic's entry for each host and DNS record that it exposes. No I/O.

A live object can be deleted and written by the people of its namespace. The register is in a
namespace where only the platform team may write, so it also says who had a host that is gone
(docs/safety.md). Its entries are spread over up to 16 ConfigMaps.

Times are text in RFC 3339 and UTC, as the API server writes them, so they sort and compare as text.
"""

import hashlib
from collections.abc import Collection, Mapping
from dataclasses import KW_ONLY, dataclass, field, replace
from datetime import UTC, datetime, timedelta
from enum import StrEnum
from functools import lru_cache
from typing import NamedTuple

from pic.model import formats
from pic.model.access_control.access import NO_ACCESS, Access, AccessRule
from pic.model.access_control.former_names import FormerName
from pic.model.access_control.policy import MEMBERS, OPEN, AccessPolicy, Part, make_declared_policy
from pic.model.marks import EntryMark, FlagMark
from pic.model.names import GATEWAY
from pic.model.notices import Ref, make_digest
from pic.model.ports import HostOrPort
from pic.model.published import Known

BUCKETS = "0123456789abcdef"
# Stands in place of a digit for the ConfigMap of `Register.known`.
ORGANISATION = "org"
# The annotations about access, by source and then by name (`guard.access_annotations`).
AccessAnnotations = Mapping[str, Mapping[str, str]]
_LATEST = datetime(9000, 1, 1, tzinfo=UTC)


class GoneBy(StrEnum):
    """Why a host is gone. The guard counts only the hosts that pic removed without being told.

    PIC: No Ingress asked for it any more.
    KUBERNETES: Kubernetes deleted its object, together with its Ingress. A host of the Integration
        API has no object, so there it means `HostEntry.has_left`.
    OWNER: Its Ingress is disabled, or its namespace is a preview environment.
    ACKNOWLEDGED: A user acknowledged its removal.
    RENAMED: Its resource has become another host, by a rename in Pangolin's dashboard.
    """

    PIC = formats.GONE_BY_PIC
    KUBERNETES = formats.GONE_BY_KUBERNETES
    OWNER = formats.GONE_BY_OWNER
    ACKNOWLEDGED = formats.GONE_BY_ACKNOWLEDGED
    RENAMED = formats.GONE_BY_RENAMED


class Barrier(StrEnum):
    """What keeps strangers out of a host, and would be bypassed by a second name for it.

    LOGIN: A login from Pangolin's dashboard.
    ADDRESS_LIST: Rules from there that admit only some addresses.
    BLOCK: pic's block of a host whose login is gone.
    UNREAD_RULES: Rules that pic has failed to read.
    """

    LOGIN = formats.BARRIER_LOGIN
    ADDRESS_LIST = formats.BARRIER_ADDRESS_LIST
    BLOCK = formats.BARRIER_BLOCK
    UNREAD_RULES = formats.BARRIER_UNREAD_RULES


@dataclass(frozen=True, slots=True)
class LastMove:
    """The move of a resource in Pangolin to another namespace, which takes several requests.

    Attributes:
        namespace: The namespace that had the host.
        backends: The old backends that the move removes, each as `address:port`.
    """

    namespace: str
    backends: tuple[str, ...] = ()


class PassedFilter(NamedTuple):
    """A filter that visitors have passed at a proxy (`guard.proxies.missed_filters`).

    Attributes:
        kind: A `FilterKind`, or `unread`.
        hashes: Short hashes that identify the routes with this filter. The stored key is `marks`.
    """

    name: str
    kind: str
    hashes: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class ProxyEntry:
    """The routes and filters that pic last saw at the proxy that a host leads to.

    The register has little room, so a short hash stands for each route, filter or backend.

    Attributes:
        address: The proxy's Service and port.
        logins: The names of the logins in front of the host's routes.
        filters: The names of the address lists and unknown filters in front of them.
        public: A hash for each route that strangers reached, each unapproved filter that they
            passed, and each kind that pic could not list.
        sources: A hash for each route that has asked for the host, as long as it is served there.
        protected: The hashes of the routes that have a login (`guard.proxies.lost_logins`).
        passed: Each filter that is not harmless, also one that is missed or whose route is absent.
        backends: A hash for each backend of the routes (`guard.second_names`).
    """

    address: str
    _: KW_ONLY
    logins: tuple[str, ...] = ()
    filters: tuple[str, ...] = ()
    public: tuple[str, ...] = ()
    sources: tuple[str, ...] = ()
    protected: tuple[str, ...] = ()
    passed: tuple[PassedFilter, ...] = ()
    backends: tuple[str, ...] = ()

    @property
    def protects(self) -> bool:
        """Whether the proxy had a login, or another filter that may have kept visitors out."""
        return bool(self.logins or self.filters or self.passed)


@dataclass(frozen=True, slots=True)
class HostEntry(HostOrPort):
    """The register's entry for a public host.

    Attributes:
        name: The name of its PangolinResource.
        source: The kind and the name of the object that asks for it, such as `Ingress/web`.
        tunnel: The namespace and the name of its tunnel, such as `pangolin/default`.
        since: When this entry began.
        serial: Rises whenever this entry changes.
        gone: When pic noticed that the host is gone; empty while it is exposed.
        gone_by: Who removed or closed it; None while it is exposed.
        spec_hash: A hash of the deployed backends and access, which Pangolin's list does not show.
            It is empty for an object of an operator.
        access: The roles, users, rules, passwords and the like that pic has set.
        tenants: The namespaces that own it, if it leads through a Gateway.
        moved_from: The namespace that it has moved from, as long as that one still asks for it.
        role_ids: The id of each role in `access`, since names can change; empty if unknown.
        user_ids: The same for each user.
        former_names: The names that its roles and users have had, and that a source may still use.
        stored_access: `access` as it is stored, if one of its names no longer stands for just the
            member who had it; else None. It lasts only for a run, like the next field.
        unproven_roles: The roles whose ids have other names now, while pic has not read whether
            the host's resource has those ids (`ownership.member_ids`).
        unmanaged: The protection that others had set when pic last read the host. It also has a
            login or rules of theirs that a hold has copied into `sso` or `access`.
        second_name_of: The host whose protection this held host would bypass. If it is unpublished,
            `unmanaged` has that host's login, or a password that stands for another barrier.
        bypassed: The kind of that protection.
        opened_behind_block: Whether it is blocked, and would be more open without the block than it
            was before (`guard.opened_names`).
        withheld: Whether pic keeps the host blocked or unpublished for now, since it cannot write
            this protection, or the one that the sources ask for.
        former_uid: The object that this one replaced in a move. It is ours until it is gone.
        shared: The routes and filters at its proxy that a user has approved, each as a short text
            such as `apps/shop@hash`.
        gateways: The Gateways that it was published through, each as `namespace/name`.
        last_move: How it came to its namespace; None once it has changed after that.
        marks: The limits that have held its changes, and its flags (`guard.hold_marks`).
        proxy: None if it leads to no proxy, or a release before 0.3.0 has written the entry.
        login_by_default: Whether its login came from `pic:defaultLogin`, and not from the
            annotation `sso`. Only the message of a hold depends on it.
        closed: When pic blocked the host in place of deleting it; empty if it has not. The entry
            is then as it was before, and `gone_by` says who would have removed the host.
        reopened: Whether its last write was to lift the block of a closed or withheld host. It
            matters only as long as that write is unconfirmed.
        requires_login: Whether it was deployed with the annotation `require-login`.
        annotations: The annotations with which its access was last deployed; empty if unknown.
        former_annotations: The annotations before the last write, if `pic:autoApprove` has approved
            it. They matter only as long as that write is unconfirmed, like the next two fields.
        dropped_denials: The live `deny` rules that the last write was to remove.
        rules_while_open: pic's rules before the last write, if that was to give a public host its
            first password or allow list; else None.
        displaced_rules: pic's own rules, while `access` has a whole list from the dashboard.
        former_sources: What `annotations` has lost while the host is kept or held. It still shows
            which source has set which part, but `pic:autoApprove` compares no edit with it.
    """

    host: str
    namespace: str
    name: str
    _: KW_ONLY
    source: str = ""
    tunnel: str = ""
    sso: bool = False
    block_access: bool = False
    since: str = ""
    serial: int = 0
    gone: str = ""
    gone_by: GoneBy | None = None
    spec_hash: str = ""
    access: Access = NO_ACCESS
    tenants: tuple[str, ...] = ()
    moved_from: str = ""
    role_ids: tuple[int, ...] = ()
    user_ids: tuple[str, ...] = ()
    former_names: tuple[FormerName, ...] = ()
    stored_access: Access | None = field(default=None, compare=False)
    unproven_roles: tuple[str, ...] = field(default=(), compare=False)
    unmanaged: AccessPolicy = OPEN
    withheld: bool = False
    second_name_of: str = ""
    former_uid: str = ""
    shared: tuple[str, ...] = ()
    gateways: tuple[str, ...] = ()
    last_move: LastMove | None = None
    marks: tuple[EntryMark, ...] = ()
    proxy: ProxyEntry | None = None
    login_by_default: bool = False
    closed: str = ""
    reopened: bool = False
    requires_login: bool = False
    annotations: AccessAnnotations = field(default_factory=dict)
    former_annotations: AccessAnnotations = field(default_factory=dict)
    bypassed: Barrier = Barrier.LOGIN
    dropped_denials: tuple[AccessRule, ...] = ()
    rules_while_open: tuple[AccessRule, ...] | None = None
    former_sources: AccessAnnotations = field(default_factory=dict)
    opened_behind_block: bool = False
    displaced_rules: tuple[AccessRule, ...] | None = None

    def index_member_ids(self, part: Part) -> dict[str, str]:
        """Return the id of each role or of each user by its name; an unknown id is empty."""
        names = getattr(self.access, part) or ()
        ids = self.user_ids
        if part is Part.ROLES:
            ids = tuple(str(role_id or "") for role_id in self.role_ids)
        if len(ids) != len(names):
            return dict.fromkeys(names, "")
        return dict(zip(names, ids, strict=True))

    def with_members(self, part: Part, id_by_name: Mapping[str, str]) -> "HostEntry":
        """Return a copy with other roles or other users."""
        names = tuple(id_by_name)
        ids = tuple(id_by_name.values()) if any(id_by_name.values()) else ()
        if part is Part.USERS:
            return replace(self, access=replace(self.access, users=names), user_ids=ids)
        role_ids = tuple(int(role_id or 0) for role_id in ids)
        return replace(self, access=replace(self.access, roles=names), role_ids=role_ids)

    def with_access(self, access: Access) -> "HostEntry":
        """Return a copy with another access, in which the members who stay keep their ids."""
        entry = replace(self, access=access, role_ids=(), user_ids=())
        for part in MEMBERS:
            if names := getattr(access, part):
                ids = self.index_member_ids(part)
                entry = entry.with_members(part, {name: ids.get(name, "") for name in names})
        return entry

    @property
    def recorded_sources(self) -> AccessAnnotations:
        """The annotations of each source that the host has its access from; empty if unknown."""
        return {**self.former_sources, **self.annotations}

    @property
    def source_hashes(self) -> set[str]:
        """The sources that are known to have asked for the host, also behind a proxy."""
        return {*self.recorded_sources, *(self.proxy.sources if self.proxy else ())}

    @property
    def has_left(self) -> bool:
        """Whether the host is gone only because Pangolin no longer has a resource of ours for it.

        Someone may have deleted the resource, or have taken it back from pic and kept it online.
        """
        # An entry with a hash is a host of the Integration API, which Kubernetes cannot delete.
        return self.gone_by is GoneBy.KUBERNETES and bool(self.spec_hash)

    @property
    def is_blocked_by_guard(self) -> bool:
        """Whether pic itself blocks the host during a hold. `block_access` omits that block."""
        return self.withheld or bool(self.closed)

    def has_temporary_block(self, *, is_confirmed: bool) -> bool:
        """Say whether a live block is the guard's, also if the last write has failed to lift it."""
        return self.is_blocked_by_guard or (self.reopened and not is_confirmed)

    @property
    def own_rules(self) -> tuple[AccessRule, ...] | None:
        """The rules that pic has set; None if it manages none.

        During a hold, `access` also has the `deny` rules that someone added in Pangolin's
        dashboard. `unmanaged` lists those, so they can be left out.
        """
        if self.access.rules is None:
            return None
        if self.displaced_rules is not None:
            return self.displaced_rules
        return tuple(rule for rule in self.access.rules if rule not in self.unmanaged.rules)

    @property
    def declared(self) -> AccessPolicy:
        """The access policy that pic has set: `access`, the login and the block."""
        return make_declared_policy(self.access, sso=self.sso, blocked=self.block_access)

    @property
    def policy(self) -> AccessPolicy:
        """The host's whole access policy: pic's parts, plus the protection set by others."""
        others = self.unmanaged
        sso = self.sso or others.sso
        blocked = self.block_access or others.blocked
        policy = make_declared_policy(self.access, sso=sso, blocked=blocked, enabled=others.enabled)
        return policy.with_unmanaged_from(others)

    @property
    def key(self) -> tuple[str, str]:
        """The namespace and the name of the host's PangolinResource."""
        return self.namespace, self.name

    @property
    def owners(self) -> tuple[str, ...]:
        """The namespaces that own the host; empty if pic knows only where its object is."""
        if self.tenants:
            return self.tenants
        # The object of a host behind a Gateway is in the Gateway's namespace, whoever owns it.
        if self.source.startswith(f"{GATEWAY}/"):
            return ()
        # An entry that was made from the state or from an object has no serial, and no tenants.
        # Without a source, it does not even show whether the host is behind a Gateway.
        if not self.source and not self.serial:
            return ()
        return () if FlagMark.INFERRED in self.marks else (self.namespace,)

    @property
    def owners_text(self) -> str:
        """The host's owners as a report names them, such as "blog and shop"."""
        return formats.join_names(self.tenants) or self.namespace or formats.UNKNOWN_OWNER

    def is_owned_outside(self, namespaces: Collection[str]) -> bool:
        """Say whether the host has known owners, and none of them is among `namespaces`.

        Giving the host to `namespaces` would then take it away from all its owners.
        """
        owners = self.owners
        return bool(owners) and not any(owner in namespaces for owner in owners)


@dataclass(frozen=True, slots=True)
class RecordEntry:
    """The register's entry for a DNS record.

    Attributes:
        record: The id of the record, such as `app.example.com/A`.
        namespace: The namespace of the Ingress that asks for it.
        source: As in `HostEntry`, like `since`, `serial`, `gone`, `gone_by` and `marks`.
        proxy: The ingress class or the Gateway from which it got its address; else empty.
    """

    record: str
    ip: str
    namespace: str
    _: KW_ONLY
    source: str = ""
    since: str = ""
    serial: int = 0
    gone: str = ""
    gone_by: GoneBy | None = None
    marks: tuple[EntryMark, ...] = ()
    proxy: str = ""

    @property
    def host(self) -> str:
        """The host of the record."""
        return self.record.rpartition("/")[0]


AnyEntry = HostEntry | RecordEntry


@dataclass(frozen=True, slots=True)
class Bucket:
    """A sixteenth of the register, which is one ConfigMap.

    Attributes:
        stack_id: `pic:stackId` of the stack that wrote it; empty if that stack had none.
        serial: Rises with each write.
        pihole: The URL of the Pi-hole that has its records; empty if it is unknown.
    """

    stack_id: str = ""
    cluster_id: str = ""
    serial: int = 0
    pihole: str = ""


class RegisterStatus(StrEnum):
    """Whether a run has read the register, or why it has not.

    UNSET: No setting names its namespace, or the run plans from files alone.
    FORBIDDEN: pic may not read it.
    ABSENT: It does not exist.
    READ: It was read.
    """

    UNSET = "unset"
    FORBIDDEN = "forbidden"
    ABSENT = "absent"
    READ = "read"


@dataclass(frozen=True, slots=True)
class Register:
    """The register of a stack.

    Attributes:
        hosts: The entries by host.
        records: The entries by record, such as `app.example.com/A`.
        buckets: The buckets that exist, by their hexadecimal digit.
        unreadable: The digits of the buckets whose ConfigMap has another shape.
        known: The remembered facts of the Pangolin organisation; None if pic changes no Pangolin.
    """

    status: RegisterStatus = RegisterStatus.UNSET
    hosts: Mapping[str, HostEntry] = field(default_factory=dict)
    records: Mapping[str, RecordEntry] = field(default_factory=dict)
    buckets: Mapping[str, Bucket] = field(default_factory=dict)
    unreadable: tuple[str, ...] = ()
    known: Known | None = None

    @property
    def parts(self) -> tuple[str, ...]:
        """The digits of the buckets that were read, and `ORGANISATION` if `known` is set."""
        if self.known:
            return (*self.buckets, ORGANISATION)
        return tuple(self.buckets)

    def is_from_elsewhere(self, digit: str, cluster_id: str) -> bool:
        """Say whether a bucket was written in another cluster; False if either id is unknown."""
        written_in = self.buckets[digit].cluster_id
        return bool(written_in and cluster_id) and written_in != cluster_id

    def group_by_bucket(self) -> dict[str, list[AnyEntry]]:
        """Return the entries of each bucket that has any, by its digit; hosts come first."""
        buckets: dict[str, list[AnyEntry]] = {}
        entries: list[AnyEntry] = [*self.hosts.values(), *self.records.values()]
        for entry in entries:
            buckets.setdefault(choose_bucket(entry.host), []).append(entry)
        return buckets


@dataclass(frozen=True, slots=True)
class StateMemory:
    """The hosts, records and buckets of the last deployment, as Pulumi's state has them.

    Attributes:
        serials: The serial of each bucket that the last deployment wrote, by its digit.
        carried: The whole entries of the buckets that the register lacks, or has in an older form.
        moving: The digits of the buckets that the state has in another namespace.
        of_old_cluster: The digits of the buckets that the state has from another cluster.
    """

    hosts: tuple[HostEntry, ...] = ()
    records: tuple[RecordEntry, ...] = ()
    serials: Mapping[str, int] = field(default_factory=dict)
    carried: Register = field(default_factory=Register)
    moving: frozenset[str] = frozenset()
    of_old_cluster: frozenset[str] = frozenset()


def hash_source(source: Ref) -> str:
    """Return the short hash by which the register, which has little room, remembers a source."""
    return make_digest(source.title)[:8]


@lru_cache(maxsize=16384)  # a run asks several times for each host
def choose_bucket(host: str) -> str:
    """Return the hexadecimal digit of the bucket that remembers a host and its records."""
    return hashlib.sha256(host.encode()).hexdigest()[0]


def has_expired(gone: str, now: str, age: timedelta) -> bool:
    """Say whether a host or record has been gone for at least `age`.

    Args:
        gone: When it was removed; empty if it still exists.
        now: The time of the API server; empty if it is unknown, and then nothing expires.
        age: How long pic remembers it.
    """
    return bool(gone and now) and parse_time(gone) + age <= parse_time(now)


def parse_time(text: str) -> datetime:
    """Parse a time in RFC 3339. Empty or invalid text gives the earliest possible time."""
    try:
        time = datetime.fromisoformat(text)
    except ValueError:
        return datetime.min.replace(tzinfo=UTC)
    if not time.tzinfo:
        time = time.replace(tzinfo=UTC)
    # Someone may have written the year 9999 by hand. Adding a duration to that could overflow.
    return min(_LATEST, time)


def format_time(time: datetime) -> str:
    """Return a time in RFC 3339, in UTC and whole seconds."""
    return time.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
