"""Leads a host to the Service of its Gateway, for `target: gateway`.

The Gateway then follows the rules itself, so none of them is refused.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from pic.core import wording
from pic.model.ingress import Gateway, Listener, ServiceBackend, ServicePort
from pic.model.notices import Reason
from pic.model.plan import Snapshot
from pic.planning.hosts.gateway.attachment import AttachedListener
from pic.planning.hosts.gateway.services import GatewayServices
from pic.planning.hosts.proxies import proxy_service
from pic.planning.problems import Problem
from pic.planning.sources.selection import Selected
from pic.settings.fields import GatewayEntry

_HTTPS = frozenset({443, 8443, "https", "websecure"})
_HTTP = frozenset({80, "http", "web"})


class _GatewayPort(NamedTuple):
    """The port of a Service through which a host reaches its Gateway.

    Attributes:
        reached: What the port leads to; None if pic cannot tell.
        is_astray: Whether it seems to lead to none of the listeners that have the route.
    """

    backend: ServiceBackend
    port: ServicePort
    listener: Listener | None
    is_astray: bool = False

    def __str__(self) -> str:
        return f"{self.backend.namespace}/{self.backend.service}:{self.backend.port}"


class GatewayBackends:
    """Finds the way to each Gateway."""

    def __init__(self, snapshot: Snapshot) -> None:
        self._schema = snapshot.schema
        self._services = GatewayServices(snapshot)
        self._ports = {(it.namespace, it.name): it.ports for it in snapshot.services or ()}

    def services(self, gateway: Gateway, entry: GatewayEntry | None) -> tuple[ServiceBackend, ...]:
        """Return the Services that may be those of a Gateway; only a named one has a port."""
        if entry and entry.service:
            return (_named(entry, gateway),)
        found = self._services.of(gateway)
        return tuple(ServiceBackend(it.name, None, it.namespace) for it in found)

    def with_backend(
        self, selected: Selected, host: str, listeners: Sequence[AttachedListener]
    ) -> Selected:
        """Return a route with one rule, which leads a host to one of the listeners that take it."""
        listener = min(listeners, key=self._rank)
        service_ports = (
            [self._named_port(listener, listeners)]
            if listener.entry.service
            else self._found_ports(listener)
        )
        service_port = service_ports[0] if len(service_ports) == 1 else None
        head, scheme = (
            listener.gateway.head,
            _scheme(service_port, listener) if service_port else "",
        )
        proxy = proxy_service.ProxyService(
            head.about.title,
            "Gateway",
            service_port.backend if service_port else None,
            scheme or "https",
            [it.port for it in listener.gateway.listeners],
            to_backends="use target: routes",
            to_http="attach the route to a listener for HTTP",
        )
        proxied = proxy_service.with_proxy_backend(selected, host, proxy, self._schema)
        proxied = replace(proxied, ingress=replace(proxied.ingress, gateway=head.owner))
        if service_port is None:
            return replace(proxied, blocked={host: _unknown_service(listener, service_ports)})
        if not scheme:
            return replace(proxied, blocked={host: _unknown_scheme(listener, service_port)})
        if why := _mismatch(listener, service_port, scheme):
            problems = (*proxied.options.problems, Problem(Reason.TARGET_CANNOT, why, host))
            return replace(proxied, options=replace(proxied.options, problems=problems))
        return proxied

    def _rank(self, listener: AttachedListener) -> tuple[bool, bool, int]:
        # A listener for HTTP often only redirects, so HTTPS comes first where it is possible.
        wanted = listener.entry.scheme or ("https" if self._schema.access else "http")
        return (
            listener.spec.protocol.lower() != wanted,
            bool(listener.trouble),
            listener.spec.port or 0,
        )

    def _found_ports(self, listener: AttachedListener) -> list[_GatewayPort]:
        """Return one way for each Service of the Gateway that leads to a listener."""
        service_ports = []
        for service in self._services.of(listener.gateway):
            if ports := [it for it in service.ports if self._reaches(it, [listener])]:
                port = min(ports, key=lambda it: (it.port != listener.spec.port, it.port))
                backend = ServiceBackend(service.name, port.port, service.namespace)
                service_ports.append(_GatewayPort(backend, port, listener.spec))
        return service_ports

    def _named_port(
        self, listener: AttachedListener, listeners: Sequence[AttachedListener]
    ) -> _GatewayPort:
        backend = _named(listener.entry, listener.gateway)
        ports = self._ports.get((backend.namespace, backend.service), ())
        named = (it for it in ports if backend.port in (it.port, it.name) and it.protocol == "TCP")
        port = next(named, _unread_port(backend))
        reached = self._services.listener_at(port, listener.gateway, [it.spec for it in listeners])
        is_known = reached is not None or any(self._reaches(it, listeners) for it in ports)
        return _GatewayPort(backend, port, reached, is_known and not self._reaches(port, listeners))

    def _reaches(self, port: ServicePort, listeners: Sequence[AttachedListener]) -> bool:
        attached = [it.spec for it in listeners]
        reached = self._services.listener_at(port, listeners[0].gateway, attached)
        return reached is not None and any(it.port == reached.port for it in attached)


def _named(entry: GatewayEntry, gateway: Gateway) -> ServiceBackend:
    place, _, port = entry.service.partition(":")
    namespace, _, name = place.rpartition("/")
    return ServiceBackend(
        name, int(port) if port.isdigit() else port, namespace or gateway.head.namespace
    )


def _unread_port(backend: ServiceBackend) -> ServicePort:
    """Return what the settings alone say about a port."""
    if isinstance(backend.port, int):
        return ServicePort("", backend.port)
    return ServicePort(backend.port or "", 0)


def _scheme(service_port: _GatewayPort, listener: AttachedListener) -> str:
    """Return what a port speaks; empty if nothing says so."""
    if listener.entry.scheme:
        return listener.entry.scheme.value
    port = service_port.port
    if service_port.listener and service_port.listener.protocol in ("HTTPS", "TLS"):
        return "https"
    if service_port.listener and service_port.listener.protocol == "HTTP":
        # Traefik's chart turns TLS on for this entry point, whatever the listener says.
        return "" if port.target == "websecure" else "http"
    words = {port.port, port.name, port.app_protocol.lower()}
    if words & _HTTPS:
        return "https"
    protocols = {it.protocol for it in (listener.spec, *listener.gateway.listeners)}
    if words & _HTTP or (protocols == {"HTTP"} and not service_port.is_astray):
        return "http"
    return ""


def _unknown_service(listener: AttachedListener, service_ports: Sequence[_GatewayPort]) -> Problem:
    choice = (
        f"one of {', '.join(sorted(map(str, service_ports)))}"
        if service_ports
        else "NAMESPACE/NAME:PORT"
    )
    message = (
        f"pic cannot tell which Service leads to port {listener.spec.port} of"
        f" {listener.gateway.head.about.title}. Set service in {wording.setting('gateways')} to"
        f" {choice}"
    )
    return Problem(Reason.BACKEND_NOT_FOUND, message)


def _unknown_scheme(listener: AttachedListener, service_port: _GatewayPort) -> Problem:
    message = (
        f"pic cannot tell whether {listener.gateway.head.about.title} speaks HTTP or HTTPS at Service"
        f" {service_port}. Set scheme in {wording.setting('gateways')}"
    )
    return Problem(Reason.BACKEND_INVALID, message)


def _mismatch(listener: AttachedListener, service_port: _GatewayPort, scheme: str) -> str:
    """Say so if the port or the scheme in the settings does not fit the route's listeners."""
    title, reached = listener.gateway.head.about.title, service_port.listener
    if service_port.is_astray and reached:
        return (
            f"service {listener.entry.service} in {wording.setting('gateways')} leads to listener"
            f" {reached.name} of {title}, to which the route is not attached, so visitors may get"
            " 404 or endless redirects. Attach the route to that listener, or name the port of"
            f" {listener.spec.name}"
        )
    if service_port.is_astray:
        return (
            f"service {listener.entry.service} in {wording.setting('gateways')} matches no listener of"
            f" {title}, so visitors may get 404. Name the port of listener {listener.spec.name}"
        )
    if reached and reached.protocol == "HTTPS" and scheme == "http":
        return (
            f"scheme in {wording.setting('gateways')} is http, but listener {reached.name} of"
            f" {title} speaks HTTPS. Remove scheme, or attach the route to a listener for HTTP"
        )
    return ""
