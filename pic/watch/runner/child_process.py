"""Runs pic as a child process and logs its output.

The child writes its log lines to the standard error of this process, in the same form. This process
logs the standard output of the child line by line. A supervisor starts the child and ends every
process that the child leaves behind, even when this process is killed.

The main thread must start the child. The supervisor asks the kernel for a signal when its parent
ends, and for Linux the parent is the thread that started it.
"""

import contextlib
import os
import subprocess
import sys
import threading
from collections.abc import Callable, Mapping, Sequence
from typing import IO

from pic.core import logs, process_group
from pic.core.logs import Log


class ChildProcess:
    """One child process.

    Args:
        command: The program and its arguments.
        environment: The environment of the child.
        log: Logs the standard output of the child.
        wake: Called once the child has ended.
        stdin: Its standard input. `subprocess.PIPE` stays open for `send_input`.

    Attributes:
        exit_code: None while the child runs.
    """

    def __init__(
        self,
        command: Sequence[str],
        environment: Mapping[str, str],
        log: Log,
        wake: Callable[[], None],
        *,
        stdin: int | IO[bytes] = subprocess.DEVNULL,
    ) -> None:
        self._log = log
        self._wake = wake
        self._process = subprocess.Popen(
            # The supervisor needs no packages, so Python starts without them.
            [sys.executable, "-I", "-S", process_group.SUPERVISOR, str(os.getpid()), *command],
            env=dict(environment),
            stdin=stdin,
            stdout=subprocess.PIPE,
            encoding="utf-8",
            errors="replace",
            # A signal to the process group of the watcher, such as Ctrl-C, must not reach the run.
            # `Runs` decides when to stop it.
            start_new_session=True,
        )
        self.exit_code: int | None = None
        self._reader = threading.Thread(target=self._log_output, args=(self._process.stdout,))
        self._reader.start()

    def send_input(self, text: str) -> None:
        """Write a short text to the standard input of a child that listens, and close that."""
        # The exit code reports a child that has ended.
        if (pipe := self._process.stdin) and not pipe.closed:
            with contextlib.suppress(BrokenPipeError), pipe:
                pipe.write(text)

    def interrupt(self) -> None:
        """Ask the child to stop; an engine then saves its progress."""
        # The signal goes to the whole group, because the supervisor does not pass SIGINT on.
        process_group.interrupt(self._process)

    def terminate(self) -> int:
        """End the child and all processes that it started, and return its exit code."""
        self._process.terminate()
        return self.wait()

    def wait(self) -> int:
        """Wait until the child has ended, and return its exit code."""
        self.send_input("")
        self._reader.join()
        return self._process.wait()

    def _log_output(self, output: IO[str]) -> None:
        with output:
            for line in output:
                if line.strip():
                    self._log(logs.INFO, line.rstrip("\n"))
        # Only now, so that all output of a run is in the log before its end.
        self.exit_code = self._process.wait()
        self._wake()
