"""Runs the CronJob that restarts Stacks against a real API server, and builds the components."""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from dev.controlplane import ControlPlane
from dev.harness.workspace import ROOT
from pic.cluster.pulumi_stacks import REQUEST
from tests.support.helm import CHART, DEPLOY, Object, by_name, helm, needs_helm, pod_of, render
from tests.support.pulumi_stacks import STACKS, serves_stacks
from tests.support.waiting import until

pytestmark = needs_helm
OVERLAY = "deploy/overlays/pulumi-operator"
VALUES = yaml.safe_load((CHART / "examples" / "pulumi-operator.yaml").read_text())
NAMESPACE = "stalled-stacks"
ACCOUNT = f"system:serviceaccount:{NAMESPACE}:pic-restart"


def build(plane: ControlPlane, folder: Path, kustomization: str) -> dict[str, Object]:
    (folder / "deploy").symlink_to(DEPLOY)
    (folder / "kustomization.yaml").write_text(kustomization)
    return by_name(plane.kubectl("kustomize", str(folder)))


def from_secret(key: str) -> Object:
    return {"type": "Secret", "secret": {"name": "pic-git", "key": key}}


@pytest.mark.parametrize(
    ("component", "repository", "auth"),
    [
        ("git-token", "https://git.example/a", {"accessToken": from_secret("token")}),
        ("git-ssh", "git@git.example:a", {"sshAuth": {"sshPrivateKey": from_secret("identity")}}),
    ],
)
def test_the_components_give_what_the_values_give(
    control_plane: ControlPlane, tmp_path: Path, component: str, repository: str, auth: Object
) -> None:
    parts = {"resources": [OVERLAY], "components": [f"{OVERLAY}/{component}", f"{OVERLAY}/alerts"]}
    operator = {"repository": repository, "gitAuth": auth}

    built = build(control_plane, tmp_path, json.dumps(parts))
    rendered = render(VALUES | {"operator": operator, "monitoring": {"enabled": True}})

    del built["Namespace//pic"]
    built["Stack/pic/pic-prod"]["spec"]["projectRepo"] = repository
    assert rendered == built


def test_the_kustomization_of_the_manual_replaces_every_image(
    control_plane: ControlPlane, tmp_path: Path
) -> None:
    page = (DEPLOY / "README.md").read_text()
    text = page.partition("# kustomization.yaml\n")[2].partition("```")[0]

    lines = yaml.safe_dump(build(control_plane, tmp_path, text)).splitlines()

    images = [line.split()[-1] for line in lines if " image: " in line]
    assert [it.partition(":")[0] for it in images] == ["images.example/platform/pic"] * 3


@pytest.fixture
def plane(control_plane: ControlPlane) -> Iterator[ControlPlane]:
    """Provide a cluster with the kind Stack, and a namespace for restricted pods."""
    # The tests of the overlays do not wait for the end of their definition.
    control_plane.kubectl("delete", "--ignore-not-found", "-f", str(STACKS))
    control_plane.apply(STACKS)
    until(lambda: serves_stacks(control_plane), "Stacks are served")
    control_plane.kubectl("create", "namespace", NAMESPACE)
    control_plane.kubectl("label", "ns", NAMESPACE, "pod-security.kubernetes.io/warn=restricted")
    yield control_plane
    control_plane.kubectl("delete", "-f", str(STACKS))
    control_plane.kubectl("delete", "namespace", NAMESPACE, "--wait=false")


def test_the_cronjob_restarts_with_its_own_account_and_the_next_apply_changes_nothing(
    plane: ControlPlane,
) -> None:
    reasons = {"pic-a": "UpdateFailed", "pic-b": "WorkspaceFailed"}
    values = VALUES | {"stacks": ["a", "b", "c"]}
    objects = by_name(helm("template", "pic", CHART, "-n", NAMESPACE, values=values))
    ours = [it for name, it in objects.items() if "Stack/" in name or name.endswith("-restart")]

    def apply() -> list[Object]:
        strict = ("--server-side", "--warnings-as-errors", "--validate=strict")
        plane.kubectl("apply", *strict, "-f", "-", input=yaml.safe_dump_all(ours))
        return stacks()

    def stacks() -> list[Object]:
        return list(json.loads(plane.kubectl("get", "stacks", "-n", NAMESPACE, "-ojson"))["items"])

    def rights() -> list[list[str]]:
        table = plane.kubectl("auth", "can-i", "--list", "-n", NAMESPACE, "--as", ACCOUNT)
        return [line.split()[2:] for line in table.splitlines() if "pulumi.com" in line]

    apply()
    for name, reason in reasons.items():
        status = {"conditions": [{"type": "Stalled", "status": "True", "reason": reason}]}
        patch = ("--subresource=status", "--type=merge", "-p", json.dumps({"status": status}))
        plane.kubectl("patch", "-n", NAMESPACE, "stack", name, *patch)
    until(rights, "the role is in force")
    (container,) = pod_of(objects[f"CronJob/{NAMESPACE}/pic-restart"])["containers"]
    words = [it.replace("$(NAMESPACE)", NAMESPACE) for it in container["args"]]

    done = subprocess.run(
        [sys.executable, *container["command"][1:], *words],
        env={**os.environ, "KUBECONFIG": str(plane.kubeconfig_for(ACCOUNT))},
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )

    restarted = stacks()
    metadata = [it["metadata"] for it in restarted]
    assert (done.returncode, done.stderr) == (1, "")
    assert [REQUEST in it.get("annotations", {}) for it in metadata] == [True, True, False]
    assert [it["generation"] for it in metadata] == [1, 2, 1]
    assert apply() == restarted
    assert sorted(rights()) == [[f"[pic-{name}]", "[get", "patch]"] for name in "abc"]
