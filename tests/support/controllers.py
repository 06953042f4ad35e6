"""A cluster with the ingress controller Traefik, and a stack for it that runs in this process."""

import json
from contextlib import contextmanager

from tests.histories import objects, replaying
from tests.histories.objects import PREFIX
from tests.histories.world import SETTINGS

HOST = "a.example.com"
TRAEFIK = {"class": "traefik", "service": "edge/traefik:443"}
ADDRESS = "https://traefik.edge.svc.cluster.local:443"
MIDDLEWARES = "traefik.ingress.kubernetes.io/router.middlewares"
NGINX = "nginx.ingress.kubernetes.io/"
PORTS = [{"name": "web", "port": 80}, {"name": "websecure", "port": 443}]


class Stack:
    """The namespaces red and blue, whose Ingresses the controller in `edge` serves."""

    def __init__(self, site):
        self.site, self.server = site, site.server
        self.settings = SETTINGS | {
            "stackId": "0a0a0a0a",
            "registerNamespace": "pic-1",
            "controllers": [TRAEFIK],
            "hostPolicy": {it: ["*.example.com"] for it in ("red", "blue")},
        }
        site.put("Service", "edge", "traefik", {"spec": {"ports": PORTS}})

    def ingress(self, key, host=HOST, *, theirs=(), spec=(), **ours):
        """Apply an Ingress; a name that ends in 2 has the path /admin."""
        namespace, name = key.split("/")
        ours = {key.replace("_", "-"): it for key, it in ours.items()}
        body = objects.ingress(name, {}, 80, "traefik")
        body["metadata"]["annotations"] = {PREFIX + k: v for k, v in ours.items()} | dict(theirs)
        body["spec"]["rules"][0]["host"] = host
        body["spec"] |= dict(spec)
        self.site.put("Ingress", namespace, name, body)

    def exposed(self, key="red/web", host=HOST, **others):
        """Apply an Ingress that opts in."""
        self.ingress(key, host, **{"enabled": "true", **others})

    def middleware(self, name, **spec):
        self.site.put("Middleware", "red", name, {"spec": spec})

    def ingress_route(self, key, match, *middlewares, **rule):
        rule = {"kind": "Rule", "match": match, "services": [{"name": "web", "port": 80}], **rule}
        rule["middlewares"] = [{"name": it} for it in middlewares]
        self.site.put("IngressRoute", *key.split("/"), {"spec": {"routes": [rule]}})

    def pic(self, *words, **settings):
        given = {key: it for key, it in (self.settings | settings).items() if it is not None}
        return self.site.ask("prod", given, *words)

    def up(self, **settings):
        return self.pic("up", "--yes", **settings).code

    def approve_through_watcher(self, digest):
        """Run `pic acknowledge` on a new status, and return the digests that a watcher takes."""
        settings = {key: it for key, it in self.settings.items() if it is not None}
        watcher = self.site.watcher("prod", settings)
        watcher.announce()
        self.pic("status", "--publish")
        self.pic("acknowledge", digest, "--watcher", settings["registerNamespace"])
        return watcher.digests()

    def diff(self, **settings):
        return json.loads(self.pic("diff", "--output", "json", **settings).out)

    def notices(self, **settings):
        """Return the messages by reason."""
        return {it["reason"]: it["message"] for it in self.diff(**settings)["notices"]}

    def held(self, **settings):
        return {it["verdict"]: it for it in self.diff(**settings)["held"]}

    def route(self, host=HOST):
        """Return the access and the backends that the proxy has for a host; None without any."""
        routes = [it for it in self.server.routes if it.host == host]
        backends = sorted(backend for it in routes for backend in it.backends)
        return (self.server.reach(host), *backends) if routes else None


@contextmanager
def stack_with_traefik():
    with replaying.new_world() as world:
        world.server.watch = None
        yield Stack(world.site)
