"""Tests that a snapshot file plans as the cluster that it was written from."""

import io
import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pic.model.notices import Reason
from pic.model.operators import Schema
from pic.model.plan import Plan
from pic.planning import changes
from pic.planning.ownership.memory_builder import assemble_memory
from pic.planning.ownership.owner_kinds import Ownership
from pic.report.plans import text as text_report
from pic.settings.parse import Settings, parse
from pic.snapshot import assemble, snapshot_file
from pic.snapshot.assemble import RawSnapshot
from pic.targets.registry import build_plan
from tests.support.scenarios import SCENARIOS, load, raw_snapshot
from tests.support.strategies import (
    FEW,
    STACK,
    World,
    all_schemas,
    all_settings,
    damaged_worlds,
    worlds,
)

pytestmark = pytest.mark.slow

AUTO = Settings()
# What is wrong with the way in which a file writes an annotation cannot be wrong in a cluster.
ONLY_IN_FILES = frozenset({Reason.ANNOTATION_NOT_TEXT, Reason.DUPLICATE_KEY})


def written_and_read(raw: RawSnapshot, settings: Settings) -> RawSnapshot:
    text = snapshot_file.render(raw, settings)
    return snapshot_file.read("-", settings, io.BytesIO(text.encode()))


def outcome(raw: RawSnapshot, settings: Settings, stack: str = STACK) -> tuple[Plan, str, str]:
    """Return the whole plan, and what it would change."""
    ownership = Ownership(stack, adopt=settings.adopt)
    snapshot = assemble.build_snapshot(raw)
    planned = build_plan(snapshot, settings, STACK, ownership)
    difference = changes.compute_changes(
        snapshot, planned, STACK, assemble_memory(snapshot, ownership, settings)
    )
    return planned, text_report.render_changes(difference), difference.digest


@FEW
@given(damaged_worlds() | worlds(), all_settings, all_schemas)
def test_a_snapshot_file_plans_like_the_cluster(
    world: World, settings: Settings, schema: Schema
) -> None:
    raw = RawSnapshot(world, "cluster-1", schema)

    assert outcome(written_and_read(raw, settings), settings) == outcome(raw, settings)


@pytest.mark.parametrize("path", SCENARIOS, ids=lambda path: path.stem)
def test_a_scenario_plans_the_same_from_a_snapshot_file(path: Path) -> None:
    scenario = load(path)
    settings, _ = parse(scenario.get("settings", {}), {})
    # A file of the cluster comes from no manifest files.
    raw = replace(raw_snapshot(scenario), files=None)
    stack = "" if "stack" not in scenario else f"pic.{scenario['stack']}"

    from_file = outcome(written_and_read(raw, settings), settings, stack)
    plan, *changes = outcome(raw, settings, stack)
    notices = tuple(it for it in plan.notices if it.reason not in ONLY_IN_FILES)

    assert from_file == (replace(plan, notices=notices), *changes)


@FEW
@given(st.data(), worlds(), all_schemas)
def test_the_order_of_the_listing_does_not_change_the_file(
    data: st.DataObject, world: World, schema: Schema
) -> None:
    text = snapshot_file.render(RawSnapshot(world, "cluster-1", schema), AUTO)
    listed = {kind: data.draw(st.permutations(world[kind])) for kind in reversed(world)}

    assert snapshot_file.render(RawSnapshot(listed, "cluster-1", schema), AUTO) == text
    assert (
        snapshot_file.render(written_and_read(RawSnapshot(world, "cluster-1", schema), AUTO), AUTO)
        == text
    )


SECRET = "hunter2"  # noqa: S105 - a value that no file may contain


APPLIED = "kubectl.kubernetes.io/last-applied-configuration"


UNKNOWN = "pangolin.ingress.k8s.io/token"


def salted(value: object, at: str = "") -> object:
    """Add keys that planning does not read to every map, except to the names in managedFields."""
    if isinstance(value, list):
        return [salted(item, at) for item in value]
    if not isinstance(value, dict) or at == "fieldsV1":
        return value
    inner = {key: salted(item, key) for key, item in value.items()}
    return {**inner, **dict.fromkeys(("data", "tls", "token", APPLIED, UNKNOWN), SECRET)}


@FEW
@given(worlds())
def test_a_file_contains_nothing_that_planning_does_not_read(world: World) -> None:
    classes: World = {"IngressClass": [{"metadata": {"name": "pangolin", "annotations": {}}}]}
    salted_world: Any = {kind: salted(bodies) for kind, bodies in {**world, **classes}.items()}

    assert SECRET in json.dumps(salted_world)
    assert SECRET not in snapshot_file.render(RawSnapshot(salted_world), AUTO)


def test_a_value_of_the_wrong_type_keeps_its_type_and_loses_its_content() -> None:
    wrong = {
        "metadata": {
            "name": {"deep": SECRET},
            "uid": [SECRET],
            "labels": [SECRET],
            "ownerReferences": SECRET,
            "managedFields": [{"manager": "pic", "fieldsV1": {"f:spec": 3}}, SECRET, None],
        },
        "spec": {"targets": {"ip": SECRET}, "httpConfig": True, "tunnelRef": {"x": SECRET}},
        "status": {},
    }

    assert written_and_read(RawSnapshot({"PangolinResource": [wrong]}), AUTO).objects == {
        "Middleware": [],
        "PangolinResource": [
            {
                "metadata": {
                    "name": {"": None},
                    "uid": [None],
                    "labels": [None],
                    "ownerReferences": "",
                    "managedFields": [{"manager": "pic", "fieldsV1": {"f:spec": 0}}, "", None],
                },
                "spec": {"targets": {"": None}, "httpConfig": False, "tunnelRef": {"": None}},
                "status": {},
            }
        ],
    }
