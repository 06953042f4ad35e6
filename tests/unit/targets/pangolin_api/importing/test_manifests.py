"""Tests how much of an object its manifest has. kubectl prunes what it has applied before."""

import pytest

from tests.histories.objects import PREFIX
from tests.support.homelab import CONTROLLER, GATEWAY, LAST_APPLIED, WEB, commands
from tests.support.wording import says

OPTED = {f"{PREFIX}enabled": "true", f"{PREFIX}sso": "false"}
BY_KUBECTL = [
    {"annotations": {"team": "shop", LAST_APPLIED: "{}"}},
    {"annotations": {"team": "shop"}, "managedFields": [{"manager": "kubectl"}]},
    {"annotations": {"team": "shop"}, "managedFields": [{"manager": "pic-import"}]},
]


def test_an_object_of_another_manager_gets_only_the_annotations(lab):
    metadata = lab.ingress("red/a", "a")["metadata"]
    metadata |= {"annotations": {"team": "shop"}, "managedFields": [{"manager": "helm"}]}
    lab.resource("a", CONTROLLER)

    assert lab.proposed().document["manifests"] == [
        {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "Ingress",
            "metadata": {"name": "a", "namespace": "red", "annotations": OPTED},
        }
    ]


@pytest.mark.parametrize("metadata", BY_KUBECTL, ids=["client side", "server side", "an import"])
def test_an_object_that_kubectl_has_applied_is_whole(lab, metadata):
    body = lab.ingress("red/a", "a")
    body["metadata"] |= metadata | {"labels": {"app": "shop"}}
    body["status"] = {"loadBalancer": {}}
    lab.resource("a", CONTROLLER)

    (manifest,) = lab.proposed().document["manifests"]

    assert manifest == {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {
            "name": "a",
            "namespace": "red",
            "labels": {"app": "shop"},
            "annotations": {"team": "shop", **OPTED},
        },
        "spec": body["spec"],
    }


def test_a_whole_route_with_the_value_of_a_header_is_left_to_the_user(lab):
    lab.project(gateways=[{"gateway": "gates/public", "target": "gateway"}], sources="httproute")
    body = lab.route("red/a", "a")
    body["metadata"]["annotations"][LAST_APPLIED] = "{}"
    change = {"set": [{"name": "X-Team", "value": "top-secret"}]}
    filters = [{"type": "RequestHeaderModifier", "requestHeaderModifier": change}]
    body["spec"]["rules"][0]["filters"] = filters
    lab.resource("a", GATEWAY)

    report = lab.proposed()

    assert "top-secret" not in str(report.document)
    assert says(report["a"]["reason"], "HTTPRoute red/a")

    body["metadata"]["annotations"] |= OPTED

    assert lab.proposed().document["manifests"] == []
    assert [it[1] for it in commands(lab.imported().out)] == ["init", "up"]


def test_an_ingress_with_a_key_in_an_annotation_is_opted_in_by_another(lab):
    secret = {"gethomepage.dev/widget.key": "top-secret", LAST_APPLIED: "{}"}
    lab.ingress("red/a", "a")["metadata"]["annotations"] = secret
    lab.resource("a", CONTROLLER)

    report = lab.proposed()

    assert "top-secret" not in str(report.document)
    assert report["a"]["outcome"] == "equal"
    assert [it["spec"]["rules"] for it in report.document["manifests"]] == [
        [{"host": "a.example.com"}]
    ]


def test_a_reverted_annotation_of_a_gateway_exposes_no_other_route(lab):
    lab.route("red/a", "a")
    lab.route("red/b", "b")
    lab.resource("a", GATEWAY)
    assert lab.move().code == 0

    lab.install_gateway()
    lab.deploy()

    assert [it["host"] for it in lab.proposed().document["resources"]] == ["a.example.com"]


def test_one_manifest_has_all_ports_of_a_service_with_those_that_it_had(lab):
    lab.project(portPolicy={"red": ["tcp:2000"]})
    lab.service("red", "web", {"annotations": {f"{PREFIX}tcp-ports": "2000:80"}})
    lab.deploy()
    for host, port in {"tcp:15432": 5432, "tcp:15433": 5433, "udp:15353": 53}.items():
        lab.resource(host, WEB | {"port": port})

    (manifest,) = lab.proposed().document["manifests"]

    assert manifest["metadata"]["annotations"] == {
        f"{PREFIX}tcp-ports": "2000:80, 15432:5432, 15433:5433",
        f"{PREFIX}udp-ports": "15353:53",
    }
    assert lab.move().code == 0
    assert set(lab.proposed().outcomes.values()) == {"managed"}


@pytest.mark.parametrize(("dormant", "forces"), [({}, False), ({"sso": "true"}, True)])
def test_kubectl_is_forced_only_if_an_annotation_gets_another_value(lab, dormant, forces):
    lab.ingress("red/a", "a", **dormant)
    lab.resource("a", CONTROLLER)

    _, apply, *_ = commands(lab.imported().out)

    assert ("--force-conflicts" in apply) is forces
