"""Tests what a destroy imports, deletes and refuses."""

from dataclasses import replace
from pathlib import Path

from pic.backend.state import StackState
from pic.engine.drive import driver
from pic.engine.drive.inline import make_deletion_program
from pic.engine.outcome.events import DeployResult
from pic.settings.parse import Settings
from tests.support.deployed import A, B, make_context, make_state, wanted
from tests.support.driving import FAILED_OUTCOME, context_to_destroy, ignore, refusal
from tests.support.fakes import DONE, FakeEngine, outputs_of, unchanged_context
from tests.support.wording import says


def test_a_destroy_is_refused_until_it_is_acknowledged(tmp_path: Path) -> None:
    engine, context = FakeEngine(tmp_path, {}), unchanged_context(A)

    error = refusal(lambda: driver.destroy(engine, context, ignore))

    digest = driver.plan_full_removal(context).digest
    assert (error.digest, engine.log) == (digest, [])
    assert says(error, A, f"pic destroy --acknowledge {digest}")


def test_a_destroy_registers_only_the_hooks(tmp_path: Path) -> None:
    context, messages = context_to_destroy(A), list[str]()
    engine = FakeEngine(tmp_path, outputs_of(context), make_state(wanted(A)))

    assert driver.destroy(engine, context, messages.append) == DeployResult(
        driver.plan_full_removal(context), DONE
    )
    assert engine.log == ["exclusive", "outputs", "state", ("up", {}), ("destroy", {}), "done"]
    assert messages == ["deleting"]


def test_a_destroy_imports_the_objects_that_the_state_does_not_have(tmp_path: Path) -> None:
    context, messages = context_to_destroy(A, B), list[str]()
    engine = FakeEngine(tmp_path, outputs_of(context), make_state(wanted(A)))

    driver.destroy(engine, context, messages.append)

    assert engine.log[3:] == [
        ("up", {A: "prod/pic-a", B: "prod/pic-b"}),
        ("up", {}),
        ("destroy", {}),
        "done",
    ]
    assert says(messages, 1)


def test_a_destroy_creates_a_missing_stack(tmp_path: Path) -> None:
    engine = FakeEngine(tmp_path, None)

    driver.destroy(engine, context_to_destroy(A), ignore)

    assert engine.log == [
        *("exclusive", "outputs", "create", "state"),
        ("up", {A: "prod/pic-a"}),
        ("up", {}),
        ("destroy", {}),
        "done",
    ]


def test_a_destroy_whose_import_fails_deletes_nothing(tmp_path: Path) -> None:
    context = context_to_destroy(A)
    engine = FakeEngine(tmp_path, {}, StackState(), FAILED_OUTCOME)

    assert driver.destroy(engine, context, ignore) == DeployResult(
        driver.plan_full_removal(context), FAILED_OUTCOME
    )
    assert engine.log[3:] == [("up", {A: "prod/pic-a"}), "done"]


def test_a_destroy_on_another_cluster_deletes_nothing(tmp_path: Path) -> None:
    context = context_to_destroy()
    settings = replace(context.settings, cluster_id="cluster-2")
    other = replace(context, config=replace(context.config, settings=settings))
    engine = FakeEngine(tmp_path, {})

    error = refusal(lambda: make_deletion_program(other).run(engine.destroy))

    assert says(error, "cluster-1", "cluster-2", "pic:clusterId", "pic:context", "KUBECONFIG")


def test_a_register_that_pic_may_not_list_is_not_destroyed(tmp_path):
    context = make_context((), (), Settings(register_namespace="system"))
    engine = FakeEngine(tmp_path, {}, StackState(buckets={"7": "urn"}))

    error = refusal(lambda: driver.destroy(engine, context, ignore))

    assert says(error, "list ConfigMaps", "system")
    assert engine.log == ["exclusive", "outputs", "state"]
