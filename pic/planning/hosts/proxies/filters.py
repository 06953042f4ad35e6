"""Finds what stands in front of a route: at the route, its Services and its Gateway."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pic.model import names
from pic.model.plan import Snapshot
from pic.model.proxies import Filter, FilterKind, ProxyRule, Reference
from pic.planning.hosts.proxies import middlewares
from pic.planning.hosts.proxies.index import Proxy
from pic.planning.hosts.proxies.middlewares import UNREAD, Middlewares
from pic.planning.hosts.proxies.routes import ProxyRoute, of_traefik
from pic.planning.hosts.proxies.software import ENVOY, NGINX, TABLES, TRAEFIK, Software
from pic.planning.sources.foreign import filters as keys
from pic.settings.kinds import MIDDLEWARE, POLICY
from pic.settings.parse import ForeignProtection, Settings

# It rewrites a path, answers by itself, or adds credentials for the backend.
_HARMLESS_EXTENSION = ("gateway.envoyproxy.io", "HTTPRouteFilter")
_OF_ENVOY = (POLICY, "ClientTrafficPolicy")


class Filters:
    """Reads the filters of the routes of a snapshot."""

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self._middlewares = Middlewares(snapshot.middlewares)
        self._traefik_services = snapshot.traefik_services
        self._services = {(it.namespace, it.name): it for it in snapshot.services or ()}
        self._is_strict = settings.foreign_protection is ForeignProtection.HOLD

    def of(self, route: ProxyRoute, proxy: Proxy) -> tuple[Filter, ...]:
        """Return the filters of a route, without those that are harmless."""
        found = []
        for it in dict.fromkeys(self._all(route, proxy)):
            if it.kind is FilterKind.HARMLESS:
                continue
            if it.kind is FilterKind.UNLISTED and self._is_strict:
                found.append(replace(it, kind=FilterKind.UNKNOWN))
            else:
                found.append(it)
        return tuple(found)

    def middlewares_of(self, route: ProxyRoute) -> Iterator[str]:
        """Yield the full names of the Middlewares that Traefik looks up for a route."""
        for rule in self._with_nested(route.rule):
            for extension in rule.extensions:
                if extension.kind == MIDDLEWARE:
                    yield middlewares.full_name(extension)
        if route.about.kind != names.INGRESS:
            return
        yield from of_traefik(route.annotations, "router.middlewares")
        for backend in route.rule.backends:
            if service := self._services.get((backend.namespace, backend.name)):
                yield from of_traefik(dict(service.foreign), "service.middlewares")

    def _all(self, route: ProxyRoute, proxy: Proxy) -> Iterator[Filter]:
        software = route.software
        if route.about.kind == names.INGRESS and not route.class_name:
            # A proxy with the class of nginx may be Traefik, which reads its own keys here.
            software = next((it for it in proxy.software if it.name != NGINX), software)
        for it in self._annotated(route.annotations, "router.middlewares", software):
            # Proxies read their annotations at Ingresses. Elsewhere, few of them do.
            if route.about.kind == names.INGRESS or software.name not in (TRAEFIK, NGINX):
                yield it if route.about.kind == names.INGRESS else _unsure(it)
        for rule in self._with_nested(route.rule):
            yield from rule.filters
            for extension in rule.extensions:
                yield from self._extension(extension, software)
            for backend in rule.backends:
                yield from self._backend(backend, software)
        for it in _policies(route):
            is_ignored = it.name.startswith(_OF_ENVOY) and software.name != ENVOY
            yield _unsure(it) if is_ignored or not software.name else it

    def _annotated(
        self, annotations: Mapping[str, str | None], middlewares_key: str, software: Software
    ) -> list[Filter]:
        found = list(keys.of(annotations, software.tables))
        if software.name in ("", TRAEFIK):
            found += self._middlewares.filters(of_traefik(annotations, middlewares_key))
        return found if software.name else [_unsure(it) for it in found]

    def _with_nested(self, rule: ProxyRule) -> Iterator[ProxyRule]:
        """Yield a rule, and the TraefikServices behind it."""
        waiting, seen = [rule], set()
        while waiting:
            rule = waiting.pop()
            yield rule
            for it in rule.backends:
                if it.kind != "TraefikService" or it in seen or it.name.endswith("@internal"):
                    continue
                seen.add(it)
                unread = ProxyRule(filters=(Filter(FilterKind.UNKNOWN, _title(it), UNREAD),))
                waiting.append(self._traefik_services.get((it.namespace, it.name), unread))

    def _extension(self, reference: Reference, software: Software) -> Iterator[Filter]:
        if reference.kind == MIDDLEWARE and reference.group.startswith(TRAEFIK):
            for it in self._middlewares.filters([middlewares.full_name(reference)]):
                yield it if software.name == TRAEFIK else _unsure(it)
        elif (reference.group, reference.kind) != _HARMLESS_EXTENSION:
            yield Filter(FilterKind.UNKNOWN, _title(reference), UNREAD)

    def _backend(self, reference: Reference, software: Software) -> Iterator[Filter]:
        service = self._services.get((reference.namespace, reference.name))
        if reference.kind != names.SERVICE or service is None or not service.foreign:
            return
        for it in self._annotated(dict(service.foreign), "service.middlewares", software):
            yield it if software.kind == names.INGRESS else _unsure(it)


def asked_lists(route: ProxyRoute) -> list[Filter]:
    """Return the address lists that an Ingress asks of any proxy, as one may after a migration."""
    if route.about.kind != names.INGRESS:
        return []
    return [it for it in keys.of(route.annotations, TABLES) if it.kind is FilterKind.ADDRESS_LIST]


def _policies(route: ProxyRoute) -> Iterator[Filter]:
    if route.source is None or route.listener is None:
        return
    own = [it for it in route.source.filters if it.section in ("", route.rule.name)]
    yield from own
    overrides = any(it.name.startswith(POLICY) for it in own)
    for head in (route.listener.gateway.head, route.listener.parent):
        for it in head.filters:
            # The SecurityPolicy of a route replaces that of its Gateway, unless it asks to merge.
            is_replaced = overrides and it.kind is FilterKind.LOGIN and it.name.startswith(POLICY)
            if it.section in ("", route.listener.spec.name) and not is_replaced:
                yield it
        yield from map(_unsure, keys.of(head.annotations, route.software.tables))


def _unsure(found: Filter) -> Filter:
    """Return a filter that the proxy may ignore. pic claims no such login."""
    if found.kind is not FilterKind.LOGIN:
        return found
    return replace(found, kind=FilterKind.UNLISTED, detail="is a login that this proxy may ignore")


def _title(reference: Reference) -> str:
    if "@" in reference.name:
        return reference.name
    return f"{reference.kind} {reference.namespace}/{reference.name}"


def is_trusted(found: Filter, proxy: Proxy) -> bool:
    """Say whether the settings vouch for a filter. They cannot vouch for an address list."""
    if found.kind not in (FilterKind.UNKNOWN, FilterKind.UNLISTED):
        return False
    if vouchable(found) == found.name:
        return found.name in map(middlewares.normalised, proxy.trusted)
    for entry in proxy.trusted:
        key, _, value = entry.partition("=")
        if key == found.name and keys.content_of(key, value) == found.content:
            return True
    return False


def vouchable(found: Filter) -> str:
    """Return how the list `trusted` names a filter; empty if it cannot."""
    if "@" in found.name:
        return found.name
    if "/" not in found.name:
        return ""
    return found.name if " " in found.name else f"{found.name}=VALUE"
