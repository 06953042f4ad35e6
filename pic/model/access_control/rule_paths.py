"""Reads the path of an access rule as each version of Pangolin does. No I/O.

Every version decodes the path of a request. Pangolin 1.22 compares that with the rule's path as it
is written. Newer versions first decode the rule's path too, and resolve its `.` and `..`. A server
can be updated at any time, so a statement about a rule has to be true under both readings.
"""

import re
from collections.abc import Sequence
from fnmatch import fnmatchcase
from itertools import zip_longest
from urllib.parse import unquote

# A segment of one or two dots, which may be encoded, or an encoded slash, star or percent sign.
_AMBIGUOUS = re.compile(r"(^|/)(\.|%2E){1,2}(/|$)|%2[FA5]", re.IGNORECASE)
# Pangolin makes a regular expression of a segment with a star, and that stops at a line break.
_LINE_BREAKS = frozenset("\n\r\u2028\u2029")


def is_ambiguous(path: str) -> bool:
    """Say whether decoding may change the segments or wildcards of a path, as in `/share/../*`."""
    return bool(_AMBIGUOUS.search(path))


def depends_on_version(path: str) -> bool:
    """Say whether a path has an escape or a dot segment."""
    return "%" in path or is_ambiguous(path)


def includes(outer: str, inner: str) -> bool:
    """Say whether `outer` surely fits every request that `inner` fits, under both readings.

    For example, `/tax*returns/*` includes `/tax%20returns/2026`.
    """
    if is_ambiguous(outer) or is_ambiguous(inner):
        return False
    readings = (_split_path, resolve_path)
    return all(_includes_segments(read(outer), read(inner)) for read in readings)


def are_apart(one: str, other: str) -> bool:
    """Say whether surely no request fits both paths, even at a backend that ignores case."""
    if is_ambiguous(one) or is_ambiguous(other):
        return False
    for first, second in zip_longest(resolve_path(one.lower()), resolve_path(other.lower())):
        if "*" in (first, second):
            return False
        if first is None or second is None or _are_segments_apart(first, second):
            return True
    return False


def _are_segments_apart(one: str, other: str) -> bool:
    (start, is_open), (other_start, is_other_open) = map(_split_at_wildcard, (one, other))
    return not (
        start == other_start
        or (is_open and other_start.startswith(start))
        or (is_other_open and start.startswith(other_start))
    )


def _split_at_wildcard(segment: str) -> tuple[str, bool]:
    """Return the text before a segment's first wildcard, and whether it has one."""
    start = re.split(r"[*?]", segment, maxsplit=1)[0]
    return start, start != segment


def resolve_path(path: str) -> list[str]:
    """Return the segments of a path as newer versions of Pangolin read it."""
    segments: list[str] = []
    for segment in _split_path("/".join(map(_decode_segment, path.split("/")))):
        if segment == "..":
            del segments[-1:]
        elif segment != ".":
            segments.append(segment)
    return segments


def _split_path(path: str) -> list[str]:
    return [segment for segment in path.split("/") if segment]


def _decode_segment(segment: str) -> str:
    """Return a segment without its escapes. If one is invalid, Pangolin decodes none of them."""
    if re.search("%(?![0-9A-Fa-f]{2})", segment):
        return segment
    try:
        return unquote(segment, errors="strict")
    except UnicodeDecodeError:
        return segment


def _includes_segments(outer: Sequence[str], inner: Sequence[str]) -> bool:
    # Each number says how many segments of `inner` the patterns so far can stand for.
    counts = {0}
    for pattern in outer:
        if pattern == "*":
            # This segment stands for any number of segments, also for none.
            counts = set(range(min(counts), len(inner) + 1))
        else:
            remaining = (count for count in counts if count < len(inner))
            counts = {count + 1 for count in remaining if _includes_segment(pattern, inner[count])}
        if not counts:
            return False
    return len(inner) in counts


def _includes_segment(outer: str, inner: str) -> bool:
    if outer == inner:
        return True
    if inner == "*" or _LINE_BREAKS.intersection(inner):
        return False
    # Pangolin reads these two characters otherwise than `fnmatchcase` does.
    return not set("?[").intersection(outer) and fnmatchcase(inner, outer)
