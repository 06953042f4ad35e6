"""Implements `pic plan`: prints the hosts and records that should exist.

With `--from`, it prints the changes for Ingresses that come from another controller.
"""

import argparse
import sys
from collections.abc import Callable, Mapping
from dataclasses import replace

from pic.cli import common, screen
from pic.cli.review import file_flags, file_summary, reporting
from pic.core import wording
from pic.core.errors import SettingsError
from pic.core.text import format_json
from pic.model import serialise
from pic.model.plan import Plan
from pic.model.read_failures import require_read, serialise_read_failures
from pic.planning import read_failures
from pic.planning.decision_log import FullDecisionLog
from pic.planning.sources.foreign.foreign_annotations import ORIGINS
from pic.report.plans import accounts
from pic.report.plans import text as text_report
from pic.report.plans.text import View
from pic.run import stack_config
from pic.run.readers import Reading
from pic.run.run_context import gather_context
from pic.settings.parse import Settings
lazy from pic.planning.explain import moving
lazy from pic.report.explain import move_report
lazy from pic.report.plans import markdown

FORMATS: Mapping[str, Callable[[Plan, View], str]] = {
    "text": lambda plan, view: f"{text_report.render_plan(plan, view)}\n",
    "json": lambda plan, view: format_json(_serialise_plan(plan, view)) + "\n",
    "markdown": lambda plan, view: markdown.render_plan(
        plan, everything=view.sources, kind=view.kind
    ),
}


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "plan",
        "Print the desired state: each host with its backends and its access, the DNS records, and"
        " a notice for each problem in an Ingress. This changes nothing, and needs neither Pulumi"
        f" nor its state. To see what a deployment would change, run {pic} diff.",
        f"  {pic} plan --stack prod                         plan for the live cluster\n"
        f"  {pic} plan --stack prod --manifests deploy/     plan as if a branch were applied\n"
        f"  helm template . | {pic} plan --offline --namespace apps --manifests -\n"
        f"  {pic} plan --offline --manifests . --skip-broken --exclude 'charts/**'\n"
        f"  {pic} plan --offline --manifests deploy/ --from nginx   what a migration changes",
    )
    file_flags.add_manifests(verb)
    reporting.add_offline(verb)
    reporting.add_snapshot(verb)
    verb.add_argument(
        "--output", choices=tuple(FORMATS), default="text", help="output format (default: text)"
    )
    reporting.add_all_flag(verb)
    names = tuple(controller.name for controller in ORIGINS)
    verb.add_argument(
        "--from",
        dest="origin",
        choices=names,
        default="",
        metavar="CONTROLLER",
        help="instead of the plan, show what changes for Ingresses that you migrate from another"
        f" controller: {', '.join(names)}. The last is for Services that list ports",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the plan."""
    reporting.check_sources(options)
    _, config = common.load_stack(options, environment, offline=options.offline)
    if options.origin:
        _print_moves(options, environment, config.settings)
        return 0
    read = _read_sources(options, environment, config.settings)
    snapshot = read.snapshot
    context = gather_context(config, read, FullDecisionLog)
    plan = context.plan
    file_summary.print_unselected_sources(options, snapshot, plan, config.settings)
    plan = stack_config.with_remarks(plan, config.remarks)
    view = replace(reporting.make_view(options), kind=context.settings.capabilities.host_kind)
    text = FORMATS[options.output](plan, view)
    is_text = options.output == "text"
    sys.stdout.write(screen.format_for_terminal(text, sys.stdout, environment) if is_text else text)
    reporting.raise_if_unread(plan.unread, is_shown=is_text)
    return 0


def _serialise_plan(plan: Plan, view: View) -> serialise.Json:
    sources = accounts.as_json(plan.sources, rows=view.sources)
    document = {**serialise.dump_plan(plan), **serialise_read_failures(plan.unread)}
    return {**document, **({"sources": sources} if plan.sources else {})}


def _print_live_count(count: int, options: argparse.Namespace) -> None:
    """Say that objects of the files count as live, since a file can have any labels."""
    if count:
        what = "PangolinResources in the files that count as live, by stack label and uid"
        common.print_message(options, f"{what}: {count}")


def _read_sources(
    options: argparse.Namespace, environment: Mapping[str, str], settings: Settings
) -> Reading:
    read = reporting.prepare_sources(options, environment).read(settings)
    common.check_snapshot(options, read.snapshot.cluster_id)
    if options.offline:
        _print_live_count(len(read.snapshot.live), options)
    file_summary.print_skipped_files(options, read.snapshot.files)
    return read


def _print_moves(
    options: argparse.Namespace, environment: Mapping[str, str], of_stack: Settings
) -> None:
    """Print the changes for the sources of the controller that `--from` names."""
    origin = moving.find_controller(options.origin)
    settings = moving.with_controller_sources(origin, of_stack)
    if options.snapshot and settings is not of_stack:
        raise SettingsError(
            [
                f"--from {options.origin} needs kinds that the snapshot lacks: write it and read it"
                f" with --config sources={','.join(settings.sources)}"
            ]
        )
    snapshot = _read_sources(options, environment, settings).snapshot
    moves = moving.plan_migrations(snapshot, origin, settings)
    if options.output == "json":
        print(format_json(moving.as_json(moves)))
    elif options.output == "markdown":
        sys.stdout.write(move_report.render_markdown(moves))
    else:
        print(move_report.render_text(moves))
    require_read(read_failures.list_read_failures(snapshot))
