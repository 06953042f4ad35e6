"""Tells the processes of this machine apart, whatever the clock says and whichever id they have.

A process id means something in one pid namespace only, and the kernel uses it again. So a process
is named by the boot of its machine, its pid namespace, its id, and its start in clock ticks since
the boot, which no change of the time changes. Only Linux tells these (see proc(5)).
"""

import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

from pic.core.clock import read_boot_clock

# Only macOS installs it.
if sys.platform == "darwin":
    lazy import psutil

PROC = Path("/proc")
_CLI = "pulumi"
# The kernel cuts names after 15 characters. A wrapper may put a dot in front of them.
_LANGUAGE_HOST = "pulumi-languag"


class ProcessState(Enum):
    """The state of a process, as far as this process can see."""

    RUNNING = "running"
    ENDED = "ended"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Machine:
    """One boot of a machine, and one pid namespace of it: containers have others."""

    boot: str
    namespace: str


@dataclass(frozen=True, slots=True)
class Process:
    """One process of a machine.

    Attributes:
        start: When it started, in clock ticks since the boot.
    """

    machine: Machine
    pid: int
    start: int


def identify_machine(proc: Path = PROC) -> Machine | None:
    """Return the machine of this process; None if the system does not tell it."""
    try:
        boot = (proc / "sys/kernel/random/boot_id").read_text().strip()
        return Machine(boot, str((proc / "self/ns/pid").readlink()))
    except OSError:
        return None


def read_state(process: Process, proc: Path = PROC) -> ProcessState:
    """Return the state of a process, which is unknown if it ran on another machine."""
    if identify_machine(proc) != process.machine:
        return ProcessState.UNKNOWN
    return (
        ProcessState.RUNNING
        if read_start_ticks(process.pid, proc) == process.start
        else ProcessState.ENDED
    )


def read_start_ticks(pid: int, proc: Path = PROC) -> int | None:
    """Return the start of a running process in clock ticks since the boot; None if it has ended."""
    fields = _read_stat_fields(pid, proc)
    # A zombie has ended, but its parent has not waited for it.
    return int(fields[19]) if fields and fields[0] not in ("Z", "X") else None


def compute_age(start: int) -> float:
    """Return for how many seconds a process has existed. The time of day plays no part in it."""
    return read_boot_clock() - start / os.sysconf("SC_CLK_TCK")


def is_cli(pid: int, proc: Path = PROC) -> bool:
    """Say whether a running process has the name of the Pulumi CLI."""
    try:
        name = (proc / str(pid) / "comm").read_text(errors="replace")
    except OSError:
        return False
    return _is_cli_name(name) and read_start_ticks(pid, proc) is not None


def _is_cli_name(name: str) -> bool:
    return _CLI in name and _LANGUAGE_HOST not in name


def find_parent_cli(pid: int, proc: Path = PROC) -> int:
    """Return the Pulumi CLI that started a process, directly or not; 0, which none has, without."""
    while pid > 0 and not is_cli(pid, proc):
        fields = _read_stat_fields(pid, proc)
        pid = int(fields[1]) if fields else 0
    return pid


def read_arguments(pid: int, proc: Path = PROC) -> tuple[str, ...]:
    """Return the command line of a process, without the program; nothing if it has ended."""
    try:
        argv = (proc / str(pid) / "cmdline").read_text(errors="replace").split("\0")
    except OSError:
        return ()
    return tuple(argv[1:])


def read_cli_arguments() -> Sequence[str] | None:
    """Return the arguments of the CLI that runs this program; None if they are unknown.

    They are unknown if the system hides them, if the CLI has another name, and if the program has
    started the CLI itself, through the Automation API.
    """
    if identify_machine() is None:
        return _read_cli_arguments_without_proc()
    return read_arguments(find_parent_cli(os.getppid())) or None


def _read_cli_arguments_without_proc() -> Sequence[str] | None:
    if sys.platform == "darwin":
        with suppress(psutil.Error, OSError):
            process = psutil.Process().parent()
            while process is not None:
                if _is_cli_name(process.name()):
                    return tuple(process.cmdline()[1:]) or None
                process = process.parent()
    return None


def is_targeted_update(arguments: Sequence[str]) -> bool:
    """Say whether a command line of the CLI deploys only some resources."""
    is_targeted = any(argument.startswith(("--target", "-t")) for argument in arguments)
    return is_targeted and {"destroy", "down", "dn", "refresh"}.isdisjoint(arguments)


def _read_stat_fields(pid: int, proc: Path) -> list[str]:
    """Return the fields of a process's `stat` file, from its state on; nothing if it has ended."""
    try:
        stat = (proc / str(pid) / "stat").read_text(errors="replace")
    except FileNotFoundError, ProcessLookupError:
        return []
    # The name of the program, in parentheses, may contain spaces and parentheses itself.
    return stat.rpartition(")")[2].split()
