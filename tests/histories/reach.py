"""Says which paths of a host lead to which backends, by asking the simulated Pangolin's proxy.

A backend is a Service with its port. Any other address counts as a Service only if it is among the
`aliases`, which depend on the site.
"""

import re

from dev.pangolin_api import Visitor
from dev.pangolin_api.routes import reach
from tests.histories import addresses, serving
from tests.histories.doors import PLACES
from tests.histories.steps import CLUSTER_ADDRESS, NAMESPACES, PLATFORM, full_name

# Between them, they tell apart all paths and kinds of match that the steps can write.
PROBES = ("/", "/hook", "/hook/x", "/admin", "/admin/x")
CLOSED = "the address 127.0.0.1:1"
_STRANGERS = [Visitor(**place) for name, place in PLACES.items() if name != "office"]


def aliases_at(site, store, existing, settings):
    """Return the other addresses of Services at a site, each with the Service that it means.

    Only a site that is known to resolve the cluster's names has any, and a bare name is never one.
    `existing` has the namespace and the name of each Service.
    """
    if site not in addresses.known_sites(store, existing, settings.get("clusterSites", ())):
        return {}
    found = {f"{name}.{namespace}": f"{name}.{namespace}" for namespace, name in existing}
    if "web.red" in found:
        found[CLUSTER_ADDRESS] = "web.red"
    return found


def backend(address, port, aliases=()):
    """Return a Service as `web.red:80`, and any other backend so that it differs from all those."""
    # The namespaces of a real cluster have a prefix.
    if named := re.fullmatch(r"([\w-]+)\.(?:\w+-)?([a-z]+)\.svc(?:\.cluster\.local)?", address):
        return f"{named[1]}.{named[2]}:{port}"
    if address in aliases:
        return f"{aliases[address]}:{port}"
    return f"the address {address}:{port}"


def live(routes, host, aliases=()):
    """Return each path of a public host that has a backend, with that backend."""
    name, found = full_name(host), set()
    for path in PROBES:
        matching = [it for it in routes if it.serves(name, path) and not it.is_private]
        if matching:
            first = max(matching, key=lambda it: (it.priority, len(it.rule)))
            for url in first.backends:
                address, _, port = url.partition("//")[2].rpartition(":")
                found.add((path, backend(address, port, aliases)))
    return frozenset(found)


def of_strangers(routes, host, aliases=()):
    """Return the part of `live` that a stranger gets to."""
    return frozenset(
        (path, target)
        for path, target in live(routes, host, aliases)
        if any(reach(routes, full_name(host), path, it) == "open" for it in _STRANGERS)
    )


def proxies_at(target):
    """Return the proxies that a `backend` is."""
    return serving.proxies_at([target.replace(":", ".svc:")])


def behind_proxies(tenants, case, found):
    """Return some paths and backends, with the Services of a proxy's routes in place of the proxy.

    The routes of the namespaces that a stack does not read have an approval of their own.
    """
    resolved, read = set(), case.settings["namespaces"] or NAMESPACES
    for path, target in found:
        proxies = proxies_at(target)
        routes = [it for proxy in proxies for it in serving.served(tenants, case.host, proxy)]
        routes = [it for it in routes if path.startswith(it.path) and it.namespace in read]
        longest = max((it.path for it in routes), key=len, default="")
        for route in routes:
            if route.path == longest:
                resolved.add((path, f"web.{route.namespace}:{tenants.ports.get(route.name, 80)}"))
        if not proxies:
            resolved.add((path, target))
    return frozenset(resolved)


def asked(tenants, case):
    """Return all that `live` may have once a stack has deployed the present sources of a host."""
    return frozenset().union(*(got for _, got in asked_by_path(tenants, case)))


def asked_by_path(tenants, case):
    """Yield the prefix of each source's target, with its part of what is `asked`."""
    for ingress in tenants.asking(case.host):
        if any(it.namespace == ingress.partition("/")[0] for it in case.asks):
            yield find_asked(tenants, ingress)


def find_asked(tenants, ingress):
    """Return the prefix of one source's target, with its paths and their backend."""
    namespace, way = ingress.partition("/")[0], tenants.ways[ingress]
    prefix = "/"
    if way == "controller":
        target = f"controller.{namespace}:443"
    elif way:
        target = f"proxy-{tenants.parents[ingress]}.{PLATFORM}:80"
    else:
        target = f"web.{namespace}:{tenants.ports[ingress]}"
        if namespace in tenants.machines:
            target = backend(tenants.machines[namespace], tenants.ports[ingress])
        if ingress.endswith("2"):
            prefix = "/admin"
    return prefix, {(it, target) for it in PROBES if it.startswith(prefix)}
