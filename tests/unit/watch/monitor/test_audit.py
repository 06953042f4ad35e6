"""Tests that the watcher reads all hosts in turn, and repairs or reports what it finds."""

import copy
import io
import json
import sys
from contextlib import suppress
from dataclasses import replace
from types import SimpleNamespace

import pytest

from dev.harness.faults import Fault
from dev.pangolin_api.profiles import PROFILES, V1_17
from pic.core.errors import TargetError
from pic.model.published import DetailLevel
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.host_reading import IN_FLIGHT
from pic.watch.runner.run_report import RunReport
from pic.watch.status import handover
from tests.support.api import ingress
from tests.support.auditing import Watching
from tests.support.evaluators import refill
from tests.support.publishing import HOST, LISTS, publishing
from tests.unit.cli.watcher.test_finding import Cluster

ALLOW_ALL = {"action": "ACCEPT", "match": "PATH", "value": "/*", "priority": 1}
KINDS = (
    {},
    {"sso": "true"},
    {"sso": "true", "sso_roles": "Devs"},
    {"block_access": "true"},
    {"rules": "deny cidr 10.0.0.0/8"},
)
SMALL_BUDGET = 40


@pytest.fixture
def stack(tmp_path):
    with publishing(tmp_path) as stack:
        stack.server.store.role("home", "Devs")
        stack.server.store.role("home", "Ops")
        yield stack


def many(count, kinds=KINDS):
    return [ingress(f"h{n}", f"h{n}.example.com", **kinds[n % len(kinds)]) for n in range(count)]


def watching(stack, *ingresses, budget=None):
    stack.ingresses(*ingresses)
    stack.deploy()
    watcher = Watching(stack, budget)
    watcher.resync()
    return watcher


def skip_login(stack, host=HOST):
    path = f"/resource/{stack.id_of(host)}"
    stack.server.ask("PUT", f"{path}/rule", ALLOW_ALL)
    stack.server.ask("POST", path, {"applyRules": True})
    assert stack.server.reach(host) == "open"


@pytest.mark.slow
@pytest.mark.parametrize("lacking", [(), ("getResourcePolicy", "listAccessTokens")])
def test_an_idle_resync_sends_no_request_twice_and_starts_no_run(stack, lacking):
    stack.server.forbid(*lacking)
    watcher = watching(stack, *many(10))
    runs, published = watcher.runs.count, len(watcher.publications.handed)

    requests = watcher.resync()

    assert sorted(requests) == sorted(set(requests))
    assert sum("/targets" in it for it in requests) == 10
    assert (watcher.runs.count, len(watcher.publications.handed)) == (runs, published + 1)


@pytest.mark.slow
def test_hosts_with_a_login_come_first_and_the_others_follow_within_the_budget(stack):
    watcher = watching(stack, *many(24, KINDS[:2]), budget=SMALL_BUDGET)
    first = watcher.read_whole()

    sent = [len(watcher.resync()) for _ in range(3)]

    assert {stack.server.reach(host) for host in first} == {"login"}
    assert max(sent) <= len(LISTS) + SMALL_BUDGET
    assert len(watcher.read_whole()) == 24


@pytest.mark.slow
def test_the_first_status_waits_for_the_first_audit(stack):
    first, *_ = watching(stack, *many(10)).publications.handed

    assert [it.question.level for it in first.readings.values()] == [DetailLevel.WHOLE] * 10


@pytest.mark.slow
def test_a_status_is_published_although_each_turn_outlasts_its_resync(stack):
    watcher = watching(stack, *many(10))
    watcher.loop.intervals = replace(watcher.loop.intervals, resync=0.015)
    watcher.publications.handed.clear()

    for _ in range(6):
        watcher.resync()

    assert watcher.publications.handed


def test_a_new_host_is_read_without_waiting_for_a_resync(stack):
    watcher = watching(stack, *many(1))
    stack.ingresses(*many(2))
    refill(watcher.evaluator)

    watcher.resync()

    assert watcher.read_whole() == {"h0.example.com", "h1.example.com"}


