"""Tests what the verbs say where pic changes Pangolin itself."""

import argparse
from collections.abc import Iterator
from pathlib import Path

import pytest

from dev.pangolin_api import Fault
from pic.cli.deploy import conclusion
from pic.cli.setup import bind
from pic.cluster.review_access import REVIEWS_PATH
from pic.core.errors import FailedError, PangolinError
from pic.engine.outcome.events import DeployResult, Outcome
from pic.model.register import Register
from pic.model.resource_types import PUBLIC_TYPE
from pic.run import https_probe
from pic.run.https_probe import ProbeOutcome, ProbeResult
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REMEMBERING, Answer, fill_cluster, ingress
from tests.support.command_line import lines_with
from tests.support.fakes import FakeEngine, run_pic, use_engine
from tests.support.publishing import HOST, LABEL, Publisher, publishing
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]
OTHER = "shop.example.com"
OPTIONS = argparse.Namespace(log_format=None, verbose=False)


@pytest.fixture
def publisher(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Publisher]:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    with publishing(tmp_path) as publisher:
        values = {
            "targets": "pangolin-api",
            "pangolinUrl": publisher.server.url,
            "pangolinOrg": "home",
            "defaultTunnel": "home",
            "clusterId": CLUSTER,
            **REMEMBERING,
        }
        StackFile(tmp_path, "prod").write_settings(values)
        publisher.ingresses(ingress("web", HOST))
        yield publisher


def pic(capsys: Capture, publisher: Publisher, *words: str) -> tuple[int, str, str]:
    return run_pic(capsys, *words, **publisher.environment)


def test_status_shows_what_pangolin_says(capsys: Capture, publisher: Publisher) -> None:
    publisher.deploy()

    code, out, _ = pic(capsys, publisher, "status")

    assert code == 0
    assert says(out, f"https://{HOST}", 1, 0)

    publisher.server.store.sites[publisher.server.site_id]["online"] = False

    code, out, _ = pic(capsys, publisher, "status", "--wait", "0.01", "--quiet")

    assert code == 6
    assert says(out, HOST, "home")


def test_status_without_an_answer_is_exit_code_5(capsys: Capture, publisher: Publisher) -> None:
    publisher.server.die("a test")

    assert pic(capsys, publisher, "status")[0] == 5


def test_up_waits_for_pangolin(
    capsys: Capture, publisher: Publisher, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    publisher.deploy()
    use_engine(monkeypatch, FakeEngine(tmp_path, None, None, Outcome()))

    code, _, err = pic(capsys, publisher, "up", "--wait", "0.01")

    assert code == 0
    assert says(err, 1, 0)


def test_a_probe_says_what_a_visitor_finds(
    capsys: Capture, publisher: Publisher, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    asked: list[tuple[str, str]] = []

    def ask(host: str, path: str) -> ProbeResult:
        asked.append((host, path))
        return ProbeResult(ProbeOutcome.NOTHING, "404, no route")

    publisher.deploy()
    use_engine(monkeypatch, FakeEngine(tmp_path, None, None, Outcome()))
    monkeypatch.setattr(https_probe, "make_prober", lambda **_: ask)

    status = pic(capsys, publisher, "status", "--probe")
    waited = pic(capsys, publisher, "up", "--wait", "0.01", "--probe")
    hasty = pic(capsys, publisher, "up", "--probe")

    assert (status[0], waited[0], hasty[0]) == (6, 6, 2)
    assert says(lines_with(status[1], "404, no route"), "HTTPS")
    assert says(waited[2], HOST, "prod/")
    assert says(hasty[2], "--probe", "--wait")
    assert {*asked} == {(HOST, "/")}


def test_a_run_looks_whether_removed_hosts_are_gone(capsys: Capture, publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, OTHER))
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST))
    context = publisher.read_context()
    result = DeployResult(context.changes, Outcome(), {})

    with pytest.raises(FailedError) as raised:
        conclusion.report_result(conclusion.Output(OPTIONS, {}), context, result)
    assert says(raised.value, OTHER)
    assert says(capsys.readouterr().out)

    publisher.client.delete_resource(publisher.id_of(OTHER))
    conclusion.report_result(conclusion.Output(OPTIONS, {}), context, result)
    assert says(capsys.readouterr().out)

    publisher.server.die("a test")
    conclusion.report_result(conclusion.Output(OPTIONS, {}), context, result)
    assert says(capsys.readouterr().out)


