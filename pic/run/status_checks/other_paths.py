"""Finds the exceptions in a list of rules that have nothing to do with some paths. No I/O.

The guard assumes that any two rules may fit the same request. An alarm must not, or a webhook's
`allow` would count against each protection of another path.
"""

import re
from collections.abc import Iterable, Sequence

from pic.model.access_control.access import DENY, AccessRule

# Every version of Pangolin reads such a pattern as it is written.
_PLAIN_PATTERN = re.compile(r"(/\.?[\w~-][\w.~-]*)+/?\*?")


def select_exceptions(rules: Iterable[AccessRule], paths: Sequence[str]) -> list[AccessRule]:
    """Return the `allow` and `pass` rules that surely fit nothing at or below any of the paths."""
    exceptions = (rule for rule in rules if rule.action != DENY and rule.match == "path")
    return [rule for rule in exceptions if all(_are_apart(rule.value, path) for path in paths)]


def _are_apart(pattern: str, other: str) -> bool:
    if not (_PLAIN_PATTERN.fullmatch(pattern) and _PLAIN_PATTERN.fullmatch(other)):
        return False
    start = pattern.rstrip("/*").lower()
    other_start = other.rstrip("/*").lower()
    return not (start.startswith(other_start) or other_start.startswith(start))
