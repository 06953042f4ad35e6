"""Records a deployment of a release whose register has notes on sources, barriers and writes.

    python -m tests.engine.noted_deployments COMMIT

writes two states of one stack to tests/releases/COMMIT, with the files of `full_deployments`:

- `noted-pangolin-api`: all writes have arrived. It also has a watcher's status.
- `unfinished-pangolin-api`: Pangolin has rejected parts of the next run. It also has workflows.

The first label of each host says what has become of it. It needs 0.7.0 or a later release.
"""

import sys

from dev.harness.faults import Fault
from tests.engine import release_sequels
from tests.engine.closed_deployments import deploy, open_in_dashboard
from tests.engine.deployments import RELEASES, World, running, write_json
from tests.engine.full_deployments import PREFIX, keep
from tests.engine.stage import Stage
from tests.support.released import COLLECTIONS, pangolin_for

STACK = "noted-pangolin-api"
# Together with `no-login`, these exceed the limit of `pic:autoApprove` on lost logins.
MANY = [f"many-{number}" for number in range(5)]
ADDRESS_LIST = [("ACCEPT", "10.0.0.0/8"), ("DROP", "0.0.0.0/0"), ("DROP", "::/0")]


def apply_ingress(stage: Stage, name: str, *words: str, **options: str) -> None:
    """Apply an Ingress with its own Service, so that only its own hosts are second names."""
    annotations = {PREFIX + key.replace("_", "-"): value for key, value in options.items()}
    stage.cluster.apply("Service", stage.name, name, {"ports": [{"port": 80}]})
    spec = stage.ingress(name, *(words or [name]), annotations=annotations)["spec"]
    for rule in spec["rules"]:
        rule["http"]["paths"][0]["backend"]["service"]["name"] = name
    stage.cluster.patch("Ingress", stage.name, name, {"spec": spec})


def expose_hosts(old: World) -> None:
    stage = old.stage
    stage.settings(targets=["pangolin-api"], autoApprove="explicit", maxWeakened=0)
    stage.settings(pangolinUrl=old.pangolin.url, pangolinOrg="home", defaultTunnel="home")
    stage.settings(maxRemovals=0, maxRemovalRatio=0)
    for word in ("listed", "lost-password", "unread", "first-list"):
        apply_ingress(stage, word)
    apply_ingress(stage, "no-login", sso="true")
    apply_ingress(stage, "many", *MANY, sso="true")
    apply_ingress(stage, "fewer-rules", rules="- deny path /admin/*\n- deny path /old/*")
    stage.ingress("left", "left")
    stage.ingress("sibling", "left", paths=["/api"])
    deploy(stage, 0)


def protect_in_dashboard(old: World) -> None:
    listed = open_in_dashboard(old, "listed")
    listed.send("POST", "", applyRules=True)
    for priority, (action, addresses) in enumerate(ADDRESS_LIST, start=1):
        listed.send("PUT", "/rule", action=action, match="CIDR", value=addresses, priority=priority)
    # pic asks only for the rules of a host that applies them.
    open_in_dashboard(old, "unread").send("POST", "", applyRules=True)
    protected = open_in_dashboard(old, "lost-password")
    protected.send("POST", "/password", password="made by hand")  # noqa: S106 - of a test
    apply_ingress(old.stage, "lost-password", require_login="true")
    deploy(old.stage, 0)


def hold_changes(old: World) -> None:
    stage = old.stage
    apply_ingress(stage, "no-login", sso="false")
    apply_ingress(stage, "many", *MANY, sso="false")
    apply_ingress(stage, "listed", "listed", "beside-list")
    open_in_dashboard(old, "lost-password").send("POST", "/password", password=None)
    spec = stage.ingress("beside-block", "beside-block")["spec"]
    spec["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"] = "lost-password"
    stage.cluster.patch("Ingress", stage.name, "beside-block", {"spec": spec})
    stage.ingress("left", "left", class_name="another")
    stage.ingress("sibling", "elsewhere", class_name="another")
    deploy(stage, 8)


def fail_writes(old: World) -> None:
    stage = old.stage
    apply_ingress(stage, "fewer-rules", rules="- deny path /admin/*")
    apply_ingress(stage, "first-list", rules="- allow cidr 10.0.0.0/8\n- deny path /*")
    apply_ingress(stage, "unread", "unread", "beside-unread")
    body = {"success": False, "error": True, "message": "Rejected on purpose", "status": 400}
    for word, method in (("fewer-rules", "DELETE"), ("first-list", "PUT"), ("unread", "GET")):
        path = f"/{open_in_dashboard(old, word).id}/rule"
        old.pangolin.inject(
            Fault("answer", method=method, path=path, times=100, status=400, body=body)
        )
    deploy(stage, 6)
    old.pangolin.heal()


def record(commit: str) -> None:
    folder = RELEASES / commit / STACK
    with running(commit, STACK, pangolin_for(STACK)) as old:
        expose_hosts(old)
        protect_in_dashboard(old)
        hold_changes(old)
        keep(old, folder, COLLECTIONS)
        write_json(folder / "watcher.json", release_sequels.watcher(old))
        fail_writes(old)
        folder = folder.with_name("unfinished-pangolin-api")
        keep(old, folder, COLLECTIONS)
        # A schedule stores its state only if it has something to deploy.
        write_json(folder / "workflows.json", release_sequels.workflows(old))


if __name__ == "__main__":
    record(sys.argv[1])
