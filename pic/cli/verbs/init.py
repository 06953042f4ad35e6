"""Implements `pic init`: writes the project and the stack file, and checks the cluster."""

import argparse
import contextlib
import re
import sys
from collections.abc import Iterable, Mapping
from functools import partial
from pathlib import Path

from pic.backend import location
from pic.backend.command import Command
from pic.cli import common, foreign, screen
from pic.cli.project_files import (
    environment_folder,
    forges,
    job_checks,
    occupied_folder,
    pipeline_files,
    scaffold,
    single_workflows,
)
from pic.cli.setup import (
    backend,
    bind,
    job_account,
    job_kubeconfig,
    pod,
    questions,
    remedies,
    tenants,
    tools,
)
from pic.core import logs, named_files, wording
from pic.core.errors import (
    ClusterError,
    EngineError,
    InterruptedRunError,
    RefusedError,
    SettingsError,
)
from pic.engine.drive.engine import Engine
from pic.run import stack_config
from pic.settings import other_sources, project_file
from pic.settings.fields import FILE_KEYS
from pic.settings.parse import Tenants
from pic.settings.stack_file import StackFile, list_stacks
from pic.targets.base.setup import Ask
lazy from pic.backend import plugins

DEFAULT_STACK = "prod"
NO_CLUSTER = (
    "pic wrote no file, because a stack needs its cluster. Correct that, and repeat this command."
)
ACCOUNT_WAITS = (
    "pic set up no account for the job, because a check has failed. Correct that, and repeat this"
    " command."
)
PLUGINS = ("pangolin", "pihole")
# The flags that are short for a setting.
SETTINGS = {
    "tunnel_namespace": "tunnelNamespace",
    "register_namespace": "registerNamespace",
    "pangolin_url": "pangolinUrl",
    "pangolin_org": "pangolinOrg",
    "site": "defaultTunnel",
}


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "init",
        "Set up pic for the current cluster. Run this in an empty folder, with your API key in"
        " PANGOLIN_API_KEY, and answer the questions. The folder may be anywhere in a Git"
        " repository.\n\n"
        f"pic writes a Pulumi project with a stack named {DEFAULT_STACK}, unless you pass --stack."
        " Then it checks the cluster and Pangolin, and says what to run next. It may create the"
        " namespace pic, and changes nothing in Pangolin.\n\n"
        "You can repeat the command. It keeps your files, and stores the settings of its flags,"
        " including --config, in stacks/Pulumi.NAME.yaml.\n\n"
        "In a script, pic asks nothing. Name the target with --pangolin-url and --pangolin-org, or"
        " an operator with --tunnel-namespace. For the setting that pic proposes at a terminal, add"
        " --config autoApprove=explicit.\n\n"
        "pic exits with code 5 if it cannot use the cluster or Pangolin. Code 0 does not mean that"
        " the stack is ready, because a script may add the API key, the operator's tunnel or a"
        " working Pi-hole later. pic then says what is left to do. To check a stack in a script,"
        f" run {pic} doctor.",
        f"  {pic} init\n"
        f"  {pic} init --pangolin-url https://pangolin.example.com --pangolin-org home\n"
        f"  {pic} init --ci github --only schedule --job-kubeconfig ~/pic.kubeconfig\n"
        f"  {pic} init --ci github --only review",
    )
    _add_project_flags(verb)
    _add_job_flags(verb)
    _add_rare_flags(verb)
    # The chart's pod passes this, to write its stack file and create its sites.
    verb.add_argument("--from-chart", type=Path, metavar="FILE", help=argparse.SUPPRESS)
    verb.set_defaults(run=run)


def _add_project_flags(verb: argparse.ArgumentParser) -> None:
    group = verb.add_argument_group("Pangolin and Pulumi")
    group.add_argument(
        "--pangolin-url",
        metavar="URL",
        help="the URL of Pangolin's dashboard or its Integration API (default: PANGOLIN_URL)",
    )
    group.add_argument(
        "--pangolin-org",
        metavar="ID",
        help="the id of your organisation in Pangolin (default: PANGOLIN_ORG)",
    )
    group.add_argument(
        "--site",
        metavar="NAME",
        help="the site in Pangolin that reaches this cluster (default: the only site)",
    )
    group.add_argument(
        "--backend",
        metavar="URL",
        help="where Pulumi keeps its state, such as s3://my-states/pic (default: the backend that"
        " Pulumi is logged in to. Without one, pic proposes this folder)",
    )
    group.add_argument(
        "--install-pulumi",
        action="store_true",
        help="download the Pulumi CLI and its Kubernetes plugin, if they are missing",
    )


