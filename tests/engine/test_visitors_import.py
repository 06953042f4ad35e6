"""A new user moves a hand-made organisation to pic, with the commands that `pic import` prints.

The API server, kubectl and the engine are real. With a real Pangolin, so are the visitors:
tests/README.md says what that needs. Otherwise the simulated proxy says where each visit ends.
"""

import json
import os
import shlex
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack
from itertools import product
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from dev.gateway_api import objects
from dev.harness.workspace import Workspace
from dev.pangolin_api.real import CA, Real
from pic.model.reasons import Reason
from tests.engine import home_lab
from tests.engine.home_lab import ADDRESSES, LOAD_BALANCERS, NODE, Object
from tests.engine.home_lab_organisation import HEADER, PORTS, fill_organisation
from tests.engine.home_lab_servers import (
    DEAD,
    ECHOES,
    INTERNAL,
    Answer,
    Server,
    Visit,
    real_server,
    simulated_server,
    word,
)
from tests.engine.visiting import LOGIN, NO_ROUTE
from tests.support.deployed import write_executable
from tests.support.facts import mentions

STAYING = {
    "sonarr",  # every visitor skips its login
    "test",  # its Service is gone
    "old",  # it is disabled
    "ci",  # only /hook is exposed, and its Ingress has /
    "blog",  # it reaches Traefik at another port than the others
    "tasks",  # the outside site reaches Traefik at its load balancer
    "links",  # and at a port of the node
    "scans",  # with a new address, its health check would lose a long timeout
    "Home network",  # private
    "shell",  # private
}
# Each host that moves with differences, and facts that the list must name.
DIFFERING = {
    "shop": ("/api",),
    "paperless": ("health check",),
    "jellyfin": ("health check", "jellyfin.media:8096"),
    "desktop": ("X-Forwarded-Prefix", "/guacamole/"),
    "pdf": ("X-Forwarded-Prefix", "/app"),
    "tools": ("/app",),
}
# What those differences mean for visitors.
NOTICED = {
    Visit("shop", "/apiary"): "shop/web:80 /apiary",
    Visit("desktop"): "dev/guacamole:8080 /guacamole/",
    Visit("pdf", "/apple"): NO_ROUTE,
    Visit("tools", "/apple"): NO_ROUTE,
}
# The only addresses that change: they mean a Service, at the site that resolves its name.
RENAMED = {
    "books": ("traefik.kube-system", "traefik.kube-system"),
    "recipes": (ADDRESSES["kube-system/traefik"], "traefik.kube-system"),
    "wiki": ("traefik.kube-system.svc", "traefik.kube-system"),
    "shop": ("api.shop", "api.shop"),
    "paperless": ("paperless.docs.svc", "paperless.docs"),
    "jellyfin": ("jellyfin.media", "jellyfin.media"),
    "vault": (ADDRESSES["default/vault"], "vault.default"),
    "audio": (LOAD_BALANCERS["media/audiobooks"], "audiobooks.media"),
}
EXTERNAL = "pic-external"
ALLOWED = {
    "media": {f"{ADDRESSES['nas.lan']}:5000"},
    EXTERNAL: {
        *("nas.lan:5000", "octopi.lan:80", "camera.lan:80"),
        *(f"{ADDRESSES['proxmox.lan']}:443", f"{ADDRESSES['assistant.lan']}:8123"),
        *(f"{NODE}:30878", f"{NODE}:31132", f"{LOAD_BALANCERS['media/overseerr']}:5055"),
        *("notes:80", "prometheus:9090", "alertmanager.monitoring:9093"),
    },
}
# Some answers before the move. Without them, a lab in which nothing works would pass.
AT_FIRST = {
    **{Visit(it): NO_ROUTE for it in INTERNAL},
    **{Visit(it): ECHOES for it in PORTS},
    **{Visit(it): DEAD for it in ("metrics", "alerts", "test")},
    Visit("shop", "/api/v1"): "shop/api:8080 /api/v1",
    Visit("photos", "/share/album"): "kube-system/traefik:443 /share/album",
    Visit("radarr"): "media/radarr:30878 /",
    Visit("pve"): "proxmox.lan:443 /",
    Visit("print"): "octopi.lan:80 /",
    Visit("home"): "assistant.lan:8123 /",
    Visit("camera"): "camera.lan:80 /",
    Visit("requests"): "media/overseerr:5055 /",
    Visit("audio"): "media/audiobooks:13378 /",
    Visit("tasks"): "kube-system/traefik:443 /",
    Visit("notes", "/share/album"): "docs/notes:80 /share/album",
    Visit("files"): "docs/nextcloud:80 /",
    Visit("music"): "media/navidrome:4533 /",
    Visit("music", "/share/album"): "nas.lan:5000 /share/album",
    Visit("chat", "/login"): LOGIN,
    Visit("chat", "/login", has_password=True): "chat/mas:8080 /login",
    Visit("chat", "/x/login", has_password=True): "chat/element:80 /x/login",
    Visit("matrix", "/x/_matrix/client"): "chat/synapse:8008 /x/_matrix/client",
    Visit("pdf", "/app/x"): "docs/pdf:8080 /x",
    Visit("desktop"): "dev/guacamole:8080 /guacamole",
    Visit("tools", "/app/x"): "dev/tools:80 /app/x",
}


