"""Checks the second invariant for each access annotation alone, after every undisturbed run.

That includes kept hosts, every hold, and a run that is refused for removing everything.

1. What a valid or deleted annotation takes away is gone. An invalid list counts item by item.
2. Whoever got in before still does, unless an annotation takes that away.
3. A host with a login gets no new backend while its sources share no login method.
"""

from collections import defaultdict
from dataclasses import dataclass, field

from tests.histories import dashboard, narrowing, serving
from tests.histories.doors import HAND, LOCKS, OPEN, STRANGERS, admitted, in_words
from tests.histories.exceptions import Excuse
from tests.histories.narrowing import LISTS, list_methods, list_parts
from tests.histories.statements import METHODS, has_access_key, read_statement
from tests.histories.steps import WORDS, full_name

_SYMPTOMS = dict.fromkeys(METHODS, "a removed login or an old password still works")
_SYMPTOMS |= dict.fromkeys(LISTS, "a removed member still gets in")
_SYMPTOMS["rules"] = "a stricter list of rules waits"


@dataclass
class Authors:
    """The objects that a host was deployed from, each with the parts that it has named.

    A source is as in `Tenants.source`, and a Gateway as in `steps.gateway_of`.

    Attributes:
        sure: What pic has to remember.
        possible: What it may remember.
        is_complete: Whether the last run has left no work for the next one.
    """

    sure: dict = field(default_factory=dict)
    possible: dict = field(default_factory=dict)
    is_complete: bool = False


