"""Tests the verbs that start an engine: what they print where, their reports and exit codes."""

import argparse
import json
import signal
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from pic.cli import main
from pic.cli.deploy.conclusion import STILL_SERVED, Output, report_result
from pic.cli.deploy.progress import Progress
from pic.core import logs
from pic.core.errors import EngineError
from pic.engine.outcome.events import DeployResult, Outcome
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, Api, deselected_ingress, fill_cluster, ingress, live_object
from tests.support.command_line import OS_ERRORS, complains, digest_in, lines_with, prints
from tests.support.deployed import urn
from tests.support.deploying import CREATED, CREATING, NAME, OLD, Capture, UseEngine
from tests.support.events import failure_event, message_event
from tests.support.fakes import (
    ENVIRONMENT,
    HOST,
    FakeEngine,
    Terminal,
    outputs_of,
    run_pic,
    unchanged_context,
)
from tests.support.wording import says

pytestmark = pytest.mark.usefixtures("api")


def read_report(path: Path) -> dict[str, Any]:
    report: dict[str, Any] = json.loads(path.read_text())
    return report


def test_up_prints_the_changes_and_what_was_done(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    creating = Outcome(steps={"create": [urn(HOST)]}, warnings=["take care"])
    engines(FakeEngine(root, None, None, creating))

    code, out, err = run_pic(capsys, "up", "--report", "report.json")

    assert code == 0
    assert says(out, *CREATED)
    assert says(err, "take care")
    assert (root / "report.json").read_text().endswith("}\n")
    report = read_report(root / "report.json")
    assert sorted(report.pop("deployed")) == ["deployed", "digest", "told"]
    assert report == {
        "version": 1,
        "exitCode": 0,
        "changed": {"create": 1},
        "failures": [],
        "error": None,
        "held": [],
    }


def test_up_without_changes_has_nothing_to_do(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [])
    engines(FakeEngine(root, outputs_of(unchanged_context(), cluster=CLUSTER)))

    answer = run_pic(capsys, "up", "--report", "report.json")

    assert prints(answer, 0)
    assert read_report(root / "report.json") == {
        "version": 1,
        "exitCode": 0,
        "changed": {},
        "failures": [],
        "error": None,
        "held": [],
        "deployed": {**outputs_of(unchanged_context(), cluster=CLUSTER), "told": []},
    }


def test_up_that_changes_nothing_says_so(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [])
    engines(FakeEngine(root, {}, None, Outcome()))

    assert prints(run_pic(capsys, "up"), 0)


def test_failures_of_one_cause_are_one_line(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    del root
    hosts = [f"h{number}.org" for number in range(7)]
    outcome = Outcome(steps={"create": [urn(host) for host in hosts]})
    for host in hosts:
        outcome.add_line(failure_event(host))
        outcome.add_line(
            message_event("error", "HTTP 429" if host != "h3.org" else "no", urn(host))
        )
    engines(FakeEngine(Path(), None, None, outcome))

    code, _, err = run_pic(capsys, "up")

    assert (code, len(lines_with(err, "HTTP 429"))) == (6, 1)
    assert says(err, 7, *hosts[:6], 1, "rateLimited", "temporary")


def test_failed_resources_are_reported_with_their_class(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    outcome = Outcome(steps={"create": [urn(HOST), urn("b.org"), urn("c.org")]})
    for host, words in ((HOST, "HTTP 429"), ("b.org", '"b" is invalid: é')):
        outcome.add_line(failure_event(host))
        outcome.add_line(message_event("error", words, urn(host)))
    engines(FakeEngine(root, None, None, outcome))

    answer = run_pic(capsys, "up", "--report", "report.json")

    report = read_report(root / "report.json")
    assert complains(answer, 6, 2, HOST, "rateLimited", "HTTP 429", "b.org", '"b" is invalid: é')
    assert says(report.pop("error"), 2, HOST, "b.org")
    assert report == {
        "version": 1,
        "exitCode": 6,
        "changed": {"create": 1},
        "failures": [
            {
                "target": "pangolin",
                "host": HOST,
                "class": "rateLimited",
                "retryAfter": 60,
                "message": "HTTP 429",
            },
            {
                "target": "pangolin",
                "host": "b.org",
                "class": "invalid",
                "retryAfter": None,
                "message": '"b" is invalid: é',
            },
        ],
        "held": [],
    }


def test_a_refusal_is_reported_and_its_digest_allows_the_changes(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [deselected_ingress(OLD)], live_object(OLD))
    engines(FakeEngine(root, None, None, Outcome(), Outcome(steps={"delete": [urn(OLD)]})))

    answer = run_pic(capsys, "up", "--report", "report.json")

    digest, report = digest_in(answer[2]), read_report(root / "report.json")
    assert complains(answer, 3, OLD, f"pic up --acknowledge {digest}")
    assert says(report.pop("error"), OLD, digest)
    assert report == {
        "version": 1,
        "exitCode": 3,
        "acknowledge": digest,
        "changed": {},
        "failures": [],
        "held": [],
    }
    allowed = run_pic(capsys, "up", "--acknowledge", digest)
    assert prints(allowed, 0, OLD, "prod/web", STILL_SERVED, 1)


@pytest.mark.parametrize("place", ["setting", "variable", "flag"])
def test_used_digests_in_other_places_do_not_hide_an_approval(
    api: Api, root: Path, capsys: Capture, engines: UseEngine, place: str
) -> None:
    fill_cluster(api, [deselected_ingress(OLD)], live_object(OLD))
    engines(FakeEngine(root, None, None, Outcome(), Outcome(steps={"delete": [urn(OLD)]})))
    given = {"setting": "aa", "variable": "bb", "flag": "cc"}
    given[place] = digest_in(run_pic(capsys, "up")[2])
    flags = (f"--config=acknowledge={given['setting']}", f"--acknowledge={given['flag']}")

    code, out, err = run_pic(capsys, "up", *flags, PIC_ACKNOWLEDGE=given["variable"])

    assert (code, "SettingDiffers" in out + err) == (0, False)


def test_a_report_that_cannot_be_written_is_exit_code_2(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    engines(FakeEngine(root, None, None, CREATING))

    code, _, err = run_pic(capsys, "up", "--report", "no/report.json")

    assert code == 2
    assert says(err, "--report", "no/report.json", varying=OS_ERRORS)


def deployed_object(phase: str) -> dict[str, Any]:
    """Return the live object of the Ingress, with a phase from the operator."""
    live = live_object(HOST, name=NAME)
    live["spec"]["tunnelRef"] = {"name": "default"}
    live["spec"]["targets"] = [{"ip": "web.prod.svc.cluster.local", "port": 80, "method": "http"}]
    return {**live, "status": {"status": phase}}


def test_up_waits_for_the_operator_if_asked(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [ingress("web", HOST)], deployed_object("Ready"))
    engines(FakeEngine(root, None, None, CREATING))

    code, out, err = run_pic(capsys, "up", "--wait", "60")

    assert code == 0
    assert says(out.splitlines()[-1], 1)
    assert says(err, 1, 0)


def test_hosts_that_are_not_ready_in_time_are_exit_code_6(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [ingress("web", HOST)], deployed_object("Creating"))
    engines(FakeEngine(root, None, None, CREATING))

    code, out, err = run_pic(capsys, "up", "--wait", "0.01", "--quiet", "--report", "report.json")

    report = read_report(root / "report.json")
    assert code == 6
    assert says(out.splitlines()[-1], 1)
    assert says(err, "0.01", HOST, 0, 1)
    assert err == f"pic: {report.pop('error')}\n"
    assert report == {
        "version": 1,
        "exitCode": 6,
        "changed": {"create": 1},
        "failures": [],
        "held": [],
    }


def test_an_unexpected_error_leaves_the_report_empty(root: Path, engines: UseEngine) -> None:
    class Broken(FakeEngine):
        def create(self) -> None:
            raise ZeroDivisionError

    engines(Broken(root, None))

    with pytest.raises(ZeroDivisionError):
        main.main(["up", "--report", "report.json"], ENVIRONMENT)
    assert (root / "report.json").read_text() == ""


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_signal_between_two_passes_ends_a_run_with_a_message_and_a_report(
    root: Path, capsys: Capture, engines: UseEngine, number: signal.Signals
) -> None:
    class Signalled(FakeEngine):
        def create(self) -> None:
            signal.raise_signal(number)

    engines(Signalled(root, None))
    before = signal.getsignal(signal.SIGTERM)

    answer = run_pic(capsys, "up", "--report", "report.json")

    report = read_report(root / "report.json")
    assert complains(answer, 1, report.pop("error"))
    assert signal.getsignal(signal.SIGTERM) is before
    assert report == {
        "version": 1,
        "exitCode": 1,
        "changed": {},
        "failures": [],
        "held": [],
    }


def test_a_run_in_a_thread_leaves_signals_alone(root: Path, engines: UseEngine) -> None:
    engines(FakeEngine(root, None, None, CREATING))

    with ThreadPoolExecutor(1) as thread:
        assert thread.submit(main.main, ["up"], ENVIRONMENT).result() == 0


def test_an_unreachable_backend_is_exit_code_5(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    class Unreachable(FakeEngine):
        def create(self) -> None:
            raise EngineError("the backend does not answer")

    engines(Unreachable(root, None))

    assert complains(run_pic(capsys, "up"), 5, "the backend does not answer")


@pytest.mark.parametrize("verb", ["up", "drift", "destroy"])
def test_a_deployment_needs_a_cluster_id_and_a_project_file(
    root: Path, capsys: Capture, verb: str
) -> None:
    StackFile(root, "prod").write_settings({"clusterId": ""})
    unbound = run_pic(capsys, verb, "--stack", "prod")
    assert complains(unbound, 2, "pic:clusterId", "pic init --stack prod")

    (root / "Pulumi.yaml").unlink()
    assert complains(run_pic(capsys, verb), 2, "Pulumi.yaml")


def test_progress_is_printed_on_a_terminal(
    root: Path, capsys: Capture, monkeypatch: pytest.MonkeyPatch, engines: UseEngine
) -> None:
    engines(FakeEngine(root, None, None, CREATING))
    monkeypatch.setattr("sys.stderr", terminal := Terminal())

    assert main.main(["up"], ENVIRONMENT) == 0
    assert says(terminal.getvalue())
    assert says(capsys.readouterr().out, *CREATED)


def test_the_changes_that_are_done_are_printed_at_most_once_a_second(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("sys.stderr", terminal := Terminal())
    logs.configure(None, logs.INFO)
    progress = Progress(argparse.Namespace(quiet=False, log_format=None), last=0, total=9)

    for done in (7, 8, 9):
        progress.print_update(Outcome(done=frozenset(map(str, range(done)))))

    (line,) = terminal.getvalue().splitlines()
    assert says(line, 7, 9)


def test_what_only_a_full_pass_has_found_is_reported(capsys: Capture) -> None:
    context = unchanged_context()
    result = DeployResult(context.changes, CREATING, unexpected=(HOST,))
    logs.configure(None, logs.INFO)

    report_result(Output(argparse.Namespace(verbose=False, log_format=None), {}), context, result)

    assert says(capsys.readouterr().err, HOST, "pic:fullHours", 0)
