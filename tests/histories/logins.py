"""Checks the ninth invariant for the logins and external checks of a proxy.

A login is *lost* if pic has deployed its route with it, and the route is now served without it.

1. pic warns while strangers reach such a route, and `pic status` fails. With
   `pic:foreignProtection: hold` it blocks the host, if the route is of the host's owner.
2. A host that returns, or leads elsewhere, does not open without the login until that is approved.
3. Nothing else about a login blocks a host, and the block ends with the loss.
"""

from collections import defaultdict

from tests.histories import serving
from tests.histories.asks import is_strict
from tests.histories.doors import OPEN
from tests.histories.exceptions import Excuse
from tests.histories.holds import limit
from tests.histories.invariants import is_told
from tests.histories.steps import HOSTS, WORDS, full_name

WARNING = "ProxyLoginLost"
_APPROVING = ("weakened", "moved", "lost")


class Logins:
    """Knows the logins that each host has had at its proxy."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        # By host: the routes whose login pic must remember, and those whose login it may remember.
        self._sure, self._possible = defaultdict(set), defaultdict(set)
        # The hosts that were public, and that only a lost login can have closed since.
        self._plain = {}
        self._before, self._approved = {}, set()

    def paused(self, hours):
        for host in WORDS:
            record = self._referee.records[host]
            if hours >= 30 * 24 and (self._referee.is_gone(host) or record.is_leaving):
                self._sure[host].clear()

    def deploying(self, offers):
        """Note a deployment that gets the digests of some offers."""
        self._before, self._approved = self._referee.sights, set()
        for offer in offers:
            if offer.verdict in _APPROVING and offer.host in WORDS:
                # A Gateway still has a route whose visitors Pangolin sends straight to the Service.
                passed = [it for it in offer.routes if self._tenants.ways.get(it.name) != ""]
                kept = {(it.name, it.path) for it in passed if it.has_login}
                sure = self._sure[offer.host]
                sure -= {it for it in sure if (it.name, it.path) not in kept}
                if offer.verdict == "lost" and offer.routes == self._anywhere(offer.host):
                    self._approved.add(offer.host)
        for host in WORDS:
            case = self._referee.cases[host]
            # pic counts a plugin that has replaced a login as a login.
            had_login = {it.name for it in self._possible[host]}
            self._possible[host].update(
                it
                for it in self._anywhere(host)
                if it.has_login
                or it.beside == "bouncer"
                or (it.filter == "plugin" and it.name in had_login)
            )
            if self._sure[host] and case.record.excuse(Excuse.MEMORY_LOST, applies=_is_new(case)):
                self._sure[host].clear()
            if self._plain.get(host) != self._before[host] or self._has_other_cause(case):
                self._plain.pop(host, None)

    def _anywhere(self, host):
        return serving.anywhere(self._tenants, host)

    def _has_other_cause(self, case):
        """Say whether something other than a lost login may block a host."""
        record = case.record
        if record.edited or record.lost or record.is_moving or not case.asks:
            return True
        if any(it.named or it.is_flawed or it.namespace != record.owner for it in case.wishes):
            return True
        return any(
            it.filter in ("list", "plugin")
            or serving.has_ignored_login(self._before[case.host], it)
            for it in self._anywhere(case.host)
        )

    def may_be_lost(self, case, namespace=""):
        """Say whether pic has a reason to call a login of a host lost, or one of a namespace."""
        had = {it.path for it in self._possible[case.host] if namespace in ("", it.namespace)}
        routes = [it for it in self._anywhere(case.host) if namespace in ("", it.namespace)]
        # The login of `/` was also in front of every path that had no route of its own.
        if "/" in had and not any(it.has_login for it in routes):
            return bool(routes)
        return any(it.path in had and not it.has_login for it in routes)

    def may_block(self, case):
        return is_strict(case.settings) and self.may_be_lost(case, case.record.owner)

    def _lost(self, case, sight):
        """Return the routes that a host serves without the login that they had."""
        tenants = self._tenants
        routes = serving.served_at(tenants, case, sight)
        if not serving.proxies_at(sight.targets):
            direct = [it for it in tenants.asking(case.host) if not tenants.ways[it]]
            own = [it for it in self._sure[case.host] if it.namespace in sight.backends]
            return {it for it in own if it.name in direct}
        # `missed` checks whether a filter that has taken the place of the login may replace it.
        filtered = {it.path for it in routes if it.filter not in ("", "harmless")}
        bare = {(it.name, it.path): it for it in routes if it.path not in filtered}
        lost = set()
        for old in self._sure[case.host]:
            now = bare.get((old.name, old.path))
            is_replaced = now and now.beside == "bouncer" and old.beside != "bouncer"
            if now and not is_replaced:
                lost.add(old)
        return lost

    def deployed(self, result, review, *, is_done, is_deep):
        """Check each host after a deployment. `review` returns the JSON of `pic diff`."""
        referee = self._referee
        for host in WORDS:
            case, sight = referee.cases[host], referee.sights[host]
            held = result.held.get(full_name(host), set())
            lost = self._lost(case, sight) if case.live(sight) else set()
            reached = sorted(it for it in lost if serving.is_reached(sight, it))
            if reached and self._has_new_way(host):
                if not limit("weakened", case.settings, len(HOSTS)):
                    found = "a host returns or moves without the login of its proxy", f"{reached}"
                    referee.report(9, host, [found])
                self._sure[host] -= lost
                continue
            is_known = is_deep or "rules" not in case.record.edited
            if is_done and is_known and case.live(sight):
                if host in self._approved:
                    self._possible[host] &= self._anywhere(host)
                referee.report(9, host, self._unnoticed(case, sight, reached, result, review))
                referee.report(9, host, self._blocked(case, sight, held))
                self._remember(case, sight, lost, held)
            elif case.stack == case.record.stack:
                self._doubt(case, sight)

    def _has_new_way(self, host):
        before, after = self._before[host], self._referee.sights[host]
        # A resource that was renamed in the dashboard, or has lost its site, has not returned.
        if self._referee.records[host].is_displaced or (before.lives and not before.targets):
            return False
        ways = [serving.proxies_at(it.targets).keys() for it in (before, after)]
        return not before.lives or ways[0] != ways[1]

    def _unnoticed(self, case, sight, reached, result, review):
        if not reached:
            return
        self._referee.met["strangers reach a route that has lost its login"] += 1
        # An external check that leaves another one behind only warns.
        checked = {it.name for it in self._anywhere(case.host) if it.beside == "bouncer"}
        blocking = [it for it in reached if it.filter == "login" or it.name not in checked]
        if is_strict(case.settings) and any(it.namespace in sight.backends for it in blocking):
            yield "a host that has lost the login of its proxy is not blocked", f"{reached}"
        elif not is_told(review, case.host, WARNING, result=result):
            yield "nothing warns that a host has lost the login of its proxy", f"{reached}"

    def _blocked(self, case, sight, held):
        if case.host not in self._plain or not sight.lives[0].door.blocked:
            return
        self._referee.met["a lost login blocks a host"] += 1
        # A host that loses its block counts as new, so another route may keep it closed.
        is_shared = "shared" in held and not self._before[case.host].visits
        if not (self.may_block(case) or is_shared or self._leaves_proxy(case, sight)):
            yield "a host is blocked although no route of its owner has lost a login", f"{sight}"

    def _leaves_proxy(self, case, sight):
        asking = set(self._tenants.asking(case.host))
        return not asking <= {it.name for it in serving.served_at(self._tenants, case, sight)}

    def _remember(self, case, sight, lost, held):
        """Note what a complete run has read of a live host."""
        host, tenants = case.host, self._tenants
        proxies = serving.proxies_at(sight.targets)
        if proxies and (sight.lives[0].door == OPEN or host in self._plain):
            self._plain[host] = sight
        if held.intersection(("removed", "outside", "moved")) or self._leaves_proxy(case, sight):
            self._doubt(case, sight)
            return
        # A login that ends while Pangolin keeps strangers out is no loss.
        sure = {it for it in lost if serving.is_reached(sight, it) or host in self._plain}
        is_read = all(serving.is_understood(tenants, it) for it in proxies)
        if is_read and not any(it.is_flawed for it in case.asks):
            routes = serving.served_at(tenants, case, sight)
            # A login does not protect a path at which the proxy may choose an open route.
            open_paths = {it.path for it in routes if not it.has_login}
            sure.update(it for it in routes if it.path not in open_paths)
        self._sure[host] = sure

    def _doubt(self, case, sight):
        """Drop the logins that a run may have seen end without a loss."""
        if not sight.lives:
            return
        routes, sure = self._anywhere(case.host), self._sure[case.host]
        kept = {(it.name, it.path) for it in routes if it.has_login}
        lost = {it for it in self._lost(case, sight) if serving.is_reached(sight, it)}
        # While no source asks for the host, pic keeps what it knows of it.
        if case.asks:
            sure &= lost | {it for it in sure if (it.name, it.path) in kept}

    def passed_status(self):
        """Check that no login is lost while `pic status` ends with 0."""
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            if not case.live(sight) or _is_new(case) or self._referee.forbidden:
                continue
            if lost := [it for it in self._lost(case, sight) if serving.is_reached(sight, it)]:
                found = "a host has lost the login of its proxy", f"{sorted(lost)}"
                self._referee.report(4, host, [found], "status ends with 0, but ")


def _is_new(case):
    """Say whether pic may know nothing of a host."""
    record = case.record
    return bool(record.lost) or not record.approved or record.owner == "hand"
