"""Times `pic import` for an organisation whose resources can all move: a row of `bench.pangolin`.

The Pangolin is the real one that PANGOLIN_TEST_URL names, or else the simulated one.
"""

import json
import os
import resource
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from dataclasses import dataclass
from threading import Lock
from time import monotonic
from typing import Any

from bench.errors import BenchError
from dev.controlplane import ControlPlane
from dev.pangolin_api import MEASURED, Pangolin
from dev.pangolin_api.listener import Listener
from dev.pangolin_api.messages import Answer, Request
from dev.pangolin_api.real import Real
from dev.toolchain import Toolchain

NAMESPACE = "default"
RATIO = 1.3  # of the time that the server works, at most
REQUESTS_OF_EACH, FURTHER_REQUESTS = 4, 20
# How the targets of the hosts spell a Service, in turn. The last one is the ingress controller.
ADDRESSES = ("{}.default.svc.cluster.local", "{}.default.svc", "{}.default", "traefik.default.svc")
_TRAEFIK = {"name": "traefik", "labels": {"app.kubernetes.io/name": "traefik"}}


@dataclass(frozen=True)
class ImportRun:
    """What one import took.

    Attributes:
        busy: The seconds in which Pangolin had a request to answer.
        cpu: The CPU time of pic, in seconds.
        writes: The requests that are no GET.
        repeated: The requests that were sent before.
    """

    resources: int
    seconds: float
    busy: float
    cpu: float
    requests: int
    writes: int
    repeated: int

    def goals(self) -> Iterator[tuple[str, str, str, bool]]:
        """Yield each goal with its limit, the figure, and whether it is met."""
        ratio, most = self.seconds / self.busy, REQUESTS_OF_EACH * self.resources + FURTHER_REQUESTS
        figure = f"{ratio:.2f} x, with {self.cpu:.1f} s of CPU"
        yield "import: time", f"{RATIO:g} x the server", figure, ratio <= RATIO
        yield "import: requests", f"{most:,}", f"{self.requests:,}", self.requests <= most
        yield "import: writes", "0", f"{self.writes}", self.writes == 0
        yield "import: repeated requests", "0", f"{self.repeated}", self.repeated == 0


class Meter:
    """Passes requests on, and adds up the time in which at least one waits for its answer."""

    def __init__(self, send: Callable[[Request], Answer]) -> None:
        self.requests: list[tuple[str, str]] = []
        self.busy = 0.0
        self._send, self._lock = send, Lock()
        self._waiting, self._since = 0, 0.0

    def answer(self, request: Request) -> Answer:
        """Return the server's answer."""
        with self._lock:
            self.requests.append((request.method, request.target))
            if not self._waiting:
                self._since = monotonic()
            self._waiting += 1
        try:
            return self._send(request)
        finally:
            with self._lock:
                self._waiting -= 1
                if not self._waiting:
                    self.busy += monotonic() - self._since


def measure(tools: Toolchain, count: int) -> ImportRun:
    """Make the resources and their Services, and return what their import took.

    Raises:
        BenchError: The import fails, or does not propose every resource.
    """
    with ExitStack() as stack:
        server, simulated = Real.of(os.environ), None
        if server is None:
            simulated = stack.enter_context(Pangolin())
            server = Real(simulated.url, "home", simulated.key)
        else:
            server.claim()
            stack.callback(server.clear)
        plane = stack.enter_context(ControlPlane(crds=None, binaries=tools.controlplane))
        _fill(plane, server, count)
        if simulated:
            simulated.pace = MEASURED
        return timed(plane, server, count)


def _fill(plane: ControlPlane, server: Real, count: int) -> None:
    """Give every second host a login and a role, and put every fourth behind the controller."""
    domain = next(it for it in server.rows("domains") if it["verified"])
    site = server.rows("sites")[0]["siteId"]
    role = next(it["roleId"] for it in server.rows("roles") if not it["isAdmin"])
    controller = {"controller": "traefik.io/ingress-controller"}
    objects = [_object("IngressClass", _TRAEFIK, controller), _service(_TRAEFIK)]
    for number in range(count):
        name, address = f"app-{number}", ADDRESSES[number % len(ADDRESSES)]
        objects.append(_service({"name": name}))
        if address == ADDRESSES[-1]:
            objects.append(_ingress(name, f"{name}.{domain['baseDomain']}"))
        body = {"name": name, "http": True, "protocol": "tcp", "subdomain": name}
        body["domainId"] = domain["domainId"]
        made = server.ask("PUT", f"/org/{server.org}/resource", body)
        path = f"/resource/{made['resourceId']}"
        target = {"siteId": site, "method": "https", "ip": address.format(name), "port": 443}
        server.ask("PUT", f"{path}/target", target)
        if number % 2:
            server.ask("POST", f"{path}/roles", {"roleIds": [role]})
        else:
            server.ask("POST", path, {"sso": False})
    document = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
    plane.kubectl("create", "--namespace", NAMESPACE, "--filename=-", input=document)


def _object(kind: str, metadata: object, spec: object) -> dict[str, Any]:
    version = "v1" if kind == "Service" else "networking.k8s.io/v1"
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


def _service(metadata: object) -> dict[str, Any]:
    return _object("Service", metadata, {"ports": [{"port": 443}]})


def _ingress(name: str, host: str) -> dict[str, Any]:
    backend = {"service": {"name": name, "port": {"number": 443}}}
    paths = [{"path": "/", "pathType": "Prefix", "backend": backend}]
    spec = {"ingressClassName": "traefik", "rules": [{"host": host, "http": {"paths": paths}}]}
    return _object("Ingress", {"name": name}, spec)


def timed(plane: ControlPlane, server: Real, count: int) -> ImportRun:
    """Run the import in an empty folder, and return what it took."""
    meter = Meter(server.send)
    variables = {"KUBECONFIG": str(plane.kubeconfig), "PANGOLIN_API_KEY": server.key}
    with closing(Listener(0, meter.answer, None)) as relay, tempfile.TemporaryDirectory() as folder:
        url = f"http://127.0.0.1:{relay.server_port}"
        flags = (f"--pangolin-url={url}", f"--pangolin-org={server.org}")
        cpu, began = _cpu_of_children(), monotonic()
        done = subprocess.run(
            [sys.executable, "-m", "pic", "import", *flags],
            cwd=folder,
            env=variables,
            capture_output=True,
            text=True,
            check=False,
        )
        seconds, cpu = monotonic() - began, _cpu_of_children() - cpu
    verdict = done.stdout.partition("\n")[0]
    if done.returncode or not verdict.endswith(f": {count} can move unchanged"):
        raise BenchError(f"pic import ended with {done.returncode}:\n{verdict}\n{done.stderr}")
    sent = meter.requests
    writes, repeated = sum(method != "GET" for method, _ in sent), len(sent) - len(set(sent))
    return ImportRun(count, seconds, meter.busy, cpu, len(sent), writes, repeated)


def _cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime
