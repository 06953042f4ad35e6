"""Defines the desired state: the hosts and records that sources ask for, before the guard runs."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import NamedTuple, Protocol

from pic.model.access_control.coverage import Coverage, measure_coverage
from pic.model.access_control.policy import AccessPolicy
from pic.model.backends import Backend
from pic.model.ingress import Ingress, Key
from pic.model.notices import Notice, Problem, Ref, Stop
from pic.model.register import GuardedPath
from pic.model.resources import LiveResource, Record, Resource
from pic.model.signs import SignedPath
from pic.model.troubles import Cause


class RefusedClaim(NamedTuple):
    """Why a source does not get a host, or the DNS record of a host."""

    ingress: Ingress
    host: str
    problem: Problem


def group_refusals_by_source(refusals: Iterable[RefusedClaim]) -> dict[Key, dict[str, Stop]]:
    """Return the first reason against each host, by the key of the source and then by host.

    Each reason is a `Stop`, which says why the source does not get that host.
    """
    stops: dict[Key, dict[str, Stop]] = {}
    for ingress, host, problem in refusals:
        stops.setdefault(ingress.key, {}).setdefault(host, problem.stop)
    return stops


class RemovalCause(NamedTuple):
    """Why a host, a DNS record or a protection is removed.

    Attributes:
        text: A sentence without its full stop.
        origin: The files and lines that say so; empty for the cluster.
    """

    text: str
    origin: str = ""

    def __str__(self) -> str:
        """Return the text with its origin."""
        return f"{self.text} ({self.origin})" if self.origin else self.text


class RequestedAccess(NamedTuple):
    """The protection that the sources of a live host ask for, whatever the plan gives the host.

    Attributes:
        rule_conflict: Why the host is closed, if the lists of its sources would together refuse
            everyone. `policy` then has the rules that pic has set before.
        is_complete: Whether pic has read all of its sources and their Gateways.
        no_sso: Whether a source has `sso: "false"`.
        unsure_signs: What may ask for a protection that pic does not apply, and is too vague to
            block the host for. Each fails the status while the host is public.
    """

    policy: AccessPolicy
    rule_conflict: Problem | None = None
    is_complete: bool = True
    no_sso: bool = False
    unsure_signs: tuple[Cause, ...] = ()


class ProtectionRequest(NamedTuple):
    """A source that asks to keep strangers out of a host.

    Attributes:
        cause: What is wrong, in case pic has to block or refuse the host.
        coverage: How much of the host the source wants protected.
    """

    source: Ref
    cause: Cause
    coverage: Coverage = Coverage.WHOLE

    def is_met_by(self, policy: AccessPolicy) -> bool:
        """Say whether a policy protects enough. If not, pic refuses or blocks the host."""
        return measure_coverage(policy) >= self.coverage


class StalePath(NamedTuple):
    """Requests that may not go where their source says. `closed` would close their path."""

    closed: Backend
    cause: Cause


class Claimants(NamedTuple):
    """The sources that win a host, even if one of them has an error.

    Attributes:
        home: The namespace that the host's object would have.
        has_resource: Whether a resource is planned from them, which may be a kept one.
    """

    keys: tuple[Key, ...]
    home: str
    has_resource: bool


class Narrowed(NamedTuple):
    """A kept or held host without the visitors whom its sources refuse.

    Attributes:
        block_cause: Why pic cannot write an access that keeps them out, so that the host needs a
            block; None if it can.
    """

    resource: Resource
    block_cause: Cause | None


class HostNarrower(Protocol):
    """Narrows the hosts of one target. It is implemented in `pic.planning.hosts.narrowing`."""

    def narrow_host(
        self,
        resource: Resource,
        live: LiveResource,
        sources: Sequence[Ingress],
        protectors: Sequence[Ingress],
        *,
        awaits_new_login: bool = False,
    ) -> Narrowed:
        """Return a host without the visitors whom its sources refuse."""


class VoidMove(NamedTuple):
    """A host that cannot move, and why the new namespace cannot expose it."""

    host: str
    obstacle: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Desired:
    """The resources and DNS records that should exist, with the facts that later steps need.

    Attributes:
        ignored: Why sources do not count, by their key.
        refused_hosts: The hosts that sources ask for and do not get.
        refused_records: The same for DNS records.
        obstacles: Why a claimed host keeps its live form or has no resource, by host.
        mistakes: All causes for that, and a conflict of the host's rules, by host.
        conflicts: The hosts that a source asks for, although they have another owner.
        foreign_records: The requested hosts for which another client has made a DNS record.
        unread_lists: Why pic could not read each list of Pangolin that a host needs.
        approved_moves: The digest of each approved move that both namespaces ask for, by host.
        void_moves: The moves that are approved but impossible, by digest. Their hosts stay with
            their owners, and follow those owners' edits.
        moved_from: The namespace that lost a host by such a move and still asks for it, by host.
        approved_owners: The digest by which a namespace becomes a further owner, by host and
            namespace.
        rerouted: The hosts whose object changes its namespace, because their Gateway changes.
        gateways: The Gateways through which a namespace claims a host, by namespace and host.
        behind_proxy: The sources of each host that leads to a proxy.
        list_blocks: The warning for each host whose planned access would bypass an address list of
            its proxy, and which is planned with a block for that reason alone.
        closed_ports: Namespace and name of each port whose Service asks for protection or is off.
        named_by: The sources that name each host, including those that pic ignores.
        perhaps_wanted: The ids of live DNS records that may belong to an unreadable source.
        requested_access: By namespace and name of each live host that is claimed.
        removal_reasons: Why live objects of this stack are not desired, by namespace and name, and
            DNS records, by host and family.
        widening_reasons: Which sources no longer ask for the login or the block of a host, by host.
        protection_requests: The hosts that must not be public, each with a source that says so.
        readable_sources: The sources that decide the access of each host, if none has an error.
        claimants: Who wins each claimed host.
        unclear_requirements: The hosts whose `require-login` is only invalid or misspelt.
        invalid_sso: The mistakes of each claimed host whose `sso` is neither true nor false.
        signed_paths: The live paths that rely on another controller's protection, by host.
        stale_paths: Those of each live host.
        guarded_paths: The paths of each host, new or live, at which a sure sign counts.
        excused_signs: As in `HostEntry`, for each host that has a resource.
        narrowers: One for the target of the hosts; empty if there is none, or it has not answered.
    """

    resources: tuple[Resource, ...] = ()
    records: tuple[Record, ...] = ()

    ignored: Mapping[Key, Stop] = frozendict()
    refused_hosts: tuple[RefusedClaim, ...] = ()
    refused_records: tuple[RefusedClaim, ...] = ()
    obstacles: Mapping[str, Stop] = frozendict()
    mistakes: Mapping[str, tuple[Cause, ...]] = frozendict()
    conflicts: frozenset[str] = frozenset()
    foreign_records: frozenset[str] = frozenset()
    unread_lists: tuple[str, ...] = ()

    approved_moves: Mapping[str, str] = frozendict()
    void_moves: Mapping[str, VoidMove] = frozendict()
    moved_from: Mapping[str, str] = frozendict()
    approved_owners: Mapping[str, Mapping[str, str]] = frozendict()
    rerouted: frozenset[str] = frozenset()
    gateways: Mapping[Key, Collection[str]] = frozendict()
    behind_proxy: Mapping[str, Sequence[Ref]] = frozendict()
    list_blocks: Mapping[str, Notice] = frozendict()
    closed_ports: frozenset[Key] = frozenset()
    named_by: Mapping[str, Sequence[Ingress]] = frozendict()
    perhaps_wanted: frozenset[str] = frozenset()

    requested_access: Mapping[Key, RequestedAccess] = frozendict()
    removal_reasons: Mapping[Key, RemovalCause] = frozendict()
    widening_reasons: Mapping[str, RemovalCause] = frozendict()
    protection_requests: Mapping[str, ProtectionRequest] = frozendict()
    readable_sources: Mapping[str, Sequence[Key]] = frozendict()
    claimants: Mapping[str, Claimants] = frozendict()
    unclear_requirements: frozenset[str] = frozenset()
    invalid_sso: Mapping[str, tuple[Cause, ...]] = frozendict()
    signed_paths: Mapping[str, Sequence[SignedPath]] = frozendict()
    stale_paths: Mapping[str, Sequence[StalePath]] = frozendict()
    guarded_paths: Mapping[str, Sequence[GuardedPath]] = frozendict()
    excused_signs: Mapping[str, tuple[str, ...]] = frozendict()
    narrowers: tuple[HostNarrower, ...] = field(default=(), compare=False, repr=False)

    def __or__(self, other: Desired) -> Desired:
        """Return the desired state of two targets together.

        Field by field, tuples are concatenated, and sets and mappings are united.
        """
        both = {}
        for part in fields(self):
            first, second = getattr(self, part.name), getattr(other, part.name)
            both[part.name] = first + second if isinstance(first, tuple) else first | second
        return Desired(**both)
