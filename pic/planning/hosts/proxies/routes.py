"""Gives Ingresses, HTTPRoutes and IngressRoutes one form, and finds the routes that fit a host."""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import KW_ONLY, dataclass, replace
from functools import cache

from pic.model import formats, names
from pic.model.ingress import (
    UNLISTED,
    Ingress,
    IngressBackend,
    IngressPath,
    PathType,
    ServiceBackend,
)
from pic.model.notices import Ref
from pic.model.proxies import (
    Filter,
    FilterKind,
    IngressRoute,
    MatchKind,
    PathMatch,
    ProxyRule,
    Reference,
)
from pic.model.snapshot import Snapshot, Unreadable
from pic.planning.hosts.gateway.attachment import AttachedListener, Parents
from pic.planning.hosts.proxies import traefik_rules
from pic.planning.hosts.proxies.software import (
    INGRESS_ROUTE,
    NGINX,
    OF_INGRESS_ROUTES,
    TABLES,
    Classes,
    Software,
)
from pic.planning.sources import selection
from pic.settings.proxy_entries import GatewayEntry, StatusCheck
lazy from pic.planning.sources.foreign import filters as keys

KINDS = (names.INGRESS, names.HTTP_ROUTE, INGRESS_ROUTE)
EVERY_HOST = ""
EVERY_PATH = PathMatch(MatchKind.PREFIX, "/")
_TRAEFIK_PREFIX = "traefik.ingress.kubernetes.io/"
_PLAIN_PATH = re.compile(r"[\w/.~-]*")
_EVERY_GATEWAY = GatewayEntry("*/*", status=StatusCheck.IGNORE)


@dataclass(frozen=True, eq=False)
class ProxyRoute:
    """One rule of an Ingress, an HTTPRoute or an IngressRoute, for one hostname.

    Attributes:
        host: The hostname, which may be a wildcard or `EVERY_HOST`.
        software: The program that serves the route's class or Gateway.
        source: The Ingress or HTTPRoute; None for an IngressRoute, or an unparsable object.
        listener: The listener that an HTTPRoute is attached to.
        entry_points: The entry points of Traefik to which the route is confined; empty for all.
        parents: The IngressRoutes that pass requests on to this route.
        is_default: Whether the route is the default backend of an Ingress.
        port: The port of the Service that a path of an Ingress names.
        pic_keys: The keys of an IngressRoute that seem meant for pic.
    """

    about: Ref
    host: str
    _: KW_ONLY
    rule: ProxyRule
    software: Software
    class_name: str = ""
    annotations: Mapping[str, str | None] = frozendict()
    source: Ingress | None = None
    listener: AttachedListener | None = None
    entry_points: frozenset[str] = frozenset()
    parents: tuple[Ref, ...] = ()
    is_default: bool = False
    port: int | str | None = None
    pic_keys: tuple[str, ...] = ()

    @property
    def is_bare(self) -> bool:
        """Whether the route is a rule of an Ingress that names a host, but no backend Service."""
        # Only the route of an Ingress has a source and no listener.
        return self.source is not None and self.listener is None and not self.rule.backends

    @property
    def shown_paths(self) -> list[str]:
        """The route's paths, as messages and approval tokens have them."""
        if self.is_default:
            return [formats.DEFAULT_BACKEND]
        return [formats.format_route_path(match.path, self.host) for match in self.rule.paths]


def parse_traefik_annotation(annotations: Mapping[str, str | None], name: str) -> list[str]:
    """Return the comma-separated items of a Traefik annotation, whatever the case of its key.

    `name` is the key without Traefik's prefix, such as `router.middlewares`.
    """
    values = [
        value or "" for key, value in annotations.items() if key.lower() == _TRAEFIK_PREFIX + name
    ]
    return [part.strip() for part in ",".join(values).split(",") if part.strip()]


