"""Draws random set-ups around one Traefik. A set-up depends only on the seed and its number."""

from dataclasses import dataclass, replace
from random import Random

HOSTS = ("a.example.com", "b.example.com", "c.team.example.com")
NAMESPACES = ("red", "blue", "red-x")
MOST_ROUTES = 10
INGRESS, HTTP_ROUTE, INGRESS_ROUTE = "Ingress", "HTTPRoute", "IngressRoute"


@dataclass(frozen=True)
class Route:
    """An Ingress, an HTTPRoute or an IngressRoute, with a backend of its own.

    Attributes:
        number: It names the route and its backend.
        parent: Its class, or its Gateway.
        legacy: Whether the class is in the annotation.
        match: The type of its path, `default` for a default backend, or a rule of Traefik.
            `real-ip` is a prefix that matches only the tunnel's `X-Real-Ip`.
        entry_point: For an HTTPRoute, the listener.
        place: Where it names its Middleware.
        nginx: The name of some annotations of ingress-nginx.
        open_rule: Whether it has another rule, for /open, that names no Middleware.
        protection: The name of some annotations of pic.
    """

    number: int
    kind: str
    namespace: str
    host: str
    parent: str = ""
    legacy: bool = False
    path: str = "/"
    match: str = "Prefix"
    priority: int = 0
    entry_point: str = ""
    tls: str = ""
    middleware: str = ""
    place: str = "route"
    nginx: str = ""
    open_rule: bool = False
    enabled: str = ""
    protection: str = ""

    @property
    def name(self):
        return f"r{self.number}"

    @property
    def title(self):
        return f"{self.kind} {self.namespace}/{self.name}"


@dataclass(frozen=True)
class Setup:
    """A cluster, the options of its Traefik, and the settings of pic.

    Attributes:
        ways: Whether pic has `controllers`, `gateways` or both.
        port: The port of Traefik's Service that the settings name.
        names_service: Whether the entry of the Gateway names that Service.
        serves_nginx: Whether Traefik runs its provider for the class of ingress-nginx.
        publishes: Whether Traefik writes its address to each status.
    """

    routes: tuple[Route, ...]
    ways: tuple[str, ...]
    class_name: str = "traefik"
    is_default: bool = False
    port: str = "443"
    names_service: bool = True
    serves_nginx: bool = False
    publishes: bool = False
    foreign_protection: str = "warn"


_RULES = (
    "Host(`{host}`) && PathPrefix(`{path}`)",
    "Host(`{host}`) && Path(`{path}`)",
    'host("{upper}") && pathprefix("{path}")',
    "Host(`{host}.`) && PathPrefix(`{path}`)",
    "Host(`{host}`) && PathRegexp(`(?i){path}`)",
    "Host(`{host}`) && !PathPrefix(`{path}`)",
    "Host(`{host}`) && (Path(`{path}`) || PathPrefix(`/api`))",
    "Host(`{host}`) && PathPrefix(`{path}`) && Method(`GET`)",
    "Host(`{host}`) && PathPrefix(`{path}`) && ClientIP(`{tunnel}`)",
    "Host(`{host}`) && PathPrefix(`{path}`) && !ClientIP(`{tunnel}`)",
    "(Host(`z.example.com`) || Host(`{host}`)) && PathPrefix(`{path}`)",
    "Host(`{host}`) || Host(`z.example.com`) && PathPrefix(`{path}`)",
    "Host(`z.example.com`) && Path(`/z`) || PathPrefix(`{path}`)",
    "!Host(`{host}`) && PathPrefix(`{path}`)",
    "!(!Host(`{host}`) || !PathPrefix(`{path}`))",
    "HostRegexp(`^[a-z]+\\.example\\.com$`) && PathPrefix(`{path}`)",
    "HostRegexp(`team[[:punct:]]example`) && PathPrefix(`{path}`)",
    "v2 Host(`z.example.com`, `{host}`) && PathPrefix(`{path}`, `/api`)",
    "v2 HostRegexp(`{{name:[ab]}}.example.com`) && PathPrefix(`{path}`)",
    "v2 HostHeader(`{host}`) && PathPrefix(`/{{first:a[a-z]+}}`)",
)
_HARMLESS = ("compress", "headers", "harmless-chain", "to-https")
_LOGINS = ("basic", "forward", "login-chain")
_LISTS = ("lan", "old-lan", "lan.only", "lan-chain", "deep-chain", "x-twin", "office")
_UNKNOWN = ("lan@file", "headers@file", "file-chain", "missing", "plugin")
_NGINX = (
    "whitelist",
    "allowlist",
    "half-open",
    "auth-url",
    "auth-basic",
    "auth-without-secret",
    "timeout",
    "redirect",
    "alias",
    "snippet",
    "server-snippet",
    "harmless-snippet",
)
_PLACES = {
    INGRESS: ("service", "capitals"),
    HTTP_ROUTE: ("service", "backend", "weighted"),
    INGRESS_ROUTE: ("service", "backend", "weighted", "mirroring", "parent", "full-name"),
}
_PROTECTIONS = ("sso", "sso-but-api", "deny-folder", "deny-prefix", "deny-all")


