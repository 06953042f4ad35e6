"""Says where the paths that a regular expression matches can begin. No I/O."""

import re
from functools import lru_cache

lazy import re2

# No text in UTF-8 has this byte, so it comes after each of them.
LAST_BYTE = b"\xff"
_ANY_PATH = (b"", LAST_BYTE)
# How many bytes of a path the bounds tell apart.
_LONGEST_BOUND = 64
_ESCAPE_OR_CLASS = re.compile(r"\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\]")
_INNERMOST_GROUP = re.compile(r"\([^()]*\)")


@lru_cache(maxsize=256)
def compute_bounds(expression: str) -> tuple[bytes, bytes]:
    """Return two texts between which every matching path lies, in the order of their bytes.

    For `^/(login|logout)`, that is from `/login` to about `/logouu`. An expression that is not
    anchored at the start, or that RE2 cannot read, may match any path.
    """
    if not _is_anchored(expression):
        return _ANY_PATH
    options = re2.Options()
    # Without this, RE2 also writes each error to standard error.
    options.log_errors = False
    try:
        # RE2 bounds whole matches, and the proxy ignores what follows a match.
        compiled = re2.compile(f"(?:{expression})\\C*".encode(), options)
        first, last = compiled.possiblematchrange(_LONGEST_BOUND)
    except re2.error:
        return _ANY_PATH
    return first, last


def matches(expression: str, path: str) -> bool:
    """Say whether the proxy would find a valid expression in a path."""
    return re2.search(expression, path) is not None


def _is_anchored(expression: str) -> bool:
    """Say whether an expression matches only at the start. In `^/a|/b`, `/b` matches anywhere."""
    # Between \Q and \E, parentheses are plain text.
    if not expression.startswith("^/") or "\\Q" in expression:
        return False
    # Only a `|` outside of all escapes, classes and groups ends the reach of the `^`.
    outside = _ESCAPE_OR_CLASS.sub("", expression)
    while _INNERMOST_GROUP.search(outside):
        outside = _INNERMOST_GROUP.sub("", outside)
    return "|" not in outside
