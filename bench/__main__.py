"""Measures pic against its yardsticks: `python -m bench`, or `make bench`.

The Kubernetes API server, the Pulumi engine and the commands are real; all of them end with the
bench.
"""

import json
import os
import sys
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, field
from functools import cached_property, partial
from pathlib import Path
from time import monotonic

from bench import guard, rejected, stacks, table, watch
from bench.errors import BenchError
from bench.options import ROWS, Options, read_options
from bench.rounds import Rounds
from bench.stage import open_stage
from bench.table import Sample
from dev import toolchain
from dev.controlplane import ControlPlaneError
from dev.harness import standalone
from dev.harness.workspace import ROOT
from pic.core.errors import PicError

OUT = ROOT / "bench" / "out"
EXPECTED_ERRORS = (
    AssertionError,
    BenchError,
    ControlPlaneError,
    PicError,
    toolchain.ToolchainError,
)


@dataclass
class Bench:
    """Represents one run of the measurements."""

    options: Options
    out: Path = OUT
    samples: dict[int, dict[str, list[Sample]]] = field(default_factory=dict)
    failed: list[str] = field(default_factory=list)
    began: float = field(default_factory=monotonic)

    @cached_property
    def tools(self) -> toolchain.Toolchain:
        """The engine and the control plane, which plan and guard do not need."""
        return toolchain.resolve_optimised()

    @property
    def file(self) -> Path:
        """Where the samples go. A run of some rows leaves those of the whole table alone."""
        options = self.options
        parts = () if options.rows == ROWS else (*options.rows, *map(str, options.hosts))
        return self.out / f"{'-'.join(('results', *parts))}.json"

    def record(self, hosts: int, name: str, sample: Sample) -> None:
        """Print a sample, and write all so far, so that a stopped run leaves what it has."""
        self.samples.setdefault(hosts, {}).setdefault(name, []).append(sample)
        head = f"[{monotonic() - self.began:6.0f} s] {hosts:>6,} hosts"
        print(f"{head}: {name:<32}{sample.seconds:7.2f} s", flush=True)
        self.out.mkdir(parents=True, exist_ok=True)
        self.file.write_text(json.dumps(self.samples, indent=1, default=asdict) + "\n")
        self.file.with_suffix(".txt").write_text(table.report(self.samples) + "\n")

    def attempt(self, what: str, measure: Callable[[], None]) -> None:
        """Measure one part; its failure does not cost the others."""
        try:
            measure()
        except EXPECTED_ERRORS as error:
            self.failed.append(what)
            print(f"{what} failed: {error}", file=sys.stderr, flush=True)

    def measure(self) -> None:
        """Measure the chosen rows at each size."""
        options = self.options
        if "plan" in options.rows:
            for hosts in sorted({options.plan_hosts} | {*options.hosts} & {table.FEW, table.MANY}):
                self.attempt(f"plan at {hosts} hosts", partial(self._plan, hosts))
        for hosts in options.hosts:
            if set(options.rows) - {"plan", "stacks", "rejected"}:
                self.attempt(f"the stack of {hosts} hosts", partial(self._one_stack, hosts))
            if "stacks" in options.rows:
                self.attempt(f"ten stacks of {hosts} hosts", partial(self._ten_stacks, hosts))
        if "rejected" in options.rows:
            self.attempt("rejected hosts", self._rejected)

    def _rejected(self) -> None:
        record = partial(self.record, table.REJECTED_HOSTS)
        rejected.measure(self.tools, self.options.rounds, record)

    def _plan(self, hosts: int) -> None:
        result = guard.measure(hosts, self.options.rounds)
        for name, tree in ((table.PLAN, "now"), (table.BASE, "then")):
            self.record(hosts, name, Sample(result["pangolin"][tree]["plan"]))
        # The other steps, and the other target, are the profile of this row.
        (self.out / f"guard-{hosts}.json").write_text(json.dumps(result, indent=1) + "\n")

    def _one_stack(self, hosts: int) -> None:
        options = self.options
        ingresses = options.watch_rounds if hosts == max(options.hosts) else options.rounds
        with open_stage(self.tools, hosts) as stage:
            rounds = Rounds(stage, options, partial(self.record, hosts))
            if "first" in options.rows:
                rounds.first()
            deployed: dict[str, Callable[[], None]] = {
                "nothing": rounds.nothing,
                "change": rounds.change,
                "watcher": partial(watch.measure, rounds, ingresses),
            }
            if rows := [row for row in options.rows if row in deployed]:
                rounds.deploy()
            for row in rows:
                self.attempt(f"{row} at {hosts} hosts", deployed[row])

    def _ten_stacks(self, hosts: int) -> None:
        with open_stage(self.tools, hosts) as stage:
            stacks.measure(Rounds(stage, self.options, partial(self.record, hosts)))


def run(options: Options) -> None:
    """Measure, and print the tables.

    Raises:
        BenchError: A part could not be measured.
    """
    bench = Bench(options)
    try:
        bench.measure()
    finally:
        if bench.samples:
            file = bench.file.relative_to(ROOT)
            print(f"\n{table.report(bench.samples)}\n")
            print(f"The tables are in {file.with_suffix('.txt')}, every round is in {file}.")
    if bench.failed:
        raise BenchError(f"not measured to the end: {'; '.join(bench.failed)}")


def main(environment: Mapping[str, str] = os.environ) -> int:
    """Run the measurements and return the exit code, which is 0 even if a goal is not met."""
    return standalone.main("bench", lambda: run(read_options(environment)), EXPECTED_ERRORS)


if __name__ == "__main__":
    sys.exit(main())