def _add_job_flags(verb: argparse.ArgumentParser) -> None:
    group = verb.add_argument_group("CI jobs")
    group.add_argument(
        "--ci",
        choices=forges.ALL,
        help="also write workflows for this service. Without --only, pic writes the full pipeline,"
        " which needs the project at the root of the repository",
    )
    group.add_argument(
        "--only",
        choices=(single_workflows.REVIEW, single_workflows.SCHEDULE),
        help="write one workflow. The schedule deploys every hour. The review shows what a pull"
        " request exposes, and needs no cluster, project or secret",
    )
    group.add_argument(
        job_kubeconfig.FLAG,
        type=Path,
        metavar="FILE",
        help="create the schedule's account in the cluster, and write its kubeconfig to this file"
        " outside the repository. pic asks first",
    )
    group.add_argument(
        "-y", "--yes", action="store_true", help="create that account without asking"
    )


def _add_rare_flags(verb: argparse.ArgumentParser) -> None:
    group = verb.add_argument_group("less common")
    group.add_argument(
        "--register-namespace",
        metavar="NAMESPACE",
        help="where pic records who owns which host. Only the platform team should be able to"
        " write there (default: beside the registers of other stacks, and otherwise pic)",
    )
    group.add_argument(
        "--tenants",
        choices=tuple(map(str, Tenants)),
        help="how many teams use the cluster. With one, a host can move to another namespace"
        " without approval (default: many)",
    )
    group.add_argument(
        "--tunnel-namespace",
        metavar="NAMESPACE",
        help="use a Pangolin operator, whose PangolinTunnels are in this namespace. Only the"
        " platform team should be able to create them there",
    )
    group.add_argument(
        "--plugins",
        action="store_true",
        help="only install pic's two Pulumi providers. On a new machine, pulumi destroy and"
        " pulumi refresh need them for a pic.Exposure",
    )


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Write the project and the stack file, and print the missing prerequisites."""
    _check_flags(options)
    if options.plugins:
        return _install_plugins(options, environment)
    if options.from_chart:
        return _set_up_pod(options, environment)
    root = Path.cwd()
    if options.only == single_workflows.REVIEW:
        return _write_review(root, options, environment)
    _offer_component(root)
    if above := other_sources.advise_parent_project(root):
        raise SettingsError([f"{above}. A second project needs a folder outside of it"])
    stack = _choose_stack_name(root, options, environment)
    with remedies.name_stack_in_commands(root, stack):
        file = StackFile(root, stack)
        _refuse_foreign(file, environment)
        if options.ci:
            pipeline_files.refuse_duplicates(root, stack, options.ci, options.only)
            check = job_checks.check_schedule if options.only else job_checks.check_full_pipeline
            check(file, options.ci)
        source = scaffold.choose_source(for_job=_has_job_with_requirements(options))
        occupied_folder.check_new_project(root, source)
        if options.job_kubeconfig:
            job_kubeconfig.resolve_safe_path(options.job_kubeconfig, root)
        return _set_up_stack(file, options, environment)


def _check_flags(options: argparse.Namespace) -> None:
    if options.only and not options.ci:
        raise SettingsError([f"--only needs --ci, with one of {', '.join(forges.ALL)}"])
    if options.job_kubeconfig and options.only != single_workflows.SCHEDULE:
        raise SettingsError([f"{job_kubeconfig.FLAG} needs --ci and --only schedule"])
    if options.yes and not options.job_kubeconfig:
        raise SettingsError([f"--yes only answers the question of {job_kubeconfig.FLAG}"])


def _choose_stack_name(
    root: Path, options: argparse.Namespace, environment: Mapping[str, str]
) -> str:
    if options.stack:
        return str(options.stack)
    return stack_config.find_only_stack(root, environment) if list_stacks(root) else DEFAULT_STACK


def _write_review(root: Path, options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    _refuse_flags(options, "--only review writes no stack")
    project = single_workflows.find_reviewed_project(root, options.stack or "")
    # This checks the name, which becomes part of a path and of a script.
    file = StackFile(project, _choose_stack_name(project, options, environment))
    pipeline_files.refuse_duplicates(root, file.stack, options.ci, options.only)
    _print_lines(single_workflows.write_review(root, file.stack, options.ci))
    return 0


def _write_schedule(
    file: StackFile,
    options: argparse.Namespace,
    environment: Mapping[str, str],
    result: bind.BindResult,
) -> None:
    if not file.is_set_up():
        return
    settings = stack_config.load(file.root, file.stack, (), environment).settings
    print()
    _print_lines(
        single_workflows.write_schedule(file.root, file.stack, options.ci, settings, environment)
    )
    print()
    if not options.job_kubeconfig:
        _print_lines([job_account.describe_how_to_set_up(file, options.ci, settings)])
    elif result.exit_code:
        _print_lines([ACCOUNT_WAITS])
        return
    else:
        consent = partial(_ask_for_account, options)
        _print_lines(
            job_account.set_up(file, options.ci, options.job_kubeconfig, environment, consent)
        )
    # Last, because without its account the job has no kubeconfig to store.
    _print_lines(
        single_workflows.describe_needed_secrets(
            file.root, file.stack, options.ci, settings, environment
        )
    )


def _warn_of_outdated_schedules(file: StackFile, environment: Mapping[str, str]) -> None:
    if not file.is_set_up():
        return
    settings = stack_config.load(file.root, file.stack, (), environment).settings
    _print_paragraph(single_workflows.check_schedules(file.root, file.stack, settings, environment))


def _ask_for_account(options: argparse.Namespace) -> None:
    """Return only if the user agrees to the job's account."""
    if options.yes:
        return
    unchanged = "the job has no new account or kubeconfig, and the cluster is unchanged"
    if not questions.can_ask(options):
        raise SettingsError([f"{unchanged}, because pic cannot ask. To agree, add --yes"])
    if not questions.confirm(partial(questions.ask, options), job_account.QUESTION):
        raise InterruptedRunError(f"{unchanged}. To set up the account, repeat this command")


