"""Does the second half of `pic up`: makes the plan final, asks, deploys, reports and waits."""

import argparse
import contextlib
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import partial

from pic.cli import common, exits
from pic.cli.deploy import asking, conclusion, deploying
from pic.cli.deploy.deploying import RunOutcome
from pic.cli.deploy.progress import Progress
from pic.cluster import status, wait
from pic.core import logs
from pic.core.clock import Clock
from pic.core.errors import HELD, FailedError, TargetError
from pic.core.pangolin_proxy import choose_proxy
from pic.engine.drive import driver
from pic.engine.drive.engine import Engine
from pic.engine.outcome.events import DeployResult
from pic.engine.prepare.final_plan import FinalPlan, RunMode
from pic.model.problems import ReadyState
from pic.model.troubles import Effect
from pic.planning.detail_levels import ReadMode
from pic.run import https_probe, pending_deletions, provenance, published_status
from pic.run.context import RunContext
from pic.run.survey import Readings


def deploy(
    engine: Engine,
    context: RunContext,
    options: argparse.Namespace,
    environment: Mapping[str, str],
    record: RunOutcome,
) -> int:
    """Deploy the plan of a run, and return the exit code."""
    surveyed_readings = context.detail_reader.recent
    # If a host needs an object to be gone, wait a moment, and read and plan again.
    context = pending_deletions.wait_and_replan(
        context, environment, Clock(partial(common.print_message, options))
    )

    dialogue = asking.Dialogue(options, environment, engine.stack)
    with _confirm_plan_and_lock(engine, context, dialogue) as final:
        context = final.context
        if context.detail_reader.recent is not surveyed_readings:
            record.survey = None  # The run has started over, as after another run's changes.
        if final.may_deploy:
            record.attempted = context.changes.names
        prepare_engine(engine, context, options, environment)
        conclusion.log_start(context)
        tell = deploying.make_progress_reporter(options)
        warn = partial(common.print_message, options)
        result = driver.deploy(engine, final, tell, full=options.full, warn=warn)
    # The engine compares with its state, so it may take steps that the plan does not have.
    record.attempted = context.changes.names | result.outcome.begun if result.outcome else None

    # With a target partly unread the other hosts are done, but the run is no success.
    result = replace(result, unread_targets={**context.partly_unread, **result.unread_targets})
    findings = record.expect_findings(context)
    context, result = conclusion.confirm_written_blocks(context, result)
    record.context = context
    record.result = result
    output = conclusion.Output(
        options,
        environment,
        dialogue.has_shown,
        options.log_only,
        record.for_watcher,
        findings=findings,
        left_to_check=record.left_to_check,
        may_differ=result.outcome is None and record.may_differ,
    )
    _report_deployment(output, final, context, result)
    if options.wait:
        _wait_for_hosts(context, options, environment, record.select_untouched_readings())
    return HELD if result.changes.held and not options.allow_held else 0


@contextlib.contextmanager
def _confirm_plan_and_lock(
    engine: Engine, context: RunContext, dialogue: asking.Dialogue
) -> Iterator[FinalPlan]:
    """Lock the stack, and provide the final plan. A user at a terminal has agreed to it."""
    if not dialogue.has_user:
        with engine.hold_local_lock():
            yield FinalPlan(context, engine.find_state(), RunMode.PIC)
        return
    while True:
        # The stack is not locked yet, or an open question would keep every other run out.
        state = engine.find_state()
        final = FinalPlan(context, state, RunMode.PIC)
        if digests := dialogue.ask_for_approvals(final):
            final = FinalPlan(dialogue.read_again(context, digests), state, RunMode.PIC)
        dialogue.confirm_deployment(final)
        with engine.hold_local_lock():
            if final.is_based_on(engine.find_state()):
                yield final
                return
        common.print_message(
            dialogue.options, "another run has changed the stack, so pic plans again"
        )
        context = dialogue.read_again(context)


def _report_deployment(
    output: conclusion.Output, final: FinalPlan, context: RunContext, result: DeployResult
) -> None:
    """Print the result of the run, and raise its failure or its refusal."""
    if final.is_refused:
        try:
            conclusion.report_result(output, context, result)
        except (FailedError, TargetError) as error:
            # The exit code is that of the refusal.
            logs.log(logs.ERROR, exits.format_error(error, output.options))
        final.raise_refusal(conclusion.select_completed_changes(result).names)
    if not output.is_watched:
        conclusion.warn_if_none_exposed(context)
    conclusion.report_result(output, context, result)


def prepare_engine(
    engine: Engine,
    context: RunContext,
    options: argparse.Namespace,
    environment: Mapping[str, str],
) -> None:
    """Give the engine a progress display, and the message for the history of the stack."""
    progress = Progress(options, is_brief=getattr(options, "log_only", False))
    progress.set_total(context.changes)
    engine.on_progress = progress.print_update
    engine.message = provenance.format_message(
        provenance.read_from_environment(environment, context.settings.acknowledge)
    )


def _show_counts(options: argparse.Namespace, counts: str) -> None:
    """Show how many hosts are ready: in the progress line, or else in a line of its own."""
    if options.quiet or not logs.show_progress(f"waiting for the hosts: {counts}"):
        common.print_message(options, counts)


def _wait_for_hosts(
    context: RunContext,
    options: argparse.Namespace,
    environment: Mapping[str, str],
    known: Readings,
) -> None:
    """Wait until the operator, or Pangolin itself, reports every planned host as ready.

    Raises:
        FailedError: Some hosts are not ready in time.
    """
    # No wait brings up a host that the plan keeps down, and the exit code reports the cause.
    outages = (Effect.BLOCKED, Effect.HELD_DOWN)
    down = {trouble.host for trouble in context.plan.troubles if trouble.effect in outages}
    keys = [resource.key for resource in context.plan.resources if resource.host not in down]
    # A probe is judged by the block and the rules that are in force.
    mode = ReadMode.REPORT if options.probe else ReadMode.PLAN
    read: https_probe.Read = published_status.Poller(context, mode, known).read
    if options.probe:
        prober = https_probe.make_prober(proxy=choose_proxy(environment))
        read = partial(https_probe.read_and_probe, read, prober)
    report = wait.wait_until_ready(
        read,
        keys,
        options.wait,
        Clock(partial(common.print_message, options), progress=partial(_show_counts, options)),
    )
    logs.end_progress()
    if report.is_ready:
        return
    summary = f"not all hosts are ready after {options.wait:g} s"
    if options.log_only:
        hosts = {resource.key: resource.host for resource in context.plan.resources}
        for row in report.rows:
            if row.readiness is not ReadyState.READY:
                logs.log(logs.ERROR, "host not ready", host=hosts[row.key], text=row.message)
    table = f"{status.format_report(report)}\n\n{status.format_counts(report)}"
    raise exits.LoggedError(f"{summary}:\n{table}", summary)
