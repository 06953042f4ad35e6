"""Tests `pic up`, `drift` and `preview` with the real engine."""

import itertools
import json
import os
import signal
import threading
from pathlib import Path

import pytest

from dev.controlplane.proxy import Proxy
from pic.backend.state import parse as read_state
from pic.engine.outcome.events import describe_counts
from pic.planning.sources.annotations import PREFIX
from tests.engine.policies import denied
from tests.engine.processes import is_pic, only
from tests.engine.proxy import is_create
from tests.engine.recorder import Recorder, record
from tests.engine.stage import Stage
from tests.support.facts import mentions
from tests.support.waiting import until_moment


@pytest.fixture
def recorder(stage: Stage, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Recorder:
    recorder, path = record(tmp_path, stage.workspace.tools)
    environment = stage.workspace.environment

    def with_recorder() -> dict[str, str]:
        return {**environment(), "PATH": path}

    monkeypatch.setattr(type(stage.workspace), "environment", lambda _: with_recorder())
    return recorder


PARALLEL_STEPS = 32  # of the engine


def files(stage: Stage) -> set[str]:
    return {str(path) for path in stage.workspace.state.rglob("*") if path.is_file()}


def deployed_steps(recorder: Recorder, *ignored: str) -> list[tuple[str, str]]:
    """Return the operations since the last call, each with the first label of its host."""
    steps = recorder.steps()
    return [(op, host.partition(".")[0]) for op, host in steps if op not in ("same", *ignored)]


def test_drift_and_preview_show_what_differs_and_up_touches_nothing_else(
    stage: Stage, recorder: Recorder
) -> None:
    stage.ingress("web", "www", "shop", "docs")
    assert stage.pic("up").code == 0
    assert deployed_steps(recorder) == [("create", "docs"), ("create", "shop"), ("create", "www")]

    # Without changes, no engine starts and no file is written.
    written = files(stage)
    again = stage.pic("up")
    assert (again.is_idle, again.err) == (True, "")
    assert (recorder.calls, files(stage)) == ([], written)

    stage.ingress("new", "new")
    shop, docs = (stage.object(word)["metadata"]["name"] for word in ("shop", "docs"))
    stage.cluster.patch("PangolinResource", stage.name, docs, {"spec": {"enabled": False}})
    drift = stage.pic("drift", "--expect-no-changes")
    assert (drift.code, drift.err) == (7, "")
    assert mentions(drift.out, stage.host("docs"), "enabled")
    assert stage.drift() == [("docs", "spec.enabled", True, False)]

    stage.cluster.delete("PangolinResource", stage.name, shop)
    before = (stage.identities(), stage.state_file.read_bytes())
    preview = stage.pic("preview", "--expect-no-changes")
    assert (preview.code, stage.host("new") in preview.out) == (7, True)
    assert describe_counts({"create": 2, "update": 1}) in preview.err
    assert (stage.identities(), stage.state_file.read_bytes()) == before

    recorder.steps()
    assert stage.pic("up").code == 0
    assert deployed_steps(recorder) == [
        *(("create", "new"), ("create", "shop")),
        *(("refresh", "docs"), ("refresh", "shop"), ("update", "docs")),
    ]
    assert stage.identities()[stage.host("www")] == before[0][stage.host("www")]
    assert stage.object("docs")["spec"]["enabled"] is True
    assert stage.pic("up").is_idle


def test_after_a_lost_state_wanted_objects_stay_unchanged_and_unwanted_ones_are_deleted(
    stage: Stage, recorder: Recorder
) -> None:
    stage.settings(keepHistory=2)
    stage.ingress("web", "www")
    stage.ingress("old", "old")
    stage.pic("up")
    www, before = stage.host("www"), stage.identities()
    stage.state_file.unlink()
    stage.ingress("old", "old", class_name="nginx")
    recorder.steps()

    answer = stage.pic("up")

    assert (answer.code, stage.host("old") in answer.out) == (0, True)
    steps = deployed_steps(recorder, "update")
    assert steps == [("delete", "old"), ("import", "old"), ("import", "www")]
    assert (stage.remembered, stage.identities()) == ([www], {www: before[www]})
    # These were three passes of the engine, of which the history keeps two.
    folder = stage.workspace.state / ".pulumi"
    names = sorted(path.suffixes[0] for path in (folder / "history" / "pic").rglob("*.json"))
    assert names == [".checkpoint", ".checkpoint", ".history", ".history"]
    assert len(list((folder / "backups" / "pic").rglob("*.json"))) <= 2

    # The engine would refuse to replace the imported object, and end the run.
    state = read_state(json.loads(stage.workspace.pulumi("stack", "export")))
    stage.workspace.pulumi("state", "taint", "--yes", state.resources[www].urn)
    stage.ingress("web", "www", annotations={f"{PREFIX}block-access": "true"})
    answer = stage.pic("up")
    assert (answer.code, answer.changed) == (0, {"update": 1}), answer
    assert mentions(answer.err, www, "taint")
    assert stage.object("www")["spec"]["httpConfig"]["blockAccess"] is True


def test_a_lock_of_another_host_is_respected(stage: Stage) -> None:
    stage.ingress("web", "www")
    stage.locks.mkdir(parents=True, exist_ok=True)
    lock = {"pid": 7, "username": "me", "hostname": "far", "timestamp": "2100-01-01T00:00:00Z"}
    (stage.locks / "one.json").write_text(json.dumps(lock))

    run = stage.pic("up")

    assert (run.code, run.out) == (4, "")
    assert mentions(run.err, "me@far", 7, "2100-01-01", "pic:lockTimeout")
    assert mentions(run.err, f"pic up --stack {stage.name} --steal-locks")
    assert mentions(run.err, f"pulumi cancel --stack {stage.name}")
    assert [file.name for file in stage.locks.iterdir()] == ["one.json"]


@pytest.mark.weekly
def test_a_failed_resource_is_reported_with_its_class_and_the_others_are_deployed(
    stage: Stage,
) -> None:
    stage.ingress("web", "www", "bad")
    with denied(stage, "bad"):
        answer = stage.pic("up")
        # With another namespace, the next deployment begins with a preview.
        stage.add_namespace()
        stage.ingress("web", "www", "bad", annotations={f"{PREFIX}sso": "true"})
        later = stage.pic("up")

    assert (later.code, later.changed) == (6, {"update": 1}), later
    assert stage.object("www")["spec"]["httpConfig"]["sso"] is True
    content = answer.report
    assert (answer.code, set(stage.identities())) == (6, {stage.host("www")})
    message = content["failures"][0].pop("message")
    assert "no bad hosts here" in message
    # The number of ConfigMaps in the register depends on the names of the hosts.
    assert content.pop("bookkeeping").keys() == {"create"}
    assert content | {"error": None} == {
        "version": 1,
        "exitCode": 6,
        "changed": {"create": 1},
        "failures": [
            {
                "target": "pangolin",
                "host": stage.host("bad"),
                "class": "invalid",
                "retryAfter": None,
            }
        ],
        "error": None,
        "held": [],
    }
    assert stage.pic("up").code == 0
    assert set(stage.identities()) == {stage.host("www"), stage.host("bad")}


@pytest.mark.weekly
def test_an_unreachable_system_has_its_own_exit_code(stage: Stage) -> None:
    stage.ingress("web", "www")

    backend = stage.pic("up", PULUMI_BACKEND_URL="file:///nowhere/at/all")
    cluster = stage.pic("up", KUBECONFIG="/nowhere")
    passphrase = stage.pic("up", PULUMI_CONFIG_PASSPHRASE="wrong")  # noqa: S106

    assert [backend.code, cluster.code, passphrase.code] == [5, 5, 5]
    assert mentions(passphrase.err, "PULUMI_CONFIG_PASSPHRASE", "encryptionsalt")
    assert "/nowhere/at/all" in backend.err
    assert stage.pic("up", "--config", "maxRemovals=many").code == 2


def test_a_signal_ends_a_run_cleanly_and_only_one_of_two_later_runs_finishes_it(
    strict_stage: Stage, proxy: Proxy, tmp_path: Path
) -> None:
    stage, words = strict_stage, [f"h{number}" for number in range(120)]
    for start in range(0, 120, 20):
        stage.ingress(f"web-{start}", *words[start : start + 20])
    command = (str(stage.workspace.python), "-m", "pic", "up", "--stack", stage.name)
    report = tmp_path / "report.json"
    creations, is_signalled = itertools.count(), threading.Event()

    def hold_back(request):
        """Let five creations pass, so that the run cannot end before the signal."""
        if is_create(request) and "pangolinresources" in request.path and next(creations) >= 5:
            is_signalled.wait(60)

    proxy.rule = hold_back
    with stage.workspace.start(*command, "--report", str(report), stderr=-1) as process:
        until_moment(lambda: len(stage.objects()) >= 5, "a few objects exist")
        os.kill(only(stage, is_pic), signal.SIGTERM)
        is_signalled.set()
        _, errors = process.communicate(timeout=60)

    live = set(stage.identities())
    # An unexpected error has the same exit code, but writes no report.
    assert process.returncode == 1, errors
    assert json.loads(report.read_text())["error"] in errors
    assert "saved what was done" in errors
    # Objects whose creation was in flight are live but not in the state; the next run adopts them.
    assert set(stage.remembered) <= live
    assert len(live) - len(stage.remembered) <= PARALLEL_STEPS
    assert list(stage.locks.glob("*.json")) == []
    assert stage.workspace.processes() == []

    stage.ingress("more", "more")
    with stage.workspace.start(*command) as process:
        until_moment(lambda: any(stage.locks.glob("*.json")), "the first run has begun")
        first = only(stage, is_pic)
        os.kill(first, signal.SIGSTOP)
        second = stage.pic("up")
        os.kill(first, signal.SIGCONT)
        process.communicate(timeout=60)

    assert (process.returncode, second.code) == (0, 4)
    assert mentions(second.err, stage.name, first)
    assert set(stage.identities()) == {stage.host(word) for word in (*words, "more")}
