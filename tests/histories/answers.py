"""Checks the ninth invariant for each path of a host: which backend answers it.

1. A written path is answered by its own Service, by the backend that it had, or by none. Its
   requests never fall to another path's backend.
2. A path that no source writes any more is gone, also while the host is kept or held.
3. A path is answered, unless it is new on a host that is kept or held. Even then it is, if its
   requests have reached its Service so far.

A host that leads to a proxy has no paths in Pangolin, and `proxies` checks that one.
"""

from tests.histories import reach, serving
from tests.histories.steps import WORDS, full_name

_ROOT, _BELOW = "/", "/admin"


class Answers:
    """Knows the backends that each path has had since the last complete run."""

    def __init__(self, server, tenants, referee):
        self._server, self._tenants, self._referee = server, tenants, referee
        self._had = {host: set() for host in WORDS}
        self._before = {}

    def deploying(self, _offers):
        for host in WORDS:
            self._had[host] |= self._list_own_answers(host)
            self._before[host] = reach.live(self._server.routes, host)

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        for host in WORDS if is_done else ():
            case, sight = self._referee.cases[host], self._referee.sights[host]
            if asked := self._list_asked(case, sight):
                is_held = full_name(host) in result.held
                waits = is_held or case.may_be_kept(case.live(sight))
                self._referee.met["the paths of a waiting host are checked"] += waits
                self._referee.report(9, host, self._check_paths(case, asked, waits=waits))
            self._had[host] = set()

    def _list_own_answers(self, host):
        """Return each path that has a router of its own, with the backend of that router."""
        routes = [route for route in self._server.routes if route.host == full_name(host)]
        below = [route for route in routes if not route.serves(full_name(host), _ROOT)]
        at_root = {pair for pair in reach.live(routes, host) if pair[0] == _ROOT}
        return at_root | {pair for pair in reach.live(below, host) if pair[0] == _BELOW}

    def _list_asked(self, case, sight):
        """Return the written paths with their backends; empty if this host is not judged."""
        live, record = case.live(sight), case.record
        if not (live and sight.visits) or sight.lives[1:] or case.host in self._referee.elsewhere:
            return set()
        is_foreign = record.lost or record.is_moving or case.own(live) != case.asks
        is_proxied = serving.proxies_at(sight.targets) or any(ask.is_proxied for ask in case.asks)
        if is_foreign or is_proxied or any(ask.door.private for ask in (live, *case.asks)):
            return set()
        sources = [name for name in self._tenants.asking(case.host) if self._is_read(name, live)]
        # A source that may have left the host by a slip still keeps its paths.
        if len(sources) != len(case.asks) or any(map(self._tenants.parents.get, sources)):
            return set()
        asked = (reach.find_asked(self._tenants, name) for name in sources)
        return {pair for path, got in asked for pair in got if pair[0] == path}

    def _is_read(self, ingress, live):
        annotations = self._tenants.ingresses[ingress]
        is_known = annotations.keys().isdisjoint(("subdomain", "domain-name", "enabled"))
        return is_known and ingress.partition("/")[0] in live.backends

    def _check_paths(self, case, asked, *, waits):
        written = {path for path, _ in asked}
        answers = {
            pair for pair in reach.live(self._server.routes, case.host) if pair[0] in written
        }
        closed = {pair for pair in answers if pair[1] == reach.CLOSED}
        if wrong := answers - closed - asked - self._had[case.host]:
            yield "a path is answered by the backend of another one", f"{sorted(wrong)}"
        if left := {pair for pair in self._list_own_answers(case.host) if pair[0] not in written}:
            yield "a path that no source writes is still served", f"{sorted(left)}"
        has_filter = any(ask.exposes_filtered for ask in case.asks) or any(
            map(self._tenants.filter_of, self._tenants.asking(case.host))
        )
        owed = asked & self._before[case.host] if waits else asked
        unanswered = {path for path, _ in owed} - {path for path, _ in answers - closed}
        if unanswered and not has_filter:
            yield "a sound path is closed", f"{sorted(unanswered)}"
