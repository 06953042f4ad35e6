"""An import writes what a person would write, and pic's own resources prove nothing of a site."""

import pytest
import yaml

from tests.support.facts import mentions
from tests.support.homelab import CONTROLLER, HOME, LAST_APPLIED, OFFICE, WEB, Homelab

SHORT_NAME = {"ip": "web.red", "port": 80}
NAS = {"ip": "192.168.1.20", "port": 5000}


@pytest.fixture
def lab(tmp_path):
    return Homelab(tmp_path)


def read_config(lab):
    return yaml.safe_load((lab.folder / "stacks/Pulumi.prod.yaml").read_text())["config"]


def test_a_take_over_stays_held_after_pic_has_created_a_host_at_its_site(lab):
    lab.project(takeOver=["a.example.com"])
    row = lab.resource("a", SHORT_NAME)
    for word in "ab":
        lab.ingress(f"red/{word}", word, class_name="pangolin")

    assert [lab.deploy().code, lab.deploy().code] == [8, 8]
    assert lab.addresses(row) == ["web.red:80"]


def test_an_import_keeps_an_address_beside_a_resource_of_any_stack(lab):
    lab.resource("a", SHORT_NAME)
    lab.resource("b", WEB, columns={"niceId": "pic-other"})

    report = lab.proposed()

    assert (report.document["sites"], report["a"]["changes"]) == ([], [])
    assert "clusterSites" not in report.document["settings"]
    assert report["b"]["leadsTo"] == ["→ Service red/web:80 at site Home"]


def test_a_site_stays_known_after_its_evidence_has_moved(lab):
    lab.resource("a", WEB)
    lab.move()
    row = lab.resource("b", SHORT_NAME)

    assert (lab.move().code, lab.addresses(row)) == (0, [f"{WEB['ip']}:80"])


def test_the_sites_of_the_stack_keep_their_spelling(lab):
    lab.server.store.sites[HOME]["name"] = "Home, attic"
    lab.project(clusterSites=["Home, attic"])
    lab.resource("a", WEB)
    lab.resource("b", WEB | {"siteId": OFFICE}, enabled=False)

    lab.move()

    assert read_config(lab)["pic:clusterSites"] == ["Home, attic", "office"]


def test_a_disabled_host_stays_as_it_is(lab):
    row = lab.resource("a", WEB, enabled=False)
    lab.resource("b", WEB)
    before = dict(row)

    assert mentions(lab.proposed()["a"]["reason"], "disabled")
    assert (lab.move().code, row) == (0, before)


@pytest.mark.parametrize(
    ("name", "written"),
    [
        ("K3s Cluster", "K3s Cluster"),
        ("Ann's NAS (attic)", "Ann's NAS (attic)"),
        ("Berlin/Küche", "Berlin/Küche"),
        ("123", "123"),
        ("[old]", '"[old]"'),
        ("Home", "office"),
        ("home", "office"),
        ("Berlin, attic", "office"),
    ],
)
def test_a_manifest_has_the_name_of_a_site_if_that_means_only_this_site(lab, name, written):
    lab.server.store.sites[OFFICE]["name"] = name
    lab.resource("a", NAS | {"siteId": OFFICE})

    [annotations] = lab.proposed().annotations("a").values()

    assert annotations["tunnel-name"] == written


@pytest.mark.parametrize(("address", "target"), [("10.43.0.9", "10.43.0.9"), ("None", "db.red")])
def test_the_copy_of_a_service_has_no_assigned_address(lab, address, target):
    addresses = {"clusterIP": address, "clusterIPs": [address]}
    lab.service("red", "db", {"annotations": {LAST_APPLIED: "{}"}}, **addresses)
    lab.resource("tcp:15432", {"ip": target, "port": 5432})

    [manifest] = lab.proposed("--site", "home").document["manifests"]

    del manifest["spec"]["ports"]
    assert manifest["spec"] == (addresses if address == "None" else {})
    assert lab.move("--site", "home").code == 0


def test_the_printed_command_writes_lists_and_maps(lab):
    lab.install_controller()
    lab.ingress("red/a", "a")
    lab.resource("a", CONTROLLER)
    lab.resource("b", NAS)

    assert lab.move().code == 0

    config = read_config(lab)
    assert config["pic:takeOver"] == ["a.example.com", "b.example.com"]
    assert config["pic:hostPolicy"] == {"red": ["a.example.com"], "pic-external": ["b.example.com"]}
    assert config["pic:addressPolicy"] == {"pic-external": ["192.168.1.20:5000"]}
    assert config["pic:controllers"][0]["class"] == "traefik"


def test_a_setting_is_called_replaced_only_if_its_meaning_changes(lab):
    lab.project(hostPolicy={"red": ["a.org"]}, domains=["a.org", "b.org"])
    same = ("--config", 'hostPolicy={"red":["a.org"]}', "--config", "domains=a.org, b.org")

    assert "This replaces" not in lab.pic("init", *same).out
    assert '{"red": ["a.org"]}' in lab.pic("init", "--config", "hostPolicy={}").out
