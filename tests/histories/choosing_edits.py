"""Chooses the steps of a history that dwells on ordinary edits, and on runs between their halves.

They are mixed with all other kinds of step.
"""

from tests.histories import steps
from tests.histories.asks import MISSPELT
from tests.histories.choosing import RULES
from tests.histories.choosing_protection import COUNTRIES, OFFICE, ProtectionChooser
from tests.histories.steps import Up

EXPLICIT = steps.Set({"autoApprove": "explicit"})
_SSO, _NO_SSO = {"sso": "true"}, {"sso": "false"}
_BLOCK, _NO_BLOCK = {"block-access": "true"}, {"block-access": "false"}
_DEVS, _BOTH_ROLES = {"sso-roles": "Devs"}, {"sso-roles": "Devs, Ops"}
_PASSWORD, _PRIVATE = {"password-secret-ref": "door"}, {"visibility": "private"}
# The annotations before and after an edit that the setting deploys.
DEPLOYED = (
    (_SSO, _NO_SSO),
    (_BLOCK, _NO_BLOCK),
    (_SSO | _BLOCK, _SSO | _NO_BLOCK),
    (_DEVS, _BOTH_ROLES),
    (_DEVS | _PRIVATE, _BOTH_ROLES | _PRIVATE),
    (_SSO, _SSO | {"sso-users": "ann@example.com"}),
    ({"whitelist-emails": "eve@example.org"}, {"whitelist-emails": "*@example.org"}),
    (_SSO, _SSO | _PASSWORD),
    (_PASSWORD, _SSO),
    (_SSO, _SSO | {"rules": RULES[1]}),
    ({"rules": COUNTRIES[0]}, {"rules": COUNTRIES[2]}),
    (_DEVS | _PRIVATE, _DEVS | {"visibility": "public"}),
)
# The same for an edit that still waits.
HELD = (
    (_SSO, {}),
    (_BLOCK, {}),
    (_SSO | _BLOCK, _NO_BLOCK),
    (_SSO | _BLOCK, _NO_SSO),
    (_PASSWORD | _NO_SSO, _NO_SSO),
    (_PASSWORD | _SSO, _NO_SSO),
    (_SSO, _SSO | {"rules": RULES[0]}),
    ({"rules": OFFICE}, {"rules": COUNTRIES[0]}),
    (_DEVS | {"rules": RULES[3]}, _BOTH_ROLES),
    (_DEVS | _PRIVATE, _DEVS),
    (_PRIVATE, {"visibility": "public"}),
)
_OFFICE_SKIPS, _NO_ADMIN = {"rules": RULES[1]}, {"rules": RULES[3]}
_ANN, _EVE = {"sso-users": "ann@example.com"}, {"whitelist-emails": "eve@example.org"}
# The annotations before and after a slip of which pic holds one half, and deploys the other.
SLIPS = (
    (_DEVS | _OFFICE_SKIPS, {}),
    (_PASSWORD | _OFFICE_SKIPS, {}),
    (_DEVS | _ANN | _NO_ADMIN, _DEVS),
    (_DEVS | _EVE | _PASSWORD | _NO_ADMIN, _PASSWORD),
    (_DEVS | _ANN | _PRIVATE, _ANN),
)
# An annotation's rule, and the allow list that an administrator appends to it.
STRICTER_RULES = (
    "deny path /admin/*",
    "pass cidr 10.0.0.0/8",
    "deny cidr 0.0.0.0/0",
    "deny cidr ::/0",
)
_KINDS = {"widen": 60, "rename_resource": 40, "move_closed": 12, "change_address": 10}
_KINDS |= {"drop_records": 7, "switch_sso": 9, "roll_back": 35, "append_rules": 10}


def with_explicit(random, history):
    """Return a history that gets the setting at its start or midway, and may lose it again."""
    # Only the first step can choose the operator.
    start = 1 if random.random() < 0.6 else random.randrange(1, len(history))
    woven = [*history[:start], EXPLICIT, *history[start:]]
    if random.random() < 0.15:
        woven.insert(random.randrange(start + 1, len(woven)), steps.Set({"autoApprove": "none"}))
    return woven


def allow_machines(*numbers):
    """Return the step that lets `red` expose only some machines."""
    names = [steps.name_machine("red", number) for number in numbers]
    addresses = tuple(f"{name}:{port}" for name in names for port in (80, 81))
    return steps.Set({"addressPolicy": {"red": addresses}})


