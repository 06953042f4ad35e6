"""A cluster, and an organisation of 25 resources that someone has made by hand over the years."""

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from dev.controlplane import ControlPlane
from dev.gateway_api import objects
from dev.pangolin_api.real import listing
from tests.support.installed_gateways import CHART, OWNED, gateway_class
from tests.support.routes import conditions, with_metadata

Object = dict[str, Any]
ENVOY = "gateway.envoyproxy.io/gatewayclass-controller"
# The arguments of kubectl for each way in which an object gets into a cluster.
WAYS = {
    "client": ("apply",),
    "server": ("apply", "--server-side"),
    "helm": ("create", "--field-manager=helm"),
    "flux": ("apply", "--server-side", "--field-manager=kustomize-controller"),
}
SERVICES = {
    "kube-system/traefik": (80, 443),
    "envoy-gateway-system/envoy-edge": (80,),
    "media/immich": (2283,),
    "media/jellyfin": (8096,),
    "media/sonarr": (8989,),
    "media/books": (80,),
    "docs/nextcloud": (80,),
    "docs/paperless": (8000,),
    "docs/wiki": (80,),
    "docs/notes": (80,),
    "docs/recipes": (80,),
    "shop/web": (80,),
    "shop/api": (8080,),
    "shop/admin": (80,),
    "dev/ci": (80,),
    "dev/gitea": (3030,),
    "dev/postgres": (5432,),
    "default/vault": (80,),
    "default/blog": (80,),
    "monitoring/grafana": (80,),
    "monitoring/prometheus": (9090,),
    "monitoring/alertmanager": (9093,),
    "monitoring/status": (80,),
    "monitoring/uptime": (3011,),
}
MACHINES = {"nas.lan": (5000,), "assistant.lan": (8123,)}
PORTS = {**SERVICES, **MACHINES}
ADDRESSES = {name: f"10.0.77.{number}" for number, name in enumerate(PORTS, start=1)}
TRAEFIK = "https://traefik.kube-system.svc.cluster.local:443"
GATEWAY = "http://envoy-edge.envoy-gateway-system.svc.cluster.local:80"
HEADER = "not-for-any-report"


def names_of(backend: str) -> list[str]:
    """Return each name by which newt, in the namespace docs, finds a Service or a machine."""
    if backend == "nas.lan":
        return [backend, "nas.default.svc.cluster.local"]
    if backend in MACHINES:
        return [backend]
    namespace, name = backend.split("/")
    names = [f"{name}.{namespace}{end}" for end in ("", ".svc", ".svc.cluster.local")]
    return [*names, name] if namespace == "docs" else names


