"""Says why a run failed. Apart from `common`, so that `pic --help` loads no planning."""

import argparse
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager

from pic.core.errors import FailedError, PicError
lazy from pic.core import logs


class LoggedError(FailedError):
    """Resources have failed, and a log has a line for each.

    Attributes:
        summary: The message without the resources.
    """

    def __init__(self, message: str, summary: str) -> None:
        super().__init__(message)
        self.summary = summary


def format_error(error: PicError, options: argparse.Namespace) -> str:
    """Return the text of an error. With `--log-only`, it is one line that repeats no other."""
    if not getattr(options, "log_only", False):
        return str(error)
    return error.summary if isinstance(error, LoggedError) else " ".join(str(error).split())


@contextmanager
def silence_memory_errors() -> Iterator[None]:
    """Keep Python from printing a traceback for each generator that it has no memory to close."""
    before = sys.unraisablehook

    def report_unraisable(unraisable: sys.UnraisableHookArgs) -> None:
        if unraisable.exc_type is not MemoryError:
            before(unraisable)

    sys.unraisablehook = report_unraisable
    try:
        yield
    finally:
        sys.unraisablehook = before


def discard_unwritable_output() -> None:
    """Drop the output that a closed pipe or a full disk does not take.

    Python would try again at exit, and then replace the run's exit code by 120.
    """
    try:
        if sys.stdout is not None:
            sys.stdout.flush()
    except OSError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())


def log_failure(
    options: argparse.Namespace, message: str, exit_code: int, digest: str = ""
) -> None:
    """Print or log why a run ends with a code other than 0.

    Args:
        options: With `--log-format`, the exit code and the digest become fields of the line.
        message: The reason.
        exit_code: The exit code of the run.
        digest: The digest that acknowledges the refused changes; empty if there is none.
    """
    fields: dict[str, logs.Field] = {
        "exit_code": exit_code,
        **({"digest": digest} if digest else {}),
    }
    logs.log(logs.ERROR, message, **(fields if options.log_format else {}))
