"""Tests `pic diff`, and `pic plan` with a snapshot, on the files of a pull request.

The folder data/pull-request has what is live, the target branch, and the branch.
"""

import io
import json
import shutil
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest
import yaml

from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from pic.snapshot import assemble, snapshot_file
from pic.snapshot.pangolin import SCHEMA_TARGETS
from tests.support.api import (
    CLUSTER,
    REMEMBERING,
    fill_cluster,
    ingress,
    live_object,
    serving,
)
from tests.support.command_line import complains, lines_with, prints
from tests.support.fakes import ENVIRONMENT, Terminal, run_pic
from tests.support.outline import without_assets
from tests.support.wording import says

DATA = Path(__file__).parents[2] / "data" / "pull-request"
# Reports name the files, so the paths must not depend on where the checkout is.
BRANCH, MAIN = "branch", "main"
WHOLE = ("--manifests", BRANCH, "--base", MAIN)
EMPTY = ("--manifests", "deploy", "--base", MAIN)
SETTINGS = Settings(tunnel_namespace="pangolin")
DIGEST = "e488c2524ace"
HELD = "a818ef523e3b1c72"
LIVE = [f"{it}.example.com" for it in ("admin", "blog", "intern", "old", "shop")]
CHANGED = [*LIVE, *(f"{it}.example.com" for it in ("new", "raw", "staff"))]
FORMS = ("text", "markdown", "html", "json")

