"""Runs the scheduled jobs that `pic init` writes, against a simulated cluster and Pangolin."""

import json
import re
from unittest.mock import patch

import pytest

from pic.cli import pipeline, schedule
from pic.cli.deploy import job_summary
from pic.cli.deploy.deploying import NOTHING_TO_DO
from pic.cli.project_files import pipeline_files, single_workflows
from tests.histories import adapter, objects
from tests.histories.luck import Luck
from tests.histories.steps import Fail
from tests.support import pipelines
from tests.support.dashboard_rules import allow_path
from tests.support.narrowing import NOBODY_ELSE, OFFICE
from tests.support.rebuilding import NEW_CLUSTER, host, new_lab
from tests.support.wording import says

WIKI, SHOP = host("wiki"), host("shop")
FLAG = "--check-protection"
FORGES = {"github": "GITHUB_ACTIONS", "gitlab": "GITLAB_CI"}
on_both_forges = pytest.mark.parametrize("forge", FORGES)


@pytest.fixture
def lab(request):
    """Provide a stack that has deployed WIKI and SHOP, each with a login."""
    with new_lab() as lab:
        lab.settings["targets"] = [getattr(request, "param", "pangolin-api")]
        if lab.settings["targets"] == ["pangolin"]:
            lab.settings |= {"resourceSchema": "targets", "tunnelNamespace": "edge"}
            lab.site.put("PangolinOrganization", "edge", "home", objects.organization())
            lab.site.put("PangolinTunnel", "edge", "home", objects.tunnel("home"))
        lab.expose("wiki", sso="true")
        lab.expose("shop", sso="true")
        assert lab.up().code == 0
        yield lab


def start_job(lab, forge, entry_point, words=(), **variables):
    """Return the exit code, the log and the summary of a job."""
    summary = lab.site.folder / job_summary.GITLAB_SUMMARY
    summary.write_text("")
    variables |= {FORGES[forge]: "true", "GITHUB_STEP_SUMMARY": str(summary)}
    with patch.object(adapter, "main", entry_point):
        code, out, err = adapter.run(words, lab.site.environment | variables, lab.site)
    return code, out + err, summary.read_text()


def run_schedule(lab, *flags, forge="github", without=""):
    """Write the schedule, and run its command."""
    site = lab.site
    settings = site.config("prod", lab.settings).settings
    list(single_workflows.write_schedule(site.folder, "prod", forge, settings, site.environment))
    file = site.folder / pipeline_files.find_single_workflow_path(forge, "schedule", "prod")
    (command,) = re.findall(r"-m pic\.cli\.schedule (.*)", file.read_text())
    return start_job(lab, forge, schedule.run, [*command.replace(without, "").split(), *flags])


def run_pipeline(lab, forge, *, has_input=True):
    """Run the job `up` with the variable that the full pipeline gives it."""
    name = "PIC_INPUT_CHECK_PROTECTION"
    if forge == "github":
        header = pipelines.load(pipelines.ACTION)
        (step,) = (step for step in header["runs"]["steps"] if name in step.get("env", ()))
        given = pipelines.jobs()["pic-up/up"]["steps"][-1]["with"]
        value = given[re.search(r"inputs\.(\S+)", step["env"][name])[1]]
    else:
        header = pipelines.load(pipelines.COMPONENT)["spec"]
        value = pipelines.gitlab_jobs()["pic-up-prod"]["variables"][name]
    if not has_input:
        value = header["inputs"]["check-protection"]["default"]
    variables = {"PIC_INPUT_VERB": "up", "PIC_INPUT_STACK": "prod", name: value}
    return start_job(lab, forge, lambda _, environment: pipeline.run(environment), **variables)


def list_unprotected(text):
    """Return the hosts of a failed check whose title says that a protection may be missing."""
    _, *after = re.split("has failed: .*(?:too many|not known to be|does not apply).*", text)
    return re.findall(r"! (\S+) .*\n +cause ", "".join(after))


def fail_next_write(lab):
    lab.server.luck = Luck(Fail(of="write", after=0, status=400, effect=False, once=False))


