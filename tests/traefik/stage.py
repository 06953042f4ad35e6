"""Puts a set-up on a real API server, and runs a real Traefik for it on loopback."""

import json
import shutil
import ssl
import subprocess
import tempfile
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path

from dev.controlplane import ControlPlane
from dev.controlplane.ports import ReservedPort
from dev.controlplane.processes import Deadline, Spawner, kill
from dev.controlplane.proxy_kinds import plural
from tests.support.admin_api import api_of
from tests.support.identities import serving
from tests.traefik import routes, surroundings, visits
from tests.traefik.setups import HOSTS, HTTP_ROUTE, INGRESS, INGRESS_ROUTE, MOST_ROUTES, Route
from tests.traefik.surroundings import ADDRESS, ENTRY_POINTS, Ports

_PLUGIN = "pic.invalid/gate"
# Each provider has a route in every set-up, which shows that Traefik has loaded its objects.
_SENTINELS = (
    Route(0, INGRESS, "edge", "ready.test", "traefik", legacy=True),
    Route(1, INGRESS, "edge", "ready.test", "nginx", legacy=True),
    Route(2, INGRESS_ROUTE, "edge", "ready.test", match="Host(`{host}`)"),
    Route(3, HTTP_ROUTE, "edge", "ready.test", "public", enabled="false"),
)


@contextmanager
def new_stage(traefik):
    """Start a control plane of its own, since classes and default backends affect all routes."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        plane = stack.enter_context(ControlPlane(crds=None))
        plane.install_proxy_kinds("traefik.io")
        plane.install_gateway_api()
        ports = Ports({}, [])
        for name in (*ENTRY_POINTS.values(), "traefik"):
            port = ReservedPort()
            stack.callback(port.release)
            ports.entry_points[name] = port.number
        for number in range(MOST_ROUTES):
            server = stack.enter_context(serving(visits.Backend, target=number))
            ports.backends.append(server.server_address[1])
        yield Stage(traefik, plane, ports, folder)


class Stage:
    """Serves one set-up at a time."""

    def __init__(self, traefik, plane, ports, folder):
        self.kubeconfig, self.ports = plane.kubeconfig, ports
        self._traefik, self._api, self._folder = traefik, api_of(plane), folder
        certificate, key = _certificate(folder)
        self._tls = ssl.create_default_context(cadata=certificate)
        dynamic = {
            "middlewares": surroundings.FILE_MIDDLEWARES,
            "routers": {"ready": {"rule": "Host(`ready.test`)", "service": "noop@internal"}},
        }
        (folder / "dynamic.yaml").write_text(json.dumps({"http": dynamic}))
        shutil.copytree(Path(__file__).with_name("plugin"), folder / "plugins-local/src" / _PLUGIN)
        for body in surroundings.lasting(ports, certificate, key):
            self._create(body)
        for route in _SENTINELS:
            for body in routes.manifests(route, ports):
                self._create(body)

    def manifests(self, setup):
        """Return the objects that exist only while a set-up is served."""
        bodies = list(surroundings.classes_and_gateways(setup, self.ports))
        for route in setup.routes:
            bodies.extend(routes.manifests(route, self.ports))
        return bodies

    @contextmanager
    def serving(self, setup):
        """Create the objects, and then start a new Traefik.

        A running Traefik follows each kind separately, and nothing shows when it has caught up with
        all of them. A new one reads every kind before it makes its first router.
        """
        with ExitStack() as stack:
            for body in self.manifests(setup):
                stack.callback(self._api.request, "DELETE", self._create(body))
            options = self._options(setup)
            file, log = self._folder / "traefik.yaml", self._folder / "traefik.log"
            file.write_text(json.dumps(options))
            log.write_text("")
            # In a pod, Traefik would prefer the cluster that the environment names.
            command = [
                "env",
                "-i",
                "-C",
                str(self._folder),
                "GOGC=400",
                f"KUBECONFIG={self.kubeconfig}",
                str(self._traefik),
            ]
            spawner = stack.enter_context(closing(Spawner()))
            child = spawner.start("traefik", [*command, f"--configFile={file}"], log)
            stack.callback(kill, child)
            wanted = {"file", "kubernetes", "kubernetescrd", "kubernetesgateway"}
            if setup.serves_nginx:
                wanted.add("kubernetesingressnginx")
            Deadline(120).until(
                lambda: self._providers() >= wanted, "router of each provider", [child]
            )
            yield

    def visit(self, host, backend, source):
        """Return the answer for each path, at the port and with the scheme of a planned backend."""
        assert backend.ip == surroundings.SERVICE, f"{host} does not lead to Traefik"
        port = self.ports.entry_points[ENTRY_POINTS[backend.port]]
        return visits.visit(host, port, self._tls if backend.method == "https" else None, source)

    def _create(self, body):
        version, metadata = body["apiVersion"], body["metadata"]
        path = "/api/v1" if version == "v1" else f"/apis/{version}"
        if "namespace" in metadata:
            path += f"/namespaces/{metadata['namespace']}"
        path += f"/{plural(body['kind'])}"
        created = self._api.request("POST", path, body)
        path += f"/{metadata['name']}"
        if "status" in body:
            self._api.request("PUT", f"{path}/status", created | {"status": body["status"]})
        return path

    def _options(self, setup):
        entry_points = {
            name: {"address": f"127.0.0.1:{port}"} for name, port in self.ports.entry_points.items()
        }
        entry_points["websecure"]["http"] = {"tls": {}}
        ingress, gateway, nginx = {}, {}, {"allowSnippetAnnotations": True}
        if setup.publishes:
            ingress["ingressEndpoint"] = gateway["statusAddress"] = {"ip": ADDRESS}
            nginx["publishStatusAddress"] = [ADDRESS]
        providers = {
            "providersThrottleDuration": "10ms",
            "file": {"filename": str(self._folder / "dynamic.yaml"), "watch": False},
            "kubernetesIngress": ingress,
            "kubernetesCRD": {"allowCrossNamespace": True},
            "kubernetesGateway": gateway,
        }
        if setup.serves_nginx:
            providers["kubernetesIngressNGINX"] = nginx
        return {
            "global": {"checkNewVersion": False, "sendAnonymousUsage": False},
            "api": {"insecure": True, "dashboard": False},
            "experimental": {"localPlugins": {"gate": {"moduleName": _PLUGIN}}},
            "entryPoints": entry_points,
            "providers": providers,
        }

    def _providers(self):
        """Return the providers of which Traefik has routers."""
        with closing(HTTPConnection("127.0.0.1", self.ports.entry_points["traefik"], 30)) as api:
            try:
                api.request("GET", "/api/rawdata")
                routers = json.load(api.getresponse())["routers"]
            except OSError, ValueError:
                return set()
        return {name.partition("@")[2] for name in routers}


def _certificate(folder):
    names = ",".join(f"DNS:{host}" for host in HOSTS)
    words = "openssl req -x509 -nodes -days 2 -newkey ec -pkeyopt ec_paramgen_curve:P-256"
    words += f" -subj /CN=traefik -keyout tls.key -out tls.crt -addext subjectAltName={names}"
    subprocess.run(words.split(), cwd=folder, check=True, capture_output=True)
    return (folder / "tls.crt").read_text(), (folder / "tls.key").read_text()
