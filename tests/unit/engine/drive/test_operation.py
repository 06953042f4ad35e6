"""Tests the progress of an operation whose engine prints nothing."""

import threading
from pathlib import Path
from types import SimpleNamespace

from pic.engine.drive import operation
from pic.engine.drive.engine import Engine
from tests.support.deployed import A, urn
from tests.support.fake_cli import FakeCli, empty_program, one_step
from tests.support.waiting import until


class HurriedEvent(threading.Event):
    """An event for which a second lasts a millisecond."""

    def wait(self, timeout):
        return super().wait(timeout / 1000)


def test_a_step_that_waits_in_silence_is_reported_again_and_again(monkeypatch):
    hurried = SimpleNamespace(**{**vars(threading), "Event": HurriedEvent})
    monkeypatch.setattr(operation, "threading", hurried)
    reports = []

    class WaitingCli(FakeCli):
        def run(self, args, cwd, additional_env, on_output=None, on_error=None):
            def print_and_wait(line):
                on_output(line)
                until(lambda: len(reports) >= 3, "two more reports after the first line")

            return super().run(args, cwd, additional_env, print_and_wait, on_error)

    cli = WaitingCli(one_step("create", urn(A)))
    engine = Engine(Path("/project"), "prod", {}, lambda now: reports.append({**now.running}), cli)

    engine.up(empty_program)

    assert reports[:3] == [{urn(A): "create"}] * 3