def draw(seed, number):
    """Return a set-up in which each host has a route that asks to be exposed."""
    dice = _Dice(f"{seed}/{number}")
    setup = Setup(
        routes=(),
        ways=dice.choice([("controllers",), ("gateways",), ("controllers", "gateways")]),
        class_name=dice.choice(["traefik", "traefik", "public", "external", "was-nginx"]),
        is_default=dice.chance(0.3),
        port=dice.choice(["443", "443", "websecure", "80", "web"]),
        names_service=dice.chance(0.7),
        serves_nginx=dice.chance(0.6),
        publishes=dice.chance(0.5),
        foreign_protection=dice.choice(["warn", "warn", "hold"]),
    )
    sources = [_source(dice, setup, at, host) for at, host in enumerate(HOSTS)]
    numbers = range(len(HOSTS), len(HOSTS) + dice.choice([1, 1, 2, 2, 3, 4, 6]))
    others = [_neighbour(dice, setup, at, dice.choice(sources)) for at in numbers]
    return replace(setup, routes=(*sources, *others))


class _Dice(Random):
    def chance(self, share):
        return self.random() < share

    def sometimes(self, share, choices, otherwise=""):
        return self.choice(choices) if self.chance(share) else otherwise


def _source(dice, setup, number, host):
    route = Route(number, HTTP_ROUTE, dice.choice(NAMESPACES), host, parent="public")
    if dice.choice(setup.ways) == "controllers":
        route = replace(route, kind=INGRESS, parent=setup.class_name, enabled="true")
        if setup.serves_nginx and dice.chance(0.25):
            route = replace(route, parent="nginx")
        elif setup.is_default and dice.chance(0.3):
            route = replace(route, parent="")
    route = replace(
        route,
        path=dice.sometimes(0.2, ["/app", "/admin"], "/"),
        match=dice.sometimes(0.1, ["Exact"], "Prefix"),
        priority=dice.sometimes(0.1, [2, 1000], 0),
        protection=dice.sometimes(0.35, _PROTECTIONS),
    )
    return _equipped(
        dice, route, [(), (), (), _HARMLESS, _HARMLESS, _LOGINS, _LOGINS, _LISTS, _UNKNOWN]
    )


def _neighbour(dice, setup, number, source):
    """Return a route that is mostly in the namespace of a source, as a hold would hide faults."""
    kind = dice.choice([INGRESS, INGRESS, HTTP_ROUTE, INGRESS_ROUTE, INGRESS_ROUTE])
    route = Route(
        number,
        kind,
        dice.sometimes(0.25, NAMESPACES, source.namespace),
        dice.sometimes(0.2, ["*.example.com", "*.team.example.com", ""], source.host),
        path=dice.choice(["/", "/admin", "/admin", "/admin", "/admin/", "/api"]),
        priority=dice.sometimes(0.4, [1, 500, 500_000], 0),
        enabled=dice.sometimes(0.15, ["true", "false"]),
        legacy=dice.chance(0.2),
    )
    if kind == INGRESS:
        classes = [setup.class_name, "traefik", "internal", "nginx", "nginx", "haproxy", ""]
        matches = ["Exact", "ImplementationSpecific", "regex", "default", "default-beside"]
        route = replace(
            route, parent=dice.choice(classes), match=dice.sometimes(0.6, matches, "Prefix")
        )
    elif kind == HTTP_ROUTE:
        gateway = dice.choice(["public", "public", "internal", "internal", "foreign"])
        matches = ["Exact", "regex", "real-ip"]
        route = replace(route, parent=gateway, match=dice.sometimes(0.6, matches, "Prefix"))
    else:
        route = replace(
            route,
            host=route.host or source.host,
            parent=dice.sometimes(0.2, ["traefik", "internal"]),
            match=dice.sometimes(0.8, _RULES, _RULES[0]),
        )
    return _equipped(dice, route, [(), _HARMLESS, _LOGINS, _LISTS, _LISTS, _LISTS, _UNKNOWN])


def _equipped(dice, route, middlewares):
    if route.kind == INGRESS:
        share = 0.7 if route.parent == "nginx" else 0.12
        route = replace(route, nginx=dice.sometimes(share, _NGINX))
    return replace(
        route,
        middleware=dice.choice(dice.choice(middlewares) or [""]),
        place=dice.sometimes(0.4, _PLACES[route.kind], "route"),
        entry_point=dice.sometimes(0.25, ["web", "websecure"]),
        tls=dice.sometimes(0.2, ["spec", "router"]),
        open_rule=dice.chance(0.15),
    )
