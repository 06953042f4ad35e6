"""Writes log lines to standard error, in one of three forms.

The forms are plain lines for a user (`pic: …`), text with time and level, and JSON. Callers must
not pass secrets, because nothing here removes them. docs/monitoring.md describes the forms.
"""

import contextlib
import json
import logging
import os
import sys
from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from enum import StrEnum
from typing import TextIO

from pic.core import runner_commands
from pic.core.text import clip_text, make_visible

DEBUG = logging.DEBUG
INFO = logging.INFO
WARN = logging.WARNING
ERROR = logging.ERROR

# The names of levels that log collectors know. Python names them WARNING and CRITICAL.
_NAMES = {logging.WARNING: "WARN", logging.CRITICAL: "ERROR"}
_USUAL_COLUMNS = 80
_LOGGER = logging.getLogger("pic")
# urllib3 warns about each retry. pic itself reports the result of the last one.
_URLLIB3 = logging.getLogger("urllib3")

type Field = str | int
type Log = Callable[..., None]
"""Logs one line: its level, its message, and its fields."""
type Wrap = Callable[[str, int], str]
"""Breaks a message for a number of columns, and leaves it as it is for 0."""


class LogFormat(StrEnum):
    """The forms of a log for other programs; the plain form for users is None instead."""

    TEXT = "text"
    JSON = "json"


def configure(
    form: LogFormat | None, level: int, stream: TextIO | None = None, *, wrap: Wrap | None = None
) -> None:
    """Send every log line of this process to one stream, in one form.

    This includes the lines of libraries, from level WARNING up.

    Args:
        form: None writes plain lines for a user.
        level: The lowest level of pic's own lines, such as `logging.INFO`.
        stream: None writes to standard error.
        wrap: Fits the plain lines to the terminal of the stream.
    """
    stream = stream or sys.stderr
    if form is LogFormat.JSON:
        stream = runner_commands.get_raw_stream(stream)
    handler = _Handler(stream)
    handler.wrap = None if form else wrap
    handler.setFormatter(_make_formatter(form))
    # The root logger gets the handler, so that lines of libraries have the same form. A second call
    # replaces the handler of the first one, and handlers of others, such as a test runner, stay.
    root = logging.getLogger()
    others = [other for other in root.handlers if not isinstance(other, _Handler)]
    root.handlers = [*others, handler]
    _URLLIB3.setLevel(logging.ERROR)
    set_level(level)


def set_level(level: int) -> None:
    """Change the lowest level of pic's own lines, once the settings are known."""
    _LOGGER.setLevel(level)


def is_enabled(level: int) -> bool:
    """Say whether lines of a level are written."""
    return _LOGGER.isEnabledFor(level)


def log(level: int, message: str, /, **fields: Field) -> None:
    """Log one line: a message, followed by fields in the given order."""
    # The message is an argument and not the format, because it may contain percent signs.
    _LOGGER.log(level, "%s", message, extra={"fields": fields})


def show_progress(text: str) -> bool:
    """Show a progress line in place of the last one, and say whether a terminal got it.

    The next log line replaces the line. Call `end_progress` before printing anything else.
    """
    handlers = [
        handler for handler in logging.getLogger().handlers if isinstance(handler, _Handler)
    ]
    return _LOGGER.isEnabledFor(INFO) and any(handler.show_progress(text) for handler in handlers)


def end_progress() -> None:
    """Remove the progress line from the terminal."""
    show_progress("")


class _Handler(logging.StreamHandler[TextIO]):
    """Writes lines; a closed stream does not end the run."""

    # A pipe such as `pic up 2>&1 | head` closes the stream in the middle of a deployment.

    _shown = ""
    wrap: Wrap | None = None

    def format(self, record: logging.LogRecord) -> str:
        """Return a line, which only a terminal gets in several rows."""
        line = super().format(record)
        return self.wrap(line, read_terminal_width(self.stream)) if self.wrap else line

    def show_progress(self, text: str) -> bool:
        """Replace the progress line, and say whether the stream is a terminal of a user."""
        self.acquire()  # the events of the engine arrive in another thread
        try:
            if not (isinstance(self.formatter, _Plain) and self.stream.isatty()):
                return False
            width = read_terminal_width(self.stream) or _USUAL_COLUMNS
            # The line must fit one row, since a carriage return only reaches the last row.
            line = text and f"{clip_text(make_visible(text), width - 3, gap='').rstrip()} …"
            if line != self._shown:
                # Spaces erase the old line also on a terminal that knows no escape sequences.
                self.stream.write(f"\r{' ' * len(self._shown)}\r" * bool(self._shown) + line)
                self.stream.flush()
                self._shown = line
        except OSError, ValueError:
            return False
        finally:
            self.release()
        return True

    def emit(self, record: logging.LogRecord) -> None:
        """Write a line where the progress line was."""
        if self._shown:
            self.show_progress("")
        super().emit(record)

    def handleError(self, record: logging.LogRecord) -> None:  # noqa: N802 - the name in logging
        """Drop the line instead of printing a traceback."""


def read_terminal_width(stream: TextIO) -> int:
    """Return the width of the terminal of a stream; 0 if it has none, or that does not say."""
    with contextlib.suppress(OSError, ValueError):
        return os.get_terminal_size(stream.fileno()).columns
    return 0


class _Json(logging.Formatter):
    """Formats a line as one JSON object."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the line; time, level and message have the names that slog in Go gives them."""
        line = {
            "time": _format_time(record),
            "level": _format_level(record),
            "msg": record.getMessage(),
        }
        return json.dumps({**line, **_get_extra_fields(record)}, ensure_ascii=False, default=str)


class _Text(logging.Formatter):
    """Formats time, level, message and fields as one line."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the line."""
        message = _join_lines(record.getMessage())
        return f"{_format_time(record)} {_format_level(record)} {message}{_format_fields(record)}"


class _Plain(logging.Formatter):
    """Formats a line for a user."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the message, which may have several lines, and the fields."""
        return f"pic: {record.getMessage()}{_format_fields(record)}"


def _make_formatter(form: LogFormat | None) -> logging.Formatter:
    match form:
        case LogFormat.JSON:
            return _Json()
        case LogFormat.TEXT:
            return _Text()
        case _:
            return _Plain()


def _format_time(record: logging.LogRecord) -> str:
    """Return the time of a line as RFC 3339 in UTC, with milliseconds."""
    moment = datetime.fromtimestamp(record.created, UTC)
    return moment.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _format_level(record: logging.LogRecord) -> str:
    return _NAMES.get(record.levelno, record.levelname)


def _get_extra_fields(record: logging.LogRecord) -> Mapping[str, Field]:
    fields: Mapping[str, Field] = getattr(record, "fields", {})
    return fields


def _format_fields(record: logging.LogRecord) -> str:
    return "".join(
        f" {key}={_format_value(value)}" for key, value in _get_extra_fields(record).items()
    )


def _format_value(value: Field) -> str:
    """Return a value as one token, in quotes if it has spaces, quotes or `=`, or is empty."""
    text = _join_lines(str(value))
    return text if text and not set(text) & set(' "=') else json.dumps(text, ensure_ascii=False)


def _join_lines(text: str) -> str:
    """Return a text as one line, so that no value can fake another log line."""
    return make_visible(" ".join(text.splitlines()))
