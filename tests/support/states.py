"""Builds the entries of a state as the engine writes them."""

import json
from typing import Any

from pic.model.names import BUCKET_TYPE
from pic.model.resource_types import PUBLIC_TYPE, RECORD_TYPE
from tests.support.deployed import TYPE

Entry = dict[str, Any]
HEAD = "urn:pulumi:prod::pic::"
ROOT = f"{HEAD}pulumi:pulumi:Stack::pic-prod"
_HOOKS = {"BeforeDelete": ["pic:before-delete"]}


def entry(kind: str, name: str, provider: Entry | None = None, **more: object) -> Entry:
    reference = {"provider": f"{provider['urn']}::id"} if provider else {}
    return {"urn": f"{HEAD}{kind}::{name}", "type": kind, "parent": ROOT, **reference, **more}


def stack(**outputs: object) -> Entry:
    return {"urn": ROOT, "type": "pulumi:pulumi:Stack", "outputs": {"digest": "d", **outputs}}


def provider(package: str, name: str, **inputs: object) -> Entry:
    return entry(f"pulumi:providers:{package}", name, inputs=inputs)


CLUSTER = provider("kubernetes", "cluster", clusterIdentifier="c")
PIHOLE = provider("pihole", "pihole", clusterId="c")
PANGOLIN = provider("pangolin", "pangolin", org="home")
DEFAULT = provider("kubernetes", "default_4_25_0")
# All that pic declares, below the stack.
OF_PIC = (
    *(CLUSTER, PIHOLE, PANGOLIN),
    entry(BUCKET_TYPE, "register-a", CLUSTER),
    entry(BUCKET_TYPE, "register-org", CLUSTER),
    entry(TYPE, "a.example.com", CLUSTER, id="prod/pic-a", resourceHooks=_HOOKS),
    entry(PUBLIC_TYPE, "b.example.com", PANGOLIN, id="7", resourceHooks=_HOOKS),
    entry(RECORD_TYPE, "a.example.com/A", PIHOLE, id="a.example.com/A", resourceHooks=_HOOKS),
)
NAMESPACE = entry("kubernetes:core/v1:Namespace", "database", DEFAULT)


def export(*entries: Entry) -> Entry:
    return {"deployment": {"resources": list(entries)}}


def file(*entries: Entry) -> str:
    """Return the file in which a backend keeps a state."""
    latest = export(*entries)["deployment"]
    return json.dumps({"version": 3, "checkpoint": {"latest": latest}}, indent=4)
