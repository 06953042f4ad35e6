"""Holds the parts that all verbs share: common flags, the settings of a run, and progress lines."""

import argparse
import contextlib
import logging
import math
import sys
import textwrap
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING

from pic.cli import renderers
from pic.cli.verbs import SUMMARIES
from pic.core import logs, wording
from pic.core.errors import RefusedError, SettingsError
from pic.core.logs import LogFormat
from pic.model import names
from pic.settings.kinds import choose_register_namespace
from pic.settings.stack_file import list_stacks
lazy from pic.cli import component, foreign
lazy from pic.run import projects, stack_config
lazy from pic.run.stack_config import StackConfig
lazy from pic.settings import project_file

if TYPE_CHECKING:
    from pic.cli.component import Chosen

# A string, because argparse's class takes no type argument at run time.
type Verbs = argparse._SubParsersAction[argparse.ArgumentParser]  # noqa: SLF001 - argparse has no public name for it

HELP_WIDTH = 78
# The verbs that work for a `pic.Exposure`.
FOR_COMPONENT = ("diff", "status", "explain", "plan", "snapshot")


def add_verb(verbs: Verbs, name: str, description: str, examples: str) -> argparse.ArgumentParser:
    """Add the parser of a verb, with the common flags.

    Args:
        verbs: The verbs of the command line.
        name: The verb.
        description: The text above the flags in `pic VERB --help`; an empty line ends a paragraph.
        examples: The indented command lines below the flags.
    """
    verb = add_plain_verb(verbs, name, description, examples)
    verb.add_argument(
        "--stack",
        metavar="NAME",
        help="the stack whose settings are in stacks/Pulumi.NAME.yaml. In Pulumi Cloud, write"
        " ORG/NAME (default: the only stack)",
    )
    if name in FOR_COMPONENT:
        verb.add_argument(
            "--exposure",
            metavar="NAME",
            help="the pic.Exposure to use, in a Pulumi project of your own (default: the only one"
            " in the stack that Pulumi has selected)",
        )
    verb.add_argument(
        "--config",
        action="append",
        default=[],
        metavar="KEY=VALUE",
        help="override a setting for this run, such as maxRemovals=10; repeatable",
    )
    verb.add_argument(
        "--quiet", action="store_true", help="do not print progress on standard error"
    )
    verb.add_argument(
        "--verbose",
        action="store_true",
        help="show every notice and more details, and name the pages that explain them",
    )
    verb.add_argument(
        "--log-format",
        choices=tuple(map(str, LogFormat)),
        help="write a log to standard error, with one line for each action",
    )
    return verb


