"""`pulumi up` fails for the findings of `pic up`, and its update trusts its own preview."""

import re

import pytest

from tests.engine.component_project import open_project
from tests.engine.published import public_stage
from tests.engine.stage import SECONDS
from tests.engine.test_dashboard_edits import RUN_PROGRAM, count_readings
from tests.engine.test_kinds import PREFIX
from tests.engine.watcher import watching
from tests.histories import dashboard
from tests.histories.pangolin import DEVS, Server
from tests.support.facts import mentions
from tests.support.waiting import until

ROLE = {PREFIX + "sso-roles": "Ops"}
FAILURE = "the check of protections has failed"


@pytest.fixture
def public(plane, tools):
    with Server() as pangolin, public_stage(plane, tools, pangolin) as public:
        for word in ("wiki", "team"):
            public.stage.ingress(word, word, annotations=ROLE)
        public.stage.ingress("shop", "shop")
        assert public.stage.up(**RUN_PROGRAM).code == 0
        yield public


def run_with_preview(public, **variables):
    """Return the exit code and the output of `pulumi up`, run as the README does."""
    workspace = public.stage.workspace
    command = workspace.pulumi_command("up", "--yes")
    with workspace.start(*command, env=RUN_PROGRAM | variables) as process:
        printed, _ = process.communicate(timeout=600)
    return process.returncode, printed


def find_policy(public, word):
    return public.pangolin.store.deciding(public.resources[public.stage.host(word)][0])


def test_an_update_deploys_the_rest_and_fails_also_if_it_deletes(public):
    stage, policy = public.stage, find_policy(public, "wiki")
    public.pangolin.store.rule(policy, "ACCEPT", "PATH", "/*")
    policy.flags["applyRules"] = True
    stage.ingress("shop", "shop", annotations=ROLE)

    code, printed = run_with_preview(public)
    preview, _, update = printed.partition("Updating (")
    assert (code, "would fail" in preview, FAILURE in update) == (1, True, True)
    assert public.reach("shop") == "login"

    stage.delete_ingress("team")
    code, printed = run_with_preview(public)
    assert (code, FAILURE in printed, stage.host("team") in public.resources) == (1, True, False)
    assert "1 deleted" in printed.partition("Updating (")[2], printed
    assert run_with_preview(public)[0] == 1

    policy.rules.clear()
    assert stage.up(**RUN_PROGRAM).code == 0


@pytest.mark.weekly
def test_an_update_reads_again_only_the_hosts_that_its_preview_has_named(public):
    public.pangolin.log.clear()
    assert (run_with_preview(public)[0], count_readings(public.pangolin)) == (0, 3)

    find_policy(public, "wiki").roles.append(DEVS)
    assert run_with_preview(public)[0] == 0
    assert DEVS not in find_policy(public, "wiki").roles


def open_path(public, word, path):
    policy = find_policy(public, word)
    public.pangolin.store.rule(policy, "ACCEPT", "PATH", path)
    policy.flags["applyRules"] = True


@pytest.mark.weekly
def test_a_finding_is_said_once_in_each_phase_and_is_accepted_by_pulumi_up_and_by_pic_up(public):
    stage = public.stage
    stage.ingress("shop", "shop", annotations={PREFIX + "sso-role": "Ops"})

    code, printed = run_with_preview(public)
    assert (code, len(re.findall(r"sso-role\b", printed))) == (1, 2), printed
    (digest,) = set(re.findall(r"PIC_ACKNOWLEDGE=(\w+)", printed))
    writes = len(public.pangolin.writes)
    assert run_with_preview(public, PIC_ACKNOWLEDGE=digest)[0] == 0

    open_path(public, "wiki", "/hook/*")
    failed = stage.pic("up", "--yes")
    (digest,) = re.findall(r"--acknowledge (\w+)", failed.err)
    assert (failed.code, stage.pic("up", "--yes", "--acknowledge", digest).code) == (6, 0)

    assert (stage.up(**RUN_PROGRAM).code, stage.pic("status").code) == (0, 0)
    assert (len(public.pangolin.writes), public.reach("wiki", "/hook/x")) == (writes, "open")


@pytest.mark.weekly
def test_a_finding_that_is_accepted_through_the_watcher_raises_no_alarm(public):
    stage, alarms = public.stage, 'pic_protection_alarms{risk="not-in-force"}'
    open_path(public, "wiki", "/hook/*")
    stage.settings(resyncPeriod="2s")

    def read_offers():
        return re.findall(r"acknowledge .*?(\w{16})$", stage.pic(*status).out, re.MULTILINE)

    status = "status", "--watcher", stage.name
    with watching(stage, "--publish", env=RUN_PROGRAM) as watcher:
        until(lambda: watcher.samples.get(alarms) == 1, "the watcher raises an alarm", SECONDS)
        until(read_offers, "the status offers a digest", SECONDS)
        assert stage.pic("acknowledge", *read_offers(), "--watcher", stage.name).code == 0
        until(lambda: watcher.samples[alarms] == 0, "the alarm ends", SECONDS)
        until(lambda: "Accepted" in stage.pic(*status).out, "the status shows it", SECONDS)
        assert stage.pic(*status).code == 0

        open_path(public, "wiki", "/*")
        until(lambda: watcher.samples[alarms] == 1, "a further rule raises an alarm", SECONDS)


def test_a_destroy_with_an_outdated_state_deletes_nothing(public):
    stage = public.stage
    outdated = stage.state_file.read_bytes()
    stage.ingress("late", "late")
    assert stage.up(**RUN_PROGRAM).code == 0
    stage.state_file.write_bytes(outdated)
    destroy = "destroy", "--yes", "--skip-preview", "--run-program", "--refresh=false"

    refused = stage.pulumi(*destroy)

    assert (refused.code, len(public.resources)) == (1, 4)
    assert mentions(refused.printed, stage.host("late"), "pic destroy")

    # An interrupted destroy leaves such a register too, but the host is gone.
    dashboard.remove(public.pangolin, stage.host("late"))
    assert (stage.pulumi(*destroy).code, public.resources) == (0, {})


def test_the_component_fails_for_a_finding_after_all_other_steps(plane, tools):
    program = 'expose(ingresses=[ingress("web", *{words}, annotations={annotations})])'
    own = 'k8s.core.v1.ConfigMap("{0}", metadata=metadata("{0}"), opts=IN_CLUSTER)'
    with open_project(plane, tools, ["pangolin-api"]) as project:
        project.write(program.format(words=["wiki", "old"], annotations={}), own.format("old"))
        assert project.up().code == 0

        typo = {PREFIX + "sso-role": "Ops"}
        project.write(program.format(words=["wiki"], annotations=typo), own.format("new"))
        failed = project.up()

        assert (failed.code, FAILURE in failed.printed) == (1, True)
        assert project.published == {"wiki": "blocked"}
        stage = project.stage
        names = {body["metadata"]["name"] for body in stage.cluster.all("ConfigMap", stage.name)}
        assert names & {"old", "new"} == {"new"}
