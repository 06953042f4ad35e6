"""Decides whether each host is exposed, held, kept or refused. No report decides that again."""

from collections import defaultdict
from collections.abc import Iterable
from functools import cache
from typing import assert_never

from pic.model.decisions import (
    Absent,
    Blocked,
    Closed,
    Exposed,
    HostDecision,
    Unpublished,
    Untouched,
    Waiting,
)
from pic.model.host_status import HostStatus, PlanState
from pic.model.notices import Reason
from pic.model.plan import Plan
from pic.planning.desired import Desired, RefusedClaim

# pic leaves these to another Ingress: nothing is wrong with them.
SOLVER_OR_CANARY = frozenset({Reason.SOLVER_IGNORED, Reason.CANARY_IGNORED})
_PRECEDENCE = tuple(PlanState)
# There are few different values, so all hosts share one of each.
_make_status = cache(HostStatus)


def decide_statuses(desired: Desired, plan: Plan) -> dict[str, HostStatus]:
    """Return the status of each host that a source asks for, or that the plan declares or holds."""
    requested = (
        *(resource.host for resource in desired.resources),
        *(refusal.host for refusal in select_faults(desired.refused_hosts)),
        *desired.obstacles,
        *desired.claimants,
    )
    exposure = dict.fromkeys(requested, PlanState.REFUSED)
    for host, decision in plan.decisions.items():
        if state := _decide_host_state(decision):
            exposure[host] = state
    records = _decide_record_states(plan)

    requested_names = (
        *(record.host for record in desired.records),
        *(refusal.host for refusal in select_faults(desired.refused_records)),
    )
    dns = dict.fromkeys(requested_names, PlanState.REFUSED)
    for host, by_family in records.items():
        dns[host] = min(by_family.values(), key=_PRECEDENCE.index)
    return {
        host: _make_status(exposure.get(host), dns.get(host), tuple(records.get(host, {}).items()))
        for host in sorted(exposure | dns)
        if host
    }


def _decide_host_state(decision: HostDecision) -> PlanState | None:
    """Return the state of a host; None if the plan neither declares nor holds it."""
    if decision.is_held:
        return PlanState.HELD
    match fate := decision.fate:
        case Exposed():
            return PlanState.EXPOSED
        case Waiting() | Closed():
            return PlanState.KEPT
        case Blocked():
            return PlanState.KEPT if decision.is_waiting else PlanState.EXPOSED
        case Unpublished() | Absent() | Untouched():
            return None
        case _:
            assert_never(fate)


def _decide_record_states(plan: Plan) -> dict[str, dict[str, PlanState]]:
    """Return the state of each DNS record that a plan declares or holds, by host and family."""
    states: dict[str, dict[str, PlanState]] = defaultdict(dict)
    for record in plan.records:
        host, family = record.key
        states[host][family.value] = PlanState.KEPT if record.kept else PlanState.EXPOSED
    for change in plan.held:
        # The id of a DNS record is its host with a suffix, such as `/A`.
        host, _, suffix = change.host.partition("/")
        if suffix:
            states[host][suffix] = PlanState.HELD
    return states


def select_faults(refusals: Iterable[RefusedClaim]) -> list[RefusedClaim]:
    """Return the refusals that someone has to correct."""
    return [refusal for refusal in refusals if refusal.problem.reason not in SOLVER_OR_CANARY]


def count_refused_hosts(desired: Desired, plan: Plan) -> int:
    """Return how many hosts are refused. A rule without a usable host counts for its source."""
    refusals = select_faults((*desired.refused_hosts, *desired.refused_records))
    nameless = {refusal.ingress.key for refusal in refusals if not refusal.host}
    states = [status.state for status in plan.statuses.values()]
    return len(nameless) + states.count(PlanState.REFUSED)
