"""Tells the owner of a closed host how to keep its resource under a new name that still waits."""

from collections.abc import Sequence
from dataclasses import replace

from pic.model.notices import Ref
from pic.planning.desired import Desired
from pic.planning.guard.holds import PlanBuilder
from pic.planning.guard.subjects import GuardedChange, Subject
from pic.planning.ownership.plan_request import PlanRequest


def advise_renames(
    held: Sequence[GuardedChange], request: PlanRequest, desired: Desired, builder: PlanBuilder
) -> list[GuardedChange]:
    """Return the held changes, with advice on a rename at a closed host and at its new name."""
    waiting = _find_waiting_names(request, desired, builder)
    advice = {}
    all_new_names = set[str]()
    closed = [change.subject for change in held if change.closes]
    closed_sources = set(map(_find_source, closed))
    for host in closed:
        # A name that the source of another closed host asks for is the new name of that host.
        other_sources = closed_sources - {_find_source(host)}
        candidates = [(name, source) for name, source in waiting if source not in other_sources]
        new_names = _guess_new_names(host, candidates, request)
        if host.planned is not None or not new_names:
            continue
        new_name = new_names[0] if len(new_names) == 1 else "the new name"
        advice[host.id] = (
            f". To rename it and lose nothing, change its domain to {new_name} in Pangolin's"
            " dashboard, which needs no approval"
        )
        all_new_names.update(new_names)
        # An approval would create the new host, and pic never merges two resources.
        advice |= dict.fromkeys(
            new_names,
            ". If this is the new name of a closed host, do not approve. Change that host's domain"
            " in Pangolin's dashboard instead",
        )
    return [
        replace(
            change,
            reason=change.reason + advice.get(change.subject.id, ""),
            may_be_rename=change.subject.id in all_new_names,
        )
        for change in held
    ]


def _find_waiting_names(
    request: PlanRequest, desired: Desired, builder: PlanBuilder
) -> list[tuple[str, Ref]]:
    """Return each new host that is held or lacks its login, with a source that asks for it."""
    asked = [(host, asking.source) for host, asking in desired.protection_requests.items()]
    for resource in desired.resources:
        owners = [owner.about for owner in resource.owners]
        sources = desired.behind_proxy.get(resource.host, owners)
        asked.extend((resource.host, source) for source in sources)
    taken = {*builder.resources, *desired.conflicts, *(live.host for live in request.snapshot.live)}
    return [(host, source) for host, source in asked if host not in taken]


def _find_source(host: Subject) -> Ref:
    kind, _, name = host.entry.source.partition("/")
    return Ref(kind, host.entry.namespace, name)


def _guess_new_names(
    host: Subject, waiting: Sequence[tuple[str, Ref]], request: PlanRequest
) -> list[str]:
    """Return the waiting names of a closed host's source, or of its owners if that is gone."""
    candidates = [(name, source) for name, source in waiting if source.namespace in host.owners]
    old_source = _find_source(host)
    if candidates and any(source.about == old_source for source in request.snapshot.ingresses):
        return sorted({name for name, source in candidates if source == old_source})
    return sorted({name for name, _ in candidates})
