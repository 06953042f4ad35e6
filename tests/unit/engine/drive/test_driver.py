"""Tests which passes of the engine a deployment needs, and what it refuses."""

import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest

from pic.cluster.events import EVENTS_A_RUN
from pic.cluster.pinned import Pinned
from pic.engine.drive import driver
from pic.engine.drive.engine import make_engine
from pic.engine.drive.preview import run_preview
from pic.engine.outcome.events import DeployResult, Outcome
from pic.engine.prepare import repair
from pic.model.names import BUCKET_TYPE
from pic.model.resources import LiveResource
from pic.run import fingerprint
from pic.settings.parse import Settings
from tests.support import driving
from tests.support import engine as mocks
from tests.support.deployed import (
    CLUSTER,
    A,
    B,
    C,
    make_context,
    make_live,
    make_state,
    urn,
    wanted,
    write_executable,
)
from tests.support.driving import FAILED_OUTCOME, context_to_destroy, ignore, refusal
from tests.support.fakes import DONE, FakeEngine, outputs_of, unchanged_context
from tests.support.wording import says

PINNED = Pinned("here", {"server": "https://one.example.com"}, {})
STRICT = Settings(cluster_id=CLUSTER, max_removals=0, max_removal_ratio=0)


def test_a_run_without_changes_starts_no_engine(tmp_path: Path) -> None:
    context = unchanged_context(A)
    engine = FakeEngine(tmp_path, outputs_of(context))

    result = driving.up(engine, context, ignore)

    assert result == DeployResult(context.changes)
    assert result.failures == ()
    assert engine.log == ["exclusive", "state", "done"]


def test_the_conditions_do_not_depend_on_the_order_of_a_setting() -> None:
    one = Settings(namespaces=("b", "a"), ingress_classes=("y", "x"))
    two = Settings(namespaces=("a", "b"), ingress_classes=("x", "y"))

    conditions = [
        fingerprint.collect_conditions(unchanged_context(A, settings=settings))
        for settings in (one, two)
    ]

    assert conditions[0] == conditions[1]
    assert (conditions[0]["namespaces"], conditions[0]["ingressClasses"]) == ("a, b", "x, y")


@pytest.mark.parametrize(
    ("outputs", "passes"),
    [
        ({"digest": "other"}, ["up"]),
        ({"deployed": {}}, ["up"]),
        ({"deployed": None}, ["up"]),
        ({"deployed": {"pic": "0.0.1"}}, ["preview", "up"]),
    ],
)
def test_a_deployment_under_other_conditions_is_declared_again(
    tmp_path: Path, outputs: Mapping[str, object], passes: list[str]
) -> None:
    context = unchanged_context(A)
    engine = FakeEngine(tmp_path, {**outputs_of(context), **outputs}, make_state(wanted(A)))

    assert driving.up(engine, context, ignore) == DeployResult(context.changes, DONE)
    assert engine.log == [
        *("exclusive", "state"),
        *((operation, {A: ""}) for operation in passes),
        "done",
    ]


def test_a_new_stack_is_created_first(tmp_path: Path) -> None:
    context, messages = make_context((), (wanted(A), wanted(B))), list[str]()
    engine = FakeEngine(tmp_path, None)

    assert driving.up(engine, context, messages.append) == DeployResult(context.changes, DONE)
    assert engine.log == ["exclusive", "state", "create", ("up", {A: "", B: ""}), "done"]
    assert messages == ["deploying"]


def test_an_interrupted_first_run_leaves_resources_but_no_outputs(
    tmp_path: Path,
) -> None:
    context = make_context((), (wanted(A),))
    engine = FakeEngine(tmp_path, {}, make_state(wanted(A)))

    driving.up(engine, context, ignore)

    assert engine.log == [
        *("exclusive", "state"),
        ("refresh", urn(A)),
        ("up", {A: ""}),
        "done",
    ]


def edited(host: str) -> LiveResource:
    live = make_live(wanted(host))
    return replace(live, spec=replace(live.spec, enabled=False))


def test_only_objects_that_others_changed_or_deleted_are_refreshed(tmp_path: Path) -> None:
    context = make_context((edited(A), make_live(wanted(B))), (wanted(A), wanted(B), wanted(C)))
    engine = FakeEngine(tmp_path, outputs_of(context), make_state(wanted(A), wanted(B), wanted(C)))
    messages: list[str] = []

    assert driving.up(engine, context, messages.append) == DeployResult(context.changes, DONE)
    assert engine.log[2:4] == [("refresh", urn(A), urn(C)), ("up", {A: "", B: "", C: ""})]
    assert says(messages, 2)


