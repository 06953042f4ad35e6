"""Fails `pic up --check-protection` for a missing protection, a slip, an unasked block or a loss.

The run has read every host before it deployed, so the check reads again only what the run has tried
to change. It judges nothing itself: the rows of `pic status` say which protections are at risk.
"""

import argparse
import sys
from collections.abc import Callable, Mapping, Sequence

from pic.cli import common, exits
from pic.cli.deploy import conclusion, deploying
from pic.cli.deploy.deploying import ProtectionCheck, RunOutcome
from pic.cluster import listing
from pic.cluster.status import StatusRow
from pic.core import logs, wording
from pic.core.errors import FailedError, InterruptedRunError, PicError, SettingsError, TargetError
from pic.core.text import format_count, make_visible
from pic.model.notices import Notice, Reason
from pic.model.problems import Link, Risk
from pic.planning.guard import refusals as guard
from pic.report.layout.blocks import Block, format_section, format_sentence
from pic.run import published_status
from pic.run.run_context import RunContext
from pic.run.survey import Survey, read_survey

LOST = "has lost access without its replacement"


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
    except (SettingsError, InterruptedRunError):
        # Without settings there is nothing to check, and a signal asks pic to stop.
        raise
    except PicError:
        record.protection = _check_hosts(options, environment, record)
        if record.protection.error:
            logs.log(logs.ERROR, exits.format_error(record.protection.error, options))
        raise
    record.protection = _check_hosts(options, environment, record)
    if record.protection.error:
        raise record.protection.error
    if options.log_only:
        logs.log(logs.INFO, record.protection.success)
    else:
        print(record.protection.success)
    return code


def _check_hosts(
    options: argparse.Namespace, environment: Mapping[str, str], record: RunOutcome
) -> ProtectionCheck:
    # A job's log mixes both streams, and the report of the run must not follow the check's error.
    sys.stdout.flush()
    deploying.make_progress_reporter(options)("checking the protection of each host")
    try:
        return _read_and_check(options, environment, record)
    except PicError as error:
        # No later run would find these again.
        losses = _build_loss_blocks(record)
        return ProtectionCheck(losses, _make_error(losses, [str(error)]))
    finally:
        logs.end_progress()


def _read_and_check(
    options: argparse.Namespace, environment: Mapping[str, str], record: RunOutcome
) -> ProtectionCheck:
    survey = record.survey
    # During a wait, an operator may confirm a host although the run has changed nothing.
    if survey is None or record.attempted is not None or options.wait:
        survey = _read_again(options, environment, record)
    context = survey.context
    report = published_status.build_report(
        context, survey.objects, just_written=_collect_written_hosts(record)
    )

    hosts = [_build_block(row) for row in report.rows if row.risks]
    hosts += _build_slip_blocks(context.plan.notices)
    hosts += _build_outage_blocks(context)
    hosts += _build_loss_blocks(record)
    unread = [str(failure) for failure in context.plan.unread]
    if hosts or unread:
        return ProtectionCheck(hosts, _make_error(hosts, unread))
    return ProtectionCheck(success=_describe_success(context, report.rows))


def _read_again(
    options: argparse.Namespace, environment: Mapping[str, str], record: RunOutcome
) -> Survey:
    _, config = common.load_deployable_stack(options, environment)
    access = listing.resolve_access(config.settings, environment)
    transport = listing.connect_to_cluster(access)
    cluster_id = listing.read_cluster_id(transport, config.settings)
    guard.check_cluster(cluster_id, config.settings, access.pinned.place)
    return read_survey(config, transport, environment, record.select_untouched_readings())


def _collect_written_hosts(record: RunOutcome) -> set[str]:
    if record.result is None:
        return set()
    changes = conclusion.select_completed_changes(record.result)
    return {resource.host for resource in changes.written}


def _describe_success(context: RunContext, rows: Sequence[StatusRow]) -> str:
    """Say what a check that passes has shown. Of an operator's hosts, pic sees only the objects."""
    count = format_count(len(rows), "host")
    if context.settings.capabilities.objects:
        return (
            f"Read the operator's objects of {count}. pic has verified nothing in Pangolin, so a"
            " login or a block may not be in force. To try each host as a visitor, run"
            f" {wording.format_command('status', '--probe')}"
        )
    operated = {live.host for live in context.snapshot.operated} - {row.host for row in rows}
    if operated:
        return (
            f"Checked {count}. pic has verified nothing for {format_count(len(operated), 'host')}"
            " that an operator may still expose."
        )
    return f"Checked {count}, and found no protection missing."


def _build_block(row: StatusRow) -> Block:
    label = "not known to be protected"
    if any(problem.risk is Risk.NOT_IN_FORCE for problem in row.risks):
        label = "not protected as asked"
    details = tuple(format_sentence(problem.text) for problem in row.risks if problem.text)
    if row.phase and any(problem.link is Link.RESOURCE for problem in row.risks):
        unconfirmed = f"The operator has not confirmed its protection (status: {row.phase})."
        details = (unconfirmed, *details)
    return Block("!", row.host or "/".join(row.key), label, details=details)


def _build_slip_blocks(notices: Sequence[Notice]) -> list[Block]:
    """Return a block for each mistyped list of roles, also of a host that is refused for it."""
    slips = {
        (notice.host or "", format_sentence(notice.message))
        for notice in notices
        if notice.reason is Reason.MISTYPED_ROLES
    }
    label = "waiting for a corrected list of roles"
    return [Block("!", host, label, details=(message,)) for host, message in sorted(slips)]


def _build_outage_blocks(context: RunContext) -> list[Block]:
    """Return a block of text for each host that is down until someone corrects a mistake."""
    label = "blocked, although no annotation asks for a block"
    return [
        Block("!", host, label, details=tuple(map(format_sentence, mistakes)))
        for host, mistakes in context.unrequested_blocks.items()
    ]


def _build_loss_blocks(record: RunOutcome) -> list[Block]:
    """Return a block for each host from which the run has taken something without a replacement."""
    if record.context is None or record.result is None:
        return []
    # A first list with only unknown names needs no write, so its host need not be among these.
    undone = record.result.changes.names - conclusion.select_completed_changes(record.result).names
    return [
        Block("!", notice.host, LOST, details=(format_sentence(notice.message),))
        for notice in record.context.plan.notices
        if notice.is_loss and notice.host and notice.host not in undone
    ]


def _make_error(hosts: Sequence[Block], unread: Sequence[str]) -> PicError:
    """Return the error that names the hosts, and says what pic could not read."""
    count = format_count(len({block.name for block in hosts}), "host")
    title = f"the check of protections has failed for {count}"
    section = format_section(title, hosts)
    if not unread:
        return FailedError(section)
    reasons = [make_visible(" ".join(reason.split())) for reason in unread]
    incomplete = "\n".join(["pic could not complete the check of protections:", *reasons])
    return TargetError(f"{section}\n\n{incomplete}".lstrip())
