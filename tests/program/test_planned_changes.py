"""Tests the block of changes that a plain `pulumi up` and its preview log."""

import re

import pytest

from pic.backend import processes
from pic.report.layout import blocks
from pic.report.plans.engine_plan import OF_WHOLE_RUN, OWN_RECORDS, PLANNED, REFUSED
from tests.support.api import (
    REGISTER,
    deselected_ingress,
    fill_cluster,
    ingress,
    live_object,
)
from tests.support.wording import says

A, B, Z = "a.example.com", "b.example.com", "z.example.com"


@pytest.mark.parametrize("preview", [False, True])
def test_a_public_host_comes_before_one_with_a_login(api, run, preview):
    fill_cluster(api, [ingress("wiki", A, sso="true"), ingress("shop", B)])

    [(level, plan)] = run(preview=preview).plans

    assert level == "INFO"
    assert re.findall(r"\+ (\S+) +(\w+)", plan) == [(B, "PUBLIC"), (A, "login")]
    assert says(plan, PLANNED, "2 to add", OWN_RECORDS)


def test_a_run_without_changes_is_silent(api, run):
    fill_cluster(api, [])

    assert run().plans == []


def test_a_change_of_the_register_alone_is_explained(api, run):
    fill_cluster(api, [ingress("web", A)])
    [host] = [resource["object"] for resource in run().resources if resource["name"] == A]
    fill_cluster(api, [ingress("web", A)], host)
    api.set_objects(REGISTER)

    assert run(preview=True).plans == [("INFO", OWN_RECORDS)]


@pytest.mark.parametrize("operation", ["refresh", "destroy"])
def test_only_a_deployment_has_a_plan(api, run, monkeypatch, operation):
    fill_cluster(api, [ingress("web", A)])
    monkeypatch.setattr(processes, "read_cli_arguments", lambda: (operation, "--run-program"))

    assert run(preview=True).plans == []


@pytest.mark.parametrize("words", [None, ("up", "--target", "urn")])
def test_a_run_that_may_skip_steps_says_what_the_plan_is_for(api, run, monkeypatch, words):
    fill_cluster(api, [ingress("web", A)])
    monkeypatch.setattr(processes, "read_cli_arguments", lambda: words)

    assert OF_WHOLE_RUN in run(preview=True).plans[0][1]


@pytest.mark.parametrize("preview", [False, True])
def test_refused_changes_are_not_called_planned(api, run, state_engine, preview):
    fill_cluster(api, [deselected_ingress(A)], live_object(A))
    state_engine.keys = [("prod", f"pic-{A}")]

    [(_, plan)] = run(preview=preview).plans

    assert says(plan, REFUSED, A)


def test_many_new_hosts_hide_no_lost_login_and_no_removal(api, run, state_engine):
    protected = live_object(Z)
    protected["spec"]["httpConfig"]["sso"] = True
    new = [f"h{number}.example.com" for number in range(blocks.MANY + 7)]
    fill_cluster(api, [ingress("web", Z, *new)], protected, live_object(A))
    state_engine.keys = [("prod", f"pic-{host}") for host in (A, Z)]

    [(level, plan)] = run({"pic:maxWeakened": "1"}, preview=True).plans

    assert (level, plan.count("  + ")) == ("WARNING", blocks.MANY)
    assert says(plan, f"! {Z}", f"- {A}", "7 more", "pic diff")


@pytest.mark.parametrize("flags", ["--stack acme/prod", "-s acme/prod", "--stack=acme/prod"])
def test_an_approval_names_the_stack_if_the_user_has(api, run, monkeypatch, flags):
    fill_cluster(api, [deselected_ingress(A)], live_object(A))
    monkeypatch.setattr(processes, "read_cli_arguments", lambda: ("up", *flags.split()))

    assert "pulumi up --stack acme/prod" in str(run().error)


def test_a_path_cannot_start_a_colour_code_of_pulumi(api, run):
    source = ingress("web", A)
    source["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/<{%20"
    fill_cluster(api, [source])

    result = run(preview=True)

    logged = str([result.plans, result.log])
    assert ("{%20" in logged, "<{%" in logged) == (True, False)


def test_a_text_of_a_user_is_no_command_for_a_runner(api, run):
    fill_cluster(api, [ingress("web", A, sso="##[error]boo")])

    logged = str(run(preview=True).log)
    error = str(run({"pic:maxRemovals": "##[error]boo"}).error)

    for text in (logged, error):
        assert "error]boo" in text
        assert "##[" not in text


@pytest.mark.parametrize("preview", [False, True])
def test_a_removal_names_the_refused_host_of_its_ingress(api, run, state_engine, preview):
    sources = [ingress("web", "*.example.com"), ingress("shop", B)]
    fill_cluster(api, sources, live_object(A))
    state_engine.keys = [("prod", f"pic-{A}")]

    [(_, plan)] = run(preview=preview).plans

    assert re.search(rf"- {A} .*\*\.example\.com.*InvalidHost", plan)
