"""Tests the pipe that wakes the loop."""

import os
import resource
import select
import threading
from contextlib import ExitStack

import pytest

from pic.watch.wakeup import MAX_WAIT_SECONDS, Wakeup
from tests.support.waiting import until

FD_SETSIZE = 1024


@pytest.mark.parametrize(("ask", "stops"), [(Wakeup.wake, False), (Wakeup.request_stop, True)])
def test_another_thread_ends_a_wait(ask, stops):
    with Wakeup() as wakeup:
        loop = threading.Thread(target=wakeup.wait, args=[MAX_WAIT_SECONDS])
        loop.start()
        try:
            ask(wakeup)

            assert wakeup.stop_requested == stops
            until(lambda: not loop.is_alive(), "the wait has ended")
        finally:
            os.write(wakeup._writer, b"\0")  # noqa: SLF001 - ends the thread in any case
            loop.join()


def test_one_wait_takes_all_wakeups_so_that_the_loop_does_not_spin():
    with Wakeup() as wakeup:
        pipe = select.poll()
        pipe.register(wakeup._reader, select.POLLIN)  # noqa: SLF001 - a wait tells nothing
        wakeup.wake()
        wakeup.wake()
        assert pipe.poll(0)

        wakeup.wait(0)

        assert not pipe.poll(0)


def test_a_wakeup_leaves_no_file_open():
    with Wakeup() as wakeup:
        pipe = wakeup._reader, wakeup._writer  # noqa: SLF001 - nothing else names its files
        ends = [f"/dev/fd/{descriptor}" for descriptor in pipe]
        assert all(map(os.path.exists, ends))

    assert not any(map(os.path.exists, ends))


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
