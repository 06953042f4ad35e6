"""Tests that `pic up` and `pic destroy` show the changes and ask, but only at a terminal."""

import io
import json
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from pic.engine.drive import driver
from pic.engine.outcome.events import DeployResult, Outcome
from pic.engine.prepare.final_plan import FinalPlan
from pic.report.layout import blocks
from pic.run.context import RunContext
from tests.support.api import Api, deselected_ingress, fill_cluster, ingress, live_object
from tests.support.deployed import urn
from tests.support.deploying import CREATED, CREATING, OLD, Capture, UseEngine
from tests.support.fakes import HOST, FakeEngine, Terminal, outputs_of, run_pic, unchanged_context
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
    assert says(err.getvalue(), HOST, "PUBLIC", "[y/N]")


def test_a_doubt_stands_once_above_the_question(api, root, capsys, monkeypatch, engines):
    web = ingress("web", HOST)
    web["metadata"]["annotations"]["nginx.ingress.kubernetes.io/ssl-passthrough"] = "true"
    fill_cluster(api, [web])
    engines(FakeEngine(root, None, None, CREATING))
    err = at_terminal(monkeypatch, "y\n")

    run_pic(capsys, "up", NO_COLOR="1")

    assert [part.count("ForeignAnnotation") for part in err.getvalue().split("[y/N]")] == [1, 0]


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

    assert (code, out, engine.log) == (1, "", ["state"])
    assert says(err.getvalue(), HOST, "pic up --yes")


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
    engines(FakeEngine(root, outputs_of(unchanged_context()), None))

    assert run_pic(capsys, "up")[0] == 0
    assert not is_asked()


