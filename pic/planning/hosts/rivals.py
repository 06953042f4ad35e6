"""Decides whether a host that this stack claims belongs to another stack, and says so.

A host that the other stack has given up is the guard's matter: `Memory.entry` has its entry.
"""

from collections.abc import Sequence

from pic.model.notices import Reason
from pic.model.register import HostEntry, moment
from pic.model.widening import BLOCK, LOGIN, widenings
from pic.planning.hosts.claims import Claim
from pic.planning.hosts.protections import shown
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.neighbours import Theirs, has_yielded
from pic.planning.trail import NoticeLog, Problem


def remaining(
    claims: Sequence[Claim],
    inventory: Inventory,
    memory: Memory,
    notices: NoticeLog,
    *,
    is_live: bool,
) -> list[Claim]:
    """Return the claims on a host that other stacks leave to this one; the rest get a notice."""
    host = claims[0].host
    others, own = memory.others(host), memory.stored.hosts.get(host)
    if not others:
        return list(claims)
    if is_live:
        return _undisplaced(claims, own, inventory, memory, notices) if own else list(claims)
    holder = next((it for it in others if not it.entry.gone), None)
    # Merging reports a resource that is in the way, and names it.
    if holder is None or inventory.of_other_stacks(host):
        return list(claims)
    # The namespace of the host may have come to this stack, and left no resource behind.
    allowed = (
        {holder.entry.namespace} if memory.neighbours and memory.neighbours.lists(holder) else set()
    )
    if own and not own.gone and not holder.precedes(own, memory.ownership.stack):
        allowed.add(own.namespace)
    message = (
        f"stack {holder.stack} exposes {host}, by its register: remove it there, or use another"
        " host"
    )
    _refuse([it for it in claims if it.ingress.home not in allowed], message, notices)
    return [it for it in claims if it.ingress.home in allowed]


def _undisplaced(
    claims: Sequence[Claim],
    own: HostEntry,
    inventory: Inventory,
    memory: Memory,
    notices: NoticeLog,
) -> list[Claim]:
    """Settle a host that two stacks have created at the same moment."""
    host, rival = own.host, inventory.rival(own.host)
    if rival and inventory.yields(host):
        outcome = "that one was first and keeps it, so this stack removes its own"
        _refuse(claims, _twice(own, rival, outcome, rival.entry, own), notices)
        return []
    outcome = "this one was first and keeps it, and that one removes its own in its next run"
    if rival is None:
        gone = (it for it in memory.others(host) if memory.is_recent(it.entry.gone))
        rival = next((it for it in gone if _overlapped(it.entry, own)), None)
        outcome = "this one keeps it, and that one has removed its own"
    if rival:
        problem = Problem(Reason.CREATED_TWICE, _twice(own, rival, outcome, own, rival.entry), host)
        for claim in claims:
            if claim.ingress.home == own.namespace:
                notices.add(claim.ingress, problem)
    return list(claims)


def _overlapped(gone: HostEntry, own: HostEntry) -> bool:
    """Say whether another stack exposed a host while this one did."""
    if moment(own.since) > moment(gone.gone):
        return False
    is_within = moment(gone.since) < moment(own.since) < moment(gone.gone)
    return has_yielded(gone) or (is_within and gone.namespace != own.namespace)


def _twice(
    own: HostEntry, rival: Theirs[HostEntry], outcome: str, stays: HostEntry, goes: HostEntry
) -> str:
    theirs = rival.entry
    message = (
        f"this stack has created {own.host} for {own.namespace} ({shown(own.policy)}), and"
        f" stack {rival.stack} for {theirs.namespace} ({shown(theirs.policy)}): {outcome}"
    )
    if any(it.token in (LOGIN, BLOCK) for it in widenings(goes.policy, stays.policy)):
        message += (
            f". The host is without the {shown(goes.policy)} that {goes.namespace} asks for: if"
            f" that is wrong, remove it from {stays.namespace}"
        )
    return message


def _refuse(claims: Sequence[Claim], message: str, notices: NoticeLog) -> None:
    for claim in claims:
        problem = Problem(Reason.HOST_CONFLICT, message, claim.host)
        notices.refuse(claim.ingress, claim.host, problem)
