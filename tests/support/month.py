"""Two stacks of 30 hosts in this process, and a user who does only what pic prints."""

import re
from dataclasses import dataclass, field, replace
from unittest.mock import patch

from pic.engine.declare import scope
from tests.histories import filters, objects
from tests.histories.objects import PREFIX
from tests.histories.site import PANGOLIN_URL, PIHOLE_URL
from tests.histories.world import SETTINGS
from tests.support.controllers import MIDDLEWARES, PORTS

_DIGEST = "--acknowledge ([0-9a-f]{16})"
_TRAEFIK_FILTERS = {
    "crowdsec": filters.MIDDLEWARES["plugin"],
    "authelia": {"forwardAuth": {"address": "http://authelia.auth/api/verify"}},
    "password": filters.MIDDLEWARES["login"],
}


@dataclass(frozen=True)
class App:
    """The manifests of one host.

    Attributes:
        way: The class of its Ingress, or the kind of its route.
        filter: The name of what the proxy puts in front of it.
        sibling: The path of a second Ingress, which has no annotation of pic.
        release: Ends the names of its objects, as a chart's version may.
    """

    namespace: str
    name: str
    way: str
    paths: tuple = ("/",)
    annotations: dict = field(default_factory=dict)
    filter: str = ""
    sibling: str = ""
    release: str = ""


def host(word):
    return f"{word}.example.com"


def _ingress(class_name, name, service, paths, annotations):
    backend = {"service": {"name": service, "port": {"number": 80}}}
    listed = [{"path": it, "pathType": "Prefix", "backend": backend} for it in paths]
    spec = {"ingressClassName": class_name, "rules": [{"host": name, "http": {"paths": listed}}]}
    return {"metadata": {"annotations": annotations}, "spec": spec}


def _route(name, service, paths, annotations):
    matches = [{"path": {"type": "PathPrefix", "value": it}} for it in paths]
    spec = {
        "parentRefs": [{"name": "public", "namespace": "edge"}],
        "hostnames": [name] if name else [],
        "rules": [{"matches": matches, "backendRefs": [{"name": service, "port": 80}]}],
    }
    return {"metadata": {"annotations": annotations}, "spec": spec}


