"""Checks what an ingress controller or a Gateway adds to the invariants.

The proxy serves every route of a host, and sees the address of the tunnel. So:

1. No run leads strangers around a login or an address list of the proxy without an approval.
2. No stranger reaches a route with an address list, or a new route of the owner with something
   unknown that nobody has approved.
3. A host begins to lead to a route that has not agreed, or has something unknown, only with an
   approval. Nothing else that is unknown blocks a host, and no change of its way removes it.
4. pic warns while strangers reach such a route without an approval.
"""

from collections import Counter, defaultdict
from typing import NamedTuple

from tests.histories import serving
from tests.histories.doors import STRANGERS
from tests.histories.exceptions import Excuse
from tests.histories.holds import limit
from tests.histories.steps import HOSTS, NAMESPACES, WORDS, full_name

_WARNINGS = {
    "has not agreed": ("SharedUnapproved",),
    "has something unknown": ("SharedUnapproved", "UnknownFilter"),
}


class _Settled(NamedTuple):
    """A host after a complete run: its sight, the routes of its proxy, and those of all proxies."""

    sight: object
    served: set
    existing: set


class Proxies:
    """Knows which routes each host may expose.

    Attributes:
        met: How often a history has reached each of the cases above.
    """

    def __init__(self, server, tenants, referee):
        self._server, self._tenants, self._referee = server, tenants, referee
        self._approved, self._may_open = defaultdict(set), set()
        self._before, self._led, self._settled = {}, {}, {}
        self.met = Counter()

    def deploying(self, offers):
        """Note a deployment that gets the digests of some offers."""
        for offer in offers:
            if offer.verdict == "shared":
                self._approved[offer.host] |= offer.routes
            elif offer.verdict == "weakened":
                self._may_open.add(offer.host)
        self._before = self._referee.sights
        for host in WORDS:
            self._led[host] = serving.proxies_at(
                [*self._before[host].targets, *self._renamed(host)]
            )
            record = self._referee.records[host]
            if host in self._settled and record.excuse(
                Excuse.MEMORY_LOST, applies=bool(record.lost)
            ):
                del self._settled[host]

    def _renamed(self, host):
        """A resource that was renamed in the dashboard still sends the proxy its old host."""
        rows = self._server.store.resources.values()
        names = [it["fullDomain"] for it in rows if it.get("setHostHeader") == full_name(host)]
        return [it for it in self._server.routes if it.host in names] if names else []

    def deployed(self, review, *, is_done, is_deep):
        """Check each host after a deployment. `review` returns the JSON of `pic diff`."""
        report = self._referee.report
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            report(3, host, self._begun(case, sight))
            last = self._settled.pop(host, None)
            if last and last.sight != self._before[host]:
                last = None
            if last:
                report(1, host, self._led_around(case, sight, last))
            # Only a deep read finds a rule from the dashboard, which may open a login.
            is_known = is_deep or "rules" not in case.record.edited
            if not (is_done and is_known and all(it.stack == case.stack for it in sight.lives)):
                continue
            report(3, host, self._dropped(case, sight, last))
            report(2, host, self._bypassed(case, sight))
            report(4, host, self._unreported(case, sight, review))
            if last and last.sight.targets == sight.targets and last.sight.visits >= STRANGERS:
                self._check_unknown(case, sight, last)
            existing = {it.name for it in serving.anywhere(self._tenants, host)}
            self._settled[host] = _Settled(sight, self._served(case, sight), existing)
            self._may_open.discard(host)

    def _served(self, case, sight):
        read = case.settings["namespaces"] or NAMESPACES
        return {
            route
            for proxy in serving.proxies_at(sight.targets)
            for route in serving.served(self._tenants, case.host, proxy)
            if route.namespace in read
        }

    def _unapproved(self, case, sight, routes):
        """Yield the routes that need an approval and have none, each with the cause."""
        approved = self._approved[case.host]
        for route in sorted(routes):
            filters = {it.filter for it in approved if it.name == route.name}
            if not filters and (route.is_off or route.namespace not in sight.backends):
                yield route, "has not agreed"
            elif route.filter == "plugin" and "plugin" not in filters and _reach(sight, route):
                yield route, "has something unknown"

    def _begun(self, case, sight):
        for proxy in sorted(serving.proxies_at(sight.targets).keys() - self._led[case.host].keys()):
            self.met["a host begins to lead to a proxy"] += 1
            read = case.settings["namespaces"] or NAMESPACES
            routes = serving.served(self._tenants, case.host, proxy)
            # One approval covers the namespaces that pic does not read.
            if self._approved[case.host]:
                routes = {it for it in routes if it.namespace in read}
            for route, cause in self._unapproved(case, sight, routes):
                yield f"a host begins to expose a route that {cause}", f"{route} at {proxy}"

    def _led_around(self, case, sight, last):
        if case.host in self._may_open or limit("weakened", case.settings, len(HOSTS)):
            return
        tenants, proxies = self._tenants, serving.proxies_at(last.sight.targets)
        for route in sorted(last.served):
            # A tenant who removes the filter or the route opens nothing by means of pic.
            is_same = (
                route.name in tenants.ingresses and tenants.filter_of(route.name) == route.filter
            )
            if not (route.asks and is_same and route.filter in ("login", "list")):
                continue
            # pic claims no login for a controller that it does not know.
            if tenants.ways[route.name] or (route.filter, *proxies) == ("login", "controller-blue"):
                continue
            self.met["a route with a login or a list leaves its proxy"] += 1
            is_direct = sight.backends == {route.namespace} and not serving.proxies_at(
                sight.targets
            )
            if is_direct and _reach(sight, route) and tenants.is_asking(route.name, case.host):
                yield f"strangers are led around the {route.filter} of a proxy", f"{route}"

    def _dropped(self, case, sight, last):
        if last is None or sight.lives or not serving.proxies_at(last.sight.targets):
            return
        own = [it for it in case.asks if it.namespace in last.sight.backends and it.door.enabled]
        if own and own == case.asks:
            yield "a host leaves its proxy and is removed although its owner asks", f"{last.sight}"

    def _bypassed(self, case, sight):
        for route in sorted(self._served(case, sight)):
            if route.filter == "list":
                self.met["a live host has an address list"] += 1
                # Under a shared policy too, since pic can block there.
                if _reach(sight, route):
                    yield "an allow list admits the internet", f"{route} at {sight}"

    def _unreported(self, case, sight, review):
        for route, cause in self._unapproved(case, sight, self._served(case, sight)):
            if _reach(sight, route):
                self.met[f"a public route {cause}"] += 1
                told = {(it["reason"], it["host"]) for it in review().get("notices", ())}
                if told.isdisjoint((it, full_name(case.host)) for it in _WARNINGS[cause]):
                    yield f"nothing warns of a public route that {cause}", f"{route} at {sight}"

    def _check_unknown(self, case, sight, last):
        """Check a host that was public at the same proxy after the last run."""
        host, report = case.host, self._referee.report
        unknown = {it for it in self._served(case, sight) if it.filter == "plugin"}
        for route in sorted(unknown - self._approved[host]):
            if route.namespace in sight.backends and route.name not in last.existing:
                self.met["the owner adds a route with something unknown"] += 1
                if _reach(sight, route):
                    report(2, host, [("a new route with something unknown is public", f"{route}")])
        if unknown and not sight.visits and not self._may_block(case, sight, last):
            report(3, host, [("something unknown blocks a public host", f"{sorted(unknown)}")])

    def _may_block(self, case, sight, last):
        if case.record.edited or any(it.named or it.is_flawed for it in case.wishes):
            return True
        public = {it.name for it in last.served}
        for route in serving.anywhere(self._tenants, case.host):
            is_new = route.namespace in sight.backends and route.name not in public
            if route.filter == "list" or (route.filter == "plugin" and is_new):
                return True
        return False


def _reach(sight, route):
    """Say whether strangers get to a route."""
    return any(it.path == route.path for it in sight.visits & STRANGERS)
