"""Writes back to Ingresses what became of them: an annotation, and an address in the status.

Both only inform. So a failure is reported, and does not end the run.
"""

import concurrent.futures
import ipaddress
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Protocol

from pic.cluster.listing import NETWORKING, StatusError, Transport
from pic.core.errors import ClusterError
from pic.core.frozen import frozen
from pic.model.ingress import Ingress
from pic.model.names import DNS_MANAGED_HOSTS, INGRESS
from pic.model.plan import Plan, Record, record_id
from pic.planning.sources import selection
from pic.planning.sources.selection import is_ours
from pic.settings.parse import Settings

WRITERS = 4
# Not the field manager of the resources. An apply removes each field that its manager applied
# before and no longer sends, so two uses of one manager on one object would undo each other.
HOSTS_MANAGER = "pic-pihole"
# An apply removes what its manager applied before, and nothing that another one wrote.
STATUS_MANAGER = "pic-status"


@frozen
class IngressAddress:
    """The address that the status of an Ingress should have; an empty one stands for none.

    Argo CD, Flux and others take an Ingress for healthy once its status has an address. No ingress
    controller writes one for the classes of pic.
    """

    ingress: Ingress
    address: str

    field_manager = STATUS_MANAGER
    subresource = "/status"
    what = "the status"

    @property
    def applied(self) -> Mapping[str, object]:
        """What an apply sends."""
        if not self.address:
            return {"status": {}}
        key = "ip" if _is_ip(self.address) else "hostname"
        return {"status": {"loadBalancer": {"ingress": [{key: self.address}]}}}


def stale_addresses(
    ingresses: Sequence[Ingress], plan: Plan, settings: Settings, failed: Collection[str] = ()
) -> tuple[IngressAddress, ...]:
    """Return the statuses that differ from what is exposed.

    Args:
        ingresses: All Ingresses of the cluster.
        plan: Its hosts are exposed, except those that failed.
        settings: The settings of the run.
        failed: The hosts that could not be deployed.
    """
    address = settings.ingress_status
    if not address:
        return ()
    exposed = {
        owner.uid
        for resource in plan.resources
        if resource.host not in failed
        for owner in resource.owners
    }
    return tuple(
        IngressAddress(ingress, address if ingress.uid in exposed else "")
        for ingress in ingresses
        if (ingress.uid in exposed) != (ingress.addresses == (address,))
        and _may_be_ours(ingress, settings)
    )


def _may_be_ours(ingress: Ingress, settings: Settings) -> bool:
    """Say whether this stack may have written the status; another one has other classes."""
    name = selection.class_of(ingress)
    return not name or is_ours(name, settings)


def _is_ip(address: str) -> bool:
    try:
        ipaddress.ip_address(address)
    except ValueError:
        return False
    return True


@frozen
class HostsAnnotation:
    """The annotation that an Ingress should have; without hosts it should have none.

    The annotation informs users. With the interface dns-local it also says which records belong to
    pic (docs/pihole.md).
    """

    ingress: Ingress
    hosts: tuple[str, ...]

    field_manager = HOSTS_MANAGER
    subresource = ""
    what = DNS_MANAGED_HOSTS

    @property
    def value(self) -> str:
        """The value of the annotation."""
        return ",".join(self.hosts)

    @property
    def applied(self) -> Mapping[str, object]:
        """What an apply sends. Without the annotation it removes the one that pic applied."""
        return {"metadata": {"annotations": {DNS_MANAGED_HOSTS: self.value} if self.hosts else {}}}

    @property
    def is_current(self) -> bool:
        """Whether the Ingress has this annotation already."""
        return self.value == (self.ingress.annotations.get(DNS_MANAGED_HOSTS) or "")


def stale_annotations(
    ingresses: Sequence[Ingress], plan: Plan, settings: Settings, failed: Collection[Record] = ()
) -> tuple[HostsAnnotation, ...]:
    """Return the annotations that differ from the records in Pi-hole.

    Args:
        ingresses: All Ingresses of the cluster.
        plan: Its records are in Pi-hole, except those that failed.
        settings: The settings of the run.
        failed: The records that Pi-hole did not take.
    """
    if not settings.pihole_annotate or not settings.capabilities.records:
        return ()
    hosts: dict[str, set[str]] = {}
    for record in plan.records:
        for owner in record.owners if record not in failed else ():
            hosts.setdefault(owner.uid, set()).add(record.host)
    wanted = (
        HostsAnnotation(ingress, tuple(sorted(hosts.get(ingress.uid, ())))) for ingress in ingresses
    )
    return tuple(annotation for annotation in wanted if not annotation.is_current)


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
    # The status of a route or a Service belongs to its controller, and pic may write neither.
    ingresses = [ingress for ingress in ingresses if ingress.kind == INGRESS]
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
