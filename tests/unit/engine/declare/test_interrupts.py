"""Tests what SIGINT does to a Pulumi program."""

import subprocess
import sys

import pytest

from pic.core.errors import INTERRUPTED

PROGRAM = """
import signal
from pic.backend import processes
from pic.engine.declare import interrupts

processes.read_cli_arguments = lambda: {arguments}
signal.signal(signal.SIGINT, {handler})
interrupts.exit_on_interrupt()
try:
    signal.raise_signal(signal.SIGINT)
except KeyboardInterrupt:
    print("raised")
"""


@pytest.mark.parametrize(
    ("arguments", "handler", "code", "printed"),
    [
        (["up"], "signal.default_int_handler", INTERRUPTED, ""),
        (["up"], "lambda *_: print('handled')", 0, "handled\n"),
        (None, "signal.default_int_handler", 0, "raised\n"),
    ],
    ids=["under Pulumi", "own handler", "without Pulumi"],
)
def test_an_interrupt_ends_only_a_program_under_pulumi_that_has_no_handler(
    arguments, handler, code, printed
):
    command = [sys.executable, "-c", PROGRAM.format(arguments=arguments, handler=handler)]

    ended = subprocess.run(command, capture_output=True, text=True, check=False)

    assert (ended.returncode, ended.stdout, ended.stderr) == (code, printed, "")
