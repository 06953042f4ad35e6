"""Checks both ways who gets into the hosts of the steps `Serve` and `Front`.

A login or a block is *imposed* if no valid annotation of the owner asks for it. Its causes are an
invalid `sso`, an allow list at the proxy, and another namespace's route without a host.

1. Strangers stay out while there is such a cause. An invalid `sso` fails each run.
2. If the host was public before, it is public again without an approval once the causes are gone.
3. Any other login or block stays until an approval.
4. Another namespace's route imposes nothing on a public host whose owner has the same path.
5. Administrators get into a host that is not blocked, also once a login has ended a list's block.
"""

from typing import NamedTuple

from dev.pangolin_api import Visitor
from tests.histories.asks import UNREADABLE
from tests.histories.guests import INVARIANT
from tests.histories.pangolin import ADMIN
from tests.histories.steps import FRONT_HOST, PATH_HOST, full_name
from tests.histories.written_paths import SURE, list_written_paths

_ADMINISTRATOR = Visitor(user="admin", roles=(ADMIN,))
_INVALID = (UNREADABLE, "")


class Wish(NamedTuple):
    """What the manual makes of the objects for one host.

    Attributes:
        asks: Whether a valid annotation of the owner asks for a login or a block.
        keeps_out: Whether strangers have to stay out.
        may_block: Whether administrators may be kept out too.
    """

    asks: bool
    keeps_out: bool
    may_block: bool


class Imposed:
    """Knows whether each host is public apart from what is imposed. It has no entry in doubt."""

    def __init__(self, server, tenants, referee):
        self._server, self._tenants, self._referee = server, tenants, referee
        self._is_public, self._approved = {}, set()
        # The hosts with a block that only an approval may end.
        self._may_stay_blocked = set()

    def deploying(self, offers):
        self._approved = {offer.host for offer in offers}

    def lost(self):
        """Note that pic has lost its memory."""
        self._is_public.clear()
        self._may_stay_blocked |= {PATH_HOST, FRONT_HOST}

    def deployed(self, result, *, is_done):
        """Check both hosts after a deployment."""
        for host, wish in ((PATH_HOST, self._read_served()), (FRONT_HOST, self._read_front())):
            routes = [route for route in self._server.routes if route.host == full_name(host)]
            if wish is None or not routes:
                self._is_public.pop(host, None)
                continue
            gate = routes[0].gate
            is_open = gate.reach("/", Visitor()) == "open"
            if is_done:
                self._referee.met["an imposed login or block is checked"] += not wish.asks
                admits_admin = gate.reach("/", _ADMINISTRATOR) == "open"
                found = self._check(host, wish, result, is_open=is_open, admits_admin=admits_admin)
                self._referee.report(INVARIANT, host, found)
            self._remember(host, wish, is_open=is_open, is_done=is_done)

    def _read_served(self):
        written = [step.annotations for step in self._tenants.served.values()]
        if not written:
            return None
        has_block = any("block-access" in each for each in written)
        asks = has_block or any(each.get("sso") == "true" for each in written)
        has_mistake = any(each.get("rules") == UNREADABLE for each in written)
        keeps_out = asks or has_mistake or self._has_invalid_sso()
        # `routing` checks that a sign blocks only a host without another path.
        served = self._tenants.served.values()
        has_sign = any(path.sign == SURE for step in served for path in list_written_paths(step))
        return Wish(asks, keeps_out, may_block=has_block or has_mistake or has_sign)

    def _has_invalid_sso(self):
        return any(
            step.annotations.get("sso") in _INVALID for step in self._tenants.served.values()
        )

    def _read_front(self):
        own, foreign = self._tenants.front, self._tenants.hostless
        if own is None:
            return None
        asks = own.annotations.get("sso") == "true"
        has_list, imposed = own.has_list, {}
        # Traefik drops the owner's route while its Service is missing.
        is_dropped = ("red", "web") not in self._tenants.existing
        if foreign and foreign.path == "/" and is_dropped and foreign.has_list:
            return Wish(asks=True, keeps_out=asks, may_block=True)
        if foreign and foreign.path != "/":
            has_list, imposed = has_list or foreign.has_list, foreign.annotations
        elif foreign and not self._is_public.get(FRONT_HOST):
            # The route counts, unless the host is public. That is in doubt without an entry.
            may_block = has_list or foreign.has_list or "block-access" in foreign.annotations
            if foreign.annotations or foreign.has_list:
                return Wish(asks=True, keeps_out=asks or has_list, may_block=may_block)
        has_login = asks or "sso" in imposed
        may_block = "block-access" in imposed or (has_list and not has_login)
        return Wish(asks, has_login or may_block, may_block)

    def _check(self, host, wish, result, *, is_open, admits_admin):
        was_public = self._is_public.get(host)
        is_blocked = not admits_admin
        # `routing` checks the block of a host of which no path serves.
        said = " ".join((result.out + result.err).split())
        if is_blocked and ("closed or dropped each path" in said or "never public" in said):
            return
        is_waiting = host == PATH_HOST and result.held.get(full_name(host), set()) - {"weakened"}
        if is_open and wish.keeps_out:
            yield "strangers get in although something keeps them out", f"{wish}"
        if is_open and was_public is False and host not in self._approved:
            yield "a lasting login or block ends without an approval", f"{wish}"
        if was_public and not (is_open or wish.keeps_out or wish.may_block or is_waiting):
            yield "an imposed login or block outlasts its cause", f"{wish}"
        if is_blocked and not (wish.may_block or is_waiting or host in self._may_stay_blocked):
            yield "a host is blocked without a cause", f"{wish}"
        if host == PATH_HOST and self._has_invalid_sso() and result.code == 0:
            yield "an invalid sso passes in a green run", f"{wish}"

    def _remember(self, host, wish, *, is_open, is_done):
        if wish.may_block and (wish.asks or not self._is_public.get(host)):
            self._may_stay_blocked.add(host)
        if is_open and is_done:
            self._is_public[host] = True
            self._may_stay_blocked.discard(host)
        elif host in self._approved or (wish.asks and not (is_done and wish.keeps_out)):
            self._is_public.pop(host, None)
        elif wish.asks:
            self._is_public[host] = False
