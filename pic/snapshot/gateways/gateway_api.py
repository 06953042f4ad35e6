"""Parses the objects of the Gateway API together: routes, their parents, grants and policies."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import partial

from pic.core.json_values import Raw
from pic.model.gateways import Gateway, Installation
from pic.model.ingress import Ingress
from pic.model.proxies import Filter
from pic.model.snapshot import Snapshot
from pic.settings.kinds import GATEWAY, GATEWAY_CLASS, GRANT, HTTP_ROUTE, LISTENER_SET
from pic.snapshot.gateways import gateway, http_route
from pic.snapshot.loose import get_map, get_str
from pic.snapshot.object_reader import ObjectReader
from pic.snapshot.parse import PROXY_LABELS, parse_identity
from pic.snapshot.projection import project_object
from pic.snapshot.proxies import backend_tls, listeners
from pic.snapshot.proxies.policies import Policies


def with_gateway_objects(snapshot: Snapshot, reader: ObjectReader) -> Snapshot:
    """Return a snapshot with the routes, Gateways, GatewayClasses, grants and policies."""
    policies = Policies(reader)
    read = reader.read(GATEWAY_CLASS, _parse_gateway_class) or ()
    classes = {name: controller for name, controller, _ in read}
    installations = {name: installation for name, _, installation in read}
    routes = (
        _with_filters(route, policies.find_filters(route))
        for route in reader.read_sources(HTTP_ROUTE, http_route.parse_route)
    )
    tls_policies = backend_tls.TlsPolicies(snapshot.services or (), reader)
    return replace(
        snapshot,
        ingresses=(*snapshot.ingresses, *map(tls_policies.with_backend_policies, routes)),
        gateways=tuple(
            parent._replace(
                installation=installations.get(parent.source.class_name, parent.installation)
            )
            for parent in _parse_parents(reader, policies, classes)
        ),
        gateway_classes=classes,
        grants=reader.read(GRANT, gateway.parse_grant) or (),
    )


def _parse_gateway_class(body: Raw) -> tuple[str, str, Installation]:
    namespaces = (
        get_str(body, "metadata", "annotations", "meta.helm.sh/release-namespace"),
        get_str(body, "spec", "parametersRef", "namespace"),
    )
    written = get_map(body, "metadata", "labels")
    labels = tuple((key, get_str(written, key)) for key in PROXY_LABELS if key in written)
    installation = Installation(tuple(filter(None, namespaces)), labels)
    return (
        parse_identity(body, namespaced=False)[1],
        get_str(body, "spec", "controllerName"),
        installation,
    )


def _parse_parents(
    reader: ObjectReader, policies: Policies, classes: Mapping[str, str]
) -> Iterator[Gateway]:
    """Yield the Gateways and the ListenerSets, with the filters in front of their listeners."""
    gateways = reader.read(GATEWAY, partial(_parse_parent_and_spec, GATEWAY)) or ()
    sets = reader.read(LISTENER_SET, partial(_parse_parent_and_spec, LISTENER_SET)) or ()
    by_key = {
        (GATEWAY, parent.source.namespace, parent.source.name): (parent.source, spec)
        for parent, spec in gateways
    }
    for parent, spec in (*gateways, *sets):
        head = parent.source
        gateway_spec = spec
        if parent.parent and parent.parent.key in by_key:
            head, gateway_spec = by_key[parent.parent.key]
        controller = classes.get(head.class_name) or head.class_name
        found = (
            *policies.find_parent_filters(parent, head, controller),
            *listeners.parse_filters(
                spec, parent.source.about.title, gateway_spec, head.about.title
            ),
        )
        yield parent._replace(source=_with_filters(parent.source, found))


def _parse_parent_and_spec(kind: str, body: Raw) -> tuple[Gateway, Raw]:
    parsed = gateway.parse_gateway(body) if kind == GATEWAY else gateway.parse_listener_set(body)
    spec = get_map(project_object(kind, body), "spec")
    head = replace(parsed.source, class_name=get_str(spec, "gatewayClassName"))
    return parsed._replace(source=head), spec


def _with_filters(head: Ingress, filters: Iterable[Filter]) -> Ingress:
    found = sorted(
        set(filters),
        key=lambda proxy_filter: (
            proxy_filter.name,
            proxy_filter.section,
            proxy_filter.kind,
            proxy_filter.detail,
        ),
    )
    return replace(head, filters=tuple(found)) if found else head
