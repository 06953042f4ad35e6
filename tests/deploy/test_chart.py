"""Checks the chart with the real helm: lint, what it refuses, and values that no overlay has."""

import json
import shutil
import tomllib
from functools import reduce
from operator import getitem
from pathlib import Path

import pytest

from dev.manual import chart
from dev.setup import programs
from pic.cli import main
from tests.support.helm import CHART, DEPLOY, HelmError, Object, helm, needs_helm, pod_of, render

pytestmark = needs_helm
VOLUME = {"volume": {"enabled": True}}
OPERATOR = {"mode": "operator", "operator": {"repository": "r"}, "state": {"url": "s3://states"}}
WATCHER = "Deployment/pic/pic-watch"


def test_helm_lint_finds_nothing() -> None:
    assert "1 chart(s) linted, 0 chart(s) failed" in helm("lint", "--strict", CHART)


def test_the_package_has_the_version_of_pic_and_the_dashboard(tmp_path: Path) -> None:
    version = tomllib.loads((DEPLOY.parent / "pyproject.toml").read_text())["project"]["version"]
    helm("package", CHART, "--destination", tmp_path)

    objects = render({"monitoring": {"dashboard": True}}, tmp_path / f"pic-{version}.tgz")

    assert pod_of(objects[WATCHER])["containers"][0]["image"] == f"pic:{version}"
    assert objects["ConfigMap/pic/pic-dashboard"]["data"] == {
        "pic.json": (DEPLOY / "monitoring" / "dashboard.json").read_text()
    }


def test_the_generated_files_are_current_and_none_is_a_link():
    stale = [path.name for path, text in chart.files().items() if path.read_text() != text]

    assert stale == [], "run make docs"
    assert [path for path in CHART.rglob("*") if path.is_symlink()] == []


@pytest.mark.slow
@pytest.mark.parametrize("program", [programs.helm, programs.helm3], ids=lambda it: it.name)
def test_a_copy_is_a_conditional_dependency_under_an_alias(program, tmp_path):
    shutil.copytree(CHART, tmp_path / "charts/pic", symlinks=True)
    dependency = {"name": "pic", "version": "*", "alias": "edge", "condition": "edge.enabled"}
    parent = {"apiVersion": "v2", "name": "home", "version": "1.0.0", "dependencies": [dependency]}
    (tmp_path / "Chart.yaml").write_text(json.dumps(parent))
    own = {"settings": {"tunnelNamespace": "tunnels"}, "monitoring": {"enabled": True}}

    def rendered(enabled):
        values = {"global": {"domain": "example.com"}, "edge": {**own, "enabled": enabled}}
        return render(values, tmp_path, program)

    assert rendered(enabled=True) == render(own)
    assert rendered(enabled=False) == {}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"enabled": False}, "only in a chart that depends"),
        ({"pod": {"annotations": {"checksum/stack": "x"}}}, "checksum/stack"),
        ({"state": {"volume": {"existingClaim": "a", "enabled": False}}}, "existingClaim would"),
        ({"state": {"volume": {"existingClaim": "a"}, "url": "s3://s"}}, "the state has one place"),
        ({"mode": "daemon"}, "mode.*must be one of"),
        ({"pihole": {"password": "x"}}, "password.*not allowed"),
        ({"state": {"url": "postgres://pic:x@db/pic"}}, "contains a password"),
        ({"state": VOLUME, "watch": {"replicas": 2}}, "only one watcher"),
        ({"state": {**VOLUME, "url": "s3://states"}}, "the state has one place"),
        ({"state": VOLUME, "mode": "pipeline"}, "need the mode watch or cronjob"),
        ({"mode": "cronjob", "monitoring": {"enabled": True}}, "only the watcher has metrics"),
        ({"mode": "operator"}, "needs operator.repository"),
        ({**OPERATOR, "pod": {"user": "auto"}}, "give pod.user a number"),
        ({"pod": {"user": 0}}, "user"),
        ({"stacks": ["shop"]}, "a list of stacks needs the mode operator"),
        ({"mode": "cronjob", "stacks": ["shop"]}, "a list of stacks needs the mode operator"),
        ({"mode": "pipeline", "stacks": ["shop"]}, "a list of stacks needs the mode operator"),
        ({**OPERATOR, "stacks": ["../shop"]}, "stacks.0"),
        ({**OPERATOR, "stacks": ["shop", "shop"]}, "shop and shop would both be"),
        ({**OPERATOR, "stacks": ["a.b", "org/A_b"]}, "a.b and org/A_b would both be .* pic-a-b:"),
        ({**OPERATOR, "stacks": ["x" * 38 + "1", "x" * 38 + "2"]}, "both be .* pic-x{38}:"),
    ],
)
def test_wrong_values_are_refused_with_the_reason(values: Object, message: str) -> None:
    with pytest.raises(HelmError, match=message):
        render(values)


