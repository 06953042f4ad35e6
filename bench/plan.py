"""Measures the time and the memory that planning takes, for several numbers of Ingresses."""

import gc
import json
import resource
import subprocess
import sys
import time
from dataclasses import replace

from tabulate import tabulate

from bench import offline_review
from pic.model.ingress import (
    Ingress,
    IngressPath,
    PathType,
    Rule,
    Service,
    ServiceBackend,
    ServicePort,
)
from pic.model.operators import Tunnel
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.sources.annotations import NAMES, PREFIX
from pic.settings.field import Tenants
from pic.settings.fields import OWN_NAMESPACE
from pic.settings.parse import Settings
from pic.settings.proxy_entries import ControllerEntry
from pic.targets.registry import build_plan

SIZES = (1_000, 2_500, 5_000, 10_000)
HOSTS_PER_INGRESS = 2
LABEL = "pic.bench"
SETTINGS = Settings(tunnel_namespaces=(OWN_NAMESPACE,))
BEHIND_TRAEFIK = replace(
    SETTINGS, controllers=(ControllerEntry("traefik", "team-0/web:80"),), tenants=Tenants.ONE
)
OPTED_IN = {f"{PREFIX}enabled": "true"}


def make_snapshot(ingresses: int) -> Snapshot:
    """Return a snapshot with Ingresses that have two hosts with two paths each."""
    namespaces = [_namespace(number) for number in range(50)]
    return Snapshot(
        cluster_id="bench",
        ingresses=tuple(_ingress(number) for number in range(ingresses)),
        services=tuple(Service(name, "web", (ServicePort("http", 80),)) for name in namespaces),
        tunnels=tuple(Tunnel(name, "default", status="Ready") for name in namespaces),
    )


def _namespace(number: int) -> str:
    return f"team-{number % 50}"


def _ingress(number: int) -> Ingress:
    backend = ServiceBackend("web", "http")
    paths = (
        IngressPath("/", PathType.PREFIX, backend),
        IngressPath(f"/api/v{number % 7}", PathType.PREFIX, backend),
    )
    rules = tuple(
        Rule(f"h{host}.app-{number}.example.com", paths) for host in range(HOSTS_PER_INGRESS)
    )
    return Ingress(
        _namespace(number), f"app-{number}", f"uid-{number}", class_name="pangolin", rules=rules
    )


def measure(ingresses: int) -> dict[str, float]:
    """Plan once in this process, and return hosts, seconds and megabytes."""
    snapshot = make_snapshot(ingresses)
    start = time.perf_counter()
    plan = planned(snapshot)
    seconds = time.perf_counter() - start
    memory = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    return {"hosts": len(plan.resources), "seconds": seconds, "megabytes": memory}


def with_nonsense(snapshot: Snapshot) -> Snapshot:
    """Add ten Ingresses, each with 250 kB of nonsense in one, four or all annotations of pic."""
    groups = (("rules",), ("rules", "sso-roles", "whitelist-emails", "health-check-port"), NAMES)
    bad = []
    for number, word in enumerate(("[", "0", "{{", "- a\n", "a,", "- ", "a.", "${", "é", "<a")):
        keys = groups[number % len(groups)]
        value = word * (250_000 // len(keys) // len(word))
        annotations = {f"{PREFIX}{key}": value for key in keys}
        bad.append(replace(_ingress(len(snapshot.ingresses) + number), annotations=annotations))
    return replace(snapshot, ingresses=(*snapshot.ingresses, *bad))


def planned(snapshot: Snapshot, settings: Settings = SETTINGS) -> Plan:
    """Return the plan for a snapshot of this module."""
    return build_plan(snapshot, settings, LABEL, Ownership(LABEL))


def nonsense_ratio() -> float:
    """Return the CPU time of 1,000 Ingresses with the ten by that without; the best of three."""
    good = make_snapshot(1_000)
    bad = with_nonsense(good)
    rounds = [(_cpu_seconds(good), _cpu_seconds(bad)) for _ in range(3)]
    return min(it[1] for it in rounds) / min(it[0] for it in rounds)


def controller_ratio() -> float:
    """Return the CPU time of 1,000 Ingresses of which 50 opt in, by 1,000 of pic's class."""
    own = make_snapshot(1_000)
    ingresses = (
        replace(it, class_name="traefik", annotations={} if number % 20 else OPTED_IN)
        for number, it in enumerate(own.ingresses)
    )
    theirs = replace(own, ingresses=tuple(ingresses))
    rounds = [(_cpu_seconds(own), _cpu_seconds(theirs, BEHIND_TRAEFIK)) for _ in range(5)]
    return min(it[1] for it in rounds) / min(it[0] for it in rounds)


def with_default_backends(count: int, path: str) -> Snapshot:
    """Return Ingresses of a controller that opt in, of which every 100th has a default backend.

    Each has one host with one path. Unless that is `/`, visitors also reach the default backends.
    """
    snapshot = make_snapshot(count)
    backend = ServiceBackend("web", "http")
    paths = (IngressPath(path, PathType.PREFIX, backend),)
    ingresses = (
        replace(
            it,
            class_name="traefik",
            annotations=OPTED_IN,
            rules=(Rule(f"h0.{it.name}.example.com", paths),),
            default_backend=None if number % 100 else backend,
        )
        for number, it in enumerate(snapshot.ingresses)
    )
    return replace(snapshot, ingresses=tuple(ingresses))


def default_backend_row(path: str, rounds: int) -> dict[str, object]:
    """Return the CPU time of 1,000 and of 10,000 such Ingresses; the best of some rounds."""
    few, many = with_default_backends(1_000, path), with_default_backends(10_000, path)
    times = [[_cpu_seconds(it, BEHIND_TRAEFIK) for it in (few, many)] for _ in range(rounds)]
    short, long = min(it[0] for it in times), min(it[1] for it in times)
    return {"path of each host": path, "1,000": short, "10,000": long, "ratio": long / short}


def _cpu_seconds(snapshot: Snapshot, settings: Settings = SETTINGS) -> float:
    gc.collect()  # what earlier rounds have left
    start = time.process_time()
    planned(snapshot, settings)
    return time.process_time() - start


def main() -> None:
    """Print a table. Each size runs in its own process, so that it shows the memory of one plan."""
    gc.disable()  # as the command line, the program and the watcher do while they plan
    if len(sys.argv) > 1:
        print(json.dumps(measure(int(sys.argv[1]))))
        return
    rows = []
    for size in SIZES:
        command = [sys.executable, "-m", "bench.plan", str(size)]
        process = subprocess.run(command, check=True, capture_output=True, text=True)
        figures = json.loads(process.stdout)
        rows.append(
            {
                "ingresses": size,
                "hosts": figures["hosts"],
                "seconds": f"{figures['seconds']:.2f}",
                "µs per host": f"{figures['seconds'] / figures['hosts'] * 1e6:.0f}",
                "MB resident": f"{figures['megabytes']:.0f}",
            }
        )
    print(tabulate(rows, headers="keys"))
    print(f"\nten Ingresses of nonsense among 1,000: {nonsense_ratio():.2f} times the CPU time")
    print(f"1,000 of a controller, of which 50 opt in: {controller_ratio():.2f} times the CPU time")
    print("\nCPU seconds for Ingresses of a controller, of which 1 % have a default backend:")
    rows = [default_backend_row("/", rounds=5), default_backend_row("/app", rounds=1)]
    print(tabulate(rows, headers="keys", floatfmt=".2f"))
    offline_review.main()


if __name__ == "__main__":
    main()
