"""Reduces objects of each kind to what planning reads, which is all that a snapshot file contains.

A projection drops every annotation that pic does not read
(`kubectl.kubernetes.io/last-applied-configuration` contains whole objects), and the names of
Secrets. Of an annotation of another controller it keeps only that it asks for something. A value of
the wrong type keeps its type but loses its content, so that the notice about it stays the same. No
I/O.
"""

import hashlib
import json
import re
from collections.abc import Callable, Iterable, Mapping

from pic.core.json_values import Raw, text
from pic.model import access, names
from pic.model.plan import FIELD_MANAGER, KUBECTL
from pic.model.proxies import coarse_ranges
from pic.planning.dns import requests
from pic.planning.sources import annotations, selection
from pic.planning.sources.foreign import foreign_annotations as foreign
from pic.settings import kinds
from pic.snapshot import misplaced, parse, unused
from pic.snapshot.loose import part, word

Projection = Callable[[object], object]
ISTIO_TLS_MODE = "gateway.istio.io/tls-terminate-mode"
_DEEPEST = 100
_HASH = re.compile(r"sha256:[0-9a-f]{16}")
# The API server fills these in, and a file must have the same hash as the live object.
_DEFAULTS = (
    ("action", "ALLOW"),
    ("kind", "Secret"),
    ("kind", "Service"),
    ("type", "Inline"),
    ("weight", 1),
)


def projected(kind: str, body: Raw) -> Raw:
    """Return what planning reads of an object."""
    return part(PROJECTIONS[kind](body))


def hashed(value: object) -> str:
    """Return a hash that stands for a value, such as a script; empty for an empty value."""
    if not value:
        return ""
    if isinstance(value, str) and _HASH.fullmatch(value):
        return value
    content = json.dumps(_without_defaults(value), sort_keys=True)
    return f"sha256:{hashlib.sha256(content.encode()).hexdigest()[:16]}"


def _without_defaults(value: object, depth: int = 0) -> object:
    # A policy may hold JSON of any depth, which must not end the run.
    if depth > _DEEPEST:
        return None
    if isinstance(value, list):
        return [_without_defaults(it, depth + 1) for it in value]
    if isinstance(value, dict):
        given = ((key, it) for key, it in value.items() if it and (key, it) not in _DEFAULTS)
        return {key: _without_defaults(it, depth + 1) for key, it in given}
    return text(value)


def _scalar(value: object) -> object:
    """Keep text, numbers, booleans and null; keep of a map or a list only whether it is empty."""
    if isinstance(value, dict):
        return {"": None} if value else {}
    if isinstance(value, list):
        return [None] if value else []
    return value


def _emptied(value: object) -> object:
    """Keep only the type of a value that has the wrong type."""
    if value is None or isinstance(value, dict | list):
        return _scalar(value)
    return type(value)()


def _map(fields: Mapping[str, Projection]) -> Projection:
    """Return a projection of maps that keeps the given fields, and projects each of them."""

    def project(value: object) -> object:
        if not isinstance(value, dict):
            return _emptied(value)
        projected = {key: fields[key](value[key]) for key in fields if key in value}
        # A map that had other fields must not become empty: an empty map can mean "absent".
        return projected or _scalar(value)

    return project


def _list(item: Projection) -> Projection:
    """Return a projection of lists that projects each item."""

    def project(value: object) -> object:
        return [item(it) for it in value] if isinstance(value, list) else _emptied(value)

    return project


def _texts(keys: Iterable[str], kept: Callable[[str, object], object] | None = None) -> Projection:
    """Return a projection of maps of texts that keeps some keys.

    Args:
        keys: The keys that keep their value.
        kept: Returns what stays of the value of another key; None drops the key.
    """
    with_value = frozenset(keys)

    def project(value: object) -> object:
        if not isinstance(value, dict):
            return _emptied(value)
        texts = {key: _scalar(value[key]) for key in sorted(with_value & value.keys())}
        if kept:
            for key in sorted(value.keys() - with_value):
                if (rest := kept(key, value[key])) is not None:
                    texts[key] = rest
        return texts

    return project


def _annotation(key: str, value: object) -> object:
    """Return what stays of an annotation that pic does not know, but may report."""
    if annotations.LOOK_ALIKES.meant(key):
        # A null stays one of the values that do not plainly say false.
        return "null" if value is None else _scalar(value)
    if key.startswith(annotations.PREFIX) or requests.meant(key) is not None:
        return foreign.kept(key, value) or ""
    return foreign.kept(key, value)


def _of_ports(key: str, value: object) -> object:
    """Return the same for a Service, which a slip of a list of ports makes a source too."""
    return "" if names.is_port_list(key) else _annotation(key, value)


