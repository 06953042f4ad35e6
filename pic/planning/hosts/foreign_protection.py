"""Keeps a source that relies on another controller's protection from exposing anything new."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from pic.model import serialise
from pic.model.access_control.policy import AccessLevel
from pic.model.notices import Problem
from pic.model.plan import LiveResource, Resource
from pic.planning.hosts import effective_access
from pic.planning.hosts.claims import Claim, MergedHost
from pic.planning.hosts.controllers import unprotected_paths
from pic.planning.hosts.routes import Route
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.foreign import lost_annotations
from pic.settings.parse import ForeignProtection, Settings

if TYPE_CHECKING:
    from pic.planning.hosts.proxies.exposure import ProxyExposure


@dataclass(frozen=True, slots=True)
class ForeignProtectionCheck:
    """Checks one host.

    Attributes:
        exposure: Knows the hosts that lead to a proxy; None in a stack without proxies.
        list_routes: Returns the paths of all usable claims on the host.
    """

    inventory: Inventory
    settings: Settings
    notices: NoticeLog
    exposure: "ProxyExposure | None"
    list_routes: Callable[[], Sequence[Route]]

    def report_obstacles(self, merged: MergedHost) -> list[Problem]:
        """Warn if a public host relies on another controller's protection.

        An example is nginx's `auth-url`, which Pangolin does not apply. The result has the problem
        of each claim that may not be exposed like this.
        """
        claimed = merged.claimed
        resource = merged.resource
        claims = [claim for claim in claimed.claims if claim.options.foreign_protection]
        if resource is None:
            return []
        # If one source requires a login, the whole host has one or is blocked.
        policy = replace(resource.spec.policy, unseen_login=resource.requires_login)
        if policy.level is not AccessLevel.PUBLIC:
            return []
        entry = claimed.live and self.inventory.find_registered_entry(
            claimed.host, claimed.live.namespace
        )
        is_closed = bool(entry and entry.closed)
        is_live = claimed.live is not None and not claimed.live.is_bare and not is_closed
        to_hold = self._find_claims_to_hold(
            merged, self._find_restrained_claims(merged, resource), resource
        )
        waiting = {claim.ingress.key for claim in to_hold}
        obstacles = []
        for claim in claims:
            hold = claim.ingress.key in waiting
            problem = lost_annotations.make_unprotected_warning(
                claimed.host,
                claim.options,
                hold=hold,
                is_live=is_live,
                needs_block=merged.protection_request is not None,
            )
            self.notices.add(claim.ingress, problem)
            if hold:
                obstacles.append(problem)
        return obstacles

    def _find_restrained_claims(self, merged: MergedHost, resource: Resource) -> Sequence[Claim]:
        """Return the claims that may expose nothing new, as they rely on another controller.

        If `pic:foreignProtection` is `hold`, any protection counts that Pangolin does not apply.
        If it is not set, only one counts that was meant to keep strangers out.
        """
        claimed = merged.claimed
        strictness = self.settings.foreign_protection
        left_proxy = unprotected_paths.find_left_proxy(resource, self.inventory)
        if strictness is ForeignProtection.HOLD:
            # The guard holds a host that would bypass its protecting proxy.
            if left_proxy and left_proxy.protects:
                return ()
            return [
                claim
                for claim in claimed.claims
                if lost_annotations.list_known_protections(claim.options)
            ]
        # The guard knows what strangers reach through a proxy, or have reached before a take-over.
        if strictness is not None or merged.is_behind_proxy or left_proxy:
            return ()
        live = claimed.live
        if live and not live.is_bare:
            # A register that was lost or is old does not have the proxy.
            leaves_proxy = self.exposure is not None and self.exposure.leads_to_proxy(live)
            if leaves_proxy or live.offered or not _is_public(resource, live):
                return ()
        return [
            claim for claim in claimed.claims if lost_annotations.keeps_strangers_out(claim.options)
        ]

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
        if entry and entry.spec_hash == serialise.hash_spec(resource.spec):
            return ()
        return unprotected_paths.select_claims_adding_paths(
            claims, self.list_routes(), resource.spec, claimed.live
        )


def _is_public(resource: Resource, live: LiveResource | None) -> bool:
    """Say whether a host is public as planned, even with its protection from the dashboard."""
    return effective_access.compute_policy_after(resource, live).level is AccessLevel.PUBLIC
