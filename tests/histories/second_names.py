"""Checks the ninth invariant for a new host beside one that relies on the dashboard.

That host has a login or an address list from there, or pic has blocked it since that login went.
Rules that leave it public make no new host wait.

If both are in one namespace, and share a source or a backend, the new host is public only with an
approval or within `pic:maxWeakened`. Once it waits, the removal of the other host changes nothing.

A live host that has kept strangers out needs an approval likewise, whatever the settings are.
"""

from tests.histories.doors import OPEN, STRANGERS, admitted
from tests.histories.exceptions import Excuse
from tests.histories.holds import limit
from tests.histories.steps import HOSTS, WORDS, full_name


class SecondNames:
    """Knows which host each new one would bypass."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        # By host: its targets, and the sources and backends with which it has got them.
        self._deployed = {}
        # By new host: the bypassed one in this run, and the same with its ties after the last run.
        self._bypassed, self._waiting = {}, {}
        # The hosts that pic has published, or has been free to publish.
        self._free = set()
        # The live hosts that keep strangers out, and not just by a block on a public host.
        self._shut = set()
        # By such a host: the one that it would bypass in this run.
        self._bypassed_by_shut, self._before = {}, {}
        # The hosts whose required login a run has found in the dashboard.
        self._relying = set()
        # Whether anything has happened so far for which a new host may wait.
        self._has_had_cause = False
        # By host: what each unfinished run may have registered, even if it has created nothing.
        self._registered = {host: [] for host in WORDS}

    def paused(self, hours):
        if hours >= 30 * 24:
            self._waiting.clear()

    def _list_ties(self, case):
        """Return the sources of a host and their backends, which are the routes' behind a proxy."""
        tenants, ties = self._tenants, set()
        for ingress in tenants.asking(case.host):
            namespace, last = ingress.partition("/")[0], tenants.filters.get(ingress)
            ties.add((namespace, tenants.source(ingress)))
            # A filter on the Service comes with a Service of its own.
            if not (last and last.on_service):
                ties.add((namespace, tenants.ports[ingress]))
        return ties

    def deploying(self, offers):
        """Note a deployment that gets the digests of some offers."""
        # Each of these holds shows the access that the new host would get.
        verdicts = "weakened", "moved", "shadowing", "shared"
        self._free |= {offer.host for offer in offers if offer.verdict in verdicts}
        self._bypassed = {}
        for host in WORDS:
            case = self._referee.cases[host]
            self._has_had_cause |= self._may_cause_wait(case)
            if self._referee.sights[host].lives or limit("weakened", case.settings, len(HOSTS)):
                self._free.add(host)
            if host in self._free or not case.asks:
                continue
            if other := self._find_bypassed(case):
                self._bypassed[host] = other
            else:
                self._free.add(host)
        self._compare_shut_hosts(offers)

    def _compare_shut_hosts(self, offers):
        self._shut -= {offer.host for offer in offers}
        self._bypassed_by_shut, self._before = {}, self._referee.sights
        for host in sorted(self._shut):
            case = self._referee.cases[host]
            live = case.live(self._before[host])
            if live is None or case.record.lost or case.record.edited:
                self._shut.discard(host)
            elif case.own(live) == case.asks and (other := self._find_bypassed(case)):
                self._bypassed_by_shut[host] = other
            elif not all(ask.door.blocked for ask in case.asks):
                # This run may approve an opening, which a later one finishes.
                self._shut.discard(host)

    def _check_shut_host(self, case, sight, *, is_settled):
        host, live = case.host, case.live(sight)
        if live is None:
            return
        if sight.visits & STRANGERS:
            self._shut.discard(host)
            other = self._bypassed_by_shut.get(host)
            if other and _is_public(live, sight):
                found = "a second name opens without an approval", f"{sight} beside {other}"
                self._referee.report(9, host, [found])
        elif is_settled and case.record.stack == case.stack:
            unblocked = live.door.but(blocked=False, enabled=True)
            if not (self._before[host].lives and admitted(unblocked) & STRANGERS):
                self._shut.add(host)

    def _find_bypassed(self, case):
        referee, ties = self._referee, self._list_ties(case)
        # With an operator, pic sees no dashboard. Of two namespaces, either may get the host.
        if case.host in referee.elsewhere or len({namespace for namespace, _ in ties}) != 1:
            return ""
        for other, (targets, other_ties) in self._deployed.items():
            record, sight = referee.records[other], referee.sights[other]
            if record.lost or record.stack != case.stack or not record.approved:
                continue
            if not sight.lives and self._waiting.get(case.host) == (other, ties):
                return other
            live = referee.cases[other].live(sight)
            if live is None or sight.targets != targets or ties.isdisjoint(other_ties):
                continue
            if self._relies_on_dashboard(referee.cases[other], live):
                return other
        return ""

    def _relies_on_dashboard(self, case, live):
        record, door = case.record, live.door
        login = record.find_dashboard_login(door)
        if login.has_login and not admitted(login.but(rules=door.rules)) & STRANGERS:
            return True
        is_by_hand = record.edited.get("rules") == door.rules and "rules" not in record.named
        if is_by_hand and _keeps_strangers_out(door.rules):
            is_unread = self._referee.forbidden == "listResourceRules"
            return not record.excuse(Excuse.NEVER_READ, applies=is_unread)
        is_required = any(ask.requires_login and not ask.named for ask in case.own(live))
        return case.host in self._relying and is_required and door.blocked and not door.has_login

    def _may_cause_wait(self, case):
        """Say whether a host is more than an ordinary one, whose rules may leave it public."""
        record, tenants = case.record, self._tenants
        if record.lost or record.edited.keys() - {"rules"} or tenants.filters:
            return True
        if any(ask.is_flawed or ask.is_proxied for ask in case.asks):
            return True
        # The new host may be its new name.
        if record.sources - set(map(tenants.source, tenants.asking(case.host))):
            return True
        return _keeps_strangers_out(record.edited.get("rules", ()))

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        referee = self._referee
        for host in WORDS:
            case, sight = referee.cases[host], referee.sights[host]
            other, held = self._bypassed.get(host), result.held.get(full_name(host), ())
            referee.met["a new host stands beside a protection from the dashboard"] += bool(other)
            if other and _is_public(case.live(sight), sight):
                found = (
                    "a new host bypasses a protection from the dashboard",
                    f"{sight} beside {other}",
                )
                referee.report(9, host, [found])
            doors = [ask.door for ask in case.asks]
            is_edited = any(earlier != doors for earlier in self._registered[host])
            if doors and not is_done:
                self._registered[host].append(doors)
            if (
                is_done
                and "weakened" in held
                and not (case.record.was_served or self._has_had_cause or is_edited)
            ):
                referee.report(9, host, [("a second name waits without a cause", f"{case.asks}")])
            self._waiting.pop(host, None)
            if other and is_done and "weakened" in held:
                self._waiting[host] = other, self._list_ties(case)
            if is_done and not (sight.lives or case.asks or held):
                self._free.discard(host)
            self._check_shut_host(case, sight, is_settled=is_done and not held)
            self._remember(case, sight, is_settled=is_done and not held)

    def _remember(self, case, sight, *, is_settled):
        live = case.live(sight)
        if live is None or not case.own(live):
            return
        ties = {tie for tie in self._list_ties(case) if tie[0] in live.backends}
        if is_settled and not any(ask.is_flawed for ask in case.asks):
            self._deployed[case.host] = sight.targets, ties
            self._relying.discard(case.host)
            if any(ask.requires_login and not ask.door.has_login for ask in case.asks):
                self._relying.add(case.host)
        elif case.host in self._deployed:
            # pic may have recorded the old sources or the new ones.
            targets, old_ties = self._deployed[case.host]
            self._deployed[case.host] = targets, old_ties & ties


def _keeps_strangers_out(rules):
    return not admitted(OPEN.but(rules=rules)) & STRANGERS


def _is_public(live, sight):
    """Say whether strangers get in, other than at single paths that a rule opens beside a login."""
    has_login = live is not None and live.door.has_login
    return sight.visits >= STRANGERS if has_login else bool(sight.visits & STRANGERS)