@pytest.mark.slow
def test_a_rule_that_skips_a_login_is_an_alarm_until_it_is_gone(stack):
    watcher = watching(stack, ingress("web", HOST, sso="true"))
    skip_login(stack)

    watcher.resync()
    runs = watcher.runs.count
    watcher.resync()
    assert (watcher.alarms, watcher.runs.count) == (1, runs)
    # The register has it too, for reviews and for the next watcher.
    assert stack.read_context().memory.register.hosts[HOST].unmanaged.rules

    stack.server.ask("POST", f"/resource/{stack.id_of()}", {"applyRules": False})
    watcher.resync()
    assert watcher.alarms == 0


def test_a_resource_that_has_left_pic_is_an_alarm_only_while_it_lacks_its_login(stack):
    watcher = watching(stack, ingress("web", HOST, sso="true"))
    path = f"/resource/{stack.id_of()}"
    alarms = []

    for edit in ({"niceId": "my-wiki"}, {"sso": False}, {"sso": True}):
        stack.server.ask("POST", path, edit)
        # The first resync sees the edit in the list, and the second reads the resource.
        watcher.resync()
        watcher.resync()
        alarms.append(
            [(fault.risk, len(fault.sources)) for fault in watcher.evaluator.found.risks.values()]
        )

    assert alarms == [[], [("not-in-force", 1)], []]


@pytest.mark.slow
def test_many_hosts_with_a_fault_do_not_keep_the_others_from_their_turn(stack):
    watcher = watching(stack, *many(14, KINDS[1:2]), budget=SMALL_BUDGET)
    for number in range(14):
        skip_login(stack, f"h{number}.example.com")

    for _ in range(5):
        watcher.resync()

    assert watcher.alarms == 14


@pytest.mark.slow
def test_paths_and_roles_of_a_restored_backup_are_repaired(stack):
    shop = "shop.example.com"
    web = ingress("web", HOST)
    watcher = watching(stack, web, ingress("shop", shop, sso="true", sso_roles="Devs,Ops"))
    backup = copy.deepcopy(vars(stack.server.store))
    web["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/public"
    stack.ingresses(web, ingress("shop", shop, sso="true", sso_roles="Ops"))
    refill(watcher.evaluator)
    watcher.resync()
    vars(stack.server.store).update(backup)
    assert stack.read_context(everything=True).changes.names == {HOST, shop}

    watcher.resync()

    assert stack.server.reach(HOST, "/private") != "open"
    assert not stack.read_context(everything=True).changes
    assert (watcher.alarms, watcher.loop.health.values.live.errors) == (0, 0)


def test_a_block_from_the_dashboard_stays_and_starts_no_further_runs(stack):
    watcher = watching(stack, ingress("web", HOST))
    stack.server.ask("POST", f"/resource/{stack.id_of()}", {"blockAccess": True})
    watcher.resync()
    runs = watcher.runs.count

    requests = watcher.resync()

    assert (stack.server.reach(HOST), watcher.runs.count) == ("blocked", runs)
    assert sorted(requests) == sorted(set(requests))


def test_an_old_reading_does_not_undo_what_another_run_has_deployed(stack):
    watcher = watching(stack, ingress("web", HOST, sso="true", sso_roles="Devs,Ops"))
    stack.ingresses(ingress("web", HOST, sso="true", sso_roles="Ops"))
    stack.deploy()
    refill(watcher.evaluator)

    watcher.evaluator.evaluate()

    assert not watcher.evaluator.found.errors


def test_an_alarm_outlasts_a_key_that_is_revoked_during_a_turn(stack):
    watcher = watching(stack, ingress("web", HOST, sso="true"))
    skip_login(stack)
    watcher.resync()
    watcher.audit.begin_turn()
    stack.server.store.keys.clear()

    watcher.resync()

    assert (watcher.alarms, watcher.audit.is_busy, watcher.read_whole()) == (1, False, {HOST})


@pytest.mark.slow
def test_the_status_has_what_the_audit_has_found_and_asks_pangolin_nothing(
    stack, monkeypatch, capsys
):
    cluster = Cluster(stack, monkeypatch, capsys)
    watcher = watching(stack, ingress("web", HOST, sso="true", sticky_session="true"), *many(5))
    skip_login(stack)
    watcher.resync()
    stack.server.log.clear()

    with handover.write_temporary_file(watcher.publications.handed[-1]) as file:
        monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(file.read())))
    cluster.publish(**{handover.HANDOVER_VARIABLE: "1"})

    explained = json.loads(cluster.anywhere("explain", "h1.example.com", "--output", "json")[1])
    assert {it["basis"] for it in explained["hosts"][0]["knowledge"]} == {"read"}
    code, out, _ = cluster.anywhere("status", "--output", "json")
    rows = json.loads(out)["resources"]
    assert (code, stack.server.log) == (6, [])
    assert [(it["host"], it["access"]) for it in rows if it["state"] != "ready"] == [
        (HOST, "public")
    ]


