"""A seeded sample of the histories that `make histories` searches."""

from tests.histories import machine, replaying

SAMPLE, SEED = 24, 1


def test_no_history_of_the_sample_breaks_an_invariant():
    tally = machine.search(SEED, range(SAMPLE))
    shown = [f"# {kind}\n{replaying.as_text(it[0])}" for kind, it in tally.found.items()]
    assert not shown, "\n".join([*shown, "For a trace: python -m tests.histories --replay FILE"])
    assert tally.histories == SAMPLE
