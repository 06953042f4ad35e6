"""Builds what a deployment leaves: planned resources, live objects, a state and a context."""

from pathlib import Path

from pic.backend.state import StackState, StateResource
from pic.cluster.listing import Transport
from pic.model.backends import Backend
from pic.model.ingress import Owner
from pic.model.names import make_labels
from pic.model.plan import Plan
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import HttpConfig, Spec
from pic.planning import changes as comparing
from pic.planning.ownership.memory_builder import assemble_memory
from pic.planning.ownership.owner_kinds import Ownership
from pic.run.context import RunContext
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings
from pic.snapshot.operator_object import OperatorObject
from pic.targets.operator import declaration

STACK = "pic.prod"
OURS = Ownership(STACK)
CLUSTER = "cluster-1"
URN = "urn:pulumi:prod::pic::"
TYPE = "kubernetes:tunnel.pangolin.io/v1alpha1:PangolinResource"
OWNER = Owner("prod", "web", "uid-1")
A, B, C = "a.example.com", "b.example.com", "c.example.com"


def urn(host: str) -> str:
    return f"{URN}pulumi:pulumi:Stack${TYPE}::{host}"


def wanted(host: str, namespace: str = "prod", *, sso: bool = False) -> Resource:
    """Return the resource that is planned for a host."""
    subdomain, _, domain = host.partition(".")
    spec = Spec(
        enabled=True,
        name=host,
        http=HttpConfig(domain, subdomain, sso=sso, block_access=False),
        targets=(Backend("web", 80),),
    )
    resource_labels = make_labels(STACK, namespace, "web", "uid-1")
    return Resource(
        host, namespace, f"pic-{subdomain}", owners=(OWNER,), labels=resource_labels, spec=spec
    )


def make_live(resource: Resource) -> LiveResource:
    """Return the live object of a deployed resource."""
    return OperatorObject(
        resource.namespace,
        resource.name,
        f"uid-of-{resource.name}",
        host=resource.host,
        labels=resource.labels,
        owners=resource.owners,
        spec=resource.spec,
    )


def state_resource(resource: Resource) -> StateResource:
    """Return the entry of a deployed resource in the state."""
    inputs = declaration.build_declaration(resource, Settings()).inputs
    return StateResource(urn(resource.host), resource.key, inputs)


def make_state(*resources: Resource) -> StackState:
    """Return the state after a deployment of these resources."""
    return StackState({resource.host: state_resource(resource) for resource in resources})


class UnusedTransport(Transport):
    """A transport that fails a test which uses it."""

    def get(self, path: str) -> object:
        raise AssertionError(path)

    def now(self) -> str:
        return "2026-11-28T12:00:00Z"

    def request(self, method: str, path: str, body: object) -> object:
        raise AssertionError(method, path, body)


def make_context(
    live: tuple[LiveResource, ...], planned: tuple[Resource, ...], settings: Settings | None = None
) -> RunContext:
    """Return a context with these live objects and these planned resources."""
    config = StackConfig(settings or Settings(cluster_id=CLUSTER), STACK, OURS, ())
    snapshot, plan = Snapshot(CLUSTER, live=live), Plan(resources=planned)
    memory = assemble_memory(snapshot, OURS, config.settings)
    changes = comparing.compute_changes(snapshot, plan, STACK, memory)
    return RunContext(config, UnusedTransport(), snapshot, plan, changes)


def write_executable(path: Path, text: str) -> Path:
    """Write an executable file, with its folder."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)
    return path
