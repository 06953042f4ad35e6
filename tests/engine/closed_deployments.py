"""Records a deployment of a release whose hosts have something from Pangolin's dashboard.

    python -m tests.engine.closed_deployments COMMIT

writes tests/releases/COMMIT/closed-pangolin-api, with the files of `proxy_deployments`. The first
label of each host says what has become of it. It needs 0.5.0 or a later release.
"""

import sys

from tests.engine.deployments import DNS, LOGIN, RELEASES, World, running
from tests.engine.full_deployments import PREFIX, keep
from tests.engine.records import IP
from tests.engine.stage import Stage
from tests.support.hand_made import HandMade
from tests.support.pangolin_client import client_of
from tests.support.released import CLOSED_STACK, COLLECTIONS, pangolin_for

NAS = "192.0.2.20"
# The import of 0.5.0 writes this for a host whose only login is a password from the dashboard.
IMPORTED = {f"{PREFIX}sso": "false"}
DENY_WRITES = {f"{PREFIX}rules": "- deny method POST,PUT"}
DELETED_INGRESSES = ("closed", "closed-link", "closed-blocked", "reopened", "left")


def deploy(stage: Stage, code: int) -> None:
    run = stage.pic("up")
    assert run.code == code, run


def open_in_dashboard(old: World, word: str) -> HandMade:
    """Return the resource of a host, for edits over HTTP, since only those are recorded."""
    reader = client_of(old.pangolin).reader
    (row,) = (row for row in reader.fetch_resources() if row.host == old.stage.host(word))
    return HandMade(reader, row.id, row.nice_id)


def expose_hosts(old: World) -> None:
    stage = old.stage
    stage.settings(targets=["pangolin-api", "pihole"], piholeUrl=old.pihole.url, piholeTargetIp=IP)
    stage.settings(pangolinUrl=old.pangolin.url, pangolinOrg="home", defaultTunnel="home")
    # No limit may be what holds a removal.
    stage.settings(maxRemovals=99, addressPolicy={stage.name: [f"{NAS}:80"]})
    for word in ("closed", "closed-blocked", "reopened"):
        stage.ingress(word, word, annotations=DNS)
    for word in ("closed-link", "now-private", "left"):
        stage.ingress(word, word, annotations=LOGIN)
    stage.ingress("imported", "imported", annotations=IMPORTED | DNS)
    stage.ingress("renamed", "old-name", annotations=IMPORTED)
    for word in ("methods", "fewer-methods"):
        stage.ingress(word, word, annotations=DENY_WRITES)

    stage.cluster.apply("Service", stage.name, "nas", {"type": "ExternalName", "externalName": NAS})
    spec = stage.ingress("nas", "nas")["spec"]
    spec["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"] = "nas"
    stage.cluster.patch("Ingress", stage.name, "nas", {"spec": spec})
    deploy(stage, 0)


def edit_in_dashboard(old: World) -> None:
    for word in ("closed", "closed-blocked", "reopened", "imported", "old-name"):
        resource = open_in_dashboard(old, word)
        resource.send("POST", "/password", password="made by hand")  # noqa: S106 - of a test
    for word in ("closed-link", "now-private"):
        open_in_dashboard(old, word).send("POST", "/access-token")
    open_in_dashboard(old, "closed-blocked").send("POST", "", blockAccess=True)
    open_in_dashboard(old, "left").send("POST", "", niceId="taken-back")


def close_hosts(old: World) -> None:
    stage = old.stage
    for name in DELETED_INGRESSES:
        stage.delete_ingress(name)
    stage.ingress("renamed", "new-name", annotations=IMPORTED)
    private = {f"{PREFIX}visibility": "private", f"{PREFIX}sso-roles": "Devs"}
    stage.ingress("now-private", "now-private", annotations=private)
    fewer_methods = {f"{PREFIX}rules": "- deny method POST"}
    stage.ingress("fewer-methods", "fewer-methods", annotations=fewer_methods)
    deploy(stage, 8)


def reopen_and_take_over(old: World) -> None:
    """Restore one Ingress, and ask for a take-over that would drop a path."""
    stage = old.stage
    stage.ingress("reopened", "reopened", annotations=DNS)
    backend = {"ip": f"app.{stage.name}.svc.cluster.local", "port": 80, "pathMatchType": "prefix"}
    targets = [{**backend, "path": path} for path in ("/wiki", "/api")]
    HandMade.of(old.pangolin, "fewer-paths", targets, sso=True)
    stage.ingress("fewer-paths", "fewer-paths", paths=["/wiki"], annotations=LOGIN)
    stage.settings(takeOver=[stage.host("fewer-paths")])
    deploy(stage, 8)


if __name__ == "__main__":
    with running(sys.argv[1], CLOSED_STACK, pangolin_for(CLOSED_STACK)) as world:
        expose_hosts(world)
        edit_in_dashboard(world)
        close_hosts(world)
        reopen_and_take_over(world)
        keep(world, RELEASES / sys.argv[1] / CLOSED_STACK, COLLECTIONS)
