"""An organisation for `home_lab`, whose resources someone has made by hand over the years."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any

from dev.pangolin_api.real import listing
from tests.engine.home_lab import (
    ADDRESSES,
    GATEWAY,
    LOAD_BALANCERS,
    NODE,
    NODE_PORTS,
    TRAEFIK,
    Object,
)

HEADER = "not-for-any-report"
PASSWORD = "made by hand"  # noqa: S105 - it protects nothing
PORTS = ("tcp:15432", "udp:15353")


@dataclass
class Dashboard:
    """Makes resources over Pangolin's API, with the requests of its dashboard.

    Attributes:
        ask: Sends a method, a path and a body, and returns the data of the answer.
        site: The site whose newt runs in the cluster.
        outside: The site whose newt runs on a machine beside it.
    """

    ask: Callable[..., Any]
    org: str
    site: int
    outside: int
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

    def port(self, name: str, port: str, address: str) -> None:
        protocol, _, number = port.partition(":")
        body = {"name": name, "http": False, "protocol": protocol, "proxyPort": int(number)}
        self.target(self._create(body), f"{protocol}://{address}", method=None)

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
    """Make all resources."""
    _behind_proxies(made)
    _without_proxy(made)
    _at_other_addresses(made)
    _at_the_outside_site(made)
    _with_special_paths(made)
    made.port("Database", PORTS[0], "postgres.dev.svc.cluster.local:5432")
    made.port("Minecraft", PORTS[1], f"{NODE}:{NODE_PORTS['games/minecraft']}")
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
    basic = {"user": "scraper", "password": PASSWORD, "extendedCompatibility": False}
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
    target(paperless, "http://paperless.docs.svc:8000", hcPath="/health")
    target(host("scans"), "http://paperless.docs.svc:8000", hcPath="/health", hcTimeout=9)
    jellyfin = host("jellyfin", stickySession=True, rules=["ACCEPT CIDR 192.168.1.0/24"])
    ask("POST", f"{jellyfin}/password", {"password": PASSWORD})
    target(jellyfin, "http://jellyfin.media:8096", hcPath="/health")
    target(jellyfin, "http://192.168.1.20:8096", enabled=False)
    vault = host("vault", f"http://{ADDRESSES['default/vault']}:80", sso=True)
    ask("POST", f"{vault}/pincode", {"pincode": "731942"})
    notes = host(
        "notes",
        "http://notes:80",
        sso=True,
        rules=["ACCEPT PATH /share/*"],
        niceId="notes-of-a-blueprint",
    )
    ask("POST", f"{notes}/access-token", {"title": "For a guest"})
    uptime = host(
        "uptime", rules=["DROP PATH /admin/*"], applyRules=False, setHostHeader="inner.lan"
    )
    target(uptime, "http://uptime.monitoring.svc.cluster.local:3011", hcPath="/")
    host("speed", "http://speed.monitoring.svc.cluster.local:80", ssl=False)
    host("audio", f"http://{LOAD_BALANCERS['media/audiobooks']}:13378")
    # At the target's own address, nothing answers at the port of this check.
    elsewhere = {"hcPath": "/", "hcHostname": "nas.lan", "hcPort": 5000}
    target(host("files"), "http://nextcloud.docs.svc.cluster.local:80", **elsewhere)


def _at_other_addresses(made: Dashboard) -> None:
    """Make hosts at the cluster's site whose addresses mean no Service."""
    host = made.host

    host("nas", "http://nas.lan:5000", sso=True, rules=["ACCEPT PATH /share/*"])
    host("pve", f"https://{ADDRESSES['proxmox.lan']}:443")
    host("print", "http://octopi.lan:80")
    host("radarr", f"http://{NODE}:{NODE_PORTS['media/radarr']}")
    # This is left from the days of Docker. The cluster's Prometheus must not take its place.
    host("metrics", "http://prometheus:9090")
    music = host("music", "http://navidrome.media.svc.cluster.local:4533")
    made.target(music, f"http://{ADDRESSES['nas.lan']}:5000/share/album", pathMatchType="exact")


def _at_the_outside_site(made: Dashboard) -> None:
    urls = {
        "home": f"http://{ADDRESSES['assistant.lan']}:8123",
        "camera": "http://camera.lan:80",
        "requests": f"http://{LOAD_BALANCERS['media/overseerr']}:5055",
        "alerts": "http://alertmanager.monitoring:9093",  # only the cluster knows this name
        "tasks": f"https://{LOAD_BALANCERS['kube-system/traefik']}:443",
        "links": f"http://{NODE}:{NODE_PORTS['kube-system/traefik']}",
    }
    for word, url in urls.items():
        made.target(made.host(word), url, siteId=made.outside)


def _with_special_paths(made: Dashboard) -> None:
    host, target = made.host, made.target
    element, regex = "http://element.chat.svc.cluster.local:80", {"pathMatchType": "regex"}

    chat = host("chat", element)
    made.ask("POST", f"{chat}/password", {"password": PASSWORD})
    target(chat, "http://mas.chat.svc.cluster.local:8080", path="^/(login|logout)", **regex)
    matrix = host("matrix", element)
    target(matrix, "http://synapse.chat.svc.cluster.local:8008", path="/_matrix/", **regex)

    stripped = {
        "pdf": ("http://pdf.docs.svc.cluster.local:8080/app", ""),
        "desktop": ("http://guacamole.dev.svc.cluster.local:8080/", "/guacamole"),
        # Without a rewritePath, Pangolin strips nothing.
        "tools": ("http://tools.dev.svc.cluster.local:80/app", None),
    }
    for word, (url, rewrite) in stripped.items():
        target(host(word), url, rewritePathType="stripPrefix", rewritePath=rewrite)
