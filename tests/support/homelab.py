"""A cluster and an organisation that someone has made by hand, and `pic import` in front of them.

Everything runs in this process, on the simulated servers of the histories.
"""

import json
import re
import shlex
from dataclasses import dataclass

import yaml

from dev.pangolin_api import NEWEST
from tests.histories import adapter, dashboard, filters, objects
from tests.histories.objects import PREFIX
from tests.histories.pangolin import Server
from tests.histories.site import PANGOLIN_URL, Result, Site

HOME, OFFICE = 1, 2
NAMESPACES = ("red", "blue", "gates")
WEB = {"ip": "web.red.svc.cluster.local", "port": 80}
CONTROLLER = {"ip": "traefik.gates.svc.cluster.local", "port": 443, "method": "https"}
GATEWAY = {"ip": "envoy.gates.svc.cluster.local", "port": 80}
FLAGS = ("--pangolin-url", PANGOLIN_URL, "--pangolin-org", "home")
STACK = {
    "targets": ["pangolin-api"],
    "pangolinOrg": "home",
    "defaultTunnel": "home",
    "stackId": "0a0a0a0a",
    "registerNamespace": "kube-system",
    "events": False,
}
LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"


def full(word):
    """Return the host of a subdomain. A port such as `tcp:15432` is its own host."""
    return word if ":" in word else f"{word}.example.com"


@dataclass
class Report:
    """What `pic import --output json` has printed."""

    document: dict

    @property
    def outcomes(self):
        return {it["host"]: it["outcome"] for it in self.document["resources"]}

    def __getitem__(self, word):
        (entry,) = (it for it in self.document["resources"] if it["host"] == full(word))
        return entry

    def annotations(self, word):
        """Return the proposed annotations of a host without their prefix, by their object."""
        return {
            title: {key.removeprefix(PREFIX): it for key, it in annotations.items()}
            for title, annotations in self[word]["annotations"].items()
        }

    def setting(self, name):
        return json.loads(self.document["settings"][name])


