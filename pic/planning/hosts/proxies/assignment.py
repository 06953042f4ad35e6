"""Decides whether a proxy serves a route. pic assumes so, unless it knows of another proxy."""

from collections import defaultdict
from collections.abc import Set as AbstractSet
from enum import Enum, auto
from functools import cache

from pic.model import names
from pic.model.snapshot import Snapshot
from pic.planning.hosts.proxies.index import Proxy, ProxyIndex
from pic.planning.hosts.proxies.routes import ProxyRoute, parse_traefik_annotation
from pic.planning.hosts.proxies.software import (
    CILIUM,
    ENVOY,
    INGRESS_ROUTE,
    NGINX,
    TRAEFIK,
    Classes,
)
from pic.planning.sources import selection
from pic.settings.parse import Settings

_CILIUM_MODE_ANNOTATION = "ingress.cilium.io/loadbalancer-mode"
# The names of the entry points in Traefik's chart.
_ENTRY_POINT_SCHEMES = {"web": "http", "websecure": "https"}


class ServedBy(Enum):
    """Which proxy serves a route, as seen from the proxy behind a host.

    Attributes:
        LIKELY_ANOTHER_PROXY: Only a status or the name of a port says so, and those can mislead.
    """

    THIS_PROXY = auto()
    LIKELY_ANOTHER_PROXY = auto()
    ANOTHER_PROXY = auto()


class RouteAssignment:
    """Assigns the routes of a snapshot to proxies, by class, controller and address."""

    def __init__(self, snapshot: Snapshot, settings: Settings, proxies: ProxyIndex) -> None:
        self._settings = settings
        self._proxies = proxies
        self._classes = Classes(snapshot)
        self._gateway_addresses = {
            gateway.source.about: gateway.addresses for gateway in snapshot.gateways
        }
        self._class_addresses: dict[str, set[str]] = defaultdict(set)
        # Collect the load balancer addresses of each ingress class from the status of its
        # Ingresses. An address that pic itself has written (`has_own_address`) says nothing.
        for source in (*snapshot.ingresses, *snapshot.unchosen):
            name = selection.get_class_name(source)
            if source.kind == names.INGRESS and name and not source.has_own_address:
                self._class_addresses[name].update(source.addresses)
        self._proxy_addresses = cache(self._find_proxy_addresses)

    def assign_route(self, route: ProxyRoute, proxy: Proxy) -> ServedBy:
        """Return whether this proxy serves a route on the tunnel's port, or another one does.

        A route of this proxy that seems confined to another port counts as likely served by another
        proxy, because a port's name can mislead.
        """
        served_by = self._assign_by_class(route, proxy)
        if served_by is ServedBy.THIS_PROXY and _is_at_another_port(route, proxy):
            return ServedBy.LIKELY_ANOTHER_PROXY
        return served_by

    def _assign_by_class(self, route: ProxyRoute, proxy: Proxy) -> ServedBy:
        """Return who serves a route, by its class or Gateway and the addresses in their status.

        This proxy serves the route, unless something shows otherwise. If the load balancer
        addresses of the route and the proxy differ, the result is `ANOTHER_PROXY`. It is only
        `LIKELY_ANOTHER_PROXY` if both have the same controller.
        """
        if is_own_route(route, proxy):
            return ServedBy.THIS_PROXY
        if self._has_another_proxy(route, proxy):
            return ServedBy.ANOTHER_PROXY
        route_addresses = self._find_route_addresses(route)
        proxy_addresses = self._proxy_addresses(proxy)
        if (
            not route_addresses
            or not proxy_addresses
            or not route_addresses.isdisjoint(proxy_addresses)
        ):
            return ServedBy.THIS_PROXY
        if any(route.software.is_same(program) for program in proxy.software):
            return ServedBy.LIKELY_ANOTHER_PROXY
        return ServedBy.ANOTHER_PROXY

    def _has_another_proxy(self, route: ProxyRoute, proxy: Proxy) -> bool:
        """Say whether the class or Gateway of a route surely belongs to a different proxy.

        `software` is the program, such as nginx, that serves a class. Only an HTTPRoute has a
        `listener`.
        """
        software = route.software
        if route.listener and software.name != TRAEFIK:
            # Traefik serves all its Gateways together. Other programs run a proxy for each Gateway,
            # so a Gateway with a Service of its own is another proxy.
            has_service = self._proxies.services.get(route.listener.gateway.source.about)
            if has_service and proxy.gateways:
                return True
        if route.about.kind == names.INGRESS:
            # The Ingress has one of pic's own classes, and no known controller serves that class.
            if not software.controller and selection.is_ours(route.class_name, self._settings):
                return True
            # Envoy Gateway serves no Ingresses.
            if not proxy.classes and all(program.name == ENVOY for program in proxy.software):
                return True
        # Traefik can also serve the Ingresses of nginx.
        is_for_traefik = software.name == TRAEFIK or (software.name == NGINX and not route.listener)
        if is_for_traefik and self.may_be_traefik(proxy):
            return False
        return all(software.is_other(program) for program in proxy.software)

    def may_be_traefik(self, proxy: Proxy) -> bool:
        """Say whether a proxy may be Traefik, which can also serve the class of nginx.

        That is so if its program is Traefik or unknown. A proxy for the class of nginx may be
        Traefik too. That is ruled out only if its address contains `nginx` and not `traefik`, and
        it shares no load balancer address with a class of Traefik.
        """
        if any(
            program.name == TRAEFIK or not (program.name or program.controller)
            for program in proxy.software
        ):
            return True
        if all(program.name != NGINX for program in proxy.software):
            return False
        if TRAEFIK in proxy.address or NGINX not in proxy.address:
            return True
        return any(
            self._classes.find_ingress_software(name).name == TRAEFIK
            and addresses & self._proxy_addresses(proxy)
            for name, addresses in self._class_addresses.items()
        )

    def _find_route_addresses(self, route: ProxyRoute) -> AbstractSet[str]:
        """Return the load balancer addresses at which a route is served; empty if unknown."""
        if route.listener:
            return set(route.listener.gateway.addresses)
        # An address that pic itself has written (`has_own_address`) says nothing of the proxy.
        if route.source and route.source.addresses and not route.source.has_own_address:
            return set(route.source.addresses)
        if route.about.kind == INGRESS_ROUTE and route.class_name == TRAEFIK:
            return set()  # every Traefik takes this class, unless it is told otherwise
        # Go by the class if the route has no status: an IngressRoute, or an Ingress that is new or
        # comes from a file.
        return self._class_addresses.get(route.class_name, set())

    def _find_proxy_addresses(self, proxy: Proxy) -> set[str]:
        """Return the load balancer addresses of a proxy's ingress classes and Gateways."""
        addresses = {
            address for name in proxy.classes for address in self._class_addresses.get(name, ())
        }
        return addresses | {
            address for name in proxy.gateways for address in self._gateway_addresses.get(name, ())
        }


