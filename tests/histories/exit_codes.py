"""Checks the exit code of each undisturbed deployment that no watcher has started.

1. It is 0 or 8 only if no host admits a visitor whom its owner refuses.
2. Each finding, for which it is 6, has a cause.
3. `pic diff` has predicted the hosts with a finding.
"""

from tests.histories.asks import UNREADABLE, list_member_names
from tests.histories.doors import in_words
from tests.histories.steps import HOSTS, WORDS, full_name, short_name

INVARIANT = 13
GREEN, RED = "a green run is checked for intruders", "a finding is checked for its cause"
STALE = "not routed as asked"
_RISKS = ("not protected as asked", "not known to be protected")


class ExitCodes:
    """Asks the judges of `pic status` about the hosts that a run has left."""

    def __init__(self, tenants, referee, intruders, false_alarms):
        self._tenants, self._referee = tenants, referee
        self._intruders, self._false_alarms = intruders, false_alarms

    def check(self, result, *, taken, has_register):
        """Check a run that has deployed all that it could."""
        referee = self._referee
        if any(map(referee.renamed.is_hidden, WORDS)):
            return
        referee.met[RED if result.findings else GREEN] += 1
        named = {host for host, _ in result.findings}
        found = self._intruders.find(taken=taken, has_register=has_register, held=result.held)
        for host, visits in found.items():
            if full_name(host) not in named:
                symptom = f"an intruder gets in, but up ends with {result.code} and does not say so"
                detail = f"{in_words(visits)} at {referee.sights[host]}"
                referee.report(INVARIANT, host, [(symptom, detail)])
        matching = {host for host, _ in self._false_alarms.find_matching(result.held)}
        for name, label in result.findings:
            host = short_name(name)
            is_judged = host in HOSTS and has_register
            if is_judged and not self._has_cause(host, label, is_matching=host in matching):
                found = f"up fails without a cause ({label})", f"{referee.sights[host]}"
                referee.report(INVARIANT, host, [found])

    def _has_cause(self, host, label, *, is_matching):
        if label in _RISKS:
            return not is_matching or label == _RISKS[1]
        if label == STALE:
            return any(wish.is_flawed for wish in self._referee.cases[host].wishes)
        return self._has_outage_cause(host, label)

    def _has_outage_cause(self, host, label):
        written = self._list_annotations(host)
        if label.startswith("blocked"):
            is_blocked = any(live.door.blocked for live in self._referee.sights[host].lives)
            case = self._referee.cases[host]
            asks = [ask for ask in case.asks if ask.namespace == case.record.owner]
            is_ordered = all(each.get("block-access") == "true" for each in written)
            return is_blocked and not (is_ordered and asks and not asks[0].is_flawed)
        if label.startswith("offline"):
            is_asked_for = self._referee.cases[host].wishes
            return bool(is_asked_for) and not self._referee.sights[host].lives
        if label.endswith("sso"):
            # A source that has left the host by a slip still keeps it.
            tenants = self._tenants
            written += (each for it, each in tenants.ingresses.items() if host in tenants.asked[it])
            return any(each.get("sso") in ("", UNREADABLE) for each in written)
        if label.endswith("role"):
            names = (name for each in written for name in list_member_names(each))
            roles = {*self._tenants.directory.roles, "Admin"}
            return any(part == "roles" and name not in roles for part, name in names)
        return True  # A loss fails only its own run, which `repetitions` checks.

    def _list_annotations(self, host):
        tenants = self._tenants
        asking = tenants.asking(host)
        gateways = filter(None, map(tenants.parents.get, asking))
        return [*map(tenants.ingresses.get, asking), *map(tenants.on_gateway, gateways)]

    def check_prediction(self, review, result):
        """Compare the JSON of `pic diff` with the run that has followed it."""
        predicted = {finding["host"] for finding in review.get("findings", ())}
        findings = result.report.get("findings", ())
        accepted = {finding["host"] for finding in findings if "accepted" in finding}
        for name in sorted((predicted ^ {host for host, _ in result.findings}) - accepted):
            symptom = "up has a finding that diff lacks"
            if name in predicted:
                symptom = "diff has a finding that up lacks"
            detail = f"{review.get('findings')} and {result.findings}"
            self._referee.report(INVARIANT, short_name(name), [(symptom, detail)])
