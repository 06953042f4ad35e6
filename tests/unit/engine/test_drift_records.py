"""Tests which DNS records differ from the last deployment."""

from pic.backend.state import StackState, StateRecord
from pic.engine import drift
from pic.engine.drift import Drift, DriftedRecord, DriftKind
from pic.model.resources import LiveRecord
from pic.targets.pihole.live import select_own_records
from tests.support.wording import says

V4, V6, OTHER = "192.0.2.1", "2001:db8::1", "192.0.2.9"

MISSING = DriftedRecord("gone.lan", DriftKind.MISSING, V4)
MOVED = DriftedRecord("tv.lan", DriftKind.CHANGED, V4, (OTHER,))
UNTRACKED = DriftedRecord("web.lan", DriftKind.UNTRACKED, None, (V6,))


def make_state(*records: tuple[str, str]) -> StackState:
    entries = {f"{host}/{ip}": StateRecord("urn", host, ip) for host, ip in records}
    return StackState(records=entries)


def own_record(host: str, ip: str = V4) -> LiveRecord:
    return LiveRecord(host, ip, ours=True)


def compared(state, records, *, marked=True):
    return drift.find_records(state, select_own_records(state, records, marked=marked))


def test_records_as_declared_and_records_of_others_do_not_differ() -> None:
    records = (own_record("web.lan"), own_record("web.lan", V6), LiveRecord("nas.lan", V4))

    assert compared(make_state(("web.lan", V4), ("web.lan", V6)), records) == ()


def test_without_a_reading_of_pihole_no_record_differs() -> None:
    assert drift.find_records(make_state(("web.lan", V4)), None) == ()


def test_missing_changed_and_untracked_records_are_sorted_by_host_and_family() -> None:
    records = (own_record("web.lan", V6), own_record("web.lan"), own_record("tv.lan", OTHER))
    state = make_state(("web.lan", V4), ("tv.lan", V4), ("gone.lan", V4))

    assert compared(state, records) == (MISSING, MOVED, UNTRACKED)


def test_a_second_address_next_to_the_declared_one_is_a_change() -> None:
    records = (own_record("tv.lan"), own_record("tv.lan", OTHER))

    assert compared(make_state(("tv.lan", V4)), records) == (
        DriftedRecord("tv.lan", DriftKind.CHANGED, V4, (V4, OTHER)),
    )


def test_without_markers_the_records_of_the_state_are_ours() -> None:
    records = (LiveRecord("web.lan", V4), LiveRecord("nas.lan", V4))

    assert compared(make_state(("web.lan", V4)), records, marked=False) == ()


def test_a_record_of_an_earlier_version_is_ours_if_the_state_has_it() -> None:
    records = [LiveRecord(host, V4, ours=True, legacy=True) for host in ("web.lan", "nas.lan")]

    assert compared(make_state(("web.lan", V4)), records) == ()
    assert compared(make_state(("gone.lan", V4)), records) == (MISSING,)


def test_drift_as_text_is_one_line_for_each_record() -> None:
    text = drift.format_text(Drift(records=(MISSING, MOVED, UNTRACKED)))

    missing, moved, untracked = text.splitlines()
    assert says(missing, "gone.lan", "192.0.2.1")
    assert says(moved, "tv.lan", "192.0.2.1", "192.0.2.9")
    assert says(untracked, "web.lan", "2001:db8::1")


def test_drift_as_json_has_the_records() -> None:
    assert drift.as_json(Drift(records=(MOVED, UNTRACKED))) == {
        "version": 1,
        "drift": [],
        "records": [
            {"host": "tv.lan", "kind": "changed", "declared": V4, "live": [OTHER]},
            {"host": "web.lan", "kind": "untracked", "declared": None, "live": [V6]},
        ],
    }