def _label(key: str, value: object) -> object:
    """Return what stays of a label that was meant as an annotation of ours."""
    if annotations.LOOK_ALIKES.labelled(key):
        return _scalar(value)
    return "" if requests.label_meant(key) else None


def is_read_label(key: str) -> bool:
    """Say whether planning reads a label of a source, also if no policy selects by it."""
    return key == selection.SOLVER_LABEL or _label(key, "") is not None


def _meaning(key: str, value: object) -> str:
    """Return a value that switches and protects as the written one does, and tells no more."""
    written = text(value)
    is_off = written.strip().lower() in annotations.FALSE
    candidates = ("false",) if is_off else ("", "true")
    protects = annotations.asks_for_protection(key, written)
    return next(
        (it for it in candidates if annotations.asks_for_protection(key, it) == protects), written
    )


def _with_misplaced(inner: Projection) -> Projection:
    """Return a projection that also keeps which annotations of ours an object has."""

    def project(value: object) -> object:
        projected = inner(value)
        guards = misplaced.keys(value)
        written = part(value, "metadata", "annotations")
        guards |= {
            key: _meaning(key, written[key]) for key in sorted(filter(unused.is_our_key, written))
        }
        if guards and isinstance(projected, dict):
            metadata = projected["metadata"]
            metadata["annotations"] = {**part(metadata, "annotations"), **guards}
        return projected

    return project


def _keys(inner: Projection) -> Projection:
    """Return a projection of maps that keeps every key, and projects each value."""
    return _with_others({}, inner)


def _with_others(fields: Mapping[str, Projection], other: Projection = bool) -> Projection:
    """Return a projection of maps that keeps of other fields, by default, whether they are set."""

    # Sorted, so that equal objects give equal lines in whatever order the API server sent the keys.
    def project(value: object) -> object:
        if not isinstance(value, dict):
            return _emptied(value)
        return {key: fields.get(key, other)(value[key]) for key in sorted(value)}

    return project


def _header(value: object) -> object:
    is_secret = access.is_secret_header(str(part(value).get("name")))
    return (_fields("name") if is_secret else _fields("name", "value"))(value)


def _manager(value: object) -> object:
    """Keep the spec fields of pic and of kubectl, two levels deep; of others only the name."""
    name = word(value, "manager")
    kept = name == FIELD_MANAGER or name.startswith(KUBECTL)
    return _KEPT_MANAGER(value) if kept else _OTHER_MANAGER(value)


def _fields(*keys: str) -> Projection:
    return _map(_scalars(*keys))


def _scalars(*keys: str) -> dict[str, Projection]:
    return dict.fromkeys(keys, _scalar)


def _object(parts: Mapping[str, Projection], **metadata: Projection) -> Projection:
    return _map({"metadata": _map({**_IDENTITY, **metadata}), **parts})


_OTHER_MANAGER = _fields("manager")
_KEPT_MANAGER = _map(
    {
        "manager": _scalar,
        "fieldsV1": _map({"f:spec": _keys(_keys(lambda _: {}))}),
    }
)
# Namespace and name come first: a snapshot file sorts its lines as text.
_IDENTITY: Mapping[str, Projection] = {
    **_scalars("namespace", "name", "uid", "creationTimestamp", "deletionTimestamp"),
    "finalizers": _list(_scalar),
}
_INGRESS_ANNOTATIONS = (
    annotations.LEGACY_CLASS,
    annotations.CANARY,
    *(f"{annotations.PREFIX}{name}" for name in annotations.NAMES),
    *annotations.NAMES,  # their authors may have forgotten the prefix
    *(f"{requests.PREFIX}{name}" for name in ("register", "hosts", "target-ip")),
    # pic writes it: the watcher needs it to tell whose a record without a marker is, and to see
    # when the annotation is lost.
    requests.MANAGED_HOSTS,
)
_BACKEND = _map(
    {
        "resource": _fields("kind", "name"),
        "service": _map({"name": _scalar, "port": _fields("number", "name")}),
        "serviceName": _scalar,
        "servicePort": _scalar,
    }
)
_PATH = _map({"path": _scalar, "pathType": _scalar, "backend": _BACKEND})
_RULE = _map({"host": _scalar, "http": _map({"paths": _list(_PATH)})})
_RESOURCE_BACKEND = _fields("ip", "port", "method", "path", "pathMatchType", "priority")
_BALANCER = _map({"loadBalancer": _map({"ingress": _list(_fields("hostname", "ip"))})})
_OF_SOURCE = {
    "labels": _texts([selection.SOLVER_LABEL], _label),
    "annotations": _texts(_INGRESS_ANNOTATIONS, _annotation),
}
# A policy may select by any label. `privacy` keeps the others out of a file.
_OF_ROUTED = {**_OF_SOURCE, "labels": _keys(_scalar)}

