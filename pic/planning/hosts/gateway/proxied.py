"""Makes the Service of a Gateway the backend of a route's hosts, for `target: gateway`.

The Gateway then applies the route's rules itself, so pic refuses none of them.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from pic.core import wording
from pic.model.gateways import Gateway, Listener
from pic.model.ingress import ServiceBackend, ServicePort
from pic.model.notices import Problem, Reason
from pic.model.snapshot import Snapshot
from pic.planning.hosts.gateway.attachment import AttachedListener
from pic.planning.hosts.gateway.services import GatewayServices
from pic.planning.hosts.proxies.proxy_service import HTTPS_PORTS, ProxyService, with_proxy_backend
from pic.planning.sources.selection import Selected
from pic.settings.proxy_entries import GatewayEntry

_HTTP_PORTS = frozenset({80, "http", "web"})


class _GatewayPort(NamedTuple):
    """A port of a Gateway's Service, to which Pangolin can send requests.

    Attributes:
        listener: The listener behind the port; None if pic cannot tell.
        misses_route: Whether the route seems not to be attached to that listener.
    """

    backend: ServiceBackend
    port: ServicePort
    listener: Listener | None
    misses_route: bool = False

    def __str__(self) -> str:
        return f"{self.backend.namespace}/{self.backend.service}:{self.backend.port}"


class GatewayBackends:
    """Chooses the Service, port and scheme by which Pangolin reaches a Gateway.

    Attributes:
        ports: The ports of each Service, by its namespace and name.
    """

    def __init__(self, snapshot: Snapshot) -> None:
        self._schema = snapshot.schema
        self._services = GatewayServices(snapshot)
        self.ports = {
            (service.namespace, service.name): service.ports for service in snapshot.services or ()
        }

    def find_services(
        self, gateway: Gateway, gateway_settings: GatewayEntry | None
    ) -> tuple[ServiceBackend, ...]:
        """Return the Service that the settings name for a Gateway, or else the Services found."""
        if gateway_settings and gateway_settings.service:
            return (parse_service_setting(gateway_settings, gateway.source.namespace),)
        found = self._services.find_services(gateway)
        return tuple(ServiceBackend(service.name, None, service.namespace) for service in found)

    def with_backend(
        self, selected: Selected, host: str, listeners: Sequence[AttachedListener]
    ) -> Selected:
        """Return a copy of an HTTPRoute with one rule, which sends a host to the Gateway's Service.

        The copy has an error for the host if pic cannot tell the Service or its scheme. It has a
        warning if the port or scheme in the settings does not fit the route's `listeners`.
        """
        listener = min(listeners, key=self._rank_listener)
        gateway = listener.gateway.source
        candidates = self._list_candidate_ports(listener, listeners)
        backend = None
        scheme = ""
        if len(candidates) == 1:
            backend = candidates[0].backend
            scheme = _choose_scheme(candidates[0], listener)
        proxy_service = ProxyService(
            gateway.about.title,
            "Gateway",
            backend,
            # A placeholder: without a scheme, the host gets an error below.
            scheme or "https",
            [declared.port for declared in listener.gateway.listeners],
            to_backends="use target: routes",
            to_http="attach the route to a listener for HTTP",
        )
        proxied = with_proxy_backend(selected, host, proxy_service, self._schema)
        proxied = replace(proxied, ingress=replace(proxied.ingress, gateway=gateway.owner))
        if backend is None:
            return replace(
                proxied, errors={host: _make_unknown_service_problem(listener, candidates)}
            )
        if not scheme:
            return replace(
                proxied, errors={host: _make_unknown_scheme_problem(listener, candidates[0])}
            )
        if why := _describe_settings_mismatch(listener, candidates[0], scheme):
            problems = (*proxied.options.problems, Problem(Reason.TARGET_CANNOT, why, host))
            return replace(proxied, options=replace(proxied.options, problems=problems))
        return proxied

    def _rank_listener(self, listener: AttachedListener) -> tuple[bool, bool, int]:
        """Return a sort key by which the best listener for Pangolin's requests comes first.

        The wanted protocol counts most, then that the listener works, and then the lowest port.
        HTTPS needs a TLS server name, which only Pangolin's API can set (`schema.access`).
        """
        # `listener.entry` has the Gateway's settings. Without a scheme there, prefer HTTPS where it
        # is possible, because a listener for HTTP often only redirects.
        wanted = listener.entry.scheme or ("https" if self._schema.access else "http")
        return (
            listener.spec.protocol.lower() != wanted,
            bool(listener.trouble),
            listener.spec.port or 0,
        )

    def _list_candidate_ports(
        self, listener: AttachedListener, listeners: Sequence[AttachedListener]
    ) -> list[_GatewayPort]:
        """Return the Service ports through which Pangolin could reach `listener`.

        If the Gateway's settings (`listener.entry`) name a `service`, that port is the only one.
        Otherwise each Service of the Gateway gives one port that forwards to `listener`.
        `listeners` has all listeners that admit the route for this host.
        """
        if listener.entry.service:
            return [self._resolve_named_port(listener, listeners)]
        candidates = []
        for service in self._services.find_services(listener.gateway):
            if ports := [
                service_port
                for service_port in service.ports
                if self._forwards_to_listener(service_port, [listener])
            ]:
                # Prefer the port with the listener's own number, and then the lowest.
                port = min(
                    ports,
                    key=lambda service_port: (
                        service_port.port != listener.spec.port,
                        service_port.port,
                    ),
                )
                backend = ServiceBackend(service.name, port.port, service.namespace)
                candidates.append(_GatewayPort(backend, port, listener.spec))
        return candidates

    def _resolve_named_port(
        self, listener: AttachedListener, listeners: Sequence[AttachedListener]
    ) -> _GatewayPort:
        """Return the port that `service` in `pic:gateways` names, with the listener behind it.

        `listeners` admit the route, and `listener` is the preferred one. The result has
        `misses_route` set if the port leads to none of them. It stays unset if pic can match no
        port of this Service to a listener, since pic then cannot tell.
        """
        backend = parse_service_setting(listener.entry, listener.gateway.source.namespace)
        ports = self.ports.get((backend.namespace, backend.service), ())
        named = (
            service_port
            for service_port in ports
            if backend.port in (service_port.port, service_port.name)
            and service_port.protocol == "TCP"
        )
        port = next(named, _make_assumed_port(backend))
        reached = self._services.find_listener(
            port, listener.gateway, [attached.spec for attached in listeners]
        )
        can_match_ports = reached is not None or any(
            self._forwards_to_listener(service_port, listeners) for service_port in ports
        )
        return _GatewayPort(
            backend,
            port,
            reached,
            can_match_ports and not self._forwards_to_listener(port, listeners),
        )

    def _forwards_to_listener(
        self, port: ServicePort, listeners: Sequence[AttachedListener]
    ) -> bool:
        """Say whether a port of the Gateway's Service forwards to one of these listeners."""
        attached = [listener.spec for listener in listeners]
        reached = self._services.find_listener(port, listeners[0].gateway, attached)
        return reached is not None and any(listener.port == reached.port for listener in attached)


