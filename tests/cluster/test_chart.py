"""Compares what helm renders from the chart with what kubectl builds from the overlays."""

from pathlib import Path

import pytest
import yaml

from dev.controlplane import ControlPlane
from tests.support.helm import CHART, DEPLOY, Object, by_name, needs_helm, pod_of, render

pytestmark = needs_helm
EVERYTHING = {
    "rbac": {
        "extraAccounts": ["preview", "up"],
        "defaultClass": True,
        "gatewayApi": True,
        "traefik": True,
        "ingressStatus": True,
        "readSecrets": True,
    },
    "pihole": {"enabled": True},
    "pangolinApi": {"enabled": True},
    "state": {"postgres": True},
    "ingressClasses": ["pangolin", "pangolin-eu"],
    "monitoring": {"enabled": True, "dashboard": True},
}


def in_order(objects: dict[str, Object]) -> dict[str, Object]:
    for item in objects.values():
        if item["kind"] in ("Deployment", "CronJob"):
            pod = pod_of(item)
            (container,) = pod["containers"]
            mounts = container.get("volumeMounts", [])
            for entries in (pod.get("volumes", []), container["env"], mounts):
                entries.sort(key=lambda entry: entry["name"])
    return objects


def expected(plane: ControlPlane, folder: Path) -> dict[str, Object]:
    """Return the objects of an overlay, changed where the chart is meant to differ."""
    objects = by_name(plane.kubectl("kustomize", str(folder)))
    del objects["Namespace//pic"]
    for item in objects.values():
        if "subjects" in item:
            item["subjects"] = [
                it for it in item["subjects"] if f"ServiceAccount/pic/{it['name']}" in objects
            ]
        if item["kind"] == "PersistentVolumeClaim":
            item["metadata"]["annotations"] = {"helm.sh/resource-policy": "keep"}
    return in_order(objects)


@pytest.mark.parametrize("name", sorted(path.name for path in (DEPLOY / "overlays").iterdir()))
def test_each_overlay_has_values_that_give_its_objects(
    control_plane: ControlPlane, name: str, tmp_path: Path
) -> None:
    objects = render(yaml.safe_load((CHART / "examples" / f"{name}.yaml").read_text()))
    kustomization = {"resources": [f"deploy/overlays/{name}"]}
    if name == "watch-pihole":
        kustomization["components"] = ["deploy/components/pihole/password-file"]
    (tmp_path / "deploy").symlink_to(DEPLOY)
    (tmp_path / "kustomization.yaml").write_text(yaml.safe_dump(kustomization))

    assert in_order(objects) == expected(control_plane, tmp_path)


def test_every_other_component_has_its_value(control_plane: ControlPlane, tmp_path: Path) -> None:
    in_overlays = {"file-state", "namespaced", "two-replicas"}
    components = {path.name for path in (DEPLOY / "components").iterdir()} - in_overlays
    components |= {"pangolin-api/key-file", "pihole/password-file"}
    resources = ("overlays/watch", "roles/up", "roles/preview", "classes", "monitoring")
    kustomization = {
        "resources": [f"deploy/{name}" for name in resources],
        "components": [f"deploy/components/{name}" for name in sorted(components)],
    }
    (tmp_path / "deploy").symlink_to(DEPLOY)
    (tmp_path / "kustomization.yaml").write_text(yaml.safe_dump(kustomization))

    assert in_order(render(EVERYTHING)) == expected(control_plane, tmp_path)


def test_the_stack_of_the_operator_gets_the_secrets_of_the_targets(
    control_plane: ControlPlane, tmp_path: Path
) -> None:
    kustomization = {
        "resources": ["deploy/overlays/pulumi-operator"],
        "components": ["deploy/components/pihole", "deploy/components/pangolin-api"],
    }
    (tmp_path / "deploy").symlink_to(DEPLOY)
    (tmp_path / "kustomization.yaml").write_text(yaml.safe_dump(kustomization))
    values = yaml.safe_load((CHART / "examples" / "pulumi-operator.yaml").read_text())

    objects = render(values | {"pihole": {"enabled": True}, "pangolinApi": {"enabled": True}})

    assert objects == expected(control_plane, tmp_path)
    assert {"PIHOLE_PASSWORD", "PANGOLIN_API_KEY"} < set(
        objects["Stack/pic/pic-prod"]["spec"]["envRefs"]
    )
