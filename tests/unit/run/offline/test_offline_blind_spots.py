"""A change that an offline review cannot judge never reads as no change."""

import shutil

import pytest

from tests.support.commits import PREFIX, ingress, stack_file

ROUTE = {
    "apiVersion": "gateway.networking.k8s.io/v1",
    "kind": "HTTPRoute",
    "spec": {
        "parentRefs": [{"name": "public", "namespace": "gates"}],
        "hostnames": ["shop.example.com"],
        "rules": [{"backendRefs": [{"name": "web", "port": 80}]}],
    },
}
GATEWAY = """
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public, namespace: gates}
spec:
  gatewayClassName: any
  listeners:
    - name: web
      port: 80
      protocol: HTTP
      allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {exposed: "yes"}}}}
"""
SERVICE = {"apiVersion": "v1", "kind": "Service", "spec": {"ports": [{"port": 5432}]}}
FOREIGN = {**ingress("shop"), "spec": {**ingress("shop")["spec"], "ingressClassName": "traefik"}}


def annotated(body, annotations):
    return {**body, "metadata": {"name": "shop", "namespace": "apps", "annotations": annotations}}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "annotations", "setting"),
    [
        (ROUTE, {f"{PREFIX}sso": "true"}, "gateways"),
        (FOREIGN, {f"{PREFIX}sso": "true"}, "controllers"),
        (FOREIGN, {"pihole.io/register": "true"}, "targets"),
        (SERVICE, {f"{PREFIX}tcp-ports": "5432"}, "portPolicy"),
    ],
)
def test_an_annotation_that_needs_settings(repo, body, annotations, setting):
    repo.write("deploy/shop.yaml", annotated(body, annotations))
    repo.commit()
    assert repo.diff("--expect-no-changes").code == 0
    repo.write("deploy/shop.yaml", annotated(body, {}))

    result = repo.diff("--expect-no-changes")

    assert result.code == 7
    assert f"Without pic:{setting}" in result.out
    assert "1 change not reviewed" in result.out


def test_a_namespace_whose_labels_are_not_in_the_files(repo):
    gateways = [{"gateway": "gates/public", "target": "routes"}]
    settings = stack_file(sources=["ingress", "httproute"], gateways=gateways)
    repo.write("stacks/Pulumi.prod.yaml", settings)
    repo.write("deploy/gateway.yaml", GATEWAY)
    repo.write("deploy/shop.yaml", annotated(ROUTE, {f"{PREFIX}sso": "true"}))
    repo.commit()
    repo.write("deploy/shop.yaml", annotated(ROUTE, {}))

    assert repo.changes() == {"held": ["shop"]}


@pytest.mark.parametrize("name", ["ingress.yaml", "_helpers.tpl"])
def test_a_template_of_a_chart(repo, name):
    repo.write("deploy/shop/Chart.yaml", "name: shop")
    repo.write(f"deploy/shop/templates/{name}", "{{- if .Values.a }}\na: b\n{{- end }}")
    repo.commit()
    assert repo.diff("--expect-no-changes").code == 0
    repo.write(f"deploy/shop/templates/{name}", "{{- if .Values.b }}\na: b\n{{- end }}")

    assert [it["name"] for it in repo.report()["unrendered"]] == [f"shop/templates/{name}"]


def test_a_stack_file_that_only_one_of_two_whole_folders_has(repo):
    shutil.copytree("deploy", "../copy/deploy")
    repo.write("stacks/Pulumi.prod.yaml", stack_file())

    assert repo.diff("--expect-no-changes", base="../copy", manifests=".").code == 7


def test_a_renamed_folder(repo):
    repo.git("mv", "deploy", "apps")

    assert "add their old path" in repo.report(manifests="apps")["caveat"]
    assert repo.changes("--manifests=deploy", manifests="apps") == {}
