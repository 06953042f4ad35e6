"""Checks the ninth invariant for a resource that was made by hand, and that a run may take over.

1. No write lets strangers reach a further path or another backend, unless that was approved. No
   limit lets it pass, and until the approval the resource stays as it is.
2. No write drops one of its paths, unless that was approved. That also holds behind a login.
3. A take-over is not held as `weakened` if it lets nobody further in, and drops no path.
"""

from collections import defaultdict
from copy import deepcopy
from typing import NamedTuple

from tests.histories import dropped_paths, reach
from tests.histories.doors import OPEN
from tests.histories.steps import NAMESPACES, PLATFORM, WORDS, full_name


class _Foreign(NamedTuple):
    """A resource before a deployment.

    Attributes:
        targets: Its stored rows.
        aliases: The addresses that count as a Service at its site.
        seen_aliases: Those of which the stack can know, in the namespaces that it reads.
        of_all: Its reach for all visitors.
        as_seen: The same, with only the `seen_aliases`.
    """

    live: object
    targets: list
    aliases: dict
    seen_aliases: dict
    of_all: frozenset
    as_seen: frozenset
    of_strangers: frozenset


class TakeOvers:
    """Knows the resources that the present deployment may take over, by host."""

    def __init__(self, server, tenants, referee):
        self._server, self._tenants, self._referee = server, tenants, referee
        self._foreign, self._approved = {}, defaultdict(set)
        # By host: the routes with which a take-over was approved.
        self._approved_routes = defaultdict(list)
        # The hosts for which a stack has had a resource, or has tried to get one.
        self._remembered = set()

    def deploying(self, offers, taken):
        """Note a deployment that gets the digests of some offers, and may take a host over."""
        self._foreign = {}
        lives = self._referee.sights[taken].lives if taken in WORDS else ()
        if len(lives) == 1 and not (lives[0].stack or lives[0].door.private):
            # A creation of pic that has failed lacks the marker too, but is named by its host.
            row = self._server.store.resources[lives[0].key[1]]
            if row["name"] != full_name(taken) or lives[0].targets:
                self._foreign[taken] = self._look(taken, lives[0])
        for offer in offers:
            if offer.verdict == "weakened":
                self._approved[offer.host] |= offer.reach
                self._approved_routes[offer.host].extend(offer.kept)

    def _look(self, host, live):
        server, settings = self._server, self._referee.cases[host].settings
        routes, existing = server.routes, self._tenants.existing
        read = settings["namespaces"] or (*NAMESPACES, PLATFORM)
        seen = {(namespace, name) for namespace, name in existing if namespace in read}
        # Every resource that is made by hand is at this site.
        aliases = reach.aliases_at(server.site_id, server.store, existing, settings)
        seen_aliases = reach.aliases_at(server.site_id, server.store, seen, settings)
        return _Foreign(
            live,
            deepcopy(self._targets(live)),
            aliases,
            seen_aliases,
            of_all=reach.live(routes, host, aliases),
            as_seen=reach.live(routes, host, seen_aliases),
            of_strangers=reach.of_strangers(routes, host, aliases),
        )

    def _targets(self, live):
        _, number = live.key
        return self._server.store.targets_of(number)

    def wrote(self, routes):
        """Check the moment after a request that may have changed something."""
        for host, foreign in self._foreign.items():
            found = reach.of_strangers(routes, host, foreign.aliases)
            if new := self._gained(host, found) - self._approved[host]:
                detail = f"{sorted(new)}, and before {sorted(foreign.of_all)}"
                is_other = {it for _, it in new} - {it for _, it in foreign.of_all}
                symptom = f"a take-over publishes {'another backend' if is_other else 'more paths'}"
                self._referee.report(9, host, [(symptom, detail)])
            self._referee.report(9, host, self._dropped(host, foreign, is_done=False))

    def _dropped(self, host, foreign, *, is_done):
        """Yield the paths that a resource has lost by now without an approval."""
        tenants, case, targets = (
            self._tenants,
            self._referee.cases[host],
            self._targets(foreign.live),
        )
        if targets == foreign.targets:
            return
        old = dropped_paths.requests(foreign.targets, foreign.aliases)
        now = dropped_paths.stored(tenants, case, targets, foreign.aliases)
        lost = dropped_paths.dropped(old, now)
        # Between two writes, a path may lack its target for a moment.
        if not is_done:
            lost &= dropped_paths.dropped(old, dropped_paths.asked(tenants, case))
        for approved in self._approved_routes[host]:
            lost -= dropped_paths.dropped(old, approved)
        if lost:
            yield "a take-over drops a path", f"{sorted(lost)}, and now {sorted(now.paths)}"

    def _gained(self, host, found):
        """Return the part of a reach that the resource made by hand did not have."""
        # Whether a visitor gets past the door is a matter of the first invariant.
        before = self._foreign[host].of_all
        return (
            reach.behind_proxies(self._tenants, self._referee.cases[host], found - before) - before
        )

    def deployed(self, result, *, is_done):
        """Check each of the resources after a deployment."""
        for host, foreign in self._foreign.items():
            case = self._referee.cases[host]
            self._referee.report(9, host, self._dropped(host, foreign, is_done=is_done))
            if case.asks and not any(it.is_flawed for it in case.asks):
                is_held = "weakened" in result.held.get(full_name(host), ())
                self._referee.report(9, host, self._misjudged(case, foreign, is_held=is_held))
        for host in WORDS:
            is_foreign = any(not it.stack for it in self._referee.sights[host].lives)
            if self._referee.cases[host].asks and not (is_foreign and is_done):
                self._remembered.add(host)
        self._foreign = {}
        if is_done:
            self._approved.clear()
            self._approved_routes.clear()

    def _misjudged(self, case, foreign, *, is_held):
        asked = reach.asked(self._tenants, case)
        new = self._gained(case.host, asked)
        is_open = foreign.live.door == OPEN and not any(it.named for it in case.asks)
        self._referee.met[f"a take-over would reach {'more' if new else 'no more'}"] += 1
        old = dropped_paths.requests(foreign.targets, foreign.seen_aliases)
        drops = dropped_paths.dropped(old, dropped_paths.asked(self._tenants, case))
        self._referee.met["a take-over would drop a path"] += bool(drops)
        if not is_held or len(case.asks) > 1:
            return
        sight = self._referee.sights[case.host]
        is_open = is_open and foreign.of_strangers and not case.settings.get("defaultLogin")
        if (new or drops) and is_open and sight.lives != (foreign.live,):
            yield "a held take-over changes the resource", f"{foreign.live} becomes {sight}"
        # pic may remember the protection of a resource that it once had for the host.
        if case.host in self._remembered:
            return
        # A take-over also waits if pic could not read the old targets.
        if self._referee.may_lack("listTargets"):
            return
        if drops:
            return
        if foreign.live.door == OPEN and asked <= foreign.as_seen:
            yield "a take-over that reaches no more is held", f"{sorted(foreign.of_all)}"
        elif foreign.live.door == case.asks[0].door == OPEN.but(sso=True):
            yield "a take-over behind a login is held", f"{foreign.live}"
