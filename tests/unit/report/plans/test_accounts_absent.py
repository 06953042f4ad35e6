"""Tests that a host counts as exposed only if pic has seen it live."""

import pytest

from pic.model.notices import Ending, HostOutcome, Ref, SourceAccount
from pic.model.plan import Plan
from pic.model.resources import Record
from pic.planning.changes import Changes
from pic.planning.host_views import (
    build_host_views,
    label_absent_hosts,
)
from pic.planning.record_changes import RecordChanges
from pic.report.plans import accounts

RECORD = Record("web.lan", "192.0.2.1", ())
FATE = HostOutcome("web.lan", Ending.EXPOSED)
PLAN = Plan(
    records=(RECORD,),
    sources=(SourceAccount(Ref("Ingress", "lab", "web"), FATE.ending, hosts=(FATE,)),),
)


@pytest.mark.parametrize(
    ("records", "failed", "states", "is_empty"),
    [
        (RecordChanges(compared=True), {}, [], False),
        (RecordChanges(compared=False), {}, ["unknown"], False),
        (RecordChanges(compared=True, created=(RECORD,)), {}, ["planned"], True),
        (RecordChanges(compared=True, created=(RECORD,)), {"web.lan/A": "403"}, ["failed"], True),
    ],
)
def test_a_dns_record_is_as_pihole_has_it(records, failed, states, is_empty):
    changes = Changes("pic.prod", "cluster-1", records=records, failed=failed)
    absent = label_absent_hosts(build_host_views(PLAN, changes))

    assert [it["state"] for it in accounts.serialise_unexposed_hosts(PLAN, changes)] == states
    assert bool(accounts.describe_none_exposed(PLAN.sources, absent)) is is_empty


@pytest.mark.parametrize("lacks_record", [True, False])
def test_a_held_name_counts_as_exposed_only_with_a_record(lacks_record):
    outcome = HostOutcome("web.lan", Ending.HELD, lacks_record=lacks_record)
    source = SourceAccount(Ref("Ingress", "lab", "web"), Ending.HELD, hosts=(outcome,))

    assert bool(accounts.describe_none_exposed([source])) is lacks_record
