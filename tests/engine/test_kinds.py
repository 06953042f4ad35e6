"""Locks, private hosts and ports on the real engine, by each of the three ways to run it."""

import json
import re
from pathlib import Path

import pytest

from dev.controlplane.api import APPLY
from dev.pangolin_api.relay import BASE
from pic.model.access_control.secrets import LABEL
from pic.planning.ownership.unconfirmed_writes import BY_OTHERS
from tests.engine.component_project import open_project
from tests.engine.stage import open_stage
from tests.support.pangolin_api import Caller
from tests.support.pangolin_server import serve

pytestmark = pytest.mark.weekly

PREFIX = "pangolin.ingress.k8s.io/"
# With a login beside it, a new password needs no block, and so no pause.
LOCKED = {f"{PREFIX}password-secret-ref": "door", f"{PREFIX}sso": "true"}
MEMBERS = {f"{PREFIX}sso-roles": "Member"}
PRIVATE = {**MEMBERS, f"{PREFIX}visibility": "private"}


@pytest.fixture
def pangolin():
    with serve() as pangolin:
        yield pangolin


@pytest.fixture
def stage(plane, tools, pangolin):
    with open_stage(plane, tools, PANGOLIN_API_KEY=pangolin.key) as stage:
        where = {"pangolinUrl": pangolin.url, "pangolinOrg": "home", "defaultTunnel": "home"}
        stage.settings(targets=["pangolin-api"], **where)
        yield stage


def ingress(stage, annotations):
    """Apply an Ingress for a host in the one base domain that a real Pangolin gives tests."""
    backend = {"service": {"name": "app", "port": {"number": 80}}}
    http = {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}
    spec = {"ingressClassName": "pangolin", "rules": [{"host": f"www.{BASE}", "http": http}]}
    stage.cluster.apply("Ingress", stage.name, "web", spec, annotations)


def secret(stage, password):
    metadata = {"name": "door", "labels": {LABEL: "true"}}
    body = {"apiVersion": "v1", "kind": "Secret", "metadata": metadata}
    path = f"/api/v1/namespaces/{stage.name}/secrets/door?fieldManager=test"
    content = json.dumps({**body, "stringData": {"password": password}})
    stage.cluster.api.request("PATCH", path, content, APPLY)


def rows(pangolin):
    call = Caller(pangolin)
    public = call("GET", "/org/home/resources")[1]["resources"]
    return public, call("GET", "/org/home/site-resources")[1]["siteResources"]


def names(pangolin):
    return tuple(sorted(row["name"] for row in kind) for kind in rows(pangolin))


def passwords(pangolin):
    """Return how many have been written: each gets the next id."""
    return rows(pangolin)[0][0]["passwordId"]


def pic(stage, *arguments):
    run = stage.pic(*arguments)
    assert run.code == 0, run
    return run.out + run.err


def digest(run):
    found = re.search(r"--acknowledge ([0-9a-f]+)", run.out + run.err)
    assert found, run
    return found[1]


def test_a_password_is_written_once_for_each_change(stage, pangolin):
    stage.settings(readSecrets=True)
    secret(stage, "first-word")
    ingress(stage, LOCKED)
    pic(stage, "up")
    writes = len(pangolin.writes)
    pic(stage, "up")
    assert (passwords(pangolin), len(pangolin.writes)) == (1, writes)

    secret(stage, "second-word")
    done = stage.up()
    assert (done.code, done.steps) == (0, (("update", f"www.{BASE}"),)), done.complaints
    assert passwords(pangolin) == 2

    (row,), _ = rows(pangolin)
    Caller(pangolin)("POST", f"/resource/{row['resourceId']}/password", {"password": "by-hand"})
    assert [(word, live) for word, _, _, live in stage.drift(code=7)] == [
        ("www", BY_OTHERS),
        ("www", "login"),
    ]
    pic(stage, "up", "--full")
    assert passwords(pangolin) == 4
    assert "-word" not in stage.state_file.read_text()


