"""Tells which routes a proxy serves at a host, and which filters stand in front of them."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, cached_property

from pic.model import formats
from pic.model.access_control.policy import AccessPolicy
from pic.model.names import INGRESS
from pic.model.notices import Reason, Ref, Stop, make_digest
from pic.model.problems import HostProblem, Link, ReadyState
from pic.model.proxies import Filter, FilterKind, MatchKind, PathMatch, ProxyRule
from pic.model.register import hash_source
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.assignment import RouteAssignment, ServedBy, is_own_route
from pic.planning.hosts.proxies.index import Proxy, ProxyIndex
from pic.planning.hosts.proxies.routes import (
    EVERY_HOST,
    EVERY_PATH,
    ProxyRoute,
    ProxyRoutes,
    parse_traefik_annotation,
)
from pic.planning.hosts.proxies.software import NGINX, TRAEFIK
from pic.planning.sources import selection
from pic.planning.sources.annotations import PREFIX
from pic.settings.parse import ForeignProtection, Settings
lazy from pic.planning.hosts.proxies.filters import (
    Filters,
    find_annotated_address_lists,
    is_trusted,
)
lazy from pic.planning.hosts.proxies.outages import Outages
lazy from pic.planning.sources.foreign import filters as keys

UNVERIFIED = (FilterKind.UNREAD_PROXY, FilterKind.EXTERNAL_CHECK)
_MOST_DEFAULTS = 8


@dataclass(frozen=True, eq=False)
class ServedObject:
    """An Ingress, HTTPRoute or IngressRoute, with its routes that serve one host."""

    about: Ref
    routes: Sequence[ProxyRoute]

    @cached_property
    def paths(self) -> tuple[str, ...]:
        """The paths of the routes, as a message shows them."""
        return tuple(dict.fromkeys(path for route in self.routes for path in route.shown_paths))

    @cached_property
    def shown(self) -> str:
        """The object's title with its paths, for a message."""
        return f"{self.about.title} ({', '.join(self.paths)})"

    @cached_property
    def source_hash(self) -> str:
        """The short hash by which the register remembers the object."""
        return hash_source(self.about)


def make_route_token(route: Ref, *parts: str) -> str:
    """Return the token by which a digest names `parts` of a route, such as its paths."""
    return formats.format_route_token(route.kind, str(route), make_digest(*parts))


def make_approval_tokens(routes: Iterable[ProxyRoute], *content: str) -> set[str]:
    """Return the tokens by which the register remembers an approval, one for each path."""
    # A route that stands for many default backends has no namespace, and a hash for its name.
    places = (
        (route.about.namespace or route.about.name, path)
        for route in routes
        for path in route.shown_paths
    )
    return {formats.LASTING + make_digest(*place, *content) for place in places}


@dataclass(frozen=True, slots=True)
class RouteFilter:
    """A filter, such as a login or an address list, in front of one route.

    Attributes:
        paths: The paths at which the filter applies.
        doubt: Why an address list may not apply. It then needs an approval, but does not close
            the host. Empty if it surely applies.
        is_trusted: Whether `trusted` in the settings lists the filter.
    """

    route: ProxyRoute
    filter: Filter
    paths: tuple[PathMatch, ...]
    doubt: str = ""
    is_trusted: bool = False

    @property
    def is_check(self) -> bool:
        """Whether the filter is a login or an external check."""
        return self.filter.kind in (FilterKind.LOGIN, FilterKind.EXTERNAL_CHECK)

    @property
    def may_protect(self) -> bool:
        """Whether the filter may keep out visitors who come through the tunnel.

        An address list that may not apply (`doubt`) does not count. Neither does an `UNLISTED`
        filter, which is an annotation that pic does not know, or a login that the proxy may ignore.
        Nor does an unread proxy, at which pic has seen no protection.
        """
        unseen = (FilterKind.UNLISTED, FilterKind.UNREAD_PROXY)
        return not self.doubt and self.filter.kind not in unseen

    @property
    def token(self) -> str:
        """The approval token for this filter, with this content, in front of this route."""
        return make_route_token(self.route.about, self.filter.name, self.filter.content, self.doubt)

    @property
    def approvals(self) -> set[str]:
        """The tokens that the register keeps once this filter is approved for the route's paths."""
        found = self.filter
        return make_approval_tokens(
            [self.route], found.name, found.content, found.spec_hash, self.doubt
        )

    def __str__(self) -> str:
        title = self.route.about.title
        found = self.filter
        if found.kind is FilterKind.EXTERNAL_CHECK:
            return f"{title} has {found.name}, which lets another service decide who gets in"
        if found.kind is FilterKind.UNREAD_PROXY:
            return f"pic cannot read the policies of the proxy that serves {found.name}"
        text = f"{title} has {found.name}, which {found.detail or 'pic does not know'}"
        if found.kind is FilterKind.ADDRESS_LIST and not found.detail:
            text = f"{title} is behind the address allow list {found.name}"
        return f"{text}. {self.doubt}" if self.doubt else text


