"""Tests when a deployment clears the creations that a killed run has left in the state."""

from dataclasses import replace

import pytest

from pic.core.errors import EngineError
from tests.support import driving
from tests.support.deployed import A, make_context, wanted
from tests.support.driving import FAILED_OUTCOME, ignore
from tests.support.fakes import DONE, FakeEngine
from tests.support.wording import says


class KilledEngine(FakeEngine):
    """An engine whose state has a pending creation until it is imported again."""

    refusal = ""

    def __init__(self, root, outcome):
        super().__init__(root, {}, None, outcome)
        self.stored_state = replace(self.stored_state, pending=1)

    def forget_resources(self, urns):
        assert not urns
        if self.refusal:
            raise EngineError(self.refusal)
        self.stored_state = replace(self.stored_state, pending=0)


@pytest.mark.parametrize(("outcome", "left"), [(DONE, 0), (FAILED_OUTCOME, 1)])
def test_only_a_whole_deployment_clears_the_pending_creations(tmp_path, outcome, left):
    engine = KilledEngine(tmp_path, outcome)

    driving.up(engine, make_context((), (wanted(A),)), ignore)

    assert engine.stored_state.pending == left


def test_pending_creations_that_cannot_be_cleared_cause_only_a_warning(tmp_path):
    engine, warnings = KilledEngine(tmp_path, DONE), []
    engine.refusal = "no access"

    result = driving.up(engine, make_context((), (wanted(A),)), ignore, warn=warnings.append)

    assert result.is_whole
    assert says(warnings, "no access")
