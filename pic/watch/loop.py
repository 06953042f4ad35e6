"""Runs the main loop of the watcher: takes in updates, decides, evaluates, and starts runs.

Everything here happens in the main thread. The followers and signal handlers wake it up, and it
also wakes up when the schedule, a run or the Lease needs it.
"""

import os
import socket
from collections.abc import Callable
from dataclasses import dataclass, field
from enum import Enum

from pic.core import logs, wording
from pic.core.errors import ClusterError, RefusedError, TargetError
from pic.core.json_values import as_str
from pic.core.logs import Log
from pic.model.plan import Plan
from pic.planning.doubts import drop_doubts
from pic.run import plan_log
from pic.watch import memory, presence, schedule
from pic.watch.evaluation import Evaluator
from pic.watch.inputs.approvals import PendingApprovals
from pic.watch.inputs.connections import Connections
from pic.watch.inputs.store import ObjectStore
from pic.watch.leader import Leader
from pic.watch.monitor.alarm_events import AlarmEvents
from pic.watch.monitor.alarms import Alarms
from pic.watch.presence import Presence
from pic.watch.runner.run_report import RunReport
from pic.watch.runner.runs import Runs
from pic.watch.schedule import EvaluationResult, Intervals, LoopAction, ScheduleState
from pic.watch.status.health import Health
from pic.watch.status.journal import Journal
from pic.watch.status.publisher import Publisher
from pic.watch.status.unready import Unready
from pic.watch.wakeup import Wakeup

# The time between two renewals of the Lease, and between two checks of the settings.
RENEWAL_SECONDS = 2.0
SETTINGS_SECONDS = 10.0
# The same for the Secrets that hosts wait for, which pic may not watch.
SECRETS_SECONDS = 10.0
# The same for the hosts that another stack has. One that moves here is down for that long.
RIVALS_SECONDS = 2.0
# The same for approvals. The roles of earlier releases do not allow a watch on ConfigMaps.
APPROVALS_SECONDS = 2.0
# The same for the pings of the targets, and for the files of their secrets.
CONNECTIONS_SECONDS = 10.0

STARTING = "a deployment is due: starting a run"


class StopReason(Enum):
    """Why the loop has ended."""

    STOPPED = "stopped"
    SETTINGS = "settings"


class _News(Enum):
    """An activity that has ended since the last evaluation, and calls for another one."""

    RUN = "a run that may have changed Pangolin"
    AUDIT = "a turn of the audit"


