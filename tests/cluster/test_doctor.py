"""Tests the doctor in real clusters: its findings about permissions and CRDs."""

import socket
from datetime import UTC, datetime
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from pic.cli.doctor import DoctorContext, Finding, cluster
from pic.cli.doctor.project import CheckedStack
from pic.cluster.listing import connect, read_cluster_id
from pic.settings.parse import Settings
from pic.targets.registry import list_up_permissions
from tests.support.facts import mentions


def examine(kubeconfig: Path, root: Path, settings: Settings) -> list[Finding]:
    environment = {"KUBECONFIG": str(kubeconfig)}
    now = datetime.now(UTC)
    context = DoctorContext(root, "prod", (), environment, socket.gethostname(), now)
    return list(cluster.examine(context, CheckedStack("prod", settings)))


def settings_for(plane: ControlPlane) -> Settings:
    cluster_id = read_cluster_id(
        connect(Settings(), {"KUBECONFIG": str(plane.kubeconfig)}), Settings()
    )
    return Settings(cluster_id=cluster_id)


@pytest.mark.parametrize("fixture", ["control_plane", "older_control_plane"])
def test_every_check_passes_for_an_admin(
    request: pytest.FixtureRequest, tmp_path: Path, fixture: str
) -> None:
    plane: ControlPlane = request.getfixturevalue(fixture)
    settings = settings_for(plane)

    first, *others = examine(plane.kubeconfig, tmp_path, settings)

    assert (first.name, "v1." in first.message) == ("cluster", True)
    operator = others.pop(2)
    assert (operator.name, operator.result.value) == ("operator", "pass")
    assert "CRD" in operator.message, "no Deployment of an operator is there to name"
    # What the cluster has depends on the other tests that share it.
    assert [finding.name for finding in others[3:]] == ["ingresses", "tunnels", "domains"]
    assert [(it.name, it.result.value) for it in others[:3]] == [
        ("cluster id", "pass"),
        ("CRDs", "pass"),
        ("permissions", "pass"),
    ]
    assert mentions(others[0].message, settings.cluster_id)
    granted = int(others[2].message.split()[1])
    assert 0 <= granted - len(list_permissions_without_traefik(settings)) <= 2


def list_permissions_without_traefik(settings):
    """Leave out the two for Middlewares, which count only if another test has installed a CRD."""
    return [it for it in list_up_permissions(settings) if it.resource != "middlewares"]


def test_a_user_without_permissions_gets_a_finding_for_each(
    control_plane: ControlPlane, tmp_path: Path
) -> None:
    settings = settings_for(control_plane)

    findings = examine(control_plane.kubeconfig_for("nobody"), tmp_path, settings)

    assert [(finding.name, finding.result.value) for finding in findings[:4]] == [
        ("cluster", "pass"),
        ("cluster id", "pass"),
        ("CRDs", "fail"),
        ("operator", "skipped"),
    ]
    denied = [finding for finding in findings[4:-3] if "middlewares" not in finding.message]
    for finding, permission in zip(denied, list_permissions_without_traefik(settings), strict=True):
        assert finding.result.value == ("skipped" if permission.optional else "fail")
        assert mentions(finding.message, str(permission), permission.why)
    assert {finding.result.value for finding in findings[-3:]} == {"skipped"}
