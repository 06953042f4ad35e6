"""Writes the messages about changes at a proxy that wait for a user's approval.

A proxy is an ingress controller or a Gateway that is the backend of a whole host. A filter is a
check that the proxy puts in front of a route, such as a login or an address allow list.
"""

from typing import TYPE_CHECKING

from pic.planning.guard import kinds
from pic.planning.guard.hold_texts.access import describe_lost_login_or_block
from pic.planning.guard.hold_texts.common import BLOCKED, HoldText, join_reasons
from pic.planning.guard.kinds import ExposedBy
from pic.planning.ownership import moves
lazy from pic.planning.hosts.proxies import exposure

if TYPE_CHECKING:
    from pic.planning.guard.proxies.unapproved import Unapproved


def describe_detour(detour: kinds.ProxyDetour) -> HoldText:
    """Word a change to a backend that visitors would reach without filters of the old proxy."""
    filters = " and ".join(detour.filters)
    backends = moves.describe_backends(detour.planned.spec)
    return HoldText(
        reason=f"the host would lead to {backends}, so visitors would no longer pass {filters}"
    )


def describe_lost_filter(change: kinds.LostProxyFilter) -> HoldText:
    """Word the loss of a login or another filter at a proxy."""
    filters = " and ".join(change.filters) or "a login"
    return HoldText(
        reason=f"the proxy no longer has {filters} in front of {' and '.join(change.routes)}"
    )


def describe_exposed_routes(change: kinds.ExposedRoutes) -> HoldText:
    """Word a change that exposes unapproved routes, or relies on filters that pic cannot judge."""
    unapproved = change.unapproved
    reason = describe_unapproved(unapproved, "would also expose")
    if change.second_name:
        reason = join_reasons(reason, describe_lost_login_or_block(change.second_name).reason)
    if change.exposed_by is ExposedBy.NEW_OWNERS:
        return HoldText(reason=reason, meanwhile="stays with its present owners")
    is_blocked = change.exposed_by is ExposedBy.NEW_ROUTE
    return HoldText(reason=reason, block_state=BLOCKED if is_blocked else "")


def describe_unapproved(
    unapproved: Unapproved, exposes: str, consequence: str | None = None
) -> str:
    """Return sentences that name the unapproved routes and the unknown filters.

    `exposes` is the verb of the first sentence, as in "the Gateway would also expose …".
    `consequence` is a sentence about them all. The routes' ignored annotations come last.
    """
    virtual_host = unapproved.virtual_host
    sentences: list[str | None] = []
    if unapproved.routes:
        routes = " and ".join(route.description for route in unapproved.routes)
        sentences.append(f"the {virtual_host.proxy.noun} {exposes} {routes}")
    if unapproved.unknown:
        sentences.append(exposure.describe_unknown_filters(virtual_host, unapproved.unknown))
    sentences.append(consequence)
    sentences += [route.ignored_keys_text for route in unapproved.routes]
    return ". ".join(filter(None, sentences))
