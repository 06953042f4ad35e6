"""Tests the inputs of the benchmark for planning."""

from bench.plan import BEHIND_TRAEFIK, make_snapshot, planned, with_default_backends, with_nonsense


def test_nonsense_changes_no_other_host() -> None:
    good = make_snapshot(20)

    assert planned(with_nonsense(good)).resources == planned(good).resources


def test_every_host_is_planned_beside_the_default_backends() -> None:
    snapshot = with_default_backends(101, "/")

    assert sum(it.default_backend is not None for it in snapshot.ingresses) == 2
    assert len(planned(snapshot, BEHIND_TRAEFIK).resources) == 101
