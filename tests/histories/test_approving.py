"""Each digest that pic shows can be approved at once, in the way that pic names."""

import json
import re
from pathlib import Path

import pytest

from pic.cli.project_files import forges, pipeline_files
from tests.histories.watching import Watcher
from tests.support.facts import mentions
from tests.support.rebuilding import digest, host, new_lab

A = host("a")
JOB = "the scheduled job"


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings["hostPolicy"] = {name: ["*.example.com"] for name in ("red", "blue")}
        lab.expose("c", namespace="blue")
        yield lab


def deploy(lab, way="own", **annotations):
    lab.site.pause(seconds=10)
    lab.expose("a", way, **annotations)
    return lab.up()


def hold(lab):
    deploy(lab, sso="true")
    return digest(deploy(lab), A)


def refuse(lab):
    """Leave a run that would remove both live hosts, and create another one."""
    lab.expose("b")
    lab.up()
    lab.delete("b")
    lab.delete("c", "blue")
    lab.expose("a")


def record_held_events(lab):
    messages, answer = {}, lab.site.cluster.answer

    def record(method, target, body=None):
        if target.endswith("/events") and body["reason"] == "Held":
            messages.setdefault(body["metadata"]["name"], body["message"])
        return answer(method, target, body)

    lab.site.cluster.answer, lab.settings["events"] = record, True
    return messages.values()


def acknowledge(lab, approval):
    return lab.pic("acknowledge", approval, "--watcher", lab.settings["registerNamespace"])


def start_watcher(lab):
    lab.site.watcher("prod", lab.settings).announce()
    return Watcher(lab.site, "prod", lab.settings, lambda: run_for_watcher(lab))


def run_for_watcher(lab):
    return lab.up(acknowledge=lab.site.watcher("prod", lab.settings).digests() or None)


def schedule(lab, forge="github", flags="--state-namespace=pic"):
    folder = lab.site.folder
    workflow = Path(
        folder, pipeline_files.find_single_workflow_path(forge, "schedule", "prod", folder)
    )
    workflow.parent.mkdir(parents=True, exist_ok=True)
    workflow.write_text(f"run: python -m pic.cli.schedule --stack=prod {flags}")


# A host that leads to a Gateway's proxy belongs to the Gateway, which gets no Events.
@pytest.mark.parametrize("way", ["own", "controller", "backends"])
@pytest.mark.parametrize("rule", ["deny country AQ", "allow path /hook"])
def test_the_newest_event_has_the_digests_that_change_and_change_back(lab, way, rule):
    messages = record_held_events(lab)
    deploy(lab, way, sso="true")

    for annotations in ({}, {"rules": rule}, {}, {}):
        held = deploy(lab, way, **annotations).report["held"]
        newest = list(messages)[-1].split()[-1]
        assert set(newest.split(",")) == {change["digest"] for change in held}

    assert (len(messages), lab.up(acknowledge=newest).code) == (3, 0)


@pytest.mark.parametrize("has_published", [True, False])
def test_a_digest_that_the_status_lacks_is_deployed(lab, has_published):
    deploy(lab, sso="true")
    watcher = start_watcher(lab)
    if has_published:
        lab.pic("status", "--publish")
    approval = digest(deploy(lab), A)

    stored = acknowledge(lab, approval)
    watcher.work("none")

    assert (stored.code, mentions(stored.err, approval, "not published")) == (0, True)
    assert lab.server.reach(A) == "open"


def test_a_digest_that_matches_nothing_does_not_wait_for_its_change_to_return(lab):
    approval = hold(lab)
    deploy(lab, sso="true")
    watcher = start_watcher(lab)

    assert acknowledge(lab, approval).code == 0
    watcher.work("none")
    lab.expose("a")
    watcher.work("none")

    assert lab.server.reach(A) == "login"
    assert digest(lab.up(), A) == approval


@pytest.mark.slow
@pytest.mark.parametrize("cause", [hold, refuse])
def test_each_verb_advises_the_job_of_a_scheduled_stack(lab, cause):
    cause(lab)
    schedule(lab)
    diffs = [f"diff --output {kind}" for kind in ("text", "markdown", "html")]

    for command in (*diffs, "status", f"explain {A}", "page", "up --yes", "acknowledge 0a"):
        result = lab.pic(*command.split())

        text = result.out + result.err
        assert re.findall(r".{0,60}(?:pic up|pulumi up|--acknowledge)", text) == [], command
        assert JOB in text, command


def test_json_keeps_a_command_for_a_scheduled_stack(lab):
    deploy(lab, "own", sso="true")
    lab.expose("a")
    schedule(lab)

    assert '"heldCommand": "pic up --stack prod --ack' in lab.pic("diff", "--output=json").out


@pytest.mark.parametrize("forge", forges.ALL)
def test_only_a_run_beside_a_job_with_its_own_state_warns(lab, forge):
    schedule(lab, forge, flags="")
    with_shared_state = lab.up()
    schedule(lab, forge)
    beside_job = lab.up()
    lab.site.environment["PIC_SCHEDULE"] = "true"
    runs = with_shared_state, beside_job, lab.up()

    assert [(run.code, JOB in run.err) for run in runs] == [(0, False), (0, True), (0, False)]


def test_explain_names_a_refusal_of_the_whole_run(lab):
    refuse(lab)

    explained = lab.pic("explain", A)
    document = json.loads(lab.pic("explain", A, "--output", "json").out)

    assert explained.code == 0
    assert explained.out.startswith(f"The guard refuses the next run: {document['nextRunRefused']}")
    assert "Run pic up" not in explained.out
    assert lab.up(acknowledge=document["nextRunRefused"].split()[-1]).code == 0
    assert "refuses" not in lab.pic("explain", A).out
