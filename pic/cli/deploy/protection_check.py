"""Fails `pic up` for its findings, after it has deployed all that it can.

The run has read the hosts before it deployed, so the check reads again only what the run has tried
to change. `pic.run.protection_findings` says what counts as a finding.
"""

import argparse
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from operator import attrgetter

from pic.cli import common, exits
from pic.cli.deploy import conclusion, deploying
from pic.cli.deploy.deploying import ProtectionCheck, RunOutcome
from pic.cluster import listing
from pic.core import logs, wording
from pic.core.errors import FailedError, InterruptedRunError, PicError, SettingsError, TargetError
from pic.core.text import format_count, make_visible
from pic.model.troubles import Trouble
from pic.planning.detail_levels import ReadOptions
from pic.planning.guard import refusals as guard
from pic.planning.ownership.inventory import Inventory
from pic.report import troubles as words
from pic.run import protection_findings
from pic.run.context import RunContext
from pic.run.survey import Survey, read_survey


def deploy_and_check(
    deploy: Callable[[], int],
    options: argparse.Namespace,
    environment: Mapping[str, str],
    record: RunOutcome,
) -> int:
    """Deploy, check however that has ended, and return the exit code of the deployment.

    Raises:
        PicError: The error of the deployment, or else that of the check. So a hold, which a
            pipeline may tolerate, cannot hide an open host.
    """
    try:
        code = deploy()
    except SettingsError, InterruptedRunError:
        # Without settings there is nothing to check, and a signal asks pic to stop.
        raise
    except PicError as error:
        _check_after_failure(options, environment, record, error)
        raise
    record.protection = _check_hosts(options, environment, record)
    if record.protection.error:
        raise record.protection.error
    output = conclusion.Output(options, environment, log_only=options.log_only)
    new = record.context.newly_accepted if record.context else ()
    accepted = words.mention_accepted(record.protection.findings, new)
    for text in filter(None, (record.protection.success, accepted)):
        output.print_line(text, logs.INFO)
    return code


def _check_after_failure(
    options: argparse.Namespace, environment: Mapping[str, str], record: RunOutcome, error: PicError
) -> None:
    """Log the findings of a failed run. Only an audit tries again what the run could not read."""
    has_hosts = record.survey is not None and not record.survey.context.lacks_hosts
    if not (has_hosts or record.is_audit):
        return
    check = _check_hosts(options, environment, record)
    if not record.is_audit or isinstance(error, TargetError):
        # The run's own error names the targets that it has not read.
        check = ProtectionCheck(check.findings, _make_error(check.findings, ()))
    record.protection = check
    if check.error:
        logs.log(logs.ERROR, exits.format_error(check.error, options))


def _check_hosts(
    options: argparse.Namespace, environment: Mapping[str, str], record: RunOutcome
) -> ProtectionCheck:
    # A job's log mixes both streams, and the report of the run must not follow the check's error.
    sys.stdout.flush()
    if record.is_audit or record.attempted is not None:
        deploying.make_progress_reporter(options)("checking the protection of each host")
    try:
        check = _read_and_check(options, environment, record)
    except PicError as error:
        # No later run would find these again.
        losses = [replace(loss, visitors="not read again") for loss in _list_losses(record)]
        check = ProtectionCheck(losses, _make_error(losses, [str(error)]))
    finally:
        logs.end_progress()
    # A failed write or read may have changed the findings that the report has expected.
    uncited = words.omit_cited(
        sorted(record.left_to_check, key=attrgetter("order")), check.findings
    )
    conclusion.print_warnings(conclusion.Output(options, environment), uncited, ())
    return check


def _read_and_check(
    options: argparse.Namespace, environment: Mapping[str, str], record: RunOutcome
) -> ProtectionCheck:
    survey = record.survey
    losses = _list_losses(record)
    if record.is_audit and record.context:
        losses += protection_findings.list_unverified_gains(record.context)
    # During a wait, an operator may confirm a host although the run has changed nothing.
    is_outdated = record.attempted is not None or options.wait
    if survey is None or is_outdated or survey.context.memory.writes.has_unconfirmed:
        survey = _read_again(options, environment, record)
    findings = record.findings_before if survey is record.survey and not losses else None
    if findings is None:
        findings = protection_findings.list_findings(
            survey.context,
            survey.objects,
            just_written=_collect_written_hosts(record),
            needs_answer=record.is_audit,
            losses=losses,
        )
    if error := _make_error(findings, [str(failure) for failure in survey.context.plan.unread]):
        return ProtectionCheck(findings, error)
    success = _describe_success(survey.context, findings) if record.is_audit else ""
    return ProtectionCheck(findings, success=success)


def _read_again(
    options: argparse.Namespace, environment: Mapping[str, str], record: RunOutcome
) -> Survey:
    if record.connection:
        config, access = record.connection
    else:
        _, config = common.load_deployable_stack(options, environment)
        access = listing.resolve_access(config.settings, environment)
    transport = listing.connect_to_cluster(access)
    cluster_id = listing.read_cluster_id(transport, config.settings)
    guard.check_cluster(cluster_id, config.settings, access.pinned.place)
    known = record.select_untouched_readings()
    return read_survey(
        config, transport, environment, known, record.survey_options or ReadOptions()
    )


def _collect_written_hosts(record: RunOutcome) -> set[str]:
    if record.result is None:
        return set()
    changes = conclusion.select_completed_changes(record.result)
    return {resource.host for resource in changes.written}


def _describe_success(context: RunContext, accepted: Sequence[Trouble]) -> str:
    """Say what a check that passes has shown. Of an operator's hosts, pic sees only the objects."""
    hosts = [live.host for live in Inventory(context.snapshot.live, context.memory).ours]
    count = format_count(len(hosts), "host")
    if context.settings.capabilities.objects:
        return (
            f"Read the operator's objects of {count}. pic has verified nothing in Pangolin, so a"
            " login or a block may not be in force. To try each host as a visitor, run"
            f" {wording.format_command('status', '--probe')}"
        )
    operated = {live.host for live in context.snapshot.operated} - set(hosts)
    if operated:
        return (
            f"Checked {count}. pic has verified nothing for {format_count(len(operated), 'host')}"
            " that an operator may still expose."
        )
    return f"Checked {count}, and found {'nothing new' if accepted else 'no protection missing'}."


def _list_losses(record: RunOutcome) -> list[Trouble]:
    """Return the hosts from which the run has taken something without a replacement."""
    if record.context is None or record.result is None:
        return []
    # A first list with only unknown names needs no write, so its host need not be among these.
    undone = record.result.changes.names - conclusion.select_completed_changes(record.result).names
    losses = protection_findings.list_losses(record.context)
    return [loss for loss in losses if loss.is_finding and loss.host not in undone]


def _make_error(findings: Sequence[Trouble], unread: Sequence[str]) -> PicError | None:
    """Return the error that names the hosts, and what pic could not read; else None."""
    section = words.format_failure(findings)
    if not unread:
        return FailedError(section) if section else None
    reasons = [make_visible(" ".join(reason.split())) for reason in unread]
    incomplete = "\n".join(["pic could not complete the check of protections:", *reasons])
    return TargetError(f"{section}\n\n{incomplete}".lstrip())
