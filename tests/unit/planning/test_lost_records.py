"""Tests the notice about records that are no longer on a line of pic."""

import pytest

from pic.core.register import RecordEntry
from pic.pihole import hosts_lines
from tests.support.memories import register
from tests.support.tenants import PIHOLE, cluster, plan, settled

RULES = hosts_lines.rules_for("c1", "s1")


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
    records = hosts_lines.records([f"192.0.2.1 {line}"], RULES)
    stored = register(records=[RecordEntry("a.lan/A", "192.0.2.1", "prod")])

    planned = plan(cluster((), (), stored, records=records), settled(targets=PIHOLE))

    assert ("RecordLineEdited" in {it.reason for it in planned.notices}) == is_edited
