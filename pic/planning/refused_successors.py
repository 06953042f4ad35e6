"""Finds the removed hosts whose source asks for a refused host, as after a mistyped rename. No I/O.

Such a removal is not held, so the reports have to say that neither name will answer.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping

from pic.model.host_status import PlanState
from pic.model.ingress import Key
from pic.model.notices import MOST_HOSTS, NO_STOP, Ref
from pic.model.plan import LiveResource, Plan
from pic.model.register import HostEntry, hash_source
from pic.planning.desired import Desired
from pic.planning.host_statuses import select_faults
from pic.planning.ownership.plan_request import PlanRequest


def describe_refused_successors(
    request: PlanRequest, desired: Desired, plan: Plan
) -> dict[Key, str]:
    """Return a sentence for each such host, by the namespace and the name of its object."""
    if not desired.removal_reasons:
        return {}
    sources = {}
    refusals: dict[str, dict[str, str]] = defaultdict(dict)
    for source, host, reason in _list_refusals(request, desired, plan):
        sources[hash_source(source)] = source
        refusals[hash_source(source)].setdefault(host, reason)
    sentences = {}
    for live in request.snapshot.live:
        if live.key not in desired.removal_reasons:
            continue
        hashes = _hash_former_sources(live, request.memory.find_entry(live.host))
        # A source that still asks for the removed host has not renamed it.
        clauses = sorted(
            _describe_refusals(sources[key], refusals[key])
            for key in hashes
            if key in refusals and live.host not in refusals[key]
        )
        if clauses:
            sentences[live.key] = "; ".join(clauses)
    return sentences


def _list_refusals(
    request: PlanRequest, desired: Desired, plan: Plan
) -> Iterator[tuple[Ref, str, str]]:
    """Yield the source, the host and the name of the reason for each refused request."""
    for source, host, problem in select_faults(desired.refused_hosts):
        if host:
            yield source.about, host, problem.reason
    sources = request.snapshot.index_sources()
    for host, claimants in desired.claimants.items():
        if plan.statuses[host].exposure is PlanState.REFUSED:
            for key in sources.keys() & claimants.keys:
                yield sources[key].about, host, desired.obstacles.get(host, NO_STOP).reason


def _hash_former_sources(live: LiveResource, entry: HostEntry | None) -> set[str]:
    """Return the sources of a live host. Only the register knows the routes behind a Gateway."""
    hashes = {hash_source(owner.about) for owner in live.sources}
    if entry:
        hashes.update(entry.recorded_sources)
    if entry and entry.proxy:
        hashes.update(entry.proxy.sources)
    return hashes


def _describe_refusals(source: Ref, reason_by_host: Mapping[str, str]) -> str:
    hosts = ", ".join(sorted(reason_by_host)[:MOST_HOSTS])
    if len(reason_by_host) > MOST_HOSTS:
        hosts += f" and {len(reason_by_host) - MOST_HOSTS} more"
    sentence = f"{source.title} asks for {hosts}, which pic refuses"
    reasons = ", ".join(sorted(set(reason_by_host.values()) - {""}))
    return f"{sentence} ({reasons})" if reasons else sentence
