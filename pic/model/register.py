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
from pic.model.backends import Backend
from pic.model.marks import EntryMark, FlagMark
from pic.model.names import GATEWAY
from pic.model.notices import Ref, make_digest
from pic.model.old_members import OldMembers
from pic.model.ports import HostOrPort
from pic.model.published import Known

# Raise this number when a release stores what the one before would lose or misread, and add a
# migration to `pic.snapshot.register`. Buckets of the formats 1 to 11 have no number.
FORMAT = 14
BUCKETS = "0123456789abcdef"
# Stands in place of a digit for the ConfigMap of `Register.known`.
ORGANISATION = "org"
# The annotations about access, by the hash of their source and then by name
# (`sources.access_annotations`).
type AccessAnnotations = Mapping[str, Mapping[str, str]]
_LATEST = datetime(9000, 1, 1, tzinfo=UTC)


class GoneBy(StrEnum):
    """Why a host is gone. Only removals by `PIC` count towards the limit on removals.

    Attributes:
        PIC: pic removed the host without being told, because no Ingress asked for it any more.
        KUBERNETES: Kubernetes deleted its PangolinResource, together with its Ingress. A host that
            pic deploys through Pangolin's Integration API has no such object, so there the value
            means `HostEntry.has_left`.
        OWNER: Its Ingress is disabled, its namespace is a preview environment, or its removal is
            exempt from the limit for another reason. A DNS record gets this value only if another
            stack had the record first.
        ACKNOWLEDGED: A user approved its removal.
        RENAMED: Its resource has become another host, by a rename in Pangolin's dashboard. The DNS
            records of the old name get this value too.
    """

    PIC = formats.GONE_BY_PIC
    KUBERNETES = formats.GONE_BY_KUBERNETES
    OWNER = formats.GONE_BY_OWNER
    ACKNOWLEDGED = formats.GONE_BY_ACKNOWLEDGED
    RENAMED = formats.GONE_BY_RENAMED


class Barrier(StrEnum):
    """The kind of protection that a second name for a host would bypass.

    Say that wiki.example.com has a password from Pangolin's dashboard. A new public host
    docs.example.com with the same backend is a second name, and would let visitors in without that
    password.

    LOGIN: A login from Pangolin's dashboard.
    ADDRESS_LIST: Rules from the dashboard that admit only some IP addresses.
    BLOCK: The block that pic puts on a host whose login is gone.
    UNREAD_RULES: Rules that pic has failed to read, and that may keep visitors out.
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
    """A check that a proxy has applied to a host's visitors (`guard.proxies.missed_filters`).

    The proxy is an ingress controller or a Gateway. Such a check is called a filter: a login, a
    call to an external service, a list of allowed addresses or a plugin.

    Attributes:
        kind: A `FilterKind`, or `unread`.
        hashes: Short hashes that identify the routes with this filter. The stored key is `marks`.
    """

    name: str
    kind: str
    hashes: tuple[str, ...]


class GuardedPath(NamedTuple):
    """A path that is closed for a sure sign of another controller's protection.

    Attributes:
        closing: The backends that close it, first that of the path itself.
        source: The hash of the source that has the path.
        public: The backends that strangers reached there before, each as `address:port`.
    """

    closing: tuple[Backend, ...]
    source: str
    public: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class ProxyEntry:
    """The routes and filters that pic last saw at the proxy that a host leads to.

    A proxy is an ingress controller or a Gateway that is the backend of a whole host. A filter is a
    check that the proxy puts in front of a route, such as a login or a list of allowed addresses.
    The register has little room, so a short hash stands for each route, filter or backend.

    Attributes:
        address: The proxy's Service and port.
        logins: The names of the logins in front of the host's routes.
        filters: The names of the address lists and unknown filters in front of those routes.
        public: A hash for each route that visitors without credentials reached, each unapproved
            filter that they passed, and each kind of object that pic could not list.
        sources: A hash for each route that has asked for the host, as long as the proxy serves it.
        protected: The hashes of the routes that have a login (`guard.proxies.lost_logins`).
        passed: Each filter that may keep visitors out. That includes a filter which has since left
            its route, or whose route is absent.
        backends: A hash for each backend of the routes (`guard.second_names`).
        login_paths: The paths that have a login, or whose route with one was deleted, each with the
            hash of its backend (`guard.proxies.uncovered_backends`).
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
    login_paths: tuple[str, ...] = ()

    @property
    def protects(self) -> bool:
        """Whether the proxy had a login, or another filter that may have kept visitors out."""
        return bool(self.logins or self.filters or self.passed)