@on_both_forges
def test_the_schedule_fails_while_a_rule_from_the_dashboard_skips_a_login(lab, forge):
    with allow_path(lab.server, WIKI):
        code, log, summary = run_schedule(lab, forge=forge)
        assert (lab.server.reach(WIKI), code) == ("open", 6)
        assert list_unprotected(log) == list_unprotected(summary) == [WIKI]
        assert NOTHING_TO_DO not in log
        assert says(summary, WIKI, "allow path /*")
        if forge == "github":
            assert f"\n::warning::{WIKI} " in log
        else:
            tests = (lab.site.folder / job_summary.GITLAB_TESTS).read_text()
            assert f'name="{WIKI}"><failure>' in tests

    code, _, summary = run_schedule(lab, forge=forge)
    assert (lab.server.reach(WIKI), code) == ("login", 0)
    assert says(summary, "2 hosts")


@on_both_forges
def test_the_job_up_of_the_full_pipeline_fails_too(lab, forge):
    with allow_path(lab.server, WIKI):
        code, _, summary = run_pipeline(lab, forge)
        assert (code, list_unprotected(summary)) == (6, [WIKI])
        assert json.loads((lab.site.folder / "report.json").read_text())["exitCode"] == 6

    assert run_pipeline(lab, forge)[0] == 0


@on_both_forges
def test_a_job_without_the_flag_fails_too(lab, forge):
    with allow_path(lab.server, WIKI):
        assert run_pipeline(lab, forge, has_input=False)[0] == 6
        assert run_schedule(lab, forge=forge, without=FLAG)[0] == 6


def test_the_warning_about_a_mistyped_role_is_a_sentence(lab):
    lab.expose("wiki", sso_roles="Devs")
    lab.up()
    lab.expose("wiki", sso_roles="Dves")

    code, log, _ = run_schedule(lab)

    assert (code, f"::warning::{WIKI} locks visitors out" in log) == (6, True)


@on_both_forges
def test_the_summary_names_a_blocked_host_and_its_mistake(lab, forge):
    lab.expose("open")
    lab.up()
    lab.expose("open", sso_role="Ops")

    code, log, summary = run_schedule(lab, forge=forge)

    assert code == 6
    assert says(summary.partition("Warnings")[0], host("open"), "sso-role ")
    if forge == "github":
        assert f"\n::warning::{host('open')} is down" in log


@pytest.mark.parametrize("lab", ["pangolin"], indirect=True)
@pytest.mark.parametrize(
    "asked", [{"require_login": "true"}, {"rules": f"{OFFICE}, {NOBODY_ELSE}"}]
)
def test_a_protection_that_an_operator_lacks_fails_the_job(lab, asked):
    lab.expose("open")
    lab.up()
    lab.expose("open", **asked)

    code, _, summary = run_schedule(lab)

    assert code == 6
    assert re.search(rf"! {host('open')} +blocked", summary)


def test_an_offline_site_and_a_refused_host_do_not_fail_the_job(lab):
    for site in lab.server.store.sites.values():
        site["online"] = False
    lab.expose("new", sso="true", tunnel_name="missing")

    code, log, _ = run_schedule(lab)

    assert (code, lab.pic("status").code, lab.server.reach(host("new"))) == (0, 6, "nothing")
    assert f"::warning::{host('new')} is refused" in log


@pytest.mark.parametrize("lab", ["pangolin-api", "pangolin"], indirect=True)
def test_a_block_that_is_not_written_is_named_until_a_run_deploys_it(lab):
    lab.expose("wiki", sso="true", block_access="true")
    fail_next_write(lab)

    code, log, summary = run_schedule(lab)
    assert (code, list_unprotected(log), list_unprotected(summary)) == (6, [WIKI], [WIKI])
    assert "1 resource failed" in summary

    lab.server.luck = Luck()
    # With the flag, the run in which an operator's host gains its block would fail.
    assert lab.up().code == 0
    code, _, summary = run_schedule(lab)
    assert code == 0
    assert says(summary.splitlines()[-1], "2 hosts")


with_operator = pytest.mark.parametrize("lab", ["pangolin"], indirect=True)
UNCONFIRMED = {
    "error": {"status": "Error", "conditions": [{"type": "Ready", "message": "conflict"}]},
    "silent": {},
    "creating": {"status": "Creating"},
    "stale": {"status": "Ready", "observedGeneration": 1},
}


def write_status(lab, name, status):
    for body in lab.site.cluster.all("PangolinResource"):
        if body["spec"]["name"] == name:
            body["metadata"]["generation"] = 2
            body["status"] = status


