"""Decides which namespaces own a host behind a Gateway.

The host's object is in the namespace of the Gateway, so only the register says whose the host is.
The Gateway serves a route that another namespace adds later, whatever pic does, so its login and
its block count. But that route neither keeps the host nor inherits it from the owners.
"""

import math
from collections.abc import Collection, Sequence
from dataclasses import replace

from pic.core import wording
from pic.core.remedies import Approve
from pic.model import formats
from pic.model.ingress import Key, ServiceBackend
from pic.model.notices import Problem, Reason, make_digest
from pic.model.register import HostEntry
from pic.planning.hosts import access_merge, protections
from pic.planning.hosts.claims import Claim, ClaimedHost
from pic.planning.hosts.written_access import has_valid_login
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.memory import Memory
from pic.planning.sources import annotations


def with_tenants(
    claimed: ClaimedHost,
    entry: HostEntry | None,
    memory: Memory,
    detached: Collection[Key],
    notices: NoticeLog,
) -> ClaimedHost:
    """Return a claimed host with `tenants` set and their claims first, and warn the guests.

    If none of the owners in the register's `entry` asks for the host any more, the asking
    namespaces become its tenants. Otherwise the owners stay, and any other namespace is a guest
    until it is approved. `detached` has the namespace and host of each route that no listener
    admits now. A host that goes through no Gateway gets no tenants.
    """
    claimed = _refuse_other_proxies(claimed, entry.owners if entry else ())
    asking = _collect_asking_namespaces(claimed)
    tenants = asking
    if entry and entry.is_owned_outside(asking):
        # The host moves to new owners, which the guard judges. Forget the live host, so that they
        # inherit nothing from the old owners.
        claimed = replace(claimed, live=None)
    elif entry and entry.owners:
        guests = asking.difference(entry.owners)
        approved_owners = {}
        claiming = {claim.ingress.namespace for claim in claimed.claims}
        read = memory.limits.settings.namespaces
        # An owner also stays while it is detached, or while `pic:namespaces` hides it from pic.
        tenants = {
            owner
            for owner in entry.owners
            if owner in claiming
            or (owner, claimed.host) in detached
            or (read and owner not in read)
        }
        # The settings allow any number of moves, so a guest needs no approval.
        if memory.limits.max_moves == math.inf:
            tenants |= guests
        else:
            approved_owners = _check_guest_approvals(claimed, guests, entry, memory, notices)
            tenants.update(approved_owners)
        claimed = replace(
            claimed,
            approved_owners=tuple(approved_owners.items()),
            has_guests=not guests <= tenants,
            # The resource changes its namespace, because the host changes its Gateway.
            is_rerouted=claimed.claims[0].ingress.home != entry.namespace,
        )
    if not any(claim.ingress.gateway for claim in claimed.claims):
        return claimed
    # The first claim decides the tunnel. The sort is stable, so a tenant's oldest claim is first.
    claims = sorted(claimed.claims, key=lambda claim: claim.ingress.namespace not in tenants)
    return replace(claimed, claims=tuple(claims), tenants=tuple(sorted(tenants)))


def with_owner_protections(
    claimed: ClaimedHost, claims: Sequence[Claim], *, has_operator: bool
) -> ClaimedHost:
    """Return a claimed host plus any block or login that a losing claim of an owner asks for.

    A host has one resource, in one namespace. An owner's claim loses if it needs that resource in
    another namespace, such as that of a Gateway. Its protection must still apply, so it is added to
    the first winning claim.

    `claims` has all claims on the host, while `claimed.claims` has only the winning ones.
    """
    first, *others = claimed.claims
    owners = claimed.tenants or (first.ingress.namespace,)
    losing_claims = tuple(
        claim
        for claim in claims
        if claim.is_from(owners) and claim.ingress.home != first.ingress.home
    )
    losing_options = [claim.options for claim in losing_claims]
    options = annotations.with_block_of(first.options, losing_options)
    if any(losing.require_login for losing in losing_options):
        options = replace(options, require_login=True)
    # With the Integration API, a mistake gets the temporary block in place of SSO.
    asks_for_login = access_merge.may_name_login if has_operator else has_valid_login
    if any(map(asks_for_login, losing_options)) and not any(
        map(access_merge.may_name_login, claimed.options)
    ):
        options = replace(options, sso=True)
    return replace(
        claimed, claims=(replace(first, options=options), *others), losing_claims=losing_claims
    )


