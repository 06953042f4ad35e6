"""Chooses the steps of a history that takes access away from hosts which are kept or held."""

from tests.histories import steps
from tests.histories.asks import (
    MISSPELT,
    MISSPELT_KEYS,
    MISSPELT_USERS,
    UNKNOWN_COUNTRY,
    UNREADABLE,
)
from tests.histories.choosing_protection import OFFICE, ProtectionChooser
from tests.histories.steps import NAMESPACES, Up

_DENIAL, _SKIP = "- deny country DE", "- allow path /admin/*"
_USERS = "ann@example.com, bob@example.com"
# The first values of each annotation, and those that take a visitor away. Some also add one.
_VALUES = {
    "sso-roles": (("Devs, Ops", "Devs, Ops", "Ops"), ("Devs", "Devs", "Ops, Nobody")),
    "sso-users": ((_USERS,), ("bob@example.com", "carl@example.com, bob@example.com")),
    "whitelist-emails": (
        ("eve@example.org, joe@example.org", "*@example.org", "eve@example.org"),
        ("joe@example.org",),
    ),
    "password-secret-ref": (("door",), ()),
    "pincode-secret-ref": (("door",), ()),
    "rules": ((_SKIP, f"- allow cidr 10.0.0.0/8\n{_SKIP}", OFFICE), ("- allow cidr 10.0.0.0/8",)),
}
MISTAKES = (
    {"rules": UNKNOWN_COUNTRY},
    {"sso-roles": ""},
    {"sso-users": ""},
    {"require-login": UNREADABLE},
    {MISSPELT: "door"},
    {MISSPELT_USERS: _USERS},
)
_NO_LIMITS = steps.Set({"maxRemovals": 0, "maxRemovalRatio": 0, "maxRetargeted": 0})
_KINDS = {"revoke": 260, "correct_mistake": 30, "lose_name": 25, "delete_last": 12}