@with_operator
@pytest.mark.parametrize("answer", UNCONFIRMED)
def test_a_protected_host_fails_the_job_until_the_operator_confirms_it(lab, answer):
    lab.expose("open")
    lab.up()
    write_status(lab, WIKI, UNCONFIRMED[answer])
    write_status(lab, host("open"), UNCONFIRMED[answer])

    code, _, summary = run_schedule(lab)
    assert (code, list_unprotected(summary)) == (6, [WIKI])
    assert says(summary, WIKI)

    write_status(lab, WIKI, {"status": "Ready"})
    assert run_schedule(lab)[0] == 0


@with_operator
@pytest.mark.parametrize("answer", UNCONFIRMED)
def test_without_the_flag_only_an_error_of_the_operator_fails_the_run(lab, answer):
    lab.expose("open")
    lab.up()
    write_status(lab, WIKI, UNCONFIRMED[answer])
    write_status(lab, host("open"), UNCONFIRMED[answer])

    run = lab.up()

    assert (run.code, list_unprotected(run.err)) == ((6, [WIKI]) if answer == "error" else (0, []))


@with_operator
def test_without_the_flag_a_silent_operator_fails_no_correct_edit(lab):
    lab.site.cluster.operator_status = {}
    codes = []
    for annotations in ({}, {"sso": "true"}, {"sso": "true", "block_access": "true"}):
        lab.expose("new", **annotations)
        codes += [lab.up().code, lab.up().code]

    assert codes == [0] * 6


@with_operator
def test_a_surplus_backend_of_a_ready_object_is_no_missing_protection(lab):
    write_status(lab, WIKI, {"status": "Ready", "targetCount": 2})

    assert (lab.up(FLAG).code, lab.pic("status").code) == (0, 6)


@with_operator
def test_the_operator_has_until_the_next_run_to_answer(lab):
    lab.site.cluster.operator_status = {}
    lab.expose("new", sso="true", block_access="true")

    first, second = lab.up(FLAG), lab.up(FLAG)

    assert (first.code, second.code, list_unprotected(second.err)) == (0, 6, [host("new")])


@with_operator
def test_with_the_flag_a_block_for_an_existing_host_fails_its_one_run(lab):
    lab.expose("wiki", sso="true", block_access="true")

    first, second = lab.up(FLAG), lab.up(FLAG)

    assert (first.code, list_unprotected(first.err), second.code) == (6, [WIKI], 0)


@with_operator
def test_a_stack_that_names_neither_target_nor_tunnels_ends_with_2_until_it_has_an_object(lab):
    unnamed = {"targets": None, "tunnelNamespace": None}
    assert lab.up(**unnamed).code != 2

    with new_lab() as fresh:
        fresh.expose("wiki")
        run = fresh.up(**unnamed, resourceSchema="targets", defaultTunnel="home")
        assert (run.code, "pic:targets" in run.err) == (2, True)


@with_operator
def test_a_straight_switch_to_the_api_neither_deletes_nor_verifies_the_operators_hosts(lab):
    register = lab.register
    lab.settings["targets"] = ["pangolin-api"]

    diff = lab.pic("diff")
    code, _, summary = run_schedule(lab)

    assert (code, lab.register) == (6, register)
    assert "deleted" not in diff.out + lab.pic("explain", WIKI).out
    assert says(summary.splitlines()[-1], "2 hosts")


@with_operator
def test_explain_does_not_vouch_for_the_login_of_an_operator(lab):
    lab.expose("open")
    lab.up()

    (line,) = re.findall(r"protection +not checked .*", lab.pic("explain", WIKI).out)

    assert says(line, "login", "1.20")
    assert "1.20" not in lab.pic("explain", host("open")).out


def test_a_hold_does_not_hide_an_open_host(lab):
    lab.expose("shop")
    assert run_schedule(lab)[0] == 8

    with allow_path(lab.server, WIKI):
        code, _, summary = run_schedule(lab)
        assert (code, list_unprotected(summary)) == (6, [WIKI])
        assert summary.index(WIKI) < summary.index(SHOP)
        assert run_schedule(lab, "--allow-held")[0] == 6


def test_an_approved_loss_of_a_login_passes(lab):
    lab.expose("shop")
    (held,) = lab.up().report["held"]

    code, _, _ = run_schedule(lab, f"--acknowledge={held['digest']}")

    assert (code, lab.server.reach(SHOP)) == (0, "open")


