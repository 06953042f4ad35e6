"""Measures the processor time of each process of a command, and what the engine writes."""

import resource
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from bench.observer import Observer, own_processor_seconds, read_words, written_bytes

ENGINE, PROGRAM, PROVIDER, KUBERNETES, OTHER = KINDS = (
    "engine",
    "pic",
    "provider",
    "Kubernetes plugin",
    "other",
)


@dataclass(frozen=True)
class Usage:
    """What the processes of one command have used.

    Attributes:
        seconds: The processor time of each of `KINDS`.
        written_mb: What the engine has written, which is mostly its state.
    """

    seconds: Mapping[str, float]
    written_mb: float

    @property
    def total_seconds(self) -> float:
        """The processor time of all processes."""
        return sum(self.seconds.values())


@dataclass
class _Process:
    kind: str = OTHER
    seconds: float = 0.0
    written_bytes: int = 0


class UsageMeter:
    """Samples the processes of a command. No other child of this process may end meanwhile."""

    def __init__(self) -> None:
        self._seconds_before = _read_children_seconds()
        self._processes: dict[int, _Process] = {}

    def observe(self, root: int) -> Observer:
        """Return the observer of a command's descendants."""
        return Observer(root, self._sample_process)

    def _sample_process(self, pid: int) -> None:
        if words := read_words(pid):
            process = self._processes.setdefault(pid, _Process())
            process.kind = classify_process(words)
            process.seconds = max(process.seconds, own_processor_seconds(pid))
            process.written_bytes = max(process.written_bytes, written_bytes(pid))

    def read_usage(self) -> Usage:
        """Return the usage of the ended command.

        The total is the system's own count. What the samples have missed counts as `OTHER`.
        """
        seconds = dict.fromkeys(KINDS, 0.0)
        written = 0
        for process in self._processes.values():
            seconds[process.kind] += process.seconds
            written += process.written_bytes if process.kind == ENGINE else 0
        seconds[OTHER] += _read_children_seconds() - self._seconds_before - sum(seconds.values())
        return Usage(seconds, written / 1e6)


def classify_process(words: list[str]) -> str:
    """Return the kind of a process, by its command line."""
    program = Path(words[0]).name
    if program == "pulumi":
        return ENGINE
    if program == "pulumi-resource-kubernetes":
        return KUBERNETES
    if any(word.startswith("pic.") and word.endswith(".plugin") for word in words):
        return PROVIDER
    # The language host names the runner of programs too, after an option.
    is_runner = any(word.endswith("python-exec") for word in words[:3])
    return PROGRAM if is_runner or words[1:3] == ["-m", "pic"] else OTHER


def _read_children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime
