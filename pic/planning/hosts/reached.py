"""Finds the routes that visitors would gain or lose if a resource got the planned backends. No I/O.

It turns the backends in Pangolin, and the routes of a proxy behind them, into the values that
`pic.model.reach` compares. A backend is named as a report shows it, such as `web.shop:80`.
"""

import re
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from typing import NamedTuple

from pic.model import formats, names, reach
from pic.model.backends import CLOSED, Backend, MatchType, RewriteType
from pic.model.notices import Ref, make_digest
from pic.model.pass_through import HOST_HEADER
from pic.model.ports import Port
from pic.model.proxies import MatchKind, PathMatch, Reference
from pic.model.published import Detail, Published
from pic.model.reach import PathRoute
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from pic.planning.hosts.backends import cluster_addresses
from pic.planning.hosts.proxies.routes import EVERY_PATH, KINDS, parse_traefik_annotation
from pic.planning.hosts.proxies.virtual_hosts import VirtualHost
from pic.planning.sources import paths

# Pangolin's priority of a backend without a path. For one with a path, it means "not given".
_UNSET = 100
_DEFAULT_PRIORITIES: dict[str, int] = {
    MatchType.EXACT: 115,
    MatchType.PREFIX: 113,
    MatchType.REGEX: 112,
}
# An expression that is a literal path with one of these endings. pic writes a Prefix like that.
_ENDINGS = {"(/|$)": MatchKind.ELEMENTS, "$": MatchKind.EXACT, "": MatchKind.PREFIX}
_LITERAL = re.compile(r"\^((?:[\w/~%-]|\\\W)+)(\(/\|\$\)|\$|)")


class ReachChange(NamedTuple):
    """How the paths of a planned host differ from those of its live resource.

    Attributes:
        gained: The planned routes that lead where the live resource does not.
        dropped: The live routes whose path is gone, and whose backend may not get its requests.
    """

    gained: list[PathRoute]
    dropped: list[PathRoute]


def compare_routes(
    live: Detail | None,
    planned: Resource,
    snapshot: Snapshot,
    virtual_host: VirtualHost | None,
    cluster_sites: Collection[int],
) -> ReachChange:
    """Return the routes that a host would gain and drop.

    Args:
        live: The settings of the live resource. If pic has not read them, all routes count as new.
        planned: The host as its sources ask for it.
        snapshot: Has the Services and Pangolin's sites.
        virtual_host: The routes that the planned backend serves, if that is a proxy.
        cluster_sites: The ids of the sites that resolve the cluster's names.
    """
    published = snapshot.published or Published()
    tunnel = planned.spec.tunnel
    sites = [site.id for site in published.resolve_sites(tunnel.sites if tunnel else ())]
    backends = [
        replace(backend, site=site) for site in sites or [0] for backend in planned.spec.targets
    ]
    before = build_path_routes(live.targets if live else (), snapshot, cluster_sites, planned.port)
    after = build_path_routes(backends, snapshot, cluster_sites, planned.port)
    dropped = _find_dropped_routes(before, after)
    if virtual_host is None:
        return ReachChange(_find_gained_routes(before, after), dropped)

    served = list(_list_proxy_routes(virtual_host, snapshot))
    # The proxy takes every path, so only its own routes say whether it has the old ones.
    proxies = {route.backend for route in after}
    direct = [route for route in align_prefixes(before, served) if route.backend not in proxies]
    dropped = [route for route in _find_dropped_routes(before, served) if route in direct]
    # With another Host header, the proxy has served other routes than those of this host.
    if live and live.access.pass_through.get(HOST_HEADER) not in ("", planned.host):
        before = []
    return ReachChange(_find_gained_through_proxy(before, after, served, snapshot), dropped)


def _find_gained_through_proxy(
    before: Collection[PathRoute],
    after: Collection[PathRoute],
    served: Collection[PathRoute],
    snapshot: Snapshot,
) -> list[PathRoute]:
    """Return the new routes of a host whose routes `after` lead to a proxy, which has `served`."""
    found = _find_gained_routes(before, after)
    if not found:
        return found
    proxy = found[0].backend
    # The proxy may have routes that pic cannot read.
    if not any(unreadable.kind in KINDS for unreadable in snapshot.all_unreadable):
        found = []
    for backend in dict.fromkeys(route.backend for route in served):
        # A request that went to the proxy before had the same backend that it has now.
        known = [
            replace(route, backend=backend) if route.backend == proxy else route for route in before
        ]
        found += [route for route in _find_gained_routes(known, served) if route.backend == backend]
    return found


