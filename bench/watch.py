"""Measures the resident watcher: its time from an Ingress to its object, and its idle memory."""

import contextlib
import os
import signal
import threading
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from subprocess import Popen
from time import monotonic, sleep

from bench import commands, table
from bench.errors import BenchError
from bench.observer import Observer, processor_seconds, resident_mb
from bench.rounds import Rounds
from bench.running import TAIL_LINES, settle
from bench.stage import NAMESPACE, RESOURCES, Stage, ingress, service
from bench.table import Sample
from dev.controlplane.processes import Deadline
from dev.harness import watchers
from dev.harness.workspace import Workspace
from pic.cluster.listing import NETWORKING, ApiTransport
from pic.core.errors import ClusterError
from pic.core.json_values import as_map
from pic.settings.parse import Settings

# An earlier Ingress would count as part of a burst, for which the watcher waits longer.
QUIET_SECONDS = Settings().quiet_max_ms / 1000 + 0.1
PATIENCE_SECONDS = 300


@dataclass
class Watcher:
    """Represents a running watcher below its supervisor, and when each line of its log came."""

    process: Popen[str]
    log: list[tuple[float, str]] = field(default_factory=list)

    def read(self) -> None:
        """Record each line until the watcher closes its output."""
        for line in self.process.stdout or ():
            self.log.append((monotonic(), line))

    def processes(self) -> set[int]:
        """Return the watcher and all that it keeps running."""
        return Observer(self.process.pid).descendants()

    def runs(self) -> float:
        """Return how many runs have ended.

        Raises:
            BenchError: The watcher has ended, or has logged an error.
        """
        lines = [line for _, line in self.log]
        if self.process.poll() is not None or any(" ERROR " in line for line in lines):
            raise BenchError(f"the watcher failed:\n{''.join(lines[-TAIL_LINES:])}")
        port = watchers.port_in(lines)
        return watchers.samples(port)[watchers.RUNS] if port else 0

    def await_run(self, ended: float) -> None:
        """Wait until more runs have ended than so many."""
        Deadline(PATIENCE_SECONDS).until(lambda: self.runs() > ended, "end of a run")

    def rest(self, last_change: float) -> None:
        """Wait until the cluster is quiet, and the watcher has evaluated what its run did."""
        sleep(max(0.0, last_change + QUIET_SECONDS - monotonic()))
        settle(lambda: sum(map(processor_seconds, self.processes())))


@contextmanager
def arrivals(transport: ApiTransport) -> Iterator[dict[str, float]]:
    """Yield when each object is added within the block, by its host."""
    times: dict[str, float] = {}

    def record(events: Iterable[object]) -> None:
        # The end of the block closes the connection, which ends the iteration with an error.
        with contextlib.suppress(ClusterError):
            for event in events:
                match event:
                    case {"type": "ADDED", "object": {"spec": {"name": str(host)}}}:
                        times.setdefault(host, monotonic())
                    case _:
                        pass

    listing = as_map(transport.get(f"{RESOURCES}?limit=1"), "list")
    version = as_map(listing["metadata"], "metadata")["resourceVersion"]
    stream = transport.open_stream(f"{RESOURCES}?watch=1&resourceVersion={version}", 3600.0)
    thread = threading.Thread(target=record, args=(stream,))
    thread.start()
    try:
        yield times
    finally:
        stream.stop()
        thread.join()
        stream.close()


@contextmanager
def watching(project: Workspace, *flags: str) -> Iterator[Watcher]:
    """Yield a watcher that rests after its first run; it must end with exit code 0."""
    words = (str(project.python), "-m", "pic", "watch", "--stack", commands.STACK, *flags)
    with project.start(*words, "--listen", "127.0.0.1:0", "--log-format", "text") as process:
        watcher = Watcher(process)
        reader = threading.Thread(target=watcher.read)
        reader.start()
        try:
            watcher.await_run(0)
            watcher.rest(watcher.log[0][0] + 1)
            yield watcher
            children = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text()
            os.kill(int(children.split()[0]), signal.SIGTERM)
            if process.wait(60) != 0:
                raise BenchError(f"the watcher ended with {process.returncode}")
        finally:
            process.terminate()
            reader.join()


def add_ingress(stage: Stage, watcher: Watcher, number: int) -> Sample:
    """Return the time from a new Ingress to its object, and the idle memory after it."""
    body = ingress(number)
    host, ended = body["spec"]["rules"][0]["host"], watcher.runs()
    with arrivals(stage.transport) as times, Observer(watcher.process.pid) as observer:
        stage.transport.request("POST", f"{NETWORKING}/namespaces/{NAMESPACE}/ingresses", body)
        began = monotonic()
        # The object first: a request for the metrics would take time from the run.
        Deadline(PATIENCE_SECONDS).until(lambda: host in times, f"object for {host}")
        watcher.await_run(ended)
    watcher.rest(times[host])
    idle = sum(map(resident_mb, watcher.processes()))
    return Sample.between(began, times[host], observer.engine, idle)


def measure(rounds: Rounds, ingresses: int) -> None:
    """Measure on a deployed stack. The Ingresses come in groups, and a full pass follows each."""
    stage = rounds.stage
    # A watcher also keeps the Services that no Ingress uses.
    stage.apply_all([service(NAMESPACE, f"idle-{number}") for number in range(stage.hosts)])
    numbers = range(stage.hosts, stage.hosts + ingresses)
    groups = min(rounds.options.rounds, ingresses)
    for group in range(groups):
        with watching(stage.project) as watcher:
            for number in numbers[group::groups]:
                rounds.record(table.WATCHER, add_ingress(stage, watcher, number))
        rounds.record(table.FULL, stage.one_change(commands.pic_up(stage.project, "--full")))
    stage.expect(numbers.stop)
