"""Tests which resources a pass of the engine gets."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.backend import state as states
from pic.engine.declare import scope, stack_outputs
from pic.engine.outcome.events import Outcome, parse_resource_name
from pic.model.resources import Resource
from pic.run.context import RunContext
from pic.settings.parse import Settings
from tests.support import driving
from tests.support.deployed import CLUSTER, TYPE, URN, A, B, C, make_context, make_live, wanted
from tests.support.driving import ignore
from tests.support.fakes import FakeEngine
from tests.support.states import provider

NOW, TOMORROW = "2026-11-28T12:00:00Z", "2026-11-29T12:00:00Z"
STANDING = tuple(wanted(f"h{number}.example.com") for number in range(scope.SMALL))
BEFORE = wanted(A), wanted(B)


def planning(*resources: Resource, **settings: Any) -> RunContext:
    live = tuple(map(make_live, (*BEFORE, *STANDING)))
    made = make_context(live, (*resources, *STANDING), Settings(cluster_id=CLUSTER, **settings))
    return replace(made, snapshot=replace(made.snapshot, now=NOW))


def deployment(**outputs: object) -> dict[str, Any]:
    """Return what the engine has stored about BEFORE: the stack, its provider, and the hosts."""
    context = planning(*BEFORE)
    [declared] = scope.build_declarations(context, states.StackState())
    stack = {"urn": f"{URN}{states.STACK_TYPE}::pic-prod", "type": states.STACK_TYPE}
    hosts = [
        {
            "urn": f"{URN}{TYPE}::{it.name}",
            "type": TYPE,
            "id": "/".join(plan.key),
            "inputs": it.inputs,
        }
        for it, plan in zip(declared.resources, context.plan.resources, strict=True)
    ]
    resources = [
        {**stack, "outputs": stack_outputs.build_outputs(context) | outputs},
        provider("kubernetes", "cluster", clusterIdentifier=CLUSTER),
        *hosts,
    ]
    return {"resources": resources}


def engine_of(root: Path, stored: dict[str, Any], *outcomes: Outcome) -> FakeEngine:
    state = states.parse({"deployment": stored})
    return FakeEngine(root, state.outputs, state, *outcomes)


def targets(context: RunContext, stored: dict[str, Any], *refreshed: str) -> list[str] | None:
    differing = scope.compute_scope(context, states.parse({"deployment": stored}), refreshed)
    return None if differing is None else sorted(map(parse_resource_name, differing.urns))


def test_the_engine_gets_what_is_created_changed_and_removed(tmp_path: Path) -> None:
    engine = engine_of(tmp_path, deployment())

    result = driving.up(engine, planning(wanted(A, sso=True), wanted(C)), ignore)

    assert engine.log[2:] == [("targets", A, B, C), ("up", {A: "", C: ""}), "done"]
    assert result.full_at == TOMORROW


def test_what_was_refreshed_is_a_target() -> None:
    assert targets(planning(*BEFORE), deployment()) == []
    assert targets(planning(*BEFORE), deployment(), f"{URN}{TYPE}::{B}") == [B]


def test_an_update_that_failed_half_way_is_one_more_target() -> None:
    stored = deployment()
    stored["resources"][3]["initErrors"] = ["it is invalid"]

    assert targets(planning(*BEFORE), stored) == [B]
    assert targets(planning(*BEFORE, wanted(C)), stored) == [B, C]
    assert targets(planning(wanted(A)), stored) == [B]


@pytest.mark.parametrize("mark", ["pendingReplacement", "taint", "delete"])
def test_unfinished_work_of_the_engine_takes_a_full_pass(mark: str) -> None:
    stored = deployment()
    stored["resources"][-1][mark] = True

    assert targets(planning(*BEFORE), stored) is None


def test_other_conditions_take_a_full_pass() -> None:
    without_provider = deployment()
    del without_provider["resources"][1]

    assert targets(planning(*BEFORE), without_provider) is None
    assert targets(planning(*BEFORE), deployment() | {"pending_operations": [{}]}) is None
    assert targets(planning(*BEFORE), deployment(deployed={})) is None
    assert targets(planning(*BEFORE, events=False), deployment()) is None
    assert targets(planning(*BEFORE, context="other"), deployment()) is None


def test_more_than_a_few_changes_take_a_full_pass() -> None:
    new = [wanted(f"n{number:02}.example.com") for number in range(scope.FEW + 1)]

    assert targets(planning(*BEFORE, *new[1:]), deployment()) == [it.host for it in new[1:]]
    assert targets(planning(*BEFORE, *new), deployment()) is None


def test_the_setting_takes_a_full_pass(tmp_path: Path) -> None:
    engine = engine_of(tmp_path, deployment())

    result = driving.up(engine, planning(wanted(A), full_hours=0), ignore)

    everything = {it.host: "" for it in (wanted(A), *STANDING)}
    assert (engine.log[2:], result.full_at) == ([("up", everything), "done"], "")


def test_a_full_pass_is_due_after_a_day_and_reports_what_it_did_not_expect(tmp_path: Path) -> None:
    surprise = Outcome(steps={"update": [f"{URN}{TYPE}::{B}"], "same": [f"{URN}{TYPE}::{A}"]})
    recent = engine_of(tmp_path, deployment(targetedSince=NOW))
    old = engine_of(tmp_path, deployment(targetedSince="2026-11-27T12:00:00Z"), surprise)

    early, due = (driving.up(engine, planning(*BEFORE), ignore) for engine in (recent, old))

    assert (early.outcome, early.full_at) == (None, TOMORROW)
    assert (due.unexpected, due.full_at) == ((B,), "")
