"""Decides on the lists of roles and users that have a name which the target does not know. No I/O.

Such a name affects only its own list. An unchanged list keeps its members, and an edited one is
deployed without the name.
"""

from dataclasses import replace

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.plan import LiveResource
from pic.model.register import HostEntry
from pic.planning.hosts import access_merge
from pic.planning.hosts.claims import ClaimedHost, MergedHost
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


def with_former_members(merged: MergedHost, rules: HostRules, inventory: Inventory) -> MergedHost:
    """Note the unchanged lists on a host's resource, so that the next run recognises them too."""
    resource = merged.resource
    if resource is None:
        return merged
    entry = inventory.find_registered_entry(resource.host, resource.namespace)
    if entry is None or entry.former_members == NO_ACCESS:
        return merged
    asked = rules.normalise_users(access_merge.merge_access(merged.claimed.claims))
    unchanged = resolve_members(merged.claimed, asked, rules, inventory).unchanged
    return replace(merged, resource=replace(resource, former_members=unchanged))


def _find_history(claimed: ClaimedHost, inventory: Inventory) -> MemberHistory | None:
    """Return the lists that a host has had; None if it is new, or if pic would take it over."""
    live = claimed.live
    if live and live.offered:
        return None
    namespace = live.namespace if live else claimed.claims[0].ingress.home
    entry = inventory.find_registered_entry(claimed.host, namespace)
    if entry is None:
        return MemberHistory() if live else None
    # A host that has lost a name is not new, even if someone has deleted its resource.
    if live is None and entry.former_members == NO_ACCESS:
        return None
    return make_history(entry, live)


def make_history(entry: HostEntry, live: LiveResource | None) -> MemberHistory:
    """Return the lists of a host that has an entry in the register."""
    return MemberHistory(
        asked=entry.former_members.with_defaults(entry.access),
        deployed=entry.access,
        live=live.spec.access.with_defaults(entry.access) if live else NO_ACCESS,
    )
