"""Tests what the guard refuses, in which words, and what lets it through."""

from dataclasses import replace

import pytest

from pic.core.errors import RefusedError
from pic.model.notices import Held, Verdict
from pic.model.resources import LiveRecord, LiveResource, Resource
from pic.model.spec import Spec
from pic.planning.changes import Changes, Move, Weakening
from pic.planning.guard import refusals as guard
from pic.planning.record_changes import RecordChanges
from pic.settings.parse import Settings
from pic.snapshot.operator_object import OperatorObject
from tests.support.wording import says

DEFAULT = Settings()
UNCHANGED = Changes("pic.prod", "cluster-1")


def live(number: int) -> LiveResource:
    return OperatorObject("prod", f"pic-{number}", f"uid-{number}", host=f"h{number}.example.com")


def lives(count: int) -> tuple[LiveResource, ...]:
    return tuple(live(number) for number in range(count))


def move(number: int) -> Move:
    old = live(number)
    return Move(Resource(old.host, "team", old.name, owners=(), labels={}, spec=Spec()), old)


def removing(count: int, total: int) -> Changes:
    return replace(UNCHANGED, live_count=total, planned_count=total - count, removed=lives(count))


def losing(count: int) -> Changes:
    """Return changes in which no host survives."""
    return replace(removing(count, count), no_host_survives=True)


def refusal(changes: Changes, settings: Settings = DEFAULT) -> str:
    with pytest.raises(RefusedError) as error:
        guard.check_run(changes, settings)
    return str(error.value)


def remedy(changes: Changes) -> str:
    return f"pic up --acknowledge {changes.digest}"


def test_a_first_run_may_create_any_number_of_hosts() -> None:
    guard.check_run(replace(UNCHANGED, planned_count=1000), DEFAULT)


def test_an_empty_plan_for_an_empty_stack_is_allowed() -> None:
    guard.check_run(UNCHANGED, DEFAULT)


def test_removals_moves_and_weakenings_alone_are_not_refused() -> None:
    weakened = tuple(Weakening(move(number).resource, "sso") for number in range(50))
    moved = tuple(move(number) for number in range(50, 99))

    guard.check_run(replace(removing(50, 100), moved=moved, weakened=weakened), DEFAULT)


def test_a_run_that_holds_something_is_not_refused() -> None:
    held = Held(
        "h0.example.com",
        Verdict.WEAKENED,
        "prod",
        old="login",
        new="public",
        reason="why",
        digest="0" * 16,
    )

    guard.check_run(replace(UNCHANGED, held=(held,)), DEFAULT)


def test_a_plan_in_which_no_host_survives_is_refused_with_its_hosts_and_the_next_step() -> None:
    changes = losing(2)

    assert says(refusal(changes), 2, "h0.example.com", "h1.example.com", remedy(changes))


def test_no_limit_lets_the_loss_of_every_host_through() -> None:
    generous = Settings(max_removals=100, max_removal_ratio=1.0)

    assert says(refusal(losing(1), generous), "h0.example.com")


def test_moved_hosts_are_listed_with_the_removed_ones_and_long_lists_are_cut() -> None:
    moved = tuple(move(number) for number in range(6, 12))
    changes = replace(losing(6), live_count=12, moved=moved)

    listed = (f"h{number}.example.com" for number in range(10))
    assert says(refusal(changes), 12, *listed, 2, remedy(changes))
    assert "h10." not in refusal(changes)


def test_the_next_step_uses_the_command_of_the_caller() -> None:
    changes = losing(6)

    with pytest.raises(RefusedError) as error:
        guard.check_run(changes, DEFAULT)

    assert says(error.value, f"pic up --acknowledge {changes.digest}")


def test_a_refusal_carries_its_digest_and_exit_code() -> None:
    changes = losing(6)

    with pytest.raises(RefusedError) as error:
        guard.check_run(changes, DEFAULT)

    assert (error.value.digest, error.value.exit_code) == (changes.digest, 3)


def test_a_refusal_lists_every_reason() -> None:
    records = RecordChanges(1, 0, removed=(LiveRecord("nas.lan", "192.0.2.1"),), compared=True)
    changes = replace(losing(1), no_record_survives=True, records=records)

    assert says(refusal(changes), "h0.example.com", "nas.lan", "192.0.2.1", remedy(changes))


