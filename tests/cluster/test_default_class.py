"""A review gives an Ingress the class that the real API server and kubectl give it."""

import json
from itertools import product

import pytest

from pic.cluster import listing
from pic.run import readers
from pic.settings.parse import Settings
from pic.snapshot import assemble
from pic.snapshot.files.branch import Branch, read_proposal
from pic.snapshot.parse import DEFAULT_CLASS
from tests.support.waiting import until

VERSION = "networking.k8s.io/v1"
# The spec and the annotations of each way to write a class.
FORMS = {
    "none": ({}, {}),
    "default": ({"ingressClassName": "first"}, {}),
    "other": ({"ingressClassName": "other"}, {}),
    "legacy": ({}, {"kubernetes.io/ingress.class": "other"}),
    "empty": ({}, {"kubernetes.io/ingress.class": ""}),
}


def ingress(namespace, name, form):
    spec, annotations = FORMS[form]
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    metadata = {"namespace": namespace, "name": name, "annotations": annotations}
    spec = {"defaultBackend": backend, **spec}
    return {"apiVersion": VERSION, "kind": "Ingress", "metadata": metadata, "spec": spec}


@pytest.fixture
def plane(control_plane, namespace):
    """Provide a cluster with two default classes."""
    for name in ("second", "first"):
        metadata = {"name": name, "annotations": {DEFAULT_CLASS: "true"}}
        body = {"apiVersion": VERSION, "kind": "IngressClass", "metadata": metadata}
        body["spec"] = {"controller": "example.com/proxy"}
        control_plane.kubectl("create", "-f-", input=json.dumps(body))
    # The API server takes the classes from a cache.
    probe = json.dumps(ingress(namespace, "probe", "none"))
    words = "create", "-f-", "--dry-run=server", "-ojsonpath={.spec.ingressClassName}"
    until(lambda: control_plane.kubectl(*words, input=probe) == "first", "the default class")
    yield control_plane
    control_plane.kubectl("delete", "ingressclass", "first", "second")


@pytest.mark.weekly
@pytest.mark.parametrize("way", ["--server-side=false", "--server-side"])
def test_each_creation_and_update_ends_with_the_reviewed_class(plane, namespace, tmp_path, way):
    settings, environment = Settings(), {"KUBECONFIG": str(plane.kubeconfig)}
    transport = listing.connect(settings, environment)

    def read():
        return readers.read_ingress_classes(
            readers.read_raw_snapshot(transport, settings, environment), transport
        )

    def classes(raw):
        ingresses = assemble.build_snapshot(raw).ingresses
        return {it.name: it.class_name for it in ingresses if it.namespace == namespace}

    base = []
    for step in (0, 1):
        items = [ingress(namespace, "-".join(it), it[step]) for it in product(FORMS, repeat=2)]
        file = tmp_path / f"{step}.json"
        file.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
        reviews = [
            read_proposal(read(), Branch([str(file)], it), settings).after for it in ([], base)
        ]

        plane.kubectl("apply", way, "--filename", str(file))

        for review in reviews:
            assert classes(review) == classes(read())
        base = [str(file)]
