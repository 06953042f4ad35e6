"""A stack that runs in this process, with a Gateway of Envoy and the Ingresses of two tenants."""

import json
import re
from contextlib import contextmanager

from dev.pangolin_api import Visitor
from tests.histories import dashboard, objects, replaying
from tests.histories.world import SETTINGS

HOST = "a.example.com"
PROXY = "proxy.edge.svc.cluster.local"


class GatewayStack:
    """Has the host `a` to work on, and the host `c`, so that no run removes everything."""

    def __init__(self, site):
        self.site, self.server = site, site.server
        entry = {"gateway": "edge/public", "target": "gateway", "service": "edge/proxy:80"}
        self.settings = SETTINGS | {
            "stackId": "0a0a0a0a",
            "registerNamespace": "pic-1",
            "sources": ["ingress", "httproute"],
            "gateways": [entry],
        }
        envoy = {"spec": {"controllerName": "gateway.envoyproxy.io/gatewayclass-controller"}}
        site.put("GatewayClass", "", "envoy", envoy)
        site.put("Namespace", "", "edge", objects.namespace())
        site.put("Service", "edge", "proxy", objects.backend())
        site.put("Ingress", "blue", "c", objects.ingress("c", {}, 80))
        self.gateway()

    def gateway(self, **annotations):
        body = objects.gateway(_named(annotations), admits=True, class_name="envoy")
        self.site.put("Gateway", "edge", "public", body)

    def route(self, namespace="red", name="a", **annotations):
        body = objects.route(name, _named(annotations), 80, "edge")
        body["spec"]["parentRefs"] = [{"name": "public", "namespace": "edge"}]
        self.site.put("HTTPRoute", namespace, name, body)

    def ingress(self, namespace="red", name="a", **annotations):
        self.site.put("Ingress", namespace, name, objects.ingress(name, _named(annotations), 80))

    def policy(self, namespace="red", **spec):
        target = {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": "a"}
        self.site.put("SecurityPolicy", namespace, "a", {"spec": {"targetRefs": [target], **spec}})

    def edit(self, part, value):
        dashboard.edit(self.server, "a", part, value)

    def up(self, *, full=False, **settings):
        self.site.pause(seconds=10)
        return self.site.up("prod", self.settings | settings, full=full)

    def pic(self, *words):
        return self.site.ask("prod", self.settings, *words)

    def held(self):
        return json.loads(self.pic("diff", "--output", "json").out)["held"]

    def gets_in(self, path="/", **visitor):
        return self.server.reach(HOST, path, Visitor(**visitor)) == "open"

    @property
    def live(self):
        return next(iter(dashboard.lives(self.server.store, "a")), None)

    @property
    def backends(self):
        return sorted({address for _, address, _ in self.live.targets}) if self.live else []


def printed_digests(result):
    """Return what follows `--acknowledge` in each command that a run has printed."""
    return re.findall(r"--acknowledge ([0-9a-f,]+)", result.out + result.err)


def _named(annotations):
    return {key.replace("_", "-"): it for key, it in annotations.items() if it is not None}


@contextmanager
def stack_with_gateway():
    with replaying.new_world() as world:
        world.server.watch = None
        yield GatewayStack(world.site)
