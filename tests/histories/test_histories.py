"""A seeded sample of the histories that `make histories` searches."""

from dataclasses import replace

import pytest

from pic.model.notices import Verdict
from pic.planning.guard.judge import _Guard
from tests.histories import machine, replaying

SAMPLE, SEED = 24, 1
# Where to begin in the sample for each verdict. A number that is out of date only costs time.
FIRST = {"weakened": 3, "moved": 2, "shared": 2, "removed": 5, "outside": 22}


@pytest.mark.parametrize("number", range(SAMPLE))
def test_a_history_of_the_sample_breaks_no_invariant(number):
    tally = machine.run(SEED, number)
    shown = [f"# {kind}\n{replaying.as_text(it[0])}" for kind, it in tally.found.items()]
    assert not shown, "\n".join([*shown, "For a trace: python -m tests.histories --replay FILE"])


@pytest.mark.parametrize("verdict", Verdict)
def test_the_sample_notices_a_guard_that_lacks_a_verdict(verdict, monkeypatch):
    decide = _Guard.decide

    def without_verdict(guard):
        decision = decide(guard)
        return replace(decision, waiting=[it for it in decision.waiting if it.verdict != verdict])

    monkeypatch.setattr(_Guard, "decide", without_verdict)
    first = FIRST.get(verdict, 0)

    assert machine.search(SEED, [*range(first, SAMPLE), *range(first)]).found
