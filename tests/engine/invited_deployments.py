"""Records a deployment of a release with invitations, and with accounts that share an address.

    python -m tests.engine.invited_deployments COMMIT

writes tests/releases/COMMIT/invited-pangolin-api, with the files of `proxy_deployments`. The first
label of each host says what has become of it. It needs 0.9.0 or a later release.
"""

import sys

from tests.engine.closed_deployments import deploy
from tests.engine.deployments import RELEASES, World, running
from tests.engine.full_deployments import keep
from tests.engine.noted_deployments import apply_ingress
from tests.support.released import (
    COLLECTIONS,
    INVITED_ROLE,
    INVITED_STACK,
    INVITED_USER,
    LEAVING_USER,
    MOVING_USER,
    SHARED_ACCOUNT_ID,
    SHARED_USERNAME,
    USER,
    change_accounts,
    pangolin_for,
)


def expose_hosts(old: World) -> None:
    stage = old.stage
    stage.settings(targets=["pangolin-api"], autoApprove="explicit", maxWeakened=0)
    stage.settings(pangolinUrl=old.pangolin.url, pangolinOrg="home", defaultTunnel="home")
    apply_ingress(stage, "by-username", sso_users=SHARED_USERNAME)
    apply_ingress(stage, "by-id", sso_users=f"#{SHARED_ACCOUNT_ID}")
    apply_ingress(stage, "namesake", sso_users=MOVING_USER)
    apply_ingress(stage, "leaver", sso_users=f"{USER}, {LEAVING_USER}")
    apply_ingress(stage, "invited-user", sso_users=USER)
    apply_ingress(stage, "invited-role", sso_roles="Devs")
    apply_ingress(stage, "renamed-role", sso_roles="Ops")
    apply_ingress(stage, "held", sso_users=SHARED_USERNAME)
    deploy(stage, 0)


def invite_members(old: World) -> None:
    change_accounts(old.pangolin)
    apply_ingress(old.stage, "invited-user", sso_users=f"{USER}, {INVITED_USER}")
    apply_ingress(old.stage, "invited-role", sso_roles=f"Devs, {INVITED_ROLE}")
    deploy(old.stage, 0)


def hold_change(old: World) -> None:
    apply_ingress(old.stage, "held")
    deploy(old.stage, 8)


if __name__ == "__main__":
    with running(sys.argv[1], INVITED_STACK, pangolin_for(INVITED_STACK)) as world:
        expose_hosts(world)
        invite_members(world)
        hold_change(world)
        keep(world, RELEASES / sys.argv[1] / INVITED_STACK, COLLECTIONS)
