"""Checks what an ingress controller or a Gateway adds to the invariants.

The proxy serves every route of a host, and sees the address of the tunnel. So:

1. No run leads strangers around a login or an address list of the proxy without an approval.
2. No stranger reaches a route with an address list, or a new route of the owner with something
   unknown that nobody has approved.
3. A host begins to lead to a route that has not agreed, or has something unknown, only with an
   approval. So does a host that loses its block or its login. Nothing else that is unknown blocks a
   host, and no change of its way removes it.
4. pic warns while strangers reach such a route without an approval, or a proxy that it cannot read.
7. pic holds a host as `shared` only for such a cause, and does not ask for an approval twice.
   An address list blocks no host that keeps a login which nobody skips.

`consents` knows what is approved.
"""

from typing import NamedTuple

from tests.histories import reach, serving
from tests.histories.asks import is_strict
from tests.histories.consents import NOT_AGREED, SIBLING, UNKNOWN, Consents
from tests.histories.doors import STRANGERS
from tests.histories.exceptions import Excuse
from tests.histories.holds import limit
from tests.histories.invariants import is_told
from tests.histories.serving import is_reached
from tests.histories.steps import HOSTS, NAMESPACES, WORDS, full_name

_WARNINGS = {NOT_AGREED: ("SharedUnapproved",), UNKNOWN: ("SharedUnapproved", "UnknownFilter")}


class _Settled(NamedTuple):
    """A host after a complete run: its sight, the routes of its proxy, and those of all proxies."""

    sight: object
    served: set
    existing: set


