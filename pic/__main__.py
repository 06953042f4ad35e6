"""Runs the command line, as `pic` and as `python -m pic`."""

import gc
import os
import signal
import sys

# Lazy, because the imports make many objects, and take long enough for a signal to arrive.
lazy from pic.cli.main import main


def run() -> int:
    """Run the command line of this process, and return its exit code."""
    # A run is short, and most of its objects live until the end: a collection finds no garbage. At
    # the end of the process alone it would take a tenth of a second. `pic watch` turns it on again.
    gc.disable()
    try:
        _accept_signals()
        code = main()
    except KeyboardInterrupt:
        # It came before the verb began, so there is nothing to report.
        return 128 + signal.SIGINT
    gc.freeze()
    return code


def _accept_signals() -> None:
    """Let a signal end this process, until a verb takes the signal over to stop cleanly."""
    if sys.platform == "win32":
        return
    if os.getpid() == 1:
        # The kernel drops a signal for process 1 of a container, unless it has a handler.
        for number in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, lambda received, _: os._exit(128 + received))
    # The entry point of the image blocks them, so that none is lost while Python starts.
    signal.pthread_sigmask(signal.SIG_UNBLOCK, (signal.SIGINT, signal.SIGTERM, signal.SIGHUP))


if __name__ == "__main__":
    sys.exit(run())
