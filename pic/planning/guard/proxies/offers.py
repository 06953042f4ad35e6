"""Makes the warnings about the routes that visitors of a host already reach at its proxy.

pic cannot hold a change at a proxy that is in effect already, such as a new route. It warns
instead, and offers a digest that ends the warning. The same routes or filters may cause offers at
many hosts.
"""

from collections.abc import Sequence

from pic.core import wording
from pic.core.remedies import Approve
from pic.model.notices import Notice, Reason, Ref, Verdict
from pic.planning.guard.digests import Digests
from pic.planning.guard.kinds import ProxyExposure


class ProxyOffers:
    """The changes at proxies whose approval only ends a warning, and their digests."""

    def __init__(self, offers: Sequence[ProxyExposure], digests: Digests) -> None:
        self._digests = digests
        self._offers = {(offer.subject.id, offer.verdict): offer for offer in offers}
        # For each offer whose cause several hosts share: one digest for all, and their number.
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

        `offer` is None for a host that only a held change keeps at its proxy. The warning then
        points to that change.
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
