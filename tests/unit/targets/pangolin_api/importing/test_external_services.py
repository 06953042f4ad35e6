"""Tests the objects and settings with which an address moves as it is."""

import pytest

from tests.support.homelab import OFFICE, WEB, commands
from tests.support.wording import says

NAS = {"ip": "nas.lan", "port": 5000}
NODE = {"ip": "192.168.1.5", "port": 30053}


def objects(report):
    found = [(it["kind"], *it["metadata"].values()) for it in report.document["manifests"]]
    return [f"{kind} {'/'.join(reversed(rest[:2]))}" for kind, *rest in found]


def test_hosts_and_ports_move_into_one_namespace_with_exactly_their_entries(lab):
    rows = [lab.resource("a", NAS), lab.resource("b", NAS | {"port": 5001, "siteId": OFFICE})]
    rows.append(lab.resource("udp:15353", NODE))

    report = lab.proposed()

    assert objects(report) == [
        "Namespace pic-external",
        "Service pic-external/pangolin-nas-lan",
        "Ingress pic-external/pangolin-a.example.com",
        "Ingress pic-external/pangolin-b.example.com",
        "Service pic-external/pangolin-udp-15353",
    ]
    entries = ["nas.lan:5000", "nas.lan:5001", "192.168.1.5:30053"]
    assert report.setting("addressPolicy") == {"pic-external": entries}
    assert "allowExternalName" not in report.document["settings"]
    assert lab.move().code == 0
    assert [address for it in rows for address in lab.addresses(it)] == entries
    assert set(lab.proposed().outcomes.values()) == {"managed"}


def test_the_user_chooses_the_namespace_and_an_existing_one_gets_no_manifest(lab):
    lab.resource("a", NAS)

    report = lab.proposed("--namespace", "blue")

    assert objects(report) == [
        "Service blue/pangolin-nas-lan",
        "Ingress blue/pangolin-a.example.com",
    ]
    assert "blue" in commands(lab.imported("--namespace", "blue").out)[0]


def test_a_host_that_also_leads_to_a_service_uses_its_namespace(lab):
    lab.resource("a", WEB, NAS | {"path": "/files", "pathMatchType": "exact"})

    report = lab.proposed()

    assert report["a"]["outcome"] == "equal"
    assert report.setting("addressPolicy") == {"red": ["nas.lan:5000"]}


def test_a_tenant_cannot_draw_an_address_into_its_namespace(lab):
    lab.service("red", "nas", type="ExternalName", externalName="nas.lan")
    lab.resource("a", NAS)

    assert lab.proposed().setting("addressPolicy") == {"pic-external": ["nas.lan:5000"]}


def test_no_service_is_overwritten_and_no_two_addresses_share_one(lab):
    lab.service("blue", "pangolin-nas-lan")
    lab.resource("a", NAS)
    lab.resource("b", NAS | {"ip": "nas-lan"})

    services = [it for it in objects(lab.proposed("--namespace", "blue")) if "Service" in it]

    assert services == ["Service blue/pangolin-nas-lan-2", "Service blue/pangolin-nas-lan-3"]


def test_a_stack_that_allows_every_name_needs_entries_only_for_ip_addresses(lab):
    lab.project(allowExternalName=True, addressPolicy={"blue": ["10.0.0.1:80"]})
    lab.resource("a", NAS)
    lab.resource("b", NODE)

    expected = {"blue": ["10.0.0.1:80"], "pic-external": ["192.168.1.5:30053"]}
    assert lab.proposed().setting("addressPolicy") == expected


def test_a_namespace_that_the_stack_does_not_read_is_not_proposed(lab):
    lab.project(namespaces=["blue"])
    lab.resource("a", NAS)

    assert says(lab.proposed()["a"]["reason"], "--namespace")
    assert lab.proposed("--namespace", "blue")["a"]["outcome"] == "equal"


@pytest.mark.parametrize("address", ["my_box", "fd00::5"])
def test_an_address_that_kubernetes_refuses_gets_no_manifest(lab, address):
    lab.resource("a", NAS | {"ip": address})

    report = lab.proposed()

    assert report.document["manifests"] == []
    assert says(report["a"]["reason"], address)


def test_a_health_check_at_another_port_needs_an_entry_of_its_own(lab):
    check = {"hcEnabled": True, "hcHostname": "nas.lan", "hcPort": 9000, "hcInterval": 30}
    lab.resource("a", NAS | check | {"hcMode": "tcp"})
    assert lab.proposed().setting("addressPolicy") == {
        "pic-external": ["nas.lan:5000", "nas.lan:9000"]
    }
    assert lab.move().code == 0

    backend = {"class_name": "pangolin", "service": "pangolin-nas-lan"}
    body = lab.ingress("pic-external/b", "b", health_check_port="22", **backend)
    body["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]["port"]["number"] = 5000
    result = lab.deploy()

    assert "nas.lan:22" in result.out + result.err
    assert [it["fullDomain"] for it in lab.server.store.resources.values()] == ["a.example.com"]
