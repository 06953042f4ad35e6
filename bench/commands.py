"""Builds the commands to measure: those of pic, the engine, kubectl and the naive program."""

from pathlib import Path

from bench.running import Command
from dev.harness.workspace import ROOT, Workspace
from pic.settings import project_file

STACK = "dev"
DIFFERS = 1  # the exit code of kubectl diff if it finds a difference
# Commands run with the default settings of Go and Pulumi, not with those of the toolchain.
WITH_DEFAULTS = ("env", "-u", "GOGC", "-u", "PULUMI_PARALLEL")
# Steps wait for the API server, not for a processor, so more of them can run at once.
PARALLEL = "32"


def pic_up(project: Workspace, *flags: str) -> Command:
    """Return `pic up`."""
    return Command(
        (*WITH_DEFAULTS, str(project.python), "-m", "pic", "up", *flags, "--stack", STACK)
    )


def plain_up(project: Workspace) -> Command:
    """Return `pulumi up`, as the manual of the project's release says."""
    words = (*WITH_DEFAULTS, *project.pulumi_command("up", "--yes", "--stack", STACK))
    refreshes = project_file.asks_for_refresh(project.path)
    return Command(words, {"PULUMI_RUN_PROGRAM": "true"} if refreshes else {})


def engine_up(project: Workspace, *, refresh: bool) -> Command:
    """Return a plain `pulumi up` without its preview."""
    flags = ("--yes", "--skip-preview", "--stack", STACK, f"--refresh={str(refresh).lower()}")
    return Command((*WITH_DEFAULTS, *project.pulumi_command("up", *flags)))


def first_engine_up(project: Workspace) -> Command:
    """Return the quickest `pulumi up`, which is the yardstick of `pic up` in a large stack."""
    words = project.pulumi_command("up", "--yes", "--skip-preview", "--stack", STACK)
    return Command(words, {"PULUMI_SKIP_CHECKPOINTS": "true", "PULUMI_PARALLEL": PARALLEL})


def naive_up(project: Workspace) -> Command:
    """Return the naive program's `pulumi up`, with default settings."""
    flags = ("--yes", "--skip-preview", "--stack", STACK)
    return Command((*WITH_DEFAULTS, *project.pulumi_command("up", *flags)))


def engine_alone(project: Workspace, objects: Path) -> Command:
    """Return what makes the same objects by the engine, with the least that it needs."""
    here = {"PYTHONPATH": str(ROOT)}
    return Command((str(project.python), "-m", "bench.floor", str(objects)), here)


def make_stack(project: Workspace) -> None:
    """Create the empty stack."""
    project.pulumi("stack", "init", STACK, "--no-select")


def kubectl(project: Workspace, *words: str, good: tuple[int, ...] = (0,)) -> Command:
    """Return a kubectl command."""
    whole = (*WITH_DEFAULTS, *project.tools.controlplane.kubectl, *words)
    # The default cache may hold the API of an earlier server on this port.
    cache = {"KUBECACHEDIR": str(project.path / "kubectl")}
    return Command(whole, cache, good)


def kubectl_diff(project: Workspace, objects: Path) -> Command:
    """Return the command that compares the same objects."""
    words = ("diff", "--server-side", "--filename", str(objects))
    return kubectl(project, *words, good=(0, DIFFERS))
