"""Makes a random cluster, and an organisation in front of it, as people make them by hand."""

import json
from random import Random
from typing import NamedTuple

from dev.pangolin_api import PROFILES
from dev.pangolin_api.profiles import V1_19, V1_22, V1_27
from tests.histories import dashboard, filters
from tests.histories.addresses import NODE
from tests.histories.steps import PORTS
from tests.support.homelab import (
    CONTROLLER,
    GATEWAY,
    HOME,
    LAST_APPLIED,
    OFFICE,
    Homelab,
    full,
)

WORDS = ("a", "b", "c", "d", "e")
HEADER = "value-of-a-header"
# The namespace of new objects without `--namespace`.
EXTERNAL = "pic-external"
# These have many ports. `web` is in two namespaces.
_BACKENDS = ("web.red", "web.blue", "api.red", "shop.blue")
# These have one port each, so that they can share the address of a load balancer.
_SHARING = {"media.blue": 8096, "game.red": 25565}
PROXIES = ("traefik.gates", "envoy.gates")
# The address of each Service's load balancer, by what provides it.
_BALANCERS = {
    "nothing": {},
    "MetalLB": {
        "traefik.gates": "192.168.1.240",
        "envoy.gates": "192.168.1.241",
        "shop.blue": "192.168.1.244",
        **dict.fromkeys(_SHARING, "192.168.1.245"),
    },
    "k3s": dict.fromkeys(("traefik.gates", *_SHARING), NODE),
}
# `octopi.red` looks like a Service, since that namespace exists.
_MACHINES = ("nas.lan", "pve.home.arpa", "octopi.red", "printer", "192.168.1.20", "192.0.2.7")
_RULES = (
    *("allow cidr 10.0.0.0/8", "allow ip 203.0.113.7", "allow path /hook/*", "allow country DE"),
    *("deny path /admin/*", "deny cidr 198.51.100.0/24", "deny country NL", "deny asn AS64500"),
    *("pass path /admin", "pass country NL", "allow path hook/*", "deny country_is_not DE"),
    *("deny path /*", "deny country ALL", "allow path /*", "allow cidr 0.0.0.0/0", "allow path *"),
    *("deny region 150", "allow path /hook/", "deny path admin"),
)
_PREFIXES = ("/", "/hook", "/admin", "/admin/", "/it/", "/v1.0", "hook")
_EXPRESSIONS = (
    *("^/hook", "^/admin(/|$)", "^/(login|logout)", "^/v[0-9]+/(.*)", "^/hook$", "^/hook|^/it/"),
    *("/x$", "/admin", r"\.php$", "(login|logout)", "^.*/x"),
)
_PATHS = (
    *({"path": it, "pathMatchType": "prefix"} for it in _PREFIXES * 2),
    *({"path": it, "pathMatchType": "exact"} for it in ("/", "/hook", "/admin/x", "hook")),
    *({"path": it, "pathMatchType": "regex"} for it in _EXPRESSIONS),
    # Kubernetes refuses these as the path of an Ingress.
    {"path": "/hook//x", "pathMatchType": "prefix"},
    {"path": "/hook/..", "pathMatchType": "exact"},
)
_REWRITES = (
    *({"rewritePathType": "stripPrefix", "rewritePath": it} for it in (None, "", "/", "/new")),
    *({"rewritePathType": it, "rewritePath": "/new"} for it in ("prefix", "exact", "regex")),
    {"rewritePathType": "prefix", "rewritePath": "/"},
)
_CHECKS = (
    *({}, {}, {"hcPath": "/healthz", "hcStatus": 204}),
    {"hcMode": "tcp"},
    {"hcPort": 81, "hcInterval": 7},
    {"hcTimeout": 3},
    {"hcMethod": "HEAD"},
    {"hcHeaders": [{"name": "X-Check", "value": HEADER}]},
    {"hcHostname": "status.lan"},
    {"hcHostname": "status.lan", "hcMode": "tcp"},
    *({"hcScheme": it} for it in ("http", "https")),
)
# They have no effect until an object opts in.
_DORMANT = (
    *({"enabled": it} for it in ("true", "false")),
    *({"sso": "true"}, {"sso_roles": "Ops"}, {"block_access": "true"}),
    *({"rules": it} for it in ("- allow path /admin/*", "- deny country DE")),
)
_COLUMNS = {
    "stickySession": True,
    "ssl": False,
    "setHostHeader": "inner.example.org",
    "tlsServerName": "inner.example.org",
    "postAuthPath": "/welcome",
    "skipToIdpId": 1,
    "headers": json.dumps([{"name": "Authorization", "value": HEADER}]),
}


