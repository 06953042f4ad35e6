"""Tests the input with which the benchmark measures nonsense in annotations."""

from bench.plan import make_snapshot, planned, with_nonsense


def test_nonsense_changes_no_other_host() -> None:
    good = make_snapshot(20)

    assert planned(with_nonsense(good)).resources == planned(good).resources
