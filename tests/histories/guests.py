"""Checks the fourteenth invariant for the visitors of a host. It is the reverse of `admissions`.

1. If its sources are sound and nothing is held, whoever they all admit gets in.
2. While a change waits, whoever got in before and is still admitted gets in.
3. If its resource was deleted and a source still asks for it, it returns, or the run is not green.

`blocks` and `revocations` say when the manual announces a block.
"""

from tests.histories import serving, strange_keys
from tests.histories.asks import MISSPELT_KEYS
from tests.histories.doors import HAND, NOBODY, OPEN, STRANGERS, admitted, in_words, lacks_ending
from tests.histories.exceptions import Excuse
from tests.histories.narrowing import list_parts
from tests.histories.steps import WORDS, full_name

INVARIANT = 14
_OF_SSO = {"sso", "roles", "users"}


class Guests:
    """Knows the hosts that the stacks have had online."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        self._before = referee.sights
        # By host: the stack and the namespace for which the last complete run has left it online.
        self._online, self._last_sights = {}, {}
        # The hosts with an edit from the dashboard, which the present run may undo.
        self._edited = set()
        # The hosts whose protection pic may take for the dashboard's, since it has lost its memory.
        self._forgotten = set()
        # By host: what the sources asked for in the runs since the last complete one.
        self._attempted = {}
        # The hosts that one of those runs was to narrow for an Ingress without pic's class.
        self._narrowed = set()

    def deploying(self, _offers):
        self._before = self._referee.sights
        records, sights = self._referee.records, self._before
        self._edited = {host for host in WORDS if records[host].edited}
        self._forgotten |= {host for host in WORDS if records[host].lost == "both"}
        self._forgotten -= {host for host in WORDS if not sights[host].lives}

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        referee = self._referee
        for host in WORDS:
            case, sight = referee.cases[host], referee.sights[host]
            if is_done and self._is_judged(case, sight):
                referee.met["the guests of a host are checked"] += 1
                is_held = full_name(host) in result.held
                referee.report(INVARIANT, host, self._check_guests(case, sight, is_held=is_held))
            self._attempted[host] = [] if is_done else [*self._attempted.get(host, ()), *case.asks]
            if is_done:
                self._narrowed.discard(host)
            elif host in map(self._tenants.named, self._tenants.deselected):
                self._narrowed.add(host)
            if is_done and self._is_lost(case, sight):
                referee.met["a deleted resource cannot return"] += 1
                if result.code == 0:
                    found = "a lost host stays away in a green run", f"{case.asks}"
                    referee.report(INVARIANT, host, [found])
            elif is_done and sight.visits and (live := case.live(sight)):
                self._online[host] = case.stack, live.backends
                self._last_sights[host] = sight
            else:
                self._online.pop(host, None)

    def _is_lost(self, case, sight):
        if sight.lives or self._before[case.host].lives or case.record.lost:
            return False
        owners = {ask.namespace for ask in case.asks}
        is_wanted = all(ask.door.enabled and not ask.door.blocked for ask in case.asks)
        has_gateway = case.record.gateway or any(ask.gateway for ask in case.asks)
        is_own = self._online.get(case.host) == (case.stack, owners)
        return is_own and is_wanted and not has_gateway

    def _is_judged(self, case, sight):
        record, asks = case.record, case.asks
        if not asks or case.wishes != asks or case.host in self._referee.elsewhere:
            return False
        if record.lost or record.is_moving or case.host in self._edited or record.owner == HAND:
            return False
        if {ask.namespace for ask in asks} != {record.owner or asks[0].namespace}:
            return False
        if record.stack not in ("", case.stack) or sight.lives[1:]:
            return False
        if any(live.is_shared or live.stack != case.stack for live in sight.lives):
            return False
        return _can_be_merged(asks) and not self._has_announced_outage(case)

    def _has_announced_outage(self, case):
        """Say whether the manual has a reason to refuse or block a host, whoever is admitted."""
        tenants = self._tenants
        asking = tenants.asking(case.host)
        if any(strange_keys.has_any(tenants.ingresses[it], strange_keys.DOUBTFUL) for it in asking):
            return True
        if tenants.namespaces[case.asks[0].namespace]:
            return True  # A protection on the Namespace is a misplaced one.
        routes = serving.anywhere(tenants, case.host)
        if any(route.filter or route.beside or not route.asks for route in routes):
            return True
        for ask in case.asks:
            # `unapplied` and `routing` check which paths such a sign closes.
            has_sign = (ask.loses_filter and ask.is_public) or lacks_ending(ask.door)
            is_unsure = has_sign or ask.is_unclear or ask.is_unmet or ask.outdated
            has_default_login = case.settings.get("defaultLogin") and not ask.door.has_login
            # A mistake beside a Gateway's annotations, or a Gateway that admits no route.
            if is_unsure or has_default_login or (ask.gateway and ask.is_flawed):
                return True
            # An `allow` of a Gateway does not skip the login of its route, or the reverse.
            if tenants.on_gateway(ask.gateway) and ask.door.rules:
                return True
        return len(asking) != len(case.asks)

    def _check_guests(self, case, sight, *, is_held):
        doors = [ask.door for ask in case.asks]
        if is_held or any(ask.is_flawed for ask in case.asks):
            guests = self._find_lasting_guests(case, sight, is_held=is_held)
        else:
            guests = frozenset.intersection(*map(admitted, doors))
        parts = frozenset().union(*(list_parts(live.door) for live in sight.lives))
        unnamed = parts.difference(*(ask.named for ask in case.asks))
        if case.record.excuse(
            Excuse.MEMORY_LOST, applies=case.host in self._forgotten and bool(unnamed)
        ):
            return
        if kept_out := guests - sight.visits:
            yield "a visitor whom the sources admit is kept out", f"{in_words(kept_out)} at {sight}"

    def _find_lasting_guests(self, case, sight, *, is_held):
        """Return the visitors whom a waiting host has to keep."""
        before = self._before[case.host]
        if not before.lives and self._must_return(case, is_held=is_held):
            before = self._last_sights[case.host]
        is_unsure = not before.visits or case.host in self._narrowed
        if is_unsure or self._may_go_down(case, before, is_held=is_held):
            return NOBODY
        old, guests = before.lives[0].door, before.visits
        # The old sources are those that a killed run has noted in the register.
        attempted = [ask.door for ask in self._attempted.get(case.host, ())]
        for door in attempted:
            guests &= admitted(door)
        now = sight.lives[0].door if sight.lives else old
        for ask in case.asks:
            guests &= self._find_promised(case.host, ask.door)
            # Each annotation is judged alone, and `revocations` checks an edited list of rules.
            for door in (old, *attempted):
                if ask.door.rules != door.rules:
                    guests &= admitted(ask.door.but(rules=now.rules))
                    guests &= admitted(door.but(rules=now.rules))
            if now.blocked and not set(old.rules) <= set(ask.door.rules):
                return NOBODY
        return guests

    def _find_promised(self, host, door):
        """Return whom a door admits, less the administrators whom a misspelt key may let in."""
        sources = map(self._tenants.ingresses.get, self._tenants.asking(host))
        has_misspelt_key = any(MISSPELT_KEYS.keys() & annotations for annotations in sources)
        other = door.but(sso=False)
        return admitted(other if has_misspelt_key and other.has_login else door)

    def _must_return(self, case, *, is_held):
        """Say whether a deleted host has to return at once, as only further members are held."""
        last = self._last_sights.get(case.host)
        if not (is_held and last and case.host in self._online) or case.asks[1:]:
            return False
        (ask,), old = case.asks, last.lives[0].door
        has_same_login = old.sso and ask.door == old.but(roles=ask.door.roles, users=ask.door.users)
        is_wider = old.roles <= ask.door.roles and old.users <= ask.door.users
        return has_same_login and is_wider and not (ask.is_flawed or ask.is_proxied)

    def _may_go_down(self, case, before, *, is_held):
        """Say whether the manual lets pic block or remove a host that waits."""
        tenants, old = self._tenants, before.lives[0].door
        asking = tenants.asking(case.host)
        # A route has had a filter, which may have been its login, also if the route is gone.
        has_asked = any(case.host in tenants.asked.get(route, ()) for route in tenants.filters)
        if is_held and (has_asked or tenants.beside):
            return True
        if any(tenants.has_forbidden_address(it, case.settings) for it in asking):
            return True
        if any(ask.door.private != old.private for ask in case.asks):
            return True
        lacks_protection = any(ask.wants_protection or "rules" in ask.named for ask in case.asks)
        has_invalid = any(ask.is_flawed for ask in case.asks)
        return has_invalid and lacks_protection and bool(before.visits & STRANGERS)


def _can_be_merged(asks):
    """Say whether the manual admits exactly those whom each source admits.

    It admits fewer for different lists of rules, and for different kinds of login.
    """
    closing = [ask for ask in asks if ask.door != OPEN]
    if len({ask.door for ask in closing}) <= 1:
        return not (asks[1:] and any(ask.door.private for ask in asks))
    return all(ask.named <= _OF_SSO for ask in closing)
