"""Prepares a measurement: a control plane with Ingresses, and pic's project."""

import json
import shutil
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from time import monotonic_ns
from typing import Any

from bench import commands
from bench.errors import BenchError
from bench.running import Command, Runner
from bench.table import Sample
from dev.controlplane import ControlPlane
from dev.controlplane.processes import Deadline
from dev.harness.pangolin import verified_domain
from dev.harness.workspace import Workspace, workspace
from dev.toolchain import Toolchain
from pic.backend.state import StackState
from pic.cluster import listing
from pic.cluster.listing import ApiTransport
from pic.engine.declare import scope
from pic.model.names import BUCKET_LABEL
from pic.model.resource_types import KIND
from pic.run import stack_config
from pic.run.context import RunContext
from pic.run.run_context import read_and_plan
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile

NAMESPACE, DOMAIN = "bench", "example.com"
RESOURCES = f"/apis/tunnel.pangolin.io/v1alpha1/namespaces/{NAMESPACE}/pangolinresources"
REGISTER = f"/api/v1/namespaces/kube-system/configmaps?labelSelector={BUCKET_LABEL}"
ENOUGH_SECONDS = 120
AT_ONCE = 8

type Object = dict[str, Any]


@dataclass(frozen=True)
class Stage:
    """Holds what one number of hosts is measured with.

    Attributes:
        hosts: The number of hosts.
        plane: The control plane.
        project: A project of this checkout, with a stack bound to the control plane.
        transport: Sends requests to the control plane.
        runner: Runs commands against the control plane.
    """

    hosts: int
    plane: ControlPlane
    project: Workspace
    transport: ApiTransport
    runner: Runner

    @property
    def objects(self) -> Path:
        """The file with the objects that pic deploys."""
        return self.project.path / "objects.json"

    def read_context(self, config: StackConfig) -> RunContext:
        """Read the cluster and plan, as a run of a stack would."""
        return read_and_plan(config, self.transport, {})

    def declared(self) -> list[Object]:
        """Return the objects that pic would deploy now, without the register."""
        config = stack_config.load(self.project.path, commands.STACK, (), {})
        return [body for body in declared(self.read_context(config)) if body["kind"] == KIND]

    def save(self, objects: list[Object]) -> None:
        """Write objects into the file that the yardsticks read."""
        self.objects.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))

    def apply_all(self, bodies: Iterable[Object], manager: str = "bench") -> None:
        """Apply objects under the name of a field manager, several at once."""

        def apply(body: Object) -> None:
            self.transport.request("APPLY", f"{_path(body)}?fieldManager={manager}", body)

        with ThreadPoolExecutor(AT_ONCE) as pool:
            list(pool.map(apply, bodies))

    def wipe(self) -> None:
        """Remove every object, the register and the whole state, without the engine."""
        for path in (RESOURCES, REGISTER):
            self.plane.kubectl("delete", "--raw", path)
        Deadline(ENOUGH_SECONDS).until(lambda: not self.live(), "deletion of all objects")
        shutil.rmtree(self.project.state)
        self.project.state.mkdir()

    def configure(self, **settings: object) -> None:
        """Change settings of the stack."""
        StackFile(self.project.path, commands.STACK).write_settings(settings)

    def one_change(self, command: Command) -> Sample:
        """Give the first Ingress a new path, and measure the command that deploys it."""
        body = ingress(0)
        body["spec"]["rules"][0]["http"]["paths"][0]["path"] = f"/{monotonic_ns()}"
        self.apply_all([body])
        return self.moving(1, command)

    def moving(self, count: int, command: Command) -> Sample:
        """Measure a command that has to change so many objects."""
        before = self.identities()
        sample = self.runner.sampled(self.project, command)
        self.expect_moved(count, before)
        return sample

    def live(self) -> list[Object]:
        """Return the live objects."""
        items: list[Object] = json.loads(self.plane.kubectl("get", "--raw", RESOURCES))["items"]
        return items

    def identities(self) -> dict[str, tuple[str, int]]:
        """Return the uid and the generation of each live object, by its name."""
        metadata = (live["metadata"] for live in self.live())
        return {item["name"]: (item["uid"], item["generation"]) for item in metadata}

    def expect(self, count: int) -> None:
        """Check the number of live objects.

        Raises:
            BenchError: The number differs, so the measured command did not do its work.
        """
        if (live := len(self.live())) != count:
            raise BenchError(f"{live} objects are live, but {count} are expected")

    def expect_moved(self, count: int, before: Mapping[str, object]) -> None:
        """Check how many objects have changed.

        Raises:
            BenchError: The number differs, so the measured command did not do its work.
        """
        if (changed := moved(before, self.identities())) != count:
            raise BenchError(f"{changed} objects have changed, but {count} are expected")


