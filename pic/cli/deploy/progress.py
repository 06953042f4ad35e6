"""Shows the engine's progress and the cause of a wait: in one line on a terminal, else in a log."""

import argparse
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from pic.cli import common
from pic.core import logs
from pic.core.text import format_count, format_first_names
from pic.engine.outcome.events import Outcome, load_urn_target, parse_resource_name
from pic.model.names import BUCKET_TYPE
from pic.model.resource_types import RECORD_TYPE, is_host
from pic.planning.changes import Changes

SECONDS = 1.0
# For this long no step may begin or end before pic names the running steps.
SILENCE_SECONDS = 8.0
# A pipe gets the count this often at most.
PIPE_SECONDS = 10.0
MOST_NAMED = 5
_VERBS = {"import": "read", "refresh": "read"}


@dataclass
class Progress:
    """Says how many of the changes the engine has made, at most once a second.

    Attributes:
        total: How many hosts and records change, as far as pic knows.
        ended: The word for a change that the engine has dealt with.
        is_brief: Whether a log gets the count as rarely as a pipe does.
    """

    options: argparse.Namespace
    last: float = field(default_factory=time.monotonic)
    total: int = 0
    now: Callable[[], float] = time.monotonic
    ended: str = "done"
    is_brief: bool = False
    _counted: float | None = None
    _count: str = ""
    _running: Mapping[str, str] = frozendict()
    _since: float = 0.0
    _said: set[str] = field(default_factory=set)

    def print_update(self, outcome: Outcome) -> None:
        """Print the engine's new progress, unless the last look is less than a second old."""
        now = self.now()
        if now - self.last < SECONDS:
            return
        self.last = now
        done = len(outcome.done)
        # The engine may find more to repair than the plan says.
        total = max(done, self.total)
        count = f"{done:,} of {format_count(total, 'change')} {self.ended}"
        causes = list(outcome.waits.values())
        unexplained = {
            urn: operation
            for urn, operation in outcome.running.items()
            if parse_resource_name(urn) not in outcome.waits
        }
        self._print_new_lines(causes)
        line = _describe_current_wait(unexplained, causes if outcome.running else [])
        if total:
            line = f"{count}, {line}"
        if self.options.quiet or logs.show_progress(line):
            return
        if total:
            self._log_count(count, now)
        if outcome.running != self._running:
            self._running = dict(outcome.running)
            self._since = now
        if now - self._since >= SILENCE_SECONDS:
            self._print_new_lines(_describe_running_steps(unexplained))

    def _log_count(self, count: str, now: float) -> None:
        if self._counted is None:
            self._counted = now
        wants_each = self.options.log_format and not self.is_brief
        is_due = wants_each or now - self._counted >= PIPE_SECONDS
        if is_due and count != self._count:
            self._count = count
            self._counted = now
            common.print_message(self.options, count)

    def _print_new_lines(self, lines: Iterable[str]) -> None:
        for line in lines:
            if line not in self._said:
                self._said.add(line)
                common.print_message(self.options, line)

    def set_total(self, changes: Changes) -> None:
        """Store the number of changes that a run sets out to make."""
        hosts = (changes.created, changes.updated, changes.removed, changes.moved)
        records = (changes.records.created, changes.records.updated, changes.records.removed)
        self.total = sum(map(len, (*hosts, *records)))


def _describe_current_wait(unexplained: Mapping[str, str], causes: list[str]) -> str:
    """Name a running step, else the last cause of a wait, else Pulumi."""
    if waits := _describe_running_steps(unexplained, most=1):
        return waits[0]
    if causes:
        return causes[-1]
    return "waiting for Pulumi"


def _describe_running_steps(running: Mapping[str, str], most: int = MOST_NAMED) -> list[str]:
    """Return one line for each system and operation, with the hosts that wait for it."""
    names: dict[str, list[str]] = {}
    for urn, operation in sorted(running.items()):
        verb = _VERBS.get(operation, operation.replace("create-replacement", "replace"))
        if f"{BUCKET_TYPE}::" in urn:
            names[f"the cluster to {verb}"] = ["the register"]
        elif is_host(urn) or RECORD_TYPE in urn:
            names.setdefault(f"{_describe_system(urn)} to {verb.partition('-')[0]}", []).append(
                parse_resource_name(urn)
            )
    return [f"waiting for {what} {format_names(hosts, most)}" for what, hosts in names.items()]


def _describe_system(urn: str) -> str:
    hooks = load_urn_target(urn).load_hooks()
    system = hooks.system if hooks else "cluster"
    return f"the {system}" if system.islower() else system


def format_names(names: Sequence[str], most: int = MOST_NAMED) -> str:
    """Return the first names, and how many more there are. There may be hundreds."""
    return format_first_names(names, most)