def test_values_can_hold_the_stack_and_a_change_restarts_the_watcher() -> None:
    first, second = (
        render({"stack": "lab", "stackFile": "config: {}\n", "state": {"url": url}})
        for url in ("s3://states", "postgres://pic@db:5432/pic")
    )

    assert first["ConfigMap/pic/pic-stacks"]["data"] == {"Pulumi.lab.yaml": "config: {}\n"}
    assert first["ConfigMap/pic/pic-backend"]["data"] == {"PULUMI_BACKEND_URL": "s3://states"}
    assert first[WATCHER]["spec"]["template"] != second[WATCHER]["spec"]["template"]
    assert set(second) - set(first) == {"NetworkPolicy/pic/pic-postgres"}


def test_each_entry_of_a_list_gets_the_stack_object_that_it_would_get_alone() -> None:
    shop, office = (render({**OPERATOR, "stack": name}) for name in ("shop", "acme/office"))

    both = render({**OPERATOR, "stacks": ["shop", "acme/office"]})

    for_all = {name: both[name] for name in ("Role/pic/pic-restart", "CronJob/pic/pic-restart")}
    assert both == shop | office | for_all
    assert {name: it["spec"]["stack"] for name, it in both.items() if it["kind"] == "Stack"} == {
        "Stack/pic/pic-shop": "shop",
        "Stack/pic/pic-office": "acme/office",
    }


def test_values_reach_the_pod() -> None:
    fields = {
        "nodeSelector": {"zone": "a"},
        "tolerations": [{"operator": "Exists"}],
        "imagePullSecrets": [{"name": "pull"}],
    }
    image = {"repository": "images.example/pic", "tag": "7", "digest": f"sha256:{'0' * 64}"}
    values = {"mode": "cronjob", "image": image, "pod": {**fields, "extraArgs": ["--allow-held"]}}

    pod = pod_of(render(values)["CronJob/pic/pic-up"])

    assert {name: pod[name] for name in fields} == fields
    assert pod["containers"][0]["image"] == f"images.example/pic:7@{image['digest']}"
    assert pod["containers"][0]["args"][-1] == "--allow-held"


def test_a_release_for_single_namespaces_may_patch_ingresses_only_there() -> None:
    objects = render({"rbac": {"appNamespaces": ["blog", "shop"]}, "pihole": {"enabled": True}})

    assert {name for name in objects if "Binding" in name and name.endswith("pihole")} == {
        "RoleBinding/blog/pic-pihole",
        "RoleBinding/shop/pic-pihole",
    }


@pytest.mark.parametrize(
    ("mode", "account", "path"),
    [
        ({}, "watch", (WATCHER, "spec", "template")),
        (
            {"mode": "cronjob"},
            "up",
            ("CronJob/pic/pic-up", "spec", "jobTemplate", "spec", "template"),
        ),
        (
            OPERATOR,
            "up",
            ("Stack/pic/pic-prod", "spec", "workspaceTemplate", "spec", "podTemplate"),
        ),
    ],
)
def test_every_mode_can_have_a_workload_identity(
    mode: Object, account: str, path: tuple[str, ...]
) -> None:
    role, label = {"eks.amazonaws.com/role-arn": "pic"}, {"azure.workload.identity/use": "true"}
    pod = {"labels": {**label, "app.kubernetes.io/name": "other"}, "user": 1000680000}
    values = {"serviceAccount": {"annotations": role}, "rbac": {"extraAccounts": ["preview"]}}

    objects = render({**mode, **values, "pod": pod})

    template = reduce(getitem, path, objects)
    assert objects[f"ServiceAccount/pic/pic-{account}"]["metadata"]["annotations"] == role
    assert "annotations" not in objects["ServiceAccount/pic/pic-preview"]["metadata"]
    own = {"app.kubernetes.io/name": "pic", "app.kubernetes.io/component": account}
    assert template["metadata"]["labels"] == own | label
    context = template["spec"]["securityContext"]
    assert [repr(context[it]) for it in ("runAsUser", "fsGroup")] == ["1000680000"] * 2