def fill_cluster(plane: ControlPlane, domain: str) -> None:
    """Install Traefik, Envoy Gateway and the applications, without their pods."""

    def ingress(key: str, words: str, paths: Mapping[str, str] | None = None, **notes: str):
        namespace, name = key.split("/")
        rows = [
            {"path": path, "pathType": "Prefix", "backend": {"service": _backend(namespace, it)}}
            for path, it in (paths or {"/": name}).items()
        ]
        hosts = [f"{word}.{domain}" for word in words.split()]
        spec = {
            "ingressClassName": "traefik",
            "tls": [{"hosts": hosts, "secretName": f"{name}-tls"}],
            "rules": [{"host": host, "http": {"paths": rows}} for host in hosts],
        }
        annotations = {"cert-manager.io/cluster-issuer": "letsencrypt"}
        annotations |= {f"traefik.ingress.kubernetes.io/router.{at}": notes[at] for at in notes}
        body = {**objects.named("Ingress", key, spec), "apiVersion": "networking.k8s.io/v1"}
        return with_metadata(body, labels={"app": name}, annotations=annotations)

    def route(name: str) -> Object:
        backends = [{"name": name, "port": SERVICES[f"monitoring/{name}"][0]}]
        rule = objects.rule(backendRefs=backends)
        return objects.route(rule, key=f"monitoring/{name}", hostnames=[f"{name}.{domain}"])

    def of_traefik(kind: str, key: str, spec: Object) -> Object:
        return {**objects.named(kind, key, spec), "apiVersion": "traefik.io/v1alpha1"}

    plane.install_gateway_api()
    plane.install_proxy_kinds("traefik.io")
    namespaces = {key.partition("/")[0] for key in SERVICES} - {"default", "kube-system"} | {"edge"}
    ingress_class = {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "IngressClass",
        "metadata": {"name": "traefik", "labels": CHART},
        "spec": {"controller": "traefik.io/ingress-controller"},
    }
    books = {"match": f"Host(`books.{domain}`)", "services": [{"name": "books", "port": 80}]}
    nas = {"type": "ExternalName", "externalName": "nas.lan", "ports": [{"port": 5000}]}
    made = {
        "helm": [
            *(
                {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": it}}
                for it in namespaces
            ),
            *(_service(key) for key in SERVICES if key != "dev/postgres"),
            ingress_class,
            gateway_class(ENVOY),
            ingress("docs/nextcloud", "cloud"),
            ingress("dev/gitea", "git registry"),
            ingress("media/sonarr", "sonarr"),
            ingress(
                "monitoring/prometheus", "prometheus", middlewares="monitoring-lan@kubernetescrd"
            ),
            route("grafana"),
        ],
        "client": [
            _service("dev/postgres"),
            objects.named("Service", "default/nas", nas),
            objects.gateway(),
            ingress("media/immich", "photos", entrypoints="websecure"),
            ingress("dev/ci", "ci"),
            ingress("default/blog", "blog"),
            ingress("shop/shop", "shop", {"/": "web", "/api": "api", "/admin": "admin"}),
            of_traefik(
                "Middleware", "monitoring/lan", {"ipAllowList": {"sourceRange": ["10.0.0.0/8"]}}
            ),
            of_traefik("IngressRoute", "media/books", {"routes": [{"kind": "Rule", **books}]}),
            route("alertmanager"),
        ],
        "server": [
            ingress("docs/wiki", "wiki"),
            ingress("docs/paperless", "paperless"),
            route("status"),
        ],
        "flux": [ingress("docs/recipes", "recipes"), ingress("default/old", "old", {"/": "blog"})],
    }
    for way, items in made.items():
        document = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        plane.kubectl(*WAYS[way], "--filename=-", input=document)
    _report(plane, "edge", "gateway/public", _conditions("Accepted", "Programmed"))
    parent = {"parentRef": objects.parent(), "controllerName": ENVOY}
    for name in ("grafana", "status", "alertmanager"):
        status = {"parents": [parent | _conditions("Accepted", "ResolvedRefs")]}
        _report(plane, "monitoring", f"httproute/{name}", status)


def _backend(namespace: str, name: str) -> Object:
    return {"name": name, "port": {"number": SERVICES[f"{namespace}/{name}"][0]}}


def _service(key: str) -> Object:
    ports = [{"name": f"port-{it}", "port": it} for it in SERVICES[key]]
    labels = {"kube-system/traefik": CHART, "envoy-gateway-system/envoy-edge": OWNED}
    spec = {"clusterIP": ADDRESSES[key], "ports": ports, "selector": {"app": key.split("/")[1]}}
    return with_metadata(objects.named("Service", key, spec), labels=labels.get(key, {}))


def _conditions(*kinds: str) -> Object:
    when = {"lastTransitionTime": "2025-01-01T00:00:00Z", "message": "", "observedGeneration": 1}
    return {
        "conditions": [{**conditions(it)["conditions"][0], **when, "reason": it} for it in kinds]
    }


def _report(plane: ControlPlane, namespace: str, name: str, status: Object) -> None:
    """Write the status of an object, as its controller would."""
    patch = ("--subresource=status", "--type=merge", f"--patch={json.dumps({'status': status})}")
    plane.kubectl("patch", name, "--namespace", namespace, *patch, "--field-manager=envoy-gateway")


@dataclass
class Dashboard:
    """Makes resources over Pangolin's API, with the requests of its dashboard.

    Attributes:
        ask: Sends a method, a path and a body, and returns the data of the answer.
        site: The site whose newt runs in the cluster.
    """

    ask: Callable[..., Any]
    org: str
    site: int
    other_site: int
    hosts: list[str] = field(default_factory=list)

    def rows(self, kind: str) -> list[Object]:
        return list(self.ask("GET", listing(self.org, kind))[kind])

    def __post_init__(self) -> None:
        self._domain = next(it for it in self.rows("domains") if it["verified"])
        self.domain: str = self._domain["baseDomain"]

    def host(self, word: str, *urls: str, rules: Sequence[str] = (), **fields: object) -> str:
        """Make a host, which is public unless the fields differ, and return its path in the API."""
        body = {"name": word.title(), "http": True, "protocol": "tcp", "subdomain": word}
        path = self._create({**body, "domainId": self._domain["domainId"]})
        self.ask("POST", path, {"sso": False, "applyRules": bool(rules), **fields})
        for url in urls:
            self.target(path, url)
        for priority, rule in enumerate(rules, start=1):
            parts = dict(zip(("action", "match", "value"), rule.split(), strict=True))
            self.ask("PUT", f"{path}/rule", {**parts, "priority": priority})
        self.hosts.append(f"{word}.{self.domain}")
        return path

    def port(self, number: int, url: str) -> None:
        body = {"name": "Database", "http": False, "protocol": "tcp", "proxyPort": number}
        self.target(self._create(body), url, method=None)

    def private(self, name: str, mode: str, destination: str, **fields: object) -> None:
        members = {"userIds": [], "roleIds": [self.role("Ops")], "clientIds": []}
        body = {"name": name, "mode": mode, "destination": destination, "siteIds": [self.site]}
        self.ask("PUT", f"/org/{self.org}/site-resource", {**body, **members, **fields})

    def target(self, resource: str, url: str, **fields: object) -> None:
        """Add a target. A path in its URL is the prefix of the requests that it gets."""
        method, _, rest = url.partition("://")
        address, slash, prefix = rest.partition("/")
        ip, _, port = address.partition(":")
        body = {"siteId": self.site, "method": method, "ip": ip, "port": int(port)}
        if slash:
            body |= {"path": f"/{prefix}", "pathMatchType": "prefix"}
        if "hcPath" in fields:
            body |= {"hcEnabled": True, "hcHostname": ip, "hcPort": int(port), "hcScheme": method}
            body |= {"hcMode": "http", "hcMethod": "GET", "hcInterval": 30, "hcTimeout": 5}
        self.ask("PUT", f"{resource}/target", {**body, **fields})

    def role(self, name: str) -> int:
        return next(int(it["roleId"]) for it in self.rows("roles") if it["name"] == name)

    def _create(self, body: Object) -> str:
        return f"/resource/{self.ask('PUT', f'/org/{self.org}/resource', body)['resourceId']}"


def fill_organisation(made: Dashboard) -> None:
    """Make the 25 resources."""
    _behind_proxies(made)
    _without_proxy(made)
    made.port(15432, "tcp://postgres.dev.svc.cluster.local:5432")
    made.private("Home network", "cidr", "192.168.1.0/24")
    made.private("Shell", "host", "gitea.dev.svc.cluster.local", alias="shell.internal")


def _behind_proxies(made: Dashboard) -> None:
    ask, host = made.ask, made.host
    user = next(it["id"] for it in made.rows("users") if not it.get("isOwner"))

    photos = host("photos", TRAEFIK, sso=True, rules=["ACCEPT PATH share/*", "ACCEPT PATH /api/*"])
    ask("POST", f"{photos}/roles", {"roleIds": [made.role("Devs"), made.role("Ops")]})
    host("cloud", TRAEFIK, sso=True, rules=["DROP COUNTRY_IS_NOT DE", "ACCEPT PATH /api/*"])
    host("sonarr", TRAEFIK, sso=True, rules=["ACCEPT PATH /*"])
    host("ci", f"{TRAEFIK}/hook")
    host("old", TRAEFIK, enabled=False)
    host("blog", "http://traefik.kube-system.svc.cluster.local:80", rules=["DROP PATH /admin/*"])
    host("books", "https://traefik.kube-system:443", sso=True)
    at_address = f"https://{ADDRESSES['kube-system/traefik']}:443"
    host("recipes", at_address, rules=["PASS COUNTRY DE", "DROP COUNTRY ALL"])
    host("git", TRAEFIK, headers=[{"name": "X-Stage", "value": HEADER}])
    basic = {"user": "scraper", "password": "made by hand", "extendedCompatibility": False}
    ask("POST", f"{host('prometheus', TRAEFIK)}/header-auth", basic)
    wiki = host("wiki", "https://traefik.kube-system.svc:443", sso=True, emailWhitelistEnabled=True)
    ask("POST", f"{wiki}/users", {"userIds": [user]})
    ask("POST", f"{wiki}/whitelist", {"emails": ["guest@example.org", "*@family.example.org"]})
    ask("POST", f"{host('grafana', GATEWAY, sso=True)}/roles", {"roleIds": [made.role("Ops")]})
    host("status", GATEWAY)


def _without_proxy(made: Dashboard) -> None:
    ask, host, target = made.ask, made.host, made.target

    host("test", "http://whoami.default.svc.cluster.local:80")
    host("shop", "http://web.shop.svc.cluster.local:80", "http://api.shop:8080/api")
    paperless = host("paperless", sso=True, postAuthPath="/dashboard")
    ask("POST", f"{paperless}/roles", {"roleIds": [made.role("Devs")]})
    target(paperless, "http://paperless.docs.svc:8000", hcPath="/health", hcTimeout=9)
    jellyfin = host("jellyfin", stickySession=True, rules=["ACCEPT CIDR 192.168.1.0/24"])
    ask("POST", f"{jellyfin}/password", {"password": "made by hand"})
    target(jellyfin, "http://jellyfin.media:8096", hcPath="/health")
    target(jellyfin, "http://192.168.1.20:8096", enabled=False)
    vault = host("vault", f"http://{ADDRESSES['default/vault']}:80", sso=True)
    ask("POST", f"{vault}/pincode", {"pincode": "731942"})
    notes = host("notes", "http://notes:80", sso=True, niceId="notes-of-a-blueprint")
    ask("POST", f"{notes}/access-token", {"title": "For a guest"})
    uptime = host(
        "uptime", rules=["DROP PATH /admin/*"], applyRules=False, setHostHeader="inner.lan"
    )
    target(uptime, "http://uptime.monitoring.svc.cluster.local:3011", hcPath="/")
    host("nas", "http://nas.lan:5000", sso=True, rules=["ACCEPT PATH /share/*"])
    target(host("home"), f"http://{ADDRESSES['assistant.lan']}:8123", siteId=made.other_site)
