"""Builds the list of rules that a host has while its new list waits. No I/O.

A request gets only as far as both the old and the new list let it. A rule tests only one thing, so
no list can say "the office, and only below /api". The result then admits fewer visitors, never
more.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from pic.model.access_control import rule_proof
from pic.model.access_control.access import ALLOW, DENY, OPENNESS, PASS, AccessRule
from pic.model.access_control.rule_lists import Rules


@dataclass(frozen=True, slots=True)
class _Limit:
    """A list that the result must not exceed.

    Attributes:
        has_login: Whether `pass`, and the end of the list, stop a visitor at a login.
    """

    rules: Rules
    has_login: bool

    def contains(self, rules: Rules) -> bool:
        return rule_proof.admits_no_more(self.rules, rules, may_have_login=self.has_login)

    def list_stricter_rules(self, exception: AccessRule) -> list[AccessRule] | None:
        """Return the rules that must stand above an exception; None if it exceeds this list."""
        last = rule_proof.find_last_position(self.rules, exception)
        deciding = self.rules[last].action if last < len(self.rules) else PASS
        if self._is_stricter(deciding, exception.action):
            return None
        return [
            rule for rule in self.rules[:last] if self._is_stricter(rule.action, exception.action)
        ]

    def _is_stricter(self, action: str, other: str) -> bool:
        return action == DENY or (self.has_login and OPENNESS.index(action) < OPENNESS.index(other))


def intersect_rules(old: Rules, new: Rules, *, new_has_login: bool) -> Rules:
    """Return rules with which no request gets further than with either list.

    The old list counts as if the host had a login, because pic may not see one from the dashboard.
    """
    limits = (_Limit(old, has_login=True), _Limit(new, has_login=new_has_login))
    if limits[1].contains(old):
        return old
    both = tuple(dict.fromkeys((*old, *new)))
    denials = tuple(rule for rule in both if rule.action == DENY)
    exceptions = [rule for rule in both if rule.action != DENY]
    placed: dict[AccessRule, None] = {}
    # An `allow` that only one list has may still take its visitors to the login.
    for action in (ALLOW, PASS):
        candidates = (
            replace(rule, action=action) for rule in exceptions if rule.action in (ALLOW, action)
        )
        chains = filter(None, (_list_with_stricter_rules(rule, limits) for rule in candidates))
        # The fewer rules an exception needs above it, the fewer requests it loses to them.
        for chain in sorted(chains, key=len):
            if rule_proof.find_last_position(tuple(placed), chain[-1]) == len(placed):
                placed |= dict.fromkeys(chain)
    rules = _without_idle_passes(tuple(placed | dict.fromkeys(denials)))
    # The denials alone are within both lists in any case.
    return rules if all(limit.contains(rules) for limit in limits) else denials


def _list_with_stricter_rules(exception: AccessRule, limits: Sequence[_Limit]) -> list[AccessRule]:
    """Return an exception after the rules that must stand above it; empty if it has no place."""
    chain: list[AccessRule] = []
    for limit in limits:
        stricter = limit.list_stricter_rules(exception)
        if stricter is None:
            return []
        for rule in stricter:
            # A `pass` is an exception itself, which the other list may refuse.
            needed = [rule] if rule.action == DENY else _list_with_stricter_rules(rule, limits)
            if not needed:
                return []
            chain += needed
    return list(dict.fromkeys((*chain, exception)))


def _without_idle_passes(rules: Rules) -> Rules:
    """Return rules without each `pass` at their end, where every request goes to the login."""
    while rules and rules[-1].action == PASS:
        rules = rules[:-1]
    return rules
