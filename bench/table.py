"""Defines the rows and their goals, and makes tables of what was measured. No I/O."""

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from statistics import median

from tabulate import tabulate

FEW, MANY = 50, 500
IDLE_MB, IDLE_HOSTS = 64, 1_000


@dataclass(frozen=True, slots=True)
class Sample:
    """Holds one measurement.

    Attributes:
        mb: The peak memory of a run, or that of the idle watcher.
        phases: The seconds before the engine, from its first start to its last end, and after it.
    """

    seconds: float
    mb: float = 0.0
    phases: tuple[float, float, float] | None = None

    @classmethod
    def between(cls, began: float, ended: float, engine: Sequence[float], mb: float) -> Sample:
        """Return the sample of a span of time, given the moments at which an engine ran."""
        seen = [at for at in engine if began <= at <= ended] or [ended]
        return cls(ended - began, mb, (seen[0] - began, seen[-1] - seen[0], ended - seen[-1]))


# By the number of hosts, and then by what was measured.
type Samples = Mapping[int, Mapping[str, Sequence[Sample]]]
type Record = Callable[[str, Sample], None]

FIRST, ENGINE = "first deployment", "the engine alone"
CHANGE, NAIVE, PULUMI = "one change", "the naive program", "pulumi up, nothing to do"
NOTHING, DIFF = "nothing to do", "kubectl diff"
WATCHER, FULL = "watcher", "a full pass"
PLAN, BASE = "plan and guard", "3025fc0"
AMONG, ALONE = "one change in one of ten stacks", "the same stack alone"
REJECTED, HALF = "all hosts rejected", "half as many"
REJECTED_HOSTS = 400


def _seconds(samples: Sequence[Sample]) -> float:
    return median(sample.seconds for sample in samples)


def _mb(samples: Sequence[Sample]) -> float:
    return median(sample.mb for sample in samples)


def p95(samples: Sequence[Sample]) -> float:
    """Return the least time that 95 % of the samples do not exceed."""
    return sorted(sample.seconds for sample in samples)[math.ceil(0.95 * len(samples)) - 1]


@dataclass(frozen=True, slots=True)
class Row:
    """Compares some work with its yardstick.

    Attributes:
        goals: The largest ratio that is good enough, by the number of hosts.
        ours: Makes one figure of the samples of the work, as `theirs` does for the yardstick.
    """

    work: str
    yardstick: str
    goals: Mapping[int, float]
    unit: str = "s"
    ours: Callable[[Sequence[Sample]], float] = _seconds
    theirs: Callable[[Sequence[Sample]], float] = _seconds


ROWS = (
    Row(FIRST, ENGINE, {50: 1.2, 1_000: 1.1}),
    Row(CHANGE, NAIVE, {50: 0.65}),
    Row(CHANGE, PULUMI, {1_000: 0.55}),
    Row(NOTHING, DIFF, {50: 0.5}),
    Row(WATCHER, FULL, {1_000: 0.35}, "s, p95", ours=p95),
    Row(PLAN, BASE, {5_000: 0.6}, "CPU s"),
    Row(AMONG, ALONE, {1_000: 1.25}),
    Row(AMONG, ALONE, {1_000: 1.25}, "MB", _mb, _mb),
    Row(REJECTED, HALF, {REJECTED_HOSTS: 2.5}, "CPU s"),
)


def report(samples: Samples) -> str:
    """Return each table that has a line."""
    tables = (
        (goals(samples), ("work", "yardstick", "hosts", "pic", "yardstick", "ratio", "goal", "")),
        (growth(samples), ("for each host", f"ms at {FEW}", f"ms at {MANY}", "ratio", "goal", "")),
        (profiles(samples), ("seconds", "hosts", "before the engine", "in it", "after it")),
    )
    return "\n\n".join(tabulate(it, head, disable_numparse=True) for it, head in tables if it)


def goals(samples: Samples) -> list[tuple[str, ...]]:
    """Return a line for each row and size; a size without a goal shows that of the nearest."""
    lines: list[tuple[str, ...]] = []
    for row in ROWS:
        for hosts, measured in sorted(samples.items()):
            if row.work in measured and row.yardstick in measured:
                ours, theirs = row.ours(measured[row.work]), row.theirs(measured[row.yardstick])
                size = min(row.goals, key=lambda it: abs(math.log(it / hosts)))
                figures = (f"{ours:.2f}", f"{theirs:.2f}", f"{ours / theirs:.3f}")
                verdict = _verdict(row.goals[size], size, hosts, ours / theirs)
                work = f"{row.work} ({row.unit})"
                lines.append((work, row.yardstick, f"{hosts:,}", *figures, *verdict))
    for hosts, measured in sorted(samples.items()):
        if idle := max((sample.mb for sample in measured.get(WATCHER, ())), default=0):
            verdict = _verdict(IDLE_MB, IDLE_HOSTS, hosts, idle)
            lines.append(("idle watcher (MB)", "", f"{hosts:,}", f"{idle:.1f}", "", "", *verdict))
    return lines


def growth(samples: Samples) -> list[tuple[str, ...]]:
    """Return the time for each host at two sizes, for all work that was measured at both."""
    lines: list[tuple[str, ...]] = []
    for work, figure in {row.work: row.ours for row in ROWS if row.unit != "MB"}.items():
        if all(work in samples.get(hosts, {}) for hosts in (FEW, MANY)):
            few, many = (1000 * figure(samples[hosts][work]) / hosts for hosts in (FEW, MANY))
            figures = (f"{few:.3f}", f"{many:.3f}", f"{many / few:.3f}")
            lines.append((work, *figures, *_verdict(1, MANY, MANY, many / few)))
    return lines


def profiles(samples: Samples) -> list[tuple[str, ...]]:
    """Return the median of each phase, for pic and for the yardsticks that start an engine."""
    lines: list[tuple[str, ...]] = []
    for name in (FIRST, ENGINE, CHANGE, NAIVE, PULUMI, NOTHING, WATCHER, FULL, AMONG, ALONE):
        for hosts, measured in sorted(samples.items()):
            if phases := [sample.phases for sample in measured.get(name, ()) if sample.phases]:
                medians = (f"{median(phase):.2f}" for phase in zip(*phases, strict=True))
                lines.append((name, f"{hosts:,}", *medians))
    return lines


def _verdict(goal: float, size: int, hosts: int, figure: float) -> tuple[str, str]:
    word = "met" if figure <= goal else "NOT MET"
    return (f"{goal:g}", word) if size == hosts else (f"{goal:g} at {size:,}", f"({word.lower()})")
