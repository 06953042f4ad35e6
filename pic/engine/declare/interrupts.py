"""Ends a Pulumi program at once when its language host interrupts it.

The host sends SIGINT after Ctrl-C, and also when a run has failed. By then the engine has let its
providers finish, and takes no further step. Python's own reaction would print a traceback. It would
also stop the loop that answers the hooks, and then wait for the registrations, which wait for those
hooks.
"""

import os
import signal
import threading

from pic.backend import processes
from pic.core.errors import INTERRUPTED


def exit_on_interrupt() -> None:
    """Let SIGINT end this process, if Pulumi has started it and it has no handler of its own."""
    # A unit test, or a script with the Automation API, goes on after its program.
    if processes.read_cli_arguments() is None:
        return
    is_main_thread = threading.current_thread() is threading.main_thread()
    handler = signal.getsignal(signal.SIGINT)
    if is_main_thread and handler in (signal.default_int_handler, signal.SIG_DFL):
        signal.signal(signal.SIGINT, lambda *_: os._exit(INTERRUPTED))
