"""Chooses the steps of a history that dwells on protection which may not be in force.

Its late Secrets, second names and lists of countries are mixed with all other kinds of step.
"""

from tests.histories import steps
from tests.histories.asks import SECRET_REFS, UNKNOWN_LOGIN, UNREADABLE
from tests.histories.choosing import RULES
from tests.histories.choosing_reach import ReachChooser
from tests.histories.steps import Up

_NOBODY_ELSE = "- deny cidr 0.0.0.0/0\n- deny cidr ::/0"
OFFICE = f"- allow cidr 10.0.0.0/8\n{_NOBODY_ELSE}"
COUNTRIES = (
    f"- pass country NL\n{_NOBODY_ELSE}",
    f"- allow country DE\n{_NOBODY_ELSE}",
    f"- pass country NL\n- pass country DE\n{_NOBODY_ELSE}",
)
# An old list and a new one. The last two only look stricter.
_EDITED_LISTS = (
    ("- deny path /admin", "- deny path /admin/*"),
    ("- deny country DE", f"- deny country DE\n{OFFICE}"),
    ("- deny path /admin/*", f"- deny path /admin/*\n{COUNTRIES[1]}"),
    ("- deny path /admin/*", OFFICE),
    ("- deny path /admin", "- pass country DE\n- deny path /admin/*"),
)
# A list, and its edits. Pangolin knows neither Carl nor the role Nobody.
_MEMBERS = {
    "sso-roles": ("Devs, Ops", "Devs, Nobody", "Ops, Nobody", "Nobody"),
    "sso-users": (
        "ann@example.com, bob@example.com",
        "carl@example.com bob@example.com",
        "carl@example.com",
    ),
}
_LOGINS = (
    *(("password", True), ("password", True), ("pincode", True), ("basic", True)),
    *(("whitelist", ("eve@example.org",)), ("sso", True)),
)
_KINDS = {"delay_secret": 18, "require_login": 20, "add_name": 18, "list_countries": 12}
_KINDS |= {"tighten_rules": 7, "replace_member": 7, "add_filtered_path": 6}


