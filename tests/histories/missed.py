"""Checks the ninth invariant for each single filter of a proxy, whatever else its route has.

A filter is *missed* if pic has deployed a public route with it, and strangers now reach that route
without it. pic then warns until the loss is approved. A new login or external check replaces a
filter, and so does a new plugin that the settings do not trust.
"""

from tests.histories import serving
from tests.histories.invariants import is_told
from tests.histories.logins import WARNING
from tests.histories.steps import WORDS

_CHECKS = {"login", "check", "bouncer"}


class Missed:
    """Knows the filters that pic must remember of each host."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        # By host: the stack and the targets that it had, and the filters by route and path.
        self._places, self._known = {}, {host: {} for host in WORDS}

    def deploying(self, offers):
        """Forget what a deployment may accept, or cannot know."""
        approved = {it.host for it in offers}
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            is_elsewhere = self._places.get(host) != (case.stack, sight.targets)
            if host in approved or case.record.lost or is_elsewhere:
                self._known[host] = {}

    def deployed(self, result, review, *, is_done):
        """Check each host after a deployment. `review` returns the JSON of `pic diff`."""
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            routes = self._public_routes(case, sight)
            known = {
                place: before
                for place, before in self._known[host].items()
                if place in routes and not self._is_replaced(before, routes[place])
            }
            missed = {place: known[place] - routes[place] for place in known}
            if is_done and any(missed.values()):
                self._referee.met["strangers reach a route that has lost a filter"] += 1
                if not is_told(review, host, WARNING, result=result):
                    found = "nothing warns that a route has lost a filter", f"{missed}"
                    self._referee.report(9, host, [found])
            if is_done and not case.record.lost:
                known = {place: it | known.get(place, set()) for place, it in routes.items()}
            self._known[host], self._places[host] = known, (case.stack, sight.targets)

    def _public_routes(self, case, sight):
        """Return the filters of each route that alone has its path, and that strangers reach."""
        proxies = serving.proxies_at(sight.targets)
        is_read = all(serving.is_understood(self._tenants, it) for it in proxies)
        if not (case.live(sight) and is_read) or "rules" in case.record.edited:
            return {}
        paths = [it.path for it in serving.anywhere(self._tenants, case.host)]
        return {
            (it.name, it.path): {it.filter, it.beside} - {"", "harmless", "list"}
            for it in serving.served_at(self._tenants, case, sight)
            if paths.count(it.path) == 1 and serving.is_reached(sight, it)
        }

    def _is_replaced(self, before, now):
        new = now - before
        return bool(new & _CHECKS) or ("plugin" in new and "plugin" not in self._tenants.trusted)
