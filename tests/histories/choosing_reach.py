"""Chooses the steps of a history that dwells on what strangers reach.

Its take-overs, renamed hosts and changes at a proxy are mixed with all other kinds of step.
"""

from dataclasses import replace

from tests.histories import steps
from tests.histories.choosing import Chooser
from tests.histories.steps import CLUSTER_ADDRESS, Up

# The spellings of the Service of red's Ingresses, and other backends. The last two spellings count
# only at a site that is known to resolve the cluster's names.
_SAME = (
    *("web.red.svc.cluster.local:80", "web.red.svc:80", "web.red:80"),
    f"{CLUSTER_ADDRESS}:80",
)
_OTHERS = ("web.red:81", "api.red.svc:80", "172.16.0.9:80", "web:80")
_CONTROLLER = "controller.red.svc.cluster.local:443"
_PROTECTIONS = (
    *(("password", True), ("password", True), ("pincode", True), ("basic", True)),
    *(("blocked", True), ("whitelist", ("eve@example.org",)), ("certificate", True)),
    ("rules", ("allow cidr 10.0.0.0/8", "deny path /*")),
    ("rules", ("deny path /admin/*",)),
    *(("link", True), ("header", True)),
)
_AT_PROXY = {"proxy": 6, "login": 22, "sibling": 18, "consent": 16}
_AT_PROXY |= {"several": 12, "one_cause": 4, "vouch": 6, "switch_off": 4}


