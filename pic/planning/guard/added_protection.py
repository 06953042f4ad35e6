"""Brings a block or a first login to each live host that a run otherwise keeps as it is.

The sources of such a host may no longer count, for example because `pic:hostPolicy` has forgotten
the host. They can still close it, and so can the Gateways that it was published through. No source
of another namespace can. Behind a proxy, pic may not know the owner after a rebuild. Then a source
that names the same proxy can close the host, since it could also adopt it.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import cached_property

from pic.model import names
from pic.model.ingress import Ingress, Key
from pic.model.notices import Ref
from pic.model.plan import LiveResource, Resource
from pic.model.policy import LOGINS, AccessPolicy, Part
from pic.model.widening import widenings
from pic.planning.desired import Desired, by_source
from pic.planning.guard.holds import PlanBuilder
from pic.planning.guard.subjects import HostSubject, HostSubjects
from pic.planning.hosts import access_merge, weakening
from pic.planning.ownership.memory import PlanRequest
from pic.planning.sources import annotations, locks, selection


def add(
    draft: PlanBuilder,
    request: PlanRequest,
    hosts: HostSubjects,
    asked: Mapping[str, Resource],
    desired: Desired,
) -> None:
    """Close the kept hosts of a draft as far as their sources and Gateways ask for it.

    Args:
        draft: What the run declares.
        request: What the plan is made for.
        hosts: The hosts of the plan.
        asked: The resources that were planned from the sources that count, by host.
        desired: Has the hosts that each source was refused.
    """
    owners = _Owners(request, desired)
    for kept in [it for it in draft.resources.values() if it.held and not it.port]:
        host = hosts.live(kept.host)
        if host is None or host.live is None or host.id in draft.withheld:
            continue
        # Planning has given a claimed host what its sources ask for, or has said why it cannot.
        is_claimed = host.id in asked and not host.is_moved_by(asked[host.id])
        sources = [] if is_claimed else owners.sources(host)
        for source in (*owners.gateways(host), *sources):
            wish = _wish(source, host, request, falls_back=not is_claimed)
            draft.resources[host.id] = closed(draft.resources[host.id], host.live, wish)


def closed(kept: Resource, live: LiveResource, wish: AccessPolicy) -> Resource:
    """Return a resource with the block of a policy, and with its login if it has none."""
    has, policy = weakening.after(kept, live), kept.spec.policy
    if wish.blocked:
        policy = replace(policy, blocked=True)
    # Under a shared policy, pic can only block.
    if wish.has_login and not has.has_login and not has.shared:
        policy = policy.taking(wish, LOGINS & wish.managed)
        # A rule that skips the login would need an approval if it came after the login.
        with_rules = policy.taking(wish, [Part.RULES])
        if wish.rules and not widenings(has, with_rules.over(has)):
            policy = with_rules
    if policy == kept.spec.policy:
        return kept
    return replace(kept, spec=kept.spec.with_policy(policy))


def _wish(
    source: Ingress, host: HostSubject, request: PlanRequest, *, falls_back: bool
) -> AccessPolicy:
    """Return the block and the login of a source.

    Args:
        source: A source or a Gateway.
        host: The host that it closes.
        request: What the plan is made for.
        falls_back: Whether the login for administrators replaces one that pic cannot set.
    """
    options, secrets = selection.options_of(source, request.settings), request.snapshot.secrets
    wish = AccessPolicy(blocked=options.block_access).setting(Part.SSO, options.sso)
    if request.snapshot.schema.access:
        if options.access.emails:
            wish = wish.setting(Part.EMAILS, options.access.emails)
        for lock, name in options.access.locks.items():
            if not locks.flaw(lock, name, secrets, request.settings):
                wish = wish.setting(Part(lock), locks.stamp(lock, name, secrets, host.entry.access))
    if falls_back and not wish.has_login and (options.unclear or access_merge.has_other(options)):
        return replace(wish, sso=True)
    return wish


class _Owners:
    """Finds the objects that may close a live host."""

    def __init__(self, request: PlanRequest, desired: Desired) -> None:
        self._snapshot, self._settings, self._desired = request.snapshot, request.settings, desired
        self._memory = request.memory
        heads = (it.head for it in request.snapshot.gateways if not it.parent)
        self._gateways = {str(it.about): it for it in heads}

    def sources(self, host: HostSubject) -> list[Ingress]:
        """Return the sources that a host came from, and those of its owners that name it."""
        naming = (it for it in self._naming.get(host.id, ()) if self._may_own(it, host))
        return [*self._origins(host), *naming]

    def _may_own(self, source: Ingress, host: HostSubject) -> bool:
        if source.namespace in host.owners:
            return True
        if not (host.live and host.is_awaited and self._memory.is_inferred(host.id)):
            return False
        from pic.planning.hosts.proxies.index import ProxyIndex  # noqa: PLC0415 - few runs need it

        proxy = ProxyIndex(self._snapshot, self._settings).of(host.live)
        if proxy is None:
            return False
        if source.route:
            return any(
                Ref(it.kind, it.namespace, it.name) in proxy.listed for it in source.route.parents
            )
        return selection.class_of(source) in proxy.classes

    def gateways(self, host: HostSubject) -> list[Ingress]:
        """Return the Gateways that a host was published through, or that its routes ask for."""
        if not self._gateways:
            return []
        named = sorted({*host.entry.gateways, *self._named_gateways(host)})
        return [self._gateways[name] for name in named if name in self._gateways]

    def _named_gateways(self, host: HostSubject) -> Iterator[str]:
        """Yield the Gateway that owns a host, and those of `pic:gateways` that its routes name."""
        for owner in host.live.sources if host.live else ():
            if owner.kind == names.GATEWAY:
                yield str(owner.about)
        for source in self.sources(host):
            for parent in source.route.parents if source.route else ():
                name = f"{parent.namespace}/{parent.name}"
                is_listed = any(fnmatchcase(name, it.gateway) for it in self._settings.gateways)
                if is_listed and parent.kind == names.GATEWAY:
                    yield name

    def _origins(self, host: HostSubject) -> Iterator[Ingress]:
        for owner in host.live.sources if host.live else ():
            if source := self._sources.get(owner.about.key):
                yield source

    @cached_property
    def _sources(self) -> Mapping[Key, Ingress]:
        every = (*self._snapshot.ingresses, *self._snapshot.unchosen)
        return {it.key: it for it in sorted(every, key=lambda it: it.age)}

    @cached_property
    def _naming(self) -> Mapping[str, list[Ingress]]:
        found, refused = defaultdict(list), by_source(self._desired.refused_hosts)
        for key, source in self._sources.items():
            named = set(refused.get(key, ()))
            if not annotations.read(source.annotations).moves:
                named.update(map(names.normalised, source.hosts))
            for host in named:
                found[host].append(source)
        return found
