"""Lists the digests that the notices of a plan offer, without the held changes. No I/O."""

from collections.abc import Iterable
from dataclasses import dataclass

from pic.core.remedies import Approve
from pic.model.notices import Notice, Reason
from pic.report.layout import groups


@dataclass(frozen=True, slots=True)
class Offer:
    """A change that a user may approve.

    Attributes:
        what: What the digest approves, as the object of a sentence.
        namespace: The namespace of the object that the notice is about.
    """

    digest: str
    what: str
    namespace: str = ""


def list_offers(notices: Iterable[Notice]) -> list[Offer]:
    """Return an offer for each digest, in the order of the notices."""
    found: dict[str, Offer] = {}
    hosts_by_digest: dict[str, list[str]] = {}
    for notice in notices:
        if isinstance(remedy := notice.remedy, Approve):
            offer = Offer(remedy.digest, _describe_offer(notice), notice.about.namespace)
            found.setdefault(remedy.digest, offer)
            if remedy.for_all:
                hosts_by_digest.setdefault(remedy.for_all, []).append(notice.host or "")
    for digest, hosts in hosts_by_digest.items():
        found[digest] = Offer(digest, f"the same at all of {groups.format_first_names(hosts)}")
    return list(found.values())


def _describe_offer(notice: Notice) -> str:
    if notice.reason is Reason.HOST_CONFLICT:
        return f"the request of {notice.about.namespace} for {notice.host}"
    if notice.reason is Reason.PROXY_LOGIN_LOST:
        return f"that {notice.host} has lost a filter at its proxy"
    return f"what {notice.host} already exposes through its proxy"
