"""Parses the objects of the Gateway API together: routes, their parents, grants and policies."""

from pic.model.plan import Snapshot
from pic.settings.kinds import GATEWAY, GRANT, HTTP_ROUTE, LISTENER_SET, POLICY
from pic.snapshot import gateway, http_route, security_policy
from pic.snapshot.assemble import Assembly


def parse(assembly: Assembly) -> Snapshot:
    """Return the part of a snapshot that has the routes, the Gateways and the grants."""
    gateways = assembly.read(GATEWAY, gateway.gateway) or ()
    routes = assembly.sources(HTTP_ROUTE, http_route.route)
    parents = (*gateways, *(assembly.read(LISTENER_SET, gateway.listener_set) or ()))
    policies = security_policy.Policies(assembly.read(POLICY, security_policy.targets) or ())
    return Snapshot(
        ingresses=tuple(map(policies.marked, routes)),
        gateways=tuple(it._replace(head=policies.marked(it.head)) for it in parents),
        grants=assembly.read(GRANT, gateway.grant) or (),
    )
