"""Tests that `pic init` and `pic doctor` call no stack ready that `pic up` would refuse."""

import json

import pytest

from pic.cluster.listing import NETWORKING, PANGOLIN
from pic.cluster.review_access import CRDS, REVIEWS_PATH
from tests.support.api import (
    STACK_ID,
    Answer,
    deselected_ingress,
    fill_cluster,
    ingress,
    live_object,
    serving,
    tunnel,
)
from tests.support.fakes import ENVIRONMENT, run_pic
from tests.support.wording import says

HOST = "app.example.com"
SAME_STACK = ("--config", f"stackId={STACK_ID}")


@pytest.fixture
def api(tmp_path, monkeypatch):
    """Serve a cluster to which a stack called prod has deployed one host."""
    monkeypatch.chdir(tmp_path)
    with serving() as api:
        fill_cluster(api, [ingress("web", HOST)], live_object(HOST))
        api.set_answers(PANGOLIN, Answer({"resources": [{"name": it} for it in CRDS]}))
        api.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": True}}))
        api.set_objects(f"{PANGOLIN}/pangolintunnels", tunnel("prod"))
        for kind in CRDS:
            api.answers[f"{PANGOLIN}/namespaces/prod/{kind}"] = api.answers[f"{PANGOLIN}/{kind}"]
        api.refuse("/apis/apps/v1/deployments", 403, "forbidden")
        api.kubeconfig(tmp_path / ENVIRONMENT["KUBECONFIG"])
        yield api


@pytest.fixture
def examine(api, tmp_path, capsys):
    """Return a function that runs both verbs: init's code and last lines, and doctor's refusals."""

    def run(*flags):
        variables = {"HOME": str(tmp_path), "PATH": ""}
        places = ("--tunnel-namespace", "prod", "--register-namespace", "pic")
        code, out, _ = run_pic(capsys, "init", *places, *flags, **variables)
        _, report, _ = run_pic(capsys, "doctor", "--output", "json", **variables)
        checks = json.loads(report)["checks"]
        assert {it.path for it in api.requests if it.method != "GET"} == {REVIEWS_PATH}
        refusals = [it["message"] for it in checks if it["name"] == "deployment"]
        return code, out.rpartition("\n\n")[2], refusals

    return run


def test_a_second_folder_with_the_same_stack_name_is_not_ready_until_it_has_the_id(examine):
    code, said, (refusal,) = examine()

    assert code == 5
    assert says(said, "not ready", STACK_ID, "--stack NAME", "would not manage")
    assert says(refusal, STACK_ID)

    code, said, refusals = examine(*SAME_STACK)

    assert (code, "Next:" in said, refusals) == (0, True, [])


def test_a_run_that_needs_an_approval_stops_no_script(api, examine):
    api.set_objects(f"{NETWORKING}/ingresses", deselected_ingress(HOST))

    code, said, (refusal,) = examine(*SAME_STACK)

    assert code == 0
    assert says(said, "not ready", HOST, "approve")
    assert HOST in refusal


def test_settings_that_only_a_deployment_rejects_are_named(examine):
    flags = ("--config", "unpublish=block", "--config", "ownerReferences=true")

    code, said, (refusal,) = examine(*SAME_STACK, *flags)

    assert code == 0
    assert says(said, "not ready", "pic:unpublish")
    assert "pic:unpublish" in refusal
