"""Finds the Ingresses, routes and Gateways that may restrict a host whose edit is not deployed.

A source counts even if it no longer gets the host, for example because it has lost its class, or
because `pic:hostPolicy` has dropped the host. So do the Gateways that the host was published
through. A source of another namespace counts only if it is about to get the host at such a Gateway.

In a rebuilt cluster, pic may not know which namespace owns a host. If that host leads to a *proxy*,
which is an ingress controller or a Gateway, any source that names the host and uses that proxy can
restrict the host. Such a source cannot add a way in of its own.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from functools import cached_property

from pic.model import names
from pic.model.ingress import Ingress, Key
from pic.model.notices import Ref
from pic.model.register import hash_source
from pic.planning.desired import Desired, group_refusals_by_source
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import access_merge
from pic.planning.hosts.written_access import list_parent_gateways
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations, selection
lazy from pic.planning.hosts.proxies.index import ProxyIndex


class Protectors:
    """Finds the sources and Gateways that may add protection to a live host.

    Attributes:
        refused: The hosts that planning has refused to each source, by the source's key.
    """

    def __init__(self, request: PlanRequest, desired: Desired) -> None:
        self._snapshot = request.snapshot
        self._settings = request.settings
        self._memory = request.memory
        self._desired = desired
        self.refused = group_refusals_by_source(desired.refused_hosts)
        # The list also has ListenerSets. Only those have a parent.
        gateways = (gateway.source for gateway in request.snapshot.gateways if not gateway.parent)
        self._gateways = {str(gateway.about): gateway for gateway in gateways}

    def find_deciding_sources(self, host: HostSubject) -> list[Ingress]:
        """Return the Ingresses, routes and Gateways whose annotations may restrict a host."""
        sources = self._find_claimants(host)
        gateway_names: Collection[str] = host.entry.gateways
        if sources:
            claimants = self._desired.claimants[host.id]
            if len(sources) == len(claimants.keys) and not any(source.route for source in sources):
                gateway_names = ()  # Only Ingresses ask for the host, so it has left its Gateways.
            gateway_names = self._desired.gateways.get((claimants.home, host.id)) or {
                *gateway_names,
                *list_parent_gateways(sources, self._settings),
            }
        gateways = [self._gateways[name] for name in sorted(self._gateways.keys() & gateway_names)]
        # pic has given the host a login, but none of these objects asks for one. The login may come
        # from a source that no longer gets the host, so such a source still decides.
        has_former_login = host.entry.declared.has_login and not any(
            access_merge.asks_for_login(selection.parse_options(source, self._settings))
            for source in (*sources, *gateways)
        )
        if not sources or has_former_login:
            sources += self._find_former_sources(host)
        return _without_repeats((*sources, *gateways))

    def find_protecting_sources(self, host: HostSubject) -> list[Ingress]:
        """Return the Ingresses, routes and Gateways that may block a host or give it a login."""
        sources = self.find_sources(host)
        if self._is_claimed_by_owner(host):
            sources = [source for source in sources if host.id in self.refused.get(source.key, ())]
        return _without_repeats((*self.find_gateways(host), *self._find_claimants(host), *sources))

    def _is_claimed_by_owner(self, host: HostSubject) -> bool:
        """Say whether a host is planned for its owner, and with no Secret of another namespace."""
        claimants = self._desired.claimants.get(host.id)
        if not (host.planned and claimants and claimants.has_resource):
            return False
        return not (host.is_moved_by(host.planned) or host.find_foreign_secrets())

    def _find_claimants(self, host: HostSubject) -> list[Ingress]:
        """Return the readable sources to which planning gives a host.

        While the host is to move to another namespace, or to use a Secret of one, only the sources
        of its present owner count.
        """
        winners = self._desired.claimants.get(host.id)
        claimants = filter(None, map(self._sources.get, winners.keys if winners else ()))
        if self._is_claimed_by_owner(host):
            return list(claimants)
        return [source for source in claimants if source.namespace in host.owners]

    def _find_former_sources(self, host: HostSubject) -> list[Ingress]:
        """Return the owner's sources that do not get a host, but have had it or ask for it.

        A source that has lost the host and has no access annotations left is omitted, as if it were
        deleted.
        """
        recorded = host.entry.recorded_sources
        sources = []
        for source in self.find_sources(host):
            is_refused = host.id in self.refused.get(source.key, ())
            was_source = hash_source(source.about) in recorded or not recorded
            has_say = is_refused or (was_source and annotations.has_access_annotation(source))
            if has_say and source.namespace in host.owners:
                sources.append(source)
        return sources

    def find_sources(self, host: HostSubject) -> list[Ingress]:
        """Return the sources that may add protection to a host.

        Those are the sources that the deployed host came from, and each source that names the host
        and may own it.
        """
        naming = (
            source
            for source in self._sources_by_host.get(host.id, ())
            if self._may_own(source, host)
        )
        owners = host.live.sources if host.live else ()
        recorded = (self._sources.get(owner.about.key) for owner in owners)
        # The deployed resource names only one source, and behind a Gateway none. The host's entry
        # in the register has a hash of each source.
        siblings = filter(None, map(self._sources_by_hash.get, host.entry.recorded_sources))
        of_owners = (source for source in siblings if source.namespace in host.owners)
        return _without_repeats((*filter(None, recorded), *naming, *of_owners))

    def _may_own(self, source: Ingress, host: HostSubject) -> bool:
        """Say whether a source is in an owner's namespace, or could adopt a host that has no owner.

        The owner is unknown if pic has lost its register, and recognises the host only by the
        identifier or label of its resource (`is_inferred`). While pic waits for the host's source
        to be applied again (`is_awaited`), any source that uses the host's proxy could adopt the
        host.
        """
        if source.namespace in host.owners or self._is_next_owner_at_gateway(source, host):
            return True
        if not (host.live and host.is_awaited and self._memory.is_inferred(host.id)):
            return False
        proxy = ProxyIndex(self._snapshot, self._settings).find_proxy(host.live)
        if proxy is None:
            return False
        # A route uses the proxy through a parent Gateway that `pic:gateways` lists, and an Ingress
        # through its class.
        if source.route:
            return any(
                Ref(parent.kind, parent.namespace, parent.name) in proxy.listed
                for parent in source.route.parents
            )
        return selection.get_class_name(source) in proxy.classes

    def _is_next_owner_at_gateway(self, source: Ingress, host: HostSubject) -> bool:
        """Say whether a source's namespace is about to get a host at the host's present Gateway.

        The plan must give the host to that namespace, and `pic:hostPolicy` or the limit on moves
        must allow moves. A held change may still delay the move. The Gateway serves the new route
        already, so its login and its block count meanwhile.
        """
        planned = host.planned
        if planned is None or source.namespace not in planned.tenants:
            return False
        settings_allow_move = (
            self._settings.host_policy is not None or self._memory.limits.max_moves
        )
        if not settings_allow_move:
            return False
        # Only a host behind a Gateway has `tenants`, the namespaces that own it. The first of the
        # planned resource's `owners` is then the Gateway.
        return bool(host.entry.tenants) and str(planned.owners[0].about) in host.entry.gateways

    def find_gateways(self, host: HostSubject) -> list[Ingress]:
        """Return the Gateways that a host was published through, or that its routes ask for.

        A route can only ask for a Gateway that `pic:gateways` lists.
        """
        if not self._gateways:
            return []
        owners = host.live.sources if host.live else ()
        named = {
            *host.entry.gateways,
            *(str(owner.about) for owner in owners if owner.kind == names.GATEWAY),
        }
        named |= list_parent_gateways(self.find_sources(host), self._settings)
        return [self._gateways[name] for name in sorted(named) if name in self._gateways]

    @cached_property
    def _sources(self) -> Mapping[Key, Ingress]:
        """All Ingresses and routes by key, oldest first, even if pic does not deploy them."""
        every = (*self._snapshot.ingresses, *self._snapshot.unchosen)
        return {source.key: source for source in sorted(every, key=lambda source: source.age)}

    @cached_property
    def _sources_by_hash(self) -> Mapping[str, Ingress]:
        """All Ingresses and routes, by the short hash under which the register stores them."""
        return {hash_source(source.about): source for source in self._sources.values()}

    @cached_property
    def _sources_by_host(self) -> Mapping[str, list[Ingress]]:
        """The sources that ask for each host, even if their request was refused."""
        found = defaultdict(list)
        for key, source in self._sources.items():
            named = set(self.refused.get(key, ()))
            # An annotation for the domain or subdomain may rename the rules' hosts.
            if not annotations.read(source.annotations).renames_hosts:
                named.update(map(names.normalise_or_keep, source.hosts))
            for host in named:
                found[host].append(source)
        return found


def _without_repeats(sources: Iterable[Ingress]) -> list[Ingress]:
    return list({source.key: source for source in sources}.values())
