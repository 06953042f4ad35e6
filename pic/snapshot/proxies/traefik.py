"""Parses the Middlewares, IngressRoutes and TraefikServices of Traefik. No I/O.

A rule that cannot be parsed gets an unknown filter, so it affects only the hosts that it matches.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from itertools import starmap

from pic.core.json_values import MalformedError, Raw, as_int, as_map, as_str
from pic.model.ingress import Middleware
from pic.model.proxies import Filter, FilterKind, IngressRoute, ProxyRule, Reference, coarsen_ranges
from pic.model.snapshot import Snapshot
from pic.planning.dns import requests
from pic.planning.sources.annotations import LEGACY_CLASS, NAMES, PREFIX
from pic.planning.sources.unused import list_host_keys
from pic.settings.kinds import (
    INGRESS_ROUTE,
    MIDDLEWARE,
    REWRITING_MIDDLEWARES,
    SERVICE,
    TRAEFIK,
    TRAEFIK_SERVICE,
)
from pic.snapshot.loose import get_map, get_maps, get_name, get_str
from pic.snapshot.object_reader import ObjectReader
from pic.snapshot.parse import parse_identity
from pic.snapshot.projection import TO_HTTPS, hash_value, project_object
from pic.snapshot.strict import parse_list, parse_map, parse_maps

_ALLOW_LISTS = ("ipAllowList", "ipWhiteList")
# Approvals hash these annotations, so a further key would end the approvals of its routes.
_KNOWN_KEYS = frozenset(PREFIX + name for name in NAMES)


def with_traefik_objects(snapshot: Snapshot, reader: ObjectReader) -> Snapshot:
    """Return a snapshot with the objects of Traefik."""
    services: dict[tuple[str, str], ProxyRule] = {}
    for key, rule in reader.read(TRAEFIK_SERVICE, parse_traefik_service) or ():
        # Both API groups may have the name, and the version of Traefik decides which one counts.
        twin = services.get(key, ProxyRule())
        services[key] = ProxyRule(
            extensions=(*twin.extensions, *rule.extensions),
            backends=(*twin.backends, *rule.backends),
            filters=(*twin.filters, *rule.filters),
        )
    return replace(
        snapshot,
        middlewares=reader.read(MIDDLEWARE, parse_middleware) or (),
        ingress_routes=reader.read(INGRESS_ROUTE, parse_ingress_route) or (),
        traefik_services=services,
    )


def parse_middleware(body: Raw) -> Middleware:
    """Parse a Middleware. One whose spec is not a map has no type.

    Raises:
        MalformedError: Its name is not legal, or its chain cannot be followed.
    """
    namespace, name = parse_identity(body)
    spec = get_map(body, "spec")
    links = _parse_middleware_refs(parse_map(spec, "spec.chain"), namespace)
    chain = (
        link.name if "@" in link.name else f"{link.namespace}-{link.name}@kubernetescrd"
        for link in links
    )
    ranges: list[str] = []
    for key in _ALLOW_LISTS:
        listed = get_map(spec, key).get("sourceRange")
        if isinstance(listed, list):
            ranges += coarsen_ranges(map(as_str, listed))
    projected = get_map(project_object(MIDDLEWARE, body), "spec")
    return Middleware(
        namespace,
        name,
        types=tuple(sorted(spec)),
        chain=tuple(chain),
        ranges=tuple(ranges),
        plugins=tuple(sorted(get_map(spec, "plugin"))),
        spec_hash=hash_value(projected),
        changes_requests=any(starmap(_changes_requests, projected.items())),
    )


def _changes_requests(kind: str, settings: object) -> bool:
    """Say whether a Middleware changes where a request goes, or what the backend learns from it."""
    match kind:
        case "headers":
            # An older snapshot file says only that there are headers.
            return settings is True or bool(get_map(settings).get("customRequestHeaders"))
        case "redirectScheme":
            return get_str(settings, "scheme") != "https"
        case "redirectRegex":
            return settings != TO_HTTPS
        case _:
            return kind in REWRITING_MIDDLEWARES


def parse_ingress_route(body: Raw) -> IngressRoute:
    """Parse an IngressRoute, without the values of headers and queries that its rules match."""
    body = project_object(INGRESS_ROUTE, body)
    # A name with a variable of Flux is not legal, but the rules still say which hosts it has.
    namespace = get_str(body, "metadata", "namespace") or "default"
    name = get_name(body)
    title = f"{INGRESS_ROUTE} {namespace}/{name}"
    spec = get_map(body, "spec")
    written = get_map(body, "metadata", "annotations")
    annotations = {key: as_str(value) for key, value in written.items()}
    route = IngressRoute(
        namespace,
        name,
        tuple(_parse_rule(rule, namespace, title) for rule in get_maps(spec, "routes")),
        class_name=get_str(spec, "ingressClassName") or get_str(annotations, LEGACY_CLASS),
        has_tls=spec.get("tls") is not None,
        annotations=tuple((key, value) for key, value in annotations.items() if key in _KNOWN_KEYS),
        pic_keys=_list_pic_keys(annotations, get_map(body, "metadata", "labels")),
    )
    try:
        parse_maps(parse_map(body, "spec"), "spec.routes")
        parents = parse_maps(spec, "spec.parentRefs")
        return replace(
            route,
            entry_points=tuple(map(as_str, parse_list(spec, "spec.entryPoints"))),
            parents=tuple(_parse_reference(parent, INGRESS_ROUTE, namespace) for parent in parents),
        )
    except MalformedError as error:
        rules = route.rules or (ProxyRule(),)
        return replace(
            route, rules=tuple(_with_unknown_filter(rule, title, error) for rule in rules)
        )


def _list_pic_keys(annotations: Mapping[str, str], labels: Collection[str]) -> tuple[str, ...]:
    """Return the keys that seem meant for pic, first those for hosts and then those for DNS."""
    dns_keys = set(filter(requests.guess_annotation_from_label, labels))
    for key in annotations:
        if key.startswith(requests.PREFIX) or requests.guess_annotation_name(key):
            dns_keys.add(key)
    return (*list_host_keys(annotations, labels), *sorted(dns_keys))


def parse_traefik_service(body: Raw) -> tuple[tuple[str, str], ProxyRule]:
    """Return namespace and name of a TraefikService, and where it leads.

    Raises:
        MalformedError: Its name is not legal.
    """
    namespace, name = parse_identity(body)
    try:
        services = list(_list_member_services(parse_map(body, "spec")))
        rule = _with_services(ProxyRule(), services, namespace)
    except MalformedError as error:
        rule = _with_unknown_filter(ProxyRule(), f"{TRAEFIK_SERVICE} {namespace}/{name}", error)
    return (namespace, name), rule


def _list_member_services(spec: Raw) -> Iterator[Raw]:
    for key in sorted(spec):
        where = f"spec.{key}"
        if key in ("weighted", "highestRandomWeight"):
            yield from parse_maps(as_map(spec[key], where), f"{where}.services")
        elif key == "mirroring":
            # Visitors never get the response of a mirror.
            yield as_map(spec[key], where)
        elif key == "failover":
            for role in ("service", "fallback"):
                yield as_map(as_map(spec[key], where).get(role), f"{where}.{role}")
        else:
            raise MalformedError(f"pic does not know {where}")


def _parse_rule(body: Raw, namespace: str, title: str) -> ProxyRule:
    rule = ProxyRule(expression=get_str(body, "match"), priority=as_int(body.get("priority")) or 0)
    try:
        rule = replace(rule, extensions=_parse_middleware_refs(body, namespace))
        rule = _with_services(rule, parse_maps(body, "services"), namespace)
    except MalformedError as error:
        return _with_unknown_filter(rule, title, error)
    return rule if rule.expression else _with_unknown_filter(rule, title, "a route has no match")


def _with_services(rule: ProxyRule, services: list[Raw], namespace: str) -> ProxyRule:
    extensions = list(rule.extensions)
    backends = []
    for service in services:
        backends.append(_parse_reference(service, get_str(service, "kind") or SERVICE, namespace))
        extensions += _parse_middleware_refs(service, namespace)
    return replace(rule, extensions=tuple(extensions), backends=tuple(backends))


def _parse_middleware_refs(holder: Raw, namespace: str) -> tuple[Reference, ...]:
    named = parse_maps(holder, "middlewares")
    return tuple(_parse_reference(reference, MIDDLEWARE, namespace) for reference in named)


def _parse_reference(body: Raw, kind: str, namespace: str) -> Reference:
    name = get_str(body, "name")
    if not name:
        raise MalformedError(f"a reference to a {kind} has no name")
    group = "" if kind == SERVICE else TRAEFIK
    return Reference(group, kind, get_str(body, "namespace") or namespace, name)


def _with_unknown_filter(rule: ProxyRule, title: str, problem: MalformedError | str) -> ProxyRule:
    unknown = Filter(FilterKind.UNKNOWN, title, f"cannot be read ({problem})")
    return replace(rule, filters=(unknown,))
