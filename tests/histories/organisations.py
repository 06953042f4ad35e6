"""Makes a random cluster, and an organisation in front of it, as people make them by hand."""

import json

from dev.pangolin_api import PROFILES
from dev.pangolin_api.profiles import V1_19, V1_22, V1_27
from tests.histories import dashboard, filters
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
# The cluster address of each Service.
ADDRESSES = {
    "web.red": "10.43.0.10",
    "web.blue": "10.43.0.11",
    "api.red": "10.43.0.12",
    "shop.blue": "10.43.0.13",
    "traefik.gates": "10.43.1.1",
    "envoy.gates": "10.43.1.2",
}
_BACKENDS = ("web.red", "web.blue", "api.red", "shop.blue")
_RULES = (
    *("allow cidr 10.0.0.0/8", "allow ip 203.0.113.7", "allow path /hook/*", "allow country DE"),
    *("deny path /admin/*", "deny cidr 198.51.100.0/24", "deny country NL", "deny asn AS64500"),
    *("pass path /admin", "pass country NL", "allow path hook/*", "deny country_is_not DE"),
    *("deny path /*", "deny country ALL", "allow path /*", "allow cidr 0.0.0.0/0", "allow path *"),
    *("deny region 150", "allow path /hook/", "deny path admin"),
)
_PATHS = (
    *({"path": it, "pathMatchType": "prefix"} for it in ("/", "/hook", "/admin", "/admin/")),
    *({"path": it, "pathMatchType": "exact"} for it in ("/", "/hook", "/admin/x", "hook")),
    *({"path": it, "pathMatchType": "regex"} for it in ("^/hook", "^/admin(/|$)", "/x$")),
)
_REWRITES = (
    {"rewritePathType": "stripPrefix"},
    {"rewritePathType": "stripPrefix", "rewritePath": "/new"},
    *({"rewritePathType": it, "rewritePath": "/new"} for it in ("prefix", "exact", "regex")),
)
_CHECKS = (
    {},
    {"hcPath": "/healthz", "hcStatus": 204},
    {"hcMode": "tcp"},
    {"hcPort": 81, "hcInterval": 7},
    {"hcTimeout": 3, "hcHeaders": [{"name": "X-Check", "value": HEADER}]},
    {"hcMethod": "HEAD"},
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


def homelab(folder, random):
    """Return a homelab that depends on nothing but the random numbers."""
    lab = Homelab(folder, random.choice(PROFILES))
    _Builder(lab, random).build()
    return lab


class _Builder:
    def __init__(self, lab, random):
        self._lab, self._random, self._choice = lab, random, random.choice
        self._proxies = []

    def _sometimes(self, share):
        return self._random.random() < share

    def build(self):
        lab = self._lab
        for backend in _BACKENDS:
            name, namespace = backend.split(".")
            self._maybe_by_kubectl(lab.service(namespace, name, clusterIP=ADDRESSES[backend]))
        self._install_proxies()
        if self._sometimes(0.3):
            self._stack()
        self._resources()
        for _, create in self._proxies:
            # No resource has this host, and a new entry for the proxy must not expose it.
            annotations = {"enabled": "true"} if self._sometimes(0.1) else {}
            create("blue/internal", "internal", **annotations)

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
        lab.project(**settings)
        result = lab.deploy()
        assert result.code == 0, result.out + result.err

    def _host(self, word):
        is_proxied = self._proxies and self._sometimes(0.5)
        targets = self._through_proxy(word) if is_proxied else self._direct()
        columns = {key: it for key, it in _COLUMNS.items() if self._sometimes(0.06)}
        row = self._lab.resource(word, *self._on_sites(targets), columns=columns, **self._login())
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
        lines = self._random.sample(_RULES, self._random.randint(1, 3))
        dashboard.edit(server, host, "rules", lines)
        for rule in server.store.deciding(number).rules.values():
            rule["enabled"] = not self._sometimes(0.12)
        if self._sometimes(0.15):
            dashboard.edit(server, host, "applyRules", value=False)

    def _spelt(self, backend):
        """Return one of the addresses of a Service. `web` is in two namespaces."""
        spellings = [f"{backend}.svc.cluster.local"] * 3 + [f"{backend}.svc", backend]
        if backend in ADDRESSES:
            spellings += [ADDRESSES[backend], backend.partition(".")[0]]
        return self._choice(spellings)

    def _direct(self):
        if self._sometimes(0.1):
            return [{"ip": self._choice((self._spelt("gone.red"), "192.0.2.7")), "port": 80}]
        backend = self._choice(_BACKENDS)
        targets = [self._target(backend)] if self._sometimes(0.85) else []
        while self._sometimes(0.3 if targets else 0.8):
            other = self._choice(_BACKENDS) if self._sometimes(0.3) else backend
            targets.append(self._target(other) | self._path())
        return targets

    def _target(self, backend):
        target = {"ip": self._spelt(backend), "port": self._choice((80, 80, 81))}
        if self._sometimes(0.15):
            target["method"] = self._choice(("https", "https", "h2c"))
        if self._sometimes(0.04):
            target["enabled"] = False
        if self._sometimes(0.2):
            target |= {"hcEnabled": True, "hcHostname": target["ip"], "hcPort": target["port"]}
            target |= {"hcMode": "http", "hcPath": "/", "hcMethod": "GET", "hcInterval": 30}
            target |= {"hcScheme": "http", **self._choice(_CHECKS)}
        return target

    def _path(self):
        path = dict(self._choice((*_PATHS, {})))
        if path and self._sometimes(0.2):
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
        target = proxy | {"ip": self._spelt(proxy["ip"].removesuffix(".svc.cluster.local"))}
        if self._sometimes(0.1):
            target |= {"port": 80, "method": "http"}
        return [target | (self._path() if self._sometimes(0.1) else {})]

    def _on_sites(self, targets):
        sites = self._choice([[HOME]] * 12 + [[HOME, OFFICE], [HOME, OFFICE], [OFFICE]])
        placed = [it | {"siteId": site} for site in sites for it in targets]
        return placed[:-1] if len(sites) > 1 and self._sometimes(0.2) else placed

    def _port(self, port):
        number = 53 if port.startswith("udp") else self._choice((5432, 5433))
        backends = [self._choice(("web.red", "web.red", "shop.blue", "gone.red"))]
        backends += ["api.red"] * self._sometimes(0.1)
        targets = self._on_sites([{"ip": self._spelt(it), "port": number} for it in backends])
        columns = {"proxyProtocol": True} if self._sometimes(0.1) else {}
        self._lab.resource(port, *targets, columns=columns, enabled=self._sometimes(0.9))
