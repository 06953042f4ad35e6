"""Finds the changes at a host's proxy that need an approval.

A proxy is an ingress controller or a Gateway. It serves the routes of every namespace for a host,
and may put filters such as a login in front of them. Three things need an approval: a route that
has not opted in, a filter whose effect pic does not know, and the loss of a filter.

While strangers cannot reach such a thing, pic holds the change that would let them. Once the host
is online, the proxy serves each edit at once, and a hold could stop nothing. pic then warns, which
is called an *offer*, or `proxy_rules` blocks the host.
"""

from dataclasses import replace

from pic.model.access_control.policy import AccessPolicy
from pic.model.notices import Verdict
from pic.model.register import HostEntry
from pic.model.resources import Resource
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.approval.hashed_values import list_proxy_tokens
from pic.planning.guard.kinds import ExposedBy, ExposedRoutes, GuardedChange
from pic.planning.guard.proxies import bypasses
from pic.planning.guard.proxies.exposures import Exposures
from pic.planning.guard.proxies.lost_logins import ProxyLogins
from pic.planning.guard.proxies.unapproved import Unapproved
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.virtual_hosts import VirtualHost
from pic.planning.ownership import moves
from pic.planning.ownership.plan_request import PlanRequest


class SharedHostGuard:
    """Finds the routes and filters that need an approval at the proxies behind a plan's hosts.

    Attributes:
        changes: The changes that the guard holds until they are approved.
        offers: The changes that are in effect already. An approval only ends the warning.
        losing_login: The hosts to block until the loss of their proxy's login is approved.
    """

    def __init__(self, request: PlanRequest, hosts: HostSubjects, desired: Desired) -> None:
        self._request = request
        self._hosts = hosts
        self.exposures = Exposures(request, hosts, desired)
        self.changes: list[GuardedChange] = []
        self.offers: list[kinds.ProxyExposure] = []
        self.losing_login: set[str] = set()
        for planned in hosts.planned.values():
            # A closed host is blocked in place of being deleted, so nobody reaches its proxy.
            stays_closed = planned.kept and planned.host in hosts.closed
            if not stays_closed:
                self._judge_host(planned)

    @property
    def losing_filters(self) -> set[str]:
        """The hosts that lose or bypass a filter of their proxy, without an approval so far."""
        found = (*self.changes, *self.offers)
        return {change.subject.id for change in found if change.verdict is Verdict.WEAKENED}

    def _judge_host(self, planned: Resource) -> None:
        """Add each unapproved change at a host's old or new proxy to `changes` or `offers`."""
        # This is any earlier form of the host, even one that is being deleted or taken over.
        former_host = self._hosts.find_with_history(planned)
        if former_host:
            bypass = bypasses.find_bypass(former_host, planned, self.exposures.virtual_hosts)
            if bypass and not self.exposures.find_approved_tokens(planned).issuperset(
                list_proxy_tokens(bypass)
            ):
                self.changes.append(bypass)
        virtual_host = self.exposures.find_virtual_host(planned)
        if virtual_host is None:
            return
        # This is None unless the host is live or in the register.
        known_host = self._hosts.known.get(planned.host)
        # No visitor reaches the proxy through a closed host, which pic has blocked in place of
        # deleting it. So it is judged like a removed host that returns.
        live = known_host.live if known_host and not known_host.is_closed else None
        # A live object that Kubernetes is deleting (`going`) does not count.
        is_behind = (
            live is not None and not live.going and self.exposures.leads_to(live, virtual_host)
        )
        if known_host and is_behind and not moves.changes_owners(known_host.entry, planned):
            self._judge_live_host(known_host, planned, virtual_host)
        # The host is new at this proxy or has new owners. A review of manifest files alone does not
        # know what is deployed, so it cannot tell that, and judges nothing.
        elif self._request.snapshot.knows_deployed_hosts:
            self._judge_new_host(planned, virtual_host, is_behind=is_behind)
            logins = self.exposures.compare_logins(planned, virtual_host)
            if former_host and logins.routes_with_lost_filter:
                self.changes.append(logins.make_change(former_host))
                # Holding a move to new owners is not enough, since the live host already leads to
                # their routes at the proxy. So a lost login blocks the host.
                if logins.routes_with_lost_login:
                    self.losing_login.add(planned.host)

    def _judge_new_host(
        self, planned: Resource, virtual_host: VirtualHost, *, is_behind: bool
    ) -> None:
        """Hold a host that is new at its proxy, or gets new owners, if it exposes unapproved items.

        `is_behind` says that the live host leads to that proxy already, so only its owners change.
        """
        unapproved = self.exposures.find_unapproved_as_new(
            planned, virtual_host, counts_unlisted=self.exposures.is_strict
        )
        if not unapproved.items:
            return
        host = self._hosts.known.get(planned.host)
        if host is None:
            blank_entry = HostEntry(planned.host, *planned.key)
            host = HostSubject(planned.host, blank_entry, live=None, planned=planned)
        exposed_by = ExposedBy.NEW_OWNERS if is_behind else ExposedBy.NEW_BACKEND
        self.changes.append(
            ExposedRoutes(subject=host, unapproved=unapproved, exposed_by=exposed_by)
        )

    def _judge_live_host(
        self, host: HostSubject, planned: Resource, virtual_host: VirtualHost
    ) -> None:
        """Hold, block or only warn about a host that is live behind its proxy already.

        If the host is to lose its block or its login in Pangolin, it gets new visitors. It is then
        judged like a new host, and keeps its present access while something at the proxy needs an
        approval.

        In any other case, visitors reach the routes already. pic blocks the host if a route of its
        owner has lost a login (`loss_blocks_host`), or is new and has an unknown filter, provided
        that the host can be blocked. Everything else becomes an offer, which only warns.
        """
        unapproved = self.exposures.find_unapproved(
            planned, virtual_host, self.exposures.find_approved_tokens(planned)
        )
        logins = self.exposures.compare_logins(planned, virtual_host)
        after = self.exposures.compute_effective_policy(planned)
        # What pic has imposed ends by itself, unless a filter has gone or may be hidden from pic.
        may_hide_list = self.exposures.unlisted_kinds and _had_filters(host)
        is_unsafe = logins.routes_with_lost_filter or (may_hide_list and strangers.can_enter(after))
        before = host.approved if is_unsafe else host.approved_without_imposed
        if _opens_in_pangolin(before, after) or _exposes_unknown_filter(host, unapproved):
            self._hold_opening(host, planned, virtual_host, logins)
            return
        if unapproved.blocks and self.exposures.can_block:
            self.changes.append(
                ExposedRoutes(subject=host, unapproved=unapproved, exposed_by=ExposedBy.NEW_ROUTE)
            )
        elif unapproved.items and not planned.spec.http.block_access:
            self.offers.append(
                ExposedRoutes(
                    subject=host, unapproved=unapproved, exposed_by=ExposedBy.PRESENT_STATE
                )
            )
        if self.exposures.loss_blocks_host(logins, unapproved):
            self.changes.append(logins.make_change(host))
            self.losing_login.add(host.id)
        elif logins.routes_with_lost_filter:
            self.offers.append(logins.make_change(host))

    def _hold_opening(
        self, host: HostSubject, planned: Resource, virtual_host: VirtualHost, logins: ProxyLogins
    ) -> None:
        """Keep a live host from opening in Pangolin while anything at its proxy needs an approval.

        The new visitors would reach every route there, so the routes are judged as for a new host.
        """
        unapproved = self.exposures.find_unapproved_as_new(
            planned, virtual_host, counts_unlisted=self.exposures.is_strict or _had_filters(host)
        )
        if unapproved.items:
            self.changes.append(
                ExposedRoutes(subject=host, unapproved=unapproved, exposed_by=ExposedBy.OPENING)
            )
        if logins.routes_with_lost_filter:
            self.changes.append(replace(logins.make_change(host), is_opening=True))


def _had_filters(host: HostSubject) -> bool:
    """Say whether the register has a filter, which may be a list that pic can no longer see."""
    return bool(host.entry.proxy and host.entry.proxy.filters)


def _opens_in_pangolin(before: AccessPolicy, after: AccessPolicy) -> bool:
    """Say whether a host loses its block or its login, or newly lets strangers in."""
    if after.blocked:
        return False
    if before.blocked or (before.has_login and not after.has_login):
        return True
    return strangers.can_enter(after) and not strangers.can_enter(before)


def _exposes_unknown_filter(host: HostSubject, unapproved: Unapproved) -> bool:
    """Say whether the planned access lets strangers reach an unknown filter for the first time.

    It compares the unknown filters under the planned access with those under `host.approved`, the
    access that the host may have without a new approval.
    """
    if not unapproved.unknown:
        return False
    reachable_before = unapproved.virtual_host.find_unknown_filters(host.approved)
    return bool(set(unapproved.unknown).difference(reachable_before))
