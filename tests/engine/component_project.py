"""A user's own Pulumi project, `infra`, whose program a test writes around `pic.Exposure`.

    with open_project(plane, tools) as project:
        project.write('expose(ingresses=[ingress("web", "www", login=True)])')
        assert ("create", project.child("www")) in project.up().steps

PRELUDE has the names that a program can use.
"""

import json
import shutil
import sys
import textwrap
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from dev.controlplane import ControlPlane
from dev.gateway_api.objects import route, rule
from dev.harness.workspace import ROOT, Workspace, bare_workspace
from dev.pangolin_api import Pangolin
from dev.pangolin_api.relay import BASE
from dev.pihole import PiHole
from dev.toolchain import Toolchain
from tests.engine.answers import Answer
from tests.engine.records import IP, MANUAL
from tests.engine.stage import Object, Stage, open_stage
from tests.support.pangolin_server import REAL, serve

PROJECT = """name: infra
runtime: {name: python, options: {toolchain: pip, virtualenv: .venv}}
"""
PACKAGE = """plugins: {providers: [{name: pic, path: plugin}]}
"""
PRELUDE = '''\
import json
import os
import re

import pulumi
import pulumi_kubernetes as k8s
from pulumi import ResourceOptions

import pic

NAMESPACE = pulumi.get_stack()
with open("settings.json") as file:
    SETTINGS = json.load(file)

cluster = k8s.Provider("cluster", kubeconfig=os.environ["KUBECONFIG"])
IN_CLUSTER = ResourceOptions(provider=cluster)


def host(word):
    return f"{word}.{NAMESPACE}.{os.environ.get('BASE_DOMAIN', 'example')}"


def metadata(name, annotations=()):
    annotations = {"pulumi.com/skipAwait": "true", **dict(annotations)}
    return {"name": name, "namespace": NAMESPACE, "annotations": annotations}


def ingress(name, *words, login=False, annotations=(), service="shop", opts=IN_CLUSTER):
    """Declare an Ingress with a host for each word."""
    annotations = dict(annotations)
    if login:
        annotations["pangolin.ingress.k8s.io/sso"] = "true"
    if "pihole" in SETTINGS["targets"]:
        annotations.setdefault("pihole.io/register", "true")
    backend = {"service": {"name": service, "port": {"number": 80}}}
    http = {"paths": [{"path": "/", "path_type": "Prefix", "backend": backend}]}
    rules = [{"host": host(word), "http": http} for word in words]
    spec = {"ingress_class_name": "pangolin", "rules": rules}
    opts = ResourceOptions.merge(ResourceOptions(depends_on=[SHOP]), opts)
    return k8s.networking.v1.Ingress(
        name, metadata=metadata(name, annotations), spec=spec, opts=opts
    )


def expose(name="public", *, opts=None, **arguments):
    """Declare a component with SETTINGS and the arguments; export its hosts under its name."""
    opts = ResourceOptions.merge(ResourceOptions(providers=[cluster]), opts)
    exposure = pic.Exposure(name, **{**SETTINGS, **arguments}, opts=opts)
    pulumi.export(name, exposure.hosts)
    return exposure


def remote(name="public", *, opts=None, **arguments):
    """Do the same through the package, as a generated SDK of any language does."""
    opts = ResourceOptions.merge(ResourceOptions(providers=[cluster]), opts)
    given = {**SETTINGS, **arguments, "hosts": None}
    inputs = {re.sub("_(.)", lambda it: it[1].upper(), key): given[key] for key in given}
    exposure = pulumi.ComponentResource("pic:index:Exposure", name, inputs, opts, remote=True)
    pulumi.export(name, exposure.hosts)
    return exposure


service = SHOP = k8s.core.v1.Service(
    "shop", metadata=metadata("shop"), spec={"ports": [{"port": 80}]}, opts=IN_CLUSTER
)
k8s.core.v1.ConfigMap("theirs", metadata=metadata("theirs"), data={"a": "b"}, opts=IN_CLUSTER)
pulumi.export("theirs", "an output of the user")

'''
NO_WAIT = {"pulumi.com/skipAwait": "true"}
THEIRS = (("Service", "shop"), ("ConfigMap", "theirs"))