@pytest.fixture
def server(tmp_path) -> Iterator[Server]:
    real = Real.of(os.environ)
    with ExitStack() as stack:
        server = real_server(real, stack, tmp_path) if real else simulated_server(stack)
        fill_organisation(server.dashboard)
        yield server


@pytest.fixture
def cluster(tools, server) -> Iterator[ControlPlane]:
    """Provide a cluster that no other test shares, since the import reads all namespaces."""
    with ControlPlane(crds=None, binaries=tools.controlplane) as plane:
        home_lab.fill_cluster(plane, server.dashboard.domain)
        yield plane


@pytest.fixture
def shell(tools, server, cluster, tmp_path) -> Iterator[Callable[[str], str]]:
    """Provide a shell in an empty folder, with pic, kubectl, a kubeconfig and the key."""
    folder, programs = tmp_path / "empty", tmp_path / "bin"
    folder.mkdir()
    write_executable(
        programs / "kubectl",
        f'#!/bin/sh\nexec {shlex.join(map(str, tools.controlplane.kubectl))} "$@"\n',
    )
    path = (str(programs), str(Path(sys.executable).parent), tools.environment()["PATH"])
    variables = {
        "PATH": os.pathsep.join(path),
        "PANGOLIN_API_KEY": server.key,
        "KUBECACHEDIR": str(tmp_path / "kubectl"),
    }
    if authority := os.environ.get(CA):
        variables["SSL_CERT_FILE"] = authority
    project = Workspace(folder, tools, cluster.kubeconfig, variables)
    without_pulumi = ("env", "-uPULUMI_BACKEND_URL", "-uPULUMI_CONFIG_PASSPHRASE")
    yield lambda script: project.run(*without_pulumi, "bash", "-ec", script).stdout
    project.end()


def fields(cluster: ControlPlane) -> set[tuple[object, ...]]:
    """Return each value that someone has given an object, with its place."""

    def leaves(value: object, *place: object) -> Iterator[tuple[object, ...]]:
        if isinstance(value, dict | list):
            for key, it in value.items() if isinstance(value, dict) else enumerate(value):
                yield from leaves(it, *place, key)
        elif not str(place[-1]).endswith("/last-applied-configuration"):
            yield (*place, value)

    kinds = "ingresses,services,gateways,httproutes"
    found: set[tuple[object, ...]] = set()
    for it in json.loads(cluster.kubectl("get", kinds, "--all-namespaces", "--output=json"))[
        "items"
    ]:
        metadata = it["metadata"]
        given = [it["spec"], metadata.get("labels", {}), metadata.get("annotations", {})]
        found.update(leaves(given, it["kind"], metadata["namespace"], metadata["name"]))
    return found


