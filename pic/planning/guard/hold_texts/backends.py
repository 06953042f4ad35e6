"""Writes the messages about held changes that send visitors to other backends or addresses.

A held change waits for a user's approval. In a take-over, pic adopts a resource that someone else
has made in Pangolin, and replaces its backends, which Pangolin calls targets.
"""

from collections.abc import Iterable, Sequence

from pic.core import wording
from pic.planning.guard import kinds
from pic.planning.guard.hold_texts.common import HoldText, describe_earlier_hold, join_reasons


def describe_retargeting(change: kinds.Retargeting) -> HoldText:
    """Word the new backends of a host, or the new address of a DNS record."""
    if change.was_held_earlier:
        return HoldText(reason=describe_earlier_hold(change, "maxRetargeted"))
    problem = "too many records would change"
    if isinstance(change, kinds.BackendChange):
        problem = f"too many hosts would change their backend or {change.host_kind.tunnel}"
    return HoldText(reason=f"{problem} in one run ({wording.name_setting('maxRetargeted')})")


def describe_take_over(change: kinds.ResourceTakeOver, included: Sequence[HoldText]) -> HoldText:
    """Word a take-over, given the texts of the changes that it includes."""
    reason = _describe_new_reach(change)
    if change.may_be_same:
        reason += (
            ". Its targets lead there already if their site resolves the cluster's names, which"
            f" {wording.name_setting('clusterSites')} can say"
        )
    # While the take-over is held, no other row of the report shows what the host would lose. An
    # approval deploys the take-over at once, so the user has to learn that here.
    if change.planned.losses:
        reason += f". The host would lose {', '.join(change.planned.losses)}"
    return HoldText(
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
