"""Tests that `pic up` shows the changes and asks at a terminal, and nowhere else."""

import io
import sys
from pathlib import Path

import pytest

from tests.support.api import Api, fill_cluster, ingress, live_object
from tests.support.deploying import CREATED, CREATING, NAME, OLD, Capture, UseEngine
from tests.support.fakes import HOST, FakeEngine, Terminal, outputs_of, run_pic, unchanged_situation
from tests.support.wording import says

pytestmark = pytest.mark.usefixtures("api")


def at_terminal(monkeypatch: pytest.MonkeyPatch, typed: str = "") -> Terminal:
    """Let a user be at the terminal, and return what it shows."""
    # A fixture could not do that: pytest replaces both streams between setup and test.
    monkeypatch.setattr("sys.stderr", terminal := Terminal())
    monkeypatch.setattr("sys.stdin", Terminal(typed))
    return terminal


def is_asked() -> bool:
    """Say whether pic has read what the user typed."""
    return sys.stdin.tell() > 0


@pytest.mark.parametrize("answer", ["y\n", "YES \n"], ids=str.strip)
def test_a_yes_deploys_what_was_shown(
    root: Path,
    capsys: Capture,
    monkeypatch: pytest.MonkeyPatch,
    engines: UseEngine,
    answer: str,
) -> None:
    engines(FakeEngine(root, None, None, CREATING))
    err = at_terminal(monkeypatch, answer)

    code, out, _ = run_pic(capsys, "up", NO_COLOR="1")

    assert (code, is_asked()) == (0, True)
    assert says(out, *CREATED)
    assert says(err.getvalue(), HOST, NAME)


@pytest.mark.parametrize("answer", ["", "\n", "n\n", "yess\n"], ids=["end", "enter", "n", "yess"])
def test_everything_else_changes_nothing(
    root: Path,
    capsys: Capture,
    monkeypatch: pytest.MonkeyPatch,
    engines: UseEngine,
    answer: str,
) -> None:
    engines(engine := FakeEngine(root, None, None, CREATING))
    err = at_terminal(monkeypatch, answer)

    code, out, _ = run_pic(capsys, "up", NO_COLOR="1")

    assert (code, out, engine.log) == (1, "", [])
    assert says(err.getvalue(), HOST, NAME, "pic up --yes")


@pytest.mark.parametrize(
    "words",
    [["--yes"], ["CI=true"], ["--report", "report.json"], ["--log-format", "json"]],
)
def test_pic_does_not_ask_a_user_who_said_yes_before_or_a_pipeline(
    root: Path,
    capsys: Capture,
    engines: UseEngine,
    monkeypatch: pytest.MonkeyPatch,
    words: list[str],
) -> None:
    at_terminal(monkeypatch, "n\n")
    engines(FakeEngine(root, None, None, CREATING))

    flags = [word for word in words if "=" not in word]
    variables = dict(word.split("=") for word in words if "=" in word)
    code, out, _ = run_pic(capsys, "up", *flags, **variables)

    assert (code, is_asked()) == (0, False)
    assert says(out, *CREATED)


@pytest.mark.parametrize("stream", ["stdin", "stderr"])
def test_pic_does_not_ask_where_one_stream_is_no_terminal(
    root: Path,
    capsys: Capture,
    monkeypatch: pytest.MonkeyPatch,
    engines: UseEngine,
    stream: str,
) -> None:
    at_terminal(monkeypatch, "n\n")
    engines(FakeEngine(root, None, None, CREATING))
    monkeypatch.setattr(f"sys.{stream}", io.StringIO("n\n"))

    code, out, _ = run_pic(capsys, "up")

    assert (code, is_asked()) == (0, False)
    assert says(out, *CREATED)


def test_without_a_change_there_is_no_question(
    root: Path, capsys: Capture, engines: UseEngine, api: Api, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill_cluster(api, [])
    at_terminal(monkeypatch, "n\n")
    engines(FakeEngine(root, outputs_of(unchanged_situation()), None))

    assert run_pic(capsys, "up")[0] == 0
    assert not is_asked()


def test_what_the_guard_refuses_is_refused_without_a_question(
    root: Path, capsys: Capture, engines: UseEngine, api: Api, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill_cluster(api, [], live_object(OLD))
    at_terminal(monkeypatch, "n\n")
    engines(FakeEngine(root, None))

    assert run_pic(capsys, "up")[0] == 3
    assert not is_asked()


def test_the_question_says_that_changes_are_held(
    root: Path, capsys: Capture, engines: UseEngine, api: Api, monkeypatch: pytest.MonkeyPatch
) -> None:
    live = live_object(HOST)
    live["spec"]["httpConfig"]["sso"] = True
    fill_cluster(api, [ingress("web", HOST), ingress("new", "new.example.com")], live)
    err = at_terminal(monkeypatch)
    engines(FakeEngine(root, None))

    assert run_pic(capsys, "up", NO_COLOR="1")[0] == 1
    assert says(err.getvalue(), "new.example.com", 1, "pic diff")
