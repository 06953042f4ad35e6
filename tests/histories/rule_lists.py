"""Checks the seventh invariant for lists of rules: pic writes a list whole, or not at all.

After a complete run, a host has a list that its source has asked for, or one that it has had. Only
the denials from the dashboard may stand among those rules.
"""

from collections import defaultdict

from tests.histories.steps import WORDS


class RuleLists:
    """Knows each list that a host may have."""

    def __init__(self, referee):
        self._referee = referee
        self._lists, self._denials = defaultdict(lambda: {()}), defaultdict(set)

    def deploying(self, _offers):
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            self._lists[host].update(_normal(it.door.rules) for it in (*case.wishes, *sight.lives))
            by_hand = _normal(case.record.edited.get("rules", ()))
            self._denials[host].update(it for it in by_hand if it[0] == "DROP")

    def deployed(self, *, is_done):
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            live = case.live(sight)
            # Several sources merge their lists, which `test_rule_lists` checks.
            if not (is_done and live) or case.wishes[1:]:
                continue
            # A renamed host has the lists of its old name.
            lists = (it for of_host in self._lists.values() for it in of_host)
            allowed = {self._without_denials(host, it) for it in lists}
            if self._without_denials(host, _normal(live.door.rules)) not in allowed:
                found = "a host has a list of rules that nobody has asked for", f"{sight}"
                self._referee.report(7, host, [found])

    def _without_denials(self, host, rules):
        return tuple(it for it in rules if it not in self._denials[host])


def _normal(rules):
    return tuple(dict.fromkeys((action, match, it.lstrip("/")) for action, match, it in rules))