def parse_service_setting(gateway_settings: GatewayEntry, gateway_namespace: str) -> ServiceBackend:
    """Parse a Gateway's `service` in `pic:gateways`, which reads `[namespace/]name:port`."""
    name_with_namespace, _, port = gateway_settings.service.partition(":")
    namespace, _, name = name_with_namespace.rpartition("/")
    return ServiceBackend(
        name, int(port) if port.isdigit() else port, namespace or gateway_namespace
    )


def _make_assumed_port(backend: ServiceBackend) -> ServicePort:
    """Return a stand-in for a port that the settings name, but that pic has not read.

    The settings give either a number or a name, so the other one is left empty or 0.
    """
    if isinstance(backend.port, int):
        return ServicePort("", backend.port)
    return ServicePort(backend.port or "", 0)


def _choose_scheme(gateway_port: _GatewayPort, route_listener: AttachedListener) -> str:
    """Return "http" or "https" for a port of a Gateway's Service; empty if pic cannot tell.

    The Gateway's settings (`route_listener.entry`) decide first, then the listener behind the port,
    and then the port's number and names.
    """
    if route_listener.entry.scheme:
        return route_listener.entry.scheme.value
    port = gateway_port.port
    if gateway_port.listener and gateway_port.listener.protocol in ("HTTPS", "TLS"):
        return "https"
    if gateway_port.listener and gateway_port.listener.protocol == "HTTP":
        # Traefik's chart turns TLS on for this entry point, whatever the listener says.
        return "" if port.target == "websecure" else "http"
    # The listener is unknown, so go by the port's number and names, such as 443 or `websecure`.
    hints = {port.port, port.name, port.app_protocol.lower()}
    if hints & HTTPS_PORTS:
        return "https"
    # A Gateway with only HTTP listeners speaks HTTP, unless the port leads to none of the route's
    # listeners (`misses_route`).
    protocols = {
        listener.protocol for listener in (route_listener.spec, *route_listener.gateway.listeners)
    }
    if hints & _HTTP_PORTS or (protocols == {"HTTP"} and not gateway_port.misses_route):
        return "http"
    return ""


