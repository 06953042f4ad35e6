"""Watches what the proxy of Pangolin serves after every single request, and judges it.

No code of pic takes part, and the world is that of `judge`: no host moves to another namespace, and
none gives up a login. So only one rule needs a clock: whether pic had a reason to remove a host.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from time import monotonic
from typing import NamedTuple

from dev.chaos.judge import DELETED, HOSTILE, INGRESS, LONGEST_RUN_SECONDS, Observation
from dev.chaos.records import SLACK_SECONDS
from dev.pangolin_api import Moment, Route

STRICTNESS = {"open": 0, "login": 1, "blocked": 2}
_REMOVAL = re.compile(r"DELETE /(public-)?resource/\d+")


class RouteEvent(NamedTuple):
    """The routes of a host after a request that changed them, with the time of a steady clock."""

    at: float
    after: str
    host: str
    routes: tuple[Route, ...]


@dataclass
class RouteWitness:
    """Records every change of the routes. Pangolin calls it for one request at a time.

    Attributes:
        live: The routes of each host now.
        moments: The number of requests after which it has looked.
    """

    history: list[RouteEvent] = field(default_factory=list)
    live: Mapping[str, tuple[Route, ...]] = field(default_factory=dict)
    moments: int = 0

    def __call__(self, moment: Moment) -> None:
        """Record what a request has changed."""
        live: dict[str, tuple[Route, ...]] = {}
        for route in moment.routes:
            live[route.host] = (*live.get(route.host, ()), route)
        for host in sorted(live.keys() | self.live.keys()):
            if (routes := live.get(host, ())) != self.live.get(host, ()):
                self.history.append(RouteEvent(monotonic(), str(moment.after), host, routes))
        self.live = live
        self.moments += 1


@dataclass(frozen=True)
class RouteJudgement:
    """The errors.

    Attributes:
        opened: Moments with a route that is more open than its host was before, or than any Ingress
            has ever asked for its path.
        unreachable: Moments at which a host lost its last route without a reason.
        misled: Moments at which a host led to another namespace, or had two resources.
        unlike: Hosts that are not served in the end as their Ingresses ask.
    """

    opened: tuple[RouteEvent, ...] = ()
    unreachable: tuple[RouteEvent, ...] = ()
    misled: tuple[RouteEvent, ...] = ()
    unlike: tuple[str, ...] = ()


@dataclass
class _Host:
    """What the Ingresses have asked for one host.

    Attributes:
        versions: Every version of an Ingress that has claimed it.
        claims: The Ingresses that claim it in the end, by uid.
        pauses: From when to when no Ingress claimed it, after the first one did.
    """

    versions: list[Observation] = field(default_factory=list)
    claims: dict[str, Observation] = field(default_factory=dict)
    pauses: list[tuple[float, float]] = field(default_factory=list)

    def claim(self, ingress: Observation) -> None:
        if self.pauses and not self.claims:
            self.pauses[-1] = (self.pauses[-1][0], ingress.at)
        self.versions.append(ingress)
        self.claims[ingress.uid] = ingress

    def release(self, ingress: Observation) -> None:
        del self.claims[ingress.uid]
        if not self.claims:
            self.pauses.append((ingress.at, float("inf")))

    def allows(self, route: Route) -> bool:
        """Say whether an Ingress has ever asked for the path of a route, and no more protection."""
        asking = (it for it in self.versions if any(_is_for(route, path) for path in it.paths))
        return any(_strictness(it) <= STRICTNESS[route.access] for it in asking)

    def is_lost(self, event: RouteEvent) -> bool:
        """Say whether the last route went in another way than by a removal with a reason."""
        start, end = event.at - LONGEST_RUN_SECONDS, event.at + SLACK_SECONDS
        has_reason = any(begin < end and finish > start for begin, finish in self.pauses)
        return not event.routes and not (has_reason and _REMOVAL.fullmatch(event.after))

    def is_misled(self, event: RouteEvent) -> bool:
        is_twice = len({route.resource_id for route in event.routes}) > 1
        return is_twice or not namespaces(event.routes) <= {self.versions[0].namespace}

    def is_served_by(self, routes: Sequence[Route]) -> bool:
        """Say whether each path has one route with one backend, as protected as is asked."""
        paths = {path for ingress in self.claims.values() for path in ingress.paths}
        asked = max(map(_strictness, self.claims.values()), default=0)
        return (
            len(routes) == len(paths)
            and all(any(_is_for(route, path) for route in routes) for path in paths)
            and all((STRICTNESS[it.access], len(it.backends)) == (asked, 1) for it in routes)
        )


def judge(ingresses: Iterable[Observation], history: Iterable[RouteEvent]) -> RouteJudgement:
    """Judge a whole history of routes, at the end of which nothing changes any more.

    Args:
        ingresses: What the witness saw of Ingresses.
        history: What happened to the routes. Hosts that only the attacker claims do not count.
    """
    hosts = _hosts(it for it in ingresses if it.kind == INGRESS and it.namespace != HOSTILE)
    events = [it for it in history if it.host in hosts or namespaces(it.routes) - {HOSTILE}]
    last = {event.host: event.routes for event in events}
    claimed = [event for event in events if event.host in hosts]
    return RouteJudgement(
        tuple(_opened(hosts, events)),
        tuple(event for event in claimed if hosts[event.host].is_lost(event)),
        tuple(event for event in claimed if hosts[event.host].is_misled(event)),
        tuple(name for name in sorted(hosts) if not hosts[name].is_served_by(last.get(name, ()))),
    )


def namespaces(routes: Iterable[Route]) -> set[str]:
    """Return the namespaces of the Services that routes lead to."""
    return {backend.split(".")[1] for route in routes for backend in route.backends}


def _hosts(ingresses: Iterable[Observation]) -> Mapping[str, _Host]:
    hosts: dict[str, _Host] = defaultdict(_Host)
    before: dict[str, set[str]] = defaultdict(set)
    for ingress in sorted(ingresses, key=lambda it: it.revision):
        claimed = set() if ingress.change == DELETED else set(ingress.hosts)
        for name in claimed:
            hosts[name].claim(ingress)
        for name in before[ingress.uid] - claimed:
            hosts[name].release(ingress)
        before[ingress.uid] = claimed
    return dict(hosts)


def _opened(hosts: Mapping[str, _Host], events: Iterable[RouteEvent]) -> Iterator[RouteEvent]:
    had: dict[str, int] = defaultdict(int)
    for event in events:
        host = hosts.get(event.host, _Host())
        levels = [STRICTNESS[route.access] for route in event.routes]
        if any(it < had[event.host] for it in levels) or not all(map(host.allows, event.routes)):
            yield event
        had[event.host] = max([had[event.host], *levels])


def _is_for(route: Route, path: str) -> bool:
    """Say whether a route serves a path; one for the whole host is only that of `/`."""
    return route.serves(route.host, path) and route.serves(route.host, "/") == (path == "/")


def _strictness(ingress: Observation) -> int:
    access = "login" if ingress.protections else "open"
    return STRICTNESS["blocked" if "block" in ingress.protections else access]
