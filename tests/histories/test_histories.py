"""A seeded sample of the histories that `make histories` searches."""

from dataclasses import replace

import pytest

from pic.model.notices import Verdict
from pic.planning.guard.judge import _Guard
from tests.histories import machine, replaying

SEED = 1
# A history in which each verdict matters. After a change to `choosing`, it may be another.
WITNESSES = {
    "weakened": 0,
    "moved": 6,
    "removed": 0,
    "outside": 42,
    "retargeted": 0,
    "shadowing": 0,
    "shared": 0,
}
SAMPLE = sorted({*range(20), *WITNESSES.values()})
pytestmark = [pytest.mark.slow, pytest.mark.random]


@pytest.mark.parametrize("number", SAMPLE)
def test_a_history_of_the_sample_breaks_no_invariant(number):
    tally = machine.run(SEED, number)
    shown = [f"# {kind}\n{replaying.as_text(it[0])}" for kind, it in tally.found.items()]
    shown += tally.crashes.values()
    assert not shown, "\n".join([*shown, "For a trace: python -m tests.histories --replay FILE"])


@pytest.mark.parametrize("verdict", Verdict)
def test_the_sample_notices_a_guard_that_lacks_a_verdict(verdict, monkeypatch):
    decide = _Guard.decide_approvals

    def without_verdict(guard):
        decision = decide(guard)
        return replace(decision, held=[it for it in decision.held if it.verdict != verdict])

    monkeypatch.setattr(_Guard, "decide_approvals", without_verdict)

    tallies = (machine.run(SEED, number) for number in (WITNESSES[verdict], *SAMPLE))
    assert any(tally.found and not tally.crashes for tally in tallies)