@pytest.mark.parametrize(("written", "failed"), [({B}, [A]), ({A, B}, [])])
def test_a_failed_refresh_stops_no_other_host(tmp_path, written, failed):
    context = make_context((edited(A),), (wanted(A), wanted(B)))
    outcomes = FAILED_OUTCOME, Outcome(done=written)
    engine = FakeEngine(tmp_path, outputs_of(context), make_state(wanted(A)), *outcomes)

    result = driving.up(engine, context, ignore)

    assert [it.host for it in result.failures] == failed
    assert engine.log[2:] == [("refresh", urn(A)), ("up", {A: "", B: ""}), "done"]


@pytest.mark.parametrize("passes", [["refresh"], ["refresh", "up"]], ids=["refresh", "import"])
def test_a_failure_of_the_register_in_an_early_pass_ends_the_run(tmp_path, passes):
    context = make_context((edited(A), make_live(wanted(B))), (wanted(A),))
    failed = Outcome(failed_urns=[f"urn:pulumi:prod::pic::{BUCKET_TYPE}::register-0"])
    outcomes = [Outcome()] * (len(passes) - 1) + [failed]
    engine = FakeEngine(tmp_path, outputs_of(context), make_state(wanted(A)), *outcomes)

    assert driving.up(engine, context, ignore).outcome.is_unregistered
    assert [it[0] for it in engine.log if isinstance(it, tuple)] == passes


class HookRecorder(FakeEngine):
    """An engine that records the hooks of the first resource."""

    def up(self, body: Callable[[], None]) -> Outcome:
        self.log.extend(sorted(mocks.run(body).resources[1]["hooks"]))
        return DONE


@pytest.mark.parametrize(
    ("count", "hooks"),
    [
        (EVENTS_A_RUN, ["afterCreate", "afterDelete", "afterUpdate", "beforeDelete"]),
        (EVENTS_A_RUN + 1, ["afterDelete", "beforeDelete"]),
    ],
)
def test_a_large_import_posts_no_events(tmp_path: Path, count: int, hooks: list[str]) -> None:
    context = unchanged_context(*(f"h{at}.example.com" for at in range(count)))
    engine = HookRecorder(tmp_path, None)

    driving.up(engine, context, ignore)

    assert engine.log == ["exclusive", "state", "create", *hooks, "done"]


def test_a_second_digest_is_acknowledged_next_to_the_first(tmp_path: Path) -> None:
    live = (make_live(wanted(A)), make_live(wanted(B)), make_live(wanted(C)))
    first = make_context(live, (wanted(A), wanted(B)), STRICT).changes.digest
    context = make_context(live, (wanted(A), wanted(B)), replace(STRICT, acknowledge=first))
    stale = {**outputs_of(context), "deployed": {"pic": "0.0.1"}}
    engine = FakeEngine(tmp_path, stale, make_state(wanted(A)), replacing(A))

    error = refusal(lambda: driving.up(engine, context, ignore))

    assert f"pic up --acknowledge {first},{error.digest}" in str(error)
    both = replace(STRICT, acknowledge=f"{first},{error.digest}")
    engine = FakeEngine(tmp_path, stale, make_state(wanted(A)), replacing(A))
    result = driving.up(engine, make_context(live, (wanted(A), wanted(B)), both), ignore)
    assert result.outcome == DONE


def test_a_refusal_comes_before_any_pass_of_the_engine(tmp_path: Path) -> None:
    context = make_context((make_live(wanted(A)),), ())
    changes = replace(context.changes, no_host_survives=True)
    context = replace(context, changes=changes)
    engine = FakeEngine(tmp_path, outputs_of(context))

    error = refusal(lambda: driving.up(engine, context, ignore))

    assert (error.digest, engine.log) == (context.changes.digest, ["exclusive", "state"])
    assert f"pic up --acknowledge {context.changes.digest}" in str(error)


def replacing(host: str) -> Outcome:
    return Outcome(steps={"delete-replaced": [urn(host)], "create-replacement": [urn(host)]})


def test_a_run_in_which_the_engine_would_do_more_than_the_plan_is_refused(tmp_path: Path) -> None:
    context = unchanged_context(A, B, settings=STRICT)
    engine = FakeEngine(
        tmp_path, outputs_of(context, plugin="4.0"), make_state(wanted(A)), replacing(A)
    )
    now = fingerprint.collect_conditions(context)["plugin"]
    messages: list[str] = []

    error = refusal(lambda: driving.up(engine, context, messages.append))

    digest = replace(context.changes, removed=(make_live(wanted(A)),)).digest
    plugin = {re.escape(str(now)): "<plugin>"}
    facts = "4.0", now, 1, 2, "pic:maxRemovals", "pic:maxRemovalRatio", A
    assert says(error, *facts, f"pic up --acknowledge {digest}", varying=plugin)
    assert error.digest == digest
    assert says(messages, "4.0", now, varying=plugin)
    assert engine.log[2:] == [("preview", {A: "", B: ""})]

    context = unchanged_context(A, B, settings=replace(STRICT, acknowledge=digest))
    engine = FakeEngine(
        tmp_path, outputs_of(context, plugin="4.0"), make_state(wanted(A)), replacing(A)
    )
    assert driving.up(engine, context, ignore) == DeployResult(context.changes, DONE)


