"""Writes the annotation `pihole.io/managed-hosts`: the hosts of an Ingress that Pi-hole has.

The annotation informs users. With the interface dns-local it also says which records belong to pic
(docs/pihole.md).
"""

from collections.abc import Collection, Mapping, Sequence

from pic.core.frozen import frozen
from pic.model.ingress import Ingress
from pic.model.plan import Plan, Record
from pic.planning.dns.requests import MANAGED_HOSTS
from pic.settings.parse import Settings, TargetName

# Not the field manager of the resources. An apply removes each field that its manager applied
# before and no longer sends, so two uses of one manager on one object would undo each other.
FIELD_MANAGER = "pic-pihole"


@frozen
class HostsAnnotation:
    """The annotation that an Ingress should have; without hosts it should have none."""

    ingress: Ingress
    hosts: tuple[str, ...]

    field_manager = FIELD_MANAGER
    subresource = ""
    what = MANAGED_HOSTS

    @property
    def value(self) -> str:
        """The value of the annotation."""
        return ",".join(self.hosts)

    @property
    def applied(self) -> Mapping[str, object]:
        """What an apply sends. Without the annotation it removes the one that pic applied."""
        return {"metadata": {"annotations": {MANAGED_HOSTS: self.value} if self.hosts else {}}}

    @property
    def is_current(self) -> bool:
        """Whether the Ingress has this annotation already."""
        return self.value == (self.ingress.annotations.get(MANAGED_HOSTS) or "")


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
    if not settings.pihole_annotate or TargetName.PIHOLE not in settings.targets:
        return ()
    hosts: dict[str, set[str]] = {}
    for record in plan.records:
        for owner in record.owners if record not in failed else ():
            hosts.setdefault(owner.uid, set()).add(record.host)
    wanted = (
        HostsAnnotation(ingress, tuple(sorted(hosts.get(ingress.uid, ())))) for ingress in ingresses
    )
    return tuple(annotation for annotation in wanted if not annotation.is_current)
