"""Says whether Pangolin keeps strangers away from a route, so that its filters do not matter."""

from collections.abc import Iterable
from dataclasses import replace

from pic.model.access_control.access import DENY, AccessRule
from pic.model.access_control.policy import AccessLevel, AccessPolicy
from pic.model.proxies import MatchKind, PathMatch

_LEVELS_OPEN_TO_STRANGERS = (AccessLevel.PUBLIC, AccessLevel.LOGIN_OR_RULE)
_DENY_ALL = AccessRule(DENY, "path", "/*")


def can_enter(policy: AccessPolicy) -> bool:
    """Say whether Pangolin's policy lets a stranger get to any path of a host."""
    if policy.level not in _LEVELS_OPEN_TO_STRANGERS:
        return False
    # The rules may still keep strangers out. `RULES_ONLY` means that they admit only the visitors
    # whom they name.
    return AccessPolicy(rules=policy.rules).level is not AccessLevel.RULES_ONLY


def can_reach(paths: Iterable[PathMatch], policy: AccessPolicy) -> bool:
    """Say whether Pangolin's policy lets a stranger get to at least one of these paths."""
    for match in paths:
        # For these paths, a rule that denies them all is as good as one that denies the whole host.
        rules = tuple(_DENY_ALL if _denies(rule, match) else rule for rule in policy.rules)
        if can_enter(replace(policy, rules=rules)):
            return True
    return False


def _denies(rule: AccessRule, match: PathMatch) -> bool:
    """Say whether a rule denies every path of a match.

    In Pangolin, the segment `*` stands for any number of segments, also for none.
    """
    if (rule.action, rule.match) != (DENY, "path") or match.kind is MatchKind.EXPRESSION:
        return False
    if rule.depends_on_version:
        return False
    pattern = _split_path(rule.value)
    path = _split_path(match.path)
    # Without a final `*`, the rule denies a single path.
    if pattern[-1:] != ["*"]:
        return match.kind is MatchKind.EXACT and pattern == path
    # The prefix `/admin` also matches `/admin.php`, so the rule must cover `admin*`.
    if match.kind is MatchKind.PREFIX and path and not match.path.endswith("/"):
        path[-1] += "*"
    leading_segments = pattern[:-1]
    return len(leading_segments) <= len(path) and all(
        map(_covers, leading_segments, path, strict=False)
    )


def _split_path(path: str) -> list[str]:
    return [segment for segment in path.split("/") if segment]


def _covers(pattern: str, segment: str) -> bool:
    """Say whether one segment of a rule's pattern, which may end in `*`, matches a segment."""
    return pattern == segment or (pattern.endswith("*") and segment.startswith(pattern[:-1]))
