"""Defines each kind of change that may need an approval, with the facts of that kind.

`hold_texts` words a change, and `hashed_values` says what its digest covers. A few kinds also carry
text that planning has written for their messages: a `Cause`, or the descriptions of exposed routes.
Changes are compared by identity.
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
from pic.model.plan import Record, Resource
from pic.model.register import Barrier
from pic.model.servers import Server
from pic.model.spec import Spec
from pic.planning.desired import Cause
from pic.planning.guard.objections import Objection
from pic.planning.guard.removals import Excess
from pic.planning.guard.subjects import HostSubject, RecordSubject, Subject

if TYPE_CHECKING:
    from pic.planning.guard.proxies.unapproved import Unapproved

REMOVALS = (Verdict.REMOVED, Verdict.OUTSIDE)


@dataclass(frozen=True, slots=True, kw_only=True)
class HandMadeLoss:
    """The settings of a resource that pic cannot make again, and that an approval gives away.

    Attributes:
        settings: Those that pic has found, as `hand_made` names them in a digest.
        read_failure: The error because of which there may be more.
        is_inherited: Whether another namespace gets them. Otherwise they are deleted.
    """

    settings: tuple[str, ...]
    read_failure: str | None
    is_inherited: bool = False


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _Change:
    """The facts that a change of any kind can have. Each kind adds its `subject`.

    Attributes:
        verdict: The public name of the kind, which several kinds share. It decides the limit.
        ignores_limit: Whether it is held however many such changes the settings allow.
        was_held_earlier: Whether it waits because its limit has held it in an earlier run.
        loss: The hand-made settings that its approval gives away.
    """

    verdict: ClassVar[Verdict]
    ignores_limit: bool = False
    was_held_earlier: bool = False
    loss: HandMadeLoss | None = None


# Another namespace gains control.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _OwnerChange(_Change):
    """The facts of a move to another namespace.

    Attributes:
        source: The object that asks for the subject from there.
        is_given_up: Whether the owner has given the subject up, so that it is removed while the
            move is held.
        is_only_reserved: Whether the owner has nothing left but the reservation of the name.
    """

    verdict = Verdict.MOVED
    source: Ref
    is_given_up: bool = False
    is_only_reserved: bool = False


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class HostMove(_OwnerChange):
    """A host moves to another namespace.

    Attributes:
        old_owners: Empty if pic does not know them.
        new_tenants: The new owners behind a Gateway; empty if only the namespace changes.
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
        secrets: That Secret, as `namespace/name`, for each credential.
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


# Pangolin lets more visitors in.


