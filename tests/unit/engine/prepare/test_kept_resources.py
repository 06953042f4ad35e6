"""Tests what a deployment leaves out while Kubernetes is deleting the object that has a host."""

from dataclasses import replace
from pathlib import Path

from pic.engine.drive import driver
from pic.engine.prepare import kept_resources
from pic.model.ingress import Deletion
from pic.model.names import STACK_LABEL
from pic.model.notices import Notice, Reason, Ref
from pic.model.resources import LiveResource, Resource
from pic.targets.base.interface import Declaration
from tests.support import driving
from tests.support.deployed import A, B, C, make_context, make_live, make_state, wanted
from tests.support.driving import ignore
from tests.support.fakes import DONE, FakeEngine, outputs_of
from tests.support.wording import says

GOING = Deletion("2025-01-01T00:00:00+00:00", ("tunnel.pangolin.io/finalizer",))
WAITS = "HeldByFinalizer", "prod/pic-a", GOING.since, *GOING.finalizers, "pic up"


def going(resource: Resource) -> LiveResource:
    return replace(make_live(resource), going=GOING)


def kept(resource: Resource) -> Declaration:
    """Return the declaration of a resource as the last deployment made it."""
    return Declaration(resource.host, make_state(resource).resources[resource.host].inputs)


def test_a_host_whose_object_is_going_stays_declared_as_it_was(tmp_path: Path) -> None:
    recreated = replace(wanted(A), labels={**wanted(A).labels, "uid": "new"})
    context = make_context((going(wanted(A)), make_live(wanted(B))), (recreated, wanted(B)))
    state = make_state(wanted(A), wanted(B))

    without = kept_resources.with_kept_resources(context, state)

    assert without == replace(
        context,
        plan=replace(context.plan, resources=(wanted(B),)),
        deferred={A: going(wanted(A))},
        kept={"pangolin": [kept(wanted(A))]},
    )
    engine = FakeEngine(tmp_path, outputs_of(context), state)
    result = driving.up(engine, context, ignore)
    [failure] = result.failures
    assert (failure.host, failure.target, result.all_failures) == (A, "pangolin", (failure,))
    assert says(failure.message, *WAITS)
    assert (result.outcome, result.changes) == (DONE, context.changes)
    assert ("up", {A: "", B: ""}) in engine.log


def test_an_object_that_nothing_asks_for_stays_declared_and_fails_nothing(
    tmp_path: Path,
) -> None:
    context = make_context((going(wanted(A)), make_live(wanted(B))), (wanted(B),))
    state = make_state(wanted(A), wanted(B))
    engine = FakeEngine(tmp_path, None, state)

    assert kept_resources.with_kept_resources(context, state) == replace(
        context, kept={"pangolin": [kept(wanted(A))]}
    )
    assert driving.up(engine, context, ignore).failures == ()


def test_an_object_that_the_state_does_not_have_is_not_declared() -> None:
    context = make_context((going(wanted(A)),), ())

    assert kept_resources.with_kept_resources(context, make_state()) == context


def test_a_host_waits_without_a_state_as_well() -> None:
    context = make_context((going(wanted(A)),), (wanted(A),))

    without = kept_resources.with_kept_resources(context, make_state())

    assert (without.plan.resources, without.kept) == ((), {})
    [failure] = kept_resources.make_deferral_failures(without.deferred)
    assert failure.host == A
    assert says(failure.message, *WAITS)


def test_a_name_in_the_state_that_is_going_is_not_declared_for_another_object() -> None:
    # The live object has the host under another name, which the state does not know.
    renamed = replace(wanted(A), name="pic-new")
    context = make_context((going(wanted(A)), make_live(renamed)), (renamed, wanted(C)))

    without = kept_resources.with_kept_resources(context, make_state(wanted(A)))

    assert without.plan.resources == (wanted(C),)
    assert without.kept == {"pangolin": [kept(wanted(A))]}


def test_a_destroy_does_not_count_what_is_going() -> None:
    removal = driver.plan_full_removal(make_context((going(wanted(A)),), ()))

    assert (removal.removed, removal.going) == ((), (going(wanted(A)),))


def test_an_object_with_other_labels_stays_declared_and_fails_no_run(tmp_path: Path) -> None:
    taken = replace(make_live(wanted(A)), labels={})
    context = make_context((taken, make_live(wanted(B)), going(wanted(C))), (wanted(B),))
    state = make_state(wanted(A), wanted(B), wanted(C))
    withheld = kept_resources.with_kept_resources(context, state)

    [notice] = withheld.config.remarks
    about = Ref("PangolinResource", "prod", "pic-a")
    assert notice == Notice(Reason.NO_LONGER_OURS, about, notice.message, A)
    assert says(notice.message, "kubectl")
    assert withheld == replace(
        context,
        config=replace(context.config, remarks=(notice,)),
        kept={"pangolin": [kept(wanted(A)), kept(wanted(C))]},
    )
    assert driving.up(FakeEngine(tmp_path, {}, state), context, ignore).failures == ()


def test_an_object_with_other_labels_is_not_kept_for_a_host_that_is_planned() -> None:
    context = make_context((replace(make_live(wanted(A)), labels={}),), (wanted(A),))

    assert kept_resources.with_kept_resources(context, make_state(wanted(A))) == context


def test_after_a_refresh_an_object_stays_declared_only_if_that_writes_no_labels_back() -> None:
    earlier = replace(wanted(A), labels={**wanted(A).labels, STACK_LABEL: "pic.earlier"})
    context = make_context((make_live(earlier),), ())

    renamed = kept_resources.with_kept_resources(context, make_state(earlier), refreshes=True)
    taken = kept_resources.with_kept_resources(context, make_state(wanted(A)), refreshes=True)

    assert (renamed.kept, taken.kept) == ({"pangolin": [kept(earlier)]}, {})
