"""Lists the digests that the notices of a plan offer, apart from those of held changes. No I/O."""

from collections.abc import Iterable

from pic.core.frozen import frozen
from pic.core.remedies import offered
from pic.model.notices import Notice, Reason


@frozen
class Offer:
    """A change that a user may approve.

    Attributes:
        what: What the digest approves, as the object of a sentence.
        namespace: The namespace of the object that the notice is about.
    """

    digest: str
    what: str
    namespace: str = ""


def offers_of(notices: Iterable[Notice]) -> list[Offer]:
    """Return an offer for each digest, in the order of the notices."""
    found: dict[str, Offer] = {}
    for notice in notices:
        if digest := offered(notice.remedy):
            found.setdefault(digest, Offer(digest, _what(notice), notice.about.namespace))
    return list(found.values())


def _what(notice: Notice) -> str:
    if notice.reason is Reason.HOST_CONFLICT:
        return f"the request of {notice.about.namespace} for {notice.host}"
    return f"what {notice.host} already exposes through its proxy"
