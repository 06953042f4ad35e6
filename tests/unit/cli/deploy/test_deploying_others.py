"""Tests preview, drift and destroy: what they print where, and their exit codes."""

import json
from pathlib import Path

import pytest

from pic.backend.state import StackState
from pic.cli.deploy.conclusion import STILL_SERVED
from pic.cluster.listing import PANGOLIN
from pic.engine.outcome.events import Outcome
from tests.support.api import CLUSTER, Api, fill_cluster, ingress, live_object
from tests.support.command_line import complains, digest_in, lines_with, prints
from tests.support.deployed import state_resource, urn, wanted
from tests.support.deploying import CREATING, OLD, Capture, UseEngine
from tests.support.fakes import HOST, FakeEngine, run_pic
from tests.support.wording import says

pytestmark = pytest.mark.usefixtures("api")


@pytest.mark.parametrize("flags", [[], ["--quiet"]], ids=["plain", "quiet"])
def test_a_preview_prints_the_report_and_that_the_engine_agrees(
    root: Path, capsys: Capture, engines: UseEngine, flags: list[str]
) -> None:
    engine = FakeEngine(root, {}, None, CREATING)
    engines(engine)

    code, out, err = run_pic(capsys, "preview", *flags)

    assert code == 0
    assert says(lines_with(out, HOST), "Ingress prod/web", "PUBLIC")
    assert err == "" if flags else says(err, 1)
    assert engine.log == ["state", ("preview", {HOST: ""})]


def test_a_preview_keeps_an_object_that_is_no_longer_ours_as_up_does(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    made = wanted(OLD)
    taken = {"metadata": {"namespace": made.namespace, "name": made.name, "uid": "u"}, "spec": {}}
    api.set_objects(f"{PANGOLIN}/pangolinresources", taken)
    declared = {}
    for verb in ("preview", "up"):
        engine = FakeEngine(root, {}, StackState({OLD: state_resource(made)}), CREATING)
        engines(engine)
        assert run_pic(capsys, verb)[0] == 0
        declared |= dict(it for it in engine.log if isinstance(it, tuple))

    assert declared["preview"].keys() == declared["up"].keys() == {HOST, OLD}


def test_a_preview_warns_of_objects_that_the_engine_would_replace(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [ingress("web", HOST)], live_object(HOST))
    replacing = Outcome(steps={"delete-replaced": [urn(HOST)], "create-replacement": [urn(HOST)]})
    engines(FakeEngine(root, {}, None, replacing))

    code, _, err = run_pic(capsys, "preview")

    assert code == 0
    assert says(err, HOST)


def test_a_preview_prints_the_report_and_fails_for_a_rejected_host(root, capsys, engines):
    rejected = Outcome(
        steps=CREATING.steps, failed_urns=[urn(HOST)], errors={urn(HOST): ["is invalid"]}
    )
    engines(FakeEngine(root, {}, None, rejected, Outcome()))

    code, out, err = run_pic(capsys, "preview")

    assert (code, HOST in out) == (6, True)
    assert says(err, HOST, "is invalid")


def test_a_preview_names_a_change_that_the_engine_would_not_make(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    engines(FakeEngine(root, {}, None, Outcome()))

    code, _, err = run_pic(capsys, "preview")

    assert code == 0
    assert says(err, HOST)


def test_a_preview_of_a_snapshot_file_is_refused(capsys: Capture) -> None:
    answer = run_pic(capsys, "preview", "--snapshot", "prod.json")

    assert complains(answer, 2, "--snapshot", "pic preview", "pic diff")


def test_drift_is_printed_as_text_and_as_json(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [], live_object(OLD))
    missing = wanted(HOST)
    engines(FakeEngine(root, {}, StackState({HOST: state_resource(missing)})))

    text = run_pic(capsys, "drift", "--expect-no-changes")
    code, out, _ = run_pic(capsys, "drift", "--output", "json")

    assert prints(text, 7, HOST, "prod/pic-app", f"prod/pic-{OLD}")
    assert (code, json.loads(out)) == (
        0,
        {
            "version": 1,
            "drift": [
                {
                    "host": HOST,
                    "namespace": "prod",
                    "name": "pic-app",
                    "kind": "missing",
                    "fields": [],
                },
                {
                    "host": OLD,
                    "namespace": "prod",
                    "name": f"pic-{OLD}",
                    "kind": "untracked",
                    "fields": [],
                },
            ],
        },
    )


def test_without_drift_the_exit_code_is_0(root: Path, capsys: Capture, engines: UseEngine) -> None:
    engines(FakeEngine(root, {}))

    assert prints(run_pic(capsys, "drift", "--expect-no-changes"), 0)


def test_drift_of_another_cluster_is_refused(
    root: Path, capsys: Capture, engines: UseEngine
) -> None:
    engines(FakeEngine(root, {}))

    assert complains(run_pic(capsys, "drift", "--config", "clusterId=other"), 3, CLUSTER, "other")


def test_a_destroy_is_refused_first_and_then_prints_what_it_deleted(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [], live_object(OLD))
    deleted = Outcome(steps={"delete": [urn(OLD)]})
    engines(FakeEngine(root, {}, None, Outcome(steps={"same": [urn(OLD)]}), deleted, Outcome()))

    refused = run_pic(capsys, "destroy")
    assert complains(refused, 3, OLD, "pic destroy --acknowledge")

    allowed = run_pic(capsys, "destroy", "--acknowledge", digest_in(refused[2]))
    assert prints(allowed, 0, OLD, STILL_SERVED, 1)
