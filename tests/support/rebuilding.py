"""A stack with hosts and DNS records in this process, whose cluster can be rebuilt."""

import json
from contextlib import contextmanager
from functools import partial

from tests.histories import objects
from tests.histories.site import PIHOLE_URL
from tests.support.controllers import PORTS, stack_with_traefik
from tests.support.first_runs import share_first_run

NEW_CLUSTER = "99999999-2222-3333-4444-555555555555"
IP = "192.168.0.9"
WAYS = ("own", "controller", "gateway", "backends")
# pic cannot read the policies of this class, so each new host would need an approval.
TRUSTED = {"trusted": ["GatewayClass example"]}
_PLATFORM = {"Service", "Gateway", "Namespace"}


def host(word):
    return f"{word}.example.com"


class Lab:
    """The namespaces red and blue, which reach visitors in each of the `WAYS`."""

    def __init__(self, stack):
        self.site, self.server, self.pihole = stack.site, stack.server, stack.site.pihole
        self.settings = stack.settings | {
            "targets": ["pangolin-api", "pihole"],
            "piholeUrl": PIHOLE_URL,
            "piholeTargetIp": IP,
            "piholeAnnotate": False,
            "sources": ["ingress", "httproute"],
            "gateways": [
                {"gateway": "edge/public", "target": "gateway", "service": "proxy:80"} | TRUSTED,
                {"gateway": "edge/direct"},
            ],
        }
        self.site.put("Service", "edge", "proxy", {"spec": {"ports": PORTS}})
        for name in ("public", "direct"):
            self.site.put("Gateway", "edge", name, objects.gateway({}, admits=True))

    def expose(self, word, way="own", namespace="red", *, dns=False, bare=(), **annotations):
        """Apply the source of a host. The annotations in `bare` get no prefix."""
        annotations = {key.replace("_", "-"): it for key, it in annotations.items()}
        if way in ("gateway", "backends"):
            body = objects.route("a", annotations, 80)
            name = "public" if way == "gateway" else "direct"
            body["spec"]["parentRefs"] = [{"name": name, "namespace": "edge"}]
            body["spec"]["hostnames"] = [host(word)]
        else:
            is_own = way == "own"
            annotations = annotations if is_own else {"enabled": "true", **annotations}
            body = objects.ingress("a", annotations, 80, "pangolin" if is_own else "traefik")
            body["spec"]["rules"][0]["host"] = host(word)
        body["metadata"]["annotations"].update(bare)
        if dns:
            body["metadata"]["annotations"]["pihole.io/register"] = "true"
        self.site.put(body["kind"], namespace, word, body)

    def delete(self, word, namespace="red"):
        for kind in ("Ingress", "HTTPRoute"):
            self.site.delete(kind, namespace, word)

    def rebuild(self, cluster_id=""):
        """Lose the sources, the register and the state. The platform is back at once."""
        cluster = self.site.cluster
        cluster.objects = {key: it for key, it in cluster.objects.items() if key[0] in _PLATFORM}
        self.site.lose_state("prod")
        if cluster_id:
            cluster.objects["Namespace", "", "kube-system"]["metadata"]["uid"] = cluster_id
            self.settings["clusterId"] = cluster_id

    def pic(self, *words, **settings):
        given = {key: it for key, it in (self.settings | settings).items() if it is not None}
        return self.site.ask("prod", given, *words)

    def up(self, *flags, **settings):
        """Deploy, and return the result with the report."""
        deploy = partial(self._deploy, *flags, **settings)
        return share_first_run(self.site, (flags, self.settings | settings), deploy)

    def _deploy(self, *flags, **settings):
        report = self.site.folder / "report.json"
        result = self.pic("up", "--yes", "--report", str(report), *flags, **settings)
        return result.with_report(json.loads(report.read_text() or "{}"))

    @property
    def ids(self):
        """The id of each resource in Pangolin, by its host."""
        return {it["fullDomain"]: number for number, it in self.server.store.resources.items()}

    @property
    def lines(self):
        """The lines of Pi-hole that any pic has written."""
        return sorted(it for it in self.pihole.lines if "k8s:" in it)

    @property
    def register(self):
        return self.site.register(self.settings["registerNamespace"])


def digest(result, name):
    """Return the digest of the only held change of a host or a record."""
    [found] = (it["digest"] for it in result.report["held"] if it["host"] == name)
    return found


@contextmanager
def new_lab():
    with stack_with_traefik() as stack:
        yield Lab(stack)
