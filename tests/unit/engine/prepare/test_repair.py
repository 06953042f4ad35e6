"""Tests which passes of the engine a deployment needs first."""

from dataclasses import replace

import pytest

from pic.backend.state import StackState
from pic.engine.prepare import repair
from pic.model.ingress import Owner
from pic.model.names import STACK_LABEL
from pic.model.plan import Plan
from pic.model.register import Bucket, Register
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import Spec
from pic.planning.changes import Changes, Move
from tests.support.deployed import A, B, C, make_live, make_state, urn, wanted
from tests.support.memories import entry, register
from tests.support.wording import says


def stale(
    live: tuple[LiveResource, ...],
    resource: Resource,
    state: StackState,
    *,
    owner_references: bool = True,
) -> tuple[str, ...]:
    snapshot = Snapshot("cluster-1", live=live)
    return repair.find_stale_urns(
        snapshot, Plan(resources=(resource,)), state, owner_references=owner_references
    )


def changed(host: str) -> LiveResource:
    live = make_live(wanted(host))
    return replace(live, spec=replace(live.spec, enabled=False))


def test_an_object_that_is_live_as_declared_needs_no_refresh() -> None:
    assert stale((make_live(wanted(A)),), wanted(A), make_state(wanted(A))) == ()


def test_an_object_that_others_changed_or_deleted_is_refreshed() -> None:
    assert stale((), wanted(A), make_state(wanted(A))) == (urn(A),)
    assert stale((changed(A),), wanted(A), make_state(wanted(A))) == (urn(A),)


def test_an_object_that_the_state_does_not_have_is_not_refreshed() -> None:
    assert stale((changed(A),), wanted(A), StackState()) == ()


@pytest.mark.parametrize(
    "resource",
    [
        wanted(A, sso=True),
        replace(wanted(A), labels={STACK_LABEL: "pic.other"}),
        replace(wanted(A), owners=(Owner("prod", "web", "uid-2"),)),
    ],
)
def test_a_changed_declaration_needs_no_refresh(resource: Resource) -> None:
    assert stale((changed(A),), resource, make_state(wanted(A))) == ()


def test_owners_count_only_if_they_are_declared() -> None:
    ownerless = replace(wanted(A), owners=())

    assert stale((changed(A),), wanted(A), make_state(ownerless)) == ()
    assert stale((changed(A),), wanted(A), make_state(ownerless), owner_references=False) == (
        urn(A),
    )


def test_only_a_bucket_of_the_register_that_someone_deleted_is_refreshed() -> None:
    planned = register([entry(A), entry(B), entry(C)])
    one, two, three = planned.buckets
    urns = {one: "urn-1", two: "urn-2", "f": "urn-f"}
    labelled = {"metadata": {"labels": {STACK_LABEL: "pic.prod"}}}
    state = StackState(buckets=urns, inputs=dict.fromkeys(urns.values(), labelled))
    unreadable = Register(unreadable=(one, two, three))

    def refreshed(stored: Register | None, plan: Plan) -> tuple[str, ...]:
        registers = None if stored is None else {"pic.prod": stored, "pic.other": planned}
        snapshot = Snapshot("cluster-1", registers=registers)
        return repair.find_stale_urns(snapshot, plan, state, owner_references=True)

    plan = Plan(register=planned)
    assert refreshed(planned, plan) == ()
    assert refreshed(unreadable, plan) == ()
    assert refreshed(Register(), plan) == ("urn-1", "urn-2")
    assert refreshed(Register(buckets={two: Bucket()}), plan) == ("urn-1",)
    assert refreshed(None, plan) == ()
    only_others = Snapshot("cluster-1", registers={"pic.other": planned})
    assert repair.find_stale_urns(only_others, plan, state, owner_references=True) == (
        "urn-1",
        "urn-2",
    )
    assert refreshed(Register(), Plan()) == ()


def test_strays_must_be_deleted_and_are_not_in_the_state() -> None:
    a, b, c = make_live(wanted(A)), make_live(wanted(B)), make_live(wanted(C))
    move = Move(wanted(C, "team"), c)
    changes = Changes("pic.prod", "cluster-1", removed=(a, b), moved=(move,))

    assert repair.find_untracked_hosts(changes, make_state(wanted(A))) == (b,)
    assert repair.find_untracked_hosts(changes, make_state(wanted(A), wanted(B))) == ()


def adopted(resource: Resource, name: str) -> Resource:
    """Return the resource that declares a live object as it is."""
    return replace(resource, host=name, kept=True, adopts=True)


def test_a_stray_takes_the_name_of_its_host_if_that_is_free() -> None:
    """The planned object of that host waits, so that there are never two."""
    old = replace(wanted(A, "team"), name="old")
    plan = Plan(resources=(wanted(A), wanted(B)))

    assert repair.with_imported_hosts(plan, [make_live(old)], StackState()) == Plan(
        resources=(adopted(old, A), wanted(B))
    )


def test_a_stray_whose_name_is_taken_has_its_key_in_its_name() -> None:
    one, two = replace(wanted(A), name="one"), replace(wanted(A), name="two")
    nameless = replace(wanted(C), spec=Spec())
    strays = [make_live(one), make_live(two), replace(make_live(nameless), host="")]

    assert repair.with_imported_hosts(
        Plan(resources=(wanted(A),)), strays, make_state(wanted(A))
    ) == Plan(
        resources=(
            adopted(nameless, "/prod/pic-c"),
            wanted(A),
            adopted(one, f"{A}/prod/one"),
            adopted(two, f"{A}/prod/two"),
        )
    )
    assert repair.with_imported_hosts(Plan(), strays[:2], StackState()) == Plan(
        resources=(adopted(one, A), adopted(two, f"{A}/prod/two"))
    )


def test_only_a_condition_that_the_last_deployment_had_can_change() -> None:
    before = {"pic": "1", "plugin": "4", "targets": "pangolin"}
    after = {"pic": "2", "plugin": "4", "targets": "pihole", "namespaces": "all"}

    version, targets = repair.describe_changed_conditions(before, after)
    assert says(version, "pic", 1, 2)
    assert says(targets, "targets", "pangolin", "pihole")
    assert list(repair.describe_changed_conditions({}, after)) == []