def test_a_refused_run_keeps_its_exit_code_and_names_the_open_host(lab):
    with allow_path(lab.server, WIKI):
        code, log, summary = run_schedule(lab, "--config=ingressClasses=other")

    assert (code, list_unprotected(log), list_unprotected(summary)) == (3, [WIKI], [WIKI])


def test_the_check_plans_with_the_overrides_of_the_run(lab):
    lab.settings["pangolinOrg"] = "other"

    assert run_schedule(lab, "--config=pangolinOrg=home")[0] == 0


def test_a_key_that_may_not_read_the_rules_fails_the_job(lab):
    lab.server.forbid("listResourceRules", "getResourcePolicy")

    with allow_path(lab.server, WIKI):
        code, _, summary = run_schedule(lab)

    assert (code, list_unprotected(summary)) == (6, [WIKI])
    assert says(summary, WIKI)


def count_requests(lab, **options):
    before = len(lab.server.log)
    assert run_schedule(lab, **options)[0] == 0
    return len(lab.server.log) - before


def test_a_pangolin_that_answers_only_for_its_lists_fails_the_job(lab):
    of_run = count_requests(lab, without=FLAG)
    lab.server.luck = Luck(Fail(of="request", after=of_run, status=503, effect=False, once=False))

    code, _, summary = run_schedule(lab)

    assert code == 5
    assert says(summary, "pangolin-api", "not read")


def test_status_advises_a_full_run_only_if_the_schedule_lacks_the_flag(lab):
    lab.expose("team", sso_roles="Ops")
    run_schedule(lab)
    lab.server.store.targets_of(lab.ids[host("team")])[0]["priority"] = 999
    file = lab.site.folder / pipeline_files.find_single_workflow_path("github", "schedule", "prod")
    workflow = file.read_text().replace(FLAG, f"--state-namespace=pic {FLAG}")

    file.write_text(workflow)
    assert "Run the scheduled job\n" in lab.pic("status").out

    file.write_text(workflow.replace(FLAG, ""))
    assert "--full" in lab.pic("status").out


def test_the_hosts_are_not_judged_by_another_cluster(lab):
    with allow_path(lab.server, WIKI):
        code, _, summary = run_schedule(lab, f"--config=clusterId={NEW_CLUSTER}")

    assert (code, list_unprotected(summary)) == (3, [])


def test_wrong_settings_are_reported_once(lab):
    result = lab.up(FLAG, maxRemovals="many")

    assert (result.code, result.err.count("maxRemovals")) == (2, 1)


def test_the_name_of_a_role_is_neither_a_command_nor_markdown(lab):
    lab.expose("wiki", sso_roles="Devs")
    (held,) = lab.up().report["held"]
    assert lab.up(acknowledge=held["digest"]).code == 0
    role = lab.server.store.role("home", "a\n::error::b\r# c\x1b[2J")
    lab.server.ask("POST", f"/resource/{lab.ids[WIKI]}/roles", {"roleIds": [role]})
    fail_next_write(lab)

    code, log, summary = run_schedule(lab)

    assert (code, "::error::b" in summary, "\x1b" in log + summary) == (6, True, False)
    assert not any(line.lstrip().startswith("::error") for line in log.splitlines())
    assert all(line.startswith("    ") for line in summary.splitlines()[1:] if line)


def test_a_pod_gets_the_result_as_the_last_line_of_its_log(lab):
    flags = FLAG, "--log-only", "--log-format=json"
    with allow_path(lab.server, WIKI):
        failed = lab.up(*flags)
    passed = lab.up(*flags)

    assert (failed.code, failed.out, passed.code, passed.out) == (6, "", 0, "")
    assert WIKI in failed.err.splitlines()[-1]
    assert "2 hosts" in passed.err.splitlines()[-1]


def test_the_check_costs_the_requests_that_the_manual_names(lab):
    assert count_requests(lab) - count_requests(lab, without=FLAG) == 4 + 2 * 2


def test_the_history_says_that_it_lacks_the_runs_of_a_schedule(lab):
    missing = "runs of the scheduled job are missing"
    assert missing not in lab.pic("history").out

    run_schedule(lab)

    assert missing in lab.pic("history").out
