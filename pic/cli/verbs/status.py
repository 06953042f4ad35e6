"""Implements `pic status`: shows the state of each host and DNS record."""

import argparse
from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from pic.cli import common
from pic.cli.review import reporting
from pic.cli.views.status_view import Shown, find_guard_refusal, print_status
from pic.cli.watcher import finding
from pic.cluster import listing, wait
from pic.cluster.status import StatusReport
from pic.core import wording
from pic.core.clock import Clock
from pic.core.errors import FailedError
from pic.core.pangolin_proxy import choose_proxy
from pic.model.access_control.policy import AccessLevel
from pic.planning.decision_log import FullDecisionLog
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.planning.guard import refusals as guard
from pic.run import https_probe, published_status, readers
from pic.run.context import RunContext
from pic.run.readers import DetailReader, Reading
from pic.run.run_context import gather_context, replan_as_pic_up
from pic.settings.kinds import RESOURCE
lazy from pic.cli.watcher import publishing
lazy from pic.report.explain.explanation import join_visible_lines


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "status",
        "Show each live host of the stack, whether it is ready, and who can open it. Hosts with"
        " errors come first. Below them are the DNS records, the hosts that are not exposed as"
        " their Ingress asks, and the held changes that need your approval. This command changes"
        " nothing.\n\nOutside a project, pic shows the status that the watcher has published in"
        " the cluster, and how old it is. That needs only a kubeconfig.\n\n"
        "A host is pending while a change of it is not deployed, or while some of its sites or"
        " backends are down. With the Integration API, pic shows the access that is in force, even"
        " if it was set in Pangolin's dashboard. With an operator, pic shows the access that it"
        " asked for, and does not check it.\n\n"
        "The command exits with code 0 if it finds no problem, and with code 5 if a target cannot"
        " be read or the watcher's status is out of date. It exits with code 6 if something needs"
        " attention, such as a pending host, a protection that is not in force, a host that is"
        " refused for a missing Service, or a failed --probe. The last line then says why.\n\n"
        "In a project, pic also says if the guard would refuse the next run. That alone does not"
        " change the exit code. A script finds it under nextRunRefused in the JSON.",
        f"  {pic} status --stack prod\n"
        f"  {pic} status --stack prod --wait 300    wait up to five minutes for all hosts\n"
        f"  {pic} status --stack prod --namespace shop --access public    list its public hosts\n"
        f"  {pic} status --stack prod --probe               send a request to each host\n"
        f"  {pic} status --stack prod --output json",
    )
    common.add_output(verb)
    reporting.add_all_flag(verb)
    verb.add_argument(
        "--namespace",
        type=common.parse_namespace,
        default="",
        metavar="NAME",
        help="show only this namespace",
    )
    verb.add_argument(
        "--access",
        choices=tuple(map(str, AccessLevel)),
        default="",
        metavar="ACCESS",
        help=f"show only the live hosts with this access: {', '.join(AccessLevel)}. public includes"
        " rules-only, and login includes login-or-rule",
    )
    common.add_wait(verb, "wait at most this long until all hosts are ready (default: 0)")
    common.add_probe(verb)
    source = verb.add_mutually_exclusive_group()
    finding.add_flag(source)
    source.add_argument(
        "--publish",
        action="store_true",
        help="print nothing, and store the status in the cluster, as the watcher does",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the status, after the wait that the user requested.

    Raises:
        TargetError: A target was not read.
    """
    if options.publish:
        return publishing.publish_status(options, environment)
    if found := finding.find_status(options, environment):
        return _print_published_status(options, found, environment)
    stack, config = common.load_stack(options, environment)
    wording.set_renderer(wording.get_renderer().with_stack(stack))
    common.print_progress(options, "reading the cluster")
    access = listing.resolve_access(config.settings, environment)
    transport = listing.connect_to_cluster(access)
    cluster_id = listing.read_cluster_id(transport, config.settings)
    guard.check_cluster(cluster_id, config.settings, access.pinned.place)
    context: RunContext
    detail_reader = DetailReader(environment, read_options=ReadOptions(ReadMode.REPORT))

    def read_rows() -> StatusReport:
        # A wait plans each time, so that it notices a Service or a Secret that has come since.
        nonlocal context, detail_reader
        raw = readers.read_raw_snapshot(transport, config.settings, environment)
        whole = gather_context(
            config,
            Reading(readers.assemble_snapshot(raw), transport, detail_reader),
            FullDecisionLog,
        )
        context = replan_as_pic_up(whole)
        rows = published_status.build_report(whole, raw.objects.get(RESOURCE, ()))
        detail_reader = replace(
            detail_reader, recent=published_status.select_reusable_readings(whole, rows)
        )
        return rows

    report = _read_and_wait(options, read_rows, environment)
    return _print_live_status(options, context, report)


def _read_and_wait(
    options: argparse.Namespace, read: https_probe.Read, environment: Mapping[str, str]
) -> StatusReport:
    """Return the state of the hosts, after the probes and the wait that the flags ask for."""
    if options.probe:
        prober = https_probe.make_prober(proxy=choose_proxy(environment))
        read = partial(https_probe.read_and_probe, read, prober, options.namespace)
    report = read()
    if options.wait and not report.is_ready:
        keys = [row.key for row in report.rows]
        report = wait.wait_until_ready(
            read, keys, options.wait, Clock(partial(common.print_message, options))
        )
    return report


def _print_live_status(
    options: argparse.Namespace, context: RunContext, report: StatusReport
) -> int:
    shown = Shown.of(context, report).select_hosts(options.namespace, options.access)
    refusal = find_guard_refusal(context)
    if refusal and options.output != "json":
        print(join_visible_lines(f"The guard refuses the next run: {refusal}\n".split("\n")))
    print_status(options, shown, {"nextRunRefused": str(refusal)} if refusal else None)
    reporting.raise_if_unread(shown.unread, is_shown=options.output != "json")
    return 0 if shown.is_well else FailedError.exit_code


def _print_published_status(
    options: argparse.Namespace, found: finding.FoundStatus, environment: Mapping[str, str]
) -> int:
    """Print the status that a watcher has published."""

    def read_report() -> StatusReport:
        nonlocal found
        found = found.fetch_again() if options.wait else found
        return found.status.shown.report

    report = _read_and_wait(options, read_report, environment)
    shown = replace(found.status.shown, report=report).with_added_age(found.age)
    shown = shown.select_hosts(options.namespace, options.access)
    if options.output != "json":
        print(f"{found.heading}\n")
    failures = ["the watcher's status is out of date"] if found.is_stale else []
    if found.status.trouble:
        failures.append("the watcher reports the problem at the top")
    print_status(options, shown, found.as_json, failures)
    # First, because no remedy for a target helps while the watcher is gone.
    found.raise_if_stale()
    reporting.raise_if_unread(shown.unread, is_shown=options.output != "json")
    return 0 if shown.is_well and not found.status.trouble else FailedError.exit_code
