"""Makes the objects with which Traefik, nginx and Envoy Gateway put a filter before a route."""

from itertools import product

from tests.histories import objects
from tests.histories.steps import NAMESPACES, PLUGINS, USUAL_WORDS, full_name

_TRAEFIK = "traefik.ingress.kubernetes.io/"
MIDDLEWARES = {
    "list": {"ipAllowList": {"sourceRange": ["10.0.0.0/8"]}},
    "login": {"basicAuth": {"secret": "users"}},
    "plugin": {"plugin": {"bouncer": {"enabled": True}}},
    "harmless": {"compress": {}},
}
CHECK = {"forwardAuth": {"address": "http://auth.example.org"}}
# The names of the second filters of `steps.Filter`.
BESIDE = {"file": "authelia@file", "bouncer": "red-bouncer@kubernetescrd"}
_OFFICE = {"action": "Allow", "principal": {"clientCIDRs": ["10.0.0.0/8"]}}
_POLICIES = {
    "list": {"authorization": {"defaultAction": "Deny", "rules": [_OFFICE]}},
    "login": {"basicAuth": {"users": {"name": "users"}}},
    "check": {"extAuth": {"http": {"backendRefs": [{"name": "auth", "port": 80}]}}},
    "harmless": {"cors": {"allowOrigins": ["*"]}},
}
_NGINX = "nginx.ingress.kubernetes.io/"
_OF_NGINX = {
    "list": {"whitelist-source-range": "10.0.0.0/8"},
    "login": {"auth-type": "basic", "auth-secret": "users"},
    "check": {"auth-url": "http://auth.example.org"},
    "harmless": {"proxy-body-size": "8m"},
    "": {},
}
_WITH_POLICIES = (*USUAL_WORDS, "a2", "beside-a")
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


def with_second(body, beside):
    annotations, key = body["metadata"]["annotations"], f"{_TRAEFIK}router.middlewares"
    annotations[key] = ",".join(filter(None, (BESIDE[beside], annotations.get(key))))


def of_nginx(kind, plugin):
    """Return the annotations for a kind of filter."""
    written = _OF_NGINX.get(kind, {"configuration-snippet": f"access_by_lua_file {plugin}.lua;"})
    return {_NGINX + key: it for key, it in written.items()}


def name_middleware(kind):
    """Return the filter of a route that names one of the `MIDDLEWARES`."""
    reference = {"group": "traefik.io", "kind": "Middleware", "name": kind}
    return {"type": "ExtensionRef", "extensionRef": reference}


def on_route(body, kind):
    if kind:
        body["spec"]["rules"][0]["filters"] = [name_middleware(kind)]
    return body


def service(namespace, kind):
    annotations = {f"{_TRAEFIK}service.middlewares": f"{namespace}-{kind}@kubernetescrd"}
    return objects.backend() | {"metadata": {"annotations": annotations}}


def policy(route, kind):
    """Return a SecurityPolicy; None if a filter is of no kind that it can have."""
    target = {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": route}
    return {"spec": {"targetRefs": [target], **_POLICIES[kind]}} if kind in _POLICIES else None


def trusted(kinds):
    """Return the items of the setting `trusted` for those of `steps.Trust`."""
    items = ["IngressClass edge-red", "IngressClass edge-blue"] if "proxy" in kinds else []
    for kind, plugin in product(set(kinds) - {"proxy"}, PLUGINS):
        items += [f"{key}={it}" for key, it in of_nginx(kind, plugin).items()]
    for namespace in NAMESPACES:
        items += [f"{namespace}-{it}@kubernetescrd" for it in kinds if it != "proxy"]
        if "check" in kinds:
            items += [f"SecurityPolicy {namespace}/{it}" for it in _WITH_POLICIES]
    return sorted(set(items))


def ingress_route(host, kind, path):
    rule = {
        "kind": "Rule",
        "match": f"Host(`{full_name(host)}`) && PathPrefix(`{path}`)",
        "middlewares": [{"name": kind}] if kind else [],
        "services": [{"name": "web", "port": 80}],
    }
    return {"spec": {"routes": [rule]}}
