"""Checks the seventh invariant for lists of rules.

After a complete run, a host has a list that its source has asked for, or one that it has had. Only
the denials from the dashboard may stand among those rules. A list may also be made of the rules of
those lists once the host has had to wait, and an `allow` may then have become a `pass`. If the
dashboard has only made pic's list stricter, a hold keeps the exceptions that go with its denials.

A list that plainly keeps more visitors out does not wait, and one that keeps nobody out gets a
warning. `revocations` checks the lists of hosts that are kept or held.
"""

from collections import defaultdict
from itertools import takewhile

from tests.histories.doors import admitted
from tests.histories.statements import list_valid_items
from tests.histories.steps import WORDS, full_name


class RuleLists:
    """Knows each list that a host may have."""

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        self._lists, self._denials = defaultdict(lambda: {()}), defaultdict(set)
        # By host: its sight after the last run, if that run was complete and has held nothing.
        self._settled = {}
        # By host: what its source asked for when pic deployed it, while that has not changed.
        self._deployed_asks, self._before = {}, {}

    def deploying(self, _offers):
        self._before = self._referee.sights
        for ingress, annotations in self._tenants.deselected.items():
            parts = dict(self._tenants.read_parts(ingress.partition("/")[0], annotations))
            self._lists[self._tenants.named(ingress)].add(_normal(parts.get("rules", ())))
        for ingress, annotations in self._tenants.all_ingresses.items():
            items = dict(list_valid_items(annotations))
            parts = dict(self._tenants.read_parts(ingress.partition("/")[0], items))
            self._lists[self._tenants.named(ingress)].add(_normal(parts.get("rules", ())))
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            self._lists[host].update(_normal(it.door.rules) for it in (*case.wishes, *sight.lives))
            by_hand = _normal(case.record.edited.get("rules", ()))
            self._denials[host].update(it for it in by_hand if it[0] == "DROP")
            if case.record.lost or self._deployed_asks.get(host) != case.wishes:
                self._deployed_asks.pop(host, None)
            if self._settled.get(host) != sight:
                self._settled.pop(host, None)

    def deployed(self, result, review, *, is_done):
        """Check each host after a deployment. `review` returns the JSON of `pic diff`."""
        for host in WORDS:
            case, sight = self._referee.cases[host], self._referee.sights[host]
            live, before = case.live(sight), self._settled.pop(host, None)
            # Several sources merge their lists, which `test_rule_lists` checks.
            if not (is_done and live) or case.wishes[1:]:
                continue
            # A renamed host has the lists of its old name.
            lists = (it for of_host in self._lists.values() for it in of_host)
            allowed = {self._without_denials(host, it) for it in lists}
            held = result.held.get(full_name(host), set())
            rules = self._without_denials(host, _normal(live.door.rules))
            waits = held or case.may_be_kept(live) or not case.asks or case.record.edited
            # The login of a route turns each `allow` of its Gateway into a `pass`.
            waits = waits or any(ask.gateway for ask in case.asks)
            if rules not in allowed and not (waits and _is_made_of(rules, allowed)):
                found = "a host has a list of rules that nobody has asked for", f"{sight}"
                self._referee.report(7, host, [found])
            self._referee.report(7, host, self._check_dashboard_list(case, live, held))
            if not _has_only_rules(case, live):
                continue
            if before and held <= {"weakened"}:
                self._referee.report(2, host, self._check_stricter(case, before, live))
            if not held:
                self._settled[host] = sight
                self._referee.report(4, host, self._check_warning(host, live, review))

    def _check_dashboard_list(self, case, live, held):
        if not held and [ask.door for ask in case.own(live)] == [live.door]:
            self._deployed_asks[case.host] = case.wishes
        old = case.live(self._before[case.host])
        if old is None or held != {"weakened"} or case.host not in self._deployed_asks:
            return
        asked = case.wishes[0].door
        # The known visitors cannot show that a list admits nobody new, but its form can.
        own, appended = old.door.rules[: len(asked.rules)], old.door.rules[len(asked.rules) :]
        actions = {action for action, _, _ in appended}
        if old.door.but(rules=own) != asked or "DROP" not in actions:
            return
        if asked.has_login and "ACCEPT" in actions:
            return
        self._referee.met["a stricter list from the dashboard is held"] += 1
        if admitted(old.door) - admitted(old.door.but(rules=live.door.rules)):
            yield "a hold keeps only the denials of a list from the dashboard", f"{live.door}"

    def _check_stricter(self, case, before, live):
        old, new = _normal(before.lives[0].door.rules), _normal(case.asks[0].door.rules)
        if old and old != new and _covers_denials(old, new):
            self._referee.met["a list of rules becomes stricter"] += 1
            if _normal(live.door.rules) == old:
                yield "a stricter list of rules waits", f"{new} at {before}"

    def _check_warning(self, host, live, review):
        if {action for action, _, _ in live.door.rules} != {"ACCEPT"}:
            return
        if self._referee.cases[host].asks[0].door != live.door:
            return
        self._referee.met["a list of rules keeps nobody out"] += 1
        notices = [
            notice for notice in review().get("notices", ()) if notice["host"] == full_name(host)
        ]
        if not any("deny cidr ::/0" in notice["message"] for notice in notices):
            yield "nothing warns of rules that keep nobody out", f"{live.door}"

    def _without_denials(self, host, rules):
        return tuple(it for it in rules if it not in self._denials[host])


def _has_only_rules(case, live):
    """Say whether the rules of one sound source are all that decides who gets into a host."""
    asks, record = case.own(live), case.record
    if not asks or record.edited or record.lost or live.is_shared or live.door.has_login:
        return False
    return asks[0].named == {"rules"} and not asks[0].is_flawed


def _is_made_of(rules, lists):
    known = set().union(*lists)
    return all(
        rule in known or (rule[0] == "PASS" and ("ACCEPT", *rule[1:]) in known) for rule in rules
    )


def _covers_denials(old, new):
    """Say whether a list only denies, and the denials that begin a new list cover all of it."""
    leading = set(takewhile(lambda rule: rule[0] == "DROP", new))
    covered = {(action, match, value.removesuffix("/*")) for action, match, value in leading}
    return set(old) <= leading | covered


def _normal(rules):
    return tuple(dict.fromkeys((action, match, it.lstrip("/")) for action, match, it in rules))
