"""Tests the log of `pic up` in a pod, which has no report beside it."""

import io

import pytest

from pic.engine.outcome.events import Outcome
from pic.run import watched_run
from pic.watch.runner import run_report
from tests.support.api import deselected_ingress, fill_cluster, ingress, live_object
from tests.support.deployed import urn
from tests.support.deploying import CREATING, OLD
from tests.support.events import failure_event, message_event
from tests.support.fakes import HOST, FakeEngine, run_pic
from tests.support.wording import says
from tests.unit.cli.test_main_logs import log_lines
from tests.unit.cli.verbs.test_up_held import OTHER, deployed

pytestmark = pytest.mark.usefixtures("api")


def up(capsys, *flags, **environment):
    words = ("up", "--log-only", "--log-format=json", "--quiet", "--report=report.json")
    code, out, err = run_pic(capsys, *words, *flags, **environment)
    assert out == ""
    return code, log_lines(err)


@pytest.fixture
def eventful(root, api, engines):
    sources = [ingress("web", HOST), ingress("other", OTHER), ingress("odd", "*")]
    fill_cluster(api, sources, deployed())
    engines(FakeEngine(root, None, None, Outcome(steps={"create": [urn(OTHER)]})))


@pytest.mark.usefixtures("eventful")
def test_a_warning_a_hold_and_a_new_host_are_one_record_each(capsys):
    code, (warning, held, created, done) = up(capsys)

    assert (code, warning["reason"]) == (8, "InvalidHost")
    assert (held["host"], held["ingress"], held["verdict"]) == (HOST, "prod/web", "weakened")
    assert (created["host"], created["access"]) == (OTHER, "public")
    assert says([held["msg"], done["msg"]], held["digest"])


@pytest.mark.usefixtures("eventful")
def test_the_run_of_a_watcher_leaves_notices_and_holds_to_it(root, capsys, monkeypatch):
    monkeypatch.setattr("sys.stdin", io.StringIO(watched_run.format_start_line()))

    code, (created, _) = up(capsys, **{watched_run.VARIABLE: "1"})

    report = run_report.parse((root / "report.json").read_text(), code)
    assert created["host"] == OTHER
    assert [it.fields["reason"] for it in report.lines] == ["InvalidHost", "Held"]


def test_only_the_report_repeats_the_hosts_that_failed(root, capsys, engines):
    outcome = Outcome(steps={"create": [urn(HOST)]})
    for event in (failure_event(HOST), message_event("error", "HTTP 429", urn(HOST))):
        outcome.add_line(event)
    engines(FakeEngine(root, None, None, outcome))

    code, (failed, _, last) = up(capsys)

    assert (failed["host"], last["exit_code"]) == (HOST, 6)
    assert HOST not in last["msg"]
    assert HOST in run_report.parse((root / "report.json").read_text(), code).raw["error"]


def test_a_refusal_is_one_record_of_one_line(root, capsys, engines, api):
    fill_cluster(api, [deselected_ingress(OLD)], live_object(OLD))
    engines(FakeEngine(root, {}))

    code, (refusal,) = up(capsys)

    assert (code, refusal["msg"].count("\n")) == (3, 0)
    assert says(refusal["msg"], OLD, refusal["digest"])


def test_a_host_that_does_not_get_ready_is_a_record_and_no_table(root, capsys, engines):
    engines(FakeEngine(root, None, None, CREATING))

    code, (*_, host, last) = up(capsys, "--wait=0.01")

    assert (code, host["msg"], host["host"]) == (6, "host not ready", HOST)
    assert says(last["msg"], "0.01")
