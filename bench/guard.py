"""Measures parsing, plan and guard, comparing and the digest, against an earlier commit.

    BENCH_GUARD_HOSTS=5000 BENCH_ROUNDS=3 python -m bench.guard

All hosts are deployed and unchanged. Both trees read the same snapshot file, in turns, each time
in a new process. It prints the medians of the CPU seconds as JSON.
"""

import json
import os
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any

from bench import guard_round
from bench.errors import BenchError
from bench.guard_round import STACK
from pic.model.host_kinds import SCHEMA_API
from pic.model.plan import Plan
from pic.model.published import BaseDomain, PublicBackend, PublicResource, Published, Site
from pic.model.resource_id import ResourceId
from pic.model.resource_types import FIELD_MANAGER
from pic.model.resources import Resource
from pic.run import plan_steps, stack_config
from pic.run.stack_config import StackConfig
from pic.settings import kinds
from pic.settings.parse import TargetName
from pic.settings.stack_file import StackFile
from pic.snapshot import assemble, snapshot_file
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.register import KNOWN
from pic.targets.base import register
from pic.targets.operator.declaration import build_declaration
from pic.targets.pangolin_api.client import naming

YARDSTICK = "3025fc0"
ROOT = Path(__file__).parent.parent
NAMESPACES = 50
DOMAIN, URL, NOW = "example.com", "https://pangolin.example.com", "2026-01-01T00:00:00Z"
_COMMON = ("stackId=0123456789abcdef", "registerNamespace=pic")
SETTINGS = {
    TargetName.PANGOLIN: (*_COMMON, "tunnelNamespaces=."),
    TargetName.PANGOLIN_API: (
        *_COMMON,
        "targets=pangolin-api",
        f"pangolinUrl={URL}",
        "pangolinOrg=bench",
    ),
}
type Object = dict[str, Any]


def _object(kind: str, number: int, name: str, **rest: object) -> Object:
    metadata = {
        "namespace": f"team-{number % NAMESPACES}",
        "name": name,
        "uid": f"{number:08x}-0000-4000-8000-{len(kind):012x}",
        "creationTimestamp": NOW,
    }
    return {"kind": kind, "metadata": metadata, **rest}


def _ingress(number: int) -> Object:
    """Return an Ingress with one host and its own Service; every other one has two paths."""
    backend = {"service": {"name": f"app-{number}", "port": {"number": 80}}}
    paths = [{"path": it, "pathType": "Prefix", "backend": backend} for it in ("/", "/api")]
    rule = {"host": f"app-{number}.{DOMAIN}", "http": {"paths": paths[: 1 + number % 2]}}
    spec = {"ingressClassName": "pangolin", "rules": [rule]}
    ingress = _object(kinds.INGRESS, number, f"app-{number}", spec=spec)
    if number % 4 == 0:
        ingress["metadata"]["annotations"] = {"pangolin.ingress.k8s.io/sso": "true"}
    return ingress


def _undeployed(hosts: int, config: StackConfig) -> RawSnapshot:
    ports = {"ports": [{"name": "http", "port": 80}]}
    objects = {
        kinds.INGRESS: [_ingress(it) for it in range(hosts)],
        kinds.SERVICE: [_object(kinds.SERVICE, it, f"app-{it}", spec=ports) for it in range(hosts)],
        kinds.CONFIG_MAP: [],
    }
    if config.settings.capabilities.direct:
        sites, domains = (Site(1, "default", "default"),), (BaseDomain("d1", DOMAIN),)
        published = Published(URL, "bench", sites=sites, domains=domains)
        return RawSnapshot(objects, "bench", SCHEMA_API, now=NOW, published=published)
    tunnel = {"spec": {"organizationRef": {"name": "org"}}, "status": {"status": "Ready"}}
    status = {"domains": [{"baseDomain": DOMAIN, "domainId": "d1", "verified": True}]}
    each = range(NAMESPACES)
    objects[kinds.TUNNEL] = [_object(kinds.TUNNEL, it, "default", **tunnel) for it in each]
    objects[kinds.ORGANIZATION] = [
        _object(kinds.ORGANIZATION, it, "org", status=status) for it in each
    ]
    return RawSnapshot(objects, "bench", now=NOW)


def _live(resource: Resource, config: StackConfig) -> Object:
    """Return an object as the API server has it after a server-side apply."""
    body: Object = dict(build_declaration(resource, config.settings).inputs)
    owned: Object = {
        f"f:{key}": {f"f:{it}": {} for it in value} if isinstance(value, dict) else {}
        for key, value in body["spec"].items()
    }
    body["metadata"] |= {
        "uid": resource.name,
        "generation": 1,
        "managedFields": [{"manager": FIELD_MANAGER, "fieldsV1": {"f:spec": owned}}],
    }
    return body