class Revocations:
    """Knows who has set each part of a host's access."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        self._authors, self._before, self._edited = defaultdict(Authors), {}, {}
        # By host: whether an approval or a setting lets this run open it to strangers.
        self._may_open = {}

    def deploying(self, _offers):
        self._before = self._referee.sights
        for host in WORDS:
            record, authors = self._referee.records[host], self._authors[host]
            self._edited[host] = set(record.edited), record.named & record.edited.keys()
            self._may_open[host] = any(admitted(door) & STRANGERS for door in record.granted)
            if record.lost or record.is_moving or not self._before[host].lives:
                authors.sure, authors.is_complete = {}, False

    def deployed(self, result, *, is_undisturbed, is_deep):
        """Check each host after a deployment."""
        has_run = is_undisturbed and (result.code in (0, 6, 8) or result.would_remove_all)
        for host in WORDS:
            case, authors = self._referee.cases[host], self._authors[host]
            sight = self._referee.sights[host]
            live = case.live(sight)
            for author, statement in self.read_statements(case, self._tenants.asking(host)).items():
                authors.possible[author] = statement.parts.union(authors.possible.get(author, ()))
            is_judged = has_run and live and full_name(host) not in result.failed
            if not is_judged or sight.lives[1:] or live.is_shared or case.is_moving(live):
                authors.is_complete = False
                self._doubt(case)
                continue
            states = _list_states(case, live, result)
            if case.own(live) and not states:
                # The host is made from its present sources, so one that has left it has no say.
                self._doubt(case)
            self._referee.report(2, host, self._check_revoked(case, live, is_deep=is_deep))
            old = case.live(self._before[host])
            if old and (old.key, old.backends) == (live.key, live.backends):
                self._compare(case, old, live, states)
            self._remember(case, live, states)

    def list_set_parts(self, host, author):
        """Return the parts of a host that pic has to remember as those of an author."""
        return set(self._authors[host].sure.get(author, ()))

    def read_statements(self, case, ingresses):
        """Return the statements of some sources and of their Gateways, by author."""
        tenants, statements = self._tenants, {}
        for ingress in ingresses:
            namespace, gateway = ingress.partition("/")[0], tenants.parents[ingress]
            written = {tenants.source(ingress): tenants.all_ingresses[ingress]}
            if gateway and tenants.gateways[gateway].annotations is not None:
                written[gateway] = tenants.on_gateway(gateway)
            for author, annotations in written.items():
                statements[author] = read_statement(tenants, namespace, annotations, case.settings)
        return statements

    def _list_own(self, live):
        return [name for name in self._tenants.all_ingresses if name.split("/")[0] in live.backends]

    def _read_present(self, case, live):
        own = set(self._list_own(live)).intersection(self._tenants.asking(case.host))
        return self.read_statements(case, sorted(own))

    def read_binding(self, case, live):
        """Return the statements that pic has to read."""
        tenants, ingresses = self._tenants, []
        # A source that has left the host has no say beside one that asks for a login.
        has_heir = any(ask.door.has_login and not ask.is_flawed for ask in case.own(live))
        for ingress in self._list_own(live):
            annotations = tenants.all_ingresses[ingress]
            is_recorded = tenants.source(ingress) in self._authors[case.host].sure
            if ingress in tenants.asking(case.host):
                has_say = not case.lacks_move(tenants.parents[ingress], live)
                if has_say and (is_recorded or not case.record.lost):
                    ingresses.append(ingress)
            elif has_heir:
                continue
            elif is_recorded and has_access_key(annotations) and "enabled" not in annotations:
                ingresses.append(ingress)
        return self.read_statements(case, ingresses)

    def _read_possible(self, case, live):
        """Return the statements that pic may read."""
        tenants, possible = self._tenants, self._authors[case.host].possible
        ingresses = [name for name in self._list_own(live) if tenants.source(name) in possible]
        statements = self.read_statements(case, ingresses)
        (owner,) = live.backends
        for gateway in possible.keys() & tenants.gateways.keys():
            annotations = tenants.on_gateway(gateway)
            statements[gateway] = read_statement(tenants, owner, annotations, case.settings)
        return statements

    def _check_revoked(self, case, live, *, is_deep):
        authors, statements = self._authors[case.host], self.read_binding(case, live)
        sight, door = self._referee.sights[case.host], live.door
        # An operator's objects have only SSO and a block.
        if case.host in self._referee.elsewhere:
            return
        removable = set().union(*(authors.sure.get(author, ()) for author in statements))
        for author in authors.possible.keys() - statements.keys():
            if isinstance(author, str) or author[1].partition("/")[0] in live.backends:
                removable -= authors.possible[author]
        by_hand = {
            part for part, value in case.record.edited.items() if value == getattr(door, part)
        }
        by_hand |= {lock for lock, _ in case.record.forgotten if lock not in removable}
        if is_deep:
            by_hand -= removable & {"roles", "users"}
        said = [*statements.values()]
        for part, value in narrowing.find_revoked(door, said, removable=removable, by_hand=by_hand):
            if revoked := sight.visits - admitted(door.but(**{part: value})):
                yield _SYMPTOMS[part], f"{part}: {in_words(revoked)} at {sight}"
        yield from _check_closed(sight, door, said)
        is_wider = any(sight.visits - admitted(OPEN.but(**each.values)) for each in said)
        case.record.excuse(Excuse.MAY_WAIT, applies=is_wider and not by_hand)

    def _compare(self, case, old, live, states):
        referee = self._referee
        if admitted(live.door) and admitted(old.door) - admitted(live.door):
            referee.met.update(f"a host is narrowed while {state}" for state in states)
        # pic may finish an earlier run, or undo an edit in the dashboard.
        edited, repairable = self._edited[case.host]
        if repairable or not self._authors[case.host].is_complete or not admitted(old.door):
            return
        statements = [*self._read_possible(case, live).values()]
        if admitted(live.door):
            # A host that is made from its present sources keeps no login of a former one.
            is_remade = case.own(live) and not states
            logins = self._read_present(case, live).values() if is_remade else statements
            referee.report(2, case.host, self._check_login(case, old, live, [*logins], edited))
            referee.report(2, case.host, _check_rules(old.door, live.door, statements))
        elif self._is_blocked_for_list(case, live):
            referee.met["a proxy's list blocks a host that has given up its login"] += 1
        elif not (edited or self._may_block(case, old, statements)):
            referee.report(2, case.host, [("a host with a login goes offline", f"{live.door}")])
        referee.report(9, case.host, self._check_backends(case, old, live))

    def _check_login(self, case, old, live, statements, edited):
        # Beside a login from the dashboard, a source may give up its last one without a hold.
        others = edited.union(lock for lock, _ in case.record.forgotten) & list_methods(live.door)
        # With an approval, the default login replaces that of a source which names none.
        implied = others | {"sso"} if case.settings.get("defaultLogin") else others
        doubted = implied if case.own(live) else implied - others
        statements = [each._replace(doubted=each.doubted | doubted) for each in statements]
        # pic always sets the switch for SSO, so it may turn that off beside another login.
        fixed = (edited | others) - {"sso"} | self._find_orphaned(case, live)
        door = narrowing.find_lasting_login(old.door, live.door, statements, fixed=fixed)
        (owner,) = live.backends
        for lock in list_parts(door).intersection(LOCKS):
            # A lock follows its Secret, even if its Ingress is gone.
            is_usable = self._tenants.has_secret(owner, case.settings)
            if is_usable and getattr(door, lock) != HAND:
                door = door.but(**{lock: f"{owner}-{self._tenants.secrets[owner]}"})
        if list_methods(door):
            lasting = admitted(door) & admitted(old.door.but(rules=()))
            if lost := lasting - admitted(live.door.but(rules=())):
                detail = f"{in_words(lost)} when {old.door} becomes {live.door}"
                yield "a visitor is locked out whom no annotation removes", detail

    def _find_orphaned(self, case, live):
        """Return the parts that only deleted objects have set, unless the host is planned anew."""
        authors, present = self._authors[case.host], self._read_possible(case, live)
        if case.own(live):
            return set()
        parts = set().union(*authors.sure.values())
        return parts.difference(*(authors.possible.get(author, ()) for author in present))

    def _is_blocked_for_list(self, case, live):
        """Say whether a login has rightly gone, so that strangers would pass a proxy's list."""
        if live.door.has_login or not self._may_open[case.host]:
            return False
        return any(route.filter == "list" for route in serving.anywhere(self._tenants, case.host))

    def _may_block(self, case, old, statements):
        if not old.door.has_login or admitted(old.door) & STRANGERS or old.headers:
            return True
        # A host whose deletion would lose a disabled target is closed instead.
        if old.has_spare and not case.asks:
            return True
        # Once the loss of the login is approved, the block stands in for what these ask for.
        if any(ask.requires_login or ask.is_unclear or ask.loses_filter for ask in case.wishes):
            return True
        if self._cannot_be_written(case, old.door, statements):
            return True
        if case.record.forgotten or any(self._tenants.namespaces.values()):
            return True
        has_closing = any(each.values.keys() & {"blocked", "rules"} for each in statements)
        return has_closing or case.own(old) != case.asks

    def _cannot_be_written(self, case, door, statements):
        """Say whether only a block can do what the sources ask: privacy, no address or no path."""
        gateways = (self._tenants.gateways.get(ask.gateway) for ask in case.asks)
        has_no_path = any(gateway and not gateway.admits for gateway in gateways)
        is_private = any("private" in statement.values for statement in statements)
        return has_no_path or is_private or narrowing.empties_whitelist(door, statements)

    def _check_backends(self, case, old, live):
        logins = [each.methods for each in self._read_present(case, live).values() if each.methods]
        # SSO and a whitelist have the administrators in common.
        has_lock = any(methods <= LOCKS.keys() for methods in logins)
        if has_lock and old.door.has_login and old.targets and not METHODS.intersection(*logins):
            self._referee.met["the sources of a host share no login"] += 1
            added = {target[1:] for target in live.targets} - {target[1:] for target in old.targets}
            if dashboard.backends(added):
                yield "sources that share no login add a backend", f"{sorted(live.targets)}"

    def _doubt(self, case):
        """Drop the sources that a run may have replaced with others."""
        if case.asks:
            authors = self._authors[case.host]
            asking = self.read_statements(case, self._tenants.asking(case.host))
            authors.sure = {author: authors.sure[author] for author in authors.sure.keys() & asking}

    def _remember(self, case, live, states):
        authors = self._authors[case.host]
        authors.is_complete = True
        present = self._read_present(case, live)
        if present and not states:
            authors.sure = {author: each.parts for author, each in present.items()}
            authors.possible = dict(authors.sure)
            return
        if case.own(live):
            self._doubt(case)
        old = case.live(self._before[case.host])
        added = list_parts(live.door) - list_parts(old.door) if old else set()
        for author, statement in self.read_binding(case, live).items():
            authors.possible[author] = statement.parts.union(authors.possible.get(author, ()))
            if author in authors.sure:
                authors.sure[author] |= added & statement.parts


