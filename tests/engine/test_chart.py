"""Installs the chart, and runs the command of its pod with the account of the pod.

The control plane has no kubelet. The test takes its place: it gives the command the variables and
the stack file that the installed pod refers to.
"""

import base64
from collections.abc import Iterator
from contextlib import contextmanager

from dev.harness.workspace import PASSPHRASE
from pic.cluster.listing import connect
from pic.cluster.review_access import is_allowed
from pic.settings.parse import Settings
from tests.engine.stage import SECONDS, Stage
from tests.support.accounts import grants
from tests.support.helm import CHART, Object, helm, needs_helm, pod_of
from tests.support.waiting import until

pytestmark = needs_helm


def move_into_a_secret(stage: Stage) -> None:
    """Create the one Secret, and remove the stack file from the project."""
    file = stage.workspace.path / "stacks" / f"Pulumi.{stage.name}.yaml"
    backend = f"file://{stage.workspace.state}"
    data = {"passphrase": PASSPHRASE, "backend": backend, file.name: file.read_text()}
    secret = {"metadata": {"name": "mine"}, "stringData": data}
    stage.cluster.api.request("POST", f"/api/v1/namespaces/{stage.name}/secrets", secret)
    file.unlink()


@contextmanager
def installed(stage: Stage, values: Object) -> Iterator[Object]:
    """Install a release with the name of the stage, and yield the pod of its watcher."""
    place = (f"--namespace={stage.name}", f"--kubeconfig={stage.plane.kubeconfig}")
    path = f"/apis/apps/v1/namespaces/{stage.name}/deployments/{stage.name}-watch"
    try:
        helm("install", stage.name, CHART, *place, values=values)
        yield pod_of(stage.cluster.api.request("GET", path))
    finally:
        helm("uninstall", stage.name, "--ignore-not-found", *place)


def from_secret(stage: Stage, reference: Object) -> str:
    path = f"/api/v1/namespaces/{stage.name}/secrets/{reference['name']}"
    data = stage.cluster.api.request("GET", path)["data"]
    return base64.b64decode(data[reference["key"]]).decode()


def mount_stacks(stage: Stage, pod: Object) -> None:
    (volume,) = (it for it in pod["volumes"] if it["name"] == "stacks")
    config_map, secret = volume["projected"]["sources"]
    assert config_map["configMap"]["optional"]
    for item in secret["secret"]["items"]:
        text = from_secret(stage, secret["secret"] | item)
        (stage.workspace.path / "stacks" / item["path"]).write_text(text)


def variables(stage: Stage, container: Object) -> dict[str, str]:
    assert all(it["optional"] for source in container["envFrom"] for it in source.values())
    cleared = dict.fromkeys(("PULUMI_STACK", "PULUMI_BACKEND_URL", "PULUMI_CONFIG_PASSPHRASE"), "")
    return cleared | {
        it["name"]: it.get("value") or from_secret(stage, it["valueFrom"]["secretKeyRef"])
        for it in container["env"]
        if "fieldRef" not in it.get("valueFrom", {})
    }


def credentials(stage: Stage, pod: Object) -> dict[str, str]:
    user = f"system:serviceaccount:{stage.name}:{pod['serviceAccountName']}"
    environment = {"KUBECONFIG": str(stage.plane.kubeconfig_for(user))}
    transport = connect(Settings(), environment)
    permissions = [grant.permission(stage.name) for grant in grants("watch")]
    until(lambda: all(is_allowed(transport, it) for it in permissions), "the roles are in force")
    return environment


def test_one_secret_and_one_install_expose_a_host(stage: Stage) -> None:
    stage.ingress("web", "www")
    move_into_a_secret(stage)
    outside_a_pod = ["--listen=", f"--lease-namespace={stage.name}"]
    values = {"stack": stage.name, "secret": "mine", "pod": {"extraArgs": outside_a_pod}}

    with installed(stage, values) as pod:
        (container,) = pod["containers"]
        mount_stacks(stage, pod)
        environment = variables(stage, container) | credentials(stage, pod)
        command = (str(stage.workspace.python), "-m", "pic", *container["args"])
        with stage.workspace.start(*command, env=environment) as process:
            until(lambda: stage.events() or process.poll() is not None, "a run has ended", SECONDS)
            assert process.poll() is None, process.communicate()[0]
        until(lambda: not stage.workspace.processes(), "the watcher and its run have ended")

    assert set(stage.identities()) == {stage.host("www")}
