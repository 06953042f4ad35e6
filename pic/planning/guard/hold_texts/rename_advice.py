"""Guesses the new name of a host whose deletion waits for an approval, for the advice to the user.

Say that an Ingress changes wiki.example.com to docs.example.com, and that the old host has a
password from Pangolin's dashboard. pic *closes* the old host: it blocks the host in place of
deleting it. The new host *waits*, unpublished, because it would lack the password. The user loses
nothing by changing the old resource's domain in the dashboard instead, so pic's message advises
that, and names docs.example.com.

A *source* is the Ingress or route that asks for a host.
"""

from collections.abc import Collection, Sequence

from pic.model.notices import Ref
from pic.planning.desired import Desired
from pic.planning.guard.subjects import Subject
from pic.planning.ownership.plan_request import PlanRequest


def find_new_names(
    closed: Sequence[Subject], request: PlanRequest, desired: Desired, declared: Collection[str]
) -> dict[str, tuple[str, ...]]:
    """Return the names to which each closed host may have been renamed, by host."""
    waiting = _find_waiting_names(request, desired, declared)
    new_names = {}
    closed_sources = set(map(_find_source, closed))
    for host in closed:
        # Several hosts may be renamed at once. If blog.example.com is closed too, a name that the
        # blog's Ingress asks for is probably the blog's new name, so it is no candidate for `host`.
        other_sources = closed_sources - {_find_source(host)}
        candidates = [(name, source) for name, source in waiting if source not in other_sources]
        if host.planned is None:
            new_names[host.id] = tuple(_guess_new_names(host, candidates, request))
    return new_names


def _find_waiting_names(
    request: PlanRequest, desired: Desired, declared: Collection[str]
) -> list[tuple[str, Ref]]:
    """Return each new host that waits for an approval or for a required login, with a source."""
    asked = [(host, asking.source) for host, asking in desired.protection_requests.items()]
    for resource in desired.resources:
        owners = [owner.about for owner in resource.owners]
        sources = desired.behind_proxy.get(resource.host, owners)
        asked.extend((resource.host, source) for source in sources)
    taken = {*declared, *desired.conflicts, *(live.host for live in request.snapshot.live)}
    return [(host, source) for host, source in asked if host not in taken]


def _find_source(host: Subject) -> Ref:
    kind, _, name = host.entry.source.partition("/")
    return Ref(kind, host.entry.namespace, name)


def _guess_new_names(
    host: Subject, waiting: Sequence[tuple[str, Ref]], request: PlanRequest
) -> list[str]:
    """Return the waiting names that the source of a closed host asks for.

    If that source is deleted, all waiting names of the namespaces that own the host count.
    """
    candidates = [(name, source) for name, source in waiting if source.namespace in host.owners]
    old_source = _find_source(host)
    if candidates and any(source.about == old_source for source in request.snapshot.ingresses):
        return sorted({name for name, source in candidates if source == old_source})
    return sorted({name for name, _ in candidates})
