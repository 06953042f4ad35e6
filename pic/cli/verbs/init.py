"""Implements `pic init`: writes the project and the stack file, and checks the cluster."""

import argparse
import contextlib
from collections.abc import Iterable, Mapping
from functools import partial
from pathlib import Path

from pic.backend import location
from pic.backend.command import Command
from pic.cli import bind, common, foreign, pipeline_files, scaffold
from pic.cli.setup import backend, questions, remedies, tools
from pic.core.errors import EngineError, RefusedError, SettingsError
from pic.engine.engine import Engine
from pic.run import stack_config
from pic.settings import other_sources, project_file
from pic.settings.parse import Tenants
from pic.settings.stack_file import StackFile, stacks
from pic.targets.base.setup import setting

DEFAULT_STACK = "prod"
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
    verb = common.add(
        verbs,
        "init",
        "Write stacks/Pulumi.NAME.yaml with the id of the current cluster. From then on pic works"
        " with this cluster only, so a wrong kubeconfig cannot remove hosts. The settings of"
        " --config go into the file too, and an existing file keeps its other settings."
        f" The first stack is {DEFAULT_STACK}, unless --stack names another.\n\n"
        "In a folder without Pulumi.yaml, also write the files of a project. No file that exists"
        " is overwritten. pic refuses a subfolder of a project of pic, and a project or a stack"
        " that has other resources than its own. In a Python project of your own, it prints the"
        " lines that add pic.Exposure to the program, and changes nothing.\n\n"
        "At a terminal, ask for the backend and the target, and offer to install Pulumi if it is"
        " missing. A question is repeated after a bad answer. Without a terminal the flags answer:"
        " a new project without a backend keeps its state in the folder, and nothing is"
        " downloaded.\n\n"
        "Then list what the cluster lacks: CRDs, permissions, the namespace of the register. With"
        " PANGOLIN_API_KEY, also check Pangolin itself if it is the target. The exit code is 5 if"
        " anything is missing. Nothing changes in the cluster or in Pangolin.",
        "  pic init          asks what it cannot find out\n"
        "  pic init --pangolin-url https://api.example.com --pangolin-org home --install-pulumi\n"
        "  pic init --stack prod --tunnel-namespace pangolin --config context=prod-cluster",
    )
    verb.add_argument(
        "--tunnel-namespace",
        metavar="NAMESPACE",
        help="the namespace of the PangolinTunnels, where only the platform team may create any"
        " (default: theirs if all are in one, which a user at a terminal has to confirm)",
    )
    verb.add_argument(
        "--register-namespace",
        metavar="NAMESPACE",
        help="the namespace of the register, where only the platform team may write (default: that"
        " of the tunnels; without an operator, kube-system)",
    )
    verb.add_argument(
        "--tenants",
        choices=tuple(map(str, Tenants)),
        help="one: one team has the cluster, such as in a home lab, and its hosts move between"
        " namespaces freely. many: the hosts of each namespace are protected from the people of"
        " the others (default: asked for on a terminal, else many)",
    )
    verb.add_argument(
        "--pangolin-url",
        metavar="URL",
        help="the URL of Pangolin's Integration API, to use it instead of an operator. The key"
        " comes from PANGOLIN_API_KEY",
    )
    verb.add_argument("--pangolin-org", metavar="ID", help="the id of the organisation in Pangolin")
    verb.add_argument(
        "--site",
        metavar="NAME",
        help="the site of Pangolin for hosts that name no tunnel"
        " (default: the only one; asked for on a terminal if there are several)",
    )
    verb.add_argument(
        "--backend",
        metavar="URL",
        help="record this state backend in Pulumi.yaml, such as s3://my-states/pic (default: the"
        " one that Pulumi has; without one, file://state in a new project)",
    )
    verb.add_argument(
        "--install-pulumi",
        action="store_true",
        help="let Pulumi's installer download the CLI and its Kubernetes plugin, if missing",
    )
    verb.add_argument(
        "--ci",
        choices=tuple(pipeline_files.FORGES),
        help="also write pipelines that review pull requests, and deploy on a schedule",
    )
    verb.add_argument(
        "--plugins",
        action="store_true",
        help="only install pic's two providers for the engine: on a new machine, pulumi destroy"
        " and pulumi refresh need them for a pic.Exposure",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Write the project and the stack file, and print what is still missing."""
    if options.plugins:
        return _install_plugins(options, environment)
    root, ask = Path.cwd(), partial(questions.ask, options)
    _offer_component(root)
    if above := other_sources.project_above(root):
        raise SettingsError([f"{above}. A second project needs a folder outside of it"])
    stack = options.stack or (
        stack_config.only_stack(root, environment) if stacks(root) else DEFAULT_STACK
    )
    file = StackFile(root, stack)
    _refuse_foreign(file, environment)
    overrides = _overrides(options, file)
    url = backend.choose(root, options.backend, environment, ask)
    common.progress(options, "checking the cluster")
    result = bind.bind_stack(root, stack, overrides, environment, ask)
    say = partial(_print, root, stack)
    say(scaffold.write(root))
    if url:
        say(backend.record(root, url))
    if options.ci:
        say(pipeline_files.write(root, stack, options.ci))
    say(backend.advice(root, environment, has_pipeline=bool(options.ci)))
    try:
        say(tools.provide(environment, ask, agreed=options.install_pulumi))
    finally:
        # Who names no stack has only one, and need not name it later either.
        print(result.text if options.stack else result.text.replace(f" --stack {stack}", ""))
    return result.exit_code


def _install_plugins(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    flags = (*SETTINGS, "tenants", "backend", "install_pulumi", "ci", "config")
    if given := [f"--{it.replace('_', '-')}" for it in flags if getattr(options, it)]:
        raise SettingsError([f"--plugins only installs the providers: leave out {given[0]}"])
    from pic.backend import plugins  # noqa: PLC0415 - it needs Unix, and Windows loads this verb too

    plugins.install(PLUGINS, environment)
    print(f"The engine has pic's providers {' and '.join(PLUGINS)}.")
    return 0


def _offer_component(root: Path) -> None:
    """Print the lines for a Python project of the user's.

    Raises:
        RefusedError: It is such a project. A script must not go on as if it had one of pic.
    """
    project = foreign.project(root)
    if project and project.is_python:
        print(foreign.LINES, flush=True)
        raise RefusedError(
            f"This Pulumi project is not pic's but {project.name}, so nothing was changed. Install"
            " pic in its environment, add these lines to its program, with your Ingress as shop"
            " and your Kubernetes provider as cluster, and run pulumi up: see pic help component."
            f" Or {project_file.OWN_FOLDER}."
        )


def _print(root: Path, stack: str, lines: Iterable[str]) -> None:
    for line in lines:
        print(remedies.for_stack(line, root, stack), flush=True)


def _overrides(options: argparse.Namespace, file: StackFile) -> dict[str, object]:
    """Return the settings that the flags give, and who uses the cluster."""
    stored = file.settings() if file.path.exists() else {}
    overrides = stack_config.overrides(options.config)
    overrides.update({key: it for flag, key in SETTINGS.items() if (it := getattr(options, flag))})
    given = {**stored, **overrides}
    question = f"{TENANTS_QUESTION}\n[many] "
    ask = partial(questions.ask, options)
    if tenants := options.tenants or ("tenants" not in given and setting(ask, question, "tenants")):
        overrides["tenants"] = tenants
    return overrides


def _refuse_foreign(file: StackFile, environment: Mapping[str, str]) -> None:
    """Refuse a project or a state of which a part is not pic's.

    Raises:
        RefusedError: It has such a part.
    """
    root = file.root
    project_file.refuse_foreign(root)
    if (root / scaffold.PROJECT_FILE).exists() and location.backend_url(root, environment):
        # This verb needs neither CLI nor backend. The verbs that run the engine check again.
        with contextlib.suppress(EngineError):
            engine = Engine(root, file.stack, environment, command=Command(environment))
            engine.state().obstacles.refuse(file.stack)


TENANTS_QUESTION = """Who uses this cluster?
  many  several teams: pic protects the hosts of each namespace from the people of the others
  one   one team, such as in a home lab: hosts move between namespaces without an acknowledgement"""
