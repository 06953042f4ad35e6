"""Compares two lists of rules. No I/O.

Rules count in their order, before the login. So it matters which rules come and go, and which of
two kept ones comes first. Where it is unclear whether any visitor profits, a change counts as
opening: an acknowledgement is cheaper than an open host.
"""

from collections.abc import Iterator, Sequence
from itertools import combinations, takewhile

from pic.model.access import ALLOW, DENY, OPENNESS, PASS, AccessRule

Rules = tuple[AccessRule, ...]


def openings(old: Rules, new: Rules, *, has_login: bool) -> Iterator[str]:
    """Yield each difference by which a visitor may get further, such as `deny path /x removed`.

    Digests are made of these phrases, so they must stay.

    Args:
        old: The rules before.
        new: The rules afterwards.
        has_login: Whether a visitor whom no rule concerns had to log in before.
    """
    if old == new:
        return
    is_closed = has_login or any(rule.action != ALLOW for rule in old)
    admitted = _admitted(old)
    old = tuple(_successor(rule, old, new) for rule in old)
    for at, rule in enumerate(new):
        is_new = rule not in old and not any(it.covers(rule) for it in admitted)
        if is_new and is_closed and _opens(rule, [it for it in new[at + 1 :] if it in old]):
            yield f"{rule.written} added"
    for at, rule in enumerate(old):
        if rule not in new and _closes(rule, [it for it in old[at + 1 :] if it in new]):
            yield f"{rule.written} removed"
    yield from _reordered(old, new)


def _admitted(rules: Rules) -> Rules:
    """Return the rules whose visitors all get in, since no stricter rule comes before them."""
    return tuple(takewhile(lambda rule: rule.action == ALLOW, rules))


def _successor(rule: AccessRule, old: Rules, new: Rules) -> AccessRule:
    """Return the `pass` that replaces an `allow`, which opens nothing in its place, or the rule."""
    stricter = rule.behind_login
    return stricter if rule not in new and stricter in new and stricter not in old else rule


def _opens(rule: AccessRule, below: Sequence[AccessRule]) -> bool:
    # To pass on to the login is only then more than before, if another rule would refuse.
    return rule.action == ALLOW or (rule.action == PASS and _has(DENY, below))


def _closes(rule: AccessRule, below: Sequence[AccessRule]) -> bool:
    return rule.action == DENY or (rule.action == PASS and _has(ALLOW, below))


def _has(action: str, rules: Sequence[AccessRule]) -> bool:
    return any(rule.action == action for rule in rules)


def _is_more_open(rule: AccessRule, other: AccessRule) -> bool:
    return OPENNESS.index(rule.action) > OPENNESS.index(other.action)


def _reordered(old: Rules, new: Rules) -> Iterator[str]:
    kept = [(rule, old.index(rule)) for rule in new if rule in old]
    for (first, was_first), (second, was_second) in combinations(kept, 2):
        is_turned = was_first > was_second
        if is_turned and _is_more_open(first, second):
            yield f"{first.written} before {second.written}"
