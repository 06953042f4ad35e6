"""Runs a watcher for a stage, as a process that ends with the block at the latest."""

import os
import re
import signal
import subprocess
import threading
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from dev.harness import watchers
from tests.engine.stage import SECONDS, Stage
from tests.support.waiting import until

# The outcomes of a run that has not failed.
WELL = {"changed", "unchanged"}

_OUTCOME = re.compile(r'pic_runs_total\{outcome="(\w+)"\} (\d+)')


@dataclass
class Watcher:
    """A process, and the lines that it has logged so far."""

    process: subprocess.Popen[str]
    lines: list[str] = field(default_factory=list)

    @property
    def port(self) -> int:
        """The port of its health and its metrics, once it serves them."""
        until(lambda: watchers.port_in(self.lines), "the watcher serves its metrics", SECONDS)
        return watchers.port_in(self.lines)

    @property
    def samples(self) -> dict[str, float]:
        return watchers.samples(self.port)

    @property
    def runs(self) -> int:
        """How many of its runs have ended."""
        return int(self.samples[watchers.RUNS])

    @property
    def outcomes(self) -> Counter[str]:
        """How many runs and checks have ended, by their outcome."""
        rows = _OUTCOME.findall(self.get("/metrics")[1])
        return +Counter({outcome: int(count) for outcome, count in rows})

    def get(self, path: str) -> tuple[int, str]:
        return watchers.get(self.port, path)

    def wait_for_runs(self, count: int) -> None:
        until(lambda: self.runs >= count, f"{count} runs have ended", SECONDS, longest_pause=0.3)

    @property
    def pid(self) -> int:
        """The pid of the watcher itself; `process` is its supervisor."""
        [pid] = _children(self.process.pid)
        return pid

    def wait_for(self, word: str) -> None:
        until(
            lambda: any(word in line for line in self.lines), f"{word!r} in {self.lines}", SECONDS
        )

    def terminate(self) -> int:
        """Stop the watcher as a kubelet does, and return its exit code."""
        os.kill(self.pid, signal.SIGTERM)
        return self.process.wait(SECONDS)

    def read(self) -> None:
        assert self.process.stdout
        for line in self.process.stdout:
            self.lines.append(line.rstrip("\n"))


@contextmanager
def watching(
    stage: Stage,
    *arguments: str,
    env: Mapping[str, str] | None = None,
    python_flags: Sequence[str] = (),
) -> Iterator[Watcher]:
    """Run a watcher until the block ends; if the block fails, the error has the log as well."""
    command = (
        str(stage.workspace.python),
        *python_flags,
        "-m",
        "pic",
        "watch",
        "--stack",
        stage.name,
    )
    with stage.workspace.start(*command, "--listen", "127.0.0.1:0", *arguments, env=env) as process:
        watcher = Watcher(process)
        reader = threading.Thread(target=watcher.read)
        reader.start()
        try:
            yield watcher
        except AssertionError as error:
            raise AssertionError("\n".join([str(error), *watcher.lines])) from error
        finally:
            process.terminate()
            reader.join()


def _children(pid: int) -> list[int]:
    tasks = Path(f"/proc/{pid}/task/{pid}/children").read_text()
    return [int(pid) for pid in tasks.split()]
