"""Tells what a visitor of a host reaches at its proxy, and what stands in front of it."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, cached_property

from pic.core.frozen import frozen
from pic.model.names import INGRESS
from pic.model.notices import Ref, digest_of
from pic.model.plan import LiveResource, Resource, Snapshot
from pic.model.policy import AccessPolicy
from pic.model.proxies import Filter, FilterKind, MatchKind, PathMatch
from pic.planning.hosts.proxies import assignment, strangers
from pic.planning.hosts.proxies.assignment import RouteAssignment, ServedBy
from pic.planning.hosts.proxies.filters import Filters, asked_lists, is_trusted
from pic.planning.hosts.proxies.index import Proxy, ProxyIndex
from pic.planning.hosts.proxies.middlewares import UNREAD
from pic.planning.hosts.proxies.outages import Outages
from pic.planning.hosts.proxies.routes import EVERY_PATH, ProxyRoute, ProxyRoutes, of_traefik
from pic.planning.hosts.proxies.software import NGINX, TRAEFIK
from pic.planning.sources import selection
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.foreign import filters as keys
from pic.settings.parse import Settings

_MOST_DEFAULTS = 8
_ELSEWHERE = "It seems to be served at another address or port, but by the same controller"
_IGNORED = "That annotation is for another proxy, so this one lets everyone in"
_BY_PATH = "The rules deny its paths, but a path with ..%2F in it can get past such a rule"


@dataclass(frozen=True, eq=False)
class ServedObject:
    """An object that serves some paths of a host."""

    about: Ref
    routes: Sequence[ProxyRoute]

    @cached_property
    def paths(self) -> tuple[str, ...]:
        """Its paths as a message shows them."""
        return tuple(dict.fromkeys(path for it in self.routes for path in it.shown))

    @cached_property
    def shown(self) -> str:
        """Its name with those paths."""
        return f"{self.about.title} ({', '.join(self.paths)})"

    @cached_property
    def mark(self) -> str:
        """What the register calls it."""
        return mark_of(self.about)


def mark_of(route: Ref) -> str:
    """Return a short name for a route, since the register has little room for each host."""
    return digest_of(route.title)[:8]


def token_for(route: Ref, *parts: str) -> str:
    """Return what the register calls an approval of something at a route."""
    kind = "" if route.kind == INGRESS else f"{route.kind}/"
    return f"{kind}{route}@{digest_of(*parts)[:8]}"


@frozen
class RouteFilter:
    """A filter in front of a route.

    Attributes:
        paths: The paths at which it applies.
        doubt: Why an address list needs an approval, and does not close the host; else empty.
        is_trusted: Whether the settings vouch for it.
    """

    route: ProxyRoute
    filter: Filter
    paths: tuple[PathMatch, ...]
    doubt: str = ""
    is_trusted: bool = False

    @property
    def may_protect(self) -> bool:
        """Whether it may keep visitors of the tunnel out."""
        return not self.doubt and self.filter.kind is not FilterKind.UNLISTED

    @property
    def token(self) -> str:
        """What an approval covers: a filter with this content, in front of this route."""
        return token_for(self.route.about, self.filter.name, self.filter.content, self.doubt)

    def __str__(self) -> str:
        title, found = self.route.about.title, self.filter
        if found.kind is not FilterKind.ADDRESS_LIST:
            return f"{title} has {found.name}, which {found.detail or 'pic does not know'}"
        words = f"{title} is behind the address allow list {found.name}"
        return f"{words}. {self.doubt}" if self.doubt else words


@frozen
class VirtualHost:
    """What the visitors of a host reach at its proxy.

    Attributes:
        outages: The objects that the tunnel's port does not seem to serve, each with the reason.
        logins: The paths at which the proxy surely asks for a login, and the names of the logins.
        missing_middlewares: Those of `outages` that name a Middleware which does not exist, each with its name.
    """

    host: str
    proxy: Proxy
    served: Sequence[ServedObject]
    filters: Sequence[RouteFilter]
    outages: Mapping[Ref, str]
    logins: Sequence[tuple[ServedObject, Sequence[str]]]
    missing_middlewares: Mapping[Ref, str]

    def why_unserved(self, source: Ref) -> str:
        """Say why the proxy may not serve one of `outages` to the tunnel."""
        return f"the tunnel leads to {self.proxy.address}, which {self.outages[source]}"

    def remedy(self, source: Ref) -> str:
        """Say what to change about one of `outages`."""
        if name := self.missing_middlewares.get(source):
            return f"Create the Middleware {name}, or remove it from {source.title}"
        return f"Change the {source.kind}, or the service in {self.proxy.setting}"

    def of_kind(self, kind: FilterKind) -> list[RouteFilter]:
        """Return the filters of a kind that are known to apply, and that nobody vouches for."""
        counting = (it for it in self.filters if not it.doubt and not it.is_trusted)
        return [it for it in counting if it.filter.kind is kind]

    def open_to_strangers(self, kind: FilterKind, policy: AccessPolicy) -> list[RouteFilter]:
        """Return the filters of a kind that strangers get to under a policy of Pangolin."""
        return [it for it in self.of_kind(kind) if strangers.can_reach(it.paths, policy)]

    def bypassed(self, policy: AccessPolicy) -> list[RouteFilter]:
        """Return the address lists that strangers would pass."""
        return self.open_to_strangers(FilterKind.ADDRESS_LIST, policy)

    def unknown(self, policy: AccessPolicy) -> list[RouteFilter]:
        """Return the filters of which pic cannot tell whether strangers would pass them."""
        if not self.filters or not strangers.can_enter(policy):
            return []
        found = self.open_to_strangers(FilterKind.UNKNOWN, policy)
        found += [it for it in self.filters if it.doubt and strangers.can_reach(it.paths, policy)]
        for it in self.of_kind(FilterKind.ADDRESS_LIST):
            if not strangers.can_reach(it.paths, policy):
                found.append(replace(it, doubt=_BY_PATH))
        return found


class VirtualHosts:
    """Knows what the proxies of a stack serve."""

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self._proxies = ProxyIndex(snapshot, settings)
        self._assignment = RouteAssignment(snapshot, settings, self._proxies)
        self._routes, self._filters = ProxyRoutes(snapshot), Filters(snapshot, settings)
        self._virtual_host, self._served_by = cache(self._find), cache(self._assignment.of)
        self._filters_of = cache(self._filters.of)
        self._outages = Outages(snapshot, settings, self._filters)
        self._outage = cache(self._outages.of)
        self._missing_middleware_of = cache(self._outages.missing_middleware)
        self._defaults = cache(self._find_defaults)

    def at(self, resource: Resource | LiveResource) -> VirtualHost | None:
        """Return what a visitor of a host reaches; None if the host leads to no proxy."""
        proxy = self._proxies.of(resource)
        return self._virtual_host(resource.host, proxy) if proxy else None

    def with_former(self, virtual_host: VirtualHost, ingresses: Collection[Ref]) -> VirtualHost:
        """Add the filters that some Ingresses would have if they still had the proxy's class."""
        proxy = virtual_host.proxy
        if not proxy.classes:
            return virtual_host
        former = [
            replace(it, class_name=proxy.classes[0], software=proxy.software[0])
            for it in self._routes.at(virtual_host.host)
            if it.about.kind == INGRESS
            and it.about in ingresses
            and not assignment.is_own(it, proxy)
        ]
        return replace(
            virtual_host, filters=[*virtual_host.filters, *self._route_filters(former, proxy)]
        )

    def _find(self, host: str, proxy: Proxy) -> VirtualHost:
        routes = self._reachable(host, proxy)
        here = [it for it in routes if self._served_by(it, proxy) is ServedBy.THIS_PROXY]
        served = _by_object(here)
        present = {it.about for it in served}
        absent = [it for it in routes if it.about not in present]
        return VirtualHost(
            host,
            proxy,
            served,
            [
                *self._route_filters(here, proxy),
                *self._lists_elsewhere(absent, proxy),
                *self._ignored_lists(here, proxy),
            ],
            {it.about: why for it in routes if (why := self._outage(it, proxy))},
            list(self._logins([it for it in here if not it.is_bare], proxy)),
            {it.about: name for it in routes if (name := self._missing_middleware_of(it))},
        )

    def _reachable(self, host: str, proxy: Proxy) -> list[ProxyRoute]:
        """Return the routes of a host, without those that only get what no other route takes."""
        routes = self._routes.at(host)
        taking = [it for it in routes if it.host == host and self._takes_every_path(it, proxy)]
        if priority := max(map(_least_priority, taking), default=0):
            return [it for it in routes if not self._is_fallback(it, host, proxy, priority)]
        return [*routes, *self._defaults(proxy)]

    def _find_defaults(self, proxy: Proxy) -> list[ProxyRoute]:
        """Return the default backends. Every host would name them all, so one stands for many."""
        found: list[ProxyRoute] = []
        alike: dict[object, list[ProxyRoute]] = defaultdict(list)
        for route in self._routes.defaults():
            served_by = self._served_by(route, proxy)
            if served_by is ServedBy.THIS_PROXY and not (
                self._filters_of(route, proxy) or asked_lists(route)
            ):
                wishes = (it for it in route.annotations.items() if it[0].startswith(PREFIX))
                alike[route.class_name, frozenset(wishes)].append(route)
            elif served_by is not ServedBy.ANOTHER_PROXY:
                found.append(route)
        return [*found, *(route for group in alike.values() for route in _folded(group))]

    def _takes_every_path(self, route: ProxyRoute, proxy: Proxy) -> bool:
        if (
            not assignment.is_own(route, proxy)
            or self._served_by(route, proxy) is not ServedBy.THIS_PROXY
        ):
            return False
        # Traefik drops the route if a Middleware that pic cannot read does not exist.
        has_unread = any(it.detail == UNREAD for it in self._filters_of(route, proxy))
        if has_unread or self._is_down(route, proxy):
            return False
        if route.source and selection.ignored(route.source):
            return False
        if route.software.name == TRAEFIK and _has_expressions(route):
            return False
        return any(
            it.path == "/"
            and not it.conditional
            and it.kind in (MatchKind.PREFIX, MatchKind.ELEMENTS)
            for it in route.rule.paths
        )

    def _is_down(self, route: ProxyRoute, proxy: Proxy) -> bool:
        if self._outage(route, proxy):
            return True
        return self._outages.lacks_backend(route) and self._assignment.may_be_traefik(proxy)

    def _is_fallback(self, route: ProxyRoute, host: str, proxy: Proxy, priority: int) -> bool:
        if self._assignment.may_be_traefik(proxy):
            # Traefik prefers the higher priority, whatever the host of the rule.
            return not route.parents and 0 < route.rule.priority < priority
        # nginx and the Gateway API prefer the exact host.
        return route.host != host and (route.software.name == NGINX or route.listener is not None)

    def _route_filters(self, routes: Sequence[ProxyRoute], proxy: Proxy) -> Iterator[RouteFilter]:
        found = [(route, it) for route in routes for it in self._filters_of(route, proxy)]
        # In nginx, one such Ingress turns the paths of all others into expressions.
        is_vague = bool(found) and any(map(_has_expressions, routes))
        for route, it in found:
            paths = (EVERY_PATH,) if it.whole_host or is_vague else route.rule.paths
            yield RouteFilter(route, it, paths, is_trusted=is_trusted(it, proxy))

    def _lists_elsewhere(self, routes: Iterable[ProxyRoute], proxy: Proxy) -> Iterator[RouteFilter]:
        doubtful = [
            it for it in routes if self._served_by(it, proxy) is ServedBy.LIKELY_ANOTHER_PROXY
        ]
        for route_filter in self._route_filters(doubtful, proxy):
            if route_filter.filter.kind is FilterKind.ADDRESS_LIST:
                yield replace(route_filter, doubt=_ELSEWHERE)

    def _ignored_lists(self, routes: Iterable[ProxyRoute], proxy: Proxy) -> Iterator[RouteFilter]:
        for route in routes:
            for it in asked_lists(route):
                if it not in self._filters_of(route, proxy):
                    yield RouteFilter(route, it, route.rule.paths, _IGNORED)

    def _logins(
        self, routes: Sequence[ProxyRoute], proxy: Proxy
    ) -> Iterator[tuple[ServedObject, list[str]]]:
        asking: dict[ProxyRoute, list[str]] = {}
        for route in routes:
            found = self._filters_of(route, proxy)
            logins = [it.name for it in found if it.kind is FilterKind.LOGIN]
            if logins and not self._is_down(route, proxy):
                asking[route] = logins
        others = [it for it in routes if it not in asking and not it.is_default]
        sure = [
            route
            for route in asking
            if assignment.is_own(route, proxy) or route.source is None
            if not route.is_default and not any(_may_replace(it, route) for it in others)
        ]
        for served in _by_object(sure):
            yield served, sorted({name for it in served.routes for name in asking[it]})