def test_another_cluster_is_refused_and_cannot_be_acknowledged() -> None:
    changes = UNCHANGED
    settings = Settings(cluster_id="cluster-2", acknowledge=changes.digest)

    with pytest.raises(RefusedError) as error:
        guard.check_run(changes, settings)

    assert error.value.digest == ""
    assert says(error.value, "cluster-1", "cluster-2", "pic:clusterId", "pic:context", "KUBECONFIG")


def test_a_cluster_without_an_id_counts_as_another_cluster() -> None:
    changes = replace(UNCHANGED, cluster_id="")

    text = refusal(changes, Settings(cluster_id="cluster-2"))

    assert says(text, "cluster-2", "pic:clusterId")


def test_the_cluster_of_the_stack_is_allowed() -> None:
    guard.check_run(UNCHANGED, Settings(cluster_id="cluster-1"))
    guard.check_cluster("cluster-1", Settings(cluster_id="cluster-1"))


def test_the_register_of_another_stack_is_refused_and_cannot_be_acknowledged() -> None:
    changes = replace(losing(1), other_stack_id="0b0b0b0b")

    text = refusal(changes, Settings(acknowledge=changes.digest))

    assert says(text, "0b0b0b0b", "pic:stackId", "pic:registerNamespace")


def test_a_refusal_that_cannot_be_acknowledged_offers_no_digest() -> None:
    changes = replace(losing(1), other_stack_id="0b0b0b0b")

    with pytest.raises(RefusedError) as error:
        guard.check_run(changes, DEFAULT)

    assert error.value.digest == ""
    assert changes.digest not in str(error.value)
    assert says(error.value, "0b0b0b0b", "h0.example.com")


def test_an_acknowledgement_covers_only_its_own_changes() -> None:
    changes, others = losing(6), losing(7)
    settings = Settings(acknowledge=f"0123456789abcdef,{changes.digest}")

    guard.check_run(changes, settings)
    with pytest.raises(RefusedError):
        guard.check_run(others, settings)


def test_a_refusal_mentions_an_acknowledgement_of_other_changes() -> None:
    changes = losing(6)

    text = refusal(changes, Settings(acknowledge="0123456789ab"))

    assert says(text, "0123456789ab", remedy(changes))


def unplanned(count: int, total: int, settings: Settings) -> str:
    """Return how the guard refuses what the engine would remove beyond the plan; empty if not."""
    changes = replace(UNCHANGED, live_count=total, removed=lives(count))
    try:
        guard.check_unplanned_removals(changes, lives(count), settings)
    except RefusedError as error:
        return str(error)
    return ""


@pytest.mark.parametrize(
    ("count", "total", "settings"),
    [
        (5, 6, DEFAULT),
        (5, 25, DEFAULT),
        (20, 100, DEFAULT),
        (29, 100, Settings(max_removals=0, max_removal_ratio=0.29)),
        (7, 8, Settings(max_removals=7, max_removal_ratio=0.0)),
    ],
)
def test_the_engine_may_remove_up_to_the_larger_limit(
    count: int, total: int, settings: Settings
) -> None:
    assert unplanned(count, total, settings) == ""


@pytest.mark.parametrize(
    ("count", "total", "settings"),
    [
        (6, 29, DEFAULT),
        (21, 100, DEFAULT),
        (30, 100, Settings(max_removals=0, max_removal_ratio=0.29)),
        (1, 100, Settings(max_removals=0, max_removal_ratio=0.0)),
        (1, 4, Settings(max_removals=0)),
    ],
)
def test_one_removal_of_the_engine_above_both_limits_is_refused(
    count: int, total: int, settings: Settings
) -> None:
    assert says(unplanned(count, total, settings), count, total, "pic:maxRemovals")


def test_a_refusal_of_what_the_engine_would_remove_has_its_numbers_and_is_acknowledgeable() -> None:
    changes = replace(UNCHANGED, live_count=20, removed=lives(6))

    limits = "pic:maxRemovals", 5, "pic:maxRemovalRatio", "0.2"
    hosts = (it.host for it in changes.removed)
    assert says(unplanned(6, 20, DEFAULT), 6, 20, *limits, *hosts, remedy(changes))
    assert unplanned(6, 20, Settings(acknowledge=changes.digest)) == ""
