"""Checks the ninth invariant for a source that relies on a filter which nothing applies.

Such a source adds no path or backend to a public host, unless `pic:foreignProtection` is `warn`.
It keeps the paths that it has, and a private host becomes public if that is approved.
`take_overs` and `proxies` check the hosts that were made by hand, or have led to a proxy.
"""

from collections import defaultdict

from tests.histories import reach, serving
from tests.histories.doors import STRANGERS, admitted
from tests.histories.steps import WORDS


class Unapplied:
    """Knows the paths and backends that each host may have."""

    def __init__(self, server, tenants, referee):
        self._server, self._tenants, self._referee = server, tenants, referee
        # By host: what it has had since the last complete run, or has been free to get.
        self._allowed = defaultdict(set)
        self._checked = set()

    def deploying(self, _offers):
        self._checked = set()
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            allowed, live = self._allowed[host], case.live(sight)
            allowed |= reach.live(self._server.routes, host)
            is_direct = live and not serving.proxies_at(sight.targets)
            is_checked = is_direct and case.settings.get("foreignProtection") != "warn"
            may_open = any(admitted(door) & STRANGERS for door in case.record.granted)
            if is_checked and live.door.private and may_open:
                is_checked = False
            if not is_checked or not any(ask.exposes_filtered for ask in case.own(live)):
                allowed |= reach.asked(self._tenants, case)
                continue
            self._checked.add(host)
            for ingress in self._tenants.asking(host):
                prefix, asked = reach.find_asked(self._tenants, ingress)
                # A path that it has also gets the requests of a longer one that is removed.
                has_path = any(path == prefix for path, _ in asked & allowed)
                if has_path or not self._tenants.read_ask(ingress, case.settings).exposes_filtered:
                    allowed |= asked

    def deployed(self, _result, *, is_done):
        """Check each host after a deployment."""
        routes = self._server.routes
        for host in sorted(self._checked):
            self._referee.met["a source of a live host has an unapplied filter"] += 1
            served = {pair for pair in reach.of_strangers(routes, host) if pair[1] != reach.CLOSED}
            if added := served - self._allowed[host]:
                found = "a source with an unapplied filter adds to a host", f"{sorted(added)}"
                self._referee.report(9, host, [found])
        if is_done:
            self._allowed.clear()
