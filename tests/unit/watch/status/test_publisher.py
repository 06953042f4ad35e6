"""Tests when the watcher publishes its status."""

import sys
import threading

import pytest

from pic.model.notices import Ending, Ref, SourceAccount
from pic.model.plan import Plan
from pic.watch.runner.run_report import RunReport
from pic.watch.schedule import NEVER
from pic.watch.status.publisher import FIRST_RETRY, Publisher
from tests.unit.watch.test_loop import DIFFERS, IN_SYNC, Stage, do_nothing

SCRIPT = """
import os, sys
print(os.environ["PIC_LAST_ERROR"] or "-")
sys.exit(int(os.environ["CODE"]))
"""


class Press:
    """A publisher whose process prints the error that it was given."""

    def __init__(self):
        self.lines, self.ended, self.environment = [], threading.Semaphore(0), {"CODE": "0"}
        command = [sys.executable, "-I", "-S", "-c", SCRIPT]
        self.publisher = Publisher(command, self.environment, self.log, self.ended.release)

    def log(self, _, line):
        self.lines.append(line)

    def publish(self, now):
        """Wait for the process that is due now, and return when the next is due."""
        assert self.publisher.publish_if_due(now) == NEVER
        # NEVER is also the answer if nothing is due.
        assert self.publisher._child, "no status is being published"  # noqa: SLF001
        assert self.ended.acquire(timeout=60)
        return self.publisher.publish_if_due(now)


@pytest.fixture
def press():
    press = Press()
    yield press
    press.publisher.stop()


def test_only_news_and_resyncs_are_published(press):
    ignored = Plan(sources=(SourceAccount(Ref("Ingress", "apps", "web"), Ending.IGNORED),))
    for plan, is_resync, is_due in (
        (Plan(), False, True),
        (Plan(), False, False),
        (None, False, False),
        (None, True, True),
        (ignored, False, True),
    ):
        press.publisher.record_evaluation(IN_SYNC, plan, is_resync=is_resync)
        assert (press.publish(0) if is_due else press.publisher.publish_if_due(0)) == NEVER

    press.publisher.stop()
    assert len(press.lines) == 3


def test_the_error_of_a_run_is_published_until_all_is_in_sync(press):
    press.publisher.record_run_end("locked")
    press.publish(0)
    press.publisher.record_evaluation(DIFFERS, None, is_resync=True)
    press.publish(0)
    press.publisher.record_evaluation(IN_SYNC, None, is_resync=False)
    press.publish(0)

    assert press.lines == ["locked", "locked", "-"]


def test_a_host_that_is_not_ready_is_looked_at_again_ever_more_rarely(press):
    press.environment["CODE"] = "6"
    press.publisher.record_run_end("")

    first = press.publish(0)
    second = press.publish(first)
    press.environment["CODE"] = "0"

    assert (first, second, press.publish(second)) == (FIRST_RETRY, 3 * FIRST_RETRY, NEVER)


def test_a_status_that_was_stopped_is_still_due(press):
    press.publisher.command = [sys.executable, "-I", "-S", "-c", "import signal; signal.pause()"]
    press.publisher.record_run_end("")
    press.publisher.publish_if_due(0)
    child = press.publisher._child  # noqa: SLF001 - to end it in any case

    try:
        press.publisher.stop()
        assert press.ended.acquire(blocking=False)
    finally:
        child.terminate()
    press.publisher.command = [sys.executable, "-I", "-S", "-c", SCRIPT]

    assert (press.publish(0), press.lines) == (NEVER, ["-"])


def test_the_loop_publishes_between_runs_with_the_error_of_the_last():
    stage, calls = Stage([DIFFERS]), []

    class Recording(Publisher):
        def publish_if_due(self, _):
            calls.append((stage.runs.running, self._error))
            return NEVER

    stage.loop.publisher = Recording((), {}, print, do_nothing)

    stage.play(
        stage.fill,
        do_nothing,
        lambda: stage.end(RunReport(2, raw={"exitCode": 2, "error": "wrong"})),
    )

    assert calls == [(False, "wrong")]
