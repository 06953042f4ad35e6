"""The steps of the demo that move a host from an operator to Pangolin itself."""

import json
from dataclasses import dataclass
from typing import Any, ClassVar

from dev.demo_public import PublicSteps
from dev.demo_steps import REFUSED, say
from dev.pangolin import verified_domain
from dev.pangolin_api.server import ORG

NAMESPACE, HOST, DEPLOYMENT = "legacy", "legacy.example.com", "pangolin-operator"
CRDS = "tunnel.pangolin.io/v1alpha1"


@dataclass(frozen=True)
class Migration(PublicSteps):
    """The steps of another stack, which begins with the target of an operator."""

    stack: ClassVar[str] = "legacy"

    def prepare(self) -> None:
        """Let an operator publish a host."""
        self._apply(*_objects())
        self._apply(*_statuses(), subresource=True)
        self.settings(targets="pangolin", namespaces=NAMESPACE, tunnelNamespace=NAMESPACE)
        self.pic("init", "--register-namespace", NAMESPACE)
        self.pic("up")
        say("", "The operator reads the object, and publishes its host.")
        self._operate()
        self.expect({HOST: "login"}, f"{HOST} asks for a login")

    def move(self) -> None:
        """Take over what the operator has made."""
        before = self._resource()["resourceId"]
        self.settings(
            targets="pangolin,pangolin-api",
            pangolinUrl=self.pangolin.url,
            pangolinOrg=ORG,
            defaultTunnel="home",
        )
        writes = len(self.pangolin.writes)
        self.pic("up", code=REFUSED)
        self.check(len(self.pangolin.writes) == writes, "pic refuses while the operator runs")
        words = ("--namespace", NAMESPACE, "--replicas=0")
        self.kubectl("scale", "deployment", DEPLOYMENT, *words)
        self.plane.kubectl(
            *("wait", "--for=jsonpath={.spec.replicas}=0", "deployment", DEPLOYMENT),
            *("--namespace", NAMESPACE),
        )
        with self.seen(HOST) as seen:
            self.pic("up")
        self.check(seen == {"login"}, "after no request was the host open or unreachable")
        after = self._resource()
        is_same = (after["resourceId"], after["niceId"][:4]) == (before, "pic-")
        self.check(is_same, "it is the same resource of Pangolin, with a niceId of pic")
        names = self.plane.kubectl("get", "pangolinresources", "-n", NAMESPACE, "--output=name")
        self.check(len(names.split()) == 1, "the object is still in the cluster, and no one's")

    def show(self) -> None:
        """Print the resource of the host."""
        say("", f"Pangolin has: {self._resource()}")

    def _resource(self) -> dict[str, Any]:
        rows = self.pangolin.store.resources.values()
        return dict(next(row for row in rows if row["fullDomain"] == HOST))

    def _operate(self) -> None:
        """Make in Pangolin what an operator makes of the object."""
        place = {"domainId": self.pangolin.domain_id, "subdomain": "legacy"}
        body = {"name": "legacy", "http": True, "protocol": "tcp", **place}
        self.pangolin.ask("PUT", f"/org/{ORG}/resource", body)
        path = f"/resource/{self._resource()['resourceId']}"
        address = f"web.{NAMESPACE}.svc.cluster.local"
        target = {"siteId": self.pangolin.site_id, "ip": address, "port": 80, "method": "http"}
        self.pangolin.ask("PUT", f"{path}/target", target)

    def _apply(self, *items: dict[str, Any], subresource: bool = False) -> None:
        words = ["--subresource=status"] if subresource else []
        content = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        self.plane.kubectl("apply", "--server-side", "--filename=-", *words, input=content)


def _objects() -> list[dict[str, Any]]:
    labels = {"app.kubernetes.io/name": DEPLOYMENT}
    pod = {"containers": [{"name": "manager", "image": "example.com/operator"}]}
    replicas = {
        "replicas": 1,
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    path = {"path": "/", "pathType": "Prefix", "backend": backend}
    rules = [{"host": HOST, "http": {"paths": [path]}}]
    ingress = _object(
        "networking.k8s.io/v1", "Ingress", "web", ingressClassName="pangolin", rules=rules
    )
    ingress["metadata"]["annotations"] = {"pangolin.ingress.k8s.io/sso": "true"}
    deployment = _object("apps/v1", "Deployment", DEPLOYMENT, **replicas)
    deployment["metadata"]["labels"] = labels
    key = {"name": "api", "key": "token"}
    endpoint = "https://api.example.com"
    return [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}},
        _object("v1", "Service", "web", ports=[{"port": 80}]),
        _object(CRDS, "PangolinOrganization", "home", apiEndpoint=endpoint, apiKeyRef=key),
        _object(CRDS, "PangolinTunnel", "default", organizationRef={"name": "home"}),
        ingress,
        deployment,
    ]


def _statuses() -> list[dict[str, Any]]:
    domains = [verified_domain("example.com")]
    return [
        _status("PangolinOrganization", "home", status="Ready", domains=domains),
        _status("PangolinTunnel", "default", status="Ready"),
    ]


def _object(version: str, kind: str, name: str, **spec: object) -> dict[str, Any]:
    metadata: dict[str, Any] = {"name": name, "namespace": NAMESPACE}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


def _status(kind: str, name: str, **status: object) -> dict[str, Any]:
    metadata = {"name": name, "namespace": NAMESPACE}
    return {"apiVersion": CRDS, "kind": kind, "metadata": metadata, "status": status}
