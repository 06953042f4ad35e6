"""Keeps addresses of Services and labels of Namespaces out of a snapshot file. No I/O.

Planning reads them only where a Gateway names them. A projection sees one object, so it cannot
know that.
"""

from collections.abc import Collection, Mapping, Sequence

from pic.core.json_values import Raw
from pic.settings.kinds import GATEWAY, LISTENER_SET, NAMESPACE, SERVICE
from pic.snapshot import assemble
from pic.snapshot.assemble import RawSnapshot


def needed(objects: Mapping[str, Sequence[Raw]]) -> Mapping[str, Sequence[Raw]]:
    """Return the objects without the addresses and labels that no Gateway names."""
    parents = {kind: objects[kind] for kind in (GATEWAY, LISTENER_SET) if kind in objects}
    gateways = assemble.snapshot(RawSnapshot(parents)).gateways
    addresses = [address for gateway in gateways for address in gateway.addresses]
    keys = {key for gateway in gateways for key in gateway.label_keys}
    reduced = {
        SERVICE: [_service(body, addresses) for body in objects.get(SERVICE, ())],
        NAMESPACE: [_namespace(body, keys) for body in objects.get(NAMESPACE, ())],
    }
    return {kind: reduced.get(kind, bodies) for kind, bodies in objects.items()}


def _service(body: Raw, addresses: Sequence[str]) -> Raw:
    reduced = dict(body)
    if not any(repr(address) in repr(body.get("status")) for address in addresses):
        reduced.pop("status", None)
    spec = body.get("spec")
    # "None" marks a headless Service.
    if isinstance(spec, dict) and spec.get("clusterIP") not in (None, "None", *addresses):
        reduced["spec"] = {**spec, "clusterIP": None}
    return reduced


def _namespace(body: Raw, keys: Collection[str]) -> Raw:
    metadata = body.get("metadata")
    if not isinstance(metadata, dict) or not isinstance(metadata.get("labels"), dict):
        return body
    rest = dict(metadata)
    labels = {key: value for key, value in rest.pop("labels").items() if key in keys}
    return {**body, "metadata": {**rest, "labels": labels} if labels else rest}
