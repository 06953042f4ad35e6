"""Writes a route of a set-up as Kubernetes objects."""

from tests.traefik.setups import HOSTS, HTTP_ROUTE, INGRESS
from tests.traefik.surroundings import LAN, TUNNEL, manifest

OPEN_PATH = "/open"
_PIC = "pangolin.ingress.k8s.io/"
_TRAEFIK = "traefik.ingress.kubernetes.io/"
_NGINX = "nginx.ingress.kubernetes.io/"
_PROTECTIONS = {
    "": {},
    "sso": {"sso": "true"},
    "sso-but-api": {"sso": "true", "rules": "[allow path /api/*]"},
    "deny-folder": {"rules": "[deny path /admin, deny path /admin/*]"},
    "deny-prefix": {"rules": "[deny path /admin*, deny path /admin*/*]"},
    "deny-all": {"rules": "[allow cidr 198.51.100.0/24, deny path /*]"},
}


def manifests(route, ports):
    """Yield a route, and the objects that only this route uses."""
    annotations = {}
    if route.middleware and route.place == "service":
        annotations[f"{_TRAEFIK}service.middlewares"] = _full_name(route)
    yield from _service(route, route.name, annotations, ports)
    if route.open_rule:
        yield from _service(route, f"{route.name}-open", {}, ports)
    if route.place in ("weighted", "mirroring"):
        yield from _traefik_services(route)
    if route.kind == INGRESS:
        yield _ingress(route, ports)
    elif route.kind == HTTP_ROUTE:
        yield _http_route(route)
    else:
        yield from _ingress_routes(route)


def _service(route, name, annotations, ports):
    key = f"{route.namespace}/{name}"
    yield manifest("Service", key, annotations, spec={"ports": [{"name": "http", "port": 80}]})
    yield manifest(
        "EndpointSlice",
        key,
        labels={"kubernetes.io/service-name": name},
        # The type IPv4 cannot hold a loopback address.
        addressType="FQDN",
        endpoints=[{"addresses": ["127.0.0.1"], "conditions": {"ready": True, "serving": True}}],
        ports=[{"name": "http", "port": ports.backends[route.number]}],
    )


def _traefik_services(route):
    key = f"{route.namespace}/{route.name}"
    backend = {"name": route.name, "port": 80, "middlewares": _references(route)}
    yield manifest("TraefikService", f"{key}-weighted", spec={"weighted": {"services": [backend]}})
    if route.place == "mirroring":
        inner = {"name": f"{route.name}-weighted", "kind": "TraefikService"}
        yield manifest("TraefikService", f"{key}-mirroring", spec={"mirroring": inner})


def _full_name(route):
    if "@" in route.middleware:
        return route.middleware
    return f"{route.namespace}-{route.middleware.replace('.', '-')}@kubernetescrd"


def _references(route):
    if not route.middleware:
        return []
    return [{"name": _full_name(route) if route.place == "full-name" else route.middleware}]


def _route_manifest(route, spec, theirs=(), suffix=""):
    annotations = _prefixed(_PIC, {"enabled": route.enabled, **_PROTECTIONS[route.protection]})
    annotations.update(theirs)
    if route.parent and route.kind != HTTP_ROUTE:
        if route.legacy:
            annotations["kubernetes.io/ingress.class"] = route.parent
        else:
            spec = {"ingressClassName": route.parent, **spec}
    return manifest(route.kind, f"{route.namespace}/{route.name}{suffix}", annotations, spec=spec)


def _prefixed(prefix, values):
    return {prefix + key: str(value) for key, value in values.items() if value}


def _ingress(route, ports):
    own = _ingress_path(route.name, route.path, route.match)
    if route.match == "regex":
        own = _ingress_path(route.name, route.path, "ImplementationSpecific")
    elif route.match == "default-beside":
        own = _ingress_path(route.name, route.path, "Exact")
    paths = [own]
    if route.open_rule:
        paths.insert(0, _ingress_path(f"{route.name}-open", OPEN_PATH, "Exact"))
    spec = {}
    if route.match != "default":
        host = "z.example.com" if route.nginx == "alias" and not route.enabled else route.host
        spec["rules"] = [{"host": host, "http": {"paths": paths}}]
    if route.match in ("default", "default-beside"):
        spec["defaultBackend"] = own["backend"]
    if route.tls == "spec":
        spec["tls"] = [{"hosts": list(HOSTS), "secretName": "tls"}]
    return _route_manifest(
        route, spec, _traefik_annotations(route) | _nginx_annotations(route, ports)
    )