@dataclass(frozen=True, slots=True)
class HostEntry(HostOrPort):
    """What the register remembers of one host or port: its owner, its access and its history.

    A source is an Ingress, an HTTPRoute or a Service that asks for the host. A risky change, such
    as a dropped login, is held: pic does not deploy it until a user approves its digest, a code
    that pic prints. A host is kept if pic declares it as it exists, because of a hold or a broken
    source.

    The attributes form three groups. `pic.model.bucket_data` writes the first two into a ConfigMap,
    and `pic.snapshot.register` reads them back.

    Stored:
        host: The name, such as `wiki.example.com`, or a port, such as `tcp:5432`. It is stored as
            the entry's key in the ConfigMap.
        namespace: The namespace of its PangolinResource, which normally owns the host. Behind a
            Gateway, this is the Gateway's namespace, and `tenants` has the owners. It is empty if
            unknown.
        name: The name of its PangolinResource. A host that pic deploys through Pangolin's
            Integration API has no such object, but has a namespace and a name all the same. The
            name is stored only if it differs from the one that pic would derive.
        source: The kind and the name of its first source, such as `Ingress/web`, or of the Gateway
            that it leads through; empty if unknown.
        tunnel: The namespace and the name of its tunnel, such as `pangolin/default`.
        sso: Whether pic has set Pangolin's single sign-on, so that visitors need an account.
        block_access: Whether the host is meant to be blocked, as by the annotation `block-access`.
            This leaves out the temporary block of a host that is `withheld` or `closed`.
        since: When this entry began, or when the host last changed its namespace.
        serial: The entry's version. Digests cover it, so an approval fits only one version. It
            rises with each approval and with most changes; `ownership.entry_versions` has the
            exceptions.
        gone: When pic noticed that the host is gone; empty while it is exposed.
        gone_by: Who removed or closed the host; None while it is exposed.
        spec_hash: A hash of the deployed backends and access, which Pangolin's list of resources
            does not show. A value that matches no plan, such as `serialise.UNSETTLED`, makes each
            run read the host in detail. It is empty if an operator deploys the host.
        access: The roles, users, rules, passwords and the like that pic has set.
        tenants: The namespaces that own the host, if it leads through a Gateway.
        moved_from: The namespace that the host has moved from, as long as that namespace still asks
            for it. If it equals `namespace` in a gone entry, pic has removed the host because
            another stack had it first.
        role_ids: The id of each role in `access`, since names can change; empty if unknown.
        user_ids: The id of each user in `access`; empty if unknown.
        former_names: The names that its roles and users have had, and that a source may still use.
        unmanaged: The protection that others had set when pic last read the host, such as a
            password from Pangolin's dashboard. If a hold has copied their login or rules into `sso`
            or `access`, this field has those too, so that they do not pass for pic's own.
        withheld: Whether pic blocks the host or leaves it unpublished for the time being, since it
            cannot write the protection in this entry, or the protection that the sources ask for.
        second_name_of: The host whose protection this held host would bypass (see `Barrier`); else
            empty. While this host is unpublished, `unmanaged` has the other host's login, or a
            placeholder password if the other host's protection is not a login.
        bypassed: The kind of protection that the host in `second_name_of` has.
        former_uid: The uid of the PangolinResource that a move has replaced. The entry names only
            the new object, so this uid proves that the old object is this stack's until it is
            deleted.
        shared: The routes and filters at its proxy (see `ProxyEntry`) that a user has approved,
            each as a short text such as `apps/shop@hash`.
        gateways: The Gateways that the host was published through, each as `namespace/name`.
        last_move: The host's move to its present namespace; None if there was none, or the entry
            has changed since the move was finished. It counts while the write is unconfirmed, but
            also after that for as long as the host leads to an old backend (`ownership.moves`).
        marks: Notes for later runs: each limit that has held a change of the host, and flags such
            as `FlagMark.AWAITED` (`guard.hold_marks`).
        proxy: What pic last saw at the ingress controller or Gateway that the host leads to; None
            if it leads to neither, or a release before 0.3.0 has written the entry.
        login_by_default: Whether its login came from `pic:defaultLogin`, and not from the
            annotation `sso`. Only the wording of messages depends on it.
        closed: When pic blocked the host in place of deleting it; empty if it has not. The entry
            keeps the access that it had, and `gone_by` says who would have removed the host.
        requires_login: Whether the host was deployed with the annotation `require-login`.
        annotations: The annotations with which its access was last deployed, in a short form and by
            the hash of each source; empty if unknown. `pic:autoApprove` finds edits by comparing
            with them.
        former_sources: The annotations of the sources that have dropped out of `annotations` while
            the host is kept. They still show which source has set which part of the access, but
            `pic:autoApprove` compares no edit with them.
        opened_behind_block: Whether the host is blocked, and was created or has lost protection
            during the block. Lifting the block then opens it further than it ever was open before
            (`guard.opened_names`).
        displaced_rules: pic's own rules, while `access` has a whole list of rules from the
            dashboard in their place, during a hold or while the host is kept; else None.
        cut_lists: The roles, users and addresses that an administrator has taken off pic's lists in
            the dashboard, while their return waits. For rules, it has pic's whole former list.
        opened_at: When `pic:autoApprove` let the host lose its login, which counts towards the
            limit on such losses (`guard.explicit_edits`); empty once it has a login again.
        excused_signs: Hashes of its sources with `sso: "false"`, and of the protections of other
            controllers that this value excuses (`hosts.signs.excuses`).
        guarded_paths: The paths that may need an approval to open (`guard.findings.lost_signs`).
        old_members: The members that its resource may have kept from before Pangolin 1.19.

    pic writes the register before it writes the host to Pangolin. That write is unconfirmed until a
    run has seen it complete. If it fails, the next fields tell pic's leftovers from edits by
    others.

    Stored, but counts only while the last write is unconfirmed:
        reopened: Whether the write was to lift the block of a closed or withheld host. A block that
            remains is then pic's own, and its end needs no approval. One reader does not ask
            whether the write is confirmed: with this flag, `ownership.memory_builder` takes no
            block from Pulumi's state into an up-to-date entry.
        former_annotations: The annotations before the write, if `pic:autoApprove` has approved the
            write. With them, the next run sees the same edit and can approve it again.
        dropped_denials: The `deny` rules in Pangolin that the write was to remove.
        dropped_login: Whether the write was to turn off the host's single sign-on.
        rules_while_open: pic's rules before the write, if the write was to give a public host its
            first password or allow list; else None.

    Lasts for one run, and is never stored:
        stored_access: `access` as the register has it, if the name of one of its roles or users no
            longer stands for just that role or user; else None. A run replaces the names in
            `access` by the present ones (`ownership.member_ids`).
        unproven_roles: The roles whose ids have other names in Pangolin, while pic has not read
            whether the host's resource has those ids. Only that would prove a rename, since a
            restored database may give an id to another role.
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
    cut_lists: Access = NO_ACCESS
    dropped_login: bool = False
    opened_at: str = ""
    excused_signs: tuple[str, ...] = ()
    guarded_paths: tuple[GuardedPath, ...] = ()
    old_members: OldMembers | None = None

    def index_member_ids(self, part: Part) -> dict[str, str]:
        """Return the id of each role or of each user by its name; an unknown id is empty."""
        names = getattr(self.access, part) or ()
        ids = self.user_ids
        if part is Part.ROLES:
            ids = tuple(str(role_id or "") for role_id in self.role_ids)
        if len(ids) != len(names):
            return dict.fromkeys(names, "")
        return dict(zip(names, ids, strict=True))

    def with_members(self, part: Part, id_by_name: Mapping[str, str]) -> HostEntry:
        """Return a copy with other roles or other users."""
        names = tuple(id_by_name)
        ids = tuple(id_by_name.values()) if any(id_by_name.values()) else ()
        # A copy is dear, and in nearly every run the members are the same as before.
        if part is Part.USERS:
            if (names, ids) == (self.access.users, self.user_ids):
                return self
            return replace(self, access=replace(self.access, users=names), user_ids=ids)
        role_ids = tuple(int(role_id or 0) for role_id in ids)
        if (names, role_ids) == (self.access.roles, self.role_ids):
            return self
        return replace(self, access=replace(self.access, roles=names), role_ids=role_ids)

    def with_access(self, access: Access) -> HostEntry:
        """Return a copy with another access. The roles and users that stay keep their ids."""
        entry = replace(self, access=access, role_ids=(), user_ids=())
        for part in MEMBERS:
            if names := getattr(access, part):
                ids = self.index_member_ids(part)
                entry = entry.with_members(part, {name: ids.get(name, "") for name in names})
        return entry

    @property
    def recorded_sources(self) -> AccessAnnotations:
        """The annotations that the host has its access from, by source hash; empty if unknown."""
        return {**self.former_sources, **self.annotations}

    @property
    def managed_access(self) -> Access:
        """`access` with both the roles and the users, if the host admits only named members.

        `access` has no empty lists, so only the annotations show a host for administrators alone.
        """
        access = self.access
        if self.sso and access.roles is None and access.users is None:
            recorded = self.recorded_sources.values()
            if not all(map(formats.MEMBER_ANNOTATIONS.isdisjoint, recorded)):
                return replace(access, roles=(), users=())
        return access.with_both_member_lists()

    @property
    def source_hashes(self) -> set[str]:
        """The hashes of the sources known to have asked for the host, also behind a proxy."""
        return {*self.recorded_sources, *(self.proxy.sources if self.proxy else ())}

    @property
    def has_left(self) -> bool:
        """Whether the host is gone only because Pangolin no longer has a resource of ours for it.

        Someone may have deleted the resource, or have taken it back from pic and kept it online.
        """
        # Only a host of the Integration API has a `spec_hash`. Kubernetes cannot delete such a
        # host, so `KUBERNETES` means that its resource has disappeared in another way.
        return self.gone_by is GoneBy.KUBERNETES and bool(self.spec_hash)

    @property
    def has_old_leavers(self) -> bool:
        """Whether pic has taken a member off whom Pangolin may be unable to revoke."""
        return bool(self.old_members and self.old_members.leavers)

    @property
    def is_blocked_by_guard(self) -> bool:
        """Whether pic itself blocks the host during a hold. `block_access` omits that block."""
        return self.withheld or bool(self.closed)

    def has_temporary_block(self, *, is_confirmed: bool) -> bool:
        """Say whether pic blocks the host for a hold, or may have failed to lift such a block."""
        return self.is_blocked_by_guard or (self.reopened and not is_confirmed)

    def has_leftover_login(self, *, is_confirmed: bool) -> bool:
        """Say whether a live single sign-on is one that pic's last write has failed to turn off."""
        return self.dropped_login and not is_confirmed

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
        policy = make_declared_policy(self.access, sso=self.sso, blocked=self.block_access)
        return self._with_emptied_whitelist(policy)

    def _with_emptied_whitelist(self, policy: AccessPolicy) -> AccessPolicy:
        """Add the whitelist of a host that is blocked since all its addresses were taken off."""
        is_emptied = self.withheld and self.cut_lists.emails and not policy.has_login
        return policy.with_part(Part.EMAILS, ()) if is_emptied else policy

    @property
    def policy(self) -> AccessPolicy:
        """The host's whole access policy: pic's parts, plus the protection set by others."""
        others = self.unmanaged
        sso = self.sso or others.sso
        blocked = self.block_access or others.blocked
        policy = make_declared_policy(self.access, sso=sso, blocked=blocked, enabled=others.enabled)
        return self._with_emptied_whitelist(policy.with_unmanaged_from(others))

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
        # An entry that pic has made from Pulumi's state or from an existing object has no serial,
        # and no tenants. Without a source, it does not even show whether the host is behind a
        # Gateway, so its namespace may not be the owner.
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


