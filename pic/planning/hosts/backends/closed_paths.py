"""Decides which backends a path of a live host has while it waits. No I/O.

A path waits for its own mistake. All paths wait while their host is kept or held.

- A live path keeps its backend while a source writes that path with any Service, unless the
  ReferenceGrant for the live backend is gone. A mistyped Service thus causes no outage.
- The requests that a waiting path and the live host send to the same Service still get there.
- Any other waiting path is closed.
- A path that no source writes is dropped, if pic can read all paths of the host.

A waiting path never leads to a backend that the live host lacks. If a host has only closed paths,
the guard blocks it instead.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace

from pic.model import reach
from pic.model.backends import Backend
from pic.model.gateways import is_granted
from pic.model.ingress import ServiceBackend
from pic.model.notices import Reason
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


@dataclass(frozen=True, slots=True)
class WaitingPaths:
    """Compares the written paths of a host with its `live` backends."""

    live: Sequence[Backend]
    routing: Routes
    snapshot: Snapshot

    def choose_backends(self, waiting: Collection[WrittenPath]) -> list[Backend]:
        """Return the backends of the `waiting` ones among the written paths."""
        written = self.routing.written
        closed = paths.with_servable_paths([path.closed for path in written])
        live_by_key = paths.index_serving_backends(self.live)
        waiting_ids = set(map(id, waiting))
        backends: list[Backend] = []
        new_paths = []
        for path, closed_path in zip(written, closed, strict=True):
            if id(path) not in waiting_ids:
                continue
            if present := live_by_key.get(paths.make_path_key(closed_path)):
                allowed = [backend for backend in present if self._may_serve(backend, path)]
                backends += allowed or _close(closed_path)
            else:
                new_paths.append((path, closed_path))
        unwritten = list_unwritten_backends(self.live, self.routing)
        reached_already = self._select_reached_backends([path for path, _ in new_paths], unwritten)
        for _, closed_path in new_paths:
            backends += reached_already.get(paths.make_path_key(closed_path)) or _close(closed_path)
        return backends + self._select_covered_backends(unwritten, waiting, backends)

    def list_lost_paths(self) -> list[WrittenPath]:
        """Return the live paths that are closed for a rule which Pangolin cannot express."""
        return [
            written
            for written, _ in self.routing.closed
            if written.path.obstacle
            and written.path.obstacle.reason is Reason.ROUTE_UNSUPPORTED
            and (written.path.is_conditional or written.path.backend is None)
            and has_live_path(self.live, [written])
        ]

    def _select_reached_backends(
        self, new_paths: Iterable[WrittenPath], unwritten: Iterable[Backend]
    ) -> dict[str, list[Backend]]:
        """Return the backends of new paths whose requests reach them already, by their path."""
        schemes = {(backend.ip, backend.port): backend.method for backend in self.live}
        named = [
            replace(backend, method=schemes[backend.ip, backend.port], health=None)
            for path in new_paths
            for backend in self._list_allowed_backends(path)
            if (backend.ip, backend.port) in schemes
        ]
        if not named:
            return {}
        # The requests for a deleted path fall to a shorter one, whether or not that is new.
        others = [*(path.closed for path in self.routing.written), *unwritten]
        servable = paths.with_servable_paths([*named, *others])
        named = servable[: len(named)]
        gained = reach.find_gained_routes(
            self._build_routes(self.live), self._build_routes(servable)
        )
        return paths.index_serving_backends(
            backend for backend in named if self._build_routes([backend])[0] not in gained
        )

    def _select_covered_backends(
        self, unwritten: Sequence[Backend], waiting: Iterable[WrittenPath], chosen: list[Backend]
    ) -> list[Backend]:
        """Return the backends of deleted paths whose requests a waiting path sends there too.

        That is the backend of `/app`, once the source has `/` with the same Service.
        """
        named = [backend for path in waiting for backend in self._list_allowed_backends(path)]
        addresses = {(backend.ip, backend.port) for backend in named}
        candidates = [backend for backend in unwritten if (backend.ip, backend.port) in addresses]
        if not candidates:
            return []
        closed = [path.closed for path in self.routing.written]
        asked = self._build_plain_routes([*named, *closed])
        covered: list[Backend] = []
        # A shorter path may make a longer one needless.
        for backend in sorted(candidates, key=lambda backend: backend.priority or 0):
            route = self._build_plain_routes([backend])
            served = self._build_plain_routes([*chosen, *covered])
            is_named = not reach.find_gained_routes(asked, [*asked, *route])
            if is_named and reach.find_gained_routes(served, [*served, *route]):
                covered.append(backend)
        return covered

    def _list_allowed_backends(self, written: WrittenPath) -> list[Backend]:
        """Return the backends that a waiting path names, and to which its requests may go on."""
        # A new path behind another controller's protection would count as live in the next run.
        if written.path.may_be_guarded:
            return []
        return [backend for backend in written.named if self._may_serve(backend, written)]

    def _build_routes(self, backends: Iterable[Backend]) -> list[reach.PathRoute]:
        return reached.build_path_routes(backends, self.snapshot, cluster_sites=[0])

    def _build_plain_routes(self, backends: Iterable[Backend]) -> list[reach.PathRoute]:
        """Return routes that tell only the Services apart, and not what they rewrite."""
        return self._build_routes(
            replace(backend, rewrite=None, rewrite_type=None) for backend in backends
        )

    def _may_serve(self, backend: Backend, written: WrittenPath) -> bool:
        """Say whether a path may go on leading to a backend that gets its requests now."""
        source = written.claim.ingress
        named = written.path.backend
        if not isinstance(named, ServiceBackend):
            # A backend that pic cannot parse may be a slip, unlike a route's rule without any.
            return named is None and source.route is None
        if source.route is None:
            return True
        if written.path.is_conditional:
            return False
        if service := parse_service_address(backend.ip):
            named = replace(named, namespace=service[0], service=service[1])
        snapshot = self.snapshot
        listed = self.routing.resolver.settings.namespaces
        may_miss_grant = (
            any(unreadable.kind == GRANT for unreadable in snapshot.all_unreadable)
            or (listed and named.namespace not in listed)
            or (snapshot.files and snapshot.files.partial)
        )
        return bool(may_miss_grant) or is_granted(named, source.namespace, snapshot.grants)


def narrow_backends(
    live: Sequence[Backend], claims: Sequence[Claim], resolver: Resolver, snapshot: Snapshot
) -> tuple[tuple[Backend, ...], list[WrittenPath]]:
    """Return the backends of a host whose paths all wait, and the result of `list_lost_paths`."""
    readable = list(filter(_has_known_paths, claims))
    routing = Routes("", resolver, NoticeLog(), live=live)
    routing.add_claims(readable)
    waiting = WaitingPaths(live, routing, snapshot)
    backends = routing.with_meant_closings(waiting.choose_backends(routing.written))
    if routing.has_unreadable_path or len(readable) < len(claims):
        backends += list_unwritten_backends(live, routing)
    unique = dict.fromkeys(backends)
    narrowed = live if unique.keys() == set(live) else sorted(unique, key=rank_backend)
    return tuple(narrowed), waiting.list_lost_paths()


def list_unwritten_backends(live: Iterable[Backend], routing: Routes) -> list[Backend]:
    """Return the live backends whose path is none of those that pic could read."""
    closed = paths.with_servable_paths([written.closed for written in routing.written])
    written_keys = set(map(paths.make_path_key, closed))
    return [backend for backend in live if paths.make_path_key(backend) not in written_keys]


def has_live_path(live: Sequence[Backend], written_paths: Iterable[WrittenPath]) -> bool:
    """Say whether a live host serves any of some paths. A closed path is not live."""
    closed = paths.with_servable_paths([written.closed for written in written_paths])
    return (
        not paths.index_serving_backends(live).keys().isdisjoint(map(paths.make_path_key, closed))
    )


def _close(closed_path: Backend) -> list[Backend]:
    # No other path could get the requests of the root, so it needs no backend to be closed.
    return [closed_path] if closed_path.path else []


def _has_known_paths(claim: Claim) -> bool:
    """Say whether a claim has all paths that its source asks Pangolin to serve at the host."""
    source = claim.ingress
    # A proxy gets the whole host, and applies the paths itself.
    if source.gateway or source.controller or not claim.has_all_paths:
        return False
    is_unreadable = parse_switch(source.annotations, f"{PREFIX}path-regex") is Switch.UNREADABLE
    return not (is_unreadable and paths.may_have_expression(claim.paths))
