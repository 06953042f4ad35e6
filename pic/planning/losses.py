"""Finds what a plan takes away although it cannot deploy what the source asks for instead. No I/O.

That is what a slip looks like: a rename to a host that pic refuses, or a mistyped name in a list.
The removal is not held, because nothing may delay it. So every report says it on its own, and
`--check-protection` fails for the run that makes it.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from pic.model.access_control.policy import MEMBERS, AccessPolicy
from pic.model.formats import format_way_in
from pic.model.host_status import PlanState
from pic.model.ingress import Ingress, Key
from pic.model.names import SERVICE
from pic.model.notices import MOST_HOSTS, NO_STOP, Notice, Reason, Ref, Stop
from pic.model.plan import LiveResource, Plan, Resource
from pic.model.published import Members
from pic.model.register import HostEntry, hash_source
from pic.planning.desired import Desired
from pic.planning.guard.protectors import Protectors
from pic.planning.guard.subjects import HostSubject
from pic.planning.host_statuses import select_faults
from pic.planning.hosts import effective_access, written_members
from pic.planning.ownership.next_register import make_entry_from_live
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations
from pic.planning.sources.keys import PASSING

_NO_HOST = "a rule without a usable host"
_NO_PORT = "an invalid port"


@dataclass(frozen=True, slots=True)
class Losses:
    """The losses of one plan.

    Attributes:
        notices: A warning for each host and source.
        successors: The end of a removal's reason, by the namespace and the name of its object.
    """

    notices: Sequence[Notice]
    successors: Mapping[Key, str]


def find_losses(request: PlanRequest, desired: Desired, plan: Plan) -> Losses:
    """Return the hosts, roles and users that a plan removes without their replacement."""
    notices = []
    clauses = defaultdict(list)
    for live, source, stops in _list_refused_successors(request, desired, plan):
        clauses[live.key].append(_describe_refusals(source, stops))
        if live.host not in plan.hosts:
            notices.append(_make_host_notice(live.host, source, stops))
    notices += _list_member_notices(request, desired, plan)
    return Losses(notices, {key: "; ".join(sorted(found)) for key, found in clauses.items()})


def _list_refused_successors(
    request: PlanRequest, desired: Desired, plan: Plan
) -> Iterator[tuple[LiveResource, Ref, Mapping[str, Stop]]]:
    """Yield each host that no source asks for, with a former source and its refused hosts."""
    if not desired.removal_reasons:
        return
    sources = {}
    refusals: dict[str, dict[str, Stop]] = defaultdict(dict)
    for source, host, stop in _list_refusals(request, desired, plan):
        sources[hash_source(source)] = source
        refusals[hash_source(source)].setdefault(host, stop)
    for live in request.snapshot.live:
        if live.key not in desired.removal_reasons:
            continue
        for key in sorted(_hash_former_sources(live, request.memory.find_entry(live.host))):
            # A source that still asks for the removed host has not renamed it.
            if key in refusals and live.host not in refusals[key]:
                yield live, sources[key], refusals[key]


def _list_refusals(
    request: PlanRequest, desired: Desired, plan: Plan
) -> Iterator[tuple[Ref, str, Stop]]:
    """Yield the source, the host and the cause for each refused request."""
    for source, host, problem in select_faults(desired.refused_hosts):
        nameless = _NO_PORT if source.about.kind == SERVICE else _NO_HOST
        yield source.about, host or nameless, problem.stop
    sources = request.snapshot.index_sources()
    for host, claimants in desired.claimants.items():
        if plan.statuses[host].exposure is PlanState.REFUSED:
            for key in sources.keys() & claimants.keys:
                yield sources[key].about, host, desired.obstacles.get(host, NO_STOP)


def _hash_former_sources(live: LiveResource, entry: HostEntry | None) -> set[str]:
    """Return the sources of a live host. Only the register knows the routes behind a Gateway."""
    hashes = {hash_source(owner.about) for owner in live.sources}
    if entry:
        hashes.update(entry.recorded_sources)
    if entry and entry.proxy:
        hashes.update(entry.proxy.sources)
    return hashes


def _describe_refusals(source: Ref, stops: Mapping[str, Stop]) -> str:
    sentence = f"{source.title} asks for {_format_names(sorted(stops))}, which pic refuses"
    reasons = ", ".join(sorted({stop.reason for stop in stops.values()} - {""}))
    return f"{sentence} ({reasons})" if reasons else sentence


def _make_host_notice(host: str, source: Ref, stops: Mapping[str, Stop]) -> Notice:
    cause = stops[min(stops)]
    message = (
        f"{host} goes offline, and pic refuses {_format_names(sorted(stops))}, which {source.title}"
        f" asks for instead. {_advise_cure(cause)}"
    )
    return _make_notice(cause, source, message, host)


def _list_member_notices(request: PlanRequest, desired: Desired, plan: Plan) -> Iterator[Notice]:
    """Yield a notice for each list with a name that stays out of a host that loses a member."""
    published = request.snapshot.published
    if published is None or published.members is None:
        return
    members = published.members
    declared = {resource.key: resource for resource in plan.resources}
    asked = {resource.host: resource for resource in desired.resources}
    protectors = None
    for live in request.snapshot.live:
        if live.key not in declared or not (live.policy.roles or live.policy.users):
            continue
        after = effective_access.compute_policy_after(declared[live.key], live)
        lost = _list_lost_members(live.policy, after, members)
        if not lost:
            continue
        entry = request.memory.find_entry(live.host) or make_entry_from_live(live)
        host = HostSubject(live.host, entry, live, asked.get(live.host))
        cause = desired.obstacles.get(live.host, NO_STOP)
        protectors = protectors or Protectors(request, desired)
        for source in protectors.find_deciding_sources(host):
            if missing := _describe_missing_names(source, host.planned, after, members, cause):
                message = f"{live.host} loses {_format_names(lost)}, and {missing}"
                yield _make_notice(cause, source.about, message, live.host)


def _list_lost_members(before: AccessPolicy, after: AccessPolicy, members: Members) -> list[str]:
    """Return the roles and users that a host loses, without those that no longer exist."""
    return [
        format_way_in(part, name)
        for part in MEMBERS
        for name in getattr(before, part)
        if name not in getattr(after, part) and members.list_namesakes(name, part)
    ]


def _describe_missing_names(
    source: Ingress, planned: Resource | None, after: AccessPolicy, members: Members, cause: Stop
) -> str:
    """Say which names of a source stay out, and the cure; empty if they get in or are held."""
    unclear = annotations.read(source.annotations, source.labels, source.namespace).unclear
    kept_out = [f"the names in {PASSING[part]}" for part in MEMBERS if PASSING[part] in unclear]
    unknown = []
    former_names = planned.former_names if planned else ()
    for part in (part for part in MEMBERS if part not in members.unread):
        for name, member in written_members.read_list(source, part, members, former_names).items():
            # A name that fits several members keeps the one who is deployed.
            meant = {member} if member else set(members.list_namesakes(name, part))
            if not meant.isdisjoint(getattr(after, part)):
                continue
            if member:
                kept_out.append(format_way_in(part, name))
            else:
                unknown.append(format_way_in(part, name))
    if unknown:
        return (
            f"pic cannot admit {_format_names(unknown)}, which Pangolin does not know, or knows"
            " more than once. If that is a slip, correct the list, and deploy again"
        )
    # Before the guard, only an error keeps a host.
    if kept_out and planned and planned.kept:
        return f"an error keeps out {_format_names(kept_out)}. {_advise_cure(cause)}"
    return ""


def _make_notice(cause: Stop, source: Ref, message: str, host: str) -> Notice:
    reason = next((known for known in Reason if known == cause.reason), Reason.INVALID_ANNOTATION)
    return Notice(reason, source, message, host, urgent=True, ends_with_run=True, is_loss=True)


def _advise_cure(cause: Stop) -> str:
    if cause.message:
        return f"Undo the edit, or correct this: {cause.message}"
    return "Undo the edit, or correct what the other warnings name"


def _format_names(names: Sequence[str]) -> str:
    text = ", ".join(names[:MOST_HOSTS])
    return f"{text} and {len(names) - MOST_HOSTS} more" if len(names) > MOST_HOSTS else text
