"""Decides who gets a public host that several sources claim.

Several Ingresses of one namespace may share a host. Of several namespaces only one gets it: the one
that has it by the register and the live objects, else the one with the oldest Ingress. So
neither the order of a listing nor a newcomer can take a host away from its owner. Only an
acknowledgement can (`offers_of`). Behind a Gateway, several namespaces share one object, and
`gateway.tenancy` says which of them own it.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from pic.core import wording
from pic.core.frozen import frozen
from pic.core.remedies import Approve
from pic.model import unmanaged
from pic.model.notices import Reason, Verdict, digest_of
from pic.model.plan import LiveResource
from pic.model.policy import OPEN, AccessPolicy, declared
from pic.model.register import HostEntry
from pic.planning.hosts import access_merge, protections, stack_conflicts, weakening
from pic.planning.hosts.claims import Claim, Contest
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory
from pic.planning.trail import NoticeLog, Problem

# An offer is no held change: it is a digest in the notice of the claim that loses. So such a claim
# changes nothing and lets no run end with 8, and a tenant gains nothing by it.

# In place of an offer to move it back, which would read like a change that waits.
FINISH = "The host has moved there from this namespace. Remove the host here to finish the move"
# Digests are made of it.
_MOVE = "from {} ({}) to {} ({})"


@frozen
class ConflictAdvice:
    """What a namespace that loses a host can do, as a sentence without its end and as a value."""

    text: str
    remedy: Approve | None = None


@frozen
class MoveOffer:
    """The move of a host to a namespace that claims it.

    Attributes:
        namespace: Where the host would go.
        change: Both namespaces, each with the protection of the host there.
        digest: Acknowledges exactly this move.
        earlier: Its digest in releases before 0.3.
    """

    namespace: str
    change: str
    digest: str
    earlier: str = ""

    @property
    def advice(self) -> ConflictAdvice:
        """How to take the offer."""
        remedy = Approve(self.digest)
        text = f"To move it {self.change}, the platform team can {wording.step(remedy)}"
        return ConflictAdvice(text, remedy)


def offers_of(
    entry: HostEntry, claims: Sequence[Claim], memory: Memory, live: LiveResource | None = None
) -> Iterator[MoveOffer]:
    """Yield an offer for each other namespace whose claims can be read, the oldest first."""
    by_home: dict[str, list[Claim]] = {}
    for claim in claims:
        by_home.setdefault(claim.ingress.home, []).append(claim)
    if by_home.pop(entry.namespace, None) is None:
        # Its namespace has given the host up, so the guard holds the move.
        return
    yield from filter(None, (_offer(entry, own, memory, live) for own in by_home.values()))


def _offer(
    entry: HostEntry, claims: Sequence[Claim], memory: Memory, live: LiveResource | None
) -> MoveOffer | None:
    """Return the move to the place of some claims; None if none of them can be read."""
    usable = [it for it in claims if not it.blocked and it.ingress.going is None]
    if not usable:
        return None
    home, before = usable[0].ingress.home, weakening.approved(entry, [live] if live else [])
    stack = (memory.limits.settings.cluster_id, memory.ownership.stack, memory.ownership.stack_id)
    asked = _asked(usable, by_default=memory.limits.settings.default_login and not entry.port)
    is_kept = live and live.published and before.private == asked.private
    after = asked.over(unmanaged.of(before, entry.declared) if is_kept else OPEN)
    old, new = entry.namespace, home
    asking = sorted({it.ingress.namespace for it in usable if not it.by_wildcard})
    if entry.passes_to(asking):
        old, new = entry.owners_in_words, " and ".join(asking)
    change = _MOVE.format(old, protections.shown(before), new, protections.shown(after))
    named = _MOVE.format(
        entry.namespace, protections.token(entry.declared), home, protections.token(asked)
    )
    subject, version = (*stack, entry.host, Verdict.MOVED), (entry.serial, entry.since)
    has_sso = access_merge.has_sso([it.options for it in usable])
    sources = sorted({it.ingress.about.title for it in usable})
    result = change, protections.in_full(asked), has_sso, sources
    digest = digest_of(*subject, *result, *version)
    return MoveOffer(home, change, digest, digest_of(*subject, named, *version))


def _asked(claims: Sequence[Claim], *, by_default: bool) -> AccessPolicy:
    access, options = access_merge.merged(claims), [claim.options for claim in claims]
    by_default = by_default and not any(it.no_sso for it in options)
    # Which methods are left is not settled yet, so any login stands for all of them.
    has_login = any(it.sso or access_merge.has_other(it) for it in options)
    sso = by_default or has_login or access.emails is not None
    return declared(access, sso=sso, blocked=any(it.block_access for it in options))


def settle(
    claims: Iterable[Claim], inventory: Inventory, memory: Memory, notices: NoticeLog
) -> Iterator[Contest]:
    """Yield one contest for each host, sorted by host; the losers get a notice."""
    by_host: dict[str, list[Claim]] = defaultdict(list)
    for claim in claims:
        by_host[claim.host].append(claim)
    made_for = {_wanted_key(claim): host for host in by_host for claim in by_host[host]}
    for host in sorted(by_host):
        contenders, entry = by_host[host], memory.entry(host)
        if is_shared := len(contenders) > 1:
            contenders.sort(key=lambda claim: claim.ingress.age)
            contenders = _defended(contenders, inventory, memory, notices)
            contenders = list(_without_intruders(contenders, notices))
        claimants = [claim.ingress for claim in contenders]
        # Reversed, so that of several objects in a namespace the first one stays: ours come before
        # those to adopt, and both before those that are going.
        incumbents = {
            live.namespace: live
            for live in reversed(inventory.candidates(host, claimants))
            # The name of an object may show that pic made it for another claimed host. Then a user
            # has edited its host, and it is no incumbent here.
            if made_for.get(live.key, host) == host
        }
        if memory.other_stacks and contenders:
            is_live = any(not live.going for live in incumbents.values())
            contenders = stack_conflicts.remaining(
                contenders, inventory, memory, notices, is_live=is_live
            )
            if not contenders:
                continue
        if is_shared:
            contest = _of_several(contenders, incumbents, inventory, memory, notices)
        else:
            contest = _contest(contenders, claimants[0].home, incumbents)
        if (entry and entry.tenants) or any(it.gateway for it in claimants):
            from pic.planning.hosts.gateway import tenancy  # noqa: PLC0415 - few runs need it

            known = entry if entry and _is_known(entry, incumbents, inventory) else None
            contest = tenancy.settled(contest, known, memory, notices)
            contest = tenancy.closed_by_owners(contest, contenders)
        yield contest


def _is_known(
    entry: HostEntry, incumbents: Mapping[str, LiveResource], inventory: Inventory
) -> bool:
    # Where the register and the live objects contradict each other, the live ones count: an
    # entry that someone has edited gains nothing.
    return entry.namespace in incumbents or not inventory.ours_for(entry.host)


def _of_several(
    contenders: Sequence[Claim],
    incumbents: Mapping[str, LiveResource],
    inventory: Inventory,
    memory: Memory,
    notices: NoticeLog,
) -> Contest:
    host = contenders[0].host
    entry, given = memory.entry(host), memory.limits.settings.acknowledge.split(",")
    known = entry and _is_known(entry, incumbents, inventory)
    if entry and known and (entry.tenants or any(it.ingress.gateway for it in contenders)):
        homes = [it.ingress.home for it in contenders if it.is_of(entry.owners)]
        if entry.owners and entry.namespace not in homes:
            # The owners have left the place of the object, so a claim there has no precedence.
            contest = _decide(contenders, {}, homes[0] if homes else "", {}, notices)
            return _contest(contenders, contest.claims[0].ingress.home, incumbents)
    first = entry.namespace if entry and known else ""
    offers = (
        list(offers_of(entry, contenders, memory, incumbents.get(first))) if entry and known else []
    )
    left = entry.moved_from if entry else ""
    advice = {it.namespace: it.advice for it in offers}
    offers += [replace(it, digest=it.earlier) for it in offers]
    if taken := next((it for it in offers if it.digest in given), None):
        notices.trail.handovers[host] = taken.digest
        notices.trail.moved_from[host] = first
        return _hand_over(contenders, incumbents, taken, notices)
    if advice and any(claim.ingress.home == left for claim in contenders):
        notices.trail.moved_from[host] = left
        advice[left] = ConflictAdvice(FINISH)
    return _decide(contenders, incumbents, first, advice, notices)


def _defended(
    claims: list[Claim], inventory: Inventory, memory: Memory, notices: NoticeLog
) -> list[Claim]:
    """Refuse the Ingresses of a Gateway's namespace that ask for a host of its tenants."""
    entry = memory.entry(claims[0].host)
    if entry is None or not entry.tenants:
        return claims
    host, place = entry.host, entry.namespace
    owner = next((it.ingress for it in claims if it.is_of(entry.tenants)), None)
    direct = [it for it in claims if not it.ingress.gateway and it.ingress.namespace == place]
    if owner is None or not direct or place in entry.tenants:
        return claims
    message = f"{host} belongs to {owner.about.title}, because its namespace already owns the host"
    offer = _offer(entry, direct, memory, next(iter(inventory.ours_for(host)), None))
    if offer and offer.digest in memory.limits.settings.acknowledge.split(","):
        notices.trail.handovers[host] = offer.digest
        winner, why = direct[0].ingress, f"the move was approved with {offer.digest}"
        for claim in claims:
            if claim not in direct:
                _refuse(claim, f"{host} belongs to {winner.about.title}, because {why}", notices)
        return direct
    for claim in direct:
        _refuse(claim, message, notices, offer.advice if offer else None)
    return [it for it in claims if it not in direct]


