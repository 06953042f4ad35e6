"""Measures how the processor time of `pic up` grows with the number of rejected hosts."""

import json
import os
from dataclasses import replace

from bench import commands, running, table
from bench.errors import BenchError
from bench.stage import Stage, open_stage
from bench.table import Record, Sample
from dev.toolchain import Toolchain
from pic.core.errors import FailedError


def measure(tools: Toolchain, rounds: int, record: Record) -> None:
    """Deploy two stacks in turns, of which one has twice as many hosts."""
    hosts = table.REJECTED_HOSTS
    with open_stage(tools, hosts) as whole, open_stage(tools, hosts // 2) as half:
        _reject_all(whole)
        _reject_all(half)
        for _ in range(rounds):
            record(table.REJECTED, _failing_up(whole))
            record(table.HALF, _failing_up(half))


def _reject_all(stage: Stage) -> None:
    """Give the CRD a rule that no object meets."""
    path = "/spec/versions/0/schema/openAPIV3Schema/x-kubernetes-validations"
    patch = json.dumps([{"op": "add", "path": path, "value": [{"rule": "false"}]}])
    crd = "pangolinresources.tunnel.pangolin.io"
    stage.plane.kubectl("patch", "crd", crd, "--type=json", "--patch", patch)


def _failing_up(stage: Stage) -> Sample:
    """Return the processor seconds of a run.

    Raises:
        BenchError: The run did not report every host as failed.
    """
    report = stage.project.path / "report.json"
    command = commands.pic_up(stage.project, "--report", str(report))
    before = _seconds_of_children()
    running.run(stage.project, replace(command, good=(FailedError.exit_code,)))
    seconds = _seconds_of_children() - before
    failed = len(json.loads(report.read_text())["failures"])
    if failed != stage.hosts:
        raise BenchError(f"{failed} hosts have failed, but {stage.hosts} are expected")
    return Sample(seconds)


def _seconds_of_children() -> float:
    times = os.times()
    return times.children_user + times.children_system
