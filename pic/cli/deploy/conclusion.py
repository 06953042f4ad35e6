"""Logs and prints the result of a deployment or a destroy."""

import argparse
import contextlib
import sys
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TextIO

from pic.cli import screen
from pic.cli.deploy import counting, deploying, run_log
from pic.cli.deploy.progress import format_names
from pic.cli.deploy.run_log import LogContext
from pic.cli.exits import LoggedError
from pic.core import logs, runner_commands, wording
from pic.core.errors import (
    FailedError,
    TargetError,
)
from pic.core.text import format_count
from pic.engine.outcome.events import UNREGISTERED, DeployResult, Failure, Outcome, describe_counts
from pic.model.notices import Held, Level, Notice, Reason, format_approval_digests
from pic.model.plan import Plan
from pic.model.resources import LiveResource, make_record_id
from pic.model.troubles import Trouble
from pic.planning.block_claims import confirm_blocks
from pic.planning.changes import Changes
from pic.planning.classification import classify_changes, find_newly_public_hosts
from pic.planning.decision_log import FullDecisionLog
from pic.planning.doubts import drop_doubts, is_doubt
from pic.report import troubles as words
from pic.report.layout import groups
from pic.report.layout.blocks import format_sentence
from pic.report.plans import text as text_report
from pic.report.plans.text import STILL_SERVED, View
from pic.run import plan_log, plan_steps, published_status, watched_run, write_record
from pic.run.context import RunContext
from pic.run.plan_log import LogLine
from pic.settings.targets import CAPABILITIES
lazy from pic.engine.declare import plan_messages
lazy from pic.report.plans import accounts


@dataclass
class Output:
    """Where the result of a run is printed.

    Attributes:
        was_shown: Whether the user has seen the plan above a question.
        log_only: Whether the log is the only output, as in a pod.
        for_watcher: The lines that a run leaves to its watcher, which logs those that are new.
        findings: What the check of protections is going to find.
        may_differ: As in `RunOutcome`, like `left_to_check`.
    """

    options: argparse.Namespace
    environment: Mapping[str, str]
    was_shown: bool = False
    log_only: bool = False
    for_watcher: list[LogLine] = field(default_factory=list)
    findings: Sequence[Trouble] = ()
    left_to_check: list[Notice] = field(default_factory=list)
    may_differ: bool = False

    @property
    def is_watched(self) -> bool:
        """Whether a watcher has started this run, and logs its notices."""
        return self.log_only and bool(self.environment.get(watched_run.VARIABLE))

    @property
    def is_on_screen(self) -> bool:
        """Whether standard output would repeat the plan that was shown above the question."""
        return self.was_shown and screen.is_terminal(sys.stdout)

    def count_warnings(self, plan: Plan) -> int:
        """Return how many warnings a plan has beside its holds and findings."""
        return len(words.omit_cited(_select_warnings(plan, plan.notices), self.findings))

    def make_view(self, context: RunContext) -> View:
        """Return how much of a report to show."""
        kind = context.settings.capabilities.host_kind
        return View(verbose=self.options.verbose, width=screen.read_width(sys.stdout), kind=kind)

    def print_line(self, text: str, level: int | None = None) -> None:
        """Print a line of the report. Without a report, the log gets a line that has a level."""
        if not self.log_only:
            print(text)
        elif level is not None:
            logs.log(level, text)

    def print_section(self, text: str, stream: TextIO | None = None) -> None:
        """Print a section of the report and an empty line, unless the section is empty."""
        stream = stream or sys.stdout
        if text and not self.log_only:
            print(
                screen.format_for_terminal(text, stream, self.environment),
                end="\n\n",
                file=stream,
                flush=True,
            )


def log_start(context: RunContext) -> None:
    """Log the Ingresses that the run changes something for."""
    log_context = LogContext(context.plan, context.changes, context.snapshot.ingresses)
    _log_lines(run_log.build_start_lines(log_context))


