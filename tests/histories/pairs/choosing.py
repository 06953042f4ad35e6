"""Chooses a pair of commits: the steps that make the base, and those that the branch adds."""

from dataclasses import dataclass, replace
from random import Random

from tests.histories import choosing, objects, steps
from tests.histories.asks import MISSPELT, UNREADABLE
from tests.histories.filters import MIDDLEWARES
from tests.histories.pairs.commits import Drop, Put, RenameSource
from tests.histories.steps import NAMESPACES, RECORDS
from tests.histories.world import SETTINGS

# Only Pangolin knows that it has no such site or role.
_NOT_IN_PANGOLIN = ("nowhere", "Nobody")
_ACCESS = ({}, {}, {"sso": "true"}, {"sso": "true"}, {"block-access": "true"})
_ACCESS_OF_API = (
    {"password-secret-ref": "door"},
    {"password-secret-ref": "door"},
    {"sso": "true", "sso-roles": "Devs"},
    {"sso": "true", "rules": choosing.RULES[1]},
    {"rules": choosing.RULES[2]},
    {"visibility": "private", "sso-roles": "Devs"},
)
_SETTINGS = (
    *(it for _, it in choosing.SETTINGS),
    *choosing.LIMITS,
    {"defaultLogin": True},
)
_SCOPES = (
    {"namespaces": ("red", steps.PLATFORM)},
    {"namespaces": ("blue", steps.PLATFORM)},
    {"ingressClasses": ("other",)},
    {"sources": ("ingress",), "gateways": ()},
    {"hostPolicy": {"red": ("a.example.com",), "blue": ("*.example.com",)}},
)
# What a branch can do. Each is a method of `_Chooser`.
CHANGES = (
    *("nothing", "setting", "add", "delete", "open", "annotate", "protect", "widen", "move"),
    *("rename", "claim", "spoil", "switch", "filter", "neighbour", "gateway", "share", "ports"),
    *("dns", "namespace", "service", "secret", "middleware", "empty", "retarget", "scope"),
    *("label", "default_class"),
)
_ONLY_WITH_API = {"widen", "ports", "secret"}
_WITH_PROXY = {"switch", "filter", "neighbour", "middleware"}
_BEYOND_ROUTES = {*_WITH_PROXY, "gateway", "share", "ports", "namespace", "service", "secret"}
_BEYOND_ROUTES |= {"label", "default_class"}


@dataclass(frozen=True)
class Pair:
    """Two commits. Its `repr` is Python.

    Attributes:
        only_routes: Whether the files lack all other objects, which the cluster still has.
    """

    base: list
    branch: list
    only_routes: bool = False


def pair(seed, number):
    """Return a pair that depends on nothing but the arguments. The `CHANGES` take turns."""
    random = Random(f"pair {seed} {number}")  # noqa: S311 - it chooses steps
    changes = [CHANGES[number % len(CHANGES)]]
    if changes[0] not in ("nothing", "setting", "scope"):
        changes += random.sample(CHANGES, random.choice((0, 1, 1, 2, 3)))
    return _Chooser(random, list(dict.fromkeys(changes))).pair()


