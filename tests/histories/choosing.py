"""Chooses the next step of a history, so that features often meet on one host.

It knows only the steps so far, so a history can be made without running it.
"""

from tests.histories import steps
from tests.histories.asks import MISSPELT, UNREADABLE
from tests.histories.dashboard import PARTS
from tests.histories.steps import NAMESPACES, PORTS, RECORDS

RULES = (
    "- allow path /*",
    "- allow cidr 10.0.0.0/8",
    "- allow cidr 10.0.0.0/8\n- deny path /*",
    "- deny path /admin/*",
    "- deny cidr 10.0.0.0/8\n- deny path admin/*",
    "- pass path /admin/*\n- allow ip 10.1.2.3",
    "- pass cidr 10.0.0.0/8\n- deny country-is-not DE",
)
# The weight and the values of each annotation of an Ingress.
ANNOTATIONS = {
    "sso": (14, ("true", "true", "true", "true", "false", UNREADABLE)),
    "block-access": (12, ("true", "true", "true", "true", "false", UNREADABLE)),
    "password-secret-ref": (16, ("door",)),
    "pincode-secret-ref": (3, ("door",)),
    "basic-auth-secret-ref": (3, ("door",)),
    "sso-roles": (10, ("Devs", "Devs", "Ops", "Devs, Ops", "Admin", "Nobody")),
    "sso-users": (4, ("ann@example.com", "ann@example.com, bob@example.com")),
    "sso-provider": (4, ("Keycloak", "Keycloak", "Google", UNREADABLE)),
    "whitelist-emails": (6, ("eve@example.org", "joe@example.org", "*@example.org")),
    "rules": (14, (*RULES, *RULES, UNREADABLE)),
    "visibility": (9, ("private", "private", "private", "private", "public")),
    "tunnel-name": (4, ("office", "office", "home, office", "nowhere")),
    "enabled": (2, ("false", "false", "true", UNREADABLE)),
    MISSPELT: (1, ("door",)),
    "subdomain": (1, ("a", "b")),
    "domain-name": (0.4, ("example.com",)),
    "path-regex": (0.4, ("true",)),
    "backend-scheme": (0.6, ("https", UNREADABLE)),
    "host-header": (0.4, ("inner.example.org",)),
    "tls-server-name": (0.4, ("inner.example.org",)),
    "sticky-session": (0.4, ("true",)),
    "health-check-path": (0.6, ("/up",)),
    "health-check-interval": (0.3, ("20",)),
    "health-check-port": (0.3, ("81",)),
    "health-check-mode": (0.3, ("tcp",)),
    "health-check-status": (0.3, ("204",)),
    "rewrite-path": (0.4, ("/app",)),
    "rewrite-type": (0.3, ("stripPrefix",)),
}
# An operator knows few of them, and any other protection keeps a host as it is.
OF_OPERATOR = {key: ANNOTATIONS[key] for key in ("sso", "block-access", "enabled", "subdomain")} | {
    "tunnel-name": (3, ("office", "office", "nowhere")),
    "sso-roles": (1, ("Devs",)),
    "sso-provider": (1, ("Keycloak",)),
    "password-secret-ref": (1, ("door",)),
}
# The edits in the dashboard that work against an annotation.
UNDO = {
    "sso": [("sso", False), ("rule", "allow path /*")],
    "block-access": [("blocked", False)],
    "password-secret-ref": [("password", False), ("password", True)],
    "pincode-secret-ref": [("pincode", False), ("pincode", True)],
    "basic-auth-secret-ref": [("basic", False), ("basic", True)],
    "sso-roles": [("sso", False), ("roles", ("Devs", "Ops")), ("roles", ())],
    "sso-provider": [("sso", False)],
    "sso-users": [("users", ("bob@example.com",))],
    "whitelist-emails": [("whitelist", None), ("whitelist", PARTS["whitelist"][1])],
    "rules": [("applyRules", False), ("rules", ()), ("rule", "allow path /*")],
    "visibility": [("client", True), ("enabled", True)],
}
OF_PORTS = {
    "tcp-ports": (6, ("15432:5432", "15432:5433", "15432:5432, 15433:5433", UNREADABLE)),
    "udp-ports": (2, ("15353:53",)),
    "block-access": (4, ("true",)),
    "sso": (1, ("true",)),
    "enabled": (1, ("false",)),
    "tunnel-name": (1, ("office", "nowhere")),
}
# The changes of settings. The limits are so low that a few hosts exceed them.
SETTINGS = (
    (5, {"defaultTunnel": "office"}),
    (2, {"defaultTunnel": "home"}),
    (2, {"maxRetargeted": 0}),
    (2, {"maxRemovals": 0, "maxRemovalRatio": 0}),
    (1, {"maxRemovals": None, "maxRemovalRatio": None, "maxRetargeted": None}),
    (2, {"defaultLogin": True}),
    (1, {"portPolicy": {"blue": PORTS}}),
    (1, {"portPolicy": dict.fromkeys(NAMESPACES, PORTS)}),
    (1, {"hostPolicy": dict.fromkeys(NAMESPACES, ("*.example.com",))}),
    (1, {"hostPolicy": {"red": ("c.example.com",), "blue": ("*.example.com",)}}),
    (1, {"hostPolicy": None}),
    (1, {"tenants": "one", "maxWeakened": 0}),
    (1, {"ephemeral": ("red",)}),
    (0.5, {"readSecrets": None}),
)
# Limits that let some changes pass.
LIMITS = (
    {"tenants": "one", "maxWeakened": None},
    {"tenants": "one", "maxWeakened": None, "maxRemovals": 1, "maxRemovalRatio": 0},
    {"maxWeakened": 1, "maxRetargeted": 1},
    {"maxWeakened": 1, "maxMoves": 1},
    {"maxWeakened": 2, "maxRetargeted": 2, "maxMoves": 2},
)
DIVISIONS = (
    (("red",), ("blue",)),
    (("red",), ("blue",)),
    (("blue",), ("red",)),
    (("red", "blue"), ("blue",)),
    (("red", "blue"), ()),
    (("blue",), ()),
)
# The lists that a key may lack.
LISTS = (
    *("listSiteResources", "listSiteResources", "listRoles", "listRoles", "listUsers"),
    *("listResourceRules", "listResourceRoles", "listResourceUsers", "getResourceWhitelist"),
    *("listAccessTokens", "getResourcePolicy", "listTargets", "listResources", "listSites"),
)
# How often each kind of step comes. A history gets each of the rare ones often or never.
COMMON = {"annotate": 18, "toggle": 10, "delete": 8, "edit": 10, "report": 5}
RARE = {
    "rival": 9,
    "secret": 5,
    "ports": 9,
    "backend": 1.5,
    "namespace": 2,
    "create": 6,
    "remove": 4,
    "rename": 1.5,
    "rename_role": 1.5,
    "replace_site": 1.5,
    "set": 6,
    "divide": 5,
    "move_register": 3,
    "pause": 3,
    "kill": 7,
    "fail": 7,
    "forbid": 4,
    "lose": 6,
    "through": 14,
    "route": 12,
    "proxy": 30,
    "share": 24,
    "dns": 12,
    "policy": 7,
    "crowd": 9,
    "approve": 6,
    "linger": 6,
    "tidy": 6,
    "hide_register": 2,
}
_FILTERS = {"list": 4, "plugin": 5, "login": 4, "harmless": 1, "": 3}
_ONLY_WITH_API = ("secret", "ports", "create", "rename", "rename_role", "replace_site", "forbid")


