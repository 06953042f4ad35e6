"""Records a deployment of a release whose public hosts have gained an annotation without a prefix.

    python -m tests.engine.unprefixed_deployments COMMIT

writes tests/releases/COMMIT/unprefixed-pangolin-api, with the files of `proxy_deployments`. The
first label of each host is the value of its annotation `visibility`. 0.6.0 blocks both hosts.
"""

import sys

from tests.engine.closed_deployments import deploy
from tests.engine.deployments import RELEASES, World, running
from tests.engine.full_deployments import keep
from tests.support.released import COLLECTIONS, pangolin_for

STACK = "unprefixed-pangolin-api"
VISIBILITIES = ("external", "private")


def expose_and_annotate_hosts(old: World) -> None:
    stage = old.stage
    stage.settings(targets=["pangolin-api"])
    stage.settings(pangolinUrl=old.pangolin.url, pangolinOrg="home", defaultTunnel="home")
    for word in VISIBILITIES:
        stage.ingress(word, word)
    deploy(stage, 0)
    for word in VISIBILITIES:
        stage.ingress(word, word, annotations={"visibility": word})
    deploy(stage, 0)


if __name__ == "__main__":
    with running(sys.argv[1], STACK, pangolin_for(STACK)) as world:
        expose_and_annotate_hosts(world)
        keep(world, RELEASES / sys.argv[1] / STACK, COLLECTIONS)