def report_result(
    output: Output, context: RunContext, result: DeployResult, *, is_destroy: bool = False
) -> None:
    """Log and print the result of the run. For a destroy, the context has an empty plan.

    Raises:
        PicError: A later pass of the engine could not do its work.
        FailedError: Some resources failed.
        TargetError: No resource failed, but a target did not answer.
    """
    write_record.post_failure_events(context, result.reasons)
    logs.end_progress()
    plan = context.plan
    if not is_destroy:
        _report_unread_targets(output, context, result)
    if result.outcome is None:
        _print_held(output, result.changes.held)
        _raise_unread(
            result, said=_list_shown_unread_targets(output, context, is_destroy=is_destroy)
        )
        _log_idle(output, context)
        warnings = output.count_warnings(plan)
        line = deploying.describe_idle_run(
            warnings,
            len(result.changes.held),
            context.refused_count,
            may_differ=output.may_differ,
        )
        output.print_line(line, logs.INFO)
        _print_deferred_deletions(output, context)
        return
    # First, so that a run with an error shows it too.
    _print_held(output, list_holds_in_force(result))
    _log_outcome(output, context, result, result.outcome)
    if result.outcome.is_unregistered:
        raise FailedError(
            "\n".join([f"{UNREGISTERED}:", *describe_causes(result.outcome.failures)])
        )
    if result.unexpected:
        names = format_names(result.unexpected)
        step = f"set {wording.name_setting('fullHours')} to 0, and report this as a defect of pic"
        logs.log(logs.ERROR, f"only a full pass found that {names} differed: {step}")
    left = _print_changes(output, context, result, result.outcome)
    _report_counts_and_failures(output, context, result, left, is_destroy=is_destroy)


def _report_unread_targets(output: Output, context: RunContext, result: DeployResult) -> None:
    """Say first which targets were not read, and end a run that has nothing else to say."""
    if not context.unread_targets or output.log_only or output.options.log_format:
        return
    if not (result.changes or result.changes.held or result.failures or result.error):
        _raise_unread(result)
    logs.log(logs.ERROR, text_report.render_read_failures(context.plan.unread))


def _report_counts_and_failures(
    output: Output,
    context: RunContext,
    result: DeployResult,
    left: Sequence[str],
    *,
    is_destroy: bool,
) -> None:
    """Print the counts of a run, and raise an error if a part of it has failed."""
    changed = counting.count_distinct_changes(result)
    bookkeeping = counting.count_run_steps(result)[1]
    if is_destroy:
        # A destroy imports what the state lacks only in order to delete it.
        changed = {
            operation: count for operation, count in changed.items() if operation == "delete"
        }
    if output.options.verbose and (counts := describe_counts(bookkeeping)):
        output.print_line(f"Of the register, the providers and the stack itself: {counts}.")
    if result.error:
        output.print_line(f"Done before the error: {describe_counts(changed) or 'nothing'}.")
        if result.unfinished:
            output.print_line(format_sentence(_describe_unfinished(result)), logs.ERROR)
        raise result.error
    if not result.is_whole:
        raise _make_failure_error(result)
    if left:
        raise FailedError(
            f"Pangolin still has {format_names(left)}, although no Ingress asks for it. Run"
            f" {wording.format_command('up')} again, or delete it in the dashboard of Pangolin."
        )
    done = describe_counts(changed) or "nothing changed"
    plan = context.plan
    outcome = "Done"
    warnings = output.count_warnings(plan)
    refused = 0 if is_destroy else context.refused_count
    remaining = deploying.describe_open_issues(warnings, len(result.changes.held), refused)
    if context.unread_targets and not is_destroy:
        outcome = f"Incomplete without {' and '.join(context.unread_targets)}"
    output.print_line(f"{outcome}: {', '.join([done, *remaining])}.", logs.INFO)
    _raise_unread(result, said=_list_shown_unread_targets(output, context, is_destroy=is_destroy))


