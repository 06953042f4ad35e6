"""A cluster at home and the machines beside it, with the names and addresses of each."""

import json
from collections.abc import Mapping
from typing import Any

from dev.controlplane import ControlPlane
from dev.gateway_api import objects
from tests.support.installed_gateways import CHART, OWNED, gateway_class
from tests.support.routes import conditions, with_metadata

Object = dict[str, Any]
ENVOY = "gateway.envoyproxy.io/gatewayclass-controller"
# The arguments of kubectl for each way in which an object gets into a cluster.
WAYS = {
    "client": ("apply",),
    "server": ("apply", "--server-side"),
    "helm": ("create", "--field-manager=helm"),
    "flux": ("apply", "--server-side", "--field-manager=kustomize-controller"),
}
SERVICES = {
    "kube-system/traefik": (80, 443),
    "envoy-gateway-system/envoy-edge": (80,),
    "media/immich": (2283,),
    "media/jellyfin": (8096,),
    "media/sonarr": (8989,),
    "media/books": (80,),
    "media/radarr": (7878,),
    "media/overseerr": (5055,),
    "media/audiobooks": (13378,),
    "media/navidrome": (4533,),
    "games/minecraft": (19132,),
    "chat/element": (80,),
    "chat/mas": (8080,),
    "chat/synapse": (8008,),
    "docs/tasks": (80,),
    "docs/links": (80,),
    "docs/pdf": (8080,),
    "dev/guacamole": (8080,),
    "dev/tools": (80,),
    "monitoring/speed": (80,),
    "docs/nextcloud": (80,),
    "docs/paperless": (8000,),
    "docs/wiki": (80,),
    "docs/notes": (80,),
    "docs/recipes": (80,),
    "shop/web": (80,),
    "shop/api": (8080,),
    "shop/admin": (80,),
    "dev/ci": (80,),
    "dev/gitea": (3030,),
    "dev/postgres": (5432,),
    "default/vault": (80,),
    "default/blog": (80,),
    "monitoring/grafana": (80,),
    "monitoring/prometheus": (9090,),
    "monitoring/alertmanager": (9093,),
    "monitoring/status": (80,),
    "monitoring/uptime": (3011,),
}
MACHINES = {
    "nas.lan": (5000,),
    "assistant.lan": (8123,),
    "proxmox.lan": (443,),
    "octopi.lan": (80,),
    "camera.lan": (80,),
}
PORTS = {**SERVICES, **MACHINES}
ADDRESSES = {name: f"10.0.77.{number}" for number, name in enumerate(PORTS, start=1)}
# What speaks no HTTP.
PROTOCOLS = {"dev/postgres": "tcp", "games/minecraft": "udp"}
NODE = "10.0.78.1"
# Traefik's load balancer has the address of the node, as on k3s.
LOAD_BALANCERS = {
    "kube-system/traefik": NODE,
    "media/overseerr": "10.0.78.244",
    "media/audiobooks": "10.0.78.245",
}
# The node's port for the first port of a Service.
NODE_PORTS = {"kube-system/traefik": 30080, "media/radarr": 30878, "games/minecraft": 31132}
TRAEFIK = "https://traefik.kube-system.svc.cluster.local:443"
GATEWAY = "http://envoy-edge.envoy-gateway-system.svc.cluster.local:80"


def listeners() -> dict[tuple[str, int], str]:
    """Return the Service or the machine that answers at each address and port."""
    found = {(NODE, port): name for name, port in NODE_PORTS.items()}
    for name, address in (*ADDRESSES.items(), *LOAD_BALANCERS.items()):
        for port in PORTS[name]:
            found[address, port] = name
    return found


def names_outside() -> dict[str, str]:
    """Return the address of each name that a newt on a machine beside the cluster resolves."""
    return {name: ADDRESSES[name] for name in MACHINES}


def names_inside() -> dict[str, str]:
    """Return the address of each name that a newt in the namespace docs resolves."""
    found = {**names_outside(), "nas.default.svc.cluster.local": ADDRESSES["nas.lan"]}
    for key in SERVICES:
        namespace, name = key.split("/")
        for end in ("", ".svc", ".svc.cluster.local"):
            found[f"{name}.{namespace}{end}"] = ADDRESSES[key]
        if namespace == "docs":
            found[name] = ADDRESSES[key]
    return found


