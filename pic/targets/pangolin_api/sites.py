"""Converts between the backends of a plan and Pangolin's backends on each site. No I/O.

A plan names each backend once, beside a tunnel, which is a list of sites. Pangolin has a copy of
each backend for each site.
"""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import replace
from itertools import product

from pic.model import serialise
from pic.model.backends import CHECK_UNKNOWN, Backend
from pic.model.published import BY_ID, PublicBackend, Published
from pic.model.resource_id import ResourceId
from pic.model.resources import Resource
from pic.model.spec import TunnelRef
from pic.targets.pangolin_api.client.targets import DEFAULT_PRIORITY


def find_site_name(published: Published, number: int) -> str:
    """Return the reference to a site; its number if it does not exist any more."""
    for site in published.sites:
        if site.id == number:
            return site.reference
    return f"{BY_ID}{number}"


def find_site_id(published: Published, reference: str) -> int | None:
    """Return the id of one site of a live or planned tunnel; None if it does not exist."""
    if reference.startswith(BY_ID):
        return int(reference.removeprefix(BY_ID))
    return next((site.id for site in published.sites if site.reference == reference), None)


def spread_over_sites(
    published: Published, resource: Resource, number: ResourceId
) -> list[tuple[int, Backend]] | None:
    """Return the backends of a resource, each with the id of its site; None if a site is gone.

    Args:
        published: The sites and resources of the organisation.
        resource: The planned resource.
        number: The id of its live resource; `NO_ID` if it has none.
    """
    spec = resource.spec
    detail = published.get_detail(number)
    if detail and (spec.tunnel is None or (resource.kept and len(spec.tunnel.sites) > 1)):
        # A killed run may leave a host without a backend, or between two sites. If the host has to
        # stay unchanged (`kept`), each site keeps its own backends, apart from the closed paths.
        live = list_enabled_backends(detail.targets)
        planned = {replace(backend, health=None) for backend in spec.targets}
        added = sorted(
            planned - {replace(backend, health=None) for _, backend in live},
            key=serialise.rank_backend,
        )
        staying = [pair for pair in live if replace(pair[1], health=None) in planned]
        return [*staying, *product(dict.fromkeys(site for site, _ in live), added)]
    if spec.tunnel is None:
        return None
    ids = [find_site_id(published, name) for name in spec.tunnel.sites]
    existing = [found_id for found_id in ids if found_id is not None]
    if existing != ids:
        return None
    return [(site, backend) for site in existing for backend in spec.targets]


def merge_across_sites(
    published: Published, backends: Iterable[tuple[int, Backend]]
) -> tuple[TunnelRef | None, tuple[Backend, ...]]:
    """Return the sites of some backends, and each backend once: the reverse of `spread_over_sites`.

    If the sites differ in their backends, there is no tunnel, and all copies are returned.
    """
    by_site: dict[int, list[Backend]] = defaultdict(list)
    ordered = list(backends)
    if len(ordered) > 1:
        ordered.sort(key=lambda pair: serialise.rank_backend(pair[1]))
    for site, backend in ordered:
        by_site[site].append(backend)
    if len(by_site) == 1:
        [only_site] = by_site
        return TunnelRef(find_site_name(published, only_site)), tuple(by_site[only_site])
    # A check that pic did not set is no difference, also where only one site has it.
    distinct_lists = {
        tuple(replace(backend, health=None) for backend in own) for own in by_site.values()
    }
    if len(distinct_lists) != 1:
        return None, tuple(backend for _, backend in ordered)
    tunnel = TunnelRef.from_sites(find_site_name(published, site) for site in by_site)
    merged = []
    # Each site has a copy of each backend, and the copies can differ only in their health check.
    for copies in zip(*by_site.values(), strict=True):
        are_equal = len(set(copies)) == 1
        merged.append(copies[0] if are_equal else replace(copies[0], health=CHECK_UNKNOWN))
    return tunnel, tuple(merged)


def list_enabled_backends(backends: Iterable[PublicBackend | Backend]) -> list[tuple[int, Backend]]:
    """Return the enabled backends of a live resource, each with the id of its site."""
    return [(backend.site, _convert_to_planned(backend)) for backend in backends if backend.enabled]


def _convert_to_planned(backend: PublicBackend | Backend) -> Backend:
    """Return a live backend without the fields that a plan lacks, to compare it with the plan."""
    if isinstance(backend, PublicBackend):
        return Backend(backend.ip, backend.port)
    if backend.path:
        return replace(backend, site=0)
    # The backend of a whole host has a default priority, which the plan does not name.
    # Pangolin ignores its match type and its rewrite.
    priority = None if backend.priority == DEFAULT_PRIORITY else backend.priority
    return Backend(
        backend.ip, backend.port, backend.method, priority=priority, health=backend.health
    )
