"""Tests which live objects differ from the last deployment, and how a report shows them."""

from dataclasses import replace

from pic.backend.state import StackState, StateRecord
from pic.engine import drift
from pic.engine.drift import Drift, DriftedObject, DriftedRecord, DriftKind
from pic.model.host_kinds import IN_PANGOLIN
from pic.model.ingress import Deletion
from pic.model.names import STACK_LABEL
from pic.model.resources import FieldChange, LiveRecord, LiveResource
from pic.settings.parse import PiholeApi, Settings, TargetName
from tests.support.deployed import (
    CLUSTER,
    OURS,
    A,
    B,
    C,
    make_context,
    make_live,
    make_state,
    wanted,
)
from tests.support.memories import forgetful
from tests.support.wording import says

MEMORY = forgetful(OURS)
MISSING = DriftedObject(A, ("prod", "pic-a"), DriftKind.MISSING)
CHANGED = DriftedObject(
    B,
    ("prod", "pic-b"),
    DriftKind.CHANGED,
    (FieldChange("spec.enabled", old=False, new=True), FieldChange("spec.name", None, B)),
)
UNTRACKED = DriftedObject(C, ("prod", "pic-c"), DriftKind.UNTRACKED)


def edited(host: str) -> LiveResource:
    live = make_live(wanted(host))
    return replace(live, spec=replace(live.spec, enabled=False, name=None))


def test_objects_as_declared_and_foreign_objects_do_not_differ() -> None:
    foreign = replace(make_live(wanted(C)), labels={STACK_LABEL: "pic.other"})

    assert drift.find_objects(make_state(wanted(A)), (make_live(wanted(A)), foreign), MEMORY) == ()
    assert drift.find_objects(StackState(), (), MEMORY) == ()


def test_missing_changed_and_untracked_objects_are_sorted_by_host() -> None:
    objects = (make_live(wanted(C)), edited(B))

    assert drift.find_objects(make_state(wanted(B), wanted(A)), objects, MEMORY) == (
        MISSING,
        CHANGED,
        UNTRACKED,
    )


def test_an_object_that_is_being_deleted_differs() -> None:
    going = replace(make_live(wanted(A)), going=Deletion())

    drifted = drift.find_objects(make_state(wanted(A)), (going,), MEMORY)

    assert drifted == (DriftedObject(A, ("prod", "pic-a"), DriftKind.GOING),)
    assert says(drift.format_text(Drift(drifted)), A, "prod/pic-a")


def test_the_drift_of_a_context_has_objects_and_records() -> None:
    state = replace(
        make_state(wanted(A)), records={"r": StateRecord("urn", "nas.lan", "192.0.2.1")}
    )
    both = Settings(cluster_id=CLUSTER, targets=(TargetName.PANGOLIN, TargetName.PIHOLE))
    context = make_context((edited(B),), (), both)
    unmarked = LiveRecord("nas.lan", "192.0.2.1")
    snapshot = replace(context.snapshot, records=(unmarked,))
    settings = replace(context.settings, pihole_api=PiholeApi.DNS_LOCAL)

    everything = drift.find(state, replace(context, snapshot=snapshot))
    without_markers = drift.find(
        state,
        replace(context, snapshot=snapshot, config=replace(context.config, settings=settings)),
    )

    untracked = DriftedObject(B, ("prod", "pic-b"), DriftKind.UNTRACKED)
    missing = DriftedRecord("nas.lan", DriftKind.MISSING, "192.0.2.1")
    assert everything == Drift((MISSING, untracked), (missing,))
    assert without_markers == Drift((MISSING, untracked))
    assert everything
    assert not drift.find(StackState(), make_context((), ()))


def test_drift_as_text_is_one_line_for_each_object() -> None:
    missing, changed, untracked = drift.format_text(
        Drift((MISSING, CHANGED, UNTRACKED))
    ).splitlines()

    assert says(drift.format_text(Drift()))
    assert says(missing, "a.example.com", "prod/pic-a")
    assert says(changed, "b.example.com", "prod/pic-b", "enabled", "true", "false", "name")
    assert says(untracked, "c.example.com", "prod/pic-c")


def test_drift_as_json_has_a_version() -> None:
    assert drift.as_json(Drift((MISSING, CHANGED))) == {
        "version": 1,
        "drift": [
            {
                "host": A,
                "namespace": "prod",
                "name": "pic-a",
                "kind": "missing",
                "fields": [],
            },
            {
                "host": B,
                "namespace": "prod",
                "name": "pic-b",
                "kind": "changed",
                "fields": [
                    {"path": "spec.enabled", "declared": True, "live": False},
                    {"path": "spec.name", "declared": B, "live": None},
                ],
            },
        ],
    }


def test_a_host_of_the_integration_api_has_a_namespace_and_no_object() -> None:
    text = drift.format_text(Drift((MISSING, CHANGED, UNTRACKED)), IN_PANGOLIN)

    assert (text.count("(namespace prod)"), "pic-" in text) == (3, False)
