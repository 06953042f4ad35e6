"""Infers whose a resource is when neither register nor state knows, and which host it is for.

Pangolin knows no namespace. But pic addresses a backend by the DNS name of its Service, and derives
the niceId from the host. No I/O.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property

from pic.model import names
from pic.model.ingress import Ingress, Owner, ServiceBackend, parse_service_addresses
from pic.model.published import PublicResource
from pic.model.register import HostEntry
from pic.model.snapshot import Snapshot
from pic.planning.hosts import claiming
from pic.planning.hosts.claims import Claim
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.plan_request import PlanRequest
from pic.targets.pangolin_api.client import naming
from pic.targets.pangolin_api.rules import ApiRules


class Owners:
    """Matches resources with the sources of a snapshot."""

    def __init__(self, snapshot: Snapshot, memory: Memory) -> None:
        self._snapshot = snapshot
        self._memory = memory

    @cached_property
    def claimants(self) -> Mapping[str, Sequence[Ingress]]:
        """The sources of each host that a rule names, the oldest first."""
        found: dict[str, list[Ingress]] = {}
        for ingress in sorted(self._snapshot.ingresses, key=lambda source: source.age):
            for rule in ingress.rules:
                try:
                    host = rule.host if rule.port else names.normalise_host(rule.host)
                except names.UnusableHostError:
                    continue
                found.setdefault(host, []).append(ingress)
        return found

    @cached_property
    def _claims(self) -> Mapping[str, Sequence[Claim]]:
        """The claims for each host, the oldest first.

        Unlike `claimants`, this asks planning, which alone knows which sources count and what their
        proxy is.
        """
        snapshot = self._snapshot
        memory = self._memory
        request = PlanRequest(snapshot, memory.limits.settings, memory.ownership.stack, memory)
        inventory = Inventory(snapshot.live, memory)
        claims = claiming.collect_claims(request, ApiRules(snapshot, {}), inventory, NoticeLog())
        found: dict[str, list[Claim]] = {}
        for claim in sorted(claims.of_hosts, key=lambda claim: claim.ingress.age):
            found.setdefault(claim.host, []).append(claim)
        return found

    def infer_entry(self, row: PublicResource) -> HostEntry:
        """Return a register entry that gives a resource to the oldest source that may adopt it.

        Without such a source, the resource is in the namespace of its backends. It gets no
        namespace if a claim that may not adopt it would find it there.
        """
        backends = parse_service_addresses(backend.ip for backend in row.targets)
        claims = self._claims.get(row.host, ())
        # The routes of one Gateway share the host's object, so each of them would get the host.
        contested = {claim.ingress.home for claim in claims if not _may_adopt(claim, backends)}
        for claim in claims:
            if claim.ingress.home not in contested:
                return _build_entry(row.host, claim.ingress.owner)
        namespace = min((backend.namespace for backend in backends), default="")
        # As with a host, any source may adopt a port that leads nowhere.
        if row.port and not backends and row.host in self.claimants:
            namespace = self.claimants[row.host][0].namespace
        # The hosts of a Gateway are in its namespace, so a route would get this one there.
        if any(claim.ingress.home == namespace for claim in claims):
            namespace = ""
        # A source that makes no claim may still close the host, or switch it off.
        sources = (
            source.owner
            for source in self.claimants.get(row.host, ())
            if source.namespace == namespace
        )
        return _build_entry(row.host, next(sources, Owner(namespace, "", "")))


def _may_adopt(claim: Claim, backends: Collection[ServiceBackend]) -> bool:
    """Say whether the live backends are in the namespace of a claim, or are its proxy."""
    source = claim.ingress
    if not backends or any(backend.namespace == source.namespace for backend in backends):
        return True
    if not (source.gateway or source.controller):
        return False
    asked = (path.backend for path in claim.paths)
    return any(
        replace(backend, port=None) in backends
        for backend in asked
        if isinstance(backend, ServiceBackend)
    )


def _build_entry(host: str, owner: Owner) -> HostEntry:
    name = names.make_object_name(owner.namespace, owner.name, host)
    return HostEntry(host, owner.namespace, name, source=owner.entry if owner.name else "")


def find_original_host(row: PublicResource, hosts: Iterable[str]) -> str:
    """Return the host among `hosts` whose hash is in a resource's niceId; else its present host."""
    return next((host for host in hosts if naming.is_for_host(row.nice_id, host)), row.host)
