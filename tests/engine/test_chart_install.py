"""Installs the chart with Pangolin's address, and runs the commands of its pod with its account.

The test takes the place of the kubelet, and a simulated Pangolin that of the real one.
"""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from dev.pangolin_api import Pangolin
from tests.engine.stage import SECONDS
from tests.engine.test_chart import credentials, installed
from tests.support.api import Answer, serving
from tests.support.helm import needs_helm
from tests.support.waiting import until

pytestmark = needs_helm
ROOT = Path(__file__).parents[2]
SSO = {"pangolin.ingress.k8s.io/sso": "true"}


@pytest.fixture
def server(stage):
    with Pangolin() as pangolin:
        pangolin.store.domain("home", f"{stage.name}.example")
        yield pangolin


@pytest.fixture
def values(stage, server):
    with serving() as dashboard:
        dashboard.set_answers("/api/v1/", Answer({"message": "Healthy"}))
        yield {
            "pangolin": {"url": dashboard.server, "apiUrl": server.url, "org": "home"},
            "stack": stage.name,
            # The other tests have Ingresses in the same cluster, and may have the class.
            "settings": {"namespaces": [stage.name]},
            "ingressClasses": [],
            "pod": {"extraArgs": ["--listen=", f"--lease-namespace={stage.name}", "--publish"]},
        }


def start_afresh(stage, pod, environment, folder):
    """Run the init container of a pod that has no stack file and an empty volume."""
    (stage.workspace.path / "stacks" / f"Pulumi.{stage.name}.yaml").unlink()
    shutil.rmtree(stage.workspace.state)
    stage.workspace.state.mkdir()
    path = f"/api/v1/namespaces/{stage.name}/configmaps/{stage.name}-setup"
    (folder / "setup.json").write_text(stage.cluster.api.request("GET", path)["data"]["setup.json"])
    (setup,) = pod["initContainers"]
    stage.workspace.pic(
        *(it.replace("/etc/pic", str(folder)) for it in setup["args"]), **environment
    )


def advice_of(pod):
    """Return the variables by which the processes of a pod choose their advice."""
    variables = {it["name"]: it.get("value") for it in pod["containers"][0]["env"]}
    return {name: variables[name] for name in ("PIC_WATCHER", "PIC_CHART")}


def ways_to_approve(watcher):
    """Stop a watcher, and return the commands that its log puts before a digest."""
    watcher.terminate()
    return set(re.findall(r"pic ((?:up|acknowledge)[\w -]*) [0-9a-f]{16}", watcher.stdout.read()))


@pytest.mark.weekly
def test_a_key_leads_to_a_host_and_a_kubeconfig_approves(stage, server, values, tmp_path):
    host = stage.host("www")
    stage.ingress("web", "www", annotations=SSO)

    def anywhere(*words, kubeconfig=stage.plane.kubeconfig):
        command = (stage.workspace.python, "-m", "pic", *words, f"--watcher={stage.name}")
        environment = {"KUBECONFIG": str(kubeconfig), "PYTHONPATH": str(ROOT)}
        return subprocess.run(
            command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False
        )

    def held():
        return json.loads(anywhere("status", "--output=json").stdout or "{}").get("held")

    with installed(stage, values) as pod:
        environment = credentials(stage, pod) | {"PANGOLIN_API_KEY": server.key} | advice_of(pod)
        watcher = (str(stage.workspace.python), "-m", "pic", *pod["containers"][0]["args"])
        start_afresh(stage, pod, environment, tmp_path)
        stage.workspace.pic("up", "--stack", stage.name, **environment)
        (resource,) = server.store.resources

        stage.ingress("web", "www")
        start_afresh(stage, pod, environment, tmp_path)
        with stage.workspace.start(*watcher, env=environment) as process:
            until(held, "the watcher publishes the held change", SECONDS, longest_pause=1)
            (change,) = held()
            tenant = stage.plane.kubeconfig_for("nobody")
            assert anywhere("acknowledge", change["digest"], kubeconfig=tenant).returncode == 5
            assert server.reach(host) == "login"

            assert anywhere("acknowledge", change["digest"]).returncode == 0
            until(lambda: held() == [], "the change is deployed", SECONDS, longest_pause=1)
            assert ways_to_approve(process) == {f"acknowledge --watcher {stage.name}"}
        until(lambda: not stage.workspace.processes(), "the watcher and its children have ended")

    assert server.reach(host) != "login"
    assert [*server.store.resources] == [resource]
    assert server.writes.count("PUT /org/home/site") == 1
    ((_, newt),) = server.store.newts.items()
    assert newt["secret"] not in stage.state_file.read_text()
