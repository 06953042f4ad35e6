"""Asks for all that only `pangolin-api` can publish, changes it, and tells a judge beforehand.

A generation has a host for each lock, a TCP and a UDP port, a host on one or two sites, a private
host, one that becomes private, and one that a person has made. `make kills` uses this too.
"""

import base64
import json
import random
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial

from dev.chaos.promises import Judge, Promise
from dev.chaos.world import PANGOLIN, PREFIX, Object
from dev.controlplane.api import APPLY, Api
from dev.controlplane.errors import ControlPlaneError
from dev.pangolin_api import Pangolin, Visitor
from dev.pangolin_api.real import data_of
from dev.pangolin_api.server import ORG

# How the names of these hosts and ports begin.
NAMES = ("kind-", "tcp:", "udp:")
SECRET = "swordfish"  # noqa: S105 - how each password begins, to search for it
FIRST_PORT, PORTS = 15000, (80, 81)
NEWT_SECONDS = 0.3
# In an older Pangolin, pic refuses to change a private host.
CHANGES_PRIVATE_HOSTS = (1, 22)
_BY_HAND = Promise(("http://192.0.2.1:80",), (Visitor(password=f"{SECRET}-by-hand"),))


@dataclass
class Kinds:
    """The Ingresses, Services and Secrets of one namespace; a write that fails is retried.

    Attributes:
        generations: How many there are at most.
        taken: The id of each resource that a person has made.
        changes: How often each source was written, by its name.
    """

    api: Api
    pangolin: Pangolin
    namespace: str
    domain: str
    rng: random.Random
    generations: int
    judge: Judge = field(default_factory=Judge)
    taken: dict[str, int] = field(default_factory=dict)
    changes: dict[str, int] = field(default_factory=dict)
    _writers: dict[str, Callable[[str, int], None]] = field(default_factory=dict)
    _unsent: dict[str, Object] = field(default_factory=dict)
    _generation: int = 0

    def __post_init__(self) -> None:
        self.pangolin.store.site(ORG, "Far")
        self._role = self.pangolin.store.role(ORG, "Staff")
        for generation in range(self.generations):
            self._make_by_hand(f"kind-taken-{generation}")

    @property
    def settings(self) -> Mapping[str, object]:
        """The settings of the stack that allow all this."""
        span = f"{FIRST_PORT}-{FIRST_PORT + self.generations}"
        return {
            "readSecrets": True,
            "maxRetargeted": 10_000,
            "portPolicy": {self.namespace: [f"tcp:{span}", f"udp:{span}"]},
            "takeOver": list(self.taken),
        }

    @contextmanager
    def reporting(self) -> Iterator[None]:
        """Stand in for newt, which finds a new target healthy a little later."""
        over = threading.Event()

        def report() -> None:
            while not over.wait(NEWT_SECONDS):
                self.pangolin.report_health("healthy")

        thread = threading.Thread(target=report)
        thread.start()
        try:
            yield
        finally:
            over.set()
            thread.join()

    def grow(self) -> None:
        """Add a generation, unless all are there."""
        if self._generation == self.generations:
            return
        writers: dict[str, Callable[[str, int], None]] = {
            **{lock: partial(self._lock, lock) for lock in ("password", "pincode", "basic-auth")},
            "ports": partial(self._ports, FIRST_PORT + self._generation),
            "sites": self._sites,
            "private": self._private,
            "moved": self._moved,
            "taken": self._take,
        }
        if self.pangolin.version < CHANGES_PRIVATE_HOSTS:
            del writers["private"], writers["moved"]
        for kind, writer in writers.items():
            self._writers[name := f"kind-{kind}-{self._generation}"] = writer
            self._write(name)
        self._generation += 1

    def change(self, share: float) -> None:
        """Rotate the Secret of a share of the sources, or change their backend or their sites."""
        for name in self._writers:
            if self.rng.random() < share:
                self._write(name)

    def retry_writes(self) -> bool:
        """Send what is unsent, in its order, and say whether all has succeeded."""
        for path, body in list(self._unsent.items()):
            try:
                self.api.request(
                    "PATCH", f"{path}?fieldManager=kinds&force=true", json.dumps(body), APPLY
                )
            except ControlPlaneError:
                return False
            del self._unsent[path]
        return True

    def unlike(self) -> list[str]:
        """Return the hosts that are not as asked, or that do not have exactly their resource."""
        store, found = self.pangolin.store, self.judge.broken(self.pangolin.routes)
        rows = [*store.resources.values(), *store.private.values()]
        hosts = [row["fullDomain"] or f"{row['mode']}:{row['proxyPort']}" for row in rows]
        found += [host for host in self.judge.promises if hosts.count(host) != 1]
        found += [host for host, number in self.taken.items() if number not in store.resources]
        return sorted(set(found))

    def _write(self, name: str) -> None:
        self.changes[name] = self.changes.get(name, -1) + 1
        self._writers[name](name, self.changes[name])
        self.retry_writes()

    def _lock(self, lock: str, name: str, turn: int) -> None:
        word, pin = f"{SECRET}-{turn}", f"{turn:06}"
        values, guest = {
            "password": ({"password": word}, Visitor(password=word)),
            "pincode": ({"pincode": pin}, Visitor(pincode=pin)),
            "basic-auth": ({"username": "anna", "password": word}, Visitor(basic=f"anna:{word}")),
        }[lock]
        data = {key: base64.b64encode(it.encode()).decode() for key, it in values.items()}
        self._put("Secret", name, {"labels": {"pic.ingress.k8s.io/secret": "true"}}, data=data)
        before = self.judge.promises.get(self._host(name), Promise((), ()))
        # Also without a rotation: a killed run may not have saved which lock it has written.
        promise = Promise((), (*before.guests, guest), ("blocked",))
        # Every other rotation changes nothing but the Secret.
        self._ingress(name, turn // 2, {f"{lock}-secret-ref": name}, promise)

    def _ports(self, public: int, name: str, turn: int) -> None:
        port, annotations = PORTS[turn % 2], {}
        for mode in ("tcp", "udp"):
            annotations[f"{PREFIX}{mode}-ports"] = f"{public}:{port}"
            self.judge.promises[f"{mode}:{public}"] = Promise((self._backend(mode, name, port),))
        ports = [
            {"name": f"{mode}-{it}", "port": it, "protocol": mode.upper()}
            for mode in ("tcp", "udp")
            for it in PORTS
        ]
        self._put("Service", name, {"annotations": annotations}, spec={"ports": ports})

    def _sites(self, name: str, turn: int) -> None:
        sites = ("home, far", "home", "home, far", "far, home")[turn % 4]
        self._ingress(name, turn // 3, {"tunnel-name": sites}, Promise(()), sites.count(",") + 1)

    def _private(self, name: str, turn: int, gaps: tuple[str, ...] = ()) -> None:
        promise = Promise((), (Visitor(client=1, roles=(self._role,)),), gaps)
        self._ingress(name, turn, {"visibility": "private", "sso-roles": "Staff"}, promise)

    def _moved(self, name: str, turn: int) -> None:
        if turn:
            self._private(name, turn, ("nothing",))
        else:
            promise = Promise((), (Visitor(client=1, roles=(self._role,)),))
            self._ingress(name, turn, {"sso": "true", "sso-roles": "Staff"}, promise)

    def _take(self, name: str, turn: int) -> None:
        self._ingress(name, turn, {}, _BY_HAND)

    def _make_by_hand(self, name: str) -> None:
        """Make a resource whose only protection is a password that no annotation names."""
        domains = self.pangolin.store.domains.items()
        [domain] = [key for key, row in domains if row["baseDomain"] == self.domain]
        body = {"name": name, "http": True, "protocol": "tcp", "subdomain": name}
        created = self.pangolin.ask("PUT", f"/org/{ORG}/resource", {**body, "domainId": domain})
        number = self.taken[self._host(name)] = data_of(created)["resourceId"]
        target = {"siteId": self.pangolin.site_id, "ip": "192.0.2.1", "port": 80, "method": "http"}
        for method, part, sent in (
            ("POST", "/password", {"password": _BY_HAND.guests[0].password}),
            ("POST", "", {"sso": False}),
            ("PUT", "/target", target),
        ):
            data_of(self.pangolin.ask(method, f"/resource/{number}{part}", sent))
        self.judge.promises[self._host(name)] = _BY_HAND

    def _ingress(
        self, name: str, turn: int, keys: Mapping[str, str], promise: Promise, sites: int = 1
    ) -> None:
        host, port = self._host(name), PORTS[turn % 2]
        # A new public host would wait if it shared a Service with a password from the dashboard.
        service = "kind-by-hand" if host in self.taken else "kind-app"
        backends = (self._backend("http", service, port),) * sites
        self.judge.promises[host] = replace(promise, backends=backends)
        ports = [{"name": f"http-{it}", "port": it} for it in PORTS]
        self._put("Service", service, {}, spec={"ports": ports})
        backend = {"service": {"name": service, "port": {"number": port}}}
        http = {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}
        spec = {"ingressClassName": PANGOLIN, "rules": [{"host": host, "http": http}]}
        annotations = {f"{PREFIX}{key}": value for key, value in keys.items()}
        self._put("Ingress", name, {"annotations": annotations}, spec=spec)

    def _put(self, kind: str, name: str, metadata: Object, **parts: object) -> None:
        version, root, plural = "v1", "api", f"{kind.lower()}s"
        if kind == "Ingress":
            version, root, plural = "networking.k8s.io/v1", "apis", "ingresses"
        body = {"apiVersion": version, "kind": kind, "metadata": {"name": name, **metadata}}
        path = f"/{root}/{version}/namespaces/{self.namespace}/{plural}/{name}"
        self._unsent[path] = body | parts

    def _host(self, name: str) -> str:
        return f"{name}.{self.domain}"

    def _backend(self, scheme: str, service: str, port: int) -> str:
        return f"{scheme}://{service}.{self.namespace}.svc.cluster.local:{port}"
