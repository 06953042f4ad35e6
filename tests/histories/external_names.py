"""Checks the hosts whose Service is an ExternalName with an address that is not allowed.

Such a host is kept if all its live addresses are allowed. Otherwise it goes offline, like any
removed host, unless the limit holds that removal.
"""

from dataclasses import replace

from tests.histories import serving
from tests.histories.asks import is_allowed
from tests.histories.doors import admitted
from tests.histories.steps import WORDS, full_name


class ExternalNames:
    """Compares the targets before and after each deployment."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee, self._before = tenants, referee, {}

    def deploying(self, _offers):
        self._before = self._referee.sights

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            live = case.live(self._before[host])
            if is_done and live and self._has_only_this_flaw(case, live):
                held = result.held.get(full_name(host), ())
                self._referee.report(2, host, self._check_host(case, live, sight, held))

    def _has_only_this_flaw(self, case, live):
        tenants = self._tenants
        asking = tenants.asking(case.host)
        if not asking or case.own(live) != case.wishes or serving.proxies_at(live.targets):
            return False
        if not all(tenants.has_forbidden_address(name, case.settings) for name in asking):
            return False
        asks = replace(tenants, machines={}).asks(case.host, case.settings)
        return bool(asks) and not any(ask.is_flawed for ask in asks)

    def _check_host(self, case, live, sight, held):
        (owner,) = live.backends
        if all(is_allowed(owner, *target[1:], case.settings) for target in live.targets):
            self._referee.met["a machine has an address that is not allowed yet"] += 1
            is_open = all(ask.door == live.door for ask in case.asks) and admitted(live.door)
            if sight.targets != live.targets or (is_open and not sight.visits):
                yield "a new address takes a host from its allowed one", f"{live} becomes {sight}"
        else:
            self._referee.met["a host has no allowed address"] += 1
            if sight.visits and "removed" not in held:
                yield "a host without an allowed address stays online", f"{sight}"
