"""An API server in memory, with a clock that only steps advance."""

import json
import re
from datetime import UTC, datetime, timedelta
from urllib.parse import parse_qsl, urlsplit

ID = "11111111-2222-3333-4444-555555555555"
KINDS = {
    "namespaces": "Namespace",
    "services": "Service",
    "endpointslices": "EndpointSlice",
    "secrets": "Secret",
    "configmaps": "ConfigMap",
    "ingresses": "Ingress",
    "middlewares": "Middleware",
    "ingressclasses": "IngressClass",
    "httproutes": "HTTPRoute",
    "gateways": "Gateway",
    "gatewayclasses": "GatewayClass",
    "referencegrants": "ReferenceGrant",
    "securitypolicies": "SecurityPolicy",
    "ingressroutes": "IngressRoute",
    "pangolinorganizations": "PangolinOrganization",
    "pangolintunnels": "PangolinTunnel",
    "pangolinresources": "PangolinResource",
}
_PATH = re.compile(r"/(?:api/v1|apis/[^/]+/[^/]+)(?:/namespaces/([^/]+))?/([a-z]+)(?:/([^/]+))?")
_TERM = re.compile(r"(!?)([\w./-]+)(?:(!=|=| in | notin )(\([^)]*\)|[^,]*))?")
_NOT_FOUND = 404, {"kind": "Status", "message": "not found"}
_FORBIDDEN = 403, {"kind": "Status", "message": "forbidden"}
_SYSTEM = "Namespace", "", "kube-system"


class Cluster:
    """Has the `objects`, and answers 403 to a list of a kind that is `unlisted`."""

    def __init__(self):
        self.now = datetime(2026, 1, 1, tzinfo=UTC)
        self.objects, self.unlisted = {}, set()
        # As from an operator that takes no time.
        self.operator_status = {"status": "Ready"}
        self._version, self.id, self._shows_id = 0, ID, True
        self.put(*_SYSTEM, {})["metadata"]["uid"] = ID

    def rebuild(self, *, shows_id):
        """Create each object but the ConfigMaps anew, in a cluster with another id."""
        old, self.objects = self.objects, {}
        for key, body in old.items():
            if key[0] != "ConfigMap":
                self.put(*key, body)
        self.id, self._shows_id = f"{self._version:08}{ID[8:]}", shows_id
        self.objects[_SYSTEM]["metadata"]["uid"] = self.id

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
        """Delete an object, and the PangolinResources that have no other owner."""
        self.objects.pop((kind, namespace, name), None)
        uids = {it["metadata"]["uid"] for it in self.objects.values()}
        for it in self.all("PangolinResource", namespace):
            owners = {owner["uid"] for owner in it["metadata"].get("ownerReferences", ())}
            if owners and owners.isdisjoint(uids):
                del self.objects["PangolinResource", namespace, it["metadata"]["name"]]

    def all(self, kind, namespace=""):
        keys = sorted(key for key in self.objects if key[0] == kind and namespace in ("", key[1]))
        return [self.objects[key] for key in keys]

    def answer(self, method, target, body=None):
        """Return the status and the body of the answer to a request."""
        url = urlsplit(target)
        if re.fullmatch("/apis/[^/]+/[^/]+", url.path):
            return 200, {"kind": "APIResourceList", "resources": [{"name": it} for it in KINDS]}
        match = _PATH.fullmatch(url.path)
        if match and match[2] == "events":
            return 201, {}
        if not match or match[2] not in KINDS:
            return _NOT_FOUND
        key = kind, namespace, name = KINDS[match[2]], match[1] or "", match[3]
        if method == "POST":
            return self._create((kind, namespace, body["metadata"]["name"]), body)
        if name is None:
            return self._list(kind, namespace, dict(parse_qsl(url.query)))
        return self._of_object(method, key, body)

    def _create(self, key, body):
        if key in self.objects:
            return 409, {"kind": "Status", "message": "already exists"}
        return 201, self.put(*key, body)

    def _list(self, kind, namespace, query):
        if kind in self.unlisted:
            return _FORBIDDEN
        items = [it for it in self.all(kind, namespace) if _is_selected(it["metadata"], query)]
        return 200, {"kind": f"{kind}List", "metadata": {}, "items": items}

    def _of_object(self, method, key, body):
        if method == "PATCH":
            assert "kind" in body, "a patch that is no whole object would have to be merged"
            is_resource = key[0] == "PangolinResource"
            return 200, self.put(
                *key, body | {"status": self.operator_status} if is_resource else body
            )
        if key == _SYSTEM and not self._shows_id:
            return _FORBIDDEN
        if key not in self.objects:
            return _NOT_FOUND
        return 200, self.objects.pop(key) if method == "DELETE" else self.objects[key]


def _is_selected(metadata, query):
    fields = {f"metadata.{it}": metadata.get(it) for it in ("name", "namespace")}
    selectors = {"labelSelector": metadata.get("labels", {}), "fieldSelector": fields}
    return all(
        _meets(values, *term)
        for name, values in selectors.items()
        for term in _TERM.findall(query.get(name, ""))
    )


def _meets(values, negation, key, operator, listed):
    if not operator:
        return (key in values) != bool(negation)
    is_listed = values.get(key) in listed.strip("()").split(",")
    return is_listed == (operator.strip() in ("=", "in"))