def _list_states(case, live, result):
    """Return the reasons for which a host may not be as its sources ask."""
    if result.would_remove_all:
        return ["the run is refused"]
    states = [f"held as {verdict}" for verdict in result.held.get(full_name(case.host), ())]
    if case.may_be_kept(live):
        states.append("kept")
    return states


def _check_closed(sight, door, statements):
    """Unlike `invariants.unclosed`, this covers sources that have lost their class or the name."""
    for statement in statements:
        if sight.visits and "blocked" in statement.values:
            yield "a block is not in force", f"{sight}"
        elif door == OPEN and statement.values.keys() & METHODS and "rules" not in statement.parts:
            yield "a first login is not in force", f"{sight}"


def _check_rules(before, after, statements):
    """Yield the visitors whom the rules stop, although neither the old nor the new list does."""
    lists = {
        statement.salvaged.get("rules", statement.values.get("rules", ()))
        for statement in statements
    }
    # Several lists may together keep everyone out.
    if len(lists) > 1:
        return
    # A rule tests one thing, so no list can admit "the office, if it is in NL".
    old, new = (_list_exception_kinds(rules) for rules in (before.rules, next(iter(lists), ())))
    if old and new and len(old | new) > 1 and after.rules not in lists:
        return
    lasting = admitted(after.but(rules=before.rules))
    lasting = lasting.intersection(*(admitted(after.but(rules=rules)) for rules in lists))
    if lost := lasting - admitted(after):
        yield "rules stop a visitor whom no list stops", f"{in_words(lost)} at {after}"


def _list_exception_kinds(rules):
    return {match for action, match, _ in rules if action != "DROP"}
