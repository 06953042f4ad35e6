"""Reads what `pic status` and `pic explain` would show, and stores it in the cluster."""

import argparse
import sys
from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import timedelta

from pic.cli import common
from pic.cli.views.status_view import Shown, refusal_of
from pic.cli.watcher import document
from pic.cli.watcher.document import Explained, Status
from pic.cluster import listing
from pic.cluster.listing import StatusError
from pic.cluster.status import sort_rows
from pic.core import wording
from pic.core.errors import ClusterError, FailedError, SettingsError
from pic.core.remedies import offered
from pic.model.notices import acknowledging
from pic.model.register import moment, timestamp
from pic.planning.decision_log import FullDecisionLog
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.planning.guard import refusals as guard
from pic.report.explain import explanation as report
from pic.run import audit_comparison, explanation_inputs, readers
from pic.run.explanation_inputs import StackStatus
from pic.run.readers import DetailReader, Reading
from pic.run.run_context import RunContext, as_pic_up_plans, gather
from pic.run.stack_config import StackConfig
from pic.settings.kinds import RESOURCE, SERVICE, register_namespace
from pic.targets.base.interface import ReadTimeouts
from pic.watch.inputs.approvals import mailbox_of
from pic.watch.status.handover import HANDOVER_VARIABLE, receive
from pic.watch.status.publisher import DIGEST_VARIABLE, ERROR_VARIABLE

# A watcher may miss one resync, and a run may delay the next.
_RESYNCS = 3
_LEAST_VALID = timedelta(minutes=2)
# The watcher's next run ends this process, which must have said by then that a target hangs.
_TIMEOUTS = ReadTimeouts(lock=10.0, connect=5.0, response=10.0)


def publish(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Store the status of a stack, and return the exit code that `pic status` would have."""
    # Its readers approve through the watcher, whoever has started this process.
    stack, config = common.load(options, {**environment, wording.WATCHER_VARIABLE: "true"})
    if not register_namespace(config.settings):
        raise SettingsError(
            [f"--publish stores the status in {wording.setting('registerNamespace')}, so set that"]
        )
    planned, stack_status = _read(config, environment)
    guard.check_cluster(stack_status.context.snapshot.cluster_id, config.settings)
    last_error = environment.get(ERROR_VARIABLE, "")
    status = status_of(
        stack, planned, stack_status, last_error, environment.get(DIGEST_VARIABLE, "")
    )
    mailbox = mailbox_of(stack_status.context.transport, config)
    try:
        mailbox.publish(document.dump(status))
    except StatusError as error:
        raise ClusterError(f"cannot publish the status in {mailbox.namespace}: {error}") from error
    return 0 if status.shown.is_well and not status.shown.unread else FailedError.exit_code


def _read(config: StackConfig, environment: Mapping[str, str]) -> tuple[RunContext, StackStatus]:
    """Return the context as the next run plans it, and all that is known of the hosts."""
    handed = receive(sys.stdin.buffer) if environment.get(HANDOVER_VARIABLE) else None
    transport = listing.connect(config.settings, environment)
    raw = listing.read_snapshot(transport, config.settings)
    if handed:
        raw = replace(raw, published=handed.published)
    raw = readers.read_targets(raw, config.settings, environment, _TIMEOUTS if handed else None)
    detail_reader = DetailReader(
        environment, read_options=ReadOptions(ReadMode.WATCH if handed else ReadMode.REPORT)
    )
    context = gather(
        config, Reading(readers.assembled(raw), transport, detail_reader), FullDecisionLog
    )
    if handed:
        views = audit_comparison.compare(context, handed.readings)
    else:
        views = audit_comparison.AuditComparison(as_pic_up_plans(context), context)
    stack_status = explanation_inputs.status_of(views.observed, raw.objects.get(RESOURCE, ()))
    return views.planned, explanation_inputs.with_endpoints(
        stack_status, raw.objects.get(SERVICE, ())
    )


def status_of(
    stack: str,
    planned: RunContext,
    stack_status: StackStatus,
    last_error: str = "",
    last_digest: str = "",
) -> Status:
    """Return the status of a stack. Holds come from `planned`, whose digests a run accepts."""
    explainer = explanation_inputs.explainer(stack_status.context, planned)
    explanations = {}
    for it in map(explainer.explain, sorted(explainer.hosts)):
        steps = stack_status.chain(it)
        as_json = report.as_json(it, stack_status.state_json(it), steps)
        explanations[it.host] = Explained(report.render(it, steps), as_json)
    shown = Shown.of(planned, sort_rows(stack_status.rows.values()))
    for read_failure in shown.unread:
        if last_error == str(read_failure.error):
            # The status has the whole reason already.
            last_error = f"it could not read {read_failure.target}"
    trouble = last_error and f"The last run has failed: {last_error}"
    refused = last_digest
    if refusal := refusal_of(planned):
        trouble = f"The guard refuses the next run: {refusal}"
        refused = offered(refusal.remedy)
    now = planned.snapshot.now
    valid = max(_RESYNCS * planned.settings.resync_period, _LEAST_VALID)
    return Status(
        stack,
        now,
        timestamp(moment(now) + valid),
        shown,
        explanations,
        {it.about.title: explainer.hosts_of(it) for it in shown.sources},
        dict(_offers(shown, refused)),
        trouble,
    )


def _offers(shown: Shown, refused: str) -> Iterator[tuple[str, str]]:
    """Yield each digest that a user may approve, with what it is for."""
    offers = [(refused, "the run that the guard has refused")]
    offers.append((acknowledging(shown.held), f"all {len(shown.held):,} held changes"))
    offers += [(it.digest, it.what) for it in shown.offers]
    for digests, what in offers:
        yield from ((digest, what) for digest in digests.split(",") if digest)
    yield from ((it.digest, f"the held change of {it.host} ({it.verdict})") for it in shown.held)
