"""Follows PangolinResources that Kubernetes is deleting, until they are gone."""

from collections.abc import Iterable
from urllib.parse import urlencode

from pic.cluster import listing
from pic.cluster.listing import Listing, Transport
from pic.core.clock import Clock
from pic.core.json_values import as_list, as_map
from pic.model.resources import LiveResource
from pic.settings.kinds import BY_NAME, RESOURCE
from pic.snapshot.pangolin import parse_live_resource

RESOURCES = Listing(BY_NAME[RESOURCE])
# A deletion takes a fraction of a second, and one request.
DELETION_PAUSE = 0.2


def wait_until_gone(
    transport: Transport, objects: Iterable[LiveResource], deadline_seconds: float, clock: Clock
) -> None:
    """Wait until objects that Kubernetes is deleting are gone, or until the deadline.

    Args:
        transport: The connection to the cluster.
        objects: The objects, each with its uid.
        deadline_seconds: How long to wait for all of them together.
        clock: Passes the time.

    Raises:
        ClusterError: No response arrived, or not a list of objects.
    """
    end = clock.now() + deadline_seconds
    for live in objects:
        while _exists(transport, live) and clock.now() < end:
            clock.sleep(DELETION_PAUSE)


def fetch_current_object(transport: Transport, old: LiveResource) -> LiveResource | None:
    """Return an object as it is now; None if it is gone, even if another one has its name."""
    try:
        live = parse_live_resource(as_map(transport.get(build_object_path(old)), RESOURCE))
    except listing.StatusError as error:
        if error.status == 404:
            return None
        raise
    return live if live.uid == old.uid else None


def build_object_path(live: LiveResource) -> str:
    """Return the path of an object on the API server."""
    return f"{Listing(RESOURCES.kind, live.namespace).path}/{live.name}"


def _exists(transport: Transport, live: LiveResource) -> bool:
    """Say whether this very object exists, and not only another one of its name."""
    # Only a list is permitted in every namespace.
    listing_of_one = Listing(RESOURCES.kind, live.namespace)
    query = urlencode({"fieldSelector": f"metadata.name={live.name}"})
    try:
        response = as_map(transport.get(f"{listing_of_one.path}?{query}"), "list")
    except listing.StatusError as error:
        raise listing.make_listing_error(listing_of_one, "list", error) from error
    items = [as_map(item, "items[]") for item in as_list(response.get("items"), "items")]
    return any(as_map(item.get("metadata"), "metadata").get("uid") == live.uid for item in items)
