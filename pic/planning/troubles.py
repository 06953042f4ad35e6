"""Makes the record of each trouble that a plan causes or leaves in place. No I/O.

A trouble of a host with a held change is no finding if the hold tells what to do.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

from pic.model.access_control.policy import refuses_everyone
from pic.model.decisions import Untouched, get_declared_resource
from pic.model.ingress import Ingress, Key
from pic.model.notices import Reason
from pic.model.plan import Plan
from pic.model.resources import LiveResource, Resource
from pic.model.troubles import Cause, Effect, Trouble, merge_causes
from pic.planning.desired import Desired
from pic.planning.hosts.backends.stale_paths import is_answered
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations

_HELD = Cause(Reason.HELD, "a change of it is held", "Approve or undo that change")
_UNREAD = Cause("", "pic has not read all of its sources", "Correct what its warnings name")


@dataclass(frozen=True)
class Troubles:
    """Finds the troubles of one plan."""

    request: PlanRequest
    desired: Desired
    plan: Plan

    def list_troubles(self) -> tuple[Trouble, ...]:
        """Return the outages that the guard has decided, and then the slips and the losses."""
        return (*self._find_outages(), *self._find_stale_paths(), *self._find_slips())

    def _find_stale_paths(self) -> Iterator[Trouble]:
        for host, stale in self.desired.stale_paths.items():
            decision = self.plan.decisions.get(host)
            resource = get_declared_resource(decision.fate) if decision else None
            causes = [path.cause for path in stale if resource and is_answered(path, resource.spec)]
            if causes:
                yield self._make_trouble(host, Effect.STALE, causes)

    def _find_outages(self) -> Iterator[Trouble]:
        for host, decision in self.plan.decisions.items():
            resource = get_declared_resource(decision.fate)
            if resource and _is_up(resource):
                continue
            causes = (*decision.causes, *self._list_own_mistakes(host, resource))
            if isinstance(decision.fate, Untouched) and decision.causes:
                yield self._make_trouble(host, Effect.LOST, causes)
            elif resource and resource.spec.policy.blocked and causes:
                if not self._is_block_asked_for(host):
                    is_finding = not decision.is_held
                    yield self._make_trouble(host, Effect.BLOCKED, causes, is_finding=is_finding)
            elif not decision.causes and self._is_missed(host):
                cause = _HELD if decision.is_held else _UNREAD
                yield self._make_trouble(host, Effect.HELD_DOWN, [cause], is_finding=False)

    def _list_own_mistakes(self, host: str, resource: Resource | None) -> Sequence[Cause]:
        """Return the mistakes in a host's sources, unless only other namespaces ask for it."""
        claimants = self.desired.claimants.get(host)
        if resource and claimants and claimants.keys:
            askers = {claimants.home, *(key[0] for key in claimants.keys)}
            if askers.isdisjoint((resource.namespace, *resource.tenants)):
                return ()
        return self.desired.mistakes.get(host, ())

    def _find_slips(self) -> Iterator[Trouble]:
        for notice in self.plan.notices:
            if notice.effect and notice.host:
                # A mistyped role keeps nobody out of a host that is offline anyway.
                is_of_role = notice.stop.cause.reason is Reason.MISTYPED_ROLES
                is_harmless = is_of_role and self._is_offline_anyway(notice.host)
                causes = [notice.stop.cause.with_source(notice.about.title)]
                yield self._make_trouble(
                    notice.host, notice.effect, causes, is_finding=not is_harmless
                )
        for host, mistakes in self.desired.invalid_sso.items():
            yield self._make_trouble(host, Effect.IMPOSED, mistakes)

    def _make_trouble(
        self, host: str, effect: Effect, causes: Iterable[Cause], *, is_finding: bool = True
    ) -> Trouble:
        return Trouble(host, effect, merge_causes(causes), is_finding=is_finding)

    def _is_offline_anyway(self, host: str) -> bool:
        """Say whether a host is not exposed yet, or has a block that a source asks for."""
        decision = self.plan.decisions.get(host)
        resource = get_declared_resource(decision.fate) if decision else None
        if resource is None:
            return all(live.is_foreign for live in self._lives.get(host, ()))
        return resource.spec.policy.blocked and self._is_block_asked_for(host)

    def _is_block_asked_for(self, host: str) -> bool:
        """Say whether a source asks for a host's block, even one that planning could not use."""
        for live in self._lives.get(host, ()):
            requested = self.desired.requested_access.get(live.key)
            if live.offered or (requested and requested.policy.blocked):
                return True
        claimants = self.desired.claimants.get(host)
        keys = self._sources.keys() & (claimants.keys if claimants else ())
        return any(annotations.read(self._sources[key].annotations).asks_for_block for key in keys)

    def _is_missed(self, host: str) -> bool:
        """Say whether the sources want a host up, and no resource of others serves it meanwhile."""
        is_served = any(live.offered and _is_up(live) for live in self._lives.get(host, ()))
        return host in self._wanted and not is_served

    @cached_property
    def _wanted(self) -> set[str]:
        return {resource.host for resource in self.desired.resources if _is_up(resource)}

    @cached_property
    def _lives(self) -> dict[str, list[LiveResource]]:
        by_host: dict[str, list[LiveResource]] = {}
        for live in self.request.snapshot.live:
            by_host.setdefault(live.host, []).append(live)
        return by_host

    @cached_property
    def _sources(self) -> dict[Key, Ingress]:
        return dict(self.request.snapshot.index_sources())


def _is_up(resource: Resource | LiveResource) -> bool:
    """Say whether a resource declares neither a block nor rules that refuse every visitor."""
    spec = resource.spec
    return not (spec.http.block_access or refuses_everyone(spec.access.rules or ()))
