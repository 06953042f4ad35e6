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
from pic.report.findings import Finding
from pic.run import stack_config
from pic.settings.parse import Settings, TargetName, parse
from tests.support.api import GATEWAY_API, Api, fill_cluster, ingress, serving, tunnel
from tests.support.doctor_findings import fails, passes, skips
from tests.support.wording import says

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
    return list(contents.examine(transport, stack_config.build("prod", chosen)))


def test_a_cluster_that_serves_its_hosts_passes(api: Api, transport: Transport) -> None:
    other = ingress("blog", "blog.example.com")
    other["spec"]["ingressClassName"] = "nginx"
    fill_cluster(api, [ingress("web", "app.example.com"), other])
    with_organization(api, DOMAIN)

    ingresses, tunnels, domains = findings(transport)

    assert passes(ingresses, "ingresses", 2, 1)
    assert passes(tunnels, "tunnels", "prod/default", "Ready")
    assert passes(domains, "domains", DOMAIN)


def test_a_cluster_whose_ingresses_have_other_classes_gets_advice(
    api: Api, transport: Transport
) -> None:
    other = ingress("blog", "blog.example.com")
    other["spec"]["ingressClassName"] = "nginx"
    fill_cluster(api, [other])

    assert passes(
        findings(transport)[0], "ingresses", 1, 0, "pic plan --all", "keep-your-ingress-controller"
    )


def test_no_tunnel_names_the_targets_if_the_organisation_is_set(
    api: Api, transport: Transport
) -> None:
    fill_cluster(api, [])
    api.set_objects(f"{PANGOLIN}/pangolintunnels")

    _, tunnels, _ = contents.examine(
        transport, stack_config.build("prod", Settings(pangolin_org="home"))
    )

    assert fails(tunnels, "tunnels", "pic:targets", "pangolin-api")


def test_a_cluster_without_tunnels_and_domains_fails(api: Api, transport: Transport) -> None:
    fill_cluster(api, [])
    api.set_objects(f"{PANGOLIN}/pangolintunnels")
    _, tunnels, domains = findings(transport)
    assert fails(tunnels, "tunnels", "PangolinTunnel", contents.describe_tunnel_remedy())
    assert skips([domains], ["domains"], "PangolinOrganization")

    with_organization(api)
    assert fails(findings(transport)[2], "domains", contents.NO_DOMAIN)


def test_a_tunnel_that_hosts_need_is_named_once_for_each_reason(
    api: Api, transport: Transport
) -> None:
    lost = [ingress(f"i{at}", f"h{at}.example.com", tunnel_name="gone") for at in range(3)]
    fill_cluster(api, lost)

    _, found, _ = findings(transport)

    assert found.name == "tunnels"
    assert says(found.message, "prod/i0", "PangolinTunnel", "gone", 2)
    assert found.remedy == Reason.TUNNEL_NOT_FOUND.advice.remedy


def test_a_host_without_a_verified_domain_is_named(api: Api, transport: Transport) -> None:
    fill_cluster(api, [ingress("web", "app.example.net")])
    with_organization(api, DOMAIN)

    found = findings(transport)[2]

    assert (found.name, found.result.value) == ("domains", "fail")
    assert "prod/web" in found.message
    assert found.remedy == Reason.DOMAIN_NOT_VERIFIED.advice.remedy


def test_a_stack_without_the_operator_needs_no_tunnels(api: Api, transport: Transport) -> None:
    fill_cluster(api, [ingress("web", "app.example.com")])
    settings = Settings(targets=(TargetName.PANGOLIN_API,))

    ingresses, *others = findings(transport, settings)

    assert passes(ingresses, "ingresses", 1)
    assert skips(others, ["tunnels", "domains"], "pic:targets", "pangolin")


def test_a_cluster_that_cannot_be_read_fails_one_check(api: Api, transport: Transport) -> None:
    api.refuse(f"{NETWORKING}/ingresses", 500, "ill")

    first, *others = findings(transport)

    assert (first.name, first.result.value) == ("ingresses", "fail")
    assert skips(others, contents.CHECKS[1:])


def test_each_entry_of_the_gateways_needs_a_gateway(api: Api, transport: Transport) -> None:
    fill_cluster(api, [])
    api.set_objects(f"{GATEWAY_API}/gateways", gateway())

    def of_gateways(entries: str, **others) -> list[Finding]:
        settings, _ = parse({"sources": "httproute", "gateways": entries, **others}, {})
        return [it for it in findings(transport, settings) if it.name == "gateways"]

    public, typo = of_gateways("*/public,edge/typo")
    (empty,) = of_gateways("")

    assert passes(public, "gateways", "edge/public", "routes")
    assert fails(typo, "gateways", "edge/typo", contents.describe_gateway_remedy())
    assert fails(empty, "gateways", "pic:gateways", contents.describe_gateway_remedy())
    (local,) = of_gateways("", targets="pangolin,pihole")
    assert passes(local, "gateways", "pic:gateways")
