"""Runs the commands of a project, and measures them."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from subprocess import Popen
from time import monotonic, sleep

from bench.errors import BenchError
from bench.observer import Observer, processor_seconds
from bench.table import Sample
from bench.usage import Usage, UsageMeter
from dev.controlplane import ControlPlane
from dev.harness.workspace import Workspace

SECONDS = 3_600
TAIL_LINES = 20
# The API server and etcd always use some processor time, so a tenth of a processor counts as idle.
IDLE_LOAD, SAMPLE_SECONDS, PATIENCE_SECONDS = 0.1, 0.25, 15.0


@dataclass(frozen=True)
class Command:
    """Describes a command that runs in a project.

    Attributes:
        words: The program and its arguments.
        environment: Additional variables.
        good: The exit codes that mean success.
    """

    words: Sequence[str]
    environment: Mapping[str, str] = field(default_factory=dict)
    good: Sequence[int] = (0,)


@dataclass(frozen=True)
class Runner:
    """Runs commands on one control plane."""

    plane: ControlPlane

    def sampled(self, project: Workspace, command: Command) -> Sample:
        """Run a command when the control plane is idle, and return its times and memory."""
        settle(lambda: sum(map(processor_seconds, self.plane.pids.values())))
        began = monotonic()
        with (
            project.start(*command.words, env=command.environment) as process,
            Observer(process.pid) as observer,
        ):
            _finish(process, command)
            ended = monotonic()
        return Sample.between(began, ended, observer.engine, observer.peak_mb)

    def measure_usage(self, project: Workspace, command: Command) -> tuple[float, Usage]:
        """Do the same, and return the seconds with what each process has used."""
        settle(lambda: sum(map(processor_seconds, self.plane.pids.values())))
        meter, began = UsageMeter(), monotonic()
        with (
            project.start(*command.words, env=command.environment) as process,
            meter.observe(process.pid),
        ):
            _finish(process, command)
            ended = monotonic()
        return ended - began, meter.read_usage()

    def timed(self, project: Workspace, command: Command) -> float:
        """Do the same, and return only the seconds."""
        return self.sampled(project, command).seconds


def settle(used: Callable[[], float]) -> None:
    """Wait until some processes have finished their work, given their processor seconds."""
    deadline, now = monotonic() + PATIENCE_SECONDS, used()
    while monotonic() < deadline:
        sleep(SAMPLE_SECONDS)
        before, now = now, used()
        if abs(now - before) / SAMPLE_SECONDS < IDLE_LOAD:
            return


def run(project: Workspace, command: Command) -> str:
    """Run a command and return its output.

    Raises:
        BenchError: The command failed.
    """
    with project.start(*command.words, env=command.environment) as process:
        return _finish(process, command)


def _finish(process: Popen[str], command: Command) -> str:
    printed, _ = process.communicate(timeout=SECONDS)
    if process.returncode not in command.good:
        tail = "\n".join(printed.splitlines()[-TAIL_LINES:])
        words = " ".join(command.words)
        raise BenchError(f"{words} ended with {process.returncode}:\n{tail}")
    return printed
