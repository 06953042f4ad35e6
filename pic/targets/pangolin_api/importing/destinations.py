"""Finds the Services and routes of the cluster to which a resource's backends lead. No I/O.

An address can mean a Service only at a site that resolves the cluster's names.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from pic.model import names
from pic.model.backends import Backend
from pic.model.ingress import Key
from pic.model.pass_through import HOST_HEADER
from pic.model.published import PublicResource, Published, Site
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.model.spec import Spec
from pic.planning.hosts.backends import cluster_addresses
from pic.planning.hosts.backends.cluster_addresses import ServiceAndPort
from pic.planning.hosts.proxies.index import Proxy
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.virtual_hosts import VirtualHosts
from pic.settings.parse import Settings
from pic.targets.pangolin_api import sites


@dataclass(frozen=True, slots=True)
class Destination:
    """The backends, Services and routes that get the requests for one resource.

    Attributes:
        backends: Its enabled backends, once for each site.
        endpoints: The Service at each address and port of the backends that is one.
        outside_sites: Its sites that are not known to resolve the cluster's names.
        site_titles: The name of each of its sites in a manifest, by the site's reference.
        proxy: The ingress controller or Gateway among those Services; None without one.
        routes: The routes of that proxy that name the host.
        backend_lines: A line for each backend, for a report.
        route_lines: The same for each backend of the routes.
        is_gone: Whether it leads only to Services that do not exist.
    """

    backends: Sequence[Backend]
    endpoints: Mapping[tuple[str, int], ServiceAndPort]
    outside_sites: Sequence[Site]
    site_titles: Mapping[str, str]
    proxy: Proxy | None
    routes: Sequence[ProxyRoute]
    backend_lines: Sequence[str]
    route_lines: Sequence[str]
    is_gone: bool

    def get_endpoint(self, backend: Backend) -> ServiceAndPort | None:
        """Return the Service of a backend; None if its address has to stay as it is."""
        return self.endpoints.get((backend.ip, backend.port))


class Destinations:
    """Looks up the destinations of an organisation's resources.

    Attributes:
        sites: The ids of the sites that are known to resolve the cluster's names.
    """

    def __init__(
        self,
        published: Published,
        snapshot: Snapshot,
        settings: Settings,
        named_sites: Sequence[str] = (),
    ) -> None:
        self._published = published
        self._settings = settings
        self._services = snapshot.index_services()
        self._virtual_hosts = VirtualHosts(snapshot, settings)
        with_backends = replace(snapshot, published=published)
        named = (*settings.cluster_sites, *named_sites)
        self.sites = cluster_addresses.find_resolving_sites(with_backends, named)

    def find_destination(self, row: PublicResource) -> Destination:
        """Return where the requests for a resource go, through a proxy if there is one."""
        detail = self._published.get_detail(row.id)
        backends = [
            replace(backend, site=site)
            for site, backend in sites.list_enabled_backends((detail or row).targets)
        ]
        # pic gives each site of a host the same backends, so all of them must resolve a name.
        outside_addresses = {backend.ip for backend in backends if backend.site not in self.sites}
        endpoints = {}
        for backend in backends:
            endpoint = cluster_addresses.find_backend_service(
                backend, self._services.values(), row.port
            )
            # pic writes a full name for the Service of an Ingress, wherever the site runs.
            is_from_ingress = row.is_of_pic and cluster_addresses.parse_service_address(backend.ip)
            if endpoint and (is_from_ingress or backend.ip not in outside_addresses):
                endpoints[backend.ip, backend.port] = endpoint
        backend_lines = [
            self._format_report_line(backend, endpoints.get((backend.ip, backend.port)))
            for backend in backends
        ]
        # The Services that answer in the end; None for a backend that does not name a Service.
        final_services = [
            None
            if backend.ip in outside_addresses
            else cluster_addresses.parse_service_address(backend.ip)
            for backend in backends
        ]

        # A proxy finds its routes by the Host header.
        host_header = detail.access.pass_through.get(HOST_HEADER) if detail else None
        host = str(host_header or row.host)
        planned = [
            self._with_service_address(backend, endpoints.get((backend.ip, backend.port)))
            for backend in backends
        ]
        spec = Spec(targets=tuple(planned))
        as_live = LiveResource(namespace="", name="", uid="", host=host, spec=spec)
        virtual_host = self._virtual_hosts.find_virtual_host(as_live)
        served = virtual_host.served if virtual_host else ()
        routes = [
            route
            for served_object in served
            for route in served_object.routes
            if route.host == host
        ]
        behind_proxy = [
            (route, route_backend) for route in routes for route_backend in route.rule.backends
        ]
        route_lines = []
        for route, route_backend in behind_proxy:
            title = f"{route_backend.kind} {route_backend.namespace}/{route_backend.name}"
            route_lines.append(
                f"then {route.about.title}: {', '.join(route.shown_paths)} → {title}"
            )
        if behind_proxy:
            final_services = [
                (route_backend.namespace, route_backend.name)
                if route_backend.kind == names.SERVICE
                else None
                for _, route_backend in behind_proxy
            ]

        used_site_ids = {backend.site for backend in backends}
        own_sites = [site for site in self._published.sites if site.id in used_site_ids]
        return Destination(
            backends=backends,
            endpoints=endpoints,
            outside_sites=[site for site in own_sites if site.id not in self.sites],
            site_titles={
                site.reference: choose_site_title(self._published, site.id) for site in own_sites
            },
            proxy=virtual_host.proxy if virtual_host else None,
            routes=routes,
            backend_lines=list(dict.fromkeys(backend_lines)),
            route_lines=list(dict.fromkeys(route_lines)),
            is_gone=bool(final_services)
            and all(key and self._is_service_gone(key) for key in final_services),
        )

    def _is_service_gone(self, key: Key) -> bool:
        """Say whether a Service is known to be missing: pic reads its namespace and finds none."""
        namespace, _ = key
        is_read = not self._settings.namespaces or namespace in self._settings.namespaces
        return is_read and key not in self._services

    def _format_report_line(self, backend: Backend, endpoint: ServiceAndPort | None) -> str:
        """Return a line such as `/api → Service shop/web:80 at site home`."""
        if backend.is_closed:
            return f"{backend.path or ''} → {backend.address}".strip()
        address = backend.ip
        if endpoint:
            address = f"Service {endpoint.service.namespace}/{endpoint.service.name}"
        port = f":{backend.port}" if backend.port else ""
        site = choose_site_title(self._published, backend.site)
        return f"{backend.path or ''} → {address}{port} at site {site}".strip()

    def _with_service_address(self, backend: Backend, endpoint: ServiceAndPort | None) -> Backend:
        """Return a backend with its Service's full name as the address; empty without a Service.

        pic recognises a proxy by that form of the address.
        """
        if endpoint is None:
            return replace(backend, ip="")
        service = endpoint.service
        address = f"{service.name}.{service.namespace}.svc.{self._settings.cluster_domain}"
        return replace(backend, ip=address)


def choose_site_title(published: Published, number: int) -> str:
    """Return the name of a site in the dashboard, or its niceId if `--site` could not take that."""
    for site in published.sites:
        is_usable = site.name and "," not in site.name and site.name == site.name.strip()
        if site.id == number and is_usable and published.find_sites_by_name(site.name) == (site,):
            return site.name
    return sites.find_site_name(published, number)
