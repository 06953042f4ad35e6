"""Judges hosts by what their visitors meet at every moment. No I/O and no code of pic."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from dev.pangolin_api import Moment, Route, Visitor
from dev.pangolin_api.routes import reach

ANYONE = Visitor()
_STRANGERS = (ANYONE, Visitor(client=1, user="stranger"))


@dataclass(frozen=True)
class Promise:
    """What the owner of a host or a port has asked for.

    Attributes:
        backends: Where it leads in the end; a backend on two sites is there twice.
        guests: Who was ever meant to get in, oldest first; in the end only the last one does.
        gaps: What guests may meet for a while: `blocked` while a lock is replaced, and `nothing`
            while a host becomes private.
    """

    backends: tuple[str, ...]
    guests: tuple[Visitor, ...] = (ANYONE,)
    gaps: tuple[str, ...] = ()

    def is_kept(self, host: str, routes: Sequence[Route]) -> bool:
        """Say whether a host is served as it must be in the end."""
        passing = tuple(it for it in self.guests if reach(routes, host, "/", it) == "open")
        return passing == self.guests[-1:] and [it.backends for it in routes] == [self.backends]


@dataclass
class Judge:
    """Tries each host after every request, as a stranger and as its guests.

    Attributes:
        opened: The moments at which a stranger got into a host that is not for anyone.
        lost: The moments at which no guest got into a host that has been served.
        doubled: The moments at which two resources served a host.
        blocked: How often a host was blocked where it may be.
    """

    promises: dict[str, Promise] = field(default_factory=dict)
    opened: list[str] = field(default_factory=list)
    lost: list[str] = field(default_factory=list)
    doubled: list[str] = field(default_factory=list)
    blocked: int = 0
    _served: set[str] = field(default_factory=set)

    def __call__(self, moment: Moment) -> None:
        """Note what is wrong at a moment."""
        for host, promise, routes in self._each(moment.routes):
            when = f"{host} after {moment.after}"
            strangers = () if ANYONE in promise.guests else _STRANGERS
            if any(reach(routes, host, "/", it) == "open" for it in strangers):
                self.opened.append(when)
            if len({(it.resource_id, it.is_private) for it in routes}) > 1:
                self.doubled.append(when)
            met = {reach(routes, host, "/", it) for it in promise.guests}
            if "open" in met:
                self._served.add(host)
            elif met <= set(promise.gaps):
                self.blocked += met == {"blocked"}
            elif host in self._served:
                self._served.remove(host)
                self.lost.append(f"{when}: {', '.join(sorted(met))}")

    def broken(self, routes: Sequence[Route]) -> list[str]:
        """Return the hosts that these routes do not serve as they must in the end."""
        return [host for host, promise, own in self._each(routes) if not promise.is_kept(host, own)]

    def _each(self, routes: Sequence[Route]) -> Iterator[tuple[str, Promise, list[Route]]]:
        promises = dict(self.promises)  # their owner goes on in another thread
        own = [route for route in routes if route.host in promises]
        for host, promise in promises.items():
            yield host, promise, [route for route in own if route.host == host]
