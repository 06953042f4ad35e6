"""Finds the protection from Pangolin's dashboard that a newly public host would bypass. No I/O.

Suppose that wiki.example.com has a password from the dashboard. A new docs.example.com of its
namespace is a second name if the two share a source or a backend. Behind a proxy, namespace and
backend are those of the route. Sources and backends are compared by the short hashes that the
register stores. Each such hash covers the namespace.

Pangolin's list shows the login methods and the addresses of every host, but not its rules. So the
plan names the hosts that have a second name, and the run reads their rules and plans again.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cached_property

from pic.model.access_control.coverage import misses_login
from pic.model.access_control.policy import OPEN, AccessPolicy, Part, is_address_list
from pic.model.formats import SWITCH_IMPLIED, SWITCH_ON
from pic.model.names import GATEWAY
from pic.model.notices import Ref
from pic.model.plan import LiveResource, Resource
from pic.model.register import Barrier, hash_source
from pic.planning.desired import Desired
from pic.planning.guard.access_annotations import SSO
from pic.planning.hosts import effective_access, reached
from pic.planning.hosts.proxies.virtual_hosts import VirtualHosts
from pic.planning.ownership import hand_made, moves
from pic.planning.ownership.next_register import make_entry_from_live
from pic.planning.ownership.owner_kinds import USABLE
from pic.planning.ownership.plan_request import PlanRequest

# The guard holds a second name as a host that would lose a login. This one stands for any barrier
# that is none, so that all of them give the same single change.
_STAND_IN_LOGIN = AccessPolicy(password="")


@dataclass(frozen=True, slots=True)
class Bypass:
    """A live or closed host whose protection a second name would bypass.

    Attributes:
        login: The login that the second name inherits.
    """

    host: str
    barrier: Barrier
    login: AccessPolicy = _STAND_IN_LOGIN


class SecondNames:
    """Compares newly public hosts with this stack's hosts, and those that it takes over.

    Attributes:
        first_names: The hosts of which `find_bypass` has seen a second name.
    """

    def __init__(self, request: PlanRequest, desired: Desired) -> None:
        self._request = request
        self._desired = desired
        self._planned = {resource.host: resource for resource in desired.resources}
        self._bypasses_by_hash: dict[str, list[Bypass]] = {}
        self.first_names: set[str] = set()

    def find_bypass(self, new: Resource) -> Bypass | None:
        """Return the first protected host, by name, of which `new` is a second name."""
        if not self._hosts_by_hash:
            return None
        owners = new.tenants or (new.namespace,)
        hashes = self._make_source_hashes(new) | self._make_backend_hashes(new, owners)
        hashes |= _make_namespace_hashes(owners)
        for short_hash in hashes.difference(self._bypasses_by_hash):
            hosts = self._hosts_by_hash.get(short_hash, ())
            self.first_names.update(live.host for live in hosts)
            self._bypasses_by_hash[short_hash] = list(filter(None, map(self._find_barrier, hosts)))
        bypasses = (
            bypass for short_hash in hashes for bypass in self._bypasses_by_hash[short_hash]
        )
        return min(
            (bypass for bypass in bypasses if bypass.host != new.host),
            key=lambda bypass: (bypass.barrier is Barrier.UNREAD_RULES, bypass.host),
            default=None,
        )

    @cached_property
    def _virtual_hosts(self) -> VirtualHosts:
        return VirtualHosts(self._request.snapshot, self._request.settings)

    @cached_property
    def _hosts_by_hash(self) -> dict[str, list[LiveResource]]:
        hosts: dict[str, list[LiveResource]] = {}
        for live in self._request.snapshot.live:
            # pic sees no dashboard through an operator, and a port has no protection.
            is_relevant = live.is_observed and not (live.port or live.is_bare)
            if is_relevant and self._request.memory.classify_owner(live) in USABLE:
                for short_hash in self._make_live_hashes(live):
                    hosts.setdefault(short_hash, []).append(live)
        return hosts

    def _find_barrier(self, live: LiveResource) -> Bypass | None:
        """Return what keeps strangers out of a host, unless an annotation has set it."""
        memory = self._request.memory
        requested = self._desired.requested_access.get(live.key)
        # What the sources ask for becomes pic's own, as in the take-over of an imported host.
        asked = requested.policy if requested else OPEN
        login = hand_made.find_login(live, memory)
        if asked.sso or self._has_leftover_sso(live):
            login = replace(login, sso=False)
        if login != OPEN:
            return Bypass(live.host, Barrier.LOGIN, login)
        if self._has_lost_login(live):
            return Bypass(live.host, Barrier.BLOCK)
        if is_address_list(asked.rules):
            return None
        if hand_made.has_address_list(live, memory):
            return Bypass(live.host, Barrier.ADDRESS_LIST)
        if live.read_failure and not live.policy.is_read(Part.RULES):
            return Bypass(live.host, Barrier.UNREAD_RULES)
        return None

    def _has_leftover_sso(self, live: LiveResource) -> bool:
        """Say whether a host's SSO is pic's own, which an interrupted run has failed to remove."""
        memory = self._request.memory
        entry = memory.register.hosts.get(live.host)
        if entry is None or memory.is_confirmed(live.host):
            return False
        return any(
            values.get(SSO) in (SWITCH_ON, SWITCH_IMPLIED)
            for values in entry.former_annotations.values()
        )

    def _has_lost_login(self, live: LiveResource) -> bool:
        """Say whether a host's login is gone and pic cannot restore it, so that pic blocks it."""
        entry = self._request.memory.register.hosts.get(live.host)
        planned = self._planned.get(live.host)
        # A withheld host may have a login that only stands in for the lost one.
        if entry is None or (live.policy.has_login and not entry.withheld):
            return False
        needs_login = entry.requires_login
        policy = live.policy
        if planned:
            needs_login |= planned.requires_login or (planned.kept and entry.declared.has_login)
            policy = effective_access.compute_policy_after(planned, live)
        return needs_login and misses_login(replace(policy, blocked=False, enabled=True))

    def _make_live_hashes(self, live: LiveResource) -> set[str]:
        """Return the hashes of the sources and backends that a host has or is to get."""
        entry = self._request.memory.register.hosts.get(live.host) or make_entry_from_live(live)
        owners = entry.tenants or (live.namespace,)
        sources = set()
        backends = self._make_backend_hashes(live, owners)
        kind, _, name = entry.source.partition("/")
        if name:
            sources.add(hash_source(Ref(kind, entry.namespace, name)))
        planned = self._planned.get(live.host)
        if planned and not moves.is_move(entry, planned):
            sources |= self._make_source_hashes(planned)
            backends |= self._make_backend_hashes(planned, owners)
        if entry.proxy:
            sources.update(entry.proxy.sources)
            backends.update(entry.proxy.backends)
        # The routes of a host behind a proxy may have gone before pic noted their backends.
        doubted = () if backends or planned else owners
        return sources | backends | _make_namespace_hashes(doubted)

    def _make_source_hashes(self, resource: Resource) -> set[str]:
        """Return the hashes of a host's sources, without a Gateway, which all its hosts share."""
        sources = [owner.about for owner in resource.owners if owner.kind != GATEWAY]
        sources += self._desired.behind_proxy.get(resource.host, ())
        return set(map(hash_source, sources))

    def _make_backend_hashes(
        self, host: Resource | LiveResource, owners: tuple[str, ...]
    ) -> set[str]:
        """Return the hashes of the backends of a host that the namespaces `owners` have."""
        snapshot = self._request.snapshot
        if virtual_host := self._virtual_hosts.find_virtual_host(host):
            sources = self._desired.behind_proxy.get(host.host, ())
            return reached.compute_proxy_backend_hashes(virtual_host, sources, snapshot)
        routes = reached.build_pathless_routes(host.spec.targets, snapshot)
        return {
            reached.compute_backend_hash(owner, route.backend)
            for owner in owners
            for route in routes
        }


def _make_namespace_hashes(namespaces: Iterable[str]) -> set[str]:
    """Return the hashes that stand for any backend of some namespaces."""
    return {f"{namespace}/*" for namespace in namespaces}
