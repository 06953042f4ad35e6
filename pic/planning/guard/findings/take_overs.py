"""Finds the take-overs that would drop a path, or expose more to anonymous visitors.

pic takes over a resource that someone else has made in Pangolin if `pic:takeOver` names its host.
Such a resource has the flag `offered`. The take-over replaces its paths and backends with those of
the Ingress.

That can do harm in two ways. A resource from Pangolin's dashboard may publish only `/hook` of an
application, so an Ingress with the path `/` would expose all the rest. And a backend that no
Ingress describes is deleted, although Pangolin has the only copy of its settings. Such a take-over
is held as a whole: until a user approves it, the resource stays untouched and does not belong to
pic.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from pic.model.access_control.policy import Part
from pic.model.reach import PathRoute
from pic.model.resources import LiveResource, Resource
from pic.planning.guard import kinds
from pic.planning.guard.kinds import GuardedChange
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.hosts import effective_access, reached
from pic.planning.hosts.backends import cluster_addresses
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.virtual_hosts import VirtualHosts
from pic.planning.ownership.plan_request import PlanRequest


def with_reach_changes(
    changes: Sequence[GuardedChange], request: PlanRequest, hosts: HostSubjects
) -> list[GuardedChange]:
    """Return `changes`, plus a change to hold for each take-over that alters paths or backends.

    Such a take-over drops a path, or sends anonymous visitors to a new path or backend. Its change
    replaces all other changes of its host, and includes them, so that one approval covers them all.
    pic stores nothing about a resource before it has taken that resource over, so it could not
    remember that a user has approved only some of the changes.
    """
    snapshot = request.snapshot
    found = list(changes)
    if not any(live.offered for live in snapshot.live):
        return found
    virtual_hosts = VirtualHosts(snapshot, request.settings)
    cluster_sites = cluster_addresses.find_resolving_sites(snapshot, request.settings.cluster_sites)
    for planned in hosts.planned.values():
        live = hosts.find_current_object(planned)
        host = hosts.find_with_history(planned)
        if not (live and live.offered and host and snapshot.published):
            continue
        detail = snapshot.published.get_detail(live.pangolin_id)
        virtual_host = virtual_hosts.find_virtual_host(planned)
        routes = reached.compare_routes(detail, planned, snapshot, virtual_host, cluster_sites)
        gained = _collect_paths(routes.gained if _admits_strangers(planned, live) else (), planned)
        dropped = _collect_paths(routes.dropped, planned)
        if not gained and not dropped:
            continue
        # The old backends may only seem to differ from the planned ones. A name such as
        # `web.apps.svc` means a Service only if its site, the network at the end of Pangolin's
        # tunnel, resolves the cluster's names, and pic may not know that it does. So compare again,
        # as if every site did.
        every_site = [site.id for site in snapshot.published.sites]
        if_all_resolve = reached.compare_routes(detail, planned, snapshot, virtual_host, every_site)
        others = [change for change in found if change.subject.id == host.id]
        found = [change for change in found if change.subject.id != host.id]
        found.append(
            kinds.ResourceTakeOver(
                subject=host,
                planned=planned,
                gained=gained,
                dropped=dropped,
                is_read=detail is not None,
                may_be_same=not if_all_resolve.gained and not if_all_resolve.dropped,
                included=others,
            )
        )
    return found


def _collect_paths(routes: Iterable[PathRoute], planned: Resource) -> frozenset[kinds.RoutedPath]:
    """Return the path and the backend of each route. A port has its name in place of a path."""
    return frozenset(
        kinds.RoutedPath(planned.host if planned.port else route.match.path, route.backend)
        for route in routes
    )


def _admits_strangers(planned: Resource, live: LiveResource) -> bool:
    """Say whether a visitor without credentials may get in once the host has its planned access.

    A block does not count as protection, because the change that lifts it later does not show the
    new paths to the user. If pic has not read the host's rules, they may let anyone in.
    """
    # pic cannot change a policy that several resources share in Pangolin.
    policy = (
        live.policy if live.policy.shared else effective_access.compute_policy_after(planned, live)
    )
    unblocked = replace(policy, blocked=False, enabled=True)
    return bool(policy.get_unread_reason(Part.RULES)) or strangers.can_enter(unblocked)