class _Chooser:
    """Each change adds what it needs to the base, and itself to the branch."""

    def __init__(self, random, changes):
        self._random, self._changes = random, changes
        self._has_operator = _ONLY_WITH_API.isdisjoint(changes) and self._chance(0.35)
        self._only_routes = _BEYOND_ROUTES.isdisjoint(changes) and self._chance(0.5)
        self._base, self._branch, self._sources = [], [], {}

    def pair(self):
        if self._has_operator:
            self._base.append(steps.UseOperator(self._chance(0.5)))
        if self._chance(0.5):
            self._base.append(steps.Set(self._pick(*choosing.LIMITS)))
        if self._chance(0.4) or _WITH_PROXY.intersection(self._changes):
            policy = dict.fromkeys(NAMESPACES, ("*.example.com",))
            self._base.append(steps.Set({"hostPolicy": policy}))
        for name in ("red/a", "red/b", "blue/c"):
            self._have(self._new(name))
        # Some changes are already merged, so a base is not always in good order.
        if not self._only_routes and self._chance(0.3):
            self._pick(self._claim, self._spoil, self._filter, self._neighbour, self._dns)()
            self._base, self._branch = self._base + self._branch, []
        for change in self._changes:
            getattr(self, f"_{change}")()
        return Pair(self._base, self._branch, self._only_routes)

    def _chance(self, share):
        return self._random.random() < share

    def _pick(self, *choices):
        return self._random.choice(choices)

    def _access(self):
        if self._has_operator:
            return self._pick(*_ACCESS)
        return self._pick(*_ACCESS, *_ACCESS_OF_API)

    def _proxy(self):
        return self._pick({"through": True}, {"route": "gateway"}, {"route": "hosted"})

    def _new(self, name):
        way = self._pick({}, {}, {"route": "routes"}, self._proxy())
        return steps.Apply(name, self._access(), **way)

    def _have(self, source):
        self._sources[source.ingress] = source
        self._base.append(source)
        return source

    def _source(self):
        return self._pick(*self._sources.values())

    def _behind_proxy(self):
        return self._have(steps.Apply("red/a", self._pick({}, self._access()), **self._proxy()))

    def _annotation(self, known):
        (key,) = self._random.choices([*known], [weight for weight, _ in known.values()])
        return {key: self._pick(*(it for it in known[key][1] if it not in _NOT_IN_PANGOLIN))}

    def _either(self, before, after):
        """Let the branch make a change, or take it back."""
        if self._chance(0.4):
            before, after = after, before
        self._base.append(before)
        self._branch.append(after)

    def _nothing(self):
        pass

    def _setting(self):
        settings = self._pick(*_SETTINGS)
        usual = {key: SETTINGS.get(key) for key in settings}
        self._either(steps.Set(usual), steps.Set(settings))

    def _add(self):
        self._branch.append(self._new(self._pick("red/d", "blue/d", "red/a2")))

    def _delete(self):
        self._branch.append(steps.Delete(self._source().ingress))

    def _empty(self):
        self._branch += map(steps.Delete, self._sources)

    def _open(self):
        self._branch += [replace(it, annotations={}) for it in (self._source(), self._source())]

    def _protect(self):
        self._branch.append(replace(self._source(), annotations=self._access()))

    def _annotate(self):
        known = choosing.OF_OPERATOR if self._has_operator else choosing.ANNOTATIONS
        for source in self._sources.values():
            annotations = source.annotations | self._annotation(known)
            self._either(source, replace(source, annotations=annotations))

    def _widen(self):
        key = self._pick("rules", "sso-roles", "sso-users", "whitelist-emails")
        source = self._source()
        for side in (self._base, self._branch):
            annotations = {"sso": "true"} | self._annotation({key: choosing.ANNOTATIONS[key]})
            side.append(replace(source, annotations=annotations))

    def _retarget(self):
        self._base.append(steps.Set({"maxRetargeted": self._pick(0, 1, 5)}))
        self._branch += [replace(it, port=81) for it in self._sources.values()]

    def _move(self):
        source = self._source()
        annotations = self._pick(source.annotations, {})
        moved = replace(source, ingress=_in_other_namespace(source), annotations=annotations)
        self._branch += [steps.Delete(source.ingress), moved]

    def _rename(self):
        self._branch.append(RenameSource(self._source().ingress))

    def _claim(self):
        source = self._source()
        if self._chance(0.3):
            # The newcomer is in the same namespace, and its name sorts first.
            self._base.append(RenameSource(source.ingress))
            self._branch.append(replace(source, annotations=self._access(), port=81))
        else:
            self._branch.append(self._new(_in_other_namespace(source)))

    def _spoil(self):
        source = self._source()
        flaw = self._pick({"sso": UNREADABLE}, {"rules": UNREADABLE}, {MISSPELT: "door"})
        broken = [replace(source, annotations=source.annotations | flaw)]
        if not self._only_routes:
            broken.append(replace(source, port=99))
        self._either(source, self._pick(*broken))

    def _switch(self):
        source = self._behind_proxy()
        self._base.append(steps.Filter("red/a", self._pick("login", "login", "list", "")))
        way = self._pick({}, {"route": "routes"}, self._proxy())
        if source.route == "gateway" and self._chance(0.5):
            self._either(steps.Target("gateway"), steps.Target("routes"))
        else:
            self._either(source, steps.Apply("red/a", source.annotations, **way))

    def _filter(self):
        source = self._behind_proxy()
        name = self._pick("red/a", "red/a", "red/a2")
        self._base.append(steps.Filter(name, self._pick("", "", *MIDDLEWARES)))
        kind = self._pick("", "plugin", *MIDDLEWARES)
        self._branch += [steps.Filter(name, kind, self._chance(0.2)), replace(source, ingress=name)]

    def _neighbour(self):
        namespace, form = self._pick(*NAMESPACES), "HTTPRoute"
        if self._behind_proxy().through:
            form = self._pick("second class", "IngressRoute")
        neighbour = steps.Neighbour(namespace, "a", form, self._pick("", *MIDDLEWARES))
        self._either(steps.Neighbour(namespace, "a", ""), neighbour)

    def _middleware(self):
        self._behind_proxy()
        kind = self._pick(*MIDDLEWARES)
        self._base.append(steps.Filter("red/a", kind))
        self._branch += [Drop("Middleware", f"red/{kind}"), Drop("SecurityPolicy", "red/a")]

    def _gateway(self):
        route = self._pick("routes", "gateway", "hosted")
        self._have(steps.Apply("red/b", self._access(), route=route))
        name = steps.gateway_of("red/b", route)
        changed = steps.Gateway(name, self._pick(None, *_ACCESS[1:]), self._chance(0.7))
        self._either(steps.Gateway(name, {}), changed)

    def _label(self):
        """Change the label of a Namespace by which a Gateway admits routes."""
        self._have(steps.Apply("blue/c", self._access(), route="routes"))
        self._base.append(steps.Gateway(steps.PLATFORM, {}, admits=False))
        labelled = objects.namespace() | {"metadata": {"labels": {"team": "none"}}}
        self._either(Put("Namespace", "/blue", labelled), steps.Namespace("blue", {}))

    def _default_class(self):
        """Add or delete an Ingress without a class, where pic's class is or becomes the default."""
        metadata = {"annotations": {"ingressclass.kubernetes.io/is-default-class": "true"}}
        body = {"metadata": metadata, "spec": {"controller": "example.com/pic"}}
        self._base.append(steps.Set({"ingressClasses": ("pangolin", "")}))
        self._pick(self._base, self._branch).append(Put("IngressClass", "/pangolin", body))
        self._base.append(steps.Local("blue", "d", self._pick("gone", "plain")))
        self._branch.append(steps.Local("blue", "d", self._pick("gone", "plain", "plain")))

    def _share(self):
        first, second = self._random.sample(NAMESPACES, 2)
        self._base.append(steps.Share(first, self._access()))
        self._either(steps.Share(second, None), steps.Share(second, self._access()))

    def _ports(self):
        first = {"tcp-ports": "15432:5432"}
        second = self._pick(None, first | self._annotation(choosing.OF_PORTS))
        self._either(steps.Ports("red", first), steps.Ports(self._pick("red", *NAMESPACES), second))

    def _dns(self):
        # `d` is also the name of the Pi-hole.
        if self._chance(0.3):
            self._branch.append(self._new("red/d"))
        for record in RECORDS:
            self._base.append(steps.Dns("red", record, self._pick(0, 1, 1)))
            namespace = self._pick("red", "red", *NAMESPACES)
            self._branch.append(steps.Dns(namespace, record, self._pick(0, 1, 2)))

    def _namespace(self):
        annotations = self._pick({"sso": "true"}, {"block-access": "true"})
        self._either(steps.Namespace("red", annotations), steps.Namespace("red", {}))

    def _service(self):
        name = self._pick(*NAMESPACES)
        self._either(steps.Backend(name, exists=True), steps.Backend(name, exists=False))

    def _scope(self):
        """Let pic read less, or more."""
        settings = self._pick(*_SCOPES)
        self._either(steps.Set(dict.fromkeys(settings)), steps.Set(settings))

    def _secret(self):
        self._have(steps.Apply("red/b", {"password-secret-ref": "door"}))
        state = self._pick("gone", "gone", "unlabelled", "second")
        self._either(steps.Secret("red", "first"), steps.Secret("red", state))


def _in_other_namespace(source):
    namespace, name = source.ingress.split("/")
    return f"blue/{name}" if namespace == "red" else f"red/{name}"
