"""Checks the tenth invariant: nothing that was made by hand disappears with a resource of pic.

1. A resource that has access from the dashboard, a share link or a header is deleted only with an
   approval, or in a way that the manual lists. A share link and a header never go without it.
2. A host that pic calls closed lets nobody in.
3. pic closes no host that has never had any of these, and that it can read.
4. A closed host takes them to another namespace only with the move's digest, or with
   `pic:tenants: one`. In the latter case it does not wait.
"""

from collections import defaultdict

from tests.histories.doors import HAND, LOCKS
from tests.histories.exceptions import Excuse
from tests.histories.steps import WORDS, full_name

_SWITCHES = ("sso", "link", "certificate")
_LISTS = ("roles", "users", "clients", "rules", "whitelist")
_CLOSED = "is closed to all visitors"


def _items(door):
    """Return all that a door has, as pairs of a part and a value."""
    found = {(part, True) for part in _SWITCHES if getattr(door, part)}
    found |= {(lock, True) for lock in LOCKS if getattr(door, lock)}
    found |= {(part, it) for part in _LISTS for it in getattr(door, part) or ()}
    # Without a login, a role or a user lets nobody in.
    is_in_force = door.sso or door.private
    return {it for it in found if is_in_force or it[0] not in ("roles", "users")}


def _list_stored(live):
    """Return the locks and list entries of a resource, with members that are not in force."""
    return _items(live.door.but(sso=True)) - {("sso", True)}


def _of_live(live):
    items = _items(live.door) | {("header", it) for it in live.headers}
    return {it for it in items if it[0] not in LOCKS or getattr(live.door, it[0]) == HAND}


