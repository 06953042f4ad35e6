"""Records a deployment of a release whose register follows members, and has notes for rollbacks.

    python -m tests.engine.member_deployments COMMIT

writes tests/releases/COMMIT/members-pangolin-api, with the files of `proxy_deployments`. The first
label of each host says what has become of it. It needs 0.8.0 or a later release.
"""

import sys

from tests.engine.closed_deployments import deploy, open_in_dashboard
from tests.engine.deployments import RELEASES, World, running
from tests.engine.full_deployments import PREFIX, keep
from tests.engine.noted_deployments import apply_ingress
from tests.support.released import (
    COLLECTIONS,
    MEMBERS_STACK,
    MOVING_USER,
    NEW_ROLE,
    USER,
    pangolin_for,
    rename_members,
)

HOOK = "- allow path /hook/*"
OFFICE_LIST = [("PASS", "10.1.0.0/16"), ("DROP", "0.0.0.0/0"), ("DROP", "::/0")]


def expose_hosts(old: World) -> None:
    stage = old.stage
    stage.settings(targets=["pangolin-api"], autoApprove="explicit", maxWeakened=0)
    stage.settings(pangolinUrl=old.pangolin.url, pangolinOrg="home", defaultTunnel="home")
    stage.settings(maxRemovals=0, maxRemovalRatio=0)
    apply_ingress(stage, "user", sso_users=USER)
    apply_ingress(stage, "new-address", sso_users=f"{USER}, {MOVING_USER}")
    for word in ("former-role", "retired-role"):
        apply_ingress(stage, word, sso_roles="Devs, Ops")
    apply_ingress(stage, "displaced", rules="- deny path /admin/*")
    apply_ingress(stage, "revoked", sso_roles="Devs", rules=HOOK)
    apply_ingress(stage, "left", sso_roles="Devs", sso_users=USER)
    deploy(stage, 0)


def follow_renames(old: World) -> None:
    rename_members(old.pangolin)
    deploy(old.stage, 0)
    apply_ingress(old.stage, "retired-role", sso_roles=f"Devs, {NEW_ROLE}")
    deploy(old.stage, 0)


def hold_changes(old: World) -> None:
    stage = old.stage
    displaced = open_in_dashboard(old, "displaced")
    for priority, (action, addresses) in enumerate(OFFICE_LIST, start=1000):
        displaced.send(
            "PUT", "/rule", action=action, match="CIDR", value=addresses, priority=priority
        )
    apply_ingress(stage, "revoked")
    stage.ingress("left", "left", class_name="another", annotations={f"{PREFIX}sso-roles": "Devs"})
    run = stage.pic("up", "--full")
    assert run.code == 8, run


if __name__ == "__main__":
    with running(sys.argv[1], MEMBERS_STACK, pangolin_for(MEMBERS_STACK)) as world:
        expose_hosts(world)
        follow_renames(world)
        hold_changes(world)
        keep(world, RELEASES / sys.argv[1] / MEMBERS_STACK, COLLECTIONS)
