"""Follows a request through an ingress controller or a Gateway to the Services of its routes."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from pic.model.ingress import ServiceBackend
from pic.model.names import SERVICE
from pic.model.notices import Ending
from pic.model.problems import Link, State
from pic.model.proxies import FilterKind
from pic.model.resources import LiveResource
from pic.planning.explain.explanation import Explanation
from pic.planning.explain.services import Services
from pic.planning.explain.steps import LinkResult, Step, make_suspect_step
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.virtual_hosts import VirtualHost


def trace_through_proxy(
    explained: Explanation, live: LiveResource, virtual_host: VirtualHost, services: Services
) -> Iterator[LinkResult]:
    """Yield the state of each link behind Pangolin for a host that leads to a proxy.

    In order: the proxy's own Service, its routes for the host, its unknown filters, and the routes'
    Services with their endpoints. `virtual_host.outages` says why the proxy may not serve an
    object.
    """
    noun = virtual_host.proxy.noun
    for proxy_backend in live.spec.serving:
        # The last step says how far a request gets.
        *_, last = services.check_address(proxy_backend)
        yield replace(last, link=Link.PROXY, message=f"at the {noun}, {last.message}")
    # The sources that ask pic for this host. The proxy may also serve other objects under it.
    own_sources = {
        claimant.source.about
        for claimant in explained.claimants
        if claimant.outcome.ending is not Ending.IGNORED
    }
    yield from map(
        virtual_host.make_outage_problem, sorted(own_sources & virtual_host.outages.keys())
    )
    # A bare route names a host, but no backend.
    routes = [
        route for served in virtual_host.served for route in served.routes if not route.is_bare
    ]
    # Of default backends, only those of the host's own sources are shown.
    routes = [route for route in routes if route.about in own_sources or not route.is_default]
    if not routes and not virtual_host.outages:
        message = f"pic finds no route for {virtual_host.host} at the {noun}"
        yield make_suspect_step(Link.PROXY, message, "Add a route with this host and a path")
    for route in routes:
        backends = ", ".join(
            f"{backend.namespace}/{backend.name}" for backend in route.rule.backends
        )
        message = (
            f"{route.about.title} has {', '.join(route.shown_paths)} → {backends or 'no backend'}"
        )
        if route.about not in virtual_host.outages:
            yield Step(Link.PROXY, State.OK, message)
        elif route.about not in own_sources:
            message += f", but the {noun} {virtual_host.outages[route.about]}"
            is_missing = route.about in virtual_host.missing_middlewares
            yield make_suspect_step(
                Link.PROXY, message, virtual_host.describe_remedy(route.about) if is_missing else ""
            )
    yield from _check_unknown_filters(explained, virtual_host)
    yield from check_route_backends(routes, services)


def _check_unknown_filters(explained: Explanation, virtual_host: VirtualHost) -> Iterator[Step]:
    """Yield an unchecked step for each filter at the proxy whose effect pic does not know.

    The message adds whether the settings trust the filter, or a user has approved it. A Middleware
    that does not exist is left out, because it is reported with its route.
    """
    # `entry.shared` has a token for each route or filter at the proxy that a user has approved.
    approved_tokens = set(explained.entry.shared if explained.entry else ())
    for route_filter in virtual_host.filters:
        if (
            route_filter.filter.kind is not FilterKind.UNKNOWN
            or route_filter.filter.name in virtual_host.missing_middlewares.values()
        ):
            continue
        message = str(route_filter)
        if route_filter.is_trusted:
            message += f". It is trusted in {virtual_host.proxy.setting}"
        elif route_filter.token in approved_tokens or route_filter.approvals <= approved_tokens:
            message += ". It was approved"
        yield Step(Link.PROXY, State.NOT_CHECKED, message)


def check_route_backends(routes: Iterable[ProxyRoute], services: Services) -> Iterator[Step]:
    """Yield the steps to the Service and the endpoints of each backend of the given routes."""
    for route in routes:
        for backend in route.rule.backends:
            if backend.kind != SERVICE:
                message = f"pic does not follow {backend.kind} {backend.namespace}/{backend.name}"
                yield Step(Link.SERVICE, State.NOT_CHECKED, message)
                continue
            port = route.port or backend.port or None
            yield from services.check_service(ServiceBackend(backend.name, port, backend.namespace))
