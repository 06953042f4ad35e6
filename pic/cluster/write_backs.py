"""Writes the outcome of a run back to Ingresses: an annotation, and an address in the status.

Both only inform. So a failure is reported, and does not end the run.
"""

import concurrent.futures
import ipaddress
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Protocol

from pic.cluster.listing import NETWORKING, StatusError, Transport
from pic.core.errors import ClusterError
from pic.model.ingress import Ingress
from pic.model.names import DNS_MANAGED_HOSTS, INGRESS, STATUS_MANAGER
from pic.model.plan import Plan
from pic.model.resources import LiveResource, Record, Resource, make_record_id
from pic.model.snapshot import Snapshot
from pic.planning.sources import selection
from pic.planning.sources.selection import is_ours
from pic.settings.parse import Settings

WRITERS = 4
# Not the field manager of the resources. An apply removes each field that its manager applied
# before and no longer sends, so two uses of one manager on one object would undo each other.
HOSTS_MANAGER = "pic-pihole"


@dataclass(frozen=True, slots=True)
class IngressAddress:
    """The address that the status of an Ingress should have; an empty one stands for none.

    Argo CD takes an Ingress for healthy once its status has an address, and external-dns points
    the public records of its hosts there.
    """

    ingress: Ingress
    address: str

    field_manager = STATUS_MANAGER
    # Another controller may have written its address since pic read the Ingress.
    force = False
    subresource = "/status"
    what = "the status"

    @property
    def applied(self) -> Mapping[str, object]:
        """The fields that an apply sends."""
        if not self.address:
            return {"status": {}}
        key = "ip" if _is_ip(self.address) else "hostname"
        return {"status": {"loadBalancer": {"ingress": [{key: self.address}]}}}


def find_stale_addresses(
    snapshot: Snapshot,
    plan: Plan,
    settings: Settings,
    removed: Collection[LiveResource] = (),
    unsure: Collection[str] = (),
) -> tuple[IngressAddress, ...]:
    """Return the statuses whose address does not match the exposed hosts.

    The arguments are the same as for `find_stale_fields`.

    external-dns deletes the public records of an Ingress that loses its address. So pic removes one
    only if it knows that no public host of the Ingress is left.
    """
    address = settings.ingress_status
    if not address or not settings.capabilities.hosts or snapshot.hosts_unread:
        return ()
    deployed = (
        resource
        for resource in plan.resources
        if resource.host not in unsure and not resource.leaves
    )
    public = _collect_owner_uids(
        resource for resource in deployed if not resource.spec.access.private
    )
    private = _collect_owner_uids(
        resource for resource in plan.resources if resource.spec.access.private
    )
    staying = _StayingHosts.from_run(snapshot, plan, removed, unsure)
    # An Ingress may lose its hosts because it has got another class, or a program has dropped it.
    former = {owner.about.key for live in removed for owner in live.sources}
    found = []
    for ingress in (
        *snapshot.ingresses,
        *(source for source in snapshot.unchosen if source.key in former),
    ):
        if ingress.kind != INGRESS or (ingress.addresses and not ingress.has_own_address):
            continue
        is_ours = _has_our_class(ingress, settings)
        if is_ours and ingress.uid in public:
            # An address counts for all hosts of the Ingress, so it would publish a private name.
            is_allowed = ingress.addresses or ingress.uid not in private
            if is_allowed and ingress.addresses != (address,):
                found.append(IngressAddress(ingress, address))
        elif ingress.addresses and (is_ours or ingress.key in former) and ingress not in staying:
            found.append(IngressAddress(ingress, ""))
    return tuple(found)


def _collect_owner_uids(resources: Iterable[Resource]) -> set[str]:
    return {owner.uid for resource in resources for owner in resource.owners}


@dataclass(frozen=True, slots=True)
class _StayingHosts:
    """The public hosts that may be live after a run, although the run does not vouch for them.

    Attributes:
        sources: The keys of the Ingresses that they come from.
        hosts: Their names. Of a host that is held, or of another stack, pic may know no source.
    """

    sources: frozenset[tuple[str, str]]
    hosts: frozenset[str]

    @classmethod
    def from_run(
        cls,
        snapshot: Snapshot,
        plan: Plan,
        removed: Collection[LiveResource],
        unsure: Collection[str],
    ) -> _StayingHosts:
        settled = {resource.host for resource in plan.resources if not resource.kept}
        settled = settled.union(live.host for live in removed).difference(unsure)
        lives = [
            live
            for live in (*snapshot.live, *snapshot.operated)
            if live.host not in settled and not live.spec.access.private
        ]
        # A failed write may have made the host all the same.
        tried = (
            resource
            for resource in plan.resources
            if resource.host in unsure and not resource.spec.access.private
        )
        owners = [owner for live in lives for owner in live.sources]
        owners += [owner for resource in tried for owner in resource.owners]
        return cls(
            frozenset(owner.about.key for owner in owners), frozenset(live.host for live in lives)
        )

    def __contains__(self, ingress: Ingress) -> bool:
        return ingress.key in self.sources or not self.hosts.isdisjoint(ingress.hosts)


