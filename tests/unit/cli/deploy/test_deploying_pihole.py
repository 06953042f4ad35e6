"""Tests what a deployment reports if Pi-hole did not answer."""

import argparse

import pytest

from pic.cli.deploy import conclusion
from pic.core.errors import PiholeError
from pic.engine.outcome.events import DeployResult, Outcome
from tests.support.deploying import Capture
from tests.support.fakes import unchanged_situation
from tests.support.wording import says

UNREACHABLE = PiholeError("Pi-hole does not answer")
OPTIONS = argparse.Namespace(log_format=None, verbose=False)


@pytest.mark.parametrize("outcome", [None, Outcome()], ids=["no engine", "engine"])
def test_a_run_without_an_answer_of_pi_hole_does_the_rest_and_then_fails(
    capsys: Capture, outcome: Outcome | None
) -> None:
    situation = unchanged_situation()

    with pytest.raises(PiholeError) as caught:
        conclusion.conclude(
            conclusion.Output(OPTIONS, {}),
            situation,
            DeployResult(situation.changes, outcome, {"pihole": UNREACHABLE}),
        )

    out = capsys.readouterr().out
    assert (caught.value, out == "") == (UNREACHABLE, outcome is None)
    assert says(out)
