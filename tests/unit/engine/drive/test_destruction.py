"""Tests what a destroy does about the register, and about targets that it has not read."""

from collections.abc import Callable, Collection
from dataclasses import replace
from pathlib import Path

import pytest

from pic.backend.state import StackState, StateRecord
from pic.cluster import listing
from pic.core.errors import PiholeError, RefusedError, SettingsError, TargetError
from pic.engine.drive import driver
from pic.engine.outcome.events import Outcome
from pic.model.access_control.access import NO_ACCESS
from pic.model.read_failures import UnresponsiveTarget
from pic.model.register import RecordEntry, choose_bucket
from pic.model.resource_types import RECORD_TYPE
from pic.model.writes import Writes
from pic.run.context import RunContext
from pic.settings.parse import TargetName
from pic.snapshot import failures
from tests.support import engine as mocks
from tests.support import memories
from tests.support.api import REGISTER, Answer, serving
from tests.support.deployed import CLUSTER, STACK, A, make_state, wanted
from tests.support.driving import FAILED_OUTCOME, context_to_destroy, ignore
from tests.support.fake_cli import CliAnswer, FakeCli, empty_program, error_of, make_engine
from tests.support.fakes import FakeEngine
from tests.support.wording import says

RECORD = StateRecord(f"urn::{RECORD_TYPE}::{A}/A", A, "10.0.0.1")
HOSTS = make_state(wanted(A))
BOTH = replace(HOSTS, records={f"{A}/A": RECORD})
BUCKET = f"register-{choose_bucket(A)}"
WAY_OUT = "pic destroy --give-up pihole"


class Recording(FakeEngine):
    """Logs which ConfigMaps of the register each pass declares, and what the state forgets."""

    def run(self, operation: str, body: Callable[[], None], *, preview: bool = False) -> Outcome:
        declared = mocks.run(body, preview=preview).register
        self.log.append((operation, *(it["name"] for it in declared)))
        return self.next_outcome()

    def forget_resources(self, urns: Collection[str]) -> None:
        self.log.append(("forget", *urns))
        self.stored_state = replace(self.stored_state, records={})

    @property
    def passes(self) -> list[object]:
        return [it for it in self.log if isinstance(it, tuple)]


def with_settings(context: RunContext, **values: object) -> RunContext:
    settings = replace(context.settings, **values)  # type: ignore[arg-type]
    return replace(context, config=replace(context.config, settings=settings))


def registered(*records: RecordEntry) -> RunContext:
    context = with_settings(context_to_destroy(A), register_namespace="pic")
    stored = memories.register(
        [replace(memories.entry(A), name=wanted(A).name)], records, stack_id=""
    )
    return replace(context, snapshot=replace(context.snapshot, registers={STACK: stored}))


def unanswered() -> RunContext:
    targets = TargetName.PANGOLIN, TargetName.PIHOLE
    context = with_settings(context_to_destroy(A), targets=targets)
    silence = UnresponsiveTarget("http://pi.hole", PiholeError("no answer"))
    return replace(context, snapshot=replace(context.snapshot, unread={"pihole": silence}))


@pytest.mark.parametrize(
    ("state", "outcomes", "passes"),
    [
        (HOSTS, [], [("up", BUCKET), ("destroy",)]),
        (HOSTS, [FAILED_OUTCOME], [("up", BUCKET)]),
        (StackState(), [], [("up", BUCKET), ("up", BUCKET), ("destroy",)]),
    ],
)
def test_the_register_goes_last_and_only_after_all_else(
    tmp_path: Path, state: StackState, outcomes: list[Outcome], passes: list[object]
) -> None:
    engine = Recording(tmp_path, {}, state, *outcomes)

    driver.destroy(engine, registered(), ignore)

    assert engine.passes == passes


@pytest.mark.parametrize(
    ("outcomes", "left"), [([], {}), ([FAILED_OUTCOME], {STACK: [A]})], ids=["whole", "failed"]
)
def test_a_destroy_deletes_the_record_of_writes_or_adds_its_failures(tmp_path, outcomes, left):
    context, writes = registered(), Writes({A: NO_ACCESS})
    snapshot = replace(context.snapshot, writes={STACK: writes})
    name = f"pic-prod-{failures.BUCKET}"
    with serving() as api:
        identity = {"kind": "Namespace", "metadata": {"uid": CLUSTER}}
        api.set_answers(listing.IDENTITY, Answer(identity))
        api.notes[f"{REGISTER}/{name}"] = failures.build_config_map(name, STACK, {}, writes)
        environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}
        transport = listing.connect(context.settings, environment)
        context = replace(context, snapshot=snapshot, transport=transport)

        driver.destroy(Recording(tmp_path, {}, HOSTS, *outcomes), context, ignore)

    noted = failures.read(api.notes.values())
    assert {stack: list(reasons) for stack, reasons in noted.items()} == left


def test_a_lost_register_with_records_of_an_unlisted_target_stays(tmp_path: Path) -> None:
    engine = Recording(tmp_path, {}, StackState())

    driver.destroy(engine, registered(RecordEntry(f"{A}/A", "10.0.0.1", "prod")), ignore)

    assert engine.passes == [("up",), ("up",), ("destroy",)]


def test_the_engine_ends_a_destroy_at_its_first_failure() -> None:
    cli = FakeCli(CliAnswer())

    make_engine(cli).destroy(empty_program)

    assert cli.environment["PULUMI_CONTINUE_ON_ERROR"] == "false"


def test_a_target_that_does_not_answer_stops_a_destroy_before_the_guard(tmp_path: Path) -> None:
    engine, context = Recording(tmp_path, {}, BOTH), with_settings(unanswered(), acknowledge="")

    kind, message = error_of(lambda: driver.destroy(engine, context, ignore))

    assert (kind, engine.log) == (PiholeError, [])
    assert says(message, "no answer", WAY_OUT)


def test_a_target_that_only_the_state_has_stops_a_destroy(tmp_path: Path) -> None:
    engine = Recording(tmp_path, {}, BOTH)

    kind, message = error_of(lambda: driver.destroy(engine, context_to_destroy(A), ignore))

    assert (kind, engine.passes) == (TargetError, [])
    assert says(message, "pic:targets", WAY_OUT)


@pytest.mark.parametrize("context", [unanswered(), context_to_destroy(A)])
def test_a_target_that_is_given_up_is_forgotten(tmp_path: Path, context: RunContext) -> None:
    engine = Recording(tmp_path, {}, BOTH)

    result = driver.destroy(engine, context, ignore, given_up=["pihole"])

    assert engine.passes == [("forget", RECORD.urn), ("up",), ("destroy",)]
    assert result.all_failures == ()
    assert says(result.outcome.warnings, 1, "pihole")


def test_nothing_is_forgotten_before_the_rest_is_acknowledged(tmp_path: Path) -> None:
    engine, context = Recording(tmp_path, {}, BOTH), with_settings(unanswered(), acknowledge="")

    kind, message = error_of(lambda: driver.destroy(engine, context, ignore, given_up=["pihole"]))

    command = (
        f"pic destroy --give-up pihole --acknowledge {driver.plan_full_removal(context).digest}"
    )
    assert (kind, command in message, engine.log) == (RefusedError, True, [])


def test_a_target_that_answers_is_not_given_up(tmp_path: Path) -> None:
    engine, context = Recording(tmp_path, {}, HOSTS), context_to_destroy(A)

    kind, message = error_of(lambda: driver.destroy(engine, context, ignore, given_up=["pangolin"]))

    assert kind is SettingsError
    assert says(message, "--give-up pangolin")
