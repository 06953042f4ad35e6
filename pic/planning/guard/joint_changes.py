"""Finds the held changes of a host that cannot be deployed one without the other.

A held move, for example, keeps the host as it is live. To approve only its wider access would use
up a digest and change nothing. So that digest stays unused, and the command that pic prints for
such a change has the digests of all held changes of its host.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace

from pic.planning.guard import kinds
from pic.planning.guard.hashed_values import list_proxy_tokens
from pic.planning.guard.holds import make_hold
from pic.planning.guard.kinds import REMOVALS, GuardedChange
from pic.planning.guard.subjects import HostSubject
from pic.planning.ownership import moves


def group_by_host(changes: Iterable[GuardedChange]) -> dict[str, list[GuardedChange]]:
    """Return the changes of each host, without removals, which always stand alone."""
    changes_by_host: dict[str, list[GuardedChange]] = defaultdict(list)
    for change in changes:
        if isinstance(change.subject, HostSubject) and change.verdict not in REMOVALS:
            changes_by_host[change.subject.id].append(change)
    return dict(changes_by_host)


def can_pass(change: GuardedChange, held: Sequence[GuardedChange]) -> bool:
    """Say whether a run would declare an approved change, although the changes in `held` wait.

    `held` has the changes of its host from `group_by_host`. It may contain `change` itself.
    """
    host = change.subject
    others = [other for other in held if other is not change]
    if not others or not isinstance(host, HostSubject) or change.verdict in REMOVALS:
        return True
    if isinstance(change, kinds.HostMove):
        return can_move(others)
    outcome_if_approved = make_hold(others)
    resource = outcome_if_approved.remembered_resource
    # The register could not record the approval if the host gets no entry, or if the host stays
    # closed (blocked in place of being deleted), since its entry then stays as it is.
    if resource is None or (resource.kept and host.is_closed):
        return False
    if list_proxy_tokens(change):
        # Such a change is at a proxy, such as Traefik. The register stores its approval,
        # but only for the owners in the entry. So it cannot pass while a change of owners is held.
        has_new_owners = host.planned is not None and moves.changes_owners(host.entry, host.planned)
        return not (resource.kept and has_new_owners)
    # The change passes if its approval makes any difference to what the run declares or remembers.
    outcome_if_held = make_hold([*others, change])
    return outcome_if_approved != outcome_if_held


def can_move(held: Sequence[GuardedChange]) -> bool:
    """Say whether a host would get to its new namespace, although some changes of it wait."""
    resource = make_hold(held).remembered_resource
    return resource is not None and not resource.kept


def merge_second_names(changes: Sequence[GuardedChange]) -> list[GuardedChange]:
    """Return the changes, with a single one for a second name that also waits as `shared`.

    Both ask whether to publish a new public host. The digest of `shared` covers the host's access,
    so it serves for both, and one that an earlier release has printed stays valid.
    """
    shared = {change.subject.id for change in changes if isinstance(change, kinds.ExposedRoutes)}
    bypasses = {
        change.subject.id: change
        for change in changes
        if isinstance(change, kinds.LostLoginOrBlock)
        and change.subject.id in shared
        and _only_bypasses_login(change.subject)
    }
    merged: list[GuardedChange] = []
    for change in changes:
        bypass = bypasses.get(change.subject.id)
        if bypass and isinstance(change, kinds.ExposedRoutes):
            merged.append(replace(change, second_name=bypass))
        elif change is not bypass:
            merged.append(change)
    return merged


def _only_bypasses_login(host: HostSubject) -> bool:
    """Say whether a host is a new second name that had no login or block of its own."""
    own = host.entry.declared
    return host.is_new_second_name and not own.has_login and not own.blocked