class ProxyRoutes:
    """All routes of a snapshot, whichever proxy serves them.

    Most Ingresses of a controller may be local, so each is read only once its host is asked for.
    """

    def __init__(self, snapshot: Snapshot) -> None:
        self._classes = Classes(snapshot)
        self._ingresses_by_host: dict[str, list[Ingress]] = defaultdict(list)
        # `unchosen` has the objects that pic does not take as sources. A proxy still serves them.
        for source in (*snapshot.ingresses, *snapshot.unchosen):
            for host in _collect_hostnames(source):
                self._ingresses_by_host[host].append(source)
        self._other_routes: dict[str, list[ProxyRoute]] = defaultdict(list)
        for route in _convert_other_kinds(snapshot, self._classes):
            self._other_routes[route.host].append(route)
        self._routes_for = cache(self._list_rule_routes)

    def list_default_backends(self) -> list[ProxyRoute]:
        """Return the default backends. One of them may answer for any host."""
        return [route for route in self._list_hostname_routes(EVERY_HOST) if route.is_default]

    def _list_rule_routes(self, hostname: str) -> list[ProxyRoute]:
        """Return the routes written for exactly this hostname, without the default backends."""
        return [route for route in self._list_hostname_routes(hostname) if not route.is_default]

    def _list_hostname_routes(self, hostname: str) -> list[ProxyRoute]:
        """Return all routes written for exactly this hostname, sorted by object."""
        # The routes of other kinds are built in advance, and those of Ingresses only now.
        found = list(self._other_routes.get(hostname, ()))
        for ingress in self._ingresses_by_host.get(hostname, ()):
            found += _convert_ingress(ingress, hostname, self._classes)
        # The order of a listing means nothing, and digests must not depend on it.
        return sorted(found, key=lambda route: route.about)

    def find_routes(self, host: str) -> list[ProxyRoute]:
        """Return the routes that can match a host, without the default backends.

        For `a.example.com`, those are the routes for that name, for `*.example.com`, for `*.com`
        and for every host.
        """
        labels = host.split(".")
        # The wildcards of nginx and of the Gateway API match several labels.
        wildcards = [".".join(["*", *labels[at:]]) for at in range(1, len(labels))]
        found = []
        for key in (host, *wildcards, EVERY_HOST):
            for route in self._routes_for(key):
                found += _match_route_to_host(route, host)
        return _without_orphans(found)


def _match_route_to_host(route: ProxyRoute, host: str) -> list[ProxyRoute]:
    """Return a list with the route as it applies to a host; empty if it cannot match the host.

    Only an IngressRoute needs work: its paths come from its `match` expression.
    """
    if route.rule.paths:
        return [route]
    paths = traefik_rules.find_paths(traefik_rules.parse(route.rule.expression), host)
    if route.parents:
        # A Middleware of the parent may have changed the path.
        paths = tuple(replace(match, kind=MatchKind.EXPRESSION) for match in paths)
    return [replace(route, host=host, rule=replace(route.rule, paths=paths))] if paths else []


def _without_orphans(routes: list[ProxyRoute]) -> list[ProxyRoute]:
    """Return the routes without the IngressRoutes whose parents are all absent from the list.

    An IngressRoute with parents gets requests only from them. Dropping one may orphan its children,
    so this repeats until nothing changes.
    """
    while True:
        present = {route.about for route in routes}
        kept = [
            route for route in routes if not route.parents or not present.isdisjoint(route.parents)
        ]
        if len(kept) == len(routes):
            return kept
        routes = kept


def _convert_other_kinds(snapshot: Snapshot, classes: Classes) -> Iterator[ProxyRoute]:
    """Yield the routes of HTTPRoutes, of IngressRoutes, and of objects that pic cannot parse."""
    yield from _convert_http_routes(snapshot, classes)
    for ingress_route in snapshot.ingress_routes:
        yield from _convert_ingress_route(ingress_route)
    for unreadable in snapshot.all_unreadable:
        # The name `UNLISTED` is no object. It stands for a kind that pic may not list.
        if unreadable.kind in KINDS and unreadable.name != UNLISTED:
            yield from _convert_unreadable(unreadable)


