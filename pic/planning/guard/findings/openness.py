"""Measures how far visitors without credentials, or strangers, get into a host. No I/O.

The guard needs that if two hosts lead to one application. The more open host may then be a way
around the protection of the other.
"""

from enum import IntEnum

from pic.model.access_control.access import ALLOW
from pic.model.access_control.coverage import Coverage, measure_coverage
from pic.model.access_control.policy import AccessLevel, AccessPolicy, select_reachable_rules


class Openness(IntEnum):
    """How far strangers get without a login.

    NONE: They stay out, apart from the addresses and paths that rules name.
    PARTIAL: They get in from some countries or networks, on all but some paths, or perhaps by an
        ambiguous path.
    WHOLE: None of their requests meets a login.
    """

    NONE = 0
    PARTIAL = 1
    WHOLE = 2


def measure_openness(policy: AccessPolicy) -> Openness:
    """Return how far a policy lets strangers get."""
    coverage = measure_coverage(policy)
    if coverage is Coverage.NONE:
        return Openness.WHOLE
    if coverage is Coverage.PARTIAL:
        return Openness.PARTIAL
    if policy.level is AccessLevel.LOGIN_OR_RULE:
        rules = select_reachable_rules(policy.rules)
        if any(rule.action == ALLOW and (rule.names_origin or rule.is_ambiguous) for rule in rules):
            return Openness.PARTIAL
    return Openness.NONE
