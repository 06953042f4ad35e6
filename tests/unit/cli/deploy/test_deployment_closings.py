"""Tests a `pic up` that would remove every host, while one of them asks for a block."""

import json

import pytest

from pic.engine.outcome.events import Outcome
from pic.settings.stack_file import StackFile
from tests.support.api import fill_cluster, ingress, live_object, mistyped
from tests.support.deployed import A, B, C, make_state, urn, wanted
from tests.support.driving import FAILED_OUTCOME
from tests.support.fakes import FakeEngine, Terminal, run_pic
from tests.support.wording import says


@pytest.fixture
def engine(root, api, engines):
    """A is to be blocked, B is new, and only the state has C."""
    blocked = mistyped(ingress("web", A, block_access="true"))
    fill_cluster(api, [blocked, ingress("new", B)], live_object(A, name="pic-a"))
    engine = FakeEngine(
        root, {}, make_state(wanted(A), wanted(C)), Outcome(steps={"update": [urn(A)]})
    )
    engines(engine)
    return engine


def deployed(engine):
    return [sorted(it[1]) for it in engine.log if it[0] == "up"]


def test_the_block_is_deployed_and_nothing_is_created_or_deleted(engine, root, capsys):
    code, _, err = run_pic(capsys, "up", "--report", "run.json")

    report = json.loads((root / "run.json").read_text())
    assert (code, deployed(engine)) == (3, [[A, C]])
    assert (report["exitCode"], report["changed"], "deployed" in report) == (
        3,
        {"update": 1},
        False,
    )
    assert says(err, f"protection of {A}", "--acknowledge")


def test_a_block_that_fails_is_reported_beside_the_refusal(engine, root, capsys):
    engine.outcomes = [FAILED_OUTCOME]

    code, _, err = run_pic(capsys, "up", "--report", "run.json")

    [failure] = json.loads((root / "run.json").read_text())["failures"]
    assert (code, failure["host"], "protection of" in err) == (3, A, False)
    assert says(err, failure["message"], "--acknowledge")


def test_a_run_that_doubts_its_stack_writes_nothing(engine, root, api, capsys):
    StackFile(root, "prod").write_settings({"stackId": "f" * 16})

    assert (run_pic(capsys, "up")[0], deployed(engine)) == (3, [])
    assert {it.method for it in api.requests} == {"GET"}


@pytest.mark.parametrize(("typed", "expected"), [("y", [[A, C]]), ("n", [])])
def test_a_user_is_asked_about_the_block_alone(engine, capsys, monkeypatch, typed, expected):
    monkeypatch.setattr("sys.stderr", terminal := Terminal())
    monkeypatch.setattr("sys.stdin", Terminal(f"{typed}\n"))

    assert (run_pic(capsys, "up", NO_COLOR="1")[0], deployed(engine)) == (3, expected)
    assert says(terminal.getvalue(), f"~ {A}", "[y/N]", "--acknowledge")
    assert B not in terminal.getvalue()
