"""Reads the content of `pic status` and `pic explain`, and stores it in the cluster."""

import argparse
import sys
from collections.abc import Iterator, Mapping
from datetime import timedelta

from pic.cli import common
from pic.cli.views.status_view import Shown, find_guard_refusal
from pic.cli.watcher import document
from pic.cli.watcher.document import Explained, Status
from pic.cluster import listing
from pic.cluster.listing import StatusError
from pic.cluster.status import sort_rows
from pic.core import wording
from pic.core.errors import ClusterError, FailedError, SettingsError
from pic.core.remedies import get_offered_digest
from pic.model.notices import format_approval_digests
from pic.model.register import format_time, parse_time
from pic.planning.decision_log import FullDecisionLog
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.planning.guard import refusals as guard
from pic.report.explain import explanation as report
from pic.run import audit_comparison, explanation_inputs, readers
from pic.run.context import RunContext
from pic.run.explanation_inputs import StackStatus
from pic.run.readers import DetailReader, Reading
from pic.run.run_context import gather_context, replan_as_pic_up
from pic.run.stack_config import StackConfig
from pic.settings.kinds import RESOURCE, SERVICE, choose_register_namespace
from pic.targets.base.interface import ReadTimeouts
from pic.watch.inputs.approvals import make_mailbox
from pic.watch.status.handover import HANDOVER_VARIABLE, receive
from pic.watch.status.publisher import DIGEST_VARIABLE, ERROR_VARIABLE

# A watcher may miss one resync, and a run may delay the next.
_RESYNCS = 3
_LEAST_VALID = timedelta(minutes=2)
# The watcher's next run ends this process, which must have said by then that a target hangs.
_TIMEOUTS = ReadTimeouts(lock=10.0, connect=5.0, response=10.0)


def publish_status(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Store the status of a stack, and return the exit code that `pic status` would have."""
    # Its readers approve through the watcher, whoever has started this process.
    stack, config = common.load_stack(options, {**environment, wording.WATCHER_VARIABLE: "true"})
    if not choose_register_namespace(config.settings):
        raise SettingsError(
            [
                "--publish stores the status in"
                f" {wording.name_setting('registerNamespace')}, so set that"
            ]
        )
    planned, stack_status = _read_stack_status(config, environment)
    guard.check_cluster(stack_status.context.snapshot.cluster_id, config.settings)
    last_error = environment.get(ERROR_VARIABLE, "")
    status = build_status(
        stack, planned, stack_status, last_error, environment.get(DIGEST_VARIABLE, "")
    )
    mailbox = make_mailbox(stack_status.context.transport, config)
    try:
        mailbox.publish_status(document.dump(status))
    except StatusError as error:
        raise ClusterError(f"cannot publish the status in {mailbox.namespace}: {error}") from error
    return 0 if status.shown.is_well and not status.shown.unread else FailedError.exit_code


def _read_stack_status(
    config: StackConfig, environment: Mapping[str, str]
) -> tuple[RunContext, StackStatus]:
    """Return the context as the next run plans it, and the observed status of the hosts."""
    handed = receive(sys.stdin.buffer) if environment.get(HANDOVER_VARIABLE) else None
    transport = listing.connect(config.settings, environment)
    raw = listing.read_snapshot(transport, config.settings)
    if handed:
        raw = handed.targets.complete_snapshot(raw)
    raw = readers.read_targets(raw, config.settings, environment, _TIMEOUTS if handed else None)
    detail_reader = DetailReader(
        environment, read_options=ReadOptions(ReadMode.WATCH if handed else ReadMode.REPORT)
    )
    context = gather_context(
        config, Reading(readers.assemble_snapshot(raw), transport, detail_reader), FullDecisionLog
    )
    if handed:
        views = audit_comparison.compare_with_audit(context, handed.readings)
    else:
        views = audit_comparison.AuditComparison(replan_as_pic_up(context, ReadMode.PLAN), context)
    stack_status = explanation_inputs.build_status(views.observed, raw.objects.get(RESOURCE, ()))
    return views.planned, explanation_inputs.read_endpoints(
        stack_status, raw.objects.get(SERVICE, ())
    )


def build_status(
    stack: str,
    planned: RunContext,
    stack_status: StackStatus,
    last_error: str = "",
    last_digest: str = "",
) -> Status:
    """Return the status of a stack. Holds come from `planned`, whose digests a run accepts."""
    explainer = explanation_inputs.build_explainer(stack_status.context, planned)
    explanations = {}
    for explanation in map(explainer.explain, sorted(explainer.hosts)):
        steps = stack_status.trace_request(explanation)
        as_json = report.as_json(explanation, stack_status.serialise_state(explanation), steps)
        explanations[explanation.host] = Explained(report.render(explanation, steps), as_json)
    shown = Shown.of(planned, sort_rows(stack_status.rows.values()))
    for read_failure in shown.unread:
        if last_error == str(read_failure.error):
            # The status has the whole reason already.
            last_error = f"it could not read {read_failure.target}"
    trouble = last_error and f"The last run has failed: {last_error}"
    refused = last_digest
    if refusal := find_guard_refusal(planned):
        trouble = f"The guard refuses the next run: {refusal}"
        refused = get_offered_digest(refusal.remedy)
    now = planned.snapshot.now
    valid = max(_RESYNCS * planned.settings.resync_period, _LEAST_VALID)
    return Status(
        stack=stack,
        at=now,
        until=format_time(parse_time(now) + valid),
        shown=shown,
        explanations=explanations,
        hosts_of={
            source.about.title: explainer.list_source_hosts(source) for source in shown.sources
        },
        offers=dict(_list_approvable_digests(shown, refused)),
        trouble=trouble,
    )


def _list_approvable_digests(shown: Shown, refused: str) -> Iterator[tuple[str, str]]:
    """Yield each digest that a user may approve, with a description of its change."""
    offers = [(refused, "the run that the guard has refused")]
    offers.append((format_approval_digests(shown.held), f"all {len(shown.held):,} held changes"))
    offers += [(offer.digest, offer.what) for offer in shown.offers]
    for trouble in shown.troubles:
        offers.append((trouble.joint_digest, f"the finding of {trouble.host} at all hosts with it"))
        offers.append((trouble.digest, f"the finding of {trouble.host} ({trouble.visitors})"))
    for digests, what in offers:
        yield from ((digest, what) for digest in digests.split(",") if digest)
    yield from (
        (change.digest, f"the held change of {change.host} ({change.verdict})")
        for change in shown.held
    )
