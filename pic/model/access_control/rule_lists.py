"""Compares two lists of rules. No I/O.

Rules count in their order, before the login. So it matters which rules come and go, and which of
two kept ones comes first. Where it is unclear whether any visitor profits, a change counts as
opening: an acknowledgement is cheaper than an open host.

`allow` lets a visitor in, `deny` refuses, and `pass` sends the visitor on to the login.
"""

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from itertools import combinations, takewhile

from pic.model.access_control.access import ALLOW, DENY, OPENNESS, PASS, AccessRule
from pic.model.access_control.rule_values import strip_punctuation

type Rules = tuple[AccessRule, ...]


@dataclass(frozen=True, slots=True)
class RuleAdded:
    """A list has a new rule. Each edit has its rules as `AccessRule.written` spells them."""

    rule: str


@dataclass(frozen=True, slots=True)
class RuleRemoved:
    """A list has lost a rule."""

    rule: str


@dataclass(frozen=True, slots=True)
class RuleMoved:
    """A rule has moved ahead of a stricter one."""

    rule: str
    overtaken: str


type RuleEdit = RuleAdded | RuleRemoved | RuleMoved


def drop_corrected_rules(old: Rules, new: Rules) -> Rules:
    """Return the old rules, except those that `new` has without the punctuation of their path.

    Releases up to 0.8.0 deployed `deny path /admin,` with its comma, where it refuses no request
    that anyone makes. So its correction counts as a new rule, and not as a removed one too.
    """
    in_new = set(new)
    return tuple(rule for rule in old if rule in in_new or _correct_path(rule) not in in_new)


def _correct_path(rule: AccessRule) -> AccessRule:
    if rule.match != "path":
        return rule
    # Those releases put a slash before an opening quote.
    path = rule.spelling[1].removeprefix("/")
    corrected = strip_punctuation(path)
    return rule if corrected == path else AccessRule(rule.action, rule.match, corrected)


def find_openings(old: Rules, new: Rules, *, has_login: bool) -> Iterator[RuleEdit]:
    """Yield each edit by which a visitor may get further, such as the removal of a `deny`.

    Args:
        old: The rules before.
        new: The rules afterwards.
        has_login: Whether a visitor whom no rule concerns had to log in before.
    """
    if old == new:
        return
    # Without a login, and with only `allow` rules, everyone got in: no new rule admits more.
    kept_someone_out = has_login or any(rule.action != ALLOW for rule in old)
    old_allows = _select_leading_allows(old)
    # An `allow` that has become a `pass` counts as a kept rule, not as a removed and an added one.
    in_old, in_new = set(old), set(new)
    old = tuple(_find_successor(rule, in_old, in_new) for rule in old)
    in_old = set(old)
    for rule, kept_below in _pair_with_kept_actions(new, in_old):
        is_new = rule not in in_old and not any(old_allow.covers(rule) for old_allow in old_allows)
        if is_new and kept_someone_out and _may_open_if_added(rule, kept_below):
            yield RuleAdded(rule.written)
    for rule, kept_below in _pair_with_kept_actions(old, in_new):
        if rule not in in_new and _may_open_if_removed(rule, kept_below):
            yield RuleRemoved(rule.written)
    yield from _find_opening_swaps(old, new)


def _pair_with_kept_actions(
    rules: Rules, kept: AbstractSet[AccessRule]
) -> Iterator[tuple[AccessRule, set[str]]]:
    """Yield each rule with the actions of the kept rules below it."""
    last = {rule.action: position for position, rule in enumerate(rules) if rule in kept}
    for position, rule in enumerate(rules):
        yield rule, {action for action, lowest in last.items() if lowest > position}


def _select_leading_allows(rules: Rules) -> Rules:
    """Return the `allow` rules at the top. No stricter rule precedes, so their visitors get in."""
    return tuple(takewhile(lambda rule: rule.action == ALLOW, rules))


def _find_successor(
    rule: AccessRule, old: AbstractSet[AccessRule], new: AbstractSet[AccessRule]
) -> AccessRule:
    """Return the `pass` rule that replaces an old `allow` in the new list; else the old rule.

    `pass path /api` in place of `allow path /api` only adds a login, and so opens nothing.
    """
    stricter = rule.behind_login
    is_replaced = rule not in new and stricter in new and stricter not in old
    return stricter if is_replaced else rule


def _may_open_if_added(rule: AccessRule, below: AbstractSet[str]) -> bool:
    """Say whether a new rule may let a visitor get further, given the kept actions below."""
    # A new `pass` helps only a visitor whom a `deny` below it would have refused.
    return rule.action == ALLOW or (rule.action == PASS and DENY in below)


def _may_open_if_removed(rule: AccessRule, below: AbstractSet[str]) -> bool:
    """Say whether a removal may let a visitor get further, given the kept actions below."""
    # Without the `pass`, an `allow` below it lets its visitors skip the login.
    return rule.action == DENY or (rule.action == PASS and ALLOW in below)


def _is_more_open(rule: AccessRule, other: AccessRule) -> bool:
    return OPENNESS.index(rule.action) > OPENNESS.index(other.action)


def _find_opening_swaps(old: Rules, new: Rules) -> Iterator[RuleEdit]:
    """Yield an edit for each kept rule that has moved ahead of a stricter kept rule."""
    kept = [(rule, old.index(rule)) for rule in new if rule in old]
    for (first, first_was_at), (second, second_was_at) in combinations(kept, 2):
        is_swapped = first_was_at > second_was_at
        if is_swapped and _is_more_open(first, second):
            yield RuleMoved(first.written, second.written)
