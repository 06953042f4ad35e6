"""Says whether a stranger gets to some paths of a host. No I/O.

A stranger has no login and no listed address, but may be in any country and send any request.
"""

from collections.abc import Collection

from pic.model.access_control import rule_paths
from pic.model.access_control.access import ALLOW, PASS
from pic.model.access_control.policy import (
    DENY_EVERY_ADDRESS,
    AccessLevel,
    AccessPolicy,
    is_vast,
)

_EVERY_ADDRESS = frozenset(rule.value for rule in DENY_EVERY_ADDRESS)


def can_reach(policy: AccessPolicy, pattern: str, elsewhere: Collection[str] = ()) -> bool:
    """Say whether a stranger may get a request through that fits `pattern`.

    The patterns are written as the path of a rule. A request that fits one of `elsewhere` does not
    count.
    """
    if policy.level not in (AccessLevel.PUBLIC, AccessLevel.LOGIN_OR_RULE):
        return False
    opening = (ALLOW,) if policy.has_login else (ALLOW, PASS)
    is_list_vast = is_vast(rule for rule in policy.rules if rule.action in opening)
    stopped = list(elsewhere)
    open_ranges = set(_EVERY_ADDRESS)
    for rule in policy.rules:
        is_of_path = rule.match == "path"
        if rule.action not in opening:
            open_ranges.discard(rule.value)
            stopped += [rule.value] if is_of_path else []
            if not open_ranges or (is_of_path and rule_paths.includes(rule.value, pattern)):
                return False
        elif is_of_path:
            if not _is_beside(rule.value, pattern, stopped):
                return True
        elif is_list_vast or not rule.names_visitors:
            return True
    return not policy.has_login


def _is_beside(allowed: str, pattern: str, stopped: Collection[str]) -> bool:
    """Say whether an allowed path lets no request for `pattern` in."""
    return rule_paths.are_apart(allowed, pattern) or any(
        rule_paths.includes(other, allowed) for other in stopped
    )