def _make_unknown_service_problem(
    listener: AttachedListener, candidates: Sequence[_GatewayPort]
) -> Problem:
    """Return the problem of a Gateway for which pic finds no Service, or several."""
    choice = (
        f"one of {', '.join(sorted(map(str, candidates)))}" if candidates else "NAMESPACE/NAME:PORT"
    )
    message = (
        f"pic cannot tell which Service leads to port {listener.spec.port}"
        f" of {listener.gateway.source.about.title}. Set service in"
        f" {wording.name_setting('gateways')} to {choice}"
    )
    return Problem(Reason.BACKEND_NOT_FOUND, message)


def _make_unknown_scheme_problem(listener: AttachedListener, gateway_port: _GatewayPort) -> Problem:
    """Return the problem of a Gateway's port that may speak either HTTP or HTTPS."""
    message = (
        f"pic cannot tell whether {listener.gateway.source.about.title} speaks HTTP or HTTPS at"
        f" Service {gateway_port}. Set scheme in {wording.name_setting('gateways')}"
    )
    return Problem(Reason.BACKEND_INVALID, message)


def _describe_settings_mismatch(
    listener: AttachedListener, gateway_port: _GatewayPort, scheme: str
) -> str:
    """Return a warning if `service` or `scheme` in `pic:gateways` seems wrong; else empty.

    `listener` admits the route, while `reached` is the listener behind the port, if pic knows it.
    `misses_route` means that the port leads to no listener that admits the route.
    """
    title = listener.gateway.source.about.title
    reached = gateway_port.listener
    if gateway_port.misses_route and reached:
        return (
            f"service {listener.entry.service} in {wording.name_setting('gateways')} leads"
            f" to listener {reached.name} of {title}, to which the route is not attached,"
            " so visitors may get 404 or endless redirects. Attach the route to that listener,"
            f" or name the port of {listener.spec.name}"
        )
    if gateway_port.misses_route:
        return (
            f"service {listener.entry.service} in {wording.name_setting('gateways')}"
            f" matches no listener of {title}, so visitors may get 404."
            f" Name the port of listener {listener.spec.name}"
        )
    if reached and reached.protocol == "HTTPS" and scheme == "http":
        return (
            f"scheme in {wording.name_setting('gateways')} is http, but listener {reached.name} of"
            f" {title} speaks HTTPS. Remove scheme, or attach the route to a listener for HTTP"
        )
    return ""
