"""Holds the shared parts of the verbs for a pull request: flags, the comparison, and the report."""

import argparse
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from pic.cli import common, exits, screen
from pic.cli.review import file_summary
from pic.core import logs, wording
from pic.core.errors import FailedError, RefusedError, SettingsError, TargetError
from pic.core.text import format_first_names, format_json, make_visible
from pic.model.read_failures import ReadFailure, require_read
from pic.model.serialise import Json
from pic.planning.detail_levels import ReadMode
from pic.report.plans import accounts
from pic.report.plans import text as text_report
from pic.report.plans.text import View
lazy from pic.cli.review import file_flags
lazy from pic.report import page
lazy from pic.report.plans import change_rows, markdown
lazy from pic.report.plans import review as reviews
lazy from pic.report.plans.review import Review
lazy from pic.run import comparison
lazy from pic.run.comparison import Comparison
lazy from pic.run.sources import Sources
lazy from pic.snapshot.files.branch import Branch, check_stdin

# A job of GitHub Actions shows the Markdown in the file that this variable names.
SUMMARY = "GITHUB_STEP_SUMMARY"
STDOUT = "-"
DIFFERENT = 7

FORMATS: Mapping[str, Callable[[Review, View], str]] = {
    "text": lambda review, view: f"{text_report.render_review(review, view)}\n",
    "json": lambda review, _: format_json(_serialise_review(review)) + "\n",
    "markdown": lambda review, _: markdown.render_review(review),
    "html": lambda review, _: _render_html(review),
}


def _render_html(review: Review) -> str:
    return page.render_review(review)


def _serialise_review(review: Review) -> Json:
    sources = accounts.as_json(review.sources, rows=review.all_sources)
    return {**reviews.as_json(review), **({"sources": sources} if review.sources else {})}


def add_all_flag(verb: argparse.ArgumentParser) -> None:
    """Add the flag that shows every Ingress."""
    verb.add_argument(
        "--all", action="store_true", help="show what became of each Ingress, ignored ones as well"
    )


def make_view(options: argparse.Namespace) -> View:
    """Return how much of a report to show on standard output."""
    return View(options.all, options.verbose, screen.read_width(sys.stdout))


def add_review_flags(verb: argparse.ArgumentParser) -> None:
    """Add the flags for the files of a branch, and for the report."""
    file_flags.add_manifests(verb)
    verb.add_argument(
        "--base",
        nargs="+",
        action="extend",
        default=[],
        metavar="PATH",
        help="the same files on the target branch: the branch deletes the objects that only these"
        " contain",
    )
    verb.add_argument(
        "--removed",
        nargs="+",
        action="extend",
        default=[],
        metavar="FILE",
        help="files with the objects that the branch deletes",
    )
    add_snapshot(verb)
    verb.add_argument(
        "--output", choices=tuple(FORMATS), default="text", help="report format (default: text)"
    )
    add_out_flag(verb)
    add_all_flag(verb)
    verb.add_argument(
        "--expect-no-changes", action="store_true", help="exit with code 7 if there are changes"
    )


def add_out_flag(verb: argparse.ArgumentParser) -> None:
    """Add the flag that names the file of a report."""
    verb.add_argument(
        "--out",
        default=STDOUT,
        metavar="FILE",
        help="write the report to a file (default: standard output)",
    )


def add_snapshot(verb: argparse.ArgumentParser) -> None:
    """Add the flag that names a snapshot file."""
    # The command may have a path, and argparse takes a percent sign as a placeholder.
    pic = wording.get_renderer().program.replace("%", "%%")
    verb.add_argument(
        "--snapshot",
        default="",
        metavar="FILE",
        help=f"use a file of {pic} snapshot instead of the cluster: this needs no credentials",
    )


def add_offline(verb: argparse.ArgumentParser) -> None:
    """Add the flags that plan from files alone."""
    verb.add_argument(
        "--offline", action="store_true", help="plan from files only, without a cluster"
    )
    verb.add_argument(
        "--complete",
        action="store_true",
        help="with --offline: if the files have objects of a kind, such as Services, assume that"
        " no other object of that kind exists",
    )


def prepare_sources(options: argparse.Namespace, environment: Mapping[str, str]) -> Sources:
    """Return the sources of a report, as the flags say, and print that pic reads the cluster."""
    if not options.offline and not options.snapshot:
        common.print_progress(options, "reading the cluster")
    branch = Branch(options.manifests, options=file_flags.read_file_options(options))
    return Sources(environment, branch, options.snapshot, options.offline, options.complete)


