"""Finds each `deny` and `pass` whose requests an earlier `allow` has already let in. No I/O."""

from pic.model.access_control import rule_proof
from pic.model.access_control.access import ALLOW, DENY, AccessRule
from pic.model.access_control.policy import DENY_EVERY_ADDRESS
from pic.model.access_control.rule_lists import Rules

_ALLOW_EVERY_ADDRESS = frozenset(
    AccessRule(ALLOW, rule.match, rule.value) for rule in DENY_EVERY_ADDRESS
)


def find_shadowed_rules(rules: Rules) -> dict[AccessRule, AccessRule]:
    """Return each rule that has no effect, with the `allow` above which it would have one.

    In `allow path /api/*, deny path /api/admin/*`, that is the `deny`. An `allow` that fits only
    some requests of a later rule is an exception to that rule, and shadows nothing.
    """
    shadowed = {}
    for position, rule in enumerate(rules):
        if rule.action != ALLOW and (allow := _find_shadowing_rule(rules[:position], rule)):
            shadowed[rule] = allow
    return shadowed


def find_newly_shadowed_rules(old: Rules, new: Rules) -> dict[AccessRule, AccessRule]:
    """Return the shadowed rules of `new` that had an effect in `old`, also in an edited form."""
    shadowed_before = find_shadowed_rules(old)
    effective = [rule for rule in old if rule.action != ALLOW and rule not in shadowed_before]
    replaced = [rule for rule in effective if rule not in new]
    return {
        rule: allow
        for rule, allow in find_shadowed_rules(new).items()
        if rule in effective
        or any(_covers(rule, former) or _covers(former, rule) for former in replaced)
    }


def _find_shadowing_rule(above: Rules, rule: AccessRule) -> AccessRule | None:
    for earlier in above:
        if earlier in _ALLOW_EVERY_ADDRESS and _ALLOW_EVERY_ADDRESS.issubset(above):
            return earlier
        if not _covers(earlier, rule):
            continue
        if earlier.action == ALLOW:
            return earlier
        if earlier.action in (DENY, rule.action):
            return None  # The earlier rule already does what this one asks for.
    return None


def _covers(outer: AccessRule, inner: AccessRule) -> bool:
    """Say whether `outer` fits all requests of `inner`, apart from those with a very long path."""
    is_every_origin = outer.value == "ALL" and outer.kind is not None and outer.concerns_everyone
    if is_every_origin and inner.names_origin:
        return True
    return outer.is_total or rule_proof.includes(outer, inner)
