"""Passes a user's stop signals on to the Pulumi CLI, at a moment at which they cost no state.

An engine handles SIGINT only from shortly before its first event until shortly before it writes
the state. Outside that time, the signal would kill it, lose the state, and leave the lock. So the
CLI starts with SIGINT ignored, and gets the signal only once it has printed an event. A command
without events, such as `stack import`, is short, and pic lets it finish.
"""

import contextlib
import math
import signal
import subprocess
import threading
from collections.abc import Callable, Iterator

from pic.core import process_group

# The first signal lets the engine finish its steps, and the second makes it give them up.
PATIENCE_SIGNALS = 2
# How long a CLI that cannot be asked to stop, or that hangs, has until pic kills it.
GRACE_SECONDS = 30.0


class StopRequests:
    """Counts the signals that arrive during one command, and stops its CLI accordingly.

    Attributes:
        count: The number of signals so far.
    """

    def __init__(self) -> None:
        self.count = 0
        self._has_handler = False
        self._passed_on = 0
        self._deadline = math.inf

    @contextlib.contextmanager
    def collect_signals(self) -> Iterator[None]:
        """Count the stop signals during a block, instead of ending this process."""
        # Python allows only the main thread to set signal handlers.
        is_main = threading.current_thread() is threading.main_thread()
        numbers = process_group.STOP_SIGNALS if is_main else ()
        handlers = {number: signal.signal(number, self._count_signal) for number in numbers}
        try:
            yield
        finally:
            for number, handler in handlers.items():
                signal.signal(number, handler)

    def _count_signal(self, *_: object) -> None:
        self.count += 1

    def watch_events(self, on_event: Callable[[str], object]) -> Callable[[str], None]:
        """Wrap a reader of events, to learn when the engine has a handler for SIGINT."""

        def read_event(line: str) -> None:
            self._has_handler = True
            on_event(line)

        return read_event

    def pass_on(self, process: subprocess.Popen[str], now: float) -> None:
        """Send the CLI the next signal that is due, or kill it if patience has run out."""
        if self.count > PATIENCE_SIGNALS:
            process.terminate()
        elif self._has_handler:
            if self._passed_on < self.count:
                self._passed_on += 1
                process_group.interrupt(process)
        elif self.count:
            self._deadline = min(self._deadline, now + GRACE_SECONDS)
            if self.count > 1 or now > self._deadline:
                process.terminate()
