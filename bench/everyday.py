"""Times `pic up` and `pulumi up` for hosts with roles or users: `python -m bench.everyday`.

The Pangolin is the real one that PANGOLIN_TEST_URL names, or else the simulated one. It prints the
times and the requests by route, and writes them to bench/out/everyday.json.
"""

import compileall
import json
import os
import re
import subprocess
import sys
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager
from dataclasses import asdict, dataclass

from tabulate import tabulate

from bench import commands, pangolin, running
from bench.errors import BenchError
from bench.importing import Meter
from bench.running import Command, Runner
from dev import toolchain
from dev.controlplane import ControlPlane
from dev.harness.workspace import ROOT, Workspace, workspace
from dev.pangolin_api import MEASURED, Pangolin
from dev.pangolin_api.listener import Listener
from dev.pangolin_api.real import Real
from dev.toolchain import Toolchain
from pic.settings.stack_file import StackFile

OUT = ROOT / "bench" / "out" / "everyday.json"
HOSTS = 50
# The parts of a project that come from pic's repository.
CODE = ("pic", "plugins", "__main__.py")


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
        items = []
        for number in range(count):
            annotations = {} if number < public else self._build_login(number)
            items.append(pangolin.build_ingress(number, ("/",), annotations, domain))
        document = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        self.plane.kubectl("apply", "--server-side", "--filename=-", input=document)

    def _build_login(self, number: int) -> dict[str, str]:
        """Return the annotations of a login with a role. Every fifth host also has a user."""
        role = next(row["name"] for row in self.server.rows("roles") if not row["isAdmin"])
        annotations = {pangolin.SSO: "true", f"{pangolin.SSO}-roles": role}
        if number % 5 == 1:
            annotations[f"{pangolin.SSO}-users"] = self.server.rows("users")[-1]["email"]
        return annotations

    def measure_command(self, command: Command, *, writes: bool = False) -> Run:
        """Run a command, and return what it took.

        Raises:
            BenchError: It fails, or `writes` does not say whether it has written to Pangolin.
        """
        self.meter.requests.clear()
        self.meter.busy = 0.0
        seconds = Runner(self.plane).timed(self.project, command)
        routes = count_routes(self.meter.requests)
        if writes != any(method != "GET" for method, _ in self.meter.requests):
            raise BenchError(f"{' '.join(command.words)} has sent unexpected requests: {routes}")
        return Run(seconds, self.meter.busy, routes)


def count_routes(requests: Iterable[tuple[str, str]]) -> dict[str, int]:
    """Count requests by their method and path, without ids and queries."""
    routes = Counter[str]()
    for method, target in requests:
        path = re.sub(r"/\d+", "/ID", target.partition("?")[0])
        routes[f"{method} {path}"] += 1
    return dict(sorted(routes.items()))


@contextmanager
def open_stack(tools: Toolchain) -> Iterator[Stack]:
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
    compileall.compile_dir(project.path / "pic", quiet=1)


def measure(stack: Stack, hosts: int, before: str) -> Iterator[tuple[str, Run]]:
    """Yield each case with what it took. `before` is a commit to compare with, or empty."""
    archive = read_code(before) if before else None
    compileall.compile_dir(ROOT / "pic", quiet=1)
    pic_up = commands.pic_up(stack.project)
    stack.apply_hosts(hosts, public=1)
    yield "pic up, first deployment", stack.measure_command(pic_up, writes=True)
    stack.apply_hosts(hosts)
    yield "pic up, one host gets a login", stack.measure_command(pic_up, writes=True)
    yield "pic up, nothing to do", stack.measure_command(pic_up)

    words = stack.project.pulumi_command("up", "--yes", "--stack", commands.STACK)
    # The first `pulumi up` after another program rewrites the state of every resource.
    running.run(stack.project, commands.plain_up(stack.project))
    recommended = Command(words, {"PULUMI_RUN_PROGRAM": "true"})
    yield "pulumi up, nothing to do, PULUMI_RUN_PROGRAM", stack.measure_command(recommended)
    yield "pulumi up, nothing to do", stack.measure_command(Command(words))
    if archive:
        replace_code(stack.project, archive)
        running.run(stack.project, commands.first_engine_up(stack.project))
        yield f"pulumi up, nothing to do, {before}", stack.measure_command(Command(words))


def print_tables(runs: Mapping[str, Run]) -> None:
    """Print the time of each case, and then its requests by route, under the case's number."""
    times = [
        (number, name, run.seconds, run.busy, sum(run.routes.values()))
        for number, (name, run) in enumerate(runs.items(), 1)
    ]
    print(tabulate(times, ("", "case", "seconds", "of the server", "requests"), floatfmt=".1f"))
    routes = sorted({route for run in runs.values() for route in run.routes})
    counts = [(route, *(run.routes.get(route) for run in runs.values())) for route in routes]
    print()
    print(tabulate(counts, ("route", *(str(number) for number, *_ in times))))


def main() -> int:
    """Measure, print and write. After a failure, report the earlier cases and return 1."""
    runs: dict[str, Run] = {}
    code = 0
    try:
        hosts = pangolin.number("BENCH_HOSTS", HOSTS)
        with open_stack(toolchain.resolve()) as stack:
            for name, run in measure(stack, hosts, os.environ.get("BENCH_BEFORE", "")):
                print(f"measured {name}", file=sys.stderr)
                runs[name] = run
    except pangolin.ERRORS as error:
        print(f"bench: {error}", file=sys.stderr)
        code = 1
    if runs:
        OUT.parent.mkdir(exist_ok=True)
        figures = {name: asdict(run) for name, run in runs.items()}
        OUT.write_text(json.dumps(figures, indent=2) + "\n")
        print_tables(runs)
    return code


if __name__ == "__main__":
    sys.exit(main())
