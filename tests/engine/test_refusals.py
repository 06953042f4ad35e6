"""Tests runs that are refused or that fail: each has a clear message and changes nothing."""

import socket
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from pic.cluster.listing import INSTALL_HINT
from tests.engine.answers import Answer, succeeded
from tests.engine.stage import Cluster, Stage
from tests.support.admin_api import api_of
from tests.support.facts import mentions

pytestmark = pytest.mark.weekly


def refusal(answer: Answer) -> str:
    """Return why the program ended a run that did nothing. The engine may add a line of its own."""
    assert (answer.code, answer.steps, answer.warnings) == (1, (), ()), answer.printed
    assert "Traceback" not in answer.printed
    return answer.complaints[0]


def test_an_empty_plan_is_refused_even_for_one_host_until_it_is_acknowledged(stage: Stage) -> None:
    stage.ingress("web", "www")
    assert stage.up().code == 0
    stage.ingress("web", "www", class_name="nginx")
    before = stage.objects()

    message = refusal(stage.up())

    digest = message.rpartition("PIC_ACKNOWLEDGE=")[2].split()[0]
    assert mentions(message, stage.host("www"), f"PIC_ACKNOWLEDGE={digest} pulumi up")
    assert stage.objects() == before
    assert (stage.up(PIC_ACKNOWLEDGE=digest).code, stage.objects()) == (0, [])


def test_runs_against_another_cluster_are_refused_and_the_next_one_recovers(
    stage: Stage, other_plane: ControlPlane
) -> None:
    stage.ingress("web", "www")
    stage.up()
    www, before, other = stage.host("www"), stage.objects(), str(other_plane.kubeconfig)
    facts = Cluster(api_of(other_plane)).id, stage.cluster.id, "pic:clusterId", "KUBECONFIG"

    message = refusal(stage.up(KUBECONFIG=other))
    assert mentions(message, *facts)
    assert stage.remembered == [www]

    destroy = ("destroy", "--yes", "--skip-preview", "--run-program")
    assert refusal(stage.pulumi(*destroy, PIC_RELEASE="1", KUBECONFIG=other)) == message
    assert stage.remembered == [www]

    # The engine refreshes first. It finds nothing in the other cluster and empties the state.
    assert refusal(stage.up(KUBECONFIG=other, PULUMI_OPTION_REFRESH="true")) == message
    assert stage.remembered == []

    assert stage.up() == succeeded(("import", www), ("update", www))
    assert stage.objects() == before


def test_a_run_without_permissions_without_an_api_server_or_without_the_crd_fails(
    other_stage: Stage, tmp_path: Path
) -> None:
    stage, www = other_stage, other_stage.host("www")
    stage.ingress("web", "www")
    stage.up()
    before = (stage.objects(), stage.remembered)

    forbidden = stage.up(KUBECONFIG=str(stage.plane.kubeconfig_for("nobody")))
    assert mentions(refusal(forbidden), 'User "nobody"', "is forbidden")
    assert (stage.objects(), stage.remembered) == before

    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        server, kubeconfig = f"https://127.0.0.1:{deaf.getsockname()[1]}", tmp_path / "kubeconfig"
        kubeconfig.write_text(
            stage.plane.kubeconfig.read_text().replace(stage.plane.server, server)
        )
        unreachable = stage.up(KUBECONFIG=str(kubeconfig))
    assert mentions(refusal(unreachable), server)
    assert (stage.objects(), stage.remembered) == before

    stage.plane.kubectl("delete", "crd", "pangolinresources.tunnel.pangolin.io")
    try:
        without_crd = stage.up()
    finally:
        stage.plane.install_crds("target")
        stage.await_service()
    assert mentions(refusal(without_crd), "PangolinResource", INSTALL_HINT)

    again = stage.up()
    assert (again.code, again.hosts("replace")) == (0, {www})