@dataclass(kw_only=True)
class Loop:
    """The main thread of a watcher.

    Attributes:
        leader: None if this is the only watcher.
        clock: Seconds that never go back.
        settings_changed: Says whether the settings have changed since the start, and are valid.
        renderer: Words an approval with the settings of this watcher.
        publisher: None if the watcher publishes no status. It then takes no approvals either.
        events: None with `pic:events: false`.
        connections: None if only runs and evaluations ask the targets.
        unready: None if only the probes say that the watcher is not ready.
    """

    store: ObjectStore
    evaluator: Evaluator
    runs: Runs
    leader: Leader | None
    health: Health
    wakeup: Wakeup
    log: Log
    clock: Callable[[], float]
    intervals: Intervals = field(default_factory=Intervals)
    settings_changed: Callable[[], bool] = lambda: False
    renderer: wording.Renderer = field(default_factory=wording.get_renderer)
    presence: Presence | None = None
    publisher: Publisher | None = None
    approvals: PendingApprovals | None = None
    events: AlarmEvents | None = None
    connections: Connections | None = None
    unready: Unready | None = None
    state: ScheduleState = field(default_factory=ScheduleState)

    def __post_init__(self) -> None:
        """Set up the state that lasts between the rounds of the loop."""
        self._leading: bool | None = None
        self._lease_problem = ""
        self._has_planned = False
        self._last_problem = ""
        self._news: set[_News] = set()
        self._awaits_first_turn = True
        self._is_rate_limited = False
        self._is_repaired = False
        self._due_at: dict[str, float] = {}
        self._alarms = Alarms(self.log)
        self._journal = Journal(self.log)

    def run(self) -> StopReason:
        """Loop until a stop is requested, or the settings have changed.

        When this returns, the current run has ended or was killed.
        """
        reason = "the watcher was asked to stop"
        if self.leader is None:
            self.health.record_leadership(yes=True)
        try:
            while not self.wakeup.stop_requested:
                if self._needs_restart():
                    reason = "the settings have changed"
                    break
                self.wakeup.wait(self._run_round() - self.clock())
        except Exception:
            reason = "the watcher has failed"
            raise
        finally:
            # Also after an error: Python would wait for the threads that read a child's output.
            if self.publisher:
                self.publisher.stop()
            self._shut_down(reason)
        return StopReason.STOPPED if self.wakeup.stop_requested else StopReason.SETTINGS

    def _needs_restart(self) -> bool:
        # A run reads the settings itself, so the watcher restarts between two runs.
        is_due = self._reschedule_if_due("settings", SETTINGS_SECONDS)
        return is_due and not self.runs.running and self.settings_changed()

    def _reschedule_if_due(self, task: str, period: float) -> bool:
        now = self.clock()
        if now < self._due_at.get(task, now):
            return False
        self._due_at[task] = now + period
        return True

    def _run_round(self) -> float:
        """Do one round, and return when the next one is due at the latest."""
        self.health.record_beat(self.clock())
        # First the Lease, because a watcher that has lost it must not start a run.
        self._hold_lease()
        self._announce_presence()
        check_at = self._poll_run()
        self._take_updates()
        self._poll_unwatched()
        self._poll_approvals()
        self._poll_connections()
        self._advance_audit()
        until = min(self._follow_schedule(), self._publish_status(), self._post_events())
        if self.unready:
            self.unready.report_causes(self.health.causes)
        if self._may_audit:
            until = self.clock()
        # Only now: the plan is gone, and a run has not waited for this.
        if self._has_planned:
            self._has_planned = False
            memory.trim()
        return min(until, check_at, *self._due_at.values())

    def _hold_lease(self) -> None:
        if self.leader is None or not self._reschedule_if_due("lease", RENEWAL_SECONDS):
            return
        leading, problem = _contend_for_lease(self.leader)
        self.health.record_other_leader(is_live=self.leader.sees_live_holder)
        if (leading, problem) != (self._leading, self._lease_problem):
            self.health.record_leadership(
                yes=leading, obstacle=self.leader.cause if problem else ""
            )
            if problem:
                self.log(logs.WARN, f"this watcher is not ready: {problem}")
            else:
                self.log(logs.INFO, f"this watcher is {'the leader' if leading else 'on standby'}")
        if leading != self._leading:
            # Another leader may deploy meanwhile, so this watcher no longer knows what is deployed.
            self.evaluator.deployed = None
            self.evaluator.audit.record_leader_change()
            self._alarms = Alarms(self.log)
            self.state = schedule.with_leader_change(self.state)
        self._leading = leading
        self._lease_problem = problem
        if not leading:
            self.runs.stop(self.clock(), "this watcher has lost the Lease")

    @property
    def _may_run(self) -> bool:
        return self.leader is None or bool(self._leading)

    def _announce_presence(self) -> None:
        if self.presence is None or not self._may_run:
            self._due_at.pop("presence", None)
        elif self._reschedule_if_due("presence", presence.RENEWAL_SECONDS):
            self.presence.announce(f"pid {os.getpid()} on {socket.gethostname()}")

    def _poll_run(self) -> float:
        """Take in a run that has ended, and return when to check again."""
        report, check_at = self.runs.poll(self.clock())
        if report:
            self._end_run(report)
        return check_at if self.runs.running else schedule.NEVER

    def _end_run(self, report: RunReport) -> None:
        now = self.clock()
        self.evaluator.deployed = report.deployed
        self.evaluator.full_at = as_str(report.raw.get("fullAt"))
        self.state = schedule.with_run_end(self.state, now, report, self.intervals)
        self._is_rate_limited = report.retry_after is not None
        self.health.record_run_end(now, report.raw)
        self._journal.log_run_report(report.lines, is_whole=report.exit_code == 0)
        self._update_monitors_after_run(report)
        if self.publisher:
            self.publisher.handover = self.evaluator.build_handover(is_current=False)
            digest = as_str(report.raw.get("acknowledge"))
            self.publisher.record_run_end(as_str(report.raw.get("error")), digest)
        # An approval may be for a change in the target that was not read.
        if not report.temporary and not self.evaluator.unread:
            self._spend_approvals()
        if self.state.retry_at < schedule.NEVER:
            wait = self.state.retry_at - now
            self.log(logs.WARN, f"the run failed: trying again in {wait:.0f} s at the latest")

    def _update_monitors_after_run(self, report: RunReport) -> None:
        self._alarms.record_run_end(report)
        self.health.record_host_values(self._alarms.values)
        self.evaluator.audit.record_run_end(
            has_deployed=report.exit_code == 0 and not report.temporary
        )
        capabilities = self.evaluator.config.settings.capabilities
        if capabilities.records or not capabilities.host_kind.object_kind:
            # Nothing in the cluster shows what the run has done in Pangolin or in Pi-hole.
            self._news.add(_News.RUN)

    def _post_events(self) -> float:
        """Post the Events of alarms that are due, and return when to look again."""
        return self.events.post(self._alarms.raised) if self.events else schedule.NEVER

    def _take_updates(self) -> None:
        updates = self.store.take_updates()
        if updates.first_change is not None:
            self.state = schedule.with_burst(
                self.state, updates.first_change, updates.weight, self.intervals
            )
            self.state = schedule.with_changes(
                self.state, updates.first_change, updates.last_change
            )
        for kind, is_synced in sorted(updates.synced.items()):
            self.health.record_sync(kind, ok=is_synced)
        if updates.contact_at is not None:
            self.health.record_contact(updates.contact_at)
        self.health.record_oldest_change(schedule.find_oldest_pending_time(self.state))
        self.state = schedule.with_readiness(self.state, ready=updates.complete and self._may_run)

    def _poll_unwatched(self) -> None:
        """Ask for the Secrets and hosts that the last plan waits for, and no follower watches."""
        evaluator = self.evaluator
        for task, period, awaited, has_changed in (
            ("secrets", SECRETS_SECONDS, evaluator.awaited_secrets, evaluator.poll_secrets),
            ("rivals", RIVALS_SECONDS, evaluator.awaited_hosts, evaluator.poll_rival_stacks),
        ):
            if not self.state.ready or self.state.running or not awaited:
                self._due_at.pop(task, None)
            elif self._reschedule_if_due(task, period) and has_changed():
                now = self.clock()
                self.state = schedule.with_changes(self.state, now, now)

    def _poll_approvals(self) -> None:
        if self.approvals is None or not self.state.ready or self.state.running:
            self._due_at.pop("approvals", None)
        elif self._reschedule_if_due("approvals", APPROVALS_SECONDS) and self.approvals.refresh():
            self._apply_approvals(self.approvals)

    def _poll_connections(self) -> None:
        """Ping the targets, and try again at once if one is back or has a new secret."""
        if self.connections is None or not self.state.ready:
            self._due_at.pop("connections", None)
            return
        if self._reschedule_if_due("connections", CONNECTIONS_SECONDS):
            if self.connections.poll_secret_files():
                self.log(logs.INFO, "the file of a key or password has changed")
                self.evaluator.audit.reconnect()
                self._is_repaired = True
            if self._may_read and self.connections.ping():
                self._is_repaired = True
            self.health.record_silent_targets(self.connections.silent)
        # A run that goes on may still fail for the old reason, and its end sets a new backoff.
        if self._is_repaired and not self.state.running:
            self._is_repaired = False
            self.state = schedule.with_repaired_target(
                self.state, self.clock(), is_rate_limited=self._is_rate_limited
            )

    def _spend_approvals(self) -> None:
        if self.approvals and self.approvals.spend():
            self._apply_approvals(self.approvals)

    def _apply_approvals(self, approvals: PendingApprovals) -> None:
        self.evaluator.set_approved_digests(approvals.digests)
        now = self.clock()
        self.state = schedule.with_changes(self.state, now, now)

    def _publish_status(self) -> float:
        """Publish the status if that is due, and return when to look again."""
        if self.publisher is None:
            return schedule.NEVER
        if self.state.running or not self.state.ready:
            # The run must not wait for Pangolin behind it, and is about to outdate it.
            self.publisher.stop()
            return schedule.NEVER
        if self._may_read and (self._news or self._awaits_first_turn):
            return schedule.NEVER  # an evaluation follows, and may know better
        return self.publisher.publish_if_due(self.clock())

    @property
    def _may_read(self) -> bool:
        # A target that limits requests is not read before the next run may start.
        return not self._is_rate_limited or self.clock() >= self.state.earliest_run

    @property
    def _may_audit(self) -> bool:
        """Whether the audit has its turn. It gives way to deployments until it is a resync late."""
        audit = self.evaluator.audit
        if not (audit.is_busy and self.state.ready and self._may_read):
            return False
        return audit.is_late or schedule.is_idle(self.state, self.clock())

    def _advance_audit(self) -> None:
        """Read the next few hosts, and evaluate once a turn or a run has ended."""
        if self._may_audit:
            try:
                self.evaluator.advance_audit()
            except TargetError as error:
                self._log_problem(f"the audit goes on at the next resync: {error}")
            if not self.evaluator.audit.is_busy:
                self._news.add(_News.AUDIT)
        now = self.clock()
        is_paused = now < self.state.paused_until
        if self._news and self._may_read and schedule.is_idle(self.state, now) and not is_paused:
            # The turn began with the lists of this resync, so they are not read twice.
            self._evaluate_cluster(has_lists=_News.RUN not in self._news)

    def _follow_schedule(self) -> float:
        """Evaluate or start a run as the schedule decides, and return when to decide again."""
        # A signal may come at any moment of a round, such as during the first evaluation.
        while not self.wakeup.stop_requested:
            decision = schedule.choose_action(self.state, self.clock(), self.intervals)
            if decision.action is LoopAction.WAIT:
                return decision.until
            if decision.action is LoopAction.RUN:
                self._start_run()
            else:
                self._evaluate_cluster()
        return self.clock()

    @memory.pause_garbage_collection()
    def _evaluate_cluster(self, *, has_lists: bool = False) -> None:
        now = self.clock()
        is_resync = schedule.is_resync(self.state, now, self.intervals)
        try:
            if is_resync:
                self.evaluator.refresh_unwatched()
            is_current = self._may_read
            read_targets = is_current and (is_resync or not has_lists)
            evaluation, plan = self.evaluator.evaluate(read_targets=read_targets)
        except (ClusterError, RefusedError) as error:
            self._log_problem(str(error))
            self.state = schedule.with_failed_evaluation(self.state, now, self.intervals)
            return
        if plan is not None:
            self._report_plan(plan, evaluation.removals)
            self._has_planned = True
        if self.evaluator.awaited_hosts:
            self._due_at.setdefault("rivals", now + RIVALS_SECONDS)
        self._last_problem = ""
        result = evaluation.result
        self._continue_audit(result, plan, is_resync=is_resync, is_current=is_current)
        self.state = schedule.with_evaluation(self.state, now, result, self.intervals)
        if is_resync:
            self.state = schedule.with_resync_end(self.state, self.clock())
        self._report_targets(were_read=is_current)
        if (seconds := self.evaluator.next_change) is not None:
            self.state = schedule.with_wake_time(self.state, now + seconds)
        # For metrics and health, a check that finds nothing to do is a run without changes.
        if result.in_sync:
            self.health.record_run_end(now, {"version": 1, "exitCode": 0})
            self._spend_approvals()

    def _continue_audit(
        self, evaluation: EvaluationResult, plan: Plan | None, *, is_resync: bool, is_current: bool
    ) -> None:
        audit = self.evaluator.audit
        if is_resync:
            audit.begin_turn()
        has_turn_ended = _News.AUDIT in self._news
        if has_turn_ended or not audit.is_busy:
            self._awaits_first_turn = False
        if self.publisher:
            # The status of a resync follows its turn, unless the turn takes too long.
            turn_follows = audit.is_busy and not audit.is_late
            is_due = has_turn_ended or (is_resync and not turn_follows)
            self.publisher.record_evaluation(evaluation, plan, is_resync=is_due)
            self.publisher.handover = self.evaluator.build_handover(is_current=is_current)
        if is_current:
            self._news.clear()

    def _report_targets(self, *, were_read: bool) -> None:
        if were_read:
            self.health.record_unread_targets(self.evaluator.unread)
            self.health.record_site_states(self.evaluator.sites_online)
            self._alarms.record_evaluation(self.evaluator.found, run_follows=self.state.run_wanted)
            self.health.record_host_values(self._alarms.values)

    def _report_plan(self, plan: Plan, removals: int) -> None:
        notices = [*plan.notices, *self.evaluator.config.remarks]
        values = self.evaluator.found.invalid_values
        # The run that writes a host reports the doubts about it.
        lines = plan_log.build_lines(drop_doubts(notices), plan.held, values, self.renderer)
        is_whole = all(read_failure.partly for read_failure in plan.unread)
        self._journal.log_plan(lines, is_whole=is_whole)
        self._journal.log_read_failures(plan.unread)
        self.health.record_evaluation(plan, notices, removals, self.evaluator.found.accepted)

    def _start_run(self) -> None:
        now = self.clock()
        self.log(logs.INFO, STARTING)
        self.state = schedule.with_run_start(self.state)
        self.health.record_run_start(now)
        self.runs.start(now, self.evaluator.audit.doubted)

    def _log_problem(self, message: str) -> None:
        """Log a problem, unless it is still the last one."""
        if message != self._last_problem:
            self._last_problem = message
            self.log(logs.WARN, message)

    def _shut_down(self, reason: str) -> None:
        self.runs.stop(self.clock(), reason)
        while self.runs.running:
            check_at = self._poll_run()
            if self.runs.running:
                self.wakeup.wait(check_at - self.clock())
        # Only after the run: the next leader may start one at once.
        if self.presence and self._may_run:
            self.presence.withdraw()
        if self.leader:
            self.leader.release()


def _contend_for_lease(leader: Leader) -> tuple[bool, str]:
    """Try to hold the Lease. Return whether that worked, and any obstacle but another holder."""
    try:
        leading = leader.hold()
    except ClusterError as error:
        return False, str(error)
    if leading or not leader.problem:
        return leading, ""
    return False, f"cannot hold {leader}: {leader.problem}"