def finish_turn(watcher):
    watcher.audit.begin_turn()
    while watcher.audit.is_busy:
        watcher.evaluator.advance_audit()


def test_a_turn_goes_on_with_a_key_that_has_replaced_the_old_one(stack):
    watcher = watching(stack, *many(IN_FLIGHT + 1, KINDS[:1]))
    watcher.audit.begin_turn()
    watcher.evaluator.advance_audit()
    assert watcher.audit.is_busy
    keys = stack.server.store.keys
    name, _, secret = stack.server.key.partition(".")
    keys["next"] = keys.pop(name)
    watcher.evaluator.environment = {**stack.environment, KEY: f"next.{secret}"}

    watcher.audit.reconnect()
    with suppress(TargetError):
        watcher.evaluator.advance_audit()

    assert [reading.problem for reading in watcher.audit.recent.values() if reading.problem] == []
    assert len(watcher.audit.recent) == IN_FLIGHT + 1


def move_path(stack, path="/old", host=HOST):
    for target in stack.server.store.targets_of(stack.id_of(host)):
        target.update(path=path, pathMatchType="prefix")


@pytest.mark.slow
@pytest.mark.parametrize("version", sorted({V1_17, *PROFILES}))
def test_each_version_of_pangolin_is_repaired_and_then_left_alone(tmp_path, version):
    with publishing(tmp_path, version) as stack:
        stack.server.store.role("home", "Devs")
        watcher = watching(stack, ingress("web", HOST), *many(5))
        move_path(stack)
        watcher.resync()
        runs = watcher.runs.count

        requests = watcher.resync()

        assert not stack.read_context(everything=True).changes
        assert (watcher.runs.count, watcher.alarms) == (runs, 0)
        assert sorted(requests) == sorted(set(requests))


@pytest.mark.slow
def test_rules_are_read_once_although_the_key_may_not_list_targets(stack):
    watcher = watching(stack, *many(5))
    stack.server.forbid("listTargets")

    requests = watcher.resync()

    assert sorted(requests) == sorted(set(requests))


def test_a_host_that_never_answers_does_not_keep_the_others_from_their_turn(stack):
    stack.ingresses(ingress("web", HOST, sso="true"), *many(4, KINDS[:1]))
    stack.deploy()
    stack.server.inject(Fault("drop", path=f"/resource/{stack.id_of()}$", times=1000))
    watcher = Watching(stack)

    for _ in range(3):
        requests = watcher.resync()

    assert len(watcher.read_whole()) == 4
    # Each attempt may take five seconds, and the Lease lasts for fifteen.
    assert sum(it.endswith(f"resource/{stack.id_of()}") for it in requests) == 2


@pytest.mark.slow
def test_the_errors_of_one_bad_turn_end_with_the_next(stack):
    watcher = watching(stack, *many(45, KINDS[:1]))
    watcher.audit.budget = SMALL_BUDGET
    stack.server.inject(Fault("answer", path="/targets", status=500, times=1000))
    watcher.resync()
    assert watcher.evaluator.found.errors
    stack.server.heal()

    watcher.resync()

    assert not watcher.evaluator.found.errors


