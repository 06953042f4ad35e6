"""Says which Service of the cluster the address of a backend means, if any. No I/O.

The import and the guard of a take-over both ask here. A site may run anywhere, and an address such
as `192.168.1.240` works from outside the cluster too. So an address stands for a Service only at a
site that is known to resolve the Service's name.
"""

from collections.abc import Iterable
from typing import NamedTuple

from pic.model.backends import Backend
from pic.model.ingress import Key, Service, ServicePort, parse_service_addresses
from pic.model.ports import Port
from pic.model.published import Published
from pic.model.snapshot import Snapshot


class ServiceAndPort(NamedTuple):
    """A Service, and its port as an Ingress names it."""

    service: Service
    port: int


def find_resolving_sites(snapshot: Snapshot, named: Iterable[str]) -> set[int]:
    """Return the ids of the sites that are known to resolve the names of the cluster's Services.

    Those are the sites that the user has `named`, and each site that already has a backend such as
    `web.shop.svc.cluster.local` for a Service that exists. Nothing else is evidence, and nor is a
    resource of pic, because pic writes such a backend at any site.
    """
    published = snapshot.published or Published()
    services = snapshot.index_services()
    found = find_sites(published, named)
    for row in published.resources:
        # A deployment reads private resources only if it needs them, so they cannot count.
        if row.private or row.is_of_pic:
            continue
        for backend in row.targets:
            if backend.enabled and parse_service_address(backend.ip) in services:
                found.add(backend.site)
    return found


def find_sites(published: Published, names: Iterable[str]) -> set[int]:
    """Return the ids of the sites with some niceIds or names. An ambiguous name means none."""
    found = set()
    for name in names:
        sites = published.resolve_sites([name]) or published.find_sites_by_name(name)
        if len(sites) == 1:
            found.add(sites[0].id)
    return found


def parse_service_address(address: str) -> Key | None:
    """Return the namespace and name in an address `NAME.NAMESPACE.svc…`; None for any other."""
    for backend in parse_service_addresses([address.lower()]):
        return backend.namespace, backend.service
    return None


def shorten_address(address: str) -> str:
    """Return the name of the Service at an address, or else the address."""
    service = parse_service_address(address)
    return service[1] if service else address


def find_backend_service(
    backend: Backend, services: Iterable[Service], public_port: Port | None
) -> ServiceAndPort | None:
    """Return the Service that a backend means at a site of `find_resolving_sites`; else None.

    A Service has its full name, `NAME.NAMESPACE`, its cluster IP and the addresses of its load
    balancer. The port counts too, since on k3s every load balancer has the addresses of the nodes.
    A bare name such as `prometheus` never counts: what it means depends on where newt runs.

    `public_port` is that of a resource that is no HTTP host. It says whether the backend is UDP.
    """
    protocol = public_port.protocol.upper() if public_port else "TCP"
    address = backend.ip.lower()
    named = parse_service_address(address)
    found = []
    for service in services:
        spellings = (f"{service.name}.{service.namespace}", *service.addresses)
        is_meant = named == (service.namespace, service.name) or address in spellings
        # For an ExternalName Service, pic would write another address than this one.
        if not is_meant or service.external:
            continue
        for port in service.ports:
            if port.protocol == protocol and _get_dialled_port(service, port) == backend.port:
                found.append(ServiceAndPort(service, port.port))
                break
    return found[0] if len(found) == 1 else None


def _get_dialled_port(service: Service, port: ServicePort) -> int | str:
    """Return the port to which a client connects. A headless Service leads straight to its pods."""
    if service.headless and port.target:
        return port.target
    return port.port
