"""Tests which proposals the proof of an import keeps, and the settings that they get."""

import pytest

from pic.core.errors import PangolinError
from pic.targets.pangolin_api import host_reading
from tests.support.homelab import CONTROLLER, GATEWAY, WEB, Homelab, full
from tests.support.wording import says

TRAEFIK = {"class": "traefik", "service": "gates/traefik:443"}


@pytest.fixture
def lab(tmp_path):
    made = Homelab(tmp_path)
    made.install_controller()
    made.install_gateway()
    return made


def test_a_stack_keeps_what_its_settings_have(lab):
    lan = {"class": "lan", "service": "blue/web:443", "trusted": ["blue-auth@kubernetescrd"]}
    lab.project(
        controllers=[lan],
        gateways=["gates/other"],
        sources=["ingress", "httproute"],
        hostPolicy={"blue": ["*.blue.example.com"]},
        portPolicy={"blue": ["tcp:2000-2010"]},
        takeOver=["old.example.com"],
    )
    lab.ingress("red/a", "a")
    lab.route("red/b", "b")
    lab.resource("a", CONTROLLER)
    lab.resource("b", GATEWAY)
    lab.resource("tcp:15432", WEB | {"port": 5432})

    report = lab.proposed()

    assert set(report.outcomes.values()) == {"equal"}
    assert report.setting("controllers") == [lan, TRAEFIK | {"scheme": "https"}]
    assert [it["gateway"] for it in report.setting("gateways")] == ["gates/other", "gates/public"]
    assert report.setting("hostPolicy") == {
        "blue": ["*.blue.example.com"],
        "red": [full("a"), full("b")],
    }
    assert report.setting("portPolicy") == {"blue": ["tcp:2000-2010"], "red": ["tcp:15432"]}
    settings = report.document["settings"]
    assert settings["takeOver"] == "a.example.com,b.example.com,old.example.com,tcp:15432"
    assert "pangolinUrl" not in settings


def test_a_stack_that_has_the_proxies_needs_only_the_site_and_the_take_over(lab):
    gateway = {"gateway": "gates/public", "target": "gateway"}
    lab.project(
        controllers=[TRAEFIK], gateways=[gateway], sources="ingress,httproute", tenants="one"
    )
    lab.ingress("red/a", "a")
    lab.route("red/b", "b")
    lab.resource("a", CONTROLLER)
    lab.resource("b", GATEWAY)

    report = lab.proposed()

    assert report.document["settings"] == {
        "clusterSites": "home",
        "takeOver": "a.example.com,b.example.com",
    }
    assert [it["kind"] for it in report.document["manifests"]] == ["Ingress", "HTTPRoute"]


def test_a_first_host_policy_allows_the_hosts_that_the_stack_has(lab):
    lab.project()
    lab.ingress("blue/own", "own", class_name="pangolin")
    lab.deploy()
    lab.ingress("red/a", "a")
    lab.resource("a", CONTROLLER)

    report = lab.proposed()

    assert report.outcomes == {full("a"): "equal", full("own"): "managed"}
    assert report.setting("hostPolicy") == {"red": [full("a")], "blue": [full("own")]}


def test_a_setting_that_would_wake_a_dormant_opt_in_is_not_proposed(lab):
    lab.project(hostPolicy={"red": ["*.example.com"]})
    lab.route("red/a", "a")
    lab.route("red/internal", "internal", enabled="true")
    lab.resource("a", GATEWAY)
    lab.resource("b", WEB)

    report = lab.proposed()

    assert report.outcomes == {full("a"): "stays", full("b"): "equal"}
    assert "gateways" not in report.document["settings"]
    assert says(report["a"]["reason"], full("internal"))


def test_a_route_with_a_further_host_is_not_opted_in(lab):
    lab.route("red/a", "a", "internal")
    lab.resource("a", GATEWAY)

    assert says(lab.proposed()["a"]["reason"], "HTTPRoute red/a", full("internal"))


def test_hosts_of_one_route_move_only_if_they_have_the_same_access(lab):
    lab.route("red/same", "a", "b")
    lab.route("red/mixed", "c", "d")
    lab.route("red/reversed", "e", "f")
    for word in "abcdef":
        lab.resource(word, GATEWAY, sso=word in "abcf")

    report = lab.proposed()

    assert [report[it]["outcome"] for it in "abcdef"] == [*["equal"] * 2, *["stays"] * 4]
    assert says((report[it]["reason"] for it in "cdef"), "HTTPRoute red/mixed")


def test_the_hosts_that_the_cluster_asks_for_anyway_are_named(lab):
    lab.ingress("blue/new", "new", class_name="pangolin")
    lab.resource("a", WEB)

    assert lab.proposed().document["furtherHosts"] == [full("new")]
    assert full("new") in lab.imported().out


def test_a_host_that_no_setting_can_name_does_not_stop_the_others(lab):
    lab.resource("a", WEB)
    lab.resource("w", WEB, columns={"fullDomain": full("*"), "subdomain": "*", "wildcard": True})

    report = lab.proposed()

    assert report.outcomes == {full("*"): "stays", full("a"): "equal"}
    assert says(report["*"]["reason"], "wildcards")


def test_an_import_after_the_manifests_are_applied_ends_the_move(lab):
    lab.ingress("red/both", "a", "internal")
    lab.route("red/b", "b")
    lab.resource("a", CONTROLLER)
    lab.resource("b", GATEWAY, sso=True)
    lab.resource("c", WEB)
    lab.resource("tcp:15432", WEB | {"port": 5432})
    first = lab.proposed().document

    lab.apply(lab.imported("--output", "yaml").out)

    second = lab.proposed().document
    assert second["settings"] == first["settings"]
    assert second["resources"] == first["resources"]


def test_a_stack_of_an_operator_gets_no_proposal(lab):
    lab.project(targets=["pangolin"], resourceSchema="targets")
    lab.resource("a", WEB)

    assert says(lab.proposed()["a"]["reason"], "pic:targets")


def test_a_server_that_fails_during_the_proof_exits_with_5(lab, monkeypatch):
    def fail(*_):
        raise PangolinError("no answer")

    lab.resource("a", WEB)
    monkeypatch.setattr(host_reading, "fetch_readings", fail)

    result = lab.imported()

    assert (result.code, result.out) == (5, "")
    assert "no answer" in result.err
