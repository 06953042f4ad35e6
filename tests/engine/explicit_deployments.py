"""Records a deployment of a release with `pic:autoApprove: explicit`, and with temporary blocks.

    python -m tests.engine.explicit_deployments COMMIT

writes tests/releases/COMMIT/explicit-pangolin-api, with the files of `proxy_deployments`. The first
label of each host says what has become of it. It needs 0.6.0 or a later release.
"""

import sys

from tests.engine.closed_deployments import deploy, open_in_dashboard
from tests.engine.deployments import LOGIN, RELEASES, World, running
from tests.engine.full_deployments import PREFIX, keep
from tests.support.released import COLLECTIONS, pangolin_for

STACK = "explicit-pangolin-api"
ROLES = f"{PREFIX}sso-roles"
REQUIRE_LOGIN = {f"{PREFIX}require-login": "true"}


def _rename_role(old: World, name: str, new_name: str) -> None:
    """Rename a role. No recorded write does that, so it must end with its first name."""
    (role,) = (row for row in old.pangolin.store.roles.values() if row["name"] == name)
    role["name"] = new_name


def expose_hosts(old: World) -> None:
    stage = old.stage
    stage.settings(targets=["pangolin-api"], autoApprove="explicit", tenants="one", maxWeakened=0)
    stage.settings(pangolinUrl=old.pangolin.url, pangolinOrg="home", defaultTunnel="home")
    stage.cluster.apply("Service", stage.name, "proxy", {"ports": [{"port": 443}]})
    stage.settings(controllers=[{"class": "nginx", "service": f"{stage.name}/proxy:443"}])
    # pic holds a host of a controller unless it reads all namespaces.
    stage.settings(namespaces=[])
    for word in ("required", "lost-password", "misspelt"):
        stage.ingress(word, word)
    stage.ingress("renamed", "old-name")
    stage.ingress("no-login", "no-login", annotations=LOGIN)
    for word in ("roles", "more-roles"):
        stage.ingress(word, word, annotations={ROLES: "Devs"})
    _rename_role(old, "Ops", "Operators")
    stage.ingress("renamed-role", "renamed-role", annotations={ROLES: "Operators"})
    enabled = {f"{PREFIX}enabled": "true"}
    stage.ingress("proxied", "proxied", class_name="nginx", annotations=enabled)
    deploy(stage, 0)


def set_passwords_in_dashboard(old: World) -> None:
    for word in ("required", "lost-password", "old-name", "proxied"):
        resource = open_in_dashboard(old, word)
        resource.send("POST", "/password", password="made by hand")  # noqa: S106 - of a test
    for word in ("required", "lost-password"):
        old.stage.ingress(word, word, annotations=REQUIRE_LOGIN)
    deploy(old.stage, 0)


def edit_hosts(old: World) -> None:
    stage = old.stage
    _rename_role(old, "Operators", "Ops")
    stage.ingress("more-roles", "more-roles", annotations={ROLES: "Devs, Ops"})
    stage.ingress("no-login", "no-login")
    stage.ingress("misspelt", "misspelt", annotations={f"{PREFIX}blok-acess": "true"})
    stage.ingress("second-name", "second-name")
    open_in_dashboard(old, "lost-password").send("POST", "/password", password=None)

    stage.ingress("renamed", "new-name")
    renamed = open_in_dashboard(old, "old-name")
    domain_id = old.pangolin.store.resources[renamed.id]["domainId"]
    renamed.send("POST", "", subdomain="new-name", domainId=domain_id)
    deploy(stage, 8)


if __name__ == "__main__":
    with running(sys.argv[1], STACK, pangolin_for(STACK)) as world:
        expose_hosts(world)
        set_passwords_in_dashboard(world)
        edit_hosts(world)
        keep(world, RELEASES / sys.argv[1] / STACK, COLLECTIONS)
