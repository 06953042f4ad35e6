"""Tests what `pic up` prints, reports and returns if changes wait for an acknowledgement."""

import json
from pathlib import Path
from typing import Any

import pytest

from pic.engine.outcome.events import Outcome
from pic.planning.changes import Changes
from tests.support.api import Api, fill_cluster, ingress, live_object
from tests.support.command_line import digest_in, prints
from tests.support.deployed import urn
from tests.support.deploying import NAME, Capture, UseEngine
from tests.support.events import failure_event, message_event
from tests.support.fakes import HOST, FakeEngine, Terminal, run_pic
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
    engines(FakeEngine(root, None, None, Outcome(steps={"create": [urn(OTHER)]})))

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
    creating = Outcome(steps={"create": [urn(OTHER)]})
    engines(FakeEngine(root, None, None, creating, Outcome(steps={"update": [urn(HOST)]})))
    digest = digest_in(run_pic(capsys, "up")[1])

    code, out, err = run_pic(capsys, "up", "--acknowledge", f"0123456789abcdef,{digest}")

    assert code == 0
    assert says(out, HOST, "public", "prod/web", "sso", 1)
    assert says(err, "AcknowledgementUnused", "0123456789abcdef")


def test_a_second_flag_adds_its_digest(root: Path, capsys: Capture, engines: UseEngine) -> None:
    creating = Outcome(steps={"create": [urn(OTHER)]})
    engines(FakeEngine(root, None, None, creating, Outcome(steps={"update": [urn(HOST)]})))
    digest = digest_in(run_pic(capsys, "up")[1])

    assert run_pic(capsys, "up", "--acknowledge", digest, "--acknowledge", "0" * 16)[0] == 0


def test_a_run_that_fails_shows_what_is_held_too(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    outcome = Outcome(steps={"create": [urn(OTHER)]})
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


@pytest.fixture
def registered(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the register count as written, which the fake engine does not do."""
    monkeypatch.setattr(Changes, "needs_run", property(bool))


def deploy_and_rest(root: Path, capsys: Capture, engines: UseEngine, *flags: str) -> str:
    """Run `pic up`, leave the next run nothing to deploy, and return the last line."""
    engines(FakeEngine(root, None, None, Outcome()))
    _, out, _ = run_pic(capsys, "up", "--report", "report.json", *flags)
    engines(FakeEngine(root, read_report(root / "report.json")["deployed"]))
    return out.splitlines()[-1]


@pytest.mark.usefixtures("registered")
@pytest.mark.parametrize(("annotations", "code"), [({}, 8), ({"sso": "true"}, 0)])
def test_a_run_with_nothing_to_deploy_names_a_wrong_digest(
    request: pytest.FixtureRequest, capsys: Capture, annotations: dict[str, str], code: int
) -> None:
    root, api, engines = map(request.getfixturevalue, ("root", "api", "engines"))
    fill_cluster(api, [ingress("web", HOST, **annotations)], deployed())
    deploy_and_rest(root, capsys, engines)

    actual, out, err = run_pic(capsys, "up", "--acknowledge", "0123456789abcdef")

    last = out.splitlines()[-1]
    assert actual == code
    assert says(err, "AcknowledgementUnused", "0123456789abcdef")
    assert "1 warning" in last
    assert last.startswith("Nothing else to do: 1 change held" if code else "Nothing to do")


@pytest.mark.usefixtures("registered")
@pytest.mark.parametrize(("events", "is_shown"), [("true", False), ("false", True)])
def test_a_log_is_spared_only_the_warnings_that_a_deployment_has_recorded(
    request: pytest.FixtureRequest, capsys: Capture, events: str, *, is_shown: bool
) -> None:
    root, api, engines = map(request.getfixturevalue, ("root", "api", "engines"))
    fill_cluster(api, [ingress("web", HOST, sso="true", x="y")], deployed())
    flags = ("--config", f"events={events}")
    done = deploy_and_rest(root, capsys, engines, *flags)

    code, out, err = run_pic(capsys, "up", *flags)

    assert (code, "UnknownAnnotation" in err) == (0, is_shown)
    assert done.endswith("1 warning.")
    assert out.startswith("Nothing to do")
    assert "1 warning" in out


@pytest.mark.usefixtures("registered")
def test_a_terminal_gets_every_warning_of_a_run_with_nothing_to_deploy(
    root: Path, capsys: Capture, engines: UseEngine, api: Api, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill_cluster(api, [ingress("web", HOST, sso="true", x="y")], deployed())
    deploy_and_rest(root, capsys, engines)
    monkeypatch.setattr("sys.stderr", terminal := Terminal())

    assert run_pic(capsys, "up")[1].startswith("Nothing to do")
    assert "UnknownAnnotation" in terminal.getvalue()


def test_an_adopted_host_counts_once_in_the_text_and_twice_in_the_report(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [ingress("web", HOST, sso="true", **{"block-access": "true"})], deployed())
    engines(
        FakeEngine(root, None, None, Outcome(steps={"import": [urn(HOST)], "update": [urn(HOST)]}))
    )

    _, out, _ = run_pic(capsys, "up", "--report", "report.json")

    assert out.splitlines()[-1] == "Done: 1 adopted, 1 warning."
    assert read_report(root / "report.json")["changed"] == {"import": 1, "update": 1}


@pytest.mark.parametrize("hosts", [[], [OTHER]], ids=["nothing to deploy", "a new host"])
def test_the_last_line_counts_refused_hosts(
    root: Path, api: Api, capsys: Capture, engines: UseEngine, hosts: list[str]
) -> None:
    refused = ingress("shop", "shop.example.com")
    refused["metadata"]["annotations"] = {"sso-roles": "Ops"}
    sources = [ingress("web", HOST), refused, *(ingress("other", it) for it in hosts)]
    fill_cluster(api, sources, deployed())
    engines(FakeEngine(root, None, None, Outcome(steps={"create": [urn(it) for it in hosts]})))

    out = run_pic(capsys, "up")[1]

    assert says(out.splitlines()[-1], "1 host refused")
