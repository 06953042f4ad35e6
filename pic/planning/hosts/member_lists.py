"""Decides on the lists of roles and users that have a name which the target does not know. No I/O.

Such a name affects only its own list. If a member of the host has had it, it stands for that
member. Otherwise the list is deployed without it. Only a take-over waits, and a new host that has
no known name at all.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any

from pic.core import lists
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.former_names import FormerName
from pic.model.formats import MEMBER_ANNOTATIONS
from pic.model.notices import Problem, Reason
from pic.model.register import HostEntry
from pic.planning.hosts import access_merge
from pic.planning.hosts.claims import Claim, ClaimedHost, MergedHost
from pic.planning.hosts.rules import HostRules, MemberHistory, ResolvedMembers
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.keys import PASSING, PREFIX
lazy from pic.planning.hosts.role_slips import RoleSlips
lazy from pic.planning.ownership import edits
lazy from pic.planning.sources.access_values import ADMIN


def resolve_members(
    claimed: ClaimedHost, access: Access, rules: HostRules, inventory: Inventory
) -> ResolvedMembers:
    """Return the members to deploy. A host that has to wait for its unknown names keeps them."""
    history = _find_history(claimed, rules, inventory) if access.roles or access.users else None
    if history is None:
        return ResolvedMembers(rules.normalise_users(access))
    return rules.resolve_members(access, history, claimed.host)


def find_obstacle(
    claimed: ClaimedHost, access: Access, rules: HostRules, inventory: Inventory
) -> Problem | None:
    """Return why the target cannot take a resolved access; None if it can."""
    if access is NO_ACCESS:
        return None
    history = _find_history(claimed, rules, inventory)
    if history and history.unproven_roles and access.roles:
        message = (
            f"sso-roles cannot be set, since the role {history.unproven_roles[0]} may have been"
            " renamed, and pic has not read which roles the host has in Pangolin"
        )
        return Problem(Reason.ACCESS_NOT_MANAGED, message, claimed.host)
    if history is None:
        slips = make_role_slips(claimed, rules, inventory)
        problems = (problem for claim in claimed.claims for problem in slips.find_problems(claim))
        return next(problems, None) or rules.check_members(access, claimed.host)
    # A list that keeps its members may still have an unknown name, such as one that fits two users.
    known = rules.resolve_members(access, MemberHistory(), claimed.host).access
    return rules.check_members(known, claimed.host)


def make_role_slips(claimed: ClaimedHost, rules: HostRules, inventory: Inventory) -> RoleSlips:
    """Return the finder of the mistyped roles of a host."""
    return RoleSlips(rules.published, _find_entry(claimed, inventory), claimed.live)


def with_former_names(merged: MergedHost, rules: HostRules, inventory: Inventory) -> MergedHost:
    """Note on a host's resource the former names by which its sources still ask for members."""
    claimed = merged.claimed
    history = _find_history(claimed, rules, inventory) if merged.resource else None
    if merged.resource is None or history is None or not history.former_names:
        return merged
    asked = merge_claimed_access(claimed, rules, inventory)
    followed = rules.resolve_members(asked, history, claimed.host).followed
    return replace(merged, resource=replace(merged.resource, former_names=tuple(sorted(followed))))


def merge_claimed_access(claimed: ClaimedHost, rules: HostRules, inventory: Inventory) -> Access:
    """Return the access that the claims on a host ask for together."""
    claims = make_role_slips(claimed, rules, inventory).correct_claims(claimed.claims)
    history = _find_history(claimed, rules, inventory) if len(claims) > 1 else None
    access = merge_access(claims, history or MemberHistory())
    return access if has_unclear_list(claims) else access.with_both_member_lists()


def has_unclear_list(claims: Iterable[Claim]) -> bool:
    """Say whether a list of roles or users is invalid or misspelt.

    An absent list then stays untouched, because the mistake may have been meant as that list.
    """
    return any(claim.options.unclear & MEMBER_ANNOTATIONS for claim in claims)


def keep_deployed(live: Access, entry: HostEntry, claimed: ClaimedHost) -> Access:
    """Return the access of a kept host, without the members that the dashboard has added."""
    access = edits.without_added_members(live, entry.managed_access)
    if has_unclear_list(claimed.claims):
        absent_lists = entry.managed_access.without_parts_of(entry.access)
        return access.without_parts_of(absent_lists)
    return access


def merge_access(claims: Sequence[Claim], history: MemberHistory) -> Access:
    """Return the access that claims share, also if only some have the new name of a member."""
    for former in history.former_names:
        lists = [getattr(claim.options.access, former.part) or () for claim in claims]
        outdated = (former.select_spellings(names) for names in lists if former.new not in names)
        old = next(filter(None, outdated), None)
        if old and len(old) == 1:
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


def _find_history(
    claimed: ClaimedHost, rules: HostRules, inventory: Inventory
) -> MemberHistory | None:
    """Return the lists that a host has had; None if an unknown name makes the host wait."""
    live = claimed.live
    if live and live.offered:
        return None
    # A host with an entry is not new, even if someone has deleted its resource.
    if entry := _find_entry(claimed, inventory):
        return make_history(entry)
    if live:
        return MemberHistory()
    # A renamed or returning host has the annotation of its predecessor, with the same old names.
    history = MemberHistory(former_names=inventory.collect_former_names(claimed.claims[0].ingress))
    if any(_has_known_name(claim, rules, history) for claim in claimed.claims):
        return history
    return None


def _find_entry(claimed: ClaimedHost, inventory: Inventory) -> HostEntry | None:
    namespace = claimed.live.namespace if claimed.live else claimed.claims[0].ingress.home
    return inventory.find_registered_entry(claimed.host, namespace)


def _has_known_name(claim: Claim, rules: HostRules, history: MemberHistory) -> bool:
    """Say whether a claim names a role or a user that the target has."""
    # The parsed list lacks the role of administrators.
    written_roles = claim.ingress.annotations.get(f"{PREFIX}{PASSING['roles']}")
    access = claim.options.access
    if access.roles is not None and ADMIN in lists.split_items(written_roles or ""):
        return True
    if history.former_names and rules.resolve_members(access, history, claim.host).followed:
        return True
    members = [Access(roles=(name,)) for name in access.roles or ()]
    members += [Access(users=(name,)) for name in access.users or ()]
    return any(rules.check_members(member, claim.host) is None for member in members)


def make_history(entry: HostEntry) -> MemberHistory:
    """Return the lists of a host that has an entry in the register."""
    return MemberHistory(entry.access, entry.former_names, entry.unproven_roles)
