"""Tests that an address has one spelling, whichever spelling was stored."""

import io
from dataclasses import replace
from ipaddress import ip_network

import pytest

from pic.backend import state
from pic.core.ip_addresses import format_ip, normalise_ip
from pic.model.access_control import rule_values
from pic.model.access_control.access import parse_rule
from pic.model.register import RecordEntry
from pic.model.resource_types import RECORD_TYPE
from pic.model.resources import LiveRecord
from pic.settings.parse import parse
from pic.snapshot import register, snapshot_file
from pic.snapshot.assemble import RawSnapshot
from pic.targets.pihole.provider import resource
from tests.support import memories, states
from tests.support.api import config_maps_of
from tests.support.tenants import PIHOLE, STACK, cluster, ingress, plan, settled

ADDRESS, NETWORK = "::ffff:1.2.3.4", "::ffff:102:300/120"
HOST, RECORD = "nas.lan", "nas.lan/AAAA"
SETTINGS = settled(targets=PIHOLE, pihole_target_ip="192.0.2.1")
each_address = pytest.mark.parametrize("address", [ADDRESS, "::ffff:102:304"])
each_network = pytest.mark.parametrize("network", [NETWORK, "::ffff:1.2.3.0/120"])


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("0:0:0:0:0:FFFF:102:304", "::ffff:1.2.3.4"),
        ("::ffff:0:0", "::ffff:0.0.0.0"),
        ("::ffff:102:304%eth0", "::ffff:1.2.3.4%eth0"),
        ("64:ff9b::1.2.3.4", "64:ff9b::102:304"),
        ("2001:0DB8::1", "2001:db8::1"),
        ("1.2.3.4", "1.2.3.4"),
        ("no:address", "no:address"),
    ],
)
def test_an_address_has_one_spelling(text: str, expected: str) -> None:
    assert normalise_ip(text) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("::ffff:192.168.0.0/112", "::ffff:c0a8:0/112"),
        ("::ffff:0.0.0.0/96", "::ffff:0:0/96"),
        ("::/0", "::/0"),
        ("10.0.0.0/8", "10.0.0.0/8"),
    ],
)
def test_a_network_has_one_spelling(text: str, expected: str) -> None:
    assert format_ip(ip_network(text)) == expected


@each_address
def test_an_annotated_and_a_stored_rule_have_the_same_address(address: str) -> None:
    assert rule_values.parse_ip(address) == parse_rule(f"deny ip {address}").value == ADDRESS


@each_network
def test_an_annotated_and_a_stored_rule_have_the_same_range(network: str) -> None:
    assert rule_values.parse_cidr(network) == parse_rule(f"deny cidr {network}").value == NETWORK


@each_address
def test_the_settings_have_one_spelling(address: str) -> None:
    settings, _ = parse({"ingressStatus": address, "piholeAllowAddresses": [address]}, {})

    assert settings.ingress_status == ADDRESS
    assert settings.pihole_allow_addresses == ("::ffff:102:304/128",)


@each_address
def test_a_planned_record_has_one_spelling(address: str) -> None:
    annotations = {"pihole.io/register": "true", "pihole.io/target-ip": f"1.2.3.4,{address}"}
    source = replace(ingress(HOST), annotations=annotations)

    planned = plan(cluster([source], records=()), SETTINGS)

    assert [record.ip for record in planned.records] == ["1.2.3.4", ADDRESS]


@each_address
def test_the_register_is_read_in_either_spelling(address: str) -> None:
    stored = config_maps_of(memories.register(records=[RecordEntry(RECORD, address, "prod")]))

    assert register.read(stored)[STACK].records[RECORD].ip == ADDRESS


@each_address
def test_the_state_is_read_in_either_spelling(address: str) -> None:
    [record] = (entry for entry in states.OF_PIC if entry["type"] == RECORD_TYPE)
    stored = {**record, "id": RECORD, "outputs": {"host": HOST, "ip": address}}

    parsed = state.parse(states.export(states.stack(), states.PIHOLE, stored))

    assert parsed.records[RECORD].ip == ADDRESS


@each_address
def test_a_snapshot_file_is_read_in_either_spelling(address: str) -> None:
    raw = RawSnapshot({"Ingress": []}, "cluster-1", records=(LiveRecord(HOST, address, ours=True),))
    file = io.BytesIO(snapshot_file.render(raw, SETTINGS).encode())

    parsed = snapshot_file.read("-", SETTINGS, file)

    assert parsed.records == (LiveRecord(HOST, ADDRESS, ours=True),)


@each_address
def test_the_provider_sees_no_change_in_either_spelling(address: str) -> None:
    stored = {"host": HOST, "ip": address}

    inputs, _ = resource.check_inputs(stored)

    assert inputs == {"host": HOST, "ip": ADDRESS}
    assert list(resource.find_differences(stored, inputs)) == []


@each_address
def test_the_provider_finds_an_interrupted_update_in_either_spelling(address: str) -> None:
    old, new = LiveRecord(HOST, ADDRESS, ours=True), LiveRecord(HOST, "fd00::1", ours=True)

    assert resource.find_live([old, new], old.key, address, legacy=False) == new
