"""Builds objects of the Gateway API as JSON, for the reference page, benchmarks and tests."""

from typing import Any

from pic.model.names import GATEWAY_API

type Object = dict[str, Any]
WEB: Object = {"name": "web", "port": 80}
HOST = "app.example.com"


def named(kind: str, key: str, spec: Object) -> Object:
    """Return an object; its key is `namespace/name`."""
    namespace, name = key.split("/")
    version = "v1" if kind == "Service" else f"{GATEWAY_API}/v1"
    metadata = {"namespace": namespace, "name": name}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


def listener(name: str = "http", **fields: object) -> Object:
    """Return a listener that admits all namespaces, unless the fields say otherwise."""
    allowed = {"namespaces": {"from": "All"}}
    return {"name": name, "port": 80, "protocol": "HTTP", "allowedRoutes": allowed, **fields}


def gateway(*listeners: Object, key: str = "edge/public", **spec: object) -> Object:
    """Return a Gateway."""
    usual = {"gatewayClassName": "any", "listeners": list(listeners) or [listener()]}
    return named("Gateway", key, {**usual, **spec})


def parent(key: str = "edge/public", **fields: object) -> Object:
    """Return a parentRef."""
    namespace, name = key.split("/")
    return {"namespace": namespace, "name": name, **fields}


def rule(path: str = "/", kind: str = "PathPrefix", **fields: object) -> Object:
    """Return a rule that leads a path to the Service web."""
    return {"matches": [{"path": {"type": kind, "value": path}}], "backendRefs": [WEB], **fields}


def filtered(kind: str, prefix: str = "/", **fields: object) -> Object:
    """Return a rule with one filter."""
    name = "urlRewrite" if kind == "URLRewrite" else f"{kind[0].lower()}{kind[1:]}"
    return rule(prefix, filters=[{"type": kind, name: fields}])


def route(*rules: Object, key: str = "apps/web", **spec: object) -> Object:
    """Return an HTTPRoute with one host, at the usual Gateway."""
    usual = {"parentRefs": [parent()], "hostnames": [HOST], "rules": list(rules) or [rule()]}
    return named("HTTPRoute", key, {**usual, **spec})
