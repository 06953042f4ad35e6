"""Deletes the objects of a large stack for `pic destroy`, with one request each and no wait.

The engine reads each object, deletes it, and watches it go. Here the state forgets the objects
first. So one that stays is like one that a killed run has left: the engine imports it, deletes it,
and reports what fails.

With 1,000 hosts, this saves about three quarters of the CPU time of `pic destroy`.
"""

from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace

from pic.backend.state import StackState
from pic.cluster.deletions import build_object_path
from pic.cluster.events import EVENTS_A_RUN
from pic.cluster.listing import Listing, StatusError, Transport, list_objects
from pic.core.errors import ClusterError, EngineError
from pic.core.json_values import Raw, as_map, as_str
from pic.engine.drive.engine import Engine
from pic.engine.outcome.events import Outcome
from pic.model.resource_types import KIND
from pic.model.resources import LiveResource
from pic.planning.changes import Changes
from pic.run.context import RunContext
from pic.settings.kinds import BY_NAME
from pic.settings.parse import Unpublish

WORKERS = 4
FINALIZERS = (
    "the objects stay until their operator has removed its finalizers, and pic does not wait when"
    " it deletes so many objects. To check, run kubectl get pangolinresources --all-namespaces"
)


def is_suitable(context: RunContext, removal: Changes) -> bool:
    """Say whether the objects are too many for Events, and need no other hook."""
    settings = context.settings
    is_plain = settings.capabilities.objects and settings.unpublish is Unpublish.OFF
    return is_plain and len(removal.removed) > EVENTS_A_RUN


def delete_objects(
    engine: Engine, transport: Transport, removal: Changes, state: StackState
) -> tuple[Outcome, Changes]:
    """Delete the objects that the state has; return the outcome, and the remaining removals."""
    urns = {resource.key: resource.urn for resource in state.resources.values()}
    listed = dict(_fetch_metadata(transport, {live.namespace for live in removal.removed}))
    objects = [
        live
        for live in removal.removed
        if live.key in urns and _is_same_object(live, listed.get(live.uid, {}))
    ]
    try:
        engine.forget_resources({urns[live.key] for live in objects})
    except EngineError:
        # A pass of the engine knows what to do about a lock.
        return Outcome(), removal
    with ThreadPoolExecutor(WORKERS) as pool:
        results = pool.map(lambda live: _delete_object(transport, live, listed[live.uid]), objects)
        gone = {
            live.key: urns[live.key] for live, done in zip(objects, results, strict=True) if done
        }
    left = tuple(live for live in removal.removed if live.key not in gone)
    waits = any(listed[live.uid].get("finalizers") for live in objects)
    outcome = Outcome(steps={"delete": list(gone.values())}, warnings=[FINALIZERS] if waits else [])
    return outcome, replace(removal, removed=left)


def _fetch_metadata(transport: Transport, namespaces: Iterable[str]) -> Iterator[tuple[str, Raw]]:
    for namespace in namespaces:
        for body in list_objects(transport, Listing(BY_NAME[KIND], namespace)):
            metadata = as_map(body.get("metadata"), "metadata")
            yield as_str(metadata.get("uid")), metadata


def _is_same_object(live: LiveResource, metadata: Raw) -> bool:
    """Say whether an object is still the same, and no other stack has adopted it."""
    labels = as_map(metadata.get("labels"), "labels")
    return metadata.get("uid") == live.uid and live.labels.items() <= labels.items()


def _delete_object(transport: Transport, live: LiveResource, metadata: Raw) -> bool:
    """Delete an object, and say whether it is gone or no longer ours."""
    # A deletion by label would also take the objects of tenants who have copied our labels.
    same = {"uid": live.uid, "resourceVersion": metadata.get("resourceVersion")}
    path = build_object_path(live)
    with suppress(StatusError, ClusterError):
        transport.request(
            "DELETE", path, {"preconditions": same, "propagationPolicy": "Background"}
        )
        return True
    try:
        return not _is_same_object(
            live, as_map(as_map(transport.get(path), KIND).get("metadata"), "metadata")
        )
    except StatusError as error:
        return error.status == 404
    except ClusterError:
        return False
