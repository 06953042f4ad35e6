"""Checks the fourth invariant for what a deployment has to explain.

1. With `pic:autoApprove: explicit`, each held change says why that setting did not apply.
2. The run that deploys a rule which is easily misread shows the rule that was probably meant.
"""

from tests.histories import explicit
from tests.histories.doors import find_decided
from tests.histories.steps import WORDS, short_name

_MISREAD_PATHS = ("admin*", "admin/.*")


class Advice:
    """Knows the hosts about whose rules an unfinished run may have spoken already."""

    def __init__(self, referee):
        self._referee, self._before, self._unfinished = referee, {}, set()
        self._served = set()

    def deploying(self, _offers):
        self._before = self._referee.sights
        self._served = {host for host in WORDS if self._referee.records[host].was_served}

    def deployed(self, result, *, is_done):
        referee = self._referee
        if explicit.is_set(referee.cases[WORDS[0]].settings):
            for change in result.report.get("held", ()):
                if "autoApprove" not in change["reason"]:
                    symptom = f"a hold does not name the setting ({change['verdict']})"
                    referee.report(4, short_name(change["host"]), [(symptom, change["reason"])])
        for host in WORDS:
            case = referee.cases[host]
            live = case.live(referee.sights[host])
            if not is_done:
                self._unfinished.add(host)
            elif live and host in self._unfinished:
                self._unfinished.remove(host)
            elif live:
                referee.report(4, host, self._check_rules(case, live.door, result))

    def _check_rules(self, case, door, result):
        if [ask.door for ask in case.asks] != [door] or door.blocked or case.record.edited:
            return
        before = self._before[case.host].lives
        # A resource that pic only restores has had its advice.
        if not before and case.host in self._served:
            return
        known = {line for live in before for line in _list_meant_rules(live.door)}
        printed = " ".join((result.out + result.err).split())
        for line in sorted(set(_list_meant_rules(door)) - known):
            self._referee.met["a run deploys a rule that is easily misread"] += 1
            if line not in printed:
                yield "a run does not show the rule that was probably meant", f"{line} for {door}"


def _list_meant_rules(door):
    for (action, match, value), _ in find_decided(door.rules):
        if door.has_login and action == "ACCEPT" and match in ("COUNTRY", "REGION", "ASN"):
            yield f"pass {match.lower()} {value}"
    denied = {value.lstrip("/") for *kind, value in door.rules if kind == ["DROP", "PATH"]}
    if denied.intersection(_MISREAD_PATHS):
        yield "deny path /admin/*"