def _has_our_class(ingress: Ingress, settings: Settings) -> bool:
    """Say whether the status is up to this stack. All stacks write it as the same field manager."""
    name = selection.get_class_name(ingress)
    return is_ours(name, settings) if name else "" in settings.ingress_classes


def _is_ip(address: str) -> bool:
    try:
        ipaddress.ip_address(address)
    except ValueError:
        return False
    return True


@dataclass(frozen=True, slots=True)
class HostsAnnotation:
    """The annotation that an Ingress should have; without hosts it should have none.

    The annotation informs users. With the interface dns-local it also says which records belong to
    pic.
    """

    ingress: Ingress
    hosts: tuple[str, ...]

    field_manager = HOSTS_MANAGER
    # The annotation belongs to pic, so pic overwrites what another client has set.
    force = True
    subresource = ""
    what = DNS_MANAGED_HOSTS

    @property
    def value(self) -> str:
        """The value of the annotation."""
        return ",".join(self.hosts)

    @property
    def applied(self) -> Mapping[str, object]:
        """The fields that an apply sends. Without hosts, the apply removes pic's annotation."""
        return {"metadata": {"annotations": {DNS_MANAGED_HOSTS: self.value} if self.hosts else {}}}

    @property
    def is_current(self) -> bool:
        """Whether the Ingress has this annotation already."""
        return self.value == (self.ingress.annotations.get(DNS_MANAGED_HOSTS) or "")


def find_stale_annotations(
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
    """A field that pic applies to an Ingress, under a field manager of its own."""

    @property
    def ingress(self) -> Ingress:
        """The Ingress as it was read."""

    @property
    def field_manager(self) -> str:
        """The field manager of the apply."""

    @property
    def force(self) -> bool:
        """Whether the apply takes the field from another manager."""

    @property
    def subresource(self) -> str:
        """The end of the path; empty for the Ingress itself."""

    @property
    def what(self) -> str:
        """The name of the written field, for messages."""

    @property
    def applied(self) -> Mapping[str, object]:
        """The fields that the apply sends, beside the identity of the Ingress."""


def find_stale_fields(
    snapshot: Snapshot,
    plan: Plan,
    settings: Settings,
    removed: Collection[LiveResource] = (),
    unsure: Collection[str] = (),
) -> tuple[WriteBack, ...]:
    """Return a write-back for each annotation and status that does not match the deployment.

    Args:
        snapshot: The Ingresses, and the hosts that were live before the run.
        plan: The deployed hosts and records, except for the unsure ones.
        settings: The settings of the run.
        removed: The live hosts that the run removes.
        unsure: The Pulumi names of the hosts and records that failed, or may have been skipped.
    """
    # The status of a route or a Service belongs to its controller, and pic may write neither.
    ingresses = [ingress for ingress in snapshot.ingresses if ingress.kind == INGRESS]
    missing = [record for record in plan.records if make_record_id(record) in unsure]
    addresses = find_stale_addresses(snapshot, plan, settings, removed, unsure)
    if snapshot.records_unread:
        return addresses
    return (*find_stale_annotations(ingresses, plan, settings, missing), *addresses)


def write(
    transport: Transport, write_backs: Sequence[WriteBack], tell: Callable[[str], None]
) -> None:
    """Apply write-backs to their Ingresses, and report the failures.

    Args:
        transport: The connection to the cluster.
        write_backs: The annotations and statuses to write.
        tell: Takes one line for each field that could not be written everywhere.
    """
    problems: dict[str, list[str]] = {}
    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        jobs = [
            (write_back, pool.submit(_apply_write_back, transport, write_back))
            for write_back in write_backs
        ]
    for write_back, job in jobs:
        if error := job.exception():
            name = f"{write_back.ingress.namespace}/{write_back.ingress.name}: {error}"
            problems.setdefault(write_back.what, []).append(name)
    for what, failures in problems.items():
        more = f", and {len(failures) - 1} more" if len(failures) > 1 else ""
        tell(f"cannot write {what}: Ingress {failures[0]}{more}")


def _apply_write_back(transport: Transport, write_back: WriteBack) -> None:
    ingress = write_back.ingress
    # With the uid, an apply cannot create an Ingress that was deleted in the meantime.
    identity = {"name": ingress.name, "namespace": ingress.namespace, "uid": ingress.uid}
    body = {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        **write_back.applied,
        "metadata": {**identity, **write_back.applied.get("metadata", {})},  # type: ignore[dict-item]
    }
    path = f"{NETWORKING}/namespaces/{ingress.namespace}/ingresses/{ingress.name}"
    query = f"?fieldManager={write_back.field_manager}{'&force=true' if write_back.force else ''}"
    try:
        transport.request("APPLY", f"{path}{write_back.subresource}{query}", body)
    except StatusError as error:
        # The Ingress was deleted or replaced, and the next run writes to its successor. Or another
        # controller has written its address, which stays.
        if error.status not in (404, 409) and not error.namespace_gone:
            raise ClusterError(str(error)) from error
