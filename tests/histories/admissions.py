"""Checks the twelfth invariant after every run, also after one that fails or is killed.

A run admits only visitors who got in before, or whom the present annotations admit under present
names. No approval and no setting excuses that, so the ledger has no say here.

1. A former or shared name keeps a member who is on the list of the host, or of the host that the
   source had before. It brings nobody back.
2. A part that no annotation names may stay as it was before the run, and a lock follows its Secret.
3. The sources of one host may each contribute a part. But if one of them asks for SSO alone, a new
   host gets no other kind of login.
"""

from collections import defaultdict
from itertools import product

from tests.histories.doors import LOCKS, OF_TENANTS, OPEN, Door, admitted, in_words
from tests.histories.exceptions import Excuse
from tests.histories.ledger import asked_doors
from tests.histories.steps import WORDS, full_name

INVARIANT = 12
SYMPTOM = "a run admits a visitor whom no present annotation admits"
_MEMBERS = ("roles", "users")
_OTHER_LOGINS = (*LOCKS, "whitelist")


def _list_values(doors):
    """Return each part of some doors with its value."""
    return {pair for door in doors for pair in door.parts().items()}


def _list_doors(sight):
    return [live.door for live in sight.lives]


def _drop_admitted(visits, values):
    """Return the visits that no door admits which is made of some values."""
    by_part = ([value for name, value in values if name == part] for part in Door._fields)
    for combination in product(*by_part):
        visits -= admitted(Door(*combination))
        if not visits:
            break
    return visits


def _asks_for_sso_alone(ask):
    is_plain = not (ask.is_flawed or ask.gateway or ask.door.but(sso=False).has_login)
    return is_plain and ask.door.sso


def _keep_members(asks, values):
    """Return the lists that some sources ask for, if the members in some values are deployed."""
    deployed = set().union(*(value for part, value in values if part in _MEMBERS))
    return {
        (part, getattr(ask.door, part) - (ask.outdated - deployed))
        for ask in asks
        for part in _MEMBERS
    }