def _set_up_stack(
    file: StackFile, options: argparse.Namespace, environment: Mapping[str, str]
) -> int:
    root = file.root
    stack = file.stack
    ask = questions.Interview(options)
    overrides = _collect_overrides(options, file, ask)
    is_schedule = options.only == single_workflows.SCHEDULE
    is_full_pipeline = bool(options.ci and not options.only)
    # The job of a schedule has a place for its state, so nobody is asked for one.
    ask_state = (lambda _: "") if is_schedule else ask
    url = backend.choose(
        root, options.backend, environment, ask_state, has_pipeline=is_full_pipeline
    )
    has_backend = bool(url) or backend.is_configured(root, environment)
    deploys_here = has_backend and not is_schedule
    damage = environment_folder.describe_damage(root, environment)
    common.print_progress(options, "checking the cluster")
    try:
        result = bind.bind_stack(
            root,
            stack,
            overrides,
            environment,
            ask,
            is_asked=questions.can_ask(options),
            asked=ask.questions,
            next_verbs=bind.NEXT_VERBS if deploys_here else (),
            has_job=bool(options.job_kubeconfig),
            offers_pulumi=not damage,
        )
    except ClusterError as error:
        raise ClusterError(f"{error}\n{NO_CLUSTER}") from error
    _print_lines(result.warning)
    _print_lines(scaffold.write(root, for_job=_has_job_with_requirements(options)))
    _print_lines([damage] if damage else [])
    if url:
        _print_lines(backend.record_url(root, url))
    has_schedule = is_schedule or wording.get_renderer().is_scheduled
    _print_lines(backend.describe_place(root, environment, has_schedule=has_schedule))
    if is_full_pipeline and file.is_set_up():
        _print_lines(pipeline_files.write(root, stack, options.ci))
    try:
        # The job of a schedule installs Pulumi itself.
        if options.install_pulumi or not is_schedule:
            _print_lines(tools.install_missing(environment, ask, agreed=options.install_pulumi))
    finally:
        _print_lines([result.text])
    _print_paragraph(backend.list_advice(root, environment, has_pipeline=is_full_pipeline))
    _warn_of_outdated_schedules(file, environment)
    if is_schedule:
        _write_schedule(file, options, environment, result)
    problems = (*job_checks.list_schedule_problems(file), *job_checks.list_python_problems(file))
    _print_paragraph(f"Warning: {problem}" for problem in problems)
    _warn_if_not_ready(stack, result)
    return result.exit_code


