"""Compares the intersection of hostnames with that of plain sets of hosts."""

from itertools import product

from pic.planning.hosts.gateway.attachment import intersect_hostnames

HOSTS = [labels for depth in (1, 2, 3, 4) for labels in product(("a", "ba"), repeat=depth)]
NAMES = ["", *(f"{star}{'.'.join(it)}" for it in HOSTS if len(it) < 4 for star in ("", "*."))]


def meant(name: str | None) -> set[tuple[str, ...]]:
    if name is None:
        return set()
    first, *rest = name.split(".")
    if first == "*":
        return {it for it in HOSTS if len(it) > len(rest) and list(it[-len(rest) :]) == rest}
    return {it for it in HOSTS if not name or it == (first, *rest)}


def test_the_intersection_means_the_hosts_that_both_hostnames_mean() -> None:
    for one, other in product(NAMES, repeat=2):
        assert meant(intersect_hostnames(one, other)) == meant(one) & meant(other), (one, other)
