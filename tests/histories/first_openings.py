"""Checks both ways that what was never public at the host of `Serve` opens only with an approval.

1. A path that was closed for a sure sign leads strangers only to the Services that they had reached
   there before. If the sources return to what was public, nothing is held for the sign.
2. Once a run has seen the Gateway's `enabled: "false"`, its loss adds no host. `routing` checks
   that the route serves after the approval.
"""

from tests.histories.guests import INVARIANT
from tests.histories.routing import PROBES, is_exposing, read_routers
from tests.histories.steps import PATH_HOST, PLATFORM
from tests.histories.written_paths import HARMLESS, SURE, list_written_paths

SIGN_LOST = "the loss of a sure sign is checked"
OPT_OUT_LOST = "the loss of a Gateway's opt-out is checked"


class FirstOpenings:
    """Knows what pic has kept closed, and what was public before that."""

    def __init__(self, server, tenants, referee):
        self._server, self._tenants, self._referee = server, tenants, referee
        self._before = read_routers(server)
        # By closed path: the Services that strangers had reached there.
        self._closed = {}
        # The paths of the last public deployment, if only signs have come and gone since.
        self._public = None
        self._has_opted_out = False

    def deploying(self, offers):
        self._before = read_routers(self._server)
        if any(offer.host == PATH_HOST for offer in offers):
            self.lost()

    def lost(self):
        """Note that pic has lost its memory, or has got an approval."""
        self._closed, self._public, self._has_opted_out = {}, None, False

    def deployed(self, result, *, is_done):
        """Check the host after a deployment, even after a killed one."""
        now = read_routers(self._server)
        served = self._tenants.served.values()
        written = [path for step in served for path in list_written_paths(step)]
        found = [*self._check_signs(result, written, now), *self._check_opt_out(now)]
        self._referee.report(INVARIANT, PATH_HOST, found)
        if is_done:
            self._remember_signs(written, now)
            gateway = self._tenants.gateways.get(PLATFORM)
            self._has_opted_out |= bool(gateway) and gateway.annotations == {"enabled": "false"}
        else:
            self._public = None

    def _check_signs(self, result, written, now):
        signed = {path.key for path in written if path.sign == SURE}
        for key in self._closed.keys() - signed:
            self._referee.met[SIGN_LOST] += 1
            if now.is_public and now.answers[key[0]] - self._closed[key]:
                yield "a path that was never public opens without an approval", f"{key}"
        said = " ".join((result.out + result.err).split())
        if written == self._public and "which was never public" in said:
            yield "a path that was public waits for an approval", f"{self._closed}"

    def _check_opt_out(self, now):
        has_only_route = [*self._tenants.served] == ["route"]
        if self._has_opted_out and has_only_route and not self._before.by_path:
            self._referee.met[OPT_OUT_LOST] += is_exposing(self._tenants)
            if now.by_path:
                yield "a route that has not opted in is exposed without an approval", ""

    def _remember_signs(self, written, now):
        before = self._before
        # A path that serves behind a login is guarded by that from then on.
        self._closed = {
            key: services
            for key, services in self._closed.items()
            if now.by_path and (now.is_blocked or not now.answers[key[0]])
        }
        for path in written if now.is_public else ():
            is_signed = path.sign == SURE and path.services and not path.feature
            if is_signed and path.path in PROBES and not now.answers[path.path]:
                reached = before.answers[path.path] if before.is_public else frozenset()
                self._closed.setdefault(path.key, reached)
        unsigned = [path._replace(sign=HARMLESS, filter="") for path in written]
        has_others = any(
            key in ("sso", "rules", "block-access")
            for step in self._tenants.served.values()
            for key in step.annotations
        )
        if now.is_public and all(now.by_path.get(path.key) for path in written):
            self._public = written if written == unsigned else None
        elif has_others or unsigned != self._public or not now.by_path or not before.by_path:
            self._public = None
