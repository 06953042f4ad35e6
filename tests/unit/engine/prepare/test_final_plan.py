"""Tests that no caller gets a plan past the guard."""

from dataclasses import FrozenInstanceError, fields, replace

import pytest

from pic.engine.declare.engine_pass import EnginePass
from pic.engine.drive.inline import make_deployment_program
from pic.engine.prepare.final_plan import FinalPlan, RunMode
from tests.support.deployed import A, B, make_context, make_live, make_state, wanted
from tests.support.driving import final, refusal
from tests.support.fakes import FakeEngine

STATE = make_state(wanted(A))
LIVE = (make_live(wanted(A)),)
ADDS_A_HOST = make_context(LIVE, (wanted(A), wanted(B)))
_EMPTY = make_context(LIVE, ())
REMOVES_ALL = replace(_EMPTY, changes=replace(_EMPTY.changes, no_host_survives=True))


@pytest.mark.parametrize("mode", RunMode)
def test_the_constructor_asks_the_guard(mode):
    refused = FinalPlan(REMOVES_ALL, STATE, mode)

    assert FinalPlan(ADDS_A_HOST, STATE, mode).may_deploy
    assert not refused.may_deploy
    assert refusal(refused.raise_refusal).digest == REMOVES_ALL.changes.digest


def test_the_constructor_takes_no_answer_of_the_guard():
    with pytest.raises(TypeError):
        FinalPlan(REMOVES_ALL, STATE, RunMode.PIC, is_refused=False)


@pytest.mark.parametrize("name", [it.name for it in fields(FinalPlan)])
def test_no_field_can_be_exchanged(name):
    allowed, value = final(ADDS_A_HOST, STATE), getattr(final(REMOVES_ALL, STATE), name)

    with pytest.raises(TypeError):
        replace(allowed, **{name: value})
    with pytest.raises(TypeError):
        replace(allowed, mode=RunMode.PIC, **{name: value})
    with pytest.raises(FrozenInstanceError):
        setattr(allowed, name, value)


@pytest.mark.parametrize(
    "engine_pass",
    [EnginePass(REMOVES_ALL, STATE), EnginePass.for_preview(final(REMOVES_ALL, STATE))],
)
def test_a_pass_without_a_final_plan_cannot_deploy_what_the_guard_refuses(tmp_path, engine_pass):
    engine = FakeEngine(tmp_path, {}, STATE)

    error = refusal(lambda: make_deployment_program(engine_pass).run(engine.up))

    assert error.digest == REMOVES_ALL.changes.digest
