"""Implements `pic init`: writes the project and the stack file, and checks the cluster."""

import argparse
import contextlib
import re
import shutil
import sys
from collections.abc import Iterable, Mapping
from functools import partial
from pathlib import Path

from pic.backend import location
from pic.backend.command import Command
from pic.cli import common, foreign, naming, screen
from pic.cli.project_files import forges, pipeline_files, scaffold, single_workflows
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
from pic.core import logs, wording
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
from pic.settings.parse import Tenants
from pic.settings.stack_file import StackFile, list_stacks
from pic.targets.base.setup import Ask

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
        "Create a stack for the current cluster, in the file stacks/Pulumi.NAME.yaml. The file"
        " records the id of the cluster, so that a wrong kubeconfig cannot remove your hosts. pic"
        " adds the settings of --config to the file, and keeps those that the file already has."
        f" The stack is called {DEFAULT_STACK}, unless you pass --stack.\n\n"
        "In a folder without Pulumi.yaml, pic also writes the files of a project. It overwrites"
        " no file. In a Python project of your own, pic changes nothing, and prints the lines that"
        " add pic.Exposure to your program.\n\n"
        "At a terminal, pic asks for what it cannot find out, and asks again after a bad answer."
        " It writes no new stack while an answer is missing that the stack needs to expose a host."
        " A new stack for which pic has asked gets pic:foreignProtection: hold. For such a"
        " stack, pic also proposes pic:autoApprove: explicit."
        " Without a terminal, pic asks nothing. Pangolin's Integration API is the recommended"
        " target. Choose it with --pangolin-url and --pangolin-org. The variables PANGOLIN_URL and"
        " PANGOLIN_ORG choose it too, except with --tunnel-namespace, or in a script if the cluster"
        " has a PangolinTunnel. A script then gets a stack for the operator. If PIHOLE_URL is"
        " set, and nothing names a Pangolin, the new stack only keeps records in Pi-hole.\n\n"
        "Finally, pic checks the cluster. If PANGOLIN_API_KEY is set, pic checks Pangolin too. It"
        f" also asks whether {pic} up would refuse the stack, and names a written schedule that no"
        " longer fits the settings. If"
        " the stack cannot expose a host yet, pic says that it is not ready, and what to run next."
        " pic exits with code 5 if a check fails. If only the API key or a tunnel is still missing,"
        " pic exits with code 0. Nothing changes in Pangolin. For a new stack at a terminal, pic"
        " creates the namespace pic if the register goes there. Otherwise the cluster changes only"
        " with --job-kubeconfig.",
        f"  {pic} init          asks for what it cannot find out\n"
        f"  {pic} init --pangolin-url https://api.example.com --pangolin-org home"
        " --install-pulumi\n"
        f"  {pic} init --ci github --only review\n"
        f"  {pic} init --ci github --only schedule --job-kubeconfig ~/pic.kubeconfig\n"
        f"  {pic} init --stack prod --tunnel-namespace pangolin --config context=prod-cluster",
    )
    verb.add_argument(
        "--tunnel-namespace",
        metavar="NAMESPACE",
        help="for an operator, the namespace of the PangolinTunnels. Only the platform team should"
        " be able to create tunnels there (default: pic asks)",
    )
    verb.add_argument(
        "--register-namespace",
        metavar="NAMESPACE",
        help="the namespace in which pic records who owns which host. Only the platform team should"
        " be able to write there. pic's roles expect the namespace pic (default at a terminal: pic,"
        " or where the other stacks have their registers. In a script: pic once those roles are"
        " applied, and otherwise kube-system, or the namespace of an operator's tunnels)",
    )
    verb.add_argument(
        "--tenants",
        choices=tuple(map(str, Tenants)),
        help="how many teams use the cluster. With many, no namespace can take a host from another."
        " With one, hosts move between namespaces without approval. They can then also lose"
        " their login without approval, unless you add --config maxWeakened=0 (default: many)",
    )
    verb.add_argument(
        "--pangolin-url",
        metavar="URL",
        help="use Pangolin's Integration API at this URL. pic reads the key from PANGOLIN_API_KEY",
    )
    verb.add_argument("--pangolin-org", metavar="ID", help="the id of the organisation in Pangolin")
    verb.add_argument(
        "--site",
        metavar="NAME",
        help="the site in Pangolin that reaches this cluster (default: the only site)",
    )
    verb.add_argument(
        "--backend",
        metavar="URL",
        help="record this state backend in Pulumi.yaml, such as s3://my-states/pic (default: the"
        " one that Pulumi is logged in to, or else file://state)",
    )
    verb.add_argument(
        "--install-pulumi",
        action="store_true",
        help="let Pulumi's installer download the CLI and its Kubernetes plugin, if missing",
    )
    verb.add_argument(
        "--ci",
        choices=forges.ALL,
        help="also write pipelines that review pull requests, and deploy on a schedule",
    )
    verb.add_argument(
        "--only",
        choices=(single_workflows.REVIEW, single_workflows.SCHEDULE),
        help="with --ci, write just one workflow. The review compares two commits, and needs no"
        " cluster, project or secret. The schedule deploys what the Ingresses in the cluster ask"
        " for",
    )
    verb.add_argument(
        job_kubeconfig.FLAG,
        type=Path,
        metavar="FILE",
        help="with --only schedule, also create the job's account in the cluster, with the"
        " permissions that the stack's settings need, and write its kubeconfig to this file outside"
        " the repository. pic shows what it will create, and asks first",
    )
    verb.add_argument(
        "--yes", action="store_true", help="with --job-kubeconfig, create it without asking"
    )
    verb.add_argument(
        "--plugins",
        action="store_true",
        help="only install pic's two Pulumi providers. On a new machine, pulumi destroy and"
        " pulumi refresh need them for a pic.Exposure",
    )
    verb.add_argument(
        "--from-chart",
        type=Path,
        metavar="FILE",
        help="only write the stack file and create the sites that this file of the Helm chart"
        " describes. The chart's pod runs this before it starts",
    )
    verb.set_defaults(run=run)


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
    # This checks the name, which becomes part of a path and of a script.
    file = StackFile(root, _choose_stack_name(root, options, environment))
    pipeline_files.refuse_duplicates(root, file.stack, options.ci, options.only)
    _print_lines(single_workflows.write_review(root, file.stack, options.ci))
    return 0


