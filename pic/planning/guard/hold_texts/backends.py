"""Words the holds of changes that send visitors to other backends or addresses."""

from collections.abc import Iterable, Sequence

from pic.core import wording
from pic.planning.guard import kinds
from pic.planning.guard.hold_texts.common import HoldText, describe_earlier_hold, join_reasons
from pic.planning.ownership import moves


def describe_backend_change(change: kinds.BackendChange) -> HoldText:
    """Word the new backends of a host, with its tunnels if they change too."""
    old = moves.describe_backends(change.old)
    new = moves.describe_backends(change.new)
    if change.changed_tunnels:
        old_tunnel, new_tunnel = change.changed_tunnels
        old += f" through {old_tunnel}"
        new += f" through {new_tunnel}"
    problem = f"too many hosts would change their backend or {change.host_kind.tunnel}"
    return HoldText(old=old, new=new, reason=_explain_limit(change, problem))


def describe_address_change(change: kinds.AddressChange) -> HoldText:
    """Word the new address of a DNS record."""
    reason = _explain_limit(change, "too many records would change")
    return HoldText(old=change.old_address, new=change.new_address, reason=reason)


def _explain_limit(change: kinds.Retargeting, problem: str) -> str:
    if change.was_held_earlier:
        return describe_earlier_hold(change, "maxRetargeted")
    return f"{problem} in one run ({wording.name_setting('maxRetargeted')})"


def describe_take_over(change: kinds.ResourceTakeOver, included: Sequence[HoldText]) -> HoldText:
    """Word a take-over, given the texts of the changes that it includes."""
    routes = [_describe_routes(change.gained)] if change.gained else []
    if change.dropped:
        routes.append(f"without {_describe_routes(change.dropped)}")
    reason = _describe_new_reach(change)
    if change.may_be_same:
        reason += (
            ". Its targets lead there already if their site resolves the cluster's names, which"
            f" {wording.name_setting('clusterSites')} can say"
        )
    # The held change has no other row, and its approval deploys the take-over at once.
    if change.planned.losses:
        reason += f". The host would lose {', '.join(change.planned.losses)}"
    return HoldText(
        old="backends",
        new="; ".join((" ".join(routes), *(text.new for text in included))),
        reason=join_reasons(reason, *(text.reason for text in included)),
        meanwhile="is not taken over, and stays as it is",
    )


def _describe_new_reach(change: kinds.ResourceTakeOver) -> str:
    gained = _describe_routes(change.gained)
    if not change.is_read:
        return f"pic could not read the old targets, and the take-over would send {gained}"
    effects = []
    if change.gained:
        effects.append(f"newly send {gained}")
    if change.dropped:
        effects.append(f"drop the path {_describe_routes(change.dropped)}")
    return f"the take-over would {', and '.join(effects)}"


def _describe_routes(routes: Iterable[kinds.RoutedPath]) -> str:
    """Return a text such as `/api to web.shop:80`."""
    return ", ".join(sorted(f"{route.path} to {route.backend}" for route in routes))
