"""Tests how the driver deals with DNS records: imports, deletions and annotations."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.backend.state import StackState, StateRecord
from pic.core.errors import PiholeError, RefusedError
from pic.engine.drive import driver, inline
from pic.engine.outcome.events import DeployResult, Failure, Outcome
from pic.engine.prepare import repair
from pic.model.ingress import Ingress, Owner
from pic.model.notices import Verdict
from pic.model.plan import Plan
from pic.model.read_failures import UnresponsiveTarget
from pic.model.resource_types import RECORD_TYPE
from pic.model.resources import LiveRecord, Record
from pic.model.snapshot import Snapshot
from pic.planning import changes as comparing
from pic.planning.dns.requests import MANAGED_HOSTS
from pic.planning.ownership.memory_builder import assemble_memory
from pic.run import fingerprint
from pic.run.context import RunContext
from pic.run.stack_config import StackConfig
from pic.settings.parse import PiholeApi, Settings, TargetName
from pic.targets.registry import build_plan
from tests.support import driving
from tests.support.deployed import CLUSTER, OURS, STACK, A, B
from tests.support.driving import IdentityTransport, ignore
from tests.support.fakes import DONE, FakeEngine, outputs_of
from tests.support.wording import says

IP, OTHER = "10.0.0.1", "10.0.0.2"
SETTINGS = Settings(
    cluster_id=CLUSTER,
    targets=(TargetName.PIHOLE,),
    pihole_url="http://pi.hole",
    pihole_target_ip=IP,
    max_removals=9,
)
NO_ANSWER = PiholeError("no answer")
WEB = Owner("prod", "web", "uid-1")


class AnnotatedCluster(IdentityTransport):
    """An API server that records annotations."""

    def __init__(self) -> None:
        self.written: list[dict[str, str]] = []

    def now(self) -> str:
        return "2026-11-28T12:00:00Z"

    def request(self, method: str, path: str, body: Any) -> object:
        del method, path
        self.written.append(body["metadata"]["annotations"])
        return {}


def own_record(host: str, ip: str = IP) -> LiveRecord:
    return LiveRecord(host, ip, ours=True)


def make_state(*hosts: str) -> StackState:
    return StackState(
        records={
            f"{host}/A": StateRecord(f"urn::{RECORD_TYPE}::{host}/A", host, IP) for host in hosts
        }
    )


def make_context(
    records: tuple[LiveRecord, ...] | None,
    *wanted: str,
    settings: Settings = SETTINGS,
    managed: str | None = None,
) -> RunContext:
    hosts = ",".join(wanted) if managed is None else managed
    ingress = Ingress("prod", "web", "uid-1", annotations={MANAGED_HOSTS: hosts})
    snapshot = Snapshot(CLUSTER, ingresses=(ingress,), records=records)
    if records is None:
        snapshot = replace(
            snapshot, unread={"pihole": UnresponsiveTarget("http://pi.hole", NO_ANSWER)}
        )
    plan = Plan(records=tuple(Record(host, IP, (WEB,)) for host in wanted))
    changes = comparing.compute_changes(
        snapshot, plan, STACK, assemble_memory(snapshot, OURS, settings)
    )
    return RunContext(
        StackConfig(settings, STACK, OURS, ()), AnnotatedCluster(), snapshot, plan, changes
    )


def make_engine(
    root: Path, context: RunContext, state: StackState, *outcomes: Outcome
) -> FakeEngine:
    return FakeEngine(root, {**outputs_of(context), "digest": "other"}, state, *outcomes)


def steps(engine: FakeEngine) -> list[object]:
    return [entry for entry in engine.log if isinstance(entry, tuple)]


def test_a_record_that_an_interrupted_run_left_is_imported_and_then_deleted(tmp_path: Path) -> None:
    context, messages = make_context((own_record(A), own_record(B)), A), list[str]()
    engine = make_engine(tmp_path, context, make_state(A))

    assert driving.up(engine, context, messages.append) == DeployResult(context.changes, DONE)
    assert steps(engine) == [
        ("up", {f"{A}/A": f"{A}/A", f"{B}/A": f"{B}/A"}),
        ("up", {f"{A}/A": f"{A}/A"}),
    ]
    assert says(messages, 1)


def test_without_markers_no_record_is_imported_for_deletion(tmp_path: Path) -> None:
    settings = replace(SETTINGS, pihole_api=PiholeApi.DNS_LOCAL)
    context = make_context((own_record(A), own_record(B)), A, settings=settings)
    engine = make_engine(tmp_path, context, make_state(A))

    driving.up(engine, context, ignore)

    assert steps(engine) == [("up", {f"{A}/A": f"{A}/A"})]


def unmarked(
    *hosts: str, wanted: str, settings: Settings = SETTINGS, legacy: bool = False
) -> RunContext:
    """Return a context in which only the state says which records in Pi-hole are ours."""
    annotations = {"pihole.io/register": "true", "pihole.io/hosts": wanted}
    records = tuple(LiveRecord(host, IP, ours=legacy, legacy=legacy) for host in hosts)
    snapshot = Snapshot(
        CLUSTER, ingresses=(Ingress("prod", "web", "uid-1", annotations=annotations),)
    )
    snapshot = replace(snapshot, records=records)
    plan = build_plan(snapshot, settings, STACK, OURS)
    changes = comparing.compute_changes(
        snapshot, plan, STACK, assemble_memory(snapshot, OURS, settings)
    )
    return RunContext(
        StackConfig(settings, STACK, OURS, ()), AnnotatedCluster(), snapshot, plan, changes
    )


def test_without_markers_the_records_of_the_state_are_ours(tmp_path: Path) -> None:
    context = unmarked(A, wanted=A, settings=replace(SETTINGS, pihole_api=PiholeApi.DNS_LOCAL))
    engine = make_engine(tmp_path, context, make_state(A))

    driving.up(engine, context, ignore)

    assert (context.plan.records, steps(engine)) == ((), [("up", {f"{A}/A": f"{A}/A"})])


def test_without_markers_the_guard_holds_the_records_of_the_state(tmp_path: Path) -> None:
    strict = replace(SETTINGS, pihole_api=PiholeApi.DNS_LOCAL, max_removals=0, max_removal_ratio=0)
    context = unmarked(A, B, wanted=A, settings=strict)
    engine = make_engine(tmp_path, context, make_state(A, B))

    result = driving.up(engine, context, ignore)

    assert [(held.host, held.verdict) for held in result.changes.held] == [
        (f"{B}/A", Verdict.REMOVED)
    ]
    assert steps(engine) == [("up", {f"{A}/A": f"{A}/A", f"{B}/A": f"{B}/A"})]


def test_without_markers_no_run_removes_every_record_of_the_state(tmp_path: Path) -> None:
    settings = replace(SETTINGS, pihole_api=PiholeApi.DNS_LOCAL)
    context = unmarked(A, B, wanted="", settings=settings)
    engine = make_engine(tmp_path, context, make_state(A, B))

    with pytest.raises(RefusedError) as caught:
        driving.up(engine, context, ignore)
    assert says(caught.value, 2, A, B)
    assert steps(engine) == []


def test_without_a_state_an_annotated_record_is_imported_as_it_is(tmp_path: Path) -> None:
    local = replace(SETTINGS, pihole_api=PiholeApi.DNS_LOCAL)
    context = unmarked(A, wanted=A, settings=local, legacy=True)
    engine = FakeEngine(tmp_path, None, make_state())

    driving.up(engine, context, ignore)

    assert steps(engine) == [("up", {f"{A}/A": f"{A}/A"})]


def test_with_a_state_an_annotation_counts_no_more(tmp_path: Path) -> None:
    local = replace(SETTINGS, pihole_api=PiholeApi.DNS_LOCAL)
    context = unmarked(A, wanted=A, settings=local, legacy=True)
    engine = make_engine(tmp_path, context, make_state())

    driving.up(engine, context, ignore)

    assert steps(engine) == [("up", {})]


def test_a_new_stack_neither_imports_nor_deletes_records_of_an_earlier_version(
    tmp_path: Path,
) -> None:
    context = unmarked(A, B, wanted=A, legacy=True)
    engine = make_engine(tmp_path, context, make_state())

    driving.up(engine, context, ignore)

    assert (context.plan.records[0].host, steps(engine)) == (A, [("up", {})])


def test_the_records_of_an_earlier_version_in_the_state_stay_ours(tmp_path: Path) -> None:
    context = unmarked(A, B, wanted=A, legacy=True)
    engine = make_engine(tmp_path, context, make_state(A, B))

    result = driving.up(engine, context, ignore)

    assert [live.host for live in result.changes.records.removed] == [B]
    assert steps(engine) == [("up", {f"{A}/A": f"{A}/A"})]


def test_the_guard_holds_the_records_of_an_earlier_version_in_the_state(
    tmp_path: Path,
) -> None:
    strict = replace(SETTINGS, max_removals=0, max_removal_ratio=0)
    context = unmarked(A, B, wanted=A, settings=strict, legacy=True)

    result = driving.up(make_engine(tmp_path, context, make_state(A, B)), context, ignore)

    assert [(held.host, held.verdict) for held in result.changes.held] == [
        (f"{B}/A", Verdict.REMOVED)
    ]


def test_a_destroy_lists_the_records_of_an_earlier_version_and_imports_none() -> None:
    context = unmarked(A, B, wanted=A, legacy=True)

    removal = driver.plan_full_removal(context)

    assert [live.host for live in removal.records.removed] == [A, B]
    assert repair.Untracked.from_changes(removal, StackState(), SETTINGS).records == ()


def test_a_record_that_others_deleted_is_refreshed(tmp_path: Path) -> None:
    context = make_context((), A)
    engine = make_engine(tmp_path, context, make_state(A))

    driving.up(engine, context, ignore)

    assert steps(engine) == [("refresh", f"urn::{RECORD_TYPE}::{A}/A"), ("up", {f"{A}/A": ""})]


def moved_pihole(root: Path, *outcomes: Outcome) -> tuple[FakeEngine, RunContext]:
    """Return an engine whose last deployment declared the records in another Pi-hole."""
    context = make_context((), A)
    former = {**fingerprint.collect_conditions(context), "piholeUrl": "http://former.hole"}
    outputs = {**outputs_of(context), "deployed": former}
    return FakeEngine(root, outputs, make_state(A), Outcome(), *outcomes), context


def test_records_move_to_another_pihole_without_a_refresh_from_the_former_one(
    tmp_path: Path,
) -> None:
    engine, context = moved_pihole(tmp_path, Outcome(steps={"update": ["one"]}))

    result = driving.up(engine, context, ignore)

    declared = {f"{A}/A": ""}
    assert steps(engine) == [("preview", declared), ("up", declared)]
    assert result.outcome == Outcome(steps={"update": ["one"]})


def test_without_changes_only_the_annotations_are_repaired(tmp_path: Path) -> None:
    context = make_context((own_record(A),), A, managed="old.example.com")
    engine = FakeEngine(tmp_path, outputs_of(context))

    result = driving.up(engine, context, ignore)

    assert (result, result.all_failures) == (DeployResult(context.changes), ())
    assert (steps(engine), written_annotations(context)) == ([], [{MANAGED_HOSTS: A}])


def written_annotations(context: RunContext) -> list[dict[str, str]]:
    assert isinstance(context.transport, AnnotatedCluster)
    return context.transport.written


@pytest.mark.parametrize("same", [True, False])
def test_a_pihole_that_does_not_answer_is_in_the_result(tmp_path: Path, same: bool) -> None:  # noqa: FBT001
    context = make_context(None)
    engine = (
        FakeEngine(tmp_path, outputs_of(context))
        if same
        else make_engine(tmp_path, context, make_state(A))
    )

    result = driving.up(engine, context, ignore)

    assert result == DeployResult(context.changes, None if same else DONE, {"pihole": NO_ANSWER})
    assert (result.failures, result.all_failures) == (
        (),
        (Failure("", "no answer", "pihole"),),
    )


def test_a_destroy_imports_missing_records_and_removes_the_annotations(
    tmp_path: Path,
) -> None:
    context, messages = (
        acknowledged(make_context((own_record(A), own_record(B)), A, B)),
        list[str](),
    )
    engine = make_engine(tmp_path, context, make_state(A))

    result = driver.destroy(engine, context, messages.append)

    assert result.outcome == DONE
    assert steps(engine) == [
        ("up", {f"{A}/A": f"{A}/A", f"{B}/A": f"{B}/A"}),
        ("up", {}),
        ("destroy", {}),
    ]
    assert written_annotations(context) == [{}]
    assert says(messages, 1)


def test_a_destroy_that_failed_keeps_the_annotations(tmp_path: Path) -> None:
    context, failed = acknowledged(make_context((own_record(A),), A)), Outcome()
    failed.add_line(
        '{"sequence":1,"timestamp":1,"resOpFailedEvent":{"metadata":{"urn":"x::y::z"}}}'
    )
    engine = make_engine(tmp_path, context, make_state(A), failed)

    assert driver.destroy(engine, context, ignore).outcome == failed
    assert written_annotations(context) == []


def acknowledged(context: RunContext) -> RunContext:
    digest = driver.plan_full_removal(context).digest
    settings = replace(context.settings, acknowledge=digest)
    return replace(context, config=replace(context.config, settings=settings))


@pytest.mark.parametrize(
    ("records", "wanted", "parallel"),
    [((), (), 32), ((), (A,), 512), ((own_record(A),), (), 512)],
)
def test_a_run_with_records_takes_many_steps_at_once(
    records: tuple[LiveRecord, ...], wanted: tuple[str, ...], parallel: int
) -> None:
    context = make_context(records, *wanted)

    assert inline.make_deployment_program(driving.whole_pass(context)).parallel == parallel
    assert inline.make_deletion_program(context).parallel == parallel
