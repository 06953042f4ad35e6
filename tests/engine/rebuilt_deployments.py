"""Records a deployment of a release in a new cluster, where some sources have not arrived yet.

    python -m tests.engine.rebuilt_deployments COMMIT

writes tests/releases/COMMIT/rebuilt-pangolin-api, with the files of `proxy_deployments`. The new
cluster gets an outdated state, which has the host `awaited`, and lacks the host `inferred`.
"""

import sys
from dataclasses import replace

from dev.controlplane import ControlPlane
from tests.engine.deployments import DNS, LOGIN, RELEASES, World, running
from tests.engine.full_deployments import keep
from tests.engine.records import IP
from tests.engine.stage import Cluster, Stage
from tests.support.admin_api import api_of
from tests.support.released import COLLECTIONS, pangolin_for

STACK = "rebuilt-pangolin-api"


def _deploy(stage: Stage, *words: str, code: int = 0) -> None:
    for word in words:
        stage.ingress(word, word, annotations=DNS | LOGIN)
    run = stage.pic("up")
    assert run.code == code, run


def deploy_in_old_cluster(old: World) -> None:
    """Expose three hosts with their records, and leave a state that lacks the last one."""
    stage = old.stage
    stage.settings(targets=["pangolin-api", "pihole"], piholeUrl=old.pihole.url, piholeTargetIp=IP)
    stage.settings(pangolinUrl=old.pangolin.url, pangolinOrg="home", defaultTunnel="home")
    # With these settings, only a mark in the register can hold a removal.
    stage.settings(tenants="one", maxRemovals=99)
    _deploy(stage, "arrived", "awaited")
    backup = stage.state_file.read_bytes()
    _deploy(stage, "inferred")
    stage.state_file.write_bytes(backup)


def deploy_in_new_cluster(old: World, plane: ControlPlane) -> World:
    """Move the project to an empty cluster, and deploy there with one source."""
    project = replace(old.stage.workspace, kubeconfig=plane.kubeconfig)
    stage = Stage(plane, Cluster(api_of(plane)), project, STACK)
    stage.add_namespace()
    stage.settings(clusterId=stage.cluster.id, piholeTakeOver="pic")
    _deploy(stage, "arrived", code=8)
    _deploy(stage, code=8)
    return replace(old, stage=stage)


if __name__ == "__main__":
    with running(sys.argv[1], STACK, pangolin_for(STACK)) as world:
        deploy_in_old_cluster(world)
        with ControlPlane(binaries=world.stage.workspace.tools.controlplane) as new_plane:
            rebuilt = deploy_in_new_cluster(world, new_plane)
            keep(rebuilt, RELEASES / sys.argv[1] / STACK, COLLECTIONS)
