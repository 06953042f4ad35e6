"""Applies the guard's rules to one host, in their order.

Each rule takes the host's case and its fate so far, and returns the fate, usually unchanged.
"""

from typing import TYPE_CHECKING

from pic.model.access_control.rule_lists import Rules
from pic.model.decisions import Fate
from pic.planning.guard.rules import (
    departures,
    holds,
    signed_paths,
    target_facts,
    temporary_blocks,
    waiting_hosts,
)
from pic.planning.guard.rules.cases import HostCase
from pic.planning.guard.rules.refused_run import RefusedRun

if TYPE_CHECKING:
    from pic.planning.guard.proxies.proxy_rules import ProxyRules


def decide_fate(
    case: HostCase, refused_run: RefusedRun | None, proxies: ProxyRules | None
) -> tuple[Fate, Rules | None]:
    """Return the fate of a host, and pic's own rules if the dashboard's stay in their place."""
    # First, leave out all that is not approved.
    fate = holds.undo_held_changes(case)
    if refused_run:
        fate = refused_run.keep_live_form(case, fate)
    if proxies:
        fate = proxies.settle_list_block(case, fate)

    # A host that waits still loses the visitors whom its sources refuse.
    fate, displaced_rules, too_wide_because = waiting_hosts.narrow_access(case, fate)

    # Now its access is known. Block it for the time being if that access is not safe.
    fate = temporary_blocks.block_unfinished_move(case, fate)
    fate = temporary_blocks.keep_login_requirement(case, fate)
    fate = temporary_blocks.block_if_unprotected(case, fate)
    fate = signed_paths.close_signed_paths(case, fate)
    fate = signed_paths.keep_held_paths_closed(case, fate)
    fate = temporary_blocks.block_if_too_wide(case, fate, too_wide_because)
    fate = temporary_blocks.block_for_invalid_value(case, fate)
    if proxies:
        fate = proxies.record_approvals_and_block(case, fate)

    # A host that should go is closed if its deletion would lose something.
    fate = departures.close_host(case, fate)
    fate = departures.report_lost_host(case, fate)
    fate = departures.explain_absence(case, fate)

    # Last, describe the resource as the target will have it. Nobody's access changes here.
    fate = target_facts.note_protection_by_others(case, fate)
    fate = target_facts.drop_unsupported_protection(case, fate)
    return fate, displaced_rules
