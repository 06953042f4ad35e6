"""Deletes the PangolinResource that a moved host leaves, and waits until it is gone."""

import asyncio
from functools import partial

from pic.cluster.deletions import build_object_path, fetch_current_object
from pic.cluster.listing import StatusError, Transport
from pic.core import wording
from pic.core.json_values import Raw
from pic.model.ingress import Deletion
from pic.model.notices import Reason
from pic.model.resource_types import KIND
from pic.planning.sources.deletions import describe_deletion
from pic.snapshot.pangolin import parse_live_resource
from pic.targets.base.hooks import InThread

PAUSE_SECONDS = 0.2


async def delete_object(
    transport: Transport, body: Raw, in_thread: InThread, seconds: float
) -> None:
    """Delete an object, and wait for its finalizers.

    Raises:
        RuntimeError: The API server refuses, or the object is still there after `seconds`.
    """
    old = parse_live_resource(body)
    title = f"{KIND} {'/'.join(old.key)}"
    options = {"preconditions": {"uid": old.uid}, "propagationPolicy": "Background"}
    try:
        await in_thread(partial(transport.request, "DELETE", build_object_path(old), options))
    except StatusError as error:
        if error.status != 404:
            raise RuntimeError(
                f"the host was not moved, because {title} could not be deleted: {error}"
            ) from error
    loop = asyncio.get_running_loop()
    end = loop.time() + seconds
    while left := await in_thread(partial(fetch_current_object, transport, old)):
        if loop.time() >= end:
            raise RuntimeError(
                f"{Reason.HELD_BY_FINALIZER}: pic has begun to delete"
                f" {title}{describe_deletion(left.going or Deletion())},"
                " and the host may be down until its new object exists."
                f" Run {wording.format_command('up')} again once the old object is gone"
            )
        await asyncio.sleep(PAUSE_SECONDS)
