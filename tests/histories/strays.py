"""Checks the eighth invariant for what has a stack's mark, and neither register nor state knows.

Such a *stray* stays until someone approves its removal, or a source has adopted it. From then on it
is a host like any other.
"""

from typing import NamedTuple

from tests.histories import serving
from tests.histories.outages import target_of
from tests.histories.steps import COMMON_HOST, HOSTS, NAMESPACES, PORTS, RECORDS, full_name

_RELEASING = ("removed", "outside", "refused", "moved")


class Stray(NamedTuple):
    """A resource or a record.

    Attributes:
        key: As in `Live`.
        owner: The namespace that it leads to; empty for the common host.
    """

    stack: str
    key: tuple
    owner: str


class Strays:
    """Knows the strays of both stacks, by host."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        self._strays, self._before, self._approved = {}, {}, {}

    def _lives(self, host):
        referee = self._referee
        return referee.tenancy.lives(host) if host == COMMON_HOST else referee.sights[host].lives

    def lost(self, stack):
        """Note that a stack has neither register nor state."""
        for host in (*HOSTS, COMMON_HOST):
            lives = self._lives(host)
            # An operator's objects go as ever, and so may a twin that a killed run has left.
            if len(lives) != 1 or lives[0].stack != stack or self._is_of_operator(host):
                continue
            live = lives[0]
            if host == COMMON_HOST and "common." in str(live.targets):
                self._strays[host] = Stray(stack, live.key, "")
            elif live.backends in [{it} for it in NAMESPACES]:
                self._strays[host] = Stray(stack, live.key, *live.backends)

    def is_awaited(self, host):
        return host in self._strays

    def may_stay_for_owner(self, host):
        """Say whether a host may still await its source, since an approval can be outdated."""
        stray = self._strays.get(host) or self._approved.get(host)
        live = self._find(host, stray) if stray else None
        return live is not None and live.backends == {stray.owner}

    def _is_of_operator(self, host):
        return host not in RECORDS and "a" in self._referee.elsewhere

    def deploying(self, offers):
        """Note a deployment that gets the digests of some offers."""
        approved = {it.host for it in offers if it.verdict in _RELEASING}
        self._before = {}
        for host, stray in [*self._strays.items()]:
            live = self._find(host, stray)
            if live is None or host in approved:
                self._approved[host] = self._strays.pop(host)
            else:
                self._before[host] = live

    def _find(self, host, stray):
        return next((it for it in self._lives(host) if it.key == stray.key), None)

    def deployed(self, result, unread, *, is_done):
        """Check each stray after a deployment, which has not read the target `unread`."""
        # All cases have the stack and the settings of the run.
        case = self._referee.cases[HOSTS[0]]
        stack, settings = case.stack, case.settings
        for host, old in self._before.items():
            stray = self._strays[host]
            new, held = self._find(host, stray), result.held.get(full_name(host), ())
            asking = self._asking(host, settings) if stack == stray.stack else set()
            heirs = {it for it in asking if self._may_adopt(host, stray, it)}
            if new is None:
                found = self._deleted(host, old, settings, asking, heirs)
            else:
                found = self._kept(host, old, new, settings, held)
            self._referee.report(8, host, found)
            # A record of another cluster has no stack.
            is_own = new and stack == stray.stack and (new.stack or "piholeTakeOver" in settings)
            is_left = is_done and is_own and not (asking or held)
            if is_left and not self._referee.may_leave(result):
                self._referee.report(8, host, [("a forgotten host is not shown as held", f"{new}")])
            if is_own and heirs and "moved" not in held and target_of(host) != unread:
                del self._strays[host]

    def _asking(self, host, settings):
        if host == COMMON_HOST:
            return set(self._tenants.sharing(settings))
        return {it.namespace for it in self._referee.cases[host].asks}

    def _may_adopt(self, host, stray, namespace):
        # The common Gateway is the proxy of both tenants.
        return stray.owner in ("", namespace) or self._referee.records[host].may_move

    def _deleted(self, host, old, settings, asking, heirs):
        if host != COMMON_HOST and self._may_go(host, old, settings, heirs):
            return
        noun = "record" if host in RECORDS else "host"
        if heirs:
            place = " behind a proxy" * _is_behind_proxy(host, old)
            yield f"a forgotten {noun}{place} is deleted although a source may adopt it", f"{old}"
        elif asking:
            yield f"a forgotten {noun} is deleted for another namespace", f"{old}"
        else:
            yield f"a forgotten {noun} is deleted before its source returns", f"{old}"

    def _may_go(self, host, old, settings, heirs):
        """Say whether the manual lets a host go at the word of a namespace that may have it."""
        case, tenants = self._referee.cases[host], self._tenants
        owners = {self._strays[host].owner, *heirs}
        asks = [it for it in case.asks if it.namespace in owners]
        if host in PORTS:
            allowed = all(host in settings["portPolicy"].get(it, ()) for it in owners)
            return not allowed or any(it.door.blocked for it in asks)
        if any(it.door.private != old.door.private for it in asks):
            return True
        routes = serving.anywhere(tenants, host)
        is_off = any(it.is_off and it.namespace in owners for it in routes)
        return is_off or tenants.is_switched_off(host, owners)

    def _kept(self, host, old, new, settings, held):
        if not old.stack and new != old and "piholeTakeOver" not in settings:
            yield "a record of another cluster is claimed", f"{old} becomes {new}"
        if host == COMMON_HOST or "moved" not in held:
            return
        asks, owner = self._referee.cases[host].asks, self._strays[host].owner
        if asks and all(it.namespace == owner and self._leads_to(it, old) for it in asks):
            yield "a forgotten host is held as a move to its own namespace", f"{old}"

    def _leads_to(self, ask, live):
        """Say whether the backends of a host are in the namespace of a source, or are its proxy."""
        gateways = serving.gateways_at(live.targets)
        if not gateways:
            # The way to a Gateway in the platform's namespace is a move for any host.
            return ask.gateway in ("", ask.namespace)
        return gateways == {ask.gateway} and self._tenants.target == "gateway"


def _is_behind_proxy(host, live):
    return host == COMMON_HOST or bool(serving.proxies_at(live.targets))
