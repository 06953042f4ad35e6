"""Makes the Kubernetes objects of the tenants' steps."""

import base64

from dev.harness.pangolin import verified_domain
from tests.histories import doors
from tests.histories.steps import DOMAIN, NAMESPACES, PLATFORM, full_name

PREFIX = "pangolin.ingress.k8s.io/"
ALLOW_LIST = "nginx.ingress.kubernetes.io/whitelist-source-range"
_GATEWAY_API, _OPERATOR = "gateway.networking.k8s.io/v1", "tunnel.pangolin.io/v1alpha1"


def _complete_key(key):
    return key.removeprefix("/") if "/" in key else PREFIX + key


def _object(kind, annotations=(), version="v1", **rest):
    written = {_complete_key(key): value for key, value in dict(annotations).items()}
    metadata = {"annotations": written}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **rest}


def namespace(annotations=()):
    return _object("Namespace", annotations)


def _path(name, annotations):
    # A private host has one backend, at the root.
    is_below = name.endswith("2") and annotations.get("visibility") != "private"
    return "/admin" if is_below else "/"


def ingress(name, annotations, port, class_name="pangolin"):
    backend = {"service": {"name": "web", "port": {"number": port}}}
    path = {"path": _path(name, annotations), "pathType": "Prefix", "backend": backend}
    rules = [{"host": full_name(name[0]), "http": {"paths": [path]}}]
    spec = {"ingressClassName": class_name, "rules": rules}
    return _object("Ingress", annotations, "networking.k8s.io/v1", spec=spec)


def add_host(body, host):
    """Let an Ingress or an HTTPRoute serve the same paths at a further host."""
    spec = body["spec"]
    if body["kind"] == "HTTPRoute":
        spec["hostnames"].append(full_name(host))
    else:
        spec["rules"].append(spec["rules"][0] | {"host": full_name(host)})


def local(host, *, is_listed):
    body = ingress(f"{host}2", {}, 80)
    del body["spec"]["ingressClassName"]
    if is_listed:
        body["metadata"]["annotations"] = {ALLOW_LIST: "10.0.0.0/8"}
    return body


def parent(gateway_):
    """Return the reference to a Gateway of `steps.gateway_of`."""
    if gateway_ in (*NAMESPACES, PLATFORM):
        return {"name": "public", "namespace": gateway_}
    return {"name": gateway_, "namespace": PLATFORM}


def route(name, annotations, port, *gateways):
    match = {"path": {"type": "PathPrefix", "value": _path(name, annotations)}}
    spec = {
        "parentRefs": [parent(it) for it in gateways],
        "hostnames": [full_name(name[0])],
        "rules": [{"matches": [match], "backendRefs": [{"name": "web", "port": port}]}],
    }
    return _object("HTTPRoute", annotations, _GATEWAY_API, spec=spec)


def gateway(annotations, *, admits, class_name="example"):
    nobody = {"from": "Selector", "selector": {"matchLabels": {"team": "none"}}}
    allowed = {"namespaces": {"from": "All"} if admits else nobody}
    listener = {"name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": allowed}
    spec = {"gatewayClassName": class_name, "listeners": [listener]}
    return _object("Gateway", annotations, _GATEWAY_API, spec=spec)


def with_record(tenant, record, address):
    """Return an Ingress that asks for nothing but a DNS record."""
    body = ingress("a", {}, 80, "lan")
    body["spec"]["rules"][0]["host"] = "nas.example.org"
    body["metadata"]["annotations"] = {
        "pihole.io/register": "true",
        "pihole.io/hosts": full_name(record[0]),
        "pihole.io/target-ip": f"192.168.{NAMESPACES.index(tenant)}.{address}",
    }
    return body


def organization():
    spec, status = {"organizationId": "home"}, {"domains": [verified_domain(DOMAIN)]}
    return _object("PangolinOrganization", (), _OPERATOR, spec=spec, status=status)


def tunnel(name):
    spec = {"organizationRef": {"name": "home"}, "siteName": name, "siteType": "newt"}
    return _object("PangolinTunnel", (), _OPERATOR, spec=spec, status={"status": "Ready"})


def controller():
    return _object(
        "Service", spec={"ports": [{"name": "https", "port": 443}, {"name": "http", "port": 80}]}
    )


def backend():
    ports = [{"name": f"http-{it}", "port": it} for it in (80, 81)]
    return _object("Service", spec={"ports": ports})


def ports(annotations):
    listed = [{"name": f"sql-{it}", "port": it} for it in (5432, 5433)]
    listed.append({"name": "dns", "port": 53, "protocol": "UDP"})
    return _object("Service", annotations, spec={"ports": listed})


def secret(name, state):
    source = f"{name}-{'second' if state == 'second' else 'first'}"
    values = {it: doors.secret(it, source) for it in ("password", "pincode")} | {
        "username": "guest"
    }
    body = _object(
        "Secret", data={k: base64.b64encode(v.encode()).decode() for k, v in values.items()}
    )
    body["metadata"]["labels"] = (
        {} if state == "unlabelled" else {"pic.ingress.k8s.io/secret": "true"}
    )
    return body
