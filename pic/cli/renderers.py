"""Chooses the renderer that words the advice of a command line."""

import argparse
import re
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from pic.cli import naming
from pic.core import command_name, credentials, wording
from pic.core.remedies import Approve, Remedy
from pic.core.wording import CHART_VARIABLE, VARIABLES_VARIABLE, WATCHER_VARIABLE, Renderer
from pic.settings.stack_file import list_stacks, shorten_stack_name
lazy from pic.core import pod_wording
lazy from pic.settings import project_file

# Without these overrides, a command would find other hosts, and so accept no digest.
_REPEATED = re.compile(r"(pic:)?(stackId|takeOver)=[\w.,:-]+")


class PullRequestRenderer(Renderer):
    """Advises the readers of a comment, whose head says how to approve the held changes."""

    def advise(self, remedy: Remedy) -> str:
        """Name a digest without a command, since the pipeline deploys."""
        if isinstance(remedy, Approve):
            return (
                f"approve the digest {remedy.digest} ({self.format_command('help', 'pipelines')})"
            )
        return super().advise(remedy)


def _choose_renderer_class(
    options: argparse.Namespace, environment: Mapping[str, str]
) -> type[Renderer]:
    if of_job := wording.find_job_renderer(environment):
        return of_job
    if environment.get("PIC_INPUT_VERB") == "diff":
        return PullRequestRenderer
    stack = _find_stack(options)
    if not stack:
        return Renderer
    return project_file.find_schedule(Path(), stack) or Renderer


def _find_stack(options: argparse.Namespace) -> str:
    """Return the named stack, or the only one of the project; else empty."""
    stack = getattr(options, "stack", None)
    names = [shorten_stack_name(stack)] if stack else list_stacks(Path())
    return names[0] if len(names) == 1 else ""


def _checks_protection(options: argparse.Namespace, kind: type[Renderer]) -> bool:
    """Say whether this run or the stack's schedule has the flag, which older workflows lack."""
    if getattr(options, "check_protection", False):
        return True
    if not kind.is_scheduled:
        return False
    _, workflow = project_file.read_schedule_with_own_state(Path(), _find_stack(options))
    return "--check-protection" in workflow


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
    kind = _choose_renderer_class(options, environment)
    program = environment.get(wording.PROGRAM_VARIABLE) or command_name.FIRST
    if getattr(options, "output", "") == "markdown":
        # A path of this machine is of no use to the readers of a comment.
        program = naming.get_program_name()
    renderer = kind(program=program, stack_flags=_format_stack_flags(options))
    if any(map(environment.get, (WATCHER_VARIABLE, CHART_VARIABLE, VARIABLES_VARIABLE))):
        if namespace is None:
            namespace = pod_wording.USUAL_NAMESPACE
        renderer = pod_wording.make_pod_renderer(renderer, environment, namespace)
    renderer = replace(renderer, checks_protection=_checks_protection(options, kind))
    variable = credentials.choose_pihole_variable(environment)
    is_offline = getattr(options, "offline", False)
    wording.set_renderer(replace(renderer, password_variable=variable, is_offline=is_offline))


def _format_stack_flags(options: argparse.Namespace) -> str:
    """Return the flags with which the user has named the stack and the hosts that it takes over."""
    stack = getattr(options, "stack", None)
    # `pic init` stores its overrides, so no later command needs them.
    is_stored = getattr(options, "verb", "") == "init"
    pairs = filter(_REPEATED.fullmatch, () if is_stored else getattr(options, "config", ()))
    flags = [f"--stack {stack}"] if stack else []
    return " ".join([*flags, *(f"--config {pair}" for pair in pairs)])