_REFERENCE = _scalars("group", "kind", "namespace", "name", "port")
_PARENT = _map({**_REFERENCE, "sectionName": _scalar})
_CONDITIONS = {"conditions": _list(_fields("type", "status", "reason", "observedGeneration"))}
_NEW_PATH = _fields("type", "replaceFullPath", "replacePrefixMatch")
_NEW_URL = _map({"scheme": _scalar, "hostname": _scalar, "port": _scalar, "path": _NEW_PATH})
_MODIFIER = _with_others({"set": _list(_header), "add": _list(_header), "remove": _list(_scalar)})
_FILTER = _map(
    {
        "type": _scalar,
        "extensionRef": _fields("group", "kind", "name"),
        "externalAuth": hashed,
        "urlRewrite": _NEW_URL,
        "requestRedirect": _NEW_URL,
        "requestHeaderModifier": _MODIFIER,
        "responseHeaderModifier": _MODIFIER,
    }
)


def _list_or_flag(item: Projection) -> Projection:
    """Return a projection of lists that keeps of another value whether it is set.

    An older snapshot has only that flag in place of the list.
    """
    return lambda value: _list(item)(value) if isinstance(value, list) else bool(value)


_MATCH = _with_others({"path": _fields("type", "value"), "headers": _list_or_flag(_fields("name"))})
_ROUTE_RULE = _with_others(
    {
        "name": _scalar,
        "matches": _list(_MATCH),
        "filters": _list(_FILTER),
        "backendRefs": _list(
            _with_others({**_REFERENCE, "weight": _scalar, "filters": _list_or_flag(_FILTER)})
        ),
    }
)
_EXPRESSION = _map({"key": _scalar, "operator": _scalar, "values": _list(_scalar)})
_TERMS = {"matchLabels": _keys(_scalar), "matchExpressions": _list(_EXPRESSION)}
_SELECTOR = _map(_TERMS)
_POLICY_REFERENTS = {
    "targetRef": _PARENT,
    "targetRefs": _list(_PARENT),
    "targetSelectors": _list(_map({"kind": _scalar, "namespaces": _fields("from"), **_TERMS})),
}


def _envoy_policy(fields: Mapping[str, Projection], harmless: Iterable[str]) -> Projection:
    """Return a projection that drops the harmless fields, and keeps a hash of unknown ones."""
    dropped: dict[str, Projection] = dict.fromkeys(harmless, lambda _: None)
    return _object({"spec": _with_others({**_POLICY_REFERENTS, **fields, **dropped}, hashed)})


def _ranges(value: object) -> object:
    """Keep no address of a list. One that cannot be read keeps that it has entries."""
    if not isinstance(value, list):
        return _emptied(value)
    return list(coarse_ranges(map(text, value))) or _scalar(value)


def _jwt(value: object) -> object:
    return _fields("optional", "failOpen")(value) if isinstance(value, dict) else bool(value)


# The harmless fields follow https://gateway.envoyproxy.io/docs/api/extension_types/.
_PRINCIPAL = _with_others(
    {"clientCIDRs": _ranges, "headers": _list(_fields("name")), "jwt": bool}, hashed
)
_AUTHORIZATION_RULE = _with_others(
    {"name": bool, "operation": bool, "action": _scalar, "principal": _PRINCIPAL}, hashed
)
_SECURITY_POLICY = _envoy_policy(
    {
        **dict.fromkeys(kinds.POLICY_LOGINS, bool),
        "extAuth": hashed,
        "jwt": _jwt,
        "mergeType": _scalar,
        "authorization": _map({"defaultAction": _scalar, "rules": _list(_AUTHORIZATION_RULE)}),
    },
    harmless=("cors", "csrf"),
)
_CLIENT_POLICY = _envoy_policy(
    {"tls": _map({"clientValidation": _fields("optional", "mode")})},
    harmless=(
        "clientIPDetection",
        "connection",
        "enableProxyProtocol",
        "grpc",
        "headers",
        "healthCheck",
        "http1",
        "http2",
        "http3",
        "path",
        "proxyProtocol",
        "scheme",
        "tcpKeepalive",
        "timeout",
    ),
)


def _istio_condition(value: object) -> object:
    """Keep only addresses. The values of another key, such as a header, may be secret."""
    if part(value).get("key") in ("source.ip", "remote.ip"):
        return _map({"key": _scalar, "values": _ranges, "notValues": _ranges})(value)
    return _fields("key")(value)


