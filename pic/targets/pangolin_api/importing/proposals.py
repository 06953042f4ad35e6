"""Proposes the annotations under which pic would keep a resource as it is. No I/O.

A proposal is only a guess until a plan has confirmed it, so this module refuses only resources that
it cannot write down. Requests keep their way: a host behind a proxy opts in with the annotation
`enabled` on an object of that proxy, and any other host gets a new Ingress. A backend that is no
Service of the cluster keeps its address, through a new Service of the type ExternalName.
"""

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from pic.core import lists, wording
from pic.core.json_values import Raw
from pic.model import names
from pic.model.access_control.policy import lets_everyone_in
from pic.model.backends import Backend
from pic.model.ingress import Ingress, Key, ParentRef, Service
from pic.model.notices import Ref
from pic.model.published import BY_ID
from pic.model.resources import LiveResource
from pic.planning.hosts import reached
from pic.planning.hosts.gateway.attachment import find_gateway_entry
from pic.planning.hosts.proxies.proxy_service import without_reserved_annotations
from pic.planning.sources import selection
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.paths import format_as_written
from pic.settings import addresses
from pic.settings.kinds import NAMESPACE
from pic.settings.parse import Settings
from pic.settings.proxy_entries import ControllerEntry, GatewayDestination, GatewayEntry
from pic.targets.pangolin_api.importing import target_annotations
from pic.targets.pangolin_api.importing.destinations import Destination
from pic.targets.pangolin_api.importing.external_services import ExternalServices
from pic.targets.pangolin_api.importing.target_annotations import SCHEMES, Values

# The names of annotations whose value may be secret, such as a dashboard's key for an API.
SECRET_NAME = re.compile(r"header|snippet|token|passw|key$", re.IGNORECASE)
_PLAIN_ITEM = re.compile(r"[\w*][\w*@./ -]*[\w*]")


class CannotMoveError(Exception):
    """pic cannot take over a resource as it is. The message says why."""


class Edit(NamedTuple):
    """Annotations for one object.

    Attributes:
        spec: The spec of a new object; None for an object that exists.
        hosts: The hosts that an existing object names.
    """

    about: Ref
    annotations: Mapping[str, str]
    spec: Raw | None = None
    hosts: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class ProposedMove:
    """The edits and settings that pic needs in order to take over one resource.

    Attributes:
        entry: The entry that `pic:controllers` or `pic:gateways` lacks; None if they lack none.
        addresses: The entries of `pic:addressPolicy` that it needs, each with its namespace.
    """

    host: str
    edits: Sequence[Edit]
    entry: ControllerEntry | GatewayEntry | None = None
    addresses: Sequence[tuple[str, str]] = ()

    def adds_other_source(self, existing: Collection[Key]) -> bool:
        """Say whether it writes an Ingress that is none of some existing ones."""
        written = (edit.about for edit in self.edits if edit.spec)
        return any(about.kind == names.INGRESS and about.key not in existing for about in written)

    def check_shared_objects(self, edits: Mapping[str, Sequence[Edit]]) -> None:
        """Raise a `CannotMoveError` if an edited object has a host that lacks the same edit.

        Annotations apply to all hosts of an Ingress, so all of those hosts must move together.
        `edits` has the edits of every proposal, by host.
        """
        for edit in self.edits:
            if others := [host for host in edit.hosts if edit not in edits.get(host, ())]:
                raise CannotMoveError(
                    f"{edit.about.title} also has {others[0]}, which cannot move with the same"
                    " annotations. Split that object"
                )


class _ServiceBackend(NamedTuple):
    """A backend, with the Service and the port by which an object names it."""

    backend: Backend
    service: Service
    port: int


