"""Recognises the addresses of the cluster's ingress controllers and Gateways. No I/O.

pic checks the routes and filters behind a proxy only if a host leads to the proxy's Service. As a
plain address, a proxy would serve whatever route names the host, with no check. So `pic import`
proposes nothing for a backend whose plain address may be a proxy's. In doubt, an address counts as
a proxy's.
"""

import shlex

from pic.model import names
from pic.model.backends import Backend
from pic.model.ingress import Key
from pic.model.notices import Ref
from pic.model.published import Published
from pic.model.snapshot import Snapshot
from pic.planning.hosts.backends import cluster_addresses
from pic.planning.hosts.proxies.index import ProxyIndex
from pic.planning.hosts.proxies.routes import ProxyRoutes
from pic.settings.parse import Settings
from pic.snapshot.loose import get_map, get_maps
from pic.targets.pangolin_api.importing.destinations import Destination, choose_site_title
from pic.targets.pangolin_api.importing.manifests import Objects
from pic.targets.pangolin_api.importing.proposals import CannotMoveError

_WEB_PORTS = (80, 443)


class WaysToProxies:
    """Every address by which a site may reach a proxy of the cluster."""

    def __init__(
        self, published: Published, snapshot: Snapshot, settings: Settings, objects: Objects
    ) -> None:
        self._published = published
        self._domain = settings.cluster_domain
        self._objects = objects
        self._services = snapshot.index_services()
        self._routes = ProxyRoutes(snapshot)
        self._proxies = {
            (controller.backend.namespace, controller.backend.service)
            for controller in settings.controllers
        }
        self._proxies.update(*ProxyIndex(snapshot, settings).services.values())
        # A proxy in the network of its nodes shows its addresses only in a status. That includes
        # the Ingresses that this stack does not expose (`unchosen`). An address that pic has
        # written into a status itself (`has_own_address`) is no proxy's.
        self._status_addresses = {
            address for gateway in snapshot.gateways for address in gateway.addresses
        }
        for ingress in (*snapshot.ingresses, *snapshot.unchosen):
            if ingress.kind == names.INGRESS and not ingress.has_own_address:
                self._status_addresses.update(ingress.addresses)

    def check_destination(self, destination: Destination) -> None:
        """Raise a `CannotMoveError` if a backend that would keep its address may be a proxy."""
        for backend in destination.backends:
            if destination.get_endpoint(backend):
                continue
            address = self._resolve_external_name(backend.ip.lower())
            found = [
                key
                for key in sorted(self._proxies)
                if self._may_lead_to(key, address, backend.port)
            ]
            if found or self._is_of_unknown_proxy(address, backend.port):
                proxy = found[0] if found else None
                raise CannotMoveError(self._describe_refusal(backend, proxy, destination))

    def _resolve_external_name(self, address: str) -> str:
        """Return the `externalName` of the Service that an address names, or else the address."""
        labels = address.split(".")
        key = cluster_addresses.parse_service_address(address)
        if len(labels) == 2:
            name, namespace = labels
            key = namespace, name
        service = self._services.get(key) if key else None
        return service.external_name.lower() if service and service.external else address

    def _may_lead_to(self, key: Key, address: str, port: int) -> bool:
        """Say whether an address and a port may lead to the Service of a proxy."""
        namespace, name = key
        if key == cluster_addresses.parse_service_address(address):
            return True
        spec = get_map(self._objects.get_body(Ref(names.SERVICE, namespace, name)), "spec")
        # pic does not read the nodes, so a node's port counts at every address.
        if any(port_spec.get("nodePort") == port for port_spec in get_maps(spec, "ports")):
            return True
        service = self._services.get(key)
        if service is None:
            return address in (name, f"{name}.{namespace}")
        spellings = [name, f"{name}.{namespace}", service.external_name, *service.addresses]
        external_ips = spec.get("externalIPs")
        if isinstance(external_ips, list):
            spellings += external_ips
        return address in spellings and any(
            port in (service_port.port, service_port.target) for service_port in service.ports
        )

    def _is_of_unknown_proxy(self, address: str, port: int) -> bool:
        """Say whether port 80 or 443 of an address may be a proxy whose Service pic does not know.

        That is so if the status of an Ingress or a Gateway has the address, or if a route of a
        proxy has the address as its host, such as `wiki.lan`.
        """
        if port not in _WEB_PORTS:
            return False
        if address in self._status_addresses:
            return True
        return any(route.host == address for route in self._routes.find_routes(address))

    def _describe_refusal(
        self, backend: Backend, proxy: Key | None, destination: Destination
    ) -> str:
        """Return why a backend that may be a proxy is refused, with the user's next step."""
        whose = f"the proxy {'/'.join(proxy)}" if proxy else "a proxy of the cluster"
        reason = (
            f"{backend.ip}:{backend.port} may be {whose}, and pic checks a proxy's routes only for"
            " a host that leads to its Service"
        )
        outside = [
            choose_site_title(self._published, site.id) for site in destination.outside_sites
        ]
        condition = f"If the site {' and '.join(outside)} resolves the cluster's names"
        if outside and cluster_addresses.find_backend_service(
            backend, self._services.values(), None
        ):
            return f"{reason}. {condition}, add --site {shlex.quote(','.join(outside))}"
        if cluster_addresses.parse_service_address(backend.ip):
            return f"{reason}. pic finds no such Service with that port"
        address = "the proxy's Service"
        if proxy:
            namespace, name = proxy
            address = f"{name}.{namespace}.svc.{self._domain}"
        service = f"{address} and a port of that Service"
        if outside:
            return f"{reason}. {condition}, change the target to {service} in the dashboard"
        return f"{reason}. Change the target to {service} in the dashboard"
