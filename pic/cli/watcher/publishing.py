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
from pic.planning.depths import Focus, Purpose
from pic.planning.guard import refusals as guard
from pic.planning.trail import FullTrail
from pic.report.explain import explanation as report
from pic.run import audited, explaining, reading
from pic.run.explaining import World
from pic.run.reading import DetailReader, Reading
from pic.run.situation import RunContext, as_a_run_plans, gather
from pic.run.stack_config import StackConfig
from pic.settings.kinds import RESOURCE, SERVICE, register_namespace
from pic.targets.base.interface import ReadTimeouts
from pic.watch.inputs.approvals import mailbox_of
from pic.watch.status.handover import HANDOVER_VARIABLE, receive
from pic.watch.status.publisher import DIGEST_VARIABLE, ERROR_VARIABLE

# A watcher may miss one resync, and a run may delay the next.
_RESYNCS, _LEAST_VALID = 3, timedelta(minutes=2)
# The watcher's next run ends this process, which must have said by then that a target hangs.
_TIMEOUTS = ReadTimeouts(lock=10.0, connect=5.0, answer=10.0)


def publish(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Store the status of a stack, and return the exit code that `pic status` would have."""
    # Its readers approve through the watcher, whoever has started this process.
    stack, config = common.load(options, {**environment, wording.WATCHER_VARIABLE: "true"})
    if not register_namespace(config.settings):
        raise SettingsError(
            [f"--publish stores the status in {wording.setting('registerNamespace')}, so set that"]
        )
    planned, world = _read(config, environment)
    guard.check_cluster(world.situation.snapshot.cluster_id, config.settings)
    last_error = environment.get(ERROR_VARIABLE, "")
    status = status_of(stack, planned, world, last_error, environment.get(DIGEST_VARIABLE, ""))
    mailbox = mailbox_of(world.situation.transport, config)
    try:
        mailbox.publish(document.dump(status))
    except StatusError as error:
        raise ClusterError(f"cannot publish the status in {mailbox.namespace}: {error}") from error
    return 0 if status.shown.is_well and not status.shown.unread else FailedError.exit_code


def _read(config: StackConfig, environment: Mapping[str, str]) -> tuple[RunContext, World]:
    """Return the situation as the next run plans it, and all that is known of the hosts."""
    handed = receive(sys.stdin.buffer) if environment.get(HANDOVER_VARIABLE) else None
    transport = listing.connect(config.settings, environment)
    raw = listing.read_snapshot(transport, config.settings)
    if handed:
        raw = replace(raw, published=handed.published)
    raw = reading.read_targets(raw, config.settings, environment, _TIMEOUTS if handed else None)
    closer = DetailReader(environment, focus=Focus(Purpose.WATCH if handed else Purpose.REPORT))
    situation = gather(config, Reading(reading.assembled(raw), transport, closer), FullTrail)
    if handed:
        views = audited.compare(situation, handed.readings)
    else:
        views = audited.Audited(as_a_run_plans(situation), situation)
    world = explaining.world_of(views.observed, raw.objects.get(RESOURCE, ()))
    return views.planned, explaining.with_endpoints(world, raw.objects.get(SERVICE, ()))


def status_of(
    stack: str, planned: RunContext, world: World, last_error: str = "", last_digest: str = ""
) -> Status:
    """Return the status of a stack. Holds come from `planned`, whose digests a run accepts."""
    explainer = explaining.explainer(world.situation, planned)
    explanations = {}
    for it in map(explainer.explain, sorted(explainer.hosts)):
        steps = world.chain(it)
        as_json = report.as_json(it, world.state_json(it), steps)
        explanations[it.host] = Explained(report.render(it, steps), as_json)
    shown = Shown.of(planned, sort_rows(world.rows.values()))
    for gap in shown.unread:
        if last_error == str(gap.error):
            # The status has the whole reason already.
            last_error = f"it could not read {gap.target}"
    trouble, refused = last_error and f"The last run has failed: {last_error}", last_digest
    if refusal := refusal_of(planned):
        trouble, refused = f"The guard refuses the next run: {refusal}", offered(refusal.remedy)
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
    for digest in filter(None, refused.split(",")):
        yield digest, "the run that the guard has refused"
    yield from ((it.digest, it.what) for it in shown.offers)
    if shown.held:
        yield acknowledging(shown.held), f"all {len(shown.held):,} held changes"
    yield from ((it.digest, f"the held change of {it.host} ({it.verdict})") for it in shown.held)
