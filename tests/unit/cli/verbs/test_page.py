"""Tests `pic page` on a cluster with a history, on a snapshot and on files."""

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from pic.cli import main
from pic.core.version import installed_version
from pic.settings.stack_file import StackFile
from tests.support import histories
from tests.support.api import (
    CLUSTER,
    REMEMBERING,
    Api,
    fill_cluster,
    ingress,
    live_object,
    serving,
)
from tests.support.command_line import OS_ERRORS, TIME_AND_BUILD
from tests.support.deployed import wanted
from tests.support.fakes import ENVIRONMENT, HOST, Terminal, run_pic
from tests.support.outline import Outline
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]
OFFLINE = ("--offline", "--manifests", "web.yaml")
NEAR = "near.example.com"


@pytest.fixture(autouse=True)
def files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    misspelt = ingress("near", NEAR)
    misspelt["spec"]["ingressClassName"] = "pangolim"
    web = ingress("web", HOST, "*.example.com", sso="true")
    (tmp_path / "web.yaml").write_text(yaml.safe_dump_all([web, misspelt]))


@pytest.fixture
def api(tmp_path: Path) -> Iterator[Api]:
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER, **REMEMBERING})
    histories.write(tmp_path, 1, wanted(HOST), counts={"create": 3}, message="pic\n\nActor: alice")
    with serving() as server:
        fill_cluster(
            server, [ingress("web", HOST)], {**live_object(HOST), "status": {"status": "Error"}}
        )
        server.kubeconfig(tmp_path / ENVIRONMENT["KUBECONFIG"])
        yield server


def page(capsys: Capture, root: Path, *words: str) -> tuple[Outline, list[str]]:
    """Return the page, and its texts."""
    code, out, err = run_pic(capsys, "page", *words, PULUMI_BACKEND_URL=f"file://{root}")
    assert (code, err) == (0, "")
    shown = Outline(out)
    return shown, [text for text in shown.text if text.strip()]


def story_with(shown: Outline, *facts: str) -> list[str]:
    """Return the rows that have these facts, in the explanations of all hosts."""
    rows = (": ".join(row) for story in shown.stories for row in story)
    return [row for row in rows if all(it in row for it in facts)]


def test_the_files_of_a_branch_show_what_they_would_expose(capsys: Capture, tmp_path: Path) -> None:
    shown, text = page(capsys, tmp_path, *OFFLINE)

    assert says(text, 2, 0, 1, varying=TIME_AND_BUILD)
    assert {HOST, "*.example.com", "planned", "login"} <= set(text)
    assert NEAR not in text
    assert f"pic {installed_version()}" in text
    assert says(story_with(shown, "web.yaml:1", HOST), "prod/web")


def test_ignored_hosts_are_shown_if_asked_for(capsys: Capture, tmp_path: Path) -> None:
    shown, text = page(capsys, tmp_path, *OFFLINE, "--all")

    assert {NEAR, "ignored"} <= set(text)
    (story,) = (it for it in shown.stories if "pangolim" in it[0][1])
    assert says(map(": ".join, story[:2]), "pangolim", "spec.ingressClassName")


@pytest.mark.usefixtures("api")
def test_a_cluster_shows_what_the_operator_says_and_what_changed(
    capsys: Capture, tmp_path: Path
) -> None:
    shown, text = page(capsys, tmp_path)

    assert {HOST, "error"} <= set(text)
    assert says(text, "prod", "alice", CLUSTER, varying=TIME_AND_BUILD)
    assert says(story_with(shown, "no reason"), "broken")


@pytest.mark.usefixtures("api")
def test_a_snapshot_shows_what_the_register_remembers(capsys: Capture, tmp_path: Path) -> None:
    run_pic(capsys, "snapshot", "--out", "prod.json")

    _, text = page(capsys, tmp_path, "--snapshot", "prod.json")

    assert says(text, HOST, varying=TIME_AND_BUILD)
    assert not any("alice" in it for it in text)


def test_the_page_can_go_to_a_file(capsys: Capture, tmp_path: Path) -> None:
    code, out, err = run_pic(capsys, "page", *OFFLINE, "--out", "page.html")

    assert (code, out, err) == (0, "", "")
    assert (tmp_path / "page.html").read_text().startswith("<!doctype html>\n")


def test_a_terminal_does_not_get_the_page(capsys: Capture, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "stdout", Terminal())

    code = main.main(["page", *OFFLINE], ENVIRONMENT)

    assert code == 2
    assert says(capsys.readouterr().err, "--out page.html")


def test_a_file_that_cannot_be_written_is_an_error(capsys: Capture) -> None:
    code, _, err = run_pic(capsys, "page", *OFFLINE, "--out", "none/page.html")

    assert code == 2
    assert says(err, "none/page.html", varying=OS_ERRORS)


def test_hostile_manifests_stay_text_on_the_whole_way(capsys: Capture, tmp_path: Path) -> None:
    hostile = "</script><script>alert(1)</script>\u202e\x1b[31m"
    bad = ingress("web", f"{hostile}.example.com", "y" * 1000)
    bad["metadata"]["annotations"] = {"pangolin.ingress.k8s.io/tunnel-name": hostile}
    (tmp_path / "web.yaml").write_text(yaml.safe_dump(bad))

    shown, text = page(capsys, tmp_path, *OFFLINE)

    assert shown.names.count("script") == 2
    assert all(line.isprintable() for part in text for line in part.split("\n"))
    assert any("\\u202e\\u001b[31m" in part for part in text)
    assert max(map(len, text)) < 2000