def last_applied(cluster: ControlPlane) -> str:
    """Return the manifests that a plain `kubectl apply` has applied."""
    key = "kubectl.kubernetes.io/last-applied-configuration"
    kinds = "ingresses,services,httproutes,gateways"
    listed = json.loads(cluster.kubectl("get", kinds, "--all-namespaces", "--output=json"))
    found = (it["metadata"].get("annotations", {}).get(key) for it in listed["items"])
    return "".join(filter(None, found))


def by_host(found: Object) -> dict[str, Object]:
    return {word(it["host"]) or it["name"]: it for it in found["resources"]}


def only_reading(cluster: ControlPlane) -> Path:
    """Return a kubeconfig that may get and list, and nothing else."""
    cluster.kubectl("create", "clusterrole", "reader", "--verb=get,list", "--resource=*.*")
    binding = ("--clusterrole=reader", "--serviceaccount=default:reader")
    cluster.kubectl("create", "clusterrolebinding", "reader", *binding)
    return cluster.kubeconfig_for("system:serviceaccount:default:reader")


@pytest.mark.weekly
def test_the_printed_commands_move_the_hosts_and_visitors_notice_only_what_was_named(
    server, cluster, shell
):
    place = f"--pangolin-url {server.url} --pangolin-org {server.dashboard.org}"
    command = f"KUBECONFIG={only_reading(cluster)} pic import {place}"
    ids, stored, answers, given = server.ids(), server.stored(), server.answers(), fields(cluster)
    assert {it: answers[it].outcome for it in AT_FIRST} == AT_FIRST

    report, _, commands = shell(command).partition("To move them, run:\n")
    found = json.loads(shell(f"{command} --quiet --output json"))
    first = by_host(found)
    check_list(first)
    allowed = json.loads(found["settings"]["addressPolicy"])
    assert {namespace: set(it) for namespace, it in allowed.items()} == ALLOWED
    assert "allowExternalName" not in found["settings"]

    earlier = last_applied(cluster)
    shell(commands)
    # Whoever applies the old manifests again must not take the annotations away.
    cluster.kubectl("apply", "--filename=-", input=earlier)
    second = by_host(json.loads(shell("pic import --quiet --output json")))

    assert {host for host, it in second.items() if it["outcome"] != "managed"} == STAYING
    assert not any(it["annotations"] for it in second.values())
    assert HEADER not in report + shell("cat import.yaml")
    assert json.loads(shell("pic diff --quiet --expect-no-changes --output json"))["held"] == []
    assert server.ids() == ids
    assert given <= fields(cluster)
    check_stored(first, stored, server.stored())
    check_visits(first, answers, server.answers())
    check_only_the_moved_addresses_are_allowed(shell, server.dashboard.domain)


def check_list(listed: Mapping[str, Object]) -> None:
    def having(outcome: str) -> set[str]:
        return {host for host, it in listed.items() if it["outcome"] == outcome}

    assert {host: listed[host]["reason"] for host in having("stays") ^ STAYING} == {}
    assert {host: listed[host]["differences"] for host in having("differs") ^ set(DIFFERING)} == {}
    assert (len(listed), len(having("equal"))) == (45, 29)
    for host, facts in DIFFERING.items():
        assert mentions(" ".join(listed[host]["differences"]), *facts)
    assert list(listed)[:2] == ["sonarr", "test"]
    assert (listed["sonarr"]["flaws"], listed["test"]["flaws"]) == (["open"], ["forgotten"])
    assert [host for host, it in listed.items() if "forgotten" in it["flaws"]] == ["test"]
    # At no site does a node's port become a Service, so that flag would not help the host links.
    assert {host for host in STAYING if "--site" in listed[host]["reason"]} == {"tasks"}
    assert all(mentions(listed[it]["reason"], "kube-system/traefik") for it in ("tasks", "links"))