def warn_if_none_exposed(context: RunContext) -> None:
    """Warn that Ingresses ask for hosts and get none, also in a run that has nothing to do."""
    if context.plan.resources or not context.plan.notices:
        return
    # A deployment keeps no full log, which costs time in a stack with hosts.
    sources = plan_steps.build_plan(context.config, context.snapshot, FullDecisionLog()).sources
    if line := accounts.describe_none_exposed(sources):
        logs.log(logs.WARN, f"{line}: {wording.format_command('status')} says why")


def _print_changes(
    output: Output, context: RunContext, result: DeployResult, outcome: Outcome
) -> Sequence[str]:
    """Print the changes that the engine has made, and return the removed hosts that are left."""
    failed = {failure.host for failure in result.failures} | result.unfinished
    changes = select_completed_changes(result)
    # Without a register, only the engine knows what Kubernetes has deleted.
    deleted = set(outcome.list_hosts("delete")) & outcome.taken
    deleted -= {*result.changes.names, *(live.host for live in changes.collected)}
    deleted -= failed | {resource.host for resource in context.plan.resources}
    kind = context.settings.capabilities.host_kind
    is_left = not kind.unpublishes and bool(deleted or changes.collected or changes.removed)
    is_known = output.is_on_screen and changes.names == context.changes.names and not deleted
    if output.log_only:
        if is_left:
            logs.log(logs.WARN, f"{STILL_SERVED}. Check the Pangolin dashboard")
    elif not is_known:
        output.print_section(text_report.render_warnings((), still_served=is_left))
        output.print_section(text_report.render_changes(changes, view=output.make_view(context)))
    for host in sorted(deleted):
        output.print_line(f"{host} was already deleted: {kind.deleted} before this run.")
    removed = _exclude_changes(result.changes, failed).removed
    return _report_removed_hosts(output, context, removed) if kind.unpublishes else ()


def select_completed_changes(result: DeployResult) -> Changes:
    """Return the planned changes that the engine has made."""
    taken = result.outcome.taken if result.outcome else frozenset()
    failed = {failure.host for failure in result.failures}
    return _exclude_changes(
        result.changes, failed | result.unfinished | (result.changes.names - taken)
    )


def confirm_written_blocks(
    context: RunContext, result: DeployResult
) -> tuple[RunContext, DeployResult]:
    """Return both with holds that state the blocks as facts which the run has written."""
    written = (change.resource for change in select_completed_changes(result).rewritten)
    blocked = {resource.host for resource in written if resource.spec.http.block_access}
    if not blocked:
        return context, result
    plan = confirm_blocks(context.plan, blocked)
    return (
        replace(context, plan=plan, changes=replace(context.changes, held=plan.held)),
        replace(result, changes=replace(result.changes, held=plan.held)),
    )


def list_holds_in_force(result: DeployResult) -> Sequence[Held]:
    """Return the held changes, but none that would call a host closed before it is."""
    if result.outcome and result.outcome.is_unregistered:
        return result.changes.held  # The error says that no host has changed.
    unfinished = result.unfinished
    return [held for held in result.changes.held if held.host not in unfinished]


def _exclude_changes(changes: Changes, failed: Collection[str]) -> Changes:
    """Return the changes that concern none of the failed hosts and records."""
    records = replace(
        changes.records,
        created=tuple(
            record for record in changes.records.created if make_record_id(record) not in failed
        ),
        updated=tuple(
            update
            for update in changes.records.updated
            if make_record_id(update.record) not in failed
        ),
        removed=tuple(
            record for record in changes.records.removed if make_record_id(record) not in failed
        ),
    )
    removed = tuple(live for live in changes.removed if live.host not in failed)
    changes = changes.filter_writes(lambda host: host not in failed)
    return replace(changes, removed=removed, records=records)


