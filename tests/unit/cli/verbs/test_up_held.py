"""Tests what `pic up` prints, reports and returns if changes wait for an acknowledgement."""

import json
from pathlib import Path
from typing import Any

import pytest

from pic.engine.outcome import Outcome
from tests.support.api import Api, fill_cluster, ingress, live_object
from tests.support.command_line import digest_in, prints
from tests.support.deployed import urn
from tests.support.deploying import NAME, Capture, UseEngine
from tests.support.events import failure_event, message_event
from tests.support.fakes import HOST, FakeEngine, run_pic
from tests.support.wording import says

pytestmark = pytest.mark.usefixtures("api")

OTHER = "other.example.com"
HELD = ("Held", HOST, "prod/web", "sso", "pic up --acknowledge")


@pytest.fixture(autouse=True)
def cluster(api: Api) -> None:
    """Let HOST lose its login, and ask for another host."""
    fill_cluster(api, [ingress("web", HOST), ingress("other", OTHER)], deployed())


def deployed() -> dict[str, Any]:
    """Return the object of HOST as pic has made it, with a login."""
    live = live_object(HOST, name=NAME)
    owner = {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "controller": True}
    live["metadata"]["ownerReferences"] = [{**owner, "name": "web", "uid": "uid-prod-web"}]
    live["spec"]["httpConfig"].update({"sso": True, "blockAccess": False})
    target = {"ip": "web.prod.svc.cluster.local", "port": 80, "method": "http"}
    fields = {"enabled": True, "protocol": "http", "tunnelRef": {"name": "default"}}
    live["spec"].update({**fields, "targets": [target]})
    return live


def read_report(path: Path) -> dict[str, Any]:
    report: dict[str, Any] = json.loads(path.read_text())
    return report


@pytest.mark.parametrize(("flags", "code"), [([], 8), (["--allow-held"], 0)])
def test_everything_else_is_deployed_and_exit_code_8_says_that_something_waits(
    root: Path, capsys: Capture, engines: UseEngine, flags: list[str], code: int
) -> None:
    engines(FakeEngine(root, None, None, Outcome({"create": [urn(OTHER)]})))

    answer = run_pic(capsys, "up", "--report", "report.json", *flags)

    digest = digest_in(answer[1])
    assert prints(answer, code, OTHER, "Ingress prod/other", *HELD)
    report = read_report(root / "report.json")
    del report["deployed"]
    assert says(report["held"][0].pop("reason"), "prod/web", "sso")
    assert report == {
        "version": 1,
        "exitCode": code,
        "changed": {"create": 1},
        "failures": [],
        "error": None,
        "held": [
            {
                "host": HOST,
                "verdict": "weakened",
                "namespace": "prod",
                "stays": "login",
                "insteadOf": "public",
                "digest": digest,
            }
        ],
    }


def test_a_digest_lets_the_change_through(root: Path, capsys: Capture, engines: UseEngine) -> None:
    creating = Outcome({"create": [urn(OTHER)]})
    engines(FakeEngine(root, None, None, creating, Outcome({"update": [urn(HOST)]})))
    digest = digest_in(run_pic(capsys, "up")[1])

    code, out, err = run_pic(capsys, "up", "--acknowledge", f"0123456789abcdef,{digest}")

    assert code == 0
    assert says(out, HOST, "public", "prod/web", "sso", 1)
    assert says(err, "AcknowledgementUnused", "0123456789abcdef")


def test_a_run_that_fails_shows_what_is_held_too(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    outcome = Outcome({"create": [urn(OTHER)]})
    outcome.add_line(failure_event(OTHER))
    outcome.add_line(message_event("error", "HTTP 429", urn(OTHER)))
    engines(FakeEngine(root, None, None, outcome))

    code, out, err = run_pic(capsys, "up", "--report", "report.json")

    assert code == 6
    assert says(out, *HELD)
    assert says(err, 1, OTHER, "HTTP 429")
    report = read_report(root / "report.json")
    assert (report["exitCode"], [held["host"] for held in report["held"]]) == (6, [HOST])


def test_a_run_with_nothing_else_to_do_shows_what_is_held(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [ingress("web", HOST)], deployed())
    engines(FakeEngine(root, None, None, Outcome()))
    run_pic(capsys, "up", "--report", "report.json")
    engines(FakeEngine(root, read_report(root / "report.json")["deployed"]))

    assert prints(run_pic(capsys, "up"), 8, *HELD)


def test_the_command_for_what_is_held_keeps_the_stack(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    engines(FakeEngine(root, None, None, Outcome()))

    _, out, _ = run_pic(capsys, "up", "--stack", "prod")

    assert "pic up --stack prod --acknowledge " in out
