"""Finds the proxy, if any, that is the backend of a host."""

from collections.abc import Iterator
from dataclasses import KW_ONLY, dataclass
from functools import cache

from pic.core import wording
from pic.model import names
from pic.model.ingress import Owner, ParentRef, parse_service_addresses
from pic.model.notices import Ref
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.hosts.controllers.services import ControllerServices
from pic.planning.hosts.gateway.attachment import find_gateway_entry
from pic.planning.hosts.gateway.proxied import GatewayBackends, parse_service_setting
from pic.planning.hosts.proxies.software import Classes, Software
from pic.settings.parse import Settings
from pic.settings.proxy_entries import GatewayDestination, GatewayEntry


@dataclass(frozen=True, slots=True)
class Proxy:
    """An ingress controller or Gateway, as reached at one port of its Service.

    Attributes:
        address: The Service and the port, as `name:port`.
        classes: The ingress classes for which `pic:controllers` names this Service.
        gateways: The Gateways that have this Service.
        listed: The Gateways among them that `pic:gateways` lists with `target: gateway`.
        software: The programs that serve those classes and Gateways.
        trusted: The filters that `trusted` lists in the settings of this proxy.
        port_names: The names of this port and of its target port.
        other_port_names: The names of the Service's other ports and their target ports.
    """

    address: str
    _: KW_ONLY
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
        """The noun for the proxy in messages; "proxy" if it is both a controller and a Gateway.

        Only a Gateway that `pic:gateways` lists (`listed`) counts for that.
        """
        if self.classes and self.listed:
            return "proxy"
        return "ingress controller" if self.classes else "Gateway"

    @property
    def unread_software(self) -> Software | None:
        """The first program whose policies pic cannot read; None if it understands them all."""
        return next(
            (program for program in self.software if program.title and not program.is_understood),
            None,
        )

    @property
    def setting(self) -> str:
        """The name of the setting that configures the proxy."""
        return wording.name_setting("controllers" if self.classes else "gateways")


class ProxyIndex:
    """Looks up the proxies of a stack by the address of their Service.

    Attributes:
        services: The Services that may be those of each Gateway, by namespace and name.
    """

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self._settings = settings
        self._classes = Classes(snapshot)
        self._controllers = ControllerServices(snapshot, settings)
        # The objects with a parent are ListenerSets, which have no Service of their own.
        self._gateways = {
            gateway.source.about: gateway for gateway in snapshot.gateways if not gateway.parent
        }
        backends = GatewayBackends(snapshot)
        self._ports = backends.ports
        self.services: dict[Ref, set[tuple[str, str]]] = {}
        for name, gateway in self._gateways.items():
            found = backends.find_services(gateway, self._find_gateway_settings(name))
            self.services[name] = {(backend.namespace, backend.service) for backend in found}
        self._proxy_at = cache(self._find_proxy_at)

    def find_proxy(self, resource: Resource | LiveResource) -> Proxy | None:
        """Return the proxy that is a resource's backend; None if no backend is a proxy."""
        # A TCP or UDP port has no virtual host.
        if resource.port:
            return None
        owners = resource.owners or Owner.from_labels(resource.namespace, resource.labels)
        gateway = next((owner.about for owner in owners if owner.kind == names.GATEWAY), None)
        # A proxy gets the whole host. A backend with a path beside it is that of an Ingress.
        for backend in sorted(resource.spec.targets, key=lambda backend: backend.path is not None):
            # `method` is Pangolin's word for the scheme of a backend.
            if proxy := self._proxy_at(backend.ip, backend.port, backend.method or "", gateway):
                return proxy
        return None

    def _find_proxy_at(
        self, address: str, port: int, scheme: str, host_gateway: Ref | None
    ) -> Proxy | None:
        """Return the proxy at a backend address, or None.

        The address is that of a proxy if it belongs to a controller in `pic:controllers` or to a
        Gateway. Several classes and Gateways may share it, so the result has the programs and the
        `trusted` filters of them all. `host_gateway` is the Gateway that the host goes through, if
        any.
        """
        classes = self._controllers.find_classes_at(address, port)
        # This is the namespace and name in an address like `name.namespace.svc`, or else empty.
        service = next(
            (
                (backend.namespace, backend.service)
                for backend in parse_service_addresses([address])
            ),
            ("", ""),
        )
        gateways = [name for name, services in self.services.items() if service in services]
        # pic may no longer find the Gateway's Service, while the host still has it as backend.
        if host_gateway and host_gateway not in gateways:
            gateways.append(host_gateway)
        if not classes and not gateways:
            gateways = list(self._find_absent_gateways(service))
            if not gateways:
                return None
        settings_by_gateway = {
            name: found for name in gateways if (found := self._find_gateway_settings(name))
        }
        trusted = [
            name
            for gateway_settings in settings_by_gateway.values()
            for name in gateway_settings.trusted
        ]
        for controller in self._settings.controllers:
            if controller.class_name in classes:
                trusted += controller.trusted
        software = [self._classes.find_ingress_software(class_name) for class_name in classes]
        # The program of a Gateway that pic has not read is unknown.
        software += [
            self._classes.find_gateway_software(gateway.source.class_name)
            if gateway
            else Software("", names.HTTP_ROUTE)
            for gateway in map(self._gateways.get, gateways)
        ]
        port_names, other_port_names = self._split_port_names(service, port)
        return Proxy(
            f"{address}:{port}",
            scheme=scheme,
            classes=tuple(classes),
            gateways=tuple(gateways),
            listed=tuple(settings_by_gateway),
            software=tuple(software),
            trusted=tuple(trusted),
            port_names=port_names,
            other_port_names=other_port_names,
        )

    def _find_absent_gateways(self, service: tuple[str, str]) -> Iterator[Ref]:
        """Yield the Gateways for which only the settings name a Service, as in a new cluster."""
        for gateway_settings in self._settings.gateways:
            namespace, _, name = gateway_settings.gateway.partition("/")
            named = parse_service_setting(gateway_settings, namespace)
            if gateway_settings.service and (named.namespace, named.service) == service:
                yield Ref(names.GATEWAY, namespace, name)

    def _find_gateway_settings(self, gateway: Ref) -> GatewayEntry | None:
        """Return a Gateway's settings in `pic:gateways`; None unless they say `target: gateway`."""
        parent = ParentRef(gateway.kind, gateway.namespace, gateway.name)
        entry = find_gateway_entry(parent, self._settings.gateways)
        return entry if entry and entry.target is GatewayDestination.GATEWAY else None

    def _split_port_names(
        self, service: tuple[str, str], number: int
    ) -> tuple[frozenset[str], frozenset[str]]:
        """Return the names of one port of a Service, and the names of all its other ports."""
        own = set[str]()
        others = set[str]()
        for port in self._ports.get(service, ()):
            named = {name for name in (port.name, port.target) if name and isinstance(name, str)}
            if port.port == number:
                own |= named
            else:
                others |= named
        return frozenset(own), frozenset(others - own)