def _report_removed_hosts(
    output: Output, context: RunContext, lives: Sequence[LiveResource]
) -> Sequence[str]:
    """Print whether Pangolin still has the removed hosts, and return the hosts that are left."""
    if not lives:
        return ()
    try:
        left, of_others = published_status.fetch_remaining_hosts(context, lives)
    except TargetError as error:
        doubt = f"pic could not check whether Pangolin still has the removed hosts: {error}"
        output.print_line(doubt, logs.WARN)
        return ()
    # Hosts whose removal has failed are not among them.
    removed = "the removed host" if len(lives) == 1 else f"the {len(lives)} removed hosts"
    if left:
        output.print_line(f"Pangolin still has {', '.join(left)}.")
    elif of_others:
        output.print_line(
            f"Pangolin still has another resource for {', '.join(of_others)}.", logs.WARN
        )
    else:
        output.print_line(f"Pangolin has no resource for {removed} any more.")
    return left


def _print_held(output: Output, held: Sequence[Held]) -> None:
    if held and output.is_on_screen:
        command = wording.advise_approval(format_approval_digests(held))
        output.print_section(
            f"Still held: {format_count(len(held), 'change')}\nTo approve: {command}"
        )
    else:
        output.print_section(text_report.render_held(held))


def _print_deferred_deletions(output: Output, context: RunContext) -> None:
    """Print the deletions that wait for finalizers, since there may be nothing else to tell."""
    notices = context.plan.notices
    for notice in [notice for notice in notices if notice.reason is Reason.HELD_BY_FINALIZER]:
        output.print_line(text_report.format_notice_text(notice))


def _list_shown_unread_targets(
    output: Output, context: RunContext, *, is_destroy: bool
) -> Collection[str]:
    """Return the targets whose error a terminal has shown above, and that no program asks for."""
    options = output.options
    if is_destroy or output.log_only or options.log_format or getattr(options, "report", ""):
        return ()
    return context.unread_targets if screen.is_terminal(sys.stderr) else ()


def _raise_unread(result: DeployResult, *, said: Collection[str] = ()) -> None:
    for name, error in result.unread_targets.items():
        if name in said:
            raise TargetError(f"the run is incomplete: see {name} above", kind=error.kind)
        raise error


def _log_outcome(
    output: Output, context: RunContext, result: DeployResult, outcome: Outcome
) -> None:
    """Log the steps of the run. Without `--log-format`, the printed changes show most of them."""
    notices = [*context.config.remarks, *drop_doubts(context.plan.notices), *context.doubts]
    _show_notices(output, context, list(dict.fromkeys(notices)))
    # The program passes the notices to the engine as warnings, so they come back here.
    known = {text_report.format_notice_text(notice) for notice in notices}
    known.update(text for _, text in plan_messages.build_messages(context, None, None))
    known = set(map(runner_commands.escape_for_pulumi, known))
    for warning in outcome.warnings:
        if warning not in known:
            logs.log(logs.WARN, warning)
    if output.log_only or output.options.log_format or logs.is_enabled(logs.DEBUG):
        ingresses = context.snapshot.ingresses
        log_context = LogContext(
            context.plan,
            result.changes,
            ingresses,
            has_report=not output.log_only,
            only_in_state=counting.find_state_only_steps(result),
            remembered=context.memory.register.records,
        )
        _log_lines(run_log.build_outcome_lines(outcome, log_context))


def _log_idle(output: Output, context: RunContext) -> None:
    """Show the warnings of a run that has nothing to deploy."""
    plan = context.plan
    settings = context.settings
    # Any warning may be why a run takes no host, although its settings ask for that.
    is_taking = settings.take_over or settings.adopt_from
    notices = deploying.select_idle_warnings(context, output.findings)
    if is_taking:
        notices = [*plan.notices, *context.config.cluster_warnings]
    going = [notice for notice in plan.notices if notice.reason is Reason.HELD_BY_FINALIZER]
    # `_print_deferred_deletions` prints the notices about finalizers.
    others = [notice for notice in _select_warnings(plan, notices) if notice not in going]
    if output.log_only:
        held = [
            notice for notice in plan.notices if notice.reason in (Reason.HELD, Reason.LEFT_OUTSIDE)
        ]
        others += [*going, *held]
    _show_notices(output, context, others)


