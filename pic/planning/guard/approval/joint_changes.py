"""Finds the held changes of a host that cannot be deployed one without the other.

A risky change is *held*: pic does not deploy it until the user approves its digest, a hash that
identifies the change and works only once. One host can have several held changes.

Say that wiki.example.com is to move to another namespace, and also to admit a further role. While
the move is held, the host stays as it is deployed. To approve only the role would use up a digest
and change nothing. So that digest stays unused, and the command that pic prints for such a change
has the digests of all held changes of its host.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from pic.model.decisions import get_remembered_resource
from pic.planning.guard import kinds
from pic.planning.guard.approval.hashed_values import list_proxy_tokens
from pic.planning.guard.kinds import REMOVALS, GuardedChange
from pic.planning.guard.rules.holds import make_hold
from pic.planning.guard.subjects import HostSubject
from pic.planning.ownership import moves


def group_by_host(changes: Iterable[GuardedChange]) -> dict[str, list[GuardedChange]]:
    """Return the changes of each host, without removals, which always stand alone."""
    of_hosts = (change for change in changes if isinstance(change.subject, HostSubject))
    return kinds.group_by_subject(change for change in of_hosts if change.verdict not in REMOVALS)


def can_pass(change: GuardedChange, held: Sequence[GuardedChange]) -> bool:
    """Say whether an approved change would take effect, although the changes in `held` wait.

    `held` has the changes of the same host, from `group_by_host`. It may contain `change` itself.
    """
    host = change.subject
    others = [other for other in held if other is not change]
    if not others or not isinstance(host, HostSubject) or change.verdict in REMOVALS:
        return True
    if isinstance(change, kinds.HostMove):
        return can_move(others)
    outcome_if_approved = make_hold(others)
    resource = get_remembered_resource(outcome_if_approved)
    # An approval is recorded in the host's entry in the register, pic's ConfigMaps. That is
    # impossible if the host gets no entry. It is also impossible if the host stays closed (blocked
    # in place of being deleted), since its entry then does not change.
    if resource is None or (resource.kept and host.is_closed):
        return False
    if list_proxy_tokens(change):
        # The change is at the ingress controller or Gateway that the host leads to. The entry
        # stores such an approval only for the namespaces that it names as owners. So the change
        # cannot pass while the host stays as it is (`kept`) and waits for other owners.
        has_new_owners = host.planned is not None and moves.changes_owners(host.entry, host.planned)
        return not (resource.kept and has_new_owners)
    if isinstance(change, kinds.LostSign):
        return True  # A later rule closes its paths, so `make_hold` shows no difference.
    # The change passes if its approval makes any difference to what the run deploys, or to what it
    # stores in the register.
    outcome_if_held = make_hold([*others, change])
    return outcome_if_approved != outcome_if_held


def can_move(held: Sequence[GuardedChange]) -> bool:
    """Say whether a host would get to its new namespace, although the changes in `held` wait."""
    resource = get_remembered_resource(make_hold(held))
    return resource is not None and not resource.kept


def merge_second_names(changes: Sequence[GuardedChange]) -> list[GuardedChange]:
    """Return the changes, with two that ask whether to publish the same new host merged into one.

    A new public host can be held for two reasons at once. It is a second name for an application
    that another host protects, so it would bypass that login (`LostLoginOrBlock`). It also exposes
    routes at its ingress controller or Gateway that have not opted in (`ExposedRoutes`, which
    reports call `shared`).

    The `ExposedRoutes` remains. Its digest covers the host's access, so it serves for both changes.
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
    """Say whether a new host would bypass another's login, and had no login or block itself."""
    own = host.entry.declared
    return host.is_new_second_name and not own.has_login and not own.blocked