class _RealStage(Stage):
    """Has its hosts in the only base domain that a real Pangolin gives tests."""

    def host(self, word: str) -> str:
        return f"{word}.{self.name}.{BASE}"


def install_package(workspace: Workspace) -> None:
    """Give the project of a workspace a copy of pic's package."""
    # Pulumi runs a plugin only in its own `venv`, which `pulumi package add` would build.
    plugin = shutil.copytree(
        ROOT / "package", workspace.path / "plugin", ignore=shutil.ignore_patterns("venv")
    )
    (plugin / "venv").symlink_to(sys.prefix)
    (workspace.path / "Pulumi.yaml").write_text(PROJECT + PACKAGE)


@dataclass(frozen=True)
class Project:
    """The project with its stack, its namespace and its targets.

    Attributes:
        stage: Its `workspace` is this project. The namespace has the name of the stack, a ready
            tunnel, and a Service `app` that is not the program's.
        settings: The arguments that `expose` passes by default; `write` saves a change.
    """

    stage: Stage
    settings: dict[str, object]
    pangolin: Pangolin | None = None
    pihole: PiHole | None = None

    @property
    def workspace(self) -> Workspace:
        return self.stage.workspace

    def write(self, *parts: str) -> None:
        """Write the program: PRELUDE, and then these pieces of Python."""
        body = "\n".join(textwrap.dedent(part) for part in parts)
        (self.workspace.path / "__main__.py").write_text(f"{PRELUDE}{body}\n")
        (self.workspace.path / "settings.json").write_text(json.dumps(self.settings))

    def add_package(self) -> None:
        """Let the program call `remote`."""
        install_package(self.workspace)

    def preview(self, *arguments: str, **env: str) -> Answer:
        streaming = {"PULUMI_ENABLE_STREAMING_JSON_PREVIEW": "true"}
        return self.stage.pulumi("preview", *arguments, **streaming, **env)

    def up(self, *arguments: str, **env: str) -> Answer:
        return self.stage.pulumi("up", "--yes", "--skip-preview", *arguments, **env)

    def destroy(self, *arguments: str, **env: str) -> Answer:
        return self.stage.pulumi("destroy", "--yes", "--skip-preview", *arguments, **env)

    def child(self, word: str, component: str = "public") -> str:
        """Return the name that the steps of an `Answer` have for a host."""
        return f"{component}/{self.stage.host(word)}"

    @property
    def state_file(self) -> Path:
        return self.workspace.state / ".pulumi" / "stacks" / "infra" / f"{self.stage.name}.json"

    @property
    def resources(self) -> list[Object]:
        """The entries of the state."""
        latest = json.loads(self.state_file.read_text())["checkpoint"].get("latest") or {}
        return latest.get("resources") or []

    @property
    def outputs(self) -> Object:
        """The outputs of the stack."""
        return self.resources[0].get("outputs", {})

    @property
    def register(self) -> list[str]:
        """The names of the live ConfigMaps of the register, without the record of writes."""
        live = self.stage.cluster.all("ConfigMap", self.settings["tunnel_namespace"])
        names = (it["metadata"]["name"] for it in live)
        return sorted(it for it in names if it.startswith("pic-") and not it.endswith("-failed"))

    @property
    def published(self) -> dict[str, str]:
        """`login` or `open` by the first word of each host: in Pangolin, or else in the cluster."""
        if self.pangolin:
            hosts = [str(row["fullDomain"]) for row in self.pangolin.store.resources.values()]
            return {host.split(".")[0]: self.pangolin.reach(host) for host in hosts}
        specs = (it["spec"] for it in self.stage.objects())
        return {
            spec["name"].split(".")[0]: "login" if spec["httpConfig"].get("sso") else "open"
            for spec in specs
        }

    @property
    def records(self) -> list[str]:
        """The first word of each host in Pi-hole that is not in MANUAL."""
        ours = (line for line in self.pihole.lines if line not in MANUAL)
        return sorted(line.split()[1].split(".")[0] for line in ours)

    def versions(self, *more: tuple[str, str]) -> dict[tuple[str, str], str]:
        """Return the resourceVersion of the user's objects, and of more by kind and name."""
        return {
            (kind, name): it["metadata"]["resourceVersion"]
            for kind, name in (*THEIRS, *more)
            for it in self.stage.cluster.all(kind, self.stage.name)
            if it["metadata"]["name"] == name
        }


