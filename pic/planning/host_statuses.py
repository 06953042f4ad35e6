"""Decides whether each host is exposed, held, kept or refused. No report decides that again."""

from collections import defaultdict
from collections.abc import Iterable
from functools import cache

from pic.model.host_status import HostStatus, PlanState
from pic.model.notices import Reason
from pic.model.plan import Plan, make_record_id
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
    records: dict[str, dict[str, PlanState]] = defaultdict(dict)
    for name, state in _decide_planned_states(plan).items():
        # The id of a DNS record is its host with a suffix, such as `/A`.
        host, _, family = name.partition("/")
        if family:
            records[host][family] = state
        else:
            exposure[host] = state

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


def _decide_planned_states(plan: Plan) -> dict[str, PlanState]:
    """Return the state of all that a plan declares or holds, by host or by the id of a record."""
    states = {}
    for resource in plan.resources:
        states[resource.host] = PlanState.KEPT if resource.kept else PlanState.EXPOSED
    for record in plan.records:
        states[make_record_id(record)] = PlanState.KEPT if record.kept else PlanState.EXPOSED
    for change in plan.held:
        states[change.host] = PlanState.HELD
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
