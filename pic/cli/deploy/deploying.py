"""Gives the verbs that start an engine their stack, progress, signal handling and report."""

import argparse
import contextlib
import signal
import sys
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING

from pic.cli import common
from pic.cli.deploy import counting
from pic.cluster import listing
from pic.cluster.access import ClusterAccess
from pic.core import logs
from pic.core.errors import (
    FailedError,
    InterruptedRunError,
    PicError,
    SettingsError,
)
from pic.core.remedies import get_offered_digest
from pic.core.text import format_count, format_json
from pic.engine.outcome.events import DeployResult, Failure
from pic.model.notices import Level, Notice
from pic.model.serialise import drop_absent, dump_held
from pic.model.troubles import Trouble
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.planning.guard import refusals as guard
from pic.report import troubles as words
from pic.run import fingerprint, run_context
from pic.run.context import RunContext
from pic.run.plan_log import LogLine
from pic.run.stack_config import StackConfig
from pic.run.survey import Readings, Survey, read_survey
lazy from pic.engine.drive import engine as engines
lazy from pic.run import protection_findings

if TYPE_CHECKING:
    from pic.engine.drive.engine import Engine
NOTHING_TO_DO = "Nothing to do: everything is as it was deployed."


@dataclass(frozen=True, slots=True)
class ProtectionCheck:
    """The result of the check of protections.

    Attributes:
        findings: What it has found, including what is accepted.
        error: Why the check fails; None if it passes.
        success: The sentence for a check that passes; empty if it fails.
    """

    findings: Sequence[Trouble] = ()
    error: PicError | None = None
    success: str = ""


@dataclass
class RunOutcome:
    """The content of `--report` for a run, also for one that ends with an error.

    Attributes:
        survey: What the run has read for its check of protections; None once it is out of date.
        attempted: The hosts and records that the engine may have changed; None if it has not run.
        survey_options: How much the check of protections reads; None if the run has no check.
        connection: What the run has started with. Its check keeps to that, even if someone edits
            the stack file or switches the kubeconfig's context meanwhile.
        left_to_check: The warnings that the report has left out, because the check cites them.
    """

    context: RunContext | None = None
    result: DeployResult | None = None
    for_watcher: list[LogLine] = field(default_factory=list)
    protection: ProtectionCheck | None = None
    survey: Survey | None = None
    attempted: frozenset[str] | None = None
    survey_options: ReadOptions | None = None
    connection: tuple[StackConfig, ClusterAccess] | None = None
    left_to_check: list[Notice] = field(default_factory=list)

    @property
    def is_audit(self) -> bool:
        """Whether the check reads all that `pic status` does, as with `--check-protection`."""
        return self.survey_options == ReadOptions(ReadMode.REPORT)

    @cached_property
    def findings_before(self) -> Sequence[Trouble]:
        """The findings in the survey from before the run."""
        if self.survey is None:
            return ()
        return protection_findings.list_findings(
            self.survey.context, self.survey.objects, needs_answer=self.is_audit
        )

    @property
    def may_differ(self) -> bool:
        """Whether the check may yet say that a host of an idle run is not as it was deployed."""
        return self.is_audit or any(finding.fails_run for finding in self.findings_before)

    def expect_findings(self, context: RunContext) -> Sequence[Trouble]:
        """Return what the check is going to find, if that may cite a warning of the plan."""
        if self.survey_options is None or context.lacks_hosts or not context.plan.notices:
            return ()
        if self.survey and not context.changes.needs_run:
            return self.findings_before
        return protection_findings.predict_findings(context)

    def select_untouched_readings(self) -> Readings:
        """Return what the survey has of the hosts that the run has not tried to change."""
        if self.survey is None:
            return {}
        return self.survey.select_readings(without=self.attempted or ())


