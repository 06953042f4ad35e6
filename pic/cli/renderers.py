"""Chooses the renderer that words the advice of a command line."""

import argparse
import contextlib
import re
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from pic.cli import naming
from pic.core import credentials, wording
from pic.core.remedies import Approve, Remedy
from pic.core.wording import CHART_VARIABLE, VARIABLES_VARIABLE, WATCHER_VARIABLE, Renderer
from pic.settings.stack_file import short_name, stacks

# The job of a schedule sets this for its `pic up`.
SCHEDULE_VARIABLE = "PIC_SCHEDULE"
_READING_VERBS = ("plan", "diff", "explain", "status")
# Without these overrides, a command would find other hosts, and so accept no digest.
_REPEATED = re.compile(r"(pic:)?(stackId|takeOver)=[\w.,:-]+")


class PullRequestRenderer(Renderer):
    """Advises the readers of a comment, whose head says how to approve the held changes."""

    def step(self, remedy: Remedy) -> str:
        """Name a digest without a command, since the pipeline deploys."""
        if isinstance(remedy, Approve):
            return f"approve the digest {remedy.digest} ({self.command('help', 'pipelines')})"
        return super().step(remedy)


class Schedule(Renderer):
    """Advises the user of a scheduled job, whose own `pic up` would share no lock."""

    place = "input acknowledge"

    def how_to_approve(self, digest: str) -> str:
        """Name the manual start of the job."""
        return f"start the scheduled job by hand, with {digest} in the {self.place}"

    def step(self, remedy: Remedy) -> str:
        """Approve through the job."""
        if isinstance(remedy, Approve):
            return self.how_to_approve(remedy.digest)
        return super().step(remedy)


class GitLabSchedule(Schedule):
    """The same on GitLab, where a project may forbid the variables of a single pipeline."""

    place = "project's CI/CD variable PIC_ACKNOWLEDGE"


_SCHEDULES = {"github": Schedule, "gitlab": GitLabSchedule, "gitea": Schedule, "forgejo": Schedule}


def _kind(options: argparse.Namespace, environment: Mapping[str, str]) -> type[Renderer]:
    if environment.get(SCHEDULE_VARIABLE):
        return GitLabSchedule if environment.get("GITLAB_CI") else Schedule
    if environment.get("PIC_INPUT_VERB") == "diff":
        return PullRequestRenderer
    if getattr(options, "verb", "") in _READING_VERBS:
        return _by_workflow(getattr(options, "stack", None))
    return Renderer


def _by_workflow(stack: str | None) -> type[Renderer]:
    """Advise the job if this folder has a schedule for the stack that keeps its own state."""
    from pic.cli.project_files.pipeline_files import single_path  # noqa: PLC0415 - no deployment needs it

    names = [short_name(stack)] if stack else stacks(Path())
    if len(names) != 1:
        return Renderer
    for forge, kind in _SCHEDULES.items():
        file = Path(single_path(forge, "schedule", names[0]))
        with contextlib.suppress(OSError):
            if file.is_file() and b"--state-namespace=" in file.read_bytes():
                return kind
    return Renderer


def choose(
    options: argparse.Namespace, environment: Mapping[str, str], namespace: str | None = None
) -> None:
    """Choose the renderer of this process.

    Args:
        options: The parsed flags.
        environment: Says whether this process belongs to a watcher, the chart or a pipeline.
        namespace: The namespace of the stack's register; None until the settings are read.

    Raises:
        SettingsError: The chart's variable is damaged.
    """
    kind = _kind(options, environment)
    program = environment.get(wording.PROGRAM_VARIABLE) or naming.FIRST
    renderer = kind(program=program, stack_flags=_stack_flags(options))
    if any(map(environment.get, (WATCHER_VARIABLE, CHART_VARIABLE, VARIABLES_VARIABLE))):
        from pic.core import pod_wording  # noqa: PLC0415 - only a pod needs it

        if namespace is None:
            namespace = pod_wording.USUAL_NAMESPACE
        renderer = pod_wording.for_pod(renderer, environment, namespace)
    variable = credentials.pihole_variable(environment)
    is_offline = getattr(options, "offline", False)
    wording.choose(replace(renderer, password_variable=variable, is_offline=is_offline))


def _stack_flags(options: argparse.Namespace) -> str:
    """Return the flags with which the user has named the stack and the hosts that it takes over."""
    stack = getattr(options, "stack", None)
    # `pic init` stores its overrides, so no later command needs them.
    is_stored = getattr(options, "verb", "") == "init"
    pairs = filter(_REPEATED.fullmatch, () if is_stored else getattr(options, "config", ()))
    flags = [f"--stack {stack}"] if stack else []
    return " ".join([*flags, *(f"--config {it}" for it in pairs)])
