"""Combines the sound paths of a host with those that wait for a mistake. No I/O.

The sound paths follow their edits, and `closed_paths` decides about the others. A new host is
planned in the same way, and has no live backend to keep. `must_wait` has the few cases in which one
path stops its whole host.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from pic.model import serialise
from pic.model.backends import Backend
from pic.model.notices import Reason
from pic.model.register import HostEntry
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.planning.hosts.backends import routes
from pic.planning.hosts.backends.routes import Routes, WrittenPath
from pic.planning.hosts.claims import ClaimedHost
from pic.planning.sources import paths
lazy from pic.planning.hosts.backends import closed_paths
lazy from pic.planning.hosts.backends.live_addresses import LiveAddresses

# A host that loses its last path for one of these is deleted, unless its live addresses are still
# allowed. For any other reason it is kept.
REASONS_TO_DELETE = frozenset({Reason.EXTERNAL_NAME_REFUSED})

# A path with such a backend keeps a live host that cannot close it. Of several problems of a host's
# paths, pic names one of these first.
REASONS_TO_HOLD = frozenset(
    {Reason.BACKEND_NOT_FOUND, Reason.BACKEND_INVALID, Reason.UNSUPPORTED_PROTOCOL}
)


@dataclass(frozen=True, slots=True)
class PathMistakes:
    """The paths of one host. `entry` is its entry in the register, if its namespace has one."""

    claimed: ClaimedHost
    routing: Routes
    entry: HostEntry | None
    snapshot: Snapshot

    @property
    def awaits_address(self) -> bool:
        """Whether a live path stays until the settings allow the address of its ExternalName."""
        live = self.claimed.live
        if live is None or live.offered or self.routing.flaws.isdisjoint(REASONS_TO_DELETE):
            return False
        addresses = LiveAddresses(self.claimed, live, self.routing.resolver)
        return addresses.can_await_setting(self.routing)

    def must_wait(self) -> bool:
        """Say whether the whole host waits, since pic cannot confine a mistake to its path."""
        routing, live = self.routing, self.claimed.live
        if routing.lacks_rule or live is None or live.is_bare:
            return routing.lacks_rule or not routing.closes_all_it_should
        if not (routing.broken or self._keeps_health_check):
            return False
        waiting = self._list_waiting_paths()
        if live.offered or not routing.can_close:
            return self.awaits_address or any(map(_has_sure_mistake, routing.closed))
        if not live.routing.is_read:
            # pic reads the paths of a kept host, and plans again.
            return bool(waiting) or routing.has_unreadable_path or self._keeps_health_check
        if self.entry and self.entry.proxy:
            # The proxy has served all paths, so a waiting one has no backend of its own to keep.
            is_stopped = any(written.obstacle for written in waiting)
            if is_stopped or closed_paths.has_live_path(live.spec.targets, waiting):
                return True
        # A live path that seems to be gone may be the one that pic cannot read.
        return routing.has_unreadable_path and bool(
            closed_paths.list_unwritten_backends(live.spec.targets, routing)
        )

    def build_backends(self) -> tuple[Backend, ...]:
        """Return the sorted backends of a host that does not have to wait as a whole."""
        routing, live = self.routing, self._get_serving_host()
        if live is None or not (routing.can_close and (routing.broken or self._keeps_health_check)):
            return routes.build_backends(routing, by_path=routing.can_close)
        addresses = LiveAddresses(self.claimed, live, routing.resolver)
        old = [
            # pic leaves a check from the dashboard alone, and must not take it for its own.
            backend if self._has_health_checks else replace(backend, health=None)
            for backend in live.kept_spec.targets
            if backend.is_closed or addresses.may_stay(backend)
        ]
        waiting = closed_paths.WaitingPaths(old, routing, self.snapshot)
        staying = waiting.choose_backends(self._list_waiting_paths())
        with_old_checks = [
            route._replace(backend=_with_old_health_check(route.backend, old))
            if route.has_invalid_check
            else route
            for route in routing.routes
        ]
        return routes.build_backends(
            replace(routing, routes=with_old_checks),
            by_path=True,
            staying=[backend for backend in staying if not backend.is_closed],
        )

    def _get_serving_host(self) -> LiveResource | None:
        """Return the live host, if its backends may stay. Those of a closed one serve nobody."""
        live = self.claimed.live
        is_closed = self.entry is not None and bool(self.entry.closed)
        return live if live and not (live.offered or is_closed) and live.routing.is_read else None

    def _list_waiting_paths(self) -> list[WrittenPath]:
        """Return the closed paths that may keep a live backend, since they look like a slip."""
        excluded = {None} if self.awaits_address else {None, *REASONS_TO_DELETE}
        return [written for written, reason in self.routing.closed if reason not in excluded]

    @property
    def _has_health_checks(self) -> bool:
        return self.entry is not None and bool(self.entry.access.checked)

    @property
    def _keeps_health_check(self) -> bool:
        """Whether a backend has an invalid health check, and may have had a valid one."""
        return self._has_health_checks and any(
            route.has_invalid_check for route in self.routing.routes
        )

    def returns_with_less(self, spec_hash: str) -> bool:
        """Say whether a host that has lost its backends comes back without a waiting path's."""
        live, entry = self.claimed.live, self.entry
        if entry is None or not (live is None or live.is_bare) or not self._list_waiting_paths():
            return False
        deployed = serialise.parse_deployed_hash(entry.spec_hash)
        return bool(entry.spec_hash) and deployed != spec_hash


def _has_sure_mistake(closed: tuple[WrittenPath, Reason | None]) -> bool:
    written, reason = closed
    return written.obstacle is not None or reason in REASONS_TO_HOLD


def _with_old_health_check(backend: Backend, live: Sequence[Backend]) -> Backend:
    """Return a backend with the live check of its path, or else with that of its Service."""
    of_path = paths.index_serving_backends(live).get(paths.make_path_key(backend), [])
    of_service = [old for old in live if old.ip == backend.ip]
    for old in (*of_path, *of_service):
        # `pic:addressPolicy` has allowed the port of a check only at the old machine.
        if old.health and not (
            old.health.port and old.ip != backend.ip and ".svc" not in backend.ip
        ):
            return replace(backend, health=old.health if old.health.enabled else None)
    return backend
