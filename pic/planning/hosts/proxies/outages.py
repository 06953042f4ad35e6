"""Finds why a proxy may not pass the tunnel's requests on to the backend of a route."""

from pic.model import names
from pic.model.notices import Ref
from pic.model.snapshot import Snapshot
from pic.planning.hosts.proxies import assignment
from pic.planning.hosts.proxies.filters import Filters
from pic.planning.hosts.proxies.index import Proxy
from pic.planning.hosts.proxies.middlewares import CRD_SUFFIX, normalise_middleware_name
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.software import TRAEFIK
from pic.settings.kinds import MIDDLEWARE
from pic.settings.parse import Settings


class Outages:
    """Finds the routes that a proxy drops or cannot serve to the tunnel.

    An object that pic has not read does not count as missing.
    """

    def __init__(self, snapshot: Snapshot, settings: Settings, filters: Filters) -> None:
        self._filters = filters
        self._middlewares = filters.middlewares
        self._services = snapshot.index_services()
        # Manifest files may have only some of the cluster's objects.
        is_partial = bool(snapshot.files and snapshot.files.partial)
        self._has_all_services = snapshot.services is not None and not is_partial
        is_unread = any(
            unreadable.kind.startswith(MIDDLEWARE) for unreadable in snapshot.all_unreadable
        )
        # With `pic:namespaces`, pic reads only some namespaces.
        self._has_all_middlewares = not (is_partial or is_unread or settings.namespaces)
        # In a comparison of two commits, these objects exist only in the other commit.
        self._absent = snapshot.absent
        self._absent_middlewares = {
            normalise_middleware_name(f"{ref.namespace}-{ref.name}{CRD_SUFFIX}")
            for ref in snapshot.absent
            if ref.kind == MIDDLEWARE
        }

    def describe_outage(self, route: ProxyRoute, proxy: Proxy) -> str:
        """Return why a proxy may fail to serve a route; empty if pic sees no reason.

        The text continues a sentence about the proxy, as in "may answer 404 for this Ingress,
        because …".
        """
        kind = route.about.kind
        why = self._describe_unresolved_middleware(route)
        # Skip the check of the port for an HTTPRoute, which is the only route with a listener.
        if not why and not route.listener:
            why = assignment.describe_port_mismatch(route, proxy)
        if why:
            return f"may answer 404 for this {kind}, because {why}"
        if proxy.scheme == "http" and (cause := self._find_https_redirect(route)):
            return f"speaks plain HTTP, so {cause} of this {kind} may redirect visitors for ever"
        return ""

    def lacks_backend(self, route: ProxyRoute) -> bool:
        """Say whether a Service of a route, or its port, is missing. Traefik drops such a route.

        A Service counts as missing only if pic knows that it is absent, or has read all Services
        and did not find it.
        """
        for backend in route.rule.backends:
            if backend.kind != names.SERVICE:
                continue
            if Ref(names.SERVICE, backend.namespace, backend.name) in self._absent:
                return True
            service = self._services.get((backend.namespace, backend.name))
            if service is None and self._has_all_services:
                return True
            ports = service.ports if service else ()
            if (
                ports
                and route.port
                and all(route.port not in (port.name, port.port) for port in ports)
            ):
                return True
        return False

    def _describe_unresolved_middleware(self, route: ProxyRoute) -> str:
        """Return why Traefik cannot resolve a Middleware of a route; empty if it can."""
        if route.software.name != TRAEFIK:
            return ""
        for extension in route.rule.extensions:
            if (
                route.listener
                and extension.kind == MIDDLEWARE
                and ("." in extension.name or "@" in extension.name)
            ):
                return f"Traefik finds no ExtensionRef with a dot or an @, such as {extension.name}"
        name = self.find_missing_middleware(route)
        return f"pic found no Middleware {name}" if name else ""

    def find_missing_middleware(self, route: ProxyRoute) -> str:
        """Return the name of a Middleware that a route uses and the cluster lacks; else empty.

        Only Traefik has Middlewares. A name that pic did not find (`is_unread`) counts as missing
        if pic has read all Middlewares, or knows that this one is absent. Only names with
        `@kubernetescrd` count, since pic cannot see the Middlewares in Traefik's files.
        """
        if route.software.name != TRAEFIK:
            return ""
        for found in self._middlewares.list_filters(self._filters.list_middleware_names(route)):
            is_certain = self._has_all_middlewares or found.name in self._absent_middlewares
            if is_certain and found.is_unread and CRD_SUFFIX in found.name:
                return found.name
        return ""

    def _find_https_redirect(self, route: ProxyRoute) -> str:
        """Return the cause of a route's redirect to HTTPS; empty if it does not redirect."""
        if route.rule.redirects:
            return "a filter"
        if route.software.name != TRAEFIK:
            return ""
        return ", ".join(
            self._middlewares.find_redirects(self._filters.list_middleware_names(route))
        )