def _folded(defaults: Sequence[ProxyRoute]) -> Sequence[ProxyRoute]:
    rest = defaults[_MOST_DEFAULTS:]
    if len(rest) < 2:
        return defaults
    # An approval names this object, so it ends when the others change.
    name = digest_of(*(it.about.title for it in rest))
    about = Ref(INGRESS, "", name, shown=f"{len(rest)} Ingresses such as {rest[0].about}")
    return [*defaults[:_MOST_DEFAULTS], replace(rest[0], about=about)]


def _by_object(routes: Iterable[ProxyRoute]) -> list[ServedObject]:
    grouped: dict[Ref, list[ProxyRoute]] = defaultdict(list)
    for route in routes:
        grouped[route.about].append(route)
    return [ServedObject(about, grouped[about]) for about in sorted(grouped)]


def _has_expressions(route: ProxyRoute) -> bool:
    return keys.has_expressions(route.annotations, route.software.tables)


def _has_priority(route: ProxyRoute) -> bool:
    return bool(of_traefik(route.annotations, "router.priority"))


def _least_priority(route: ProxyRoute) -> int:
    """Return the priority that Traefik gives a route at least; 0 if it may lose to any route."""
    written = ",".join(of_traefik(route.annotations, "router.priority"))
    if route.software.name != TRAEFIK or not written:
        # The default is the length of the rule, which contains the host.
        return len(route.host)
    # Traefik ignores the annotation on an HTTPRoute.
    is_plain = route.listener is None and re.fullmatch(r"[1-9][0-9]{0,8}", written)
    return int(written) if is_plain else 0


def _may_replace(other: ProxyRoute, route: ProxyRoute) -> bool:
    """Say whether another route may answer at the very paths of a route."""
    is_alike = other.source and (other.software, other.host) == (route.software, route.host)
    longer_wins = is_alike and not (_has_priority(other) or _has_priority(route))
    for theirs in other.rule.paths:
        if theirs.kind is MatchKind.EXPRESSION:
            return True
        for own in route.rule.paths:
            if own.path == theirs.path or (own.path.startswith(theirs.path) and not longer_wins):
                return True
    return False