class Month:
    """A cluster whose manifests are synced from `apps`, which has each host's first word as key.

    A proxy that has moved also keeps running in its old namespace.

    Attributes:
        printed: The output of each command of the last day.
    """

    def __init__(self, site, apps, **settings):
        self.site, self.apps = site, apps
        self._removed, self._has_error_page = {}, False
        self.settings = SETTINGS | {"stackId": "0a0a0a0a", "registerNamespace": "pic"} | settings
        del self.settings["portPolicy"]
        self._closed, self.printed = set(), []
        self._applied, self._live, self._proxy_namespaces = {}, set(), []
        # The server's own `watch` would compute all routes after each read too.
        self._send, site.send = site.send, self._send_and_watch

    def change(self, *words, **fields):
        for word in words:
            self.apps[word] = replace(self.apps[word], **fields)

    def annotate(self, word, name, value):
        self.change(word, annotations=self.apps[word].annotations | {name: value})

    def rename(self, word, new):
        self.apps[new] = self.apps.pop(word)

    def upgrade_chart(self, *words):
        """Rename the objects of some hosts, and add a path."""
        for word in words:
            self.change(word, release="-main", paths=(*self.apps[word].paths, "/metrics"))

    def remove(self, *words):
        self._removed = {word: self.apps.pop(word) for word in words}

    def add_again(self):
        self.apps |= self._removed

    def delete_namespace(self, name):
        self.remove(*(word for word, app in self.apps.items() if app.namespace == name))

    def add_error_page(self):
        self._has_error_page = True

    def rebuild(self):
        """Deploy to a new cluster with the manual's settings, before any application is back."""
        cluster = self.site.cluster
        cluster.objects = {
            key: it for key, it in cluster.objects.items() if key[2] == "kube-system"
        }
        self.site.rebuild(new_id=True)
        self._applied = {}
        if "pihole" in self.settings["targets"]:
            self.settings["piholeTakeOver"] = "pic"
        self._sync({})
        self._pic("up", "--yes")

    def day(self, edit):
        """Edit and deploy on the next day.

        Returns:
            The number of approvals, and then each host that was down or blocked in the meantime.
        """
        self.site.pause(days=1, minutes=1)
        self.printed, self._closed = [], set()
        edit()
        self._sync(self.apps)
        self._live &= set(map(host, self.apps))
        approvals, flags = 0, ()
        while digest := self._deploy(*flags):
            approvals, flags = approvals + 1, ("--acknowledge", digest)
            assert approvals <= 5, self.printed[-2:]
        self._live = set(map(host, self.apps))
        return approvals, *sorted(self._closed)

    def _sync(self, apps):
        wanted = dict(self._platform())
        for word, app in apps.items():
            wanted |= self._manifests(word, app)
        namespaces = {"pic", *(key[1] for key in wanted)} - {"", "kube-system"}
        wanted |= {("Namespace", "", it): objects.namespace() for it in sorted(namespaces)}
        for key in self._applied.keys() - wanted.keys():
            self.site.delete(*key)
        for key, body in wanted.items():
            if self._applied.get(key) != body:
                self.site.put(*key, body)
        self._applied = wanted

    def _pic(self, *words):
        # Only the real engine can deploy a part of a stack.
        with patch.object(scope, "is_large", return_value=False):
            result = self.site.ask("prod", self.settings, *words)
        self.printed.append(f"$ pic {' '.join(words)}: {result.code}\n{result.out}{result.err}")
        return result

    def _deploy(self, *flags):
        """Run `pic up` and then `pic status`, until one offers a digest; return it, or None."""
        for words in (("up", "--yes", *flags), ("status",)):
            result = self._pic(*words)
            text = " ".join((result.out + result.err).split())
            for_all = re.search(rf"To (?:approve|accept it for) all\b[^.]*?{_DIGEST}", text)
            if found := for_all or re.search(_DIGEST, text):
                return found[1]
            assert result.code == 0, "\n".join(self.printed)
        return None

    def _send_and_watch(self, method, url, body, headers):
        answer = self._send(method, url, body, headers)
        if method != "GET" and url.startswith(PANGOLIN_URL):
            routes = self.site.server.routes
            serving = {it.host for it in routes if it.backends and it.gate.access != "blocked"}
            self._closed |= self._live - serving
        return answer

    def _manifests(self, word, app):
        name = app.name + app.release
        annotations = {PREFIX + key: it for key, it in app.annotations.items()}
        yield ("Service", app.namespace, name), objects.backend()
        if app.way == "HTTPRoute":
            yield (
                ("HTTPRoute", app.namespace, name),
                _route(host(word), name, app.paths, annotations),
            )
            if app.filter:
                yield ("SecurityPolicy", app.namespace, name), filters.policy(name, app.filter)
            return
        theirs = {MIDDLEWARES: f"auth-{app.filter}@kubernetescrd"} if app.filter else {}
        class_name = "pangolin" if app.way == "pangolin" else "traefik"
        if class_name == "traefik":
            annotations |= {f"{PREFIX}enabled": "true", "pihole.io/register": "true", **theirs}
        body = _ingress(class_name, host(word), name, app.paths, annotations)
        if app.way == "IngressRoute":
            del body["spec"]["rules"][0]["http"]
            rule = {"match": f"Host(`{host(word)}`)", "services": [{"name": name, "port": 80}]}
            yield ("IngressRoute", app.namespace, name), {"spec": {"routes": [rule]}}
        yield ("Ingress", app.namespace, name), body
        if app.sibling:
            body = _ingress(class_name, host(word), name, [app.sibling], {})
            yield ("Ingress", app.namespace, f"{name}-api"), body


