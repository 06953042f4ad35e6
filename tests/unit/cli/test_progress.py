"""Tests what pic says while the engine waits."""

import argparse

import pytest

from pic.cli import common
from pic.cli.progress import Progress
from pic.engine.outcome import WAITING, Outcome
from pic.model.names import BUCKET_TYPE
from pic.model.plan import PUBLIC_TYPE, RECORD_TYPE
from tests.support.deployed import URN, A, B, urn
from tests.support.events import message_event
from tests.support.wording import says


@pytest.fixture
def said(monkeypatch):
    """Return a function that shows one outcome each second, and gives the lines by their second."""

    def said(*outcomes):
        lines, now = {}, 0
        monkeypatch.setattr(common, "say", lambda _, it: lines.setdefault(now, []).append(it))
        options = argparse.Namespace(quiet=False, log_format=None)
        progress = Progress(options, last=-1, now=lambda: now)
        for now, outcome in enumerate(outcomes):  # noqa: B007 - the clock reads it
            progress.step(outcome)
        return lines

    return said


def test_steps_that_stand_still_are_named_once_within_ten_seconds(said):
    running = {
        urn(A): "create-replacement",
        f"{URN}{PUBLIC_TYPE}::{B}": "delete",
        f"{URN}{RECORD_TYPE}::{A}/A": "refresh",
        f"{URN}{BUCKET_TYPE}::register-1": "update",
        f"{URN}pulumi:pulumi:Stack::pic-prod": "create",
    }

    [(second, lines)] = said(*[Outcome(running=running)] * 30).items()

    assert second < 10
    assert len(lines) == 4
    assert says(lines, "Pangolin", B, "Pi-hole", f"{A}/A")


def test_a_run_that_gets_on_names_no_wait(said):
    outcomes = (Outcome(running={urn(f"h{it}.example.com"): "create"}) for it in range(30))

    assert said(*outcomes) == {}


def test_the_cause_that_the_program_names_is_shown_at_once(said):
    outcome = Outcome()
    cause = f"{WAITING}a finalizer"
    for message in (cause, "something else"):
        outcome.add_line(message_event("info", message))

    assert said(Outcome(), outcome, outcome) == {1: [cause]}