class EditChooser(ProtectionChooser):
    """Makes the steps of one history."""

    def _dwell_on(self, random):
        kinds = {kind: weight * random.choice((1, 3, 6)) for kind, weight in _KINDS.items()}
        return kinds | random.choice(({}, {}, {"through": 3}, {"route": 3}))

    def _widen(self):
        """Edit the access of a host, sometimes beside a cause for which all of it has to wait."""
        edits = (*DEPLOYED, *DEPLOYED, *HELD, (_PASSWORD, {MISSPELT: "door"} | _NO_SSO))
        if self._has_operator:
            edits = (*DEPLOYED[:3], *HELD[:4])
        old, new = self._random.choice(edits)
        coming, route = self._start_with(old), self._routes.get("red/a")
        causes = {"": 10, "dashboard": 3, "second source": 2, "return": 1, "loss": 1, "halves": 1}
        match self._weighted(causes | {"gateway": 4 if route else 0}):
            case "dashboard":
                coming += [steps.Edit("a", *self._part()), *self._some(0.5, Up())]
            case "second source":
                self._like_first("red/a2")
                coming += [self._apply("red/a2", old), Up(acknowledge="a")]
                coming += (
                    self._gone("red/a2") if self._chance(0.6) else [self._apply("red/a2", new)]
                )
            case "return":
                coming += [*self._gone("red/a"), Up()]
            case "loss":
                coming.append(self._lose())
            case "halves":
                coming += [self._apply("red/a", {}), Up()]
            case "gateway":
                gateway = steps.gateway_of("red/a", route)
                inherited = self._random.choice((_SSO, _BLOCK, {"rules": "- deny country DE"}))
                coming += [steps.Gateway(gateway, inherited), Up(), steps.Gateway(gateway, {})]
        return self._then(*coming, self._apply("red/a", new), *self._deploy())

    def _roll_back(self):
        """Lose some annotations of a host for a run or more, and restore them."""
        if self._has_operator:
            return self._widen()
        whole, slip = self._random.choice(SLIPS)
        coming = [*self._start_with(whole), self._apply("red/a", slip), *self._deploy()]
        match self._weighted({"": 4, "again": 1, "all lost": 1, "broken": 1}):
            case "again":
                coming += self._deploy()
            case "all lost":
                coming += [self._apply("red/a", {}), Up()]
            case "broken":
                coming += [steps.Backend("red", exists=False), Up()]
                coming.append(steps.Backend("red", exists=True))
        return self._then(*coming, self._apply("red/a", whole), *self._deploy())

    def _append_rules(self):
        """Append an allow list to an annotation's rules in the dashboard."""
        if self._has_operator:
            return self._widen()
        coming = self._start_with(self._random.choice(({}, _DEVS)) | _NO_ADMIN)
        return self._then(*coming, steps.Edit("a", "rules", STRICTER_RULES), *self._deploy())

    def _add_by_hand(self):
        parts = self._random.choice((["password"], ["password", "link"], ["link"], ["pincode"]))
        return [steps.Edit("a", part, value=True) for part in parts]

    def _rename_resource(self):
        """Rename a host in the dashboard, and mostly in its source too."""
        if self._has_operator:
            return self._widen()
        asked, new = self._random.choice(({}, {}, _NO_SSO, _DEVS)), self._random.choice("bd")
        coming = [*self._start_with(asked), *self._some(0.85, *self._add_by_hand())]
        if self._chance(0.3):
            coming += [self._apply("red/a", asked | {"require-login": "true"}), Up()]
        in_source, in_dashboard = steps.RenameHost("red/a", new), steps.Rename("a", new)
        match self._weighted({"alone": 2, "together": 4, "source first": 4, "dashboard first": 1}):
            case "alone":
                return self._then(*coming, in_dashboard, *self._deploy())
            case "together":
                coming += [in_source, in_dashboard]
            case "source first":
                coming += [in_source, *self._deploy(), in_dashboard]
            case _:
                coming += [in_dashboard, *self._deploy(), in_source]
        self._hosts["red/a"] = new
        if self._chance(0.25):
            coming.append(self._apply("red/a", self._random.choice((_BOTH_ROLES, _NO_SSO, _BLOCK))))
        coming += self._some(0.2, steps.Kill(self._random.randrange(3)), Up())
        return self._then(*coming, *self._deploy())

    def _move_closed(self):
        """Let pic close a host, and then ask for it in the other namespace."""
        if self._has_operator:
            return self._widen()
        asked = self._random.choice(({}, {}, _SSO, _DEVS))
        policy = {"hostPolicy": dict.fromkeys(steps.NAMESPACES, ("*.example.com",))}
        one_team = {"tenants": "one", "maxWeakened": 0}
        permits = [*map(steps.Set, (one_team, one_team, policy, {"maxMoves": 1})), steps.Pause(25)]
        coming = [*self._start_with(asked), *self._add_by_hand(), *self._gone("red/a", "red/a2")]
        coming += [Up(), *self._some(0.8, self._random.choice(permits))]
        coming += [self._apply("blue/a", asked if self._chance(0.7) else _NO_SSO), *self._deploy()]
        approval = Up(acknowledge=self._weighted({"moved": 4, "removed": 1, "a": 1}))
        return self._then(*coming, *self._some(0.7, *self._bad_luck(), approval))

    def _change_address(self):
        """Lead red's hosts to a machine, and change its address and the setting in either order."""
        coming = [steps.Machine("red", 1), *self._some(0.2, Up()), allow_machines(1)]
        coming += [Up(acknowledge="all"), *self._some(0.3, *self._add_by_hand())]
        allowing = allow_machines(*self._random.choice(((1, 2), (2,))))
        halves = [steps.Machine("red", 2), allowing]
        if self._chance(0.3):
            halves.reverse()
        coming += [halves[0], *self._deploy(), halves[1], *self._deploy()]
        return self._then(*coming, *self._some(0.6, steps.Backend("red", exists=True)))

    def _drop_records(self):
        """Remove the last DNS records in a run that also has something to do for a host."""
        records = steps.RECORDS[: self._random.choice((1, 2))]
        coming = [*(steps.Dns("red", record) for record in records), Up()]
        self._records.update(("red", record) for record in records)
        coming += [steps.Dns(*key, 0) for key in sorted(self._records)]
        self._records.clear()
        coming += [self._toggle(), *self._deploy()]
        return self._then(*coming, *self._some(0.4, Up(acknowledge="removed")))

    def _switch_sso(self):
        """Switch SSO on in the dashboard, and off again."""
        coming = self._start_with(self._random.choice(({}, _NO_SSO, _NO_SSO, _PASSWORD, _SSO)))
        for value in (True, False):
            coming += [steps.Edit("a", "sso", value), *self._deploy()]
        return self._then(*coming)