_BLOCKS = ("ipBlocks", "notIpBlocks", "remoteIpBlocks", "notRemoteIpBlocks")
_ISTIO_RULE = _with_others(
    {
        "from": _list(_map({"source": _with_others(dict.fromkeys(_BLOCKS, _ranges))})),
        "to": _list(_map({"operation": _keys(hashed)})),
        "when": _list(_istio_condition),
    }
)


def _match(value: object) -> object:
    from pic.planning.hosts.proxies import traefik_rules  # noqa: PLC0415 - few stacks need it

    return traefik_rules.redacted(value) if isinstance(value, str) else _emptied(value)


def _of_traefik(spec: Projection, **metadata: Projection) -> Projection:
    # Objects of its two API groups may have the same name.
    return _object({"apiVersion": _scalar, "spec": spec}, **metadata)


_NAMES = _list(_fields("namespace", "name"))
_TRAEFIK_BACKEND = _map({**_REFERENCE, "middlewares": _NAMES})
_BALANCED = _map({"services": _list(_TRAEFIK_BACKEND)})
_ALLOW_LIST = _map({"sourceRange": _ranges})
_MIDDLEWARE = _with_others(
    {
        # Only approvals need a hash, and it would let a reader test guesses at a secret header.
        **dict.fromkeys((*kinds.HARMLESS_MIDDLEWARES, *kinds.MIDDLEWARE_LOGINS), bool),
        "chain": _map({"middlewares": _NAMES}),
        "ipAllowList": _ALLOW_LIST,
        "ipWhiteList": _ALLOW_LIST,
        "plugin": _keys(hashed),
    },
    hashed,
)
_INGRESS_ROUTE = _map(
    {
        "ingressClassName": _scalar,
        "entryPoints": _list(_scalar),
        "parentRefs": _NAMES,
        "routes": _list(
            _map(
                {
                    "match": _match,
                    "priority": _scalar,
                    "middlewares": _NAMES,
                    "services": _list(_TRAEFIK_BACKEND),
                }
            )
        ),
        "tls": _emptied,
    }
)
_TRAEFIK_SERVICE = _with_others(
    {
        "weighted": _BALANCED,
        "highestRandomWeight": _BALANCED,
        "mirroring": _TRAEFIK_BACKEND,
        "failover": _map({"service": _TRAEFIK_BACKEND, "fallback": _TRAEFIK_BACKEND}),
    }
)
_VALIDATED = _map({"validation": _fields("mode")})
_FRONTEND = _map(
    {"default": _VALIDATED, "perPort": _list(_map({"port": _scalar, "tls": _VALIDATED}))}
)
_ALLOWED = _map(
    {"namespaces": _map({"from": _scalar, "selector": _SELECTOR}), "kinds": _list(_PARENT)}
)
_LISTENER = _map(
    {
        **_scalars("name", "hostname", "port", "protocol"),
        "allowedRoutes": _ALLOWED,
        "filters": hashed,
        "tls": _map({"frontendValidation": _fields("mode"), "options": _texts([ISTIO_TLS_MODE])}),
    }
)
_GATEWAY = _object(
    {
        "spec": _map(
            {
                "parentRef": _PARENT,
                "listeners": _list(_LISTENER),
                "allowedListeners": _ALLOWED,
                "gatewayClassName": _scalar,
                "tls": _map({"frontend": _FRONTEND}),
            }
        ),
        "status": _map(
            {
                "addresses": _list(_fields("value")),
                "listeners": _list(_map({"name": _scalar, **_CONDITIONS})),
                **_CONDITIONS,
            }
        ),
    },
    **_OF_ROUTED,
)
_SERVICE_SPEC = {
    **_scalars("type", "clusterIP", "externalName"),
    "ports": _list(_fields("name", "port", "targetPort", "appProtocol", "protocol")),
}
_SERVICE = _with_misplaced(
    _object(
        {"spec": _map(_SERVICE_SPEC), "status": _BALANCER},
        labels=_texts(parse.PROXY_LABELS),
        annotations=_texts((), foreign.kept_at_backend),
    )
)
_PORT_SOURCE = _object(
    {
        "spec": _map({**_SERVICE_SPEC, "loadBalancerSourceRanges": _list(_scalar)}),
        "status": _BALANCER,
    },
    labels=_texts(parse.PROXY_LABELS, _label),
    annotations=_texts(_INGRESS_ANNOTATIONS, _of_ports),
)


def _service(value: object) -> object:
    return (_PORT_SOURCE if parse.lists_ports(value) else _SERVICE)(value)