def _normalise_hostname(written: str) -> str:
    """Return a hostname in its normal form, with `EVERY_HOST` for the catch-alls `_` and `*`."""
    host = written.lower().rstrip(".")
    if host in ("_", "*"):
        return EVERY_HOST
    return host if host.isascii() else names.normalise_or_keep(host)


def _collect_hostnames(source: Ingress) -> set[str]:
    """Return the hostnames for which an Ingress may have routes, under any controller.

    They come from its rules and its alias annotations. A default backend adds `EVERY_HOST`. A
    source of another kind has none.
    """
    if source.kind != names.INGRESS:
        return set()
    written = [rule.host for rule in source.rules]
    written += keys.list_aliases(source.annotations, TABLES)
    if source.default_backend:
        written.append(EVERY_HOST)
    return set(map(_normalise_hostname, written))


def _convert_ingress(ingress: Ingress, hostname: str, classes: Classes) -> Iterator[ProxyRoute]:
    """Yield the routes that an Ingress has for a hostname, by a rule or by an alias.

    An alias is a further hostname in an annotation, for which all rules of the Ingress apply.
    Each path gives one route. The default backend gives a route only for `EVERY_HOST`.
    """
    class_name = selection.get_class_name(ingress)
    annotations = ingress.annotations
    software = classes.find_ingress_software(class_name)
    # This sends every path to the default backend. Each route below is a changed copy of it.
    template = ProxyRoute(
        ingress.about,
        hostname,
        rule=ProxyRule(
            paths=(EVERY_PATH,), backends=_make_service_references(ingress, ingress.default_backend)
        ),
        software=software,
        class_name=class_name,
        annotations=annotations,
        source=ingress,
        entry_points=frozenset(parse_traefik_annotation(annotations, "router.entrypoints")),
    )
    # Read aliases as Traefik does too. It may be serving the class of nginx, and unlike nginx, it
    # may accept an alias that is already the host of an Ingress.
    aliases = keys.list_aliases(annotations, (*software.tables, *OF_INGRESS_ROUTES.tables))
    is_alias = hostname in map(_normalise_hostname, aliases)
    for rule in ingress.rules:
        if not is_alias and _normalise_hostname(rule.host) != hostname:
            continue
        if not rule.paths:
            # Some controllers give such a rule to the default backend, and others drop it.
            pathless = replace(template.rule, paths=(replace(EVERY_PATH, conditional=True),))
            yield replace(template, rule=pathless)
        for path in rule.paths:
            path_rule = ProxyRule(
                paths=(_make_path_match(path, software),),
                backends=_make_service_references(ingress, path.backend),
            )
            port = path.backend.port if isinstance(path.backend, ServiceBackend) else None
            yield replace(template, rule=path_rule, port=port)
    if ingress.default_backend and hostname == EVERY_HOST:
        yield replace(template, is_default=True)


def _make_service_references(
    ingress: Ingress, backend: IngressBackend | None
) -> tuple[Reference, ...]:
    """Return the Service that a backend of an Ingress names; nothing for another backend."""
    if not isinstance(backend, ServiceBackend):
        return ()
    return (Reference("", names.SERVICE, ingress.namespace, backend.service),)


def _make_path_match(path: IngressPath, software: Software) -> PathMatch:
    """Return how a proxy matches requests against a path of an Ingress.

    A path with special characters may be a regular expression. nginx matches a `Prefix` by whole
    path elements. Otherwise pic assumes a plain string prefix, by which `/admin` also matches
    `/admin.php`.
    """
    kind = MatchKind.PREFIX
    if not _PLAIN_PATH.fullmatch(path.path):
        kind = MatchKind.EXPRESSION
    elif path.kind is PathType.EXACT:
        kind = MatchKind.EXACT
    elif path.kind is PathType.PREFIX and software.name == NGINX:
        kind = MatchKind.ELEMENTS
    return PathMatch(kind, path.path or "/")


