"""Chooses the facts of a change that the digests of earlier releases covered.

A digest is the hash with which a user approves one risky change. pic still accepts the digests of
earlier releases, so that an approval survives an upgrade. `pic.model.earlier_digests` has their
texts, and says which values each release hashed. A new kind of change needs nothing here.
"""

from collections.abc import Sequence

from pic.model import earlier_digests, formats
from pic.model.access_control.policy import OPEN
from pic.model.access_control.widening import Widening
from pic.planning.guard import kinds
from pic.planning.guard.hashed_values import covers_proxy_tokens, format_difference
from pic.planning.guard.kinds import GuardedChange
from pic.planning.guard.subjects import HostSubject
from pic.planning.guard.widened_hosts import split_widenings
from pic.planning.hosts.protections import format_digest_token
from pic.planning.ownership import moves


def format_difference_0_3(change: GuardedChange) -> tuple[str, str]:
    """Return the old and the new value that release 0.3.0 hashed."""
    if covers_proxy_tokens(change):
        return format_difference_0_2(change)
    return format_difference(change)


def format_difference_0_2(change: GuardedChange) -> tuple[str, str]:
    """Return the old and the new value that the second release of 0.2.0 hashed.

    The values name only the access settings that pic itself sets. They name neither tunnels nor the
    namespaces that own a host behind a Gateway.
    """
    subject = change.subject
    if change.verdict in kinds.REMOVALS and isinstance(subject, HostSubject):
        access = format_digest_token(subject.entry.declared)
        return earlier_digests.format_place_0_2(subject.namespace, access), ""
    match change:
        case kinds.HostMove(subject=host, planned=planned):
            old_access = format_digest_token(host.entry.declared)
            new_access = format_digest_token(planned.spec.policy)
            return (
                earlier_digests.format_place_0_2(host.entry.namespace, old_access, host.stack),
                earlier_digests.format_place_0_2(planned.namespace, new_access),
            )
        case kinds.LostLoginOrBlock() | kinds.WiderAccess() | kinds.VisibilityChange():
            changes_visibility = isinstance(change, kinds.VisibilityChange)
            return _format_widenings(
                change, change.widenings, changes_visibility=changes_visibility
            )
        case kinds.BackendChange():
            return moves.describe_backends(change.old), moves.describe_backends(change.new)
        case kinds.ExposedRoutes(unapproved=unapproved):
            # That release asked for no approval of an external authentication check, or of an
            # ingress controller or Gateway that pic could not read. So its digests leave those out.
            unverified = {
                found.token for found in unapproved.virtual_host.find_unverified_filters(OPEN)
            }
            tokens = [item.token for item in unapproved.items if item.token not in unverified]
            state, _ = format_difference(change)
            return state, formats.format_exposed_items(tokens)
        case _:
            return format_difference(change)


def format_difference_0_1(change: GuardedChange) -> tuple[str, str]:
    """Return the old and the new value that 0.1.0 and the first release of 0.2.0 hashed.

    To find who may newly get in (the widenings), those releases compared the wanted access with the
    access before the run. They did not first apply the restrictions that the run deploys anyway.
    """
    if not isinstance(change, kinds.AccessChange):
        return format_difference_0_2(change)
    found = split_widenings(change.access.before, change.access.wanted)
    widenings = found.others
    if isinstance(change, kinds.LostLoginOrBlock):
        widenings = [] if found.changes_visibility else found.lost
    if not widenings:
        return format_difference_0_2(change)
    return _format_widenings(change, widenings, changes_visibility=found.changes_visibility)


def _format_widenings(
    change: kinds.AccessChange, widenings: Sequence[Widening], *, changes_visibility: bool
) -> tuple[str, str]:
    tokens = [widening.token for widening in widenings]
    declared = format_digest_token(change.access.planned.spec.policy)
    if isinstance(change, kinds.LostLoginOrBlock):
        return formats.join_names(tokens), declared
    if changes_visibility:
        is_private = change.access.wanted.private
        return formats.format_visibility_change(tokens, declared, is_private=is_private)
    return formats.format_wider_access([widening.part for widening in widenings], tokens)
