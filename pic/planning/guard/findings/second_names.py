"""Finds the protection from Pangolin's dashboard that a new public host would bypass. No I/O.

Suppose that an administrator has given wiki.example.com a password in Pangolin's dashboard. The
password belongs to that one host. If the same namespace adds a public docs.example.com that leads
to the same Service, visitors reach the wiki there without the password. pic calls docs.example.com
a second name of wiki.example.com, and holds it: it stays offline until a user approves it.

Two hosts count as names of one application if they share a backend or a source, which is the
Ingress or HTTPRoute that asks for a host. If a host leads to a proxy (an ingress controller or a
Gateway), the namespace and the backend of its route at that proxy count. Sources and backends are
compared by short hashes, because that is how the register stores them. The register is the set of
ConfigMaps in which pic keeps an entry for each host between runs. Each hash covers the namespace,
so hosts of different namespaces do not match.

Pangolin's list of resources shows the login methods and the backend addresses of every host, but
not its access rules. So the plan names the hosts that have a second name, such as wiki.example.com,
and the run reads their rules and plans again.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cached_property

from pic.model.access_control.coverage import misses_login
from pic.model.access_control.policy import OPEN, AccessPolicy, Part, is_address_list
from pic.model.formats import SWITCH_IMPLIED, SWITCH_ON
from pic.model.names import GATEWAY
from pic.model.notices import Ref
from pic.model.register import Barrier, hash_source
from pic.model.resources import LiveResource, Resource
from pic.planning.desired import Desired
from pic.planning.hosts import effective_access, reached
from pic.planning.hosts.proxies.virtual_hosts import VirtualHosts
from pic.planning.ownership import hand_made, moves
from pic.planning.ownership.live_entries import make_entry_from_live
from pic.planning.ownership.owner_kinds import USABLE
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources.access_annotations import SSO

# To hold a second name, pic pretends that it once had the login of the other host, so that
# publishing it looks like the removal of a login, which needs an approval. If the other host is
# protected by something else, such as an address allow list, there is no login to copy. This
# made-up password is then used, so that every such protection leads to the same single held change.
_STAND_IN_LOGIN = AccessPolicy(password="")


@dataclass(frozen=True, slots=True)
class Bypass:
    """A host in Pangolin whose protection a second name would bypass.

    The host may also be closed, which means that pic has blocked it in place of deleting it.

    Attributes:
        barrier: The kind of the protection, such as a login or an address allow list.
        login: The login that the second name is treated as having had.
    """

    host: str
    barrier: Barrier
    login: AccessPolicy = _STAND_IN_LOGIN


class SecondNames:
    """Compares new public hosts with the hosts that this stack has in Pangolin, or takes over.

    Attributes:
        first_names: The existing hosts for which `find_bypass` has seen a second name, whether they
            are protected or not. These are the hosts whose rules the run must read.
    """

    def __init__(self, request: PlanRequest, desired: Desired) -> None:
        self._request = request
        self._desired = desired
        self._planned = {resource.host: resource for resource in desired.resources}
        self._bypasses_by_hash: dict[str, list[Bypass]] = {}
        self.first_names: set[str] = set()

    def find_bypass(self, new: Resource) -> Bypass | None:
        """Return the protection that `new` would bypass as a second name; None if there is none.

        Of several protected hosts, the first in alphabetical order counts. A host that is only
        suspected of protection, because pic has failed to read its rules, comes last.
        """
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
            # pic sees settings from the dashboard only if it reads the host from Pangolin itself
            # (`is_observed`), and not from an operator's object. A TCP or UDP port has no
            # protection, and a host without backends (`is_bare`) serves nothing.
            is_relevant = live.is_observed and not (live.port or live.is_bare)
            if is_relevant and self._request.memory.classify_owner(live) in USABLE:
                for short_hash in self._make_live_hashes(live):
                    hosts.setdefault(short_hash, []).append(live)
        return hosts

    def _find_barrier(self, live: LiveResource) -> Bypass | None:
        """Return what keeps anonymous visitors out of a host, unless an annotation has set it."""
        memory = self._request.memory
        requested = self._desired.requested_access.get(live.key)
        # Protection that the host's annotations ask for counts as set by pic, even if it came from
        # the dashboard first, as it does when pic takes over an imported host.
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
        """Say whether a host has SSO only because an interrupted run has failed to remove it."""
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
        # While pic cannot write a host's approved protection (`withheld`), it may set a temporary
        # login in its place. That login does not show that the lost one is back.
        if entry is None or (live.policy.has_login and not entry.withheld):
            return False
        needs_login = entry.requires_login
        policy = live.policy
        if planned:
            needs_login |= planned.requires_login or (planned.kept and entry.declared.has_login)
            policy = effective_access.compute_policy_after(planned, live)
        return needs_login and misses_login(replace(policy, blocked=False, enabled=True))

    def _make_live_hashes(self, live: LiveResource) -> set[str]:
        """Return the hashes of an existing host's sources and backends, present and planned."""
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
        # The routes of a host behind a proxy may have been deleted before pic noted their backends.
        # If no backend is known and the host is not planned, any backend of its owners may have
        # been behind it, so the host matches every new host of those namespaces.
        doubted = () if backends or planned else owners
        return sources | backends | _make_namespace_hashes(doubted)

    def _make_source_hashes(self, resource: Resource) -> set[str]:
        """Return the hashes of a host's sources, except a Gateway, which unrelated hosts share."""
        sources = [owner.about for owner in resource.owners if owner.kind != GATEWAY]
        sources += self._desired.behind_proxy.get(resource.host, ())
        return set(map(hash_source, sources))

    def _make_backend_hashes(
        self, host: Resource | LiveResource, owners: tuple[str, ...]
    ) -> set[str]:
        """Return the hashes of a host's backends, given the namespaces that own it (`owners`)."""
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
    """Return a wildcard for each namespace, which is used like the hash of an unknown backend."""
    return {f"{namespace}/*" for namespace in namespaces}
