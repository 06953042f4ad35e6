"""Parses Kubernetes objects, which are JSON, into the values that planning uses.

Every function checks the types of the fields that it reads, because manifest files can hold
anything. It ignores all other fields, so new fields of Kubernetes do no harm. No I/O.
"""

from datetime import UTC, datetime
from functools import partial
from string import ascii_lowercase, digits

from pic.core.json_values import (
    MalformedError,
    Raw,
    RepeatedKeys,
    Unquoted,
    as_int,
    as_list,
    as_map,
    as_str,
    as_str_map,
)
from pic.core.text import describe_unfilled
from pic.model import names
from pic.model.ingress import (
    AnnotationMistakes,
    Deletion,
    Ingress,
    IngressBackend,
    IngressClass,
    IngressPath,
    Namespace,
    PathType,
    PortRules,
    ResourceBackend,
    Rule,
    Service,
    ServiceBackend,
    ServicePort,
)
from pic.model.operators import Organization, Tunnel
from pic.planning.sources.foreign import foreign_annotations as foreign
from pic.planning.sources.foreign import signs
from pic.planning.sources.foreign.balancers import SOURCE_RANGES
from pic.snapshot.loose import get_map, get_maps, get_str
from pic.snapshot.strict import parse_list, parse_map, parse_maps
lazy from pic.planning.hosts.public_ports import port_lists

DEFAULT_CLASS = "ingressclass.kubernetes.io/is-default-class"
GATEWAY_LABEL = f"{names.GATEWAY_API}/gateway-name"
# The labels by which Helm charts, Envoy Gateway and Cilium mark the Service of a proxy.
PROXY_LABELS = (
    GATEWAY_LABEL,
    "app.kubernetes.io/name",
    "app.kubernetes.io/instance",
    "app.kubernetes.io/component",
    "control-plane",
    "gateway.envoyproxy.io/owning-gateway-name",
    "gateway.envoyproxy.io/owning-gateway-namespace",
    "gateway.envoyproxy.io/owning-gatewayclass",
    "io.cilium.gateway/owning-gateway",
)
# pic writes this into the status of a route of a branch, which no controller has seen yet.
PROPOSED = "proposed by a branch"
# pic writes this phase for a namespace that does not exist. Kubernetes has no such phase.
NOT_FOUND = "NotFound"
_NOT_IN_V1 = "which networking.k8s.io/v1 does not have"
_PATH_TYPES = {kind.value: kind for kind in PathType}
_NO_SLIPS = AnnotationMistakes()
# A file in JSON has numbers and booleans where a file in YAML has `Unquoted`.
_NO_TEXT = (Unquoted, bool, int, float)
_OLD_BACKEND = ("serviceName", "servicePort")


def parse_identity(body: Raw, *, namespaced: bool = True) -> tuple[str, str]:
    """Return namespace and name. A missing namespace means `default`, as for kubectl.

    Raises:
        MalformedError: One of them is not a legal name in Kubernetes.
    """
    metadata = parse_map(body, "metadata")
    name = metadata.get("name")
    namespace = metadata.get("namespace")
    if not isinstance(name, str) or not names.is_object_name(name):
        raise _make_illegal_name_error("metadata.name", name, "-.")
    if not namespaced:
        return "", name
    namespace = "default" if namespace in (None, "") else namespace
    if not isinstance(namespace, str) or not names.is_label_name(namespace):
        raise _make_illegal_name_error("metadata.namespace", namespace, "-")
    return namespace, name


def _make_illegal_name_error(where: str, value: object, signs: str) -> MalformedError:
    """Return the error for a name that may contain lower-case letters, digits and some signs."""
    if value in (None, ""):
        return MalformedError(f"{where} is missing")
    characters = value if isinstance(value, str) else ""
    allowed = f"{ascii_lowercase}{digits}{signs}"
    wrong = next((f"it contains {char!r}" for char in characters if char not in allowed), "")
    why = describe_unfilled(as_str(value)) or wrong
    return MalformedError(f"{where} {as_str(value)!r} is not a legal name{why and f': {why}'}")


