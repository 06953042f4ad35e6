"""Puts the manifests of a page into the fake cluster of a `Publisher`."""

from base64 import b64encode

import yaml

from tests.support.api import CORE, Answer
from tests.support.publishing import Publisher

STORED = {"creationTimestamp": "2026-01-01T00:00:00Z", "resourceVersion": "1"}


def apply(publisher: Publisher, *texts: str) -> None:
    """Make these the Ingresses, Services and Secrets; a later object replaces an earlier one."""
    objects = {}
    for body in (it for text in texts for it in yaml.safe_load_all(text)):
        key = f"{body['kind']}-{body['metadata']['name']}"
        body["metadata"] |= {"uid": key, **STORED}
        objects[key] = body
    kinds = {kind: [] for kind in ("Ingress", "Service", "Secret")}
    for body in objects.values():
        kinds.get(body["kind"], []).append(body)
    publisher.ingresses(*kinds["Ingress"])
    publisher.api.set_objects(f"{CORE}/services", *kinds["Service"])
    for secret in kinds["Secret"]:
        clear = secret.pop("stringData")
        secret["data"] = {key: b64encode(it.encode()).decode() for key, it in clear.items()}
        path = "{}/namespaces/{namespace}/secrets/{name}".format(CORE, **secret["metadata"])
        publisher.api.set_answers(path, Answer(secret))
