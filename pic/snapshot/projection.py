"""Reduces objects to the fields that planning reads. A snapshot file contains no others.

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

from pic.core.json_values import Raw, as_str
from pic.model import names
from pic.model.access_control import access
from pic.model.harmless import is_harmless_request_header
from pic.model.proxies import coarsen_ranges
from pic.model.resource_types import FIELD_MANAGER, KUBECTL
from pic.planning.dns import requests
from pic.planning.sources import annotations, selection
from pic.planning.sources.foreign import foreign_annotations as foreign
from pic.planning.sources.keys import SECRET_REFS
from pic.settings import kinds
from pic.snapshot import misplaced, parse, unused
from pic.snapshot.loose import get_map, get_str
lazy from pic.planning.hosts.proxies import traefik_rules

type Projection = Callable[[object], object]
ISTIO_TLS_MODE = "gateway.istio.io/tls-terminate-mode"
TO_HTTPS = frozendict(regex="^http://", replacement="https://")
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


def project_object(kind: str, body: Raw) -> Raw:
    """Return an object with only the fields that planning reads."""
    return get_map(PROJECTIONS[kind](body))


def hash_value(value: object) -> str:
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
        return [_without_defaults(child, depth + 1) for child in value]
    if isinstance(value, dict):
        given = (
            (key, child) for key, child in value.items() if child and (key, child) not in _DEFAULTS
        )
        return {key: _without_defaults(child, depth + 1) for key, child in given}
    return as_str(value)


def _keep_scalar(value: object) -> object:
    """Keep text, numbers, booleans and null; keep of a map or a list only whether it is empty."""
    if isinstance(value, dict):
        return {"": None} if value else {}
    if isinstance(value, list):
        return [None] if value else []
    return value


def _keep_type(value: object) -> object:
    """Keep only the type of a value that has the wrong type."""
    if value is None or isinstance(value, dict | list):
        return _keep_scalar(value)
    return type(value)()


def _keep_map(fields: Mapping[str, Projection]) -> Projection:
    """Return a projection of maps that keeps the given fields, and projects each of them."""

    def project(value: object) -> object:
        if not isinstance(value, dict):
            return _keep_type(value)
        projected = {key: fields[key](value[key]) for key in fields if key in value}
        # A map that had other fields must not become empty: an empty map can mean "absent".
        return projected or _keep_scalar(value)

    return project


def _keep_list(item: Projection) -> Projection:
    """Return a projection of lists that projects each item."""

    def project(value: object) -> object:
        return [item(child) for child in value] if isinstance(value, list) else _keep_type(value)

    return project


def _keep_texts(
    keys: Iterable[str], kept: Callable[[str, object], object] | None = None
) -> Projection:
    """Return a projection of maps of texts that keeps some keys.

    Args:
        keys: The keys that keep their value.
        kept: Returns the value to store for another key; None drops the key.
    """
    with_value = frozenset(keys)

    def project(value: object) -> object:
        if not isinstance(value, dict):
            return _keep_type(value)
        texts = {key: _keep_scalar(value[key]) for key in sorted(with_value & value.keys())}
        if kept:
            for key in sorted(value.keys() - with_value):
                if (rest := kept(key, value[key])) is not None:
                    texts[key] = rest
        return texts

    return project


def _project_annotation(key: str, value: object) -> object:
    """Return the stored value of an annotation that pic does not know, but may report."""
    if annotations.LOOK_ALIKES.resolve_typo(key):
        # A null stays one of the values that do not plainly say false.
        return "null" if value is None else _keep_scalar(value)
    if name := annotations.resolve_stray_key(key):
        return _project_stray_value(key, name, value)
    # The check of protections reads these two kinds of value, and neither is a secret.
    if annotations.is_unknown(key) and annotations.read_rules(as_str(value)):
        return _keep_scalar(value)
    if _may_ask_for_protection(key) and as_str(value).strip().lower() in annotations.FALSE:
        return "false"
    is_for_pic = key.startswith(annotations.PREFIX) or annotations.is_meant_for_pic(key)
    if is_for_pic or requests.guess_annotation_name(key) is not None:
        return foreign.make_stored_value(key, value) or ""
    return foreign.make_stored_value(key, value)


def _may_ask_for_protection(key: str) -> bool:
    """Say whether an unknown key is a sign of a protection unless its value is false."""
    if annotations.is_unknown(key):
        return annotations.resembles_protection(key, None)
    return "/" not in key and annotations.is_meant_for_pic(key)


def _project_stray_value(key: str, name: str, value: object) -> object:
    """Return the stored value of a protection under another prefix; None if it asks for none."""
    if not annotations.find_look_alikes({key: as_str(value)}):
        return foreign.make_stored_value(key, value)
    # Another tool's key for a credential may have the password itself.
    return "true" if name in SECRET_REFS.values() else _keep_scalar(value)


def _project_port_annotation(key: str, value: object) -> object:
    """Project an annotation of a Service, which even a misspelt list of ports makes a source."""
    return "" if names.is_port_list(key) else _project_annotation(key, value)


def _project_label(key: str, value: object) -> object:
    """Return the stored value of a label that was meant as an annotation of ours."""
    if annotations.LOOK_ALIKES.resolve_key(key):
        return _keep_scalar(value)
    return "" if requests.guess_annotation_from_label(key) else None


def is_read_label(key: str) -> bool:
    """Say whether planning reads a label of a source, also if no policy selects by it."""
    return key == selection.SOLVER_LABEL or _project_label(key, "") is not None


def _choose_equivalent_value(key: str, value: object) -> str:
    """Return a value that switches and protects as the written one does, and tells no more."""
    written = as_str(value)
    is_off = written.strip().lower() in annotations.FALSE
    candidates = ("false",) if is_off else ("", "true")
    protects = annotations.asks_for_protection(key, written)
    return next(
        (
            candidate
            for candidate in candidates
            if annotations.asks_for_protection(key, candidate) == protects
        ),
        written,
    )


def _with_misplaced_keys(inner: Projection) -> Projection:
    """Return a projection that also keeps which annotations of ours an object has."""

    def project(value: object) -> object:
        projected = inner(value)
        guards = misplaced.collect_protections(value)
        written = get_map(value, "metadata", "annotations")
        guards |= {
            key: _choose_equivalent_value(key, written[key])
            for key in sorted(filter(unused.is_our_key, written))
        }
        if guards and isinstance(projected, dict):
            metadata = projected["metadata"]
            metadata["annotations"] = {**get_map(metadata, "annotations"), **guards}
        return projected

    return project


def _keep_all_keys(inner: Projection) -> Projection:
    """Return a projection of maps that keeps every key, and projects each value."""
    return _keep_open_map({}, inner)


def _keep_open_map(fields: Mapping[str, Projection], other: Projection = bool) -> Projection:
    """Return a projection of maps that keeps of other fields, by default, whether they are set."""

    # Sorted, so that equal objects give equal lines in whatever order the API server sent the keys.
    def project(value: object) -> object:
        if not isinstance(value, dict):
            return _keep_type(value)
        return {key: fields.get(key, other)(value[key]) for key in sorted(value)}

    return project


def _project_header(value: object) -> object:
    is_secret = access.is_secret_header(str(get_map(value).get("name")))
    return (_keep_fields("name") if is_secret else _keep_fields("name", "value"))(value)


def _project_manager(value: object) -> object:
    """Keep the spec fields of pic and of kubectl, two levels deep; of others only the name."""
    name = get_str(value, "manager")
    kept = name == FIELD_MANAGER or name.startswith(KUBECTL)
    return _KEPT_MANAGER(value) if kept else _OTHER_MANAGER(value)


def _keep_fields(*keys: str) -> Projection:
    return _keep_map(_make_scalar_fields(*keys))


def _make_scalar_fields(*keys: str) -> dict[str, Projection]:
    return dict.fromkeys(keys, _keep_scalar)


def _keep_object(parts: Mapping[str, Projection], **metadata: Projection) -> Projection:
    return _keep_map({"metadata": _keep_map({**_IDENTITY, **metadata}), **parts})


_OTHER_MANAGER = _keep_fields("manager")
_KEPT_MANAGER = _keep_map(
    {
        "manager": _keep_scalar,
        "fieldsV1": _keep_map({"f:spec": _keep_all_keys(_keep_all_keys(lambda _: {}))}),
    }
)
# Namespace and name come first: a snapshot file sorts its lines as text.
_IDENTITY: Mapping[str, Projection] = {
    **_make_scalar_fields("namespace", "name", "uid", "creationTimestamp", "deletionTimestamp"),
    "finalizers": _keep_list(_keep_scalar),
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
_BACKEND = _keep_map(
    {
        "resource": _keep_fields("kind", "name"),
        "service": _keep_map({"name": _keep_scalar, "port": _keep_fields("number", "name")}),
        "serviceName": _keep_scalar,
        "servicePort": _keep_scalar,
    }
)
_PATH = _keep_map({"path": _keep_scalar, "pathType": _keep_scalar, "backend": _BACKEND})
_RULE = _keep_map({"host": _keep_scalar, "http": _keep_map({"paths": _keep_list(_PATH)})})
_RESOURCE_BACKEND = _keep_fields("ip", "port", "method", "path", "pathMatchType", "priority")
_BALANCER = _keep_map(
    {"loadBalancer": _keep_map({"ingress": _keep_list(_keep_fields("hostname", "ip"))})}
)
_OF_SOURCE = {
    "labels": _keep_texts([selection.SOLVER_LABEL], _project_label),
    "annotations": _keep_texts(_INGRESS_ANNOTATIONS, _project_annotation),
}
# A policy may select by any label. `privacy` keeps the others out of a file.
_OF_ROUTED = {**_OF_SOURCE, "labels": _keep_all_keys(_keep_scalar)}

_REFERENCE = _make_scalar_fields("group", "kind", "namespace", "name", "port")
_PARENT = _keep_map({**_REFERENCE, "sectionName": _keep_scalar})
_CONDITIONS = {
    "conditions": _keep_list(_keep_fields("type", "status", "reason", "observedGeneration"))
}
_NEW_PATH = _keep_fields("type", "replaceFullPath", "replacePrefixMatch")
_NEW_URL = _keep_map(
    {"scheme": _keep_scalar, "hostname": _keep_scalar, "port": _keep_scalar, "path": _NEW_PATH}
)
_MODIFIER = _keep_open_map(
    {
        "set": _keep_list(_project_header),
        "add": _keep_list(_project_header),
        "remove": _keep_list(_keep_scalar),
    }
)
_FILTER = _keep_map(
    {
        "type": _keep_scalar,
        "extensionRef": _keep_fields("group", "kind", "name"),
        "externalAuth": hash_value,
        "urlRewrite": _NEW_URL,
        "requestRedirect": _NEW_URL,
        "requestHeaderModifier": _MODIFIER,
        "responseHeaderModifier": _MODIFIER,
    }
)


def _keep_list_or_flag(item: Projection) -> Projection:
    """Return a projection of lists that keeps of another value whether it is set.

    An older snapshot has only that flag in place of the list.
    """
    return lambda value: _keep_list(item)(value) if isinstance(value, list) else bool(value)


_MATCH = _keep_open_map(
    {"path": _keep_fields("type", "value"), "headers": _keep_list_or_flag(_keep_fields("name"))}
)
_ROUTE_RULE = _keep_open_map(
    {
        "name": _keep_scalar,
        "matches": _keep_list(_MATCH),
        "filters": _keep_list(_FILTER),
        "backendRefs": _keep_list(
            _keep_open_map(
                {**_REFERENCE, "weight": _keep_scalar, "filters": _keep_list_or_flag(_FILTER)}
            )
        ),
    }
)
_EXPRESSION = _keep_map(
    {"key": _keep_scalar, "operator": _keep_scalar, "values": _keep_list(_keep_scalar)}
)
_TERMS = {"matchLabels": _keep_all_keys(_keep_scalar), "matchExpressions": _keep_list(_EXPRESSION)}
_SELECTOR = _keep_map(_TERMS)
_POLICY_REFERENTS = {
    "targetRef": _PARENT,
    "targetRefs": _keep_list(_PARENT),
    "targetSelectors": _keep_list(
        _keep_map({"kind": _keep_scalar, "namespaces": _keep_fields("from"), **_TERMS})
    ),
}


def _keep_envoy_policy(fields: Mapping[str, Projection], harmless: Iterable[str]) -> Projection:
    """Return a projection that drops the harmless fields, and keeps a hash of unknown ones."""
    dropped: dict[str, Projection] = dict.fromkeys(harmless, lambda _: None)
    return _keep_object(
        {"spec": _keep_open_map({**_POLICY_REFERENTS, **fields, **dropped}, hash_value)}
    )


def _coarsen_ranges(value: object) -> object:
    """Keep no address of a list. One that cannot be read keeps that it has entries."""
    if not isinstance(value, list):
        return _keep_type(value)
    return list(coarsen_ranges(map(as_str, value))) or _keep_scalar(value)


def _project_jwt(value: object) -> object:
    return _keep_fields("optional", "failOpen")(value) if isinstance(value, dict) else bool(value)


# The harmless fields follow https://gateway.envoyproxy.io/docs/api/extension_types/.
_PRINCIPAL = _keep_open_map(
    {"clientCIDRs": _coarsen_ranges, "headers": _keep_list(_keep_fields("name")), "jwt": bool},
    hash_value,
)
_AUTHORIZATION_RULE = _keep_open_map(
    {"name": bool, "operation": bool, "action": _keep_scalar, "principal": _PRINCIPAL}, hash_value
)
_SECURITY_POLICY = _keep_envoy_policy(
    {
        **dict.fromkeys(kinds.POLICY_LOGINS, bool),
        "extAuth": hash_value,
        "jwt": _project_jwt,
        "mergeType": _keep_scalar,
        "authorization": _keep_map(
            {"defaultAction": _keep_scalar, "rules": _keep_list(_AUTHORIZATION_RULE)}
        ),
    },
    harmless=("cors", "csrf"),
)
_CLIENT_POLICY = _keep_envoy_policy(
    {"tls": _keep_map({"clientValidation": _keep_fields("optional", "mode")})},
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


def _project_istio_condition(value: object) -> object:
    """Keep only addresses. The values of another key, such as a header, may be secret."""
    if get_map(value).get("key") in ("source.ip", "remote.ip"):
        return _keep_map(
            {"key": _keep_scalar, "values": _coarsen_ranges, "notValues": _coarsen_ranges}
        )(value)
    return _keep_fields("key")(value)


_BLOCKS = ("ipBlocks", "notIpBlocks", "remoteIpBlocks", "notRemoteIpBlocks")
_ISTIO_RULE = _keep_open_map(
    {
        "from": _keep_list(
            _keep_map({"source": _keep_open_map(dict.fromkeys(_BLOCKS, _coarsen_ranges))})
        ),
        "to": _keep_list(_keep_map({"operation": _keep_all_keys(hash_value)})),
        "when": _keep_list(_project_istio_condition),
    }
)


def _redact_traefik_match(value: object) -> object:
    return traefik_rules.redact_rule(value) if isinstance(value, str) else _keep_type(value)


def _keep_traefik_object(spec: Projection, **metadata: Projection) -> Projection:
    # Objects of its two API groups may have the same name.
    return _keep_object({"apiVersion": _keep_scalar, "spec": spec}, **metadata)


def _project_request_headers(value: object) -> object:
    """Keep only whether a Middleware changes a request header that is not harmless."""
    if isinstance(value, dict):
        return not all(is_harmless_request_header(str(name), value[name]) for name in value)
    return bool(value)


def _project_redirect(value: object) -> object:
    """Keep only whether a redirect leads nothing but plain HTTP to HTTPS."""
    is_upgrade = all(get_str(value, key).startswith(start) for key, start in TO_HTTPS.items())
    return dict(TO_HTTPS) if is_upgrade else bool(value)


_NAMES = _keep_list(_keep_fields("namespace", "name"))
_TRAEFIK_BACKEND = _keep_map({**_REFERENCE, "middlewares": _NAMES})
_BALANCED = _keep_map({"services": _keep_list(_TRAEFIK_BACKEND)})
_ALLOW_LIST = _keep_map({"sourceRange": _coarsen_ranges})
_MIDDLEWARE = _keep_open_map(
    {
        # Only approvals need a hash, and it would let a reader test guesses at a secret header.
        **dict.fromkeys((*kinds.HARMLESS_MIDDLEWARES, *kinds.MIDDLEWARE_LOGINS), bool),
        "chain": _keep_map({"middlewares": _NAMES}),
        "headers": _keep_map({"customRequestHeaders": _project_request_headers}),
        "redirectScheme": _keep_fields("scheme"),
        "redirectRegex": _project_redirect,
        "ipAllowList": _ALLOW_LIST,
        "ipWhiteList": _ALLOW_LIST,
        "plugin": _keep_all_keys(hash_value),
    },
    hash_value,
)
_INGRESS_ROUTE = _keep_map(
    {
        "ingressClassName": _keep_scalar,
        "entryPoints": _keep_list(_keep_scalar),
        "parentRefs": _NAMES,
        "routes": _keep_list(
            _keep_map(
                {
                    "match": _redact_traefik_match,
                    "priority": _keep_scalar,
                    "middlewares": _NAMES,
                    "services": _keep_list(_TRAEFIK_BACKEND),
                }
            )
        ),
        "tls": _keep_type,
    }
)
_TRAEFIK_SERVICE = _keep_open_map(
    {
        "weighted": _BALANCED,
        "highestRandomWeight": _BALANCED,
        "mirroring": _TRAEFIK_BACKEND,
        "failover": _keep_map({"service": _TRAEFIK_BACKEND, "fallback": _TRAEFIK_BACKEND}),
    }
)
_VALIDATED = _keep_map({"validation": _keep_fields("mode")})
_FRONTEND = _keep_map(
    {
        "default": _VALIDATED,
        "perPort": _keep_list(_keep_map({"port": _keep_scalar, "tls": _VALIDATED})),
    }
)
_ALLOWED = _keep_map(
    {
        "namespaces": _keep_map({"from": _keep_scalar, "selector": _SELECTOR}),
        "kinds": _keep_list(_PARENT),
    }
)
_LISTENER = _keep_map(
    {
        **_make_scalar_fields("name", "hostname", "port", "protocol"),
        "allowedRoutes": _ALLOWED,
        "filters": hash_value,
        "tls": _keep_map(
            {"frontendValidation": _keep_fields("mode"), "options": _keep_texts([ISTIO_TLS_MODE])}
        ),
    }
)
_GATEWAY = _keep_object(
    {
        "spec": _keep_map(
            {
                "parentRef": _PARENT,
                "listeners": _keep_list(_LISTENER),
                "allowedListeners": _ALLOWED,
                "gatewayClassName": _keep_scalar,
                "tls": _keep_map({"frontend": _FRONTEND}),
            }
        ),
        "status": _keep_map(
            {
                "addresses": _keep_list(_keep_fields("value")),
                "listeners": _keep_list(_keep_map({"name": _keep_scalar, **_CONDITIONS})),
                **_CONDITIONS,
            }
        ),
    },
    **_OF_ROUTED,
)
_SERVICE_SPEC = {
    **_make_scalar_fields("type", "clusterIP", "externalName"),
    "ports": _keep_list(_keep_fields("name", "port", "targetPort", "appProtocol", "protocol")),
}
_SERVICE = _with_misplaced_keys(
    _keep_object(
        {"spec": _keep_map(_SERVICE_SPEC), "status": _BALANCER},
        labels=_keep_texts(parse.PROXY_LABELS),
        annotations=_keep_texts((), foreign.make_stored_backend_value),
    )
)
_PORT_SOURCE = _keep_object(
    {
        "spec": _keep_map({**_SERVICE_SPEC, "loadBalancerSourceRanges": _keep_list(_keep_scalar)}),
        "status": _BALANCER,
    },
    labels=_keep_texts(parse.PROXY_LABELS, _project_label),
    annotations=_keep_texts(_INGRESS_ANNOTATIONS, _project_port_annotation),
)


def _project_service(value: object) -> object:
    return (_PORT_SOURCE if parse.lists_ports(value) else _SERVICE)(value)


_INGRESS = _keep_object(
    {
        "spec": _keep_map(
            {
                "ingressClassName": _keep_scalar,
                "rules": _keep_list(_RULE),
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


def _project_ingress(value: object) -> object:
    """Keep of the field managers only whether the address is that of pic."""
    projected = _INGRESS(value)
    if isinstance(projected, dict) and parse.has_own_address(value):
        fields: object = {"f:status": {"f:loadBalancer": {"f:ingress": {}}}}
        entry = {"manager": names.STATUS_MANAGER, "fieldsV1": fields}
        projected["metadata"]["managedFields"] = [entry]
    return projected


PROJECTIONS: Mapping[str, Projection] = {
    kinds.CONFIG_MAP: _keep_object(
        {"data": _keep_all_keys(_keep_scalar)},
        labels=_keep_texts([names.STACK_LABEL, names.BUCKET_LABEL]),
    ),
    kinds.INGRESS: _project_ingress,
    kinds.HTTP_ROUTE: _keep_object(
        {
            "spec": _keep_map(
                {
                    "parentRefs": _keep_list(_PARENT),
                    "hostnames": _keep_list(_keep_scalar),
                    "rules": _keep_list(_ROUTE_RULE),
                }
            ),
            "status": _keep_map(
                {"parents": _keep_list(_keep_map({"parentRef": _PARENT, **_CONDITIONS}))}
            ),
        },
        generation=_keep_scalar,
        **_OF_ROUTED,
    ),
    kinds.GATEWAY: _GATEWAY,
    kinds.LISTENER_SET: _GATEWAY,
    kinds.GRANT: _keep_object(
        {"spec": _keep_map({"from": _keep_list(_PARENT), "to": _keep_list(_PARENT)})}
    ),
    kinds.GATEWAY_CLASS: _keep_object(
        {
            "spec": _keep_map(
                {"controllerName": _keep_scalar, "parametersRef": _keep_fields("namespace")}
            )
        },
        labels=_keep_texts(parse.PROXY_LABELS),
        annotations=_keep_texts(["meta.helm.sh/release-namespace"]),
    ),
    kinds.POLICY: _SECURITY_POLICY,
    kinds.CLIENT_POLICY: _CLIENT_POLICY,
    kinds.EXTENSION_POLICY: _keep_envoy_policy({}, harmless=("mergeType",)),
    kinds.PATCH_POLICY: _keep_envoy_policy({}, harmless=("priority", "type")),
    kinds.ISTIO_POLICY: _keep_object(
        {
            "spec": _keep_map(
                {
                    **_POLICY_REFERENTS,
                    "selector": _SELECTOR,
                    "action": _keep_scalar,
                    "rules": _keep_list(_ISTIO_RULE),
                }
            )
        }
    ),
    kinds.TLS_POLICY: _keep_object({"spec": _keep_map(_POLICY_REFERENTS)}),
    kinds.MIDDLEWARE: _keep_traefik_object(_MIDDLEWARE),
    kinds.INGRESS_ROUTE: _keep_traefik_object(_INGRESS_ROUTE, **_OF_SOURCE),
    kinds.TRAEFIK_SERVICE: _keep_traefik_object(_TRAEFIK_SERVICE),
    kinds.INGRESS_CLASS: _with_misplaced_keys(
        _keep_object(
            {"spec": _keep_fields("controller")}, annotations=_keep_texts([parse.DEFAULT_CLASS])
        )
    ),
    kinds.SERVICE: _project_service,
    kinds.NAMESPACE: _with_misplaced_keys(
        _keep_object({"status": _keep_fields("phase")}, labels=_keep_all_keys(_keep_scalar))
    ),
    kinds.TUNNEL: _keep_object(
        {
            "spec": _keep_map({"organizationRef": _keep_fields("namespace", "name")}),
            "status": _keep_fields("status"),
        }
    ),
    kinds.ORGANIZATION: _keep_object(
        {
            "status": _keep_map(
                {"domains": _keep_list(_keep_fields("baseDomain", "domainId", "verified"))}
            )
        }
    ),
    kinds.RESOURCE: _keep_object(
        {
            "spec": _keep_map(
                {
                    **_make_scalar_fields("enabled", "name", "protocol"),
                    "tunnelRef": _keep_fields("name", "namespace"),
                    "httpConfig": _keep_fields(
                        "domainName", "domainId", "subdomain", "sso", "blockAccess"
                    ),
                    "target": _RESOURCE_BACKEND,
                    "targets": _keep_list(_RESOURCE_BACKEND),
                }
            ),
            "status": _keep_fields("fullDomain", "status"),
        },
        generation=_keep_scalar,
        labels=_keep_texts(
            [names.STACK_LABEL, names.STACK_ID_LABEL, names.KIND_LABEL, *names.SEED_LABELS]
        ),
        ownerReferences=_keep_list(_keep_fields("kind", "name", "uid", "controller")),
        managedFields=_keep_list(_project_manager),
    ),
}
