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
    integer,
    mapping,
    sequence,
    string_map,
    text,
)
from pic.core.text import not_filled_in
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
from pic.model.notices import Misplaced
from pic.model.operators import Organization, Tunnel
from pic.planning.sources.foreign import foreign_annotations as foreign
from pic.planning.sources.foreign.balancers import SOURCE_RANGES
from pic.snapshot.loose import maps_at, part, word
from pic.snapshot.strict import list_field, map_field, maps_field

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


def identity(body: Raw, *, namespaced: bool = True) -> tuple[str, str]:
    """Return namespace and name. A missing namespace means `default`, as for kubectl.

    Raises:
        MalformedError: One of them is not a legal name in Kubernetes.
    """
    metadata = map_field(body, "metadata")
    name = metadata.get("name")
    namespace = metadata.get("namespace")
    if not isinstance(name, str) or not names.is_object_name(name):
        raise _illegal("metadata.name", name, "-.")
    if not namespaced:
        return "", name
    namespace = "default" if namespace in (None, "") else namespace
    if not isinstance(namespace, str) or not names.is_label_name(namespace):
        raise _illegal("metadata.namespace", namespace, "-")
    return namespace, name


def _illegal(where: str, value: object, signs: str) -> MalformedError:
    """Return the error for a name that may contain lower-case letters, digits and some signs."""
    if value in (None, ""):
        return MalformedError(f"{where} is missing")
    characters = value if isinstance(value, str) else ""
    allowed = f"{ascii_lowercase}{digits}{signs}"
    wrong = next((f"it contains {char!r}" for char in characters if char not in allowed), "")
    why = not_filled_in(text(value)) or wrong
    return MalformedError(f"{where} {text(value)!r} is not a legal name{why and f': {why}'}")


def ingress(body: Raw) -> Ingress:
    """Parse an Ingress of version v1, or of v1beta1, which old files still use.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    head = source(body, names.INGRESS)
    spec = map_field(body, "spec")
    rules = list_field(spec, "spec.rules")
    # The API server of version v1 refuses what only v1beta1 has. Kubernetes 1.22 removed v1beta1,
    # but files still use it. Objects in a listing bear no version.
    strict = body.get("apiVersion") == "networking.k8s.io/v1"
    if strict and "backend" in spec and "defaultBackend" not in spec:
        raise MalformedError(f"spec has backend, {_NOT_IN_V1}: write spec.defaultBackend")
    default = spec.get("defaultBackend", spec.get("backend"))
    default_backend = _backend(default, "spec.defaultBackend", strict=strict)
    return head(
        class_name=text(spec.get("ingressClassName")),
        rules=tuple([_rule(it, f"spec.rules[{at}]", strict=strict) for at, it in enumerate(rules)]),
        default_backend=default_backend,
        addresses=_addresses(body),
        has_tls=bool(spec.get("tls")),
        has_own_address=has_own_address(body),
    )


def has_own_address(body: object) -> bool:
    """Say whether pic is the only field manager of the addresses of an Ingress."""
    if not part(body, "status", "loadBalancer"):
        return False
    managers = {
        word(entry, "manager")
        for entry in maps_at(body, "metadata", "managedFields")
        # The list is atomic, so a manager owns all of it or nothing.
        if "f:ingress" in part(entry, "fieldsV1", "f:status", "f:loadBalancer")
    }
    return managers == {names.STATUS_MANAGER}


def source(body: Raw, kind: str) -> partial[Ingress]:
    """Parse the metadata of a source, and return what makes the source of its other fields.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    namespace, name = identity(body)
    metadata = map_field(body, "metadata")
    labels = string_map(metadata.get("labels"), "metadata.labels")
    written = map_field(metadata, "metadata.annotations")
    return partial(
        Ingress,
        kind=kind,
        namespace=namespace,
        name=name,
        uid=text(metadata.get("uid")) or names.derived_uid(kind, namespace, name),
        created=timestamp(metadata.get("creationTimestamp")),
        labels=labels,
        # A null stays None: sso and block-access treat it differently from an absent annotation.
        annotations={text(key): None if it is None else text(it) for key, it in written.items()},
        going=deletion(metadata),
        mistakes=_slips(written) if "annotations" in metadata else _NO_SLIPS,
    )


