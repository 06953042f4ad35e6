"""Tests to which Service an import joins a target, and when it calls a host forgotten."""

import pytest

from tests.support.homelab import CONTROLLER, GATEWAY, OFFICE, WEB


@pytest.mark.parametrize(
    "address", ["api.red.svc.cluster.local", "api.red.svc", "api.red", "api", "10.43.0.12"]
)
def test_each_spelling_of_a_service_is_found(lab, address):
    lab.service("red", "api", clusterIP="10.43.0.12")
    lab.resource("a", {"ip": address, "port": 80})

    entry = lab.proposed("--site", "home")["a"]

    assert (entry["leadsTo"], entry["outcome"]) == (["→ Service red/api:80 at site home"], "equal")


def test_the_site_that_names_most_services_is_taken_for_the_cluster(lab):
    lab.resource("a", WEB)
    lab.resource("b", WEB | {"siteId": OFFICE})
    lab.resource("c", WEB | {"siteId": OFFICE})

    guessed, named = lab.proposed(), lab.proposed("--site", "home")

    assert (guessed.document["sites"], guessed["a"]["outcome"]) == (["office"], "stays")
    assert (named.document["sites"], named["a"]["outcome"]) == (["home"], "equal")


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


def test_a_machine_with_an_external_name_is_reached_through_its_service(lab):
    lab.service("red", "nas", type="ExternalName", externalName="nas.example.org")
    lab.resource("a", WEB)
    lab.resource("b", {"ip": "nas.example.org", "port": 80, "siteId": OFFICE})

    report = lab.proposed()

    assert report["b"]["outcome"] == "equal"
    assert report.setting("allowExternalName") is True
