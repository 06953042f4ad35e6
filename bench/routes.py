"""Measures the same hosts as Ingresses and as HTTPRoutes, in turns on one control plane.

BENCH_HOSTS=1000 BENCH_ROUNDS=3 python -m bench.routes
"""

import json
import os
import sys
from collections import defaultdict
from collections.abc import Iterator
from statistics import median

from tabulate import tabulate

from bench import commands
from bench.__main__ import EXPECTED_ERRORS
from bench.running import Command
from bench.stage import DOMAIN, NAMESPACE, Stage, open_stage
from dev import toolchain
from dev.gateway_api.objects import gateway, route
from dev.harness import standalone
from pic.settings.stack_file import StackFile

GOAL = 1.2
PATHS = {
    "ingress": "/spec/rules/0/http/paths/0/path",
    "httproute": "/spec/rules/0/matches/0/path/value",
}


def add_routes(stage: Stage) -> None:
    """Create a route for each Ingress."""
    stage.plane.install_gateway_api()
    routes = (
        route(
            key=f"{NAMESPACE}/app-{at}",
            hostnames=[f"app-{at}.{DOMAIN}"],
            parentRefs=[{"name": "public"}],
        )
        for at in range(stage.hosts)
    )
    body = {
        "apiVersion": "v1",
        "kind": "List",
        "items": [gateway(key=f"{NAMESPACE}/public"), *routes],
    }
    stage.plane.kubectl("apply", "--server-side", "--filename=-", input=json.dumps(body))


def measure(stage: Stage, kind: str, number: int) -> Iterator[tuple[str, float]]:
    """Deploy the hosts of one kind, and yield the seconds of each kind of work."""
    project, entry = stage.project, {"gateway": "*/*", "status": "ignore"}
    StackFile(project.path, commands.STACK).write_settings({"sources": [kind], "gateways": [entry]})
    up = commands.pic_up(project)
    plan = Command((str(project.python), "-m", "pic", "plan", "--output", "json"))
    stage.runner.timed(project, up)
    stage.expect(stage.hosts)
    for turn in range(3):
        before = stage.identities()
        yield "pic plan", stage.runner.timed(project, plan)
        yield "nothing to do", stage.runner.timed(project, up)
        patch = json.dumps([{"op": "replace", "path": PATHS[kind], "value": f"/{number}/{turn}"}])
        stage.plane.kubectl("patch", kind, "app-0", "-n", NAMESPACE, "--type=json", "-p", patch)
        yield "one change", stage.runner.timed(project, up)
        stage.expect_moved(1, before)


def run() -> None:
    """Measure, and print the medians with their ratio."""
    seconds: dict[str, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
    with open_stage(
        toolchain.resolve_optimised(), int(os.environ.get("BENCH_HOSTS", "1000"))
    ) as stage:
        add_routes(stage)
        for number in range(int(os.environ.get("BENCH_ROUNDS", "3"))):
            for kind in PATHS:
                print(f"round {number + 1}: {kind}", flush=True)
                for work, time in measure(stage, kind, number):
                    seconds[work][kind].append(time)
    medians = {work: [median(times[kind]) for kind in PATHS] for work, times in seconds.items()}
    rows = [(work, old, new, new / old, GOAL) for work, (old, new) in medians.items()]
    print(tabulate(rows, ("seconds", *PATHS, "ratio", "goal"), floatfmt=".2f"))


if __name__ == "__main__":
    sys.exit(standalone.main("bench", run, EXPECTED_ERRORS))
