"""Finds the parts of a rewrite that the proxy reads otherwise than their author means. No I/O.

Whatever the type of a rewrite, the proxy expands its new path as Go's `Regexp.Expand` does.
"""

import re
from collections.abc import Collection, Iterator

lazy import re2

from pic.model.access_control.access import Rewrite
from pic.model.backends import MatchType, RewriteType
from pic.planning.sources.paths import MOST_SHOWN, PangolinMatch

# `$$` is a dollar sign. A name without braces is as long as possible, so `$1_old` is one name.
_REFERENCE = re.compile(r"\$(?:\$|(\w+)|\{(\w+)\})")
_WHOLE_MATCH = "0"


def describe_doubts(rewrite: Rewrite, match: PangolinMatch) -> Iterator[str]:
    """Yield what is doubtful about the rewrite of a path. Each text continues the path's name."""
    start = f"is rewritten to {rewrite.path[:MOST_SHOWN]}"
    if "?" in rewrite.path:
        yield (
            f"{start}, but a rewrite cannot add a query, so the backend receives the ? as %3F."
            " Remove the query from the new path"
        )
    if "$" not in rewrite.path:
        return
    groups = _list_groups(rewrite, match)
    for reference in _REFERENCE.finditer(rewrite.path):
        name = reference[1] or reference[2]
        if name and name != _WHOLE_MATCH and name not in groups:
            advice = _advise_on_group(name[:MOST_SHOWN], groups)
            yield f"{start}, but has no group {reference[0][:MOST_SHOWN]}. {advice}"
            return


def _list_groups(rewrite: Rewrite, match: PangolinMatch) -> list[str]:
    """Return the numbers and the names of the groups that a new path can use."""
    if match.is_root:
        # Pangolin itself captures all that follows the first slash.
        return ["1"] if rewrite.kind == RewriteType.REGEX else []
    # The expression of a Prefix has a group too, but that is pic's, and not the author's.
    if match.below or match.match != MatchType.REGEX:
        return []
    expression = re2.compile(match.path)
    return [*map(str, range(1, expression.groups + 1)), *expression.groupindex]


def _advise_on_group(name: str, groups: Collection[str]) -> str:
    """Return what to write in place of a reference to the missing group `name`."""
    if meant := max(filter(name.startswith, groups), key=len, default=""):
        return f"For the group {meant} followed by text, write ${{{meant}}}{name[len(meant) :]}"
    if not name[0].isdigit():
        return "Correct the name, or write $$ for a dollar sign"
    if groups:
        return f"Use a group that it has, such as ${min(groups)}"
    return "Use a regular expression with that group, or replace only the prefix of a Prefix path"
