"""Sends signals to a child that leads a process group, and to the rest of that group."""

import contextlib
import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

# A script, which Windows cannot import.
SUPERVISOR = str(Path(__file__).with_name("supervisor.py"))
# The signals that ask a process to end. Windows has no SIGHUP.
STOP_SIGNALS = tuple(
    number for number in signal.Signals if number.name in ("SIGINT", "SIGTERM", "SIGHUP")
)


def interrupt(leader: subprocess.Popen[Any]) -> None:
    """Ask the processes of a group to stop, if any is left."""
    _send_signal(leader.pid, signal.SIGINT)


def kill(leader: subprocess.Popen[Any]) -> None:
    """Kill the processes of a group, if any is left. On Windows, kill only its leader."""
    if sys.platform == "win32":
        leader.kill()
    else:
        _send_signal(leader.pid, signal.SIGKILL)


def _send_signal(group: int, number: signal.Signals) -> None:
    # macOS answers EPERM for a group whose processes have all ended, but are not yet waited for.
    with contextlib.suppress(ProcessLookupError, PermissionError):
        os.killpg(group, number)