def parse_ingress(body: Raw) -> Ingress:
    """Parse an Ingress of version v1, or of v1beta1, which old files still use.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    head = parse_source_metadata(body, names.INGRESS)
    spec = parse_map(body, "spec")
    rules = parse_list(spec, "spec.rules")
    # The API server of version v1 refuses what only v1beta1 has. Kubernetes 1.22 removed v1beta1,
    # but files still use it. Objects in a listing bear no version.
    strict = body.get("apiVersion") == "networking.k8s.io/v1"
    if strict and "backend" in spec and "defaultBackend" not in spec:
        raise MalformedError(f"spec has backend, {_NOT_IN_V1}: write spec.defaultBackend")
    default = spec.get("defaultBackend", spec.get("backend"))
    default_backend = _parse_backend(default, "spec.defaultBackend", strict=strict)
    return head(
        class_name=as_str(spec.get("ingressClassName")),
        rules=tuple(
            [_parse_rule(rule, f"spec.rules[{at}]", strict=strict) for at, rule in enumerate(rules)]
        ),
        default_backend=default_backend,
        addresses=_parse_addresses(body),
        has_tls=bool(spec.get("tls")),
        has_own_address=has_own_address(body),
    )


def has_own_address(body: object) -> bool:
    """Say whether pic is the only field manager of the addresses of an Ingress."""
    if not get_map(body, "status", "loadBalancer"):
        return False
    managers = {
        get_str(entry, "manager")
        for entry in get_maps(body, "metadata", "managedFields")
        # The list is atomic, so a manager owns all of it or nothing.
        if "f:ingress" in get_map(entry, "fieldsV1", "f:status", "f:loadBalancer")
    }
    return managers == {names.STATUS_MANAGER}


def parse_source_metadata(body: Raw, kind: str) -> partial[Ingress]:
    """Parse the metadata of a source, and return a constructor that takes its other fields.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    namespace, name = parse_identity(body)
    metadata = parse_map(body, "metadata")
    labels = as_str_map(metadata.get("labels"), "metadata.labels")
    written = parse_map(metadata, "metadata.annotations")
    return partial(
        Ingress,
        kind=kind,
        namespace=namespace,
        name=name,
        uid=as_str(metadata.get("uid")) or names.derive_uid(kind, namespace, name),
        created=parse_timestamp(metadata.get("creationTimestamp")),
        labels=labels,
        # A null stays None: sso and block-access treat it differently from an absent annotation.
        annotations={
            as_str(key): None if value is None else as_str(value) for key, value in written.items()
        },
        going=parse_deletion(metadata),
        mistakes=_find_annotation_mistakes(written) if "annotations" in metadata else _NO_SLIPS,
    )


def _parse_addresses(body: Raw) -> tuple[str, ...]:
    status = parse_map(body, "status")
    balancer = status and parse_map(status, "loadBalancer")
    if not balancer:
        return ()
    items = [as_map(address, "an address") for address in parse_list(balancer, "ingress")]
    return tuple(as_str(item[key]) for item in items for key in ("hostname", "ip") if item.get(key))


def parse_timestamp(value: object) -> str:
    """Return an RFC 3339 time in UTC, so that times sort as text; empty for anything else."""
    try:
        moment = datetime.fromisoformat(as_str(value))
        moment = moment if moment.tzinfo else moment.replace(tzinfo=UTC)
        return moment.astimezone(UTC).isoformat()
    # Near year 1 or 9999, a change of the time zone leaves the range of Python's dates.
    except ValueError, OverflowError:
        return ""


def _find_annotation_mistakes(annotations: Raw) -> AnnotationMistakes:
    return AnnotationMistakes(
        tuple(as_str(key) for key, item in annotations.items() if isinstance(item, _NO_TEXT)),
        annotations.repeated if isinstance(annotations, RepeatedKeys) else (),
    )