def fill_cluster(plane: ControlPlane, domain: str) -> None:
    """Install Traefik, Envoy Gateway and the applications, without their pods."""

    def ingress(key: str, words: str, paths: Mapping[str, str] | None = None, **notes: str):
        namespace, name = key.split("/")
        rows = [
            {"path": path, "pathType": "Prefix", "backend": {"service": _backend(namespace, it)}}
            for path, it in (paths or {"/": name}).items()
        ]
        hosts = [f"{word}.{domain}" for word in words.split()]
        spec = {
            "ingressClassName": "traefik",
            "tls": [{"hosts": hosts, "secretName": f"{name}-tls"}],
            "rules": [{"host": host, "http": {"paths": rows}} for host in hosts],
        }
        annotations = {"cert-manager.io/cluster-issuer": "letsencrypt"}
        annotations |= {f"traefik.ingress.kubernetes.io/router.{at}": notes[at] for at in notes}
        body = {**objects.named("Ingress", key, spec), "apiVersion": "networking.k8s.io/v1"}
        return with_metadata(body, labels={"app": name}, annotations=annotations)

    def route(name: str) -> Object:
        backends = [{"name": name, "port": SERVICES[f"monitoring/{name}"][0]}]
        rule = objects.rule(backendRefs=backends)
        return objects.route(rule, key=f"monitoring/{name}", hostnames=[f"{name}.{domain}"])

    def of_traefik(kind: str, key: str, spec: Object) -> Object:
        return {**objects.named(kind, key, spec), "apiVersion": "traefik.io/v1alpha1"}

    plane.install_gateway_api()
    plane.install_proxy_kinds("traefik.io")
    namespaces = {key.partition("/")[0] for key in SERVICES} - {"default", "kube-system"}
    # With the namespace lan, the machine octopi.lan looks like a Service.
    namespaces |= {"edge", "lan"}
    ingress_class = {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "IngressClass",
        "metadata": {"name": "traefik", "labels": CHART},
        "spec": {"controller": "traefik.io/ingress-controller"},
    }
    books = {"match": f"Host(`books.{domain}`)", "services": [{"name": "books", "port": 80}]}
    nas = {"type": "ExternalName", "externalName": "nas.lan", "ports": [{"port": 5000}]}
    made = {
        "helm": [
            *(
                {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": it}}
                for it in namespaces
            ),
            *(_service(key) for key in SERVICES if key != "dev/postgres"),
            ingress_class,
            gateway_class(ENVOY),
            ingress("docs/nextcloud", "cloud"),
            ingress("dev/gitea", "git registry"),
            ingress("media/sonarr", "sonarr"),
            ingress(
                "monitoring/prometheus", "prometheus", middlewares="monitoring-lan@kubernetescrd"
            ),
            route("grafana"),
        ],
        "client": [
            _service("dev/postgres"),
            objects.named("Service", "default/nas", nas),
            objects.gateway(),
            ingress("media/immich", "photos", entrypoints="websecure"),
            ingress("dev/ci", "ci"),
            ingress("docs/tasks", "tasks"),
            ingress("docs/links", "links"),
            ingress("default/blog", "blog"),
            ingress("shop/shop", "shop", {"/": "web", "/api": "api", "/admin": "admin"}),
            of_traefik(
                "Middleware", "monitoring/lan", {"ipAllowList": {"sourceRange": ["10.0.0.0/8"]}}
            ),
            of_traefik("IngressRoute", "media/books", {"routes": [{"kind": "Rule", **books}]}),
            route("alertmanager"),
        ],
        "server": [
            ingress("docs/wiki", "wiki"),
            ingress("docs/paperless", "paperless"),
            route("status"),
        ],
        "flux": [ingress("docs/recipes", "recipes"), ingress("default/old", "old", {"/": "blog"})],
    }
    for way, items in made.items():
        document = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        plane.kubectl(*WAYS[way], "--filename=-", input=document)
    _report(plane, "edge", "gateway/public", _conditions("Accepted", "Programmed"))
    for key, address in LOAD_BALANCERS.items():
        namespace, name = key.split("/")
        status = {"loadBalancer": {"ingress": [{"ip": address}]}}
        _report(plane, namespace, f"service/{name}", status)
    parent = {"parentRef": objects.parent(), "controllerName": ENVOY}
    for name in ("grafana", "status", "alertmanager"):
        status = {"parents": [parent | _conditions("Accepted", "ResolvedRefs")]}
        _report(plane, "monitoring", f"httproute/{name}", status)


def _backend(namespace: str, name: str) -> Object:
    return {"name": name, "port": {"number": SERVICES[f"{namespace}/{name}"][0]}}


def _service(key: str) -> Object:
    protocol = PROTOCOLS.get(key, "tcp").upper()
    ports = [{"name": f"port-{it}", "port": it, "protocol": protocol} for it in SERVICES[key]]
    labels = {"kube-system/traefik": CHART, "envoy-gateway-system/envoy-edge": OWNED}
    spec = {"clusterIP": ADDRESSES[key], "ports": ports, "selector": {"app": key.split("/")[1]}}
    if key in NODE_PORTS:
        spec["type"] = "NodePort"
        ports[0]["nodePort"] = NODE_PORTS[key]
    if key in LOAD_BALANCERS:
        # A port that Kubernetes chooses could be one of NODE_PORTS.
        spec |= {"type": "LoadBalancer", "allocateLoadBalancerNodePorts": False}
    return with_metadata(objects.named("Service", key, spec), labels=labels.get(key, {}))


def _conditions(*kinds: str) -> Object:
    when = {"lastTransitionTime": "2025-01-01T00:00:00Z", "message": "", "observedGeneration": 1}
    return {
        "conditions": [{**conditions(it)["conditions"][0], **when, "reason": it} for it in kinds]
    }


def _report(plane: ControlPlane, namespace: str, name: str, status: Object) -> None:
    """Write the status of an object, as its controller would."""
    patch = ("--subresource=status", "--type=merge", f"--patch={json.dumps({'status': status})}")
    plane.kubectl("patch", name, "--namespace", namespace, *patch, "--field-manager=controller")
