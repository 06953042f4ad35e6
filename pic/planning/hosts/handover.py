"""Offers the platform team to move a host that its own namespace still asks for.

An offer is no held change: it is a digest in the notice of the claim that loses. So such a claim
changes nothing and lets no run end with 8, and a tenant gains nothing by it (docs/safety.md).
"""

from collections.abc import Iterator, Sequence

from pic.core.frozen import frozen
from pic.model.held import Verdict, digest_of
from pic.model.register import HostEntry
from pic.planning.hosts import access_merge
from pic.planning.hosts.claims import Claim
from pic.planning.ownership.memory import Memory

LOGIN, BLOCK = "login", "access block"
# In place of an offer to move it back, which would read like a change that waits.
FINISH = "It has moved there from this namespace: remove the host here to finish the move"


@frozen
class Offer:
    """The move of a host to a namespace that claims it.

    Attributes:
        namespace: Where the host would go.
        change: Both namespaces, each with the protection of the host there.
        digest: Acknowledges exactly this move.
    """

    namespace: str
    change: str
    digest: str

    @property
    def advice(self) -> str:
        """How to take the offer, as a sentence without its end."""
        return (
            f"To move it {self.change}, the platform team runs pic up --acknowledge {self.digest}"
        )


def offers(entry: HostEntry, claims: Sequence[Claim], memory: Memory) -> Iterator[Offer]:
    """Yield an offer for each other namespace whose claims can be read, the oldest first."""
    by_home: dict[str, list[Claim]] = {}
    for claim in claims:
        by_home.setdefault(claim.ingress.home, []).append(claim)
    if by_home.pop(entry.namespace, None) is None:
        # Its namespace has given the host up, so the guard holds the move.
        return
    old = f"{entry.namespace} ({protection(login=entry.has_login, block=entry.block_access)})"
    stack = (memory.limits.settings.cluster_id, memory.ownership.stack, memory.ownership.stack_id)
    for home, own in by_home.items():
        if usable := [it for it in own if not it.blocked and it.ingress.going is None]:
            change = f"from {old} to {home} ({_asked(usable)})"
            digest = digest_of(*stack, entry.host, Verdict.MOVED, change, entry.serial, entry.since)
            yield Offer(home, change, digest)


def protection(*, login: bool, block: bool) -> str:
    """Return the protection of a host, as a report shows it."""
    words = [word for word, flag in ((LOGIN, login), (BLOCK, block)) if flag]
    return " and ".join(words) or "public"


def _asked(claims: Sequence[Claim]) -> str:
    has_whitelist = access_merge.merged(claims).emails is not None
    return protection(
        login=has_whitelist or any(it.options.sso for it in claims),
        block=any(it.options.block_access for it in claims),
    )