def parse_deletion(metadata: Raw) -> Deletion | None:
    """Return the deletion of an object; None if Kubernetes is not deleting it.

    Raises:
        MalformedError: The finalizers are not a list.
    """
    finalizers = parse_list(metadata, "metadata.finalizers")
    since = metadata.get("deletionTimestamp")
    return (
        None if since is None else Deletion(parse_timestamp(since), tuple(map(as_str, finalizers)))
    )


def _parse_rule(value: object, where: str, *, strict: bool) -> Rule:
    body = as_map(value, where)
    http = parse_map(body, f"{where}.http")
    paths = parse_list(http, f"{where}.http.paths")
    parsed = [
        _parse_path(path, f"{where}.http.paths[{at}]", strict=strict)
        for at, path in enumerate(paths)
    ]
    return Rule(as_str(body.get("host")), tuple(parsed))


def _parse_path(value: object, where: str, *, strict: bool) -> IngressPath:
    body = as_map(value, where)
    # v1 requires a pathType. In v1beta1 an absent one means ImplementationSpecific.
    kind = as_str(body.get("pathType")) or PathType.IMPLEMENTATION_SPECIFIC
    if kind not in _PATH_TYPES:
        raise MalformedError(
            f"{where}.pathType {kind!r} is not one of {', '.join(sorted(_PATH_TYPES))}"
        )
    backend = _parse_backend(body.get("backend"), f"{where}.backend", strict=strict)
    return IngressPath(as_str(body.get("path")), _PATH_TYPES[kind], backend, where)


def _parse_backend(value: object, where: str, *, strict: bool) -> IngressBackend | None:
    body = as_map(value, where)
    if "resource" in body and (resource := as_map(body["resource"], f"{where}.resource")):
        return ResourceBackend(f"{as_str(resource.get('kind'))}/{as_str(resource.get('name'))}")
    if strict and "service" not in body and (old := sorted(body.keys() & _OLD_BACKEND)):
        remedy = "write service.name and service.port.number"
        raise MalformedError(f"{where} has {old[0]}, {_NOT_IN_V1}: {remedy}")
    if "serviceName" in body and not strict:
        return ServiceBackend(
            as_str(body.get("serviceName")), _parse_int_or_name(body.get("servicePort"))
        )
    ref = parse_map(body, f"{where}.service")
    return (
        ServiceBackend(as_str(ref.get("name")), _parse_port(ref.get("port"), where))
        if ref
        else None
    )


def _parse_port(value: object, where: str) -> int | str | None:
    body = as_map(value, f"{where}.service.port")
    number = body.get("number")
    name = body.get("name")
    # The API server allows only one of them, so a file with both names no port.
    if number is not None and name:
        return None
    if isinstance(number, str) and (number.strip().isdigit() or describe_unfilled(number)):
        # A port in quotes, or a variable. No port has such a name, so planning can tell the author.
        return number
    return as_str(name) if name else as_int(number)


def _parse_int_or_name(value: object) -> int | str | None:
    return value if isinstance(value, str) and value else as_int(value)


def parse_ingress_class(body: Raw) -> IngressClass:
    """Parse an IngressClass.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    _, name = parse_identity(body, namespaced=False)
    metadata = parse_map(body, "metadata")
    annotations = as_str_map(metadata.get("annotations"), "metadata.annotations")
    is_default = annotations.get(DEFAULT_CLASS) == "true"
    return IngressClass(name, is_default, get_str(body, "spec", "controller"))


def parse_service(body: Raw) -> Service:
    """Parse a Service.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    namespace, name = parse_identity(body)
    spec = parse_map(body, "spec")
    ports = parse_list(spec, "spec.ports")
    metadata = parse_map(body, "metadata")
    labels = parse_map(metadata, "metadata.labels")
    addresses = (as_str(spec.get("clusterIP")), *_parse_addresses(body))
    return Service(
        namespace,
        name,
        tuple([_parse_service_port(item, f"spec.ports[{at}]") for at, item in enumerate(ports)]),
        headless=spec.get("clusterIP") == "None",
        external=spec.get("type") == "ExternalName",
        external_name=as_str(spec.get("externalName")),
        gateway=as_str(labels.get(GATEWAY_LABEL)),
        addresses=tuple([address for address in addresses if address not in ("", "None")]),
        foreign=_select_foreign_annotations(get_map(metadata, "annotations")),
        labels={key: as_str(labels[key]) for key in PROXY_LABELS if key in labels},
    )