class ReachChooser(Chooser):
    """Makes the steps of one history."""

    def __init__(self, random, without=(), *, gateways=False):
        self._hosts = {}
        super().__init__(random, without, gateways=gateways)

    def _dwell_on(self, random):
        topic = random.choices(("take_over", "rename_host", "proxy"), (3, 2, 6))[0]
        if topic != "proxy":
            return {topic: 45, **({"through": 5} if random.random() < 0.3 else {})}
        kinds = {kind: it * random.choice((0.3, 1, 3)) for kind, it in _AT_PROXY.items()}
        return kinds | {"rename_host": 2} | ({"through": 4} if random.random() < 0.6 else {})

    def _configure(self, random):
        super()._configure(random)
        if "vouch" in self._weights and "through" in self._weights and self._chance(0.4):
            self._coming.append(steps.UseNginx())
        if "vouch" in self._weights and self._chance(0.45):
            self._coming.append(steps.Set({"foreignProtection": "hold"}))

    def _open(self, random):
        if "take_over" in self._weights and not self._has_operator:
            self._coming += [self._apply("red/c", {}), self._up()]
            self._coming.insert(0, self._take_over())
        else:
            super()._open(random)

    def _then(self, *following):
        """Return the first of some steps, and let the others come next."""
        self._unrun = 0 if isinstance(following[-1], Up) else self._unrun
        self._coming += following
        return self._coming.pop(0)

    def _some(self, share, *following):
        return following if self._chance(share) else ()

    def _bad_luck(self):
        """Mostly return nothing, and otherwise a step that spoils the next run."""
        after = int(self._random.expovariate(1 / 3))
        return self._some(0.15, self._random.choice((steps.Kill(after), steps.Fail(after, 500))))

    def _like_first(self, ingress):
        """Let an Ingress take the same way as `red/a`."""
        self._routes[ingress] = self._routes.get("red/a", "")
        self._led.discard(ingress)
        if "red/a" in self._led:
            self._led.add(ingress)

    def _gone(self, *ingresses):
        return [steps.Delete(it) for it in ingresses if self._ingresses.pop(it, None) is not None]

    def _take_over(self):
        """Make a resource with several paths by hand, and take it over."""
        if self._has_operator:
            return self._toggle()
        host = self._weighted({"a": 3, "b": 1, "d": 1})
        ingress = f"red/{host}{'2' * self._chance(0.25)}"
        if host == "a":
            self._like_first(ingress)
        parts = dict(self._some(0.3, self._random.choice((("sso", True), self._part()))))
        annotations = {"sso": "true"} if self._chance(0.6 if parts else 0.1) else {}
        coming = self._gone(f"red/{host}", f"red/{host}2")
        coming += [Up(acknowledge="all")] * bool(coming)
        named = self._random.choice((["home"], ["home"], ["office"], None))
        coming += self._some(0.3, steps.Set({"clusterSites": named}))
        coming += [steps.Create(host, parts, targets=self._targets(ingress))]
        coming += [self._apply(ingress, annotations, 81 if self._chance(0.1) else 80)]
        coming += [*self._bad_luck(), Up(take_over=host, review=self._chance(0.3))]
        coming += self._some(0.3, self._random.choice((steps.Status(), Up(), Up(take_over=host))))
        if self._chance(0.3):
            # The tenant goes on between the review and its approval.
            changed = self._random.choice((ingress, f"red/{host}"))
            coming += [self._apply(changed, {}, self._random.choice((80, 81)))]
            coming += [Up(acknowledge=host, take_over=host, age=1)]
        coming += self._some(0.6, *self._bad_luck(), Up(acknowledge=host, take_over=host))
        return self._then(*coming)

    def _targets(self, ingress):
        layouts = (["/"], ["/"], ["/hook"], ["/admin"], ["/", "/admin"], ["/hook", "/admin"])
        found = []
        for path in self._random.choice(layouts):
            backend = self._random.choice(_OTHERS if self._chance(0.2) else _SAME)
            if ingress in self._led and self._chance(0.7):
                backend = _CONTROLLER
            word = self._weighted({"": 8, " disabled": 1, " exact": 1})
            found.append(f"{path} {backend}{word}")
        return tuple(found)

    def _rename_host(self):
        """Give an Ingress another host, often after an edit of the old one in the dashboard."""
        old = self._hosts.get("red/a", "a")
        new = self._random.choice([it for it in "abd" if it != old])
        self._hosts["red/a"] = new
        coming = []
        if self._ingresses.get("red/a") != {} and self._chance(0.7):
            coming += [self._apply("red/a", {}), Up(acknowledge=old)]
        part, value = self._part() if self._has_operator else self._random.choice(_PROTECTIONS)
        coming += self._some(0.8, steps.Edit(old, part, value), *self._some(0.5, Up()))
        coming += [*self._renaming(old, new), *self._bad_luck(), Up()]
        coming += self._some(0.5, self._random.choice((Up(), steps.Status())))
        return self._then(*coming, *self._some(0.5, Up(acknowledge=new)))

    def _renaming(self, old, new):
        """Return the steps of a rename, whose old name may leave runs before the new one comes."""
        renaming = steps.RenameHost("red/a", new)
        between = [*self._bad_luck(), Up(), *self._some(0.3, Up(acknowledge=old))]
        between += self._some(0.2, steps.Pause(25))
        match self._weighted({"at once": 3, "refused": 2, "away": 1}):
            case "refused":
                others = tuple(steps.full_name(it) for it in steps.USUAL_WORDS if it != new)
                policy = {"red": others, "blue": ("*.example.com",)}
                allowed = dict.fromkeys(steps.NAMESPACES, ("*.example.com",))
                refusing, allowing = (steps.Set({"hostPolicy": it}) for it in (policy, allowed))
                return [refusing, renaming, *between, allowing]
            case "away":
                returning = self._apply("red/a", self._ingresses.get("red/a", {}))
                return [steps.Delete("red/a"), *between, renaming, returning]
            case _:
                return [renaming]

    def _public(self, ingress, kind):
        """Return the steps that make `a` public, with a filter on one of its routes."""
        self._like_first(ingress)
        coming = [steps.RenameHost("red/a", "a")] if self._hosts.pop("red/a", "a") != "a" else []
        for name in dict.fromkeys(("red/a", ingress)):
            coming += [self._apply(name, {})] if self._ingresses.get(name) != {} else []
        on_service = ingress in self._led and self._chance(0.2)
        return [*coming, steps.Filter(ingress, kind, on_service), Up(acknowledge="a")]

    def _login(self):
        """Let a route have a login, and then drop or replace it, also while the host is away."""
        kind, ingress = self._random.choice(("login", "check")), self._second(0.25)
        after = self._weighted({"": 8, "harmless": 2, "login": 1, "check": 1, "plugin": 1})
        if self._chance(0.2):
            neighbour = self._beside(kind)
            coming = [neighbour, *self._public("red/a", ""), replace(neighbour, filter=after)]
            return self._then(*coming, Up(), *self._some(0.5, steps.Status()))
        coming, dropping = self._public(ingress, kind), [steps.Filter(ingress, after)]
        match self._weighted({"stays": 6, "away": 3, "moves": 2, "renamed": 1, "deleted": 1}):
            case "away":
                coming += [*self._gone("red/a", "red/a2"), Up(acknowledge="all"), *dropping]
                coming.append(self._apply(ingress, {}))
            case "moves":
                self._routes[ingress] = self._random.choice(("", "routes", "gateway", "hosted"))
                self._led.discard(ingress)
                coming += [*dropping, self._apply(ingress, {})]
            case "renamed":
                coming += [*dropping, steps.RenameSource(ingress)]
            case "deleted":
                coming += self._gone(ingress)
            case _:
                coming += dropping
        coming += [*self._bad_luck(), Up(), *self._some(0.4, self._report())]
        ends = [Up(acknowledge="a")], [steps.Filter(ingress, kind), Up()], [Up()]
        return self._then(*coming, *self._random.choice(ends))

    def _several(self):
        """Let a route have two filters, and then drop or replace one of them."""
        if "through" in self._weights:
            self._led.add("red/a")
        kinds, seconds = ("login", "login", "check", "plugin", ""), ("file", "bouncer")
        both = steps.Filter(
            "red/a", self._random.choice(kinds), beside=self._random.choice(seconds)
        )
        after = replace(both, filter=self._random.choice(("", "", "harmless", *kinds)))
        if self._chance(0.4):
            after = replace(both, beside=self._random.choice(("", "", *seconds)))
        coming = [*self._public("red/a", both.filter)[:-2], both, Up(acknowledge="a"), after]
        coming += [*self._bad_luck(), Up(), *self._some(0.4, self._report())]
        ends = [Up(acknowledge="a")], [both, Up()], [Up()]
        return self._then(*coming, *self._random.choice(ends))

    def _second(self, share):
        return "red/a2" if self._chance(share) else "red/a"

    def _beside(self, kind, namespace=""):
        forms = ("sibling", "sibling", "IngressRoute") if "red/a" in self._led else ("HTTPRoute",)
        form, path = self._random.choice(forms), self._weighted({"/": 3, "/admin": 2})
        namespace = namespace or self._random.choice(steps.NAMESPACES)
        return steps.Neighbour(namespace, "a", form, kind, path)

    def _sibling(self):
        """Publish one path of a host beside a route that has not opted in, or open such a host."""
        if "through" in self._weights:
            self._led.add("red/a")
        ingress = self._second(0.7)
        self._like_first(ingress)
        closed = self._random.choice(({}, {}, {"sso": "true"}, {"block-access": "true"}))
        coming = self._gone("red/a", "red/a2")
        coming += self._some(0.7, Up(acknowledge="all"))
        news = [[self._beside("", self._tenant())], [self._apply(ingress, closed), Up()]]
        coming += [step for part in news[:: 1 if self._chance(0.7) else -1] for step in part]
        coming += self._some(0.5, Up(acknowledge="a"))
        if closed:
            coming += [self._apply(ingress, {}), Up(acknowledge="a")]
        return self._then(*coming, Up(acknowledge="a" if self._chance(0.4) else ""))

    def _consent(self):
        """Approve a filter or a route, and then change its name, its content or its path."""
        ingress, kind = self._second(0.25), self._weighted({"plugin": 4, "check": 1})
        if self._chance(0.3):
            neighbour = self._beside(self._random.choice(("", kind)))
            coming = [neighbour, *self._public("red/a", "")]
            renaming = steps.RenameSource(f"{neighbour.namespace}/beside-a")
            away = [replace(neighbour, form=""), Up(), neighbour]
            moved = replace(neighbour, path="/admin" if neighbour.path == "/" else "/")
            return self._then(*coming, *self._random.choice(([renaming], away, [moved])), Up())
        coming = self._public(ingress, kind)
        change = self._weighted({"name": 5, "away": 3, "content": 2, "both": 1, "path": 1})
        if change in ("content", "both"):
            coming.append(steps.Plugin("red", self._random.choice(steps.PLUGINS)))
        if change in ("name", "both"):
            coming.append(steps.RenameSource(ingress))
        if change == "away":
            coming += [*self._gone(ingress), Up(acknowledge="all"), self._apply(ingress, {})]
        if change == "path":
            self._like_first("red/a2")
            coming += [steps.Filter("red/a2", kind), self._apply("red/a2", {})]
        return self._then(*coming, *self._bad_luck(), Up(), *self._some(0.3, steps.Status()))

    def _one_cause(self):
        """Give two public hosts the same filter, and approve both with one digest."""
        self._like_first("red/b")
        kind = self._weighted({"plugin": 3, "login": 1})
        before, after = ("login", "") if kind == "login" else ("", kind)
        coming = [steps.Filter("red/b", before), self._apply("red/b", {})]
        coming += [*self._public("red/a", before)[:-1], Up(acknowledge="all")]
        coming += [steps.Filter("red/a", after), steps.Filter("red/b", after), Up()]
        return self._then(*coming, Up(acknowledge="warnings"))

    def _vouch(self):
        if self._chance(0.4):
            return steps.Set({"foreignProtection": self._random.choice(("hold", "warn", None))})
        return steps.Trust(tuple(it for it in ("plugin", "check", "proxy") if self._chance(0.5)))

    def _switch_off(self):
        """Disable the routes of a host while no removal is within the limit."""
        coming = [*self._some(0.7, steps.Set({"maxRemovals": 0, "maxRemovalRatio": 0}))]
        coming.append(self._apply("red/a", {"enabled": "false"}))
        if "red/a2" in self._ingresses and self._chance(0.8):
            coming.append(self._apply("red/a2", {"enabled": "false"}))
        return self._then(*coming, Up())