def select_idle_warnings(context: RunContext, findings: Sequence[Trouble]) -> list[Notice]:
    """Return the warnings that a run shows although it has nothing to deploy.

    A terminal gets all of them. A log is spared those that an earlier deployment has reported,
    unless their host fails the run. The stack outputs record only warnings that become Events, so
    any other warning may be new.
    """
    warnings = [notice for notice in context.plan.notices if notice.level is Level.WARNING]
    warnings += context.config.cluster_warnings
    if not warnings or sys.stderr.isatty():
        return warnings
    recorded = {(warning.ingress.about.key, warning.reason) for warning in context.warnings}
    failing = {finding.host for finding in findings if finding.fails_run}
    return [
        warning
        for warning in warnings
        if (warning.about.key, warning.reason.value) not in recorded
        or not failing.isdisjoint(warning.named_hosts)
    ]


def describe_idle_run(
    warnings: int, held: int = 0, refused: int = 0, *, may_differ: bool = False
) -> str:
    """Return the last line of a run that has deployed nothing."""
    if held or refused:
        return f"Nothing else to do: {', '.join(describe_open_issues(warnings, held, refused))}."
    remain = format_count(warnings, "warning remains", "warnings remain")
    # The check of protections may still find that a host is not as it was deployed.
    line = "Nothing to deploy." if may_differ else NOTHING_TO_DO
    return f"{line} {remain}." if warnings else line


def describe_open_issues(warnings: int, held: int, refused: int) -> list[str]:
    """Return the counts of held changes, refused hosts and warnings as texts, without zeros."""
    counts = (
        (held, "change held", "changes held"),
        (refused, "host refused", "hosts refused"),
        (warnings, "warning", "warnings"),
    )
    return [format_count(count, one, many) for count, one, many in counts if count]


class _Digests(argparse.Action):
    """Joins the values of a flag that is given several times."""

    def __call__(
        self,
        _parser: argparse.ArgumentParser,
        namespace: argparse.Namespace,
        values: object,
        _option: str | None = None,
    ) -> None:
        earlier = getattr(namespace, self.dest)
        setattr(namespace, self.dest, f"{earlier},{values}" if earlier else values)


def add_acknowledge(verb: argparse.ArgumentParser) -> None:
    """Add the flag that allows refused changes."""
    verb.add_argument(
        "--acknowledge",
        action=_Digests,
        metavar="DIGEST",
        help="approve the held or refused changes that have this digest, or accept a finding;"
        " separate several digests with commas",
    )


def read_and_plan(
    options: argparse.Namespace,
    environment: Mapping[str, str],
    *,
    read_options: ReadOptions | None = None,
    deploys: bool = True,
    survey_for: RunOutcome | None = None,
) -> tuple[Engine, RunContext]:
    """Read the settings, the cluster and the targets, and plan; also return the engine.

    Args:
        options: The flags.
        environment: The environment of this process.
        read_options: What to read for, if that is more than a plan.
        deploys: False for a verb that only reviews, and so needs no right to Secrets.
        survey_for: Gets the survey that its `survey_options` ask for, from which the plan is made.

    Raises:
        SettingsError: The settings are invalid.
        ClusterError: pic cannot read the whole cluster.
        RefusedError: It is not the cluster of the stack.
        EngineError: There is no Pulumi CLI.
    """
    stack, run_config = common.load_deployable_stack(options, environment)
    settings = run_config.settings
    steal_after = settings.lock_timeout if getattr(options, "steal_locks", False) else None
    access = listing.resolve_access(settings, environment)
    engine = engines.make_engine(stack, environment, access.pinned, steal_after=steal_after)
    engine.prefetch_outputs()
    make_progress_reporter(options)("reading the cluster")
    transport = listing.connect_to_cluster(access)
    survey = None
    if survey_for and survey_for.survey_options:
        survey = read_survey(run_config, transport, environment, {}, survey_for.survey_options)
        context = survey.plan_deployment(read_options or ReadOptions())
    else:
        context = run_context.read_and_plan(
            run_config, transport, environment, read_options=read_options, deploys=deploys
        )
    guard.check_cluster(context.snapshot.cluster_id, settings, access.pinned.place)
    if survey_for:
        survey_for.survey, survey_for.connection = survey, (run_config, access)
    engine.hosts = context.size
    return engine, context


