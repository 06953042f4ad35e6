"""Decides who gets a public host that several sources claim.

Several Ingresses of one namespace may share a host. Of several namespaces only one gets it: the one
that has it by the register and the live objects, else the one with the oldest Ingress. So
neither the order of a listing nor a newcomer can take a host away from its owner. Only an
acknowledgement can (`pic.planning.hosts.handover`).
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence

from pic.model.notices import Reason
from pic.model.plan import LiveResource
from pic.planning.hosts import handover
from pic.planning.hosts.claims import Claim, Contest
from pic.planning.hosts.handover import Offer
from pic.planning.notice_log import NoticeLog, Problem
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory


def settle(
    claims: Iterable[Claim], inventory: Inventory, memory: Memory, notices: NoticeLog
) -> Iterator[Contest]:
    """Yield one contest for each host, sorted by host; the losers get a notice."""
    by_host: dict[str, list[Claim]] = defaultdict(list)
    for claim in claims:
        by_host[claim.host].append(claim)
    made_for = {_wanted_key(claim): host for host in by_host for claim in by_host[host]}
    given = memory.limits.settings.acknowledge.split(",")
    for host in sorted(by_host):
        contenders = sorted(by_host[host], key=lambda claim: claim.ingress.age)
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
        entry = memory.entry(host)
        if host in memory.unseen and not incumbents:
            _refuse_unseen(contenders, memory.unseen[host], notices)
            continue
        # Where the register and the live objects contradict each other, the live ones count: an
        # entry that someone has edited gains nothing.
        known = entry and (entry.namespace in incumbents or not inventory.ours_for(host))
        first = entry.namespace if entry and known else ""
        offers = list(handover.offers(entry, contenders, memory)) if entry and known else []
        left = entry.moved_from if entry else ""
        advice = {it.namespace: it.advice for it in offers}
        if taken := next((it for it in offers if it.digest in given), None):
            notices.trail.handovers[host] = taken.digest
            notices.trail.moved_from[host] = first
            yield _hand_over(contenders, incumbents, taken, notices)
            continue
        if advice and any(claim.ingress.home == left for claim in contenders):
            notices.trail.moved_from[host] = left
            advice[left] = handover.FINISH
        yield _decide(contenders, incumbents, first, advice, notices)


def _refuse_unseen(claims: Sequence[Claim], stack: str, notices: NoticeLog) -> None:
    host = claims[0].host
    message = f"stack {stack} exposes {host}, by its register: remove it there, or use another host"
    for claim in claims:
        _refuse(claim, message, notices)


def _without_intruders(claims: Sequence[Claim], notices: NoticeLog) -> Iterator[Claim]:
    """Refuse routes that would join, through a Gateway, a host of the Gateway's own namespace."""
    direct = {it.ingress.namespace: it.ingress for it in claims if not it.ingress.gateway}
    for claim in claims:
        source, host = claim.ingress, claim.host
        if source.home != source.namespace and (owner := direct.get(source.home)):
            message = f"{host} goes to {owner.about.title}, because the Gateway is in its namespace"
            _refuse(claim, message, notices)
        else:
            yield claim


def _wanted_key(claim: Claim) -> tuple[str, str]:
    return claim.ingress.home, claim.object_name


def _hand_over(
    claims: Sequence[Claim],
    incumbents: Mapping[str, LiveResource],
    offer: Offer,
    notices: NoticeLog,
) -> Contest:
    winner = next(it.ingress for it in claims if it.ingress.home == offer.namespace)
    why = f"its move is acknowledged with {offer.digest}"
    message = f"{claims[0].host} goes to {winner.about.title}, because {why}"
    for claim in claims:
        if claim.ingress.home != winner.home:
            _refuse(claim, message, notices)
    return _contest(claims, winner.home, incumbents)


def _decide(
    claims: Sequence[Claim],
    incumbents: Mapping[str, LiveResource],
    first: str,
    advice: Mapping[str, str],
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
    precedes = "it is older" if winner.created else "it is the first by name"
    why = "its namespace already has it" if owns(ranked[0]) else precedes
    if not owns(ranked[0]) and winner.age > min(claim.ingress.age for claim in claims):
        why = "the older Ingress is being deleted"
    message = f"{claims[0].host} goes to {winner.about.title}, because {why}"
    advised = {namespace: f"{message}. {step}" for namespace, step in advice.items()}
    for claim in claims:
        if claim.ingress.home != winner.home:
            _refuse(claim, advised.get(claim.ingress.home, message), notices)
    return _contest(claims, winner.home, incumbents)


def _refuse(claim: Claim, message: str, notices: NoticeLog) -> None:
    notices.refuse(claim.ingress, claim.host, Problem(Reason.HOST_CONFLICT, message, claim.host))


def _contest(claims: Sequence[Claim], home: str, incumbents: Mapping[str, LiveResource]) -> Contest:
    winners = tuple(claim for claim in claims if claim.ingress.home == home)
    live = incumbents.get(home)
    return Contest(claims[0].host, winners, None if live is None or live.going else live)
