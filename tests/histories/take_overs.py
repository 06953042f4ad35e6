"""Checks the ninth invariant for a resource that was made by hand, and that a run may take over.

1. No write lets strangers reach a further path or another backend, unless that was approved. No
   limit lets it pass, and until the approval the resource stays as it is.
2. A take-over is not held as `weakened` if it lets nobody further in.
"""

from collections import defaultdict
from typing import NamedTuple

from tests.histories import reach
from tests.histories.doors import OPEN
from tests.histories.pangolin import SITES
from tests.histories.steps import WORDS, full_name


class _Foreign(NamedTuple):
    """A resource before a deployment, with its reach for all visitors and for strangers."""

    live: object
    of_all: frozenset
    of_strangers: frozenset


class TakeOvers:
    """Knows the resources that the present deployment may take over, by host."""

    def __init__(self, server, tenants, referee):
        self._server, self._tenants, self._referee = server, tenants, referee
        self._foreign, self._approved = {}, defaultdict(set)
        # The hosts for which a stack has had a resource, or has tried to get one.
        self._remembered = set()

    def deploying(self, offers, taken):
        """Note a deployment that gets the digests of some offers, and may take a host over."""
        routes, self._foreign = self._server.routes, {}
        lives = self._referee.sights[taken].lives if taken in WORDS else ()
        if len(lives) == 1 and not (lives[0].stack or lives[0].door.private):
            found = reach.live(routes, taken), reach.of_strangers(routes, taken)
            self._foreign[taken] = _Foreign(lives[0], *found)
        for offer in offers:
            if offer.verdict == "weakened":
                self._approved[offer.host] |= offer.reach

    def wrote(self, routes):
        """Check the moment after a request that may have changed something."""
        for host, foreign in self._foreign.items():
            if new := self._gained(host, reach.of_strangers(routes, host)) - self._approved[host]:
                detail = f"{sorted(new)}, and before {sorted(foreign.of_all)}"
                is_other = {it for _, it in new} - {it for _, it in foreign.of_all}
                symptom = f"a take-over publishes {'another backend' if is_other else 'more paths'}"
                self._referee.report(9, host, [(symptom, detail)])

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

    def _misjudged(self, case, foreign, *, is_held):
        asked = reach.asked(self._tenants, case)
        new = self._gained(case.host, asked)
        is_open = foreign.live.door == OPEN and not any(it.named for it in case.asks)
        self._referee.met[f"a take-over would reach {'more' if new else 'no more'}"] += 1
        if not is_held or len(case.asks) > 1:
            return
        sight = self._referee.sights[case.host]
        is_open = is_open and foreign.of_strangers and not case.settings.get("defaultLogin")
        if new and is_open and sight.lives != (foreign.live,):
            yield "a held take-over changes the resource", f"{foreign.live} becomes {sight}"
        # pic may remember the protection of a resource that it once had for the host.
        if case.host in self._remembered:
            return
        # A take-over also waits if pic could not read the old targets.
        if self._referee.may_lack("listTargets"):
            return
        if foreign.live.door == OPEN and asked <= foreign.of_all and self._keeps_site(case):
            yield "a take-over that reaches no more is held", f"{sorted(foreign.of_all)}"
        elif foreign.live.door == case.asks[0].door == OPEN.but(sso=True):
            yield "a take-over behind a login is held", f"{foreign.live}"

    def _keeps_site(self, case):
        """Say whether a host stays at the site of the resources that are made by hand.

        At another site, the same short name or address may be another backend.
        """
        default, tenants = case.settings["defaultTunnel"], self._tenants
        sources = (tenants.ingresses[it] for it in tenants.asking(case.host))
        return all(it.get("tunnel-name", default) == SITES[0] for it in sources)
