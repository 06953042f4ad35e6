"""A new user moves a hand-made organisation to pic, with the commands that `pic import` prints.

The API server, kubectl and the engine are real. With a real Pangolin, so are the visitors:
tests/README.md says what that needs. Otherwise the simulated proxy says where each visit ends.
"""

import json
import os
import shlex
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Pangolin
from dev.pangolin_api.real import Real, data_of
from dev.workspace import Workspace
from tests.engine import home_lab, home_lab_traffic
from tests.engine.home_lab import Dashboard
from tests.engine.visited_site import variable
from tests.engine.visiting import LOGIN, NO_ROUTE, REFUSED, Proxy
from tests.support.deployed import write_executable
from tests.support.facts import mentions
from tests.support.waiting import until

PATHS = ("/", "/admin/x", "/api/v1", "/apiary", "/share/album", "/hook")
PORT = "tcp:15432"
# These have a route in the cluster, and no resource in Pangolin.
INTERNAL = ("alertmanager", "registry")
STAYING = {
    "sonarr",  # every visitor skips its login
    "test",  # its Service is gone
    "ci",  # only /hook is exposed, and its Ingress has /
    "blog",  # it reaches Traefik at another port than the others
    "home",  # at another site
    "Home network",  # private
    "shell",  # private
}
Answers = dict[tuple[str, str], str]


@dataclass
class Server:
    """A Pangolin, and the answer of its proxy to an anonymous visitor of a host and a path."""

    url: str
    key: str
    dashboard: Dashboard
    visit: Callable[[str, str], str]

    def answers(self) -> Answers:
        """Return what visitors get, once the proxy knows every write so far."""
        self._catch_up()
        hosts = [*self.dashboard.hosts, *(f"{it}.{self.dashboard.domain}" for it in INTERNAL)]
        found = {(word(host), path): self.visit(host, path) for host in hosts for path in PATHS}
        return {**found, (PORT, "/"): self.visit(PORT, "/")}

    def _catch_up(self) -> None:
        """Wait for a new host and for a change of its access, as `visited_site.catch_up` does."""
        made = self.dashboard
        path = made.host(f"witness-{os.urandom(4).hex()}", home_lab.GATEWAY, sso=True)
        visit = partial(self.visit, made.hosts.pop(), "/")
        until(lambda: visit() == LOGIN, "the proxy has a new host", 60, longest_pause=1)
        made.ask("POST", path, {"sso": False})
        until(lambda: "envoy" in visit(), "the proxy knows a change", 60, longest_pause=1)
        made.ask("DELETE", path)

    def ids(self) -> dict[str, int]:
        rows = self.dashboard.rows("resources")
        return {word(it["fullDomain"] or PORT): it["resourceId"] for it in rows}


def word(host: str) -> str:
    return host.partition(".")[0]


def real_server(real: Real, stack: ExitStack, folder: Path) -> Server:
    for name in ("PROXY", "NEWT", "DASHBOARD", "PORTS"):
        variable(name)
    real.claim()
    proxy, other_site = Proxy.of(), real.rows("sites")[0]["siteId"]
    stack.enter_context(home_lab_traffic.backends(folder))
    site = stack.enter_context(home_lab_traffic.cluster_site(real, folder))
    stack.callback(real.clear)

    def visit(host: str, path: str) -> str:
        if host == PORT:
            return f"echoes: {proxy.echoes(host)}"
        answer = proxy.visit(host, path)
        # Traefik answers either way if the tunnel closes a connection to a Service that is gone.
        return "502" if answer == "500" else answer

    return Server(real.url, real.key, Dashboard(real.ask, real.org, site, other_site), visit)


def simulated_server(stack: ExitStack) -> Server:
    # No newt runs, so each health check passes at once.
    pangolin = stack.enter_context(Pangolin(watch=lambda _: pangolin.report_health("healthy")))
    for role in ("Devs", "Ops"):
        pangolin.store.role("home", role)
    pangolin.store.user("home", "member@example.org")
    backends = {address: name for name, address in home_lab.ADDRESSES.items()}
    backends |= {it: name for name in home_lab.ADDRESSES for it in home_lab.names_of(name)}

    def ask(method: str, path: str, body: object = None) -> Any:
        answer = pangolin.ask(method, path, body)
        pangolin.report_health("healthy")
        return data_of(answer)

    def visit(host: str, path: str) -> str:
        if (reach := pangolin.reach(host, path)) != "open":
            return {"login": LOGIN, "nothing": NO_ROUTE}.get(reach, REFUSED)
        [url] = next(it for it in pangolin.routes if it.serves(host, path)).backends
        address, _, port = url.partition("://")[2].partition(":")
        return f"{backends.get(address)}:{port} {path}"

    site = pangolin.store.site("home", "Cluster")
    return Server(pangolin.url, pangolin.key, Dashboard(ask, "home", site, pangolin.site_id), visit)


@pytest.fixture
def server(tmp_path) -> Iterator[Server]:
    real = Real.of(os.environ)
    with ExitStack() as stack:
        server = real_server(real, stack, tmp_path) if real else simulated_server(stack)
        home_lab.fill_organisation(server.dashboard)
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


def by_host(printed: str) -> dict[str, Any]:
    return {word(it["host"]) or it["name"]: it for it in json.loads(printed)["resources"]}


def test_the_printed_commands_move_the_hosts_and_visitors_notice_only_what_was_named(
    server, cluster, shell
):
    command = f"pic import --pangolin-url {server.url} --pangolin-org {server.dashboard.org}"
    ids, answers, objects = server.ids(), server.answers(), fields(cluster)

    report, _, commands = shell(command).partition("To move them, run:\n")
    first = by_host(shell(f"{command} --quiet --output json"))
    earlier = last_applied(cluster)
    shell(commands)
    # Whoever applies the old manifests again must not take the annotations away.
    cluster.kubectl("apply", "--filename=-", input=earlier)
    second = by_host(shell("pic import --quiet --output json"))

    assert {host for host, it in first.items() if it["outcome"] == "stays"} == STAYING
    assert {host for host, it in second.items() if it["outcome"] != "managed"} == STAYING
    assert (len(first), len(first.keys() - STAYING)) == (25, 18)
    assert not any(it["annotations"] for it in second.values())
    assert [it.partition(".")[0] for it in report.split("\n\n")[1:3]] == ["sonarr", "test"]
    assert (first["sonarr"]["flaws"], first["test"]["flaws"]) == (["open"], ["forgotten"])
    assert home_lab.HEADER not in report + shell("cat import.yaml")

    assert json.loads(shell("pic diff --quiet --expect-no-changes --output json"))["held"] == []
    assert server.ids() == ids
    assert objects <= fields(cluster)
    assert answers["shop", "/api/v1"] == "shop/api:8080 /api/v1"
    assert answers["photos", "/share/album"] == "kube-system/traefik:443 /share/album"
    assert {answers[it, "/"] for it in INTERNAL} == {NO_ROUTE}
    named = {("old", path): REFUSED for path in PATHS} | {
        ("shop", "/apiary"): "shop/web:80 /apiary"
    }
    assert server.answers() == answers | named
    assert mentions(" ".join(first["old"]["differences"]), "401")
    assert mentions(" ".join(first["shop"]["differences"]), "/api")
