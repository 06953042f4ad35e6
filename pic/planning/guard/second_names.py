"""Finds the login from Pangolin's dashboard that a new public host would bypass. No I/O.

Suppose that wiki.example.com has a password from the dashboard. A new docs.example.com of its
namespace is a second name if the two share a source or a backend. Behind a proxy, namespace and
backend are those of the route. Sources and backends are compared by the short hashes that the
register stores. Each such mark covers the namespace.

Pangolin's list shows the login methods and the addresses of every host, so each run has read them.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property

from pic.model.access_control.policy import OPEN, AccessPolicy
from pic.model.names import GATEWAY
from pic.model.notices import Ref
from pic.model.plan import LiveResource, Resource
from pic.planning.desired import Desired
from pic.planning.hosts import reached
from pic.planning.hosts.proxies.virtual_hosts import VirtualHosts, compute_route_mark
from pic.planning.ownership import hand_made, moves
from pic.planning.ownership.next_register import make_entry_from_live
from pic.planning.ownership.owner_kinds import USABLE
from pic.planning.ownership.plan_request import PlanRequest


@dataclass(frozen=True, slots=True)
class DashboardLogin:
    """A live or closed host that has a login from the dashboard.

    Attributes:
        policy: Has only that login.
        marks: The marks of the host's sources and backends.
        doubted_namespaces: The host's owners if pic does not know its backends; else empty.
    """

    host: str
    policy: AccessPolicy
    marks: frozenset[str]
    doubted_namespaces: frozenset[str]


class SecondNames:
    """Compares the new hosts of one plan with the hosts that have a login from the dashboard."""

    def __init__(self, request: PlanRequest, desired: Desired) -> None:
        self._request = request
        self._desired = desired
        self._planned = {resource.host: resource for resource in desired.resources}

    def find_bypassed_login(self, new: Resource) -> DashboardLogin | None:
        """Return the login of the first host, by name, of which `new` is a second name."""
        if not self._logins:
            return None
        owners = new.tenants or (new.namespace,)
        marks = self._make_source_marks(new) | self._make_backend_marks(new, owners)
        for login in self._logins:
            if login.marks & marks or login.doubted_namespaces.intersection(owners):
                return login
        return None

    @cached_property
    def _virtual_hosts(self) -> VirtualHosts:
        return VirtualHosts(self._request.snapshot, self._request.settings)

    @cached_property
    def _logins(self) -> list[DashboardLogin]:
        return sorted(self._find_logins(), key=lambda login: login.host)

    def _find_logins(self) -> Iterator[DashboardLogin]:
        """Yield the logins of this stack's hosts, and of the hosts that it takes over."""
        memory = self._request.memory
        for live in self._request.snapshot.live:
            policy = hand_made.find_login(live, memory)
            if policy == OPEN or memory.classify_owner(live) not in USABLE:
                continue
            requested = self._desired.requested_access.get(live.key)
            if requested and requested.policy.sso:
                # This SSO becomes pic's own, as in the take-over of an imported host.
                policy = replace(policy, sso=False)
            if policy != OPEN:
                yield self._make_dashboard_login(live, policy)

    def _make_dashboard_login(self, live: LiveResource, policy: AccessPolicy) -> DashboardLogin:
        """Return a host's login, with the sources and backends that the host has or is to get."""
        entry = self._request.memory.register.hosts.get(live.host) or make_entry_from_live(live)
        owners = entry.tenants or (live.namespace,)
        sources = set()
        backends = self._make_backend_marks(live, owners)
        kind, _, name = entry.source.partition("/")
        if name:
            sources.add(compute_route_mark(Ref(kind, entry.namespace, name)))
        planned = self._planned.get(live.host)
        if planned and not moves.is_move(entry, planned):
            sources |= self._make_source_marks(planned)
            backends |= self._make_backend_marks(planned, owners)
        if entry.proxy:
            sources.update(entry.proxy.sources)
            backends.update(entry.proxy.backends)
        # The routes of a host behind a proxy may have gone before pic noted their backends.
        doubted = () if backends or planned else owners
        return DashboardLogin(live.host, policy, frozenset(sources | backends), frozenset(doubted))

    def _make_source_marks(self, resource: Resource) -> set[str]:
        """Return the marks of a host's sources, without a Gateway, which all its hosts share."""
        sources = [owner.about for owner in resource.owners if owner.kind != GATEWAY]
        sources += self._desired.behind_proxy.get(resource.host, ())
        return set(map(compute_route_mark, sources))

    def _make_backend_marks(
        self, host: Resource | LiveResource, owners: tuple[str, ...]
    ) -> set[str]:
        """Return the marks of the backends of a host that the namespaces `owners` have."""
        snapshot = self._request.snapshot
        if virtual_host := self._virtual_hosts.find_virtual_host(host):
            sources = self._desired.behind_proxy.get(host.host, ())
            return reached.compute_proxy_backend_marks(virtual_host, sources, snapshot)
        routes = reached.build_pathless_routes(host.spec.targets, snapshot)
        return {
            reached.compute_backend_mark(owner, route.backend)
            for owner in owners
            for route in routes
        }