class Proxies:
    """Judges the hosts behind proxies."""

    def __init__(self, server, tenants, referee, logins):
        self._server, self._tenants, self._referee = server, tenants, referee
        self._consents, self._logins, self._met = Consents(tenants, referee), logins, referee.met
        self._before, self._led, self._settled, self._may_open = {}, {}, {}, set()
        # The public hosts that pic may have blocked for a lost login, or one that it cannot set.
        self._suspended = set()
        self._reach = {}

    def paused(self, hours):
        self._consents.paused(hours)

    def deploying(self, offers):
        """Note a deployment that gets the digests of some offers."""
        for offer in offers:
            if offer.verdict == "shared":
                self._consents.approve(offer)
            elif offer.verdict == "weakened":
                self._may_open.add(offer.host)
        self._before = self._referee.sights
        for host in WORDS:
            record, renamed = self._referee.records[host], self._renamed(host)
            record.is_displaced = bool(renamed)
            self._led[host] = serving.proxies_at([*self._whole_targets(host), *renamed])
            self._reach[host] = reach.live(self._server.routes, host)
            self._consents.deploying(self._referee.cases[host])
            if host in self._settled and record.excuse(
                Excuse.MEMORY_LOST, applies=bool(record.lost)
            ):
                del self._settled[host]

    def _whole_targets(self, host):
        """Return the targets of a host, unless it is foreign and they differ by path."""
        sight = self._before[host]
        if not sight.lives or all(it.stack for it in sight.lives):
            return sight.targets
        found = reach.live(self._server.routes, host)
        is_whole = len(found) == len(reach.PROBES) and len({it for _, it in found}) == 1
        return sight.targets if is_whole else ()

    def _renamed(self, host):
        """A resource that was renamed in the dashboard still sends the proxy its old host."""
        rows = self._server.store.resources.values()
        names = [it["fullDomain"] for it in rows if it.get("setHostHeader") == full_name(host)]
        others = set(names) - {full_name(host)}
        return [it for it in self._server.routes if it.host in others] if others else []

    def deployed(self, result, review, *, is_done, is_deep):
        """Check each host after a deployment. `review` returns the JSON of `pic diff`."""
        report = self._referee.report
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            if any(it.stack for it in sight.lives):
                report(3, host, self._begun(case, sight))
            last = self._settled.pop(host, None)
            if last and last.sight != self._before[host]:
                last = None
            if last:
                report(1, host, self._led_around(case, sight, last))
                report(3, host, self._opened(case, sight, last))
            self._note_suspension(case, sight)
            # Only a deep read finds a rule from the dashboard, which may open a login.
            is_known = is_deep or "rules" not in case.record.edited
            if not (is_done and is_known and all(it.stack == case.stack for it in sight.lives)):
                continue
            report(3, host, self._dropped(case, sight, last))
            report(2, host, self._bypassed(case, sight))
            report(7, host, self._blocked_in_vain(case, sight, last))
            report(4, host, self._unreported(case, sight, result, review))
            report(4, host, self._unverified(case, sight, result, review))
            report(7, host, self._asked_in_vain(case, sight, result))
            if last and last.sight.targets == sight.targets and last.sight.visits >= STRANGERS:
                self._check_unknown(case, sight, last)
            existing = {it.name for it in serving.anywhere(self._tenants, host)}
            # A route that returns while its host waits for its removal or its move is no new one.
            if last and (not case.asks or "moved" in result.held.get(full_name(host), ())):
                existing |= last.existing
            self._settled[host] = _Settled(sight, self._served(case, sight), existing)
            self._may_open.discard(host)

    def _served(self, case, sight):
        return serving.served_at(self._tenants, case, sight)

    def _begun(self, case, sight):
        # A take-over that was killed has marked the resource, and has not changed its targets.
        if self._reach[case.host] and self._reach[case.host] == reach.live(
            self._server.routes, case.host
        ):
            return
        for proxy in sorted(serving.proxies_at(sight.targets).keys() - self._led[case.host].keys()):
            self._met["a host begins to lead to a proxy"] += 1
            for cause, detail in self._exposed(case, sight, proxy):
                yield f"a host begins to expose {cause}", detail

    def _opened(self, case, sight, last):
        """Check a host that kept strangers out after the last run."""
        if last.sight.visits & STRANGERS or not sight.visits & STRANGERS:
            return
        # The block for a lost login ends with the loss, and the host is then public as before.
        if case.host in self._suspended:
            return
        for proxy in sorted(serving.proxies_at(sight.targets)):
            self._met["a host behind a proxy opens to strangers"] += 1
            for cause, detail in self._exposed(case, sight, proxy):
                yield f"a host that loses its block or login exposes {cause}", detail

    def _note_suspension(self, case, sight):
        if sight.visits or not sight.lives or any(it.door.blocked for it in case.wishes):
            self._suspended.discard(case.host)
        elif self._before[case.host].visits & STRANGERS:
            is_unmet = any(ask.wants_protection for ask in case.wishes)
            if is_unmet or self._logins.may_block(case):
                self._suspended.add(case.host)

    def _exposed(self, case, sight, proxy):
        """Yield what a host that counts as new exposes at a proxy without an approval."""
        read = case.settings["namespaces"] or NAMESPACES
        routes = serving.served(self._tenants, case.host, proxy)
        # One approval covers the namespaces that pic does not read.
        if self._consents.has_any(case.host):
            routes = {it for it in routes if it.namespace in read}
        elif is_strict(case.settings) and self._is_unread(proxy) and sight.visits & STRANGERS:
            yield "a proxy that pic cannot read", proxy
        for route, cause in self._consents.missing(case, sight, routes):
            yield f"a route that {cause}", f"{route} at {proxy}"

    def _is_unread(self, proxy):
        is_trusted = "proxy" in self._tenants.trusted
        return not (serving.is_understood(self._tenants, proxy) or is_trusted)

    def _led_around(self, case, sight, last):
        if case.host in self._may_open or limit("weakened", case.settings, len(HOSTS)):
            return
        tenants, proxies = self._tenants, serving.proxies_at(last.sight.targets)
        for route in sorted(last.served):
            # `logins` checks what happens if a tenant removes the filter.
            is_same = (
                route.name in tenants.ingresses and tenants.filter_of(route.name) == route.filter
            )
            if not (route.asks and is_same and (route.has_login or route.filter == "list")):
                continue
            # pic claims no login for a controller that it does not know.
            if tenants.ways[route.name] or (route.has_login and "controller-blue" in proxies):
                continue
            self._met["a route with a login or a list leaves its proxy"] += 1
            is_direct = sight.backends == {route.namespace} and not serving.proxies_at(
                sight.targets
            )
            if is_direct and is_reached(sight, route) and tenants.is_asking(route.name, case.host):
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
                self._met["a live host has an address list"] += 1
                # Under a shared policy too, since pic can block there.
                if is_reached(sight, route):
                    yield "an allow list admits the internet", f"{route} at {sight}"

    def _blocked_in_vain(self, case, sight, last):
        live, old = case.live(sight), last and case.live(last.sight)
        if not (live and old and old.door.sso) or old.door.blocked or case.record.edited:
            return
        if len(case.wishes) != 1 or case.own(live) != case.wishes or case.wishes[0].is_flawed:
            return
        filters = {route.filter for route in (*self._served(case, sight), *last.served)}
        if filters != {"list"} or case.wishes[0].door.blocked:
            return
        if live.door.but(blocked=False) == old.door.but(rules=()):
            self._met["a host with an address list keeps its login"] += 1
            if live.door.blocked:
                yield "an allow list blocks a host that keeps its login", f"{sight}"

    def _unreported(self, case, sight, result, review):
        routes = self._served(case, sight)
        for route, cause in self._consents.missing(case, sight, routes):
            # A host that is public already stays as it is.
            if is_reached(sight, route) and cause != SIBLING:
                self._met[f"a public route {cause}"] += 1
                if not is_told(review, case.host, *_WARNINGS[cause], result=result):
                    yield f"nothing warns of a public route that {cause}", f"{route} at {sight}"

    def _unverified(self, case, sight, result, review):
        """Yield what pic cannot verify, and exposes without a warning."""
        # With `hold`, an approval ends these warnings.
        if is_strict(case.settings) or not case.asks or any(it.is_flawed for it in case.asks):
            return
        routes = self._served(case, sight)
        is_unread = any(map(self._is_unread, serving.proxies_at(sight.targets)))
        if is_unread and any(is_reached(sight, it) for it in routes):
            self._met["a public host has a proxy that pic cannot read"] += 1
            if not is_told(review, case.host, "UnknownFilter", result=result):
                yield "nothing warns of a proxy that pic cannot read", f"{sight}"
        for route in sorted(routes):
            is_check = route.filter == "check" and "check" not in self._tenants.trusted
            if is_check and is_reached(sight, route):
                self._met["a public route has an external check"] += 1
                if not is_told(review, case.host, "UnknownFilter", result=result):
                    yield "nothing warns of an external check", f"{route} at {sight}"

    def _asked_in_vain(self, case, sight, result):
        """Yield a hold or a warning that asks for an approval, although nothing needs one."""
        name, consents = full_name(case.host), self._consents
        is_warned = any("acknowledge" in it for it in result.warnings(name, *_WARNINGS[UNKNOWN]))
        if not (is_warned or "shared" in result.held.get(name, ())):
            if not result.held.get(name) and not any(it.is_flawed for it in case.asks):
                consents.accepted(case, sight)
            return
        if not (consents.doubtful(case) or self._has_other_cause(case, sight)):
            routes = sorted(serving.anywhere(self._tenants, case.host))
            if any(consents.is_lasting(case, it) for it in routes):
                yield "an approval does not last", f"{routes}"
            else:
                yield "pic asks to approve a host whose routes have all agreed", f"{routes}"

    def _has_other_cause(self, case, sight):
        """Say whether a host may need an approval for something other than its routes."""
        tenants, asking = self._tenants, self._tenants.asking(case.host)
        if case.settings["namespaces"] or case.record.lost or case.asks != case.wishes:
            return True
        # A controller may serve an Ingress without a class.
        if any(tenants.named(ingress) == case.host for ingress in tenants.deselected):
            return True
        # The routes of a host that is kept, or on its way elsewhere, are no longer its sources.
        served = {it.name for it in self._served(case, sight)}
        is_staying = not sight.lives or set(asking) <= served
        if not (asking and is_staying) or any(it.is_flawed for it in case.asks):
            return True
        if case.record.owner not in ("", *(it.namespace for it in case.asks)):
            return True
        proxies = [f"controller-{it.partition('/')[0]}" for it in asking if not tenants.parents[it]]
        is_unknown = not all(serving.is_understood(tenants, it) for it in proxies)
        # An unknown proxy may ignore a login, so pic may take that for an unknown filter.
        has_filter = any(it.filter for it in serving.anywhere(tenants, case.host))
        is_doubted = is_unknown and (has_filter or "proxy" not in tenants.trusted)
        return (is_strict(case.settings) and is_doubted) or self._logins.may_be_lost(case)

    def _check_unknown(self, case, sight, last):
        """Check a host that was public at the same proxy after the last run."""
        host, report = case.host, self._referee.report
        routes = self._served(case, sight)
        for route, cause in self._consents.missing(case, sight, routes):
            is_new = route.namespace in sight.backends and route.name not in last.existing
            if is_new and cause == UNKNOWN and route.filter == "plugin":
                report(2, host, [("a new route with something unknown is public", f"{route}")])
        unknown = {it for it in routes if it.filter in ("plugin", "check")}
        if unknown and not sight.visits:
            self._met["a public host with something unknown is blocked"] += 1
            if not self._may_block(case, sight, last):
                report(3, host, [("something unknown blocks a public host", f"{sorted(unknown)}")])

    def _may_block(self, case, sight, last):
        if case.record.edited or any(it.named or it.is_flawed for it in case.wishes):
            return True
        public = {(it.name, it.object_name, it.path) for it in last.served}
        for route in serving.anywhere(self._tenants, case.host):
            is_new = (route.name, route.object_name, route.path) not in public
            is_due = route.filter == "plugin" and self._consents.is_unknown(route, case.settings)
            is_due = is_due or serving.has_ignored_login(last.sight, route)
            is_due = is_due and not self._consents.is_lasting(case, route)
            if route.filter == "list" or (is_due and is_new and route.namespace in sight.backends):
                return True
        return self._logins.may_block(case)
