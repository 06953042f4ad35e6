"""Tests what pic says while the engine waits."""

import argparse
import io

import pytest

from pic.cli import common
from pic.cli.deploy import deploying
from pic.cli.deploy.progress import Progress
from pic.core import envelope, logs
from pic.engine.outcome.events import Outcome
from pic.model.names import BUCKET_TYPE
from pic.model.resource_types import PUBLIC_TYPE, RECORD_TYPE
from tests.support.deployed import URN, A, B, urn
from tests.support.events import message_event
from tests.support.fakes import Terminal
from tests.support.wording import says


@pytest.fixture
def said(monkeypatch):
    """Return a function that shows one outcome each second, and gives the lines by their second."""

    def said(*outcomes):
        logs.configure(None, logs.INFO, io.StringIO())
        lines, now = {}, 0
        monkeypatch.setattr(
            common, "print_message", lambda _, it: lines.setdefault(now, []).append(it)
        )
        options = argparse.Namespace(quiet=False, log_format=None)
        progress = Progress(options, last=-1, now=lambda: now)
        for now, outcome in enumerate(outcomes):  # noqa: B007 - the clock reads it
            progress.print_update(outcome)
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
    cause = "waiting for a finalizer"
    for message in (envelope.pack(cause, {envelope.WAITS_FOR: "a.example.com"}), "something else"):
        outcome.add_line(message_event("info", message))

    assert said(Outcome(), outcome, outcome) == {1: [cause]}


def shown(stream, form, total, *outcomes):
    """Return what a stream gets for one outcome each second."""
    logs.configure(form, logs.INFO, stream)
    now, options = 0, argparse.Namespace(quiet=False, log_format=form)
    progress = Progress(options, last=-1, total=total, now=lambda: now)
    for now, outcome in enumerate(outcomes):  # noqa: B007 - the clock reads it
        progress.print_update(outcome)
    return stream.getvalue()


def test_a_terminal_gets_one_line_that_names_what_it_waits_for():
    first = Outcome(running={f"{URN}{PUBLIC_TYPE}::{it}": "create" for it in (A, B)})
    second = Outcome(running={f"{URN}{PUBLIC_TYPE}::{B}": "create"}, done=frozenset({A}))

    text = shown(Terminal(), None, 2, first, first, second)

    states = [it for it in text.split("\r") if it.strip()]
    assert ("\n" in text, len(states)) == (False, 2)
    assert says(states, "0 of 2", "1 of 2", "Pangolin", A, B)


def test_a_log_line_replaces_the_progress_line_which_fits_one_row():
    logs.configure(None, logs.INFO, terminal := Terminal())

    logs.show_progress("word " * 30)
    logs.log(logs.WARN, "a problem")

    line, blank, last = terminal.getvalue().split("\r")
    assert (len(line) < 80, blank, last) == (True, " " * len(line), "pic: a problem\n")


@pytest.mark.parametrize("form", [None, logs.LogFormat.TEXT], ids=["pipe", "log"])
@pytest.mark.parametrize("total", [0, 2])
def test_logs_and_pipes_get_each_count_once_and_never_0_of_0(form, total):
    text = shown(io.StringIO(), form, total, *[Outcome()] * 30)

    assert (text.count("changes done"), "\r" in text) == (bool(total), False)


def test_a_terminal_never_gets_0_of_0():
    assert says(shown(Terminal(), None, 0, Outcome()), "Pulumi")


def test_the_caller_decides_what_stays_on_the_screen_and_no_word_does():
    logs.configure(None, logs.INFO, terminal := Terminal())
    options = argparse.Namespace(quiet=False, log_format=None)

    deploying.make_progress_reporter(options)("step 2")
    common.print_message(options, "nothing was pruned")
    logs.end_progress()

    step, blank, problem = terminal.getvalue().split("\r")
    assert (step, blank.strip(), problem) == ("step 2 …", "", "pic: nothing was pruned\n")
