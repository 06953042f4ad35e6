"""Tests the records of Pi-hole in a snapshot file."""

import io
import json
from dataclasses import replace
from typing import Any

import pytest

from pic.core.errors import ManifestError, PiholeError
from pic.model import names
from pic.model.read_failures import UnresponsiveTarget
from pic.model.register import choose_bucket
from pic.model.resources import LiveRecord, Maker
from pic.settings.kinds import CONFIG_MAP
from pic.settings.parse import Settings, TargetName
from pic.snapshot import assemble, snapshot_file
from pic.snapshot.assemble import RawSnapshot
from tests.support.wording import says

PIHOLE = Settings(targets=(TargetName.PIHOLE,), pihole_target_ip="192.0.2.1")
NEXT_STEP = "pic snapshot --out FILE"
FIELDS = ("records", "host", "ip", "ours", "alone")
INGRESS = {
    "metadata": {"name": "web", "namespace": "lab", "annotations": {"pihole.io/register": "true"}},
    "spec": {"rules": [{"host": "Web.lan"}]},
}
OURS = LiveRecord("gone.lan", "192.0.2.9", ours=True)
REQUESTED = LiveRecord("web.lan", "192.0.2.8", alone=False)
BY_HAND = LiveRecord("diary.lan", "192.0.2.7")


def raw_snapshot(*records: LiveRecord) -> RawSnapshot:
    return RawSnapshot({"Ingress": [INGRESS]}, "cluster-1", records=records)


def written_and_read(raw: RawSnapshot) -> RawSnapshot:
    text = snapshot_file.render(raw, PIHOLE)
    return snapshot_file.read("-", PIHOLE, io.BytesIO(text.encode()))


def test_a_file_contains_our_records_and_others_for_requested_hosts() -> None:
    text = snapshot_file.render(raw_snapshot(REQUESTED, BY_HAND, OURS), PIHOLE)

    assert '"unanswered": null, "records": [\n' in text
    assert text.splitlines()[1:4] == [
        '{"host": "gone.lan", "ip": "192.0.2.9", "ours": true, "alone": true},',
        '{"host": "web.lan", "ip": "192.0.2.8", "ours": false, "alone": false}',
        '], "objects": {',
    ]
    assert "diary" not in text


def test_a_file_contains_the_records_of_the_register() -> None:
    digit = choose_bucket(BY_HAND.host)
    labels = {names.STACK_LABEL: "pic.prod", names.BUCKET_LABEL: digit}
    data = {"_bucket": "{}", BY_HAND.host: '{"A":{"ip":"192.0.2.7"}}'}
    bucket = {"metadata": {"name": f"pic-prod-{digit}", "labels": labels}, "data": data}
    raw = raw_snapshot(BY_HAND, REQUESTED)
    raw = replace(raw, objects={**raw.objects, CONFIG_MAP: [bucket]})

    registers = assemble.build_snapshot(raw).registers
    text = snapshot_file.render(raw, PIHOLE)

    assert registers is not None
    assert [*registers["pic.prod"].records] == [f"{BY_HAND.host}/A"]
    assert text.splitlines()[1].startswith('{"host": "diary.lan", ')


def test_written_records_can_be_read() -> None:
    assert written_and_read(raw_snapshot(REQUESTED, OURS)).records == (OURS, REQUESTED)
    assert written_and_read(raw_snapshot()).records == ()


def test_without_a_read_of_pihole_a_file_has_no_records() -> None:
    read = written_and_read(replace(raw_snapshot(), records=None))

    assert (read.records, read.unread) == (None, {})


def test_a_file_says_why_pihole_did_not_answer() -> None:
    why = UnresponsiveTarget("http://pi.hole", PiholeError("no answer: check the network"))

    read = written_and_read(replace(raw_snapshot(), records=None, unread={"pihole": why}))

    assert read.records is None
    assert (read.unread["pihole"].url, str(read.unread["pihole"].error)) == (
        "http://pi.hole",
        "no answer: check the network",
    )


def written(**parts: object) -> Any:
    return {**json.loads(snapshot_file.render(raw_snapshot(OURS), PIHOLE)), **parts}


def problem(document: object, settings: Settings = PIHOLE) -> str:
    with pytest.raises(ManifestError) as caught:
        snapshot_file.read("-", settings, io.BytesIO(json.dumps(document).encode()))
    return str(caught.value)


def test_a_file_without_records_is_refused_when_pihole_is_a_target() -> None:
    document = {key: value for key, value in written().items() if key != "records"}

    assert says(problem(document), "stdin", "Pi-hole", NEXT_STEP)


def test_a_file_with_records_is_refused_when_pihole_is_no_target() -> None:
    assert says(problem(written(), Settings()), "Pi-hole")


@pytest.mark.parametrize(
    ("parts", "facts"),
    [
        ({"records": {}}, FIELDS),
        ({"records": [3]}, FIELDS),
        ({"records": [{"host": "a"}]}, FIELDS),
        ({"records": [{"host": "a", "ip": 1, "ours": True, "alone": True}]}, ["records"]),
        ({"unanswered": 3}, ["unanswered", "url", "problem"]),
        ({"unanswered": {"url": "u"}}, ["unanswered", "url", "problem"]),
    ],
)
def test_malformed_records_are_refused(parts: dict[str, object], facts: list[str]) -> None:
    assert says(problem(written(**parts)), "stdin", *facts, NEXT_STEP)


def test_a_file_contains_what_answers_for_requested_hosts() -> None:
    raw = replace(raw_snapshot(REQUESTED), shadows={"web.lan": "nas", "diary.lan": "nas"})

    assert written_and_read(raw).shadows == {"web.lan": "nas"}
    assert written_and_read(raw_snapshot()).shadows == {}


def test_a_file_contains_which_other_pic_made_a_record() -> None:
    other = replace(REQUESTED, maker=Maker.OTHER_STACK)

    assert written_and_read(raw_snapshot(other)).records == (other,)


@pytest.mark.parametrize(
    ("change", "field"),
    [
        ({"shadows": ["nas"]}, "shadows"),
        ({"shadows": {"web.lan": 3}}, "shadows"),
        (
            {"records": [{"host": "a", "ip": "b", "ours": True, "alone": True, "maker": "me"}]},
            "maker",
        ),
    ],
)
def test_other_shadows_and_makers_are_refused(change: dict[str, Any], field: str) -> None:
    assert says(problem({**written(), **change}), field)