def _ingress_path(service, path, path_type):
    backend = {"service": {"name": service, "port": {"number": 80}}}
    return {"path": path, "pathType": path_type, "backend": backend}


def _traefik_annotations(route):
    values = {"entrypoints": route.entry_point, "priority": route.priority}
    if route.middleware and route.place != "service":
        values["middlewares"] = _full_name(route)
    if route.tls == "router":
        values["tls"] = "true"
    if route.match == "regex" and route.parent != "nginx":
        values["pathmatcher"] = "PathRegexp"
    if route.place == "capitals":
        values = {key.capitalize(): value for key, value in values.items()}
    return _prefixed(f"{_TRAEFIK}router.", values)


def _nginx_annotations(route, ports):
    lan = ",".join(LAN)
    snippet = f"allow 10.0.0.0/8;\nallow {TUNNEL};\ndeny all;\n"
    values = {
        "": {},
        "whitelist": {"whitelist-source-range": lan},
        "allowlist": {"allowlist-source-range": lan},
        "half-open": {"whitelist-source-range": f"{lan},::/0"},
        "auth-url": {"auth-url": ports.login_url},
        "auth-basic": {"auth-type": "basic", "auth-secret": "users"},
        "auth-without-secret": {"auth-type": "basic"},
        "timeout": {"proxy-read-timeout": "120"},
        "redirect": {"force-ssl-redirect": "true"},
        "alias": {"server-alias": route.host, "whitelist-source-range": lan},
        "snippet": {"configuration-snippet": snippet},
        "server-snippet": {"server-snippet": snippet},
        "harmless-snippet": {"configuration-snippet": 'more_set_headers "X-Team: red";'},
    }[route.nginx]
    if route.match == "regex" and route.parent == "nginx":
        values["use-regex"] = "true"
    return _prefixed(_NGINX, values)


def _http_route(route):
    path_type = {"Exact": "Exact", "regex": "RegularExpression"}.get(route.match, "PathPrefix")
    backend = {"name": route.name, "port": 80}
    if route.place == "weighted":
        backend = {
            "group": "traefik.io",
            "kind": "TraefikService",
            "name": f"{route.name}-weighted",
        }
    rule = _http_rule(backend, route.path, path_type)
    if route.match == "real-ip":
        rule["matches"][0]["headers"] = [{"name": "X-Real-Ip", "value": TUNNEL}]
    if route.middleware and route.place in ("route", "backend"):
        reference = {"group": "traefik.io", "kind": "Middleware", "name": route.middleware}
        holder = rule if route.place == "route" else backend
        holder["filters"] = [{"type": "ExtensionRef", "extensionRef": reference}]
    parent = {"namespace": "edge", "name": route.parent}
    if route.entry_point:
        parent["sectionName"] = route.entry_point
    spec = {"parentRefs": [parent], "rules": [rule]}
    if route.open_rule:
        spec["rules"].insert(
            0, _http_rule({"name": f"{route.name}-open", "port": 80}, OPEN_PATH, "Exact")
        )
    if route.host:
        spec["hostnames"] = [route.host]
    return _route_manifest(route, spec)


def _http_rule(backend, path, path_type):
    return {"matches": [{"path": {"type": path_type, "value": path}}], "backendRefs": [backend]}


def _traefik_rule(route):
    match = route.match.format(
        host=route.host, upper=route.host.upper(), path=route.path, tunnel=TUNNEL
    )
    rule = {"match": match.removeprefix("v2 "), "priority": route.priority}
    if match.startswith("v2 "):
        rule["syntax"] = "v2"
    backend = {"name": route.name, "port": 80}
    if route.place in ("weighted", "mirroring"):
        backend = {"name": f"{route.name}-{route.place}", "kind": "TraefikService"}
    elif route.place == "backend":
        backend["middlewares"] = _references(route)
    elif route.place != "service":
        rule["middlewares"] = _references(route)
    return rule | {"services": [backend]}


def _ingress_routes(route):
    rule = _traefik_rule(route)
    spec = {"routes": [rule]}
    if route.entry_point:
        spec["entryPoints"] = [route.entry_point]
    if route.tls:
        spec["tls"] = {}
    if route.place == "parent":
        child = {"match": "PathPrefix(`/`)", "services": rule.pop("services")}
        yield _route_manifest(route, spec, suffix="-parent")
        spec = {"routes": [child], "parentRefs": [{"name": f"{route.name}-parent"}]}
    if route.open_rule:
        services = [{"name": f"{route.name}-open", "port": 80}]
        match = f"Host(`{route.host}`) && Path(`{OPEN_PATH}`)"
        spec["routes"].insert(0, {"match": match, "services": services})
    yield _route_manifest(route, spec)