def _find_dropped_routes(
    before: Iterable[PathRoute], after: Collection[PathRoute]
) -> list[PathRoute]:
    """Return the old routes whose path `after` lacks, unless another path has their backend."""
    kept = {_make_path_key(route.match) for route in after if route.backend != CLOSED}
    lost = reach.find_gained_routes(after, align_prefixes(before, after))
    served = (route for route in lost if route.backend != CLOSED)
    return [route for route in served if _make_path_key(route.match) not in kept]


def _make_path_key(match: PathMatch) -> tuple[MatchKind, str]:
    """Return a key that is equal for matches of one path. All its prefixes count as the same."""
    if match.kind in (MatchKind.PREFIX, MatchKind.ELEMENTS):
        return MatchKind.PREFIX, match.path.rstrip("/")
    return match.kind, match.path


def align_prefixes(before: Iterable[PathRoute], after: Collection[PathRoute]) -> list[PathRoute]:
    """Return the old routes, with the meaning of an Ingress's Prefix where `after` has the path.

    Pangolin's prefix `/api` also matches `/apiary`, which the Prefix of an Ingress leaves to `/`.
    Whoever writes the same paths means the same routes, so that is no reason for a hold.
    """
    elements = {
        route.match.path.rstrip("/") for route in after if route.match.kind is MatchKind.ELEMENTS
    }
    meant = []
    for route in before:
        match = route.match
        if match.kind is MatchKind.PREFIX and match.path in elements:
            match = replace(match, kind=MatchKind.ELEMENTS)
        meant.append(replace(route, match=match))
    return meant


def _find_gained_routes(
    before: Iterable[PathRoute], after: Collection[PathRoute]
) -> list[PathRoute]:
    gained = reach.find_gained_routes(align_prefixes(before, after), after)
    return [route for route in gained if route.backend != CLOSED]


def build_path_routes(
    backends: Iterable[Backend],
    snapshot: Snapshot,
    cluster_sites: Collection[int],
    public_port: Port | None = None,
    *,
    by_scheme: bool = False,
) -> list[PathRoute]:
    """Return the routes that Pangolin makes of some backends, each of which has its site.

    `cluster_sites` are the sites that resolve the cluster's names. Elsewhere, a short name or an IP
    address is no Service. `public_port` is that of a resource that is no HTTP host. With
    `by_scheme`, one port is another backend if Pangolin speaks another scheme to it.
    """
    # The backends of one path share a router, which has the highest of their priorities.
    routers: dict[object, list[Backend]] = {}
    for served in filter(is_served, backends):
        routers.setdefault(
            (served.path, served.match, served.rewrite, served.rewrite_type), []
        ).append(served)
    routes = []
    published = snapshot.published or Published()
    site_names = {site.id: site.nice_id for site in published.sites}
    for same in routers.values():
        match = make_path_match(same[0])
        priority = max(map(_compute_priority, same))
        for backend in same:
            service = cluster_addresses.parse_service_address(backend.ip)
            if not service and backend.site in cluster_sites:
                found = cluster_addresses.find_backend_service(
                    backend, snapshot.services or (), public_port
                )
                service = (found.service.namespace, found.service.name) if found else None
            site = site_names.get(backend.site)
            name = formats.format_site_backend(backend.ip, backend.port, site)
            if service:
                name = formats.format_service_backend(*service, backend.port)
            if by_scheme and backend.method is not None and backend.method != "http":
                name += formats.format_scheme_suffix(backend.method)
            name = CLOSED if backend.is_closed else name + _describe_rewrite(backend, match)
            routes.append(PathRoute(match, name, priority))
    return routes


def build_pathless_routes(backends: Iterable[Backend], snapshot: Snapshot) -> list[PathRoute]:
    """Return the routes of a host as if each of its backends served the whole host.

    Pangolin's list does not show the paths of a host, so only the addresses count.
    """
    pathless = {Backend(backend.ip, backend.port) for backend in backends if not backend.is_closed}
    # These backends have the default site 0. Their addresses are read as those of the cluster.
    return build_path_routes(pathless, snapshot, cluster_sites=[0])


def compute_backend_hash(namespace: str, backend: str) -> str:
    """Return the short hash by which the register remembers that a namespace uses a backend."""
    return make_digest(namespace, backend)[:8]