@dataclass(frozen=True, slots=True)
class VirtualHost:
    """All routes and filters that a proxy has for one public host.

    Attributes:
        served: The objects whose routes the tunnel's requests can reach.
        outages: Why the proxy may not serve an object to the tunnel, by object.
        logins: The routes at which the proxy surely asks for a login, with the logins' names.
        missing_middlewares: The name of a Middleware that does not exist, by the object in
            `outages` that uses it.
        foreign_protection: The setting that says whether unverified filters need an approval.
    """

    host: str
    proxy: Proxy
    served: Sequence[ServedObject]
    filters: Sequence[RouteFilter]
    outages: Mapping[Ref, str]
    logins: Sequence[tuple[ServedObject, Sequence[str]]]
    missing_middlewares: Mapping[Ref, str]
    foreign_protection: ForeignProtection

    def make_outage_problem(self, source: Ref) -> HostProblem:
        """Return the remark that says why the proxy may not serve an object to the tunnel.

        `source` must be a key of `outages`. pic only suspects the outage, so the host stays READY.
        """
        message = f"the host leads to {self.proxy.address}, which {self.outages[source]}"
        advice = self.describe_remedy(source)
        # `may_stop` marks the remark as a possible cause of failing requests.
        problem = HostProblem(Link.PROXY, ReadyState.READY, message, advice=advice, may_stop=True)
        # The plan has a notice with the same text. `repeats` lets a report show it only once.
        return replace(problem, repeats=Stop(Reason.TARGET_CANNOT, problem.text))

    def describe_remedy(self, source: Ref) -> str:
        """Return advice on how to make the proxy serve an object that it may not serve now."""
        if name := self.missing_middlewares.get(source):
            return f"Create the Middleware {name}, or remove it from {source.title}"
        return f"Change the {source.kind}, or the service in {self.proxy.setting}"

    def select_filters(self, kind: FilterKind) -> list[RouteFilter]:
        """Return the filters of a kind that surely apply, and that the settings do not trust."""
        return [
            route_filter
            for route_filter in self.filters
            if route_filter.filter.kind is kind
            and not route_filter.doubt
            and not route_filter.is_trusted
        ]

    def select_reachable_filters(self, kind: FilterKind, policy: AccessPolicy) -> list[RouteFilter]:
        """Return the filters of a kind at paths where Pangolin's policy lets strangers in."""
        return [
            route_filter
            for route_filter in self.select_filters(kind)
            if strangers.can_reach(route_filter.paths, policy)
        ]

    def find_bypassed_lists(self, policy: AccessPolicy) -> list[RouteFilter]:
        """Return the address lists that strangers would pass with the tunnel's local address."""
        return self.select_reachable_filters(FilterKind.ADDRESS_LIST, policy)

    def find_unverified_filters(self, policy: AccessPolicy) -> list[RouteFilter]:
        """Return the external checks and the unread proxy that strangers can reach, unless trusted.

        They cause a warning. With `foreignProtection: hold` they need an approval instead, but
        unlike an unknown filter they never block a host.
        """
        return [
            route_filter
            for kind in UNVERIFIED
            for route_filter in self.select_reachable_filters(kind, policy)
        ]

    def find_unknown_filters(self, policy: AccessPolicy) -> list[RouteFilter]:
        """Return the filters for which pic cannot tell whether they keep strangers out.

        Each needs an approval. There are four kinds:

        - unknown filters that strangers can reach;
        - address lists that strangers can reach, and that may not apply (`doubt`);
        - address lists at paths that Pangolin's rules deny, since a crafted path can get past them;
        - with `foreignProtection: hold`, the filters of `find_unverified_filters`.
        """
        if not self.filters or not strangers.can_enter(policy):
            return []
        found = self.select_reachable_filters(FilterKind.UNKNOWN, policy)
        found += [
            route_filter
            for route_filter in self.filters
            if route_filter.doubt and strangers.can_reach(route_filter.paths, policy)
        ]
        for address_list in self.select_filters(FilterKind.ADDRESS_LIST):
            if not strangers.can_reach(address_list.paths, policy):
                found.append(replace(address_list, doubt=formats.DENIED_BY_PATH_DOUBT))
        if self.foreign_protection is ForeignProtection.HOLD:
            found += self.find_unverified_filters(policy)
        return found


