"""Finds the sources that would add a path to a live host without their controller's protection."""

from collections.abc import Sequence

from pic.model.backends import Backend
from pic.model.plan import LiveResource, Resource, Spec
from pic.planning.hosts.claims import Claim
from pic.planning.hosts.routes import Route
from pic.planning.ownership import moves
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources import paths


def leaves_protecting_proxy(planned: Resource, inventory: Inventory) -> bool:
    """Say whether a host would bypass the proxy that protects it. The guard holds such a change.

    That is so if the register remembers a login or another filter at the host's proxy, the owners
    stay, and the planned host has none of its live backends.
    """
    addresses = {it.ip for it in planned.spec.targets}
    # Behind a Gateway, the live object is in another namespace than the planned one.
    for live in inventory.ours_for(planned.host):
        entry = inventory.remembered(planned.host, live.namespace)
        if entry is None or entry.proxy is None or moves.changes_owners(entry, planned):
            continue
        if entry.proxy.logins or entry.proxy.filters:
            return addresses.isdisjoint(it.ip for it in live.spec.targets)
    return False


def claims_adding_paths(
    claims: Sequence[Claim], routes: Sequence[Route], planned: Spec, live: LiveResource
) -> list[Claim]:
    """Return the claims with a path or a backend that a live host does not serve yet.

    Claims that go through a Gateway or an ingress controller are left out.

    Args:
        claims: The claims that only another controller protects.
        routes: The routes of all claims of the host.
        planned: What the host would become.
        live: What it is.
    """

    def key(target: Backend) -> tuple[object, ...]:
        # `single` is the older CRD, which has one backend and no paths.
        if planned.single or target.path is None:
            return target.ip, target.port
        return target.ip, target.port, target.match, target.path

    added = set(map(key, planned.targets))
    # Pangolin's list has no paths. A host that is kept for this reason is read and planned again.
    if live.routing.is_read:
        added -= set(map(key, live.spec.targets))
    # pic may rewrite a path before it deploys it, so look for both forms.
    served = paths.served([it.target for it in routes])
    adding = {
        route.ingress.key
        for route, target in zip(routes, served, strict=True)
        if key(route.target) in added or key(target) in added
    }
    # A proxy serves the whole host, so keeping the targets would keep no path out.
    direct = (it for it in claims if not (it.ingress.gateway or it.ingress.controller))
    return [it for it in direct if it.ingress.key in adding]
