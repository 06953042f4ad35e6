"""Compares two lists of rules, and finds a list that is as strict as both. No I/O.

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


def narrowed(old: Rules, new: Rules, *, has_login: bool, wants_login: bool) -> Rules:
    """Return the old rules with each edit of the new ones that opens nothing.

    Arguments are as in `openings`. `wants_login` is `has_login` for the new rules.
    """
    rules = old

    def is_safe(candidate: Rules) -> bool:
        return not any(openings(old, candidate, has_login=has_login))

    if is_safe(new):
        return new
    # An `allow` goes first, since a `pass` above it can only go after it.
    for gone in sorted({*old} - {*new}, key=lambda it: (it.action, old.index(it))):
        if _has(DENY, old[old.index(gone) :]) and not _has(DENY, new):
            # The new rules refuse nobody, so a `deny` that waits to go must keep its exceptions.
            stays = _exception(gone, new, wants_login=wants_login)
            kept = tuple(dict.fromkeys(stays if it == gone else it for it in rules))
            if is_safe(kept):
                rules = kept
                continue
        rules = next(filter(is_safe, _without(rules, gone, new)), rules)
    for at in (at for at, it in enumerate(new) if it.action != ALLOW):
        rules = next(filter(is_safe, _placed(rules, new[at], new[:at])), rules)
    return rules


def _exception(gone: AccessRule, new: Rules, *, wants_login: bool) -> AccessRule:
    """Return a rule that the new ones lack, so that it skips no login which they would ask for."""
    is_allowed = any(it.action == ALLOW and it.covers(gone) for it in new)
    if gone.action == ALLOW and wants_login and not is_allowed:
        return gone.behind_login
    return gone


def _without(rules: Rules, gone: AccessRule, new: Rules) -> Iterator[Rules]:
    """Yield lists without a rule, but with what the new rules leave of it."""
    as_open = [it for it in new if not _is_more_open(gone, it)]
    # Its visitors get as far both before and after, if a new rule covers them all.
    if gone.action == DENY or any(it.covers(gone) for it in as_open):
        return
    narrower = [it for it in new if gone.covers(it) and it.action != DENY]
    heirs = [it if gone.action == ALLOW else it.behind_login for it in narrower]
    for part in (dict.fromkeys(it for it in heirs if it not in rules), ()):
        yield tuple(it for rule in rules for it in (part if rule == gone else [rule]))


def _placed(rules: Rules, rule: AccessRule, above: Rules) -> Iterator[Rules]:
    """Yield lists in which a closing rule comes early, but after the exceptions that it has.

    An exception that waits stands in as a `pass`, so that its visitors fare as they did.
    """
    exceptions = [it for it in above if _is_more_open(it, rule)]
    forms = [it if it in rules else it.behind_login for it in exceptions]
    missing = [it for it in dict.fromkeys(forms) if it not in rules and it != rule]
    earliest = max((rules.index(it) + 1 for it in forms if it in rules), default=0)
    latest = rules.index(rule) if rule in rules else len(rules)
    for at in range(earliest, latest + 1):
        # It gains nothing by overtaking a rule that is as strict.
        overtakes = at < latest and _is_more_open(rules[at], rule)
        if overtakes or (at == latest and rule not in rules and rule.action == DENY):
            yield (*rules[:at], *missing, rule, *(it for it in rules[at:] if it != rule))
