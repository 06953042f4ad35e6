"""Tests the notice about records that are no longer on a line of pic."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from pic.model.register import RecordEntry
from pic.model.resources import Record
from pic.planning.decision_log import DecisionLog
from pic.planning.dns.records import report_lost_records
from pic.planning.ownership.owner_kinds import Ownership
from pic.targets.pihole.client import hosts_lines
from tests.support.memories import register
from tests.support.tenants import PIHOLE, cluster, plan, settled

RULES = hosts_lines.make_rules("c1", "s1")


@pytest.mark.parametrize(
    ("line", "is_edited"),
    [
        (f"a.lan mine.lan # {RULES.marker}", True),
        (f"a.lan b.lan mine.lan # {RULES.marker}*2", True),
        (f"a.lan b.lan # {RULES.marker}*3", False),
        ("a.lan b.lan # k8s:c1.s2*2", False),
    ],
)
def test_a_line_with_an_added_name_is_reported(line, is_edited):
    records = hosts_lines.parse_records([f"192.0.2.1 {line}"], RULES)
    stored = register(records=[RecordEntry("a.lan/A", "192.0.2.1", "prod")])

    planned = plan(cluster((), (), stored, records=records), settled(targets=PIHOLE))

    assert ("RecordLineEdited" in {it.reason for it in planned.notices}) == is_edited


@pytest.mark.parametrize(("failed", "is_lost"), [({}, True), ({"a.lan/A": "403"}, False)])
def test_a_record_that_was_rejected_is_not_lost(failed, is_lost):
    stored = register(records=[RecordEntry("a.lan/A", "192.0.2.1", "prod")])
    snapshot = replace(cluster((), (), stored, records=()), failures={"pic.prod": failed})
    memory = SimpleNamespace(stored=stored, ownership=Ownership("pic.prod"))
    request = SimpleNamespace(memory=memory, snapshot=snapshot, settings=settled(targets=PIHOLE))
    notices = DecisionLog()

    report_lost_records(request, [Record("a.lan", "192.0.2.1", ())], notices)

    assert [it.reason for it in notices.list_notices()] == ["RecordsLost"] * is_lost
