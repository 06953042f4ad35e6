"""Defines each kind of change that may need an approval, with the facts of that kind.

A change is about one *subject*, which is a host or a DNS record. If the guard *holds* the change,
pic does not deploy it until the user approves its digest, a hash that identifies the change. A
*source* is an Ingress, a route or a Service that asks for the subject, and the *owner* is the
namespace that has the subject.

`hold_texts` words a change, and `hashed_values` says what its digest covers. A few kinds also carry
text that planning has written for their messages: a `RemovalCause`, or the descriptions of exposed
routes. Changes are compared by identity.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from typing import TYPE_CHECKING, ClassVar, NamedTuple

from pic.model.access_control.policy import AccessPolicy, Part
from pic.model.access_control.widening import Widening
from pic.model.host_kinds import HostKind
from pic.model.ingress import Ingress, Key
from pic.model.notices import Ref, Verdict
from pic.model.register import Barrier, GuardedPath
from pic.model.resources import Record, Resource
from pic.model.servers import Server
from pic.model.spec import Spec
from pic.planning.desired import RemovalCause
from pic.planning.guard.auto_approval.objections import Objection, PlainObjection
from pic.planning.guard.findings.removals import Excess
from pic.planning.guard.subjects import HostSubject, RecordSubject, Subject
from pic.planning.sources.paths import format_as_written

if TYPE_CHECKING:
    from pic.planning.guard.proxies.unapproved import Unapproved

REMOVALS = (Verdict.REMOVED, Verdict.OUTSIDE)


@dataclass(frozen=True, slots=True, kw_only=True)
class HandMadeLoss:
    """The settings from Pangolin's dashboard that an approval deletes or gives to a new owner.

    pic cannot make such settings again. A password that someone has set there is an example.

    Attributes:
        settings: The settings that pic has found, as `hand_made` names them in a digest.
        read_failure: Why pic could not read the whole resource, which may then have further
            settings; None if no read has failed.
        is_inherited: Whether another namespace gets the settings. Otherwise they are deleted.
    """

    settings: tuple[str, ...]
    read_failure: str | None
    is_inherited: bool = False


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _Change:
    """The facts that a change of any kind can have. Each kind adds its `subject`.

    Attributes:
        verdict: The category that reports show, such as removed or moved. Most verdicts have a
            limit in the settings, which says how many such changes pass without an approval.
            Several kinds can have one verdict. For example, a `HostMove` and a `TunnelMove` are
            both "moved", so both count towards `pic:maxMoves`.
        has_limit: Whether that limit applies to this kind at all.
        ignores_limit: Whether this change is held even if the run stays within that limit.
        was_held_earlier: Whether the change is held only because it exceeded its limit in an
            earlier run.
        loss: The settings from Pangolin's dashboard that an approval deletes or gives away.
    """

    verdict: ClassVar[Verdict]
    has_limit: ClassVar[bool] = True
    ignores_limit: bool = False
    was_held_earlier: bool = False
    loss: HandMadeLoss | None = None


# Another namespace gains control.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _OwnerChange(_Change):
    """The facts of a move to another namespace.

    Attributes:
        source: The object in the new namespace that asks for the subject.
        is_given_up: Whether the old owner no longer asks for the subject. The subject is then
            removed while the move is held.
        is_only_reserved: Whether the subject is removed already, and only its name is still
            reserved for the old owner.
    """

    verdict = Verdict.MOVED
    source: Ref
    is_given_up: bool = False
    is_only_reserved: bool = False


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class HostMove(_OwnerChange):
    """A host moves to another namespace.

    The host's resource, which is pic's object for it in Pangolin, belongs to one namespace. That is
    usually the owner. Behind a Gateway, though, the resource belongs to the Gateway's namespace,
    and the owners are the namespaces of the routes, which are called *tenants*.

    Attributes:
        old_owners: The namespaces that have the host; empty if pic does not know them.
        new_tenants: The tenants that get the host. It is empty if the host will not be behind a
            Gateway, or if its owners stay and only its resource moves to another namespace.
        follows_deletion: Whether this run deletes the old owner's resource.
    """

    subject: HostSubject
    planned: Resource
    old_owners: tuple[str, ...]
    new_tenants: tuple[str, ...]
    old_access: AccessPolicy
    new_access: AccessPolicy
    follows_deletion: bool = False

    @property
    def new_owners(self) -> tuple[str, ...]:
        """The namespaces that get the host."""
        return self.new_tenants or (self.planned.namespace,)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class RecordMove(_OwnerChange):
    """A DNS record moves to another namespace."""

    subject: RecordSubject
    new_namespace: str
    new_address: str


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class TunnelMove(_Change):
    """A host gets a tunnel of another namespace. Each tunnel is given as `namespace/name`."""

    verdict = Verdict.MOVED
    subject: HostSubject
    old_tunnel: str
    new_tunnel: str


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ForeignSecrets(_Change):
    """A Secret of another namespace decides who reaches a host, which itself does not move.

    Attributes:
        secrets: That Secret, as `namespace/name`, for each password, PIN or basic authentication.
    """

    verdict = Verdict.MOVED
    subject: HostSubject
    secrets: Mapping[Part, str]


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ServerNameUse(_Change):
    """A new host or DNS record takes the name of a server that pic depends on."""

    verdict = Verdict.SHADOWING
    subject: Subject
    planned: Resource | Record
    server: Server


# Pangolin lets more visitors in. Each edit that may let in someone new is a `Widening`.


@dataclass(frozen=True, slots=True, kw_only=True)
class AccessComparison:
    """The access of a host before and after a plan, which all changes of its access share.

    Attributes:
        planned: The host as it is planned. Behind a Gateway, its `owners` are the routes.
        sources: All Ingresses and routes, by their key.
        before: The access before the run. The host may have a stricter access while the change is
            held, because the run still deploys the parts of an edit that only keep visitors out.
        wanted: The access after an approval.
        opens: Whether the host would become public.
        lacks_required_login: Whether the host has `require-login`, but would have no login. An
            approval then ends in a block, and not in a public host.
        loses_unmanaged: Whether the host gets a new resource, which would lack protection that was
            set outside pic, such as a password from Pangolin's dashboard.
        returns: The widenings that let in again whom an administrator has taken off the host.
        of_dashboard: The widenings that end a protection from Pangolin's dashboard.
    """

    planned: Resource
    sources: Mapping[Key, Ingress]
    before: AccessPolicy
    wanted: AccessPolicy
    opens: bool
    lacks_required_login: bool
    loses_unmanaged: bool
    returns: Sequence[Widening] = ()
    of_dashboard: Sequence[Widening] = ()


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _AccessChange(_Change):
    """The facts of a change of a host's access in Pangolin.

    Attributes:
        widenings: Why visitors might get in who could not before.
        parts: The parts of the access that must let in nobody new while the change is held.
        bypass: The name of another host whose protection the change would undermine, and the kind
            of that protection; else None. Say that wiki.example.com has a password from Pangolin's
            dashboard, and that the existing host docs.example.com leads to the same application. If
            docs.example.com becomes public, its visitors bypass that password.
        objection: Why the setting `pic:autoApprove` may not deploy the change without asking a
            user. It is None if the owner has clearly asked for the change by editing an annotation.
        lacks_auto_approval: Whether `pic:autoApprove` would lift the hold, if it were set.
    """

    verdict = Verdict.WEAKENED
    subject: HostSubject
    access: AccessComparison
    widenings: Sequence[Widening]
    parts: frozenset[Part]
    bypass: tuple[str, Barrier] | None = None
    objection: Objection | None = None
    lacks_auto_approval: bool = False


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class LostLoginOrBlock(_AccessChange):
    """A host loses its last login method, its block, or both.

    The block may have come from the annotation `block-access`. pic also blocks a host if its
    ingress controller or Gateway relies on an address allow list. Such a list sees the tunnel's
    address for every visitor, and so may admit them all.

    Attributes:
        default_login_has_ended: Whether the login came from `pic:defaultLogin`, which is now off.
        is_behind_proxy: Whether the host leads to an ingress controller or a Gateway, so that an
            address allow list may have been the cause of the block.
        has_unlisted_kinds: Whether pic lacks the permission to list some kinds of Kubernetes
            object. The allow list may then still exist unseen, and the message says so.
    """

    default_login_has_ended: bool
    is_behind_proxy: bool
    has_unlisted_kinds: bool

    @property
    def access_after(self) -> AccessPolicy:
        """The wanted access, with the block that a missing required login causes."""
        if self.access.lacks_required_login:
            return replace(self.access.wanted, blocked=True)
        return self.access.wanted


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class WiderAccess(_AccessChange):
    """A host has other widenings, such as a new role, a new password or a removed rule."""


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Return(WiderAccess):
    """Someone would get in again whom an administrator has taken off a list in the dashboard.

    A returning name waits alone, so `parts` has none of the lists of names. It has the rules unless
    new ones can pass without the returning ones.
    """


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class VisibilityChange(_AccessChange):
    """A host becomes private (only for VPN clients) or public, and so gets another resource."""

    ends_block: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class LostSign(_Change):
    """Strangers would first reach `backends` at `paths`, which were closed for a sure sign."""

    verdict = Verdict.WEAKENED
    has_limit = False
    subject: HostSubject
    planned: Resource
    paths: tuple[GuardedPath, ...]
    backends: tuple[str, ...]

    @property
    def shown_paths(self) -> list[str]:
        """The paths as a source writes them."""
        closed = (path.closing[0] for path in self.paths)
        return [format_as_written(backend.path, backend.match) for backend in closed]


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class LostOptOut(_Change):
    """A Gateway has lost `enabled: "false"`, which exposes `routes` that have not opted in."""

    verdict = Verdict.WEAKENED
    has_limit = False
    subject: HostSubject
    planned: Resource
    gateway: str
    routes: tuple[str, ...]


# Visitors get to another address.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class BackendChange(_Change):
    """A host loses a backend or a site, which is a network that Pangolin reaches by a tunnel.

    Attributes:
        host_kind: Whether pic deploys the host through Pangolin's API or through an operator. The
            message takes its word for a tunnel from here.
    """

    verdict = Verdict.RETARGETED
    subject: HostSubject
    old: Spec
    new: Spec
    host_kind: HostKind

    @property
    def changed_tunnels(self) -> tuple[str, str] | None:
        """The names of the old and the new tunnel, if they differ."""
        old, new = self.old.tunnel, self.new.tunnel
        if old and new and old.name != new.name:
            return old.name, new.name
        return None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class AddressChange(_Change):
    """A DNS record gets another address."""

    verdict = Verdict.RETARGETED
    subject: RecordSubject
    old_address: str
    new_address: str


class RoutedPath(NamedTuple):
    """A path of a host, or a public port, with its backend."""

    path: str
    backend: str


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ResourceTakeOver(_Change):
    """pic takes over a resource that someone else has made, and would alter where it leads.

    Attributes:
        gained: The routes that visitors without credentials would newly reach.
        dropped: The routes that would end.
        is_read: Whether pic has read the old backends.
        may_be_same: Whether the old and the new backends may only seem to differ. They would be
            equal if each of Pangolin's sites resolved the cluster's DNS names.
        included: The host's other changes, which the same approval covers.
    """

    verdict = Verdict.WEAKENED
    subject: HostSubject
    planned: Resource
    gained: frozenset[RoutedPath]
    dropped: frozenset[RoutedPath]
    is_read: bool
    may_be_same: bool
    included: Sequence[GuardedChange]


# A host or a DNS record is removed. A `cause` says why no source asks for it any more.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class AwaitedRemoval(_Change):
    """A subject would be removed, but its source may just not have been applied yet.

    In a rebuilt cluster, for example, pic may run before the Ingresses are restored.
    """

    verdict = Verdict.REMOVED
    subject: Subject


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class OutsideRemoval(_Change):
    """A subject is removed because `pic:namespaces` does not list `namespace`."""

    verdict = Verdict.OUTSIDE
    subject: Subject
    namespace: str


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class RemovalOfAllRecords(_Change):
    """A DNS record is removed together with all others."""

    verdict = Verdict.REMOVED
    subject: Subject
    cause: RemovalCause | None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class RemovalOverLimit(_Change):
    """A subject is removed together with more others than the limit on removals allows.

    Attributes:
        is_limit_a_ratio: Whether `pic:maxRemovalRatio` has raised the limit.
        passes_in_time: Whether the removal needs no approval if the user waits. The limit also
            counts the removals of the last `pic:removalWindow`, such as 24 hours, and this removal
            exceeds the limit only because of those.
    """

    verdict = Verdict.REMOVED
    subject: Subject
    cause: RemovalCause | None
    excess: Excess
    is_limit_a_ratio: bool
    passes_in_time: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class MarkedRemoval(_Change):
    """A subject's removal stays held, because an earlier run has held it.

    That run has left a note, called a mark, in what pic stores about the subject.

    Attributes:
        may_have_been_all: Whether the earlier hold may have been a `RemovalOfAllRecords`. The mark
            does not tell that kind from a `RemovalOverLimit`.
    """

    verdict = Verdict.REMOVED
    subject: Subject
    cause: RemovalCause | None
    may_have_been_all: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _ClosingDeletion(_Change):
    """The facts of a deletion that is held because it would lose settings from the dashboard.

    pic *closes* the host meanwhile: it blocks the resource in place of deleting it.

    Attributes:
        is_run_refused: Whether the host stays online for now, because the guard refuses the whole
            run. The guard does so if a run would remove all hosts or all DNS records, which usually
            comes from a wrong setting. A refused run closes no host.
    """

    verdict = Verdict.REMOVED
    has_limit = False
    subject: HostSubject
    loss: HandMadeLoss = field()  # It has no default here.
    is_run_refused: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class HandMadeDeletion(_ClosingDeletion):
    """A host is removed whose resource has settings from Pangolin's dashboard.

    Attributes:
        can_move: Whether the user can approve a move to another namespace instead, which would keep
            those settings.
    """

    cause: RemovalCause | None
    can_move: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class PrivateReplacement(_ClosingDeletion):
    """A private resource replaces a public one that has settings from Pangolin's dashboard.

    Attributes:
        included: The host's other changes, which the same approval covers.
    """

    included: Sequence[GuardedChange]


# Pangolin may send all requests for a host to a proxy, which is an ingress controller or a Gateway.
# The following changes let visitors reach more of what that proxy serves or protects. A filter is
# what the proxy puts in front of a route, such as a login or an address list. pic remembers the
# approval of these changes as short texts, called tokens.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ProxyDetour(_Change):
    """A host's new backends skip some filters of its old proxy, whose address is `proxy`."""

    verdict = Verdict.WEAKENED
    subject: HostSubject
    proxy: str
    planned: Resource
    filters: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class LostProxyFilter(_Change):
    """Visitors without credentials reach routes that have lost a login or another filter.

    Attributes:
        filters: The names of the lost filters; empty for a login whose name pic does not know.
        routes: The objects that have lost those filters, each with its paths.
        token: The hash that pic stores once exactly this loss is approved.
        is_opening: Whether the host would open in Pangolin in the same run.
    """

    verdict = Verdict.WEAKENED
    subject: HostSubject
    filters: tuple[str, ...]
    routes: tuple[str, ...]
    token: str
    is_opening: bool = False


