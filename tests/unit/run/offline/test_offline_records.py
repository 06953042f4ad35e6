"""Files have no status, so a DNS record that follows one has an unknown address."""

import pytest

from tests.support.commits import ingress, stack_file
from tests.support.wording import says

pytestmark = pytest.mark.slow

REGISTER = {"pihole.io/register": "true"}
HEAD = {"apiVersion": "gateway.networking.k8s.io/v1"}
LISTENER = {"name": "web", "port": 80, "protocol": "HTTP"}
ROUTE = HEAD | {
    "kind": "HTTPRoute",
    "metadata": {"name": "wiki", "namespace": "apps", "annotations": REGISTER},
    "spec": {"hostnames": ["wiki.example.com"], "parentRefs": [{"name": "lan"}]},
}


def gateway(name, **spec):
    spec = {"gatewayClassName": "envoy", "listeners": [LISTENER]} | spec
    return HEAD | {"kind": "Gateway", "metadata": {"name": name, "namespace": "apps"}, "spec": spec}


def registered(class_name, **fields):
    body = ingress("wiki", **fields)
    body["metadata"]["annotations"] = REGISTER
    body["spec"]["ingressClassName"] = class_name
    return body


def list_records(report, part):
    return [
        (record["host"], record.get("ip") or record["new"]) for record in report["records"][part]
    ]


@pytest.fixture(autouse=True)
def stack(repo):
    settings = stack_file(
        targets=["pangolin-api", "pihole"],
        piholeUrl="http://127.0.0.1:3",
        sources=["ingress", "httproute"],
    )
    repo.write("stacks/Pulumi.prod.yaml", settings)
    repo.commit()


@pytest.mark.parametrize(
    ("bodies", "proxy"),
    [
        ([registered("traefik")], "IngressClass traefik"),
        ([registered(None)], "the default IngressClass"),
        ([ROUTE, gateway("lan")], "Gateway apps/lan"),
        ([ROUTE], "Gateway apps/lan"),
    ],
)
def test_a_new_record_names_the_proxy_whose_address_it_gets(repo, bodies, proxy):
    for number, body in enumerate(bodies):
        repo.write(f"deploy/{number}.yaml", body)

    report = repo.report()

    assert list_records(report, "created") == [
        ("wiki.example.com", f"unknown (the address of {proxy})")
    ]
    assert report["counts"]["warnings"] == 0


@pytest.mark.parametrize(("address", "shown"), [("status", "unknown"), ("192.0.2.9", "192.0.2.9")])
def test_a_new_record_is_a_change(repo, address, shown):
    repo.write("deploy/wiki.yaml", registered("traefik"))

    result = repo.diff(f"--config=piholeTargetIp={address}", "--expect-no-changes")

    assert result.code == 7
    assert says(result.out, shown)


def test_a_class_that_no_controller_serves_is_still_refused(repo):
    repo.write("deploy/wiki.yaml", registered("pangolin"))

    assert "InvalidTargetIP" in repo.diff().out


def test_a_later_edit_changes_the_record_only_with_another_proxy(repo):
    repo.write("deploy/wiki.yaml", registered("traefik"))
    repo.commit()

    repo.write("deploy/wiki.yaml", registered("traefik", port=81))
    assert repo.diff("--expect-no-changes").code == 0

    repo.write("deploy/wiki.yaml", registered("nginx"))
    assert list_records(repo.report(), "updated") == [
        ("wiki.example.com", "unknown (the address of IngressClass nginx)")
    ]


@pytest.mark.parametrize(
    ("name", "spec", "unreviewed"),
    [
        ("lan", {"addresses": [{"value": "192.0.2.1"}]}, ["lan"]),
        ("lan", {"listeners": [LISTENER | {"port": 81}]}, []),
        ("other", {"addresses": [{"value": "192.0.2.1"}]}, []),
    ],
)
def test_only_the_gateway_of_a_record_may_change_its_address(repo, name, spec, unreviewed):
    for body in (ROUTE, gateway("lan"), gateway("other")):
        repo.write(f"deploy/{body['metadata']['name']}.yaml", body)
    repo.commit()
    repo.write(f"deploy/{name}.yaml", gateway(name, **spec))

    assert [change["name"] for change in repo.report().get("unrendered", ())] == unreviewed