def _write_schedule(
    file: StackFile,
    options: argparse.Namespace,
    environment: Mapping[str, str],
    result: bind.BindResult,
) -> None:
    if not file.path.exists():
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
    if not file.path.exists():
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
    is_clone = _is_clone_without_command(root, environment)
    has_backend = bool(url) or backend.is_configured(root, environment)
    deploys_here = has_backend and not is_schedule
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
            next_verbs=bind.NEXT_VERBS if deploys_here and not is_clone else (),
            has_job=bool(options.job_kubeconfig),
        )
    except ClusterError as error:
        raise ClusterError(f"{error}\n{NO_CLUSTER}") from error
    _print_lines(result.warning)
    _print_lines(scaffold.write(root, for_job=is_schedule))
    if url:
        _print_lines(backend.record_url(root, url, has_schedule=is_schedule))
    if is_full_pipeline and file.path.exists():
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
    if is_clone:
        _print_lines(
            _list_clone_advice(stack, environment, deploys_next=result.is_ready and deploys_here)
        )
    _warn_if_not_ready(stack, result)
    return result.exit_code


def _is_clone_without_command(root: Path, environment: Mapping[str, str]) -> bool:
    """Say whether pic runs only from its clone. A `pic` on the path may be groff's."""
    is_installed = shutil.which(naming.SECOND, path=environment.get("PATH", ""))
    return (root / "pic/__main__.py").exists() and not is_installed


def _list_clone_advice(
    stack: str, environment: Mapping[str, str], *, deploys_next: bool
) -> Iterable[str]:
    yield "In this clone, type .venv/bin/python -m pic in place of pic."
    if deploys_next and not wording.get_renderer().is_scheduled:
        yield from (
            "",
            "Next:",
            *bind.list_pulumi_setup(stack, environment),
            f"  pulumi preview --stack {stack}",
            f"  pulumi up --stack {stack}",
        )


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
    from pic.backend import plugins  # noqa: PLC0415 - it needs Unix, and Windows loads this verb too

    plugins.install(PLUGINS, environment)
    print(f"Installed pic's Pulumi providers {' and '.join(PLUGINS)}.")
    return 0


def _offer_component(root: Path) -> None:
    """Print the lines for a Python project of the user's.

    Raises:
        RefusedError: It is such a project. A script must not go on as if it had one of pic.
    """
    project = foreign.read_project(root)
    if project and project.is_python:
        print(foreign.LINES, flush=True)
        raise RefusedError(
            f"This folder has your own Pulumi project, {project.name}, so pic changed nothing. To"
            " use pic here, install it in the project's environment, and add the lines above to"
            " your program. Replace shop with your Ingress and cluster with your Kubernetes"
            f" provider. Then run pulumi up ({wording.format_command('help')} component). Or"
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
    overrides.update(
        {key: value for flag, key in SETTINGS.items() if (value := getattr(options, flag))}
    )
    if options.tenants:
        overrides["tenants"] = options.tenants
    overrides.update(tenants.choose({**stored, **overrides}, ask))
    return overrides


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
