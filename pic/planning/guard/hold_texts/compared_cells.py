"""Makes the old and the new value that a report shows for a change that waits for an approval.

These table cells are a data format, and cannot be reworded like messages. A deployment accepts an
approval from a pull request only if it computes the same cells as pic's comment on that pull
request shows (`pic.forge.offer`).
"""

from collections.abc import Sequence

from pic.model import formats
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.access_control.rule_lists import RuleAdded, RuleRemoved
from pic.model.access_control.widening import Widening
from pic.planning.guard import kinds
from pic.planning.guard.approval import hashed_values
from pic.planning.hosts import protections


def format_old_and_new(change: kinds.GuardedChange) -> tuple[str, str]:
    """Return the old and the new value of a change, as a report shows them.

    They are the values that the change's approval hash covers, except that a report calls more
    hosts public, such as one whose rules admit whole countries.
    """
    return hashed_values.format_values(change, protections.describe_policy)


def format_member_lists(change: kinds.GuardedChange) -> tuple[str, ...]:
    """Return the old and the new roles, users, email addresses or rules, such as `roles: Devs`.

    The result is empty if such lists do not describe the whole change, or if pic could not read an
    old list.
    """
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
    """Return the added and removed rules as an old and a new cell; nothing for any other edit."""
    # The cells name only these rules, and not the whole list. A run between the review and its
    # approval may make the list stricter, and cells with the whole list would then stop matching.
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
