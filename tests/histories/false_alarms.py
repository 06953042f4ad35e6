"""Checks that `pic status` calls no protection missing at a host that is as its annotations say.

The annotations must be valid, and pic must be able to read the register and all of the host. These
hosts are not judged:

1. A password may have been written since pic deployed it, even with the same value. Pangolin never
   shows the value.
2. The resource has lost pic's identifier, so that pic cannot tell who has set its members.
3. Something else asks for protection: `pic:defaultLogin`, a held change, the host's proxy, a
   filter, key or `deny` that has no effect, or a route that waits for the host's move.
4. A former or shared name fits a member whom pic need not have deployed under that name.
"""

from tests.histories import serving, steps
from tests.histories.doors import LOCKS, OPEN, lacks_ending
from tests.histories.explicit import list_shadowed
from tests.histories.intruders import FURTHER_LOGINS, names_visitors
from tests.histories.steps import WORDS, full_name

INVARIANT = 4
CHECKED = "a status is checked while a protected host matches"
_ALWAYS_SET = ("blocked", "private", "sso", "rules")
_OPTIONAL = ("roles", "users", "whitelist", *LOCKS)
_MEMBERS = frozenset({"roles", "users"})
_REWRITING = (steps.Secret, steps.Restore, steps.Rebuild, steps.Lose)
# A status after every step would slow a search down, and most steps leave no host that matches.
_OF_MEMBERS = (steps.Leave, steps.RenameRole, steps.Namesake, steps.ChangeAddress)
_WORTH_A_STATUS = (steps.Up, steps.Settle, steps.Edit, *_OF_MEMBERS)


def _has_further_way(statements, door):
    unnamed = FURTHER_LOGINS.difference(*(each.parts for each in statements))
    return door.clients or any(getattr(door, part) != getattr(OPEN, part) for part in unnamed)


class FalseAlarms:
    """Knows the hosts whose passwords pic can vouch for, and those that have had a filter."""

    def __init__(self, tenants, referee, revocations):
        self._tenants, self._referee, self._revocations = tenants, referee, revocations
        # By host: the parts that pic has deployed from its sources.
        self._confirmed = {}
        # By host: the annotations that the last run has met, if it was complete.
        self._met = {}
        self._filtered, self._step = set(), None

    def note_step(self, step):
        self._step = step
        # A filter that stays with the old name of a resource is lost for its new one.
        if isinstance(step, steps.Rename) and step.host in self._filtered:
            self._filtered.add(step.to)
        if isinstance(step, _REWRITING):
            self._confirmed.clear()

    def deployed(self, result, *, is_done):
        if not is_done:
            self._confirmed.clear()
        for host in WORDS:
            if self._has_filter(host):
                self._filtered.add(host)
            self._met[host] = self._list_annotations(host) if is_done else None
            case = self._referee.cases[host]
            live = case.live(self._referee.sights[host])
            if is_done and live and not (case.may_be_kept(live) or full_name(host) in result.held):
                self._confirmed[host] = set().union(*(ask.named for ask in case.own(live)))

    def is_due(self):
        """Say whether a search should run `pic status` after the last step."""
        if not isinstance(self._step, _WORTH_A_STATUS):
            return False
        return any(door != OPEN for _, door in self.find_matching(held={}))

    def check(self, status, held):
        """Check the JSON of `pic status`. `held` has the verdicts that wait, by full name."""
        for host, door in self.find_matching(held):
            self._referee.met[CHECKED] += door != OPEN
            alarms = [
                ("status raises a false alarm", f"{problem.get('message')} at {door}")
                for row in status.get("resources", ())
                if row["host"] == full_name(host)
                for problem in row["problems"]
                if problem.get("protection") == "not-in-force"
            ]
            self._referee.report(INVARIANT, host, alarms)

    def find_matching(self, held):
        if self._referee.forbidden:
            return
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            live = case.live(sight)
            if live is None or sight.lives[1:] or case.record.lost or case.record.is_moving:
                continue
            verdicts = held.get(full_name(host))
            if self._has_other_demand(case, live, verdicts) or self._has_unapplied_sign(case, live):
                continue
            statements = self._revocations.read_binding(case, live).values()
            written = [each for each in statements if each.parts or each.doubted] or statements
            if names_visitors(written) and _has_further_way(written, live.door):
                continue
            if written and all(self._matches(case, each, live.door) for each in written):
                yield host, live.door

    def _list_annotations(self, host):
        return [self._tenants.ingresses[ingress] for ingress in self._tenants.asking(host)]

    def _has_filter(self, host):
        return any(route.filter for route in serving.anywhere(self._tenants, host))

    def _has_unapplied_sign(self, case, live):
        has_key = any(ask.has_unknown_key or ask.loses_filter for ask in case.own(live))
        has_filter = any(map(self._tenants.filter_of, self._tenants.asking(case.host)))
        has_idle_denial = any(rule[0] == "DROP" for rule in list_shadowed(live.door.rules))
        has_two_readings = any(value.endswith(".*") for _, _, value in live.door.rules)
        if lacks_ending(live.door):
            return True
        return (
            has_idle_denial
            or has_two_readings
            or ((has_key or has_filter) and not live.door.has_login)
        )

    def _has_other_demand(self, case, live, verdicts):
        asks = case.own(live)
        may_close = any(ask.wants_protection and case.lacks_move(ask.gateway, live) for ask in asks)
        if not asks or may_close or any(ask.is_unclear or ask.is_unmet for ask in asks):
            return True
        # A block or a rule is still due while its end is held, also if the dashboard has ended it.
        edited = case.record.edited
        if verdicts and (edited.get("blocked") is False or "rules" in edited):
            return True
        tenants = self._tenants
        # An Ingress of an unknown class may be served by the proxy too.
        has_neighbour = any(host == case.host for _, host in tenants.beside) or any(
            tenants.named(ingress) == case.host for ingress in tenants.deselected
        )
        if any(ask.is_proxied for ask in asks) and has_neighbour:
            return True
        if all(ask.door.has_login for ask in asks) and not live.door.rules:
            return False
        if case.host in self._filtered or self._has_filter(case.host):
            return True
        # A kept host has to meet the login that pic has deployed.
        needs_login = verdicts or case.settings.get("defaultLogin") or case.may_be_kept(live)
        return needs_login and not any(ask.door.has_login for ask in asks)

    def _matches(self, case, statement, door):
        if statement.invalid or statement.doubted:
            return False
        if not statement.parts & LOCKS.keys() <= self._confirmed.get(case.host, set()):
            return False
        is_edited = self._met.get(case.host) != self._list_annotations(case.host)
        if statement.unsure and (is_edited or case.record.edited.keys() & {"roles", "users"}):
            return False
        # A user who has left stays on the resource, and does not get in.
        door = door.but(users=door.users.intersection(self._tenants.directory.accounts))
        asked = OPEN.but(**statement.values)
        left_to_dashboard = case.record.edited.keys() - case.record.named - statement.parts
        if statement.parts & _MEMBERS:
            left_to_dashboard -= _MEMBERS
        parts = (*_ALWAYS_SET, *(part for part in _OPTIONAL if part not in left_to_dashboard))
        return all(getattr(door, part) == getattr(asked, part) for part in parts)
