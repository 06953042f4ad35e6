"""Runs a program that starts its own cluster, a demo or a measurement, and ends it cleanly."""

import signal
import sys
from collections.abc import Callable

FAILED, STOPPED = 1, 130

type Errors = tuple[type[Exception], ...]


def main(name: str, run: Callable[[], None], expected: Errors) -> int:
    """Run a program and return its exit code; an expected error prints one line.

    Args:
        name: Names the program in its messages, in one word.
        run: The program. It must remove all that it has started, also when it is interrupted.
        expected: The errors that are printed without a traceback.
    """
    # SIGTERM and SIGHUP then unwind the stack like Ctrl-C, so that `run` can clean up.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        run()
    except KeyboardInterrupt:
        print(f"\n{name}: interrupted; everything that it started is removed", file=sys.stderr)
        return STOPPED
    except expected as error:
        print(f"\n{name}: {error}", file=sys.stderr)
        return FAILED
    return 0
