"""Checks a host whose list of roles or users has a name that Pangolin does not know.

1. A list loses no member whom it still names, even if that member has got another name, or
   shares it. A former name ends once the list has had the new one.
2. The rest of the host is deployed, such as a new backend.
"""

from tests.histories.asks import list_member_names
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
            asking, held = self._tenants.asking(host), result.held.get(full_name(host))
            if not (is_done and live and case.own(live)) or live.is_shared or held:
                continue
            if len(asking) != 1 or len(case.wishes) != 1 or not sight.visits:
                continue
            annotations = self._tenants.ingresses[asking[0]]
            if last and last[1] == self._before[host]:
                found = self._check_lists(case, live.door, last[0], annotations)
                self._referee.report(2, host, found)
            if last and last[0] == annotations:
                self._referee.report(5, host, self._check_backend(case, live, asking[0]))
            self._last[host] = annotations, sight

    def _check_lists(self, case, door, old, new):
        directory = self._tenants.directory
        old_names, new_names = set(list_member_names(old)), set(list_member_names(new))
        dropped = [directory.find_possible(*written) for written in old_names - new_names]
        for part, name in sorted(old_names & new_names):
            if part not in case.record.written or part in case.record.edited:
                continue
            before = getattr(self._before[case.host].lives[0].door, part)
            members = directory.find_sure(part, name)
            if not members:
                members = before.intersection(directory.find_possible(part, name))
                # The name may not be the one by which the member was deployed.
                members = members.difference(*dropped) if len(members) == 1 else set()
            if (before & members) - getattr(door, part):
                yield "a list loses a member whom it names", f"{name} at {door}"

    def _check_backend(self, case, live, ingress):
        (ask,) = case.asks
        if ask.lacks_only_names and not (ask.is_proxied or case.record.lost):
            self._referee.met["a list has a name that Pangolin does not know"] += 1
            if {port for _, _, port in live.targets} != {self._tenants.ports[ingress]}:
                yield "an unknown name keeps the old backend", f"{sorted(live.targets)}"
