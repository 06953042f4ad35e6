"""The offline review of whole repositories, which have more in them than plain manifests."""

import pytest

from tests.support.commits import ingress

pytestmark = pytest.mark.slow

QUIET = "--expect-no-changes"
FLUX = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nspec: "
ARGO = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nspec: "
INNER = {"shop/kustomization.yaml": "namespace: inner\nresources: [./web.yaml]"}
OF_FLUX = {"ks.yaml": FLUX + "{path: ./deploy/shop, targetNamespace: flux}"}
OF_ARGO = {"app.yaml": ARGO + "{source: {path: deploy/shop}, destination: {namespace: argo}}"}
OVERLAYS = {f"{it}/kustomization.yaml": f"namespace: {it}\nresources: [../shop]" for it in "ab"}


@pytest.mark.parametrize(
    ("files", "namespace"),
    [
        (INNER, "inner"),
        ({**INNER, "kustomization.yaml": "namespace: outer\nresources: [shop]"}, "outer"),
        (OF_FLUX, "flux"),
        (INNER | OF_FLUX, "flux"),
        ({"ks.yaml": FLUX + "{path: deploy/shop}", "kustomization.yaml": "namespace: up"}, "up"),
        (OF_ARGO, "argo"),
        (INNER | OF_ARGO, "inner"),
        (INNER | OVERLAYS, "default"),
        ({"shop/kustomization.yaml": "resources: [., web.yaml, 1]"}, "default"),
    ],
)
def test_an_object_gets_the_namespace_that_its_tool_gives_it(repo, files, namespace):
    for name, content in {**files, "shop/web.yaml": ingress("shop", namespace=None)}.items():
        repo.write(f"deploy/{name}", content)

    assert [it["namespace"] for it in repo.report()["created"]] == [namespace]


@pytest.mark.parametrize(
    "content", ["apiVersion: [", ingress("blog", port=81)], ids=["broken", "twice"]
)
def test_what_cannot_be_read_stops_only_a_branch_that_changes_it(repo, content):
    repo.write("deploy/odd.yaml", content)
    assert "odd.yaml" in repo.error()

    repo.commit()
    assert [it["reason"] for it in repo.report(QUIET)["notices"]] == ["FileSkipped"]
    repo.write("deploy/admin.yaml", ingress("admin"))
    assert repo.changes() == {"held": ["admin"]}

    repo.write("deploy/blog.yaml", "a: [")
    assert "blog.yaml" in repo.error()


def test_a_change_to_the_first_of_two_namesakes_is_refused(repo):
    repo.write("deploy/odd.yaml", ingress("admin", port=81))
    repo.commit()
    repo.write("deploy/admin.yaml", ingress("admin"))

    assert "twice" in repo.error()


def test_files_without_a_readable_object_are_no_unchanged_branch(repo):
    repo.write("chart/web.yaml", "a: [")
    repo.write("chart/values.yaml", "a: 1")
    repo.commit()

    assert "web.yaml" in repo.error(manifests="chart")


@pytest.mark.parametrize(
    ("entry", "content"),
    [
        ("patches: [{path: input.yaml}]", ingress("admin", sso="false")),
        ("configMapGenerator: [{files: [key=input.yaml]}]", "a: [$TEMPLATE"),
    ],
)
def test_an_input_of_kustomize_is_a_change_that_is_not_rendered(repo, entry, content):
    repo.write("deploy/kustomization.yaml", f"resources: [admin.yaml]\n{entry}")
    repo.commit()
    repo.write("deploy/input.yaml", content)

    assert [it["name"] for it in repo.report()["unrendered"]] == ["input.yaml"]
    assert repo.changes() == {}


@pytest.mark.parametrize(("rest", "code"), [("resources: []", 0), ("replacements: []", 7)])
def test_a_new_image_in_a_kustomization_changes_no_host(repo, rest, code):
    repo.write("deploy/kustomization.yaml", rest)
    repo.commit()
    repo.write("deploy/kustomization.yaml", f"# New\nimages: [{{name: a, newTag: v2}}]\n{rest}")

    assert repo.diff(QUIET).code == code


def test_placeholders_that_no_host_depends_on_need_no_flag(repo):
    service = "kind: Service\nmetadata: {name: dns}\nspec: {loadBalancerIP: '${IP}'}"
    repo.write("deploy/kustomization.yaml", "namespace: net\nresources: [dns.yaml, ns.yaml]")
    repo.commit()
    repo.write("deploy/dns.yaml", f"apiVersion: v1\n{service}")
    repo.write("deploy/ns.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: {name: _}")

    report = repo.report(QUIET, "--config=sources=ingress,httproute", "--config=gateways=*/*")

    assert "InvalidObject" not in {it["reason"] for it in report["notices"]}


def test_a_service_that_moves_into_a_chart_and_back_keeps_its_hosts(repo):
    named = "metadata: {name: web, namespace: apps}"
    service = f"apiVersion: v1\nkind: Service\n{named}\nspec: {{ports: [port: 80]}}"
    repo.write("deploy/ns.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: {name: apps}")
    repo.write("deploy/web.yaml", service)
    repo.commit()
    repo.write("deploy/web.yaml", f"apiVersion: helm.cattle.io/v1\nkind: HelmChart\n{named}")
    assert repo.changes() == {}
    assert "BackendNotFound" not in {it["reason"] for it in repo.report()["notices"]}

    repo.commit()
    repo.write("deploy/web.yaml", service)
    assert repo.changes() == {}


@pytest.mark.parametrize("kind", ["ingress", "Deployment"])
def test_an_ignored_object_is_news_only_once(repo, kind):
    repo.write("deploy/odd.yaml", {**ingress("odd", sso="true"), "kind": kind})
    assert repo.report()["notices"]

    repo.commit()
    assert repo.report()["notices"] == []


def test_a_patch_of_a_workload_changes_no_host(repo):
    repo.write("deploy/kustomization.yaml", "patches: [{path: image.yaml}]")
    repo.commit()
    repo.write("deploy/image.yaml", "apiVersion: apps/v1\nkind: Deployment")

    assert repo.diff(QUIET).code == 0


def test_the_first_and_the_last_manifest_of_a_folder_are_reviewed(repo):
    repo.write("apps/.gitkeep", "")
    repo.commit()
    assert ".yaml" in repo.error(manifests="apps")
    repo.write("apps/shop.yaml", ingress("shop"))
    assert ".yaml" in repo.error(manifests="apps"), "an untracked file may be rendered"

    repo.git("add", "apps")
    assert repo.changes(manifests="apps") == {"created": ["shop"]}
    repo.commit()
    repo.git("rm", "apps/shop.yaml")
    assert repo.changes(manifests="apps") == {"removed": ["shop"]}