@pytest.mark.parametrize(
    "outcome", [replacing(A), replacing(B), replacing(C), Outcome(steps={"update": [urn(A)]})]
)
def test_a_run_in_which_the_engine_would_do_little_more_than_the_plan_continues(
    tmp_path: Path, outcome: Outcome
) -> None:
    context = make_context((make_live(wanted(A)), make_live(wanted(B))), (wanted(A),))
    engine = FakeEngine(
        tmp_path, outputs_of(context, plugin="4.0"), make_state(wanted(A), wanted(B)), outcome
    )

    assert driving.up(engine, context, ignore) == DeployResult(context.changes, DONE)
    assert engine.log[2:] == [("preview", {A: ""}), ("up", {A: ""}), "done"]


def test_an_object_that_the_state_does_not_have_is_imported_before_its_deletion(
    tmp_path: Path,
) -> None:
    context = make_context((make_live(wanted(A)), make_live(wanted(B))), (wanted(A),))
    engine, messages = (
        FakeEngine(tmp_path, outputs_of(context), make_state(wanted(A))),
        list[str](),
    )

    assert driving.up(engine, context, messages.append) == DeployResult(context.changes, DONE)
    assert engine.log[2:] == [("up", {A: "", B: "prod/pic-b"}), ("up", {A: ""}), "done"]
    assert says(messages, 1)


def test_a_rejected_host_does_not_keep_a_stray_from_its_deletion(tmp_path):
    context = make_context((make_live(wanted(A)), make_live(wanted(B))), (wanted(A),))
    engine = FakeEngine(tmp_path, outputs_of(context), make_state(wanted(A)), FAILED_OUTCOME)

    assert [it.host for it in driving.up(engine, context, ignore).failures] == [A]
    assert engine.log[2:] == [("up", {A: "", B: "prod/pic-b"}), ("up", {A: ""}), "done"]


def test_a_host_whose_stray_is_not_imported_waits_alone(tmp_path):
    live = make_live(wanted(A)), make_live(replace(wanted(A), name="second"))
    context = make_context(live, (wanted(A), wanted(B)))
    engine = FakeEngine(tmp_path, outputs_of(context), make_state(), FAILED_OUTCOME)

    assert [it.host for it in driving.up(engine, context, ignore).failures] == [A]
    assert engine.log[2:] == [("up", {A: "prod/second", B: ""}), ("up", {B: ""}), "done"]


def test_a_preview_refuses_nothing_and_warns(tmp_path: Path) -> None:
    context = make_context((make_live(wanted(A)), make_live(wanted(B))), (wanted(A),), STRICT)
    engine = FakeEngine(tmp_path, {})

    assert run_preview(engine, driving.whole_pass(context)).outcome == DONE
    assert engine.log == [("preview", {A: ""})]


def test_a_removal_of_a_planned_object_is_unplanned() -> None:
    context = make_context((make_live(wanted(A)), make_live(wanted(B))), (wanted(A),))

    assert repair.find_unplanned_removals(
        context.snapshot, context.plan, Outcome(steps={"delete": [urn(A), urn(B)]})
    ) == (make_live(wanted(A)),)


@pytest.mark.parametrize("action", [driving.up, driver.destroy])
def test_every_run_prunes_the_history(tmp_path: Path, action: Callable[..., DeployResult]) -> None:
    folder = tmp_path / ".pulumi" / "history" / "pic" / "prod"
    for moment in (1, 2, 3):
        write_executable(folder / f"prod-{moment}.history.json", "{}")
    context = context_to_destroy(A)
    settings = replace(context.settings, keep_history=1)

    action(
        FakeEngine(tmp_path, {}),
        replace(context, config=replace(context.config, settings=settings)),
        ignore,
    )

    assert [path.name for path in folder.iterdir()] == ["prod-3.history.json"]


def fake_cli(tmp_path: Path) -> dict[str, str]:
    """Return an environment whose PATH has a CLI."""
    return {"PATH": str(write_executable(tmp_path / "pulumi", "#!/bin/sh\n").parent)}


def test_an_engine_works_in_the_current_folder_with_the_pinned_context(tmp_path: Path) -> None:
    environment = {**fake_cli(tmp_path), "KUBECONFIG": "/theirs", "HOME": "/home"}

    engine = make_engine("prod", environment, PINNED)

    assert (engine.root, engine.stack) == (Path.cwd(), "prod")
    assert engine.command.command == str(tmp_path / "pulumi")
    assert (engine.environment, engine.kubeconfig) == (environment, PINNED)
    assert engine.steal_after is None


def test_an_engine_steals_old_locks_of_other_hosts(tmp_path: Path) -> None:
    age = timedelta(minutes=7)

    engine = make_engine("prod", fake_cli(tmp_path), PINNED, steal_after=age)

    assert engine.steal_after == age
