"""Follows a resource of pic to which the dashboard has given the name of another host.

1. If its namespace asks for the new name and not for the old one, the resource becomes the new
   host. The ledger goes with it, so all invariants compare its access as usual. Neither name waits
   for an approval unless the access changes.
2. If its namespace still asks for the old name, the resource gets that name back.
3. In no case is it deleted with what was made by hand, or opened past such a login.

Until the first case applies, the resource is *hidden*: it belongs to the sight of neither name.
"""

from copy import deepcopy
from dataclasses import dataclass, replace

from tests.histories import dashboard
from tests.histories.doors import ANONYMOUS, HAND, LOCKS, NOBODY, admitted
from tests.histories.invariants import Sight
from tests.histories.steps import full_name


@dataclass
class _Renamed:
    """A resource that still has the marker of its `old` host. `live` is how it was renamed."""

    old: str
    owner: str
    live: dashboard.Live
    is_hidden: bool = True


class DashboardRenames:
    """Knows each such resource by its new name."""

    def __init__(self, server, tenants, referee):
        self._server, self._tenants, self._referee = server, tenants, referee
        self._renamed, self._due = {}, set()
        # By host: what its sources asked for when a run last left it with nothing to do.
        self._settled = {}

    def is_hidden(self, host):
        renamed = self._renamed.get(host)
        return bool(renamed) and renamed.is_hidden and self._is_pending(host, renamed)

    def _is_pending(self, host, renamed):
        return dashboard.is_marked(self._server.store, renamed.live, host, renamed.old)

    def rename(self, old, new):
        """Give pic's public resource of a host another name, if that is free."""
        referee, store = self._referee, self._server.store
        lives = referee.sights[old].lives
        if old in referee.elsewhere or len(lives) != 1 or dashboard.lives(store, new):
            return
        if dashboard.is_marked(store, lives[0], old, old):
            dashboard.rename(self._server, old, new)
            self._renamed[new] = _Renamed(old, referee.records[old].owner, lives[0])
            referee.holds.edited(old)
            referee.look_again()

    def begin(self):
        """Decide for a verb which resources belong to their new host."""
        referee, self._due = self._referee, set()
        for host, renamed in self._renamed.items():
            old, new = referee.cases[renamed.old], referee.cases[host]
            if new.stack != renamed.live.stack or not self._is_pending(host, renamed):
                continue
            is_asked = any(ask.namespace == renamed.owner for ask in new.asks)
            is_kept = any(ask.namespace == renamed.owner and ask.door.enabled for ask in old.asks)
            # Another namespace gets the new name only once pic has renamed the resource back.
            has_rival = bool(new.asks) and not is_asked
            if renamed.is_hidden and (is_kept or not is_asked) and not has_rival:
                continue
            if renamed.is_hidden and self._is_uncontested(renamed, old, new):
                self._hand_over(renamed, old, new)
            if renamed.is_hidden or not self._is_uncontested(renamed, old, new):
                referee.give_up(renamed.old, host)
            else:
                self._due.add(host)

    def _is_uncontested(self, renamed, old, new):
        """Say whether pic surely has to follow. Otherwise either name may get the resource."""
        if old.wishes or self._referee.sights[old.host].lives or old.record.lost == "both":
            return False
        if new.record.owner not in ("", renamed.owner) or not old.record.was_served:
            return False
        # These asks do not yet count the lack of a required login as a flaw.
        asks = self._tenants.asks(new.host, new.settings)
        return bool(asks) and all(
            ask.namespace == renamed.owner and not (ask.is_flawed or ask.door.private)
            for ask in asks
        )

    def _hand_over(self, renamed, old, new):
        if new.record.approved or new.record.was_served:
            # pic may also compare the access with that of an earlier host of this name.
            self._settled.pop(old.host, None)
        copy = deepcopy(replace(old.record, excuse=None))
        vars(new.record).update(vars(copy), excuse=new.record.excuse)
        old.record.may_forget(None)
        old.record.edited = {}
        renamed.is_hidden = False
        self._referee.hand_over(old.host, new.host)

    def wrote(self):
        """Check the moment after a request, whichever name each resource has by then."""
        referee = self._referee
        for host, renamed in self._renamed.items():
            before, now = renamed.live, dashboard.find(self._server.store, renamed.live)
            if not renamed.is_hidden:
                continue
            if now is None:
                sights = Sight((before,), NOBODY), Sight((), NOBODY)
                cases = referee.cases[renamed.old], referee.cases[host]
                losses = [list(referee.hand_made.lost(case, *sights)) for case in cases]
                referee.report(10, "", min(losses), "after a rename in the dashboard, ")
            elif any(getattr(before.door, lock) == HAND for lock in LOCKS):
                is_open = not now.door.has_login and admitted(now.door) & ANONYMOUS
                if is_open:
                    referee.report(1, "", [("a renamed resource loses its login", f"{now}")])

    def deployed(self, result, *, is_done):
        """Check each resource after a deployment."""
        referee = self._referee
        for host, renamed in [*self._renamed.items()]:
            if is_done and host in self._due:
                referee.report(9, host, self._check_followed(host, renamed, result))
            elif is_done and renamed.is_hidden:
                referee.report(9, renamed.old, self._check_undone(renamed, result))
            if not self._is_pending(host, renamed):
                del self._renamed[host]
        for host, case in referee.cases.items():
            if case.asks:
                is_settled = is_done and full_name(host) not in result.held
                self._settled[host] = self._tenants.asks(host, case.settings) if is_settled else []

    def _check_followed(self, host, renamed, result):
        case, sight = self._referee.cases[host], self._referee.sights[host]
        held = result.held.get(full_name(host), set())
        self._referee.met["a host is renamed in the dashboard and in its source"] += 1
        # Behind a proxy, the new name has other routes, which may need an approval.
        if self._tenants.filters or held - {"weakened"}:
            return
        if [live.key for live in sight.lives] != [renamed.live.key]:
            yield "a rename in the dashboard is not followed", f"{sight}"
        elif not held and full_name(renamed.old) in result.held:
            yield "the old name of a renamed resource is held", f"{result.held}"
        is_same = self._settled.get(renamed.old) == self._tenants.asks(host, case.settings)
        has_only_locks = case.record.edited.keys() <= {*LOCKS, "link"} - case.record.named
        is_direct = not any(ask.is_proxied for ask in case.asks)
        is_plain = is_same and has_only_locks and is_direct and not case.record.lost
        if held and is_plain and renamed.live.door.has_login:
            yield "a rename that changes no access is held", f"{sight}"

    def _check_undone(self, renamed, result):
        case, sight = self._referee.cases[renamed.old], self._referee.sights[renamed.old]
        if case.stack != renamed.live.stack or full_name(renamed.old) in result.held:
            return
        if not case.asks or any(not live.stack for live in sight.lives):
            return
        for ask in case.asks:
            if ask.namespace != renamed.owner or ask.is_flawed or ask.door.private:
                return
        self._referee.met["a host is renamed only in the dashboard"] += 1
        if [live.key for live in sight.lives] != [renamed.live.key]:
            yield "a rename only in the dashboard is not undone", f"{sight}"
