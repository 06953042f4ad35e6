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
from pic.planning.hosts.gateway.attachment import Door
from pic.planning.hosts.gateway.services import GatewayServices
from pic.planning.hosts.proxies import through
from pic.planning.problems import Problem
from pic.planning.sources.selection import Selected
from pic.settings.fields import GatewayEntry

_HTTPS = frozenset({443, 8443, "https", "websecure"})
_HTTP = frozenset({80, "http", "web"})


class _Way(NamedTuple):
    """The port of a Service through which a host reaches its Gateway.

    Attributes:
        listener: What the port leads to; None if pic cannot tell.
        is_astray: Whether it seems to lead to none of the listeners that have the route.
    """

    backend: ServiceBackend
    port: ServicePort
    listener: Listener | None
    is_astray: bool = False

    def __str__(self) -> str:
        return f"{self.backend.namespace}/{self.backend.service}:{self.backend.port}"


class Through:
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

    def lead(self, selected: Selected, host: str, doors: Sequence[Door]) -> Selected:
        """Return a route with one rule, which leads a host to one of the listeners that take it."""
        door = min(doors, key=self._rank)
        ways = [self._named_way(door, doors)] if door.entry.service else self._found_ways(door)
        way = ways[0] if len(ways) == 1 else None
        head, scheme = door.gateway.head, _scheme(way, door) if way else ""
        proxy = through.Way(
            head.about.title,
            "Gateway",
            way.backend if way else None,
            scheme or "https",
            [it.port for it in door.gateway.listeners],
            to_backends="use target: routes",
            to_http="attach the route to a listener for HTTP",
        )
        led = through.led(selected, host, proxy, self._schema)
        led = replace(led, ingress=replace(led.ingress, gateway=head.owner))
        if way is None:
            return replace(led, blocked={host: _unknown_service(door, ways)})
        if not scheme:
            return replace(led, blocked={host: _unknown_scheme(door, way)})
        if why := _mismatch(door, way, scheme):
            problems = (*led.options.problems, Problem(Reason.TARGET_CANNOT, why, host))
            return replace(led, options=replace(led.options, problems=problems))
        return led

    def _rank(self, door: Door) -> tuple[bool, bool, int]:
        # A listener for HTTP often only redirects, so HTTPS comes first where it is possible.
        wanted = door.entry.scheme or ("https" if self._schema.access else "http")
        return door.listener.protocol.lower() != wanted, bool(door.trouble), door.listener.port or 0

    def _found_ways(self, door: Door) -> list[_Way]:
        """Return one way for each Service of the Gateway that leads to a listener."""
        ways = []
        for service in self._services.of(door.gateway):
            if ports := [it for it in service.ports if self._reaches(it, [door])]:
                port = min(ports, key=lambda it: (it.port != door.listener.port, it.port))
                backend = ServiceBackend(service.name, port.port, service.namespace)
                ways.append(_Way(backend, port, door.listener))
        return ways

    def _named_way(self, door: Door, doors: Sequence[Door]) -> _Way:
        backend = _named(door.entry, door.gateway)
        ports = self._ports.get((backend.namespace, backend.service), ())
        named = (it for it in ports if backend.port in (it.port, it.name) and it.protocol == "TCP")
        port = next(named, _unread_port(backend))
        listener = self._services.listener_at(port, door.gateway, [it.listener for it in doors])
        is_known = listener is not None or any(self._reaches(it, doors) for it in ports)
        return _Way(backend, port, listener, is_known and not self._reaches(port, doors))

    def _reaches(self, port: ServicePort, doors: Sequence[Door]) -> bool:
        attached = [it.listener for it in doors]
        listener = self._services.listener_at(port, doors[0].gateway, attached)
        return listener is not None and any(it.port == listener.port for it in attached)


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


def _scheme(way: _Way, door: Door) -> str:
    """Return what a port speaks; empty if nothing says so."""
    if door.entry.scheme:
        return door.entry.scheme.value
    port = way.port
    if way.listener and way.listener.protocol in ("HTTPS", "TLS"):
        return "https"
    if way.listener and way.listener.protocol == "HTTP":
        # Traefik's chart turns TLS on for this entry point, whatever the listener says.
        return "" if port.target == "websecure" else "http"
    words = {port.port, port.name, port.app_protocol.lower()}
    if words & _HTTPS:
        return "https"
    protocols = {it.protocol for it in (door.listener, *door.gateway.listeners)}
    if words & _HTTP or (protocols == {"HTTP"} and not way.is_astray):
        return "http"
    return ""


def _unknown_service(door: Door, ways: Sequence[_Way]) -> Problem:
    choice = f"one of {', '.join(sorted(map(str, ways)))}" if ways else "NAMESPACE/NAME:PORT"
    message = (
        f"pic cannot tell which Service leads to port {door.listener.port} of"
        f" {door.gateway.head.about.title}. Set service in {wording.setting('gateways')} to"
        f" {choice}"
    )
    return Problem(Reason.BACKEND_NOT_FOUND, message)


def _unknown_scheme(door: Door, way: _Way) -> Problem:
    message = (
        f"pic cannot tell whether {door.gateway.head.about.title} speaks HTTP or HTTPS at Service"
        f" {way}. Set scheme in {wording.setting('gateways')}"
    )
    return Problem(Reason.BACKEND_INVALID, message)


def _mismatch(door: Door, way: _Way, scheme: str) -> str:
    """Say so if the port or the scheme in the settings does not fit the route's listeners."""
    title, listener = door.gateway.head.about.title, way.listener
    if way.is_astray and listener:
        return (
            f"service {door.entry.service} in {wording.setting('gateways')} leads to listener"
            f" {listener.name} of {title}, to which the route is not attached, so visitors may get"
            " 404 or endless redirects. Attach the route to that listener, or name the port of"
            f" {door.listener.name}"
        )
    if way.is_astray:
        return (
            f"service {door.entry.service} in {wording.setting('gateways')} matches no listener of"
            f" {title}, so visitors may get 404. Name the port of listener {door.listener.name}"
        )
    if listener and listener.protocol == "HTTPS" and scheme == "http":
        return (
            f"scheme in {wording.setting('gateways')} is http, but listener {listener.name} of"
            f" {title} speaks HTTPS. Remove scheme, or attach the route to a listener for HTTP"
        )
    return ""
