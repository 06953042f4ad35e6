"""Measures `pulumi up` with nothing to do, in turns: a stack, `pic.Exposure` and the package.

BENCH_HOSTS=100 BENCH_ROUNDS=7 python -m bench.component

Each has a control plane of its own with the same Ingresses, which no program declares.
BENCH_OPTIMISED=0 takes the toolchain of the tests, and so spares the optimised build.
"""

import os
import sys
from statistics import median

from tabulate import tabulate

from bench import commands
from bench.__main__ import EXPECTED_ERRORS
from bench.running import run as run_command
from bench.stage import NAMESPACE, open_stage
from dev import toolchain
from dev.harness import standalone
from dev.harness.workspace import ROOT, bare_workspace

GOAL, PACKAGE_GOAL = 1.2, 1.3
PROJECT = "name: infra\nruntime: {name: python, options: {toolchain: pip, virtualenv: .venv}}\n"
PROGRAM = f"""import pulumi
import pic
exposure = pic.Exposure("public", tunnel_namespace="{NAMESPACE}", register_namespace="kube-system")
pulumi.export("hosts", exposure.hosts)
"""
PLUGINS = f"plugins: {{providers: [{{name: pic, path: {ROOT / 'package'}}}]}}\n"
# This is all that a generated SDK does.
PACKAGE_PROGRAM = f"""import pulumi
inputs = dict(tunnelNamespace="{NAMESPACE}", registerNamespace="kube-system", hosts=None)
exposure = pulumi.ComponentResource("pic:index:Exposure", "public", inputs, remote=True)
pulumi.export("hosts", exposure.hosts)
"""
# A stack of pic refreshes by default. The component repairs without that.
STACK, REFRESHED, COMPONENT = "stack of pic, no refresh", "stack of pic", "component"
PACKAGE = "package"


def measure(tools: toolchain.Toolchain, hosts: int, rounds: int) -> dict[str, list[float]]:
    """Deploy the hosts in each way, and return the seconds of the runs after that."""
    with (
        open_stage(tools, hosts) as theirs,
        open_stage(tools, hosts) as ours,
        bare_workspace(tools, ours.plane.kubeconfig) as infra,
        open_stage(tools, hosts) as remote,
        bare_workspace(tools, remote.plane.kubeconfig) as caller,
    ):
        (infra.path / "Pulumi.yaml").write_text(PROJECT)
        (infra.path / "__main__.py").write_text(PROGRAM)
        (caller.path / "Pulumi.yaml").write_text(PROJECT + PLUGINS)
        (caller.path / "__main__.py").write_text(PACKAGE_PROGRAM)
        for stage, project in ((theirs, theirs.project), (ours, infra), (remote, caller)):
            commands.make_stack(project)
            for _ in range(2):  # the second run still changes the state
                run_command(project, commands.first_engine_up(project))
            stage.expect(hosts)
        runs = {
            REFRESHED: (theirs, theirs.project, True),
            STACK: (theirs, theirs.project, False),
            COMPONENT: (ours, infra, False),
            PACKAGE: (remote, caller, False),
        }
        seconds: dict[str, list[float]] = {name: [] for name in runs}
        for number in range(rounds):
            print(f"round {number + 1}", flush=True)
            for name, (stage, project, refresh) in runs.items():
                before, up = stage.identities(), commands.engine_up(project, refresh=refresh)
                seconds[name].append(stage.runner.timed(project, up))
                stage.expect_moved(0, before)
        return seconds


def run() -> None:
    """Measure, and print the medians, and the ratios within the rounds."""
    is_optimised = os.environ.get("BENCH_OPTIMISED") != "0"
    seconds = measure(
        toolchain.resolve_optimised() if is_optimised else toolchain.resolve(),
        int(os.environ.get("BENCH_HOSTS", "100")),
        int(os.environ.get("BENCH_ROUNDS", "7")),
    )
    rows = []
    for name, against in ((COMPONENT, REFRESHED), (COMPONENT, STACK), (PACKAGE, COMPONENT)):
        ours, theirs = seconds[name], seconds[against]
        ratios = [one / other for one, other in zip(ours, theirs, strict=True)]
        spread = median(ratios), min(ratios), max(ratios)
        rows.append((name, median(ours), against, median(theirs), *spread))
    header = "what", "seconds", "against", "seconds", "ratio", "from", "to"
    print(tabulate(rows, header, floatfmt=".2f"))
    print(f"goal: the {COMPONENT} takes at most {GOAL} times the {REFRESHED}")
    print(f"goal: the {PACKAGE} takes at most {PACKAGE_GOAL} times the {COMPONENT}")


if __name__ == "__main__":
    sys.exit(standalone.main("bench", run, EXPECTED_ERRORS))