@pytest.mark.parametrize(("operation", "is_told"), [("create", True), ("same", False)])
def test_only_a_step_of_the_engine_is_told_as_a_change(capsys, publisher, operation, is_told):
    context = publisher.read_context()
    outcome = Outcome(steps={operation: [f"urn:pulumi:prod::pic::{PUBLIC_TYPE}::{HOST}"]})

    conclusion.report_result(
        conclusion.Output(OPTIONS, {}), context, DeployResult(context.changes, outcome)
    )

    assert (HOST in capsys.readouterr().out) is is_told


def test_a_silent_pangolin_is_the_error_of_the_run(capsys: Capture, publisher: Publisher) -> None:
    publisher.deploy()
    publisher.server.die("a test")
    context = publisher.read_context()

    with pytest.raises(PangolinError):
        conclusion.report_result(
            conclusion.Output(OPTIONS, {}),
            context,
            DeployResult(context.changes, None, context.unread_targets),
        )
    assert capsys.readouterr().out == ""


@pytest.mark.slow
@pytest.mark.parametrize("verb", ["up", "drift"])
@pytest.mark.parametrize("path", ["/home/roles", "/resource/1$"], ids=["roles", "one resource"])
def test_a_run_that_has_not_read_a_part_of_pangolin_is_no_success(
    capsys: Capture, publisher: Publisher, monkeypatch: pytest.MonkeyPatch, verb: str, path: str
) -> None:
    publisher.ingresses(ingress("web", HOST, sso_roles="Member"))
    publisher.deploy()
    use_engine(monkeypatch, FakeEngine(publisher.folder, None, None, Outcome()))
    publisher.server.inject(Fault("answer", method="GET", path=path, times=99, status=400))

    code, out, err = pic(capsys, publisher, verb, *["--full"] * (verb == "up"))

    assert code == 5
    assert says(err, "Pangolin")
    assert says(out)


def test_a_diff_looks_closer(capsys: Capture, publisher: Publisher) -> None:
    publisher.deploy()
    publisher.remember(Register())
    publisher.ingresses(ingress("web", HOST, sso="true"))

    code, out, err = pic(capsys, publisher, "diff")

    assert (code, err) == (0, "")
    assert "spec.httpConfig.sso" in out or "login" in out


def test_init_needs_neither_crds_nor_tunnels(publisher: Publisher, tmp_path: Path) -> None:
    fill_cluster(publisher.api, [])
    publisher.api.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": True}}))
    config = publisher.config()
    transport = publisher.read_context().transport

    result = bind.write_stack_file(StackFile(tmp_path, "prod"), {}, config.settings, transport)

    assert "tunnel.pangolin.io" not in result.text
    assert "pic:tunnelNamespace" not in result.text
    assert config.label == LABEL


@pytest.mark.parametrize("verb", ["preview", "destroy"])
def test_only_up_runs_during_a_migration(
    capsys: Capture, publisher: Publisher, monkeypatch: pytest.MonkeyPatch, verb: str
) -> None:
    engine = FakeEngine(publisher.folder, None, None, Outcome())
    use_engine(monkeypatch, engine)

    code, _, err = pic(capsys, publisher, verb, "--config", "targets=pangolin,pangolin-api")

    assert (code, engine.log) == (3, [])
    assert says(err, "pic up")


def test_a_run_with_nothing_to_do_says_why_it_takes_nothing(capsys, publisher) -> None:
    theirs = {"niceId": "pic-old-0b0b0b0b-0123456789ab", "fullDomain": HOST, "name": HOST}
    publisher.server.store.resource("home", **theirs)
    context = publisher.read_context(take_over=(HOST,))

    conclusion.report_result(conclusion.Output(OPTIONS, {}), context, DeployResult(context.changes))

    out, err = capsys.readouterr()
    assert says(out)
    assert says([it for it in err.splitlines() if "pic:adoptFrom" in it], "old")
