"""Checks the ninth invariant for a source that gives up one host, and asks for a new one.

1. With the same backends, the new host lets in no stranger whom a protection from the dashboard has
   kept out of the old one, unless that was approved or is within `pic:maxWeakened`.
2. A new host is not held as `weakened` if no host of its sources has ever had a protection.
"""

from typing import NamedTuple

from tests.histories import serving
from tests.histories.doors import OPEN, STRANGERS, admitted, in_words
from tests.histories.exceptions import Excuse
from tests.histories.holds import limit
from tests.histories.steps import HOSTS, WORDS, full_name


class _Old(NamedTuple):
    """A host that its sources have left.

    Attributes:
        visits: Those that its protection from the dashboard admits.
    """

    host: str
    stack: str
    sources: frozenset
    backends: frozenset
    visits: frozenset


class Renames:
    """Knows the old host of each new one, until the new one is published."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        # By host: its sources after the last complete run, and the host that it replaces.
        self._sources, self._old = {}, {}
        # By host: how it was when its sources left it, until they have another host.
        self._left_behind = {}
        # By host: the sources and the door that it has last had.
        self._last = {}
        self._is_anything_protected = False

    def paused(self, hours):
        if hours >= 30 * 24:
            self._referee.excused[Excuse.EXPIRED] += len(self._old)
            # pic forgets only the hosts that are gone, and not those that it has closed.
            self._old.clear()
            self._left_behind.clear()

    def _asking(self, host):
        return frozenset(map(self._tenants.source, self._tenants.asking(host)))

    def deploying(self, offers):
        """Note a deployment that gets the digests of some offers."""
        cases, sights = self._referee.cases, self._referee.sights
        for host in WORDS:
            case = cases[host]
            routes = serving.anywhere(self._tenants, host)
            self._is_anything_protected |= (
                any(it.door != OPEN for it in (*sights[host].lives, *case.asks))
                or any(it.filter for it in routes)
                or bool(case.settings.get("defaultLogin"))
                or any(it.is_flawed for it in case.asks)
            )
            old = self._left_or_gone(case, sights[host])
            if live := case.live(sights[host]):
                self._last[host] = (
                    {*case.record.sources},
                    live.door.but(blocked=False, enabled=True),
                )
            sources, door = self._last.get(host, (set(), OPEN))
            for new in (it for it in WORDS if not sights[it].lives):
                if old and old.sources & self._asking(new):
                    self._old[new] = old
                # pic may know a source that the host has had only with a flaw.
                if sources & self._asking(new) and not case.asks:
                    self._inherit(cases[new], door)
        # Each of these holds shows the access that the new host would get.
        approved = {it.host for it in offers if it.verdict in ("weakened", "moved", "shadowing")}
        for host, old in [*self._old.items()]:
            if host in approved or not self._is_still_due(cases[host], old):
                del self._old[host]

    def _inherit(self, case, door):
        """While another login is held for a new name, it has the login of the old one."""
        if not admitted(door) & STRANGERS:
            case.record.granted.append(door)

    def _left_or_gone(self, case, sight):
        """Return a host that its sources have left for no other yet; otherwise None."""
        host, sights = case.host, self._referee.sights
        if old := self._left(case, sight):
            self._left_behind[host] = old
        old = self._left_behind.get(host)
        if old is None:
            return None
        # A further host of these sources is then a second name, and no rename.
        has_successor = any(sights[it].lives and old.sources & self._asking(it) for it in WORDS)
        if has_successor or self._asking(host) or case.record.lost or not case.record.approved:
            del self._left_behind[host]
            return None
        return old

    def _left(self, case, sight):
        """Return a live host that nothing asks for any more; otherwise None."""
        record, live = case.record, case.live(sight)
        if live is None or self._asking(case.host) or case.host not in self._sources:
            return None
        # With an operator, pic sees no dashboard, and tenants can edit the objects that it sees.
        if case.host in self._referee.elsewhere:
            return None
        by_hand = {part: it for part, it in record.edited.items() if part not in record.named}
        if record.excuse(Excuse.NEVER_READ, applies=bool(by_hand and self._referee.forbidden)):
            return None
        visits = admitted(OPEN.but(**by_hand)) | sight.visits
        return _Old(case.host, case.stack, self._sources[case.host], _backends(sight), visits)

    def _is_still_due(self, case, old):
        record = self._referee.records[old.host]
        is_forgotten = record.lost or record.owner in case.settings.get("ephemeral", ())
        if record.excuse(Excuse.MEMORY_LOST, applies=bool(is_forgotten or not record.approved)):
            return False
        if limit("weakened", case.settings, len(HOSTS)) or case.stack != old.stack:
            return False
        is_renamed = old.sources & self._asking(case.host) and not self._asking(old.host)
        return bool(is_renamed) and not self._referee.sights[case.host].lives

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        referee = self._referee
        for host in WORDS:
            case, sight = referee.cases[host], referee.sights[host]
            held = result.held.get(full_name(host), ())
            if old := self._old.get(host):
                referee.report(9, host, self._opened(old, sight))
            if "weakened" in held and not (case.record.was_served or self._is_anything_protected):
                referee.report(9, host, [("a new host is held without a cause", f"{case.asks}")])
            if is_done and case.live(sight) and not held and case.asks:
                self._sources[host] = self._asking(host)
            if not sight.lives or any(it.is_flawed for it in case.asks):
                self._sources.pop(host, None)

    def _opened(self, old, sight):
        self._referee.met["a host with protection from the dashboard is renamed"] += bool(
            STRANGERS - old.visits
        )
        strangers = (sight.visits & STRANGERS) - old.visits
        if strangers and _backends(sight) == old.backends:
            detail = f"{in_words(strangers)} at {sight}, which was {old.host}"
            yield "a renamed host loses its protection from the dashboard", detail


def _backends(sight):
    return frozenset((address, port) for _, address, port in sight.targets)
