"""Keeps addresses of Services and labels out of a snapshot file. No I/O.

Planning reads them only where a Gateway or a policy names them. A projection sees one object, so it
cannot know that.
"""

from collections.abc import Collection, Mapping, Sequence

from pic.core.json_values import Raw
from pic.settings.kinds import GATEWAY, HTTP_ROUTE, LISTENER_SET, NAMESPACE, SERVICE
from pic.snapshot import assemble, projection
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.loose import get_map
from pic.snapshot.proxies.policies import list_selector_keys


def redact_objects(objects: Mapping[str, Sequence[Raw]]) -> Mapping[str, Sequence[Raw]]:
    """Return the objects without the addresses and labels that no Gateway names."""
    parents = {kind: objects[kind] for kind in (GATEWAY, LISTENER_SET) if kind in objects}
    gateways = assemble.build_snapshot(RawSnapshot(parents)).gateways
    addresses = [address for gateway in gateways for address in gateway.addresses]
    keys = {key for gateway in gateways for key in gateway.label_keys}
    selected = set(list_selector_keys(objects))
    reduced = {
        SERVICE: [_redact_service_addresses(body, addresses) for body in objects.get(SERVICE, ())],
        NAMESPACE: [_redact_labels(body, keys) for body in objects.get(NAMESPACE, ())],
        **{
            kind: [_redact_labels(body, selected) for body in objects.get(kind, ())]
            for kind in (HTTP_ROUTE, GATEWAY, LISTENER_SET)
        },
    }
    return {kind: reduced.get(kind, bodies) for kind, bodies in objects.items()}


def _redact_service_addresses(body: Raw, addresses: Sequence[str]) -> Raw:
    reduced = dict(body)
    if not any(repr(address) in repr(body.get("status")) for address in addresses):
        reduced.pop("status", None)
    spec = get_map(body, "spec")
    # "None" marks a headless Service.
    if spec.get("clusterIP") not in (None, "None", *addresses):
        reduced["spec"] = {**spec, "clusterIP": None}
    return reduced


def _redact_labels(body: Raw, keys: Collection[str]) -> Raw:
    rest = dict(get_map(body, "metadata"))
    written = rest.pop("labels", None)
    if not isinstance(written, dict):
        return body
    labels = {
        key: value for key, value in written.items() if key in keys or projection.is_read_label(key)
    }
    return {**body, "metadata": {**rest, "labels": labels} if labels else rest}
