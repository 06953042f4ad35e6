"""Finds the proxy that a host leads to."""

from functools import cache

from pic.core import wording
from pic.core.frozen import frozen
from pic.model import names
from pic.model.ingress import Gateway, Owner, ParentRef, services_at
from pic.model.notices import Ref
from pic.model.plan import LiveResource, Resource, Snapshot
from pic.planning.hosts.controllers.services import ControllerServices
from pic.planning.hosts.gateway.attachment import entry_for
from pic.planning.hosts.gateway.proxied import GatewayBackends
from pic.planning.hosts.proxies.software import Classes, Software
from pic.settings.fields import GatewayEntry, GatewayTarget
from pic.settings.parse import Settings


@frozen
class Proxy:
    """One port of a proxy's Service.

    Attributes:
        address: The Service and the port, as `name:port`.
        classes: The ingress classes that `pic:controllers` leads there.
        gateways: The Gateways that have this Service.
        listed: Those of them that `pic:gateways` lists with `target: gateway`.
        software: What serves those classes and Gateways.
        trusted: What the settings vouch for.
        port_names: What the Service calls this port and its target.
        other_port_names: The same for its other ports.
    """

    address: str
    scheme: str
    classes: tuple[str, ...]
    gateways: tuple[Ref, ...]
    listed: tuple[Ref, ...]
    software: tuple[Software, ...]
    trusted: tuple[str, ...]
    port_names: frozenset[str]
    other_port_names: frozenset[str]

    @property
    def noun(self) -> str:
        """What messages call it."""
        if self.classes and self.listed:
            return "proxy"
        return "ingress controller" if self.classes else "Gateway"

    @property
    def setting(self) -> str:
        """The setting that has its entry."""
        return wording.setting("controllers") if self.classes else wording.setting("gateways")


class ProxyIndex:
    """The proxies of a stack.

    Attributes:
        services: The Services that may be those of each Gateway, by namespace and name.
    """

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self._settings, self._classes = settings, Classes(snapshot)
        self._controllers = ControllerServices(snapshot, settings)
        self._ports = {(it.namespace, it.name): it.ports for it in snapshot.services or ()}
        self._gateways = {it.head.about: it for it in snapshot.gateways if not it.parent}
        backends = GatewayBackends(snapshot)
        self.services: dict[Ref, set[tuple[str, str]]] = {}
        for name, gateway in self._gateways.items():
            found = backends.services(gateway, self._entry(name))
            self.services[name] = {(it.namespace, it.service) for it in found}
        self._at = cache(self._find)

    def of(self, resource: Resource | LiveResource) -> Proxy | None:
        """Return the proxy that a host leads to; None if it leads straight to its backends."""
        if resource.port:
            return None
        owners = resource.owners or Owner.of_labels(resource.namespace, resource.labels)
        gateway = next((it.about for it in owners if it.kind == names.GATEWAY), None)
        for target in resource.spec.targets:
            if proxy := self._at(target.ip, target.port, target.method or "", gateway):
                return proxy
        return None

    def _find(self, address: str, port: int, scheme: str, owner: Ref | None) -> Proxy | None:
        classes = self._controllers.classes_at(address, port)
        service = next(((it.namespace, it.service) for it in services_at([address])), ("", ""))
        gateways = [name for name, services in self.services.items() if service in services]
        # pic may have lost sight of the Service, and the host still leads there.
        if owner and owner not in gateways:
            gateways.append(owner)
        if not classes and not gateways:
            return None
        listed = {name: entry for name in gateways if (entry := self._entry(name))}
        trusted = [name for it in listed.values() for name in it.trusted]
        for it in self._settings.controllers:
            if it.class_name in classes:
                trusted += it.trusted
        software = [self._classes.of_ingress(it) for it in classes]
        software += [self._software(self._gateways.get(it)) for it in gateways]
        return Proxy(
            f"{address}:{port}",
            scheme,
            tuple(classes),
            tuple(gateways),
            tuple(listed),
            tuple(software),
            tuple(trusted),
            *self._port_names(service, port),
        )

    def _software(self, gateway: Gateway | None) -> Software:
        return self._classes.of_gateway(gateway.head.class_name if gateway else "")

    def _entry(self, gateway: Ref) -> GatewayEntry | None:
        parent = ParentRef(gateway.kind, gateway.namespace, gateway.name)
        entry = entry_for(parent, self._settings.gateways)
        return entry if entry and entry.target is GatewayTarget.GATEWAY else None

    def _port_names(
        self, service: tuple[str, str], number: int
    ) -> tuple[frozenset[str], frozenset[str]]:
        own, others = set[str](), set[str]()
        for port in self._ports.get(service, ()):
            named = {it for it in (port.name, port.target) if it and isinstance(it, str)}
            if port.port == number:
                own |= named
            else:
                others |= named
        return frozenset(own), frozenset(others - own)