def check_stored(
    listed: Mapping[str, Object], before: Mapping[str, Object], after: Mapping[str, Object]
) -> None:
    """Compare what Pangolin stores, which also has the routes that a login hides from visitors."""
    for host, old in before.items():
        new, entry = after[host], listed[host]
        named = " ".join([*entry["changes"], *entry["differences"]])
        expected = old["targets"]
        if host in RENAMED:
            address, service = RENAMED[host]
            assert mentions(named, address, service), host
            renamed = {address: f"{service}.svc.cluster.local"}
            expected = [it | {"ip": renamed.get(it["ip"], it["ip"])} for it in expected]
        keys = ["siteId", "ip", "port", "method"]
        if host not in DIFFERING:
            keys += ["path", "pathMatchType", "rewritePath", "rewritePathType"]
        if host == "files":
            # No annotation can say a check of another machine, so pic must leave it alone.
            keys += ["hcEnabled", "hcHostname", "hcPort", "hcPath"]
        assert values(new["targets"], keys) == values(expected, keys), host
        assert new["ssl"] == old["ssl"], host
        for key, title in (("setHostHeader", "Host header"), ("tlsServerName", "TLS server name")):
            if new[key] != old[key]:
                assert mentions(named, title), host


def values(rows: list[Object], keys: list[str]) -> set[tuple[object, ...]]:
    return {tuple(row[key] for key in keys) for row in rows}


def check_visits(
    listed: Mapping[str, Object], before: Mapping[Visit, Answer], after: Mapping[Visit, Answer]
) -> None:
    changed = {it: after[it].outcome for it in before if after[it].outcome != before[it].outcome}
    assert changed == NOTICED
    for visit in before.keys() - NOTICED.keys():
        for header, _ in before[visit].headers.items() ^ after[visit].headers.items():
            assert mentions(" ".join(listed[visit.word]["differences"]), header), visit


def check_only_the_moved_addresses_are_allowed(shell: Callable[[str], str], domain: str) -> None:
    """Plan further hosts with ExternalName Services, under the settings of the move."""
    granted = {(namespace, it) for namespace, entries in ALLOWED.items() for it in entries}
    addresses = {it for _, it in granted}
    addresses |= {"nas.lan:22", f"{ADDRESSES['nas.lan']}:22", f"{NODE}:443"}
    addresses |= {"proxmox.lan:443", f"{ADDRESSES['octopi.lan']}:80"}
    namespaces = [*ALLOWED, "shop"]
    tried = {
        f"try-{number}.{domain}": it
        for number, it in enumerate(product(namespaces, sorted(addresses)))
    }
    items = [item for host, it in tried.items() for item in external_host(host, *it)]
    manifests = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    # Otherwise the names of these hosts would be refused, whatever their addresses are.
    policy = json.dumps({it: [f"*.{domain}"] for it in namespaces})
    command = f"pic plan --quiet --output json --manifests - --config 'hostPolicy={policy}'"

    plan = json.loads(shell(f"{command} <<'END'\n{manifests}\nEND"))

    assert {tried[it["host"]] for it in plan["resources"] if it["host"] in tried} == granted
    refusals = [it for it in plan["notices"] if it["reason"] == Reason.EXTERNAL_NAME_REFUSED]
    assert {tried[it["host"]] for it in refusals} == set(tried.values()) - granted


def external_host(host: str, namespace: str, address: str) -> list[Object]:
    """Return a Service for an address with its port, and an Ingress that exposes it."""
    name, (external, _, port) = word(host), address.partition(":")
    backend = {"service": {"name": name, "port": {"number": int(port)}}}
    rule = {
        "host": host,
        "http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]},
    }
    key = f"{namespace}/{name}"
    ingress = objects.named("Ingress", key, {"ingressClassName": "pangolin", "rules": [rule]})
    return [
        objects.named("Service", key, {"type": "ExternalName", "externalName": external}),
        {**ingress, "apiVersion": "networking.k8s.io/v1"},
    ]