def add_plain_verb(
    verbs: Verbs, name: str, description: str, examples: str
) -> argparse.ArgumentParser:
    """Add the parser of a verb that is about no stack; arguments as in `add_verb`."""
    verb = verbs.add_parser(
        name,
        help=SUMMARIES[name],
        description=_wrap_paragraphs(description),
        epilog=f"examples:\n{examples}",
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    verb.set_defaults(quiet=False, verbose=False, log_format=None, exposure="", component=None)
    return verb


def _wrap_paragraphs(text: str) -> str:
    """Wrap each paragraph for a terminal: argparse would join them into one."""
    return "\n\n".join(textwrap.fill(part, HELP_WIDTH) for part in text.split("\n\n"))


def add_output(verb: argparse.ArgumentParser) -> None:
    """Add the flag that selects text or JSON."""
    verb.add_argument(
        "--output", choices=("text", "json"), default="text", help="output format (default: text)"
    )


def add_wait(verb: argparse.ArgumentParser, summary: str) -> None:
    """Add the flag that waits until the hosts are ready."""
    verb.add_argument("--wait", type=seconds, default=0.0, metavar="SECONDS", help=summary)


def add_probe(verb: argparse.ArgumentParser) -> None:
    """Add the flag that sends each host a request and shows the response."""
    verb.add_argument(
        "--probe",
        action="store_true",
        help="send each host one HTTPS request, and show whether a visitor reaches the backend or"
        " a login page. pic asks at most 100 hosts, and follows no redirect",
    )


def print_progress(options: argparse.Namespace, action: str) -> None:
    """Print pic's current action on a terminal, or log it."""
    if options.log_format:
        print_message(options, action)
        return
    # This also runs while pic reads the engine's events. A closed terminal must not stop that.
    with contextlib.suppress(OSError, ValueError):
        if sys.stderr.isatty():
            print_message(options, f"{action} …")


def print_message(options: argparse.Namespace, line: str) -> None:
    """Print a line on standard error, also without a terminal; `--quiet` turns it off."""
    if not options.quiet:
        logs.log(logs.INFO, line)


def load_stack(
    options: argparse.Namespace, environment: Mapping[str, str], *, offline: bool = False
) -> tuple[str, StackConfig]:
    """Return the stack and its settings as the common flags select them, and set the log level.

    If the settings come from a `pic.Exposure`, this stores it in `options.component`.

    Args:
        options: The parsed flags.
        environment: Provides the settings that the stack does not set.
        offline: Plan from files only, which needs no stack.

    Raises:
        SettingsError: The settings are invalid, or it is not clear which stack the user means.
    """
    if chosen := _choose_component(options, environment, offline=offline):
        options.component = chosen
        if not offline and not getattr(options, "snapshot", ""):
            chosen.check_access(environment)
        if getattr(options, "manifests", ()) and chosen.config.sources is not None:
            print_message(
                options, f"pic uses only the Ingresses that pic.Exposure {chosen.name} lists"
            )
        return chosen.stack, apply_log_level(chosen.config)
    stack = options.stack or (
        _find_offline_stack(options, environment) if offline else _find_only_stack(options)
    )
    config = stack_config.load(Path.cwd(), stack, options.config, environment)
    renderers.choose(options, environment, choose_register_namespace(config.settings))
    return stack or "", apply_log_level(config)


def _find_offline_stack(options: argparse.Namespace, environment: Mapping[str, str]) -> str | None:
    """Return the project's only stack; None if a plan from files takes the default settings."""
    if problem := projects.describe_wrong_folder(Path.cwd()):
        print_message(options, f"no stack's settings were read; {problem}")
        return None
    project = foreign.read_project(Path.cwd())
    # A component's settings are in Pulumi's state, which a plan from files reads only on request.
    if not list_stacks(Path.cwd()) or (project and not project.has_settings(None)):
        return None
    try:
        return stack_config.find_only_stack(Path.cwd(), environment)
    except SettingsError as error:
        print_message(options, f"no stack's settings were read; {error.problems[0]}")
        return None


def _find_only_stack(options: argparse.Namespace) -> str:
    """Return the project's only stack. Without a project, a user with files needs `--offline`."""
    try:
        return stack_config.find_only_stack(Path.cwd())
    except SettingsError as error:
        has_files = bool(getattr(options, "manifests", ()))
        if not (has_files and hasattr(options, "offline")) or list_stacks(Path.cwd()):
            raise
        advice = (
            f"to read only {', '.join(map(str, options.manifests))}, add --offline. Without that"
            f" flag, {wording.format_command(options.verb)} also reads the cluster of a stack"
        )
        raise SettingsError([advice, *error.problems]) from error


def _choose_component(
    options: argparse.Namespace, environment: Mapping[str, str], *, offline: bool
) -> Chosen | None:
    """Return the component that a verb is about; None if it is about a stack file, or no stack."""
    project = foreign.read_project(Path.cwd())
    if project is None:
        if options.exposure:
            raise SettingsError(
                ["--exposure works only in the folder of a Pulumi project of your own"]
            )
        return None
    has_file = bool(project.list_stack_files(options.stack)) and not options.exposure
    needs_none = offline and not options.stack and not options.exposure
    if needs_none or (has_file and project.has_settings(options.stack)):
        return None
    if options.verb not in FOR_COMPONENT:
        if has_file:
            return None
        raise SettingsError([foreign.describe_unsupported_verb(project, options.verb)])
    return (component.choose_if_any if has_file else component.choose)(
        project, options, environment
    )


def check_snapshot(options: argparse.Namespace, cluster_id: str) -> None:
    """Raise `RefusedError` if the snapshot file is of another cluster than the component."""
    if options.component and options.snapshot:
        options.component.check_cluster(cluster_id, "Take a snapshot of that cluster.")


def load_deployable_stack(
    options: argparse.Namespace, environment: Mapping[str, str]
) -> tuple[str, StackConfig]:
    """Return the stack and the settings of a deployment.

    Raises:
        SettingsError: The settings are invalid, or this is not the folder of the project.
        RefusedError: The project is not pic's.
    """
    _refuse_foreign_project(options)
    stack = options.stack or stack_config.find_only_stack(Path.cwd())
    settings = stack_config.read_unparsed_settings(Path.cwd(), stack, options.config)
    if digests := getattr(options, "acknowledge", None):
        stored = settings.get("acknowledge")
        settings["acknowledge"] = [stored, digests] if stored else digests
    if not Path("Pulumi.yaml").is_file():
        raise SettingsError(
            ["Pulumi.yaml is not in this folder. Run pic in the folder of the project"]
        )
    config = stack_config.load_for_deployment(settings, stack, environment)
    renderers.choose(options, environment, choose_register_namespace(config.settings))
    return stack, apply_log_level(config)


def _refuse_foreign_project(options: argparse.Namespace) -> None:
    try:
        project_file.refuse_foreign(Path.cwd())
    except RefusedError as error:
        if project := foreign.read_project(Path.cwd()):
            raise RefusedError(foreign.describe_unsupported_verb(project, options.verb)) from error
        raise


def apply_log_level(config: StackConfig) -> StackConfig:
    """Set the log level of the settings, and return the settings."""
    logs.set_level(logging.getLevelNamesMapping()[config.settings.log_level.upper()])
    return config


def parse_namespace(value: str) -> str:
    """Read the name of a namespace, or an empty text, which names none.

    Raises:
        argparse.ArgumentTypeError: It is not a legal name.
    """
    if value and not names.is_label_name(value):
        raise argparse.ArgumentTypeError(f"{value!r} is not a valid name for a namespace")
    return value


def seconds(value: str) -> float:
    """Parse a number of seconds. argparse shows the name of this function in its error message.

    Raises:
        argparse.ArgumentTypeError: The number is negative or infinite.
        ValueError: The value is not a number.
    """
    number = float(value)
    if not 0 <= number < math.inf:
        raise argparse.ArgumentTypeError(f"{value!r} is not a number of seconds")
    return number