class HomeLab(Month):
    """One team with Traefik and Pi-hole. Of its hosts, 14 lack the path `/`."""

    def __init__(self, site):
        apps = {}
        for namespace, count in {"media": 8, "home": 8, "tools": 8, "games": 6}.items():
            for at in range(count):
                apps[f"{namespace}{at}"] = App(namespace, f"{namespace}{at}", "traefik")
        super().__init__(
            site,
            apps,
            tenants="one",
            maxWeakened=0,
            foreignProtection="hold",
            targets=["pangolin-api", "pihole"],
            piholeUrl=PIHOLE_URL,
            piholeTargetIp="192.168.0.9",
            piholeAnnotate=False,
        )
        self.move_proxy("kube-system")
        self.change(*(it for it in apps if it.startswith(("home", "games"))), paths=("/app",))
        self.change("media0", "media1", "home0", "home1", "tools0", "games0", filter="crowdsec")
        self.change("media2", "home2", "home3", "tools1", "games1", filter="authelia")
        self.change("media3", "home4", "tools2", "games2", filter="password")
        self.change("media2", "media4", "tools0", "tools2", sibling="/api")
        self.change("home2", sibling="/app/api")
        for word in ("media5", "home5", "tools3", "games3"):
            self.change(word, annotations={"sso": "true", "sso-roles": "Devs"})
        self.annotate(
            "tools4", "rules", "allow ip 203.0.113.7\ndeny cidr 0.0.0.0/0\ndeny cidr ::/0"
        )

    def move_proxy(self, namespace):
        self._proxy_namespaces.append(namespace)
        trusted = ["auth-crowdsec@kubernetescrd", "auth-authelia@kubernetescrd"]
        listed = {"class": "traefik", "service": f"{namespace}/traefik:443", "trusted": trusted}
        self.settings["controllers"] = [listed]

    def _platform(self):
        namespace, controller = self._proxy_namespaces[-1], "traefik.io/ingress-controller"
        yield ("IngressClass", "", "traefik"), {"spec": {"controller": controller}}
        for it in self._proxy_namespaces:
            yield ("Service", it, "traefik"), {"spec": {"ports": PORTS}}
        for name, spec in _TRAEFIK_FILTERS.items():
            yield ("Middleware", "auth", name), {"spec": spec}
        if self._has_error_page:
            yield ("Service", namespace, "errors"), objects.backend()
            backend = {"service": {"name": "errors", "port": {"number": 80}}}
            spec = {"ingressClassName": "traefik", "defaultBackend": backend}
            yield ("Ingress", namespace, "errors"), {"spec": spec}


class FiveTeams(Month):
    """The default settings. Each team has three Ingresses, and routes at a Gateway of Envoy."""

    def __init__(self, site):
        teams, apps = {"shop": 6, "blog": 6, "data": 5, "wiki": 5, "labs": 8}, {}
        for team, count in teams.items():
            for at in range(count):
                way = "pangolin" if at < 3 else "HTTPRoute"
                apps[f"{team}{at}"] = App(team, f"{team}{at}", way)
        super().__init__(site, apps, sources=["ingress", "httproute"])
        self.move_proxy("edge")
        for team in teams:
            self.change(f"{team}0", f"{team}3", annotations={"sso": "true", "sso-roles": "Devs"})
            self.change(f"{team}4", filter="login")
        routes = [word for word, app in apps.items() if app.way == "HTTPRoute"]
        self.change(*routes[:14], paths=("/app",))

    def move_proxy(self, namespace):
        self._proxy_namespaces.append(namespace)
        listed = {"gateway": "edge/public", "target": "gateway", "service": f"{namespace}/envoy:80"}
        self.settings["gateways"] = [listed]

    def _platform(self):
        controller = filters.GATEWAY_CLASSES["first"]
        yield ("GatewayClass", "", "envoy"), {"spec": {"controllerName": controller}}
        yield ("Gateway", "edge", "public"), objects.gateway({}, admits=True, class_name="envoy")
        for it in self._proxy_namespaces:
            yield ("Service", it, "envoy"), {"spec": {"ports": PORTS}}
        if self._has_error_page:
            yield ("Service", "edge", "errors"), objects.backend()
            yield ("HTTPRoute", "edge", "errors"), _route("", "errors", ["/"], {})
