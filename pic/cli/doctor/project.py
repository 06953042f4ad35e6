"""Checks Pulumi.yaml, the environment of a run, and the stack file."""

import platform
from collections.abc import Iterator, Sequence

from pic.cli.doctor import plain_pulumi
from pic.core import yaml_text
from pic.core.frozen import frozen
from pic.core.json_values import mapping
from pic.core.yaml_text import YamlError
from pic.engine import loopback, selection
from pic.model.notices import Notice
from pic.report.findings import USAGE, Finding, failed, passed, run_check
from pic.run import stack_config
from pic.settings import project_file
from pic.settings.parse import Settings, parse
from pic.settings.stack_file import StackFile
from pic.targets.base.doctor_context import DoctorContext

PROJECT_FILE = "Pulumi.yaml"
NAME = "project"


@frozen
class Stack:
    """The stack, as far as it could be read.

    Attributes:
        name: None if it is not clear which stack the user means.
        settings: None if they are invalid.
    """

    name: str | None = None
    settings: Settings | None = None


def examine(context: DoctorContext) -> Iterator[Finding]:
    """Yield the findings on the project and its environment."""
    yield from run_check(NAME, lambda: _project(context))
    yield from run_check("experiments", lambda: _experiments(context))
    yield from run_check("checkpoints", lambda: _checkpoints(context))
    if objection := selection.objection(context.environment):
        yield failed("options", *objection, USAGE)
    if variable := loopback.proxy(context.environment):
        advice = f"for plain pulumi, add {loopback.ADDRESS} to no_proxy: its program needs that"
        yield passed("proxy", f"{variable} is set: pic reaches the engine without it", advice)


def _project(context: DoctorContext) -> Iterator[Finding]:
    name = NAME
    try:
        content = yaml_text.read(context.root / PROJECT_FILE)
    except FileNotFoundError:
        message = f"{PROJECT_FILE} is not in this folder"
        yield failed(name, message, "run pic in the folder of the project", USAGE)
        return
    except YamlError as error:
        yield failed(name, f"{PROJECT_FILE} cannot be read: {error}", "repair it", USAGE)
        return
    project = mapping(content, PROJECT_FILE)
    if reason := project_file.foreign(project):
        yield failed(name, f"{PROJECT_FILE} has {reason}", project_file.OWN_FOLDER, USAGE)
    elif mapping(project.get("options"), "options").get("refresh") != "always":
        advice = "set it, so that a plain pulumi up repairs objects that were changed by hand"
        yield passed(name, f"{PROJECT_FILE} does not have options.refresh: always", advice)
    elif platform.system() != "Linux" and not context.flag("PULUMI_RUN_PROGRAM"):
        # Only Linux shows the program the command line of the CLI, and so its operation.
        advice = "outside Linux, a plain pulumi up needs --run-program or PULUMI_RUN_PROGRAM=true"
        yield passed(name, f"{PROJECT_FILE} has options.refresh: always", advice)
    else:
        yield passed(name, f"{PROJECT_FILE} has options.refresh: always")
    if not reason:
        yield from plain_pulumi.examine(context, project)


def _experiments(context: DoctorContext) -> Iterator[Finding]:
    name, variable = "experiments", "PULUMI_EXPERIMENTAL"
    if context.flag(variable):
        yield failed(name, f"{variable} is set", f"unset {variable}", USAGE)
    else:
        yield passed(name, f"{variable} is not set")


def _checkpoints(context: DoctorContext) -> Iterator[Finding]:
    name, variable = "checkpoints", "PULUMI_SKIP_CHECKPOINTS"
    if context.flag(variable):
        yield passed(name, f"{variable} is set: the engine writes the state once for each run")
    else:
        advice = f"for a plain pulumi up, set {variable}=true: it is much faster with many hosts"
        yield passed(name, f"{variable} is not set", advice)


def read_stack(context: DoctorContext) -> tuple[Stack, list[Finding]]:
    """Return the stack as far as it can be read, and the findings on it."""
    stack = Stack()

    def check() -> Iterator[Finding]:
        # An error in a later step must not lose what the earlier steps found out.
        nonlocal stack
        name = context.stack or stack_config.only_stack(context.root)
        file = StackFile(context.root, name)
        stack = Stack(name)
        stored = file.settings()
        settings, remarks = parse(
            {**stored, **stack_config.overrides(context.pairs)}, context.environment
        )
        stack = Stack(name, settings)
        noun = "setting" if len(stored) == 1 else "settings"
        yield passed("stack", f"{file.display_path} has {len(stored)} {noun}", _advice(remarks))

    findings = run_check("stack", check)
    return stack, findings


def _advice(remarks: Sequence[Notice]) -> str:
    return "; ".join(notice.message for notice in remarks)
