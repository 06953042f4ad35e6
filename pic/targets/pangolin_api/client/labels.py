"""Attaches labels from the dashboard to a resource."""

from collections.abc import Iterable
from contextlib import suppress

from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client import responses
from pic.targets.pangolin_api.client.errors import GoneError
from pic.targets.pangolin_api.client.reading import Reader

ATTACH = "attachLabelToItem"


def format_attach_path(reader: Reader, label: int = 1) -> str:
    """Return the path of the request that attaches a label."""
    return f"{reader.org_path}/label/{label}/attach"


def may_attach_labels(reader: Reader) -> bool:
    """Say whether the key may attach labels. The request names no resource, so nothing changes."""
    return not responses.refuses_route(
        reader.connection.send("PUT", format_attach_path(reader), {})
    )


def attach_labels(reader: Reader, resource: ResourceId, labels: Iterable[int]) -> None:
    """Attach the labels that still exist.

    Raises:
        PangolinError: Pangolin refuses one, or does not answer.
    """
    body = {"siteResourceId" if resource.private else "resourceId": resource.number}
    for label in labels:
        with suppress(GoneError):
            reader.send_request("PUT", format_attach_path(reader, label), ATTACH, body)
