"""Starts child processes that end with their parent, even if SIGKILL ends it."""

import os
import signal
import subprocess
from collections.abc import Callable, Sequence
from pathlib import Path
from time import monotonic, sleep

from dev.controlplane.errors import ControlPlaneError

TAIL_LINES = 12
# With the default of Go, the API server takes an eighth longer for garbage collection. The limit
# keeps several control planes within the memory of a small machine.
ENVIRONMENT = {"GOGC": "400", "GOMEMLIMIT": "2GiB"}


class Spawner:
    """Starts children that end at `close`, or with this process.

    They join the process group of a shell, which waits for the end of a pipe and then kills the
    group. The kernel closes the pipe even when SIGKILL ends this process. Ctrl-C does not reach the
    group, so the owner ends its children itself.
    """

    def __init__(self) -> None:
        self._leash = subprocess.Popen(
            ["/bin/sh", "-c", "read -r _; kill -s KILL 0"],
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
            process_group=0,
        )  # fmt: skip

    def start(self, name: str, argv: Sequence[str], log: Path) -> Child:
        """Start a program with its output in a file.

        Raises:
            ControlPlaneError: The program cannot be run.
        """
        with log.open("ab") as output:
            try:
                process = subprocess.Popen(
                    argv, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                    env=ENVIRONMENT | os.environ, process_group=self._leash.pid,
                )  # fmt: skip
            except OSError as error:
                raise ControlPlaneError(
                    f"{name}: cannot run {argv[0]}: {error.strerror}"
                ) from error
        return Child(name, process, log)

    def close(self) -> None:
        """Kill every child that still runs."""
        if self._leash.returncode is None:
            self._leash.communicate()


class Child:
    """Represents one running program."""

    def __init__(self, name: str, process: subprocess.Popen[bytes], log: Path) -> None:
        self.name, self.process, self._log = name, process, log

    @property
    def pid(self) -> int:
        """The process id."""
        return self.process.pid

    @property
    def ended(self) -> bool:
        """Whether the program has ended."""
        return self.process.poll() is not None

    def last_output(self) -> str:
        """Return the last lines of its log."""
        lines = self._log.read_text(errors="replace").splitlines()
        return "\n".join(f"  {self.name}: {line}" for line in lines[-TAIL_LINES:])


def kill(*children: Child) -> None:
    """Kill children without a grace period: their data is in etcd or in a temporary directory."""
    for child in children:
        child.process.send_signal(signal.SIGKILL)
    for child in children:
        child.process.wait()


class Deadline:
    """Limits how long the caller waits."""

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._end = monotonic() + seconds

    def until(
        self, condition: Callable[[], bool], what: str, watched: Sequence[Child] = ()
    ) -> None:
        """Wait for a condition.

        Raises:
            ControlPlaneError: The time is up, or a watched child has ended.
        """
        while not condition():
            for child in watched:
                if child.ended:
                    raise ControlPlaneError(
                        f"{child.name} ended while waiting for {what}:\n{child.last_output()}"
                    )
            if monotonic() > self._end:
                logs = "\n".join(child.last_output() for child in watched)
                raise ControlPlaneError(f"no {what} within {self._seconds:g} s\n{logs}".rstrip())
            sleep(0.02)
