"""Makes the values that a report shows before and after a held change.

They are formats, and not messages: a deployment accepts an approval from a pull request only if its
comment has the same cells (`pic.forge.offer`).
"""

from collections.abc import Sequence

from pic.model import formats
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.access_control.rule_lists import RuleAdded, RuleRemoved
from pic.model.access_control.widening import Widening
from pic.planning.guard import hashed_values, kinds
from pic.planning.hosts import protections


def format_old_and_new(change: kinds.GuardedChange) -> tuple[str, str]:
    """Return the values of the digest, but with the reports' stricter view of what is public."""
    return hashed_values.format_values(change, protections.describe_policy)


def format_member_lists(change: kinds.GuardedChange) -> tuple[str, ...]:
    """Return the old and the new lists, such as `roles: Devs`; nothing if they do not say all."""
    if not isinstance(change, kinds.WiderAccess | kinds.VisibilityChange):
        return ()
    before, after = change.subject.approved, change.access.wanted
    parts = dict.fromkeys(widening.part for widening in change.widenings)
    if before.private != after.private or before.sso != after.sso:
        return ()
    if list(parts) == [Part.RULES] and not before.get_unread_reason(Part.RULES):
        return _format_rule_sides(change.widenings)
    if any(part not in (*MEMBERS, Part.EMAILS) or before.get_unread_reason(part) for part in parts):
        return ()
    return tuple(
        formats.format_members_cell((part, getattr(policy, part) or ()) for part in parts)
        for policy in (before, after)
    )


def _format_rule_sides(found: Sequence[Widening]) -> tuple[str, ...]:
    """Return the added and removed rules, as before and as after; nothing for any other edit."""
    # A run may narrow the whole list between a review and its approval, but not these rules.
    after = []
    for widening in found:
        match widening.edit:
            case RuleAdded(rule):
                after.append((str(rule), True))
            case RuleRemoved(rule):
                after.append((str(rule), False))
            case _:
                return ()
    before = [(name, not is_present) for name, is_present in after]
    return formats.format_rules_cell(before), formats.format_rules_cell(after)
