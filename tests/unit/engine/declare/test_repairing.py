"""Tests which declarations get a repair, and that a provider then sees one."""

import asyncio
from dataclasses import replace
from types import SimpleNamespace

import pytest

from pic.backend.state import StackState
from pic.core.errors import PangolinError
from pic.engine.declare.repairing import with_repairs
from pic.model.names import BUCKET_TYPE, REPAIRS_ANNOTATION
from pic.model.resource_types import PUBLIC_TYPE, RECORD_TYPE
from pic.model.resources import LiveRecord, Record
from pic.planning.record_changes import RecordChanges, RecordUpdate
from pic.targets.base.interface import Declaration, Declarations, Provider
from pic.targets.base.values import wrap_values
from pic.targets.pangolin_api.provider import resource
from pic.targets.pangolin_api.provider.provider import PangolinProvider
from pic.targets.pihole.provider.resource import find_differences
from tests.support.deployed import make_context

HOST = "a.example.com"
CONTEXT = make_context((), ())
BUCKET = {"metadata": {"namespace": "pic", "name": "pic-prod-7"}, "data": {"a": "b"}}


def repair(token, new, entry, context=CONTEXT):
    group = Declarations(token, "", Provider("any", "any", {}), "", [new])
    state = StackState(entries={(token, new.name): entry} if entry else {})
    (repaired,) = with_repairs(group, context, state).resources
    return repaired


def get_count(declaration):
    return declaration.inputs["metadata"].get("annotations", {}).get(REPAIRS_ANNOTATION)


@pytest.mark.parametrize("token", [PUBLIC_TYPE, RECORD_TYPE, BUCKET_TYPE])
def test_what_the_state_lacks_is_only_created(token):
    new = Declaration("new", BUCKET)

    assert repair(token, new, None) == new


def test_a_record_is_repaired_in_each_run_that_finds_it_edited():
    record = Record(HOST, "10.0.0.1", ())
    update = RecordUpdate(record, LiveRecord(HOST, "10.0.0.2", ours=True))
    changes = replace(CONTEXT.changes, records=RecordChanges(updated=(update,)))
    stored = {"host": HOST, "ip": record.ip}
    new = Declaration(f"{HOST}/A", stored, import_id=f"{HOST}/A")

    for _ in range(3):
        entry = {"inputs": stored, "outputs": stored}
        repaired = repair(RECORD_TYPE, new, entry, replace(CONTEXT, changes=changes)).inputs
        assert [*find_differences(stored, repaired)] == [("repairs", False)]
        stored = repaired

    assert repair(RECORD_TYPE, new, {"inputs": stored, "outputs": stored}) == new


def test_a_lost_host_is_replaced_once_even_if_a_later_run_repeats_its_inputs():
    stored = {"host": HOST}

    repaired = repair(PUBLIC_TYPE, Declaration(HOST, stored), {"inputs": stored}).inputs

    assert ("lost", True) in resource.list_differences(stored, repaired)
    outputs = resource.build_outputs(repaired)
    assert [*resource.list_differences(outputs, repaired)] == []
    assert [*resource.list_differences(outputs, stored)] == []


def test_a_lost_config_map_is_replaced_and_later_runs_keep_its_count():
    lost = repair(BUCKET_TYPE, Declaration("register-7", BUCKET), {"inputs": BUCKET})
    live = Declaration("register-7", BUCKET, import_id="pic/pic-prod-7")

    later = repair(BUCKET_TYPE, live, {"inputs": lost.inputs})

    assert (lost.replaces, lost.deletes_first, get_count(lost)) == (True, True, "1")
    assert (later.replaces, later.inputs) == (False, lost.inputs)


def test_a_config_map_without_its_labels_is_updated():
    changes = replace(CONTEXT.changes, register=("7",))
    context = replace(CONTEXT, changes=changes, unlabelled_buckets=frozenset("7"))

    repaired = repair(BUCKET_TYPE, Declaration("register-7", BUCKET), {"inputs": BUCKET}, context)

    assert (repaired.replaces, get_count(repaired)) == (False, "1")


def test_the_provider_spares_only_the_resource_of_a_lost_host():
    stored = {"host": HOST}
    repaired = repair(PUBLIC_TYPE, Declaration(HOST, stored), {"inputs": stored}).inputs
    # It is not configured, so each attempt to reach Pangolin fails.
    provider = PangolinProvider(connect=None)
    state = wrap_values(stored)

    def delete(urn, inputs):
        diff = SimpleNamespace(urn=urn, old_state=state, new_inputs=wrap_values(inputs))
        asyncio.run(provider.diff(diff))
        asyncio.run(provider.delete(SimpleNamespace(urn=urn, resource_id="3", properties=state)))

    delete("lost", repaired)
    with pytest.raises(PangolinError):
        delete("private", {**stored, "private": True})
