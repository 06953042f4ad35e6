"""Tests that a stack removes nothing that another stack with its id has made."""

from dataclasses import replace

import pytest

from pic.model.host_kinds import SCHEMA_API
from pic.model.plan import Plan
from pic.model.published import Known, format_nice_id_prefix
from pic.model.register import GoneBy, RecordEntry, Register, RegisterStatus, StateMemory
from pic.model.resources import LiveRecord
from pic.model.snapshot import Snapshot
from pic.planning.guard import refusals as guard
from pic.run import plan_steps, stack_config
from pic.settings.parse import Settings, TargetName
from tests.support import memories
from tests.support.memories import CLUSTER, NOW, STACK_ID
from tests.support.wording import says

URL, IP = "http://pi.hole", "10.0.0.1"
SETTINGS = Settings(
    targets=(TargetName.PIHOLE,), pihole_url=URL, stack_id=STACK_ID, register_namespace="pic"
)
LIVE = RecordEntry("a.lan/A", IP, "prod")
GONE = replace(LIVE, gone=NOW, gone_by=GoneBy.PIC)
HAS, LACKS = StateMemory(records=(LIVE,)), StateMemory()


def register(entry: RecordEntry, pihole: str = URL, stack_id: str = STACK_ID) -> Register:
    made = memories.register(records=[entry], stack_id=stack_id)
    return replace(made, buckets={k: replace(it, pihole=pihole) for k, it in made.buckets.items()})


def is_removed(
    own: RecordEntry | None, other: Register | None, state: StateMemory | None, adopt_from: str = ""
) -> bool:
    """Say whether a run removes a record with our marker that no Ingress asks for."""
    registers = {"pic.prod": own and register(own), "pic.copy": other}
    snapshot = Snapshot(
        CLUSTER,
        records=(LiveRecord("a.lan", IP, ours=True),),
        registers={name: it for name, it in registers.items() if it},
        now=NOW,
    )
    config = stack_config.build("prod", replace(SETTINGS, adopt_from=adopt_from))
    # A run decides once without the state, and again if it has read it.
    snapshot = plan_steps.with_ownership(
        config, replace(plan_steps.with_ownership(config, snapshot), state=state)
    )
    plan = plan_steps.build_plan(config, snapshot)
    return bool(plan_steps.compute_changes(config, snapshot, plan).records.removed)


@pytest.mark.parametrize(
    ("own", "other", "state"),
    [
        (None, None, None),
        (None, register(LIVE), None),
        (None, register(LIVE), HAS),
        (LIVE, register(LIVE), HAS),
        (LIVE, register(LIVE, pihole=""), HAS),
        (LIVE, register(LIVE, stack_id=f"{STACK_ID}ffff"), HAS),
        (GONE, register(LIVE), None),
        (GONE, None, LACKS),
    ],
)
def test_a_record_that_a_twin_has_or_may_have_made_stays(
    own: RecordEntry | None, other: Register | None, state: StateMemory | None
) -> None:
    assert not is_removed(own, other, state)


@pytest.mark.parametrize(
    ("own", "other", "state"),
    [
        (LIVE, None, None),
        (LIVE, None, LACKS),
        (None, None, HAS),
        (GONE, None, HAS),
        (LIVE, register(GONE), None),
        (LIVE, register(LIVE, pihole="http://second.hole"), None),
        (LIVE, register(LIVE, stack_id="b" * 8), None),
    ],
)
def test_a_record_that_this_stack_alone_has_goes(
    own: RecordEntry | None, other: Register | None, state: StateMemory | None
) -> None:
    assert is_removed(own, other, state)


def test_the_stack_that_is_taken_over_keeps_what_this_one_does_not_ask_for() -> None:
    assert not is_removed(None, register(LIVE), None, adopt_from="copy")


def test_what_stays_has_one_notice() -> None:
    records = tuple(LiveRecord(f"{word}.lan", IP, ours=True) for word in "abcde")
    config = stack_config.build("prod", SETTINGS)
    twin = memories.register(records=[replace(LIVE, record=f"{it.host}/A") for it in records])
    entries = twin.records.values()
    registers = {"pic.copy": twin, "pic.prod": memories.register(records=entries)}
    snapshot = plan_steps.with_ownership(
        config, Snapshot(CLUSTER, records=records, registers=registers)
    )

    [notice] = plan_steps.build_plan(config, snapshot).notices

    assert notice.reason == "RecordLeft"
    assert says(notice.message, "a.lan/A", "b.lan/A", "c.lan/A", 2)


@pytest.mark.parametrize("other", ["prod-eu", "prod_eu", "prod.eu.", "prod-us", "prodeu"])
def test_a_stack_is_refused_if_a_twin_has_its_marker_in_pangolin(other: str) -> None:
    settings = replace(
        SETTINGS, targets=(TargetName.PANGOLIN_API,), pangolin_url="https://api", pangolin_org="o"
    )
    theirs = Register(RegisterStatus.READ, known=Known("https://api", "o", STACK_ID, "", ""))
    snapshot = Snapshot(CLUSTER, registers={f"pic.{other}": theirs}, schema=SCHEMA_API)

    changes = plan_steps.compute_changes(stack_config.build("prod.eu", settings), snapshot, Plan())

    is_same = format_nice_id_prefix(other, STACK_ID) == format_nice_id_prefix("prod.eu", STACK_ID)
    refusals = guard.list_refusals(changes, settings)
    assert [it.acknowledgeable for it in refusals] == [False] * is_same
