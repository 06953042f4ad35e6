"""Tests when the register leaves a question open, and what the state answers."""

from dataclasses import replace

import pytest

from pic.backend.state import StateRecord
from pic.engine.prepare import last_run, state_memory
from pic.model.ingress import Owner
from pic.model.names import BUCKET_LABEL, STACK_ID_LABEL, STACK_LABEL
from pic.model.notices import Reason
from pic.model.plan import Plan
from pic.model.register import (
    Bucket,
    RecordEntry,
    Register,
    RegisterStatus,
    StateMemory,
    choose_bucket,
)
from pic.model.resources import LiveResource, Record
from pic.model.spec import HttpConfig
from pic.planning.ownership.live_entries import make_entry_from_live
from pic.run.context import RunContext
from pic.settings.parse import Settings
from pic.snapshot.register import serialise_buckets
from tests.support.deployed import (
    CLUSTER,
    STACK,
    A,
    B,
    make_context,
    make_live,
    make_state,
    wanted,
)
from tests.support.memories import NOW, OURS, STACK_ID, entry, register

SETTINGS = Settings(cluster_id=CLUSTER, stack_id=STACK_ID, register_namespace="pic")
DIGIT = choose_bucket(A)
KNOWN = register([replace(entry(A), name=wanted(A).name)])
ABSENT: dict[str, Register] = {}


def build_context(
    registers: dict[str, Register] | None, *live: LiveResource, settings: Settings = SETTINGS
) -> RunContext:
    made = make_context(live, (), settings)
    config = replace(made.config, ownership=OURS)
    return replace(made, config=config, snapshot=replace(made.snapshot, registers=registers))


def ours(host: str, *, managed: bool = True) -> LiveResource:
    """Return a live object as this stack writes it, but with a name of its own."""
    live = make_live(wanted(host))
    return replace(live, labels={**live.labels, STACK_ID_LABEL: STACK_ID}, managed=managed)


@pytest.mark.parametrize(
    ("registers", "outputs", "needed"),
    [
        ({STACK: KNOWN}, {}, False),
        ({STACK: KNOWN}, {DIGIT: 1}, False),
        ({STACK: KNOWN}, {DIGIT: 2}, True),
        ({STACK: KNOWN}, {DIGIT: 1, "f": 1}, True),
        ({STACK: replace(KNOWN, unreadable=("f",))}, {DIGIT: 1}, True),
        (ABSENT, {}, True),
        (None, {}, True),
        (None, {DIGIT: 1}, True),
    ],
)
def test_the_state_is_read_where_the_register_is_not_the_one_that_was_written_last(
    registers: dict[str, Register] | None, outputs: dict[str, int], *, needed: bool
) -> None:
    assert (
        last_run.is_register_incomplete(build_context(registers), {"register": outputs}) is needed
    )


def test_without_a_register_the_state_is_not_read_for_nothing() -> None:
    assert not last_run.is_register_incomplete(build_context(None, settings=Settings()), {})


@pytest.mark.parametrize(
    ("live", "needed"),
    [
        (ours(A), False),
        (ours(B), True),
        (ours(B, managed=False), False),
        (replace(ours(B), labels={}), True),
        (replace(ours(B), labels={}, managed=False), False),
        (replace(ours(B), labels={**ours(B).labels, STACK_ID_LABEL: "0b0b0b0b"}), False),
    ],
)
def test_the_state_is_read_for_an_object_that_pic_wrote_and_does_not_remember(
    live: LiveResource, *, needed: bool
) -> None:
    assert last_run.is_register_incomplete(build_context({STACK: KNOWN}, live), {}) is needed


def test_the_outputs_have_the_serial_of_each_bucket() -> None:
    assert last_run.parse_serials({}) == {}
    assert last_run.parse_serials({"register": None}) == {}
    assert last_run.parse_serials({"register": {"3": 7.0, "f": 2, "0": "x"}}) == {
        "3": 7,
        "f": 2,
        "0": 0,
    }


def test_a_plan_with_the_state_knows_its_hosts_records_and_serials() -> None:
    records = {
        f"{A}/A": StateRecord("urn-a", A, "192.0.2.1"),
        f"{B}/A": StateRecord("urn-b", B, "192.0.2.2"),
    }
    state = replace(make_state(wanted(A, sso=True)), records=records)
    owned = Record(A, "192.0.2.1", (Owner("lab", "nas", "uid"),))
    before = replace(
        build_context(ABSENT), plan=Plan(records=(owned, Record("c", "192.0.2.3", ())))
    )

    after = state_memory.replan_with_state(before, state, {"register": {DIGIT: 4}})

    remembered = make_entry_from_live(make_live(wanted(A, sso=True)))
    assert after.snapshot.state == StateMemory(
        (remembered,),
        (
            RecordEntry(f"{A}/A", "192.0.2.1", "lab"),
            RecordEntry(f"{B}/A", "192.0.2.2", ""),
        ),
        {DIGIT: 4},
    )
    assert after.plan.register is not None
    assert after.plan.register.hosts[A].sso
    assert after.changes.register == tuple(sorted({choose_bucket(A), choose_bucket(B)}))


def test_an_object_that_the_state_knows_is_ours_although_the_register_does_not_have_it() -> None:
    before = build_context(
        {STACK: Register(RegisterStatus.READ, buckets={DIGIT: Bucket()})}, ours(B)
    )
    state = make_state(wanted(B))

    after = state_memory.replan_with_state(before, state, {})

    assert last_run.is_register_incomplete(before, {})
    assert [live.host for live in after.changes.removed] == [B]


def test_an_object_that_a_tenant_left_without_a_host_keeps_the_one_of_its_name() -> None:
    state = make_state(wanted(A))
    broken = replace(wanted(A), spec=replace(wanted(A).spec, http=HttpConfig()))
    resources = {A: replace(state.resources[A], inputs=make_state(broken).resources[A].inputs)}

    after = state_memory.replan_with_state(
        build_context(ABSENT), replace(state, resources=resources), {}
    )

    assert after.snapshot.state is not None
    assert [(it.host, it.key) for it in after.snapshot.state.hosts] == [(A, wanted(A).key)]


@pytest.mark.parametrize(
    ("digest", "in_state", "is_stale"), [("", 1, False), ("", 2, True), ("0a1b", 1, True)]
)
def test_a_bucket_that_a_run_has_planned_but_skipped_is_not_stale(
    digest: str, in_state: int, *, is_stale: bool
) -> None:
    copy = replace(KNOWN, buckets={DIGIT: replace(KNOWN.buckets[DIGIT], serial=in_state)})
    config_map = {
        "metadata": {"namespace": "pic", "labels": {STACK_LABEL: STACK, BUCKET_LABEL: DIGIT}},
        "data": serialise_buckets(copy)[DIGIT],
    }
    state = replace(make_state(), buckets={DIGIT: "urn"}, inputs={"urn": config_map})
    outputs = {"register": {DIGIT: 2}, "digest": digest}
    before = build_context({STACK: KNOWN})
    before = replace(before, snapshot=replace(before.snapshot, now=NOW))

    after = state_memory.replan_with_state(before, state, outputs)

    assert (Reason.REGISTER_STALE in {it.reason for it in after.plan.notices}) is is_stale
