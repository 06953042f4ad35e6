"""Tests to which Service an import joins a target, and when it calls a host forgotten."""

import pytest

from tests.support.homelab import CONTROLLER, GATEWAY, OFFICE, WEB
from tests.support.wording import says

LOAD_BALANCER = "192.168.7.40"


def media(lab):
    body = lab.service("red", "api", clusterIP="10.43.0.12", type="LoadBalancer")
    body["status"] = {"loadBalancer": {"ingress": [{"ip": LOAD_BALANCER}]}}


@pytest.mark.parametrize("address", ["api.red.svc", "api.red", "10.43.0.12", LOAD_BALANCER])
def test_at_a_named_site_an_address_becomes_its_service_and_nothing_is_held(lab, address):
    media(lab)
    row = lab.resource("a", {"ip": address, "port": 80})

    entry = lab.proposed("--site", "Home")["a"]
    result = lab.move("--site", "Home")

    assert (entry["leadsTo"], entry["outcome"]) == (["→ Service red/api:80 at site Home"], "equal")
    assert entry["changes"] == [f"{address} becomes api.red.svc.cluster.local"]
    assert (result.code, lab.addresses(row)) == (0, ["api.red.svc.cluster.local:80"])


@pytest.mark.parametrize("address", ["api.red", "10.43.0.12", LOAD_BALANCER])
@pytest.mark.parametrize("has_stack", [False, True])
def test_at_any_other_site_the_address_is_kept(lab, address, has_stack):
    media(lab)
    lab.resource("b", WEB | {"siteId": OFFICE})
    row = lab.resource("a", {"ip": address, "port": 80})
    if has_stack:
        lab.project(defaultTunnel="home")

    report = lab.proposed()
    result = lab.move()

    assert (report["a"]["outcome"], report.document["sites"]) == ("equal", ["office"])
    assert (result.code, lab.addresses(row)) == (0, [f"{address}:80"])
    assert row["niceId"].startswith("pic-")


def test_each_site_that_is_named_or_has_evidence_is_written_into_the_settings(lab):
    lab.resource("a", WEB)
    lab.resource("b", {"ip": "web.red", "port": 80})
    lab.resource("c", {"ip": "web.red", "port": 80, "siteId": OFFICE})

    both = lab.proposed("--site", "office", "--site", "home")

    assert both.document["settings"]["clusterSites"] == "home,office"
    assert lab.proposed().document["settings"]["clusterSites"] == "home"


@pytest.mark.parametrize("address", ["api", "octopi.red"])
def test_a_name_that_is_no_service_stays_as_it_is_and_is_not_forgotten(lab, address):
    media(lab)
    row = lab.resource("a", {"ip": address, "port": 80})

    entry = lab.proposed("--site", "home")["a"]
    lab.move("--site", "home")

    assert (entry["flaws"], entry["outcome"]) == ([], "equal")
    assert lab.addresses(row) == [f"{address}:80"]


def test_a_name_in_another_cluster_domain_is_not_respelt(lab):
    lab.resource("a", WEB | {"ip": "web.red.svc.k8s.lan"})

    assert says(lab.proposed()["a"]["reason"], "clusterDomain=k8s.lan")
    assert lab.proposed("--config", "clusterDomain=k8s.lan")["a"]["outcome"] == "equal"


def test_a_host_is_forgotten_only_if_all_that_it_leads_to_is_gone_from_this_cluster(lab):
    gone = {"ip": "gone.red.svc", "port": 80}
    lab.ingress("red/b", "b", service="gone")
    lab.route("red/c", "c", service="gone")
    for word, target in {"a": gone, "b": CONTROLLER, "c": GATEWAY}.items():
        lab.resource(word, target)
    lab.resource("d", gone, WEB)
    lab.resource("e", gone | {"siteId": OFFICE})
    lab.resource("f", {"ip": "192.0.2.7", "port": 80})
    lab.resource("g")

    report = lab.proposed()

    assert [it for it in "abcdefg" if report[it]["flaws"]] == [*"abc"]


def test_a_service_of_a_namespace_that_the_stack_does_not_read_is_not_called_gone(lab):
    lab.project(namespaces=["blue"])
    lab.resource("a", WEB)

    assert lab.proposed()["a"]["flaws"] == []


def test_a_proxy_serves_the_routes_of_the_host_header(lab):
    lab.ingress("blue/inner", "inner")
    lab.resource("a", CONTROLLER, columns={"setHostHeader": "inner.example.com"})

    entry = lab.proposed()["a"]

    assert entry["leadsTo"][1:] == ["then Ingress blue/inner: / → Service blue/web"]
    assert entry["outcome"] == "stays"


def test_a_private_resource_is_no_evidence_for_its_site(lab):
    lab.private("vpn")

    assert lab.proposed().document["sites"] == []