def test_a_doubt_outlasts_a_run_that_has_failed(stack):
    watcher = watching(stack, ingress("web", HOST))
    move_path(stack)
    finish_turn(watcher)
    watcher.evaluator.evaluate()

    watcher.audit.record_run_end(has_deployed=False)
    watcher.evaluator.evaluate()

    assert watcher.audit.doubted == {stack.id_of()}


@pytest.mark.slow
def test_a_resync_sends_no_request_twice_while_the_guard_refuses_the_run(stack):
    watcher = watching(stack, *many(5))
    stack.ingresses()
    refill(watcher.evaluator)
    assert watcher.evaluator.evaluate()[0].result.refusal
    stack.server.log.clear()

    watcher.evaluator.evaluate()
    finish_turn(watcher)
    watcher.evaluator.evaluate(read_targets=False)

    requests = [str(it) for it in stack.server.log]
    assert sorted(requests) == sorted(set(requests))


def test_a_new_leader_raises_no_alarm_from_what_it_read_in_its_last_term(stack):
    watcher = watching(stack, ingress("web", HOST, sso="true", rules="deny cidr 10.0.0.0/8"))
    stack.server.ask("POST", f"/resource/{stack.id_of()}", {"applyRules": False})
    finish_turn(watcher)
    leader = SimpleNamespace(
        hold=lambda: False, problem="", sees_live_holder=True, release=lambda: None
    )
    watcher.loop.leader = leader
    assert watcher.resync() == []
    stack.deploy()

    watcher.evaluator.evaluate()

    assert not watcher.evaluator.found.risks


def test_runs_that_keep_failing_neither_slow_nor_mute_the_audit(stack, monkeypatch):
    watcher = watching(stack, ingress("web", HOST, sso="true"))
    starts = []

    def fail(now, _):
        starts.append(now)
        watcher.runs.report = RunReport(6, temporary=True, raw={"version": 1, "exitCode": 6})

    monkeypatch.setattr(watcher.runs, "start", fail)
    watcher.evaluator.deployed = None
    watcher.loop.intervals = replace(watcher.loop.intervals, resync=15)
    watcher.resync()
    skip_login(stack)

    watcher.resync()

    assert (watcher.alarms, len(starts)) == (1, 1)


@pytest.mark.slow
def test_only_the_first_status_waits_for_a_turn(stack):
    watcher = watching(stack, *many(10))
    watcher.publications.handed.clear()
    watcher.publications.record_run_end("")

    watcher.ticks.until += 0.005  # one round, in which the next turn begins
    watcher.loop.run()

    assert (watcher.audit.is_busy, len(watcher.publications.handed)) == (True, 1)


@pytest.mark.slow
def test_each_rule_that_skips_a_held_login_is_logged(stack):
    watcher = watching(stack, ingress("web", HOST, sso="true"))
    stack.ingresses(ingress("web", HOST))
    refill(watcher.evaluator)
    resource = f"/resource/{stack.id_of()}"
    stack.server.ask("POST", resource, {"applyRules": True})

    for priority, path in enumerate(("/api/*", "/admin/*"), start=1):
        rule = {**ALLOW_ALL, "value": path, "priority": priority}
        stack.server.ask("PUT", f"{resource}/rule", rule)
        watcher.resync()
    watcher.resync()

    assert watcher.alarms == 1
    assert sum(it.startswith("protection not in force") for it in watcher.lines) == 2
    assert not any("LoginSkipped" in it for it in watcher.lines)


def test_the_watcher_itself_logs_once_that_pangolin_was_not_read(stack):
    watcher = watching(stack, *many(1))
    stack.server.store.keys.clear()

    watcher.resync()
    watcher.resync()

    assert sum(it.startswith("pangolin-api was not read") for it in watcher.lines) == 1


def test_the_hosts_of_a_step_do_not_wait_in_turn_for_a_silent_pangolin(stack):
    watcher = watching(stack, *many(4, KINDS[:1]))
    stack.server.inject(Fault("drop", path=r"/resource/\d+", times=1000))
    stack.server.log.clear()

    with pytest.raises(TargetError):
        finish_turn(watcher)

    # One request with its retry.
    assert sum("resource/" in str(it) for it in stack.server.log) == 2
