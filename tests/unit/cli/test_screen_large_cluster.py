"""Tests that the report of a large cluster fits a screen, and that nothing is printed twice."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest

from pic.engine.outcome.events import Outcome
from pic.model.notices import Notice, Reason, Ref
from pic.report.plans.text import format_notice_text
from pic.settings.stack_file import StackFile
from tests.support.api import Api, fill_cluster, ingress, live_object
from tests.support.command_line import lines_with
from tests.support.deploying import Capture, UseEngine
from tests.support.fakes import HOST, FakeEngine, Terminal, run_pic
from tests.support.wording import says

COLUMNS, LINES = 80, 24
HOSTS, STANDING = 500, 200
OTHER = "b.example.com"


@pytest.fixture(autouse=True)
def lenient(root):
    """Expose the hosts with an unknown annotation, so that each has one standing notice."""
    StackFile(root, "prod").write_settings({"foreignProtection": "warn"})


def cluster_of(count: int, standing: int) -> list[dict[str, Any]]:
    """Return Ingresses, of which some have an annotation that pic does not know."""
    odd = {"ssso": "true"}
    return [
        ingress(f"web-{at:03}", f"h{at:03}.example.com", **(odd if at < standing else {}))
        for at in range(count)
    ]


def deployed(capsys: Capture) -> list[Mapping[str, Any]]:
    """Return the objects of the present plan as if they were live."""
    _, plan, _ = run_pic(capsys, "plan", "--output", "json")
    return [
        {
            "metadata": {
                "namespace": it["namespace"],
                "name": it["name"],
                "labels": it["labels"],
                "ownerReferences": [
                    {
                        "apiVersion": "networking.k8s.io/v1",
                        "kind": "Ingress",
                        "name": owner["name"],
                        "uid": f"uid-prod-{owner['name']}",
                        "controller": True,
                    }
                    for owner in it["owners"]
                ],
            },
            "spec": it["spec"],
        }
        for it in json.loads(plan)["resources"]
    ]


def rows(text: str) -> int:
    """Return how many rows of a screen a text takes."""
    return sum(max(1, -(-len(line) // COLUMNS)) for line in text.splitlines())


@pytest.mark.slow
@pytest.mark.usefixtures("root")
def test_one_change_among_500_hosts_with_200_standing_notices_fits_a_screen(
    api: Api, capsys: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    ingresses = cluster_of(HOSTS, STANDING)
    fill_cluster(api, ingresses)
    live = deployed(capsys)
    ingresses[7]["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/shop"
    fill_cluster(api, ingresses, *live)
    monkeypatch.setenv("COLUMNS", str(COLUMNS))
    monkeypatch.setattr("sys.stdout", screen := Terminal())

    assert run_pic(capsys, "diff", NO_COLOR="1")[0] == 0

    report = screen.getvalue()
    assert rows(report) <= LINES
    assert says(
        report,
        "h007.example.com",
        "/shop",
        "TooManyHosts",
        500,
        "UnknownAnnotation",
        200,
        201,
        "--verbose",
    )


@pytest.mark.usefixtures("root")
@pytest.mark.parametrize("verb", ["plan", "status"])
def test_the_tables_of_a_verb_fit_the_terminal(
    api: Api, capsys: Capture, monkeypatch: pytest.MonkeyPatch, verb: str
) -> None:
    ingresses = [ingress("a-rather-long-name-of-an-ingress", "a-rather-long-name.example.com")]
    fill_cluster(api, ingresses)
    fill_cluster(api, ingresses, *deployed(capsys))
    _, wide, _ = run_pic(capsys, verb)
    monkeypatch.setenv("COLUMNS", str(COLUMNS))
    monkeypatch.setattr("sys.stdout", screen := Terminal())

    run_pic(capsys, verb, NO_COLOR="1")

    assert max(map(len, wide.splitlines())) > COLUMNS
    assert max(map(len, screen.getvalue().splitlines())) <= COLUMNS


@pytest.mark.usefixtures("root")
def test_verbose_shows_each_notice(api: Api, capsys: Capture) -> None:
    fill_cluster(api, cluster_of(20, 20))

    _, short, _ = run_pic(capsys, "diff")
    _, whole, _ = run_pic(capsys, "diff", "--verbose")

    assert len(lines_with(short, "UnknownAnnotation")) == 1
    assert sum("prod/web-" in it for it in lines_with(whole, "UnknownAnnotation")) == 20


def test_up_groups_notices_as_well(
    root: Path, api: Api, capsys: Capture, engines: UseEngine
) -> None:
    fill_cluster(api, cluster_of(20, 20))
    engines(FakeEngine(root, None, None, Outcome(), Outcome()))

    _, _, short = run_pic(capsys, "up")
    _, _, whole = run_pic(capsys, "up", "--verbose")

    assert says(short, "UnknownAnnotation", 20, "prod/web-002", 17, "ssso", "--verbose")
    assert sum("prod/web-" in it for it in lines_with(whole, "UnknownAnnotation")) == 20


def test_up_says_once_what_is_held_and_what_the_engine_repeats(
    root: Path, api: Api, capsys: Capture, engines: UseEngine
) -> None:
    live = live_object(HOST)
    live["spec"]["httpConfig"]["sso"] = True
    fill_cluster(api, [ingress("web", HOST), ingress("odd", OTHER, x="y", sso="true")], live)
    notices = json.loads(run_pic(capsys, "plan", "--output", "json")[1])["notices"]
    # The program tells the engine each warning as a report shows it, but without the level.
    subjects = {"UnknownAnnotation": ("odd", None), "Held": ("web", HOST)}
    warnings = [
        format_notice_text(
            Notice(
                Reason(reason), Ref("Ingress", "prod", name), it["message"], host, hosts=(OTHER,)
            )
        )
        for it in notices
        for reason, (name, host) in subjects.items()
        if it["reason"] == reason
    ]
    engines(FakeEngine(root, None, None, Outcome(warnings=warnings)))

    code, out, err = run_pic(capsys, "up")

    assert (code, len(warnings)) == (8, 2)
    assert says(out, HOST, "--acknowledge")
    assert says(err, "UnknownAnnotation", "prod/odd")
    assert err.count("UnknownAnnotation") == err.count("  ! ") == 1
