"""Tests the context of a run whose target is Pi-hole."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from dev.pihole.server import PiHole
from pic.backend.state import StackState, StateRecord
from pic.cluster import listing
from pic.core.errors import FailureClass
from pic.engine.prepare import state_memory
from pic.model.notices import Notice, Reason, Ref
from pic.model.resources import LiveRecord
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.record_changes import RecordChanges
from pic.run import run_context
from pic.run.stack_config import StackConfig
from pic.settings.parse import PiholeApi
from tests.support.api import STACK_ID, Api
from tests.support.pihole_cluster import (
    MARKER,
    PASSWORD,
    TARGET_IP,
    environment,
    pihole_settings,
    remember,
    serving_cluster,
)
from tests.support.wording import says

OURS = Ownership("pic.prod", stack_id=STACK_ID)


@pytest.fixture
def api(tmp_path: Path) -> Iterator[Api]:
    with serving_cluster(tmp_path) as api:
        yield api


def read_context(tmp_path: Path, url: str) -> run_context.RunContext:
    config = StackConfig(pihole_settings(url), "pic.prod", OURS, ())
    variables = environment(tmp_path, PIHOLE_PASSWORD=PASSWORD)
    transport = listing.connect(config.settings, variables)
    return run_context.read_and_plan(config, transport, variables)


def state_of(*hosts: str) -> StackState:
    return StackState(records={f"{it}/A": StateRecord(f"urn::{it}", it, TARGET_IP) for it in hosts})


def test_a_context_compares_the_records(tmp_path: Path, api: Api) -> None:
    remember(api, "gone.lan")
    with PiHole(password=PASSWORD, records=[f"192.0.2.1 gone.lan {MARKER}"]) as pihole:
        context = read_context(tmp_path, pihole.url)

    assert context.unread_targets == {}
    assert context.changes.records == RecordChanges(
        live_count=1,
        planned_count=1,
        created=context.plan.records,
        removed=(LiveRecord("gone.lan", "192.0.2.1", ours=True),),
        compared=True,
    )


@pytest.mark.usefixtures("api")
def test_records_of_the_state_can_be_taken_as_ours(tmp_path: Path) -> None:
    lines = ["192.0.2.1 web.lan", "192.0.2.7 gone.lan"]
    with PiHole(password=PASSWORD, records=lines) as pihole:
        context = read_context(tmp_path, pihole.url)

    unmarked = replace(context.settings, pihole_api=PiholeApi.DNS_LOCAL)
    context = replace(context, config=replace(context.config, settings=unmarked))

    state = state_of("web.lan", "gone.lan")
    owned = run_context.with_own_records(state_memory.replan_with_state(context, state, {}), state)

    assert context.changes.records == RecordChanges(compared=True)
    assert [notice.reason for notice in context.plan.notices] == [Reason.RECORD_EXISTS]
    assert owned.changes.records == RecordChanges(
        live_count=2,
        planned_count=1,
        removed=(LiveRecord("gone.lan", "192.0.2.7", ours=True),),
        compared=True,
    )
    assert [notice.reason for notice in owned.plan.notices] == [Reason.ADDRESS_GUESS]
    assert run_context.with_own_records(context, state_of("elsewhere.lan")) is context
    assert run_context.with_own_records(owned, state_of("web.lan")) is owned


@pytest.mark.usefixtures("api")
def test_a_pihole_that_does_not_answer_is_reported_and_does_not_stop_the_run(
    tmp_path: Path,
) -> None:
    with PiHole(password=PASSWORD) as pihole:
        pihole.die("it is switched off")
        url = pihole.url
        context = read_context(tmp_path, url)

    assert context.unread_targets["pihole"].kind is FailureClass.TEMPORARY
    assert [(record.host, record.ip) for record in context.plan.records] == [("web.lan", TARGET_IP)]
    assert context.changes.records == RecordChanges(planned_count=1)
    doubt, notice = sorted(context.plan.notices, key=lambda notice: notice.reason)
    assert doubt.reason is Reason.ADDRESS_GUESS
    assert notice == Notice(Reason.PIHOLE_UNREADABLE, Ref("Pi-hole", "", url), notice.message)
    error = str(context.unread_targets["pihole"])
    assert says(notice.message.replace(error, "<error>"), "<error>")
