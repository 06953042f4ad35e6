"""Chooses, for each kind of risky change, which facts a user's approval covers.

A user approves a risky change with its digest, which is a hash of these facts. A host may lead to a
proxy, which is an ingress controller or a Gateway. For a change there, this module also lists the
*tokens*: short texts that pic stores with the host, so that later runs know what is approved.

Every text comes from `pic.model.formats`, and none from `hold_texts`, so that rewording a message
changes no digest. If you edit this module so that a function returns another text, the digests that
pic has already shown to users stop working.
"""

from collections.abc import Callable
from typing import assert_never

from pic.model import formats
from pic.model.access_control.policy import AccessPolicy
from pic.model.notices import make_digest
from pic.model.resources import Record, Resource
from pic.planning.guard import kinds
from pic.planning.guard.kinds import ExposedBy, GuardedChange
from pic.planning.guard.subjects import RecordSubject, Subject
from pic.planning.hosts import protections
from pic.planning.ownership import moves


def format_difference(change: GuardedChange) -> tuple[str, str]:
    """Return the old and the new value of a change, as its digest hashes them."""
    return format_values(change, protections.describe_for_digest)


def format_values(  # noqa: C901, PLR0911, PLR0912 - one flat case for each kind
    change: GuardedChange, format_access: Callable[[AccessPolicy], str]
) -> tuple[str, str]:
    """Return the old and the new value of a change, in which `format_access` names each policy."""
    match change:
        case kinds.HostMove():
            old_access = format_access(change.old_access)
            new_access = format_access(change.new_access)
            return (
                formats.format_ownership(change.old_owners, old_access, change.subject.stack),
                formats.format_ownership(change.new_owners, new_access),
            )
        case kinds.RecordMove(subject=record):
            return (
                formats.format_ownership(record.owners, record.entry.ip, record.stack),
                formats.format_ownership([change.new_namespace], change.new_address),
            )
        case kinds.TunnelMove():
            return change.old_tunnel, change.new_tunnel
        case kinds.ForeignSecrets():
            return _format_place(change.subject, format_access), formats.format_secrets(
                change.secrets.values()
            )
        # A new host or DNS record takes the name of a server that pic depends on, such as Pi-hole.
        case kinds.ServerNameUse():
            return formats.UNPUBLISHED, _format_new_place(change.planned)
        case kinds.LostLoginOrBlock():
            lost = formats.join_names(widening.token for widening in change.widenings)
            return lost, format_access(change.access_after)
        case kinds.WiderAccess():
            return formats.format_wider_access(
                [widening.part for widening in change.widenings],
                [widening.token for widening in change.widenings],
            )
        case kinds.VisibilityChange():
            return formats.format_visibility_change(
                [widening.token for widening in change.widenings],
                format_access(change.access.wanted),
                is_private=change.access.wanted.private,
            )
        case kinds.LostSign():
            return formats.format_opened_paths(change.shown_paths, change.backends)
        case kinds.LostOptOut():
            access = format_access(change.planned.spec.policy)
            return formats.format_lost_opt_out(change.routes, access)
        case kinds.BackendChange():
            return formats.format_backend_change(
                moves.describe_backends(change.old),
                moves.describe_backends(change.new),
                change.changed_tunnels,
            )
        case kinds.AddressChange():
            return change.old_address, change.new_address
        case kinds.ResourceTakeOver():
            included = [format_values(other, format_access)[1] for other in change.included]
            return formats.format_take_over(change.gained, change.dropped, included)
        # These kinds remove something, so they have no new value. A removal is *awaited* if the
        # Ingress may just not have been applied yet, *outside* if `pic:namespaces` does not list
        # the namespace, and *marked* if an earlier run has noted that it needs an approval.
        case (
            kinds.AwaitedRemoval()
            | kinds.OutsideRemoval()
            | kinds.RemovalOfAllRecords()
            | kinds.RemovalOverLimit()
            | kinds.MarkedRemoval()
            | kinds.HandMadeDeletion()
            | kinds.PrivateReplacement()
        ):
            return _format_place(change.subject, format_access), ""
        case kinds.ProxyDetour():
            live_proxy = change.proxy if change.subject.live else None
            backends = moves.describe_backends(change.planned.spec)
            return formats.format_detour(live_proxy, backends, change.filters)
        case kinds.LostProxyFilter():
            return formats.format_lost_filter(is_live=change.subject.live is not None)
        case kinds.ExposedRoutes():
            tokens = [exposed.token for exposed in change.unapproved.items]
            return _format_state_at_proxy(change), formats.format_exposed_items(tokens)
        case _:
            assert_never(change)


def list_proxy_tokens(change: GuardedChange) -> tuple[str, ...]:
    """Return the tokens that pic stores once a change at a proxy is approved; else none."""
    match change:
        case kinds.ProxyDetour():
            return (formats.format_detour_token(make_digest(*format_difference(change))),)
        case kinds.LostProxyFilter():
            return (change.token,)
        case kinds.ExposedRoutes():
            items = change.unapproved.items
            return tuple(sorted({token for exposed in items for token in exposed.approvals}))
        case kinds.ResourceTakeOver() | kinds.PrivateReplacement():
            return tuple(token for other in change.included for token in list_proxy_tokens(other))
        case _:
            return ()


def covers_proxy_tokens(change: GuardedChange) -> bool:
    """Say whether the digest of a change also hashes its `list_proxy_tokens`."""
    if isinstance(change, kinds.ResourceTakeOver):
        return any(map(covers_proxy_tokens, change.included))
    return isinstance(change, kinds.ProxyExposure)


def list_lost_settings(loss: kinds.HandMadeLoss) -> tuple[str, ...]:
    """Return the settings from Pangolin's dashboard that a change would lose, for its digest.

    An example is a password that an administrator has set on a host that pic would delete. If pic
    has failed to read the settings, a fixed text stands for the error, whose wording may differ
    from run to run.
    """
    if loss.read_failure:
        return (*loss.settings, formats.UNREAD_SETTINGS)
    return loss.settings


def _format_place(subject: Subject, format_access: Callable[[AccessPolicy], str]) -> str:
    """Return the owners and the access of a host, or the address of a DNS record."""
    if isinstance(subject, RecordSubject):
        return subject.live_address
    access = format_access(subject.approved)
    return formats.format_ownership(subject.known_owners, access)


def _format_new_place(planned: Resource | Record) -> str:
    if isinstance(planned, Record):
        return formats.format_ownership([planned.owners[0].namespace], planned.ip)
    access = protections.format_digest_token(planned.spec.policy)
    return formats.format_ownership([planned.namespace], access)


def _format_state_at_proxy(change: kinds.ExposedRoutes) -> str:
    match change.exposed_by:
        case ExposedBy.NEW_BACKEND | ExposedBy.NEW_OWNERS:
            if change.unapproved.virtual_host.proxy.classes:
                return formats.AWAY_FROM_CONTROLLER
            return formats.AWAY_FROM_GATEWAY
        case ExposedBy.OPENING:
            return formats.NOT_OPENED
        case ExposedBy.NEW_ROUTE:
            return formats.BLOCKED_AT_PROXY
        case ExposedBy.PRESENT_STATE:
            return ""
        case _:
            assert_never(change.exposed_by)
