"""Both targets on the real engine: records follow the Ingresses, and nothing else changes.

The demo of Pi-hole shows the usual life of a stack.
"""

import json
import os
import signal
from dataclasses import replace

import pytest

from dev.controlplane import ControlPlane
from dev.harness.faults import Fault
from dev.pihole import QUICK, PiHole
from dev.toolchain import Toolchain
from tests.engine.destroying import destroy
from tests.engine.policies import denied
from tests.engine.processes import is_pic, only
from tests.engine.records import IP, MANUAL, OTHER_IP, Registry, set_registry
from tests.engine.stage import PicRun
from tests.support.waiting import until, until_moment


def test_a_plain_pulumi_up_registers_and_imports_and_pic_up_deletes_what_the_state_lacks(
    registry: Registry,
) -> None:
    stage, www = registry.stage, registry.stage.host("www")
    stage.settings(maxRemovals=9)
    registry.register("web", "www", "old")

    assert (stage.up().code, registry.ours) == (0, registry.lines("old", "www"))
    assert registry.managed() == {"web": f"{stage.host('old')},{www}"}
    assert [reason for _, reason, _ in stage.events()] == ["AddressGuess"] * 2 + ["Created"] * 4

    stage.lose_state()
    registry.register("web", "www", "old", ip=OTHER_IP)
    writes = registry.pihole.writes
    preview = stage.preview()
    assert registry.pihole.writes == writes

    steps = [(op, name) for name in (www, f"{www}/A") for op in ("import", "update")]
    for run in (preview, stage.up()):
        assert (run.code, [step for step in run.steps if www in step[1]]) == (0, steps)
        assert run.warnings == ()
    assert registry.ours == registry.lines("old", "www", ip=OTHER_IP)

    stage.lose_state()
    registry.register("web", "www", ip=OTHER_IP)

    assert stage.pic("up").code == 0
    assert registry.ours == registry.lines("www", ip=OTHER_IP)
    assert (registry.remembered, list(stage.identities())) == ([f"{www}/A"], [www])


@pytest.mark.weekly
def test_one_target_fails_without_the_other_and_can_be_removed_once_it_is_empty(
    registry: Registry,
) -> None:
    registry.stage.settings(maxRemovals=9)
    registry.register("web", "www", "shop")
    assert registry.stage.pic("up").code == 0

    _a_failed_resource_stops_no_record_no_repair_and_no_delete(registry)
    _an_unread_pi_hole_stops_no_resource_and_loses_no_record(registry)
    _a_target_can_be_removed_once_no_ingress_wants_it(registry)


def _a_failed_resource_stops_no_record_no_repair_and_no_delete(registry: Registry) -> None:
    stage = registry.stage
    registry.pihole.lines = [line for line in registry.pihole.lines if "shop." not in line]
    registry.register("web", "shop", "bad")

    with denied(stage, "bad"):
        failed = stage.pic("up", "--log-format", "json")

    assert (failed.code, "RecordsLost" in failed.err) == (6, True), failed
    assert registry.ours == registry.lines("bad", "shop")
    assert list(stage.identities()) == [stage.host("shop")]
    assert _logged_records(failed) == [
        ("dns record created", stage.host("bad")),
        ("dns record created", stage.host("shop")),
        ("dns record deleted", stage.host("www")),
    ]


def _logged_records(run: PicRun) -> list[tuple[str, str]]:
    lines = [json.loads(line) for line in run.err.splitlines() if line.startswith("{")]
    return sorted((it["msg"], it["host"]) for it in lines if it["msg"].startswith("dns record"))


def _an_unread_pi_hole_stops_no_resource_and_loses_no_record(registry: Registry) -> None:
    stage = registry.stage
    registry.register("web", "docs", "bad")

    failed = stage.pic("up", PIHOLE_PASSWORD="wrong")  # noqa: S106

    assert failed.code == 5, failed
    failures = failed.report["failures"]
    assert [(it["target"], it["host"], it["class"]) for it in failures] == [("pihole", "", "auth")]
    assert sorted(stage.identities()) == [stage.host("bad"), stage.host("docs")]
    assert registry.ours == registry.lines("bad", "shop")


def _a_target_can_be_removed_once_no_ingress_wants_it(registry: Registry) -> None:
    stage = registry.stage
    stage.ingress("web", "docs", "bad")

    emptied = stage.pic("up")
    registry.targets("pangolin")

    assert (emptied.code, stage.pic("up").code) == (0, 0)
    assert (registry.ours, registry.remembered, registry.managed()) == ([], [], {"web": None})
    assert len(stage.identities()) == 2


