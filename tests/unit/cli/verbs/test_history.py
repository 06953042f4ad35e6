"""Tests `pic history` on a backend of files, with and without a cluster."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from pic.settings.stack_file import StackFile
from tests.support import histories
from tests.support.api import CLUSTER, REMEMBERING, Api, fill_cluster, live_object, serving
from tests.support.command_line import prints
from tests.support.deployed import A, B, wanted
from tests.support.fakes import ENVIRONMENT, HOST, run_pic
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]


@pytest.fixture
def api(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Api]:
    monkeypatch.chdir(tmp_path)
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER, **REMEMBERING})
    histories.write(tmp_path, 1, wanted(A), counts={"create": 3})
    histories.write(tmp_path, 2, wanted(A), wanted(B), message="pic\n\nActor: alice")
    with serving() as server:
        fill_cluster(server, [], live_object(HOST))
        server.kubeconfig(tmp_path / ENVIRONMENT["KUBECONFIG"])
        yield server


def history(capsys: Capture, root: Path, *words: str) -> tuple[int, str, str]:
    return run_pic(capsys, "history", *words, PULUMI_BACKEND_URL=f"file://{root}")


@pytest.mark.usefixtures("api")
def test_the_history_and_the_register_are_shown_together(tmp_path: Path, capsys: Capture) -> None:
    facts = ("2026-01-01T00:02:00Z", B, "2026-01-01T00:01:00Z", A, HOST)

    assert prints(history(capsys, tmp_path), 0, *facts)


@pytest.mark.usefixtures("api")
@pytest.mark.parametrize(("day", "hosts"), [("2026-01-01", [B, A]), ("2026-01-02", [])])
def test_only_what_happened_since_a_day_is_shown(
    tmp_path: Path, capsys: Capture, day: str, hosts: list[str]
) -> None:
    _, out, _ = history(capsys, tmp_path, "--since", day, "--output", "json")

    assert [line["host"] for line in json.loads(out)["history"]] == hosts


@pytest.mark.usefixtures("api")
def test_one_host_shows_who_exposed_it(tmp_path: Path, capsys: Capture) -> None:
    _, out, _ = history(capsys, tmp_path, f"{B.upper()}.", "--output", "json")

    (line,) = json.loads(out)["history"]
    assert (line["host"], line["deployment"]["actor"]) == (B, "alice")


def test_a_cluster_that_does_not_answer_is_a_remark(
    api: Api, tmp_path: Path, capsys: Capture
) -> None:
    api.set_answers(f"/api/v1/namespaces/{REMEMBERING['registerNamespace']}/configmaps")

    code, out, _ = history(capsys, tmp_path, "--output", "csv", "--last", "1")

    assert (code, [line.split(",")[1] for line in out.splitlines()]) == (0, ["host", A, B])


@pytest.mark.parametrize(
    ("words", "facts"),
    [
        (["a.exampel.com"], ["a.exampel.com", A]),
        (["x\x1b\u202e" + "y" * 1000], ["x\\u001b\\u202eyyy"]),
        (["--last", "0"], ["--last", 0, 1, 1000]),
        (["--last", "many"], ["--last", "many"]),
        (["--since", "yesterday"], ["--since", "yesterday"]),
    ],
    ids=["misspelt", "control characters", "zero", "no number", "no day"],
)
@pytest.mark.usefixtures("api")
def test_a_bad_question_is_answered(
    tmp_path: Path, capsys: Capture, words: list[str], facts: list[object]
) -> None:
    code, out, err = history(capsys, tmp_path, *words)

    assert (code, out) == (2, "")
    assert says(err.splitlines()[-1], *facts, varying={"invalid .* value": "<argparse>"})