def make_progress_reporter(options: argparse.Namespace) -> Callable[[str], None]:
    """Return a function that shows pic's current action: in the progress line, or in the log.

    The next line replaces the progress line, so a problem goes to `common.print_message` instead.
    """

    def report_progress(action: str) -> None:
        if options.quiet or not logs.show_progress(action):
            common.print_progress(options, action)

    return report_progress


@contextlib.contextmanager
def handle_stop_signals() -> Iterator[None]:
    """Let SIGINT and SIGTERM end a run cleanly, also between two passes of the engine.

    Raises:
        InterruptedRunError: A signal arrived between two passes.
    """
    # Python allows signal handlers in the main thread only.
    in_main_thread = threading.current_thread() is threading.main_thread()
    # SIGTERM has no default action in process 1 of a container, so pic needs a handler.
    before = signal.signal(signal.SIGTERM, signal.default_int_handler) if in_main_thread else None
    try:
        yield
    except KeyboardInterrupt as error:
        raise InterruptedRunError(
            "The run was interrupted between two steps. Run the command again to finish"
        ) from error
    finally:
        logs.end_progress()
        if in_main_thread:
            signal.signal(signal.SIGTERM, before)


def create_report_file(path: str | None) -> None:
    """Create the file of the report, before the run does anything.

    Raises:
        SettingsError: The file cannot be written.
    """
    try:
        if path:
            Path(path).write_text("")
    except OSError as error:
        raise SettingsError([f"--report {path} cannot be written: {error}"]) from error


def write_report(
    path: str | None,
    record: RunOutcome,
    error: PicError | None,
    exit_code: int = 0,
) -> None:
    """Write a run's result as JSON, for a program that decides whether and when to retry.

    An unexpected error writes nothing: the file stays empty. `version` changes when readers have
    to change.

    Args:
        path: The file; None writes nothing.
        record: The context of the run, and the result of the engine.
        error: Why the run failed; None if it succeeded.
        exit_code: The exit code of a run that did not fail.
    """
    result = record.result
    context = record.context
    if not path or (result is None and error is None):
        return
    failures = result.failures if result else ()
    body: dict[str, object] = {
        "version": 1,
        "exitCode": _choose_exit_code(failures, error) or exit_code,
        "changed": counting.count_run_steps(result)[0] if result else {},
        "failures": [
            {
                "target": failure.target,
                "host": failure.host,
                "class": failure.kind.value,
                "retryAfter": failure.retry_after,
                "message": failure.message,
            }
            for failure in (result.all_failures if result else ())
        ],
        "error": str(error) if error else None,
        "held": [dump_held(held) for held in (result.changes.held if result else ())],
    }
    if error and (digest := get_offered_digest(error.remedy)):
        body["acknowledge"] = digest
    if result:
        body |= drop_absent({"fullAt": result.full_at or None, "unexpected": [*result.unexpected]})
        body |= drop_absent({"bookkeeping": counting.count_run_steps(result)[1]})
        body |= drop_absent({"unfinished": sorted(result.unfinished)})
    if record.protection and record.protection.findings:
        body["findings"] = list(map(words.as_json, record.protection.findings))
    if record.for_watcher:
        body["log"] = [asdict(line) for line in record.for_watcher]
    if context and not error:
        body["deployed"] = fingerprint.build_outputs(context)
    Path(path).write_text(format_json(body) + "\n")


def _choose_exit_code(failures: tuple[Failure, ...], error: PicError | None) -> int:
    if error:
        return error.exit_code
    return FailedError.exit_code if failures else 0