def _addresses(body: Raw) -> tuple[str, ...]:
    status = map_field(body, "status")
    balancer = status and map_field(status, "loadBalancer")
    if not balancer:
        return ()
    items = [mapping(it, "an address") for it in list_field(balancer, "ingress")]
    return tuple(text(item[key]) for item in items for key in ("hostname", "ip") if item.get(key))


def timestamp(value: object) -> str:
    """Return an RFC 3339 time in UTC, so that times sort as text; empty for anything else."""
    try:
        moment = datetime.fromisoformat(text(value))
        moment = moment if moment.tzinfo else moment.replace(tzinfo=UTC)
        return moment.astimezone(UTC).isoformat()
    # Near year 1 or 9999, a change of the time zone leaves the range of Python's dates.
    except (ValueError, OverflowError):
        return ""


def _slips(annotations: Raw) -> AnnotationMistakes:
    """Return what is wrong with the annotations of a file."""
    return AnnotationMistakes(
        tuple(text(key) for key, item in annotations.items() if isinstance(item, _NO_TEXT)),
        annotations.repeated if isinstance(annotations, RepeatedKeys) else (),
    )


def deletion(metadata: Raw) -> Deletion | None:
    """Return the deletion of an object; None if Kubernetes is not deleting it.

    Raises:
        MalformedError: The finalizers are not a list.
    """
    finalizers = list_field(metadata, "metadata.finalizers")
    since = metadata.get("deletionTimestamp")
    return None if since is None else Deletion(timestamp(since), tuple(map(text, finalizers)))


def _rule(value: object, where: str, *, strict: bool) -> Rule:
    body = mapping(value, where)
    http = map_field(body, f"{where}.http")
    paths = list_field(http, f"{where}.http.paths")
    parsed = [_path(it, f"{where}.http.paths[{at}]", strict=strict) for at, it in enumerate(paths)]
    return Rule(text(body.get("host")), tuple(parsed))


def _path(value: object, where: str, *, strict: bool) -> IngressPath:
    body = mapping(value, where)
    # v1 requires a pathType. In v1beta1 an absent one means ImplementationSpecific.
    kind = text(body.get("pathType")) or PathType.IMPLEMENTATION_SPECIFIC
    if kind not in _PATH_TYPES:
        raise MalformedError(
            f"{where}.pathType {kind!r} is not one of {', '.join(sorted(_PATH_TYPES))}"
        )
    backend = _backend(body.get("backend"), f"{where}.backend", strict=strict)
    return IngressPath(text(body.get("path")), _PATH_TYPES[kind], backend, where)


def _backend(value: object, where: str, *, strict: bool) -> IngressBackend | None:
    body = mapping(value, where)
    if "resource" in body and (resource := mapping(body["resource"], f"{where}.resource")):
        return ResourceBackend(f"{text(resource.get('kind'))}/{text(resource.get('name'))}")
    if strict and "service" not in body and (old := sorted(body.keys() & _OLD_BACKEND)):
        remedy = "write service.name and service.port.number"
        raise MalformedError(f"{where} has {old[0]}, {_NOT_IN_V1}: {remedy}")
    if "serviceName" in body and not strict:
        return ServiceBackend(text(body.get("serviceName")), _int_or_name(body.get("servicePort")))
    ref = map_field(body, f"{where}.service")
    return ServiceBackend(text(ref.get("name")), _port(ref.get("port"), where)) if ref else None


def _port(value: object, where: str) -> int | str | None:
    body = mapping(value, f"{where}.service.port")
    number = body.get("number")
    name = body.get("name")
    # The API server allows only one of them, so a file with both names no port.
    if number is not None and name:
        return None
    if isinstance(number, str) and (number.strip().isdigit() or not_filled_in(number)):
        # A port in quotes, or a variable. No port has such a name, so planning can tell the author.
        return number
    return text(name) if name else integer(number)


def _int_or_name(value: object) -> int | str | None:
    return value if isinstance(value, str) and value else integer(value)


