"""Leads a host to the Service of its Gateway, for `target: gateway`.

The Gateway then follows the rules itself, so none of them is refused.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from pic.model.ingress import Gateway, Service, ServiceBackend
from pic.model.notices import Reason
from pic.model.plan import Snapshot
from pic.planning.hosts import through
from pic.planning.hosts.gateway.attachment import Door
from pic.planning.sources.selection import Selected
from pic.planning.trail import Problem
from pic.settings.fields import GatewayEntry


class Through:
    """Finds the way to each Gateway."""

    def __init__(self, snapshot: Snapshot) -> None:
        self._schema = snapshot.schema
        self._services = {
            it.head.key: _services(it, snapshot.services or ()) for it in snapshot.gateways
        }

    def services(self, gateway: Gateway, entry: GatewayEntry | None) -> tuple[ServiceBackend, ...]:
        """Return the Services that may be those of a Gateway; only a named one has a port."""
        if entry and entry.service:
            return (_named(entry, gateway),)
        found = self._services.get(gateway.head.key, ())
        return tuple(ServiceBackend(it.name, None, it.namespace) for it in found)

    def lead(self, selected: Selected, host: str, doors: Sequence[Door]) -> Selected:
        """Return a route with one rule, which leads a host to one of the listeners that take it."""
        door = min(doors, key=self._rank)
        head, backend = door.gateway.head, self._backend(door)
        proxy = through.Proxy(
            head.about.title,
            "Gateway",
            backend,
            self._scheme(door, doors),
            [it.port for it in door.gateway.listeners],
            to_backends="use target: routes",
            to_http="attach the route to a listener for HTTP",
        )
        led = through.led(selected, host, proxy, self._schema)
        options = led.options
        if why := _other_listener(door, doors):
            astray = Problem(Reason.TARGET_CANNOT, why, host)
            options = replace(options, problems=(*options.problems, astray))
        return replace(
            led,
            ingress=replace(led.ingress, gateway=head.owner),
            options=options,
            blocked=led.blocked if backend else {host: _unknown_service(door)},
        )

    def _rank(self, door: Door) -> tuple[bool, bool, int]:
        # A listener for HTTP often only redirects, so HTTPS comes first where it is possible.
        wanted = door.entry.scheme or ("https" if self._schema.access else "http")
        return door.listener.protocol.lower() != wanted, bool(door.trouble), door.listener.port or 0

    def _scheme(self, best: Door, doors: Sequence[Door]) -> str:
        if best.entry.scheme:
            return best.entry.scheme.value
        port = best.entry.service.partition(":")[2]
        listeners = (*(door.listener for door in doors), *best.gateway.listeners)
        named = (it for it in listeners if port in (it.name, str(it.port)))
        protocol = next((it.protocol for it in named), "HTTP") if port else best.listener.protocol
        return "https" if protocol == "HTTPS" else "http"

    def _backend(self, door: Door) -> ServiceBackend | None:
        head, number = door.gateway.head, door.listener.port
        if door.entry.service:
            return _named(door.entry, door.gateway)
        serving = [
            ServiceBackend(service.name, number, service.namespace)
            for service in self._services.get(head.key, ())
            if any(it.port == number for it in service.ports)
        ]
        return serving[0] if len(serving) == 1 else None


def _named(entry: GatewayEntry, gateway: Gateway) -> ServiceBackend:
    place, _, port = entry.service.partition(":")
    namespace, _, name = place.rpartition("/")
    return ServiceBackend(
        name, int(port) if port.isdigit() else port, namespace or gateway.head.namespace
    )


def _unknown_service(door: Door) -> Problem:
    message = (
        f"pic cannot tell which Service has port {door.listener.port} of"
        f" {door.gateway.head.about.title}. Set service in pic:gateways"
    )
    return Problem(Reason.BACKEND_NOT_FOUND, message)


def _other_listener(best: Door, doors: Sequence[Door]) -> str:
    """Say so if the port in the settings is that of a listener which lacks the route."""
    port = best.entry.service.partition(":")[2]
    named = [it for it in best.gateway.listeners if port and port in (it.name, str(it.port))]
    if not named or any(door.listener.port == it.port for door in doors for it in named):
        return ""
    return (
        f"service {best.entry.service} in pic:gateways leads to listener {named[0].name} of"
        f" {best.gateway.head.about.title}, to which the route is not attached, so visitors may"
        " get 404 or endless redirects. Attach the route to that listener, or name the port of"
        f" {best.listener.name}"
    )


def _services(gateway: Gateway, services: Iterable[Service]) -> list[Service]:
    """Return the Services that have the label of a Gateway, else those with its addresses."""
    head, addresses = gateway.head, frozenset(gateway.addresses)
    labelled, addressed = list[Service](), list[Service]()
    for service in services:
        # Anyone can write the label in a namespace of their own.
        if (service.namespace, service.gateway) == (head.namespace, head.name):
            labelled.append(service)
        local = f"{service.name}.{service.namespace}.svc."
        if any(it in service.addresses or it.startswith(local) for it in addresses):
            addressed.append(service)
    return labelled or addressed
