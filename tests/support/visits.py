"""One host, a.example.com, with its sources, its runs and its visitors, all in this process."""

from contextlib import contextmanager

from dev.pangolin_api import Visitor
from tests.histories import dashboard, objects
from tests.support.rebuilding import host, new_lab

HOST = host("a")
OK, FAILED, HELD = 0, 6, 8
SHUT = "deny cidr 0.0.0.0/0, deny cidr ::/0"
AUTH_URL = {"nginx.ingress.kubernetes.io/auth-url": "https://id.example.org"}
_GATEWAY_API = "gateway.networking.k8s.io"
_SERVICES = ("web", "admin", "docs", "other")


class Visited:
    """The host belongs to the namespace red. A second host keeps the stack from being empty."""

    def __init__(self, lab):
        self.lab, self.site, self.server = lab, lab.site, lab.server
        self.settings = lab.settings
        self.settings |= {
            "targets": ["pangolin-api"],
            "readSecrets": True,
            "gateways": [{"gateway": "edge/direct", "status": "ignore"}],
        }
        for name in ("controllers", "hostPolicy", "foreignProtection"):
            self.settings.pop(name, None)
        self.site.put("Secret", "red", "door", objects.secret("red", "first"))
        self.add_services(*_SERVICES)
        self.add_services("web", namespace="blue")
        lab.expose("c", namespace="blue")

    def add_services(self, *names, namespace="red"):
        for name in names:
            self.site.put("Service", namespace, name, objects.backend())

    def delete(self, kind, name, namespace="red"):
        self.site.delete(kind, namespace, name)

    def write(self, paths=None, name="a", namespace="red", *, bare=(), **annotations):
        """Apply an Ingress. `paths` maps each path to its Service, and `bare` gets no prefix."""
        listed = [
            {
                "path": path,
                "pathType": "ImplementationSpecific" if "(" in path else "Prefix",
                "backend": {"service": {"name": service, "port": {"number": 80}}},
            }
            for path, service in (paths or {"/": "web"}).items()
        ]
        rules = [{"host": HOST, "http": {"paths": listed}}]
        body = {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "Ingress",
            "metadata": _make_metadata(annotations, bare),
            "spec": {"ingressClassName": "pangolin", "rules": rules},
        }
        self.site.put("Ingress", namespace, name, body)

    def route(self, *rules, name="a", namespace="red", **annotations):
        """Apply an HTTPRoute with some results of `rule`."""
        parents = [{"name": "direct", "namespace": "edge"}]
        body = {
            "apiVersion": f"{_GATEWAY_API}/v1",
            "kind": "HTTPRoute",
            "metadata": _make_metadata(annotations, ()),
            "spec": {"parentRefs": parents, "hostnames": [HOST], "rules": list(rules)},
        }
        self.site.put("HTTPRoute", namespace, name, body)

    def grant(self):
        """Let the routes of red use the Services of blue."""
        origin = {"group": _GATEWAY_API, "kind": "HTTPRoute", "namespace": "red"}
        spec = {"from": [origin], "to": [{"group": "", "kind": "Service"}]}
        body = {"apiVersion": f"{_GATEWAY_API}/v1", "kind": "ReferenceGrant", "spec": spec}
        self.site.put("ReferenceGrant", "blue", "red", body)

    def change(self, old, new):
        """Deploy some annotations, edit them, and return the second job after that edit."""
        self.write(**old)
        self.deploy()
        self.write(**new)
        self.job()
        return self.job()

    def edit(self, part, value):
        """Change the host in Pangolin's dashboard."""
        dashboard.edit(self.server, HOST, part, value)

    def up(self, *flags):
        self.site.pause(hours=1)
        return self.lab.up(*flags)

    def job(self):
        """Deploy as a schedule does."""
        return self.up("--check-protection")

    def approve(self, run):
        return self.up("--acknowledge", ",".join(held["digest"] for held in run.report["held"]))

    def deploy(self):
        """Deploy, with an approval if one is needed."""
        run = self.up()
        run = self.approve(run) if run.code == HELD else run
        assert run.code == OK, run.out + run.err

    def is_settled(self):
        """Say whether two more runs end with 0, and change no backend."""
        before = self.targets
        return (self.job().code, self.up("--full").code, self.targets) == (OK, OK, before)

    def say(self, *words):
        """Return the exit code of a verb, and all that it prints on one line."""
        result = self.lab.pic(*words)
        return result.code, " ".join((result.out + result.err).split())

    @property
    def id(self):
        """The id of its resource; None if it has none."""
        return self.lab.ids.get(HOST)

    @property
    def is_blocked(self):
        return bool(self.server.store.resources[self.id]["blockAccess"])

    @property
    def targets(self):
        return [dict(target) for target in self.server.store.targets_of(self.id)]

    def admits(self, path="/", **visitor):
        routes = (route for route in self.server.routes if route.host == HOST)
        return any(route.reach(path, Visitor(**visitor)) == "open" for route in routes)

    def answer(self, path="/"):
        """Return the Service that answers a stranger, such as `web.red`; empty if none does."""
        matching = [route for route in self.server.routes if route.serves(HOST, path)]
        first = max(matching, key=lambda route: (route.priority, len(route.rule)), default=None)
        if first is None or first.reach(path, Visitor()) != "open":
            return ""
        address = min(first.backends).partition("//")[2]
        return address.partition(".svc")[0] if ".svc" in address else ""


def _make_metadata(annotations, bare):
    own = {objects.PREFIX + key.replace("_", "-"): value for key, value in annotations.items()}
    return {"annotations": own | dict(bare)}


def rule(path, service="web", **reference):
    """Return a rule of an HTTPRoute. Without a Service, it has no backends."""
    backends = {"backendRefs": [{"name": service, "port": 80, **reference}]} if service else {}
    return {"matches": [{"path": {"type": "PathPrefix", "value": path}}], **backends}


@contextmanager
def visited_host():
    with new_lab() as lab:
        yield Visited(lab)
