"""Checks the seventh invariant for the limit of `pic:autoApprove: explicit`.

The setting removes the login of at most five hosts within a day. The hosts of a run that would
exceed that are a *crowd*. Each stays held until it is approved or undone, and does not count in
later runs. This judge has no clock, so `test_explicit_edits` checks the length of that day.
"""

from tests.histories.holds import limit
from tests.histories.steps import HOSTS, WORDS, full_name

MOST_HOSTS = 5


class Crowds:
    """Knows the hosts that the limit must hold, and those that it may."""

    def __init__(self, referee):
        self._referee = referee
        # By host that must stay held: what has to stay the same for that.
        self._sure = {}
        # The hosts that may be in a crowd, and those that may have been before this run.
        self._possible, self._earlier = set(), set()
        self._approved, self._before = set(), {}
        # The hosts whose login the setting may have removed in earlier runs.
        self._opened, self._candidates = set(), set()

    def may_hold(self, host):
        return host in self._possible

    def deploying(self, offers, candidates):
        """Note a deployment in which the setting may remove the login of some hosts."""
        self._before, self._earlier = self._referee.sights, set(self._possible)
        self._approved.update(offer.host for offer in offers)
        for host, change in [*self._sure.items()]:
            if self._describe_change(host) != change or not self._needs_setting(host):
                del self._sure[host]
        counted = candidates - self._sure.keys()
        self._candidates = counted
        if len(counted | self._opened) > MOST_HOSTS:
            self._possible |= counted

    def _describe_change(self, host):
        case = self._referee.cases[host]
        return case.stack, case.asks, self._before[host], self._read_other_limit()

    def _read_other_limit(self):
        """Return how many hosts `pic:maxWeakened` lets pass beside those of the setting."""
        return limit("weakened", self._referee.cases[WORDS[0]].settings, len(HOSTS))

    def _needs_setting(self, host):
        record = self._referee.records[host]
        return not (host in self._approved or record.lost or record.edited)

    def _has_lost_login(self, host):
        case = self._referee.cases[host]
        old, new = case.live(self._before[host]), case.live(self._referee.sights[host])
        return bool(old and new) and old.door.has_login and not new.door.has_login

    def deployed(self, result, plain, *, is_done):
        """Check a deployment in which a plain edit has asked to remove the login of some hosts."""
        referee, other_limit = self._referee, self._read_other_limit()
        opened = set(filter(self._has_lost_login, filter(self._needs_setting, WORDS)))
        if len(opened) > MOST_HOSTS + other_limit:
            self._report(opened, "too many hosts lose their login in one run")
        # A run that fails may have written only the register.
        self._opened |= set(filter(self._has_lost_login, WORDS)) if is_done else self._candidates
        self._report(opened & self._sure.keys(), "a host of a crowd does not stay held")
        counted = set(filter(self._needs_setting, plain)) - self._earlier
        if len(counted) > max(MOST_HOSTS, other_limit):
            referee.met["one run would remove the login of a crowd"] += 1
            self._report(opened & counted, "a host of a crowd is not held")
            self._sure |= {host: self._describe_change(host) for host in counted}
        for host in WORDS:
            case = referee.cases[host]
            waits = full_name(host) in result.held or any(ask.is_flawed for ask in case.asks)
            if is_done and case.live(referee.sights[host]) and not waits:
                self._possible.discard(host)
                self._approved.discard(host)

    def _report(self, hosts, symptom):
        for host in sorted(hosts):
            self._referee.report(7, host, [(symptom, f"{self._referee.sights[host]}")])
