"""Tests that the address of a proxy never moves as a plain address."""

import pytest

from tests.support.homelab import OFFICE, WEB
from tests.support.wording import says

NODE = "192.168.1.5"


@pytest.fixture(autouse=True)
def traefik(lab):
    body = lab.cluster.objects["Service", "gates", "traefik"]
    body["spec"]["ports"][1]["nodePort"] = 30443
    body["spec"]["externalIPs"] = ["192.168.1.9"]
    body["status"] = {"loadBalancer": {"ingress": [{"ip": NODE}]}}
    lab.ingress("red/a", "a", "inner")


@pytest.mark.parametrize(
    ("address", "port"), [(NODE, 443), ("10.43.1.1", 443), ("traefik.gates", 443)]
)
def test_at_a_site_without_evidence_the_list_asks_for_it(lab, address, port):
    lab.resource("a", {"ip": address, "port": port, "method": "https", "siteId": OFFICE})

    assert says(lab.proposed()["a"]["reason"], "--site Office")
    assert lab.proposed("--site", "Office")["a"]["outcome"] == "equal"
    assert lab.move("--site", "Office").code == 0


@pytest.mark.parametrize(
    ("address", "port"),
    [
        ("traefik", 443),
        ("envoy", 80),
        ("192.168.1.6", 30443),
        ("192.168.1.9", 443),
        ("inner.example.com", 443),
        ("192.168.1.7", 80),
        ("alias.red.svc", 443),
        ("traefik.gates.svc", 8080),
    ],
    ids=str,
)
def test_any_other_way_to_a_proxy_gets_no_proposal_and_no_advice_that_cannot_help(
    lab, address, port
):
    lab.service("red", "alias", type="ExternalName", externalName="traefik.gates.svc.cluster.local")
    local = lab.ingress("blue/local", "local", class_name="haproxy")
    local["status"] = {"loadBalancer": {"ingress": [{"ip": "192.168.1.7"}]}}
    lab.resource("a", {"ip": address, "port": port})

    entry = lab.proposed("--site", "home")["a"]

    assert "--site" not in entry["reason"]
    assert says(entry["reason"], f"{address}:{port}", "proxy")


def test_another_port_of_a_node_that_has_the_proxy_moves(lab):
    lab.resource("a", {"ip": NODE, "port": 30989})
    lab.resource("b", WEB)

    entry = lab.proposed()["a"]

    assert (entry["leadsTo"], entry["outcome"]) == ([f"→ {NODE}:30989 at site Home"], "equal")
