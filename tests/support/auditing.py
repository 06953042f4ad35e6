"""Drives the watcher's real loop and audit on a simulated Pangolin, without processes or waits."""

import json
from dataclasses import replace

from pic.cluster import listing
from pic.model.published import DetailLevel
from pic.planning.detail_levels import ReadOptions
from pic.run import fingerprint
from pic.run.run_context import read_and_plan
from pic.watch.evaluation import Evaluator
from pic.watch.inputs.store import ObjectStore
from pic.watch.loop import Loop
from pic.watch.runner.run_report import RunReport
from pic.watch.runner.runs import Runs
from pic.watch.schedule import NEVER
from pic.watch.status.health import Health
from pic.watch.status.publisher import Publisher
from tests.support.evaluators import refill


class Ticks:
    """Stands for the loop's clock and waits. It stops the loop at a time."""

    now = until = 0.0

    @property
    def stop_requested(self):
        return self.now >= self.until

    def wait(self, seconds):
        self.now = min(self.until, self.now + max(seconds, 0.01))


class InlineRuns(Runs):
    """Plans as `pic up` does for a watcher, and writes only the hosts that change."""

    def __init__(self, stack, transport):
        super().__init__(lambda _: (), {}, lambda *_: None, lambda: None)
        self.stack, self.transport, self.report, self.count = stack, transport, None, 0

    def start(self, _, doubted=()):
        read_options = ReadOptions(resources=dict.fromkeys(doubted, DetailLevel.SETTINGS))
        stack = self.stack
        context = read_and_plan(
            stack.config(), self.transport, stack.environment, read_options=read_options
        )
        plan, names = context.plan, context.changes.names
        changing = tuple(it for it in plan.resources if it.host in names)
        if not context.lacks_hosts:
            stack.carry_out(replace(context, plan=replace(plan, resources=changing)))
        deployed = json.loads(json.dumps(fingerprint.build_outputs(context)))
        self.report = RunReport(0, deployed=deployed, raw={"version": 1, "exitCode": 0})
        self.count += 1

    def poll(self, now):
        report, self.report = self.report, None
        return report, now


class Publications(Publisher):
    """Keeps what each publishing process would have been handed."""

    def __init__(self):
        super().__init__((), {}, lambda *_: None, lambda: None)
        self.handed = []

    def publish_if_due(self, now):
        if now >= self._due_at:
            self.handed.append(replace(self.handover, readings=dict(self.handover.readings)))
            self._due_at = NEVER
        return NEVER


class Watching:
    """A watcher for the stack of a `tests.support.publishing.Publisher`."""

    def __init__(self, stack, budget=None, runs=None):
        self.stack, self.ticks, self.lines = stack, Ticks(), []
        config = stack.config()
        transport = listing.connect(config.settings, stack.environment)
        store = ObjectStore(
            listing.build_listings(config.settings), lambda: self.ticks.now, lambda: None
        )
        self.evaluator = Evaluator(config, transport, store, stack.environment)
        self.audit = self.evaluator.audit
        self.audit.budget = budget or self.audit.budget
        self.runs, self.publications = runs or InlineRuns(stack, transport), Publications()
        self.loop = Loop(
            store=store,
            evaluator=self.evaluator,
            runs=self.runs,
            leader=None,
            health=Health(),
            wakeup=self.ticks,
            log=lambda _, message, **fields: self.lines.append(f"{message} {fields}"),
            clock=lambda: self.ticks.now,
            publisher=self.publications,
        )
        refill(self.evaluator)

    def resync(self):
        """Let one period pass, and return the requests that Pangolin has got."""
        self.stack.server.log.clear()
        self.ticks.until += self.loop.intervals.resync
        self.loop.run()
        return [str(it) for it in self.stack.server.log]

    @property
    def alarms(self):
        return sum(self.loop.health.values.live.alarms.values())

    def read_whole(self):
        questions = (it.question for it in self.audit.readings.values())
        return {it.row.host for it in questions if it.level is DetailLevel.WHOLE}
