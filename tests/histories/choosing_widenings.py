"""Chooses the steps of a history that dwells on widenings under `pic:autoApprove: explicit`.

Most edits are plain, and the others have a key or a rule that leaves their meaning in doubt. A run
gets the edits of several hosts, because runs take most of a history's time.
"""

from tests.histories import steps, strange_keys
from tests.histories.choosing_edits import DEPLOYED, EXPLICIT, HELD, EditChooser
from tests.histories.choosing_protection import COUNTRIES, OFFICE
from tests.histories.steps import FURTHER_WORDS, Up

_SSO, _NO_SSO = {"sso": "true"}, {"sso": "false"}
_DEVS, _BOTH_ROLES = {"sso-roles": "Devs"}, {"sso-roles": "Devs, Ops"}
_PASSWORD, _REQUIRED = {"password-secret-ref": "door"}, {"require-login": "true"}
ADMIN_ONLY = "- pass path /admin/*\n- allow path /*"
_NETWORK, _DENIAL = "- allow cidr 10.0.0.0/8", "- deny path /admin/*"
_ORIGINS = ("- allow country NL", "- allow region 150", "- allow asn AS64500", COUNTRIES[1])
_OPEN_LISTS = (_NETWORK, "- pass cidr 10.0.0.0/8", COUNTRIES[0], ADMIN_ONLY)
_DOUBTFUL_KEYS = [{key: value} for key, value in strange_keys.DOUBTFUL.items()]
_HARMLESS_KEYS = [{key: value} for key, value in strange_keys.HARMLESS.items()]


def _add_rules(annotations, rules):
    return annotations | {"rules": rules}


# The annotations before and after an edit that waits, since it may mean a protection.
DOUBTED = (
    *((_SSO, _NO_SSO | key) for key in _DOUBTFUL_KEYS),
    (_SSO | strange_keys.FOREIGN, _NO_SSO | strange_keys.FOREIGN),
    *((_add_rules(_SSO, rules), _add_rules(_NO_SSO, rules)) for rules in _OPEN_LISTS),
    *((_SSO, _add_rules(_NO_SSO, rules)) for rules in _OPEN_LISTS[:3]),
    *((login | _REQUIRED, _NO_SSO) for login in (_SSO, _DEVS)),
    *((_DEVS, _add_rules(_DEVS, rules)) for rules in _ORIGINS),
    (_PASSWORD, _add_rules(_PASSWORD, _ORIGINS[0])),
    ({"rules": OFFICE}, _add_rules(_SSO, _ORIGINS[0])),
)
# The same for an edit that only resembles those, and is deployed.
UNDOUBTED = (
    *((_SSO, _NO_SSO | key) for key in _HARMLESS_KEYS),
    (_SSO | _REQUIRED, _NO_SSO | {"require-login": "false"}),
    (_DEVS | _REQUIRED, _BOTH_ROLES | _REQUIRED),
    (_add_rules(_SSO, _DENIAL), _add_rules(_NO_SSO, _DENIAL)),
    (_SSO, _add_rules(_NO_SSO, OFFICE)),
    (_DEVS, _BOTH_ROLES | strange_keys.UNKNOWN),
    (_DEVS, _BOTH_ROLES | strange_keys.FOREIGN),
    (_SSO, _NO_SSO | _PASSWORD | strange_keys.GUESSED),
    (_DEVS, _add_rules(_DEVS, "- allow path /admin/*")),
    (_DEVS, _add_rules(_DEVS, "- allow ip 10.1.2.3")),
    (_add_rules(_DEVS, _ORIGINS[0]), _add_rules(_BOTH_ROLES, _ORIGINS[0])),
    (_add_rules(_SSO, "- allow country DE"), _add_rules(_SSO, f"- allow country DE\n{_NETWORK}")),
    (_add_rules(_SSO, f"{_DENIAL}\n{_ORIGINS[0]}"), _add_rules(_SSO, _ORIGINS[0])),
)
# `d` is left for second names.
_INGRESSES = tuple(f"red/{word}" for word in ("a", "b", "c", *FURTHER_WORDS))
_KINDS = {"widen_several": 130, "widen_alike": 85, "add_doubt": 30, "miss_login": 30}
_KINDS |= {"name_again": 30, "widen": 10}