class ExposedBy(Enum):
    """Why visitors would get to unapproved routes or filters."""

    NEW_BACKEND = auto()  # The host is new at its proxy.
    NEW_OWNERS = auto()
    OPENING = auto()  # The host opens in Pangolin.
    NEW_ROUTE = auto()  # The proxy serves it at once, so pic blocks the host.
    PRESENT_STATE = auto()  # Visitors get there already, so pic only warns.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ExposedRoutes(_Change):
    """A host exposes routes at its proxy that may not be meant for visitors from the internet.

    The proxy serves every route of the host, including one that has not *opted in* to being exposed
    through Pangolin, for example with the annotation `enabled: "true"`. A route may also rely on a
    filter that pic does not know, such as a plugin. pic then cannot tell whether that filter still
    keeps out visitors who come through the tunnel.

    Attributes:
        second_name: The change by which this new host would also bypass another host's login. The
            same approval covers both.
    """

    verdict = Verdict.SHARED
    subject: HostSubject
    unapproved: Unapproved
    exposed_by: ExposedBy
    second_name: LostLoginOrBlock | None = None


OwnerChange = HostMove | RecordMove
ControlChange = OwnerChange | TunnelMove | ForeignSecrets
AccessChange = LostLoginOrBlock | WiderAccess | VisibilityChange
Retargeting = BackendChange | AddressChange
PlainRemoval = (
    AwaitedRemoval | OutsideRemoval | RemovalOfAllRecords | RemovalOverLimit | MarkedRemoval
)
ClosingDeletion = HandMadeDeletion | PrivateReplacement
# These two kinds may be in effect already. Nothing is held then, and an approval only ends a
# warning.
ProxyExposure = LostProxyFilter | ExposedRoutes
GuardedChange = (
    ControlChange
    | ServerNameUse
    | AccessChange
    | LostSign
    | LostOptOut
    | Retargeting
    | ResourceTakeOver
    | PlainRemoval
    | ClosingDeletion
    | ProxyDetour
    | ProxyExposure
)