def compute_proxy_backend_hashes(
    virtual_host: VirtualHost, sources: Collection[Ref], snapshot: Snapshot
) -> set[str]:
    """Return the hashes of the backends to which a proxy sends the requests for a host.

    Unrelated hosts share wildcard routes and default backends, so those count only if they belong
    to the host's `sources`.
    """
    hashes = set()
    for served in virtual_host.served:
        for route in served.routes:
            if route.host != virtual_host.host and served.about not in sources:
                continue
            for backend in route.rule.backends:
                name = _format_backend_name(backend, backend.port or route.port, snapshot)
                hashes.add(compute_backend_hash(served.about.namespace, name))
    return hashes


def is_served(backend: Backend) -> bool:
    """Say whether Pangolin makes a route of a backend. It skips one with half of a rewrite."""
    if not backend.enabled:
        return False
    if not (backend.path and backend.match):
        return not (backend.rewrite or backend.rewrite_type)
    return backend.rewrite_type == RewriteType.STRIP_PREFIX or bool(backend.rewrite) == bool(
        backend.rewrite_type
    )


def make_path_match(backend: Backend) -> PathMatch:
    """Return the paths that Pangolin sends to a backend."""
    if not (backend.path and backend.match):
        return EVERY_PATH
    if backend.match != MatchType.REGEX:
        kind = MatchKind.EXACT if backend.match == MatchType.EXACT else MatchKind.PREFIX
        return PathMatch(kind, f"/{backend.path.removeprefix('/')}")
    expression = paths.strip_added_groups(backend.path)
    if literal := _LITERAL.fullmatch(expression):
        return PathMatch(_ENDINGS[literal[2]], literal[1].replace("\\", ""))
    return PathMatch(MatchKind.EXPRESSION, expression)


def _compute_priority(backend: Backend) -> int:
    """Return the priority that Pangolin gives the router of a backend."""
    if backend.priority and backend.priority != _UNSET:
        return backend.priority
    if not backend.path:
        return _UNSET
    return 1 if backend.path == "/" else _DEFAULT_PRIORITIES.get(backend.match or "", _UNSET)


def _describe_rewrite(backend: Backend, match: PathMatch) -> str:
    """Return how a backend rewrites paths, as the end of its name; empty if it does not.

    The dashboard and pic spell the replacement of a prefix differently, and get the same text.
    """
    new = backend.rewrite
    # Without a replacement, Pangolin does not even strip a prefix.
    if not (new and backend.rewrite_type):
        return ""
    if backend.rewrite_type != RewriteType.REGEX:
        new = f"/{new.removeprefix('/')}"
    if match.kind is MatchKind.ELEMENTS:
        keeps_rest = new == "/" or new.endswith("$1")
    elif backend.match == MatchType.REGEX:
        # Only the text that matches is replaced.
        keeps_rest = match.kind is MatchKind.PREFIX
    else:
        keeps_rest = backend.match == MatchType.PREFIX and backend.rewrite_type in (
            RewriteType.PREFIX,
            RewriteType.STRIP_PREFIX,
        )
    if keeps_rest:
        new = formats.format_rewritten_prefix(new)
    return formats.format_rewrite_suffix(match.path, new)


def _list_proxy_routes(virtual_host: VirtualHost, snapshot: Snapshot) -> Iterator[PathRoute]:
    """Yield the routes by which a proxy sends the requests for a host to its backends."""
    routes = [route for served in virtual_host.served for route in served.routes]
    # The longest path need not win among priorities or wildcards. No route is then sure to get a
    # request, which is what `conditional` says.
    is_unordered = any(
        route.rule.priority
        or parse_traefik_annotation(route.annotations, "router.priority")
        or (route.host != virtual_host.host and not route.is_default)
        for route in routes
    )
    for route in routes:
        for backend in route.rule.backends:
            name = _format_backend_name(backend, backend.port or route.port, snapshot)
            for match in route.rule.paths:
                is_unsure = match.conditional or is_unordered or route.is_default
                yield PathRoute(replace(match, conditional=is_unsure), name)


def _format_backend_name(backend: Reference, port: int | str | None, snapshot: Snapshot) -> str:
    """Return the name of a backend of a proxy. A named port gets its number, if pic knows that."""
    if backend.kind != names.SERVICE:
        return formats.format_object_title(backend.kind, f"{backend.namespace}/{backend.name}")
    service = snapshot.index_services().get((backend.namespace, backend.name))
    # pic does not read the port of an IngressRoute, but a Service with one port leaves no choice.
    numbers = (
        [service_port.port for service_port in service.ports if port in (service_port.name, None)]
        if service
        else []
    )
    return formats.format_service_backend(
        backend.namespace, backend.name, numbers[0] if len(numbers) == 1 else port
    )