def test_a_lost_state_and_a_deleted_secret_keep_the_password_and_fail_the_run(stage, pangolin):
    stage.settings(readSecrets=True)
    secret(stage, "first-word")
    ingress(stage, LOCKED)
    pic(stage, "up")
    stage.cluster.api.request("DELETE", f"/api/v1/namespaces/{stage.name}/secrets/door")
    stage.lose_state()
    run = stage.pic("up")
    assert (run.code, "SecretUnusable" in run.err, passwords(pangolin)) == (6, True, 1)


def test_a_host_becomes_private_and_public_again_beside_a_port(stage, pangolin):
    host, port = f"www.{BASE}", "tcp:15432"
    stage.settings(portPolicy={stage.name: [port]})
    asked = {"metadata": {"annotations": {f"{PREFIX}tcp-ports": "15432:80"}}}
    stage.cluster.patch("Service", stage.name, "app", asked)
    ingress(stage, {})
    pic(stage, "up")
    assert names(pangolin) == ([port, host], [])

    ingress(stage, PRIVATE)
    # That changes the inputs of the provider, which must not replace the port.
    stage.settings(readSecrets=True)
    ports = [row for row in rows(pangolin)[0] if row["name"] == port]
    done = stage.up()
    assert (done.code, rows(pangolin)[0], names(pangolin)[1]) == (0, ports, [host]), done

    ingress(stage, MEMBERS)
    held = stage.pic("up")
    assert names(pangolin) == ([port], [host]), held
    pic(stage, "up", "--acknowledge", digest(held))
    assert names(pangolin) == ([port, host], [])

    ingress(stage, PRIVATE)
    stage.lose_state()
    pic(stage, "up")
    assert names(pangolin) == ([port], [host])

    refused = stage.pic("destroy")
    pic(stage, "destroy", "--acknowledge", digest(refused))
    assert names(pangolin) == ([], [])


def test_a_host_whose_public_resource_cannot_be_deleted_fails_closed_and_may_stay_public(
    stage, pangolin
):
    ingress(stage, {})
    pic(stage, "up")
    pangolin.forbid("deleteResource")
    ingress(stage, PRIVATE)
    failed = stage.pic("up")
    assert (failed.code, [it["host"] for it in failed.report["failures"]]) == (6, [f"www.{BASE}"])
    (row,), private = rows(pangolin)
    assert (bool(row["enabled"]), private) == (False, [])

    ingress(stage, {})
    assert stage.query("diff")["weakened"] == []
    pic(stage, "up")
    assert pangolin.reach(f"www.{BASE}") == "open"


def test_the_provider_of_a_component_reaches_the_cluster_by_a_secret_kubeconfig(plane, tools):
    program = f"""
        own = k8s.Provider("own", kubeconfig=pulumi.Output.secret(open("own.yaml").read()))
        web = ingress("web", "www", annotations={LOCKED}, opts=ResourceOptions(provider=own))
        pic.Exposure(
            "public", ingresses=[web], read_secrets=True, **SETTINGS,
            opts=ResourceOptions(providers=[own]),
        )
        """
    with open_project(plane, tools, ("pangolin-api",)) as project:
        (project.workspace.path / "own.yaml").write_text(Path(plane.kubeconfig).read_text())
        project.write(program)
        for count, word in enumerate(("first-word", "second-word"), 1):
            secret(project.stage, word)
            done = project.up()
            assert (done.code, passwords(project.pangolin)) == (0, count), done.complaints
        (provider,) = (it for it in project.resources if it["type"].endswith("providers:pangolin"))
        assert "ciphertext" in provider["inputs"]["kubeconfig"]
        assert "-word" not in project.state_file.read_text()
        again = project.preview("--expect-no-changes")
        assert (again.code, again.steps) == (0, ()), again.complaints
