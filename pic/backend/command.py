"""Runs the Pulumi CLI under a supervisor, passes signals on, and leaves no process running.

An engine that is killed leaves its plugins running, and so does an engine whose pic is killed. The
supervisor ends them in both cases.
"""

import contextlib
import math
import os
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import IO

lazy from semver import VersionInfo

from pic.backend import installation, passphrase, stop_requests
from pic.core import file_variables, process_group, wording
from pic.core.errors import EngineError

type OnOutput = Callable[[str], object]

# How late a signal may be passed on, at worst.
SIGNAL_DELAY_SECONDS = 0.05
# No step of pic takes so long. A CLI that prints nothing for this time hangs, as at a dead backend.
SILENCE_SECONDS = 600.0
# The supervisor then starts the CLI with SIGINT ignored. `stop_requests` says why.
_SHIELDED = "PIC_SHIELDED"


@dataclass(frozen=True, slots=True)
class CommandResult:
    """The output and the exit code of a command, under the names that the Automation API reads.

    Attributes:
        code: The exit code.
        stdout: Standard output.
        stderr: Standard error.
    """

    code: int
    stdout: str
    stderr: str

    @property
    def reason(self) -> str:
        """The last line of the error, without its prefix."""
        # Standard error also has warnings and progress. The CLI prints the error last.
        lines = [line for line in self.stderr.splitlines() if line.strip()]
        return lines[-1].removeprefix("error: ") if lines else f"it exited with code {self.code}"


class Command:
    """The installed CLI, with the methods that the Automation API calls, but without importing it.

    Unlike the API's own command, it starts no extra process that reads the version.

    Attributes:
        interrupted: Whether a signal has asked pic to stop during a command.
        code: The exit code of the last command.
    """

    def __init__(self, environment: Mapping[str, str] = os.environ) -> None:
        path = installation.find_cli(environment)
        if not path:
            raise EngineError(
                "there is no pulumi on PATH: install the Pulumi CLI, or run"
                f" {wording.format_command('init')} --install-pulumi"
            )
        self.command = path
        self._environment = {**environment, **passphrase.make_variables(environment)}
        self.interrupted = False
        self.code = 0

    @cached_property
    def version(self) -> VersionInfo | None:
        """The version of the CLI."""
        with contextlib.suppress(ValueError, subprocess.TimeoutExpired):
            result = subprocess.run(
                [self.command, "version"], capture_output=True, text=True, check=False, timeout=60
            )
            return VersionInfo.parse(result.stdout.strip().removeprefix("v"))
        return None

    def run(
        self,
        args: list[str],
        cwd: str,
        additional_env: Mapping[str, str],
        on_output: OnOutput | None = None,
        on_error: OnOutput | None = None,
    ) -> CommandResult:
        """Run a command to its end and return its output, whatever its exit code.

        Raises:
            EngineError: It printed nothing for `SILENCE_SECONDS`, and was stopped.
        """
        supervised = (sys.executable, "-I", "-S", process_group.SUPERVISOR, str(os.getpid()))
        environment = {
            **self._environment,
            **additional_env,
            "PULUMI_AUTOMATION_API": "true",
            _SHIELDED: "true",
        }
        requests = stop_requests.StopRequests()
        with (
            requests.collect_signals(),
            subprocess.Popen(
                [*supervised, self.command, "--non-interactive", *args],
                cwd=cwd,
                env=file_variables.hide_in_environment(environment, Path(cwd)),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                encoding="utf-8",
                errors="replace",
                # A terminal's Ctrl-C then reaches only this process, which passes it on.
                start_new_session=True,
            ) as process,
        ):
            out, err, has_hung = _read_output(process, requests, on_output, on_error)
            self.code = process.wait()
        self.interrupted |= requests.count > 0
        if has_hung and self.code:
            raise EngineError(
                f"pulumi {args[0]} printed nothing for {SILENCE_SECONDS:g} s, so pic stopped it."
                f" Hosts may have changed. Run {wording.format_command('doctor')},"
                " and then run again"
            )
        return CommandResult(self.code, out, err)


def _read_output(
    process: subprocess.Popen[str],
    requests: stop_requests.StopRequests,
    on_output: OnOutput | None,
    on_error: OnOutput | None,
) -> tuple[str, str, bool]:
    """Read both streams to their ends, line by line; also return whether the process has hung."""
    out: list[str] = []
    err: list[str] = []
    heard = time.monotonic()
    stopped = math.inf

    def read_stream(lines: list[str], stream: IO[str], on_line: OnOutput | None) -> None:
        nonlocal heard
        for line in stream:
            heard = time.monotonic()
            if on_line:
                on_line(line.rstrip("\n"))
            else:
                lines.append(line)

    on_event = on_output and requests.watch_events(on_output)
    streams = (err, process.stderr, on_error), (out, process.stdout, on_event)
    threads = [
        threading.Thread(target=read_stream, args=arguments, daemon=True) for arguments in streams
    ]
    for thread in threads:
        thread.start()
    while reading := [thread for thread in threads if thread.is_alive()]:
        reading[0].join(SIGNAL_DELAY_SECONDS)
        now = time.monotonic()
        requests.pass_on(process, now)
        if now - stopped > stop_requests.GRACE_SECONDS:
            process.terminate()
        elif now - heard > SILENCE_SECONDS and stopped == math.inf:
            stopped = now
            process_group.interrupt(process)
    return "".join(out), "".join(err), stopped < math.inf


def require_success(result: CommandResult) -> CommandResult:
    """Return the result of a command, or raise its complaint as an `EngineError`."""
    if result.code != 0:
        message = result.stderr.strip() or result.stdout.strip()
        raise EngineError(message.removeprefix("error: "))
    return result
