"""Records a deployment of a release whose hosts lead through ingress controllers and Gateways.

    python -m tests.engine.proxy_deployments COMMIT TARGET

writes tests/releases/COMMIT/proxies-TARGET, which `tests.support.released` serves again. The files
are those of `full_deployments`. The first label of each host says what stands in front of it.
"""

import sys
from collections.abc import Iterator
from contextlib import contextmanager

from pic.model.access_control.secrets import LABEL
from tests.engine.deployments import DNS, RELEASES, World, running
from tests.engine.full_deployments import DOOR, PREFIX, keep
from tests.engine.records import IP
from tests.support.released import COLLECTIONS, PROXY_COLLECTIONS, pangolin_for

KINDS = COLLECTIONS | PROXY_COLLECTIONS
TRAEFIK, NGINX = "traefik.ingress.kubernetes.io/", "nginx.ingress.kubernetes.io/"
SSO = {f"{PREFIX}sso": "true"}
LAN = "10.0.0.0/8"
INGRESS_CLASSES = {
    "traefik": "traefik.io/ingress-controller",
    "traefik-internal": "traefik.io/ingress-controller",
    "nginx": "k8s.io/ingress-nginx",
}
GATEWAYS = {
    "traefik": "traefik.io/gateway-controller",
    "envoy": "gateway.envoyproxy.io/gatewayclass-controller",
    "bypassed": "io.cilium/gateway-controller",
}
MIDDLEWARES = {
    "list": {"ipAllowList": {"sourceRange": [LAN]}},
    "plugin": {"plugin": {"crowdsec": {"enabled": True}}},
    "login": {"forwardAuth": {"address": "http://auth.example"}},
    "compress": {"compress": {}},
}


