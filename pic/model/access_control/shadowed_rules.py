"""Finds the rules whose requests an earlier rule has already decided otherwise. No I/O."""

from functools import lru_cache

from pic.model.access_control import rule_proof
from pic.model.access_control.access import ALLOW, DENY, AccessRule
from pic.model.access_control.policy import DENY_EVERY_ADDRESS
from pic.model.access_control.rule_lists import Rules

_EVERY_ADDRESS = frozenset(rule.value for rule in DENY_EVERY_ADDRESS)


def find_shadowed_rules(rules: Rules, *, has_login: bool) -> dict[AccessRule, AccessRule]:
    """Return each rule that has no effect, with the rule above which it would have one.

    In `allow path /api/*, deny path /api/admin/*`, that is the `deny`. An earlier rule shadows
    nothing if it fits only some requests of a later one, or already does what that asks for.
    """
    shadowed = {}
    for position, rule in enumerate(rules):
        deciding = _find_deciding_rules(rules[:position], rule)
        if deciding and all(_differs(earlier, rule, has_login=has_login) for earlier in deciding):
            shadowed[rule] = deciding[0]
    return shadowed


def find_newly_shadowed_rules(old: Rules, new: Rules) -> dict[AccessRule, AccessRule]:
    """Return the rules that an `allow` of `new` shadows, and that `old` did not have shadowed."""
    shadowed_before = _find_rules_below_allow(old)
    shadowed = _find_rules_below_allow(new)
    return {rule: allow for rule, allow in shadowed.items() if rule not in shadowed_before}


@lru_cache(maxsize=8)  # each widening of a list asks about the same two lists
def _find_rules_below_allow(rules: Rules) -> dict[AccessRule, AccessRule]:
    """Return each `deny` and `pass` that an `allow` covers before any rule does its job."""
    shadowed = {}
    for position, rule in enumerate(rules):
        above = tuple(
            earlier
            for earlier in rules[:position]
            if earlier.action == ALLOW
            or (earlier.action in (DENY, rule.action) and _covers(earlier, rule))
        )
        deciding = _find_deciding_rules(above, rule)
        if rule.action != ALLOW and deciding and deciding[0].action == ALLOW:
            shadowed[rule] = deciding[0]
    return shadowed


def _find_deciding_rules(above: Rules, rule: AccessRule) -> Rules:
    """Return the first rule that covers a rule, or the two that cover every address together."""
    widest_ranges: dict[str, AccessRule] = {}
    for earlier in above:
        if _covers(earlier, rule):
            return (earlier,)
        if earlier.match == "cidr" and earlier.value in _EVERY_ADDRESS:
            widest_ranges.setdefault(earlier.value, earlier)
        if widest_ranges.keys() == _EVERY_ADDRESS:
            return tuple(widest_ranges.values())
    return ()


def _differs(earlier: AccessRule, rule: AccessRule, *, has_login: bool) -> bool:
    """Say whether two rules treat a visitor differently. Without a login, `pass` is `allow`."""
    if has_login:
        return earlier.action != rule.action
    return (earlier.action == DENY) != (rule.action == DENY)


def _covers(outer: AccessRule, inner: AccessRule) -> bool:
    """Say whether `outer` fits all requests of `inner`, apart from those with a very long path."""
    is_every_origin = outer.value == "ALL" and outer.kind is not None and outer.concerns_everyone
    if is_every_origin and inner.names_origin:
        return True
    if (outer.match, inner.match) == ("ip", "cidr"):
        outer = AccessRule(outer.action, "cidr", outer.value)
    return outer.is_total or rule_proof.includes(outer, inner)
