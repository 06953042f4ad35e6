"""Finds and words the differences between two transcripts of one input."""

import difflib
from itertools import zip_longest

WIDTH = 160


def between(base, checkout):
    """Yield the title and the lines of a diff for each section that differs.

    After a section that only one side has, the sections no longer correspond, so the rest is left
    out. A crash counts even if both sides have it, because it hides all that would have followed.
    """
    pairs = zip_longest(base, checkout, fillvalue=("the end", ""))
    for number, ((old_title, old), (title, new)) in enumerate(pairs, 1):
        if old_title != title:
            lines = [f"-{old_title}: {old[:WIDTH]!r}", f"+{title}: {new[:WIDTH]!r}"]
            yield f"{number}. the two sides go on differently", lines
            return
        if old != new:
            diff = difflib.unified_diff(old.split("\n"), new.split("\n"), n=2, lineterm="")
            yield f"{number}. {title}", list(diff)[2:]
        elif title == "crash":
            yield f"{number}. both sides crash", [new]


def shortened(lines, most):
    """Return the first lines of a diff, each cut down to the place where it differs."""
    shown = []
    for line in lines[:most]:
        opposite = {"-": "+", "+": "-"}.get(line[:1])
        same = [
            _count_common_start(line[1:], other[1:]) for other in lines if other[:1] == opposite
        ]
        start = max(same, default=0) - WIDTH // 4
        text = line
        if len(line) > WIDTH and start > 0:
            text = f"{line[0]}…{line[start:]}"
        shown.append(text if len(text) <= WIDTH else f"{text[:WIDTH]}…")
    if len(lines) > most:
        shown.append(f"and {len(lines) - most} more lines")
    return shown


def _count_common_start(first, second):
    for index, (one, other) in enumerate(zip_longest(first, second)):
        if one != other:
            return index
    return len(first)
