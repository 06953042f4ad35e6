"""Checks the ninth invariant for a new host beside one that has a login from the dashboard.

If both are in one namespace, and share a source or a backend, the new host is public only with an
approval or within `pic:maxWeakened`. Once it waits, the removal of the other host changes nothing.
"""

from tests.histories.doors import STRANGERS, admitted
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
            if self._referee.sights[host].lives or limit("weakened", case.settings, len(HOSTS)):
                self._free.add(host)
            if host in self._free or not case.asks:
                continue
            if other := self._find_bypassed(case):
                self._bypassed[host] = other
            else:
                self._free.add(host)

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
            login = record.find_dashboard_login(live.door)
            if login.has_login and not admitted(login.but(rules=live.door.rules)) & STRANGERS:
                return other
        return ""

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        referee = self._referee
        for host in WORDS:
            case, sight = referee.cases[host], referee.sights[host]
            other, held = self._bypassed.get(host), result.held.get(full_name(host), ())
            referee.met["a new host stands beside a login from the dashboard"] += bool(other)
            if other and sight.visits & STRANGERS:
                found = "a new host bypasses a login from the dashboard", f"{sight} beside {other}"
                referee.report(9, host, [found])
            self._waiting.pop(host, None)
            if other and is_done and "weakened" in held:
                self._waiting[host] = other, self._list_ties(case)
            if is_done and not (sight.lives or case.asks or held):
                self._free.discard(host)
            self._remember(case, sight, is_settled=is_done and not held)

    def _remember(self, case, sight, *, is_settled):
        live = case.live(sight)
        if live is None or not case.own(live):
            return
        ties = {tie for tie in self._list_ties(case) if tie[0] in live.backends}
        if is_settled and not any(ask.is_flawed for ask in case.asks):
            self._deployed[case.host] = sight.targets, ties
        elif case.host in self._deployed:
            # pic may have recorded the old sources or the new ones.
            targets, old_ties = self._deployed[case.host]
            self._deployed[case.host] = targets, old_ties & ties
