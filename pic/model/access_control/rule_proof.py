"""Proves that no request gets further with a new list of rules than with the old one. No I/O.

The first rule that fits a request decides it. So a request gets further only if a new rule decides
it that is more open than the old rule which did. The proof rules that out for each such pair. It
assumes that any two rules may fit the same request, and so fails for some lists that are stricter.
"""

from dataclasses import dataclass
from functools import lru_cache
from itertools import product

from pic.model.access_control import rule_paths
from pic.model.access_control.access import ALLOW, OPENNESS, PASS, AccessRule
from pic.model.access_control.policy import DENY_EVERY_ADDRESS
from pic.model.access_control.rule_lists import Rules


@dataclass(frozen=True, slots=True)
class _Decision:
    """A rule that may decide a request, or the end of a list, which decides all other requests.

    Attributes:
        position: Where it stands in its own list.
        last_in_other: The last position of the other list that any of its requests can get to.
    """

    action: str
    position: int
    last_in_other: int


@lru_cache(maxsize=256)  # the hosts of a Gateway share their lists, and a run asks several times
def admits_no_more(old: Rules, new: Rules, *, may_have_login: bool) -> bool:
    """Say whether it is certain that no request gets further with `new` than with `old`.

    `may_have_login` is about the host before the change. Without a login, `pass` let visitors in.
    """
    for before, after in product(_list_decisions(old, new), _list_decisions(new, old)):
        old_action = before.action
        if old_action == PASS and not may_have_login:
            old_action = ALLOW
        if OPENNESS.index(after.action) <= OPENNESS.index(old_action):
            continue
        if after.position <= before.last_in_other and before.position <= after.last_in_other:
            return False
    return True


def would_tighten(rules: Rules, position: int, added: AccessRule) -> bool:
    """Say whether a rule, inserted at a position, may stop a request that gets further without it.

    This is `admits_no_more` for that one rule, without a new proof of the whole list.
    """
    last = find_last_position(rules, added)
    return any(
        position <= decision.position <= last
        and OPENNESS.index(decision.action) > OPENNESS.index(added.action)
        for decision in _list_own_decisions(rules)
    )


@lru_cache(maxsize=1)  # `would_tighten` is asked about many rules of one list in a row
def _list_own_decisions(rules: Rules) -> list[_Decision]:
    return _list_decisions(rules, rules)


def list_new_allow_rules(old: Rules, new: Rules) -> list[AccessRule]:
    """Return the `allow` rules of `new` that fit more than any of `old`. Shadowed ones are none."""
    allowed_before = list_deciding_allow_rules(old)
    return [
        rule
        for rule in list_deciding_allow_rules(new)
        if not any(includes(former, rule) for former in allowed_before)
    ]


def list_deciding_allow_rules(rules: Rules) -> list[AccessRule]:
    """Return the `allow` rules that a request can get to."""
    return [
        rule
        for position, rule in enumerate(rules)
        if rule.action == ALLOW and find_last_position(rules, rule) == position
    ]


def _list_decisions(rules: Rules, other: Rules) -> list[_Decision]:
    """Return the decisions of a list that a request can get to."""
    decisions = []
    for position, rule in enumerate((*rules, None)):
        if find_last_position(rules, rule) == position:
            action = rule.action if rule else PASS
            decisions.append(_Decision(action, position, find_last_position(other, rule)))
    return decisions


def find_last_position(rules: Rules, fitting: AccessRule | None) -> int:
    """Return how far down a list the requests can get that a rule fits. None fits all requests."""
    unseen_denials = set(DENY_EVERY_ADDRESS)
    for position, rule in enumerate(rules):
        unseen_denials.discard(rule)
        if not unseen_denials or (fitting and includes(rule, fitting)):
            return position
    return len(rules)


@lru_cache(maxsize=2**16)  # the pairs of two lists of 100 rules, with those that pic adds
def includes(outer: AccessRule, inner: AccessRule) -> bool:
    """Say whether `outer` fits every request that `inner` fits, however a visitor writes the path.

    `AccessRule.covers` cannot take these cases, because the phrases in digests depend on it.
    """
    if outer.match == "path":
        # A very long path gets around even `path /*`, but not around a rule of another kind.
        if inner.match != "path":
            return False
        return outer.covers(inner) or rule_paths.includes(outer.value, inner.value)
    if outer.match == inner.match == "method":
        return set(outer.value.split(",")).issuperset(inner.value.split(","))
    if (outer.match, inner.match) == ("country-is-not", "country"):
        return outer.value != inner.value and "ALL" not in (outer.value, inner.value)
    return outer.covers(inner)
