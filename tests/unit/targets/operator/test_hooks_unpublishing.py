"""Tests that a host is blocked in Pangolin before its object is deleted."""

import pytest

from pic.cluster.listing import StatusError
from pic.engine.declare.hooks import Hooks
from pic.model.names import STACK_LABEL
from pic.planning.ownership.owner_kinds import Ownership
from pic.targets.base.hooks import HookContext
from pic.targets.operator import hooks as operator_hooks
from tests.support import engine
from tests.support.hooks import OBJECT_PATH, STACK, OneObjectTransport, hook_args, inputs
from tests.support.wording import says

BLOCKING = (
    "PATCH",
    f"{OBJECT_PATH}?fieldManager=pic",
    {"spec": {"httpConfig": {"blockAccess": True}}},
)
UNCONFIRMED = ("prod/pic-web", "blockAccess", "0.05", "pic:unpublish")
GONE = StatusError(404, "not found")
READY = {"status": "Ready", "observedGeneration": 2}


class Cluster(OneObjectTransport):
    """Has one object of ours, whose operator answers with one status after the other."""

    def __init__(self, *statuses: dict[str, object], block: bool = False, crd: bool = True) -> None:
        super().__init__(None)
        self.statuses = list(statuses)
        self.block, self.crd = block, crd
        self.generation = 1
        self.metadata: dict[str, object] = {}

    def get(self, path: str) -> object:
        assert path == OBJECT_PATH
        if self.requests and self.statuses == []:
            raise GONE
        status = self.statuses.pop(0) if len(self.statuses) > 1 else self.statuses[0]
        return self.body(status)

    def body(self, status: object) -> dict[str, object]:
        labels = {STACK_LABEL: STACK}
        metadata = {"namespace": "prod", "name": "pic-web", "labels": labels, **self.metadata}
        return {
            "metadata": {**metadata, "generation": self.generation},
            "spec": {"httpConfig": {"blockAccess": self.block}},
            "status": status,
        }

    def request(self, method: str, path: str, body: object) -> object:
        super().request(method, path, body)
        if self.crd:
            self.block, self.generation = True, 2
        return self.body({"status": "Ready", "observedGeneration": 1})


@pytest.fixture(autouse=True)
def _short_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(operator_hooks, "PAUSE_SECONDS", 0.001)


def before_delete(cluster: OneObjectTransport, *, unpublish: bool = True) -> str | None:
    """Call the hook before a deletion, and return its error."""

    async def program() -> None:
        hooks = Hooks()
        context = HookContext(cluster, Ownership(STACK), events=False, unpublish=unpublish)
        hooks.set_context(context)
        await hooks.callbacks["pic:before-delete"](hook_args(old_inputs=inputs()))

    error = engine.run(program).error
    return None if error is None else str(error)


def test_a_host_is_blocked_before_its_object_goes() -> None:
    earlier = {"status": "Ready", "observedGeneration": 1}
    cluster = Cluster(earlier, earlier, {"status": "Creating"}, READY)

    assert (before_delete(cluster), cluster.requests) == (None, [BLOCKING])
    assert cluster.statuses == [READY]


def test_without_the_setting_nothing_is_blocked() -> None:
    cluster = Cluster(READY)

    assert (before_delete(cluster, unpublish=False), cluster.requests) == (None, [])


def test_a_host_that_is_blocked_already_is_not_written_again() -> None:
    cluster = Cluster({"status": "Ready", "observedGeneration": 1}, block=True)

    assert (before_delete(cluster), cluster.requests) == (None, [])


@pytest.mark.parametrize(
    "status",
    [
        {},
        {"status": "Ready"},
        {"status": "Ready", "observedGeneration": 1},
        {"status": "Error", "observedGeneration": 2},
        {**READY, "blockAccessEnabled": False},
    ],
)
def test_without_the_confirmation_of_the_operator_nothing_is_deleted(
    status: dict[str, object], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(operator_hooks, "LONGEST_SECONDS", 0.05)
    cluster = Cluster(status)

    assert says(str(before_delete(cluster)), *UNCONFIRMED)
    assert cluster.requests == [BLOCKING]


def test_an_older_crd_cannot_block_a_host_so_its_object_stays() -> None:
    cluster = Cluster(READY, crd=False)

    assert says(str(before_delete(cluster)), "prod/pic-web", "blockAccess", "pic:unpublish")


def test_an_object_that_is_going_already_is_not_blocked() -> None:
    cluster = Cluster(READY)
    cluster.metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z"

    assert (before_delete(cluster), cluster.requests) == (None, [])


def test_an_object_that_goes_meanwhile_needs_no_block() -> None:
    class Vanishing(Cluster):
        def get(self, path: str) -> object:
            body = super().get(path)
            self.statuses = []
            return body

    assert before_delete(Vanishing(READY)) is None

    class Vanished(Cluster):
        def request(self, method: str, path: str, body: object) -> object:
            super().request(method, path, body)
            raise GONE

    assert before_delete(Vanished(READY)) is None


def test_a_refusal_of_the_api_server_stops_the_deletion() -> None:
    cluster = Cluster(READY)
    cluster.refusals.append(StatusError(403, "forbidden"))

    assert before_delete(cluster) == "forbidden"


def test_the_event_says_that_the_host_was_blocked() -> None:
    transport = OneObjectTransport()

    async def program() -> None:
        hooks = Hooks()
        hooks.set_context(HookContext(transport, Ownership(STACK), events=True, unpublish=True))
        await hooks.callbacks["pic:after-delete"](hook_args(old_inputs=inputs()))

    assert engine.run(program).error is None
    [(_, _, event)] = transport.requests
    assert says(event["message"], "app.example.com", "prod/pic-web")