class Homelab(Site):
    """Begins in an empty folder, with the Service `web` in the namespaces `red` and `blue`."""

    def __init__(self, folder, version=NEWEST):
        super().__init__(folder)
        (folder / "Pulumi.yaml").unlink()
        (folder / "stacks").rmdir()
        self.server = Server(version=version, key=self.server.key)
        self._flags = FLAGS
        for name in NAMESPACES:
            self.put("Namespace", "", name, objects.namespace())
        for namespace in ("red", "blue"):
            self.service(namespace, "web")

    # The cluster

    def ask_cluster(self, method, path, body):
        if path.endswith("/selfsubjectaccessreviews"):
            return 201, {"status": {"allowed": True}}
        return super().ask_cluster(method, path, body)

    def service(self, namespace, name, metadata=(), **spec):
        ports = [{"name": f"port-{it}", "port": it} for it in (80, 81, 443, 5432, 5433)]
        ports.append({"name": "dns", "port": 53, "protocol": "UDP"})
        body = {"apiVersion": "v1", "kind": "Service", "metadata": dict(metadata)}
        return self.put("Service", namespace, name, body | {"spec": {"ports": ports, **spec}})

    def install_controller(self, program="traefik.io/ingress-controller"):
        """Install the ingress class `traefik`, with the labels of a chart."""
        metadata = {"labels": {"app.kubernetes.io/name": "traefik"}}
        body = {"metadata": metadata, "spec": {"controller": program}}
        self.put("IngressClass", "", "traefik", body)
        ports = [{"name": "web", "port": 80}, {"name": "websecure", "port": 443}]
        self.service("gates", "traefik", metadata, ports=ports, clusterIP="10.43.1.1")

    def install_gateway(self, annotations=()):
        """Install the Gateway `gates/public` of Envoy Gateway."""
        spec = {"controllerName": filters.GATEWAY_CLASSES["first"]}
        self.put("GatewayClass", "", "envoy", {"spec": spec})
        gateway = objects.gateway(annotations, admits=True, class_name="envoy")
        self.put("Gateway", "gates", "public", gateway)
        owner = "gateway.envoyproxy.io/owning-gateway"
        labels = {f"{owner}-name": "public", f"{owner}-namespace": "gates"}
        ports = [{"name": "http", "port": 80}]
        self.service("gates", "envoy", {"labels": labels}, ports=ports, clusterIP="10.43.1.2")

    def ingress(self, title, *words, class_name="traefik", path="/", service="web", **annotations):
        """Create an Ingress such as `red/shop` for some subdomains."""
        body = objects.ingress("a", _dashed(annotations), 80, class_name)
        backend = {"service": {"name": service, "port": {"number": 80}}}
        http = {"paths": [{"path": path, "pathType": "Prefix", "backend": backend}]}
        body["spec"]["rules"] = [{"host": full(it), "http": http} for it in words]
        return self.put("Ingress", *title.split("/"), body)

    def route(self, title, *words, path="/", service="web", **annotations):
        """Create an HTTPRoute at the Gateway."""
        body = objects.route("a", _dashed(annotations), 80, "gates")
        body["spec"]["hostnames"] = [*map(full, words)]
        (rule,) = body["spec"]["rules"]
        rule["matches"][0]["path"]["value"], rule["backendRefs"][0]["name"] = path, service
        return self.put("HTTPRoute", *title.split("/"), body)

    def apply(self, text):
        """Do what `kubectl apply --server-side` does. It prunes what it has applied before."""
        for manifest in yaml.safe_load_all(text):
            metadata = manifest["metadata"]
            key = manifest["kind"], metadata.get("namespace", ""), metadata["name"]
            old = self.cluster.objects.get(key)
            if old and LAST_APPLIED not in old["metadata"].get("annotations", {}):
                annotations = old["metadata"].get("annotations", {})
                annotations = annotations | metadata.get("annotations", {})
                metadata = old["metadata"] | metadata | {"annotations": annotations}
                self.put(*key, old | manifest | {"metadata": metadata})
            else:
                status = {"status": old["status"]} if old and "status" in old else {}
                for field in ("clusterIP", "clusterIPs"):
                    if old and field in old.get("spec", {}):
                        manifest["spec"].setdefault(field, old["spec"][field])
                self.put(*key, manifest | status)

    # The dashboard

    def send_as_administrator(self, method, path, body):
        return dashboard._ask(self.server, method, path, body)  # noqa: SLF001

    def resource(self, word, *targets, columns=(), **parts):
        """Make a public host or a port, and return its row. `parts` are those of `dashboard`."""
        protocol, _, port = word.partition(":")
        body = {"http": True, "protocol": "tcp"}
        body |= {"domainId": self.server.domain_id, "subdomain": word}
        if port:
            body = {"http": False, "protocol": protocol, "proxyPort": int(port)}
        made = self.send_as_administrator("PUT", "/org/home/resource", {"name": "By hand", **body})
        number = made["resourceId"]
        for target in targets:
            fields = {"siteId": HOME, "method": None if port else "http", **target}
            self.send_as_administrator("PUT", f"/resource/{number}/target", fields)
        for part, value in {"sso": False, **parts}.items():
            dashboard.edit(self.server, full(word), part, value)
        self.server.store.resources[number].update(columns)
        self.server.report_health("healthy")
        return self.server.store.resources[number]

    def addresses(self, row):
        """Return the address and port of each target of a resource."""
        return [
            f"{it['ip']}:{it['port']}" for it in self.server.store.targets_of(row["resourceId"])
        ]

    def private(self, word=""):
        """Make a private host; without a subdomain, a private range of addresses."""
        body = {"name": "Private", "mode": "cidr", "destination": "192.0.2.0/24"}
        if word:
            body |= {"mode": "http", "scheme": "http", "destination": WEB["ip"]}
            body |= {"destinationPort": 80, "domainId": self.server.domain_id, "subdomain": word}
        members = {"roleIds": [], "userIds": [], "clientIds": [], "siteId": HOME}
        self.send_as_administrator("PUT", "/org/home/site-resource", body | members)

    # The command line

    def project(self, **settings):
        """Make the folder a project with the stack `prod`."""
        (self.folder / "stacks").mkdir(exist_ok=True)
        (self.folder / "Pulumi.yaml").write_text(adapter.PROJECT)
        self._configure("prod", STACK | settings)
        self._flags = ()

    def pic(self, *words):
        return Result(*adapter.run(words, self.environment, self))

    def imported(self, *words):
        """Run `pic import`. Outside a project, it gets the flags that name Pangolin."""
        return self.pic("import", *self._flags, *words)

    def proposed(self, *words):
        result = self.imported("--output", "json", *words)
        assert result.code == 0, result.err
        return Report(json.loads(result.out))

    def deploy(self):
        """Run `pic up`, and return how it has ended."""
        report = self.folder / "report.json"
        result = self.pic("up", "--yes", "--report", str(report))
        return result.with_report(json.loads(report.read_text() or "{}"))

    def move(self, *words):
        """Apply the printed manifests, type the printed `pic init`, and deploy."""
        text = self.imported("--output", "yaml", *words).out
        self.apply(text)
        (init,) = (it for it in commands(text) if it[:2] == ["pic", "init"])
        result = self.pic(*init[1:])
        assert result.code == 0, result.out + result.err
        self._flags = ()
        return self.deploy()


def commands(text):
    """Return the words of each command that ends an import, as a shell reads them."""
    lines = [it.removeprefix("#") for it in text.rpartition(", run:\n")[2].splitlines()]
    script = "\n".join(lines).replace("\\\n", "")
    # A value in quotes may go on in further lines, which are indented more deeply than a command.
    return [*map(shlex.split, re.split(r"\n(?! {5})", script))]


def _dashed(annotations):
    return {key.replace("_", "-"): it for key, it in annotations.items()}