class VirtualHosts:
    """Builds the `VirtualHost` of each host whose backend is a proxy."""

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self._proxies = ProxyIndex(snapshot, settings)
        self._foreign_protection = settings.foreign_protection
        self._assignment = RouteAssignment(snapshot, settings, self._proxies)
        self._routes = ProxyRoutes(snapshot)
        self._filters = Filters(snapshot, settings)
        # Many hosts share a proxy and its routes, so each of these lookups is cached.
        self._virtual_host = cache(self._build_virtual_host)
        self._served_by = cache(self._assignment.assign_route)
        self._filters_of = cache(self._filters.list_route_filters)
        self._outages = Outages(snapshot, settings, self._filters)
        self._outage_of = cache(self._outages.describe_outage)
        self._missing_middleware_of = cache(self._outages.find_missing_middleware)
        self._default_backends = cache(self._find_default_backends)

    def find_virtual_host(self, resource: Resource | LiveResource) -> VirtualHost | None:
        """Return the virtual host behind a resource; None if its backend is no proxy."""
        proxy = self._proxies.find_proxy(resource)
        return self._virtual_host(resource.host, proxy) if proxy else None

    def with_former_filters(
        self, virtual_host: VirtualHost, ingresses: Collection[Ref]
    ) -> VirtualHost:
        """Return a virtual host plus the filters of Ingresses that have left the proxy's class.

        If one of `ingresses` changes its class, the live host still leads to the old proxy. So its
        routes are read as if they had that proxy's class, to find the filters that visitors passed
        there. A proxy without ingress classes is left as it is.
        """
        proxy = virtual_host.proxy
        if not proxy.classes:
            return virtual_host
        former = [
            replace(route, class_name=proxy.classes[0], software=proxy.software[0])
            for route in self._routes.find_routes(virtual_host.host)
            if route.about.kind == INGRESS
            and route.about in ingresses
            and not is_own_route(route, proxy)
        ]
        return replace(
            virtual_host, filters=[*virtual_host.filters, *self._list_route_filters(former, proxy)]
        )

    def _build_virtual_host(self, host: str, proxy: Proxy) -> VirtualHost:
        """Build the virtual host that a proxy has for a host.

        Its filters are those of the routes that this proxy serves, plus two kinds of address lists
        that may not apply: those of routes that another proxy probably serves, and those in
        annotations that this proxy ignores.
        """
        routes = self._find_reachable_routes(host, proxy)
        served_routes = [
            route for route in routes if self._served_by(route, proxy) is ServedBy.THIS_PROXY
        ]
        served = group_by_object(served_routes)
        served_objects = {served_object.about for served_object in served}
        unserved_routes = [route for route in routes if route.about not in served_objects]
        return VirtualHost(
            host,
            proxy,
            served,
            [
                *self._list_route_filters(served_routes, proxy),
                *self._find_doubtful_lists(served_routes, unserved_routes, proxy),
                *self._list_unread_proxy_filters(host, routes, proxy),
            ],
            outages={
                route.about: why for route in routes if (why := self._outage_of(route, proxy))
            },
            # A bare route has no backend.
            logins=list(
                self._find_sure_logins(
                    [route for route in served_routes if not route.is_bare], proxy
                )
            ),
            missing_middlewares={
                route.about: name
                for route in routes
                if (name := self._missing_middleware_of(route))
            },
            foreign_protection=self._foreign_protection,
        )

    def _find_reachable_routes(self, host: str, proxy: Proxy) -> list[ProxyRoute]:
        """Return the routes that can get a request for a host.

        If one route of the host takes every path, the routes that always lose to it, such as
        wildcard routes, get none, and neither do the default backends. Nor does a route without the
        host's name, if routes with that name have all its paths.
        """
        routes = self._routes.find_routes(host)
        routes = [route for route in routes if not self._is_shadowed(route, routes, host, proxy)]
        catch_alls = [
            route for route in routes if route.host == host and self._takes_every_path(route, proxy)
        ]
        # The priority is 0 if there is no such route, or if pic cannot tell its priority.
        if priority := max(map(_compute_lowest_priority, catch_alls), default=0):
            return [
                route for route in routes if not self._is_fallback(route, host, proxy, priority)
            ]
        return [*routes, *self._default_backends(proxy)]

    def _find_default_backends(self, proxy: Proxy) -> list[ProxyRoute]:
        """Return the default backends that a proxy may serve.

        Each host lists them all, so a long group of similar default backends is shortened. They are
        similar if they have the same class and the same annotations of pic. A default backend is
        never left out if it has a filter or an address list, or if another proxy probably serves
        it.
        """
        found: list[ProxyRoute] = []
        alike: dict[object, list[ProxyRoute]] = defaultdict(list)
        for route in self._routes.list_default_backends():
            served_by = self._served_by(route, proxy)
            if served_by is ServedBy.ANOTHER_PROXY:
                continue
            is_doubtful = served_by is ServedBy.LIKELY_ANOTHER_PROXY
            if is_doubtful or self._filters_of(route, proxy) or find_annotated_address_lists(route):
                found.append(route)
            else:
                pic_annotations = (
                    annotation
                    for annotation in route.annotations.items()
                    if annotation[0].startswith(PREFIX)
                )
                alike[route.class_name, frozenset(pic_annotations)].append(route)
        return [
            *found,
            *(route for group in alike.values() for route in _shorten_default_backends(group)),
        ]

    def _is_shadowed(
        self, route: ProxyRoute, routes: Sequence[ProxyRoute], host: str, proxy: Proxy
    ) -> bool:
        """Say whether a route loses each request to one with the same path and the host's name."""
        if route.host == host or route.source is None or _has_expressions(route):
            return False
        # Traefik prefers the longer rule, and that of a wildcard is longer than that of a host.
        is_traefik = self._assignment.may_be_traefik(proxy)
        if is_traefik and (route.host != EVERY_HOST or _has_priority(route)):
            return False
        if not (is_traefik or self._is_fallback(route, host, proxy, priority=0)):
            return False
        taken = {
            match
            for other in routes
            if (other.host, other.software, other.listener)
            == (host, route.software, route.listener)
            and other.source
            and not (other.is_bare or _has_priority(other))
            and self._is_sure(other, proxy)
            for match in other.rule.paths
            if not match.conditional
        }
        return bool(route.rule.paths) and taken.issuperset(route.rule.paths)

    def _takes_every_path(self, route: ProxyRoute, proxy: Proxy) -> bool:
        """Say whether a proxy surely serves a route, and the route matches every request."""
        # A `conditional` path needs more than the path to match, such as a header.
        return self._is_sure(route, proxy) and any(
            match.path == "/"
            and not match.conditional
            and match.kind in (MatchKind.PREFIX, MatchKind.ELEMENTS)
            for match in route.rule.paths
        )

    def _is_sure(self, route: ProxyRoute, proxy: Proxy) -> bool:
        """Say whether a proxy surely serves a route at its paths as they are written."""
        if (
            not is_own_route(route, proxy)
            or self._served_by(route, proxy) is not ServedBy.THIS_PROXY
        ):
            return False
        # Traefik drops the route if a Middleware that pic cannot read does not exist.
        has_unread = any(route_filter.is_unread for route_filter in self._filters_of(route, proxy))
        if has_unread or self._is_down(route, proxy):
            return False
        # A canary or an ACME solver does not get all requests.
        if route.source and selection.find_reason_to_ignore(route.source):
            return False
        return not (route.software.name == TRAEFIK and _has_expressions(route))

    def _is_down(self, route: ProxyRoute, proxy: Proxy) -> bool:
        """Say whether a proxy may drop a route, because of an outage or a missing backend.

        An outage is a fault such as a missing Middleware or a wrong port. A missing backend
        counts only for Traefik, which then drops the route.
        """
        if self._outage_of(route, proxy):
            return True
        return self._outages.lacks_backend(route) and self._assignment.may_be_traefik(proxy)

    def _is_fallback(self, route: ProxyRoute, host: str, proxy: Proxy, priority: int) -> bool:
        """Say whether a route always loses to the host's catch-all route, which has `priority`."""
        if self._assignment.may_be_traefik(proxy):
            # Traefik prefers the higher priority, whatever the host of the rule.
            # A priority of 0 is unset, and that of a nested IngressRoute is not comparable.
            return not route.parents and 0 < route.rule.priority < priority
        # nginx and the Gateway API prefer the exact host.
        return route.host != host and (route.software.name == NGINX or route.listener is not None)

    def _list_route_filters(
        self, routes: Sequence[ProxyRoute], proxy: Proxy
    ) -> Iterator[RouteFilter]:
        """Yield each filter of these routes, with the paths at which it applies."""
        found = [
            (route, route_filter)
            for route in routes
            for route_filter in self._filters_of(route, proxy)
        ]
        # If one Ingress uses regular expressions, nginx reads all paths of the host that way. A
        # filter may then apply at any path.
        has_expressions = bool(found) and any(map(_has_expressions, routes))
        for route, route_filter in found:
            paths = (
                (EVERY_PATH,) if route_filter.whole_host or has_expressions else route.rule.paths
            )
            yield RouteFilter(
                route, route_filter, paths, is_trusted=is_trusted(route_filter, proxy)
            )

    def _list_unread_proxy_filters(
        self, host: str, routes: Sequence[ProxyRoute], proxy: Proxy
    ) -> Iterator[RouteFilter]:
        """Yield one filter for the whole host, if pic cannot read the policies of its proxy."""
        if routes and (found := self._filters.make_unread_proxy_filter(proxy)):
            # It stands before a route for every path, so that an approval outlasts a new path.
            rule = ProxyRule(paths=(EVERY_PATH,))
            route = ProxyRoute(routes[0].about, host, rule=rule, software=routes[0].software)
            yield RouteFilter(route, found, rule.paths, is_trusted=is_trusted(found, proxy))

    def _find_doubtful_lists(
        self, served: Iterable[ProxyRoute], unserved: Iterable[ProxyRoute], proxy: Proxy
    ) -> Iterator[RouteFilter]:
        """Yield the address lists that may not apply. They need an approval, but close no host."""
        # Another proxy probably serves these routes, but this one may do so after all.
        doubtful = [
            route
            for route in unserved
            if self._served_by(route, proxy) is ServedBy.LIKELY_ANOTHER_PROXY
        ]
        for route_filter in self._list_route_filters(doubtful, proxy):
            if route_filter.filter.kind is FilterKind.ADDRESS_LIST:
                yield replace(route_filter, doubt=formats.SERVED_ELSEWHERE_DOUBT)
        # This proxy ignores another one's annotations, although the author wanted a protection.
        for route in served:
            for address_list in find_annotated_address_lists(route):
                if address_list not in self._filters_of(route, proxy):
                    yield RouteFilter(
                        route, address_list, route.rule.paths, formats.OTHER_PROXY_DOUBT
                    )

    def _find_sure_logins(
        self, routes: Sequence[ProxyRoute], proxy: Proxy
    ) -> Iterator[tuple[ServedObject, list[str]]]:
        """Yield each object whose paths surely have a login at the proxy, with the logins' names.

        A route's login does not count if another route, which has no login, may answer at the same
        paths. No login counts at a proxy that pic does not understand.
        """
        if proxy.unread_software:
            return
        with_login: dict[ProxyRoute, list[str]] = {}
        for route in routes:
            found = self._filters_of(route, proxy)
            logins = [
                route_filter.name for route_filter in found if route_filter.kind is FilterKind.LOGIN
            ]
            if logins and not self._is_down(route, proxy):
                with_login[route] = logins
        without_login = [
            route for route in routes if route not in with_login and not route.is_default
        ]
        sure = []
        for route in with_login:
            # Do not rely on a default backend, or on a route that names another class or Gateway.
            if route.is_default or (route.source and not is_own_route(route, proxy)):
                continue
            if not any(_may_replace(other, route) for other in without_login):
                sure.append(route)
        for served in group_by_object(sure):
            yield served, sorted({name for route in served.routes for name in with_login[route]})