def test_what_the_guard_refuses_is_refused_without_a_question(
    root: Path, capsys: Capture, engines: UseEngine, api: Api, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill_cluster(api, [deselected_ingress(OLD)], live_object(OLD))
    at_terminal(monkeypatch, "n\n")
    engines(FakeEngine(root, None))

    assert run_pic(capsys, "up")[0] == 3
    assert not is_asked()


def test_held_changes_and_warnings_are_above_the_questions(
    root: Path, capsys: Capture, engines: UseEngine, api: Api, monkeypatch: pytest.MonkeyPatch
) -> None:
    live = live_object(HOST)
    live["spec"]["httpConfig"]["sso"] = True
    fill_cluster(
        api, [ingress("web", HOST), ingress("new", "new.example.com", x="y", sso="true")], live
    )
    err = at_terminal(monkeypatch)
    engines(FakeEngine(root, None))

    assert run_pic(capsys, "up", "--config=foreignProtection=warn", NO_COLOR="1")[0] == 1
    order = [HOST, "--acknowledge", "UnknownAnnotation", "+ new.example.com", "Approve?", "Deploy?"]
    assert says(err.getvalue(), *order)
    assert sorted(order, key=err.getvalue().index) == order


def with_login(*hosts: str) -> list[dict[str, Any]]:
    """Return live objects that have a login, which no Ingress of these tests asks for."""
    objects = [live_object(host) for host in hosts]
    for it in objects:
        it["spec"]["httpConfig"]["sso"] = True
    return objects


@pytest.fixture
def deployed(monkeypatch: pytest.MonkeyPatch, root: Path, engines: UseEngine) -> list[RunContext]:
    """The contexts that `pic up` has passed to the driver."""
    contexts: list[RunContext] = []
    up = driver.deploy

    def spy(engine: FakeEngine, final: FinalPlan, *rest: Any, **flags: Any) -> DeployResult:
        contexts.append(final.context)
        return up(engine, final, *rest, **flags)

    engines(FakeEngine(root, None))
    monkeypatch.setattr(driver, "deploy", spy)
    return contexts


@pytest.mark.slow
@pytest.mark.parametrize(
    "case",
    [
        ("y\nn\ny\n", [], [OLD]),
        ("y\ny\ny\n", [], []),
        ("\n\ny\n", [], [HOST, OLD]),
        ("y\ny\ny\n", ["--yes"], [HOST, OLD]),
        ("y\ny\ny\n", ["-y"], [HOST, OLD]),
    ],
    ids=["one", "both", "enter", "--yes", "-y"],
)
def test_only_a_yes_to_its_own_question_approves_a_held_change(
    capsys: Capture,
    api: Api,
    monkeypatch: pytest.MonkeyPatch,
    deployed: list[RunContext],
    case: tuple[str, list[str], list[str]],
) -> None:
    typed, flags, still_held = case
    fill_cluster(api, [ingress("web", HOST, OLD)], *with_login(HOST, OLD))
    held = json.loads(run_pic(capsys, "diff", "--output", "json")[1])["held"]
    at_terminal(monkeypatch, typed)

    code, _, _ = run_pic(capsys, "up", *flags)

    [context] = deployed
    assert [it.host for it in context.changes.held] == still_held
    approved = [it["digest"] for it in held if it["host"] not in still_held]
    assert (code, context.settings.acknowledge) == (8 * bool(still_held), ",".join(approved))


def test_an_approval_deploys_nothing_without_a_yes_to_the_deployment(
    capsys: Capture, api: Api, monkeypatch: pytest.MonkeyPatch, deployed: list[RunContext]
) -> None:
    fill_cluster(api, [ingress("web", HOST)], *with_login(HOST))
    err = at_terminal(monkeypatch, "y\n\n")

    assert (run_pic(capsys, "up", NO_COLOR="1")[0], deployed) == (1, [])
    assert says(err.getvalue(), "login → public")


class Hesitant(Terminal):
    """A user who says yes to everything, but only after something has happened."""

    def __init__(self, meanwhile: Callable[[], object]) -> None:
        super().__init__()
        self.meanwhile = meanwhile

    def readline(self, *_: Any) -> str:
        self.meanwhile()
        return "y\n"


def test_an_approval_does_not_cover_what_changes_while_the_question_is_open(
    capsys: Capture, api: Api, monkeypatch: pytest.MonkeyPatch, deployed: list[RunContext]
) -> None:
    fill_cluster(api, [ingress("web", HOST)], *with_login(HOST))
    at_terminal(monkeypatch)
    more = partial(fill_cluster, api, [ingress("web", HOST, OLD)], *with_login(HOST, OLD))
    monkeypatch.setattr("sys.stdin", Hesitant(more))

    assert run_pic(capsys, "up")[0] == 8
    assert [it.host for it in deployed[0].changes.held] == [OLD]


def test_pic_plans_and_asks_again_if_another_run_deploys_during_the_question(
    root, capsys, engines, api, monkeypatch
):
    engines(engine := FakeEngine(root, {}))
    err = at_terminal(monkeypatch)

    def deploy():
        assert engine.log.count("exclusive") == engine.log.count("done")
        engine.stored_outputs = {"digest": "of the other run"}
        fill_cluster(api, [ingress("web", HOST, OLD)])

    monkeypatch.setattr("sys.stdin", Hesitant(deploy))

    assert run_pic(capsys, "up")[0] == 0
    first, second, _ = err.getvalue().split("Deploy?")
    assert (OLD in first, OLD in second) == (False, True)
    assert [it for it in engine.log if it[0] == "up"] == [("up", {HOST: "", OLD: ""})]


def test_many_held_changes_are_one_question(
    capsys: Capture, api: Api, monkeypatch: pytest.MonkeyPatch, deployed: list[RunContext]
) -> None:
    hosts = [f"h{at}.example.com" for at in range(blocks.MANY + 1)]
    fill_cluster(api, [ingress("web", *hosts)], *with_login(*hosts))
    err = at_terminal(monkeypatch, "y\ny\n")

    assert run_pic(capsys, "up")[0] == 0
    assert (deployed[0].changes.held, err.getvalue().count("[y/N]")) == ((), 2)


@pytest.mark.parametrize("typed", ["y\n", "\n", ""], ids=["yes", "enter", "end"])
def test_destroy_shows_what_it_deletes_and_asks(
    request: pytest.FixtureRequest, capsys: Capture, monkeypatch: pytest.MonkeyPatch, typed: str
) -> None:
    root, api, engines = map(request.getfixturevalue, ("root", "api", "engines"))
    expected = 0 if typed == "y\n" else 3
    fill_cluster(api, [ingress("web", HOST)], live_object(HOST))
    imported = Outcome(steps={"import": [urn(HOST)], "update": [urn(HOST)]})
    engines(
        engine := FakeEngine(
            root, None, None, imported, Outcome(steps={"delete": [urn(HOST)]}), Outcome()
        )
    )
    err = at_terminal(monkeypatch, typed)

    code, out, _ = run_pic(capsys, "destroy", NO_COLOR="1")

    assert (code, bool(engine.log)) == (expected, not expected)
    assert says(err.getvalue(), f"- {HOST}", "prod", "[y/N]")
    assert out.splitlines()[-1:] == ["Done: 1 deleted."] * (not expected)


def test_destroy_deletes_nothing_that_appears_while_the_question_is_open(
    root: Path, capsys: Capture, engines: UseEngine, api: Api, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill_cluster(api, [], live_object(HOST))
    engines(engine := FakeEngine(root, None))
    at_terminal(monkeypatch)
    more = partial(fill_cluster, api, [], live_object(HOST), live_object(OLD))
    monkeypatch.setattr("sys.stdin", Hesitant(more))

    assert (run_pic(capsys, "destroy")[0], engine.log) == (3, [])


def test_destroy_does_not_ask_in_a_pipeline(
    root: Path, capsys: Capture, engines: UseEngine, api: Api, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill_cluster(api, [], live_object(HOST))
    engines(FakeEngine(root, None))
    at_terminal(monkeypatch, "y\n")

    assert (run_pic(capsys, "destroy", CI="true")[0], is_asked()) == (3, False)
