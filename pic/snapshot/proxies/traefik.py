"""Parses the Middlewares, IngressRoutes and TraefikServices of Traefik. No I/O.

A rule that cannot be parsed gets an unknown filter, so it affects only the hosts that it matches.
"""

from collections.abc import Iterator
from dataclasses import replace

from pic.core.json_values import MalformedError, Raw, integer, mapping, text
from pic.model.ingress import Middleware
from pic.model.plan import Snapshot
from pic.model.proxies import Filter, FilterKind, IngressRoute, ProxyRule, Reference, coarse_ranges
from pic.planning.sources.annotations import LEGACY_CLASS, PREFIX
from pic.settings.kinds import INGRESS_ROUTE, MIDDLEWARE, SERVICE, TRAEFIK, TRAEFIK_SERVICE
from pic.snapshot.loose import maps_at, name_of, part, word
from pic.snapshot.object_reader import ObjectReader
from pic.snapshot.parse import identity
from pic.snapshot.projection import hashed, projected
from pic.snapshot.strict import list_field, map_field, maps_field

_ALLOW_LISTS = ("ipAllowList", "ipWhiteList")


def added_to(snapshot: Snapshot, reader: ObjectReader) -> Snapshot:
    """Return a snapshot with the objects of Traefik."""
    services: dict[tuple[str, str], ProxyRule] = {}
    for key, rule in reader.read(TRAEFIK_SERVICE, traefik_service) or ():
        # Both API groups may have the name, and the version of Traefik decides which one counts.
        twin = services.get(key, ProxyRule())
        services[key] = ProxyRule(
            extensions=(*twin.extensions, *rule.extensions),
            backends=(*twin.backends, *rule.backends),
            filters=(*twin.filters, *rule.filters),
        )
    return replace(
        snapshot,
        middlewares=reader.read(MIDDLEWARE, middleware) or (),
        ingress_routes=reader.read(INGRESS_ROUTE, ingress_route) or (),
        traefik_services=services,
    )


def middleware(body: Raw) -> Middleware:
    """Parse a Middleware. One whose spec is not a map has no type.

    Raises:
        MalformedError: Its name is not legal, or its chain cannot be followed.
    """
    namespace, name = identity(body)
    spec = part(body, "spec")
    links = _middlewares(map_field(spec, "spec.chain"), namespace)
    chain = (
        it.name if "@" in it.name else f"{it.namespace}-{it.name}@kubernetescrd" for it in links
    )
    ranges: list[str] = []
    for key in _ALLOW_LISTS:
        listed = part(spec, key).get("sourceRange")
        if isinstance(listed, list):
            ranges += coarse_ranges(map(text, listed))
    return Middleware(
        namespace,
        name,
        types=tuple(sorted(spec)),
        chain=tuple(chain),
        ranges=tuple(ranges),
        plugins=tuple(sorted(part(spec, "plugin"))),
        spec_hash=hashed(projected(MIDDLEWARE, body).get("spec")),
    )


def ingress_route(body: Raw) -> IngressRoute:
    """Parse an IngressRoute, without the values of headers and queries that its rules match."""
    body = projected(INGRESS_ROUTE, body)
    # A name with a variable of Flux is not legal, but the rules still say which hosts it has.
    namespace = word(body, "metadata", "namespace") or "default"
    name = name_of(body)
    title = f"{INGRESS_ROUTE} {namespace}/{name}"
    spec = part(body, "spec")
    annotations = part(body, "metadata", "annotations")
    route = IngressRoute(
        namespace,
        name,
        tuple(_rule(it, namespace, title) for it in maps_at(spec, "routes")),
        class_name=word(spec, "ingressClassName") or word(annotations, LEGACY_CLASS),
        has_tls=spec.get("tls") is not None,
        annotations=tuple(
            (key, text(value)) for key, value in annotations.items() if key.startswith(PREFIX)
        ),
    )
    try:
        maps_field(map_field(body, "spec"), "spec.routes")
        parents = maps_field(spec, "spec.parentRefs")
        return replace(
            route,
            entry_points=tuple(map(text, list_field(spec, "spec.entryPoints"))),
            parents=tuple(_reference(it, INGRESS_ROUTE, namespace) for it in parents),
        )
    except MalformedError as error:
        rules = route.rules or (ProxyRule(),)
        return replace(route, rules=tuple(_broken(it, title, error) for it in rules))


def traefik_service(body: Raw) -> tuple[tuple[str, str], ProxyRule]:
    """Return namespace and name of a TraefikService, and where it leads.

    Raises:
        MalformedError: Its name is not legal.
    """
    namespace, name = identity(body)
    try:
        services = list(_members(map_field(body, "spec")))
        rule = _with_services(ProxyRule(), services, namespace)
    except MalformedError as error:
        rule = _broken(ProxyRule(), f"{TRAEFIK_SERVICE} {namespace}/{name}", error)
    return (namespace, name), rule


def _members(spec: Raw) -> Iterator[Raw]:
    for key in sorted(spec):
        where = f"spec.{key}"
        if key in ("weighted", "highestRandomWeight"):
            yield from maps_field(mapping(spec[key], where), f"{where}.services")
        elif key == "mirroring":
            # Visitors never get the answer of a mirror.
            yield mapping(spec[key], where)
        elif key == "failover":
            for role in ("service", "fallback"):
                yield mapping(mapping(spec[key], where).get(role), f"{where}.{role}")
        else:
            raise MalformedError(f"pic does not know {where}")


def _rule(body: Raw, namespace: str, title: str) -> ProxyRule:
    rule = ProxyRule(expression=word(body, "match"), priority=integer(body.get("priority")) or 0)
    try:
        rule = replace(rule, extensions=_middlewares(body, namespace))
        rule = _with_services(rule, maps_field(body, "services"), namespace)
    except MalformedError as error:
        return _broken(rule, title, error)
    return rule if rule.expression else _broken(rule, title, "a route has no match")


def _with_services(rule: ProxyRule, services: list[Raw], namespace: str) -> ProxyRule:
    extensions = list(rule.extensions)
    backends = []
    for service in services:
        backends.append(_reference(service, word(service, "kind") or SERVICE, namespace))
        extensions += _middlewares(service, namespace)
    return replace(rule, extensions=tuple(extensions), backends=tuple(backends))


def _middlewares(holder: Raw, namespace: str) -> tuple[Reference, ...]:
    named = maps_field(holder, "middlewares")
    return tuple(_reference(it, MIDDLEWARE, namespace) for it in named)


def _reference(body: Raw, kind: str, namespace: str) -> Reference:
    name = word(body, "name")
    if not name:
        raise MalformedError(f"a reference to a {kind} has no name")
    group = "" if kind == SERVICE else TRAEFIK
    return Reference(group, kind, word(body, "namespace") or namespace, name)


def _broken(rule: ProxyRule, title: str, problem: MalformedError | str) -> ProxyRule:
    unknown = Filter(FilterKind.UNKNOWN, title, f"cannot be read ({problem})")
    return replace(rule, filters=(unknown,))
