"""Keeps the runner of a CI job from taking pic's text for a command.

GitHub's runner obeys a line that begins with `::`, also after spaces, and `##[` anywhere in a line.
Azure's obeys `##vso[`. Only the finished output shows what begins a line, so text is escaped where
it leaves the process, and no report has to think of it.
"""

import re
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from typing import Literal, TextIO, cast

# A carriage return ends a line too, and a colour takes no room.
_INDENT = r"(?<![^\r\n])((?:[^\S\r\n]|\x1b\[[\d;]*m)*+)"
_LEADING_ADDRESS = re.compile(_INDENT + r"::(?=/\d|[\da-fA-F]{1,4}(?![\w-]|::))")
_LEADING_COLONS = re.compile(_INDENT + "::")
_BRACKET = re.compile(r"(##(?:vso)?)\[")


def escape(text: str) -> str:
    """Return a text without commands. `::1` becomes `0::1`, which is the same IPv6 address."""
    if "::" in text:
        text = _LEADING_ADDRESS.sub(r"\g<1>0::", text)
        text = _LEADING_COLONS.sub(r"\1\\u003a:", text)
    return _BRACKET.sub(r"\1\\u005b", text)


def escape_for_pulumi(message: str) -> str:
    """Return a message that neither Pulumi nor the runner of a CI job takes for a command."""
    # This begins a colour code of Pulumi. A path with one would hide the text after it.
    return escape(message.replace("<{%", r"\u003c{%"))


class _EscapingStream:
    """Escapes each text that is written to a stream, as if it began a line."""

    def __init__(self, stream: TextIO) -> None:
        self.raw_stream = stream

    def write(self, text: str) -> int:
        self.raw_stream.write(escape(text))
        return len(text)

    def writelines(self, lines: Iterable[str]) -> None:
        self.write("".join(lines))

    def __getattr__(self, name: str) -> object:
        return getattr(self.raw_stream, name)


def get_raw_stream(stream: TextIO) -> TextIO:
    """Return a stream without its escaping, for data such as JSON."""
    return getattr(stream, "raw_stream", stream)


def _wrap_stream(stream: TextIO | None) -> TextIO | None:
    if stream is None:
        return None  # The process was started with this stream closed.
    return cast("TextIO", _EscapingStream(get_raw_stream(stream)))


@contextmanager
def escape_output() -> Iterator[None]:
    """Escape all that is written to standard output and standard error."""
    with redirect_stdout(_wrap_stream(sys.stdout)), redirect_stderr(_wrap_stream(sys.stderr)):
        yield


def print_annotation(level: Literal["notice", "warning", "error"], message: str) -> None:
    """Print the command with which GitHub shows a message on the page of the job."""
    line = escape(message).replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A")
    get_raw_stream(sys.stdout).write(f"::{level}::{line}\n")
