"""Tests `pic doctor` with the real engine, its backend and its locks."""

import json
import os
import signal
from pathlib import Path

import pytest

from tests.engine.doctor import not_passed, run_doctor
from tests.engine.stage import Stage
from tests.support.facts import mention_each, mentions
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

WRONG = "not the passphrase of this stack"


def test_the_doctor_passes_a_healthy_stack_and_detects_a_wrong_passphrase(stage: Stage) -> None:
    code, findings = run_doctor(stage, PULUMI_EXPERIMENTAL="")
    messages = {finding["name"]: finding["message"] for finding in findings}

    assert (code, not_passed(findings)) == (0, [])
    assert len(findings) == 20
    assert mentions(messages["pulumi"], str(stage.workspace.tools.pulumi))
    assert mentions(messages["backend"], f"file://{stage.workspace.state}")
    assert not any(it["remedy"] for it in findings if it["name"] == "locks")

    code, findings = run_doctor(stage, PULUMI_CONFIG_PASSPHRASE=WRONG)
    assert (code, not_passed(findings)) == (2, [("passphrase", "fail")])
    assert ["encryptionsalt" in it["remedy"] for it in findings if it["verdict"] == "fail"] == [
        True
    ]
    assert WRONG not in json.dumps(findings)


def test_the_doctor_reports_the_lock_of_a_live_run_and_of_a_dead_one(stage: Stage) -> None:
    stage.ingress("web", *[f"h{number}" for number in range(30)])
    locks = stage.workspace.state / ".pulumi" / "locks"
    command = stage.workspace.pulumi_command("up", "--yes", "--skip-preview")
    with stage.workspace.start(*command) as process:
        until(lambda: stage.run_records, "the program has recorded the run")
        engine = int(json.loads(next(locks.rglob("*.json")).read_text())["pid"])
        os.kill(engine, signal.SIGSTOP)
        alive = run_doctor(stage)
        os.killpg(process.pid, signal.SIGKILL)
        os.kill(engine, signal.SIGKILL)
    stage.workspace.end()
    until(lambda: not Path(f"/proc/{engine}").exists(), "the engine has ended")

    dead = run_doctor(stage)

    assert (alive[0], not_passed(alive[1])) == (0, [])
    assert (dead[0], not_passed(dead[1])) == (5, [("locks", "fail")])
    for _, checks in (alive, dead):
        assert mention_each([it["message"] for it in checks if it["name"] == "locks"], [engine])