def _shorten_default_backends(defaults: Sequence[ProxyRoute]) -> Sequence[ProxyRoute]:
    """Return the first few default backends, and one route that stands for all the rest."""
    rest = defaults[_MOST_DEFAULTS:]
    # A stand-in for a single route would shorten nothing.
    if len(rest) < 2:
        return defaults
    # An approval covers the stand-in's name, so it ends when `rest` gains or loses an Ingress.
    name = make_digest(*(route.about.title for route in rest))
    title = formats.format_default_backends(len(rest), str(rest[0].about))
    about = Ref(INGRESS, "", name, shown=title)
    return [*defaults[:_MOST_DEFAULTS], replace(rest[0], about=about)]


def group_by_object(routes: Iterable[ProxyRoute]) -> list[ServedObject]:
    """Group routes by the object that declares them, sorted by object."""
    grouped: dict[Ref, list[ProxyRoute]] = defaultdict(list)
    for route in routes:
        grouped[route.about].append(route)
    return [ServedObject(about, grouped[about]) for about in sorted(grouped)]


def _has_expressions(route: ProxyRoute) -> bool:
    """Say whether annotations turn the paths of a route into regular expressions."""
    return keys.has_expressions(route.annotations, route.software.tables)


def _has_priority(route: ProxyRoute) -> bool:
    """Say whether a route sets its Traefik priority by annotation."""
    return bool(parse_traefik_annotation(route.annotations, "router.priority"))


