"""Makes the objects with which Traefik and Envoy Gateway put something in front of a route."""

from tests.histories import objects
from tests.histories.steps import full_name

_TRAEFIK = "traefik.ingress.kubernetes.io/"
MIDDLEWARES = {
    "list": {"ipAllowList": {"sourceRange": ["10.0.0.0/8"]}},
    "login": {"basicAuth": {"secret": "users"}},
    "plugin": {"plugin": {"bouncer": {"enabled": True}}},
    "harmless": {"compress": {}},
}
_OFFICE = {"action": "Allow", "principal": {"clientCIDRs": ["10.0.0.0/8"]}}
_POLICIES = {
    "list": {"authorization": {"defaultAction": "Deny", "rules": [_OFFICE]}},
    "login": {"basicAuth": {"users": {"name": "users"}}},
    "harmless": {"cors": {"allowOrigins": ["*"]}},
}
GATEWAY_CLASSES = {
    "first": "gateway.envoyproxy.io/gatewayclass-controller",
    "second": "traefik.io/gateway-controller",
}


def on_ingress(body, namespace, kind, *, on_service=False):
    if kind and on_service:
        body["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"] = f"web-{kind}"
    elif kind:
        key = f"{_TRAEFIK}router.middlewares"
        body["metadata"]["annotations"][key] = f"{namespace}-{kind}@kubernetescrd"
    return body


def on_route(body, kind):
    if kind:
        reference = {"group": "traefik.io", "kind": "Middleware", "name": kind}
        body["spec"]["rules"][0]["filters"] = [{"type": "ExtensionRef", "extensionRef": reference}]
    return body


def service(namespace, kind):
    annotations = {f"{_TRAEFIK}service.middlewares": f"{namespace}-{kind}@kubernetescrd"}
    return objects.backend() | {"metadata": {"annotations": annotations}}


def policy(route, kind):
    """Return a SecurityPolicy; None if a filter is of no kind that it can have."""
    target = {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": route}
    return {"spec": {"targetRefs": [target], **_POLICIES[kind]}} if kind in _POLICIES else None


def ingress_route(host, kind):
    rule = {
        "kind": "Rule",
        "match": f"Host(`{full_name(host)}`) && PathPrefix(`/admin`)",
        "middlewares": [{"name": kind}] if kind else [],
        "services": [{"name": "web", "port": 80}],
    }
    return {"spec": {"routes": [rule]}}
