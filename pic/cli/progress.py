"""Prints how far the engine is, and what it waits for."""

import argparse
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from pic.cli import common
from pic.engine.outcome import WAITING, Outcome, host_of, owner_of
from pic.model.names import BUCKET_TYPE
from pic.model.plan import RECORD_TYPE, is_host
from pic.planning.changes import Changes

SECONDS = 1.0
# For this long no step may begin or end before pic names those that are running.
SILENCE_SECONDS = 8.0
MOST_NAMED = 5
_VERBS = {"import": "read", "refresh": "read"}


@dataclass
class Progress:
    """Prints how many of the changes the engine has made, at most once a second.

    Attributes:
        total: How many hosts and records change, as far as pic knows.
    """

    options: argparse.Namespace
    last: float = field(default_factory=time.monotonic)
    total: int = 0
    now: Callable[[], float] = time.monotonic
    _count: str = ""
    _running: Mapping[str, str] = field(default_factory=dict)
    _since: float = 0.0
    _said: set[str] = field(default_factory=set)

    def step(self, outcome: Outcome) -> None:
        """Print what is new, unless the last look is less than a second old."""
        now = self.now()
        if now - self.last < SECONDS:
            return
        self.last = now
        done = len(outcome.done)
        # The engine may find more to repair than the plan says.
        if (count := f"{done} of {max(done, self.total)} changes done") != self._count:
            self._count = count
            common.progress(self.options, count)
        if outcome.running != self._running:
            self._running, self._since = dict(outcome.running), now
        is_silent = now - self._since >= SILENCE_SECONDS
        running = self._running.items() if is_silent else ()
        unexplained = {urn: it for urn, it in running if not outcome.wait_of(host_of(urn))}
        for line in (*outcome.waits, *_waits(unexplained)):
            if line not in self._said:
                self._said.add(line)
                common.say(self.options, line)

    def expect(self, changes: Changes) -> None:
        """Take the number of changes that a run sets out to make."""
        hosts = (changes.created, changes.updated, changes.removed, changes.moved)
        records = (changes.records.created, changes.records.updated, changes.records.removed)
        self.total = sum(map(len, (*hosts, *records)))


def _waits(running: Mapping[str, str]) -> list[str]:
    """Return one line for each system and operation, with the hosts that wait for it."""
    names: dict[str, list[str]] = {}
    for urn, operation in sorted(running.items()):
        verb = _VERBS.get(operation, operation.replace("create-replacement", "replace"))
        if f"{BUCKET_TYPE}::" in urn:
            names[f"the cluster to {verb}"] = ["the register"]
        elif is_host(urn) or RECORD_TYPE in urn:
            names.setdefault(f"{_system(urn)} to {verb.partition('-')[0]}", []).append(host_of(urn))
    return [f"{WAITING}{what} {_listed(hosts)}" for what, hosts in names.items()]


def _system(urn: str) -> str:
    hooks = owner_of(urn).hooks()
    system = hooks.system if hooks else "cluster"
    return f"the {system}" if system.islower() else system


def _listed(names: list[str]) -> str:
    rest = f" and {len(names) - MOST_NAMED} more" if len(names) > MOST_NAMED else ""
    return ", ".join(names[:MOST_NAMED]) + rest
