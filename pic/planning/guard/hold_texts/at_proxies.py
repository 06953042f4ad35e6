"""Words the holds of changes at an ingress controller or a Gateway."""

from typing import TYPE_CHECKING, assert_never

from pic.planning import block_texts
from pic.planning.guard import kinds
from pic.planning.guard.hold_texts.access import describe_lost_login_or_block
from pic.planning.guard.hold_texts.common import HoldText, join_reasons
from pic.planning.guard.kinds import ExposedBy
from pic.planning.ownership import moves

if TYPE_CHECKING:
    from pic.planning.guard.proxies.unapproved import Unapproved

_UNPUBLISHED = "unpublished state"


def describe_detour(detour: kinds.ProxyDetour) -> HoldText:
    """Word a new backend that lacks filters of the old proxy."""
    filters = " and ".join(detour.filters)
    backends = moves.describe_backends(detour.planned.spec)
    return HoldText(
        old=f"way through {detour.proxy}" if detour.subject.live else _UNPUBLISHED,
        new=f"{backends} without {filters}",
        reason=f"the host would lead to {backends}, so visitors would no longer pass {filters}",
    )


def describe_lost_filter(change: kinds.LostProxyFilter) -> HoldText:
    """Word the loss of a login or another filter at a proxy."""
    filters = " and ".join(change.filters) or "a login"
    return HoldText(
        old="protection" if change.subject.live else _UNPUBLISHED,
        new="public",
        reason=f"the proxy no longer has {filters} in front of {' and '.join(change.routes)}",
    )


def describe_exposed_routes(change: kinds.ExposedRoutes, *, is_deployed: bool) -> HoldText:
    """Word the routes and filters that a host would expose."""
    unapproved = change.unapproved
    reason = describe_unapproved(unapproved, "would also expose")
    if change.second_name:
        reason = join_reasons(reason, describe_lost_login_or_block(change.second_name).reason)
    proxy = "ingress controller" if unapproved.virtual_host.proxy.classes else "Gateway"
    meanwhile = None
    match change.exposed_by:
        case ExposedBy.NEW_BACKEND:
            old = f"away from the {proxy}"
        case ExposedBy.NEW_OWNERS:
            old = f"away from the {proxy}"
            meanwhile = "stays with its present owners"
        case ExposedBy.OPENING:
            old = "as closed as it is"
        case ExposedBy.NEW_ROUTE:
            old = "blocked"
            meanwhile = block_texts.describe_kept_block(is_deployed=is_deployed)
        case ExposedBy.PRESENT_STATE:
            old = ""
        case _:
            assert_never(change.exposed_by)
    tokens = dict.fromkeys(exposed.token for exposed in unapproved.items)
    return HoldText(old=old, new=", ".join(tokens), reason=reason, meanwhile=meanwhile)


def describe_unapproved(
    unapproved: "Unapproved", exposes: str, consequence: str | None = None
) -> str:
    """Return sentences that name the unapproved routes and the unknown filters.

    `exposes` is the verb of the first sentence, as in "the Gateway would also expose …".
    `consequence` is a sentence about them all. The routes' ignored annotations come last.
    """
    from pic.planning.hosts.proxies import exposure  # noqa: PLC0415 - keeps the watcher small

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