def _compute_lowest_priority(route: ProxyRoute) -> int:
    """Return the lowest priority that Traefik may give a route; 0 if pic cannot tell.

    That is the number in the annotation `router.priority`. Without one, it is the length of the
    host.
    """
    written = ",".join(parse_traefik_annotation(route.annotations, "router.priority"))
    if route.software.name != TRAEFIK or not written:
        # Traefik's default is the length of the rule's text, which is at least that of the host.
        return len(route.host)
    # Traefik ignores the annotation on an HTTPRoute.
    is_usable = route.listener is None and re.fullmatch(r"[1-9][0-9]{0,8}", written)
    return int(written) if is_usable else 0


def _may_replace(other: ProxyRoute, route: ProxyRoute) -> bool:
    """Say whether the proxy may prefer `other` for requests to the paths of `route`.

    That is so if `other` has a regular expression, the same path, or a prefix of the path. The
    prefix does not count where the longer path surely wins.
    """
    # The longer path surely wins between routes of one program and host that set no priority. That
    # is unknown for an IngressRoute or an unparsable object, which have no `source`.
    is_comparable = other.source and (other.software, other.host) == (route.software, route.host)
    longer_wins = is_comparable and not (_has_priority(other) or _has_priority(route))
    for theirs in other.rule.paths:
        if theirs.kind is MatchKind.EXPRESSION:
            return True
        for own in route.rule.paths:
            if own.path == theirs.path or (own.path.startswith(theirs.path) and not longer_wins):
                return True
    return False
