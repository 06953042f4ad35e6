"""Says which Ingresses need another `status.loadBalancer`, which `pic:ingressStatus` asks for.

Argo CD, Flux and others take an Ingress for healthy once its status has an address. No ingress
controller writes one for the classes of pic.
"""

import ipaddress
from collections.abc import Collection, Mapping, Sequence

from pic.core.frozen import frozen
from pic.model.ingress import Ingress
from pic.model.plan import Plan
from pic.planning.sources import selection
from pic.planning.sources.selection import is_ours
from pic.settings.parse import Settings

# An apply removes what its manager applied before, and nothing that another one wrote.
FIELD_MANAGER = "pic-status"


@frozen
class IngressAddress:
    """The address that the status of an Ingress should have; an empty one stands for none."""

    ingress: Ingress
    address: str

    field_manager = FIELD_MANAGER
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
