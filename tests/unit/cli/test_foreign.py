"""Tests that the verbs refuse a project, and a state, that are not pic's alone."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from pic.backend import state
from pic.backend.obstacles import Obstacles
from tests.support import states
from tests.support.api import Api
from tests.support.command_line import complains
from tests.support.deploying import Capture
from tests.support.doctor_contexts import FakeCheckout
from tests.support.fakes import FakeEngine, project, run_pic, use_engine
from tests.support.wording import says

VERBS = ("init", "preview", "up", "watch", "destroy")
ENTRIES = (states.stack(), states.DEFAULT, states.NAMESPACE)
NAMED = ("kubernetes:core/v1:Namespace", "database")


@pytest.fixture(autouse=True)
def api(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Api]:
    with project(tmp_path, monkeypatch) as server:
        yield server


def files(root: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in root.rglob("*") if path.is_file()}


@pytest.mark.parametrize("verb", VERBS)
@pytest.mark.parametrize(
    ("name", "content", "fact"),
    [
        ("Pulumi.json", '{"name": "pic", "runtime": {"name": "go"}}', "go"),
        ("Pulumi.yaml", "", "name"),
    ],
    ids=["runtime", "nameless"],
)
def test_a_project_of_another_is_refused_and_stays_as_it_is(  # noqa: PLR0913, PLR0917
    tmp_path: Path, capsys: Capture, verb: str, name: str, content: str, fact: str
) -> None:
    (tmp_path / name).write_text(content)
    before = files(tmp_path)

    assert complains(
        run_pic(capsys, verb, "--stack", "live"), 3, name, fact, "pulumi up", "pic init"
    )
    assert files(tmp_path) == before


@pytest.mark.parametrize("verb", [*VERBS[1:], "drift"])
@pytest.mark.parametrize("name", ["Pulumi.yaml", "Pulumi.yml"])
def test_a_project_with_another_name_is_refused_and_stays_as_it_is(
    tmp_path: Path, capsys: Capture, verb: str, name: str
) -> None:
    (tmp_path / "Pulumi.yaml").unlink()
    (tmp_path / name).write_text("name: infra")
    before = files(tmp_path)

    assert complains(
        run_pic(capsys, verb, "--stack", "live"), 3, "infra", f"pic {verb}", "pic init"
    )
    assert files(tmp_path) == before


def test_a_project_file_that_cannot_be_read_is_not_taken_for_pics(
    tmp_path: Path, capsys: Capture
) -> None:
    (tmp_path / "Pulumi.yml").mkdir()

    assert complains(run_pic(capsys, "up"), 2, "Pulumi.yml")


@pytest.mark.parametrize("verb", ["preview", "up", "destroy"])
def test_a_state_with_a_namespace_starts_no_engine(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: Capture, verb: str
) -> None:
    engine = FakeEngine(tmp_path, {}, state.parse(states.export(*ENTRIES)))
    use_engine(monkeypatch, engine)

    assert complains(run_pic(capsys, verb), 3, *NAMED)
    assert {*engine.log} <= {"state"}


class HastyEngine(FakeEngine):
    """An engine whose first look at the state finds nothing."""

    def read_obstacles(self) -> Obstacles:
        return Obstacles()


@pytest.mark.parametrize("verb", ["up", "destroy"])
def test_the_whole_state_is_checked_again_under_the_lock(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: Capture, verb: str
) -> None:
    engine = HastyEngine(tmp_path, {}, state.parse(states.export(*ENTRIES)))
    use_engine(monkeypatch, engine)

    code, _, err = run_pic(capsys, verb)

    assert (code, engine.log[0], engine.log[-1]) == (3, "exclusive", "state")
    assert says(err, *NAMED)


def test_init_writes_nothing_for_a_stack_with_a_namespace(tmp_path: Path, capsys: Capture) -> None:
    checkout = FakeCheckout(tmp_path)
    checkout.make_healthy()
    checkout.write(".pulumi/stacks/pic/prod.json", states.file(*ENTRIES))
    before = files(tmp_path)
    variables = {"PATH": str(checkout.cli.parent), "PULUMI_BACKEND_URL": f"file://{tmp_path}"}

    code, _, err = run_pic(capsys, "init", "--stack", "prod", "--tenants", "one", **variables)

    assert (code, files(tmp_path)) == (3, before)
    assert says(err, *NAMED)
