"""Makes the Kubernetes objects of the tenants' steps."""

import base64

from tests.histories import doors
from tests.histories.steps import full_name

PREFIX = "pangolin.ingress.k8s.io/"
ALLOW_LIST = "nginx.ingress.kubernetes.io/whitelist-source-range"


def _object(kind, annotations=(), version="v1", **rest):
    metadata = {"annotations": {PREFIX + key: it for key, it in dict(annotations).items()}}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **rest}


def namespace(annotations=()):
    return _object("Namespace", annotations)


def ingress(name, annotations, port, class_name="pangolin"):
    backend = {"service": {"name": "web", "port": {"number": port}}}
    # A private host has one backend, at the root.
    is_below = name.endswith("2") and annotations.get("visibility") != "private"
    path = {"path": "/admin" if is_below else "/", "pathType": "Prefix", "backend": backend}
    rules = [{"host": full_name(name[0]), "http": {"paths": [path]}}]
    spec = {"ingressClassName": class_name, "rules": rules}
    return _object("Ingress", annotations, "networking.k8s.io/v1", spec=spec)


def local(host, *, is_listed):
    body = ingress(f"{host}2", {}, 80)
    del body["spec"]["ingressClassName"]
    if is_listed:
        body["metadata"]["annotations"] = {ALLOW_LIST: "10.0.0.0/8"}
    return body


def controller():
    return _object("Service", spec={"ports": [{"name": "https", "port": 443}]})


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