_INGRESS = _object(
    {
        "spec": _map(
            {
                "ingressClassName": _scalar,
                "rules": _list(_RULE),
                "defaultBackend": _BACKEND,
                "backend": _BACKEND,
                "tls": bool,
            }
        ),
        # pic writes it with pic:ingressStatus.
        "status": _BALANCER,
    },
    **_OF_SOURCE,
)


def _ingress(value: object) -> object:
    """Keep of the field managers only whether the address is that of pic."""
    projected = _INGRESS(value)
    if isinstance(projected, dict) and parse.has_own_address(value):
        fields: object = {"f:status": {"f:loadBalancer": {"f:ingress": {}}}}
        entry = {"manager": names.STATUS_MANAGER, "fieldsV1": fields}
        projected["metadata"]["managedFields"] = [entry]
    return projected


PROJECTIONS: Mapping[str, Projection] = {
    kinds.CONFIG_MAP: _object(
        {"data": _keys(_scalar)}, labels=_texts([names.STACK_LABEL, names.BUCKET_LABEL])
    ),
    kinds.INGRESS: _ingress,
    kinds.HTTP_ROUTE: _object(
        {
            "spec": _map(
                {
                    "parentRefs": _list(_PARENT),
                    "hostnames": _list(_scalar),
                    "rules": _list(_ROUTE_RULE),
                }
            ),
            "status": _map({"parents": _list(_map({"parentRef": _PARENT, **_CONDITIONS}))}),
        },
        generation=_scalar,
        **_OF_ROUTED,
    ),
    kinds.GATEWAY: _GATEWAY,
    kinds.LISTENER_SET: _GATEWAY,
    kinds.GRANT: _object({"spec": _map({"from": _list(_PARENT), "to": _list(_PARENT)})}),
    kinds.GATEWAY_CLASS: _object(
        {"spec": _map({"controllerName": _scalar, "parametersRef": _fields("namespace")})},
        labels=_texts(parse.PROXY_LABELS),
        annotations=_texts(["meta.helm.sh/release-namespace"]),
    ),
    kinds.POLICY: _SECURITY_POLICY,
    kinds.CLIENT_POLICY: _CLIENT_POLICY,
    kinds.EXTENSION_POLICY: _envoy_policy({}, harmless=("mergeType",)),
    kinds.PATCH_POLICY: _envoy_policy({}, harmless=("priority", "type")),
    kinds.ISTIO_POLICY: _object(
        {
            "spec": _map(
                {
                    **_POLICY_REFERENTS,
                    "selector": _SELECTOR,
                    "action": _scalar,
                    "rules": _list(_ISTIO_RULE),
                }
            )
        }
    ),
    kinds.TLS_POLICY: _object({"spec": _map(_POLICY_REFERENTS)}),
    kinds.MIDDLEWARE: _of_traefik(_MIDDLEWARE),
    kinds.INGRESS_ROUTE: _of_traefik(_INGRESS_ROUTE, annotations=_texts(_INGRESS_ANNOTATIONS)),
    kinds.TRAEFIK_SERVICE: _of_traefik(_TRAEFIK_SERVICE),
    kinds.INGRESS_CLASS: _with_misplaced(
        _object({"spec": _fields("controller")}, annotations=_texts([parse.DEFAULT_CLASS]))
    ),
    kinds.SERVICE: _service,
    kinds.NAMESPACE: _with_misplaced(_object({"status": _fields("phase")}, labels=_keys(_scalar))),
    kinds.TUNNEL: _object(
        {
            "spec": _map({"organizationRef": _fields("namespace", "name")}),
            "status": _fields("status"),
        }
    ),
    kinds.ORGANIZATION: _object(
        {"status": _map({"domains": _list(_fields("baseDomain", "domainId", "verified"))})}
    ),
    kinds.RESOURCE: _object(
        {
            "spec": _map(
                {
                    **_scalars("enabled", "name", "protocol"),
                    "tunnelRef": _fields("name", "namespace"),
                    "httpConfig": _fields(
                        "domainName", "domainId", "subdomain", "sso", "blockAccess"
                    ),
                    "target": _RESOURCE_BACKEND,
                    "targets": _list(_RESOURCE_BACKEND),
                }
            ),
            "status": _fields("fullDomain", "status"),
        },
        generation=_scalar,
        labels=_texts(
            [names.STACK_LABEL, names.STACK_ID_LABEL, names.KIND_LABEL, *names.SEED_LABELS]
        ),
        ownerReferences=_list(_fields("kind", "name", "uid", "controller")),
        managedFields=_list(_manager),
    ),
}