def propose_move(
    live: LiveResource, destination: Destination, settings: Settings, external: ExternalServices
) -> ProposedMove:
    """Return the proposal for a public resource that pic has read completely.

    Raises:
        CannotMoveError: No object of the cluster could describe it.
    """
    backends = live.spec.targets
    tunnel = live.spec.tunnel
    if not backends:
        raise CannotMoveError("it has no enabled target")
    if tunnel is None:
        raise CannotMoveError("its sites have different targets, and pic gives each the same")
    if closed := next((backend for backend in backends if backend.is_closed), None):
        raise CannotMoveError(
            f"its path {format_as_written(closed.path, closed.match)} is closed, which an Ingress"
            " cannot say. Replace that target with a rule that denies the path"
        )
    matches = [reached.make_path_match(backend) for backend in backends]
    if len(set(matches)) < len(matches):
        raise CannotMoveError(
            "it has several targets for one path, and pic can give a path only one. Keep one of"
            " them, or put one Service in front of them"
        )
    _check_cluster_domain(destination, settings)

    values: dict[str, object] = {}
    has_own_tunnel = any(controller.tunnel for controller in settings.controllers) or any(
        gateway.tunnel for gateway in settings.gateways
    )
    # A plain address means something only at its site. So its tunnel is named, whatever the stack's
    # default will be.
    keeps_address = not all(map(destination.get_endpoint, backends))
    if keeps_address or has_own_tunnel or tunnel.name != settings.default_tunnel:
        values["tunnel-name"] = join_names(
            [destination.site_titles.get(site, site) for site in tunnel.sites], ", "
        )
    if destination.proxy and not live.port:
        host_values = {**values, **_build_host_annotations(live)}
        return _propose_behind_proxy(live, destination, host_values, settings)
    return _propose_direct(live, destination, values, settings, external)


def _check_cluster_domain(destination: Destination, settings: Settings) -> None:
    """Raise a `CannotMoveError` if a backend's domain after `.svc.` is not `pic:clusterDomain`."""
    for address, _ in destination.endpoints:
        domain = address.lower().partition(".svc.")[2]
        if domain and domain != settings.cluster_domain:
            raise CannotMoveError(
                f"pic would end {address} in {settings.cluster_domain}. If this cluster's domain is"
                f" {domain}, add --config clusterDomain={domain}"
            )


def _propose_direct(
    live: LiveResource,
    destination: Destination,
    values: Values,
    settings: Settings,
    external: ExternalServices,
) -> ProposedMove:
    """Return the proposal for a port, or for a host whose backends are no proxy.

    A port gets an annotation on its Service, and a host gets new Ingresses. A backend that is no
    Service gets an ExternalName Service first.
    """
    namespace = _choose_namespace(destination, settings, external)
    service_backends: list[_ServiceBackend] = []
    new_services: dict[Ref, Edit] = {}
    needed_addresses = []
    for backend in live.spec.targets:
        if endpoint := destination.get_endpoint(backend):
            service_backends.append(_ServiceBackend(backend, *endpoint))
            continue
        address = _format_external_name(backend)
        # The annotations of a port say its site, so each port needs a Service of its own.
        about = external.reserve_name(
            namespace, subject=live.host if live.port else address, address=address
        )
        new_services[about] = Edit(
            about, annotations={}, spec={"type": "ExternalName", "externalName": address}
        )
        service_backends.append(
            _ServiceBackend(backend, Service(namespace, about.name), backend.port)
        )
        # `pic:addressPolicy` must allow an IP address, and a name unless all names are allowed.
        if addresses.is_ipv4(address) or not settings.allow_external_name:
            check_port = backend.health.port if backend.health else None
            ports = (backend.port, check_port)
            needed_addresses += [(namespace, f"{address}:{number}") for number in ports if number]

    edits = []
    if external.is_new and namespace == external.namespace:
        edits.append(Edit(Ref(NAMESPACE, "", namespace), annotations={}, spec={}))
    if port := live.port:
        about = Ref(names.SERVICE, namespace, service_backends[0].service.name)
        port_annotation = {f"{port.protocol}-ports": f"{port.number}:{service_backends[0].port}"}
        spec = new_services[about].spec if about in new_services else None
        edits.append(Edit(about, _serialise_annotations({**values, **port_annotation}), spec))
    else:
        edits += new_services.values()
        host_values = {**values, **_build_host_annotations(live)}
        edits += _build_new_ingresses(live, service_backends, host_values, settings)
    return ProposedMove(live.host, edits, addresses=needed_addresses)