@contextmanager
def open_stage(tools: Toolchain, hosts: int) -> Iterator[Stage]:
    """Start a control plane and create Ingresses; everything ends with the block."""
    with (
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        workspace(tools, plane.kubeconfig) as project,
    ):
        transport = listing.connect(Settings(), {"KUBECONFIG": str(plane.kubeconfig)})
        stage = Stage(hosts, plane, project, transport, Runner(plane))
        namespace, web = tenant(NAMESPACE)
        stage.apply_all([namespace])
        stage.apply_all([web, *_tunnel(), *map(ingress, range(hosts))])
        for body in statuses():
            transport.request("APPLY", f"{_path(body)}/status?fieldManager=operator", body)
        namespaces = ("--register-namespace", "kube-system", "--tunnel-namespace", NAMESPACE)
        project.pic("init", "--stack", commands.STACK, *namespaces)
        yield stage


def declared(context: RunContext) -> list[Object]:
    """Return all that a run would give the engine: the register and the objects."""
    return [
        dict(it.inputs)
        for batch in scope.build_declarations(context, StackState())
        for it in batch.resources
    ]


def tenant(name: str) -> tuple[Object, Object]:
    """Return a namespace, and the Service of its Ingresses."""
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}, service(
        name, "web"
    )


def service(namespace: str, name: str) -> Object:
    """Return a Service with one port."""
    return _object("v1", "Service", name, {"spec": {"ports": [{"port": 80}]}}, namespace)


def _tunnel() -> Iterator[Object]:
    key = {"name": "api", "key": "token"}
    organization = {"apiEndpoint": "https://pangolin.example/api/v1", "apiKeyRef": key}
    yield _pangolin("PangolinOrganization", "home", {"spec": organization})
    yield _pangolin("PangolinTunnel", "default", {"spec": {"organizationRef": {"name": "home"}}})


def statuses() -> Iterator[Object]:
    """Yield the status that the operator would write."""
    domain = verified_domain(DOMAIN)
    ready = {"status": "Ready"}
    yield _pangolin("PangolinOrganization", "home", {"status": {**ready, "domains": [domain]}})
    yield _pangolin("PangolinTunnel", "default", {"status": ready})


def ingress(number: int, namespace: str = NAMESPACE) -> Object:
    """Return an Ingress with one host."""
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    path = {"path": "/", "pathType": "Prefix", "backend": backend}
    name = f"{'app' if namespace == NAMESPACE else namespace}-{number}"
    rule = {"host": f"{name}.{DOMAIN}", "http": {"paths": [path]}}
    spec = {"ingressClassName": "pangolin", "rules": [rule]}
    return _object("networking.k8s.io/v1", "Ingress", name, {"spec": spec}, namespace)


def moved(before: Mapping[str, object], after: Mapping[str, object]) -> int:
    """Count the objects that were added, removed or changed."""
    return sum(before.get(name) != after.get(name) for name in before.keys() | after.keys())


def _pangolin(kind: str, name: str, rest: Mapping[str, object]) -> Object:
    return _object("tunnel.pangolin.io/v1alpha1", kind, name, rest)


def _object(
    version: str, kind: str, name: str, rest: Mapping[str, object], namespace: str = NAMESPACE
) -> Object:
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **rest}


def _path(body: Object) -> str:
    version, kind, metadata = body["apiVersion"], body["kind"].lower(), body["metadata"]
    group = "/api/v1" if version == "v1" else f"/apis/{version}"
    place = f"/namespaces/{metadata['namespace']}" if "namespace" in metadata else ""
    return f"{group}{place}/{kind}{'es' if kind.endswith('s') else 's'}/{metadata['name']}"
