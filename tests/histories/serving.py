"""Says which routes each proxy serves at a host, from what the tenants have written."""

from typing import NamedTuple

from tests.histories.steps import NAMESPACES, gateways_of

CONTROLLERS = {f"controller-{it}": it for it in NAMESPACES}


class Served(NamedTuple):
    """One route of a proxy.

    Attributes:
        filter: As in `steps.Filter`.
        is_off: Whether it says `enabled: "false"`.
        asks: Whether it asks for the host.
    """

    name: str
    path: str
    filter: str = ""
    is_off: bool = False
    asks: bool = False

    @property
    def namespace(self):
        return self.name.partition("/")[0]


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


def served(tenants, host, proxy):
    """Return the routes that a proxy surely serves. pic may have to count more."""
    gateway = tenants.gateways.get(proxy)
    if gateway and (gateway.annotations is None or not gateway.admits):
        return set()
    return {*_applied(tenants, host, proxy), *_neighbours(tenants, host, proxy)}


def anywhere(tenants, host):
    """Return the routes of a host at all proxies."""
    proxies = [*CONTROLLERS, *(it for name in NAMESPACES for it in gateways_of(name))]
    return {
        it
        for proxy in proxies
        for it in (*_applied(tenants, host, proxy), *_neighbours(tenants, host, proxy))
    }


def _applied(tenants, host, proxy):
    for name, annotations in tenants.ingresses.items():
        namespace, _, word = name.partition("/")
        is_ingress = tenants.ways[name] == "controller"
        own = f"controller-{namespace}" if is_ingress else tenants.parents[name]
        if word[0] == host and own == proxy:
            is_off = annotations.get("enabled") == "false"
            path = "/admin" if word.endswith("2") else "/"
            yield Served(name, path, tenants.filter_of(name), is_off, asks=not is_off)


def _neighbours(tenants, host, proxy):
    is_traefik = proxy == "controller-red" and tenants.has_classes
    forms = ["second class", "IngressRoute"] if is_traefik else []
    if proxy not in CONTROLLERS:
        forms = ["HTTPRoute"]
    for namespace in NAMESPACES:
        step = tenants.beside.get((namespace, host))
        if step and step.form in forms:
            yield Served(
                f"{namespace}/{step.form}", "/admin", step.filter, step.form == "HTTPRoute"
            )
        state = tenants.locals.get((namespace, host), "gone")
        if state != "gone" and proxy in CONTROLLERS:
            # Traefik ignores this list, which is an annotation of nginx.
            is_listed = state == "listed" and not is_traefik
            yield Served(f"{namespace}/local", "/admin", "list" if is_listed else "")
