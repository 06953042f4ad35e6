"""Measures how much of a host is protected from strangers. No I/O.

A host "would be public" if it has less coverage than its sources ask for. With the rules
`pass path /admin/*, allow path /*`, reports call a host public whether it has a login or not. Its
coverage tells the two apart.
"""

from collections.abc import Sequence
from dataclasses import replace
from enum import IntEnum

from pic.model.access_control.access import DENY, PASS, AccessRule
from pic.model.access_control.policy import (
    AccessLevel,
    AccessPolicy,
    is_exhaustive,
    is_vast,
    lets_everyone_in,
)


class Coverage(IntEnum):
    """How much of a host is protected.

    NONE: Strangers get in, and none of their requests meets a login.
    PARTIAL: Rules let about everyone in, but send some requests of strangers to a login.
    WHOLE: Strangers stay out, apart from the exceptions that rules name.
    """

    NONE = 0
    PARTIAL = 1
    WHOLE = 2


def is_open(policy: AccessPolicy) -> bool:
    """Say whether a host is public, or its rules let about everyone skip its login."""
    if policy.level is AccessLevel.LOGIN_OR_RULE:
        return lets_everyone_in(policy.rules)
    return policy.level is AccessLevel.PUBLIC


def measure_coverage(policy: AccessPolicy) -> Coverage:
    """Return how much of a host a policy protects."""
    if not is_open(policy):
        return Coverage.WHOLE
    if policy.has_login and _sends_strangers_to_login(policy.rules):
        return Coverage.PARTIAL
    return Coverage.NONE


def misses_login(policy: AccessPolicy) -> bool:
    """Say whether a host has no login, and one would keep some requests of strangers out."""
    return measure_coverage(policy) < measure_coverage(replace(policy, sso=True))


def _sends_strangers_to_login(rules: Sequence[AccessRule]) -> bool:
    """Say whether a stranger's request may get to a `pass` rule, or to the end of the list."""
    for position, rule in enumerate(rules):
        if rule.action == PASS:
            fits_strangers = not rule.names_visitors or is_vast([rule])
            if fits_strangers and not any(earlier.covers(rule) for earlier in rules[:position]):
                return True
        if _fit_every_stranger(rules[: position + 1]):
            return False
    return True


def _fit_every_stranger(rules: Sequence[AccessRule]) -> bool:
    """Say whether each request from the internet matches one of the rules, whatever its action."""
    if any(rule.value == "ALL" and rule.concerns_everyone for rule in rules):
        return True
    broad_rules = (rule for rule in rules if rule.concerns_everyone)
    return is_exhaustive(tuple(replace(rule, action=DENY) for rule in broad_rules))