class ProtectionChooser(ReachChooser):
    """Makes the steps of one history."""

    def _dwell_on(self, random):
        kinds = {kind: weight * random.choice((0.5, 2, 4)) for kind, weight in _KINDS.items()}
        return kinds | random.choice(({}, {}, {"through": 3}, {"route": 3}))

    def _configure(self, random):
        super()._configure(random)
        self._annotations = self._annotations | {
            "require-login": (12, ("true", "true", "true", "false", UNREADABLE)),
            UNKNOWN_LOGIN: (4, ("true",)),
        }
        if not self._has_operator:
            self._annotations["rules"] = 14, (*RULES, *COUNTRIES, OFFICE)
        self._coming += self._some(0.15, steps.Set({"foreignProtection": "hold"}))
        self._coming += self._some(0.1, steps.Set({"defaultLogin": True}))

    def _start_with(self, annotations):
        """Return the steps that deploy `a` with some annotations."""
        coming = [steps.RenameHost("red/a", "a")] if self._hosts.pop("red/a", "") else []
        return [*coming, self._apply("red/a", annotations), Up(acknowledge="a")]

    def _deploy(self):
        return [*self._bad_luck(), Up(), *self._some(0.25, steps.Status())]

    def _delay_secret(self):
        """Give a host a login before its Secret is usable, and then mend that or give up."""
        before = self._random.choice(({}, {}, {}, {"sso": "true"}, {"rules": COUNTRIES[0]}))
        asked = {self._random.choice([*SECRET_REFS]): "door"}
        if self._chance(0.3):
            asked |= before or {"rules": self._random.choice(RULES)}
        spoiling = steps.Secret("red", self._random.choice(("gone", "unlabelled")))
        mending = steps.Secret("red", "first")
        if self._chance(0.2):
            spoiling, mending = steps.Set({"readSecrets": None}), steps.Set({"readSecrets": True})
        coming = [*self._start_with(before), spoiling, self._apply("red/a", asked), *self._deploy()]
        match self._weighted({"mended": 5, "given up": 3, "stays": 2}):
            case "mended":
                coming += [mending, *self._deploy()]
            case "given up":
                coming += [self._apply("red/a", {}), *self._deploy()]
        return self._then(*coming)

    def _require_login(self):
        """Let `require-login` and a login from the dashboard come and go, in any order."""
        part, value = ("sso", True) if self._has_operator else self._random.choice(_LOGINS)
        asked = {"require-login": self._weighted({"true": 8, UNREADABLE: 1})}
        asked |= dict(self._some(0.25, ("sso", "false")))
        if not self._has_operator and self._chance(0.25):
            host, parts = "b", dict(self._some(0.8, (part, value)))
            coming = [steps.Create(host, parts, targets=("/ web.red.svc:80",))]
            coming += [self._apply("red/b", asked), *self._bad_luck(), Up(take_over=host)]
        else:
            host, coming = "a", self._start_with({})
            coming += self._shuffle(steps.Edit(host, part, value), self._apply("red/a", asked))
        if self._chance(0.6):
            removal = steps.Edit(host, part, None if part == "whitelist" else False)
            coming += self._shuffle(removal, self._apply(f"red/{host}", {}))
            coming += self._some(0.4, Up(acknowledge=host))
        return self._then(*coming)

    def _shuffle(self, *changes):
        """Return two changes in either order, mostly with a deployment after each."""
        first, second = self._random.sample(changes, 2)
        return [first, *self._some(0.7, *self._deploy()), second, *self._deploy()]

    def _add_name(self):
        """Give the source or the backend of a host with a login from the dashboard a new name."""
        asked = self._random.choice(({}, {}, {"sso": "false"}, {"require-login": "true"}))
        login = ("sso", True) if self._has_operator else self._random.choice(_LOGINS)
        new = self._random.choice("bd")
        coming = [*self._start_with(asked), *self._some(0.9, steps.Edit("a", *login))]
        coming += self._some(0.3, Up())
        if self._chance(0.5):
            coming += [steps.SecondName("red/a", new), *self._deploy()]
            if self._chance(0.5):
                self._hosts["red/a"] = new
                coming += [steps.RenameHost("red/a", new), steps.SecondName("red/a", ""), Up()]
        else:
            if self._chance(0.7):
                self._like_first(f"red/{new}")
            changes = self._apply(f"red/{new}", asked, self._weighted({80: 6, 81: 1}))
            leaving = self._gone("red/a") if self._chance(0.6) else [steps.RenameSource("red/a")]
            coming += self._shuffle(changes, *leaving)
        coming += self._some(0.5, Up(acknowledge="a"))
        return self._then(*coming, *self._some(0.5, Up(acknowledge=new)))

    def _list_countries(self):
        """Put a list of countries before a route that has a filter, which may then go."""
        listed = {"rules": self._random.choice(COUNTRIES)}
        ingress = self._weighted({"red/a": 2, "red/b": 1})
        self._like_first(ingress)
        coming = [steps.Filter(ingress, self._random.choice(("list", "login", "check")))]
        route = self._routes[ingress]
        if route and self._chance(0.6):
            coming += [self._apply(ingress, {}), *self._some(0.5, Up())]
            coming.append(steps.Gateway(steps.gateway_of(ingress, route), listed))
        else:
            coming.append(self._apply(ingress, listed))
        coming += [Up(acknowledge=ingress[-1]), *self._some(0.3, steps.Status())]
        return self._then(*coming, *self._some(0.6, steps.Filter(ingress, ""), *self._deploy()))

    def _tighten_rules(self):
        old, new = self._random.choice(_EDITED_LISTS)
        coming = self._start_with({"rules": old})
        if not self._has_operator:
            coming += self._some(0.25, steps.Edit("a", *self._random.choice(_LOGINS)))
        return self._then(*coming, self._apply("red/a", {"rules": new}), *self._deploy())

    def _replace_member(self):
        """Put a name that Pangolin does not know into a list, or rename a listed role."""
        if self._has_operator:
            return self._toggle()
        key = self._random.choice([*_MEMBERS])
        first, *edits = _MEMBERS[key]
        coming = [*self._start_with({key: first}), *self._some(0.3, steps.RenameRole(), Up())]
        for names in self._random.sample(edits, self._weighted({1: 2, 2: 1})):
            coming += [self._apply("red/a", {key: names}), *self._deploy()]
        return self._then(*coming)

    def _add_filtered_path(self):
        """Give a public host a second source, with a filter and a backend of its own."""
        self._like_first("red/a2")
        coming = [*self._gone("red/a2"), *self._start_with({})]
        coming.append(steps.Filter("red/a2", self._random.choice(("login", "check", "list"))))
        asked = self._random.choice(({}, {}, {}, {"sso": "false"}, {"rules": COUNTRIES[0]}))
        coming += [self._apply("red/a2", asked, 81), *self._deploy()]
        if self._chance(0.6):
            coming += self._gone("red/a2")
        return self._then(*coming)
