"""Makes the warnings about the routes that visitors of a host already reach at its proxy.

A proxy is an ingress controller or a Gateway that a host leads to. It serves a new route at once,
and drops a filter such as a login at once, so pic cannot hold such a change back until a user
approves it. pic warns instead. The warning is called an offer, because it offers a digest, a code
with which the user accepts the change. That approval deploys nothing, and only ends the warning.

The same routes or filters may cause offers at many hosts. One further digest then accepts them all.
"""

from collections.abc import Sequence

from pic.core import wording
from pic.core.remedies import Approve
from pic.model.notices import Notice, Reason, Ref, Verdict
from pic.model.resources import Resource
from pic.planning.guard import kinds
from pic.planning.guard.approval.digests import Digests
from pic.planning.guard.hold_texts.at_proxies import describe_lost_filter, describe_unapproved
from pic.planning.guard.kinds import ProxyExposure
from pic.planning.guard.proxies.exposures import Exposures
from pic.planning.guard.rules.cases import GuardRun
from pic.planning.hosts.proxies import exposure
from pic.planning.hosts.proxies.virtual_hosts import VirtualHost
from pic.planning.notice_log import ReachedThrough


class ProxyOffers:
    """Warns of what visitors reach at proxies. `offers` has the changes that nobody approved."""

    def __init__(
        self, run: GuardRun, exposures: Exposures, offers: Sequence[ProxyExposure], digests: Digests
    ) -> None:
        self._run = run
        self._exposures = exposures
        self._digests = digests
        self._offers = {(offer.subject.id, offer.verdict): offer for offer in offers}
        # For each offer whose cause several hosts share: the digest that accepts it for all those
        # hosts, and the number of those hosts.
        self._digest_and_count_by_offer = {
            offer: (digest, len(same_cause))
            for digest, same_cause in digests.group_by_joint_digest(offers).items()
            for offer in same_cause
        }

    def warn_of_exposures(self, resource: Resource) -> None:
        """Warn of the unapproved routes and filters that visitors of a declared host reach."""
        is_blocked = resource.spec.http.block_access
        virtual_host = None if is_blocked else self._exposures.find_virtual_host(resource)
        if virtual_host is None:
            return
        self._log_reached_routes(virtual_host)
        about = self._exposures.choose_notice_object(resource)
        self._warn_of_lost_filters(resource, virtual_host, about)
        self._warn_of_unapproved(resource, virtual_host, about)

    def _warn_of_lost_filters(
        self, resource: Resource, virtual_host: VirtualHost, about: Ref
    ) -> None:
        """Warn if strangers reach a route of a host that has lost a login or another filter.

        If a held change keeps the host at its old proxy, `sharing` has not looked at that
        proxy. This method then looks for the loss itself, and adds the usual notices about the
        proxy's filters too.
        """
        host = resource.host
        offer = self._offers.get((host, Verdict.WEAKENED))
        loss = offer
        if self._exposures.is_kept_at_old_proxy(host, virtual_host) and (
            live_host := self._run.hosts.find_live(host)
        ):
            policy = self._exposures.compute_effective_policy(resource)
            logins = self._exposures.compare_logins(resource, virtual_host)
            self._run.notices.put(*exposure.check_filters(virtual_host, policy, about))
            loss = logins.make_change(live_host) if logins.routes_with_lost_filter else None
        if isinstance(loss, kinds.LostProxyFilter):
            text = f"{describe_lost_filter(loss).reason}, and Pangolin lets strangers into {host}"
            self._run.notices.put(
                self._make_warning(Reason.PROXY_LOGIN_LOST, about, host, text, offer)
            )

    def _warn_of_unapproved(
        self, resource: Resource, virtual_host: VirtualHost, about: Ref
    ) -> None:
        """Warn if visitors of a host reach routes or unknown filters that nobody has approved."""
        host = resource.host
        offer = self._offers.get((host, Verdict.SHARED))
        # Two kinds of hosts expose routes without having an offer: a host that has to stay at its
        # old proxy, and a host that was judged as blocked before `settle_list_block` dropped the
        # block.
        if offer is None and not (resource.kept or host in self._run.desired.list_blocks):
            return
        unapproved = self._exposures.find_unapproved(
            resource, virtual_host, approved=set(resource.shared)
        )
        if not unapproved.items:
            return
        reason = Reason.UNKNOWN_FILTER
        if unapproved.routes or unapproved.on_new_routes:
            reason = Reason.SHARED_UNAPPROVED
        text = describe_unapproved(
            unapproved,
            "also exposes",
            f"Visitors of {host} get there already, and nobody has approved that",
        )
        self._run.notices.put(self._make_warning(reason, about, host, text, offer))

    def _log_reached_routes(self, virtual_host: VirtualHost) -> None:
        """Log each route that visitors reach through a proxy.

        Otherwise a report could wrongly say that the route is not exposed.
        """
        for served in virtual_host.served:
            text = (
                f"visitors of {virtual_host.host} reach {', '.join(served.paths)} through the"
                f" {virtual_host.proxy.noun}"
            )
            self._run.notices.record_decision(served.about.key, ReachedThrough(text))

    def _make_warning(
        self, reason: Reason, about: Ref, host: str, message: str, offer: ProxyExposure | None
    ) -> Notice:
        """Return a warning that begins with `message`, and ends with how to approve its offer.

        `offer` is None if the host is to leave this proxy, and stays only because that change waits
        for an approval. The warning then points to the waiting change.
        """
        if offer is None:
            message += ". The host stays at this proxy until you approve its held change"
            return Notice(reason, about, message, host)
        digest_for_all, count = self._digest_and_count_by_offer.get(offer, ("", 1))
        remedy = Approve(self._digests.compute_digest(offer), digest_for_all)
        if digest_for_all:
            step = wording.advise(Approve(digest_for_all))
            message += f". To accept it for all {count:,} hosts with this cause, {step}"
            message += f". To accept it for this host, {wording.advise(remedy)}"
        else:
            message += f". To accept it, {wording.advise(remedy)}"
        return Notice(reason=reason, about=about, message=message, host=host, remedy=remedy)
