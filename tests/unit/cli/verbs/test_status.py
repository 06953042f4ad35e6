"""Tests `pic status`: what it prints where, and its exit codes."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from pic.cluster.listing import PANGOLIN
from pic.settings.stack_file import StackFile
from tests.support.api import (
    CLUSTER,
    REMEMBERING,
    Answer,
    Api,
    fill_cluster,
    ingress,
    live_object,
    serving,
)
from tests.support.command_line import complains, prints
from tests.support.fakes import ENVIRONMENT, HOST, run_pic
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]
RESOURCES = f"{PANGOLIN}/pangolinresources"


def object_in(phase: str) -> dict[str, Any]:
    """Return a live object with a phase from the operator."""
    return {**live_object("app.example.com"), "status": {"status": phase}}


@pytest.fixture
def api(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Api]:
    monkeypatch.chdir(tmp_path)
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER})
    with serving() as server:
        server.kubeconfig(tmp_path / ENVIRONMENT["KUBECONFIG"])
        yield server


def set_phases(api: Api, *phases: str) -> None:
    """Let each listing contain the object in the next phase."""
    kind = "PangolinResourceList"
    bodies = [{"kind": kind, "metadata": {}, "items": [object_in(phase)]} for phase in phases]
    api.set_answers(RESOURCES, *map(Answer, bodies))


@pytest.mark.parametrize(
    ("phase", "state", "code"), [("Ready", "ready", 0), ("Waiting", "pending", 6)]
)
def test_the_table_shows_the_phase_and_the_exit_code_says_if_all_are_ready(
    api: Api, capsys: Capture, phase: str, state: str, code: int
) -> None:
    set_phases(api, phase)

    assert prints(
        run_pic(capsys, "status"), code, state, "public", "prod/pic-app.example.com", phase
    )


def test_only_the_text_says_that_the_access_was_not_checked(api: Api, capsys: Capture) -> None:
    set_phases(api, "Ready")

    assert "not checked" in run_pic(capsys, "status")[1]
    assert "not checked" not in run_pic(capsys, "status", "--output", "json")[1]


def test_the_json_goes_to_standard_output(api: Api, capsys: Capture) -> None:
    set_phases(api, "Error")

    code, out, _ = run_pic(capsys, "status", "--output", "json")

    assert code == 6
    assert json.loads(out)["counts"] == {"error": 1, "pending": 0, "ready": 0}


def test_a_stack_without_objects_is_ready_at_once(api: Api, capsys: Capture) -> None:
    api.set_objects(RESOURCES)

    assert prints(run_pic(capsys, "status", "--wait", "60"), 0)


@pytest.fixture
def weakening(api: Api, tmp_path: Path) -> None:
    """Let an Ingress ask for a host without the login that the host has."""
    StackFile(tmp_path, "prod").write_settings(REMEMBERING)
    live = {**live_object(HOST), "status": {"status": "Ready"}}
    live["spec"]["httpConfig"]["sso"] = True
    live["spec"]["tunnelRef"] = {"name": "default"}
    live["spec"]["targets"] = [{"ip": "web.prod.svc.cluster.local", "port": 80, "method": "http"}]
    fill_cluster(api, [ingress("web", HOST)], live)


@pytest.mark.usefixtures("weakening")
def test_what_is_held_is_shown_with_the_command_that_lets_it_through(capsys: Capture) -> None:
    command = "pic up --stack prod --acknowledge"

    assert prints(run_pic(capsys, "status"), 0, 1, HOST, "prod/web", "sso", "PUBLIC", command)


def test_a_host_without_its_service_is_kept_in_text_and_held_in_json(
    api: Api, capsys: Capture, tmp_path: Path
) -> None:
    StackFile(tmp_path, "prod").write_settings(REMEMBERING)
    fill_cluster(api, [ingress("web", HOST)], {**live_object(HOST), "status": {"status": "Ready"}})
    api.set_objects("/api/v1/services")

    out = run_pic(capsys, "status")[1]
    document = json.loads(run_pic(capsys, "status", "--output", "json")[1])

    assert says(out, HOST)
    assert says(run_pic(capsys, "explain", HOST)[1].splitlines()[0], HOST, "public")
    assert [it["state"] for it in document["asked"]] == ["held"]
    assert (document["sources"]["counts"]["held"], document["held"]) == (1, [])


@pytest.mark.usefixtures("weakening")
def test_the_json_has_what_is_held(capsys: Capture) -> None:
    code, out, _ = run_pic(capsys, "status", "--output", "json")

    (held,) = json.loads(out)["held"]
    assert code == 0
    assert re.fullmatch("[0-9a-f]{16}", held.pop("digest"))
    assert says(held.pop("reason"), "prod/web", "sso")
    assert held == {
        "host": HOST,
        "verdict": "weakened",
        "namespace": "prod",
        "stays": "login",
        "insteadOf": "public",
    }


@pytest.mark.usefixtures("weakening")
@pytest.mark.parametrize(
    ("flags", "live", "held"),
    [
        (["--namespace", "prod"], 1, 1),
        (["--namespace", "prod", "--access", "login"], 1, 0),
        (["--access", "public"], 0, 0),
        (["--namespace", "team"], 0, 0),
    ],
)
def test_a_user_can_ask_for_a_part(capsys: Capture, flags: list[str], live: int, held: int) -> None:
    code, text, _ = run_pic(capsys, "status", *flags)
    _, document, _ = run_pic(capsys, "status", *flags, "--output", "json")

    assert (code, json.loads(document)["counts"]["ready"]) == (0, live)
    assert text.count("--acknowledge") == held == len(json.loads(document)["held"])
    assert says(text)


@pytest.mark.parametrize("flags", [[], ["--quiet"]], ids=["plain", "quiet"])
def test_a_wait_prints_what_changes(api: Api, capsys: Capture, flags: list[str]) -> None:
    set_phases(api, "Waiting", "Ready")

    code, _, err = run_pic(capsys, "status", "--wait", "0.01", *flags)

    assert code == 0
    assert err == "" if flags else says(err, 1, 0)


def test_objects_that_are_not_ready_in_time_are_exit_code_6(api: Api, capsys: Capture) -> None:
    set_phases(api, "Error")

    code, out, _ = run_pic(capsys, "status", "--wait", "0.01", "--quiet")

    assert code == 6
    assert says(out.splitlines()[-2:], 0, 1, "app.example.com")


def test_the_stack_of_another_cluster_is_refused(api: Api, tmp_path: Path, capsys: Capture) -> None:
    StackFile(tmp_path, "prod").write_settings({"clusterId": "elsewhere"})
    set_phases(api, "Ready")

    assert complains(
        run_pic(capsys, "status"), 3, CLUSTER, "elsewhere", f"http://127.0.0.1:{api.port}"
    )


@pytest.mark.parametrize("value", ["-1", "inf", "nan", "soon"])
def test_a_wait_is_a_number_of_seconds(capsys: Capture, value: str) -> None:
    code, _, err = run_pic(capsys, "status", f"--wait={value}")

    assert code == 2
    assert "--wait" in err


def test_hosts_that_are_asked_for_and_none_exposed_are_exit_code_6(
    api: Api, capsys: Capture
) -> None:
    fill_cluster(api, [ingress("web", HOST)])

    code, printed, errors = run_pic(capsys, "status")

    assert (code, HOST in printed) == (6, True), errors
