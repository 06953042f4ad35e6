"""Restarts stalled Stacks. Their statuses are those that the operator 2.9.0 writes."""

import json
from collections.abc import Iterator

import pytest

from pic.cluster.pulumi_stacks import REQUEST, RESTARTED, main
from tests.support.api import Answer, Api, serving
from tests.support.facts import mentions

PATH = "/apis/pulumi.com/v1/namespaces/pic/stacks/prod"
NOW = "2026-01-01T00:00:00Z"


@pytest.fixture
def api() -> Iterator[Api]:
    with serving() as api:
        api.time = 1767225600
        yield api


@pytest.fixture
def run(api, tmp_path):
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}
    return lambda *names: main(["pic", *names], environment)


def stalled(reason="UpdateFailed", metadata=None, **status):
    conditions = [
        {"type": "Ready", "status": "False", "reason": "NotReadyStalled"},
        {"type": "Stalled", "status": "True", "reason": reason, "message": "the\ncause"},
    ]
    return {
        "metadata": {"resourceVersion": "7", "generation": 1, **(metadata or {})},
        "status": {"conditions": conditions, **status},
    }


def patches(api):
    found = [json.loads(it.body) for it in api.requests if it.method == "PATCH"]
    # The server's clock has gone on since its answer, so only the minute is certain.
    for patch in found:
        assert patch["metadata"]["annotations"][REQUEST].startswith(NOW[:16])
    return found


@pytest.mark.parametrize(
    ("reason", "code"), [("UpdateFailed", 0), ("SpecInvalid", 1), ("SourceUnavailable", 1)]
)
def test_a_stalled_stack_gets_a_request_on_condition_that_it_has_not_changed(
    api, run, capsys, reason, code
):
    api.set_answers(PATH, Answer(stalled(reason)))

    assert run("prod") == code

    (patch,) = patches(api)
    assert (list(patch), patch["metadata"]["resourceVersion"]) == (["metadata"], "7")
    assert mentions(capsys.readouterr().out, "pic/prod", reason, "the cause")


def test_a_failed_workspace_also_gets_a_new_pod(api, run):
    api.set_answers(PATH, Answer(stalled("WorkspaceFailed")))

    assert run("prod") == 1

    (patch,) = patches(api)
    pod = {"metadata": {"annotations": {RESTARTED: patch["metadata"]["annotations"][REQUEST]}}}
    assert patch["spec"] == {"workspaceTemplate": {"spec": {"podTemplate": pod}}}


@pytest.mark.parametrize(
    "stack",
    [
        {"metadata": {}},
        stalled(conditions=[{"type": "Ready", "status": "True"}]),
        stalled(conditions=[{"type": "Reconciling", "status": "True"}]),
        stalled(conditions=[{"type": "Stalled", "status": "False"}]),
        stalled(currentUpdate={"name": "prod-1"}),
        stalled(metadata={"deletionTimestamp": NOW}),
    ],
    ids=["new", "ready", "retrying", "not stalled", "updating", "deleted"],
)
def test_any_other_stack_is_left_alone(api, run, stack):
    api.set_answers(PATH, Answer(stack))

    assert (run("prod"), patches(api)) == (0, [])


@pytest.mark.parametrize(("observed", "code"), [("second", 0), ("first", 1)])
def test_a_request_that_the_operator_has_not_answered_fails_the_job(api, run, observed, code):
    metadata = {"annotations": {REQUEST: "second"}}
    api.set_answers(PATH, Answer(stalled(metadata=metadata, observedReconcileRequest=observed)))

    assert (run("prod"), len(patches(api))) == (code, 1)


@pytest.mark.parametrize(("status", "code"), [(409, 0), (403, 1)])
def test_a_refused_patch_is_not_repeated_and_only_a_conflict_is_no_error(api, run, status, code):
    api.set_answers(PATH, Answer(stalled()), Answer({"message": "refused"}, status))

    assert (run("prod"), len(patches(api))) == (code, 1)


def test_a_missing_stack_does_not_keep_the_others_stalled(api, run, capsys):
    api.set_answers(PATH, Answer(stalled()))

    assert (run("gone", "prod"), len(patches(api))) == (1, 1)
    assert mentions(capsys.readouterr().out, "pic/gone", "not found")
