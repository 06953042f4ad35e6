"""Implements `pic page`: writes one HTML page about every host, for a browser."""

import argparse
import sys
from collections.abc import Mapping, Sequence
from dataclasses import replace

from pic.cli import common
from pic.cli.review import file_flags, file_summary, reporting
from pic.cli.verbs import history
from pic.core import wording
from pic.core.errors import SettingsError
from pic.core.version import installed_version
from pic.model.host_status import label_hosts
from pic.model.read_failures import require_read
from pic.planning.explain import past
from pic.planning.explain.explanation import Explanation
from pic.planning.explain.past import HostHistory
from pic.planning.explain.steps import LinkResult
from pic.planning.host_views import (
    label_absent_hosts,
)
from pic.report import page
from pic.report.explain import exposure
from pic.report.explain.exposure import ExposureReport
from pic.run import explanation_inputs
from pic.run.explanation_inputs import StackStatus

USUAL = 20


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "page",
        "Write an HTML page that lists every host, with who can open it, its backends, its Ingress"
        " and its state. Held changes and warnings come first. You can search, filter and sort the"
        f" table. Click a host to see what {pic} explain says about that host.\n\n"
        f"A live host has the state that {pic} status shows: ready, pending or error. A word in"
        " brackets says that it is also held, kept or leaving. The next deployment creates a"
        " host that is planned, and removes one that is leaving. A host is just live if it exists,"
        " but nothing reports whether it is ready.\n\n"
        "The page is one file and loads nothing from the network, so you can attach it to a ticket"
        " or print it. The page names hosts, namespaces and backends, so share it only with people"
        " who may know them. This command changes nothing.",
        f"  {pic} page --stack prod --out exposure.html\n"
        f"  {pic} page --stack prod --all --out exposure.html   ignored and past hosts as well\n"
        f"  {pic} page --stack prod --snapshot prod.json --out exposure.html\n"
        f"  {pic} page --offline --manifests deploy/ --out exposure.html",
    )
    file_flags.add_manifests(verb)
    reporting.add_offline(verb)
    reporting.add_snapshot(verb)
    reporting.add_out_flag(verb)
    verb.add_argument(
        "--all",
        action="store_true",
        help="also show the hosts of ignored Ingresses, and hosts that were removed",
    )
    verb.add_argument(
        "--quick",
        action="store_true",
        help="do not ask Pangolin about each host; settings made by hand may then be missing",
    )
    verb.add_argument(
        "--last",
        type=history.count,
        default=USUAL,
        metavar="N",
        help="show what the newest N deployments changed, at most"
        f" {history.MOST} (default: {USUAL})",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Write the page.

    Raises:
        SettingsError: It would go to a terminal, or the file cannot be written.
    """
    if options.out == reporting.STDOUT and sys.stdout.isatty():
        raise SettingsError(["The page is for a browser. Write it to a file with --out page.html"])
    reporting.check_sources(options)
    stack, config = common.load_stack(options, environment, offline=options.offline)
    stack_status = explanation_inputs.read_status(
        config, reporting.prepare_sources(options, environment)
    )
    explainer = explanation_inputs.build_explainer(stack_status.context)
    if explainer.snapshot.schema.partial_list and not options.quick:
        planned = stack_status.context
        stack_status = explanation_inputs.read_all_access(
            stack_status, map(explainer.explain, explainer.hosts)
        )
        explainer = explanation_inputs.build_explainer(stack_status.context, planned)
    file_summary.print_unselected_sources(
        options, explainer.snapshot, explainer.plan, config.settings
    )
    rows = exposure.build_rows(
        explainer,
        lambda explanation: _find_readiness_and_chain(explanation, stack_status),
        everything=options.all,
    )
    rows = tuple(_with_access_of_others(row, stack_status) for row in rows)
    notices = [*explainer.plan.notices, *config.remarks]
    known = _read_host_history(stack, stack_status, options, environment)
    absent = {} if options.offline else label_absent_hosts(explainer.views)
    shown = ExposureReport(
        title="What these files would expose" if options.offline else f"What stack {stack} exposes",
        rows=rows if options.offline else exposure.with_live_access(rows),
        notices=exposure.select_unplaced_notices(notices, rows),
        sources=explainer.plan.sources,
        past=known,
        now=stack_status.context.snapshot.now,
        footer=_format_footer(stack, stack_status),
        cut=known is not None and known.deployments >= options.last,
        unread=explainer.plan.unread,
        labels={}
        if stack_status.context.lacks_hosts
        else absent | label_hosts(explainer.plan.statuses),
        stack=stack,
        kind=explainer.settings.capabilities.host_kind,
    )
    reporting.write_report(page.render(shown), options.out)
    require_read(explainer.plan.unread)
    return 0


def _with_access_of_others(row: exposure.HostRow, stack_status: StackStatus) -> exposure.HostRow:
    """Add the access of a resource that pic does not control, if `pic status` shows it."""
    checked = stack_status.risky_rows.get(row.host)
    if checked and row.access in ("", exposure.DNS_ONLY):
        return replace(row, access=checked.access)
    return row


def _find_readiness_and_chain(
    explained: Explanation, stack_status: StackStatus
) -> tuple[str, Sequence[LinkResult]]:
    row = stack_status.get_row(explained)
    return row.readiness.value if row else "", stack_status.trace_request(explained)


def _read_host_history(
    stack: str,
    stack_status: StackStatus,
    options: argparse.Namespace,
    environment: Mapping[str, str],
) -> HostHistory | None:
    """Return the history of the hosts; None for files alone, which have no past."""
    if options.offline:
        return None
    if options.snapshot:
        return past.build_history([], [], stack_status.context.memory.register)
    common.print_progress(options, "reading the history")
    return history.read_history(
        stack, stack_status.context.memory.register, environment, options.last
    )


def _format_footer(stack: str, stack_status: StackStatus) -> str:
    snapshot = stack_status.context.snapshot
    parts = [
        f"stack {stack}" if stack else "",
        f"cluster {snapshot.cluster_id}" if snapshot.cluster_id else "",
        f"read at {snapshot.now}" if snapshot.now else "",
        f"pic {installed_version()}",
    ]
    return " · ".join(filter(None, parts))
