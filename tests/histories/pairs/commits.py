"""Turns steps into a commit: the objects and the settings that a repository has."""

import json
from dataclasses import dataclass

from tests.histories import steps, world
from tests.histories.asks import Tenants
from tests.histories.manifests import Manifests

ROUTES = ("Ingress", "HTTPRoute", "IngressRoute")
# The simulated cluster needs no kind and version in an object, but a file does.
_VERSIONS = {
    "IngressClass": "networking.k8s.io/v1",
    "GatewayClass": "gateway.networking.k8s.io/v1",
    "Middleware": "traefik.io/v1alpha1",
    "IngressRoute": "traefik.io/v1alpha1",
    "SecurityPolicy": "gateway.envoyproxy.io/v1alpha1",
}
_OTHER = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: web, namespace: red}}"


@dataclass(frozen=True)
class Put:
    """Create or replace an object of any kind."""

    kind: str
    name: str
    body: dict


@dataclass(frozen=True)
class Drop:
    """Delete an object of any kind."""

    kind: str
    name: str


@dataclass(frozen=True)
class RenameSource:
    """Give an Ingress or HTTPRoute another name, and leave its host as it is."""

    ingress: str


class Commit:
    """Takes the place of a site, so that `Manifests` writes into it.

    Attributes:
        objects: By kind, namespace and name.
    """

    def __init__(self, history):
        self.objects = {}
        self.settings = world.SETTINGS | {"stackId": steps.STACKS["prod"]}
        self.settings["registerNamespace"] = "kube-system"
        self._manifests = Manifests(self, Tenants())
        for step in history:
            self._do(step)
        given = {key: it for key, it in self.settings.items() if it is not None}
        self.settings = self._manifests.settings | given

    def _do(self, step):
        match step:
            case steps.Set():
                self.settings |= step.settings
            case steps.UseOperator():
                self._manifests.install_tunnels()
                self.settings |= world.operator_settings(step)
            case steps.Dns():
                self.settings |= world.pihole_settings(self.settings)
                self._manifests.dns(step)
            case Put():
                self.put(step.kind, *step.name.split("/"), step.body)
            case Drop():
                self.delete(step.kind, *step.name.split("/"))
            case RenameSource():
                self._rename(*step.ingress.split("/"))
            case _:
                getattr(self._manifests, type(step).__name__.lower())(step)

    def _rename(self, namespace, name):
        for kind in ROUTES:
            if body := self.objects.pop((kind, namespace, name), None):
                self.put(kind, namespace, f"new-{name}", body)

    def namespace(self, name):
        return name

    def put(self, kind, namespace, name, body):
        metadata = body.get("metadata", {}) | {"name": name}
        if namespace:
            metadata["namespace"] = namespace
        head = {"apiVersion": _VERSIONS.get(kind), "kind": kind}
        self.objects[kind, namespace, name] = head | body | {"metadata": metadata}

    def delete(self, kind, namespace, name):
        self.objects.pop((kind, namespace, name), None)

    def write(self, folder, *, only_routes):
        """Write a file for each object. A repository has no status."""
        folder.mkdir()
        # pic takes a folder without any manifest for a mistake.
        (folder / "other.yaml").write_text(_OTHER)
        for (kind, namespace, name), body in self.objects.items():
            if only_routes and kind not in ROUTES:
                continue
            declared = {key: it for key, it in body.items() if key != "status"}
            (folder / f"{kind}.{namespace}.{name}.yaml").write_text(json.dumps(declared))
