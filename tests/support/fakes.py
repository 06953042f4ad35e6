"""Provides a fake engine, a project with a stack for it, and the contexts of the stack."""

import contextlib
import io
from collections.abc import Callable, Collection, Iterator, Sequence
from concurrent.futures import Future
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.backend.obstacles import Obstacles
from pic.backend.state import StackState
from pic.cli import main
from pic.core.errors import EngineError
from pic.core.json_values import Raw
from pic.engine.drive.engine import Engine
from pic.engine.outcome.events import Outcome, parse_resource_name
from pic.run import fingerprint
from pic.run.context import RunContext
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from tests.support import deployed as examples
from tests.support import engine as mocks
from tests.support.api import CLUSTER, REMEMBERING, Api, fill_cluster, ingress, serving
from tests.support.deployed import A, make_live, urn, wanted

# The tests of the command line run in the folder of their project, which has the kubeconfig.
ENVIRONMENT = {"KUBECONFIG": "config"}
DONE = Outcome(steps={"update": [urn(A)]})
HOST = "app.example.com"


class FakeEngine(Engine):
    """An engine that records its operations in a log and changes nothing.

    It runs programs against Pulumi's mocks. The log then has the declared resources.
    """

    def __init__(
        self, root: Path, outputs: Raw | None, state: StackState | None = None, *outcomes: Outcome
    ) -> None:
        self.root = root
        self.stack = "prod"
        self.environment = {"PULUMI_BACKEND_URL": f"file://{root}"}
        self.stored_outputs = outputs
        self.stored_state = state or StackState()
        self.outcomes = list(outcomes)
        self.log: list[object] = []
        self.version = Future[str]()
        self.version.set_result("3.0.0")

    @contextlib.contextmanager
    def hold_local_lock(self) -> Iterator[None]:
        self.log.append("exclusive")
        yield
        self.log.append("done")

    def prefetch_outputs(self) -> None:
        """Do nothing: `read_outputs` answers at once."""

    def read_outputs(self) -> Raw | None:
        self.log.append("outputs")
        return self.stored_outputs

    def read_obstacles(self) -> Obstacles:
        return self.stored_state.obstacles

    def find_state(self) -> StackState | None:
        state = self.read_state()
        if self.stored_outputs is None:
            return None
        return replace(state, outputs={**state.outputs, **self.stored_outputs})

    def read_state(self) -> StackState:
        self.log.append("state")
        return self.stored_state

    def create(self) -> None:
        self.log.append("create")

    def next_outcome(self) -> Outcome:
        return self.outcomes.pop(0) if self.outcomes else DONE

    def run(self, operation: str, body: Callable[[], None], *, preview: bool = False) -> Outcome:
        result = mocks.run(body, preview=preview)
        # The first resource is the stack itself.
        declared = {entry["name"]: entry.get("importId", "") for entry in result.resources[1:]}
        self.log.append((operation, declared))
        if result.error:
            raise EngineError("the program failed") from result.error
        return self.next_outcome()

    def up(self, program: Callable[[], None]) -> Outcome:
        return self.run("up", program)

    def up_targeted(self, program: Callable[[], None], urns: Collection[str]) -> Outcome:
        self.log.append(("targets", *sorted(map(parse_resource_name, urns))))
        return self.up(program)

    def preview(self, program: Callable[[], None]) -> Outcome:
        return self.run("preview", program, preview=True)

    def preview_refreshed(self, program: Callable[[], None], urns: Collection[str]) -> Outcome:
        self.log.append(("refreshed targets", *sorted(map(parse_resource_name, urns))))
        return self.preview(program)

    def untaint(self, urns: Collection[str]) -> None:
        self.log.append(("untaint", *urns))

    def destroy(self, program: Callable[[], None]) -> Outcome:
        return self.run("destroy", program)

    def refresh(self, urns: Sequence[str]) -> Outcome:
        self.log.append(("refresh", *urns))
        return self.next_outcome()


class FailingEngine(FakeEngine):
    """An engine that cannot start once its outcomes are used up."""

    def next_outcome(self) -> Outcome:
        if not self.outcomes:
            raise EngineError("the backend is gone")
        return super().next_outcome()


def unchanged_context(*hosts: str, settings: Settings | None = None) -> RunContext:
    """Return a context in which the live objects equal the plan."""
    resources = tuple(map(wanted, hosts))
    return examples.make_context(tuple(map(make_live, resources)), resources, settings)


def outputs_of(context: RunContext, **deployed: str) -> dict[str, Any]:
    """Return the stack outputs after a deployment of a context."""
    return {
        "digest": fingerprint.compute_digest(context.plan, context.settings),
        "deployed": {**fingerprint.collect_conditions(context), **deployed},
    }


class Terminal(io.StringIO):
    """Standard error of a user at a terminal."""

    def isatty(self) -> bool:
        return True


@contextlib.contextmanager
def project(root: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Api]:
    """Work in a project with one stack; its cluster has one Ingress, for HOST."""
    monkeypatch.chdir(root)
    (root / "Pulumi.yaml").write_text("name: pic\n")
    StackFile(root, "prod").write_settings({"clusterId": CLUSTER, **REMEMBERING})
    with serving() as api:
        fill_cluster(api, [ingress("web", HOST)])
        api.kubeconfig(root / ENVIRONMENT["KUBECONFIG"])
        yield api


def use_engine(monkeypatch: pytest.MonkeyPatch, engine: Engine) -> None:
    """Give the verbs an engine.

    This is the only place where they get one, and no flag or setting selects it.
    """
    monkeypatch.setattr("pic.engine.drive.engine.make_engine", lambda *_, **__: engine)


def run_pic(
    capsys: pytest.CaptureFixture[str], *words: str, **variables: str
) -> tuple[int, str, str]:
    """Run a command line, and return its exit code, standard output and standard error."""
    code = main.main(words, {**ENVIRONMENT, **variables})
    output = capsys.readouterr()
    return code, output.out, output.err
