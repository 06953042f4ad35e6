"""Tests the pipe that wakes the loop."""

import os
import resource
from contextlib import ExitStack

import pytest

from pic.watch.wakeup import Wakeup

FD_SETSIZE = 1024


def test_a_process_with_many_open_files_is_woken_too():
    if resource.getrlimit(resource.RLIMIT_NOFILE)[0] < 2 * FD_SETSIZE:
        pytest.skip("this process may not open that many files")
    with ExitStack() as stack:
        last = 0
        while last < FD_SETSIZE:
            last = os.open(os.devnull, os.O_RDONLY)
            stack.callback(os.close, last)
        wakeup = stack.enter_context(Wakeup())

        wakeup.request_stop()
        wakeup.wait(60)

    assert wakeup.stop_requested
