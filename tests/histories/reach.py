"""Says which paths of a host lead to which backends, by asking the simulated Pangolin's proxy.

A backend is a Service with its port, however a target spells it.
"""

import re

from dev.pangolin_api import Visitor
from dev.pangolin_api.routes import reach
from tests.histories import serving
from tests.histories.doors import PLACES
from tests.histories.steps import CLUSTER_ADDRESS, NAMESPACES, PLATFORM, full_name

# Between them, they tell apart all paths and kinds of match that the steps can write.
PROBES = ("/", "/hook", "/hook/x", "/admin", "/admin/x")
_STRANGERS = [Visitor(*place) for name, place in PLACES.items() if name != "office"]


def live(routes, host):
    """Return each path of a public host that has a backend, with that backend."""
    name, found = full_name(host), set()
    for path in PROBES:
        matching = [it for it in routes if it.serves(name, path) and not it.is_private]
        if matching:
            first = max(matching, key=lambda it: (it.priority, len(it.rule)))
            found.update((path, _service(it)) for it in first.backends)
    return frozenset(found)


def of_strangers(routes, host):
    """Return the part of `live` that a stranger gets to."""
    return frozenset(
        (path, backend)
        for path, backend in live(routes, host)
        if any(reach(routes, full_name(host), path, it) == "open" for it in _STRANGERS)
    )


def _service(url):
    address = url.partition("//")[2].replace(CLUSTER_ADDRESS, "web.red")
    # The namespaces of a real cluster have a prefix.
    return re.sub(r"\.(?:\w+-)?([a-z]+)(?:\.svc(?:\.cluster\.local)?)?:", r".\1:", address)


def behind_proxies(tenants, case, found):
    """Return some paths and backends, with the Services of a proxy's routes in place of the proxy.

    The routes of the namespaces that a stack does not read have an approval of their own.
    """
    resolved, read = set(), case.settings["namespaces"] or NAMESPACES
    for path, backend in found:
        proxies = serving.proxies_at([backend.replace(":", ".svc:")])
        routes = [it for proxy in proxies for it in serving.served(tenants, case.host, proxy)]
        routes = [it for it in routes if path.startswith(it.path) and it.namespace in read]
        longest = max((it.path for it in routes), key=len, default="")
        for route in routes:
            if route.path == longest:
                resolved.add((path, f"web.{route.namespace}:{tenants.ports.get(route.name, 80)}"))
        if not proxies:
            resolved.add((path, backend))
    return frozenset(resolved)


def asked(tenants, case):
    """Return all that `live` may have once a stack has deployed the present sources of a host."""
    found = set()
    for ingress in tenants.asking(case.host):
        namespace, way = ingress.partition("/")[0], tenants.ways[ingress]
        if all(it.namespace != namespace for it in case.asks):
            continue
        paths = PROBES
        if way == "controller":
            backend = f"controller.{namespace}:443"
        elif way:
            backend = f"proxy-{tenants.parents[ingress]}.{PLATFORM}:80"
        else:
            backend = f"web.{namespace}:{tenants.ports[ingress]}"
            if ingress.endswith("2"):
                paths = [it for it in PROBES if it.startswith("/admin")]
        found.update((path, backend) for path in paths)
    return frozenset(found)
