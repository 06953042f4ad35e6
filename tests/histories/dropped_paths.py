"""Says which paths of a resource a take-over drops.

A path is dropped if the new routes have no such path, and its requests do not surely reach the same
backend through another one. Behind a proxy, the routes are those of the proxy.
"""

from collections import defaultdict
from typing import NamedTuple

from tests.histories import reach, routers, serving
from tests.histories.steps import NAMESPACES

# How pic writes the Prefix of an Ingress.
_PREFIX_END = "(/|$)"


class Routes(NamedTuple):
    """The routes of a host after a take-over.

    Attributes:
        paths: The kind of match and the path of each.
        reach: Each probe with its backend, which may be a proxy or what is behind it.
    """

    paths: frozenset = frozenset()
    reach: frozenset = frozenset()


def requests(targets, aliases):
    """Return what each path of some stored targets gets: probes, each with its backend."""
    found, all_routers = {}, routers.of(targets)
    for probe in reach.PROBES:
        for router in routers.winners(all_routers, probe):
            backends = (reach.backend(it["ip"], it["port"], aliases) for it in router.targets)
            found.setdefault(_path(router.rule), set()).update((probe, it) for it in backends)
    return found


def _path(rule):
    kind, path = rule
    if kind == "regex" and path.endswith(_PREFIX_END):
        return "prefix", path.removeprefix("^").removesuffix(_PREFIX_END)
    return rule


def dropped(old, new):
    """Return the paths among the `requests` of a resource that some `Routes` drop."""
    return {path for path, got in old.items() if path not in new.paths and not got <= new.reach}


def stored(tenants, case, targets, aliases):
    """Return the routes that a host has with some stored targets."""
    return _routes(tenants, case, requests(targets, aliases))


def asked(tenants, case):
    """Return the routes that a host has once a stack has deployed its present sources."""
    return _join_sources(tenants, case, reach.asked_by_path(tenants, case))


def list_possible(tenants, case):
    """Return the routes of each group of sources that may get a host.

    Sources are rivals if they are in two namespaces, or lead to the host in different ways.
    """
    groups = defaultdict(list)
    for ingress in tenants.asking(case.host):
        namespace = ingress.partition("/")[0]
        if any(ask.namespace == namespace for ask in case.asks):
            groups[namespace, tenants.ways[ingress]].append(reach.find_asked(tenants, ingress))
    return tuple(_join_sources(tenants, case, group) for group in groups.values())


def _join_sources(tenants, case, asked_by_path):
    found = {}
    for path, got in asked_by_path:
        found.setdefault(("prefix", path), set()).update(got)
    return _routes(tenants, case, found)


def _routes(tenants, case, by_path):
    paths, read = set(), case.settings["namespaces"] or NAMESPACES
    for path, got in by_path.items():
        for backend in {it for _, it in got}:
            proxies = reach.proxies_at(backend)
            if not proxies:
                paths.add(path)
            for proxy in proxies:
                served = serving.served(tenants, case.host, proxy)
                paths.update(("prefix", it.path) for it in served if it.namespace in read)
    direct = frozenset().union(*by_path.values())
    return Routes(frozenset(paths), direct | reach.behind_proxies(tenants, case, direct))
