"""Tests what the engine knows of hosts in Pangolin itself: state, repair, drift and withholding."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.backend import state as states
from pic.backend.state import StackState
from pic.core.errors import PangolinError
from pic.engine import drift
from pic.engine.declare import stack_outputs
from pic.engine.drive import driver, inline
from pic.engine.outcome.events import Outcome
from pic.engine.prepare import kept_resources, last_run, repair, state_memory
from pic.model.notices import Reason
from pic.model.published import Published
from pic.model.register import HostEntry, Register
from pic.model.resource_id import ResourceId
from pic.model.resource_types import PUBLIC_TYPE
from pic.run import fingerprint
from pic.run.context import RunContext
from pic.run.run_context import read_host_settings
from pic.snapshot.operator_object import OperatorObject
from pic.targets.pangolin_api import state as public_state
from pic.targets.pangolin_api.host import PangolinHost
from pic.targets.pangolin_api.target import PangolinApi
from tests.support import driving
from tests.support import engine as mocks
from tests.support.api import ingress
from tests.support.fakes import FakeEngine
from tests.support.publishing import HOST, Publisher, publishing
from tests.support.wording import says

OTHER = "shop.example.com"
NO_DRIFT = drift.format_text(drift.Drift())


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        yield publisher


def urn(host: str) -> str:
    return f"urn:pulumi:prod::pic::{PUBLIC_TYPE}::{host}"


def state_of(publisher: Publisher, context: RunContext) -> StackState:
    """Return the state after a deployment."""
    entries: list[dict[str, Any]] = [
        {
            "urn": urn(it.name),
            "type": PUBLIC_TYPE,
            "id": str(publisher.id_of(it.name)),
            "inputs": dict(it.inputs),
        }
        for it in publisher.declarations(context)
    ]
    return states.parse({"deployment": {"resources": entries}})


def test_the_state_knows_a_resource_by_its_id_and_whose_it_is(publisher: Publisher) -> None:
    context = publisher.deploy()
    state = state_of(publisher, context)

    [planned] = context.plan.resources
    resource = state.resources[HOST]
    assert (resource.key, resource.pangolin_id) == (planned.key, publisher.id_of())
    assert state.identities == {publisher.id_of()}
    assert PangolinApi().build_host_entry(HOST, resource, Published()) == HostEntry(
        HOST, *planned.key
    )


def test_a_creation_that_failed_has_no_id_in_the_state() -> None:
    entry = {"urn": urn(HOST), "type": PUBLIC_TYPE, "id": "", "inputs": {"object": "prod/x"}}
    state = states.parse({"deployment": {"resources": [entry]}})

    assert state.identities == {("prod", "x")}


def test_a_lost_register_is_completed_from_the_state(publisher: Publisher) -> None:
    publisher.ingresses(ingress("late", HOST, namespace="team"))
    state = state_of(publisher, publisher.deploy())
    publisher.remember(Register())
    # An older Ingress of another namespace claims the host.
    older = ingress("early", HOST, namespace="prod")
    older["metadata"]["creationTimestamp"] = "2025-01-01T00:00:00Z"
    publisher.ingresses(ingress("late", HOST, namespace="team"), older)
    context = publisher.read_context()

    assert last_run.is_register_incomplete(context, {})
    complete = state_memory.replan_with_state(context, state, {})

    assert [it.namespace for it in context.plan.resources] == ["team"]
    assert [it.namespace for it in complete.plan.resources] == ["team"]
    assert not complete.changes


def stale(context: RunContext, state: StackState) -> tuple[str, ...]:
    return repair.find_stale_urns(
        context.snapshot,
        context.plan,
        state,
        owner_references=True,
        declared=repair.build_pangolin_inputs(context),
    )


def test_what_the_dashboard_changed_or_deleted_is_refreshed(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, OTHER))
    state = state_of(publisher, publisher.deploy())
    assert stale(publisher.read_context(), state) == ()

    (target,) = publisher.server.store.targets_of(publisher.id_of())
    target["port"] = 81
    publisher.client.delete_resource(publisher.id_of(OTHER))

    assert stale(publisher.read_context(), state) == (urn(OTHER), urn(HOST))


def test_what_is_declared_differently_needs_no_refresh(publisher: Publisher) -> None:
    state = state_of(publisher, publisher.deploy())
    publisher.ingresses(ingress("web", HOST, sso="true"))

    assert stale(publisher.read_context(), state) == ()


def test_what_the_state_does_not_have_is_imported_before_it_is_deleted(
    publisher: Publisher,
) -> None:
    publisher.ingresses(ingress("web", HOST, OTHER))
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST))
    listed = publisher.read_context()
    context = read_host_settings(listed, listed.changes.removed)

    [stray] = repair.find_untracked_hosts(context.changes, StackState())
    plan = repair.with_imported_hosts(context.plan, [stray], StackState())

    assert [it.host for it in plan.resources] == [OTHER, HOST]
    declared = publisher.declarations(replace(context, plan=plan))
    assert {it.name: it.import_id for it in declared} == {
        OTHER: str(publisher.id_of(OTHER)),
        HOST: str(publisher.id_of()),
    }


def test_a_host_that_moves_keeps_its_resource(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST, namespace="team"))
    context = publisher.read_context(max_moves=1)

    assert [it.live.namespace for it in context.changes.moved] == ["prod"]
    assert repair.find_untracked_hosts(context.changes, StackState()) == ()


def found(publisher: Publisher, state: StackState) -> str:
    return drift.format_text(drift.find(state, publisher.read_context(everything=True)))


def test_drift_finds_what_the_dashboard_changed(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, OTHER))
    context = publisher.deploy()
    state = state_of(publisher, context)
    keys = {it.host: "/".join(it.key) for it in context.plan.resources}

    assert found(publisher, state) == NO_DRIFT

    publisher.server.ask("POST", f"/resource/{publisher.id_of()}", {"blockAccess": True})
    publisher.client.delete_resource(publisher.id_of(OTHER))

    assert says(found(publisher, state), OTHER, keys[OTHER], HOST, keys[HOST], "block-access")
    assert found(publisher, StackState()).startswith(f"? {HOST}")


def test_what_a_deployment_has_ended_is_no_drift(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, host_header="inner.example.com", sso_roles="Member"))
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST, sso="true"))

    state = state_of(publisher, publisher.deploy())

    assert found(publisher, state) == NO_DRIFT


def test_drift_compares_nothing_that_it_could_not_read(publisher: Publisher) -> None:
    state = state_of(publisher, publisher.deploy())
    publisher.server.die("a test")

    assert says(found(publisher, state), "pangolin-api")


def test_a_resource_without_targets_is_declared_without_a_site(publisher: Publisher) -> None:
    state = state_of(publisher, publisher.deploy())
    resource = state.resources[HOST]
    bare = replace(resource, inputs={**resource.inputs, "targets": []})
    published = publisher.read_context().snapshot.published
    assert published

    assert public_state.decode_resource(HOST, bare, published).spec.tunnel is None


def test_hosts_are_kept_as_the_state_has_them_while_pangolin_does_not_answer(
    publisher: Publisher,
) -> None:
    context = publisher.deploy()
    state = state_of(publisher, context)
    outputs = fingerprint.build_outputs(publisher.read_context())
    publisher.server.die("a test")
    silent = publisher.read_context()

    kept = driving.final(silent, state).context.kept

    assert {name: [it.name for it in declared] for name, declared in kept.items()} == {
        "pangolin-api": [HOST]
    }
    last = {"hosts": {HOST: {"access": "login"}}}
    for stored in (last, {}):
        withheld = kept_resources.with_kept_resources(silent, replace(state, outputs=stored))
        assert stack_outputs.build_hosts_output(withheld, ()) == stored
    assert last_run.is_unchanged(silent, outputs)
    assert not last_run.is_unchanged(silent, {**outputs, "deployed": {}})


def test_a_deep_read_counts_only_once_its_run_has_ended(publisher: Publisher) -> None:
    publisher.deploy()
    context = publisher.read_context()
    outputs = stack_outputs.build_outputs(context)

    assert last_run.is_unchanged(context, outputs)
    assert not last_run.is_unchanged(context, outputs | {"deepRead": "2020-01-01T00:00:00Z"})


def test_a_resource_that_has_lost_its_marker_only_leaves_the_state(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, OTHER))
    state = state_of(publisher, publisher.deploy())
    number = publisher.id_of()
    publisher.server.ask("POST", f"/resource/{number}", {"niceId": "mine-now"})

    context = kept_resources.with_kept_resources(publisher.read_context(), state)

    assert (context.kept, context.plan.hosts) == ({}, {OTHER})
    assert kept_resources.find_unmanaged_urns(context, state) == [state.resources[HOST].urn]
    # A restored Pangolin looks the same, so the user has to hear of it.
    assert [(it.reason, it.host) for it in context.plan.notices] == [(Reason.HOST_CONFLICT, HOST)]


def test_a_destruction_imports_what_the_state_lacks(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, OTHER))
    context = publisher.deploy()
    state = state_of(publisher, context)
    lacking = replace(state, resources={HOST: state.resources[HOST]})
    removal = driver.plan_full_removal(publisher.read_context())

    assert [it.host for it in repair.find_untracked_hosts(removal, lacking)] == [OTHER]
    assert removal.no_host_survives


def test_changes_of_hosts_in_pangolin_are_counted() -> None:
    outcome = Outcome(steps={"create": [urn(HOST)]})

    assert (outcome.changed, outcome.list_hosts("create")) == ({"create": 1}, (HOST,))


def test_a_live_resource_is_known_by_its_id_or_by_its_name() -> None:
    assert OperatorObject("prod", "web", "1", host=HOST).identity == ("prod", "web")
    assert PangolinHost("prod", "web", "1", host=HOST, pangolin_id=ResourceId(7)).identity == 7


def test_a_run_reads_a_stray_whole_before_it_imports_it(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, OTHER))
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST))
    engine = FakeEngine(publisher.folder, None)

    driving.up(engine, publisher.read_context(), lambda _: None)

    passes = [entry[1] for entry in engine.log if isinstance(entry, tuple)]
    assert [it.get(OTHER) for it in passes] == [str(publisher.id_of(OTHER)), None]


def test_a_destruction_that_cannot_read_a_stray_starts_no_pass(publisher: Publisher) -> None:
    publisher.deploy()
    context = publisher.read_context(
        acknowledge=driver.plan_full_removal(publisher.read_context()).digest
    )
    engine = FakeEngine(publisher.folder, None)
    publisher.server.forbid("getResource")

    with pytest.raises(PangolinError, match="getResource"):
        driver.destroy(engine, context, lambda _: None)

    assert [entry for entry in engine.log if isinstance(entry, tuple)] == []


def test_a_run_in_which_a_host_fails_leaves_no_digest(publisher: Publisher) -> None:
    program = inline.make_deployment_program(driving.whole_pass(publisher.read_context()))

    assert mocks.run(program).outputs["digest"]
    assert mocks.run(program, faults=mocks.Faults(fails=HOST)).outputs["digest"] == ""


def test_nobody_is_told_to_delete_what_another_stack_has_taken(publisher: Publisher) -> None:
    state = state_of(publisher, publisher.deploy())
    theirs = {"niceId": "pic-shop-0b0b0b0b-0123456789ab"}
    publisher.server.ask("POST", f"/resource/{publisher.id_of()}", theirs)

    [notice] = kept_resources.with_kept_resources(publisher.read_context(), state).config.remarks

    assert says(notice.message)
    # A destroy forgets it, and so does not report it as gone.
    assert kept_resources.find_urns_taken_by_others(publisher.read_context(), state) == [
        state.resources[HOST].urn
    ]
