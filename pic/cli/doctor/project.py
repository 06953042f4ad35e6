"""Checks Pulumi.yaml, the environment of a run, a plain `pulumi up`, and the stack file."""

import os
from collections.abc import Iterator
from dataclasses import dataclass

from pic.cli import foreign
from pic.cli.project_files import environment_folder, job_checks, requirements
from pic.core import yaml_text
from pic.core.json_values import Raw, as_map
from pic.core.text import format_count
from pic.core.yaml_text import YamlError
from pic.engine.drive import loopback, selection
from pic.report.findings import USAGE, Finding, make_failure, make_pass, make_warning, run_check
from pic.run import pulumi_keys, stack_config
from pic.settings import project_file
from pic.settings.parse import Settings, parse
from pic.settings.stack_file import StackFile
from pic.targets.base.doctor_context import DoctorContext

PROJECT_FILE = "Pulumi.yaml"
NAME = "project"
PLAIN_PULUMI = "plain pulumi"
REQUIREMENTS = "requirements.txt"


@dataclass(frozen=True, slots=True)
class CheckedStack:
    """The stack, as far as it could be read.

    Attributes:
        name: None if it is not clear which stack the user means.
        settings: None if they are invalid.
    """

    name: str | None = None
    settings: Settings | None = None


def examine(context: DoctorContext) -> Iterator[Finding]:
    """Yield the findings on the project and its environment."""
    yield from run_check(NAME, lambda: _check_project_file(context))
    variable = "PULUMI_EXPERIMENTAL"
    if context.is_flag_set(variable):
        yield make_failure("experiments", f"{variable} is set", f"unset {variable}", USAGE)
    else:
        yield make_pass("experiments", f"{variable} is not set")
    if objection := selection.describe_skipping_variables(context.environment):
        yield make_failure("options", *objection, USAGE)
    if variable := loopback.find_proxy_variable(context.environment):
        advice = f"before you run a plain pulumi up, add {loopback.ADDRESS} to no_proxy"
        yield make_pass("proxy", f"{variable} is set, and pic bypasses it to reach Pulumi", advice)


def _check_project_file(context: DoctorContext) -> Iterator[Finding]:
    name = NAME
    try:
        content = yaml_text.read(context.root / PROJECT_FILE)
    except FileNotFoundError:
        message = f"{PROJECT_FILE} is not in this folder"
        yield make_failure(name, message, "run pic in the folder of the project", USAGE)
        return
    except YamlError as error:
        yield make_failure(
            name, f"{PROJECT_FILE} cannot be read: {error}", "correct the file", USAGE
        )
        return
    project = as_map(content, PROJECT_FILE)
    if reason := project_file.explain_foreign(project):
        remedy = project_file.advise_own_folder()
        other = foreign.read_project(context.root)
        if other and other.is_python:
            instead = foreign.describe_alternatives()["doctor"]
            remedy = f"for a pic.Exposure in its program, {instead}. Or {remedy}"
        yield make_failure(name, f"{PROJECT_FILE} has {reason}", remedy, USAGE)
    elif project_file.asks_for_refresh(context.root):
        advice = "delete that line. pulumi up repairs hosts without a refresh, and is then faster"
        yield make_warning(name, f"{PROJECT_FILE} has options.refresh: always", advice)
    else:
        yield make_pass(name, f"{PROJECT_FILE} is a project of pic")
    if not reason:
        yield from examine_plain_pulumi(context, project)


def read_stack(context: DoctorContext) -> tuple[CheckedStack, list[Finding]]:
    """Return the stack as far as it can be read, and the findings on it."""
    stack = CheckedStack()

    def check_stack_file() -> Iterator[Finding]:
        # An error in a later step must not lose what the earlier steps found out.
        nonlocal stack
        name = context.stack or stack_config.find_only_stack(context.root)
        file = StackFile(context.root, name)
        stack = CheckedStack(name)
        stored = file.read_settings()
        settings, remarks = parse(
            {**stored, **stack_config.parse_overrides(context.pairs)}, context.environment
        )
        stack = CheckedStack(name, settings)
        found = make_warning if remarks else make_pass
        advice = "; ".join(notice.message for notice in remarks)
        yield found(
            "stack", f"{file.display_path} has {format_count(len(stored), 'setting')}", advice
        )
        keys = pulumi_keys.read_keys(context.root, name)
        for notice in pulumi_keys.compare_keys(keys, settings, context.environment):
            yield make_warning("stack", notice.message, "")
        for problem in job_checks.list_schedule_problems(file):
            yield make_warning("schedule", problem.cause, _as_remedy(problem.cure))
        for problem in job_checks.list_python_problems(file):
            yield make_warning("python", problem.cause, _as_remedy(problem.cure))

    findings = run_check("stack", check_stack_file)
    return stack, findings


def examine_plain_pulumi(context: DoctorContext, project: Raw) -> Iterator[Finding]:
    """Yield a finding for each thing that stops the CLI from running the project's program.

    The verbs of pic run the program in their own process, so they work either way.
    """
    runtime = project.get("runtime")
    options = runtime.get("options") if isinstance(runtime, dict) else None
    if not isinstance(options, dict) or not environment_folder.is_needed(context.root):
        return
    if not (name := options.get("virtualenv")):
        return
    folder = context.root / str(name)
    brings_pic = requirements.provides_pic(context.root)
    anew = _as_remedy(requirements.advise_renewal(context.root))
    if not os.path.lexists(folder):
        # The CLI makes a missing environment from the requirements.
        if not brings_pic:
            message = f"there is no {name}, and {REQUIREMENTS} does not list pic"
            yield make_failure(PLAIN_PULUMI, message, anew, USAGE)
        return
    if problem := environment_folder.find_problem(
        context.root, str(name), context.environment, context.seconds
    ):
        remedy = _as_remedy(environment_folder.advise_repair(context.root, str(name)))
        yield make_failure(
            PLAIN_PULUMI, f"pulumi up cannot run, because {name} {problem}", remedy, USAGE
        )
    elif not brings_pic:
        message = f"{REQUIREMENTS} does not list pic, so pulumi up fails in a clone"
        yield make_warning(PLAIN_PULUMI, message, anew)
    elif not requirements.is_clone(context.root) and (
        other := environment_folder.find_version_mismatch(folder)
    ):
        yield make_warning(PLAIN_PULUMI, other, anew)


def _as_remedy(sentences: str) -> str:
    return sentences[:1].lower() + sentences[1:]