Capture = pytest.CaptureFixture[str]


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Work in a checkout with one stack and a snapshot file, but without a kubeconfig."""
    monkeypatch.chdir(tmp_path)
    StackFile(tmp_path, "prod").write_settings(
        {"clusterId": "cluster-1", "tunnelNamespace": "pangolin", "foreignProtection": "warn"}
    )
    (tmp_path / "prod.json").write_text(snapshot())
    for folder in (BRANCH, MAIN):
        shutil.copytree(DATA / folder, tmp_path / folder)
    return tmp_path


@cache
def snapshot() -> str:
    documents = yaml.safe_load_all((DATA / "live.yaml").read_text())
    raw = assemble.from_documents(documents, SCHEMA_TARGETS)
    return snapshot_file.render(replace(raw, cluster_id="cluster-1"), SETTINGS)


def plan(capsys: Capture, *words: str) -> tuple[int, str, str]:
    return run_pic(capsys, "plan", *words)


def test_a_plan_as_markdown(capsys: Capture) -> None:
    result = plan(capsys, "--snapshot", "prod.json", "--output", "markdown")

    assert prints(result, 0, *LIVE)


def test_a_plan_is_either_offline_or_from_a_snapshot(capsys: Capture) -> None:
    words = ("--offline", "--manifests", BRANCH, "--snapshot", "prod.json")

    assert complains(plan(capsys, *words), 2, "--offline", "--snapshot")


def test_a_plan_reads_standard_input_once(capsys: Capture) -> None:
    assert complains(plan(capsys, "--manifests", "-", "--snapshot", "-"), 2)


def diff(capsys: Capture, *words: str, **variables: str) -> tuple[int, str, str]:
    return run_pic(capsys, "diff", "--snapshot", "prod.json", *words, **variables)


def markdown_of(capsys: Capture, *words: str) -> str:
    return diff(capsys, *words, "--output", "markdown")[1]


@pytest.mark.parametrize("form", FORMS)
def test_the_whole_report_of_a_pull_request(capsys: Capture, form: str) -> None:
    code, out, err = diff(capsys, *WHOLE, "--output", form)

    assert prints((code, without_assets(out), err), 0, *CHANGED, HELD, "TunnelNotFound", 8080)


@pytest.mark.parametrize("form", FORMS)
def test_acknowledged_changes_are_shown_with_the_others(capsys: Capture, form: str) -> None:
    words = ("--config", f"acknowledge={HELD}", "--output", form)

    code, out, err = diff(capsys, *WHOLE, *words)

    assert prints((code, without_assets(out), err), 0, *CHANGED, "branch/shop.yaml:29")


def test_the_digest_of_one_change_lets_only_that_one_through(capsys: Capture) -> None:
    held = json.loads(diff(capsys, *WHOLE, "--output", "json")[1])["held"]
    words = ("--config", f"acknowledge={held[0]['digest']}", "--output", "json")

    code, text, _ = diff(capsys, *WHOLE, *words)

    report = json.loads(text)
    assert says(report["weakened"][0].pop("why"), "shop/admin", "sso", "branch/shop.yaml:29")
    assert (code, report["held"], report["weakened"]) == (
        0,
        held[1:],
        [{"host": "admin.example.com", "loses": ["login"], "after": "public"}],
    )


def test_a_digest_that_fits_nothing_is_reported(capsys: Capture) -> None:
    words = ("--config", "acknowledge=0123456789abcdef", "--expect-no-changes")

    code, text, _ = diff(capsys, *words)

    assert code == 0
    assert says(lines_with(text, "AcknowledgementUnused"), "  ! ", "0123456789abcdef")


def test_text_is_the_default_format(capsys: Capture) -> None:
    assert diff(capsys, *WHOLE) == diff(capsys, *WHOLE, "--output", "text")


def test_without_changes_the_report_says_so(capsys: Capture) -> None:
    code, text, _ = diff(capsys, "--expect-no-changes")

    assert code == 0
    assert says(text.splitlines()[-1], "No changes", "1 host refused")


def test_removed_files_give_the_same_report_as_a_base(root: Path, capsys: Capture) -> None:
    removed = [
        document
        for document in yaml.safe_load_all((DATA / "main" / "shop.yaml").read_text())
        if document["metadata"]["name"] in ("old", "blog")
    ]
    (root / "removed.yaml").write_text(yaml.safe_dump_all(removed))

    result = diff(
        capsys, "--manifests", BRANCH, "--removed", "removed.yaml", "--output", "markdown"
    )

    assert result == (0, markdown_of(capsys, *WHOLE), "")


def test_without_a_base_deleted_files_are_not_in_the_report(capsys: Capture) -> None:
    code, text, _ = diff(capsys, "--manifests", BRANCH)

    assert code == 0
    assert "old.example.com" not in text


def test_a_refusal_is_exit_code_3_after_the_whole_report(capsys: Capture) -> None:
    other = ("--config", "acknowledge=abcdefabcdef")

    code, out, err = diff(capsys, *EMPTY, *other, "--output", "markdown", "--expect-no-changes")

    assert code == 3
    assert says(out, *LIVE, DIGEST)
    assert says(err, 5, *LIVE)


def test_an_acknowledged_refusal_is_exit_code_0(capsys: Capture) -> None:
    code, text, _ = diff(capsys, *EMPTY, "--config", f"acknowledge={DIGEST}")

    assert code == 0
    assert says(text.splitlines()[-1], "5 to remove")


def test_another_cluster_is_refused_and_still_reported(capsys: Capture) -> None:
    code, text, errors = diff(capsys, "--config", "clusterId=cluster-2", "--output", "json")

    assert code == 3
    assert json.loads(text)["refusal"]["command"] is None
    assert says(errors, "cluster-1", "cluster-2")


def test_a_branch_that_deletes_every_file_is_refused(capsys: Capture) -> None:
    """A typo in a path looks like that, and Kubernetes would delete every host at once."""
    code, text, _ = diff(capsys, *EMPTY)

    assert code == 3
    assert says(text.splitlines()[-1], "5 to remove")


def test_unexpected_changes_are_exit_code_7(capsys: Capture) -> None:
    code, out, err = diff(capsys, *WHOLE, "--expect-no-changes")

    assert (code, out) == (7, diff(capsys, *WHOLE)[1])
    assert says(err, "3 hosts would become public")


def test_a_report_goes_to_a_file_and_the_summary_of_a_job_gets_the_markdown(
    root: Path, capsys: Capture
) -> None:
    summary = root / "summary.md"
    summary.write_text("# Earlier step\n")
    words = ("--output", "json", "--out", "review.json")

    assert diff(capsys, *WHOLE, *words, GITHUB_STEP_SUMMARY="summary.md") == (0, "", "")
    assert (root / "review.json").read_text() == diff(capsys, *WHOLE, "--output", "json")[1]
    assert summary.read_text() == "# Earlier step\n" + markdown_of(capsys, *WHOLE)


def test_a_terminal_is_told_where_the_report_is(
    capsys: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("sys.stderr", terminal := Terminal())

    assert diff(capsys, *WHOLE, "--out", "review.txt")[:2] == (0, "")
    assert "review.txt" in terminal.getvalue()


def test_the_summary_of_a_job_is_written_although_the_guard_refuses(
    root: Path, capsys: Capture
) -> None:
    words = (*EMPTY, "--config", "acknowledge=abcdefabcdef")

    code, _, _ = diff(capsys, *words, GITHUB_STEP_SUMMARY="summary.md")

    assert (code, (root / "summary.md").read_text()) == (3, markdown_of(capsys, *words))


@pytest.mark.parametrize(
    ("words", "facts"),
    [
        (["--out", "no/where"], ["no/where"]),
        (["--base", MAIN], ["--base", "--manifests"]),
        (["--manifests", "-", "--removed", "-"], []),
        (["--manifests", "nowhere"], ["nowhere"]),
    ],
    ids=["out", "base", "standard input", "absent file"],
)
def test_invalid_flags_and_files_are_exit_code_2(
    capsys: Capture, words: list[str], facts: list[str]
) -> None:
    assert complains(diff(capsys, *words), 2, *facts)


def test_a_branch_may_come_from_standard_input(
    capsys: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    data = (DATA / "branch" / "shop.yaml").read_bytes()
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(data)))

    result = diff(capsys, "--manifests", "-", "--base", MAIN, "--output", "markdown")

    assert result == (0, markdown_of(capsys, *WHOLE), "")


def test_an_unreachable_cluster_is_exit_code_5(capsys: Capture) -> None:
    assert run_pic(capsys, "diff")[:2] == (5, "")


def test_without_a_snapshot_the_cluster_is_read(root: Path, capsys: Capture) -> None:
    StackFile(root, "prod").write_settings({"clusterId": CLUSTER, **REMEMBERING})
    with serving() as api:
        fill_cluster(api, [ingress("web", "app.example.com")], live_object("gone.example.com"))
        api.kubeconfig(root / ENVIRONMENT["KUBECONFIG"])

        code, out, _ = run_pic(capsys, "diff")

    assert code == 0
    assert says(out, "app.example.com", "public", "gone.example.com", "prod/web")