def _select_warnings(plan: Plan, notices: Sequence[Notice]) -> list[Notice]:
    """Return the warnings among some notices of a plan, unless they are about held changes."""
    return [
        notice
        for notice in groups.omit_hold_notices(plan.held, notices)
        if notice.level is Level.WARNING
    ]


def _show_notices(output: Output, context: RunContext, notices: Sequence[Notice]) -> None:
    """Give a log one line for each notice, and a person the warnings and doubts in blocks."""
    if not (output.log_only or output.options.log_format):
        doubts = () if output.was_shown else filter(is_doubt, notices)
        _print_warnings(output, context, [*_select_warnings(context.plan, notices), *doubts])
        return
    held = context.changes.held if output.log_only else ()
    values = plan_log.collect_invalid_values(notices, context.snapshot.ingresses)
    lines = plan_log.build_lines(notices, held, values, wording.get_renderer())
    if output.is_watched:
        output.for_watcher.extend(lines)
    else:
        _log_lines(lines)


def _print_warnings(output: Output, context: RunContext, warnings: Sequence[Notice]) -> None:
    if context.unread_targets:
        # The error of the run has the same reason.
        warnings = [
            warning for warning in warnings if warning.reason is not Reason.PIHOLE_UNREADABLE
        ]
    if output.was_shown:
        # The question has shown the warnings of the plan.
        warnings = [warning for warning in warnings if warning not in context.plan.notices]
    uncited = words.omit_cited(warnings, output.findings)
    output.left_to_check += set(warnings).difference(uncited)
    print_warnings(output, uncited, find_newly_public_hosts(classify_changes(context.changes)))


def print_warnings(output: Output, warnings: Sequence[Notice], opened: Collection[str]) -> None:
    """Print some warnings for a person. `opened` has the hosts that become public."""
    if not (logs.is_enabled(logs.WARN) or screen.is_terminal(sys.stderr)):
        return
    view = View(verbose=output.options.verbose)
    # Like the log, the warnings must not end a run whose standard error is closed.
    with contextlib.suppress(OSError, ValueError):
        output.print_section(text_report.render_notices(warnings, view, opened), sys.stderr)


def _log_lines(lines: Iterable[LogLine]) -> None:
    for line in lines:
        logs.log(line.level, line.message, **line.fields)


def describe_causes(failures: tuple[Failure, ...]) -> list[str]:
    """Return one line for each cause, with the resources that failed for it."""
    hosts: dict[str, list[str]] = {}
    for failure in failures:
        cause = f"({failure.kind.value}): {failure.message}"
        hosts.setdefault(cause, []).append(failure.host)
    return [f"{format_names(names)} {cause}" for cause, names in hosts.items()]


def _describe_unfinished(result: DeployResult) -> str:
    names = sorted(result.unfinished)
    count = format_count(len(names), "change")
    return f"the run ended early, and left {count} unfinished: {format_names(names)}"


def _make_failure_error(result: DeployResult) -> FailedError:
    failures = result.failures
    only_records = all(CAPABILITIES[failure.target].records for failure in failures)
    noun = "DNS record" if only_records else "resource"
    summary = f"{format_count(len(failures), noun)} failed"
    if result.outcome and result.unfinished:
        lines = [_describe_unfinished(result), *result.outcome.abort_reasons]
        if failures:
            lines = [
                f"{summary}:",
                *describe_causes(failures),
                format_sentence(lines[0]),
                *lines[1:],
            ]
        return FailedError("\n".join(lines))
    if result.changes.names.difference(failure.host for failure in failures):
        summary += "; the others are done"
    message = "\n".join([f"{summary}:", *describe_causes(failures)])
    # The engine never got a host that was deferred, so no line of the log names it.
    return FailedError(message) if result.deferred else LoggedError(message, summary)