def ingress_class(body: Raw) -> IngressClass:
    """Parse an IngressClass.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    _, name = identity(body, namespaced=False)
    metadata = map_field(body, "metadata")
    annotations = string_map(metadata.get("annotations"), "metadata.annotations")
    is_default = annotations.get(DEFAULT_CLASS) == "true"
    return IngressClass(name, is_default, word(body, "spec", "controller"))


def service(body: Raw) -> Service:
    """Parse a Service.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    namespace, name = identity(body)
    spec = map_field(body, "spec")
    ports = list_field(spec, "spec.ports")
    metadata = map_field(body, "metadata")
    labels = map_field(metadata, "metadata.labels")
    addresses = (text(spec.get("clusterIP")), *_addresses(body))
    return Service(
        namespace,
        name,
        tuple([_service_port(item, f"spec.ports[{at}]") for at, item in enumerate(ports)]),
        headless=spec.get("clusterIP") == "None",
        external=spec.get("type") == "ExternalName",
        external_name=text(spec.get("externalName")),
        gateway=text(labels.get(GATEWAY_LABEL)),
        addresses=tuple([it for it in addresses if it not in ("", "None")]),
        foreign=_foreign(part(metadata, "annotations")),
        labels={key: text(labels[key]) for key in PROXY_LABELS if key in labels},
    )


def _foreign(annotations: Raw) -> tuple[tuple[str, str], ...]:
    kept = ((text(key), foreign.kept_at_backend(text(key), it)) for key, it in annotations.items())
    return tuple(sorted((key, value) for key, value in kept if value))


def lists_ports(body: object) -> bool:
    """Say whether a Service is a source. Few are, so this looks at nothing but keys."""
    return any(map(names.is_port_list, part(body, "metadata", "annotations")))


def port_source(body: Raw) -> Ingress:
    """Parse such a Service into a source with a rule for each public port.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    from pic.planning.hosts.public_ports import port_lists  # noqa: PLC0415 - few runs need it

    head = source(body, names.SERVICE)
    entries = port_lists.read(head.keywords["annotations"])
    ranges = map_field(body, "spec").get(SOURCE_RANGES.removeprefix("spec."))
    allowed = ",".join(map(text, sequence(ranges, SOURCE_RANGES)))
    return head(
        rules=PortRules(" ".join(entry.host for entry in entries if entry.host)),
        foreign_protections=(Misplaced(SOURCE_RANGES),)
        if foreign.kept(SOURCE_RANGES, allowed)
        else (),
    )


def _service_port(value: object, where: str) -> ServicePort:
    body = mapping(value, where)
    port = integer(body.get("port"))
    if port is None:
        quoted = ": remove the quotes" if isinstance(body.get("port"), str) else ""
        raise MalformedError(f"{where}.port {text(body.get('port'))!r} is not a number{quoted}")
    return ServicePort(
        text(body.get("name")),
        port,
        _int_or_name(body.get("targetPort")),
        text(body.get("appProtocol")),
        text(body.get("protocol")).upper() or "TCP",
    )


def tunnel(body: Raw) -> Tunnel:
    """Parse a PangolinTunnel.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    namespace, name = identity(body)
    spec = map_field(body, "spec")
    status = map_field(body, "status")
    ref = map_field(spec, "spec.organizationRef")
    key = (text(ref.get("namespace")) or namespace, text(ref.get("name")))
    return Tunnel(namespace, name, key if key[1] else None, text(status.get("status")))


def organization(body: Raw) -> Organization:
    """Parse a PangolinOrganization.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    namespace, name = identity(body)
    status = map_field(body, "status")
    # Domains are compared with normalised hosts, which are in lower case without a trailing dot.
    verified = {
        text(item.get("baseDomain")).lower().removesuffix("."): text(item.get("domainId"))
        for item in maps_field(status, "status.domains")
        if item.get("verified") is True
    }
    verified.pop("", None)
    domain_ids = {domain: verified[domain] for domain in sorted(verified) if verified[domain]}
    return Organization(namespace, name, tuple(sorted(verified)), domain_ids)


def namespace(body: Raw) -> Namespace:
    """Parse a Namespace.

    Raises:
        MalformedError: A field has the wrong type, or the name is not legal.
    """
    _, name = identity(body, namespaced=False)
    metadata = map_field(body, "metadata")
    phase = text(map_field(body, "status").get("phase"))
    labels = string_map(metadata.get("labels"), "metadata.labels")
    # Its finalizers are in its spec: Kubernetes removes them when the namespace is empty.
    return Namespace(name, phase != NOT_FOUND, deletion(metadata), labels)
