"""Tests how a plain `pulumi up` and its preview report what an interrupted run has left."""

import pytest

from tests.support.api import Api, fill_cluster, ingress, live_object
from tests.support.programs import RunProgram, StateEngine
from tests.support.wording import says

A, B, C = "a.example.com", "b.example.com", "c.example.com"


@pytest.mark.parametrize("preview", [False, True])
def test_an_object_that_the_state_does_not_have_fails_the_update(
    api: Api, run: RunProgram, state_engine: StateEngine, *, preview: bool
) -> None:
    fill_cluster(api, [ingress("web", A)], live_object(A), live_object(B), live_object(C))
    state_engine.keys = [("prod", f"pic-{host}") for host in (A, B)]

    registered = run(preview=preview)

    assert (C in str(registered.error)) == (not preview)
    [(level, text), *_] = registered.log
    assert level == "WARNING"
    assert says(text, "UntrackedOrphan", f"prod/pic-{C}", "imports")
    [(_, plan)] = registered.plans
    assert (B in plan, C in plan) == (True, False)


def test_a_failing_engine_does_not_stop_the_run(
    api: Api, run: RunProgram, state_engine: StateEngine
) -> None:
    fill_cluster(api, [ingress("web", A)], live_object(A), live_object(B))
    state_engine.error = "no answer from the backend"

    registered = run()

    assert (registered.error, registered.names) == (None, ["cluster", A])
    [(level, text)] = registered.log
    assert level == "INFO"
    assert says(text, "no answer from the backend")


def test_without_a_stack_nothing_is_reported_as_left(
    api: Api, run: RunProgram, state_engine: StateEngine
) -> None:
    fill_cluster(api, [ingress("web", A)], live_object(A), live_object(B))
    state_engine.exists = False

    [(level, text)] = run().log
    assert level == "INFO"
    assert says(text, "organization/pic/prod")


def test_a_destroy_that_cannot_read_the_state_deletes_nothing(api, run, state_engine):
    fill_cluster(api, [ingress("web", A)], live_object(A))
    state_engine.keys = [("prod", f"pic-{A}")]
    assert run(PIC_RELEASE="1").error is None

    state_engine.error = "no answer from the backend"

    assert says(run(PIC_RELEASE="1").error, "cannot read", "pic destroy")
