"""Checks that `pic status` fails for each host that admits a visitor whom its owner refuses.

1. Each source of the owner counts alone, whether its host is deployed, kept or held, and however
   the last run has ended.
2. The deployed access counts as written if no source is left, if the loss of its login is held, or
   if that login is the one of `pic:defaultLogin`.
3. At a resource that pic does not control, a source counts only if `pic:takeOver` lists the host,
   or if the stack has had the host for that namespace.

Share links make nobody an intruder, and neither do members beside an `sso` that has no list. Other
logins from the dashboard, and machine clients, do so if a source names the visitors.
"""

from collections import defaultdict
from typing import NamedTuple

from tests.histories.doors import LOCKS, NOBODY, OPEN, VISITS, admitted, in_words
from tests.histories.exceptions import Excuse
from tests.histories.statements import METHODS, Statement
from tests.histories.steps import PORTS, WORDS, full_name

INVARIANT = 11
_WITH_CLIENT = frozenset(visit for visit, visitor in VISITS.items() if visitor.client)
_MEMBERS = frozenset({"roles", "users"})
FURTHER_LOGINS = frozenset({"whitelist", *LOCKS})
_DEFAULT_LOGIN = Statement({"sso": True}, frozenset(), frozenset(), frozenset())


class _Deployed(NamedTuple):
    """A resource with the statements that a run has deployed there."""

    key: tuple
    statements: list
    has_default_login: bool


def names_visitors(statements):
    """Say whether some statement says who passes the login."""
    return any(each.values.keys() & (_MEMBERS | FURTHER_LOGINS) for each in statements)


def find_allowed(statement, door, withdrawn=frozenset()):
    """Return the visits that a statement does not refuse.

    Args:
        statement: That of one source.
        door: The live one. It has the parts of which the statement says nothing valid.
        withdrawn: The parts that the source has set and no longer names, or leaves to nobody.
    """
    values = statement.values
    if "blocked" in values:
        return NOBODY
    allowed = OPEN
    if statement.methods or "private" in values:
        parts = {part: getattr(door, part) for part in {*METHODS, *_MEMBERS, "link"} - withdrawn}
        parts |= {part: values[part] for part in values.keys() & {*METHODS, *_MEMBERS}}
        if values.keys() & _MEMBERS and not statement.invalid & _MEMBERS:
            parts |= dict.fromkeys(_MEMBERS - values.keys(), frozenset())
        allowed = OPEN.but(**parts)
        if door.private or not allowed.has_login:
            allowed = allowed.but(sso=True)
    rules = door.rules if "rules" in statement.invalid else values.get("rules", ())
    visits = admitted(allowed.but(rules=rules))
    # Only the dashboard admits machines to a private host.
    if "clients" not in withdrawn:
        visits |= admitted(door) - admitted(door.but(clients=frozenset()))
    return visits & _WITH_CLIENT if "private" in values else visits


def has_alarm(status, name):
    """Say whether the JSON of `pic status` has a missing or unverified protection for a host."""
    return any(
        problem.get("protection") in ("not-in-force", "unverified")
        for row in status.get("resources", ())
        if row["host"] == name
        for problem in row["problems"]
    )


