"""Finds why a host that is deployed as planned may still answer 404.

A cause that pic has observed fails the status. One that pic infers is a remark.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from pic.model.notices import Reason, Ref
from pic.model.problems import HostProblem, Link, ReadyState
from pic.model.snapshot import Snapshot
from pic.run.status_checks.host import HostUnderCheck
from pic.settings.kinds import LISTENER_SET

if TYPE_CHECKING:
    from pic.planning.hosts.proxies.virtual_hosts import VirtualHost

# Without a status, the operator has said nothing yet.
_TUNNEL_STATES = {"Error": ReadyState.ERROR, "": ReadyState.READY}


def find_problems(
    host: HostUnderCheck, virtual_host: VirtualHost | None, snapshot: Snapshot
) -> Iterator[HostProblem]:
    """Yield the problems of the domain, the operator's tunnel and the routes at the proxy.

    A problem with the state READY is only a remark. `may_stop` marks it as a possible reason why
    requests fail, and `repeats` names the notice that says the same.
    """
    for notice in host.select_notices(Reason.DOMAIN_NOT_VERIFIED)[:1]:
        # Pangolin goes on routing a host whose domain exists, even if that is not verified.
        state = ReadyState.ERROR if _has_lost_domain(host, snapshot) else ReadyState.READY
        yield HostProblem(
            Link.RESOURCE,
            state,
            notice.message,
            reason=notice.reason,
            may_stop=True,
            repeats=notice.stop,
        )
    yield from _check_tunnel_ready(host, snapshot)
    if virtual_host:
        yield from _check_routes_reached(host, virtual_host)
        yield from _check_routes_attached(host, virtual_host, snapshot)


def _has_lost_domain(host: HostUnderCheck, snapshot: Snapshot) -> bool:
    """Say whether the Integration API no longer lists the domain of a live host."""
    if snapshot.published is None:
        return False  # an operator's list of domains is a copy, which may be out of date
    return all(
        domain.base != host.live.spec.http.domain_name for domain in snapshot.published.domains
    )


def _check_tunnel_ready(host: HostUnderCheck, snapshot: Snapshot) -> Iterator[HostProblem]:
    """Yield a problem if the PangolinTunnel of a host's PangolinResource is not ready."""
    for tunnel in snapshot.tunnels or ():
        if (tunnel.namespace, tunnel.name) == host.live.tunnel_key and tunnel.status != "Ready":
            yield HostProblem(
                Link.SITE,
                _TUNNEL_STATES.get(tunnel.status, ReadyState.PENDING),
                f"PangolinTunnel {tunnel.namespace}/{tunnel.name} is not ready"
                f" ({tunnel.status or 'no status'})",
                advice=(
                    f"To see why, run kubectl -n {tunnel.namespace} describe"
                    f" pangolintunnel {tunnel.name}"
                ),
                may_stop=True,
            )


def _check_routes_reached(host: HostUnderCheck, virtual_host: VirtualHost) -> Iterator[HostProblem]:
    """Yield a problem for each source of a host that its proxy does not serve to Pangolin.

    A route may, for example, listen on another entry point than the one that Pangolin connects to.
    """
    # Only the host's sources count. Other routes may use another entry point on purpose, such as a
    # redirect to HTTPS.
    sources = {notice.about for notice in host.notices}
    # `outages` has the objects that the proxy may not serve to Pangolin, with the reason.
    for about in sorted(virtual_host.outages):
        is_source = about in sources or f"{about.kind}/{about.name}" == host.entry.source
        if is_source and about.namespace in host.owners:
            problem = virtual_host.make_outage_problem(about)
            # Only a missing Middleware is a sure error. pic guesses entry points from the names of
            # ports, so any other cause is a remark.
            if about in virtual_host.missing_middlewares:
                problem = replace(problem, readiness=ReadyState.ERROR)
            yield problem


def _check_routes_attached(
    host: HostUnderCheck, virtual_host: VirtualHost, snapshot: Snapshot
) -> Iterator[HostProblem]:
    """Yield a problem for each HTTPRoute of a host that is not attached to its Gateway.

    It is an error if the route's status shows that the Gateway rejects it. Otherwise it is a remark
    (READY) that may explain failing requests. `repeats` lets reports show the notice only once.
    """
    for notice in host.select_notices(Reason.ROUTE_NOT_ATTACHED):
        route = notice.about
        command = f"kubectl -n {route.namespace} describe httproute {route.name}"
        yield HostProblem(
            Link.PROXY,
            ReadyState.ERROR if _is_rejected(route, virtual_host, snapshot) else ReadyState.READY,
            notice.message,
            advice=f"Correct the route or its Gateway. For the details, run {command}",
            reason=notice.reason,
            repeats=notice.stop,
            may_stop=True,
        )


def _is_rejected(route: Ref, virtual_host: VirtualHost, snapshot: Snapshot) -> bool:
    """Say whether a route's current status shows that its Gateway rejects it everywhere."""
    gateways = {
        (gateway.kind, gateway.namespace, gateway.name) for gateway in virtual_host.proxy.gateways
    }
    refusals = []
    for source in snapshot.ingresses:
        if source.route and (source.namespace, source.name) == (route.namespace, route.name):
            for parent_status in source.route.status or ():
                is_relevant = (
                    parent_status.parent.key in gateways
                    or parent_status.parent.kind == LISTENER_SET
                )
                # A stale status is about an earlier generation of the route.
                if is_relevant and not parent_status.stale:
                    refusals.append(parent_status.refusal)
    # A refusal is empty if the Gateway has accepted the route.
    return bool(refusals) and all(refusals)
