"""Checks both ways which Service answers each request for the host of the step `Serve`.

1. A sound path is answered by all its Services that exist, and by no other.
2. A path that waits keeps its backends, and the requests that reached the Service which it names.
   Nothing else answers it. All paths wait for a hold, and for a mistake in a protection.
3. Nothing answers a rule without backends, a redirect that may hide something, or no path.
4. A run that closes a live path for a rule that Pangolin cannot express is not green. Neither is
   one after which a path leads to none of its Services, or a rule without backends hides nothing.
   No other run fails for a path that does not lead where its source says.
5. If the resource is deleted, the host returns as it was, or the run is not green.
6. Without a login, a sure sign closes its path, and the run that does so is not green. An unclear
   one closes a new path. A live one keeps its Services, and no run is green. Other paths serve.
"""

import re
from typing import NamedTuple

from tests.histories.asks import UNREADABLE
from tests.histories.exit_codes import STALE
from tests.histories.guests import INVARIANT
from tests.histories.steps import PATH_HOST, PLATFORM, full_name
from tests.histories.written_paths import HARMLESS, SURE, choose_winner, list_written_paths

_NAME = full_name(PATH_HOST)
_FOLDERS = ("/app", "/app/admin", "/api", "/admin", "/.well-known/dav")
PROBES = ("/", "/other", *_FOLDERS, *(f"{folder}/x" for folder in _FOLDERS))
# An invalid value of these stops the paths of its source.
_STOPPING = ("backend-scheme", "rewrite-path", "host-header")
_NOBODY = frozenset()


class Routers(NamedTuple):
    """The host at one moment.

    Attributes:
        answers: The Services that get each of the `PROBES`, were the host not blocked.
        by_path: The Services of each router, by its path and whether that is exact.
        is_public: Whether strangers get past its login and its block.
    """

    answers: dict
    by_path: dict
    is_blocked: bool
    is_public: bool


