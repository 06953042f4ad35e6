"""Times the target pangolin-api: `python -m bench.pangolin`, or `make bench-pangolin`.

It starts a control plane, and a Pangolin that verifies each key as slowly as a real one. The
yardstick is the time that this Pangolin works for the requests of the same run: no client could be
faster. It prints a table and writes the figures to bench/out/pangolin.json.
"""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from time import monotonic

from tabulate import tabulate

from bench import commands, importing
from bench.errors import BenchError
from bench.importing import ImportRun
from dev import toolchain
from dev.controlplane import ControlPlane, ControlPlaneError
from dev.harness.workspace import ROOT, Workspace, workspace
from dev.pangolin_api import MEASURED, Pangolin
from dev.pangolin_api.real import UnfitError
from dev.toolchain import Toolchain
from pic.settings.stack_file import StackFile

OUT = ROOT / "bench" / "out" / "pangolin.json"
NAMESPACE, DOMAIN = "bench", "example.com"
SERVICES = ("web0", "web1")
HOSTS, REMOVED, IMPORTED = 300, 1_000, 1_000
ROWS = ("deploy", "import")
RATIO = 1.3  # of the time that the server works, at most
MOST_REQUESTS = 14  # of a run that adds one login; bench/README.md says what each is for
INGRESSES = f"/apis/networking.k8s.io/v1/namespaces/{NAMESPACE}/ingresses"
REFUSED = 3
SSO = "pangolin.ingress.k8s.io/sso"
ERRORS = (BenchError, ControlPlaneError, toolchain.ToolchainError, UnfitError)
_DIGEST = re.compile(r"--acknowledge ([0-9a-f]+)")


@dataclass(frozen=True)
class Run:
    """What one command took.

    Attributes:
        seconds: From its start to its end.
        busy: The seconds that Pangolin worked meanwhile.
        requests: The number of requests to Pangolin.
        writes: Those of them that are no reads.
        engine: Whether Pulumi's engine ran.
    """

    seconds: float
    busy: float
    requests: int
    writes: int
    engine: bool

    @property
    def ratio(self) -> float:
        """How many times as long it took as Pangolin worked."""
        return self.seconds / self.busy if self.busy else 0.0


@dataclass(frozen=True)
class Site:
    """A stack with its cluster and its Pangolin."""

    plane: ControlPlane
    project: Workspace
    pangolin: Pangolin

    def set_hosts(
        self,
        count: int,
        paths: Sequence[str] = ("/", "/api"),
        annotations: Mapping[str, str] | None = None,
    ) -> None:
        """Let there be one Ingress for each host, with a target for each path."""
        self.plane.kubectl("delete", "--raw", INGRESSES)
        items = [build_ingress(number, paths, annotations or {}) for number in range(count)]
        self.plane.kubectl(
            *("apply", "--server-side", "--filename=-"),
            input=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}),
        )

    def set_login(self, which: str = "app-0") -> None:
        """Ask for a login at one host, or with `--all` at each."""
        words = ("annotate", "ingress", which, "--namespace", NAMESPACE, "--overwrite")
        self.plane.kubectl(*words, f"{SSO}=true")

    def quickly(self, *arguments: str) -> str:
        """Run pic while Pangolin verifies keys at once: a preparation, which is not measured."""
        self.pangolin.pace = 0.0
        try:
            return self.pic(*arguments)
        finally:
            self.pangolin.pace = MEASURED

    def pic(self, *arguments: str, code: int = 0) -> str:
        """Run pic and return what it prints.

        Raises:
            BenchError: It ends with another code.
        """
        command = (str(self.project.python), "-m", "pic", *arguments, "--stack", commands.STACK)
        with self.project.start(*command, stderr=subprocess.STDOUT) as process:
            printed, _ = process.communicate(timeout=1_200)
        if process.returncode != code:
            raise BenchError(f"pic {arguments[0]} ended with {process.returncode}:\n{printed}")
        return str(printed)

    def measured(self, *arguments: str) -> Run:
        """Run pic and return what it took."""
        self.pangolin.log.clear()
        busy, history, began = self.pangolin.busy, self._deployments(), monotonic()
        self.pic(*arguments)
        return Run(
            monotonic() - began,
            self.pangolin.busy - busy,
            len(self.pangolin.log),
            len(self.pangolin.writes),
            self._deployments() != history,
        )

    def _deployments(self) -> int:
        return len(list(self.project.state.rglob("*.history.json")))


def build_ingress(
    number: int, paths: Sequence[str], annotations: Mapping[str, str], domain: str = DOMAIN
) -> Mapping[str, object]:
    """Return the Ingress of one host, with another Service for each path."""
    backends = [
        {
            "path": path,
            "pathType": "Prefix",
            "backend": {"service": {"name": service, "port": {"number": 80}}},
        }
        for path, service in zip(paths, SERVICES, strict=False)
    ]
    rule = {"host": f"app-{number}.{domain}", "http": {"paths": backends}}
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {"name": f"app-{number}", "namespace": NAMESPACE, "annotations": annotations},
        "spec": {"ingressClassName": "pangolin", "rules": [rule]},
    }


def measure(site: Site, hosts: int, removed: int) -> dict[str, Run]:
    """Return what each case took, by its name."""
    site.set_hosts(hosts)
    runs = {f"{hosts:,} hosts with two targets, from nothing": site.measured("up")}
    runs["nothing to do"] = site.measured("up")
    site.set_login()
    runs["one login"] = site.measured("up")
    site.set_login("--all")
    site.quickly("up")
    runs["nothing to do, each host with a login"] = site.measured("up")
    site.set_hosts(removed, ("/",), {SSO: "true"})
    site.quickly("up")
    refusal = site.pic("destroy", code=REFUSED)
    digest = _DIGEST.findall(refusal)[-1]
    runs[f"{removed:,} hosts unpublished"] = site.measured("destroy", "--acknowledge", digest)
    return runs


