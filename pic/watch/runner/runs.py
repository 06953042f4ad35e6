"""Starts runs, one at a time, limits their duration, stops them, and reads their reports."""

import subprocess
import tempfile
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from pic.core import logs, temporary
from pic.core.logs import Log
from pic.model.resource_id import ResourceId
from pic.run import watched_run
from pic.watch.runner import run_report
from pic.watch.runner.child_process import ChildProcess
from pic.watch.runner.run_report import RunReport

REPORT_FILE = "report.json"


@dataclass(frozen=True, slots=True)
class RunLimits:
    """How long a run may take, in seconds.

    Attributes:
        run: The time until the run is asked to stop.
        grace: The time that it then has before it is killed.
    """

    # The command line has the same defaults. A pod gets 60 s to end, so the grace fits into that.
    run: float = 900.0
    grace: float = 25.0


@dataclass
class _Run:
    """The current run.

    Attributes:
        folder: The folder of its report.
        deadline: When the run is asked to stop, or killed if it was asked before.
        interrupted: The run was asked to stop.
    """

    process: ChildProcess
    folder: tempfile.TemporaryDirectory[str]
    deadline: float
    interrupted: bool = False


@dataclass
class Runs:
    """Starts runs, one at a time.

    Attributes:
        command: Returns the command of a run that writes its report to a file.
        environment: The environment of each run.
        wake: Called once a run has ended.
    """

    command: Callable[[Path], Sequence[str]]
    environment: Mapping[str, str]
    log: Log
    wake: Callable[[], None]
    limits: RunLimits = field(default_factory=RunLimits)
    _run: _Run | None = field(default=None, init=False)

    @property
    def running(self) -> bool:
        """A run has started, and `poll` has not returned its report yet."""
        return self._run is not None

    def start(self, now: float, doubted: Collection[ResourceId] = ()) -> None:
        """Start a run, which reads these resources although the list shows no difference."""
        folder = tempfile.TemporaryDirectory(prefix="pic-run-", dir=temporary.choose_folder())
        command = self.command(Path(folder.name) / REPORT_FILE)
        environment = {**self.environment, watched_run.VARIABLE: "1"}
        process = ChildProcess(command, environment, self.log, self.wake, stdin=subprocess.PIPE)
        self._run = _Run(process, folder, deadline=now + self.limits.run)
        process.send_input(watched_run.format_start_line(doubted))

    def stop(self, now: float, reason: str) -> None:
        """Ask the run to stop, unless it was asked before."""
        # A second signal would make an engine end without saving its state.
        run = self._run
        if run and not run.interrupted:
            self.log(logs.WARN, f"stopping the run: {reason}")
            run.process.interrupt()
            run.deadline = now + self.limits.grace
            run.interrupted = True

    def poll(self, now: float) -> tuple[RunReport | None, float]:
        """Return the report if the run has ended, and when to check again otherwise."""
        run = self._run
        if run is None:
            return None, now
        if run.process.exit_code is not None:
            return self._finish_run(run), now
        if now >= run.deadline and run.interrupted:
            self.log(logs.ERROR, f"killing the run: it did not stop within {self.limits.grace:g} s")
            run.process.terminate()
        elif now >= run.deadline:
            self.stop(now, f"it takes longer than {self.limits.run:g} s")
        return None, run.deadline

    def _finish_run(self, run: _Run) -> RunReport:
        exit_code = run.process.wait()
        # A run that was killed has written no report.
        file = Path(run.folder.name) / REPORT_FILE
        content = file.read_text(encoding="utf-8") if file.exists() else ""
        run.folder.cleanup()
        self._run = None
        return run_report.parse(content, exit_code)
