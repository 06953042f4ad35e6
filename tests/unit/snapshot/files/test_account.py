"""Tests what a review says of objects that make Ingresses inside the cluster."""

import json
from pathlib import Path

import pytest

from tests.support.fakes import run_pic
from tests.support.outline import without_assets
from tests.support.reviews import (
    DIFF,
    SSO,
    Capture,
    Files,
    Object,
    checkout,
    ingress,
    plan,
    review,
    thing,
    told,
    write,
)
from tests.support.wording import says


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    checkout()


def release(name: str = "apps/shop", **spec: object) -> Object:
    return thing("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, spec)


def application(**spec: object) -> Object:
    spec = {"destination": {"namespace": "apps"}, **spec}
    return thing("argoproj.io/v1alpha1", "Application", "argocd/shop", spec)


def output(name: str = "apps/web", instance: str = "shop") -> Object:
    labels = {"app.kubernetes.io/instance": instance, "app.kubernetes.io/managed-by": "Helm"}
    return thing("v1", "ServiceAccount", name, labels=labels)


def changes(report: Object) -> list[tuple[object, ...]]:
    found = report.get("unrendered", [])
    return [(it["change"], it["kind"], it["name"]) for it in found]


MUTATION = {"match": {"any": [{"resources": {"kinds": ["Ingress"]}}]}, "mutate": {}}
PRODUCERS = [
    release(),
    application(source={"chart": "shop"}),
    application(sources=[{"chart": "shop"}, {"ref": "values"}]),
    thing("argoproj.io/v1alpha1", "ApplicationSet", "argocd/shop", {"generators": []}),
    thing("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "flux/shop", {"path": "./far"}),
    thing("fluxcd.controlplane.io/v1", "ResourceSet", "flux/shop", {}),
    thing("helm.cattle.io/v1", "HelmChart", "kube-system/shop", {}),
    thing("helm.cattle.io/v1", "HelmChartConfig", "kube-system/shop", {}),
    thing("fleet.cattle.io/v1alpha1", "GitRepo", "fleet/shop", {}),
    thing("helm.crossplane.io/v1beta1", "Release", "shop", {}),
    thing("kubernetes.crossplane.io/v1", "Object", "shop", {"manifest": ingress("apps/a")}),
    thing("kyverno.io/v1", "ClusterPolicy", "shop", {"rules": [MUTATION]}),
    thing("serving.knative.dev/v1", "Service", "apps/shop", {}),
    thing("grafana.integreatly.org/v1beta1", "Grafana", "apps/shop", {"ingress": {"spec": {}}}),
    thing("new.example.com/v1", "Site", "apps/shop", {"web": {"annotations": {SSO: "true"}}}),
]


@pytest.mark.parametrize("producer", PRODUCERS, ids=lambda it: it["kind"])
@pytest.mark.parametrize("change", ["added", "changed", "removed"])
def test_a_change_to_a_producer_is_a_change(capsys: Capture, producer: Object, change: str) -> None:
    edited = {**producer, "spec": {**producer["spec"], "more": 1}}
    base = {} if change == "added" else {"a.yaml": [producer]}
    branch = {} if change == "removed" else {"a.yaml": [edited]}

    code, report = review(capsys, base, branch)

    assert (code, changes(report)) == (7, [(change, producer["kind"], "shop")])
    assert [about for _, about, _ in told(report, "NotRendered")] == [f"{producer['kind']} shop"]


@pytest.mark.parametrize("form", ["text", "markdown", "html"])
def test_no_form_says_that_nothing_changes(capsys: Capture, form: str) -> None:
    write("base", {"a.yaml": [release(values={"sso": True})]})
    write("branch", {"a.yaml": [release()]})

    code, out, _ = run_pic(capsys, *DIFF, "--output", form)

    assert code == 0
    assert says(without_assets(out), 1, "HelmRelease", "apps/shop")


def test_unchanged_producers_cost_one_notice(capsys: Capture) -> None:
    code, report = review(capsys, {"a.yaml": PRODUCERS}, {"a.yaml": PRODUCERS})

    ((level, _, message),) = told(report, "NotRendered")
    assert (code, changes(report), level) == (0, [], "Normal")
    assert "Application argocd/shop" in message


VALIDATION = {"match": {"resources": {"kinds": ["Ingress"]}}, "validate": {}}
OF_PODS = {"match": {"resources": {"kinds": ["Pod"]}}, "mutate": {}}
SOLVER = {"solvers": [{"http01": {"ingress": {"ingressClassName": "nginx"}}}]}


@pytest.mark.parametrize(
    "other",
    [
        thing("kyverno.io/v1", "ClusterPolicy", "a", {"rules": [VALIDATION, OF_PODS]}),
        thing("cilium.io/v2", "CiliumNetworkPolicy", "apps/a", {"ingress": [{}]}),
        thing("cert-manager.io/v1", "Issuer", "apps/a", SOLVER),
        thing("app.k8s.io/v1beta1", "Application", "apps/a", {}),
        {"extends": ["config:base"]},
    ],
)
def test_what_makes_no_ingress_counts_only_if_it_changes(capsys: Capture, other: Object) -> None:
    assert told(plan(capsys, [other]), "NotRendered") == []
    assert review(capsys, {}, {"all.yaml": [other]})[0] == 7


def test_an_object_that_stops_describing_an_ingress_is_changed(capsys: Capture) -> None:
    site = PRODUCERS[-1]

    _, report = review(capsys, {"a.yaml": [site]}, {"a.yaml": [{**site, "spec": {}}]})

    assert changes(report) == [("changed", "Site", "shop")]


MULTI = application(
    sources=[{"chart": "shop", "helm": {"valueFiles": ["$git/env/shop.yaml"]}}, {"ref": "git"}]
)


@pytest.mark.parametrize(
    ("spec", "feed"),
    [
        ({"valuesFrom": [{"kind": "ConfigMap", "name": "v"}]}, thing("v1", "ConfigMap", "apps/v")),
        ({"valuesFrom": [{"kind": "Secret", "name": "v"}]}, thing("a.io/v1", "SealedSecret", "v")),
        (
            {"chartRef": {"kind": "OCIRepository", "name": "v", "namespace": "flux"}},
            thing("source.toolkit.fluxcd.io/v1", "OCIRepository", "flux/v"),
        ),
    ],
)
def test_the_input_of_a_release_is_not_reviewed(
    capsys: Capture, spec: Object, feed: Object
) -> None:
    base, branch = ({"a.yaml": [release(**spec), {**feed, "spec": {"tag": it}}]} for it in "12")

    code, report = review(capsys, base, branch)

    assert (code, changes(report)) == (7, [("changed", feed["kind"], "v")])


VALUES = {**thing("v1", "ConfigMap", "apps/v"), "data": {"values.yaml": "a: 1"}}
PATCHED = "patches:\n  - path: drop.yaml\n"


@pytest.mark.parametrize(
    ("files", "name"),
    [
        ({"shop/values-prod.yaml": "a: 1"}, "shop/values-prod.yaml"),
        ({"shop.yaml": "ingress: {enabled: true}"}, "shop.yaml"),
        ({"fleet.yaml": "helm: {}"}, "fleet.yaml"),
        ({"kustomization.yaml": f"{PATCHED}namespace: a"}, "kustomization.yaml"),
        ({"drop.yaml": "- op: remove"}, "drop.yaml"),
        ({"v.yaml": [VALUES]}, "v"),
    ],
)
def test_an_input_counts_without_its_producer(capsys: Capture, files: Files, name: str) -> None:
    same = {"kustomization.yaml": PATCHED, "wiki/values.yaml": "a: 1"}

    code, report = review(capsys, same, {**same, **files})

    assert (code, [it[2] for it in changes(report)]) == (7, [name])


def workload(replicas: int = 1, kind: str = "Deployment") -> Object:
    labels = output()["metadata"]["labels"]
    return thing(
        "apps/v1" if kind == "Deployment" else "v1",
        kind,
        "apps/web",
        {"replicas": replicas},
        labels=labels,
    )


def test_a_change_with_its_output_on_both_branches_is_shown(capsys: Capture) -> None:
    base, branch = ({"a.yaml": [release(size=it), workload(it)]} for it in (1, 2))

    code, report = review(capsys, base, branch)

    assert (code, report["notices"]) == (0, [])


VOLUMES = [workload(it, "PersistentVolumeClaim") for it in (1, 2)]


@pytest.mark.parametrize(
    ("base", "branch", "change"),
    [
        ([release(), workload()], [release(a=1), workload()], "changed"),
        ([release(), VOLUMES[0]], [release(a=1), VOLUMES[1]], "changed"),
        ([release(), VOLUMES[0]], [VOLUMES[0]], "removed"),
    ],
    ids=["stale output", "labels by hand", "labels that stay"],
)
def test_labels_alone_hide_no_change(capsys: Capture, base, branch, change: str) -> None:
    code, report = review(capsys, {"a.yaml": base}, {"a.yaml": branch})

    assert (code, changes(report)) == (7, [(change, "HelmRelease", "shop")])


def test_a_file_in_a_folder_of_values_counts_if_only_that_is_passed(capsys: Capture) -> None:
    write("base/values", {"shop.yaml": "sso: true"})
    write("branch/values", {"shop.yaml": "sso: false"})
    words = [f"{it}/values" if it in ("base", "branch") else it for it in DIFF]

    assert run_pic(capsys, *words, "--expect-no-changes")[0] == 7


def test_two_empty_files_are_no_unchanged_branch(capsys: Capture) -> None:
    write(".", {"base": "", "branch": ""})

    code, _, err = run_pic(capsys, *DIFF)

    assert code == 2
    assert says(err)


def test_helm_is_not_given_the_values_of_a_release_or_of_other_files(
    capsys: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    for side, login in (("base", True), ("branch", False)):
        write(side, {"values-prod.yaml": f"sso: {login}", "values.yaml": f"size: {login}"})
        write(".", {f"{side}.yaml": [release(values={"sso": login})]})
    rendered = {"base": workload(1), "branch": workload(2)}
    monkeypatch.setattr(
        "pic.snapshot.files.rendering.Rendering.__call__",
        lambda _, path, __: (path, json.dumps(rendered[Path(path).name]).encode()),
    )
    words = [it for word in DIFF for it in ([word, f"{word}.yaml"] if word in rendered else [word])]

    _, out, _ = run_pic(capsys, *words, "--render", "helm=shop", "--output", "json")

    assert [it[2] for it in changes(json.loads(out))] == ["values-prod.yaml", "shop"]


def test_the_output_of_the_branch_alone_does_not_show_what_goes(capsys: Capture) -> None:
    _, report = review(capsys, {"a.yaml": [release()]}, {"a.yaml": [release(a=1), output()]})

    assert changes(report) == [("changed", "HelmRelease", "shop")]


LONG = "a" * 30
OF_FLUX = {"helm.toolkit.fluxcd.io/name": "shop", "helm.toolkit.fluxcd.io/namespace": "apps"}
TRACKED = {"argocd.argoproj.io/tracking-id": "shop:/ServiceAccount:apps/web"}
LEGACY = {"heritage": "Helm", "release": "shop"}


@pytest.mark.parametrize(
    ("objects", "missing"),
    [
        ([release(), output("web")], 0),
        ([release("shop"), output()], 0),
        ([release(), output("prod/web")], 1),
        ([release(), release("prod/shop"), output("web")], 2),
        ([release(), release("prod/shop"), output("web"), output()], 1),
        ([release(releaseName="store"), output(instance="store")], 0),
        ([release("flux/shop", targetNamespace="apps"), output()], 1),
        (
            [
                release(f"flux/{LONG}", targetNamespace=LONG),
                output(f"{LONG}/web", f"{LONG}-{LONG[:9]}-9fc7f9602247"),
            ],
            0,
        ),
        ([release(postRenderers=[{}]), output()], 1),
        ([release(postRenderers=[{}]), thing("v1", "Pod", "apps/a", labels=OF_FLUX)], 0),
        ([release(), thing("v1", "Pod", "apps/a", labels=LEGACY)], 0),
        ([{**release(), "metadata": output("apps/shop")["metadata"]}], 1),
        ([MULTI, output()], 0),
        ([application(sources=[{"chart": "a"}, {"chart": "b"}]), output()], 1),
        ([MULTI, thing("v1", "Pod", "apps/a", annotations=TRACKED)], 0),
        (
            [
                thing("helm.cattle.io/v1", "HelmChart", "a/shop", {"targetNamespace": "apps"}),
                output(),
            ],
            0,
        ),
    ],
)
def test_output_counts_for_its_own_release(
    capsys: Capture, objects: list[Object], missing: int
) -> None:
    assert len(told(plan(capsys, objects), "NotRendered")) == missing


@pytest.mark.parametrize(
    "producer",
    [
        application(source={"path": "apps/shop"}),
        thing("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "a/shop", {"path": "./apps/shop"}),
    ],
)
def test_what_applies_a_folder_of_the_files_is_told_only_if_it_changes(
    capsys: Capture, producer: Object
) -> None:
    files = {"a.yaml": [producer], "apps/shop/b.yaml": [thing("v1", "Pod", "apps/a")]}

    assert review(capsys, files, files)[1]["notices"] == []
    assert review(capsys, files, {**files, "a.yaml": []})[0] == 7


def test_without_a_base_any_producer_may_have_changed(capsys: Capture) -> None:
    write("branch", {"a.yaml": [release()]})
    write("gone", {"a.yaml": [release("apps/wiki")]})
    words = (*DIFF[:3], *DIFF[5:], "--removed", "gone/a.yaml", "--namespace", "apps")

    code, out, _ = run_pic(capsys, *words, "--expect-no-changes", "--output", "json")

    assert (code, changes(json.loads(out))) == (
        7,
        [("unknown", "HelmRelease", "shop"), ("removed", "HelmRelease", "wiki")],
    )


def test_output_without_a_release_name_is_not_compared(capsys: Capture) -> None:
    write("base", {})
    write("branch", {"a.yaml": [ingress("apps/release-name-web")]})

    code, _, err = run_pic(capsys, *DIFF)
    checkout(Ingress=[ingress("apps/release-name-web")])

    assert (code, "--render helm=RELEASE" in err) == (2, True)
    assert run_pic(capsys, *DIFF)[0] == 0


@pytest.mark.parametrize("tool", ["helm=", "helm=--post-renderer", "kustomize=shop"])
def test_only_helm_takes_a_release_name(capsys: Capture, tool: str) -> None:
    code, _, err = run_pic(capsys, *DIFF, "--render", tool)

    assert (code, "helm=RELEASE" in err) == (2, True)
