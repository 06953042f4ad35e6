"""Says which routes and filters at a proxy need an approval, and which have one that still lasts.

An approval is for a path of a namespace at a host, whatever the route is called. That of a filter
is also for its content. It covers strangers only if they were to get in when it was shown.
"""

from collections import defaultdict

from tests.histories import serving
from tests.histories.asks import is_strict
from tests.histories.doors import STRANGERS
from tests.histories.steps import PLATFORM, WORDS

NOT_AGREED, UNKNOWN, SIBLING = "has not agreed", "has something unknown", "has not opted in"


class Consents:
    """Knows the routes that each host may expose, and those for which pic may not ask again."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        # By host: all routes that an approval may have covered, and those of them for strangers.
        self._shown, self._public = defaultdict(set), defaultdict(set)
        # By host: what an approval surely covers, and the stack, owner and proxy that it is for.
        self._lasting, self._scope = defaultdict(set), {}
        # By host: those of `_public` that were approved since pic last lost its memory.
        self._remembered = defaultdict(set)
        referee.followers.append(self._follow_rename)

    def _follow_rename(self, old, new):
        """Let the approvals of a host go with its resource to a new name."""
        self._shown[new] |= self._shown[old]
        self._public[new] |= self._public[old]

    def approve(self, offer):
        self._shown[offer.host] |= offer.routes
        if offer.is_public:
            self._public[offer.host] |= offer.routes
        if offer.is_public and offer.is_informed:
            self._remembered[offer.host] |= offer.routes

    def has_any(self, host):
        return bool(self._shown[host])

    def paused(self, hours):
        for host in WORDS if hours >= 24 else ():
            # Once the reservation has ended, the host is free for any namespace.
            if self._referee.is_gone(host) or self._referee.records[host].is_leaving:
                self._lasting[host].clear()

    def is_unknown(self, route, settings):
        """Say whether the filter of a route needs an approval before strangers reach it."""
        kinds = ("plugin", "check") if is_strict(settings) else ("plugin",)
        return route.filter in kinds and route.filter not in self._tenants.trusted

    def missing(self, case, sight, routes):
        """Yield the routes that surely need an approval and have none, each with the cause."""
        opted_in = {it.path for it in routes if it.asks and it.namespace in sight.backends}
        for route in sorted(routes):
            is_reached = serving.is_reached(sight, route)
            approved = (self._public if is_reached else self._shown)[case.host]
            is_shown = any(it.place == route.place for it in approved)
            if not is_shown and (route.is_off or route.namespace not in sight.backends):
                yield route, NOT_AGREED
            elif self.is_unknown(route, case.settings) and is_reached:
                if all(it.filtered_place != route.filtered_place for it in approved):
                    yield route, UNKNOWN
            elif not (is_shown or route.asks or _lies_within(route, opted_in)):
                yield route, SIBLING

    def deploying(self, case):
        """End the approvals that a deployment may forget."""
        record, lasting = case.record, self._lasting[case.host]
        scopes = {self._scope_of(case, it) for it in self._tenants.asking(case.host)}
        is_other = scopes - {self._scope.get(case.host)}
        is_short_lived = record.owner in case.settings.get("ephemeral", ())
        if record.lost:
            self._remembered[case.host].clear()
        if record.lost or not record.approved or is_other or is_short_lived or record.edited:
            lasting.clear()
        # A change of what an approval covers ends it, even if it is taken back.
        for route in serving.anywhere(self._tenants, case.host):
            key = self._key(route)
            lasting -= {it for it in lasting if it[:2] == key[:2] and it != key}

    def _scope_of(self, case, ingress):
        tenants, settings = self._tenants, case.settings
        way = tenants.ways[ingress], tenants.parents[ingress], tenants.has_classes
        policy = settings["namespaces"], str(settings.get("hostPolicy")), is_strict(settings)
        return case.stack, ingress.partition("/")[0], way, policy, tenants.trusted

    def _key(self, route):
        annotations = self._tenants.ingresses.get(route.name, {}) if route.is_off else {}
        last = self._tenants.filters.get(route.name)
        is_on_service = bool(last and last.on_service)
        return route.name, route.path, route.filtered_place, str(annotations), is_on_service

    def accepted(self, case, sight):
        """Note that a complete run has left a host public, and has asked for no approval."""
        asking = self._tenants.asking(case.host)
        if not (asking and sight.visits >= STRANGERS):
            return
        self._scope[case.host] = self._scope_of(case, asking[0])
        shown = {it.filtered_place for it in self._remembered[case.host]}
        for route in serving.served_at(self._tenants, case, sight):
            # A sibling on a public host gets no warning, so it may have no approval.
            is_asked_for = route.asks or route.is_off or route.namespace not in sight.backends
            if route.filtered_place in shown and is_asked_for:
                self._lasting[case.host].add(self._key(route))

    def is_lasting(self, case, route):
        return self._key(route) in self._lasting[case.host]

    def doubtful(self, case):
        """Return the routes of a host for which pic may ask for an approval."""
        tenants, routes = self._tenants, serving.anywhere(self._tenants, case.host)
        owners = {it.namespace for it in case.asks}
        opted_in = {it.path for it in routes if it.asks}
        siblings, found = ("/sibling", "/local", "/IngressRoute"), []
        if any(it.gateway and it.is_proxied for it in case.asks):
            # A Gateway may also serve the class of a controller, and a Gateway without a Service.
            siblings = ("/local", "/IngressRoute")
        if any(it.is_proxied for it in case.asks):
            # Such a route is switched off, or an annotation gives it another host in Pangolin.
            asking, served = tenants.asking(case.host), serving.served(tenants, case.host, PLATFORM)
            found += [it for it in served if it.name not in asking]
        for route in routes:
            is_sibling = route.name.endswith(siblings)
            has_agreed = route.asks or (is_sibling and _lies_within(route, opted_in))
            is_plain = route.filter in ("", "harmless", "login", "check", *tenants.trusted)
            is_plain = is_plain and not self.is_unknown(route, case.settings)
            # Traefik ignores an address list of nginx, but pic cannot be sure of that.
            is_listed = tenants.locals.get((route.namespace, case.host)) == "listed"
            if not (has_agreed and is_plain and owners == {route.namespace}) or is_listed:
                found.append(route)
        return [it for it in found if not self.is_lasting(case, it)]


def _lies_within(route, paths):
    return "/" in paths or route.path in paths
