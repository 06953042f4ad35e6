"""Tests `pic init` in a real cluster."""

from pathlib import Path

import pytest
import yaml

from dev.controlplane import ControlPlane
from pic.cli import main
from tests.support.facts import mentions
from tests.support.pulumi_machine import equipped

TUNNEL = """
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinTunnel
metadata: {name: home}
spec: {organizationRef: {name: acme}, siteName: home}
"""
FOR_OPERATOR = ("--config", "targets=pangolin", "--register-namespace", "kube-system")
NEXT = ("pic diff --stack prod", "pic up --stack prod")

Capture = pytest.CaptureFixture[str]


@pytest.fixture
def cluster_id(control_plane: ControlPlane, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """Let pic run in an empty project with the kubeconfig of the cluster; return its id."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    for name, value in equipped(tmp_path / "home").items():
        monkeypatch.setenv(name, value)
    monkeypatch.setenv("KUBECONFIG", str(control_plane.kubeconfig))
    command = ("get", "namespace", "kube-system", "--output=jsonpath={.metadata.uid}")
    return control_plane.kubectl(*command)


def read_stack_file(root: Path) -> object:
    return yaml.safe_load((root / "stacks" / "Pulumi.prod.yaml").read_text())


def test_init_binds_a_stack_to_the_cluster_and_can_be_repeated(
    control_plane: ControlPlane, cluster_id: str, namespace: str, tmp_path: Path, capsys: Capture
) -> None:
    words = ["init", "--stack", "prod", "--tunnel-namespace", namespace]
    words += ["--register-namespace", namespace]
    assert main.main(words) == 0
    first = capsys.readouterr().out
    written = read_stack_file(tmp_path)
    tunnel = TUNNEL.replace("{name: home}", "{name: default}")
    control_plane.kubectl("create", "-n", namespace, "-f", "-", input=tunnel)
    assert main.main(words) == 0
    control_plane.kubectl("delete", "-n", namespace, "pangolintunnel/default")

    assert isinstance(written, dict)
    stack_id = written["config"]["pic:stackId"]
    always = ("stacks/Pulumi.prod.yaml", "pic:tunnelNamespace", namespace, cluster_id)
    once = ("pic:stackId", str(stack_id))
    second = capsys.readouterr().out
    assert mentions(first, *always, *once, "not ready", "PangolinTunnel")
    assert mentions(second, *always, *NEXT)
    assert [it for it in once if it in second] == []
    assert read_stack_file(tmp_path) == {
        "config": {
            "pic:targets": ["pangolin"],
            "pic:tunnelNamespace": namespace,
            "pic:clusterId": cluster_id,
            "pic:stackId": stack_id,
            "pic:registerNamespace": namespace,
        }
    }
    assert written == read_stack_file(tmp_path)


@pytest.mark.usefixtures("cluster_id")
def test_init_finds_the_only_namespace_with_the_tunnels_of_one_team(
    control_plane: ControlPlane, namespace: str, tmp_path: Path
) -> None:
    # The tunnels of other tests are deleted with their namespaces.
    control_plane.kubectl("wait", "--for=delete", "pangolintunnels", "--all", "-A")
    control_plane.kubectl("create", "-n", namespace, "-f", "-", input=TUNNEL)

    main.main(["init", "--stack", "prod", "--tenants", "one", *FOR_OPERATOR])

    config = read_stack_file(tmp_path)
    control_plane.kubectl("delete", "-n", namespace, "pangolintunnel/home")
    assert isinstance(config, dict)
    assert config["config"]["pic:tunnelNamespace"] == namespace


def test_a_stack_of_another_cluster_is_refused(
    cluster_id: str,
    older_control_plane: ControlPlane,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: Capture,
) -> None:
    main.main(["init", "--stack", "prod", *FOR_OPERATOR])
    before = read_stack_file(tmp_path)
    capsys.readouterr()
    monkeypatch.setenv("KUBECONFIG", str(older_control_plane.kubeconfig))

    assert main.main(["init", "--stack", "prod"]) == 2
    assert mentions(capsys.readouterr().err, "prod", cluster_id, "KUBECONFIG")
    assert read_stack_file(tmp_path) == before