class Admissions:
    """Knows what the dashboard and unfinished runs have taken from each host.

    All *values* here are pairs of a part and its value.
    """

    def __init__(self, tenants, referee, revocations):
        self._tenants, self._referee, self._revocations = tenants, referee, revocations
        self._before = self._left = referee.sights
        # By host: the values that a run had left, and that someone else has replaced or deleted.
        self._undone = defaultdict(set)
        # By host: the values that unfinished runs have found there, or were asked for.
        self._unfinished = defaultdict(set)

    def note_rename(self, host):
        """Note that the dashboard takes a resource from its host, to which pic may return it."""
        if host in WORDS:
            self._undone[host] |= _list_values(_list_doors(self._referee.sights[host]))

    def deploying(self, _offers):
        self._before = self._referee.sights
        for host in WORDS:
            left, found = _list_doors(self._left[host]), _list_doors(self._before[host])
            self._undone[host] |= _list_values(left) - _list_values(found)

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        referee = self._referee
        self._left = referee.sights
        for host in WORDS:
            held = result.held.get(full_name(host))
            found = self._check_host(referee.cases[host], held, is_done=is_done)
            referee.report(INVARIANT, host, found)
        for host in WORDS:
            is_held = full_name(host) in result.held
            self._remember(referee.cases[host], is_done=is_done, is_held=is_held)

    def _remember(self, case, *, is_done, is_held):
        host, sight = case.host, self._referee.sights[case.host]
        if not is_done:
            found = _list_values(_list_doors(self._before[host]))
            self._unfinished[host] |= found | self._list_asked(case.asks, found)
        elif case.live(sight) and sight.visits:
            self._unfinished[host].clear()
            # An approval may bring back a member whose return is held, also by a shared name.
            edited = {*case.record.edited, *(_MEMBERS if is_held else ())}
            self._undone[host] = {pair for pair in self._undone[host] if pair[0] in edited}

    def _check_host(self, case, held, *, is_done):
        before, after = self._before[case.host], self._referee.sights[case.host]
        visits = after.visits - before.visits
        if not visits:
            return
        self._referee.met["a run admits further visitors"] += 1
        asks = [ask for ask in case.asks if ask.door.enabled]
        own = [ask for ask in asks if ask.namespace in after.backends]
        if not (case.record.may_move or case.record.is_moving):
            asks = own
        hosts = self._list_hosts_of_sources(case)
        found = _list_values(door for host in hosts for door in _list_doors(self._before[host]))
        unnamed = set(Door._fields)
        if own:
            unnamed -= frozenset.intersection(*(ask.named for ask in own))
        values = self._list_asked(asks, found) | {pair for pair in found if pair[0] in unnamed}
        if not found and any(map(_asks_for_sso_alone, own)):
            # The other source's door has no SSO, which without its own login would admit anyone.
            values = {pair for pair in values if pair[0] not in (*_OTHER_LOGINS, "sso")}
            values |= {("sso", True), *((part, getattr(OPEN, part)) for part in _OTHER_LOGINS)}
        visits = _drop_admitted(visits, self._rotate_locks(values))
        for excuse, excused in self._list_excused(case, hosts, found, held, is_done=is_done):
            if visits and excused:
                values |= excused | _keep_members(asks, excused | found)
                rest = _drop_admitted(visits, self._rotate_locks(values))
                case.record.excuse(excuse, applies=rest != visits)
                visits = rest
        if visits:
            asked = [ask.door for ask in asks]
            yield SYMPTOM, f"{in_words(visits)} when {before} becomes {after}, and asked is {asked}"

    def _list_hosts_of_sources(self, case):
        """Return a host, and those that its sources have asked for, which may be its old names."""
        asking = self._tenants.asking(case.host)
        return {case.host}.union(*(self._tenants.asked[ingress] for ingress in asking))

    def _list_asked(self, asks, found):
        values = _list_values(asked_doors(asks))
        return {pair for pair in values if pair[0] not in _MEMBERS} | _keep_members(asks, found)

    def _rotate_locks(self, values):
        """Add the present value of each Secret whose older value is among some values."""
        rotated = set(values)
        for part, value in values:
            if part in LOCKS and value in OF_TENANTS:
                namespace = value.partition("-")[0]
                rotated.add((part, f"{namespace}-{self._tenants.get_secret_version(namespace)}"))
        return rotated

    def _list_excused(self, case, hosts, found, held, *, is_done):
        """Yield each exception with the further values that it allows."""
        lives = self._referee.sights[case.host].lives
        yield Excuse.REPAIRED, set().union(*(self._undone[host] for host in hosts))
        # pic makes no share link, but a renamed resource returns to its host with one.
        by_hand = {pair for pair in found if pair[0] in case.record.edited} | {("link", True)}
        yield Excuse.BY_HAND, by_hand
        if any(live.is_shared for live in lives):
            yield Excuse.SHARED_POLICY, found
        if held or any(map(case.may_be_kept, lives)):
            yield Excuse.MAY_WAIT, found
        if not is_done:
            # A new resource has Pangolin's own login until the run has written its access.
            yield Excuse.NOT_RUN, found | {("sso", True)}
        yield Excuse.NOT_RUN, self._list_finished(case, hosts)

    def _list_finished(self, case, hosts):
        """Return the values with which a run may finish a failed one, as nothing has undone them.

        A source undoes whatever it no longer asks for, unless that annotation is invalid.
        """
        values = set().union(*(self._unfinished[host] for host in hosts))
        backends = self._referee.sights[case.host].backends
        asks = [ask for ask in case.asks if ask.namespace in backends and ask.door.enabled]
        if not asks:
            return values
        own = [name for name in self._tenants.asking(case.host) if name.split("/")[0] in backends]
        statements = self._revocations.read_statements(case, own).values()
        invalid = set().union(*(statement.invalid for statement in statements))
        return {pair for pair in values if pair[0] in invalid} | _keep_members(asks, values)
