"""Times `pic up` and `pulumi up` for hosts with roles or users: `python -m bench.everyday`.

The Pangolin is the real one that PANGOLIN_TEST_URL names, or else the simulated one. It prints the
processor time of each process, what the engine writes, and the requests by route. It also writes
them to bench/out/everyday.json.
"""

import compileall
import json
import os
import re
import subprocess
import sys
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from dataclasses import asdict, dataclass

from tabulate import tabulate

from bench import commands, pangolin, running
from bench.errors import BenchError
from bench.importing import Meter
from bench.running import Command, Runner
from bench.usage import KINDS, Usage
from dev import toolchain
from dev.controlplane import ControlPlane
from dev.harness.workspace import ROOT, Workspace, workspace
from dev.pangolin_api import MEASURED, Pangolin
from dev.pangolin_api.listener import Listener
from dev.pangolin_api.real import Real
from dev.toolchain import Toolchain
from pic.settings.stack_file import StackFile

OUT = ROOT / "bench" / "out" / "everyday.json"
HOSTS, ROUNDS = "50", 3
NOW = "this checkout"
# The parts of a project that come from pic's repository.
CODE = ("pic", "plugins", "__main__.py", "Pulumi.yaml")


@dataclass(frozen=True)
class Run:
    """What one command took.

    Attributes:
        busy: The seconds in which Pangolin had a request to answer.
        routes: The number of requests for each method and route.
    """

    seconds: float
    busy: float
    routes: Mapping[str, int]
    usage: Usage


# The rounds of each case, by the number of hosts, the release and the case.
type Runs = dict[tuple[int, str, str], list[Run]]


@dataclass(frozen=True)
class Stack:
    """A stack with its cluster, and with a meter in front of its Pangolin."""

    plane: ControlPlane
    project: Workspace
    server: Real
    meter: Meter

    def apply_hosts(self, count: int, *, public: int = 0) -> None:
        """Apply an Ingress for each host. The first `public` hosts have no login."""
        domain = next(row["baseDomain"] for row in self.server.rows("domains") if row["verified"])
        role = next(row["name"] for row in self.server.rows("roles") if not row["isAdmin"])
        user = self.server.rows("users")[-1]["email"]
        items = []
        for number in range(count):
            annotations = {pangolin.SSO: "true", f"{pangolin.SSO}-roles": role}
            annotations |= {f"{pangolin.SSO}-users": user} if number % 5 == 1 else {}
            annotations = {} if number < public else annotations
            items.append(pangolin.build_ingress(number, ("/",), annotations, domain))
        document = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        self.plane.kubectl("apply", "--server-side", "--filename=-", input=document)

    def measure_command(self, command: Command, *, writes: bool = False) -> Run:
        """Run a command, and return what it took.

        Raises:
            BenchError: It fails, or `writes` does not say whether it has written to Pangolin.
        """
        self.meter.requests.clear()
        self.meter.busy = 0.0
        seconds, usage = Runner(self.plane).measure_usage(self.project, command)
        routes = count_routes(self.meter.requests)
        if writes != any(method != "GET" for method, _ in self.meter.requests):
            raise BenchError(f"{' '.join(command.words)} has sent unexpected requests: {routes}")
        return Run(seconds, self.meter.busy, routes, usage)


def count_routes(requests: Iterable[tuple[str, str]]) -> dict[str, int]:
    """Count requests by their method and path, without ids and queries."""
    routes = Counter[str]()
    for method, target in requests:
        path = re.sub(r"/\d+", "/ID", target.partition("?")[0])
        routes[f"{method} {path}"] += 1
    return dict(sorted(routes.items()))


@contextmanager
def open_stack(tools: Toolchain, release: str = NOW) -> Iterator[Stack]:
    """Start everything. It ends with the block, which also empties a real organisation."""
    with ExitStack() as exits:
        server = Real.of(os.environ)
        if server is None:
            simulated = exits.enter_context(Pangolin(pace=MEASURED))
            simulated.store.user("home", "ann@example.com")
            server = Real(simulated.url, "home", simulated.key)
        else:
            server.claim()
            exits.callback(server.clear)
        meter = Meter(server.send)
        relay = exits.enter_context(closing(Listener(0, meter.answer, None)))
        plane = exits.enter_context(ControlPlane(crds="targets", binaries=tools.controlplane))
        project = exits.enter_context(
            workspace(tools, plane.kubeconfig, PANGOLIN_API_KEY=server.key)
        )
        if release != NOW:
            replace_code(project, read_code(release))
        compileall.compile_dir(project.path / "pic", quiet=1)
        pangolin.create_services(plane)
        project.pic(
            *("init", "--stack", commands.STACK, "--register-namespace", "kube-system"),
            *("--config", "targets=pangolin"),
        )
        StackFile(project.path, commands.STACK).write_settings(
            {
                "targets": ["pangolin-api"],
                "pangolinUrl": f"http://127.0.0.1:{relay.server_port}",
                "pangolinOrg": server.org,
                "defaultTunnel": server.rows("sites")[0]["niceId"],
            }
        )
        yield Stack(plane, project, server, meter)


