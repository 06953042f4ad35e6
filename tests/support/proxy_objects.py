"""Builds the objects of proxies, and parses them both as they are and from their projections."""

import json

from dev.gateway_api.objects import HOST, named
from pic.settings.kinds import BY_NAME
from pic.snapshot import assemble, privacy
from pic.snapshot.assemble import RawSnapshot
from pic.watch.inputs.store import pack_object

# Stands wherever a real object may have a credential.
PRIVATE = "keep-me-private"
LAN = "10.0.0.0/8"
CONTROLLERS = [{"class": "traefik", "service": "edge/traefik:443"}]


def custom(kind, key="apps/guard", /, group="", **spec):
    version = f"{group or BY_NAME[kind].group}/{BY_NAME[kind].version}"
    return {**named(kind, key, spec), "apiVersion": version}


def ingress_route(group="", **rule):
    return custom("IngressRoute", group=group, routes=[{"match": f"Host(`{HOST}`)", **rule}])


def by_kind(bodies):
    return {
        kind: [it for it in bodies if it["kind"] == kind] for kind in {it["kind"] for it in bodies}
    }


def projections(objects):
    return {kind: [json.loads(pack_object(kind, it)) for it in objects[kind]] for kind in objects}


def parsed(*bodies):
    """Return the snapshot, after checking that a snapshot file gives the same and has no secret."""
    objects = privacy.redact_objects(by_kind(bodies))
    snapshot, reduced = assemble.build_snapshot(RawSnapshot(objects)), projections(objects)
    assert assemble.build_snapshot(RawSnapshot(reduced)) == snapshot
    assert PRIVATE not in json.dumps(reduced)
    return snapshot