class Intruders:
    """Knows whose each host is, and what was last deployed there."""

    def __init__(self, tenants, referee, revocations):
        self._tenants, self._referee, self._revocations = tenants, referee, revocations
        self._deployed, self._before, self._offered = {}, {}, set()
        # By host: the stack and the namespace that a register must have, and all that it may have.
        self._owner, self._claimants = {}, defaultdict(set)

    def deploying(self, offers):
        self._before, self._offered = self._referee.sights, {offer.host for offer in offers}

    def deployed(self, result, *, is_done):
        """Note what a deployment has left."""
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            claimants = {(case.stack, ask.namespace) for ask in case.asks if ask.door.enabled}
            self._claimants[host] |= claimants
            if case.record.stack != case.stack:
                continue
            if case.record.lost or claimants != {self._owner.get(host)}:
                self._owner.pop(host, None)
            live, held = case.live(sight), result.held.get(full_name(host), ())
            is_widened = host in self._offered or sight.visits - self._before[host].visits
            if is_widened or case.record.lost or (case.asks and "weakened" not in held):
                self._deployed.pop(host, None)
            if is_done and live and case.own(live) and not (held or case.may_be_kept(live)):
                self._remember(case, live)

    def _remember(self, case, live):
        (owner,) = live.backends
        self._owner[case.host] = case.stack, owner
        statements = [*self._read_asking(case, owner).values()]
        has_own_sso = live.door.sso and not ("sso" in case.record.edited or case.record.forgotten)
        has_default = has_own_sso and not live.is_shared and _wants_default(case, live)
        if has_default:
            statements.append(_DEFAULT_LOGIN)
        self._deployed[case.host] = _Deployed(live.key, statements, has_default)

    def find(self, *, taken, has_register, held=None):
        """Return the visits that get in against the annotations, by host.

        Args:
            taken: The host in `pic:takeOver`.
            has_register: Whether `pic status` finds the register.
            held: The verdicts that wait, by full name. None assumes that each lost login waits.
        """
        intruders = {}
        for host in (*WORDS, *PORTS):
            case, sight = self._referee.cases[host], self._referee.sights[host]
            if not sight.visits:
                continue
            live, remembers = case.live(sight), has_register and not case.record.lost
            if live is None:
                refused = self._refuse_at_foreign(case, sight, taken, remembers=remembers)
            elif host in PORTS:
                refused = self._refuse_at_port(case, live)
            elif remembers:
                is_held = held is None or "weakened" in held.get(full_name(host), ())
                refused = self._refuse_at_own(case, live, is_held=is_held)
            else:
                refused = self._refuse_without_register(case, live)
            if visits := sight.visits & refused:
                intruders[host] = visits
        return intruders

    def check(self, intruders, status, code):
        """Check the JSON of `pic status`. A watcher's status has no exit code."""
        referee = self._referee
        for host, visits in intruders.items():
            referee.met["a status is checked while an intruder gets in"] += 1
            # A key that lacks an action has its own exit code, and may leave no host to show.
            lacks_action = code == 5 and referee.forbidden
            if lacks_action and not status.get("resources"):
                continue
            if code not in (6, None) and not lacks_action:
                symptom = f"status ends with {code}"
            elif not has_alarm(status, full_name(host)):
                symptom = "status names no missing protection"
            else:
                continue
            detail = f"{in_words(visits)} at {referee.sights[host]}"
            referee.report(INVARIANT, host, [(symptom, detail)], "an intruder gets in, but ")

    def _read_asking(self, case, owner):
        own = [name for name in self._tenants.asking(case.host) if name.startswith(f"{owner}/")]
        return self._revocations.read_statements(case, own)

    def _refuse_at_own(self, case, live, *, is_held):
        if case.is_moving(live):
            return NOBODY
        statements = self._revocations.read_binding(case, live)
        named = set().union(*(each.parts | each.doubted for each in statements.values()))
        closings = [
            ask
            for ask in case.closings(live)
            if ask.door.blocked or not (live.door.has_login and case.lacks_move(ask.gateway, live))
        ]
        refused = _refuse_by_asks(closings)
        for author, statement in statements.items():
            withdrawn = self._revocations.list_set_parts(case.host, author) - named
            withdrawn -= case.record.edited.keys()
            if names_visitors(statements.values()):
                withdrawn |= {"clients", *FURTHER_LOGINS} - named
            refused |= admitted(live.door) - find_allowed(statement, live.door, withdrawn)
        deployed = self._deployed.get(case.host)
        if deployed is None or deployed.key != live.key or named & METHODS:
            return refused
        if not statements:
            return refused | _refuse_by_statements(deployed.statements, live.door)
        if is_held or (deployed.has_default_login and _wants_default(case, live)):
            logins = [statement for statement in deployed.statements if statement.methods]
            if not named and not any("blocked" in login.values for login in logins):
                refused |= _refuse_by_statements(logins, live.door)
        return refused

    def _refuse_without_register(self, case, live):
        # Only the address of the owner's Service tells pic whose the host is.
        is_direct = all(address.startswith("web.") for _, address, _ in live.targets)
        is_plain = is_direct and case.own(live) == case.asks
        refused = self._refuse_unrecorded(case, live, *live.backends)
        if refused and case.record.excuse(Excuse.MEMORY_LOST, applies=not (case.asks and is_plain)):
            return NOBODY
        return refused

    def _refuse_at_foreign(self, case, sight, taken, *, remembers):
        if case.host in PORTS or len(sight.lives) != 1 or sight.lives[0].stack:
            return NOBODY
        claimants = {(case.stack, ask.namespace) for ask in case.asks}
        if remembers and self._owner.get(case.host) in claimants:
            _, owner = self._owner[case.host]
        elif case.host == taken and len(claimants | self._claimants[case.host]) == 1 and claimants:
            owner = case.asks[0].namespace
        else:
            return NOBODY
        return self._refuse_unrecorded(case, sight.lives[0], owner)

    def _refuse_unrecorded(self, case, live, owner):
        """Judge a resource without the values of its passwords, which Pangolin never shows."""
        statements = []
        for statement in self._read_asking(case, owner).values():
            locks = {
                lock: getattr(live.door, lock) or value
                for lock, value in statement.values.items()
                if lock in LOCKS
            }
            statements.append(statement._replace(values=statement.values | locks))
        asks = [ask for ask in case.asks if ask.namespace == owner]
        refused = _refuse_by_asks(asks) | _refuse_by_statements(statements, live.door)
        return refused & admitted(live.door)

    def _refuse_at_port(self, case, live):
        (owner,) = live.backends
        if self._tenants.services.get(owner, {}).keys() & {"sso", "block-access"}:
            return _refuse_by_asks(case.closings(live))
        return NOBODY


def _refuse_by_statements(statements, door):
    return NOBODY.union(*(admitted(door) - find_allowed(each, door) for each in statements))


def _refuse_by_asks(asks):
    """Cover what no statement has, such as `require-login` and a key that sounds like a login."""
    if any(ask.door.blocked for ask in asks):
        return frozenset(VISITS)
    return NOBODY.union(*(ask.challenged for ask in asks if ask.door.enabled))


def _wants_default(case, live):
    if not case.settings.get("defaultLogin"):
        return False
    return not any(ask.named or ask.says_no_sso or ask.requires_login for ask in case.own(live))
