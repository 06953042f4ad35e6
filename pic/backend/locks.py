"""Reads who has locked a stack, and says which of its locks are dead.

A state backend that is a folder or a bucket keeps locks as files. A killed engine leaves its lock
behind. A lock names a host and a process id, which two containers may share, and a time, which a
change of the clock makes wrong. So a lock is dead only if a record of this machine says which
process made it, and that process has ended. A lock without a record is not dead.
"""

import json
import math
import re
import socket
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime
from enum import Enum
from pathlib import Path

from pic.backend import processes
from pic.backend.processes import PROC, ProcessState
from pic.backend.run_records import RunRecord
from pic.backend.stores import ATTRIBUTES, Store
from pic.core.json_values import MalformedError, as_int, as_map, as_str
from pic.settings.stack_file import PROJECT

# The CLI has one exit code for all these failures, so only its message names a lock.
_OWNER = re.compile(
    r"created by (?P<user>.*)@(?P<host>[^@\s]+) \(pid (?P<pid>\d+)\) at (?P<time>\S+)"
)
_LOCKED = "the stack is currently locked by"
# The text that the CLI adds to any response 409 of a service.
_CONFLICT = re.compile(r"\[409\] Conflict: Another update|/update-conflicts\b|#conflict\b")


class LockOwner(Enum):
    """The state of the run that made a lock.

    Attributes:
        UNKNOWN: This machine has no record of it, or cannot see its processes.
    """

    RUNNING = "running"
    ENDED = "ended"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Lock:
    """One lock, and the process that made it."""

    user: str
    host: str
    pid: int
    since: datetime

    def __str__(self) -> str:
        return f"{self.user}@{self.host} (pid {self.pid}) since {self.since:%Y-%m-%d %H:%M:%S} UTC"


@dataclass(frozen=True, slots=True)
class Judge:
    """Judges the locks of one stack.

    Attributes:
        records: The records of the stack's runs on this machine.
        abandoned_before: A lock of an unknown owner that is older counts as abandoned. With None
            no lock does.
        host: The name of this host, as locks have it.
        proc: Where the system tells about processes.
    """

    records: Sequence[RunRecord]
    abandoned_before: datetime | None = None
    host: str = field(default_factory=socket.gethostname)
    proc: Path = PROC

    def classify_owner(self, lock: Lock) -> LockOwner:
        """Return the state of the run that made a lock."""
        states = {
            processes.read_state(record.process, self.proc)
            for record in self.records
            if _belongs_to_run(lock, record)
        }
        # Such as `pulumi refresh`, which runs no program that could write a record.
        may_run_here = (
            not states and lock.host == self.host and processes.is_cli(lock.pid, self.proc)
        )
        if ProcessState.RUNNING in states or may_run_here:
            return LockOwner.RUNNING
        return LockOwner.ENDED if states == {ProcessState.ENDED} else LockOwner.UNKNOWN

    def is_dead(self, lock: Lock) -> bool:
        """Say whether the owner of a lock has certainly ended, or has abandoned it."""
        return self.classify_owner(lock) is LockOwner.ENDED or self.is_abandoned(lock)

    def is_abandoned(self, lock: Lock) -> bool:
        """Say whether a lock of an unknown owner is too old."""
        before = self.abandoned_before
        return (
            before is not None
            and lock.since < before
            and self.classify_owner(lock) is LockOwner.UNKNOWN
        )

    def is_unowned_since(self, written: datetime) -> bool:
        """Say whether a lock that names no owner is too old, and no run here may have made it."""
        before = self.abandoned_before
        if before is None or written >= before:
            return False
        return all(
            processes.read_state(record.process, self.proc) is not ProcessState.RUNNING
            for record in self.records
        )


def parse_message(message: str) -> tuple[Lock, ...] | None:
    """Return the locks that a message of the CLI names; None if it is about something else."""
    if _LOCKED not in message:
        return None
    return tuple(
        Lock(match["user"], match["host"], int(match["pid"]), _parse_time(match["time"]))
        for match in _OWNER.finditer(message)
    )


def describe_conflict(stack: str, message: str) -> str:
    """Return advice if a message of the CLI says that a service has another update open."""
    if not _CONFLICT.search(message):
        return ""
    return (
        f"stack {stack} is locked by another update in the Pulumi service. Wait for that update to"
        " finish. --steal-locks does not work there, because pic cannot see whether the update is"
        f" still running. If it has ended, run pulumi cancel --stack {stack}. That command also"
        " stops an update that is still running"
    )


def parse_file(content: bytes | str) -> Lock:
    """Parse a lock file of the Pulumi CLI.

    Raises:
        ValueError: The content has another form.
    """
    raw = as_map(json.loads(content), "lock")
    pid = as_int(raw.get("pid"))
    if pid is None:
        raise MalformedError("lock.pid is not a number")
    since = _parse_time(as_str(raw.get("timestamp"))).astimezone(UTC)
    return Lock(as_str(raw.get("username")), as_str(raw.get("hostname")), pid, since)


def get_stack_folder(stack: str) -> str:
    """Return the folder of a stack's locks in a store."""
    return f"locks/organization/{PROJECT}/{stack.rpartition('/')[2]}"


def select_lock_files(names: Iterable[str]) -> list[str]:
    """Return the names that the CLI takes for locks, which include its own temporary files."""
    return sorted(name for name in names if not name.endswith(ATTRIBUTES))


def read_all(store: Store, stack: str) -> Mapping[str, Lock]:
    """Return the locks of a stack by file, skipping files that just went or cannot be read.

    Raises:
        EngineError: The store cannot be used.
    """
    place = get_stack_folder(stack)
    locks = {}
    for name in select_lock_files(store.list_files(place)):
        if (content := store.read(place, name)) is not None:
            with suppress(ValueError):
                locks[name] = parse_file(content)
    return locks


def remove_dead(store: Store, stack: str, judge: Judge) -> tuple[Lock, ...]:
    """Read the locks of a stack again, and remove and return exactly the dead ones.

    A lock file has a name of its own and is written once. So the removed lock is the judged one.

    Raises:
        EngineError: The store cannot be used.
    """
    dead = {name: lock for name, lock in read_all(store, stack).items() if judge.is_dead(lock)}
    store.remove(get_stack_folder(stack), sorted(dead))
    return tuple(dead.values())


def _belongs_to_run(lock: Lock, record: RunRecord) -> bool:
    # The message of the CLI cuts the fraction of a second off.
    earliest = math.floor(record.since)
    since = lock.since.timestamp()
    named = (lock.pid, lock.host) == (record.process.pid, record.host)
    return named and earliest <= since <= record.until


def _parse_time(written: str) -> datetime:
    moment = datetime.fromisoformat(written)
    return moment if moment.tzinfo else moment.replace(tzinfo=UTC)
