"""Writes the objects around the routes of a set-up, and the settings of pic."""

import base64
import hashlib
from dataclasses import dataclass

from tests.traefik.setups import NAMESPACES

TUNNEL, STRANGER = "127.0.0.2", "127.0.0.3"
LAN = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", f"{TUNNEL}/32"]
# It only appears in statuses.
ADDRESS = "192.0.2.10"
USER, PASSWORD = "visitor", "test"
ENTRY_POINTS = {80: "web", 443: "websecure"}
SERVICE = "traefik.edge.svc.cluster.local"
FILE_MIDDLEWARES = {
    "lan": {"ipAllowList": {"sourceRange": LAN}},
    "headers": {"headers": {"frameDeny": True}},
}
_VERSIONS = {
    "v1": ("Namespace", "Secret", "Service"),
    "discovery.k8s.io/v1": ("EndpointSlice",),
    "networking.k8s.io/v1": ("Ingress", "IngressClass"),
    "gateway.networking.k8s.io/v1": ("Gateway", "GatewayClass", "HTTPRoute"),
    "traefik.io/v1alpha1": ("IngressRoute", "Middleware", "TraefikService"),
}


@dataclass(frozen=True)
class Ports:
    """The ports of Traefik's entry points by name, and those of the backends by route."""

    entry_points: dict[str, int]
    backends: list[int]

    @property
    def login_url(self):
        return f"http://127.0.0.1:{self.backends[0]}/login"


def manifest(kind, key, annotations=None, labels=None, **content):
    namespace, _, name = key.rpartition("/")
    metadata = {"name": name, "namespace": namespace, "annotations": annotations, "labels": labels}
    return {
        "apiVersion": next(version for version, kinds in _VERSIONS.items() if kind in kinds),
        "kind": kind,
        "metadata": {field: value for field, value in metadata.items() if value},
        **content,
    }


def settings(setup):
    service = f"edge/traefik:{setup.port}"
    values = {
        "targets": "pangolin-api",
        "pangolinUrl": "https://pangolin.invalid",
        "pangolinOrg": "home",
        "hostPolicy": {it: ["*.example.com", "*.team.example.com"] for it in (*NAMESPACES, "edge")},
        "foreignProtection": setup.foreign_protection,
        "registerNamespace": "edge",
        "sources": [],
    }
    if "controllers" in setup.ways:
        classes = [setup.class_name]
        if any(it.parent == "nginx" and it.enabled for it in setup.routes) and setup.serves_nginx:
            classes.insert(0, "nginx")
        values["sources"].append("ingress")
        values["controllers"] = [{"class": it, "service": service} for it in classes]
    if "gateways" in setup.ways:
        entry = {"gateway": "edge/public", "target": "gateway"}
        if setup.names_service:
            entry["service"] = service
        values["sources"].append("httproute")
        values["gateways"] = [entry]
    return values


def lasting(ports, certificate, key):
    """Yield the objects that all set-ups have."""
    hashed = base64.b64encode(hashlib.sha1(PASSWORD.encode(), usedforsecurity=False).digest())
    users = {"auth": f"{USER}:{{SHA}}{hashed.decode()}"}
    for namespace in (*NAMESPACES, "edge"):
        yield manifest("Namespace", namespace)
        yield manifest(
            "Secret", f"{namespace}/tls", stringData={"tls.crt": certificate, "tls.key": key}
        )
        yield manifest("Secret", f"{namespace}/users", stringData=users)
    yield from middlewares(ports)
    yield _traefik_service()


def _traefik_service():
    """Return the Service as in Traefik's chart, whose ports differ from those of the listeners."""
    ports = [
        {"name": name, "port": port, "targetPort": name} for port, name in ENTRY_POINTS.items()
    ]
    labels = {"app.kubernetes.io/name": "traefik", "app.kubernetes.io/instance": "traefik-edge"}
    return manifest(
        "Service",
        "edge/traefik",
        labels=labels,
        spec={"type": "LoadBalancer", "ports": ports, "selector": labels},
        status={"loadBalancer": {"ingress": [{"ip": ADDRESS}]}},
    )


def middlewares(ports):
    specs = FILE_MIDDLEWARES | {
        "compress": {"compress": {}},
        "to-https": {"redirectScheme": {"scheme": "https"}},
        "harmless-chain": _chain("compress", "headers"),
        "basic": {"basicAuth": {"secret": "users"}},
        "forward": {"forwardAuth": {"address": ports.login_url}},
        "login-chain": _chain("headers", "basic"),
        "old-lan": {"ipWhiteList": {"sourceRange": LAN}},
        "lan.only": FILE_MIDDLEWARES["lan"],
        "office": {"ipAllowList": {"sourceRange": ["203.0.113.0/24"]}},
        "lan-chain": _chain("basic", "lan"),
        "deep-chain": _chain("headers", "blue-lan-chain@kubernetescrd"),
        "file-chain": _chain("compress", "lan@file"),
        "plugin": {"plugin": {"gate": {"address": TUNNEL}}},
    }
    for namespace in NAMESPACES:
        for name, spec in specs.items():
            yield manifest("Middleware", f"{namespace}/{name}", spec=spec)
    # Traefik also finds it as x-twin of the namespace red.
    yield manifest("Middleware", "red-x/twin", spec=specs["lan"])


def _chain(*names):
    return {"chain": {"middlewares": [{"name": name} for name in names]}}


def classes_and_gateways(setup, ports):
    for name, controller in (
        (setup.class_name, "traefik.io/ingress-controller"),
        ("internal", "traefik.io/ingress-controller"),
        ("nginx", "k8s.io/ingress-nginx"),
        ("haproxy", "haproxy.org/ingress-controller/haproxy"),
    ):
        annotations = {}
        if setup.is_default and name == setup.class_name:
            annotations["ingressclass.kubernetes.io/is-default-class"] = "true"
        yield manifest("IngressClass", name, annotations, spec={"controller": controller})
    used = {"public", *(it.parent for it in setup.routes if it.kind == "HTTPRoute")}
    for name, class_name, controller in (
        ("public", setup.class_name, "traefik.io/gateway-controller"),
        ("internal", "internal", "traefik.io/gateway-controller"),
        ("foreign", "eg", "gateway.envoyproxy.io/gatewayclass-controller"),
    ):
        if name in used:
            yield manifest("GatewayClass", class_name, spec={"controllerName": controller})
            spec = {"gatewayClassName": class_name, "listeners": _listeners(ports)}
            yield manifest("Gateway", f"edge/{name}", spec=spec)


def _listeners(ports):
    plain, secure = (
        {
            "name": name,
            "port": ports.entry_points[name],
            "allowedRoutes": {"namespaces": {"from": "All"}},
        }
        for name in ENTRY_POINTS.values()
    )
    tls = {"certificateRefs": [{"name": "tls"}]}
    return [plain | {"protocol": "HTTP"}, secure | {"protocol": "HTTPS", "tls": tls}]