class Chooser:
    """Makes the steps of one history.

    Args:
        random: Decides what the history is about.
        without: The kinds of `RARE` that must not come, and perhaps `operator`.
        gateways: Whether the history must begin with a host behind a Gateway.
    """

    def __init__(self, random, without=(), *, gateways=False):
        # Half of the histories dwell on a few kinds, and the others mix many.
        share, factor = random.choice(((0.2, 2), (0.4, 1)))
        chosen = {kind: it * factor for kind, it in RARE.items() if random.random() < share}
        if gateways:
            chosen = {it: RARE[it] for it in ("route", "proxy")} | chosen
        chosen |= self._dwell_on(random)
        self._has_operator = random.random() < 0.25 and "operator" not in without
        if self._has_operator:
            without = (*without, *_ONLY_WITH_API)
        self._annotations = OF_OPERATOR if self._has_operator else ANNOTATIONS
        self._routes, self._records, self._sharing = {}, set(), set()
        self._weights = COMMON | {kind: it for kind, it in chosen.items() if kind not in without}
        self._random = random
        self._ingresses, self._deleted, self._services = {}, {}, {}
        self._has_edge, self._by_hand, self._is_forbidden = False, [], False
        self._unrun, self._coming, self._led = 0, [], set()
        self._configure(random)
        if "proxy" in self._weights:
            self._behind_proxy(gateways=gateways)
        self._open(random)

    def _dwell_on(self, _random):
        """Return further kinds of step, each with its weight. Each kind is a method."""
        return {}

    def _configure(self, random):
        coming = self._coming
        if self._has_operator:
            coming.append(steps.UseOperator(self._chance(0.5)))
        if self._weights.keys() & {"set", "ports", "policy"}:
            limits = {"maxRetargeted": 0, "maxRemovals": 0, "maxRemovalRatio": 0}
            coming += [steps.Set(limits)] * (random.random() < 0.6)
        if "crowd" in self._weights and self._chance(0.7):
            coming.append(steps.Set(random.choice(LIMITS)))
        if "route" in self._weights:
            for ingress in ("red/a", "blue/a"):
                self._routes[ingress] = random.choice(("", "routes", "routes", "gateway", "hosted"))
        if "divide" in self._weights:
            self._has_edge = self._chance(0.5)
            coming += [steps.Divide(*DIVISIONS[0])] * self._has_edge
            coming.append(self._apply("blue/d", {}))
        if "through" in self._weights:
            policy = {"hostPolicy": dict.fromkeys(NAMESPACES, ("*.example.com",))}
            coming += [steps.Set(policy)] * (random.random() < 0.85)
            self._led |= {"red/a"} if random.random() < 0.6 else set()
            coming += [steps.Local("blue", "a", "plain")] * self._chance(0.3)

    def _behind_proxy(self, *, gateways):
        if gateways or "through" not in self._weights:
            self._led.discard("red/a")
            self._routes["red/a"] = self._random.choice(("gateway", "hosted"))
            self._routes["blue/a"] = self._random.choice(("", "gateway", "hosted", "hosted"))
        else:
            self._led.add("red/a")
        if self._chance(0.4):
            self._coming.append(self._random.choice((self._filter, self._neighbour))())

    def _open(self, random):
        """Mostly begin with a second host, since a run that would remove all is refused."""
        coming = self._coming
        if "crowd" in self._weights:
            coming += [self._apply(it, {"sso": "true"}) for it in ("red/b", "red/c")]
        elif self._chance(0.85):
            coming.append(self._apply("red/c", {}))
        if "dns" in self._weights:
            coming.append(self._record())
        if "create" in self._weights and random.random() < 0.6:
            coming.append(self._create("a"))
        # What stands in front of a route matters only while its host is public.
        is_public = "proxy" in self._weights and self._chance(0.7)
        coming.append(self._apply("red/a", {}) if is_public else self._annotate("red/a"))
        if "share" in self._weights:
            coming.append(self._share())
        if "ports" in self._weights:
            coming.append(self._ports())
        coming.append(self._up())

    def next(self, random):
        self._random = random
        if self._coming:
            return self._coming.pop(0)
        if random.random() < (0.08, 0.55, 0.75, 1)[min(self._unrun, 3)]:
            return self._up()
        self._unrun += 1
        kind = self._weighted(self._weights)
        step = getattr(self, f"_{kind}")()
        # Whatever has happened, a tenant may open or close a host at that moment.
        if kind in RARE and not self._coming and self._chance(0.35):
            self._coming.append(self._toggle())
        return step

    def _weighted(self, weights):
        return self._random.choices([*weights], [*weights.values()])[0]

    def _chance(self, share):
        return self._random.random() < share

    def _host(self):
        ports = {PORTS[0]: 2} if "ports" in self._weights else {}
        return self._weighted({"a": 16, "b": 2, "c": 1} | ports)

    def _stack(self):
        return "edge" if self._has_edge and self._chance(0.4) else "prod"

    def _tenant(self):
        return self._weighted({"red": 3, "blue": 1})

    def _changed(self, annotations, known):
        """Add, change or remove an annotation."""
        if annotations and self._chance(min(0.25 * len(annotations), 0.7)):
            key = self._random.choice([*annotations])
            return {name: it for name, it in annotations.items() if name != key}
        key = self._weighted({name: it[0] for name, it in known.items()})
        changed = annotations | {key: self._random.choice(known[key][1])}
        if changed.get(key) == "private" and self._chance(0.8):
            return {"visibility": "private", "sso-roles": annotations.get("sso-roles", "Devs")}
        return changed

    def _apply(self, ingress, annotations, port=80):
        self._ingresses[ingress] = annotations
        if ingress in self._led:
            return steps.Apply(ingress, annotations, port, through=True)
        return steps.Apply(ingress, annotations, port, route=self._routes.get(ingress, ""))

    def _route(self):
        """Turn an Ingress into an HTTPRoute or back, or change its Gateway."""
        ingress = self._ingress()
        route = self._routes.get(ingress)
        if route and self._chance(0.7):
            block, login = {"block-access": "true"}, {"sso": "true"}
            denials = {"rules": "- deny country DE"}
            annotations = self._random.choice((block, block, denials, login, denials, {}, None))
            return steps.Gateway(steps.gateway_of(ingress, route), annotations, self._chance(0.7))
        self._routes[ingress] = self._random.choice(("", "routes", "gateway", "hosted"))
        return self._apply(ingress, self._ingresses.get(ingress, {}))

    def _proxy(self):
        """Change what a proxy serves at `a`, or the way to it."""
        changes = {self._filter: 4, self._neighbour: 5, self._second_route: 3, self._switch: 4}
        return self._weighted(changes)()

    def _filter(self, ingress="red/a"):
        on_service = ingress in self._led and self._chance(0.4)
        return steps.Filter(ingress, self._weighted(_FILTERS), on_service)

    def _neighbour(self):
        forms = {"second class": 1, "IngressRoute": 1, "HTTPRoute": 1, "": 2}
        forms |= (
            {"second class": 4, "IngressRoute": 4} if "red/a" in self._led else {"HTTPRoute": 7}
        )
        namespace = self._random.choice(NAMESPACES)
        return steps.Neighbour(namespace, "a", self._weighted(forms), self._weighted(_FILTERS))

    def _second_route(self):
        self._routes["red/a2"] = self._routes.get("red/a", "")
        self._led.discard("red/a2")
        if "red/a" in self._led:
            self._led.add("red/a2")
        if self._chance(0.6):
            self._publish("")
        kind = self._weighted(_FILTERS | {"plugin": 15})
        self._coming += [steps.Filter("red/a2", kind), self._apply("red/a2", {})]
        return self._coming.pop(0)

    def _publish(self, kind):
        """Make `a` public, with one route that has a filter."""
        if self._ingresses.pop("red/a2", None) is not None:
            self._coming.append(steps.Delete("red/a2"))
        if self._ingresses.get("red/a") != {}:
            self._coming.append(self._apply("red/a", {}))
        self._coming += [steps.Filter("red/a", kind), steps.Up(acknowledge="a")]

    def _switch(self):
        """Change the class or the target, often of a host that relies on the login of its proxy."""
        if self._chance(0.5):
            self._publish("login")
        if self._routes.get("red/a") == "gateway" and self._chance(0.6):
            self._coming.append(steps.Target(self._weighted({"routes": 2, "gateway": 1})))
            return self._coming.pop(0)
        if "through" in self._weights:
            self._led ^= {"red/a"}
        self._routes["red/a"] = self._random.choice(("", "", "routes", "gateway", "hosted"))
        self._coming.append(self._apply("red/a", self._ingresses.get("red/a", {})))
        return self._coming.pop(0)

    def _share(self):
        namespace = self._random.choice(NAMESPACES)
        if namespace in self._sharing and self._chance(0.5):
            self._sharing.remove(namespace)
            return steps.Share(namespace, None)
        self._sharing.add(namespace)
        choices = [{}, {}, {}, {"sso": "true"}, {"block-access": "true"}]
        choices += [] if self._has_operator else [{"password-secret-ref": "door"}] * 3
        return steps.Share(namespace, self._random.choice(choices))

    def _dns(self):
        if self._chance(0.3):
            return self._tidy()
        # `d` is also the name of the Pi-hole.
        return self._annotate("red/d") if self._chance(0.15) else self._record()

    def _record(self):
        if self._records and self._chance(0.5):
            key = self._random.choice(sorted(self._records))
            self._records.remove(key)
            return steps.Dns(*key, 0)
        key = self._tenant(), self._weighted(dict(zip(RECORDS, (4, 1), strict=True)))
        self._records.add(key)
        return steps.Dns(*key, self._random.choice((1, 2)))

    def _policy(self):
        """Set a `pic:hostPolicy`, which forgets some hosts."""
        policy = {}
        for namespace in NAMESPACES:
            words = self._random.sample(steps.USUAL_WORDS, self._random.choice((1, 2, 2, 3, 4)))
            policy[namespace] = tuple(map(steps.full_name, sorted(words)))
        return steps.Set({"hostPolicy": policy})

    def _crowd(self):
        """Change several hosts in the same way, so that a limit above 0 is exceeded."""
        change = self._weighted({"open": 4, "close": 2, "port": 2, "move": 2})
        port, words = self._random.choice((80, 81, 81)), self._random.choice(("bc", "abc"))
        for word in words:
            ingress, other = f"red/{word}", f"blue/{word}"
            if ingress not in self._ingresses:
                ingress, other = other, ingress
            annotations = self._ingresses.pop(ingress, {})
            if change == "move":
                self._coming += [steps.Delete(ingress), self._apply(other, annotations)]
            elif change == "port":
                self._coming.append(self._apply(ingress, annotations, port))
            else:
                self._coming.append(self._apply(ingress, {"sso": str(change == "close").lower()}))
        self._coming.append(self._up())
        if self._chance(0.5):
            self._coming.append(steps.Up(acknowledge=self._random.choice(words)))
        return self._coming.pop(0)

    def _digests(self):
        refusal = 4 if self._weights.keys() & {"dns", "policy", "divide"} else 0.5
        return self._weighted({"all": 3, "held": 1, "refusal": refusal, self._host(): 4})

    def _approve(self):
        what = "all" if self._chance(0.5) else self._digests()
        self._coming.append(steps.Approve(what, self._stack()))
        return self._toggle()

    def _linger(self):
        """Let the tenants go on between a review and its approval."""
        ingress, stack = self._ingress(), self._stack()
        before = self._ingresses.get(ingress, {}) if self._chance(0.4) else {}
        # With these, there are degrees between a protection and none.
        graded = {key: ANNOTATIONS[key] for key in ("rules", "sso-roles", "whitelist-emails")}
        first = self._apply(
            ingress, self._changed(before, OF_OPERATOR if self._has_operator else graded)
        )
        second = self._random.choice((self._annotate, self._toggle))(ingress)
        self._coming += [steps.Diff(stack), second, steps.Up(stack, acknowledge="all", age=1)]
        return first

    def _tidy(self):
        """Delete all DNS records or all of red's Ingresses, deploy, and bring them back."""
        if self._records and self._chance(0.6):
            going = [steps.Dns(*it, 0) for it in sorted(self._records)]
            returning = [steps.Dns(*it) for it in sorted(self._records)]
        else:
            own = {key: it for key, it in self._ingresses.items() if key.startswith("red")}
            going = [*map(steps.Delete, own)]
            returning = [
                self._apply(key, it if self._chance(0.4) else {}) for key, it in own.items()
            ]
        approval = steps.Up(acknowledge="refusal", age=self._weighted({0: 3, 1: 1}))
        self._coming += [*going, approval if self._chance(0.7) else self._up(), *returning]
        return self._coming.pop(0)

    def _hide_register(self):
        return steps.HideRegister(self._chance(0.7))

    def _through(self):
        """Lead an Ingress to a controller or away from it, or give it a neighbour there."""
        if self._chance(0.6):
            state = self._weighted({"plain": 3, "listed": 3, "gone": 2})
            return steps.Local(
                self._random.choice(NAMESPACES), self._weighted({"a": 8, "b": 1}), state
            )
        ingress = self._ingress()
        self._led ^= {ingress}
        return self._apply(ingress, self._ingresses.get(ingress, {}))

    def _ingress(self):
        others = {name: 8 for name in self._ingresses if name.startswith("blue/a")}
        return self._weighted({"red/a": 20, "red/a2": 2, "red/b": 2, "red/c": 1} | others)

    def _annotate(self, ingress=""):
        ingress = ingress or self._ingress()
        if ingress in self._deleted:
            before = self._deleted.pop(ingress)
            if self._chance(0.7):
                return self._apply(ingress, before if self._chance(0.5) else {})
        annotations = {} if self._chance(0.12) else self._ingresses.get(ingress, {})
        for _ in range(self._weighted({0: 1, 1: 7, 2: 2})):
            annotations = self._changed(annotations, self._annotations)
        return self._apply(ingress, annotations, 81 if self._chance(0.12) else 80)

    def _toggle(self, ingress=""):
        """Open a host that has annotations, and close one that has none."""
        ingress = ingress or self._ingress()
        if self._ingresses.get(ingress) or self._deleted.pop(ingress, None):
            return self._apply(ingress, {})
        return self._apply(ingress, {self._random.choice(("sso", "block-access")): "true"})

    def _rival(self):
        if "red/a" in self._ingresses and self._chance(0.35):
            self._deleted["red/a"] = self._ingresses.pop("red/a")
            self._coming.append(steps.Delete("red/a"))
        return self._annotate(self._weighted({"blue/a": 6, "blue/b": 1}))

    def _delete(self):
        ingress = self._ingress()
        if ingress not in self._ingresses:
            return self._annotate(ingress)
        self._deleted[ingress] = self._ingresses.pop(ingress)
        if self._chance(0.5):
            self._coming.append(self._up())
            if self._chance(0.4):
                self._coming.append(self._toggle())
        return steps.Delete(ingress)

    def _secret(self):
        state = self._weighted({"second": 5, "first": 2, "gone": 2, "unlabelled": 1})
        return steps.Secret(self._tenant(), state)

    def _ports(self):
        namespace = self._tenant()
        if namespace in self._services and self._chance(0.2):
            del self._services[namespace]
            return steps.Ports(namespace, None)
        before = self._services.get(namespace)
        after = self._changed(before, OF_PORTS) if before else {"tcp-ports": "15432:5432"}
        self._services[namespace] = after
        return steps.Ports(namespace, after)

    def _backend(self):
        return steps.Backend(self._tenant(), self._chance(0.4))

    def _namespace(self):
        annotations = self._random.choice(({"block-access": "true"}, {"sso": "true"}, {}))
        return steps.Namespace(self._tenant(), annotations)

    def _part(self):
        if self._has_operator:
            return self._random.choice(("sso", "blocked")), self._chance(0.3)
        often = {"password": 4, "whitelist": 3, "rules": 3, "blocked": 3, "sso": 2, "applyRules": 2}
        often |= {"link": 2, "header": 2}
        part = self._weighted(dict.fromkeys(PARTS, 1) | often)
        return part, self._random.choice(PARTS[part])

    def _edit(self):
        host = self._host()
        if host in PORTS:
            return steps.Edit(host, "enabled", self._chance(0.3))
        undoing = [it for key in self._ingresses.get(f"red/{host}", ()) for it in UNDO.get(key, ())]
        if undoing and self._chance(0.45):
            return steps.Edit(host, *self._random.choice(undoing))
        return steps.Edit(host, *self._part())

    def _create(self, host=""):
        host = host or self._weighted({self._host(): 1, "b": 1})
        self._by_hand.append(host)
        parts = dict(self._part() for _ in range(self._weighted({0: 1, 1: 4, 2: 2})))
        is_port = host in PORTS
        return steps.Create(host, {} if is_port else parts, not is_port and self._chance(0.2))

    def _remove(self):
        return steps.Remove(self._host())

    def _rename(self):
        return steps.Rename(self._host())

    def _rename_role(self):
        return steps.RenameRole()

    def _replace_site(self):
        return steps.ReplaceSite()

    def _up(self):
        self._unrun = 0
        takes = self._by_hand and self._chance(0.6)
        digests = self._digests() if self._chance(0.4) else ""
        return steps.Up(
            self._stack(),
            acknowledge=digests,
            age=self._weighted({0: 6, 1: 3, 2: 1}) if digests else 0,
            again=self._chance(0.12),
            take_over=self._by_hand.pop() if takes else "",
            full=self._chance(0.07),
            review=self._chance(0.1),
        )

    def _report(self):
        self._unrun -= 1
        return self._random.choice((steps.Diff, steps.Status))(self._stack())

    def _set(self):
        weights, changes = zip(*SETTINGS, strict=True)
        return steps.Set(self._random.choices(changes, weights)[0])

    def _divide(self):
        step = steps.Divide(*self._random.choice(DIVISIONS))
        self._has_edge = bool(step.edge)
        return step

    def _move_register(self):
        return steps.MoveRegister()

    def _pause(self):
        return steps.Pause(self._weighted({1: 1, 25: 4, 31 * 24: 1}))

    def _request(self):
        """Choose a request of the next run, and give that run something to do."""
        self._coming += [self._annotate()] if self._unrun == 1 else []
        self._coming.append(self._up())
        self._coming += [self._report()] if self._chance(0.3) else []
        self._unrun = 0
        of = self._weighted({"write": 12, "request": 5, "register": 3, "cluster": 1})
        most = {"write": 2, "request": 6, "register": 1, "cluster": 8}[of]
        return int(self._random.expovariate(1 / most)), of

    def _kill(self):
        return steps.Kill(*self._request())

    def _fail(self):
        (after, of), status = self._request(), self._random.choice((403, 429, 500, 500))
        effect = status == 500 and self._chance(0.3)
        return steps.Fail(after, status, of, once=self._chance(0.25), effect=effect)

    def _forbid(self):
        self._is_forbidden = not self._is_forbidden or self._chance(0.3)
        return steps.Forbid(self._random.choice(LISTS) if self._is_forbidden else "")

    def _lose(self):
        return steps.Lose(self._random.choice(("state", "register", "both")), self._stack())


def history(random, length, without=(), *, gateways=False, chooser=Chooser):
    """Return the steps of a whole history."""
    choosing = chooser(random, without, gateways=gateways)
    return [choosing.next(random) for _ in range(length)]


def watched(random, history):
    """Return a history in which a watcher does most deployments, and Pangolin is restored."""
    woven = []
    for step in history:
        turn = random.choice(("whole", "whole", "short", "none"))
        if isinstance(step, steps.Up) and not step.take_over and random.random() < 0.7:
            woven.append(steps.Watch(step.stack, turn, step.acknowledge))
            if random.random() < 0.4:
                woven.append(steps.Restore() if steps.Backup() in woven[-12:] else steps.Backup())
        else:
            woven.append(step)
    return [*woven, steps.Watch()]
