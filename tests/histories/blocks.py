"""Checks the block that stands in for a protection which pic cannot deploy.

1. A host that was public is not blocked once its source asks for no such protection. That needs no
   approval. Nor does the end of the block when the dashboard provides a required login.
2. `pic status` fails while the block lasts.
3. A host that was deployed with `require-login` opens without a login only with an approval.
4. A new host is not refused for another tool's key that protects nothing.
5. With the Integration API, a public host gets this block for an invalid protection, and no SSO.
6. It also gets this block for another controller's login or list. Any other unknown key or filter
   blocks nothing, and fails `pic status`.
"""

from tests.histories import serving, strange_keys
from tests.histories.asks import UNREADABLE
from tests.histories.doors import OPEN, STRANGERS
from tests.histories.holds import limit
from tests.histories.statements import METHODS, read_statement
from tests.histories.steps import HOSTS, WORDS, full_name


class Blocks:
    """Knows the hosts that nothing else can have blocked."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        # By host: its resource while it was last public, unless a block may have another cause.
        self._public = {}
        # By host: its stack, its asks and its sight when a run left it blocked, or with a sign.
        self._blocked = {}
        # The hosts whose `require-login` pic must remember, and those for which it may.
        self._required, self._possibly_required = set(), set()
        self._before = {}

    def deploying(self, offers):
        """Note a deployment that gets the digests of some offers."""
        self._before = self._referee.sights
        approved = {offer.host for offer in offers if offer.verdict in ("weakened", "moved")}
        for host in WORDS:
            case = self._referee.cases[host]
            is_forgotten = case.record.lost or not case.record.approved
            if host in approved or is_forgotten or limit("weakened", case.settings, len(HOSTS)):
                self._required.discard(host)
            if any(ask.requires_login for ask in case.wishes):
                self._possibly_required.add(host)
            elif any(live.door.has_login for live in self._before[host].lives):
                self._required.discard(host)
            if self._has_other_cause(case, self._before[host]):
                self._public.pop(host, None)

    def _has_other_cause(self, case, sight):
        record, live = case.record, case.live(sight)
        if live is None or live.is_shared or record.lost or record.is_moving:
            return True
        if record.edited.keys() & {"blocked", "enabled", "rules"}:
            return True
        if len(case.wishes) != 1 or case.own(live) != case.wishes:
            return True
        if case.asks[0].named & {"blocked", "private"} or not case.asks[0].door.enabled:
            return True
        if self._tenants.namespaces[case.asks[0].namespace]:
            return True
        routes = serving.anywhere(self._tenants, case.host)
        return any(route.filter or route.beside or not route.asks for route in routes)

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        referee = self._referee
        for host in WORDS:
            case, sight = referee.cases[host], referee.sights[host]
            live, held = case.live(sight), result.held.get(full_name(host))
            self._blocked.pop(host, None)
            if is_done and not (held or sight.lives or case.record.was_served):
                referee.report(5, host, self._check_refusal(case))
            if live is None:
                continue
            strangers = STRANGERS & (sight.visits - self._before[host].visits)
            if host in self._required and strangers and not live.door.rules:
                referee.report(1, host, [("a host that required a login opens", f"{sight}")])
            if is_done and host in self._public:
                referee.report(5, host, self._check_block(case, sight))
                referee.report(5, host, self._check_mistake(case, live.door))
            # pic may have recorded a login, whose loss is then held.
            if host in self._public and self._may_get_login(case):
                del self._public[host]
            if is_done and not held:
                self._remember(case, sight)

    def _read_source(self, case):
        """Return the statement of a host's only source, together with its Gateway."""
        tenants = self._tenants
        (ask,) = case.asks
        (ingress,) = (name for name in tenants.asking(case.host) if name.startswith(ask.namespace))
        annotations = tenants.on_gateway(ask.gateway) | tenants.ingresses[ingress]
        if "sso" in tenants.on_gateway(ask.gateway):
            annotations["sso"] = "true"
        return read_statement(tenants, ask.namespace, annotations, case.settings)

    def _may_get_login(self, case):
        if case.host in self._referee.elsewhere:
            return case.asks[0].door.has_login and not case.asks[0].is_unmet
        return not METHODS.isdisjoint(self._read_source(case).values)

    def _check_mistake(self, case, door):
        old = case.live(self._before[case.host]).door
        if case.host in self._referee.elsewhere or old.has_login or self._may_get_login(case):
            return
        (ask,) = case.asks
        has_default_login = case.settings.get("defaultLogin") and not ask.says_no_sso
        if door.sso and ask.is_flawed and not (has_default_login or "sso" in case.record.edited):
            yield "a public host gets SSO for a mistake", f"{door}"
        elif door == OPEN and "rules" in self._read_source(case).invalid:
            yield "a host with invalid rules stays public", f"{door}"

    def _check_refusal(self, case):
        ingresses = self._tenants.asking(case.host)
        if len(ingresses) != 1 or len(case.asks) != 1 or ingresses[0] in self._tenants.filters:
            return
        (ask,), annotations = case.asks, self._tenants.ingresses[ingresses[0]]
        harmless = strange_keys.HARMLESS | {"sso": "false"}
        if ask.says_no_sso:
            harmless |= strange_keys.LOOK_ALIKE
        is_harmless = annotations.keys() - {"sso"} and annotations.items() <= harmless.items()
        if is_harmless and not (ask.is_flawed or ask.is_proxied):
            yield "a new host is refused for a harmless key", f"{annotations}"

    def _check_block(self, case, sight):
        (ask,), door = case.asks, case.live(sight).door
        is_warned = case.settings.get("foreignProtection") == "warn"
        has_sure_sign = ask.exposes_filtered and not is_warned
        if has_sure_sign and door == OPEN and not ask.is_flawed:
            yield "a host with another controller's login stays public", f"{ask} at {sight}"
        if not door.blocked:
            self._referee.met["the block for a protection ends"] += not self._before[
                case.host
            ].visits
            return
        self._referee.met["a public host is blocked for a protection"] += 1
        gateway = self._tenants.gateways.get(ask.gateway)
        has_no_path = gateway and not gateway.admits and not ask.is_proxied
        lacks_denial = ask.is_unmet and any(rule[0] == "DROP" for rule in ask.door.rules)
        if has_sure_sign or has_no_path or lacks_denial or (ask.is_flawed and ask.wants_protection):
            self._blocked[case.host] = case.stack, case.asks, sight
            return
        # pic cannot tell whom an invalid list would have kept out.
        if "rules" in self._read_source(case).invalid:
            return
        may_be_held = self._public[case.host].door.rules not in ((), ask.door.rules)
        if may_be_held and (ask.door.has_login or ask.wants_protection):
            return
        if case.host not in self._possibly_required or ask.wants_protection:
            yield "a public host is blocked without a cause", f"{ask} at {sight}"

    def _remember(self, case, sight):
        host, live = case.host, case.live(sight)
        asks = case.own(live)
        if live.door == OPEN and any(ask.has_unknown_key for ask in asks):
            self._blocked[host] = case.stack, case.asks, sight
        if any(ask.requires_login and not ask.is_public for ask in asks):
            # An invalid value ends with its correction.
            written = [self._tenants.ingresses[name] for name in self._tenants.asking(host)]
            if all(annotations.get("require-login") != UNREADABLE for annotations in written):
                self._required.add(host)
        elif sight.visits & STRANGERS and not any(ask.requires_login for ask in asks):
            self._required.discard(host)
            self._possibly_required.discard(host)
            if not (live.door.has_login or self._has_other_cause(case, sight)):
                self._public[host] = live
        elif sight.visits:
            self._public.pop(host, None)

    def passed_status(self):
        """Check that no such block lasts while `pic status` ends with 0."""
        for host, blocked in self._blocked.items():
            case, sight = self._referee.cases[host], self._referee.sights[host]
            if blocked == (case.stack, case.asks, sight):
                found = "a protection is not applied", f"{sight}"
                self._referee.report(4, host, [found], "status ends with 0, but ")