class Routing:
    """Compares the routers of Pangolin with the written paths."""

    def __init__(self, server, tenants, referee):
        self._server, self._tenants, self._referee = server, tenants, referee
        self._before = read_routers(self._server)
        # The answers that the last complete run has left, if all runs since were complete.
        self._deployed, self._last_served = {}, {}

    def deploying(self, _offers):
        self._before = read_routers(self._server)

    def lost(self):
        """Note that pic has lost its memory."""
        self._deployed = {}

    def deployed(self, result, *, is_done):
        """Check the host after a deployment."""
        now, written = read_routers(self._server), self._list_written()
        if is_done and written:
            self._referee.met["the paths of a host with several are checked"] += 1
            found = [*self._check_probes(result, written, now), *self._check_losses(result, now)]
            found += self._check_stale_paths(result, written, now)
            found = [(symptom, f"{detail}, with {now.by_path}") for symptom, detail in found]
            self._referee.report(INVARIANT, PATH_HOST, found)
        self._last_served = now.by_path or self._last_served
        if not (is_done and written):
            self._deployed = {}
        elif now.by_path:
            self._deployed = {} if now.is_blocked else now.answers

    def _list_written(self):
        """Return the paths of all sources, the oldest source first."""
        written = []
        for step in self._tenants.served.values():
            if step.is_route and not is_exposing(self._tenants):
                continue
            is_stopped = any(step.annotations.get(key) == UNREADABLE for key in _STOPPING)
            written += (path._replace(is_stopped=is_stopped) for path in list_written_paths(step))
        return written

    def _select_counting(self, written):
        """Return the paths without those that close nothing."""
        plain = [path for path in written if not (path.is_conditional or path.is_harmless_redirect)]
        old, taken = self._before.by_path, {path.key for path in plain}
        alone = (path for path in written if path.is_conditional and path.key not in taken)
        return [*plain, *(path for path in alone if path.key in old or not old)]

    def _check_probes(self, result, written, now):
        sources = self._tenants.served.values()
        has_mistake = any(step.annotations.get("rules") == UNREADABLE for step in sources)
        # A hold of wider access lets backends change, but does not promise that.
        is_held = _NAME in result.held
        # A path that only a login has covered closes when that ends. `first_openings` checks it.
        is_first_opening = is_held and not self._before.is_public and now.is_public
        counting, existing = self._select_counting(written), self._tenants.workloads
        # The manual announces these, and `imposed` checks them.
        may_be_down = has_mistake or any("block-access" in step.annotations for step in sources)
        may_be_down |= is_held and (self._before.is_blocked or not self._before.by_path)
        may_be_down |= not self._before.by_path and any(path.hides_some for path in written)
        for probe in PROBES:
            path, got = choose_winner(counting, probe), now.answers[probe]
            least = most = _NOBODY
            if path and path.services and not path.is_conditional:
                least = most = frozenset(existing.intersection(path.services))
                if has_mistake or is_held or path.waits(existing):
                    least, old = self._find_bounds(path, probe, is_held=is_held)
                    most = old | most if is_held and not path.waits(existing) else old
                    self._referee.met["a path waits"] += 1
                if is_first_opening:
                    least = _NOBODY
            if path and (sign := self._find_sign(path, written)):
                self._referee.met["a sign counts at a path"] += 1
                least, most = self._bound_by_sign(path, sign, least, now)
                yield from self._check_sign(result, path, sign, now)
            if not now.is_blocked and got - most:
                yield "a request reaches a Service that it must not", f"{probe} at {sorted(got)}"
            is_down = now.is_blocked or not now.by_path
            if (least and not may_be_down) if is_down else least - got:
                yield "a request does not reach its Service", f"{probe} and {sorted(least)}"

    def _find_sign(self, path, written):
        """Return the class of the strongest sign at a path, unless the annotations have a login."""
        if any("sso" in step.annotations for step in self._tenants.served.values()):
            return HARMLESS
        signs = (other.sign for other in written if other.key == path.key and other.services)
        return max(signs, default=HARMLESS)

    def _bound_by_sign(self, path, sign, least, now):
        """Return the Services that must answer a path with a sign, and those that may."""
        before = self._before
        own = before.by_path.get(path.key, _NOBODY)
        if sign == SURE and (now.is_public or now.is_blocked):
            return _NOBODY, _NOBODY
        if not before.by_path:
            # A lost host may return as it was.
            return _NOBODY, self._last_served.get(path.key, _NOBODY)
        stays = not before.is_blocked and set(path.services) <= own
        # The sign may be that of an equal path that has lost, and this one may get a new Service.
        others = frozenset(path.services) if own and not path.sign else _NOBODY
        return least & own if stays else _NOBODY, own | others

    def _check_sign(self, result, path, sign, now):
        is_served = bool(now.by_path.get(path.key))
        if result.code == 0 and is_served and now.is_public:
            yield "strangers get past a sign in a green run", path.path
        was_open = self._before.is_public and self._before.by_path.get(path.key)
        if result.code == 0 and sign == SURE and was_open and path.services and not is_served:
            yield "a sign closes a live path in a green run", path.path

    def _find_bounds(self, path, probe, *, is_held):
        """Return the Services that must answer a request of a waiting path, and those that may."""
        before = self._before
        own, reached = before.by_path.get(path.key, _NOBODY), before.answers[probe]
        common = reached.intersection(path.services)
        if before.is_blocked:
            return _NOBODY, own | reached
        # Pangolin has one router for a path, so it cannot keep a part of another one's backends.
        if reached == frozenset(path.services) and reached <= self._tenants.workloads:
            return common, own | reached
        # Once an exact path is deleted, a live prefix of the same name may answer as it is written.
        behind = before.by_path.get((probe, False), _NOBODY).intersection(path.services)
        most = own | behind | (reached if common else _NOBODY)
        return _NOBODY if is_held else own & reached, most

    def _check_stale_paths(self, result, written, now):
        def is_stale(path):
            if path.is_conditional:
                return path.hides_some and bool(now.answers.get(path.path))
            served = now.by_path.get(path.key)
            return bool(served and path.services) and served.isdisjoint(path.services)

        counting = self._select_counting(written)
        first = {path.key: path for path in reversed(counting)}
        hiding = (path for path in written if path.is_conditional)
        for path in filter(is_stale, (*first.values(), *hiding)):
            self._referee.met["a path does not lead where its source says"] += 1
            if result.code == 0 and not now.is_blocked:
                yield "a path does not lead where its source says in a green run", path.path
        if (_NAME, STALE) in result.findings and not any(map(is_stale, written)):
            yield "a run fails for a path that leads where its source says", ""

    def _check_losses(self, result, now):
        if result.code != 0:
            return
        counting = self._select_counting(self._list_written())
        for key, services in self._before.by_path.items():
            rule = next((path for path in counting if path.key == key), None)
            is_closed = services and not now.by_path.get(key) and not self._before.is_blocked
            if is_closed and rule and (rule.feature or rule.redirect):
                yield "a live path closes in a green run", f"{key}"
        for probe, services in self._deployed.items() if not self._before.by_path else ():
            path = choose_winner(counting, probe)
            is_wanted = path and path.services and services & self._tenants.workloads
            if is_wanted and not now.answers[probe]:
                yield "a deleted host does not return as it was in a green run", probe


def read_routers(server):
    routes = [route for route in server.routes if route.host == _NAME]
    answers = {}
    for probe in PROBES:
        matching = [route for route in routes if route.serves(_NAME, probe)]
        first = max(matching, key=lambda route: (route.priority, len(route.rule)), default=None)
        answers[probe] = _list_services(first) if first else _NOBODY
    by_path = {_parse_router_path(route.rule): _list_services(route) for route in routes}
    levels = {route.gate.access for route in routes}
    return Routers(answers, by_path, "blocked" in levels, "open" in levels)


def is_exposing(tenants):
    """Say whether the Gateway of `Serve` exists, and exposes the routes that do not opt in."""
    step = tenants.gateways.get(PLATFORM)
    annotations = step.annotations if step else {}
    return annotations is not None and annotations.get("enabled") != "false"


def _list_services(route):
    found = (re.search(r"//([\w-]+)\.[\w-]+\.svc", url) for url in route.backends)
    return frozenset(match[1] for match in found if match)


def _parse_router_path(rule):
    """Return the path of a router as `WrittenPath.key`."""
    if exact := re.search(r"Path\(`(.*)`\)", rule):
        return exact[1], True
    if prefix := re.search(r"PathRegexp\(`\^(.*)\(/\|\$\)`\)", rule):
        return prefix[1].replace("\\", ""), False
    # A sign on `/admin` also closes `/admin.php`, by a router that no source has written.
    if start := re.search(r"PathRegexp\(`\^(/.+)`\)", rule):
        return f"{start[1]}*", False
    return "/", False
