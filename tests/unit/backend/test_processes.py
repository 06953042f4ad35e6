"""Tests how processes are told apart that share an id, a host name or a moment."""

import os
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from pic.backend import processes
from pic.backend.processes import Machine, Process, ProcessState
from tests.support.machine import FakeMachine
from tests.support.processes import ended_process_id


@pytest.fixture
def machine(tmp_path: Path) -> FakeMachine:
    machine = FakeMachine(tmp_path)
    machine.boot()
    return machine


OURS = Process(Machine("boot", "pid:[1]"), 7, 100)


def test_a_process_runs_until_no_process_has_its_id_and_its_start(machine: FakeMachine) -> None:
    machine.start(7, 100)
    assert processes.read_state(OURS, machine.proc) is ProcessState.RUNNING

    machine.leave_zombie(7)
    assert processes.read_state(OURS, machine.proc) is ProcessState.ENDED

    machine.start(7, 101, name="odd ) name (")
    assert processes.read_state(OURS, machine.proc) is ProcessState.ENDED

    machine.end(7)
    assert processes.read_state(OURS, machine.proc) is ProcessState.ENDED


@pytest.mark.parametrize(
    "elsewhere", [Machine("other boot", "pid:[1]"), Machine("boot", "pid:[2]")]
)
def test_the_state_of_a_process_in_another_boot_or_pid_namespace_is_unknown(
    machine: FakeMachine, elsewhere: Machine
) -> None:
    assert (
        processes.read_state(replace(OURS, machine=elsewhere), machine.proc) is ProcessState.UNKNOWN
    )


def test_a_system_that_does_not_tell_has_no_machine(tmp_path: Path) -> None:
    assert processes.identify_machine(tmp_path) is None
    assert processes.read_state(OURS, tmp_path) is ProcessState.UNKNOWN


@pytest.mark.linux
def test_the_real_system_tells_running_processes_from_ended_ones() -> None:
    machine, start = processes.identify_machine(), processes.read_start_ticks(os.getpid())

    assert machine is not None
    assert start is not None
    assert processes.read_state(Process(machine, os.getpid(), start)) is ProcessState.RUNNING
    assert processes.read_state(Process(machine, ended_process_id(), start)) is ProcessState.ENDED
    assert processes.compute_age(start) >= 0
    with subprocess.Popen([sys.executable, "-c", ""], stdin=subprocess.DEVNULL) as process:
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        assert processes.read_start_ticks(process.pid) is None


def test_the_cli_above_a_program_is_the_nearest_that_is_no_language_host(
    machine: FakeMachine,
) -> None:
    machine.start(1, name="pulumi")
    machine.start(5, name=".pulumi-wrapped", parent=1)
    machine.start(6, name="pulumi-language-python", parent=5)
    machine.start(7, name="python3", parent=6)
    machine.start(9, name="bash")
    machine.start(10, name="python3", parent=9)

    above = [processes.find_parent_cli(pid, machine.proc) for pid in (7, 1, 10, 4711)]

    assert above == [5, 1, 0, 0]


def test_only_a_running_process_is_a_cli(machine: FakeMachine) -> None:
    for pid in (1, 2):
        machine.start(pid)
    machine.leave_zombie(1)

    assert [processes.is_cli(pid, machine.proc) for pid in (1, 2, 3)] == [False, True, False]


def test_the_command_line_has_no_program(machine: FakeMachine) -> None:
    machine.start(2, arguments=("up", "--yes"))

    assert processes.read_arguments(2, machine.proc)[:2] == ("up", "--yes")
    assert processes.read_arguments(3, machine.proc) == ()


def test_a_cli_that_is_not_found_has_an_unknown_command_line(monkeypatch) -> None:
    monkeypatch.setattr(processes, "is_cli", lambda *_: False)

    assert processes.read_cli_arguments() is None


DENIED = """
import psutil
def deny(process): raise psutil.AccessDenied(process.pid)
psutil.Process.cmdline = deny
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("cli", "preparation", "expected"),
    [
        ("pulumi", "", ("up", "-m", "two words")),
        ("renamed", "", None),
        ("pulumi", DENIED, None),
    ],
    ids=["known", "renamed", "denied"],
)
def test_on_macos_psutil_tells_the_command_line(macos, tmp_path, cli, preparation, expected):
    # Shells play the CLI and its language host, so `up` is a script. `exit` keeps each one alive.
    for name in (cli, "pulumi-language-python"):
        (tmp_path / name).symlink_to("/bin/sh")
    (tmp_path / "up").write_text("./pulumi-language-python host; exit")
    (tmp_path / "host").write_text(f"PYTHONPATH='{ROOT}' '{macos.python}' program.py; exit")
    (tmp_path / "program.py").write_text(
        f"{preparation}\nfrom pic.backend import processes\nprint(processes.read_cli_arguments())"
    )

    command = [tmp_path / cli, "up", "-m", "two words"]

    assert subprocess.check_output(command, cwd=tmp_path, text=True) == f"{expected}\n"
