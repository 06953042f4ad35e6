"""Finds the backends that a deleted route with a login has left to a route without one.

Say that `/admin` has a login at the proxy, and `/` leads to the same Service without one. Once the
route for `/admin` is deleted, `/` answers its requests. No present route has lost anything, so the
register keeps each path that has a login, together with a hash of its backend.
"""

from collections.abc import Collection, Iterator

from pic.model import reach
from pic.model.access_control.policy import AccessPolicy
from pic.model.notices import make_digest
from pic.model.proxies import MatchKind, PathMatch
from pic.model.reach import PathRoute
from pic.model.register import ProxyEntry
from pic.planning.guard.proxies.route_hashes import RouteHashes
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.virtual_hosts import VirtualHost

# The register has little room.
_MOST_PATHS = 20
_LONGEST_PATH = 100
_BEHIND_LOGIN = "login"


class LoginPaths:
    """The paths with a login at a proxy, compared with those in the register's entry `before`."""

    def __init__(
        self, virtual_host: VirtualHost, before: ProxyEntry | None, owners: Collection[str]
    ) -> None:
        if before is None or before.address != virtual_host.proxy.address:
            before = ProxyEntry(address="")
        self._stored = before.login_paths
        self._present: list[PathRoute] = []
        self._with_login: set[PathRoute] = set()
        for route, filters in RouteHashes(virtual_host, owners).filters.items():
            has_login = any(it.is_check or it.filter.name in before.logins for it in filters)
            for backend in route.rule.backends:
                backend_hash = make_digest(backend.namespace, backend.name)[:8]
                for match in route.rule.paths:
                    self._present.append(
                        PathRoute(match, _BEHIND_LOGIN if has_login else backend_hash)
                    )
                    if has_login and route.about.namespace in owners:
                        self._with_login.add(PathRoute(match, backend_hash))

    def list_uncovered(self, policy: AccessPolicy) -> Iterator[PathRoute]:
        """Yield each deleted path at which strangers get the backend that was behind its login."""
        # A path that is still there without its login is a matter for `lost_logins`.
        written = {route.match.path.rstrip("/") for route in self._present}
        for gone in map(_parse_route, self._stored):
            if gone.match.path.rstrip("/") in written or not strangers.can_reach(
                [gone.match], policy
            ):
                continue
            earlier = [*self._present, PathRoute(gone.match, _BEHIND_LOGIN)]
            gained = reach.find_gained_routes(earlier, self._present)
            if any(route.backend == gone.backend for route in gained):
                yield gone

    def format_for_register(self, policy: AccessPolicy) -> tuple[str, ...]:
        """Return the paths that have a login, and before them those that are uncovered."""
        uncovered = sorted(map(_format_route, self.list_uncovered(policy)))
        present = (
            _format_route(route)
            for route in self._with_login
            if route.match.kind is not MatchKind.EXPRESSION
            and 1 < len(route.match.path) <= _LONGEST_PATH
        )
        return tuple(dict.fromkeys((*uncovered, *sorted(present))))[:_MOST_PATHS]


def _format_route(route: PathRoute) -> str:
    return f"{route.backend}{'=' * (route.match.kind is MatchKind.EXACT)}{route.match.path}"


def _parse_route(stored: str) -> PathRoute:
    head, slash, rest = stored.partition("/")
    kind = MatchKind.EXACT if head.endswith("=") else MatchKind.ELEMENTS
    return PathRoute(PathMatch(kind, slash + rest), head.removesuffix("="))