def collect_subject_ids(changes: Iterable[GuardedChange]) -> set[str]:
    """Return the hosts and the ids of the records that some changes are about."""
    return {change.subject.id for change in changes}


def group_by_subject(changes: Iterable[GuardedChange]) -> dict[str, list[GuardedChange]]:
    """Return the changes of each host or record, by its id."""
    grouped: dict[str, list[GuardedChange]] = {}
    for change in changes:
        grouped.setdefault(change.subject.id, []).append(change)
    return grouped


def is_given_up(change: GuardedChange) -> bool:
    """Say whether a change moves a subject that its owner no longer asks for."""
    return isinstance(change, OwnerChange) and change.is_given_up


def ends_login(change: GuardedChange) -> bool:
    """Say whether a change takes the last login method from a host."""
    return isinstance(change, LostLoginOrBlock) and Part.SSO in change.parts


def get_objection(change: GuardedChange) -> Objection | None:
    """Return why `pic:autoApprove` rejects a change of access. It looks at no other kind."""
    if isinstance(change, LostSign):
        return PlainObjection.SIGN_NOT_WAIVED
    if isinstance(change, LostOptOut):
        return PlainObjection.NOT_OPTED_IN
    return change.objection if isinstance(change, AccessChange) else None


def get_held_parts(change: GuardedChange) -> frozenset[Part]:
    """Return the parts of a host's access that must let in nobody new while a change is held."""
    match change:
        case LostLoginOrBlock() | WiderAccess() | VisibilityChange():
            return change.parts
        case LostProxyFilter(is_opening=True) | ExposedRoutes(exposed_by=ExposedBy.OPENING):
            return frozenset(Part)
        case _:
            return frozenset()
