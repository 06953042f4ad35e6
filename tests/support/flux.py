"""The objects of a Flux repository whose routes lead through a Gateway."""

from tests.support.commits import PREFIX
from tests.support.reviews import thing

SSO = {f"{PREFIX}sso": "true"}
_GATEWAY_API = "gateway.networking.k8s.io/v1"


def gateway(annotations=None, name="public"):
    listener = {
        "name": "https",
        "port": 443,
        "protocol": "HTTPS",
        "allowedRoutes": {"namespaces": {"from": "All"}},
        "tls": {"certificateRefs": [{"name": "tls"}]},
    }
    spec = {"gatewayClassName": "envoy", "listeners": [listener]}
    return thing(_GATEWAY_API, "Gateway", f"edge/{name}", spec, annotations=annotations or {})


def route(annotations=None, name="notes", parent="public", host="notes.example.com"):
    spec = {
        "parentRefs": [{"name": parent, "namespace": "edge"}],
        "hostnames": [host],
        "rules": [{"backendRefs": [{"name": "notes", "port": 80}]}],
    }
    return thing(_GATEWAY_API, "HTTPRoute", f"apps/{name}", spec, annotations=annotations or {})


def values(annotations=None, tag="1"):
    exposed = {"hostnames": ["notes.example.com"]}
    if annotations:
        exposed["annotations"] = annotations
    return {"app": {"image": {"repository": "notes", "tag": tag}}, "route": exposed}


def release(chosen, name="notes", chart="app", version="1"):
    spec = {"chart": {"spec": {"chart": chart, "version": version}}, "values": chosen}
    return thing("helm.toolkit.fluxcd.io/v2", "HelmRelease", f"apps/{name}", spec)


def kustomization(path, **more):
    name = f"flux-system/{path.rpartition('/')[2]}"
    return thing("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, {"path": path, **more})
