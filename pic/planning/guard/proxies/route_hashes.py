"""Recognises the routes that a filter stood in front of, even if they have changed since.

A filter is something that an ingress controller or a Gateway (the proxy) puts in front of a route,
such as a login. Say that `/admin` of wiki.example.com has a login. If `/admin` later has none, pic
must notice that, even if its Ingress was renamed or created again. But the owner must still be able
to add an open `/health` beside the protected `/admin`.

So a route is identified in three ways, all of which are called its hashes: by a short hash of each
of its paths, by a short hash of its object, and by the constant `WHOLE_HOST` for its host. The
register, where pic keeps its notes between runs, stores some of these with each filter: the hashes
of the paths behind the filter, and that of each object or host whose routes all have the filter.
The filter counts as removed once such a hash belongs only to routes without the filter.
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
            it serves nothing: it only redirects, or only names the host so that pic exposes it.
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
        """Return the routes that have lost a filter, given the hashes stored for it (`before`).

        Each such route has a stored hash that no route with the filter has any more.
        """
        vacated = set(before) - self.collect_hashes(covered)
        return [route for route, hashes in self._hashes.items() if not vacated.isdisjoint(hashes)]

    def select_hashes_to_remember(self, covered: Collection[ProxyRoute]) -> list[str]:
        """Return the hashes that the register keeps for a filter.

        Those are the hashes that only routes with the filter have, and the hashes of the paths
        behind the filter in the namespaces that own the host. The owners' paths come last, so a
        caller that lacks room drops them first.
        """
        exclusive = self.collect_hashes(covered) - self.collect_uncovered_hashes(covered)
        # If a route without the filter has the same path, the path is remembered only for a route
        # of the host's owner. Otherwise another namespace could add a route with a login at the
        # owner's open path, delete it again, and so get the host blocked for a lost login.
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
