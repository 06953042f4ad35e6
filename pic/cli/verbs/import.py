"""Implements `pic import`: lists Pangolin's resources, and prints how they can move to pic."""

# ruff: noqa: N999 - the module of a verb has its name

import argparse
import sys
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path

from pic.cli import common, screen
from pic.cli.setup import controllers
from pic.cluster.listing import Transport
from pic.core import named_files, wording
from pic.core.errors import DashboardError, SettingsError
from pic.report import import_report
from pic.run import importing, stack_config
from pic.run.importing import ImportRequest
from pic.settings.fields import FILE_KEYS
from pic.settings.other_sources import PREFIX
from pic.settings.parse import Settings
from pic.settings.proxy_entries import ControllerEntry
from pic.settings.stack_file import list_stacks

# The flags that are short for a setting, as in `pic init`.
_FLAGS = {
    "--pangolin-url": ("pangolinUrl", "URL", "the URL of Pangolin (or PANGOLIN_URL)"),
    "--pangolin-org": ("pangolinOrg", "ID", "the id of the organisation (or PANGOLIN_ORG)"),
}


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "import",
        "List every resource of your organisation in Pangolin: who gets in, and where it leads in"
        " the cluster. Logins that visitors skip and forgotten hosts come first. For each resource"
        " that can move to pic, print the manifests and settings, once a plan has shown that access"
        " and paths stay the same. With --verbose, the list has every detail of each.\n\n"
        "This changes nothing, and needs no project. pic reads the key from PANGOLIN_API_KEY. In a"
        " project, pic uses the settings of the stack. Without a cluster, it proposes nothing.",
        f"  {pic} import --pangolin-url https://pangolin.example.com --pangolin-org home\n"
        f"  {pic} import --output yaml > import.yaml",
    )
    for flag, (key, metavar, summary) in _FLAGS.items():
        as_pair = f"{key}={{}}".format
        verb.add_argument(
            flag, action="append", dest="config", type=as_pair, metavar=metavar, help=summary
        )
    verb.add_argument(
        "--site",
        action="append",
        default=[],
        metavar="NAME",
        help="a site whose newt resolves the names of this cluster's Services, or several with"
        " commas. A site counts anyway if a resource that pic does not manage has a target"
        " NAME.NAMESPACE.svc there. At other sites, each target keeps its address",
    )
    verb.add_argument(
        "--namespace",
        default="",
        type=common.parse_namespace,
        metavar="NAME",
        help="the namespace for the objects of hosts that lead to no Service, such as a machine in"
        f" the LAN (default: {importing.EXTERNAL_NAMESPACE})",
    )
    verb.add_argument(
        "--output",
        choices=("text", "json", "yaml"),
        default="text",
        help="output format; yaml prints manifests for kubectl apply (default: text)",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the resources and the proposals."""
    root = Path.cwd()
    stack = options.stack or ""
    if not stack and list_stacks(root):
        stack = stack_config.find_only_stack(root, environment)
    stored = stack_config.read_unparsed_settings(root, stack, ()) or {"targets": "pangolin-api"}
    given = stack_config.parse_overrides(options.config)
    namespace = options.namespace or importing.EXTERNAL_NAMESPACE
    sites = ",".join(options.site)
    request = ImportRequest(stack, stored, given, sites, environment, namespace)
    settings = request.parse_settings({})
    if not (settings.pangolin_url and settings.pangolin_org):
        raise SettingsError(["name your Pangolin with --pangolin-url URL --pangolin-org ID"])
    found = _propose_import(request, partial(common.print_message, options))

    flags = ["--stack", options.stack] if options.stack else []
    for pair in options.config:
        key, _, value = pair.partition("=")
        if value and key.removeprefix(PREFIX) in FILE_KEYS:
            value = named_files.format_path(value)
        flags += ["--config", f"{key}={value}"]
    flags += ["--site", sites] if sites else []
    flags += ["--namespace", options.namespace] if options.namespace else []
    steps = import_report.list_next_steps(
        found, flags, options.stack, _choose_file_name(), is_new=not stack
    )
    if options.output == "json":
        print(import_report.render_json(found))
    elif options.output == "yaml":
        print(import_report.render_yaml(found, steps))
    else:
        # The commands are copied, so they are not wrapped.
        text = import_report.render_text(found, verbose=options.verbose)
        print(screen.wrap_text(text, sys.stdout), "", *steps, sep="\n")
    return 0


def _propose_import(
    request: ImportRequest, progress: Callable[[str], None]
) -> import_report.Import:
    """Return the proposals. Given the dashboard's URL, they are for the API that it serves."""
    try:
        return importing.propose_import(request, _find_controller_entries, progress)
    except DashboardError as error:
        if not error.api_url:
            raise
        request = replace(request, given={**request.given, "pangolinUrl": error.api_url})
    return importing.propose_import(request, _find_controller_entries, progress)


def _choose_file_name() -> str:
    """Return a name for the manifests under which no earlier import has saved its own."""
    name = "import.yaml"
    number = 1
    # The shell has already made an empty file if this run writes into it.
    while Path(name).exists() and Path(name).stat().st_size:
        number += 1
        name = f"import-{number}.yaml"
    return name


def _find_controller_entries(transport: Transport, settings: Settings) -> list[ControllerEntry]:
    entries = controllers.find_controllers(transport, settings)
    return [ControllerEntry(controller["class"], controller["service"]) for controller in entries]