type AnyEntry = HostEntry | RecordEntry


@dataclass(frozen=True, slots=True)
class AcceptedFacts:
    """What a person has accepted of the findings of one host.

    It is no part of `HostEntry`, because a refused host has none, and may have a finding.

    Attributes:
        facts: The hash of each accepted fact that no run has yet read to be gone.
        serial: Rises with each acceptance, so that a digest works once. It outlasts the facts.
    """

    facts: frozenset[str] = frozenset()
    serial: int = 0


NO_ACCEPTANCE = AcceptedFacts()


@dataclass(frozen=True, slots=True)
class Bucket:
    """A sixteenth of the register, which is one ConfigMap.

    Attributes:
        stack_id: `pic:stackId` of the stack that wrote it; empty if that stack had none.
        serial: Rises with each write.
        pihole: The URL of the Pi-hole that has its records; empty if it is unknown.
        format: `FORMAT`, since older buckets are migrated when they are read. It is higher if a
            later release has written the bucket.
        acceptances: What is accepted at each of its hosts.
        opt_outs: Since when a Gateway has had `enabled: "false"`, by its `namespace/name`. That
            outlasts the annotation, until its loss is approved.
    """

    stack_id: str = ""
    cluster_id: str = ""
    serial: int = 0
    pihole: str = ""
    format: int = FORMAT
    acceptances: Mapping[str, AcceptedFacts] = frozendict()
    opt_outs: Mapping[str, str] = frozendict()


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
    hosts: Mapping[str, HostEntry] = frozendict()
    records: Mapping[str, RecordEntry] = frozendict()
    buckets: Mapping[str, Bucket] = frozendict()
    unreadable: tuple[str, ...] = ()
    known: Known | None = None

    @property
    def parts(self) -> tuple[str, ...]:
        """The digits of the buckets that were read, and `ORGANISATION` if `known` is set."""
        if self.known:
            return (*self.buckets, ORGANISATION)
        return tuple(self.buckets)

    @property
    def acceptances(self) -> dict[str, AcceptedFacts]:
        """What is accepted at each host."""
        buckets = self.buckets.values()
        return {host: known for bucket in buckets for host, known in bucket.acceptances.items()}

    @property
    def opt_outs(self) -> dict[str, str]:
        """Those of all buckets."""
        buckets = self.buckets.values()
        return {name: since for bucket in buckets for name, since in bucket.opt_outs.items()}

    def is_from_elsewhere(self, digit: str, cluster_id: str) -> bool:
        """Say whether a bucket was written in another cluster; False if either id is unknown."""
        written_in = self.buckets[digit].cluster_id
        return bool(written_in and cluster_id) and written_in != cluster_id

    def group_by_bucket(self) -> dict[str, list[AnyEntry]]:
        """Return the entries of each bucket that is not empty, by its digit; hosts come first."""
        in_heads = (*self.acceptances, *self.opt_outs)
        buckets: dict[str, list[AnyEntry]] = {choose_bucket(name): [] for name in in_heads}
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
    serials: Mapping[str, int] = frozendict()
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
