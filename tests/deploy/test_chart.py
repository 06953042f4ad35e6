"""Checks the chart with the real helm: lint, what it refuses, and values that no overlay has."""

import tomllib
from pathlib import Path

import pytest

from tests.support.helm import CHART, DEPLOY, HelmError, Object, helm, needs_helm, pod_of, render

pytestmark = needs_helm
VOLUME = {"volume": {"enabled": True}}
WATCHER = "Deployment/pic/pic-watch"


def test_helm_lint_finds_nothing() -> None:
    assert "1 chart(s) linted, 0 chart(s) failed" in helm("lint", "--strict", CHART)


def test_the_package_has_the_version_of_pic_and_the_linked_files(tmp_path: Path) -> None:
    version = tomllib.loads((DEPLOY.parent / "pyproject.toml").read_text())["project"]["version"]
    helm("package", CHART, "--destination", tmp_path)

    objects = render({"monitoring": {"dashboard": True}}, tmp_path / f"pic-{version}.tgz")

    assert pod_of(objects[WATCHER])["containers"][0]["image"] == f"pic:{version}"
    assert objects["ConfigMap/pic/pic-dashboard"]["data"] == {
        "pic.json": (DEPLOY / "monitoring" / "dashboard.json").read_text()
    }


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"mode": "daemon"}, "mode.*must be one of"),
        ({"pihole": {"password": "x"}}, "password.*not allowed"),
        ({"state": {"url": "postgres://pic:x@db/pic"}}, "contains a password"),
        ({"state": VOLUME, "watch": {"replicas": 2}}, "only one watcher"),
        ({"state": {**VOLUME, "url": "s3://states"}}, "the state has one place"),
        ({"state": VOLUME, "mode": "pipeline"}, "need the mode watch or cronjob"),
        ({"mode": "cronjob", "monitoring": {"enabled": True}}, "only the watcher has metrics"),
        ({"mode": "operator"}, "needs operator.repository"),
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