def _has_job_with_requirements(options: argparse.Namespace) -> bool:
    if not options.ci:
        return False
    return bool(options.only) or pipeline_files.installs_requirements(options.ci)


def _warn_if_not_ready(stack: str, result: bind.BindResult) -> None:
    """Warn on standard error if a script that discards the output would see only a success."""
    if not (result.is_ready or result.exit_code or screen.is_terminal(sys.stdout)):
        sys.stdout.flush()
        logs.log(
            logs.WARN,
            f"stack {stack} is not ready. The output of"
            f" {wording.format_command('init')} says what to do",
        )


def _refuse_flags(options: argparse.Namespace, why: str, *more: str) -> None:
    flags = (*SETTINGS, "tenants", "backend", "install_pulumi", "config", *more)
    if given := [f"--{flag.replace('_', '-')}" for flag in flags if getattr(options, flag)]:
        raise SettingsError([f"{why}. Leave out {given[0]}"])


def _set_up_pod(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    _refuse_flags(options, "--from-chart takes all settings from its file", "ci")
    file = StackFile(Path.cwd(), options.stack or DEFAULT_STACK)
    pod.set_up(file, options.from_chart, environment)
    return 0


def _install_plugins(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    _refuse_flags(options, "--plugins only installs the providers", "ci", "from_chart")
    plugins.install(PLUGINS, environment)
    print(f"Installed pic's Pulumi providers {' and '.join(PLUGINS)}.")
    return 0


def _offer_component(root: Path) -> None:
    """Point to the component if the folder has a Python project of the user's.

    Raises:
        RefusedError: It is such a project. A script must not go on as if it had one of pic.
    """
    project = foreign.read_project(root)
    if project and project.is_python:
        raise RefusedError(
            f"This folder has your own Pulumi project, {project.name}, so pic changed nothing. To"
            " use pic here, add the component pic.Exposure to your program:"
            f" {wording.format_command('help')} component shows how. Or"
            f" {project_file.advise_own_folder()}."
        )


def _print_lines(lines: Iterable[str]) -> None:
    for line in lines:
        print(screen.wrap_text(line, sys.stdout), flush=True)


def _print_paragraph(lines: Iterable[str]) -> None:
    """Print a paragraph after an empty line, unless it has no lines."""
    if paragraph := list(lines):
        _print_lines(["", *paragraph])


def _collect_overrides(options: argparse.Namespace, file: StackFile, ask: Ask) -> dict[str, object]:
    """Return the settings that the flags give, and who uses the cluster."""
    stored = file.read_settings() if file.path.exists() else {}
    # `pic import` prints a long value in several lines, which would be hard to edit in the file.
    overrides = stack_config.parse_overrides(
        [re.sub(r",\n\s*", ", ", pair) for pair in options.config]
    )
    _refuse_file_contents(overrides)
    overrides.update(
        {key: value for flag, key in SETTINGS.items() if (value := getattr(options, flag))}
    )
    if options.tenants:
        overrides["tenants"] = options.tenants
    overrides.update(tenants.choose({**stored, **overrides}, ask))
    return overrides


def _refuse_file_contents(overrides: Mapping[str, object]) -> None:
    """Keep what may be a credential out of the stack file, which the user will commit."""
    problems = [
        named_files.describe_needed_file(wording.name_setting(key), "not found")
        for key, value in overrides.items()
        if key in FILE_KEYS and not named_files.is_plain_path(str(value))
    ]
    if problems:
        raise SettingsError(problems)


def _refuse_foreign(file: StackFile, environment: Mapping[str, str]) -> None:
    """Refuse a project or a state of which a part is not pic's.

    Raises:
        RefusedError: It has such a part.
    """
    root = file.root
    project_file.refuse_foreign(root)
    if (root / scaffold.PROJECT_FILE).exists() and location.find_backend_url(root, environment):
        # This verb needs neither CLI nor backend. The verbs that run the engine check again.
        with contextlib.suppress(EngineError):
            engine = Engine(root, file.stack, environment, command=Command(environment))
            engine.read_state().obstacles.require_none(file.stack)