class WideningChooser(EditChooser):
    """Makes the steps of one history."""

    def _dwell_on(self, random):
        return {kind: weight * random.choice((1, 2, 4)) for kind, weight in _KINDS.items()}

    def _configure(self, random):
        super()._configure(random)
        self._coming.append(EXPLICIT)

    def _apply(self, ingress, annotations, port=80):
        # A proxy may apply such a key, and the referee knows a proxy's filters only from `Filter`.
        if ingress in self._led or self._routes.get(ingress):
            kept = [key for key in annotations if key not in strange_keys.FOREIGN]
            annotations = {key: annotations[key] for key in kept}
        return super()._apply(ingress, annotations, port)

    def _choose_edit(self):
        edits = self._random.choices((DEPLOYED, UNDOUBTED, DOUBTED, HELD), (4, 5, 7, 1))[0]
        if self._has_operator:
            known = {"sso", "block-access", *_REQUIRED, *strange_keys.DOUBTFUL}
            edits = [(old, new) for old, new in edits if {*old, *new} <= known]
        return self._random.choice(edits)

    def _deploy_edits(self, edits):
        """Return the steps that deploy the old annotations of some Ingresses, and then the new."""
        coming = [self._apply(ingress, old) for ingress, (old, _) in edits.items()]
        coming.append(Up(acknowledge="all"))
        coming += [self._apply(ingress, new) for ingress, (_, new) in edits.items()]
        return [*coming, *self._deploy()]

    def _follow_up(self, edits):
        """Return steps that approve, undo or correct what may have been held."""
        ingress = self._random.choice([*edits])
        match self._weighted({"one": 3, "all": 1, "undone": 3, "corrected": 1}):
            case "one":
                return [*self._bad_luck(), Up(acknowledge=ingress[-1])]
            case "all":
                return [*self._bad_luck(), Up(acknowledge="held")]
            case "undone":
                return [self._apply(ingress, edits[ingress][0]), *self._deploy()]
            case _:
                return [self._apply(ingress, _NO_SSO), *self._deploy()]

    def _widen_several(self):
        """Give each of a few hosts an edit of its own."""
        ingresses = self._random.sample(_INGRESSES, self._random.randint(2, 4))
        edits = {ingress: self._choose_edit() for ingress in ingresses}
        coming = self._deploy_edits(edits)
        if self._chance(0.4):
            coming += self._follow_up(edits)
        return self._then(*coming)

    def _widen_alike(self):
        """Give about five hosts the same edit, and another host its own, at once or later."""
        *alike, other = self._random.sample(_INGRESSES, self._weighted({5: 1, 6: 3, 7: 7}))
        common = (_SSO, _NO_SSO) if self._chance(0.85) else self._choose_edit()
        is_late = self._chance(0.5)
        edits = dict.fromkeys(alike, common)
        edits[other] = (_SSO, _SSO) if is_late else self._choose_edit()
        coming = self._deploy_edits(edits)
        if is_late:
            coming += [self._apply(other, _NO_SSO), *self._deploy()]
        return self._then(*coming, *self._follow_up(edits))

    def _add_doubt(self):
        """Give new or public hosts a key that pic does not apply, or a rule that is misread."""
        doubts = [*_DOUBTFUL_KEYS, *_HARMLESS_KEYS, *_HARMLESS_KEYS]
        if not self._has_operator:
            doubts += [{"rules": f"- deny path {path}"} for path in ("/admin*", "/admin/.*")]
            doubts += [_add_rules(_SSO, rules) for rules in _ORIGINS]
        ingresses, coming = self._random.sample(_INGRESSES, 3), []
        if self._chance(0.6):
            coming += [*(self._apply(ingress, {}) for ingress in ingresses), Up(acknowledge="all")]
        for ingress in ingresses:
            said = _NO_SSO if self._chance(0.3) else {}
            coming.append(self._apply(ingress, said | self._random.choice(doubts)))
        return self._then(*coming, *self._deploy())

    def _miss_login(self):
        """Ask for a login that is not there, behind rules that send some visitors to it or none."""
        if self._has_operator:
            return self._add_doubt()
        lists = (ADMIN_ONLY, ADMIN_ONLY, "- allow path /admin/*", "- allow path /*", OFFICE)
        ruled = {"rules": self._random.choice((*lists, _ORIGINS[0], COUNTRIES[1]))}
        ingress, coming = self._random.choice(_INGRESSES), []
        if self._chance(0.75):
            coming += [self._apply(ingress, self._random.choice(({}, ruled)))]
            coming += [Up(acknowledge="all")]
        if self._chance(0.6):
            coming += [steps.Secret("red", "gone"), self._apply(ingress, ruled | _PASSWORD)]
            mending = steps.Secret("red", "first")
        else:
            coming.append(self._apply(ingress, ruled | _REQUIRED))
            mending = steps.Edit(ingress[-1], "password", value=True)
        return self._then(*coming, *self._deploy(), mending, *self._deploy())

    def _name_again(self):
        """Give a second name to a host with rules from the dashboard, or with a lost login."""
        if self._has_operator:
            return self._add_doubt()
        first, coming = self._random.choice("ac"), []
        coming += [self._apply(f"red/{first}", {}), Up(acknowledge="all")]
        if self._chance(0.3):
            coming.append(steps.Edit(first, "password", value=True))
            coming += [self._apply(f"red/{first}", _REQUIRED), Up()]
            coming += [steps.Edit(first, "password", value=False), *self._some(0.7, Up())]
        else:
            rules = self._random.choice((OFFICE, OFFICE, OFFICE, _DENIAL, _NETWORK, COUNTRIES[0]))
            coming.append(steps.Edit(first, "rules", tuple(rules.splitlines())))
            coming += self._some(0.3, Up(full=self._chance(0.5)))
        if self._chance(0.4):
            coming.append(steps.SecondName(f"red/{first}", "d"))
        else:
            asked = self._random.choice(({}, _NO_SSO))
            coming.append(self._apply("red/d", asked, self._weighted({80: 6, 81: 1})))
        return self._then(*coming, *self._deploy(), *self._some(0.4, Up(acknowledge="d")))
