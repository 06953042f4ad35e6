"""Tests when hosts may move from an operator to Pangolin itself, and what the engine forgets."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.backend import state
from pic.cluster.listing import StatusError
from pic.core.errors import ClusterError, PangolinError, RefusedError
from pic.engine.drive import migration
from pic.model.read_failures import UnresponsiveTarget
from pic.run.context import RunContext
from pic.settings.parse import Settings, TargetName
from tests.support.canned import Canned
from tests.support.deployed import CLUSTER, A, B, make_context, make_state, wanted
from tests.support.fakes import FakeEngine
from tests.support.wording import says

BOTH = Settings(
    cluster_id=CLUSTER, targets=(TargetName.PANGOLIN, TargetName.PANGOLIN_API), stack_id="1"
)
STATE = make_state(wanted(A), wanted(B))


class Forgetful(FakeEngine):
    """An engine that notes what it has to forget."""

    def __init__(self, root: Path) -> None:
        super().__init__(root, {})
        self.forgotten: list[str] = []

    def forget_resources(self, urns: Any) -> None:
        self.forgotten += urns


def build_context(answer: object, settings: Settings = BOTH) -> RunContext:
    transport = Canned({"/apis/apps/v1/deployments#": answer})
    return replace(make_context((), (), settings), transport=transport)


def deployments(wanted: int | None, running: int = 0) -> dict[str, Any]:
    spec = {} if wanted is None else {"replicas": wanted}
    metadata = {"namespace": "ops", "name": "manager"}
    return {"items": [{"metadata": metadata, "spec": spec, "status": {"replicas": running}}]}


@pytest.mark.parametrize("answer", [{"items": []}, deployments(0)], ids=["none", "scaled to 0"])
def test_the_engine_forgets_the_objects_of_an_operator_that_does_not_run(
    tmp_path: Path, answer: object
) -> None:
    engine, told = Forgetful(tmp_path), list[str]()

    left = migration.forget_operator_resources(engine, build_context(answer), STATE, told.append)

    assert sorted(engine.forgotten) == sorted(it.urn for it in STATE.resources.values())
    assert left is engine.stored_state
    assert says(told, 2)


@pytest.mark.parametrize(
    ("answer", "fact"),
    [
        (deployments(1), "kubectl scale deployment manager --namespace ops --replicas=0"),
        (deployments(None), "ops/manager"),
        (deployments(0, running=1), "manager"),
        (StatusError(403, "no"), "Deployments"),
    ],
    ids=["running", "default replicas", "pods left", "forbidden"],
)
def test_nothing_is_forgotten_while_the_operator_may_run(
    tmp_path: Path, answer: object, fact: str
) -> None:
    engine = Forgetful(tmp_path)

    with pytest.raises(RefusedError) as caught:
        migration.forget_operator_resources(engine, build_context(answer), STATE, print)

    assert says(caught.value, fact)
    assert engine.forgotten == []


def test_an_api_server_that_does_not_answer_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(ClusterError) as caught:
        migration.forget_operator_resources(
            Forgetful(tmp_path), build_context(StatusError(500, "no")), STATE, print
        )

    assert says(caught.value, "Deployments")


def test_nothing_is_forgotten_if_pangolin_does_not_answer(tmp_path: Path) -> None:
    made, engine = build_context({"items": []}), Forgetful(tmp_path)
    silent = UnresponsiveTarget("https://api.example.com", PangolinError("no answer"))
    made = replace(made, snapshot=replace(made.snapshot, unread={"pangolin-api": silent}))

    with pytest.raises(PangolinError, match="no answer"):
        migration.forget_operator_resources(engine, made, STATE, print)

    assert engine.forgotten == []


def test_without_objects_or_a_migration_the_state_stays(tmp_path: Path) -> None:
    engine, empty = Forgetful(tmp_path), make_state()
    alone = build_context(AssertionError(), replace(BOTH, targets=(TargetName.PANGOLIN_API,)))

    assert migration.forget_operator_resources(engine, alone, STATE, print) is STATE
    assert (
        migration.forget_operator_resources(engine, build_context({"items": []}), empty, print)
        is empty
    )
    migration.refuse(alone.settings)
    with pytest.raises(RefusedError) as caught:
        migration.refuse(BOTH)
    assert says(caught.value, "pic up")


def test_an_export_loses_only_what_is_named() -> None:
    resources = [{"urn": "a", "type": "t"}, {"urn": "b", "type": "t"}]
    exported = {"version": 3, "deployment": {"manifest": {}, "resources": resources}}

    assert state.without_resources(exported, ["a"]) == {
        "version": 3,
        "deployment": {"manifest": {}, "resources": resources[1:]},
    }