def _choose_namespace(
    destination: Destination, settings: Settings, external: ExternalServices
) -> str:
    """Return the namespace of a resource's Services, or the chosen one if it leads to none."""
    found = {endpoint.service.namespace for endpoint in destination.endpoints.values()}
    if len(found) > 1:
        raise CannotMoveError("it leads to several namespaces, and an Ingress has only one")
    if found:
        return found.pop()
    if settings.namespaces and external.namespace not in settings.namespaces:
        raise CannotMoveError(
            f"its objects would go into the namespace {external.namespace}, which"
            f" {wording.name_setting('namespaces')} leaves out. Choose another with --namespace"
        )
    return external.namespace


def _format_external_name(backend: Backend) -> str:
    """Return the address of a backend as the `externalName` of a Service."""
    try:
        return addresses.normalise(backend.ip)
    except names.UnusableHostError as error:
        why = "it is an IPv6 address" if ":" in backend.ip else error
        raise CannotMoveError(
            f"no Service can lead to {backend.ip}, because {why}. Give the target an IPv4 address"
            " or another name"
        ) from error


def _build_host_annotations(live: LiveResource) -> Values:
    """Return the annotations of a whole host. A password gets none, since nobody can read it."""
    policy = live.policy
    values: dict[str, object] = {
        # Also for false, so that `pic:defaultLogin` adds no login.
        "sso": str(policy.sso).lower(),
        "sso-roles": _format_list(policy.roles) if policy.sso else None,
        "sso-users": _format_list(policy.users) if policy.sso else None,
        "whitelist-emails": _format_list(policy.emails or ()),
        "block-access": policy.blocked,
    }
    # In an annotation, a rule that lets everyone in would look intended.
    if not lets_everyone_in(policy.rules):
        items = (_quote_list_item(rule.for_annotation) for rule in policy.rules)
        values["rules"] = "".join(f"- {item}\n" for item in items)
    options = live.spec.access.pass_through
    values |= {option.annotation: value for option, value in options.items()}
    # `sso-provider` would turn on the login, and cannot name a provider by its id.
    if not policy.sso or options.provider.startswith(BY_ID):
        values["sso-provider"] = None
    return values


def _propose_behind_proxy(
    live: LiveResource, destination: Destination, values: Values, settings: Settings
) -> ProposedMove:
    """Return the proposal for a host whose backend is a proxy, such as Traefik.

    Behind a Gateway, the annotations go onto the host's routes. Behind an ingress controller, they
    go onto the host's Ingress, or else onto a new one. The proposal also has the entry for
    `pic:gateways` or `pic:controllers`, if the settings lack the proxy.
    """
    host = live.host
    proxy_service = _format_proxy_service(destination)
    scheme = SCHEMES.get(live.spec.targets[0].method)
    routes = [route for route in destination.routes if route.host == host]
    if not routes:
        raise CannotMoveError(f"its requests reach no route for {host} that pic can see")
    annotations = _serialise_annotations({"enabled": True, **values})
    annotations = {key: annotations[key] for key in without_reserved_annotations(annotations)}
    sources = {route.about: route.source for route in routes}
    edits = [
        Edit(about, annotations, hosts=source.hosts) for about, source in sources.items() if source
    ]

    classes = destination.proxy.classes if destination.proxy else ()
    listeners = [route.listener for route in routes if route.listener]
    if listeners and (len(listeners) == len(routes) or not classes):
        gateway = listeners[0].gateway.source.about
        if find_gateway_entry(
            ParentRef(gateway.kind, gateway.namespace, gateway.name), settings.gateways
        ):
            return ProposedMove(host, edits)
        # Without this, pic would expose every route of the Gateway.
        edits.append(Edit(gateway, _serialise_annotations({"enabled": "false"})))
        entry = GatewayEntry(
            gateway=str(gateway),
            tunnel="",
            target=GatewayDestination.GATEWAY,
            service=proxy_service,
            scheme=scheme,
        )
        return ProposedMove(host, edits, entry)
    if not classes:
        raise CannotMoveError(f"pic knows no ingress class of the proxy at {proxy_service}")

    class_name = next(
        (route.class_name for route in routes if route.class_name in classes), classes[0]
    )
    ingress = routes[0].source
    if not (ingress and len(sources) == 1 and _can_annotate(ingress, host, class_name)):
        # An Ingress without `http` opts in the whole host, and no other host of those objects.
        about = Ref(names.INGRESS, routes[0].about.namespace, f"pangolin-{host}")
        spec = {"ingressClassName": class_name, "rules": [{"host": host}]}
        edits = [Edit(about, annotations, spec)]
    if any(controller.class_name == class_name for controller in settings.controllers):
        return ProposedMove(host, edits)
    return ProposedMove(host, edits, ControllerEntry(class_name, proxy_service, scheme=scheme))


