"""Installs the kinds of Traefik and Envoy Gateway, with definitions that accept any content."""

from typing import Any

from dev.controlplane.api import APPLY, Api
from dev.controlplane.crds import DEFINITIONS, are_discovered
from dev.controlplane.processes import Deadline

VERSION = "v1alpha1"
KINDS = {
    # Traefik serves no IngressRoute until it can list every one of these.
    "traefik.io": (
        "IngressRoute",
        "IngressRouteTCP",
        "IngressRouteUDP",
        "Middleware",
        "MiddlewareTCP",
        "ServersTransport",
        "ServersTransportTCP",
        "TLSOption",
        "TLSStore",
        "TraefikService",
    ),
    "traefik.containo.us": ("IngressRoute", "Middleware", "TLSOption", "TraefikService"),
    "gateway.envoyproxy.io": (
        "Backend",
        "BackendTrafficPolicy",
        "ClientTrafficPolicy",
        "EnvoyExtensionPolicy",
        "EnvoyPatchPolicy",
        "EnvoyProxy",
        "HTTPRouteFilter",
        "SecurityPolicy",
    ),
}


def install(api: Api, group: str, deadline: Deadline) -> None:
    """Apply the definitions of an API group, and wait until discovery lists them."""
    for kind in KINDS[group]:
        where = f"{DEFINITIONS}/{plural(kind)}.{group}?fieldManager=pic-dev&force=true"
        api.request("PATCH", where, _definition(group, kind), APPLY)
    plurals = {plural(kind) for kind in KINDS[group]}
    deadline.until(
        lambda: are_discovered(api, f"/apis/{group}/{VERSION}", plurals), f"discovery of {group}"
    )


def plural(kind: str) -> str:
    """Return the name that a kind has in the paths of the API."""
    name = kind.lower()
    if name.endswith(("policy", "proxy")):
        return f"{name[:-1]}ies"
    if name.endswith("s"):
        return f"{name}es"
    return f"{name}s"


def _definition(group: str, kind: str) -> dict[str, Any]:
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural(kind)}.{group}"},
        "spec": {
            "group": group,
            "scope": "Namespaced",
            "names": {"kind": kind, "plural": plural(kind)},
            "versions": [{"name": VERSION, "served": True, "storage": True, "schema": schema}],
        },
    }
