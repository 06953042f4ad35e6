"""Refuses the claims on a host that another stack has. `ownership.conflicts` has the rule.

The guard judges a host that the other stack has given up: `Memory.find_entry` returns that entry.
"""

from pic.model.access_control.widening import find_widenings
from pic.model.notices import Problem, Reason
from pic.model.register import HostEntry
from pic.planning.hosts.claims import ClaimedHost
from pic.planning.hosts.protections import describe_policy
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import conflicts
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.other_stacks import OtherStackEntry


def refuse_conflicting_claims(
    claimed: ClaimedHost,
    inventory: Inventory,
    memory: Memory,
    notices: NoticeLog,
    *,
    is_live: bool,
) -> ClaimedHost:
    """Return a host with only the claims that other stacks leave to this stack.

    `is_live` says whether this stack has a live resource for the host. If both stacks have created
    the host, the one that was first keeps it. If only another stack has the host, the claims are
    refused, except those of a namespace that owns the host already.
    """
    host = claimed.host
    claims = claimed.claims
    other_entries = memory.list_other_stack_entries(host)
    own_entry = memory.stored.hosts.get(host)
    if not other_entries:
        return claimed
    if is_live:
        if own_entry:
            return _settle_double_creation(claimed, own_entry, inventory, memory, notices)
        return claimed
    holder = conflicts.find_holder(other_entries)
    # Refuse nothing if all other entries are `gone`. Nor if the other stack's resource is live,
    # because the module `merge` reports that conflict.
    if holder is None or inventory.list_other_stack_objects(host):
        return claimed
    # The other stack has an entry, but pic found no resource for it. If pic could have seen one,
    # the owner in that entry may have switched to this stack.
    owner_entries = (
        [holder.entry]
        if memory.other_stacks and memory.other_stacks.can_see_resource(holder)
        else []
    )
    if own_entry and conflicts.was_first(own_entry, holder, memory):
        owner_entries.append(own_entry)
    allowed_homes = set()
    for entry in owner_entries:
        claims_there = [claim for claim in claims if claim.ingress.home == entry.namespace]
        if not entry.owners or any(claim.is_from(entry.owners) for claim in claims_there):
            allowed_homes.add(entry.namespace)
    message = (
        f"stack {holder.stack} owns {host}. Remove the host from that stack, or use another host"
    )
    return claimed.with_refused_claims(
        [claim for claim in claims if claim.ingress.home not in allowed_homes], message
    )


def find_conflict(
    host: str, inventory: Inventory, memory: Memory
) -> conflicts.Conflict[HostEntry] | None:
    """Return which stack keeps a host that this stack and another both expose; else None."""
    other_stacks = memory.other_stacks
    own_entry = memory.stored.hosts.get(host)
    if other_stacks is None or own_entry is None or not inventory.get_own_objects(host):
        return None
    their_resources = inventory.list_other_stack_objects(host)

    def is_live(other: OtherStackEntry[HostEntry]) -> bool:
        # If this stack could not see the other stack's resource, assume that it exists. The
        # exception is one object in both entries, as after one stack has replaced the other.
        may_exist_unseen = (
            not other_stacks.can_see_resource(other) and other.entry.key != own_entry.key
        )
        # A resource in Pangolin itself (`moves_in_place`) has no namespace to compare.
        return may_exist_unseen or any(
            live.kind.moves_in_place or live.key == other.entry.key for live in their_resources
        )

    return conflicts.find_current_conflict(
        own_entry, other_stacks.list_host_entries(host), memory, is_live
    )


def _settle_double_creation(
    claimed: ClaimedHost,
    own: HostEntry,
    inventory: Inventory,
    memory: Memory,
    notices: NoticeLog,
) -> ClaimedHost:
    """Return a live host, with its claims refused if another stack created the host first.

    If this stack was first, its sources get a warning, also for a while after the other stack has
    removed its copy. Without such a conflict, the host is unchanged.
    """
    host = own.host
    conflict = find_conflict(host, inventory, memory) or conflicts.find_recent_conflict(
        own, memory.list_other_stack_entries(host), memory
    )
    if conflict is None:
        return claimed
    if conflict.is_lost:
        return claimed.with_refused_claims(claimed.claims, _describe_double_creation(conflict))
    problem = Problem(Reason.CREATED_TWICE, _describe_double_creation(conflict), host)
    for claim in claimed.claims:
        if claim.ingress.home == own.namespace:
            notices.add(claim.ingress, problem)
    return claimed


def _describe_double_creation(conflict: conflicts.Conflict[HostEntry]) -> str:
    """Return the message that two stacks have created one host, and which of them keeps it."""
    own = conflict.own
    theirs = conflict.other.entry
    stays, goes = (theirs, own) if conflict.is_lost else (own, theirs)
    message = (
        f"this stack created {own.host} for {own.namespace} ({describe_policy(own.policy)}),"
        f" and stack {conflict.other.stack} created it for {theirs.namespace}"
        f" ({describe_policy(theirs.policy)}). {conflict.resolution}"
    )
    # Say so if the copy that stays lacks the login or the block of the copy that goes.
    if any(widening.ends_login_or_block for widening in find_widenings(goes.policy, stays.policy)):
        message += (
            f". The host does not have the {describe_policy(goes.policy)} that {goes.namespace}"
            f" asks for. If that is wrong, remove the host from {stays.namespace}"
        )
    return message
