"""Writes back to Ingresses what became of them: an annotation, and an address in the status.

Both only inform. So a failure is reported, and does not end the run.
"""

import concurrent.futures
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Protocol

from pic.cluster.ingress_status import stale_addresses
from pic.cluster.listing import NETWORKING, StatusError, Transport
from pic.cluster.managed_hosts import stale_annotations
from pic.core.errors import ClusterError
from pic.model.ingress import Ingress
from pic.model.plan import Plan, record_id
from pic.settings.parse import Settings

WRITERS = 4


class WriteBack(Protocol):
    """Something that pic applies to an Ingress, under a field manager of its own."""

    @property
    def ingress(self) -> Ingress:
        """The Ingress as it was read."""

    @property
    def field_manager(self) -> str:
        """The field manager of the apply."""

    @property
    def subresource(self) -> str:
        """The end of the path; empty for the Ingress itself."""

    @property
    def what(self) -> str:
        """What it writes, as messages say it."""

    @property
    def applied(self) -> Mapping[str, object]:
        """What the apply sends, beside what identifies the Ingress."""


def stale(
    ingresses: Sequence[Ingress], plan: Plan, settings: Settings, failed: Collection[str] = ()
) -> tuple[WriteBack, ...]:
    """Return what differs from what is deployed.

    Args:
        ingresses: All Ingresses of the cluster.
        plan: What is deployed, except for what failed.
        settings: The settings of the run.
        failed: The Pulumi names of the hosts and records that failed.
    """
    # The status of a route belongs to its Gateway's controller, and pic may not write routes.
    ingresses = [ingress for ingress in ingresses if not ingress.route]
    missing = [record for record in plan.records if record_id(record) in failed]
    return (
        *stale_annotations(ingresses, plan, settings, missing),
        *stale_addresses(ingresses, plan, settings, failed),
    )


def write(
    transport: Transport, write_backs: Sequence[WriteBack], tell: Callable[[str], None]
) -> None:
    """Write, and report what cannot be written.

    Args:
        transport: The connection to the cluster.
        write_backs: What to write.
        tell: Takes one line for each thing that could not be written everywhere.
    """
    problems: dict[str, list[str]] = {}
    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        jobs = [(item, pool.submit(_write, transport, item)) for item in write_backs]
    for item, job in jobs:
        if error := job.exception():
            name = f"{item.ingress.namespace}/{item.ingress.name}: {error}"
            problems.setdefault(item.what, []).append(name)
    for what, failures in problems.items():
        more = f", and {len(failures) - 1} more" if len(failures) > 1 else ""
        tell(f"cannot write {what}: Ingress {failures[0]}{more}")


def _write(transport: Transport, item: WriteBack) -> None:
    ingress = item.ingress
    # With the uid, an apply cannot create an Ingress that was deleted in the meantime.
    identity = {"name": ingress.name, "namespace": ingress.namespace, "uid": ingress.uid}
    body = {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        **item.applied,
        "metadata": {**identity, **item.applied.get("metadata", {})},  # type: ignore[dict-item]
    }
    path = f"{NETWORKING}/namespaces/{ingress.namespace}/ingresses/{ingress.name}"
    query = f"?fieldManager={item.field_manager}&force=true"
    try:
        # A conflict means that another client has set the field. It belongs to pic, so pic
        # overwrites the value.
        transport.request("APPLY", f"{path}{item.subresource}{query}", body)
    except StatusError as error:
        # The Ingress was deleted or replaced. The next run writes to its successor.
        if error.status not in (404, 409) and not error.namespace_gone:
            raise ClusterError(str(error)) from error
