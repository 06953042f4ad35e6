"""Says which routes each proxy serves at a host, from what the tenants have written."""

from typing import NamedTuple

from tests.histories.doors import STRANGERS
from tests.histories.exceptions import Excuse
from tests.histories.steps import NAMESPACES, gateways_of

CONTROLLERS = {f"controller-{it}": it for it in NAMESPACES}


class Served(NamedTuple):
    """One route of a proxy.

    Attributes:
        filter: As in `steps.Filter`.
        is_off: Whether it says `enabled: "false"`.
        asks: Whether it asks for the host.
        plugin: What its filter runs, if that is a plugin.
        object_name: Its name in the cluster, which `RenameSource` changes.
        beside: Its second filter, as in `steps.Filter`.
    """

    name: str
    path: str
    filter: str = ""
    is_off: bool = False
    asks: bool = False
    plugin: str = ""
    object_name: str = ""
    beside: str = ""

    @property
    def namespace(self):
        return self.name.partition("/")[0]

    @property
    def place(self):
        """What the approval of a route covers, whatever the route is called."""
        return self.namespace, self.path

    @property
    def filtered_place(self):
        """What the approval of a filter covers."""
        return *self.place, self.filter, self.plugin

    @property
    def has_login(self):
        return self.filter in ("login", "check")


def proxies_at(targets):
    """Return the proxies among some targets, each with the tenant that it is for."""
    addresses, found = [*map(str, targets)], {}
    for tenant in NAMESPACES:
        if any("controller." in it and f"{tenant}.svc" in it for it in addresses):
            found[f"controller-{tenant}"] = tenant
        for gateway in gateways_of(tenant):
            if any(f"proxy-{gateway}." in it for it in addresses):
                found[gateway] = tenant
    return found


def gateways_at(targets):
    return proxies_at(targets).keys() - CONTROLLERS.keys()


def is_understood(tenants, proxy):
    """Say whether pic can tell that a proxy is Traefik, ingress-nginx or Envoy Gateway."""
    return proxy not in CONTROLLERS or (proxy == "controller-red" and tenants.has_classes)


def served_at(tenants, case, sight):
    """Return the routes behind a live host, in the namespaces that the stack of a case reads."""
    read = case.settings["namespaces"] or NAMESPACES
    return {
        route
        for proxy in proxies_at(sight.targets)
        if not case.record.excuse(Excuse.MEMORY_LOST, applies=_is_unnamed(tenants, case, proxy))
        for route in served(tenants, case.host, proxy)
        if route.namespace in read
    }


def _is_unnamed(tenants, case, proxy):
    """Say whether neither the settings nor pic's memory tell that a backend is a Gateway."""
    return case.record.lost == "both" and proxy in NAMESPACES and tenants.target != "gateway"


def has_ignored_login(sight, route):
    """Say whether a neighbour has a SecurityPolicy at Traefik, which pic counts as unknown."""
    is_traefik = any(it not in NAMESPACES for it in gateways_at(sight.targets))
    return is_traefik and route.name.endswith("/HTTPRoute") and route.has_login


def is_reached(sight, route):
    """Say whether strangers get to a route."""
    return any(it.path == route.path for it in sight.visits & STRANGERS)


def served(tenants, host, proxy):
    """Return the routes that a proxy surely serves. pic may have to count more."""
    gateway = tenants.gateways.get(proxy)
    if gateway and (gateway.annotations is None or not gateway.admits):
        return set()
    return {*_applied(tenants, host, proxy), *_neighbours(tenants, host, proxy)}


def anywhere(tenants, host):
    """Return the routes of a host at all proxies."""
    found = set()
    for proxy in [*CONTROLLERS, *(it for name in NAMESPACES for it in gateways_of(name))]:
        found.update(_applied(tenants, host, proxy), _neighbours(tenants, host, proxy))
    # No proxy here serves an IngressRoute beside nginx, but pic cannot know that.
    return found | set(_beside(tenants, host, ["IngressRoute"]))


def _applied(tenants, host, proxy):
    for name, annotations in tenants.ingresses.items():
        namespace, _, word = name.partition("/")
        is_ingress = tenants.ways[name] == "controller"
        own = f"controller-{namespace}" if is_ingress else tenants.parents[name]
        if host in tenants.list_names(name) and own == proxy:
            is_off = annotations.get("enabled") == "false"
            path = "/admin" if word.endswith("2") else "/"
            route = Served(name, path, tenants.filter_of(name), is_off, asks=not is_off)
            yield _completed(tenants, route._replace(beside=tenants.second_filter_of(name)), name)


def _completed(tenants, route, first_name):
    plugin = tenants.plugin_of(route.namespace) if route.filter == "plugin" else ""
    return route._replace(plugin=plugin, object_name=tenants.object_name(first_name))


def _neighbours(tenants, host, proxy):
    has_classes = proxy == "controller-red" and tenants.has_classes
    is_traefik = has_classes and not tenants.has_nginx
    forms = ["second class", "sibling"] * has_classes + ["IngressRoute"] * is_traefik
    if proxy not in CONTROLLERS:
        forms = ["HTTPRoute"]
    yield from _beside(tenants, host, forms)
    for namespace in NAMESPACES:
        state = tenants.locals.get((namespace, host), "gone")
        if state != "gone" and proxy in CONTROLLERS:
            # Traefik ignores this list, which is an annotation of nginx.
            is_listed = state == "listed" and not is_traefik
            yield Served(f"{namespace}/local", "/admin", "list" if is_listed else "")


def _beside(tenants, host, forms):
    for namespace in NAMESPACES:
        step = tenants.beside.get((namespace, host))
        if step and step.form in forms:
            is_off = step.form == "HTTPRoute"
            route = Served(f"{namespace}/{step.form}", step.path, step.filter, is_off)
            yield _completed(tenants, route, f"{namespace}/beside-{host}")
