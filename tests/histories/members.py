"""Checks a host whose list of roles or users has a name that Pangolin does not know.

1. A list loses no member whom it still names, even if that member has got another name.
2. The rest of the host is deployed, such as a new backend.
"""

from tests.histories.steps import WORDS, full_name


def _select_lasting_names(old, new):
    """Return the annotations of roles and users with the names that an edit has left in them."""
    lists = {}
    for key in sorted(old.keys() & new.keys() & {"sso-roles", "sso-users"}):
        if names := set(old[key].split(", ")) & set(new[key].split(", ")) - {""}:
            lists[key] = ", ".join(sorted(names))
    return lists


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
            asking, held = self._tenants.asking(host), result.held.get(full_name(host))
            if not (is_done and live and case.own(live)) or live.is_shared or held:
                continue
            if len(asking) != 1 or len(case.wishes) != 1 or not sight.visits:
                continue
            annotations = self._tenants.ingresses[asking[0]]
            if last and last[1] == self._before[host]:
                named = _select_lasting_names(last[0], annotations)
                self._referee.report(2, host, self._check_lists(case, live.door, named))
            if last and last[0] == annotations:
                self._referee.report(5, host, self._check_backend(case, live, asking[0]))
            self._last[host] = annotations, sight

    def _check_lists(self, case, door, named):
        for part, members in self._tenants.read_parts("", named):
            if part not in case.record.written or part in case.record.edited:
                continue
            before = getattr(self._before[case.host].lives[0].door, part)
            if (before & members) - getattr(door, part):
                yield "a list loses a member whom it names", f"{named} at {door}"

    def _check_backend(self, case, live, ingress):
        (ask,) = case.asks
        if ask.lacks_only_names and not (ask.is_proxied or case.record.lost):
            self._referee.met["a list has a name that Pangolin does not know"] += 1
            if {port for _, _, port in live.targets} != {self._tenants.ports[ingress]}:
                yield "an unknown name keeps the old backend", f"{sorted(live.targets)}"