def _rows(plan: Plan, config: StackConfig) -> tuple[PublicResource, ...]:
    return tuple(
        PublicResource(
            ResourceId(number),
            naming.format_nice_id(STACK, config.settings.stack_id, it.host),
            it.host,
            host=it.host,
            sso=it.spec.http.sso,
            targets=tuple(PublicBackend(target.ip, target.port, 1) for target in it.spec.targets),
            domain_id="d1",
        )
        for number, it in enumerate(plan.resources, 1)
    )


def write_deployed(file: Path, hosts: int, pairs: Sequence[str]) -> None:
    """Write the snapshot of a cluster after a deployment, and a stack file beside it."""
    StackFile(file.parent, STACK).write_settings({"clusterId": "bench"})
    config = stack_config.load(file.parent, STACK, pairs, {})
    raw = _undeployed(hosts, config)
    snapshot = plan_steps.with_ownership(config, assemble.build_snapshot(raw))
    plan = plan_steps.build_plan(config, snapshot)
    buckets = register.build_declarations(plan, snapshot, config.settings, config.label)
    objects = {**raw.objects, kinds.CONFIG_MAP: [it.inputs for it in buckets.resources]}
    if raw.published:
        raw = replace(raw, published=replace(raw.published, resources=_rows(plan, config)))
    else:
        objects[kinds.RESOURCE] = [_live(it, config) for it in plan.resources]
    file.write_text(snapshot_file.render(replace(raw, objects=objects), config.settings))


def _output(*command: str | Path, environment: Mapping[str, str] | None = None) -> str:
    done = subprocess.run(
        command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise BenchError(f"{' '.join(map(str, command))} failed: {done.stderr.strip()}")
    return done.stdout


def _for_yardstick(snapshot: str) -> str:
    """Return a snapshot in which the yardstick finds nothing to do either."""
    # It writes the form of a host without its prefix, and would renew each entry.
    content = json.loads(snapshot.replace(r"\"form\":\"2-", r"\"form\":\""))
    # It refuses a file with a kind that it does not read.
    del content["objects"][kinds.MIDDLEWARE]
    # It also keeps the sites and domains in the register, and would add them.
    for config_map in content["objects"][kinds.CONFIG_MAP]:
        data = config_map["data"]
        if KNOWN in data:
            lists = {name: content["pangolin"][name] for name in ("sites", "domains")}
            data[KNOWN] = json.dumps(json.loads(data[KNOWN]) | lists)
    return json.dumps(content)


def _compared(old: Path, file: Path, pairs: Sequence[str], rounds: int) -> Object:
    old_file = file.with_name("old.json")
    old_file.write_text(_for_yardstick(file.read_text()))
    trees = {"then": (old, old_file), "now": (ROOT, file)}
    seconds: dict[str, list[dict[str, float]]] = {name: [] for name in trees}
    for number in range(rounds):
        for name in sorted(trees, reverse=number % 2 == 0):
            tree, snapshot = trees[name]
            command = (sys.executable, "-P", guard_round.__file__, str(snapshot), *pairs)
            environment = {**os.environ, "PYTHONPATH": str(tree)}
            seconds[name].append(json.loads(_output(*command, environment=environment)))
    then, now = (
        {step: round(median(it[step] for it in runs), 4) for step in runs[0]}
        for runs in seconds.values()
    )
    return {"then": then, "now": now, "ratio": {it: round(now[it] / then[it], 2) for it in now}}


def measure(hosts: int, rounds: int) -> Object:
    """Return, for each target, the CPU seconds of each step `then` and `now`, and their `ratio`."""
    result: Object = {"hosts": hosts, "rounds": rounds, "commit": YARDSTICK}
    with TemporaryDirectory(prefix="pic-bench-") as name:
        folder = Path(name)
        _output("git", "archive", "--output", folder / "old.tar", YARDSTICK, "pic")
        _output("tar", "-xf", folder / "old.tar", "-C", folder)
        for target, pairs in SETTINGS.items():
            write_deployed(folder / "snapshot.json", hosts, pairs)
            result[target] = _compared(folder, folder / "snapshot.json", pairs, rounds)
    return result


if __name__ == "__main__":
    sizes = os.environ.get("BENCH_GUARD_HOSTS", "5000"), os.environ.get("BENCH_ROUNDS", "3")
    print(json.dumps(measure(*map(int, sizes))))