def test_the_cluster_may_choose_the_user() -> None:
    pod = pod_of(render({"pod": {"user": "auto"}})[WATCHER])

    assert set(pod["securityContext"]) == {"runAsNonRoot", "seccompProfile"}


def test_the_organisation_of_a_stack_is_in_no_name() -> None:
    watch = render({"stack": "acme/Prod_EU.1", "stackFile": "config: {}\n"})
    operator = render({**OPERATOR, "stack": "acme/Prod_EU.1"})

    assert list(watch["ConfigMap/pic/pic-stacks"]["data"]) == ["Pulumi.Prod_EU.1.yaml"]
    assert "--stack=acme/Prod_EU.1" in pod_of(watch[WATCHER])["containers"][0]["args"]
    assert operator["Stack/pic/pic-prod-eu-1"]["spec"]["stack"] == "acme/Prod_EU.1"


def test_the_page_stays_in_the_pod_and_metrics_can_be_kept_to_namespaces() -> None:
    network = {"metricsNamespaces": ["monitoring"], "extraPorts": [7443]}
    objects = render({"pod": {"extraArgs": ["--page"]}, "networkPolicy": network})

    words = pod_of(objects[WATCHER])["containers"][0]["args"]
    options = main.build_parser(words).parse_args(words)
    assert (options.listen, options.page_listen) == (("", 8080), ("127.0.0.1", 8081))
    (rule,) = objects["NetworkPolicy/pic/pic-watch"]["spec"]["ingress"]
    assert rule["from"] == [
        {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "monitoring"}}}
    ]
    (rule,) = objects["NetworkPolicy/pic/pic-extra"]["spec"]["egress"]
    assert rule["ports"] == [{"protocol": "TCP", "port": 7443}]


def test_secrets_are_granted_only_on_request_in_the_app_namespaces_and_not_to_previews():
    rbac = {"extraAccounts": ["preview", "up"], "appNamespaces": ["shop"]}

    without, granted = render({"rbac": rbac}), render({"rbac": {**rbac, "readSecrets": True}})

    role, binding = "ClusterRole//pic-read-secrets", "RoleBinding/shop/pic-read-secrets"
    assert granted.keys() - without.keys() == {role, binding}
    assert granted[role]["rules"] == [
        {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}
    ]
    assert [it["name"] for it in granted[binding]["subjects"]] == ["pic-up", "pic-watch"]


def test_helm_3_waits_for_every_watcher():
    # Helm 3 subtracts maxUnavailable from the pods that it waits for.
    alone, two = (render(it)[WATCHER] for it in ({"state": VOLUME}, {"watch": {"replicas": 2}}))

    assert alone["spec"]["strategy"] == {"type": "Recreate"}
    assert two["spec"]["strategy"]["rollingUpdate"] == {"maxSurge": 1, "maxUnavailable": 0}


def test_an_existing_claim_holds_the_state():
    objects = render({"state": {"volume": {"existingClaim": "mine"}}})

    claim = {"name": "state", "persistentVolumeClaim": {"claimName": "mine"}}
    assert claim in pod_of(objects[WATCHER])["volumes"]
    assert objects.keys() - render({}).keys() == {"ConfigMap/pic/pic-backend"}


def test_names_resolve_on_openshift_too():
    dns, _ = render({})["NetworkPolicy/pic/pic"]["spec"]["egress"]

    ports = [(it["protocol"], it["port"]) for it in dns["ports"]]
    assert ports == [("UDP", 53), ("TCP", 53), ("UDP", 5353), ("TCP", 5353)]
