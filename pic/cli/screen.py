"""Says how wide the screen of a user is, and wraps and colours the text for it."""

import os
import re
import shutil
import sys
from collections.abc import Mapping
from typing import TextIO

from pic.report.layout import wrapping

# The sign that begins a block of a report, and the code of its colour.
_COLOURS = {"-": "31", "!": "1;33", "+": "32", "~": "36", "=": "33"}
_SIGNED = re.compile(r"  ([-!+~=]) ")
_HEADING = re.compile(r"(Held|Refused): .*|Warnings|Changes|Notes|Hosts|Kept as they are")
_OPEN = re.compile(r"\b(PUBLIC|RULES-ONLY)\b")
_BOLD = "1"
_ALARM = "1;31"
_INVERSE = "1;7;31"


def read_width(stream: TextIO) -> int:
    """Return how many columns the terminal of a stream has; 0 without a terminal."""
    return shutil.get_terminal_size().columns if is_terminal(stream) else 0


def is_terminal(stream: TextIO) -> bool:
    """Say whether a user looks at a stream; a closed stream has no terminal."""
    try:
        return stream.isatty()
    except ValueError:
        return False


def is_shared() -> bool:
    """Say whether standard output and standard error reach one reader, as after `2>&1`."""
    if is_terminal(sys.stdout) and is_terminal(sys.stderr):
        return True
    try:
        return os.path.sameopenfile(sys.stdout.fileno(), sys.stderr.fileno())
    except OSError, ValueError:
        return False


def wrap_text(text: str, stream: TextIO) -> str:
    """Return a text that the terminal of a stream need not break within a word."""
    columns = read_width(stream)
    return "\n".join(row for line in text.split("\n") for row in wrapping.wrap_line(line, columns))


def format_for_terminal(text: str, stream: TextIO, environment: Mapping[str, str]) -> str:
    """Return a report wrapped and coloured for a terminal, and unchanged for any other stream.

    The texts of users in a report have no control characters, so no other colour can come in.
    `NO_COLOR` is the variable of https://no-color.org.
    """
    if not is_terminal(stream):
        return text
    columns = read_width(stream)
    has_colours = not environment.get("NO_COLOR") and environment.get("TERM") != "dumb"
    return "\n".join(
        _apply_colour(row, _choose_colour(line)) if has_colours else row
        for line in text.split("\n")
        for row in wrapping.wrap_line(line, columns)
    )


def _choose_colour(line: str) -> str:
    if signed := _SIGNED.match(line):
        return _ALARM if _OPEN.search(line) else _COLOURS[signed[1]]
    return _BOLD if _HEADING.fullmatch(line) else ""


def _apply_colour(row: str, colour: str) -> str:
    # Splitting leaves the words that stand out at the odd places.
    parts = ((text, _INVERSE if at % 2 else colour) for at, text in enumerate(_OPEN.split(row)))
    return "".join(f"\x1b[{code}m{text}\x1b[0m" if code and text else text for text, code in parts)
