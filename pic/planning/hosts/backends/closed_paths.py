"""Decides which backends a live host keeps while an edit of it waits. No I/O.

- A live path keeps its backend while a source writes that path with any Service, unless the
  ReferenceGrant for the live backend is gone. A mistyped Service thus causes no outage.
- Any other written path is closed, unless its requests already reach the Service that it names.
- A path that no source writes is dropped, if pic can read all paths of the host.

The result never sends a request to a backend that the live host lacks. If it has only closed paths,
the guard blocks the host instead.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from pic.model import reach
from pic.model.backends import Backend
from pic.model.gateways import is_granted
from pic.model.ingress import IngressPath, ServiceBackend
from pic.model.serialise import rank_backend
from pic.model.snapshot import Snapshot
from pic.planning.hosts import reached
from pic.planning.hosts.backends.backend_resolver import Resolver
from pic.planning.hosts.backends.cluster_addresses import parse_service_address
from pic.planning.hosts.backends.routes import Routes, WrittenPath
from pic.planning.hosts.claims import Claim
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import paths
from pic.planning.sources.annotations import PREFIX, Switch, parse_switch
from pic.settings.kinds import GRANT

# A match with one of these fields takes only some requests for its path.
_CONDITIONS = ("headers", "method", "queryParams")


def narrow_backends(
    live: Sequence[Backend], claims: Sequence[Claim], resolver: Resolver, snapshot: Snapshot
) -> tuple[Backend, ...]:
    """Return the live backends that the claims still allow, and one for each closed path."""
    readable = list(filter(_has_known_paths, claims))
    routing = Routes("", resolver, NoticeLog())
    routing.add_claims(
        [replace(claim, paths=tuple(_list_plain_paths(claim))) for claim in readable]
    )
    closed = paths.with_servable_paths([written.closed for written in routing.written])
    usable = paths.with_servable_paths([route.backend for route in routing.routes])
    gained = reach.find_gained_routes(
        _build_routes(live, snapshot), _build_routes([*usable, *closed], snapshot)
    )
    reached_already = [
        replace(backend, health=None)
        for backend in usable
        if _build_routes([backend], snapshot)[0] not in gained
    ]
    backends: list[Backend] = []
    for written, closed_path in zip(routing.written, closed, strict=True):
        present = paths.select_serving_backends(live, closed_path)
        # A new path behind another controller's protection would count as live in the next run.
        if not (present or written.claim.options.foreign_protection):
            present = paths.select_serving_backends(reached_already, closed_path)
        allowed = [
            backend for backend in present if _may_serve(backend, written, resolver, snapshot)
        ]
        # No other path could get the requests of the root, so it needs no backend to be closed.
        backends += allowed or ([closed_path] if closed_path.path else [])
    if routing.has_unreadable_path or len(readable) < len(claims):
        backends += list_unwritten_backends(live, routing)
    return tuple(live if set(backends) == set(live) else sorted(backends, key=rank_backend))


def list_unwritten_backends(live: Iterable[Backend], routing: Routes) -> list[Backend]:
    """Return the live backends whose path is none of those that pic could read."""
    closed = paths.with_servable_paths([written.closed for written in routing.written])
    written_keys = set(map(paths.make_path_key, closed))
    return [backend for backend in live if paths.make_path_key(backend) not in written_keys]


def has_live_path(live: Sequence[Backend], written_paths: Iterable[WrittenPath]) -> bool:
    """Say whether a live host serves any of some paths. A closed path is not live."""
    closed = paths.with_servable_paths([written.closed for written in written_paths])
    return any(paths.select_serving_backends(live, closed_path) for closed_path in closed)


def _build_routes(backends: Sequence[Backend], snapshot: Snapshot) -> list[reach.PathRoute]:
    return reached.build_path_routes(backends, snapshot, cluster_sites=[0], by_scheme=True)


def _list_plain_paths(claim: Claim) -> Iterator[IngressPath]:
    """Yield the paths of a claim, except those that match only some requests, as by a header."""
    route = claim.ingress.route
    unsupported = {field for rule in (route.rules if route else ()) for field in rule.unsupported}
    for path in claim.paths:
        if unsupported.isdisjoint(f"{path.where}.{condition}" for condition in _CONDITIONS):
            yield path


def _has_known_paths(claim: Claim) -> bool:
    """Say whether a claim has all paths that its source asks Pangolin to serve at the host."""
    source = claim.ingress
    # A proxy gets the whole host, and applies the paths itself.
    if source.gateway or source.controller or not claim.has_all_paths:
        return False
    return parse_switch(source.annotations, f"{PREFIX}path-regex") is not Switch.UNREADABLE


def _may_serve(
    backend: Backend, written: WrittenPath, resolver: Resolver, snapshot: Snapshot
) -> bool:
    """Say whether a path may go on leading to a backend that gets its requests now."""
    source = written.claim.ingress
    named = written.path.backend
    if not isinstance(named, ServiceBackend):
        # A backend that pic cannot parse may be a slip, unlike a route's rule without any.
        return named is None and source.route is None
    if source.route is None:
        return True
    if service := parse_service_address(backend.ip):
        named = replace(named, namespace=service[0], service=service[1])
    listed = resolver.settings.namespaces
    may_miss_grant = (
        any(unreadable.kind == GRANT for unreadable in snapshot.all_unreadable)
        or (listed and named.namespace not in listed)
        or (snapshot.files and snapshot.files.partial)
    )
    return bool(may_miss_grant) or is_granted(named, source.namespace, snapshot.grants)
