"""Checks that a finding counts as accepted only if a person has accepted it, with those facts.

1. A report calls a finding accepted only if a run has got its digest, for the same owner, and if no
   run has read since then that the host has no finding.
2. An accepted finding covers no further way in, no further path or Service that strangers reach
   against the annotations, and no further role that Pangolin lacks.
3. A digest works in the next run if nothing has happened meanwhile, and changes nobody's access.
   The finding then stays accepted while nothing happens.

The other judges get each result as it would be without the acceptances.
"""

from typing import NamedTuple

from tests.histories import reach
from tests.histories.asks import list_member_names
from tests.histories.doors import HAND, NOBODY, STRANGERS, in_words
from tests.histories.steps import HOSTS, STACKS, short_name

INVARIANT = 15
CHECKED = "an accepted finding is checked for its facts"


class Facts(NamedTuple):
    """What the referee sees of a host.

    Attributes:
        rules: Each live rule, with the other kinds of rule above it.
        reached: The paths and Services that strangers get to.
        unknown_roles: The names that Pangolin lacks.
    """

    owner: str
    visits: frozenset
    rules: frozenset
    reached: frozenset
    asks: list
    unknown_roles: frozenset


class Offer(NamedTuple):
    digest: str
    host: str
    facts: Facts


class Acceptances:
    """Knows what stood beside each digest of a finding, and which digests runs have got."""

    def __init__(self, server, tenants, referee, intruders):
        self._server = server
        self._tenants, self._referee, self._intruders = tenants, referee, intruders
        # By stack: the offers of its last report that had any, and those that its runs have got.
        self._offers = {stack: [] for stack in STACKS}
        self._given = {stack: [] for stack in STACKS}
        self._spent = {stack: set() for stack in STACKS}
        # By stack and host: the facts of each acceptance that may be in force.
        self._accepted = {}
        # The hosts without a failing finding after the last run, if only runs have followed it.
        self._calm = {}
        self._fresh = set()

    def note_event(self):
        """Note a step that is no deployment, or a deployment that was disturbed."""
        self._calm.clear()
        self._fresh.clear()

    def choose(self, stack, choice):
        """Return the `new` offers of the last report, or all `used` ones, for the next run."""
        offers = [*{"new": self._offers[stack], "used": self._given[stack]}.get(choice, ())]
        self._given[stack] += (offer for offer in offers if offer not in self._given[stack])
        for offer in (offer for offer in offers if offer.digest not in self._spent[stack]):
            self._accepted.setdefault((stack, offer.host), []).append(offer.facts)
        return offers

    def lost(self, stack):
        """Note that a stack may have lost its register, which knew the digests that are used up."""
        self._spent[stack].clear()

    def check_report(self, stack, document, *, taken, has_register):
        """Check each accepted finding in the JSON of a run or a status."""
        hosts = list_hosts(document, is_accepted=True)
        intruders = self._intruders.find(taken=taken, has_register=has_register) if hosts else {}
        failing = list_hosts(document, is_accepted=False)
        for host in hosts:
            self._referee.met[CHECKED] += 1
            now = self._read_facts(host)
            known = self._accepted.get((stack, host), ())
            if not known:
                self._report(host, "a finding counts as accepted, but nobody has accepted it", "")
            elif host not in failing:
                self._check_facts(host, now, known, intruders.get(host, NOBODY))

    def _check_facts(self, host, now, known, intruders):
        # A resource that has only lost pic's identifier is still the one that was accepted.
        if now.owner not in ("", HAND) and all(
            facts.owner not in ("", now.owner) for facts in known
        ):
            self._report(host, "an acceptance passes to another owner", now.owner)
        further = now.unknown_roles.difference(*(facts.unknown_roles for facts in known))
        if further and now.visits:
            self._report(host, "an acceptance covers a further unknown role", f"{further}")
        asked = {rule for ask in now.asks for rule in ask.door.rules}
        new_rules = now.rules.difference(*(facts.rules for facts in known))
        has_new_rule = any(rule not in asked for rule, _ in new_rules)
        is_edited = all(facts.asks != now.asks for facts in known)
        # An edit of the rules may have been held at the acceptance, and approved since.
        ended = {rule for facts in known for rule, _ in facts.rules - now.rules} - asked
        is_edited |= bool(ended) and "rules" not in self._referee.records[host].edited
        newcomers = intruders.difference(*(facts.visits for facts in known))
        if newcomers and (has_new_rule or not is_edited):
            self._report(host, "an acceptance covers a further way in", in_words(newcomers))
        gained = now.reached.difference(*(facts.reached for facts in known))
        must_log_in = all(ask.door.has_login and not ask.door.rules for ask in now.asks)
        if gained and must_log_in and intruders & STRANGERS:
            self._report(host, "an acceptance covers a further path or Service", f"{gained}")

    def deployed(self, stack, result, given, before, *, is_done):
        """Take in the report of a deployment. `is_done`: it was undisturbed, and read all."""
        report = result.report
        accepted = list_hosts(report, is_accepted=True)
        failing = list_hosts(report, is_accepted=False)
        if is_done:
            for offer in (offer for offer in given if offer.digest in self._fresh):
                self._check_use(offer, accepted, before)
            for host in self._calm.get(stack, set()) & failing:
                self._report(host, "an accepted finding fails again without a new fact", "")
            for host in set(HOSTS) - accepted - failing:
                self._accepted.pop((stack, host), None)
            self._spent[stack] |= {
                offer.digest for offer in given if offer.host in accepted - failing
            }
        self.note_event()
        offers = [
            Offer(finding["digest"], host, self._read_facts(host))
            for finding in report.get("findings", ())
            if "digest" in finding and (host := short_name(finding["host"])) in HOSTS
        ]
        self._offers[stack] = offers or self._offers[stack]
        if is_done and before == self._referee.sights:
            self._calm[stack] = accepted - failing
            self._fresh = {offer.digest for offer in offers}

    def _check_use(self, offer, accepted, before):
        self._referee.met["the digest of a finding is checked"] += 1
        if offer.host not in accepted:
            self._report(offer.host, "the digest of a finding does not accept it", offer.digest)
        if before[offer.host] != self._referee.sights[offer.host]:
            self._report(offer.host, "accepting a finding changes its host", offer.digest)

    def _read_facts(self, host):
        case, sight, tenants = self._referee.cases[host], self._referee.sights[host], self._tenants
        written = map(tenants.ingresses.get, tenants.asking(host))
        names = {
            name for each in written for part, name in list_member_names(each) if part == "roles"
        }
        return Facts(
            case.record.owner or "",
            sight.visits,
            frozenset(pair for live in sight.lives for pair in _place_rules(live.door.rules)),
            frozenset(
                (path, backend.rpartition(":")[0])
                for path, backend in reach.of_strangers(self._server.routes, host)
            ),
            case.asks,
            frozenset(names - {*tenants.directory.roles, "Admin"}),
        )

    def _report(self, host, symptom, detail):
        self._referee.report(INVARIANT, host, [(symptom, f"{detail} {self._referee.sights[host]}")])


def _place_rules(rules):
    for position, rule in enumerate(rules):
        yield rule, tuple(other for other in rules[:position] if other[0] != rule[0])


def list_hosts(document, *, is_accepted):
    """Return the hosts of the histories that have an accepted finding, or else a failing one."""
    findings = (it for it in document.get("findings", ()) if ("accepted" in it) == is_accepted)
    return {short_name(finding["host"]) for finding in findings} & set(HOSTS)
