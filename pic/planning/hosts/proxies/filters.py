"""Finds the filters in front of a route: on the route, on its Services and on its Gateway."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pic.model import formats, names
from pic.model.proxies import ENVOY_ROUTE_FILTER, Filter, FilterKind, ProxyRule, Reference
from pic.model.snapshot import Snapshot
from pic.planning.hosts.gateway.policy_precedence import list_policy_filters
from pic.planning.hosts.proxies.index import Proxy
from pic.planning.hosts.proxies.middlewares import (
    Middlewares,
    format_middleware_name,
    is_middleware,
    normalise_middleware_name,
)
from pic.planning.hosts.proxies.routes import ProxyRoute, parse_traefik_annotation
from pic.planning.hosts.proxies.software import NGINX, TABLES, TRAEFIK, Software
from pic.planning.sources.foreign import filters as keys
from pic.planning.sources.foreign import values
from pic.settings.kinds import MIDDLEWARE
from pic.settings.parse import ForeignProtection, Settings


class Filters:
    """Reads the filters of the routes of a snapshot."""

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self.middlewares = Middlewares(snapshot.middlewares)
        self._traefik_services = snapshot.traefik_services
        self._services = snapshot.index_services()
        self._foreign_protection = settings.foreign_protection
        self._has_cluster = bool(snapshot.cluster_id)

    def list_route_filters(self, route: ProxyRoute, proxy: Proxy) -> tuple[Filter, ...]:
        """Return the filters of a route, except the harmless ones.

        An `UNLISTED` filter, such as an annotation that pic does not know, only causes a warning.
        With `foreignProtection: hold` it becomes `UNKNOWN`, which needs an approval. At a proxy
        that pic does not understand, it is left out, because the filter from
        `make_unread_proxy_filter` says the same.
        """
        found = []
        for route_filter in dict.fromkeys(self._list_all_filters(route, proxy)):
            is_unlisted = route_filter.kind is FilterKind.UNLISTED
            if route_filter.kind is FilterKind.HARMLESS or (is_unlisted and proxy.unread_software):
                continue
            if is_unlisted and self._foreign_protection is ForeignProtection.HOLD:
                found.append(replace(route_filter, kind=FilterKind.UNKNOWN))
            else:
                found.append(route_filter)
        return tuple(found)

    def make_unread_proxy_filter(self, proxy: Proxy) -> Filter | None:
        """Return the filter that stands for the policies of a proxy that pic cannot read, or None.

        Files often lack the class of a proxy that pic understands in the cluster. The filter is
        then `UNLISTED`, so that a review warns, but asks for no approval that nobody will need.
        """
        unread = proxy.unread_software
        if unread is None or self._foreign_protection is ForeignProtection.IGNORE:
            return None
        if unread.controller or self._has_cluster:
            return Filter(FilterKind.UNREAD_PROXY, unread.title, content=unread.controller)
        detail = "is not in the files. pic may be unable to read the policies of its proxy"
        return Filter(FilterKind.UNLISTED, unread.title, detail)

    def list_middleware_names(self, route: ProxyRoute) -> Iterator[str]:
        """Yield the full names of the Middlewares that Traefik looks up for a route.

        They come from the route's rule, and for an Ingress also from its annotations and those of
        its backend Services (`service.foreign`).
        """
        for rule in self._walk_nested_rules(route.rule):
            for extension in rule.extensions:
                if extension.kind == MIDDLEWARE:
                    yield format_middleware_name(extension)
        if route.about.kind != names.INGRESS:
            return
        yield from parse_traefik_annotation(route.annotations, "router.middlewares")
        for backend in route.rule.backends:
            if service := self._services.get((backend.namespace, backend.name)):
                yield from parse_traefik_annotation(dict(service.foreign), "service.middlewares")

    def _list_all_filters(self, route: ProxyRoute, proxy: Proxy) -> Iterator[Filter]:
        """Yield every filter from a route's annotations, rules, backends and policy objects.

        Harmless filters are included. A login that Traefik ignores is marked as such, so that pic
        does not rely on it.
        """
        software = route.software
        if route.about.kind == names.INGRESS and not route.class_name:
            # An Ingress without a class goes by the proxy's program. Prefer one other than nginx,
            # since Traefik can also serve the class of nginx, and then reads its own annotations.
            software = next(
                (program for program in proxy.software if program.name != NGINX), software
            )
        # These two read their annotations only on Ingresses.
        if route.about.kind == names.INGRESS or software.name not in (TRAEFIK, NGINX):
            yield from self._list_annotation_filters(
                route.annotations, "router.middlewares", software
            )
        for rule in self._walk_nested_rules(route.rule):
            yield from rule.filters
            for extension in rule.extensions:
                yield from self._list_extension_filters(extension)
            for backend in rule.backends:
                yield from self._list_backend_filters(backend, software)
        for policy_filter in _list_policy_filters(route):
            yield _downgrade_login(policy_filter) if software.name == TRAEFIK else policy_filter

    def _list_annotation_filters(
        self, annotations: Mapping[str, str | None], middlewares_key: str, software: Software
    ) -> list[Filter]:
        """Return the filters that annotations add under a proxy, including its Middlewares.

        `middlewares_key` is the Traefik annotation that lists Middlewares. An empty `software.name`
        means an unknown program. Then the annotations of all programs count.
        """
        found = list(keys.build_filters(annotations, software.tables))
        if software.name in ("", TRAEFIK):
            found += self.middlewares.list_filters(
                parse_traefik_annotation(annotations, middlewares_key)
            )
        return found

    def _walk_nested_rules(self, rule: ProxyRule) -> Iterator[ProxyRule]:
        """Yield a rule, and the rule of each TraefikService among its backends, at any depth."""
        waiting = [rule]
        seen = set()
        while waiting:
            rule = waiting.pop()
            yield rule
            for backend in rule.backends:
                # A name that ends in `@internal` is built into Traefik, and has no object.
                if (
                    backend.kind != "TraefikService"
                    or backend in seen
                    or backend.name.endswith("@internal")
                ):
                    continue
                seen.add(backend)
                # A TraefikService that pic has not read counts as an unknown filter.
                unread = ProxyRule(filters=(Filter.make_unread(backend.title),))
                waiting.append(
                    self._traefik_services.get((backend.namespace, backend.name), unread)
                )

    def _list_extension_filters(self, reference: Reference) -> Iterator[Filter]:
        """Yield the filters of a Middleware or another ExtensionRef that a rule names.

        Any other extension is an unknown filter, except Envoy Gateway's harmless HTTPRouteFilter.
        """
        if is_middleware(reference):
            yield from self.middlewares.list_filters([format_middleware_name(reference)])
        elif (reference.group, reference.kind) != ENVOY_ROUTE_FILTER:
            yield Filter.make_unread(reference.title)

    def _list_backend_filters(self, reference: Reference, software: Software) -> Iterator[Filter]:
        """Yield the filters that the annotations of a backend Service add.

        `service.foreign` has the annotations that are meant for other controllers. A login there is
        sure only for the route of an Ingress.
        """
        service = self._services.get((reference.namespace, reference.name))
        if reference.kind != names.SERVICE or service is None or not service.foreign:
            return
        for service_filter in self._list_annotation_filters(
            dict(service.foreign), "service.middlewares", software
        ):
            yield (
                service_filter
                if software.kind == names.INGRESS
                else _downgrade_login(service_filter)
            )


def find_annotated_address_lists(route: ProxyRoute) -> list[Filter]:
    """Return the address lists in the annotations of an Ingress, whichever proxy they are for.

    After a migration, an Ingress may still have the annotations of its former proxy.
    """
    if route.about.kind != names.INGRESS:
        return []
    return [
        route_filter
        for route_filter in keys.build_filters(route.annotations, TABLES)
        if route_filter.kind is FilterKind.ADDRESS_LIST
    ]


def _list_policy_filters(route: ProxyRoute) -> Iterator[Filter]:
    """Yield the filters from policy objects, like a SecurityPolicy, in front of an HTTPRoute.

    Such an object is attached to the route, its Gateway or its ListenerSet. The annotations of the
    Gateway and the ListenerSet count too. Other kinds of routes yield nothing.
    """
    if route.source is None or route.listener is None:
        return
    for found, is_replaced in list_policy_filters(route.source, route.rule.name, route.listener):
        # pic must not rely on a replaced login. In doubt, any other filter still counts.
        if not (is_replaced and found.kind in (FilterKind.LOGIN, FilterKind.EXTERNAL_CHECK)):
            yield found
    for parent in (route.listener.gateway.source, route.listener.parent):
        yield from keys.build_filters(parent.annotations, route.software.tables)


def _downgrade_login(found: Filter) -> Filter:
    """Return a login as a filter that pic does not rely on, since the proxy may ignore it.

    The kind `UNLISTED` causes a warning, and does not count as a protection. Any other filter is
    returned as it is.
    """
    if found.kind is not FilterKind.LOGIN:
        return found
    return replace(found, kind=FilterKind.UNLISTED, detail="is a login that this proxy may ignore")


def is_trusted(found: Filter, proxy: Proxy) -> bool:
    """Say whether `trusted` in a proxy's settings lists a filter whose effect pic cannot tell.

    A Middleware or another object is listed by its name. An annotation is listed as `key=value`,
    and the hash of that value must be the filter's `content`. An address list or a login never
    counts.
    """
    if found.kind in (FilterKind.ADDRESS_LIST, FilterKind.LOGIN):
        return False
    # The two names are equal for a Middleware or another object, and differ for an annotation.
    if format_trusted_name(found) == found.name:
        return found.name in map(normalise_middleware_name, proxy.trusted)
    for item in proxy.trusted:
        key, _, value = item.partition("=")
        if key == found.name and values.hash_value(value) == found.content:
            return True
    return False


def format_trusted_name(found: Filter) -> str:
    """Return the name that a user must add to the setting `trusted` to accept a filter, or "".

    For a Middleware (`apps-auth@kubernetescrd`), a class or another object (`Kind namespace/name`),
    that is its name. For an annotation, it is `prefix/key=value`. No other filter can be trusted.
    """
    if "@" in found.name or found.name.startswith(formats.CLASS_TITLE_PREFIXES):
        return found.name
    if "/" not in found.name:
        return ""
    return found.name if " " in found.name else f"{found.name}=<its value>"