@dataclass(frozen=True, slots=True, kw_only=True)
class AccessComparison:
    """The access of a host before and after a plan, which all its widenings share.

    Attributes:
        planned: The host as it is planned. Behind a Gateway, its owners are the routes.
        sources: All Ingresses and routes, by their key.
        before: The access before the run, without the restrictions that the run deploys at once.
        wanted: The access after an approval.
        opens: Whether the host would become public.
        lacks_required_login: Whether an approval would end in a block, and not in a public host.
        loses_unmanaged: Whether a new resource would lack protection that was set outside pic.
    """

    planned: Resource
    sources: Mapping[Key, Ingress]
    before: AccessPolicy
    wanted: AccessPolicy
    opens: bool
    lacks_required_login: bool
    loses_unmanaged: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _AccessChange(_Change):
    """The facts of a change of a host's access in Pangolin.

    Attributes:
        widenings: Why visitors might get in who could not before.
        parts: The parts of the access that must not widen while the change is held.
        bypass: The other host and its protection, if a known host opens as its second name.
        objection: Why `pic:autoApprove` does not approve it; None for an explicit edit.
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

    Attributes:
        default_login_has_ended: Whether the login came from `pic:defaultLogin`, which is now off.
        is_behind_proxy: Whether an address list of a proxy may have caused the block.
        has_unlisted_kinds: Whether there are objects that pic has no permission to list.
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
class VisibilityChange(_AccessChange):
    """A host becomes private or stops being private, and so gets another resource."""

    ends_block: bool


# Visitors get to another address.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class BackendChange(_Change):
    """A host loses a backend, or a site of its tunnel."""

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
    """The take-over of a resource of someone else alters what visitors reach through it.

    Attributes:
        gained: The routes that strangers would newly reach.
        dropped: The routes that would end.
        is_read: Whether pic has read the old backends.
        may_be_same: Whether nothing would change if every site resolved the cluster's names.
        included: The host's other changes, which the same approval covers.
    """

    verdict = Verdict.WEAKENED
    subject: HostSubject
    planned: Resource
    gained: frozenset[RoutedPath]
    dropped: frozenset[RoutedPath]
    is_read: bool
    may_be_same: bool
    included: "Sequence[GuardedChange]"


# A host or a DNS record goes. A `cause` is planning's account of why nothing asks for it.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class AwaitedRemoval(_Change):
    """A subject goes whose source may still arrive, as in a rebuilt cluster."""

    verdict = Verdict.REMOVED
    subject: Subject


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class OutsideRemoval(_Change):
    """A subject goes because `pic:namespaces` does not list a namespace."""

    verdict = Verdict.OUTSIDE
    subject: Subject
    namespace: str


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class RemovalOfAllRecords(_Change):
    """A DNS record goes together with all others."""

    verdict = Verdict.REMOVED
    subject: Subject
    cause: Cause | None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class RemovalOverLimit(_Change):
    """A subject goes together with too many others.

    Attributes:
        is_limit_a_ratio: Whether `pic:maxRemovalRatio` has raised the limit.
        passes_in_time: Whether it only waits until earlier removals leave `pic:removalWindow`.
    """

    verdict = Verdict.REMOVED
    subject: Subject
    cause: Cause | None
    excess: Excess
    is_limit_a_ratio: bool
    passes_in_time: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class MarkedRemoval(_Change):
    """A subject goes whose removal an earlier run has held.

    Attributes:
        may_have_been_all: Whether that may have been a `RemovalOfAllRecords`, which leaves the same
            mark as the limit.
    """

    verdict = Verdict.REMOVED
    subject: Subject
    cause: Cause | None
    may_have_been_all: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _ClosingDeletion(_Change):
    """The facts of a deletion that waits for its loss, while pic closes the host.

    Attributes:
        is_run_refused: Whether the host stays open for now, since a refused run closes none.
    """

    verdict = Verdict.REMOVED
    subject: HostSubject
    loss: HandMadeLoss = field()  # It has no default here.
    is_run_refused: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class HandMadeDeletion(_ClosingDeletion):
    """A host goes that has hand-made settings.

    Attributes:
        can_move: Whether its move to another namespace is offered, which would keep them.
    """

    cause: Cause | None
    can_move: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class PrivateReplacement(_ClosingDeletion):
    """A private resource replaces a public one that has hand-made settings.

    Attributes:
        included: The host's other changes, which the same approval covers.
    """

    included: "Sequence[GuardedChange]"


# Visitors get further at a proxy, such as Traefik. The register stores the approval as tokens.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ProxyDetour(_Change):
    """A host's new backends lack some filters of its old proxy, whose address is `proxy`."""

    verdict = Verdict.WEAKENED
    subject: HostSubject
    proxy: str
    planned: Resource
    filters: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class LostProxyFilter(_Change):
    """Strangers reach routes that have lost a login or another filter.

    Attributes:
        filters: Their names; empty for a login whose name pic does not know.
        routes: The objects that have lost them, each with its paths.
        token: The hash that the register keeps once exactly this loss is approved.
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
    PRESENT_STATE = auto()  # They get there already, so pic only warns.


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ExposedRoutes(_Change):
    """Visitors reach routes that have not opted in, or unknown filters.

    Attributes:
        second_name: The bypass of another host's login, which the same approval covers.
    """

    verdict = Verdict.SHARED
    subject: HostSubject
    unapproved: "Unapproved"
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
# These may be in effect already. They then hold nothing, and their approval only ends a warning.
ProxyExposure = LostProxyFilter | ExposedRoutes
GuardedChange = (
    ControlChange
    | ServerNameUse
    | AccessChange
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


def is_given_up(change: GuardedChange) -> bool:
    """Say whether a change moves a subject that its owner no longer asks for."""
    return isinstance(change, OwnerChange) and change.is_given_up


def ends_login(change: GuardedChange) -> bool:
    """Say whether a change takes the last login method from a host."""
    return isinstance(change, LostLoginOrBlock) and Part.SSO in change.parts


def get_objection(change: GuardedChange) -> Objection | None:
    """Return the objection to a change of access. `pic:autoApprove` looks at no other kind."""
    return change.objection if isinstance(change, AccessChange) else None


def get_held_parts(change: GuardedChange) -> frozenset[Part]:
    """Return the parts of a host's access that must not widen while a change is held."""
    match change:
        case LostLoginOrBlock() | WiderAccess() | VisibilityChange():
            return change.parts
        case LostProxyFilter(is_opening=True) | ExposedRoutes(exposed_by=ExposedBy.OPENING):
            return frozenset(Part)
        case _:
            return frozenset()