class ProxyHistory:
    """Leads a stack through the runs after which hosts are open, blocked, approved and held."""

    def __init__(self, old: World, target: str) -> None:
        self.old, self.stage, self.direct = old, old.stage, target == "pangolin-api"
        self.apps = self.stage.name
        self.team, self.edge = self.stage.add_namespace(), self.stage.add_namespace()
        self.stage.settings(namespaces=[], sources=["ingress", "httproute"])
        self.stage.settings(targets=[target, "pihole"], piholeUrl=old.pihole.url)
        self.stage.settings(tenants="one", maxWeakened=0, maxMoves=0, moveAfter="24h")
        if self.direct:
            self.stage.settings(pangolinUrl=old.pangolin.url, pangolinOrg="home")
            self.stage.settings(defaultTunnel="home", readSecrets=True)

    def create(self, kind, namespace, name, spec, **metadata):
        group, plural = KINDS[kind]
        version = group.split("/", 2)[2]
        scope = f"namespaces/{namespace}/" if namespace else ""
        body = {"apiVersion": version, "kind": kind, "metadata": {"name": name, **metadata}}
        body["stringData" if kind == "Secret" else "spec"] = spec
        self.stage.cluster.api.request("POST", f"{group}/{scope}{plural}", body)

    def using(self, middleware, place="router"):
        return {f"{TRAEFIK}{place}.middlewares": f"{self.apps}-{middleware}@kubernetescrd"}

    def ingress(self, word, annotations=None, class_name="traefik"):
        annotations = {f"{PREFIX}enabled": "true", **(annotations or {})}
        return self.stage.ingress(word, word, class_name=class_name, annotations=annotations)

    def neighbour(self, word, annotations=None, class_name="traefik"):
        """Let another team serve a path of a host, without opting in."""
        options = {"class_name": class_name, "annotations": annotations}
        self.stage.ingress(word, word, namespace=self.team, paths=["/admin"], **options)

    def route(self, word, gateway="traefik", middleware="", annotations=None, namespace=""):
        path = {"type": "PathPrefix", "value": "/admin" if namespace else "/"}
        rule = {"matches": [{"path": path}], "backendRefs": [{"name": "app", "port": 80}]}
        if middleware:
            reference = {"group": "traefik.io", "kind": "Middleware", "name": middleware}
            rule["filters"] = [{"type": "ExtensionRef", "extensionRef": reference}]
        parent = {"name": gateway, "namespace": self.edge}
        spec = {"parentRefs": [parent], "hostnames": [self.stage.host(word)], "rules": [rule]}
        self.create("HTTPRoute", namespace or self.apps, word, spec, annotations=annotations)

    def install_proxies(self):
        self.stage.plane.install_gateway_api()
        self.stage.plane.install_proxy_kinds("traefik.io", "gateway.envoyproxy.io")
        for name, controller in INGRESS_CLASSES.items():
            self.create("IngressClass", "", name, {"controller": controller})
        for name, spec in MIDDLEWARES.items():
            self.create("Middleware", self.apps, name, spec)
        everyone = {"namespaces": {"from": "All"}}
        listener = {"name": "web", "port": 80, "protocol": "HTTP", "allowedRoutes": everyone}
        for name, controller in GATEWAYS.items():
            self.create("GatewayClass", "", name, {"controllerName": controller})
            spec = {"gatewayClassName": name, "listeners": [listener]}
            self.create("Gateway", self.edge, name, spec)
        ports = {"ports": [{"name": "web", "port": 80}, {"name": "websecure", "port": 443}]}
        labels = {"gateway.networking.k8s.io/gateway-name": "envoy"}
        self.create("Service", self.edge, "envoy", ports, labels=labels)
        port = 443 if self.direct else 80  # An operator reaches a controller only by plain HTTP.
        controllers = []
        for name in ("traefik", "nginx"):
            self.create("Service", self.edge, name, ports)
            controllers.append({"class": name, "service": f"{self.edge}/{name}:{port}"})
        gateways = [
            {"gateway": f"{self.edge}/traefik", "target": "gateway", "service": "traefik:80"},
            {"gateway": f"{self.edge}/envoy", "target": "gateway"},
            {"gateway": f"{self.edge}/bypassed"},
        ]
        # No controller runs that could accept the routes.
        gateways = [{**it, "status": "ignore"} for it in gateways]
        self.stage.settings(controllers=controllers, gateways=gateways)

    def ask_controllers(self):
        for word in ("plain", "later-list", "later-plugin", "later-unread", "later-shared"):
            self.ingress(word)
        self.ingress("compress", self.using("compress"))
        for word in ("login", "lost-login", "path-login"):
            self.ingress(word, self.using("login"))
        enabled = {f"{PREFIX}enabled": "true"}
        options = {"class_name": "traefik", "annotations": enabled}
        self.stage.ingress("path-open", "path-login", paths=["/status"], **options)
        self.ingress("sso-list", SSO | self.using("list"))
        self.ingress("sso-plugin", SSO | self.using("plugin"))
        self.ingress("refused-list", self.using("list"))
        self.ingress("refused-plugin", self.using("plugin"))
        if self.direct:
            rules = {f"{PREFIX}rules": "- allow cidr 192.0.2.0/24\n- deny path /*"}
            self.ingress("rules-list", rules | self.using("list"))
        self.ingress("approved")
        self.neighbour("approved")
        for word in ("approved-plugin", "lost-plugin"):
            self.ingress(word, self.using("plugin"))
        self.ingress("record", DNS)
        status = {"status": {"loadBalancer": {"ingress": [{"ip": IP}]}}}
        self.stage.cluster.patch("Ingress", self.apps, "record", status, "/status")
        self.ingress("nginx-login", {f"{NGINX}auth-url": "http://auth.example"}, "nginx")
        self.ingress("nginx-key", {f"{NGINX}of-a-later-version": "true"}, "nginx")
        snippets = {
            "snippet-header": 'more_set_headers "X-Frame-Options: DENY";',
            "snippet-unknown": "js_content main.answer;",
            "snippet-list": 'if ($remote_addr !~ "^10\\.") { rewrite ^ /outside last; }',
        }
        for word, snippet in snippets.items():
            self.ingress(word, {f"{NGINX}configuration-snippet": snippet}, "nginx")

    def place_outside_the_ingress(self, middleware):
        """Put a Middleware on an Ingress of another class, a Service and an IngressRoute."""
        self.ingress(f"class-{middleware}")
        self.neighbour(f"class-{middleware}", self.using(middleware), "traefik-internal")

        word, cluster = f"service-{middleware}", self.stage.cluster
        ports = {"ports": [{"port": 80}]}
        cluster.apply("Service", self.apps, word, ports, self.using(middleware, "service"))
        spec = self.ingress(word)["spec"]
        spec["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"] = word
        cluster.patch("Ingress", self.apps, word, {"spec": spec})

        word = f"ingressroute-{middleware}"
        self.ingress(word)
        route = {
            "match": f"Host(`{self.stage.host(word)}`) && PathPrefix(`/admin`)",
            "middlewares": [{"name": middleware}],
            "services": [{"name": "app", "port": 80}],
        }
        self.create("IngressRoute", self.apps, word, {"routes": [route]})

    def ask_gateways(self):
        self.route("direct", "bypassed")
        for middleware in (*MIDDLEWARES, "unread"):
            self.route(f"gateway-{middleware}", middleware=middleware)
        self.route("gateway-sso-list", middleware="list", annotations=SSO)
        for word, enabled in (("gateway-two-teams", "true"), ("gateway-shared", "false")):
            self.route(word)
            self.route(word, namespace=self.team, annotations={f"{PREFIX}enabled": enabled})
        allowed = {"action": "Allow", "principal": {"clientCIDRs": [LAN]}}
        policies = {
            "envoy-list": {"authorization": {"defaultAction": "Deny", "rules": [allowed]}},
            "envoy-login": {"basicAuth": {"users": {"name": "users"}}},
        }
        for word, spec in policies.items():
            self.route(word, "envoy")
            target = {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": word}
            self.create("SecurityPolicy", self.apps, word, {"targetRefs": [target], **spec})
        if self.direct:
            self.create("Secret", self.apps, "door", DOOR, labels={LABEL: "true"})
            self.route("gateway-password", annotations={f"{PREFIX}password-secret-ref": "door"})

    def deploy(self):
        held = {it["host"]: it["digest"] for it in self.stage.query("diff")["held"]}
        approved = ("approved", "approved-plugin", "lost-plugin")
        digests = (held[self.stage.host(word)] for word in approved)
        self.up("--acknowledge", ",".join(digests))
        self.ingress("later-list", self.using("list"))
        self.ingress("later-plugin", self.using("plugin"))
        self.ingress("later-unread", {f"{TRAEFIK}router.middlewares": "secured@file"})
        self.ingress("lost-login")
        self.ingress("lost-plugin")
        self.neighbour("later-shared")
        self.ingress("waiting")
        self.neighbour("waiting")
        self.up()
        self.up()

    def up(self, *flags):
        run = self.stage.pic("up", *flags)
        assert run.code in (0, 8), run


@contextmanager
def deployed(commit: str, target: str) -> Iterator[World]:
    """Deploy with a release, and keep its servers running."""
    stack = f"proxies-{target}"
    with running(commit, stack, pangolin_for(stack)) as old:
        history = ProxyHistory(old, target)
        history.install_proxies()
        history.ask_controllers()
        history.place_outside_the_ingress("list")
        history.place_outside_the_ingress("plugin")
        history.ask_gateways()
        history.deploy()
        yield old


if __name__ == "__main__":
    with deployed(sys.argv[1], sys.argv[2]) as world:
        keep(world, RELEASES / sys.argv[1] / world.stage.name, KINDS)
