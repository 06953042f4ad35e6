"""Finds what a plan takes away although it cannot deploy what the source asks for instead. No I/O.

That is what a slip looks like: a rename to a host that pic refuses, a mistyped class, or a mistyped
name in a list (`member_losses`). The removal is not held, because nothing may delay it. So every
report says it on its own, and the run that makes it fails.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from pic.core.text import format_first_names
from pic.model.host_status import PlanState
from pic.model.ingress import Key
from pic.model.names import SERVICE
from pic.model.notices import MOST_HOSTS, NO_STOP, Ignored, Notice, Reason, Ref, Stop, make_loss
from pic.model.plan import Plan
from pic.model.register import hash_source
from pic.model.resources import LiveResource
from pic.model.troubles import Effect
from pic.planning import member_losses
from pic.planning.desired import Desired
from pic.planning.host_statuses import select_faults
from pic.planning.ownership.plan_request import PlanRequest

_NO_HOST = "a rule without a usable host"
_NO_PORT = "an invalid port"
_NAMED = "goes offline, although a source still names it"
# By these, a setting or another stack takes a host from an owner whose source is sound.
_WITHDRAWALS = (Reason.HOST_NOT_ALLOWED, Reason.EXTERNAL_NAME_REFUSED, Reason.HOST_CONFLICT)
_CORRECT_LIST = "If that is a slip, correct the list, and deploy again"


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
    removed = _index_removed_hosts(request, desired)
    notices = [
        *_list_ignored_sources(request, desired, plan, removed),
        *_list_refused_heirs(request, desired, plan),
    ]
    clauses = defaultdict(list)
    for live, source, stops in _list_refused_successors(request, desired, plan, removed):
        clauses[live.key].append(_describe_refusals(source, stops))
        if live.host not in plan.hosts:
            notices.append(_make_host_notice(live.host, source, stops))
    mistyped = {notice.host for notice in plan.notices if notice.effect is Effect.LOCKED_OUT}
    for slip in member_losses.find_slips(request, desired, plan, removed):
        cause = desired.obstacles.get(slip.host, NO_STOP)
        notice = make_loss(_choose_reason(cause), slip.source, slip.host, slip.loss, _CORRECT_LIST)
        if slip.is_kept_out:
            notice = _make_loss_for_error(cause, slip.source, slip.host, slip.loss)
        elif slip.of_roles:
            of_roles = replace(notice.stop.cause, reason=Reason.MISTYPED_ROLES)
            if slip.host in mistyped:
                # The mistyped role is a cause of its own, which names the role and the fix.
                of_roles = replace(of_roles, text=f"it {slip.of_roles} with this edit", fix="")
            notice = replace(notice, typed_cause=of_roles)
        notices.append(notice)
    return Losses(notices, {key: "; ".join(sorted(found)) for key, found in clauses.items()})


def _index_removed_hosts(request: PlanRequest, desired: Desired) -> member_losses.RemovedHosts:
    """Return the live hosts that no source asks for, by the hash of each former source."""
    removed = defaultdict(list)
    for live in request.snapshot.live if desired.removal_reasons else ():
        if live.key not in desired.removal_reasons:
            continue
        hashes = {hash_source(owner.about) for owner in live.sources}
        # Only the register knows the routes behind a Gateway.
        if entry := request.memory.find_entry(live.host):
            hashes |= entry.source_hashes
        for key in sorted(hashes):
            removed[key].append(live)
    return removed


def _list_ignored_sources(
    request: PlanRequest, desired: Desired, plan: Plan, removed: member_losses.RemovedHosts
) -> Iterator[Notice]:
    """Yield a notice for each host that goes offline for a mistyped class or Gateway."""
    detached = {
        notice.about.key: notice.stop
        for notice in plan.notices
        if notice.reason is Reason.ROUTE_NOT_ATTACHED
    }
    for source in request.snapshot.ingresses if removed else ():
        stop = desired.ignored.get(source.key, NO_STOP)
        for live in removed.get(hash_source(source.about), ()):
            if live.host in plan.hosts:
                continue
            if stop.reason is Ignored.MISSPELT_CLASS:
                loss = f"goes offline, because pic ignores its source for its {stop.message}"
                fix = "Correct the class"
                yield make_loss(Reason.OBJECT_IGNORED, source.about, live.host, loss, fix)
            elif stop.reason is Ignored.OTHER_GATEWAY and source.key in detached:
                yield _make_loss_for_error(detached[source.key], source.about, live.host, _NAMED)


def _list_refused_heirs(request: PlanRequest, desired: Desired, plan: Plan) -> Iterator[Notice]:
    """Yield a notice for each host that goes offline, although a refused source names it."""
    leaving = {
        live.host: live
        for live in request.snapshot.live
        if live.key in desired.removal_reasons and live.host not in plan.hosts and not live.port
    }
    for source, host, stop in _list_refusals(request, desired, plan) if leaving else ():
        if live := leaving.get(host):
            entry = request.memory.find_entry(host)
            is_owner = source.namespace in (live.namespace, *(entry.owners if entry else ()))
            if not (is_owner and stop.reason in _WITHDRAWALS):
                yield _make_loss_for_error(stop, source, host, _NAMED)


def _list_refused_successors(
    request: PlanRequest, desired: Desired, plan: Plan, removed: member_losses.RemovedHosts
) -> Iterator[tuple[LiveResource, Ref, Mapping[str, Stop]]]:
    """Yield each host that no source asks for, with a former source and its refused hosts."""
    if not removed:
        return
    refusals: dict[Ref, dict[str, Stop]] = defaultdict(dict)
    for source, host, stop in _list_refusals(request, desired, plan):
        refusals[source].setdefault(host, stop)
    for source, stops in refusals.items():
        for live in removed.get(hash_source(source), ()):
            # A source that still asks for the removed host has not renamed it.
            if live.host not in stops:
                yield live, source, stops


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


def _describe_refusals(source: Ref, stops: Mapping[str, Stop]) -> str:
    sentence = f"{source.title} asks for {_format_hosts(stops)}, which pic refuses"
    reasons = ", ".join(sorted({stop.reason for stop in stops.values()} - {""}))
    return f"{sentence} ({reasons})" if reasons else sentence


def _make_host_notice(host: str, source: Ref, stops: Mapping[str, Stop]) -> Notice:
    cause = stops[min(stops)]
    loss = (
        f"goes offline, and pic refuses {_format_hosts(stops)}, which its source asks for instead"
    )
    return _make_loss_for_error(cause, source, host, loss)


def _choose_reason(cause: Stop) -> Reason:
    return next((known for known in Reason if known == cause.reason), Reason.INVALID_ANNOTATION)


def _make_loss_for_error(error: Stop, source: Ref, host: str, loss: str) -> Notice:
    """Return a loss whose message quotes its error. A report has the error as a warning."""
    fix = "Undo the edit, or correct the mistake that prevents this"
    notice = make_loss(_choose_reason(error), source, host, loss, fix)
    return replace(notice, message=f"{notice.message}: {error.cause}") if error.message else notice


def _format_hosts(hosts: Iterable[str]) -> str:
    return format_first_names(sorted(hosts), MOST_HOSTS)
