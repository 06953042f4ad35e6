"""Tests that the API server accepts each manifest that `pic import` prints for an organisation."""

import json
import re
from typing import NamedTuple

import pytest
import yaml

from dev.controlplane import ControlPlane
from dev.controlplane.api import APPLY, RefusedError
from pic.report.import_report import MANAGER
from tests.histories import organisations
from tests.support.admin_api import api_of
from tests.support.homelab import LAST_APPLIED, commands

KINDS = {"Namespace", "Service", "Ingress", "HTTPRoute", "Gateway"}
# The API server sets these itself.
_ASSIGNED = ("uid", "creationTimestamp", "resourceVersion")


class Application(NamedTuple):
    """What the printed `kubectl apply` does to one object.

    Attributes:
        text: The manifest as it is printed.
        old: The object that the cluster has, as JSON; empty for none.
        is_forced: Whether the command takes fields from other managers.
    """

    text: str
    old: str
    is_forced: bool


@pytest.fixture(scope="module")
def api():
    """Provide a server of its own, since the organisations choose namespaces and addresses."""
    with ControlPlane(crds=None) as plane:
        plane.install_gateway_api()
        yield api_of(plane)


def printed(folder, number):
    """Yield an `Application` for each manifest of an organisation."""
    folder.mkdir()
    organisation = organisations.numbered(folder, number)
    result = organisation.lab.imported("--output", "yaml", *organisation.flags)
    assert result.code == 0, result.err
    # The comments differ between organisations whose manifests are the same.
    for text in re.sub(r"(?m)^#.*\n?", "", result.out).split("\n---\n"):
        if manifest := yaml.safe_load(text):
            metadata = manifest["metadata"]
            key = manifest["kind"], metadata.get("namespace", ""), metadata["name"]
            old = organisation.lab.cluster.objects.get(key)
            (command,) = (it for it in commands(result.out) if it[:2] == ["kubectl", "apply"])
            is_forced = "--force-conflicts" in command
            yield Application(f"{text.strip()}\n", _as_sent(old) if old else "", is_forced)


def _as_sent(body):
    # A server stores no empty annotations, so no object that pic reads has them.
    metadata = {key: it for key, it in body["metadata"].items() if it and key not in _ASSIGNED}
    sent = {key: it for key, it in body.items() if key != "status"}
    return json.dumps(sent | {"metadata": metadata}, sort_keys=True)


def path_of(body):
    version, metadata = body["apiVersion"], body["metadata"]
    root = "/api/v1" if version == "v1" else f"/apis/{version}"
    if "namespace" in metadata:
        root += f"/namespaces/{metadata['namespace']}"
    plural = "ingresses" if body["kind"] == "Ingress" else f"{body['kind'].lower()}s"
    return f"{root}/{plural}/{metadata['name']}"


def refusal(api, application):
    """Return why the server would refuse a manifest, or None."""
    text, old, is_forced = application
    path = path_of(yaml.safe_load(text))
    if old:
        manager = "kubectl" if LAST_APPLIED in old else "helm"
        api.request("PATCH", f"{path}?fieldManager={manager}", old, APPLY)
    query = f"fieldManager={MANAGER}&force={str(is_forced).lower()}&fieldValidation=Strict"
    try:
        api.request("PATCH", f"{path}?{query}&dryRun=All", text, APPLY)
    except RefusedError as error:
        return f"{error}\n{text}"
    finally:
        if old:
            api.request("DELETE", path)
    return None


@pytest.mark.weekly
@pytest.mark.parametrize("numbers", [range(70), range(70, 200)], ids=["first", "others"])
def test_the_api_server_accepts_every_manifest_of_the_random_organisations(api, tmp_path, numbers):
    applications = sorted({it for at in numbers for it in printed(tmp_path / str(at), at)})
    bodies = [yaml.safe_load(it.text) for it in applications]
    # A dry run of a Namespace leaves nothing in which to try the other objects.
    for name in {it["metadata"].get("namespace") for it in bodies} - {None}:
        body = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}
        api.request("PATCH", f"{path_of(body)}?fieldManager=test", body, APPLY)

    refusals = [refusal(api, it) for it in applications]

    assert [it for it in refusals if it] == []
    assert len(refusals) >= 2 * len(numbers)
    assert {it["kind"] for it in bodies} == KINDS
