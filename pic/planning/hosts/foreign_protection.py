"""Keeps a source that relies on another controller's protection from leaving anything public.

An example is nginx's `auth-url`, which Pangolin does not apply. Such a source refuses a new public
host. On a live one, a source without a live path has its paths closed. A source with a live path
blocks the host if its protection is surely a login or an allow list, and else fails the status.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from pic.model import serialise
from pic.model.access_control.policy import AccessLevel
from pic.model.ingress import Key
from pic.model.notices import Problem
from pic.model.resources import LiveResource, Resource
from pic.planning.desired import ProtectionRequest
from pic.planning.hosts import effective_access
from pic.planning.hosts.backends import closed_paths
from pic.planning.hosts.backends.routes import Routes
from pic.planning.hosts.claims import Claim, ClaimedHost, MergedHost
from pic.planning.hosts.controllers import unprotected_paths
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.foreign import lost_annotations
from pic.settings.parse import ForeignProtection, Settings


@dataclass(frozen=True, slots=True)
class ForeignProtectionCheck:
    """Checks one host.

    Attributes:
        routing: The paths of all claims on the host.
        plan_resource: Plans the host again with other claims, and returns its obstacles too.
        keep_resource: Returns the live form of the host; None if it is new.
    """

    inventory: Inventory
    settings: Settings
    notices: NoticeLog
    routing: Routes
    plan_resource: Callable[[ClaimedHost], tuple[Resource | None, list[Problem]]]
    keep_resource: Callable[[], Resource | None]

    def check_host(self, merged: MergedHost) -> MergedHost:
        """Return a host as it may be exposed, and warn if only another controller protects it."""
        resource = merged.resource
        if resource is None:
            return merged
        # If one source requires a login, the whole host has one or is blocked.
        policy = replace(resource.spec.policy, unseen_login=resource.requires_login)
        if policy.level is not AccessLevel.PUBLIC:
            return merged
        restrained = self._find_restrained_claims(merged, resource)
        to_hold = self._find_claims_to_hold(merged, restrained, resource)
        serving = [claim for claim in restrained if self._has_live_path(claim, merged)]
        merged = _with_sure_request(merged, serving)
        problems = self._report_claims(merged, to_hold)
        exposed = serving or self._find_bypassing_claims(merged, resource)
        merged = merged.with_unsure_signs(problems[claim.ingress.key].cause for claim in exposed)
        if to_hold and (closed := self._close_paths(merged, to_hold, serving)):
            return closed
        for claim in to_hold:
            merged = merged.with_obstacle(problems[claim.ingress.key], self.keep_resource())
        return merged

    def _report_claims(self, merged: MergedHost, to_hold: Sequence[Claim]) -> dict[Key, Problem]:
        """Warn each source that has another controller's protection, and return the warnings."""
        claimed = merged.claimed
        waiting = {claim.ingress.key for claim in to_hold}
        problems = {}
        for claim in claimed.claims:
            if claim.options.foreign_protection:
                problems[claim.ingress.key] = lost_annotations.make_unprotected_warning(
                    claimed.host,
                    claim.ingress,
                    claim.options,
                    hold=claim.ingress.key in waiting,
                    is_live=self._is_serving(claimed),
                    needs_block=merged.protection_request is not None,
                )
                self.notices.add(claim.ingress, problems[claim.ingress.key])
        return problems

    def _is_serving(self, claimed: ClaimedHost) -> bool:
        """Say whether a host has backends, and is not closed in place of its deletion."""
        live = claimed.live
        if live is None or live.is_bare:
            return False
        entry = self.inventory.find_registered_entry(claimed.host, live.namespace)
        return not (entry and entry.closed)

    def _has_live_path(self, claim: Claim, merged: MergedHost) -> bool:
        """Say whether a host of pic is known to serve a path of a claim, and not by a proxy."""
        claimed = merged.claimed
        live = claimed.live
        if live is None or live.offered or live.port or merged.is_behind_proxy:
            return False
        if not self._is_serving(claimed):
            return False
        # Without a path of its own, a source may still have all requests of the host.
        if all(other.ingress.key == claim.ingress.key for other in claimed.claims):
            return True
        if not live.routing.is_read:
            return merged.resource is not None and self._is_deployed(merged.resource, live)
        own_paths = (
            path for path in self.routing.written if path.claim.ingress.key == claim.ingress.key
        )
        return closed_paths.has_live_path(live.spec.targets, own_paths)

    def _is_deployed(self, resource: Resource, live: LiveResource) -> bool:
        entry = self.inventory.find_registered_entry(resource.host, live.namespace)
        return entry is not None and entry.spec_hash == serialise.hash_spec(resource.spec)

    def _close_paths(
        self, merged: MergedHost, to_hold: Sequence[Claim], serving: Sequence[Claim]
    ) -> MergedHost | None:
        """Return a live host with the paths of some claims closed; None if it has to wait whole."""
        claimed = merged.claimed
        live = claimed.live
        waiting = {claim.ingress.key for claim in to_hold}
        if live is None or live.offered or not (live.routing.is_read and self.routing.can_close):
            return None
        has_live_path = any(claim.ingress.key in waiting for claim in serving)
        if has_live_path or merged.is_behind_proxy or not self._is_serving(claimed):
            return None
        claims = (
            replace(claim, waits_closed=claim.ingress.key in waiting) for claim in claimed.claims
        )
        closed = replace(claimed, claims=tuple(claims))
        resource, obstacles = self.plan_resource(closed)
        if resource is None:
            return None
        return replace(merged, claimed=closed, resource=resource, obstacles=obstacles)

    def _find_restrained_claims(self, merged: MergedHost, resource: Resource) -> Sequence[Claim]:
        """Return the claims that may expose nothing new, as they rely on another controller."""
        # The guard holds a host that would bypass its protecting proxy.
        return () if self._leaves_protecting_proxy(resource) else self._list_relying_claims(merged)

    def _find_bypassing_claims(self, merged: MergedHost, resource: Resource) -> Sequence[Claim]:
        """Return the claims that lose their protection once their host has left its proxy."""
        is_bypass = not merged.is_behind_proxy and self._leaves_protecting_proxy(resource)
        return self._list_relying_claims(merged) if is_bypass else ()

    def _leaves_protecting_proxy(self, resource: Resource) -> bool:
        left_proxy = unprotected_paths.find_left_proxy(resource, self.inventory)
        return bool(left_proxy and left_proxy.protects)

    def _list_relying_claims(self, merged: MergedHost) -> Sequence[Claim]:
        if self.settings.foreign_protection is not ForeignProtection.HOLD:
            return ()
        return [claim for claim in merged.claimed.claims if claim.options.foreign_protection]

    def _find_claims_to_hold(
        self, merged: MergedHost, claims: Sequence[Claim], resource: Resource
    ) -> Sequence[Claim]:
        """Return the claims among `claims` that would expose a host, a path or a backend anew."""
        claimed = merged.claimed
        if claimed.live is None or not claims:
            return claims
        entry = self.inventory.find_registered_entry(claimed.host, claimed.live.namespace)
        # A closed host still has its backends, but no visitor reaches them.
        opens_again = entry and entry.closed and _is_public(resource, claimed.live)
        if (claimed.live.is_bare or opens_again) and not merged.is_behind_proxy:
            return claims
        if resource.kept:
            return ()
        # The host is planned exactly as it was deployed, so it has no new path.
        if self._is_deployed(resource, claimed.live):
            return ()
        return unprotected_paths.select_claims_adding_paths(
            claims, self.routing.routes, resource.spec, claimed.live
        )


def _with_sure_request(merged: MergedHost, serving: Sequence[Claim]) -> MergedHost:
    """Return a host with a request for protection, if a claim has a login or an allow list.

    The guard then blocks the host, unless it has such a protection in Pangolin.
    """
    for claim in serving:
        lost = claim.options.foreign_protection
        if any(map(lost_annotations.surely_keeps_strangers_out, lost)):
            cause = lost_annotations.make_lost_cause(claim.host, claim.ingress, claim.options)
            return replace(merged, protection_request=ProtectionRequest(claim.ingress.about, cause))
    return merged


def _is_public(resource: Resource, live: LiveResource | None) -> bool:
    """Say whether a host is public as planned, even with its protection from the dashboard."""
    return effective_access.compute_policy_after(resource, live).level is AccessLevel.PUBLIC
