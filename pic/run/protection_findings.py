"""Lists the findings for which a deployment fails, and settles which are accepted. No I/O.

A finding is a protection that is missing or unverified, a mistyped list of roles or `sso`, a block
that no annotation asks for, a lost host that cannot return, or a loss without its replacement.
`pic up` reads the hosts again after it has written them. A review and a Pulumi program predict the
findings from their plan.
"""

from collections.abc import Collection, Iterator, Sequence

from pic.cluster.status import StatusRow
from pic.core.json_values import Raw
from pic.model.access_control.policy import Part
from pic.model.resources import LiveResource
from pic.model.troubles import Effect, Trouble
from pic.planning.detail_levels import ReadMode
from pic.run import acceptances, prediction
from pic.run.acceptances import Acceptances
from pic.run.context import RunContext
from pic.run.status_checks.troubles import TroubleCollector
from pic.targets import registry as targets
from pic.targets.base.interface import StatusRequest
lazy from pic.run.status_checks.rows import list_risky_rows


def list_findings(
    context: RunContext,
    objects: Sequence[Raw] = (),
    *,
    just_written: Collection[str] = (),
    needs_answer: bool = False,
    losses: Sequence[Trouble] = (),
) -> list[Trouble]:
    """Return the findings about the live hosts, including the accepted ones.

    Args:
        context: What was read and planned.
        objects: The operator's objects, with their status.
        just_written: The hosts for which an operator has had no time to answer.
        needs_answer: Whether a protection counts as unverified until the operator has answered.
        losses: What the run has found before it wrote the hosts, and no reading shows.
    """
    rows = list_risky_rows(context, _list_target_rows(context, objects), just_written)
    collector = TroubleCollector(context)
    found = [*collector.collect(rows, needs_answer=needs_answer), *map(collector.complete, losses)]
    return [trouble for trouble in collector.judge(found) if trouble.is_finding]


def predict_findings(context: RunContext, hosts: Collection[str] | None = None) -> list[Trouble]:
    """Return the findings that remain once the plan is deployed, of some hosts or of all."""
    collector, found = _predict_troubles(context, hosts)
    return [trouble for trouble in collector.judge(found) if trouble.is_finding]


def _predict_troubles(
    context: RunContext, hosts: Collection[str] | None
) -> tuple[TroubleCollector, list[Trouble]]:
    written = {resource.host for resource in context.changes.written}
    # A review from files has no target that could list the other hosts.
    listed = _list_target_rows(context, ()) if hosts is None or set(hosts) - written else ()
    rows = (row for row in listed if row.host not in written)
    deployed = prediction.assume_deployed(context)
    collector = TroubleCollector(deployed)
    found = collector.collect(list_risky_rows(deployed, rows, written, hosts), needs_answer=False)
    found += map(collector.complete, list_losses(context))
    return collector, [trouble for trouble in found if hosts is None or trouble.host in hosts]


def list_losses(context: RunContext) -> list[Trouble]:
    """Return a trouble for each host from which a plan takes something without a replacement."""
    return [trouble for trouble in context.plan.troubles if trouble.effect is Effect.LOSS]


def list_unverified_gains(context: RunContext) -> list[Trouble]:
    """Return a trouble for each existing host that a plan asks an operator to protect.

    The operator reports success even if the login or the block reaches only a copy of the host.
    """
    return [trouble for trouble in context.plan.troubles if trouble.effect is Effect.UNVERIFIED]


def settle_acceptances(context: RunContext, known: Acceptances) -> tuple[Acceptances, set[str]]:
    """Return what is accepted once a plan is deployed, and the digests that this uses up."""
    if context.detail_reader.read_options.mode is ReadMode.DECLARE:
        return known, set()
    given = set(context.settings.given_digests)
    # Only the check of all hosts shows which finding a digest is meant for.
    collector, found = _predict_troubles(context, None if given else known)
    unread = {trouble.host for trouble in found if any(cause.is_unread for cause in trouble.causes)}
    unread.update(
        live.host for live in context.snapshot.live if live.host in known and not _is_read(live)
    )
    if context.partly_unread:
        unread.update(known)
    chosen = acceptances.select_given(collector.judge(found), given)
    remaining = acceptances.end_vanished_facts(known, found, unread)
    used = {digest for finding in chosen for digest in (finding.digest, finding.joint_digest)}
    return acceptances.accept_findings(remaining, chosen), used


def _is_read(live: LiveResource) -> bool:
    """Say whether a run has read all of a host that a finding may be about."""
    policy = live.policy
    if live.access.why or live.read_failure:
        return False
    has_say = live.is_observed and (policy.has_login or bool(policy.rules))
    return not has_say or policy.blocked or policy.private or policy.is_read(Part.RULES)


def _list_target_rows(context: RunContext, objects: Sequence[Raw]) -> Iterator[StatusRow]:
    request = StatusRequest(context.snapshot, context.plan, context.memory, objects)
    return targets.load_host_target(context.settings).list_status_rows(request)