def create_services(plane: ControlPlane) -> None:
    """Create the namespace of the Ingresses, and the Services that they lead to."""
    plane.kubectl("create", "namespace", NAMESPACE)
    for name in SERVICES:
        words = ("create", "service", "clusterip", name, "--tcp=80:80")
        plane.kubectl(*words, "--namespace", NAMESPACE)


@contextmanager
def open_site(tools: Toolchain) -> Iterator[Site]:
    """Start everything; it ends with the block."""
    with (
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        Pangolin(pace=MEASURED) as pangolin,
        workspace(tools, plane.kubeconfig, PANGOLIN_API_KEY=pangolin.key) as project,
    ):
        create_services(plane)
        project.pic(
            *("init", "--stack", commands.STACK, "--register-namespace", "kube-system"),
            *("--config", "targets=pangolin"),
        )
        StackFile(project.path, commands.STACK).write_settings(
            {
                "targets": ["pangolin-api"],
                "pangolinUrl": pangolin.url,
                "pangolinOrg": "home",
                "defaultTunnel": "home",
                # The bench changes all hosts between two cases.
                "maxRetargeted": 10_000,
                "maxRemovals": 10_000,
            }
        )
        yield Site(plane, project, pangolin)


def goals(runs: Mapping[str, Run], hosts: int = HOSTS) -> Iterator[tuple[str, str, str, bool]]:
    """Yield each goal with its limit, the figure, and whether it is met."""
    first, noop, one, logins, removal = runs.items()
    for name, run in (first, removal):
        limit, figure = f"{RATIO:g} x the server", f"{run.ratio:.2f} x"
        yield f"{name}: time", limit, figure, run.ratio <= RATIO
    # Beside the three lists, a run reads the policy of each host with a login.
    for (name, run), most in ((noop, 3), (logins, 3 + hosts)):
        yield f"{name}: requests", f"{most}", f"{run.requests}", run.requests <= most
        yield f"{name}: writes", "0", f"{run.writes}", run.writes == 0
        yield f"{name}: engine", "no", "yes" if run.engine else "no", not run.engine
    name, run = one
    yield f"{name}: requests", f"{MOST_REQUESTS}", f"{run.requests}", run.requests <= MOST_REQUESTS


def report(runs: Mapping[str, Run], imported: ImportRun | None = None, hosts: int = HOSTS) -> bool:
    """Print two tables of the rows that were measured, and return whether every goal is met."""
    cases: dict[str, Run | ImportRun] = {**runs}
    results = list(goals(runs, hosts)) if runs else []
    if imported:
        cases[f"import of {imported.resources:,} resources"] = imported
        results += imported.goals()
    rows = [
        (name, f"{it.seconds:.1f}", f"{it.busy:.1f}", f"{it.requests:,}", f"{it.writes:,}")
        for name, it in cases.items()
    ]
    headers = ("case", "seconds", "of the server", "requests", "writes")
    print(tabulate(rows, headers=headers, disable_numparse=True, colalign=("left", *["right"] * 4)))
    table = [(*row, "met" if met else "NOT MET") for *row, met in results]
    print()
    print(tabulate(table, headers=("goal", "at most", "measured", ""), disable_numparse=True))
    return all(met for *_, met in results)


def chosen_rows(environment: Mapping[str, str] = os.environ) -> Sequence[str]:
    """Return the rows that BENCH_ROWS names, or all.

    Raises:
        BenchError: It names another row.
    """
    rows = environment.get("BENCH_ROWS", "").replace(",", " ").split() or ROWS
    if not set(rows) <= set(ROWS):
        raise BenchError(f"BENCH_ROWS is {environment['BENCH_ROWS']}; allowed: {', '.join(ROWS)}")
    return rows


def number(variable: str, default: int, environment: Mapping[str, str] = os.environ) -> int:
    """Read a whole number from an environment variable.

    Raises:
        BenchError: The variable has other content.
    """
    text = environment.get(variable, "").strip() or str(default)
    if not text.isdecimal() or not int(text):
        raise BenchError(f"{variable} is {text}; allowed: a whole number from 1")
    return int(text)


def main() -> int:
    """Measure, print and write; return 1 if a goal is not met."""
    runs: dict[str, Run] = {}
    imported = None
    try:
        hosts, removed = number("BENCH_HOSTS", HOSTS), number("BENCH_REMOVED", REMOVED)
        rows, resources = chosen_rows(), number("BENCH_IMPORTED", IMPORTED)
        if "deploy" in rows:
            with open_site(toolchain.resolve_optimised()) as site:
                runs = measure(site, hosts, removed)
        if "import" in rows:
            imported = importing.measure(toolchain.resolve(), resources)
    except ERRORS as error:
        print(f"bench: {error}", file=sys.stderr)
        return 1
    OUT.parent.mkdir(exist_ok=True)
    figures = {name: asdict(run) for name, run in {**runs, "import": imported}.items() if run}
    OUT.write_text(json.dumps(figures, indent=2) + "\n")
    met = report(runs, imported, hosts)
    print(f"\nThe figures are in {OUT.relative_to(ROOT)}.")
    return 0 if met else 1


if __name__ == "__main__":
    sys.exit(main())