def is_own_route(route: ProxyRoute, proxy: Proxy) -> bool:
    """Say whether a route names one of the ingress classes or Gateways of a proxy."""
    if route.listener:
        return route.listener.gateway.source.about in proxy.gateways
    return route.about.kind == names.INGRESS and route.class_name in proxy.classes


def _is_at_another_port(route: ProxyRoute, proxy: Proxy) -> bool:
    """Say whether a route's listener or entry points are on another port than the tunnel's.

    For an HTTPRoute, that is so if the Gateway has a listener for the tunnel's scheme, but the
    route's listener has another protocol. For any other route of Traefik, it is so if all its entry
    points name other ports of the Service.
    """
    if route.listener:
        protocols = {listener.protocol.lower() for listener in route.listener.gateway.listeners}
        return proxy.scheme in protocols and route.listener.spec.protocol.lower() != proxy.scheme
    if route.software.name != TRAEFIK or not route.entry_points:
        return False
    return route.entry_points <= proxy.other_port_names


def describe_port_mismatch(route: ProxyRoute, proxy: Proxy) -> str:
    """Return why a proxy does not seem to serve a route on the tunnel's port; else empty."""
    # The name of the program is empty if pic does not know it, and then it may be any.
    program = route.software.name
    is_https = proxy.scheme == "https"
    if program in ("", TRAEFIK):
        if _lacks_entry_point(route.entry_points, proxy):
            return f"router.entrypoints names only {', '.join(sorted(route.entry_points))}"
        if not is_https and _needs_tls(route):
            return "router.tls confines it to HTTPS"
    if program in ("", CILIUM) and route.annotations.get(_CILIUM_MODE_ANNOTATION) == "dedicated":
        return f"{_CILIUM_MODE_ANNOTATION} gives it a Service of its own"
    # Without a parsed source there is no `spec.tls` to check.
    has_tls = route.source is None or route.source.has_tls
    if program in ("f5-nginx", "contour", CILIUM) and is_https and not has_tls:
        return "the controller serves HTTPS only with spec.tls"
    return ""


def _lacks_entry_point(entry_points: frozenset[str], proxy: Proxy) -> bool:
    """Say whether the Traefik entry points that a route names seem to omit the tunnel's port.

    A route that names none is served at all ports. If the names of the Service's ports do not
    settle the question, `web` is taken for HTTP and `websecure` for HTTPS, as in Traefik's chart.
    """
    if not entry_points or entry_points & proxy.port_names:
        return False
    # Either the route names only other ports, or the tunnel's port is called `web` or `websecure`
    # and the route omits that name.
    if entry_points <= proxy.other_port_names or proxy.port_names & _ENTRY_POINT_SCHEMES.keys():
        return True
    return all(
        _ENTRY_POINT_SCHEMES.get(entry_point, proxy.scheme) != proxy.scheme
        for entry_point in entry_points
    )


def _needs_tls(route: ProxyRoute) -> bool:
    """Say whether Traefik's `router.tls` annotations confine a route to HTTPS."""
    if any("/router.tls." in key.lower() for key in route.annotations):
        return True
    return [
        value.lower() for value in parse_traefik_annotation(route.annotations, "router.tls")
    ] == ["true"]
