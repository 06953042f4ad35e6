"""Installs the chart on the node as a user would, and reads what becomes of it."""

import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from dev.controlplane import ControlPlaneError
from dev.node import images
from dev.node.cluster import PATIENCE, Cluster
from dev.setup import programs
from dev.toolchain.context import Context
from tests.support.helm import CHART

WATCHER = "--selector=app.kubernetes.io/component=watch"
LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}
RECORD = {"pihole.io/register": "true"}
NO_NEWT = {"site": {"create": False, "name": "Home"}}
MIB = 2**20


@dataclass(frozen=True)
class Memory:
    """What the watcher's cgroup reports, in MiB."""

    peak: int
    anonymous: int
    working_set: int
    request: int


@dataclass
class Install:
    """The release pic in the namespace pic, with its applications in the namespace apps."""

    cluster: Cluster
    program: programs.Program = programs.helm
    newt_was_ready: bool = False

    def helm(self, *words, values=None):
        home = self.cluster.home
        command = [self.program.find(Context()), *words, "--namespace=pic"]
        return subprocess.run(
            [*command, *(["--values=-"] if values else [])],
            input=json.dumps(values),
            env={"HOME": str(home), "KUBECONFIG": str(home / "kubeconfig")},
            capture_output=True,
            text=True,
            check=False,
        )

    def attempt(self, values, *words, chart: Path = CHART, tag=images.CURRENT, seconds=PATIENCE):
        """Run `helm install --wait`, or `helm upgrade --wait` if the release exists."""
        local = {
            "image": {"repository": images.REPOSITORY, "tag": tag},
            "newt": {"image": {"repository": images.NEWT, "tag": images.STAND_IN}},
        }
        verb = "upgrade" if self.helm("status", "pic").returncode == 0 else "install"
        waiting = ("--wait", f"--timeout={seconds}s")
        with ThreadPoolExecutor() as pool:
            helm = pool.submit(
                self.helm, verb, "pic", chart, *waiting, *words, values=local | values
            )

            def has_ended():
                ended = helm.done()
                self._stop_ready_newt()
                return ended

            self.cluster.until(has_ended, "end of helm")
            return helm.result()

    def deploy(self, values, *words, **source):
        done = self.attempt(values, *words, **source)
        assert done.returncode == 0, done.stderr
        assert self.is_ready(), "helm has waited for the watcher"

    def apply(self, *objects):
        text = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
        self.cluster.kubectl("apply", "--server-side", "--filename=-", stdin=text)

    def get(self, *words, namespace="pic"):
        text = self.cluster.kubectl("get", f"--namespace={namespace}", "--output=json", *words)
        return json.loads(text)["items"]

    def secret(self, name, **entries):
        metadata = {"name": name, "namespace": "pic"}
        self.apply(
            {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": entries}
        )

    def expose(self, *names, annotations=None):
        self.apply(*(_ingress(name, annotations or {}) for name in names))

    def pod(self):
        (pod,) = self.get("pods", WATCHER)
        return pod

    def is_ready(self):
        pods = self.get("pods", WATCHER)
        conditions = [it for pod in pods for it in pod["status"].get("conditions", ())]
        return [it["status"] for it in conditions if it["type"] == "Ready"] == ["True"]

    def setup_failures(self):
        return [it["message"] for it in self.get("events") if it["reason"] == "SetupFailed"]

    def settle(self):
        """Wait until the watcher is ready, and has neither a change that waits nor a child."""

        def is_idle():
            if not self.is_ready() or "pic_queue_age_seconds 0.0\n" not in self._metrics():
                return False
            return len(self._cgroup("cgroup.procs").split()) == 2  # the watcher and cat

        self.cluster.until(is_idle, "idle watcher")

    def memory(self):
        self.settle()
        peak, current, *rest = self._cgroup("memory.peak", "memory.current", "memory.stat").split()
        stat = dict(zip(rest[::2], map(int, rest[1::2]), strict=True))
        request = self.pod()["spec"]["containers"][0]["resources"]["requests"]["memory"]
        return Memory(
            peak=int(peak) // MIB,
            anonymous=stat["anon"] // MIB,
            working_set=(int(current) - stat["inactive_file"]) // MIB,  # as the kubelet counts
            request=int(request.removesuffix("Mi")),
        )

    def describe(self):
        """Return what a person would look at after a failure."""
        parts = []
        for words in (
            ("get", "pods,persistentvolumeclaims"),
            ("events",),
            ("logs", WATCHER, "--all-containers", "--ignore-errors", "--tail=60"),
        ):
            try:
                parts.append(self.cluster.kubectl("--namespace=pic", *words))
            except ControlPlaneError as error:
                parts.append(str(error))
        return "\n".join(parts)

    def _stop_ready_newt(self):
        """Spare the guest newt's probes. Each starts a process, which is slow to emulate."""
        for newt in self.get("deployments", "--selector=app.kubernetes.io/name=newt"):
            if newt["status"].get("readyReplicas"):
                self.newt_was_ready = True
                name = f"deployment/{newt['metadata']['name']}"
                self.cluster.kubectl("--namespace=pic", "scale", name, "--replicas=0")

    def _metrics(self):
        path = f"/api/v1/namespaces/pic/pods/{self.pod()['metadata']['name']}:8080/proxy/metrics"
        return self.cluster.kubectl("get", f"--raw={path}")

    def _cgroup(self, *files):
        place = ("--namespace=pic", "--container=pic", self.pod()["metadata"]["name"])
        paths = (f"/sys/fs/cgroup/{name}" for name in files)
        return self.cluster.kubectl("exec", *place, "--", "cat", *paths)


def volume(source):
    """Return the only PersistentVolume, which the chart's claim then gets."""
    node = {"key": "kubernetes.io/hostname", "operator": "Exists"}
    return {
        "apiVersion": "v1",
        "kind": "PersistentVolume",
        "metadata": {"name": "state"},
        "spec": {
            "capacity": {"storage": "2Gi"},
            "accessModes": ["ReadWriteOnce"],
            "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [node]}]}},
            **source,
        },
    }


def _ingress(name, annotations):
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    paths = [{"path": "/", "pathType": "Prefix", "backend": backend}]
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {"name": name, "namespace": "apps", "annotations": annotations},
        "spec": {
            "ingressClassName": "pangolin",
            "rules": [{"host": f"{name}.example.com", "http": {"paths": paths}}],
        },
    }
