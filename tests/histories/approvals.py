"""Learns from reports what each digest approves, and knows which digests are used up.

A digest means what stood beside it, with what the tenants asked for at that time.
"""

import re
from typing import NamedTuple

from tests.histories import dropped_paths, reach, serving
from tests.histories.doors import STRANGERS, admitted
from tests.histories.steps import (
    COMMON_HOST,
    HOSTS,
    OTHER_WORDS,
    RECORDS,
    STACKS,
    full_name,
    short_name,
)

_DIGEST = re.compile(r"acknowledge (?:--watcher \S+ )?([0-9a-f]{12,16}(?:,[0-9a-f]{12,16})*)\b")
# The verdict that the digest in a notice stands for.
_OFFERS = {"HostConflict": "moved", "SharedUnapproved": "shared", "UnknownFilter": "shared"}
_OFFERS |= {"ProxyLoginLost": "lost"}
_SHARING = re.compile("would also expose|to trusted in")
_WEAKENING = re.compile("more visitors would get in|no longer pass|no longer has")
_REMOVALS = re.compile(
    r"(record|host)s?(?: that pic has seen with a source)? would be removed: (.*)"
)


class Offer(NamedTuple):
    """One change that a report has shown beside a digest.

    Attributes:
        choices: The values of `Up.acknowledge` that take it.
        verdict: That of the held change, `refused` for a removal that a refusal names, or `lost`
            for the warning about a proxy's login.
        owner: The namespace that had the host.
        asks: What was asked for at the host; for the common host, by which namespaces.
        routes: What the proxies served at the host.
        reach: The paths that its sources would publish, each with its backend.
        kept: The routes that its sources may give it, by which a take-over keeps paths.
        is_public: Whether strangers got in, or a source would let them.
        is_informed: Whether the report has seen the register. If not, a run may refuse the digest.
    """

    digest: str
    choices: tuple
    host: str
    verdict: str
    owner: str
    asks: list
    routes: set
    reach: frozenset = frozenset()
    kept: tuple = ()
    is_public: bool = False
    is_informed: bool = True


class Approvals:
    """The digests of one history.

    Attributes:
        given: The offers whose digests a deployment has got, by stack.
        posted: Those that wait in the cluster, by each stack that has a watcher.
    """

    def __init__(self, referee, tenants):
        self._referee, self._tenants = referee, tenants
        self._reports = {stack: [] for stack in STACKS}
        self.given, self.posted = {stack: [] for stack in STACKS}, {}
        self._spent = {}

    def read(self, stack, document, *, is_informed=True):
        """Take in a report of `pic diff`, `pic status` or `pic up`."""
        offers = []
        for digest, choices, host, verdict in _shown(document):
            if case := self._referee.cases.get(host):
                world = case.record.owner, case.asks, serving.anywhere(self._tenants, host)
                asked = reach.behind_proxies(self._tenants, case, reach.asked(self._tenants, case))
                kept = dropped_paths.list_possible(self._tenants, case)
                world += asked, kept, self._is_public(case), is_informed
                offers.append(Offer(digest, choices, host, verdict, *world))
            elif host == COMMON_HOST:
                offers.append(
                    Offer(digest, choices, host, verdict, "", [*self._tenants.shares], set())
                )
            elif host in OTHER_WORDS:
                offers.append(Offer(digest, choices, host, verdict, "", [], set()))
            if digest in self._spent and is_informed:
                found = f"a used digest is valid again ({verdict})", digest
                self._referee.report(7, host, [found])
        self._reports[stack].append(offers)

    def _is_public(self, case):
        visits = self._referee.sights[case.host].visits
        return bool(STRANGERS & visits.union(*(admitted(it.door) for it in case.asks)))

    def chosen(self, stack, choice, age):
        """Return offers of the last report, or with an `age` those of an earlier one."""
        found = [[it for it in offers if choice in it.choices] for offers in self._reports[stack]]
        found = [*filter(None, found)][-age:] if age else found[-1:]
        return found[0] if found else []

    def unspent(self, offers):
        return [it for it in offers if it.digest not in self._spent]

    def deployed(self, stack, offers, result, before):
        """Note the end of a deployment that got the digests of some offers."""
        self.given[stack] += [it for it in offers if it not in self.given[stack]]
        if result.is_deployed:
            self.posted.get(stack, []).clear()
            for offer in offers:
                # A run names each digest for which it had no use.
                is_named = offer.digest in result.out + result.err
                if not is_named and before.get(offer.host) != self._referee.sights.get(offer.host):
                    self._spent[offer.digest] = stack
        self.read(stack, result.report)

    def expire(self):
        """Note that an hour has passed."""
        for offers in self.posted.values():
            offers.clear()

    def lost(self, stack):
        """Note that a stack has lost its register, which knew the digests that are used up."""
        self._spent = {digest: it for digest, it in self._spent.items() if it != stack}


def _shown(document):
    """Yield digest, choices, host and verdict of all that a report offers to approve."""
    of_all = _DIGEST.search(document.get("heldCommand") or "")
    for held in document.get("held", ()):
        host = short_name(held["host"])
        choices = host, "all", "held", "each held"
        yield from ((digest, choices, host, "moved") for digest in _moves(held, document))
        for verdict in _verdicts(held):
            if "digest" in held:
                yield held["digest"], (host, "all", "each held", held["verdict"]), host, verdict
            if of_all:
                yield of_all[1], ("held",), host, verdict
    for notice in document.get("notices", ()):
        yield from _in_warning(notice)
    refusal = _refusal(document)
    if offer := _DIGEST.search(refusal):
        for host in _removed_by(refusal):
            yield offer[1], ("refusal", "all"), host, "refused"


def _moves(held, document):
    """Return the digest of the offered move with which a held change waits, if there is one."""
    return set(held.get("togetherWith", ())) - {it.get("digest") for it in document["held"]}


def _verdicts(held):
    """Return what a held change asks to approve.

    A take-over has all its causes in one, and so has the removal of a host that turns private.
    """
    verdict, reason = held["verdict"], held.get("reason", "")
    if verdict == "weakened" and _SHARING.search(reason):
        return [verdict, "shared"]
    if verdict == "removed" and "would change their backend" in reason:
        return [verdict, "retargeted"]
    return [verdict]


def _in_warning(notice):
    if notice["reason"] not in _OFFERS:
        return
    host = short_name(notice["host"])
    # Before its own digest, a warning may have one for all hosts with the same cause.
    digests = _DIGEST.findall(notice["message"])
    choices = (host, "all", _OFFERS[notice["reason"]]), ("warnings",)
    for digest, chosen_by in zip(reversed(digests), choices, strict=False):
        yield digest, chosen_by, host, _OFFERS[notice["reason"]]
        # The offer of a move includes the digests of the holds that would stop it.
        for verdict, words in (("shared", _SHARING), ("weakened", _WEAKENING)):
            if "," in digest and words.search(notice["message"]):
                yield digest, chosen_by, host, verdict


def _refusal(document):
    if refusal := document.get("refusal"):
        return "\n".join([*refusal["reasons"], refusal["command"] or ""])
    return str(document.get("watcher", document).get("error"))


def _removed_by(refusal):
    for noun, names in _REMOVALS.findall(refusal):
        for host in (*HOSTS, COMMON_HOST):
            if (host in RECORDS) == (noun == "record") and full_name(
                host.removesuffix("/A")
            ) in names:
                yield host
