"""Picks the function that writes the message for each kind of change that awaits approval."""

from dataclasses import replace
from functools import partial
from typing import assert_never

from pic.planning.guard import kinds
from pic.planning.guard.hold_texts import access, at_proxies, backends, owners, removed
from pic.planning.guard.hold_texts.common import HoldText, describe_cost_of_approval


def describe_change(change: kinds.GuardedChange, *, is_certain: bool) -> HoldText:
    """Word a change, and name the settings from Pangolin's dashboard that approving gives up.

    `is_certain` is false for the review of a pull request that cannot tell whether the change will
    need an approval.
    """
    text = _describe_kind(change, is_certain=is_certain)
    # A `ClosingDeletion` waits because of this very loss, so its text names the loss already.
    if change.loss is None or isinstance(change, kinds.ClosingDeletion):
        return text
    return replace(text, reason=f"{text.reason}. {describe_cost_of_approval(change.loss)}")


def _describe_kind(change: kinds.GuardedChange, *, is_certain: bool) -> HoldText:  # noqa: C901, PLR0911, PLR0912 - one flat case for each kind
    describe_included = partial(describe_change, is_certain=is_certain)
    match change:
        case kinds.HostMove():
            return owners.describe_host_move(change)
        case kinds.RecordMove():
            return owners.describe_record_move(change)
        case kinds.TunnelMove():
            return owners.describe_tunnel_move(change)
        case kinds.ForeignSecrets():
            return owners.describe_foreign_secrets(change)
        case kinds.ServerNameUse():
            return owners.describe_server_name_use(change)
        case kinds.LostLoginOrBlock():
            return access.describe_lost_login_or_block(change)
        case kinds.WiderAccess() | kinds.VisibilityChange():
            return access.describe_wider_access(change, is_certain=is_certain)
        case kinds.LostSign():
            return access.describe_lost_sign(change)
        case kinds.LostOptOut():
            return access.describe_lost_opt_out(change)
        case kinds.BackendChange() | kinds.AddressChange():
            return backends.describe_retargeting(change)
        case kinds.ResourceTakeOver():
            included = list(map(describe_included, change.included))
            return backends.describe_take_over(change, included)
        case (
            kinds.AwaitedRemoval()
            | kinds.OutsideRemoval()
            | kinds.RemovalOfAllRecords()
            | kinds.RemovalOverLimit()
            | kinds.MarkedRemoval()
        ):
            return removed.describe_removal(change)
        case kinds.HandMadeDeletion():
            return removed.describe_deletion(change)
        case kinds.PrivateReplacement():
            included = list(map(describe_included, change.included))
            return removed.describe_replacement(change, included)
        case kinds.ProxyDetour():
            return at_proxies.describe_detour(change)
        case kinds.LostProxyFilter():
            return at_proxies.describe_lost_filter(change)
        case kinds.ExposedRoutes():
            return at_proxies.describe_exposed_routes(change)
        case _:
            assert_never(change)
