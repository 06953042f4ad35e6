"""Records a deployment of a release with accepted findings, and with protections that pic imposes.

    python -m tests.engine.accepted_deployments COMMIT

writes tests/releases/COMMIT/accepted-pangolin-api, with the files of `proxy_deployments`. The first
label of each host says what has become of it. It needs 0.12.0 or a later release.
"""

import sys

from tests.engine.closed_deployments import deploy, open_in_dashboard
from tests.engine.deployments import RELEASES, World, running
from tests.engine.full_deployments import PREFIX, keep
from tests.engine.noted_deployments import apply_ingress
from tests.engine.stage import Stage
from tests.support.hand_made import HandMade
from tests.support.pangolin_client import client_of
from tests.support.released import COLLECTIONS, pangolin_for

STACK = "accepted-pangolin-api"
OTHER_LOGIN = {"nginx.ingress.kubernetes.io/auth-url": "https://id.example.org"}
ENABLED = {f"{PREFIX}enabled": "true"}
BYPASSED = ("accepted", "unaccepted")


def add_other_login(stage: Stage, word: str) -> None:
    stage.cluster.patch("Ingress", stage.name, word, {"metadata": {"annotations": OTHER_LOGIN}})


def deploy_with_approval(stage: Stage, code: int, *flags: str) -> None:
    (held,) = stage.query("diff", *flags)["held"]
    run = stage.pic("up", *flags, "--acknowledge", held["digest"])
    assert run.code == code, run


def expose_hosts(old: World) -> None:
    stage = old.stage
    stage.settings(targets=["pangolin-api"], tenants="one", maxWeakened=0)
    stage.settings(pangolinUrl=old.pangolin.url, pangolinOrg="home", defaultTunnel="home")
    for word in BYPASSED:
        apply_ingress(stage, word, sso_roles="Ops")
    for word in ("imposed-login", "imposed-block", "sign-block"):
        apply_ingress(stage, word)
    apply_ingress(stage, "excused", sso="false")
    add_other_login(stage, "excused")

    stage.cluster.apply("Service", stage.name, "proxy", {"ports": [{"port": 443}]})
    stage.settings(controllers=[{"class": "nginx", "service": f"{stage.name}/proxy:443"}])
    stage.ingress("login-path", "login-path", class_name="nginx", annotations=ENABLED)
    with_login = {"class_name": "nginx", "annotations": ENABLED | OTHER_LOGIN}
    stage.ingress("admin", "login-path", paths=["/admin"], **with_login)

    # pic cannot tell the age of a resource that it takes over, and so notes its members.
    roles = [it.id for it in client_of(old.pangolin).reader.fetch_roles() if it.name == "Ops"]
    HandMade.of(old.pangolin, "old-members", sso=True).send("POST", "/roles", roleIds=roles)
    apply_ingress(stage, "old-members", sso_roles="Ops")
    deploy_with_approval(stage, 0, "--config", f"takeOver={stage.host('old-members')}")


def make_mistakes(old: World) -> None:
    stage = old.stage
    for word in BYPASSED:
        made = open_in_dashboard(old, word)
        made.send("POST", "", applyRules=True)
        made.send("PUT", "/rule", action="ACCEPT", match="PATH", value="/hook/*", priority=1)
    apply_ingress(stage, "imposed-login", sso="flase")
    apply_ingress(stage, "imposed-block", sso_role="Ops")
    add_other_login(stage, "sign-block")
    apply_ingress(stage, "old-members", sso_roles="Devs")
    deploy_with_approval(stage, 6)


def accept_finding(stage: Stage) -> None:
    findings = stage.pic("up").report["findings"]
    (digest,) = (it["digest"] for it in findings if it["host"] == stage.host("accepted"))
    run = stage.pic("up", "--acknowledge", digest)
    assert run.code == 6, run
    deploy(stage, 6)


if __name__ == "__main__":
    with running(sys.argv[1], STACK, pangolin_for(STACK)) as world:
        expose_hosts(world)
        make_mistakes(world)
        accept_finding(world.stage)
        keep(world, RELEASES / sys.argv[1] / STACK, COLLECTIONS)