def read_code(commit: str) -> bytes:
    """Return pic's code at a commit, as a tar archive.

    Raises:
        BenchError: git does not have the commit.
    """
    words = ["git", "archive", commit, *CODE]
    done = subprocess.run(words, cwd=ROOT, capture_output=True, check=False)
    if done.returncode:
        raise BenchError(f"BENCH_BEFORE is {commit}: {done.stderr.decode().strip()}")
    return done.stdout


def replace_code(project: Workspace, archive: bytes) -> None:
    """Put other code in place of the project's links to this checkout."""
    for name in CODE:
        (project.path / name).unlink()
    words = ["tar", "-xf", "-"]
    subprocess.run(words, cwd=project.path, input=archive, check=True)


def measure(stack: Stack, hosts: int, rounds: int) -> Iterator[tuple[str, Run]]:
    """Yield each round of each case with what it took. In each change, one host gets a login."""
    ways = {"pic up": commands.pic_up(stack.project), "pulumi up": commands.plain_up(stack.project)}
    public = len(ways) * rounds
    stack.apply_hosts(hosts, public=public)
    yield "pic up, first deployment", stack.measure_command(ways["pic up"], writes=True)
    for name, command in ways.items():
        if name == "pulumi up":
            # The first one after a `pic up` rewrites the state of every resource.
            running.run(stack.project, commands.first_engine_up(stack.project))
        for _ in range(rounds):
            public -= 1
            stack.apply_hosts(hosts, public=public)
            yield f"{name}, one change", stack.measure_command(command, writes=True)
            yield f"{name}, nothing to do", stack.measure_command(command)


def measure_in_turns(
    releases: Sequence[str], hosts: int, rounds: int
) -> Iterator[tuple[str, str, Run]]:
    """Yield release, case and round. The releases take turns, since a machine's speed varies.

    Raises:
        BenchError: Two releases would share a real organisation.
    """
    if len(releases) > 1 and Real.of(os.environ):
        raise BenchError("BENCH_BEFORE needs the simulated Pangolin: unset PANGOLIN_TEST_URL")
    tools = toolchain.resolve()
    with ExitStack() as exits:
        stacks = [exits.enter_context(open_stack(tools, release)) for release in releases]
        for turn in zip(*(measure(stack, hosts, rounds) for stack in stacks), strict=True):
            for release, (name, run) in zip(releases, turn, strict=True):
                yield release, name, run


def print_tables(runs: Runs, before: str) -> None:
    """Print the median round of each case, and then its requests by route, under its number."""
    medians = {case: _choose_median(runs[case]) for case in runs}
    rows = []
    for number, ((hosts, release, name), run) in enumerate(medians.items(), 1):
        usage = run.usage
        earlier = medians.get((hosts, before, name)) if release == NOW else None
        share = f"{usage.total_seconds / earlier.usage.total_seconds:.2f}" if earlier else ""
        rows.append(
            (
                *(number, hosts, release, name, run.seconds, run.busy, usage.total_seconds, share),
                *(*usage.seconds.values(), usage.written_mb, sum(run.routes.values())),
            )
        )
    headers = (
        *("", "hosts", "release", "case", "seconds", "of the server", "processor", "share"),
        *(*KINDS, "engine's MB", "requests"),
    )
    print(tabulate(rows, headers, floatfmt=".1f", disable_numparse=[headers.index("share")]))
    routes = sorted({route for run in medians.values() for route in run.routes})
    counts = [(route, *(run.routes.get(route) for run in medians.values())) for route in routes]
    print()
    print(tabulate(counts, ("route", *(str(number) for number, *_ in rows))))


def _choose_median(rounds: list[Run]) -> Run:
    return sorted(rounds, key=lambda run: run.usage.total_seconds)[len(rounds) // 2]


def main() -> int:
    """Measure, print and write. After a failure, report the earlier cases and return 1."""
    runs: Runs = {}
    before = os.environ.get("BENCH_BEFORE", "")
    code = 0
    try:
        rounds = pangolin.number("BENCH_ROUNDS", ROUNDS)
        texts = (os.environ.get("BENCH_HOSTS") or HOSTS).split(",")
        sizes = [pangolin.number("BENCH_HOSTS", 1, {"BENCH_HOSTS": text}) for text in texts]
        for hosts in sizes:
            for release, name, run in measure_in_turns(
                [*filter(None, (before, NOW))], hosts, rounds
            ):
                seconds = run.usage.total_seconds
                print(f"{hosts} hosts, {release}, {name}: {seconds:.1f} s", file=sys.stderr)
                runs.setdefault((hosts, release, name), []).append(run)
    except pangolin.ERRORS as error:
        print(f"bench: {error}", file=sys.stderr)
        code = 1
    if runs:
        OUT.parent.mkdir(exist_ok=True)
        figures = {", ".join(map(str, case)): [*map(asdict, runs[case])] for case in runs}
        OUT.write_text(json.dumps(figures, indent=2) + "\n")
        print_tables(runs, before)
    return code


if __name__ == "__main__":
    sys.exit(main())
