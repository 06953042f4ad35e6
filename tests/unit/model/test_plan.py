"""The names that the values of a plan have in Pulumi."""

import pytest

from pic.model import serialise
from pic.model.notices import Notice, Reason
from pic.model.resource_types import RECORD_TYPE
from pic.model.resources import LiveRecord, Record, make_record_id
from tests.support.tenants import in_pangolin, live


def test_the_type_of_a_record_is_the_one_that_existing_states_hold() -> None:
    assert RECORD_TYPE == "pihole:index:DnsRecord"


@pytest.mark.parametrize(("ip", "identifier"), [("10.0.0.1", "a.lan/A"), ("fe80::1", "a.lan/AAAA")])
def test_a_planned_and_a_live_record_of_a_host_and_family_have_one_id(
    ip: str, identifier: str
) -> None:
    assert make_record_id(Record("a.lan", ip, ())) == identifier
    assert make_record_id(LiveRecord("a.lan", ip)) == identifier


def test_a_text_names_the_host_of_a_resource_without_an_object_and_json_keeps_its_key():
    resource = in_pangolin(live("a.example.com"))
    notice = Notice(Reason.HELD, resource.about, "")

    assert "a.example.com" in notice.about.title
    assert resource.name not in notice.about.title
    assert serialise.dump_notice(notice)["object"] == {
        "kind": "PangolinResource",
        "namespace": "prod",
        "name": resource.name,
    }
