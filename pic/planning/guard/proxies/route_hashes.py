"""Recognises the routes that a filter stood in front of, even if they have changed since.

A route has three kinds of hashes: `WHOLE_HOST` for its host, and short hashes of its object and of
each path. With each filter, the register keeps the hashes of the paths behind the filter, and of
each object and host whose routes all have the filter. The filter has left once such a hash belongs
only to routes without the filter.

Say that `/admin` of wiki.example.com has a login. If `/admin` later has none, pic notices that,
even if its Ingress was renamed or created again. The owner can still add an open `/health` beside
the protected `/admin`.
"""

from collections.abc import Collection, Iterable

from pic.model.formats import WHOLE_HOST
from pic.model.notices import make_digest
from pic.model.register import hash_source
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.virtual_hosts import RouteFilter, VirtualHost


class RouteHashes:
    """The routes that a proxy serves at one host, with their hashes and their filters.

    Several methods take `covered`: the routes that have the filter in question.

    Attributes:
        filters: The filters in front of each route. A route without a backend is left out, because
            it only redirects, or only opts in.
    """

    def __init__(self, virtual_host: VirtualHost, owners: Collection[str]) -> None:
        routes = [
            route
            for served in virtual_host.served
            for route in served.routes
            if route.rule.backends
        ]
        self.filters: dict[ProxyRoute, list[RouteFilter]] = {route: [] for route in routes}
        for found in virtual_host.filters:
            if found.route in self.filters:
                self.filters[found.route].append(found)
        self._hashes = {route: _make_route_hashes(route, virtual_host.host) for route in routes}
        self._owners = owners

    def collect_hashes(self, routes: Iterable[ProxyRoute]) -> set[str]:
        """Return all hashes of some routes."""
        return {short_hash for route in routes for short_hash in self._hashes[route]}

    def collect_uncovered_hashes(self, covered: Collection[ProxyRoute]) -> set[str]:
        """Return the hashes of the routes that lack a filter."""
        return self.collect_hashes(route for route in self._hashes if route not in covered)

    def find_vacated_routes(
        self, before: Iterable[str], covered: Collection[ProxyRoute]
    ) -> list[ProxyRoute]:
        """Return the routes that a filter has left, given the hashes that it had `before`.

        Each of them has one of those hashes, which no route with the filter has any more.
        """
        vacated = set(before) - self.collect_hashes(covered)
        return [route for route, hashes in self._hashes.items() if not vacated.isdisjoint(hashes)]

    def select_hashes_to_remember(self, covered: Collection[ProxyRoute]) -> list[str]:
        """Return the hashes that the register keeps for a filter.

        Those are the hashes that only routes with the filter have, and the hashes of the owners'
        paths behind the filter. The latter come last, so a caller that lacks room drops them first.
        """
        exclusive = self.collect_hashes(covered) - self.collect_uncovered_hashes(covered)
        # Only an owner's filter counts beside an open route, or a guest could get the host blocked.
        of_owners = (route for route in covered if route.about.namespace in self._owners)
        paths = {short_hash for route in of_owners for short_hash in _make_path_hashes(route)}
        return [*sorted(exclusive - paths), *sorted(paths)]


def _make_route_hashes(route: ProxyRoute, host: str) -> set[str]:
    """Return the hashes of a route. A wildcard route or a default backend has none for the host."""
    hashes = {hash_source(route.about), *_make_path_hashes(route)}
    if route.host == host:
        hashes.add(WHOLE_HOST)
    return hashes


def _make_path_hashes(route: ProxyRoute) -> set[str]:
    """Return a short hash of each path of a route."""
    return {make_digest(path)[:8] for path in route.shown_paths}
