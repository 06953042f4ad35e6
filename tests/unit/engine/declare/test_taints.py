"""Tests that a taint on a live host neither replaces it nor holds up its changes."""

from dataclasses import replace

import pytest

from pic.core.errors import EngineError
from pic.engine.drive.inline import make_deployment_program
from pic.engine.drive.preview import run_preview
from tests.support import driving
from tests.support.deployed import A, B, make_context, make_live, make_state, urn, wanted
from tests.support.fakes import FakeEngine
from tests.support.wording import says

# Only A is live, so the engine can replace B.
CONTEXT = make_context(
    (make_live(wanted(A)),), (replace(wanted(A, sso=True), adopts=True), wanted(B))
)
STATE = replace(make_state(wanted(A), wanted(B)), tainted=frozenset({urn(A), urn(B)}))


def test_pic_up_removes_the_taint_and_deploys(tmp_path):
    engine, warnings = FakeEngine(tmp_path, {}, STATE), []

    driving.up(engine, CONTEXT, driving.ignore, warn=warnings.append)

    assert engine.log[2] == ("untaint", urn(A))
    assert engine.log[-2] == ("up", {A: "prod/pic-a", B: ""})
    assert says(warnings, A)


def test_a_preview_leaves_the_taint_and_skips_the_host(tmp_path):
    engine = FakeEngine(tmp_path, {}, STATE)

    assert run_preview(engine, driving.whole_pass(CONTEXT, STATE)).skipped == {A}
    assert engine.log == [("preview", {B: ""})]


def test_a_program_declares_nothing_and_names_the_remedy(tmp_path):
    engine = FakeEngine(tmp_path, {}, STATE)

    with pytest.raises(EngineError) as raised:
        make_deployment_program(driving.whole_pass(CONTEXT, STATE)).run(engine.up)

    assert says(raised.value, A, "pulumi state untaint")
    assert engine.log == [("up", {})]