def _refuse_other_proxies(claimed: ClaimedHost, owner_namespaces: Collection[str]) -> ClaimedHost:
    """Return a claimed host, and refuse the namespaces whose routes all use a different proxy.

    A host has one backend, so no visitor would reach those routes. The leading claim chooses the
    proxy. It is the oldest claim, but claims from `owner_namespaces` go first, and wildcard routes
    last. Claims from `owner_namespaces` are never refused.
    """
    claims = claimed.claims
    host = claimed.host
    leading = min(
        claims, key=lambda claim: (not claim.is_from(owner_namespaces), claim.by_wildcard)
    )
    # `ingress.owner` is the route's Gateway, or the source itself if it goes through none.
    gateway = leading.ingress.owner.about
    services = _collect_backend_services(leading)
    staying_namespaces = set(owner_namespaces)
    for claim in claims:
        if claim.ingress.owner.about == gateway or services & _collect_backend_services(claim):
            staying_namespaces.add(claim.ingress.namespace)
    message = f"{host} belongs to {leading.ingress.about.title}, and leads to {gateway.title}"
    losers = [claim for claim in claims if claim.ingress.namespace not in staying_namespaces]
    gateways = frozenset(str(claim.ingress.owner.about) for claim in losers)
    return replace(claimed.with_refused_claims(losers, message), refused_gateways=gateways)


def _collect_backend_services(claim: Claim) -> set[tuple[str, str]]:
    """Return the namespace and name of each backend Service of a claim."""
    backends = (path.backend for path in claim.paths)
    return {
        (backend.namespace, backend.service)
        for backend in backends
        if isinstance(backend, ServiceBackend)
    }


def _collect_asking_namespaces(claimed: ClaimedHost) -> set[str]:
    """Return the namespaces that ask for a host.

    Wildcard routes do not count. For a host that is not live, neither do routes that are being
    deleted (`going`). If that leaves no claim, all claims count.
    """
    claims = [claim for claim in claimed.claims if not claim.by_wildcard]
    if claimed.live is None:
        claims = [claim for claim in claims if claim.ingress.going is None]
    return {claim.ingress.namespace for claim in claims or claimed.claims}


def _check_guest_approvals(
    claimed: ClaimedHost,
    guests: Collection[str],
    entry: HostEntry,
    memory: Memory,
    notices: NoticeLog,
) -> dict[str, str]:
    """Return the digest of each guest that is approved as an owner, and warn the other guests."""
    host = claimed.host
    approved_owners = {}
    for guest in sorted(guests):
        claims = [claim for claim in claimed.claims if claim.ingress.namespace == guest]
        digest = _compute_guest_digest(claims, entry, memory)
        if digest in memory.limits.settings.given_digests:
            approved_owners[guest] = digest
            continue
        remedy = Approve(digest)
        message = (
            f"{host} belongs to {entry.owners_text}. The Gateway serves this route too, but"
            " the route cannot keep the host or give it a Secret. To make namespace"
            f" {guest} an owner as well, the platform team can {wording.advise(remedy)}"
        )
        for claim in claims:
            notices.add(claim.ingress, Problem(Reason.HOST_CONFLICT, message, host, remedy=remedy))
    return approved_owners


def _compute_guest_digest(claims: Sequence[Claim], entry: HostEntry, memory: Memory) -> str:
    """Return the digest with which a user approves a guest's namespace as an owner of a host.

    It covers the stack, the present owners, the guest's routes (`claims`) and the policy that they
    ask for. It also covers the version (`serial`) and the start (`since`) of the host's register
    entry, so it expires when the entry changes.
    """
    stack = (memory.limits.settings.cluster_id, memory.ownership.stack, memory.ownership.stack_id)
    routes = sorted({claim.ingress.about.title for claim in claims})
    request = entry.owners, routes, protections.serialise_policy(access_merge.merge_policy(claims))
    return make_digest(
        *stack, entry.host, formats.GUEST_JOINED, *request, entry.serial, entry.since
    )
