"""Tests the inputs of the benchmark for planning."""

import json

import pytest

from bench import offline_review
from bench.plan import BEHIND_TRAEFIK, make_snapshot, planned, with_default_backends, with_nonsense


def test_nonsense_changes_no_other_host() -> None:
    good = make_snapshot(20)

    assert planned(with_nonsense(good)).resources == planned(good).resources


def test_every_host_is_planned_beside_the_default_backends() -> None:
    snapshot = with_default_backends(101, "/")

    assert sum(it.default_backend is not None for it in snapshot.ingresses) == 2
    assert len(planned(snapshot, BEHIND_TRAEFIK).resources) == 101


@pytest.mark.slow
def test_the_offline_commands_see_all_hosts_and_the_three_changes(tmp_path) -> None:
    repository = offline_review.make_repository(tmp_path, 3)

    plan, *reviews = (
        json.loads(offline_review.run_pic(repository, *words, "--output", "json").output)
        for words in offline_review.COMMANDS.values()
    )

    assert len(plan["resources"]) == 3
    for review in reviews:
        assert [review["counts"][it] for it in ("created", "removed", "held")] == [1, 1, 1]
