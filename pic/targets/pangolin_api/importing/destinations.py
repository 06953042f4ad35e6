"""Finds the Services and routes of the cluster to which a resource's targets lead. No I/O."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace

from pic.core.frozen import frozen
from pic.model import names, reach
from pic.model.backends import Backend
from pic.model.ingress import Key, Service
from pic.model.pass_through import HOST_HEADER
from pic.model.plan import LiveResource, Snapshot, Spec, listed_sites
from pic.model.published import PublicResource, Published
from pic.planning.hosts.proxies.index import Proxy
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.virtual_hosts import VirtualHosts
from pic.settings.parse import Settings
from pic.targets.pangolin_api import sites


@frozen
class Destination:
    """Where the requests for one resource go.

    Attributes:
        targets: Its enabled targets, once for each site.
        services: The Service at each address of the targets that is one.
        proxy: The ingress controller or Gateway among those Services; None without one.
        routes: The routes of that proxy that name the host.
        lines: Each target and each route with its backend, for a report.
        is_gone: Whether it leads only to Services that do not exist.
    """

    targets: Sequence[Backend]
    services: Mapping[str, Service]
    proxy: Proxy | None
    routes: Sequence[ProxyRoute]
    lines: Sequence[str]
    is_gone: bool


class Destinations:
    """Looks up the destinations of an organisation's resources.

    Attributes:
        sites: The ids of the sites that pic takes to end in the cluster.
    """

    def __init__(self, published: Published, snapshot: Snapshot, settings: Settings) -> None:
        self._published, self._settings = published, settings
        self._services = snapshot.services_by_key()
        self._namespaces = {it.name for it in snapshot.namespaces or ()}
        self._external = {
            it.external_name: key for key, it in self._services.items() if it.external
        }
        self._virtual_hosts = VirtualHosts(snapshot, settings)
        self.sites = self._cluster_sites() if self._services else []

    def _cluster_sites(self) -> list[int]:
        """Return the sites that the settings name, or else the one that names most Services.

        Another cluster may have Services of the same names, so pic guesses only one site.
        """
        settings = self._settings
        tunnels = [settings.default_tunnel, *settings.tunnel_class_mapping.values()]
        tunnels += [it.tunnel for it in settings.controllers] + [
            it.tunnel for it in settings.gateways
        ]
        named = [name for tunnel in tunnels for name in listed_sites(tunnel)]
        if found := [site.id for name in named for site in self._published.site_named(name)]:
            return found
        targets = (it for row in self._published.resources for it in row.targets)
        # A name without a dot may as well be that of a container on another machine.
        counts = Counter(it.site for it in targets if "." in it.ip and self._exists(it.ip))
        return [site for site, _ in counts.most_common(1)]

    def _exists(self, address: str) -> bool:
        return self._service_at(address) in self._services

    def _service_at(self, address: str) -> Key | None:
        """Return the Service that an address names in the cluster, even if it does not exist."""
        name, _, namespace = address.partition(".")
        if namespace in self._namespaces:
            return namespace, name
        return reach.service_at(address, self._services.values())

    def of(self, row: PublicResource) -> Destination:
        """Return the destination of a resource."""
        detail = self._published.detail(row.id)
        targets = [replace(it, site=at) for at, it in sites.in_force((detail or row).targets)]
        # Beside a site of the cluster, a site with the same address is a second tunnel into it.
        inside = {it.ip for it in targets if it.site in self.sites}
        keys = {it: key for it in inside if (key := self._service_at(it))}
        keys |= {it.ip: self._external[it.ip] for it in targets if it.ip in self._external}
        lines = [self._line(it, keys.get(it.ip)) for it in targets]
        ends = [keys.get(it.ip) for it in targets]

        # A proxy finds its routes by the Host header.
        host = str((detail and detail.access.pass_through.get(HOST_HEADER)) or row.host)
        spec = Spec(targets=tuple(self._as_planned(it, keys.get(it.ip)) for it in targets))
        virtual_host = self._virtual_hosts.at(LiveResource("", "", "", host, spec=spec))
        served = virtual_host.served if virtual_host else ()
        routes = [route for it in served for route in it.routes if route.host == host]
        behind = [(it, backend) for it in routes for backend in it.rule.backends]
        for route, backend in behind:
            title = f"{backend.kind} {backend.namespace}/{backend.name}"
            lines.append(f"then {route.about.title}: {', '.join(route.shown)} → {title}")
        if behind:
            ends = [
                (it.namespace, it.name) if it.kind == names.SERVICE else None for _, it in behind
            ]

        return Destination(
            targets,
            {address: self._services[it] for address, it in keys.items() if it in self._services},
            virtual_host.proxy if virtual_host else None,
            routes,
            list(dict.fromkeys(lines)),
            is_gone=bool(ends) and all(it and self._is_gone(it) for it in ends),
        )

    def _is_gone(self, key: Key) -> bool:
        is_read = not self._settings.namespaces or key[0] in self._settings.namespaces
        return is_read and key not in self._services

    def _line(self, target: Backend, key: Key | None) -> str:
        backend = f"Service {'/'.join(key)}" if key else target.ip
        site = sites.site_name(self._published, target.site)
        port = f":{target.port}" if target.port else ""
        return f"{target.path or ''} → {backend}{port} at site {site}".strip()

    def _as_planned(self, target: Backend, key: Key | None) -> Backend:
        """Return a target with the address that pic would give it, by which it knows a proxy."""
        if key is None:
            return replace(target, ip="")
        return replace(target, ip=f"{key[1]}.{key[0]}.svc.{self._settings.cluster_domain}")
