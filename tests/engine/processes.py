"""Finds the processes of a run, while the run starts and ends others."""

from collections.abc import Callable, Sequence
from pathlib import Path

from pic.core.supervisor import read_parent_pid
from tests.engine.stage import Stage

Matches = Callable[[Sequence[bytes]], bool]


def is_engine(words: Sequence[bytes]) -> bool:
    """Say whether a command line is that of a CLI that deploys. Others only read the state."""
    return words[0].endswith(b"/pulumi") and b"up" in words


def is_pic(words: Sequence[bytes]) -> bool:
    return words[1:4] == [b"-m", b"pic", b"up"]


def is_plugin(words: Sequence[bytes]) -> bool:
    return b"pic.pangolin_api.plugin" in words


def read_command_lines() -> list[bytes]:
    """Return the command line of each process; an empty one if the process has ended meanwhile."""
    # A glob that goes into the folder of a process raises if that process is just ending.
    return [b"\0".join(_words(folder / "cmdline")) for folder in Path("/proc").glob("[0-9]*")]


def running(stage: Stage, matches: Matches) -> list[int]:
    """Return the processes of a stage with a matching command line."""
    mark = f"PULUMI_STACK={stage.name}".encode()
    parents = {
        int(folder.name): read_parent_pid(int(folder.name))
        for folder in Path("/proc").glob("[0-9]*")
        if matches(_words(folder / "cmdline")) and mark in _words(folder / "environ")
    }
    # Between fork and exec, a child has the command line of its parent.
    return [pid for pid, parent in parents.items() if parent and parent not in parents]


def only(stage: Stage, matches: Matches) -> int:
    """Return the only such process."""
    (pid,) = running(stage, matches)
    return pid


def _words(path: Path) -> list[bytes]:
    try:
        return path.read_bytes().split(b"\0")
    except OSError:  # it has ended
        return [b""]
