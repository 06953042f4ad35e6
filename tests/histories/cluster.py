"""An API server in memory, with a clock that only steps advance."""

import json
import re
from datetime import UTC, datetime, timedelta
from urllib.parse import parse_qs, urlsplit

ID = "11111111-2222-3333-4444-555555555555"
KINDS = {
    "namespaces": "Namespace",
    "services": "Service",
    "secrets": "Secret",
    "configmaps": "ConfigMap",
    "ingresses": "Ingress",
    "middlewares": "Middleware",
    "ingressclasses": "IngressClass",
}
_PATH = re.compile(r"/(?:api/v1|apis/[^/]+/[^/]+)(?:/namespaces/([^/]+))?/([a-z]+)(?:/([^/]+))?")
_NOT_FOUND = 404, {"kind": "Status", "message": "not found"}


class Cluster:
    def __init__(self):
        self.now = datetime(2026, 1, 1, tzinfo=UTC)
        self.objects = {}
        self._version = 0
        self.put("Namespace", "", "kube-system", {})["metadata"]["uid"] = ID

    def advance(self, **duration):
        self.now += timedelta(**duration)

    def put(self, kind, namespace, name, body):
        """Create or replace an object."""
        self._version += 1
        new = {"uid": f"uid-{self._version}", "creationTimestamp": f"{self.now:%FT%TZ}"}
        old = self.objects.get((kind, namespace, name), {"metadata": new})["metadata"]
        body = json.loads(json.dumps(body))
        place = {"name": name, **({"namespace": namespace} if namespace else {})}
        own = {key: old[key] for key in new} | {"resourceVersion": str(self._version)}
        body["metadata"] = body.get("metadata", {}) | place | own
        self.objects[kind, namespace, name] = body
        return body

    def delete(self, kind, namespace, name):
        self.objects.pop((kind, namespace, name), None)

    def all(self, kind, namespace=""):
        keys = sorted(key for key in self.objects if key[0] == kind and namespace in ("", key[1]))
        return [self.objects[key] for key in keys]

    def answer(self, method, target, body=None):
        """Return the status and the body of the answer to a request."""
        url = urlsplit(target)
        match = _PATH.fullmatch(url.path)
        if match and match[2] == "events":
            return 201, {}
        if not match or match[2] not in KINDS:
            return _NOT_FOUND
        key = kind, namespace, name = KINDS[match[2]], match[1] or "", match[3]
        if name is None:
            label = parse_qs(url.query).get("labelSelector", [""])[0]
            every = self.all(kind, namespace)
            items = [it for it in every if not label or label in it["metadata"].get("labels", ())]
            return 200, {"kind": f"{kind}List", "metadata": {}, "items": items}
        if method == "PATCH":
            assert kind == "ConfigMap", "any other patch would have to be merged"
            return 200, self.put(*key, body)
        if key not in self.objects:
            return _NOT_FOUND
        return 200, self.objects.pop(key) if method == "DELETE" else self.objects[key]
