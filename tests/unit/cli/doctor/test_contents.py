"""Tests what the doctor says of the Ingresses, tunnels and base domains of a cluster."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from dev.gateway_api.objects import gateway
from pic.cli.doctor import contents
from pic.cluster import listing
from pic.cluster.listing import NETWORKING, PANGOLIN, Timeouts, Transport
from pic.model.notices import Reason
from pic.report.advice.reasons import ADVICE
from pic.report.findings import Finding, failed, passed, skipped
from pic.run import stack_config
from pic.settings.parse import Settings, TargetName, parse
from tests.support.api import GATEWAY_API, Api, fill_cluster, ingress, serving, tunnel

DOMAIN = "example.com"


@pytest.fixture
def api() -> Iterator[Api]:
    with serving() as server:
        yield server


@pytest.fixture
def transport(api: Api, tmp_path: Path) -> Transport:
    return listing.connect(
        Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}, Timeouts(backoff=0.0)
    )


def organization(*domains: str) -> dict[str, Any]:
    verified = [{"baseDomain": it, "verified": True, "domainId": it} for it in domains]
    return {"metadata": {"namespace": "prod", "name": "org"}, "status": {"domains": verified}}


def with_organization(api: Api, *domains: str) -> None:
    """Let the tunnel of namespace prod belong to an organisation with verified domains."""
    body = tunnel("prod")
    body["spec"] = {"organizationRef": {"name": "org"}}
    api.set_objects(f"{PANGOLIN}/pangolintunnels", body)
    api.set_objects(f"{PANGOLIN}/pangolinorganizations", organization(*domains))


def findings(transport: Transport, settings: Settings | None = None) -> list[Finding]:
    chosen = settings or Settings(tunnel_namespaces=(".",))
    return list(contents.examine(transport, stack_config.of("prod", chosen)))


def test_a_cluster_that_serves_its_hosts_passes(api: Api, transport: Transport) -> None:
    other = ingress("blog", "blog.example.com")
    other["spec"]["ingressClassName"] = "nginx"
    fill_cluster(api, [ingress("web", "app.example.com"), other])
    with_organization(api, DOMAIN)

    assert findings(transport) == [
        passed("ingresses", "2 in the cluster, 1 of them for this stack"),
        passed("tunnels", "prod/default (Ready)"),
        passed("domains", "verified: example.com"),
    ]


def test_a_cluster_whose_ingresses_have_other_classes_gets_advice(
    api: Api, transport: Transport
) -> None:
    other = ingress("blog", "blog.example.com")
    other["spec"]["ingressClassName"] = "nginx"
    fill_cluster(api, [other])

    assert findings(transport)[0] == passed(
        "ingresses",
        "1 in the cluster, 0 of them for this stack",
        "pic plan --all shows why none counts: usually its class is not in pic:ingressClasses",
    )


def test_a_cluster_without_tunnels_and_domains_fails(api: Api, transport: Transport) -> None:
    fill_cluster(api, [])
    api.set_objects(f"{PANGOLIN}/pangolintunnels")
    assert findings(transport)[1:] == [
        failed("tunnels", "there is no PangolinTunnel where pic looks for one", contents.NO_TUNNEL),
        skipped("domains", "there is no PangolinOrganization where pic looks for one"),
    ]

    with_organization(api)
    assert findings(transport)[2] == failed(
        "domains", "no organisation has a verified base domain", contents.NO_DOMAIN
    )


def test_a_tunnel_that_hosts_need_is_named_once_for_each_reason(
    api: Api, transport: Transport
) -> None:
    lost = [ingress(f"i{at}", f"h{at}.example.com", tunnel_name="gone") for at in range(3)]
    fill_cluster(api, lost)

    _, found, _ = findings(transport)

    assert found.name == "tunnels"
    assert found.message.startswith("Ingress prod/i0: PangolinTunnel gone does not exist")
    assert found.message.endswith("(and 2 more like this)")
    assert found.remedy == ADVICE[Reason.TUNNEL_NOT_FOUND].remedy


def test_a_host_without_a_verified_domain_is_named(api: Api, transport: Transport) -> None:
    fill_cluster(api, [ingress("web", "app.example.net")])
    with_organization(api, DOMAIN)

    found = findings(transport)[2]

    assert (found.name, found.verdict.value) == ("domains", "fail")
    assert found.message.startswith("Ingress prod/web: ")
    assert found.remedy == ADVICE[Reason.DOMAIN_NOT_VERIFIED].remedy


def test_a_stack_without_the_operator_needs_no_tunnels(api: Api, transport: Transport) -> None:
    fill_cluster(api, [ingress("web", "app.example.com")])
    settings = Settings(targets=(TargetName.PANGOLIN_API,))

    assert findings(transport, settings) == [
        passed("ingresses", "1 in the cluster, 1 of them for this stack"),
        skipped("tunnels", "pic:targets does not contain pangolin"),
        skipped("domains", "pic:targets does not contain pangolin"),
    ]


def test_a_cluster_that_cannot_be_read_fails_one_check(api: Api, transport: Transport) -> None:
    api.refuse(f"{NETWORKING}/ingresses", 500, "ill")

    first, *others = findings(transport)

    assert (first.name, first.verdict.value) == ("ingresses", "fail")
    assert others == [skipped(name, "the cluster cannot be read") for name in contents.CHECKS[1:]]


def test_each_entry_of_the_gateways_needs_a_gateway(api: Api, transport: Transport) -> None:
    fill_cluster(api, [])
    api.set_objects(f"{GATEWAY_API}/gateways", gateway())

    def of_gateways(entries: str) -> list[Finding]:
        settings, _ = parse({"sources": "httproute", "gateways": entries}, {})
        return [it for it in findings(transport, settings) if it.name == "gateways"]

    assert [*of_gateways("*/public,edge/typo"), *of_gateways("")] == [
        passed("gateways", "edge/public (target: routes)"),
        failed("gateways", "the cluster has no Gateway edge/typo", contents.NO_GATEWAY),
        failed("gateways", "pic:gateways is empty, so no route counts", contents.NO_GATEWAY),
    ]
