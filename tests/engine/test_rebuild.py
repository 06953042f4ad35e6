"""A stack moves to a second, empty cluster, whose applications arrive over several runs."""

import json
from contextlib import contextmanager

import pytest

from dev.controlplane import ControlPlane
from dev.controlplane.api import APPLY
from dev.controlplane.crds import GATEWAY_API
from dev.gateway_api.objects import gateway, listener, parent, route, rule
from dev.pangolin_api import Pangolin
from dev.pihole import PiHole
from pic.model.names import BUCKET_LABEL
from pic.model.resource_id import ResourceId
from tests.engine.records import IP, MANUAL
from tests.engine.stage import open_stage
from tests.support.facts import mentions
from tests.support.hand_made import HandMade
from tests.support.pangolin_client import client_of

NAME, STACK_ID = "shop", "0123456789abcdef"
APPS = [f"{way}{number}" for number in range(10) for way in ("own", "controller", "route")]
PREFIX = "pangolin.ingress.k8s.io/"
CONFIG_MAPS = f"/api/v1/namespaces/{NAME}/configmaps"
REGISTER = f"{CONFIG_MAPS}?labelSelector={BUCKET_LABEL}"
PORTS = {"ports": [{"name": "web", "port": 80}, {"name": "websecure", "port": 443}]}


def apply(stage, body):
    metadata, plural = body["metadata"], f"{body['kind'].lower()}s"
    path = f"{GATEWAY_API}/namespaces/{metadata['namespace']}/{plural}/{metadata['name']}"
    stage.cluster.api.request("PATCH", f"{path}?fieldManager=test", json.dumps(body), APPLY)


@contextmanager
def new_cluster(tools, pangolin, pihole):
    """Provide a cluster with the platform, and a stack that has neither register nor state."""
    keys = {"PANGOLIN_API_KEY": pangolin.key, "PIHOLE_PASSWORD": pihole.password}
    with (
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        open_stage(plane, tools, name=NAME, **keys) as stage,
    ):
        plane.install_gateway_api()
        stage.cluster.apply("Namespace", "", "edge")
        for name in ("traefik", "proxy"):
            stage.cluster.apply("Service", "edge", name, PORTS)
        apply(stage, gateway(listener(allowedRoutes={"namespaces": {"from": "All"}})))
        entry = {"gateway": "edge/public", "target": "gateway", "service": "proxy:80"}
        stage.settings(
            stackId=STACK_ID,
            namespaces=[],
            targets=["pangolin-api", "pihole"],
            pangolinUrl=pangolin.url,
            pangolinOrg="home",
            defaultTunnel="home",
            piholeUrl=pihole.url,
            piholeTargetIp=IP,
            sources=["ingress", "httproute"],
            gateways=[{**entry, "status": "ignore", "trusted": ["GatewayClass any"]}],
            controllers=[{"class": "traefik", "service": "edge/traefik:443"}],
            hostPolicy={NAME: [f"*.{NAME}.example"]},
        )
        yield stage


def sync(stage, apps):
    annotations = {"pihole.io/register": "true", f"{PREFIX}enabled": "true"}
    for app in apps:
        if app.startswith("route"):
            backend = rule(backendRefs=[{"name": "app", "port": 80}])
            hosts = [stage.host(app)]
            body = route(backend, key=f"{NAME}/{app}", hostnames=hosts, parentRefs=[parent()])
            body["metadata"]["annotations"] = annotations
            apply(stage, body)
        else:
            class_name = "pangolin" if app.startswith("own") else "traefik"
            stage.ingress(app, app, annotations=annotations, class_name=class_name)


def backup_of(stage):
    """Return the state, and the register without the fields that the API server fills in."""
    register = []
    for item in stage.cluster.api.request("GET", REGISTER)["items"]:
        kept = {it: item["metadata"][it] for it in ("name", "labels", "annotations")}
        register.append({"metadata": kept, "data": item["data"]})
    assert register
    return stage.state_file.read_text(), register


def restore(stage, backup, parts):
    state, register = backup
    if "state" in parts:
        stage.state_file.write_text(state)
    if "register" in parts:
        for item in register:
            stage.cluster.api.request("POST", CONFIG_MAPS, item)


def passwords(pangolin):
    """Return the id of each resource, and the password that is in force there."""
    store = pangolin.store
    return {
        row["fullDomain"]: (number, store.in_force(number).flags["passwordId"])
        for number, row in store.resources.items()
    }


def with_passwords(pangolin):
    """Give each resource a password, as in the dashboard, and return the `passwords`."""
    reader = client_of(pangolin).reader
    for number in pangolin.store.resources:
        made = HandMade(reader, ResourceId(number), "")
        made.send("POST", "/password", password="made by hand")  # noqa: S106 - of a test
    assert all(password for _, password in passwords(pangolin).values())
    return passwords(pangolin)


def deploy(stage, way):
    if way == "pic":
        run = stage.pic("up", "--allow-held")
        assert run.code == 0, run
    else:
        answer = stage.pulumi("up", "--yes", "--skip-preview", "--run-program")
        assert answer.code == 0, answer.printed


@pytest.mark.parametrize(
    ("way", "restored"),
    [
        ("pic", "nothing"),
        ("pulumi", "register"),
        ("pulumi", "state"),
        ("pic", "register and state"),
        ("pulumi", "register and state"),
    ],
)
@pytest.mark.weekly
def test_every_host_and_record_survives_a_move_to_an_empty_cluster(tools, way, restored):
    with Pangolin() as pangolin, PiHole(records=MANUAL) as pihole:
        pangolin.store.domain("home", f"{NAME}.example")
        with new_cluster(tools, pangolin, pihole) as old:
            sync(old, APPS)
            deploy(old, "pic")
            old_id, backup = old.cluster.id, backup_of(old)
        before = with_passwords(pangolin)
        assert len(before) == len(pihole.lines) - len(MANUAL) == len(APPS)

        with new_cluster(tools, pangolin, pihole) as new:
            restore(new, backup, restored)
            sync(new, APPS[:15])
            refused = new.pic("up", "--config", f"clusterId={old_id}")
            assert refused.code == 3
            assert mentions(refused.err, f"clusterId to {new.cluster.id}", "piholeTakeOver to pic")
            new.settings(piholeTakeOver="pic")

            previewed = new.pulumi("preview")
            assert previewed.code == 0, previewed.printed
            for _ in range(2):
                deploy(new, way)
                held = {it["host"] for it in new.query("diff")["held"]}
                assert held == {new.host(it) + end for it in APPS[15:] for end in ("", "/A")}
            sync(new, APPS[15:])
            deploy(new, way)
            new.settings(piholeTakeOver="none")

            assert passwords(pangolin) == before
            marker = f"k8s:{new.cluster.id[:8]}.{STACK_ID[:8]}"
            lines = [f"{IP} {new.host(it)} # {marker}" for it in APPS]
            assert sorted(pihole.lines) == sorted([*MANUAL, *lines])
            status = new.query("status")
            assert status["held"] == []
            assert [it["namespaces"] for it in status["records"]] == [[NAME]] * len(APPS)
