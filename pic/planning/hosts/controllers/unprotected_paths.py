"""Finds the sources that would add a path to a live host without their controller's protection."""

from collections.abc import Sequence

from pic.model.backends import Backend
from pic.model.register import ProxyEntry
from pic.model.resources import LiveResource, Resource
from pic.model.spec import Spec
from pic.planning.hosts.backends.routes import Route
from pic.planning.hosts.claims import Claim
from pic.planning.ownership import moves
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources import paths


def find_left_proxy(planned: Resource, inventory: Inventory) -> ProxyEntry | None:
    """Return the register's entry for the proxy that a host would bypass; else None.

    A host bypasses its proxy if its owners stay, and it is planned with none of its live backends.
    """
    addresses = {backend.ip for backend in planned.spec.targets}
    # Behind a Gateway, the live object is in another namespace than the planned one.
    for live in inventory.get_own_objects(planned.host):
        entry = inventory.find_registered_entry(planned.host, live.namespace)
        if entry is None or entry.proxy is None or moves.changes_owners(entry, planned):
            continue
        if addresses.isdisjoint(backend.ip for backend in live.spec.targets):
            return entry.proxy
    return None


def select_claims_adding_paths(
    claims: Sequence[Claim], routes: Sequence[Route], planned: Spec, live: LiveResource
) -> list[Claim]:
    """Return the claims with a path or a backend that a live host does not serve yet.

    Claims that go through a Gateway or an ingress controller are left out.

    Args:
        claims: The claims that only another controller protects.
        routes: The routes of all claims of the host.
        planned: The spec that the host would get.
        live: The host's live resource.
    """

    def make_key(backend: Backend) -> tuple[object, ...]:
        # `single` is the older CRD, which has one backend and no paths.
        if planned.single or backend.path is None:
            return backend.ip, backend.port
        return backend.ip, backend.port, backend.match, backend.path

    new_backends = set(map(make_key, planned.targets))
    # Until pic has read the host's live paths, all backends count as new. If that keeps the host
    # from changing, pic reads the paths and plans again.
    if live.routing.is_read:
        new_backends -= set(map(make_key, live.spec.targets))
    # pic may rewrite a path before it deploys it, so look for both forms.
    rewritten = paths.with_servable_paths([route.backend for route in routes])
    adding_sources = {
        route.ingress.key
        for route, backend in zip(routes, rewritten, strict=True)
        if make_key(route.backend) in new_backends or make_key(backend) in new_backends
    }
    # A proxy serves all paths of a host, so pic could not keep a new path from being exposed.
    direct = (claim for claim in claims if not (claim.ingress.gateway or claim.ingress.controller))
    return [claim for claim in direct if claim.ingress.key in adding_sources]
