"""Builds the Gateway edge/public with its class and its Service, as three controllers have them.

Labels, ports and conditions follow Traefik's chart, and the sources of Envoy Gateway and Cilium.
"""

from dev.gateway_api.objects import gateway, listener, named
from tests.support.routes import conditions, with_metadata

ADDRESS = "192.0.2.10"
CHART = {"app.kubernetes.io/name": "traefik", "app.kubernetes.io/instance": "traefik-edge"}
OWNED = {
    "gateway.envoyproxy.io/owning-gateway-name": "public",
    "gateway.envoyproxy.io/owning-gateway-namespace": "edge",
}
MERGED = {"gateway.envoyproxy.io/owning-gatewayclass": "any"}
STANDARD = {"gateway.networking.k8s.io/gateway-name": "public"}
TRAEFIK_PORTS = [
    {"name": "web", "port": 80, "targetPort": "web"},
    {"name": "websecure-http3", "port": 443, "targetPort": "websecure", "protocol": "UDP"},
    {"name": "websecure", "port": 443, "targetPort": "websecure"},
]
ENVOY_PORTS = [
    {"name": "http-80", "port": 80, "targetPort": 10080},
    {"name": "https-443", "port": 443, "targetPort": 10443},
]


def secure(name="https", port=443):
    return listener(name, port=port, protocol="HTTPS")


def service(key, labels, ports=ENVOY_PORTS):
    return with_metadata(named("Service", key, {"ports": ports}), labels=labels)


def gateway_class(controller, **spec):
    body = named("GatewayClass", "/any", {"controllerName": controller, **spec})
    return {**body, "metadata": {"name": "any"}}


def traefik(*listeners, namespace="edge", ports=TRAEFIK_PORTS):
    listeners = listeners or (listener("web", port=8000), secure("websecure", 8443))
    release = {"meta.helm.sh/release-namespace": namespace}
    its_class = gateway_class("traefik.io/gateway-controller")
    metrics = [{"name": "metrics", "port": 9100, "targetPort": "metrics"}]
    return [
        {**gateway(*listeners), "status": conditions("Programmed")},
        service(f"{namespace}/proxy", CHART, ports),
        service(f"{namespace}/metrics", CHART, metrics),
        with_metadata(its_class, labels=CHART, annotations=release),
    ]


def envoy(labels=OWNED, namespace="envoy-gateway-system", **spec):
    status = conditions("Programmed", "False", reason="AddressNotAssigned")
    return [
        {**gateway(listener(), secure()), "status": status},
        service(f"{namespace}/proxy", labels),
        gateway_class("gateway.envoyproxy.io/gatewayclass-controller", **spec),
    ]


def cilium(labels=STANDARD, reason="AddressNotAssigned"):
    pending = conditions("Programmed", "False", reason="Pending")
    listeners = [{"name": name, **pending} for name in ("http", "https")]
    status = {**conditions("Programmed", "False", reason=reason), "listeners": listeners}
    ports = [{"name": f"port-{it}", "port": it, "targetPort": it} for it in (80, 443)]
    return [
        {**gateway(listener(), secure()), "status": status},
        service("edge/proxy", {"io.cilium.gateway/owning-gateway": "public", **labels}, ports),
        gateway_class("io.cilium/gateway-controller"),
    ]


def with_address(body):
    return {**body, "status": {"loadBalancer": {"ingress": [{"ip": ADDRESS}]}}}


def balanced(objects):
    """Return an installation after a load balancer has given it an address."""
    its_gateway, its_service, *others = objects
    status = {**conditions("Programmed"), "addresses": [{"value": ADDRESS}]}
    return [{**its_gateway, "status": status}, with_address(its_service), *others]
