"""Decides which namespaces own a host behind a Gateway. These owners are its tenants.

The host's object is in the namespace of the Gateway, so only the register says whose the host is.
A route that another namespace adds later is a guest. The Gateway serves it whatever pic does, so
its login and its block count. But it neither keeps the host nor inherits it from the owners.
"""

import math
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from pic.core import wording
from pic.core.remedies import Approve
from pic.model.ingress import Key, ServiceBackend
from pic.model.notices import Problem, Reason, digest_of
from pic.model.policy import declared
from pic.model.register import HostEntry
from pic.planning.hosts import access_merge, protections
from pic.planning.hosts.claims import Claim, ClaimedHost
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.memory import Memory
from pic.planning.sources.annotations import IngressOptions


def settled(
    claimed: ClaimedHost,
    entry: HostEntry | None,
    memory: Memory,
    detached: Collection[Key],
    notices: NoticeLog,
) -> ClaimedHost:
    """Return a claimed host with `tenants` set and their claims first, and warn the guests."""
    claimed = _at_one_proxy(claimed, entry.owners if entry else ())
    asking = _asking(claimed)
    tenants = asking
    if entry and entry.passes_to(asking):
        # The guard judges the move. Nothing of the old owners may be kept for the new ones.
        claimed = replace(claimed, live=None)
    elif entry and entry.owners:
        guests, approved_owners = asking.difference(entry.owners), {}
        tenants = set(_remaining(claimed, entry, memory, detached))
        if memory.limits.moves == math.inf:
            tenants |= guests
        else:
            approved_owners = _approved_owners(claimed, guests, entry, memory, notices)
            tenants.update(approved_owners)
        claimed = replace(
            claimed,
            approved_owners=tuple(approved_owners.items()),
            has_guests=not guests <= tenants,
            is_rerouted=claimed.claims[0].ingress.home != entry.namespace,
        )
    if not any(it.ingress.gateway for it in claimed.claims):
        return claimed
    # The first claim decides the tunnel. The sort is stable, so that is the oldest of an owner.
    claims = sorted(claimed.claims, key=lambda it: it.ingress.namespace not in tenants)
    return replace(claimed, claims=tuple(claims), tenants=tuple(sorted(tenants)))


def closed_by_owners(claimed: ClaimedHost, claims: Sequence[Claim]) -> ClaimedHost:
    """Return a claimed host that also has the block and the login of its owners' losing claims.

    A host has one resource, so an owner's claim loses if it needs the resource in another
    namespace, as one through a Gateway does. The protection that it asks for still counts.
    """
    head, *others = claimed.claims
    owners = claimed.tenants or (head.ingress.namespace,)
    lost = [
        it.options for it in claims if it.is_of(owners) and it.ingress.home != head.ingress.home
    ]
    options = head.options
    if any(it.block_access for it in lost):
        options = replace(options, block_access=True)
    if any(map(_has_login, lost)) and not any(_has_login(it.options) for it in claimed.claims):
        options = replace(options, sso=True)
    return replace(claimed, claims=(replace(head, options=options), *others))


def _has_login(options: IngressOptions) -> bool:
    """Say whether options ask for any kind of login, or may be meant to."""
    return options.sso or options.protection_unreadable or access_merge.has_other_login(options)


def _at_one_proxy(claimed: ClaimedHost, owners: Collection[str]) -> ClaimedHost:
    """Return a claimed host without the namespaces whose routes all use a different proxy.

    The host has one backend, so no visitor would reach those routes.
    """
    claims, host = claimed.claims, claimed.host
    head = min(claims, key=lambda it: (not it.is_of(owners), it.by_wildcard))
    gateway, services = head.ingress.owner, _services(head)
    sharing = set(owners)
    for claim in claims:
        if claim.ingress.owner.about == gateway.about or services & _services(claim):
            sharing.add(claim.ingress.namespace)
    message = f"{host} belongs to {head.ingress.about.title}, and leads to {gateway.about.title}"
    losers = [it for it in claims if it.ingress.namespace not in sharing]
    gateways = frozenset(str(it.ingress.owner.about) for it in losers)
    return replace(claimed.refusing(losers, message), refused_gateways=gateways)


def _services(claim: Claim) -> set[tuple[str, str]]:
    """Return the namespace and name of each backend Service of a claim."""
    backends = (it.backend for it in claim.paths)
    return {(it.namespace, it.service) for it in backends if isinstance(it, ServiceBackend)}


def _asking(claimed: ClaimedHost) -> set[str]:
    """Return the namespaces that ask for a host.

    Wildcard routes, and routes of a new host that are being deleted, count only if no other does.
    """
    claims = [it for it in claimed.claims if not it.by_wildcard]
    if claimed.live is None:
        claims = [it for it in claims if it.ingress.going is None]
    return {it.ingress.namespace for it in claims or claimed.claims}


def _remaining(
    claimed: ClaimedHost, entry: HostEntry, memory: Memory, detached: Collection[Key]
) -> Iterator[str]:
    """Yield the registered owners that still claim a host, are detached, or were not read."""
    claiming = {it.ingress.namespace for it in claimed.claims}
    read = memory.limits.settings.namespaces
    for owner in entry.owners:
        is_unread = bool(read) and owner not in read
        if owner in claiming or is_unread or (owner, claimed.host) in detached:
            yield owner


def _approved_owners(
    claimed: ClaimedHost,
    guests: Collection[str],
    entry: HostEntry,
    memory: Memory,
    notices: NoticeLog,
) -> dict[str, str]:
    """Return the digest of each guest that is approved as an owner, and warn the other guests."""
    host, approved_owners = claimed.host, {}
    for guest in sorted(guests):
        claims = [it for it in claimed.claims if it.ingress.namespace == guest]
        digest = _digest(claims, entry, memory)
        if digest in memory.limits.settings.acknowledge.split(","):
            approved_owners[guest] = digest
            continue
        remedy = Approve(digest)
        message = (
            f"{host} belongs to {entry.owners_in_words}. The Gateway serves this route too, but"
            " the route cannot keep the host or give it a Secret. To make namespace"
            f" {guest} an owner as well, the platform team can {wording.step(remedy)}"
        )
        for claim in claims:
            notices.add(claim.ingress, Problem(Reason.HOST_CONFLICT, message, host, remedy=remedy))
    return approved_owners


def _digest(claims: Sequence[Claim], entry: HostEntry, memory: Memory) -> str:
    """Return the digest that approves a guest's routes, with their access, as a host's owners."""
    options = [it.options for it in claims]
    asked = declared(
        access_merge.merged(claims),
        sso=access_merge.has_sso(options),
        blocked=any(it.block_access for it in options),
    )
    stack = memory.limits.settings.cluster_id, memory.ownership.stack, memory.ownership.stack_id
    routes = sorted({it.ingress.about.title for it in claims})
    result = entry.owners, routes, protections.in_full(asked)
    return digest_of(*stack, entry.host, "joined", *result, entry.serial, entry.since)
