"""Tests what would change in Pi-hole, and when the guard refuses it."""

from dataclasses import replace

import pytest

from pic.core.errors import RefusedError
from pic.model.plan import Plan
from pic.model.resources import LiveRecord, Record
from pic.model.snapshot import Snapshot
from pic.planning.changes import Changes, compute_changes
from pic.planning.guard import refusals as guard
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.record_changes import RecordChanges, RecordUpdate
from pic.settings.parse import Settings
from tests.support.memories import forgetful
from tests.support.wording import says

UNCHANGED = Changes("pic.prod", "cluster-1")
V4, V6 = "192.0.2.1", "2001:db8::1"


def wanted(host: str, ip: str = V4) -> Record:
    return Record(host, ip, ())


def live(host: str, ip: str = V4) -> LiveRecord:
    return LiveRecord(host, ip, ours=True)


def compared(records: tuple[LiveRecord, ...] | None, *planned: Record) -> RecordChanges:
    snapshot = Snapshot("cluster-1", records=records)
    memory = forgetful(Ownership("pic.prod"))
    return compute_changes(snapshot, Plan(records=planned), "pic.prod", memory).records


def test_records_as_planned_do_not_change() -> None:
    changes = compared((live("a", V6), live("a")), wanted("a"), wanted("a", V6))

    assert changes == RecordChanges(live_count=2, planned_count=2, compared=True)
    assert not changes


def test_records_are_compared_by_host_and_family() -> None:
    records = (live("b", "192.0.2.9"), live("b", V6), live("gone", V6), live("gone"))

    changes = compared(records, wanted("new", V6), wanted("new"), wanted("b"))

    assert changes == RecordChanges(
        live_count=4,
        planned_count=3,
        created=(wanted("new"), wanted("new", V6)),
        updated=(RecordUpdate(wanted("b"), live("b", "192.0.2.9")),),
        removed=(live("b", V6), live("gone"), live("gone", V6)),
        compared=True,
    )


def test_a_record_that_is_unclear_is_updated_but_not_removed() -> None:
    unclear = [replace(live(host, "192.0.2.9"), legacy=True) for host in ("a", "b")]

    assert compared(tuple(unclear), wanted("a")) == RecordChanges(
        live_count=1,
        planned_count=1,
        updated=(RecordUpdate(wanted("a"), unclear[0]),),
        compared=True,
    )


def test_records_of_others_do_not_count_and_do_not_change() -> None:
    others = (LiveRecord("a", "192.0.2.9"), LiveRecord("b", V4))

    assert compared(others, wanted("a")) == RecordChanges(
        planned_count=1, created=(wanted("a"),), compared=True
    )


def test_an_old_address_that_an_interrupted_update_left_is_a_change() -> None:
    records = (live("a"), live("a", "192.0.2.9"))

    changes = compared(records, wanted("a"))

    assert changes.updated == (RecordUpdate(wanted("a"), live("a", "192.0.2.9")),)
    assert changes.created == ()


def test_without_a_reading_of_pihole_no_change_is_known() -> None:
    changes = compared(None, wanted("a"), wanted("b"))

    assert changes == RecordChanges(planned_count=2)
    assert not changes


def test_changes_of_records_alone_are_changes() -> None:
    assert replace(UNCHANGED, records=RecordChanges(created=(wanted("a"),)))
    assert not replace(
        UNCHANGED, records=RecordChanges(live_count=1, planned_count=1, compared=True)
    )


def removing(count: int, total: int) -> Changes:
    removed = tuple(live(f"h{number}.lan") for number in range(count))
    records = RecordChanges(total, total - count, removed=removed, compared=True)
    return replace(UNCHANGED, records=records)


def refusal(changes: Changes, **settings: object) -> str:
    with pytest.raises(RefusedError) as error:
        guard.check_run(changes, replace(Settings(), **settings))  # type: ignore[arg-type]
    return str(error.value)


def test_a_plan_in_which_no_record_survives_is_refused() -> None:
    changes = replace(removing(2, 2), no_record_survives=True)

    command = f"pic up --acknowledge {changes.digest}"
    assert says(refusal(changes), 2, "h0.lan", "h1.lan", V4, command)


def test_removed_records_alone_are_not_refused() -> None:
    guard.check_run(removing(99, 100), Settings())


def test_an_acknowledgement_covers_only_its_own_records() -> None:
    changes = replace(removing(6, 6), no_record_survives=True)
    others = replace(removing(7, 7), no_record_survives=True)

    guard.check_run(changes, Settings(acknowledge=changes.digest))
    assert says(refusal(others, acknowledge=changes.digest), changes.digest, others.digest)


def test_created_and_changed_records_leave_the_digest_unchanged() -> None:
    update = RecordUpdate(wanted("b"), live("b", "192.0.2.9"))
    records = RecordChanges(2, 3, (wanted("a"),), (update,), compared=True)

    assert replace(UNCHANGED, records=records).digest == UNCHANGED.digest == "2293fc57d8b0"
    assert removing(1, 3).digest != UNCHANGED.digest
    assert removing(1, 3).digest != removing(2, 3).digest
