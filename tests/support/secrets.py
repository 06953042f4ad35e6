"""Puts Secrets into a fake API server."""

import base64

from pic.model.access_control.secrets import LABEL
from tests.support.api import Answer


def secret(name="door", *, namespace="prod", version="1", label="true", **values):
    raw = {key: it.encode() if isinstance(it, str) else it for key, it in values.items()}
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {
            "name": name,
            "namespace": namespace,
            "uid": f"uid-{name}",
            "resourceVersion": version,
            "labels": {LABEL: label} if label else {},
        },
        "data": {key: base64.b64encode(it).decode() for key, it in raw.items()},
    }


def path_of(name="door", namespace="prod"):
    return f"/api/v1/namespaces/{namespace}/secrets/{name}"


def put(api, body):
    api.set_answers(path_of(body["metadata"]["name"], body["metadata"]["namespace"]), Answer(body))


def asked(api):
    """Return namespace and name for each request for a Secret, sorted."""
    paths = (it.path for it in api.requests if "/secrets" in it.path)
    return sorted(it.removeprefix("/api/v1/namespaces/").replace("/secrets", "") for it in paths)