class Organisation(NamedTuple):
    """A homelab, with what its owner tells the import.

    Attributes:
        sites: Those of `--site`.
        namespace: The one for new objects.
        allowed: The `pic:addressPolicy` that its stack has already.
    """

    lab: Homelab
    sites: tuple
    namespace: str
    allowed: dict

    @property
    def flags(self):
        flags = []
        if self.sites:
            flags += ["--site", ",".join(self.sites)]
        if self.namespace != EXTERNAL:
            flags += ["--namespace", self.namespace]
        return flags


def numbered(folder, number):
    """Return an organisation that depends on nothing but its number."""
    random = Random(f"import {number}")  # noqa: S311 - it chooses
    builder = _Builder(Homelab(folder, random.choice(PROFILES)), random)
    return builder.build()


class _Builder:
    def __init__(self, lab, random):
        self._lab, self._random, self._choice = lab, random, random.choice
        self._proxies, self._services, self._allowed = [], {}, {}
        # Without a full name among its targets, nothing tells what a site resolves.
        self._uses_full_names = self._sometimes(0.6)

    def _sometimes(self, share):
        return self._random.random() < share

    def build(self):
        lab = self._lab
        self._install_backends()
        self._install_proxies()
        self._assign_addresses()
        if self._sometimes(0.3):
            self._stack()
        self._resources()
        for _, create in self._proxies:
            # No resource has this host, and a new entry for the proxy must not expose it.
            annotations = {"enabled": "true"} if self._sometimes(0.1) else {}
            create("blue/internal", "internal", **annotations)
        self._fill_in_defaults()
        sites = self._choice([()] * 6 + [("home",)] * 3 + [("home", "office"), ("office",)])
        namespace = self._choice((EXTERNAL, EXTERNAL, "lan", "blue"))
        return Organisation(lab, sites, namespace, self._allowed)

    def _install_backends(self):
        for backend in (*_BACKENDS, *_SHARING):
            name, namespace = backend.split(".")
            body = self._lab.service(namespace, name)
            if backend in _SHARING:
                body["spec"]["ports"] = [{"name": "main", "port": _SHARING[backend]}]
            self._maybe_by_kubectl(body)

    def _assign_addresses(self):
        """Do what the API server and a load balancer do for each Service."""
        balancers = _BALANCERS[self._choice(sorted(_BALANCERS))]
        for number, body in enumerate(self._lab.cluster.all("Service"), start=10):
            backend, spec = "{name}.{namespace}".format(**body["metadata"]), body["spec"]
            self._services[backend] = body
            # The real API server of the tests has this range too.
            spec["clusterIP"] = f"10.0.0.{number}"
            if backend in balancers:
                spec["type"] = "LoadBalancer"
                body["status"] = {"loadBalancer": {"ingress": [{"ip": balancers[backend]}]}}
            elif backend in ("api.red", *_SHARING, *PROXIES):
                spec["type"] = "NodePort"
            for at, port in enumerate(spec["ports"] if "type" in spec else ()):
                port["nodePort"] = 30000 + 10 * number + at

    def _fill_in_defaults(self):
        """Give each HTTPRoute the fields that an API server adds, since a manifest may copy it."""
        for body in self._lab.cluster.all("HTTPRoute"):
            for parent in body["spec"]["parentRefs"]:
                parent |= {"group": "gateway.networking.k8s.io", "kind": "Gateway"}
            for rule in body["spec"]["rules"]:
                for backend in rule["backendRefs"]:
                    backend |= {"group": "", "kind": "Service", "weight": 1}

    def _install_proxies(self):
        lab = self._lab
        if self._sometimes(0.6):
            programs = ("traefik.io/ingress-controller",) * 2 + ("k8s.io/ingress-nginx",)
            lab.install_controller(self._choice(programs))
            self._proxies.append((CONTROLLER, lab.ingress))
        if self._sometimes(0.5):
            lab.install_gateway(self._choice([{}] * 8 + [{"rules": "- deny country DE"}]))
            self._proxies.append((GATEWAY, lab.route))

    def _resources(self):
        lab = self._lab
        for word in self._random.sample(WORDS, self._random.randint(2, len(WORDS))):
            self._host(word)
        for port in (it for it in PORTS if self._sometimes(0.2)):
            self._port(port)
        if lab.server.version >= V1_22 and self._sometimes(0.2):
            lab.private(self._choice(("vpn", "")))

    def _maybe_by_kubectl(self, body):
        if self._sometimes(0.4):
            body["metadata"].setdefault("annotations", {})[LAST_APPLIED] = "{}"

    def _stack(self):
        """Deploy a stack that has hosts already."""
        lab, settings = self._lab, {}
        lab.ingress("red/own", "own", class_name="pangolin", sso="true")
        if (CONTROLLER, lab.ingress) in self._proxies and self._sometimes(0.5):
            lab.ingress("blue/opted", "opted", enabled="true")
            settings["controllers"] = [{"class": "traefik", "service": "gates/traefik:443"}]
            settings["hostPolicy"] = {"red": [full("own")], "blue": [full("opted")]}
        choices = {"tenants": "one", "backendScheme": "https", "foreignProtection": "hold"}
        choices["defaultLogin"] = True
        settings |= {key: it for key, it in choices.items() if self._sometimes(0.2)}
        if self._sometimes(0.3):
            self._allowed = settings["addressPolicy"] = {"blue": ["backup.lan:8007"]}
        lab.project(**settings)
        result = lab.deploy()
        assert result.code == 0, result.out + result.err

    def _host(self, word):
        is_proxied = self._proxies and self._sometimes(0.5)
        targets = self._through_proxy(word) if is_proxied else self._direct()
        columns = {key: it for key, it in _COLUMNS.items() if self._sometimes(0.06)}
        targets, login = self._on_sites(targets), self._login()
        if login.get("certificate"):
            columns.pop("ssl", None)  # Pangolin refuses client certificates without HTTPS.
        row = self._lab.resource(word, *targets, columns=columns, **login)
        if self._sometimes(0.4):
            self._rules(full(word), row["resourceId"])

    def _login(self):
        shares = {"sso": 0.45, "password": 0.12, "pincode": 0.08, "basic": 0.08, "link": 0.1}
        shares |= {"blocked": 0.06, "certificate": 0.05 * (self._lab.server.version >= V1_27)}
        parts = {part: True for part, share in shares.items() if self._sometimes(share)}
        for part, share in {"roles": 0.4, "users": 0.3, "whitelist": 0.15}.items():
            if self._sometimes(share):
                parts[part] = self._choice(dashboard.PARTS[part])
        if self._sometimes(0.06):
            parts["enabled"] = False
        if self._lab.server.version >= V1_19 and self._sometimes(0.03):
            parts["policy"] = self._choice(("login", "open"))
        return parts

    def _rules(self, host, number):
        server = self._lab.server
        known = [it for it in _RULES if server.version >= V1_22 or "country_is_not" not in it]
        lines = self._random.sample(known, self._random.randint(1, 3))
        dashboard.edit(server, host, "rules", lines)
        for rule in server.store.deciding(number).rules.values():
            rule["enabled"] = not self._sometimes(0.12)
        if self._sometimes(0.15):
            dashboard.edit(server, host, "applyRules", value=False)

    def _spelt(self, backend, port):
        """Return one of the ways to a Service's port. Without a Service, return a machine."""
        if not backend:
            return {"ip": self._choice(_MACHINES), "port": port}
        names = [backend]
        if self._uses_full_names:
            names += [f"{backend}.svc.cluster.local"] * 4 + [f"{backend}.svc"]
        ways = [(it, port) for it in names]
        if body := self._services.get(backend):
            spec = body["spec"]
            ways += [(spec["clusterIP"], port), (body["metadata"]["name"], port)]
            for balancer in body.get("status", {}).get("loadBalancer", {}).get("ingress", ()):
                ways += [(balancer["ip"], port)] * 3
            for listed in spec["ports"]:
                if listed["port"] == port and "nodePort" in listed:
                    ways += [(NODE, listed["nodePort"])] * 2
        address, number = self._choice(ways)
        return {"ip": address, "port": number}

    def _backend(self):
        return self._choice((*_BACKENDS, *_BACKENDS, *_SHARING, *_SHARING, "", "", ""))

    def _direct(self):
        if self._sometimes(0.07):
            return [self._spelt("gone.red", 80)]
        backend = self._backend()
        targets = [self._target(backend)] if self._sometimes(0.85) else []
        while self._sometimes({0: 0.8, 1: 0.55}.get(len(targets), 0.25)):
            other = self._backend() if self._sometimes(0.25) else backend
            targets.append(self._target(other) | self._path())
        return targets

    def _target(self, backend):
        port = _SHARING.get(backend) or self._choice((80, 80, 81))
        # No Service has this port.
        target = self._spelt(backend, 9090 if self._sometimes(0.04) else port)
        if self._sometimes(0.15):
            target["method"] = self._choice(("https", "https", "h2c"))
        if self._sometimes(0.04):
            target["enabled"] = False
        if self._sometimes(0.2):
            target |= {"hcEnabled": True, "hcHostname": target["ip"], "hcPort": target["port"]}
            target |= {"hcMode": "http", "hcPath": "/", "hcMethod": "GET", "hcInterval": 30}
            target |= {"hcScheme": "https" if target.get("method") == "https" else "http"}
            target |= self._choice(_CHECKS)
        return target

    def _path(self):
        path = dict(self._choice((*_PATHS, {})))
        is_prefix = path.get("pathMatchType") == "prefix"
        if path and self._sometimes(0.55 if is_prefix else 0.2):
            path |= self._choice(_REWRITES)
        if self._sometimes(0.2):
            path["priority"] = self._choice((1, 50, 200))
        return path

    def _through_proxy(self, word):
        proxy, create = self._choice(self._proxies)
        name, namespace = self._choice((*_BACKENDS, *_BACKENDS, "gone.red")).split(".")
        title, words = f"{namespace}/{word}", [word]
        if self._sometimes(0.25):
            words.append(self._choice((f"{word}-internal", *(it for it in WORDS if it != word))))
        dormant = self._choice(_DORMANT) if self._sometimes(0.2) else {}
        if self._sometimes(0.95):
            body = create(title, *words, service=name, **dormant)
            self._maybe_by_kubectl(body)
            if proxy is CONTROLLER and self._sometimes(0.25):
                kind = self._choice(sorted(filters.MIDDLEWARES))
                self._lab.put("Middleware", namespace, kind, {"spec": filters.MIDDLEWARES[kind]})
                filters.on_ingress(body, namespace, kind)
        if self._sometimes(0.2):
            create(f"{self._choice(('red', 'blue'))}/{word}-admin", word, path="/admin")
        target = proxy | ({"port": 80, "method": "http"} if self._sometimes(0.1) else {})
        target |= self._spelt(proxy["ip"].removesuffix(".svc.cluster.local"), target["port"])
        return [target | (self._path() if self._sometimes(0.1) else {})]

    def _on_sites(self, targets):
        sites = self._choice([[HOME]] * 12 + [[HOME, OFFICE], [OFFICE]] * 2)
        placed = [it | {"siteId": site} for site in sites for it in targets]
        return placed[:-1] if len(sites) > 1 and self._sometimes(0.2) else placed

    def _port(self, port):
        number = 53 if port.startswith("udp") else self._choice((5432, 5433))
        backends = [self._choice(("web.red", "web.red", "shop.blue", "api.red", "gone.red", ""))]
        backends += ["api.red"] * self._sometimes(0.1)
        targets = self._on_sites([self._spelt(it, number) for it in backends])
        columns = {"proxyProtocol": True} if self._sometimes(0.1) else {}
        self._lab.resource(port, *targets, columns=columns, enabled=self._sometimes(0.9))