def _convert_http_routes(snapshot: Snapshot, classes: Classes) -> Iterator[ProxyRoute]:
    """Yield a route for each rule of each HTTPRoute, at each listener that may admit it.

    All Gateways count, also those that the settings do not list. If pic has not read a route's
    namespace, it assumes that the namespace's labels satisfy every selector.
    """
    # `partial` means that there may be Gateways that pic has not read.
    partial = any(unreadable.kind == names.GATEWAY for unreadable in snapshot.all_unreadable)
    namespaces = snapshot.namespaces or ()
    files = snapshot.files
    read_namespaces = {namespace.name for namespace in namespaces}
    with_selectors = Parents(
        snapshot.gateways, namespaces, [_EVERY_GATEWAY], partial=partial, files=files
    )
    without_selectors = Parents(
        snapshot.gateways, (), [_EVERY_GATEWAY], partial=partial, files=files
    )
    without_selectors.assumes_labels = True
    for source in (*snapshot.ingresses, *snapshot.unchosen):
        if source.route is None:
            continue
        parents = with_selectors if source.namespace in read_namespaces else without_selectors
        hostnames = [_normalise_hostname(host) for host in source.hosts] or [EVERY_HOST]
        attached, _ = parents.find_attachments(source.route, source.namespace, hostnames)
        for attachment in attached:
            software = classes.find_gateway_software(attachment.listener.gateway.source.class_name)
            for rule in source.route.proxy_rules:
                yield ProxyRoute(
                    source.about,
                    attachment.host,
                    rule=rule,
                    software=software,
                    class_name="",
                    annotations=source.annotations,
                    source=source,
                    listener=attachment.listener,
                )


def _convert_ingress_route(route: IngressRoute) -> Iterator[ProxyRoute]:
    """Yield a route for each rule of an IngressRoute, and each host that the rule names.

    A rule that pic cannot parse gets an unknown filter, and one that tests the client's address
    counts as an address list. A rule that is not confined to certain hosts yields one route for
    `EVERY_HOST`.
    """
    for rule in route.rules:
        term = traefik_rules.parse(rule.expression)
        filters = list(rule.filters)
        if not traefik_rules.is_readable(term):
            filters.append(Filter(FilterKind.UNKNOWN, formats.UNPARSED_RULE, "pic cannot parse"))
        if traefik_rules.checks_address(term):
            filters.append(Filter(FilterKind.ADDRESS_LIST, formats.CLIENT_IP_MATCHER))
        for host in sorted(traefik_rules.find_hosts(term) or [EVERY_HOST]):
            yield ProxyRoute(
                Ref(INGRESS_ROUTE, route.namespace, route.name),
                host,
                rule=replace(rule, filters=tuple(filters)),
                software=OF_INGRESS_ROUTES,
                class_name=route.class_name,
                annotations=dict(route.annotations),
                entry_points=frozenset(route.entry_points),
                parents=tuple(
                    Ref(INGRESS_ROUTE, parent.namespace, parent.name) for parent in route.parents
                ),
                pic_keys=route.pic_keys,
            )


def _convert_unreadable(broken: Unreadable) -> Iterator[ProxyRoute]:
    """Yield a route with an unknown filter for each host of an object that pic cannot parse."""
    unknown = Filter(FilterKind.UNKNOWN, formats.UNPARSED_SPEC, "pic cannot parse")
    # It may match any path. `conditional` keeps it from counting as a route that takes them all.
    rule = ProxyRule(paths=(replace(EVERY_PATH, conditional=True),), filters=(unknown,))
    software = OF_INGRESS_ROUTES if broken.kind == INGRESS_ROUTE else Software("", broken.kind)
    for host in broken.hosts:
        about = Ref(broken.kind, broken.namespace, broken.name)
        yield ProxyRoute(about, _normalise_hostname(host), rule=rule, software=software)
