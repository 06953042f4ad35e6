"""Tests a watcher while its CRD is deleted, and while etcd and the API server restart."""

import pytest

from tests.engine.stage import Stage
from tests.engine.watcher import watching
from tests.support.waiting import until

CRD = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/pangolinresources.tunnel.pangolin.io"
# A failed run is retried after 30 s, and then after 60 s.
SECONDS = 150.0


def hosts(stage: Stage) -> set[str]:
    """Return the first labels of all live hosts."""
    return {host.partition(".")[0] for host in stage.identities()}


def until_hosts(stage: Stage, *words: str) -> None:
    """Wait until exactly these hosts are live."""
    until(lambda: hosts(stage) == set(words), f"the hosts are {words}", SECONDS)


def until_remembered(stage: Stage) -> None:
    """Wait until the engine has written the live hosts to its state."""
    until(lambda: stage.remembered == sorted(stage.identities()), "the run is over", SECONDS)


@pytest.mark.weekly
def test_a_watcher_survives_the_loss_of_its_crd_of_etcd_and_of_the_api_server(other_stage):
    stage = other_stage
    stage.ingress("one", "one")
    with watching(stage) as watcher:
        until_hosts(stage, "one")

        stage.cluster.api.request("DELETE", CRD)
        until(lambda: not stage.cluster.api.has(CRD), "the CRD is gone")
        stage.ingress("two", "two")
        stage.plane.install_crds("target")
        until_hosts(stage, "one", "two")
        until_remembered(stage)

        stage.plane.stop_etcd()
        stage.plane.start_etcd()
        stage.await_service()
        stage.ingress("three", "three")
        until_hosts(stage, "one", "two", "three")
        until_remembered(stage)

        earlier = len(watcher.lines)
        stage.plane.stop_apiserver()
        until(lambda: stage.plane.server in "".join(watcher.lines[earlier:]), "a warning", SECONDS)
        stage.plane.start_apiserver()
        stage.await_service()
        stage.ingress("one", "one", class_name="nginx")
        until_hosts(stage, "two", "three")
        until_remembered(stage)
        until(lambda: watcher.get("/readyz")[0] == 200, "the watcher is ready again", SECONDS)
        assert watcher.terminate() == 0

    assert stage.pic("diff", "--expect-no-changes").code == 0