def check_sources(options: argparse.Namespace) -> None:
    """Refuse flags that contradict each other about the sources to read.

    Raises:
        SettingsError: The flags contradict each other.
    """
    if options.offline and not options.manifests:
        raise SettingsError(["--offline needs --manifests, since it reads nothing else"])
    if options.complete and not options.offline:
        raise SettingsError(["--complete needs --offline: a cluster is always read as a whole"])
    if options.offline and options.snapshot:
        raise SettingsError(["--offline and --snapshot exclude each other: use one of them"])
    check_stdin(options.manifests, [options.snapshot])


def compare_branch(options: argparse.Namespace, environment: Mapping[str, str]) -> Comparison:
    """Compare the cluster, or its snapshot file, with the branch that the flags name.

    Raises:
        SettingsError: Settings, flags or files are wrong.
        ClusterError: pic cannot read the whole cluster.
    """
    check_stdin(options.manifests, options.base, options.removed, [options.snapshot])
    stack, config = common.load_stack(options, environment)
    if not (options.snapshot or options.quiet or logs.show_progress("reading the cluster")):
        common.print_progress(options, "reading the cluster")
    read = file_flags.read_file_options(options)
    branch = Branch(options.manifests, options.base, options.removed, read)
    result = comparison.compare_branch(
        stack, config, Sources(environment, branch, options.snapshot, read_mode=ReadMode.ACCESS)
    )
    logs.end_progress()
    context = result.context
    common.check_snapshot(options, context.snapshot.cluster_id)
    file_summary.print_skipped_files(options, context.snapshot.files)
    file_summary.print_unselected_sources(options, context.snapshot, context.plan, config.settings)
    return result


def deliver_report(
    review: Review, options: argparse.Namespace, environment: Mapping[str, str]
) -> int:
    """Write the whole report and return the exit code.

    That is 3 if the guard refuses, 6 if the branch blocks a host by mistake, and 7 for changes.

    Raises:
        SettingsError: A file cannot be written.
        TargetError: A target was not read. The report says so as well.
    """
    logs.end_progress()
    review = replace(review, all_sources=options.all)
    is_shown = options.out == STDOUT
    shown = make_view(options) if is_shown else View(options.all, options.verbose)
    text = FORMATS[options.output](review, replace(shown, kind=review.kind))
    if is_shown and options.output == "text":
        text = screen.format_for_terminal(text, sys.stdout, environment)
    write_report(text, options.out)
    if not is_shown and screen.is_terminal(sys.stderr):
        common.print_message(options, f"wrote the report to {options.out}")
    if path := environment.get(SUMMARY):
        _write_file(markdown.render_review(review), path, "a")
    raise_if_unread(review.changes.unread, is_shown=is_shown and options.output == "text")
    return _report_exit_code(review, options)


def raise_if_unread(read_failures: Sequence[ReadFailure], *, is_shown: bool) -> None:
    """End a verb whose report lacks a target.

    Args:
        read_failures: The targets that were not read, with their errors.
        is_shown: Whether standard output has just got the reasons, as text.

    Raises:
        TargetError: A target was not read.
    """
    # A log needs the reason on standard error. A reader of both streams has just seen it.
    if read_failures and is_shown and screen.is_shared():
        names = " and ".join(dict.fromkeys(read_failure.target for read_failure in read_failures))
        raise TargetError(
            f"the report is incomplete: see {names} above", kind=read_failures[0].error.kind
        )
    require_read(read_failures)


def write_report(text: str, out: str) -> None:
    """Write a report to standard output, or to a file.

    Raises:
        SettingsError: The file cannot be written.
    """
    if out == STDOUT:
        sys.stdout.write(text)
    else:
        _write_file(text, out, "w")


def _write_file(text: str, path: str, mode: str) -> None:
    try:
        with Path(path).open(mode, encoding="utf-8") as file:
            file.write(text)
    except OSError as error:
        raise SettingsError([f"{path} cannot be written: {error.strerror}"]) from error


def _report_exit_code(review: Review, options: argparse.Namespace) -> int:
    if review.refusals:
        # The report may go to a file, but the log of a job must show why the job fails.
        reasons = make_visible(" ".join(refusal.message for refusal in review.refusals))
        if review.is_wrong_cluster and options.output == "text" and options.out == STDOUT:
            # The report has just given the whole refusal.
            reasons = "pic has read the wrong cluster"
        digest = review.changes.digest if review.acknowledgeable else ""
        code = RefusedError.exit_code
        exits.log_failure(options, f"the guard refuses these changes: {reasons}", code, digest)
        return code
    if review.outages:
        hosts = make_visible(format_first_names([outage.host for outage in review.outages]))
        exits.log_failure(
            options, f"the branch would block hosts by mistake: {hosts}", FailedError.exit_code
        )
        return FailedError.exit_code
    if options.expect_no_changes and review.has_changes:
        exits.log_failure(
            options, f"there are changes: {change_rows.format_headline(review)}", DIFFERENT
        )
        return DIFFERENT
    return 0
