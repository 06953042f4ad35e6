"""Tests what reaches a child process."""

import os
import subprocess
import sys

from pic.watch.runner.child_process import ChildProcess
from tests.support.waiting import until

# It ends with its input, whether or not a signal has come.
NAMES_ITS_SIGNALS = """
import signal, sys
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT, signal.SIGTERM])
print("ready", flush=True)
sys.stdin.read()
print(*(number.name for number in signal.sigpending()))
"""


def test_an_interrupt_reaches_the_child_behind_its_supervisor_and_lets_it_finish():
    lines = []
    child = ChildProcess(
        [sys.executable, "-I", "-S", "-c", NAMES_ITS_SIGNALS],
        os.environ,
        lambda _, line: lines.append(line),
        lambda: None,
        stdin=subprocess.PIPE,
    )
    try:
        until(lambda: lines, "the child is ready")
        child.interrupt()
    finally:
        code = child.wait()

    assert (code, lines) == (0, ["ready", "SIGINT"])
