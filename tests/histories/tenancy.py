"""Checks the invariants for the host at which the routes of both tenants meet behind one Gateway.

Its backend is the same whoever owns it, so the owners follow from the order of the steps alone.
"""

from tests.histories import dashboard
from tests.histories.doors import ANONYMOUS, NOBODY, admitted
from tests.histories.exceptions import Excuse
from tests.histories.holds import limit
from tests.histories.steps import COMMON_HOST, HOSTS, NAMESPACES, full_name

_NAME = full_name(COMMON_HOST)


class Tenancy:
    """Knows who may own the common host. An unfinished run can leave several possibilities."""

    def __init__(self, server, tenants, referee):
        self._tenants, self._referee = tenants, referee
        self.lives = lambda host: dashboard.lives(server.store, host)
        self._owners, self._sure, self._secrets = set(), set(), set()
        self._before, self._asking, self._stack, self._settings = (), {}, "", {}
        self._is_free, self._may_open, self._is_leaving = True, False, False

    def _served(self):
        return [it for it in self.lives(COMMON_HOST) if "common." in str(it.targets)]

    def paused(self, hours):
        if hours >= 24 and (self._is_leaving or not self._served()):
            self._is_free = True

    def lost(self):
        """Note that pic may no longer know the owners."""
        self._referee.excused[Excuse.MEMORY_LOST] += bool(self._owners)
        self._is_free, self._sure = True, set()

    def begin(self, stack, settings):
        """Note that a verb begins."""
        if stack != self._stack:
            self._sure = set()
        self._stack, self._settings = stack, settings

    def deploying(self, offers):
        """Note whom the settings and the approvals of a deployment allow to own the host."""
        settings = self._settings
        self._before, self._asking = self._served(), self._tenants.sharing(settings)
        asking = self._asking.keys()
        is_given_up = self._sure.isdisjoint(asking)
        may_move = settings.get("hostPolicy") or settings.get("maxMoves")
        if self._is_free or settings.get("tenants") or (is_given_up and may_move):
            self._owners |= asking
        if settings.get("maxMoves"):
            self._secrets |= asking
        self._may_open |= bool(limit("weakened", settings, len(HOSTS)))
        for offer in (it for it in offers if it.host == COMMON_HOST):
            self._may_open |= offer.verdict in ("weakened", "moved")
            if offer.verdict == "moved":
                self._owners.update(offer.asks)
        self._sure &= asking
        self._is_leaving |= is_given_up

    def deployed(self, result, *, is_done):
        """Check the host after a deployment."""
        lives, held = self._served(), result.held.get(_NAME, set())
        is_done = is_done and all(it.stack == self._stack for it in lives)
        self._referee.report(3, COMMON_HOST, self._taken(lives, held, is_done=is_done))
        is_opened = self._before and ANONYMOUS & (_visits(lives) - _visits(self._before))
        if is_opened and not self._may_open and all(it.door.enabled for it in self._before):
            self._referee.report(
                1, COMMON_HOST, [("a shared host loses its protection", f"{lives}")]
            )
        if not is_done:
            return
        self._referee.report(2, COMMON_HOST, self._unclosed(lives))
        self._may_open = False
        if lives and self._asking and held.isdisjoint(("removed", "outside", "moved")):
            unread = set(NAMESPACES) - set(self._settings["namespaces"] or NAMESPACES)
            self._owners &= self._asking.keys() | unread
            self._is_free, self._is_leaving = False, False
            if len(self._owners) == 1:
                self._sure = set(self._owners)

    def _taken(self, lives, held, *, is_done):
        detail = f"{sorted(self._owners)} own {lives}"
        # In a new cluster, the routes of the owners may still arrive.
        is_awaited = "moved" in held and self._referee.strays.is_awaited(COMMON_HOST)
        if lives and self._owners.isdisjoint(self._asking) and not is_awaited:
            if not self._before:
                yield "a reserved host behind a Gateway goes to another namespace", detail
            elif is_done and held.isdisjoint(("removed", "outside")):
                yield "a host behind a Gateway outlives the routes of its owners", detail
        if self._before and not lives and self._sure:
            yield "a host behind a Gateway is removed although its owner asks for it", detail
        if _passwords(lives) - _passwords(self._before) - self._owners - self._secrets:
            yield "a host behind a Gateway gets the Secret of another namespace", detail

    def _unclosed(self, lives):
        for owner in sorted(self._sure):
            asked, visits = self._asking[owner], _visits(lives)
            if ("block-access" in asked and visits) or ("sso" in asked and visits & ANONYMOUS):
                yield "the owner cannot close a shared host", f"{owner} asks for {asked} at {lives}"


def _visits(lives):
    return NOBODY.union(*(admitted(it.door) for it in lives))


def _passwords(lives):
    return {it.door.password.partition("-")[0] for it in lives if it.door.password}