def _select_foreign_annotations(annotations: Raw) -> tuple[tuple[str, str], ...]:
    kept = (
        (as_str(key), foreign.make_stored_backend_value(as_str(key), value))
        for key, value in annotations.items()
    )
    return tuple(sorted((key, value) for key, value in kept if value))


def lists_ports(body: object) -> bool:
    """Say whether a Service is a source. Few are, so this looks at nothing but keys."""
    return any(map(names.is_port_list, get_map(body, "metadata", "annotations")))


def parse_port_source(body: Raw) -> Ingress:
    """Parse a Service that lists ports into a source with a rule for each public port.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    head = parse_source_metadata(body, names.SERVICE)
    entries = port_lists.parse(head.keywords["annotations"])
    ranges = parse_map(body, "spec").get(SOURCE_RANGES.removeprefix("spec."))
    allowed = ",".join(map(as_str, as_list(ranges, SOURCE_RANGES)))
    return head(
        rules=PortRules(" ".join(entry.host for entry in entries if entry.host)),
        foreign_protections=signs.list_annotation_signs({SOURCE_RANGES: allowed}),
    )


def _parse_service_port(value: object, where: str) -> ServicePort:
    body = as_map(value, where)
    port = as_int(body.get("port"))
    if port is None:
        quoted = ": remove the quotes" if isinstance(body.get("port"), str) else ""
        raise MalformedError(f"{where}.port {as_str(body.get('port'))!r} is not a number{quoted}")
    return ServicePort(
        as_str(body.get("name")),
        port,
        _parse_int_or_name(body.get("targetPort")),
        as_str(body.get("appProtocol")),
        as_str(body.get("protocol")).upper() or "TCP",
    )


def parse_tunnel(body: Raw) -> Tunnel:
    """Parse a PangolinTunnel.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    namespace, name = parse_identity(body)
    spec = parse_map(body, "spec")
    status = parse_map(body, "status")
    ref = parse_map(spec, "spec.organizationRef")
    key = (as_str(ref.get("namespace")) or namespace, as_str(ref.get("name")))
    return Tunnel(namespace, name, key if key[1] else None, as_str(status.get("status")))


def parse_organization(body: Raw) -> Organization:
    """Parse a PangolinOrganization.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    namespace, name = parse_identity(body)
    status = parse_map(body, "status")
    # Domains are compared with normalised hosts, which are in lower case without a trailing dot.
    verified = {
        as_str(item.get("baseDomain")).lower().removesuffix("."): as_str(item.get("domainId"))
        for item in parse_maps(status, "status.domains")
        if item.get("verified") is True
    }
    verified.pop("", None)
    domain_ids = {domain: verified[domain] for domain in sorted(verified) if verified[domain]}
    return Organization(namespace, name, tuple(sorted(verified)), domain_ids)


def parse_namespace(body: Raw) -> Namespace:
    """Parse a Namespace.

    Raises:
        MalformedError: A field has the wrong type, or the name is not legal.
    """
    _, name = parse_identity(body, namespaced=False)
    metadata = parse_map(body, "metadata")
    phase = as_str(parse_map(body, "status").get("phase"))
    labels = as_str_map(metadata.get("labels"), "metadata.labels")
    # Its finalizers are in its spec: Kubernetes removes them when the namespace is empty.
    return Namespace(name, phase != NOT_FOUND, parse_deletion(metadata), labels)
