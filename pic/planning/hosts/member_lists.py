"""Decides on the lists of roles and users that have a name which the target does not know. No I/O.

Such a name affects only its own list. If a member of the host has had it, it stands for that
member. Otherwise the list is deployed without it.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from pic.model.access_control.access import Access
from pic.model.access_control.former_names import FormerName
from pic.model.register import HostEntry
from pic.planning.hosts import access_merge
from pic.planning.hosts.claims import Claim, ClaimedHost, MergedHost
from pic.planning.hosts.rules import HostRules, MemberHistory, ResolvedMembers
from pic.planning.ownership.inventory import Inventory


def resolve_members(
    claimed: ClaimedHost, access: Access, rules: HostRules, inventory: Inventory
) -> ResolvedMembers:
    """Return the members to deploy. A new host keeps its unknown names, and is refused for them."""
    history = _find_history(claimed, inventory) if access.roles or access.users else None
    if history is None:
        return ResolvedMembers(access)
    return rules.resolve_members(access, history, claimed.host)


def without_tolerated_names(
    claimed: ClaimedHost, access: Access, rules: HostRules, inventory: Inventory
) -> Access:
    """Return a resolved access without the unknown names that are no obstacle to its host.

    A list that keeps its members may still have such a name, for example one that fits two users.
    """
    if not (access.roles or access.users) or _find_history(claimed, inventory) is None:
        return access
    return rules.resolve_members(access, MemberHistory(), claimed.host).access


def with_former_names(merged: MergedHost, rules: HostRules, inventory: Inventory) -> MergedHost:
    """Note the former names of a host's members on its resource, and which of them are in use."""
    claimed = merged.claimed
    history = _find_history(claimed, inventory) if merged.resource else None
    if merged.resource is None or history is None or not history.former_names:
        return merged
    asked = rules.normalise_users(merge_access(claimed.claims, history))
    followed = rules.resolve_members(asked, history, claimed.host).followed
    former_names = tuple(
        replace(former, is_retired=former not in followed) for former in history.former_names
    )
    return replace(merged, resource=replace(merged.resource, former_names=former_names))


def merge_claimed_access(claimed: ClaimedHost, inventory: Inventory) -> Access:
    """Return the access that the claims on a host ask for together."""
    history = _find_history(claimed, inventory) if len(claimed.claims) > 1 else None
    return merge_access(claimed.claims, history or MemberHistory())


def merge_access(claims: Sequence[Claim], history: MemberHistory) -> Access:
    """Return the access that claims share, also if only some have the new name of a member."""
    for former in history.former_names:
        lists = [getattr(claim.options.access, former.part) or () for claim in claims]
        outdated = (former.select_spellings(names) for names in lists if former.new not in names)
        old = next(filter(None, outdated), None)
        if old and len(old) == 1 and not former.is_retired:
            claims = [_with_old_name(claim, former, old) for claim in claims]
    return access_merge.merge_access(claims)


def _with_old_name(claim: Claim, former: FormerName, old: set[str]) -> Claim:
    """Return a claim that also has the old name of a member, if it has the new one."""
    access = claim.options.access
    names = getattr(access, former.part) or ()
    if former.new not in names:
        return claim
    lists: dict[str, Any] = {former.part.value: tuple(sorted(old.union(names)))}
    return replace(claim, options=replace(claim.options, access=replace(access, **lists)))


def _find_history(claimed: ClaimedHost, inventory: Inventory) -> MemberHistory | None:
    """Return the lists that a host has had; None if it is new, or if pic would take it over."""
    live = claimed.live
    if live and live.offered:
        return None
    namespace = live.namespace if live else claimed.claims[0].ingress.home
    entry = inventory.find_registered_entry(claimed.host, namespace)
    if entry is None:
        return MemberHistory() if live else None
    return make_history(entry)


def make_history(entry: HostEntry) -> MemberHistory:
    """Return the lists of a host that has an entry in the register."""
    return MemberHistory(entry.access, entry.former_names)
