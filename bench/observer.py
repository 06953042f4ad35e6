"""Observes the descendants of a process: their memory, and when one of them is the engine."""

import os
import threading
from collections.abc import Callable
from pathlib import Path
from time import monotonic
from typing import Self

PERIOD_SECONDS = 0.02
OPERATIONS = {"up", "preview", "refresh", "destroy"}


class Observer:
    """Samples the descendants of a process, without the process itself, until the block ends.

    It runs beside timed commands, so it asks each process of the machine for its parent only once.

    Attributes:
        peak_mb: The peak sum of their resident memory; shared pages count several times.
        engine: When each sample was taken that had a running engine, in monotonic seconds.
    """

    def __init__(self, root: int, on_sample: Callable[[int], None] = lambda _: None) -> None:
        self._root = root
        self._on_sample = on_sample
        self._parents: dict[int, int] = {}
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._observe, name="observer")
        self.peak_mb = 0.0
        self.engine: list[float] = []

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        self._thread.join()

    def descendants(self) -> set[int]:
        """Return the ids of the descendants that there are now."""
        pids = (int(name) for name in os.listdir("/proc") if name.isdigit())  # noqa: PTH208 - iterdir is slower
        self._parents = {
            pid: self._parents[pid] if pid in self._parents else _stat(pid, 1) for pid in pids
        }
        below: set[int] = set()
        layer = {self._root}
        while layer := {pid for pid, parent in self._parents.items() if parent in layer} - below:
            below |= layer
        return below

    def _observe(self) -> None:
        while not self._stop.wait(PERIOD_SECONDS):
            below = self.descendants()
            self.peak_mb = max(self.peak_mb, sum(map(resident_mb, below)))
            if any(map(_is_engine, below)):
                self.engine.append(monotonic())
            for pid in below:
                self._on_sample(pid)


def resident_mb(pid: int) -> float:
    """Return the resident memory of a process; 0 if it has ended."""
    pages = _read(pid, "statm").split()
    return int(pages[1]) * os.sysconf("SC_PAGE_SIZE") / 1e6 if pages else 0.0


def processor_seconds(pid: int) -> float:
    """Return the processor time of a process and of its ended children; 0 if it has ended."""
    return _stat(pid, 11, 12, 13, 14) / os.sysconf("SC_CLK_TCK")


def own_processor_seconds(pid: int) -> float:
    """Return the processor time of a process without its children; 0 if it has ended."""
    return _stat(pid, 11, 12) / os.sysconf("SC_CLK_TCK")


def written_bytes(pid: int) -> int:
    """Return what a process and its ended children have written to files, pipes and sockets."""
    counts = dict(line.split(": ") for line in _read(pid, "io").splitlines())
    return int(counts.get("wchar", 0))


def read_words(pid: int) -> list[str]:
    """Return the command line of a process; empty if it has ended."""
    return _read(pid, "cmdline").split("\0")[:-1]


def _is_engine(pid: int) -> bool:
    words = read_words(pid)
    return bool(words) and Path(words[0]).name == "pulumi" and not OPERATIONS.isdisjoint(words)


def _stat(pid: int, *places: int) -> int:
    fields = _read(pid, "stat").rpartition(")")[2].split()
    return sum(int(fields[place]) for place in places) if fields else 0


def _read(pid: int, name: str) -> str:
    try:
        return Path(f"/proc/{pid}/{name}").read_bytes().decode(errors="replace")
    except OSError:  # it has ended
        return ""
