"""Checks the second invariant for lists of roles and users, also on a host that is kept.

1. Whoever is no longer listed is out, even if the list has a name that Pangolin does not know.
2. A list that nobody has edited loses no member, even if a role has got another name.
"""

from tests.histories.pangolin import ROLES, USERS
from tests.histories.steps import WORDS, full_name


class Members:
    """Knows the annotations and the sight of each host after the last run."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        self._last, self._before = {}, {}

    def deploying(self, _offers):
        self._before = self._referee.sights

    def deployed(self, result, *, is_done):
        """Check each host that has one source."""
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            last, live = self._last.pop(host, None), case.live(sight)
            asking, held = self._tenants.asking(host), result.held.get(full_name(host), set())
            if not (is_done and live and case.own(live)) or live.is_shared or held - {"weakened"}:
                continue
            if len(asking) != 1 or len(case.wishes) != 1 or not sight.visits:
                continue
            annotations = self._tenants.ingresses[asking[0]]
            is_unchanged = last == (annotations, self._before[host]) and not held
            found = self._check_lists(case, live.door, annotations, is_unchanged=is_unchanged)
            self._referee.report(2, host, found)
            if not held:
                self._last[host] = annotations, sight

    def _check_lists(self, case, door, annotations, *, is_unchanged):
        # A renamed role counts as listed under either of its names.
        for part, ids in (("roles", ROLES | self._tenants.roles), ("users", USERS)):
            text = annotations.get(f"sso-{part}")
            if not text or part not in case.record.written or part in case.record.edited:
                continue
            self._referee.met["a kept host has a list of members"] += case.asks[0].is_flawed
            listed, members = {ids.get(name) for name in text.split(", ")}, getattr(door, part)
            if members - listed:
                yield "a removed member still gets in", f"{text} at {door}"
            elif is_unchanged and getattr(self._before[case.host].lives[0].door, part) - members:
                yield "an unchanged list loses a member", f"{text} at {door}"