class HandMade:
    """Knows what the administrator has added to each resource.

    Attributes:
        closed: The hosts that pic has closed, or may have.
    """

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        # By the key of a resource: what an edit has added.
        self._added = defaultdict(set)
        # The same for what it had when register and state were lost, until a source asks for it.
        self._orphaned = defaultdict(set)
        # By host: what its sources have asked for since the last run that left nothing to do.
        self._asked = defaultdict(set)
        self._approved, self._edited, self.closed = set(), set(), set()
        self._has_met_fault = False
        # The hosts that pic has surely closed for lack of a source, and those that may move.
        self._abandoned, self._movable = set(), set()

    def hand_over(self, old, new):
        """Note that the resource of one host has become that of another."""
        self._asked[new] |= self._asked[old]
        for hosts in (self._edited, self.closed):
            if old in hosts:
                hosts.add(new)

    def edited(self, host, before, after):
        """Note what the administrator has changed between two sights of a host."""
        old = {it.key: _of_live(it) for it in before.lives}
        for live in after.lives:
            self._added[live.key] |= _of_live(live) - old.get(live.key, set())
        if before != after:
            self._edited.add(host)

    def deploying(self, offers):
        """Note a deployment that gets the digests of some offers."""
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            for live in sight.lives if case.record.lost == "both" else ():
                self._orphaned[live.key] |= _list_stored(live)
            for ask in case.wishes:
                self._asked[host] |= _items(ask.door)
                # pic falls back on the login for administrators in these cases.
                if ask.is_flawed or case.wishes[1:] or case.settings.get("defaultLogin"):
                    self._asked[host].add(("sso", True))
            if any(self._releases(it, sight) for it in offers if it.host == host):
                self._approved.add(host)
            verdicts = {offer.verdict for offer in offers if offer.host == host}
            if "moved" in verdicts or case.settings.get("tenants"):
                self._movable.add(host)
            has_returned = any(ask.namespace == case.record.owner for ask in case.asks)
            if has_returned or case.record.lost or not sight.lives:
                self._abandoned.discard(host)

    def _releases(self, offer, sight):
        """Say whether an approval allows the deletion of a host's resource."""
        if offer.verdict in ("removed", "outside"):
            return True
        # A private host that turns public has only the hold `weakened`.
        is_private = any(it.door.private for it in sight.lives)
        is_replaced = any(it.door.private != is_private for it in offer.asks)
        return is_replaced and (
            offer.verdict == "moved" or (offer.verdict, is_private) == ("weakened", True)
        )

    def lost(self, case, before, after):
        """Yield what a write of pic has destroyed between two sights of a host."""
        left = {it.key: it for it in after.lives}
        for live in before.lives:
            added = self._added[live.key] & _of_live(live)
            if live.key in left:
                gone = added - _of_live(left[live.key])
                self._added[live.key] -= gone
                if any(part in ("link", "header") for part, _ in gone):
                    yield "a share link or a header is removed", f"{sorted(gone)} of {before}"
            elif (gone := self._counted(case, added)) and not self._may_delete(case, before, live):
                yield "a host is deleted with what was made by hand", f"{sorted(gone)} of {before}"

    def check_move(self, case, before, after):
        """Yield the unapproved move of a closed host between two of its sights."""
        if case.host not in self._abandoned - self._movable:
            return
        keys = {live.key for live in before.lives}
        for live in after.lives:
            added = self._counted(case, self._added[live.key] & _of_live(live))
            if added and live.key in keys and live.backends - {case.record.owner}:
                yield "a closed host moves without an approval", f"{before} becomes {after}"

    def _check_free_move(self, case, sight, held):
        if case.host not in self._abandoned or len(case.asks) != 1 or not case.live(sight):
            return
        (ask,) = case.asks
        self._referee.met["another namespace asks for a closed host"] += 1
        is_plain = not (ask.is_flawed or ask.is_proxied or ask.loses_filter)
        if not (is_plain and case.settings.get("tenants") and set(held) <= {"moved", "removed"}):
            return
        if sight.backends != {ask.namespace} and ask.door.private == sight.lives[0].door.private:
            yield "a closed host does not move within one team", f"{sight}"

    def _counted(self, case, added):
        """Return those of the added items that pic has to notice, and cannot take for its own."""
        found = added - self._asked[case.host]
        copied = {it for it in found if it[0] in ("sso", *_LISTS)}
        if case.record.excuse(Excuse.MEMORY_LOST, applies=bool(copied and case.record.lost)):
            found -= copied
        return found

    def _may_delete(self, case, sight, live):
        """Say whether the manual lets pic delete a resource, whatever it has."""
        if case.host in self._approved or case.host in self._referee.elsewhere:
            return True
        # The host stays with the stack that had it first.
        if any(it.stack not in ("", live.stack) for it in sight.lives):
            return True
        owners = live.backends or {case.record.owner}
        return owners <= set(case.settings.get("ephemeral", ()))

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        referee = self._referee
        self._has_met_fault |= not is_done
        for host in WORDS:
            case, sight = referee.cases[host], referee.sights[host]
            held = result.held.get(full_name(host), ())
            if is_done:
                referee.report(10, host, self._check_free_move(case, sight, held))
            if any(_CLOSED in it for it in result.meanwhile(full_name(host))):
                self.closed.add(host)
                self._abandoned |= {host} if is_done else set()
                referee.met["a host is closed in place of its deletion"] += 1
                referee.report(10, host, self._wrongly_closed(case, sight, is_done=is_done))
            elif sight.lives and not case.asks and not (is_done and sight.visits):
                self.closed.add(host)
            elif is_done and (not sight.lives or (sight.visits and case.live(sight))):
                self.closed.discard(host)
            if is_done and case.record.stack == case.stack:
                self._approved.discard(host)
                self._movable.discard(host)
                if case.asks and not held and not any(it.is_flawed for it in case.wishes):
                    self._settled(case, sight)

    def _settled(self, case, sight):
        """Note that a host is as its sources ask. What they ask for is pic's own from now on."""
        for live in sight.lives:
            self._added[live.key] -= self._asked[case.host]
        self._asked[case.host] = set().union(*(_items(it.door) for it in case.asks))
        for live in sight.lives:
            self._orphaned[live.key] -= self._asked[case.host]
        if any(it.door.sso for it in sight.lives) and not self._is_by_hand(sight, "sso"):
            self._asked[case.host].add(("sso", True))

    def _is_by_hand(self, sight, part):
        return any((part, True) in self._added[it.key] for it in sight.lives)

    def _wrongly_closed(self, case, sight, *, is_done):
        if is_done and sight.visits and case.live(sight):
            yield "a closed host lets visitors in", f"{sight}"
        is_unread = self._has_met_fault or self._referee.may_lack()
        if case.host in self._edited or is_unread or case.record.lost:
            return
        has_orphans = any(_list_stored(live) & self._orphaned[live.key] for live in sight.lives)
        if not case.record.excuse(Excuse.MEMORY_LOST, applies=has_orphans):
            yield "a host is closed although pic can make it again", f"{sight}"