def _can_annotate(source: Ingress, host: str, class_name: str) -> bool:
    """Say whether the annotations of a host can go onto the object that already routes it.

    The object must have no other host, and must be of the proxy's ingress class. Its manifest may
    be printed, so the object must also have no annotation that may be secret.
    """
    if source.hosts != (host,):
        return False
    if any(map(SECRET_NAME.search, source.annotations)):
        return False
    return selection.get_class_name(source) == class_name


def _format_proxy_service(destination: Destination) -> str:
    """Return the Service of a host's proxy as the settings name it, such as `edge/traefik:443`."""
    endpoints = [destination.get_endpoint(backend) for backend in destination.backends]
    endpoint = endpoints[0]
    if endpoint is None or any(other != endpoint for other in endpoints):
        raise CannotMoveError("it leads to a proxy and elsewhere, and a proxy gets the whole host")
    return f"{endpoint.service.namespace}/{endpoint.service.name}:{endpoint.port}"


def _build_new_ingresses(
    live: LiveResource,
    service_backends: Iterable[_ServiceBackend],
    values: Values,
    settings: Settings,
) -> Iterator[Edit]:
    """Yield one Ingress, or several if the backends need different annotations."""
    paths_by_annotations: dict[tuple[tuple[str, str], ...], list[Raw]] = {}
    namespace = ""
    for backend, service, port in service_backends:
        namespace = service.namespace
        path, path_type = target_annotations.compute_ingress_path(backend)
        backend_values = target_annotations.build_annotations(backend, service, settings)
        ingress_backend = {"service": {"name": service.name, "port": {"number": port}}}
        row = {"path": path, "pathType": path_type, "backend": ingress_backend}
        annotations = _serialise_annotations({**values, **backend_values})
        paths_by_annotations.setdefault(tuple(annotations.items()), []).append(row)
    for number, (pairs, rows) in enumerate(paths_by_annotations.items(), start=1):
        name = f"pangolin{number if number > 1 else ''}-{live.host}"
        rules = [{"host": live.host, "http": {"paths": rows}}]
        spec = {"ingressClassName": settings.ingress_classes[0].rstrip("*"), "rules": rules}
        yield Edit(Ref(names.INGRESS, namespace, name), dict(pairs), spec)


def _serialise_annotations(values: Values) -> dict[str, str]:
    """Return values as annotations with their full keys. Empty and false values are left out."""
    return {
        PREFIX + key: "true" if value is True else str(value)
        for key, value in values.items()
        if value
    }


def join_names(sites: Sequence[str], separator: str) -> str:
    """Return a list of sites, with quotes only if pic would read other names without them."""
    text = separator.join(sites)
    if lists.split_items(text) == list(sites):
        return text
    return separator.join(map(_quote_list_item, sites))


def _format_list(items: Iterable[str]) -> str:
    return ", ".join(map(_quote_list_item, items))


def _quote_list_item(text: str) -> str:
    """Return an item of a list, in quotes if it could be taken for several or for a comment."""
    return text if _PLAIN_ITEM.fullmatch(text) else json.dumps(text, ensure_ascii=False)
