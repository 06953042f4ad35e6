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
from pic.planning.guard.approval.digests import Digests
from pic.planning.guard.kinds import ProxyExposure


class ProxyOffers:
    """The changes at proxies whose approval only ends a warning, and their digests."""

    def __init__(self, offers: Sequence[ProxyExposure], digests: Digests) -> None:
        self._digests = digests
        self._offers = {(offer.subject.id, offer.verdict): offer for offer in offers}
        # For each offer whose cause several hosts share: the digest that accepts it for all those
        # hosts, and the number of those hosts.
        self._digest_and_count_by_offer = {
            offer: (digest, len(same_cause))
            for digest, same_cause in digests.group_by_joint_digest(offers).items()
            for offer in same_cause
        }

    def get_offer(self, host: str, verdict: Verdict) -> ProxyExposure | None:
        """Return the offer of a host for a lost login (`WEAKENED`) or for its routes (`SHARED`)."""
        return self._offers.get((host, verdict))

    def make_warning(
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
