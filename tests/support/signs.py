"""Writes a source for `/admin` of a `Visited` host, with a sign of each class on each carrier."""

from functools import partial

from tests.histories import filters, objects
from tests.histories.written_paths import HARMLESS, SURE, UNCLEAR
from tests.support.visits import HOST, rule

NGINX = "nginx.ingress.kubernetes.io/"
MIDDLEWARES = "traefik.ingress.kubernetes.io/router.middlewares"
BASIC = {"basicAuth": {"secret": "users"}}
OIDC = {"oidc": {"provider": {"issuer": "https://id.example.org"}, "clientID": "a"}}
_GATEWAY_API = "gateway.networking.k8s.io"
_OFFICE = {"action": "Allow", "principal": {"clientCIDRs": ["192.0.2.0/24"]}}
_SNIPPET = f"{NGINX}configuration-snippet"
_ANNOTATIONS = {
    "auth-url": (SURE, {f"{NGINX}auth-url": "https://id.example.org"}),
    "allow list": (SURE, {f"{NGINX}whitelist-source-range": "10.0.0.0/8"}),
    "snippet with a list": (SURE, {_SNIPPET: "allow 10.0.0.0/8; deny all;"}),
    "deny list": (UNCLEAR, {f"{NGINX}denylist-source-range": "192.0.2.0/24"}),
    "redirect": (UNCLEAR, {f"{NGINX}permanent-redirect": "https://example.org"}),
    "snippet that redirects": (UNCLEAR, {_SNIPPET: "return 301 https://example.org;"}),
    "middleware from a file": (UNCLEAR, {MIDDLEWARES: "headers@file"}),
    "optional certificate": (
        HARMLESS,
        {f"{NGINX}auth-tls-secret": "red/ca", f"{NGINX}auth-tls-verify-client": "optional"},
    ),
}
_MIDDLEWARES = {
    "basicAuth": (SURE, BASIC),
    "prefix": (UNCLEAR, {"addPrefix": {"prefix": "/public"}}),
    "compress": (HARMLESS, {"compress": {}}),
}
_POLICIES = {
    "oidc": (SURE, OIDC),
    "deny list": (
        UNCLEAR,
        {"authorization": {"defaultAction": "Allow", "rules": [_OFFICE | {"action": "Deny"}]}},
    ),
    "cors": (HARMLESS, {"cors": {"allowOrigins": ["*"]}}),
}
_FILTERS = {
    "ExternalAuth": (SURE, {"type": "ExternalAuth", "externalAuth": {"protocol": "HTTP"}}),
    "KongPlugin": (
        UNCLEAR,
        {"type": "ExtensionRef", "extensionRef": {"kind": "KongPlugin", "name": "door"}},
    ),
}
_CONDITIONS = {"AuthPolicyAffected": UNCLEAR, "RateLimitPolicyAffected": HARMLESS}


def put_middleware(host, spec, name="door"):
    """Apply a Middleware, and return its name as an annotation has it."""
    host.site.put("Middleware", "red", name, {"apiVersion": "traefik.io/v1alpha1", "spec": spec})
    return f"red-{name}@kubernetescrd"


def put_policy(host, spec, kind, name, section=""):
    """Attach a SecurityPolicy to a route of red, or to a Gateway."""
    target = {"group": _GATEWAY_API, "kind": kind, "name": name, "sectionName": section}
    namespace = "edge" if kind == "Gateway" else "red"
    body = {"spec": {"targetRefs": [target], **spec}}
    host.site.put("SecurityPolicy", namespace, f"{name}-{section or 'all'}", body)


def with_filters(holder, *added):
    return holder | {"filters": list(added)}


def _annotate(annotations, host):
    host.write({"/admin": "admin"}, "admin", bare=annotations)


def _name_in_annotation(spec, host):
    _annotate({MIDDLEWARES: put_middleware(host, spec)}, host)


def _name_in_chain(spec, host):
    put_middleware(host, spec)
    chain = {"chain": {"middlewares": [{"name": "door"}]}}
    _annotate({MIDDLEWARES: put_middleware(host, chain, "chain")}, host)


def _name_on_service(spec, host):
    annotations = {MIDDLEWARES.replace("router", "service"): put_middleware(host, spec)}
    body = objects.backend() | {"metadata": {"annotations": annotations}}
    host.site.put("Service", "red", "admin", body)
    _annotate({}, host)


def _filter_rule(added, host):
    host.route(with_filters(rule("/admin", "admin"), added), name="admin")


def _filter_backend(added, host):
    host.route(rule("/admin", "admin", filters=[added]), name="admin")


def _name_in_filter(write, spec, host):
    put_middleware(host, spec)
    write(filters.name_middleware("door"), host)


def _attach_policy(spec, host):
    put_policy(host, spec, "HTTPRoute", "admin")
    host.route(rule("/admin", "admin"), name="admin")


def _set_condition(kind, host):
    parent = {"name": "direct", "namespace": "edge"}
    condition = {"type": f"kuadrant.io/{kind}", "status": "True"}
    body = {
        "apiVersion": f"{_GATEWAY_API}/v1",
        "spec": {"parentRefs": [parent], "hostnames": [HOST], "rules": [rule("/admin", "admin")]},
        "status": {"parents": [{"parentRef": parent, "conditions": [condition]}]},
    }
    host.site.put("HTTPRoute", "red", "admin", body)


_TABLES = {
    "annotation": (False, _annotate, _ANNOTATIONS),
    "Middleware": (False, _name_in_annotation, _MIDDLEWARES),
    "chain": (False, _name_in_chain, _MIDDLEWARES),
    "Middleware of a Service": (False, _name_on_service, _MIDDLEWARES),
    "filter of a rule": (True, _filter_rule, _FILTERS),
    "filter of a backend": (True, _filter_backend, _FILTERS),
    "Middleware of a rule": (True, partial(_name_in_filter, _filter_rule), _MIDDLEWARES),
    "Middleware of a backend": (True, partial(_name_in_filter, _filter_backend), _MIDDLEWARES),
    "policy": (True, _attach_policy, _POLICIES),
    "condition": (True, _set_condition, {kind: (it, kind) for kind, it in _CONDITIONS.items()}),
}
# Each has its class, whether its source is a route, and the function that writes it for a host.
CARRIERS = {
    f"{carrier}: {name}": (strength, is_route, partial(write, value))
    for carrier, (is_route, write, table) in _TABLES.items()
    for name, (strength, value) in table.items()
}
