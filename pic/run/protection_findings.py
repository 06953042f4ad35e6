"""Lists the findings for which a deployment fails. No I/O.

A finding is a protection that is missing or unverified, a mistyped list of roles or `sso`, a block
that no annotation asks for, a lost host that cannot return, or a loss without its replacement.
`pic up` reads the hosts again after it has written them. A review and a Pulumi program predict the
findings from their plan.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from pic.cluster.status import StatusRow
from pic.core.json_values import Raw
from pic.core.text import format_count
from pic.model.decisions import (
    Blocked,
    Unpublished,
)
from pic.model.notices import Notice, Reason
from pic.model.plan import Plan
from pic.model.problems import HostProblem, Link, ReadyState, Risk
from pic.planning import block_claims
from pic.planning.block_texts import BLOCKING_REASONS
from pic.planning.sources import annotations
from pic.report.layout.blocks import Block, format_section, format_sentence
from pic.run import prediction
from pic.run.run_context import RunContext
from pic.targets import registry as targets
from pic.targets.base.interface import StatusRequest
lazy from pic.run.status_checks.rows import list_risky_rows

LOST = "has lost access without its replacement"
_UNVERIFIED = "not known to be protected"
_LABELS = {
    Reason.MISTYPED_ROLES: "waiting for a corrected list of roles",
    Reason.HOST_LOST: "offline, and cannot return",
}


def list_findings(
    context: RunContext,
    objects: Sequence[Raw] = (),
    *,
    just_written: Collection[str] = (),
    needs_answer: bool = False,
) -> list[Block]:
    """Return a block for each finding about the live hosts.

    Args:
        context: What was read and planned.
        objects: The operator's objects, with their status.
        just_written: The hosts for which an operator has had no time to answer.
        needs_answer: Whether a protection counts as unverified until the operator has answered.
    """
    rows = list_risky_rows(context, _list_target_rows(context, objects), just_written)
    return _build_blocks(context, rows, needs_answer=needs_answer)


def predict_findings(context: RunContext) -> list[Block]:
    """Return the findings that remain once the plan is deployed."""
    written = {resource.host for resource in context.changes.written}
    rows = (row for row in _list_target_rows(context, ()) if row.host not in written)
    deployed = prediction.assume_deployed(context)
    blocks = _build_blocks(deployed, list_risky_rows(deployed, rows, written), needs_answer=False)
    return blocks + list_losses(context.plan.notices)


def format_findings(findings: Sequence[Block], *, is_fact: bool = True) -> str:
    """Return the findings below a line that counts their hosts; empty without findings."""
    count = format_count(len({block.name for block in findings}), "host")
    verb = "has failed" if is_fact else "would fail"
    return format_section(f"the check of protections {verb} for {count}", findings)


def list_losses(notices: Iterable[Notice]) -> list[Block]:
    """Return a block for each host from which a plan takes something without a replacement."""
    return [
        Block("!", notice.host, LOST, details=(format_sentence(notice.message),))
        for notice in notices
        if notice.is_loss and notice.host
    ]


def list_unverified_gains(notices: Iterable[Notice]) -> list[Block]:
    """Return a block for each existing host that a plan asks an operator to protect.

    The operator reports success even if the login or the block reaches only a copy of the host.
    """
    return [
        Block("!", notice.host, _UNVERIFIED, details=(format_sentence(notice.message),))
        for notice in notices
        if notice.reason is Reason.TARGET_CANNOT and notice.ends_with_run and notice.host
    ]


def find_new_outages(context: RunContext, base_plans: Iterable[Plan]) -> dict[str, list[str]]:
    """Return the mistakes of each host that a branch blocks, unless its base does so too."""
    blocked = _select_planned_blocks(context.plan)
    for base in base_plans:
        for host, decision in base.decisions.items():
            if isinstance(decision.fate, Blocked | Unpublished):
                blocked.discard(host)
        blocked -= _group_mistakes(base.notices, _select_planned_blocks(base)).keys()
    return _find_unrequested_blocks(context, blocked)


def build_outage_blocks(outages: Mapping[str, Sequence[str]]) -> list[Block]:
    """Return a block of text for each host that is down until someone corrects a mistake."""
    label = "blocked, although no annotation asks for a block"
    return [
        Block("!", host, label, details=tuple(map(format_sentence, mistakes)))
        for host, mistakes in outages.items()
    ]


def _list_target_rows(context: RunContext, objects: Sequence[Raw]) -> Iterator[StatusRow]:
    request = StatusRequest(context.snapshot, context.plan, context.memory, objects)
    return targets.load_host_target(context.settings).list_status_rows(request)


def _build_blocks(
    context: RunContext, rows: Iterable[StatusRow], *, needs_answer: bool
) -> list[Block]:
    blocks = [
        _build_risk_block(row, risks)
        for row in rows
        if (risks := [risk for risk in row.risks if needs_answer or not _awaits_operator(risk)])
    ]
    blocks += _build_slip_blocks(context)
    blocked = block_claims.find_deployed_blocks(context.plan, context.snapshot.live)
    return blocks + build_outage_blocks(_find_unrequested_blocks(context, blocked))


def _awaits_operator(risk: HostProblem) -> bool:
    return risk.link is Link.RESOURCE and risk.readiness is ReadyState.PENDING


def _build_risk_block(row: StatusRow, risks: Sequence[HostProblem]) -> Block:
    label = _UNVERIFIED
    if any(problem.risk is Risk.NOT_IN_FORCE for problem in risks):
        label = "not protected as asked"
    details = tuple(format_sentence(problem.text) for problem in risks if problem.text)
    if row.phase and any(problem.link is Link.RESOURCE for problem in risks):
        unconfirmed = f"The operator has not confirmed its protection (status: {row.phase})."
        details = (unconfirmed, *details)
    return Block("!", row.host or "/".join(row.key), label, details=details)


def _build_slip_blocks(context: RunContext) -> list[Block]:
    """Return a block for each mistake that fails each run, even if its host is refused for it."""
    slips = {
        (notice.host or "", _LABELS[notice.reason], notice.message)
        for notice in context.plan.notices
        if notice.reason in _LABELS
    }
    invalid_sso = context.log.desired.invalid_sso
    slips |= {(host, "waiting for a valid sso", stop.message) for host, stop in invalid_sso.items()}
    return [
        Block("!", host, label, details=(format_sentence(message),))
        for host, label, message in sorted(slips)
    ]


def _select_planned_blocks(plan: Plan) -> set[str]:
    return {resource.host for resource in plan.resources if resource.spec.http.block_access}


def _find_unrequested_blocks(context: RunContext, blocked: set[str]) -> dict[str, list[str]]:
    """Return the mistakes of each blocked host for whose block no source asks.

    A host with a held change is left out, because the hold tells what to do. So is a host without a
    known mistake, whose source may be unreadable, and may ask for the block.
    """
    desired = context.log.desired
    hosts = blocked - {change.host for change in context.plan.held}
    for live in context.snapshot.live:
        requested = desired.requested_access.get(live.key)
        if live.offered or (requested and requested.policy.blocked):
            hosts.discard(live.host)
    hosts -= _select_ordered_blocks(context, hosts)
    mistakes = _group_mistakes(context.plan.notices, hosts)
    # An error of a source names the key or the Secret. It also keeps an earlier block in place.
    for host in hosts.intersection(desired.obstacles):
        mistakes[host].insert(0, desired.obstacles[host].message)
    return {host: list(dict.fromkeys(mistakes[host])) for host in sorted(mistakes)}


def _select_ordered_blocks(context: RunContext, hosts: Collection[str]) -> set[str]:
    """Return the hosts whose own source asks for a block, even if planning could not use it."""
    claimants = context.log.desired.claimants
    sources = context.snapshot.index_sources() if hosts else {}
    return {
        host
        for host in claimants.keys() & hosts
        for key in sources.keys() & claimants[host].keys
        if annotations.read(sources[key].annotations).asks_for_block
    }


def _group_mistakes(notices: Iterable[Notice], hosts: Collection[str]) -> dict[str, list[str]]:
    mistakes: dict[str, list[str]] = defaultdict(list)
    for notice in notices:
        if notice.host and notice.host in hosts and notice.reason in BLOCKING_REASONS:
            mistakes[notice.host].append(notice.message)
    return mistakes