@pytest.mark.weekly
def test_a_new_pi_hole_gets_every_record_and_a_copy_of_the_stack_empties_the_old_one(
    registry: Registry, plane: ControlPlane, tools: Toolchain
) -> None:
    stage = registry.stage
    registry.targets("pihole")
    registry.register("web", "www", "shop")
    stage.pic("up")
    with (
        PiHole(password=registry.pihole.password, records=MANUAL) as new_pihole,
        set_registry(plane, tools, registry.pihole, ["pihole"]) as leaving,
    ):
        moved = replace(registry, pihole=new_pihole)
        stage.settings(piholeUrl=new_pihole.url)

        assert stage.pic("up").code == 0
        assert moved.ours == registry.ours == registry.lines("www", "shop")
        assert stage.pic("up").is_idle

        leaving.stage.settings(stackId=stage.stack_id, registerNamespace=stage.name)

        assert destroy(leaving.stage).code == 0
        assert (registry.ours, moved.ours) == ([], registry.lines("www", "shop"))
        assert (moved.foreign, moved.is_at_rest()) == (MANUAL, True)


def test_an_interrupted_or_killed_run_leaves_no_session_and_the_next_run_finishes_it(
    plane: ControlPlane, tools: Toolchain
) -> None:
    # Slow enough that the signal comes in time.
    slow = replace(QUICK, put=0.5, patch=0.5)
    with (
        PiHole(records=MANUAL, pace=slow) as pihole,
        set_registry(plane, tools, pihole, ["pihole"]) as registry,
    ):
        stage = registry.stage
        words = [f"h{number}" for number in range(24)]
        registry.register("web", *words)

        for number in (signal.SIGINT, signal.SIGKILL):
            stop(registry, number)
            until(lambda: not stage.workspace.processes(), "all processes have ended")
            assert registry.is_at_rest()
            assert len(registry.ours) < len(words)

        assert stage.pic("up").code == 0
        assert registry.ours == registry.lines(*words)
        assert len(registry.remembered) == len(words)
        assert (registry.foreign, registry.is_at_rest()) == (MANUAL, True)


def stop(registry: Registry, number: signal.Signals) -> None:
    """Send pic a signal as soon as it has registered another record."""
    workspace, before = registry.stage.workspace, len(registry.pihole.lines)
    command = (str(workspace.python), "-m", "pic", "up", "--stack", registry.stage.name)
    # With fewer steps at once, the first write has only a part of the records.
    with workspace.start(*command, env={"PULUMI_PARALLEL": "2"}) as process:
        until_moment(lambda: len(registry.pihole.lines) > before, "another record")
        assert process.poll() is None, process.communicate()[0]
        os.kill(only(registry.stage, is_pic), number)
        process.communicate(timeout=60)


@pytest.mark.weekly
def test_without_markers_only_our_records_are_changed_and_deleted(
    plane: ControlPlane, tools: Toolchain
) -> None:
    manual = ("192.168.1.2 printer.lan",)
    with (
        PiHole(api="dns-local", records=manual) as pihole,
        set_registry(plane, tools, pihole, ["pihole"]) as registry,
    ):
        registry.stage.settings(piholeApi="dns-local", maxRemovals=9)
        registry.register("web", "www", "shop")
        assert registry.stage.pic("up").code == 0
        registry.register("web", "www", ip=OTHER_IP)

        run = registry.stage.pic("up")
        assert (run.code, run.changed) == (0, {"delete": 1, "update": 1})
        assert sorted(pihole.lines) == sorted((*manual, *registry.lines("www", ip=OTHER_IP)))


@pytest.mark.weekly
def test_a_refresh_that_reaches_pihole_writes_nothing_that_pic_has_not_read(registry):
    stage, pihole = registry.stage, registry.pihole
    registry.register("web", "app", "www")
    assert stage.pic("up").code == 0
    pihole.lines = [it.replace(IP, OTHER_IP) for it in pihole.lines if "www" not in it]
    registry.register("new", "new")
    lines = pihole.lines
    pihole.inject(Fault("answer", method="GET", path="/api/config", status=400))

    flags = "--refresh", "--run-program", "--continue-on-error"
    answer = stage.pulumi("up", "--yes", "--skip-preview", *flags)

    assert (answer.code != 0, pihole.lines) == (True, lines), answer
    assert "not written, because this run could not read pihole" in answer.printed
    assert stage.host("new") in stage.remembered
