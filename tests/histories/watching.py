"""Runs the watcher's real loop and audit between the other steps, and checks where they end."""

import json
from collections import Counter
from types import SimpleNamespace
from unittest.mock import patch

from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.run import watched_run
from pic.run.run_context import read_and_plan
from pic.watch.inputs.approvals import PendingApprovals
from pic.watch.monitor import audit
from pic.watch.runner import run_report
from pic.watch.status import handover
from tests.histories import adapter, invariants
from tests.histories.steps import full_name
from tests.support.auditing import InlineRuns, Watching
from tests.support.evaluators import refill

# It lasts for one or two hosts.
SMALL_BUDGET = 13
# Long enough for a failed run, its retry, and the runs that the audit then asks for.
_SECONDS = 85
_KILLED, _HELD = -9, 8


class _Runs(InlineRuns):
    """Lets the world deploy, with the watcher's line on the standard input of `pic up`."""

    def __init__(self, site, deploy):
        super().__init__(None, None)
        self._site, self._deploy, self._doubted = site, deploy, None
        self.ended = lambda: None

    def start(self, _, doubted=()):
        self._doubted = doubted

    def poll(self, now):
        doubted, self._doubted = self._doubted, None
        if doubted is None:
            return None, now
        result = self.deploy(doubted)
        self.ended()
        # A watcher passes --allow-held.
        code = {None: _KILLED, _HELD: 0}.get(result.code, result.code)
        return run_report.parse(json.dumps(result.report), code), now

    def deploy(self, doubted):
        self.count += 1
        with self._site.as_child(
            watched_run.VARIABLE, watched_run.format_start_line(doubted).encode()
        ):
            return self._deploy()


class Watcher:
    """The watcher of one stack. It lives until the settings change, so its readings grow old."""

    def __init__(self, site, stack, settings, deploy):
        self.settings, self._site, self._runs = settings, site, _Runs(site, deploy)
        config = site.config(stack, settings)
        place = SimpleNamespace(config=lambda: config, environment=site.environment)
        with adapter.connected(site):
            self._watching = Watching(place, runs=self._runs)
        self._loop, self._evaluator = self._watching.loop, self._watching.evaluator
        self._runs.ended = lambda: refill(self._evaluator)
        self._loop.approvals = PendingApprovals(self._evaluator.transport, config, lambda *_: None)

    def work(self, turn):
        """Take in the changes of the cluster, and resync unless `turn` is `none`."""
        ticks = self._watching.ticks
        self._evaluator.audit.budget = SMALL_BUDGET if turn == "short" else audit.BUDGET
        if turn != "none":
            ticks.now += self._loop.intervals.resync
        ticks.until = ticks.now + _SECONDS
        # To collect the garbage of a whole test process takes longer than to plan.
        with adapter.connected(self._site), patch("pic.watch.memory.trim"):
            refill(self._evaluator)
            self._loop.run()

    @property
    def has_deployed(self):
        """Whether its last run has succeeded."""
        return self._evaluator.deployed is not None and not self._loop.state.failures

    def publishing(self):
        """Return a context in which `pic status --publish` gets the last handover."""
        with handover.write_temporary_file(self._watching.publications.handover) as file:
            return self._site.as_child(handover.HANDOVER_VARIABLE, file.read())

    def unrepaired(self, referee):
        """Yield what a whole turn has left, and a deep read would repair."""
        evaluator = self._evaluator
        with adapter.connected(self._site):
            reading = evaluator.config, evaluator.transport, evaluator.environment
            deep = read_and_plan(*reading, read_options=ReadOptions(ReadMode.COMPARE))
        if deep.changes:
            yield "a deep read finds more to do", f"{sorted(deep.changes.names)}"
        for host, case in referee.cases.items():
            held = {it.verdict.value for it in deep.plan.held if it.host == full_name(host)}
            yield from invariants.unclosed(case, referee.sights[host], held, is_deep=True)

    def restless(self):
        """Yield what another resync does although nothing has changed."""
        if self._evaluator.awaited_hosts:
            self.work("none")  # for two minutes, it looks whether another stack lets go of them
        log = self._site.server.log
        runs, sent = self._runs.count, len(log)
        self.work("whole")
        requests = Counter(map(str, log[sent:]))
        if self._runs.count > runs or not self._loop.state.evaluation.in_sync:
            yield "the watcher is not in sync", f"{self._runs.count - runs} more runs"
        elif causes := self._loop.health.causes:
            yield "a watcher that is in sync is not ready", f"{sorted(causes)}"
        elif repeated := [it for it in requests if requests[it] > 1]:
            yield "an idle resync repeats a request", ", ".join(repeated)

    def unaccepted(self, status):
        """Yield the digests of its log or of a published status that its run does not know."""
        if not _digests(status):
            return
        result = self._runs.deploy(self._evaluator.audit.doubted)
        accepted, log = _digests(result.report), " ".join(self._watching.lines)
        if _digests(status) != accepted:
            yield "the watcher's status has other digests than its run", f"{sorted(accepted)}"
        if not all(it in log for it in accepted):
            yield "the watcher's log has other digests than its run", f"{sorted(accepted)}"


def _digests(document):
    return {it["digest"] for it in document.get("held", ())}