def _without_intruders(claims: Sequence[Claim], notices: NoticeLog) -> Iterator[Claim]:
    """Refuse routes that would join, through a Gateway, a host of the Gateway's own namespace."""
    direct = {it.ingress.namespace: it.ingress for it in claims if not it.ingress.gateway}
    for claim in claims:
        source, host = claim.ingress, claim.host
        if source.home != source.namespace and (owner := direct.get(source.home)):
            message = (
                f"{host} belongs to {owner.about.title}, because the Gateway is in that namespace"
            )
            _refuse(claim, message, notices)
        else:
            yield claim


def _wanted_key(claim: Claim) -> tuple[str, str]:
    return claim.ingress.home, claim.object_name


def _hand_over(
    claims: Sequence[Claim],
    incumbents: Mapping[str, LiveResource],
    offer: MoveOffer,
    notices: NoticeLog,
) -> Contest:
    winner = next(it.ingress for it in claims if it.ingress.home == offer.namespace)
    why = f"the move was approved with {offer.digest}"
    message = f"{claims[0].host} belongs to {winner.about.title}, because {why}"
    for claim in claims:
        if claim.ingress.home != winner.home:
            _refuse(claim, message, notices)
    return _contest(claims, winner.home, incumbents)


def _decide(
    claims: Sequence[Claim],
    incumbents: Mapping[str, LiveResource],
    first: str,
    advice: Mapping[str, ConflictAdvice],
    notices: NoticeLog,
) -> Contest:
    """Give the host to the oldest claim of an incumbent's namespace, else to the oldest of all.

    An Ingress that is being deleted comes last.

    Args:
        claims: All claims, the oldest first.
        incumbents: Our live objects for the host, by their namespace.
        first: The namespace that has the host by the register; empty for none.
        advice: What the claims of a namespace that loses can do, by namespace.
        notices: Gets a notice for each claim that loses.
    """

    def owns(claim: Claim) -> bool:
        namespace = claim.ingress.home
        return namespace == first or namespace in incumbents

    def rank(claim: Claim) -> tuple[bool, bool, bool]:
        # Nothing is made for an Ingress that is going, so it must not keep a new host from others.
        ingress = claim.ingress
        return ingress.home != first, not owns(claim), ingress.going is not None

    # The sort is stable, so within each group the claims stay in the order of their age.
    ranked = sorted(claims, key=rank)
    winner = ranked[0].ingress
    # Ingresses in files have no age.
    precedes = f"that {winner.kind} is older" if winner.created else "its name sorts first"
    why = "its namespace already owns the host" if owns(ranked[0]) else precedes
    if not owns(ranked[0]) and winner.age > min(claim.ingress.age for claim in claims):
        why = "the older Ingress is being deleted"
    message = f"{claims[0].host} belongs to {winner.about.title}, because {why}"
    for claim in claims:
        if claim.ingress.home != winner.home:
            _refuse(claim, message, notices, advice.get(claim.ingress.home))
    return _contest(claims, winner.home, incumbents)


def _refuse(
    claim: Claim, message: str, notices: NoticeLog, advice: ConflictAdvice | None = None
) -> None:
    problem = Problem(Reason.HOST_CONFLICT, message, claim.host)
    if advice:
        problem = replace(problem, message=f"{message}. {advice.text}", remedy=advice.remedy)
    notices.refuse(claim.ingress, claim.host, problem)


def _contest(claims: Sequence[Claim], home: str, incumbents: Mapping[str, LiveResource]) -> Contest:
    winners = tuple([claim for claim in claims if claim.ingress.home == home])
    live = incumbents.get(home)
    return Contest(claims[0].host, winners, None if live is None or live.going else live)