class RevocationChooser(ProtectionChooser):
    """Makes the steps of one history. Each hindrance returns its steps, and those that end it."""

    def __init__(self, random, without=(), *, gateways=False):
        self._version, self._port, self._is_deselected = "first", 80, False
        # An operator has nothing to take away but its only login.
        super().__init__(random, (*without, "operator"), gateways=gateways)

    def _dwell_on(self, random):
        return _KINDS | random.choice(({}, {}, {"through": 3}, {"route": 3}))

    def _revoke(self):
        """Give `a` several ways in, let it be kept or held, and take some of them away."""
        keys = self._random.sample([*_VALUES], self._random.randint(2, 5))
        first = {key: self._random.choice(_VALUES[key][0]) for key in keys}
        coming = [*self._gone("red/a2", "blue/a"), *self._start_with(first)]
        hindrances = {
            self._spoil_annotation: 5,
            self._take_dependency: 4,
            self._add_sibling: 3,
            self._hold_widening: 2,
            self._hold_backend: 2,
            self._hold_move: 2,
            self._hold_removal: 4,
            self._refuse_run: 3,
        }
        if "red/a" in self._led or self._routes.get("red/a") in ("gateway", "hosted"):
            hindrances[self._hold_neighbour] = 10
        hindering, ending = self._weighted(hindrances)()
        coming += [*hindering, *self._some(0.4, Up())]
        for _ in range(self._random.randint(1, 3)):
            coming += [self._tighten(), *self._deploy()]
        self._port, self._is_deselected = 80, False
        return self._then(*coming, *ending)

    def _write(self, changes):
        """Change some annotations of `red/a`. None deletes one."""
        merged = self._ingresses["red/a"] | changes
        annotations = {key: value for key, value in merged.items() if value is not None}
        step = self._apply("red/a", annotations, self._port)
        return steps.Deselect("red/a", annotations) if self._is_deselected else step

    def _tighten(self):
        annotations = self._ingresses["red/a"]
        present = [key for key in _VALUES if key in annotations]
        if not present or self._chance(0.2):
            rules = annotations.get("rules", "").removeprefix(_DENIAL).strip()
            return self._write({"rules": f"{_DENIAL}\n{rules}".strip()})
        key = self._random.choice(present)
        if self._chance(0.45):
            return self._write({key: None})
        if stricter := _VALUES[key][1]:
            return self._write({key: self._random.choice(stricter)})
        self._version = "second" if self._version == "first" else "first"
        return steps.Secret("red", self._version)

    def _spoil_annotation(self):
        others = {"tunnel-name": ""}, {"tunnel-name": "nowhere"}
        mistake = self._random.choice((*MISTAKES, *others, *others, {"visibility": "private"}))
        meant = {MISSPELT_KEYS[key]: None for key in mistake if key in MISSPELT_KEYS}
        return [self._write(mistake | meant)], []

    def _take_dependency(self):
        route = self._routes.get("red/a")
        if route and self._chance(0.7):
            gateway = steps.gateway_of("red/a", route)
            broken = steps.Gateway(gateway, self._random.choice((None, {})), admits=False)
            return [broken], [steps.Gateway(gateway, {})]
        if self._chance(0.5):
            return [steps.Secret("red", "gone")], [steps.Secret("red", self._version)]
        return [steps.Backend("red", exists=False)], [steps.Backend("red", exists=True)]

    def _add_sibling(self):
        """Add a second source that shares no login with the first, or has a mistake."""
        self._like_first("red/a2")
        other_login = {"basic-auth-secret-ref": "door"}
        annotations = other_login if self._chance(0.6) else self._random.choice(MISTAKES)
        return [self._apply("red/a2", annotations, 81)], self._gone("red/a2")

    def _hold_widening(self):
        wider = {"basic-auth-secret-ref": "door"}, {"rules": "- allow country NL"}
        return [self._write(self._random.choice(wider))], []

    def _hold_backend(self):
        self._port = 81
        return [_NO_LIMITS, self._write({})], []

    def _hold_move(self):
        self._led.discard("red/a")
        self._routes["red/a"] = "gateway" if self._routes.get("red/a") == "hosted" else "hosted"
        return [self._write({})], []

    def _hold_neighbour(self):
        """Open a path to strangers, at which the proxy serves a route that has not opted in."""
        form = "IngressRoute" if "red/a" in self._led else "HTTPRoute"
        opening = self._write({"rules": "- allow path /*"})
        return [steps.Neighbour("blue", "a", form), opening], [steps.Neighbour("blue", "a", "")]

    def _hold_removal(self):
        if self._routes.get("red/a") or self._chance(0.5):
            self._hosts["red/a"] = "d"
            rival = self._some(0.3, steps.Apply("blue/a"))
            return [_NO_LIMITS, steps.RenameHost("red/a", "d"), *rival], [steps.Delete("blue/a")]
        self._is_deselected = True
        return [_NO_LIMITS, self._write({})], []

    def _refuse_run(self):
        if self._routes.get("red/a") or self._chance(0.3):
            nothing, everything = (
                steps.Set({"hostPolicy": dict.fromkeys(NAMESPACES, (name,))})
                for name in ("none.example.com", "*.example.com")
            )
            return [nothing], [everything]
        self._is_deselected = True
        return [*self._delete_others(), self._write({})], [self._apply("red/c", {})]

    def _delete_others(self):
        return self._gone(*(ingress for ingress in self._ingresses if ingress != "red/a"))

    def _correct_mistake(self):
        """Give a public host a protection that cannot be deployed, and withdraw it."""
        coming = self._start_with({})
        if self._chance(0.2):
            coming += [steps.Forbid("setResourcePassword")]
            coming += [self._write({"password-secret-ref": "door"}), Up(), steps.Forbid("")]
        else:
            coming += [self._write(self._random.choice(MISTAKES)), *self._deploy()]
        return self._then(*coming, self._apply("red/a", {}), *self._deploy())

    def _lose_name(self):
        """Let Pangolin lose a listed name, and then change the backend and the access."""
        listed = {"sso-roles": "Devs, Ops", "sso-users": _USERS}
        coming = [*self._start_with(listed), self._random.choice((steps.Leave, steps.RenameRole))()]
        coming += [*self._some(0.5, Up()), self._apply("red/a", listed, 81), *self._deploy()]
        return self._then(*coming, self._tighten(), *self._deploy())

    def _delete_last(self):
        coming = [*self._delete_others(), self._apply("red/a", {}), Up(acknowledge="all")]
        return self._then(*coming, *self._gone("red/a"), *self._deploy(), self._apply("red/c", {}))