@contextmanager
def open_project(
    plane: ControlPlane,
    tools: Toolchain,
    targets: Sequence[str] = ("pangolin",),
    **extra: str,
) -> Iterator[Project]:
    """Prepare the project with an empty stack, and a server for each target that needs one.

    Args:
        plane: The control plane.
        tools: The engine.
        targets: Any of pangolin, pangolin-api and pihole.
        extra: Environment variables for every command.
    """
    with ExitStack() as stack:
        stage = stack.enter_context(open_stage(plane, tools))
        name, pangolin, pihole = stage.name, None, None
        # All tests share a cluster, which has far more objects than an operator could find.
        settings = {"targets": list(targets), "namespaces": [name], "operator_limit": 0}
        settings["tunnel_namespace"] = name
        if "pangolin-api" in targets:
            pangolin = stack.enter_context(serve())
            if REAL:
                stage, extra = _RealStage(**vars(stage)), {"BASE_DOMAIN": BASE, **extra}
            else:
                pangolin.store.domain("home", f"{name}.example")
            settings |= {"pangolin_url": pangolin.url, "pangolin_org": "home"}
            settings["default_tunnel"] = "Home"
            extra = {"PANGOLIN_API_KEY": pangolin.key, **extra}
        if "pihole" in targets:
            pihole = stack.enter_context(PiHole(records=MANUAL))
            settings |= {"pihole_url": pihole.url, "pihole_target_ip": IP}
            extra = {"PIHOLE_PASSWORD": pihole.password, **extra}
        folder = stack.enter_context(
            bare_workspace(tools, plane.kubeconfig, PULUMI_STACK=name, **extra)
        )
        (folder.path / "Pulumi.yaml").write_text(PROJECT)
        project = Project(replace(stage, workspace=folder), settings, pangolin, pihole)
        project.write()
        folder.pulumi("stack", "init", name, "--no-select")
        yield project
        assert folder.processes() == [], "a test leaves no process behind"


def deploy(project, **published):
    """Run `pulumi up` once: then these hosts are live, and a preview shows no change."""
    done = project.up()
    assert (done.code, project.published) == (0, published), done.printed
    again = project.preview("--expect-no-changes")
    assert (again.code, again.steps, again.plans) == (0, (), ()), again.printed
    return done


def manifests(project, word, service="", kinds=("Service", "Ingress", "HTTPRoute")):
    """Return a Service, and an Ingress and an HTTPRoute that lead to it."""
    stage, port = project.stage, {"port": 80}
    backend = {"service": {"name": word, "port": {"number": 80}}}
    paths = [{"path": "/", "pathType": "Prefix", "backend": backend}]
    rules = [{"host": stage.host(word), "http": {"paths": paths}}]
    bodies = [
        {"apiVersion": "v1", "kind": "Service", "spec": {"ports": [port]}},
        {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "Ingress",
            "spec": {"ingressClassName": "pangolin", "rules": rules},
        },
        route(
            rule(backendRefs=[{"name": service or word, **port}]),
            hostnames=[stage.host(f"{word}-route")],
            parentRefs=[{"name": "public"}],
        ),
    ]
    metadata = {"name": word, "namespace": stage.name, "annotations": NO_WAIT}
    chosen = ({**body, "metadata": metadata} for body in bodies if body["kind"] in kinds)
    return "\n---\n".join(map(json.dumps, chosen))
