"""Tests the loop with scripted parts: each wait runs the next step of the script."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from unittest.mock import ANY

import pytest

from pic.cluster.listing import Listing, StatusError
from pic.core.errors import ClusterError, RefusedError
from pic.core.wording import Renderer
from pic.model import notices
from pic.model.notices import Held, Notice
from pic.model.plan import Plan
from pic.settings import kinds
from pic.watch.evaluation import Evaluation, Evaluator
from pic.watch.inputs.store import ObjectStore
from pic.watch.leader import Leader
from pic.watch.loop import Loop, StopReason
from pic.watch.presence import Presence
from pic.watch.runner.run_report import RunReport
from pic.watch.runner.runs import Runs
from pic.watch.schedule import EvaluationResult
from pic.watch.status.health import Health
from pic.watch.wakeup import Wakeup
from tests.support.fakes import unchanged_context
from tests.support.leases import NO_ANSWER, FakeTime, Leases, failing, two_contenders
from tests.support.wording import says

SERVICES = Listing(kinds.BY_NAME[kinds.SERVICE])
DONE = RunReport(0, deployed={"digest": "d"}, raw={"exitCode": 0})
DIFFERS, IN_SYNC = (
    EvaluationResult(in_sync=False, work="a"),
    EvaluationResult(in_sync=True, work="b"),
)

# The loop reports that the only watcher leads.
LEADS = ("leading", True)
# Far more often than one round reads the clock.
MOST_READINGS = 1_000


class ScriptedWakeup(Wakeup):
    """Lets the whole timeout of each wait pass, and then runs the next step of the script."""

    def __init__(self) -> None:
        self.script: list[Callable[[], object]] = []
        self.now = 100.0
        self.waits: list[float] = []
        self._readings = 0

    def read_clock(self) -> float:
        """Return the time. A loop that spins never reaches the step that stops it, so fail here."""
        self._readings += 1
        assert self._readings < MOST_READINGS, "the loop neither gets on nor waits"
        return self.now

    def wake(self) -> None:
        """Do nothing: no thread waits."""

    def wait(self, seconds: float) -> None:
        self._readings = 0
        self.waits.append(seconds)
        self.now += max(seconds, 0.0)
        self.script.pop(0)()


class ScriptedRuns(Runs):
    """Logs starts and stops; a run ends when the test gives its report."""

    def __init__(self, log: list[object]) -> None:
        super().__init__(lambda _: (), {}, lambda *_: None, lambda: None)
        self.events = log
        self.reports: list[RunReport] = []
        self.is_running = False

    @property
    def running(self) -> bool:
        return self.is_running

    def start(self, now: float, doubted=()) -> None:
        self.doubted = doubted
        self.events.append(("start", now))
        self.is_running = True

    def stop(self, now: float, reason: str) -> None:
        del now
        if self.is_running:
            self.events.append(("stop", reason))

    def poll(self, now: float) -> tuple[RunReport | None, float]:
        if self.is_running and self.reports:
            self.is_running = False
            return self.reports.pop(0), now
        return None, now + 500.0


class ScriptedEvaluator(Evaluator):
    """Returns the verdicts of a script, or raises its errors."""

    def __init__(
        self, store: ObjectStore, log: list[object], results: list[EvaluationResult | ClusterError]
    ):
        context = unchanged_context("a.example.com")
        super().__init__(context.config, context.transport, store)
        self.events, self.results = log, results
        self.reads: list[bool] = []
        self.held: list[tuple[Held, ...]] = []
        self.wake: float | None = None

    @property
    def next_change(self) -> float | None:
        return self.wake

    def refresh_unwatched(self) -> None:
        self.events.append("refresh")

    def evaluate(self, *, read_targets: bool = True) -> tuple[Evaluation, Plan | None]:
        self.reads.append(read_targets)
        result = self.results.pop(0)
        self.events.append(("evaluate", self.deployed))
        if isinstance(result, Exception):
            raise result
        held = self.held.pop(0) if self.held else ()
        return Evaluation(result, 3, {}), None if result.in_sync else Plan(held=held)


class LoggingHealth(Health):
    """Logs the reports that a test checks."""

    def __init__(self, log: list[object]) -> None:
        super().__init__()
        self.events = log

    def record_leadership(self, *, yes: bool, obstacle: str = "") -> None:
        super().record_leadership(yes=yes, obstacle=obstacle)
        self.events.append(("leading", yes))

    def record_run_end(self, now: float, report: Mapping[str, object]) -> None:
        del now
        self.events.append(("ended", report["exitCode"]))

    def record_evaluation(
        self, plan: Plan, notices: Sequence[Notice], refused: int = 0, _accepted=()
    ) -> None:
        self.events.append(("evaluated", len(plan.resources), len(notices), refused))


class ScriptedLeader(Leader):
    """Gives the answers of a script; the last one stays."""

    def __init__(self, log: list[object], answers: list[bool | ClusterError]) -> None:
        super().__init__(Leases(), "pic", "prod", "a")
        self.events, self.answers = log, answers

    def hold(self) -> bool:
        answer = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        if isinstance(answer, ClusterError):
            raise answer
        return answer

    def release(self) -> None:
        self.events.append("release")


@dataclass
class Stage:
    """A loop and its scripted parts, which log to `events`; `lines` is the log of the watcher."""

    results: list[EvaluationResult | ClusterError]
    leader: list[bool | ClusterError] | None = None
    events: list[object] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    wakeup: ScriptedWakeup = field(default_factory=ScriptedWakeup)
    settings_changed: Callable[[], bool] = lambda: False

    def __post_init__(self) -> None:
        self.store = ObjectStore([SERVICES], lambda: self.wakeup.now, self.wakeup.wake)
        self.runs = ScriptedRuns(self.events)
        self.evaluator = ScriptedEvaluator(self.store, self.events, self.results)
        self.loop = Loop(
            store=self.store,
            evaluator=self.evaluator,
            runs=self.runs,
            leader=ScriptedLeader(self.events, self.leader) if self.leader else None,
            health=LoggingHealth(self.events),
            wakeup=self.wakeup,
            log=lambda _, message, **_fields: self.lines.append(message),
            clock=self.wakeup.read_clock,
            settings_changed=self.settings_changed,
        )

    def play(self, *script: Callable[[], object]) -> StopReason:
        """Let things happen one after the other, and then stop."""
        self.wakeup.script = [*script, self.stop]
        return self.loop.run()

    def stop(self) -> None:
        self.wakeup.stop_requested = True

    def fill(self) -> None:
        self.store.replace(SERVICES, {})

    def change(self) -> None:
        self.store.put(SERVICES, f"a/{self.wakeup.now}", b"{}")

    def stops(self) -> list[str]:
        """Return the reason of each request to stop a run."""
        return [it[1] for it in self.events if isinstance(it, tuple) and it[0] == "stop"]

    def end(self, report: RunReport = DONE) -> None:
        self.runs.reports.append(report)


def do_nothing() -> None:
    """Let a wait end without an event."""


def test_the_first_run_starts_once_the_store_is_complete() -> None:
    stage = Stage([DIFFERS, IN_SYNC])

    reason = stage.play(
        do_nothing, stage.fill, do_nothing, stage.end, stage.change, do_nothing, do_nothing
    )

    assert reason is StopReason.STOPPED
    assert stage.events == [
        LEADS,
        "refresh",
        ("evaluate", None),
        ("evaluated", 0, 0, 3),
        ("start", stage.events[4][1]),  # type: ignore[index]
        ("ended", 0),
        ("evaluate", {"digest": "d"}),
        ("ended", 0),
    ]
    assert says(stage.lines)


def test_a_change_is_evaluated_after_the_quiet_period() -> None:
    stage = Stage([IN_SYNC, IN_SYNC])
    stage.fill()

    stage.play(stage.change, do_nothing, do_nothing)

    assert [event for event in stage.events if event == ("evaluate", None)] == [
        ("evaluate", None)
    ] * 2
    assert 2.0 in stage.wakeup.waits


def test_the_log_says_when_a_failed_run_is_retried() -> None:
    stage = Stage([DIFFERS, DIFFERS])
    stage.fill()

    stage.play(lambda: stage.end(RunReport(5, temporary=True, raw={"exitCode": 5})), do_nothing)

    assert says(stage.lines[1:], 30)
    assert ("ended", 5) in stage.events


def test_a_rate_limited_target_is_not_read_before_its_retry_time() -> None:
    stage = Stage([DIFFERS, DIFFERS, IN_SYNC])
    stage.fill()
    limited = RunReport(1, retry_after=90, raw={"exitCode": 1})

    stage.play(lambda: stage.end(limited), stage.change, *[do_nothing] * 12)

    assert stage.evaluator.reads == [True, False, True]
    assert says(stage.lines[1], 90)


@pytest.mark.parametrize("error", [ClusterError, RefusedError])
def test_an_evaluation_that_fails_repeatedly_is_logged_once(error) -> None:
    away = error("no answer")
    stage = Stage([away, away, IN_SYNC])
    stage.fill()

    stage.play(*[do_nothing] * 4)

    assert stage.lines == ["no answer"]
    assert stage.events == [LEADS, *["refresh", ("evaluate", None)] * 3, ("ended", 0)]


def test_a_stop_waits_for_the_run_to_end() -> None:
    stage = Stage([DIFFERS])
    stage.fill()
    interrupted = RunReport(1, temporary=True, raw={"exitCode": 1})

    reason = stage.play(stage.stop, do_nothing, lambda: stage.end(interrupted))

    assert reason is StopReason.STOPPED
    assert stage.events[-2:] == [("stop", ANY), ("ended", 1)]
    assert says(stage.stops()[-1])


def test_changed_settings_end_the_loop_between_two_runs() -> None:
    events: list[object] = []
    stage = Stage([DIFFERS], events=events, settings_changed=lambda: ("ended", 0) in events)
    stage.fill()

    reason = stage.play(do_nothing, stage.end, do_nothing)

    assert reason is StopReason.SETTINGS
    assert stage.events[-1] == ("ended", 0)


def test_only_the_leader_starts_runs() -> None:
    stage = Stage([DIFFERS], leader=[False, False, True])
    stage.fill()

    stage.play(do_nothing, do_nothing, stage.end, do_nothing)

    assert len(stage.lines) == 3
    assert says(stage.lines)
    assert stage.events[:3] == [("leading", False), ("leading", True), "refresh"]
    assert stage.events[-1] == "release"


def test_a_leader_that_returns_does_not_know_what_is_deployed() -> None:
    stage = Stage([DIFFERS, IN_SYNC], leader=[True, False, True])
    stage.fill()

    stage.play(stage.end, do_nothing, do_nothing, do_nothing, do_nothing, do_nothing)

    evaluations = [
        event for event in stage.events if isinstance(event, tuple) and event[0] == "evaluate"
    ]
    assert evaluations == [("evaluate", None), ("evaluate", None)]


def test_a_run_stops_when_the_lease_is_lost() -> None:
    stage = Stage([DIFFERS], leader=[True, False])
    stage.fill()

    stage.play(do_nothing, stage.end, do_nothing)

    assert says(stage.stops()[0], "Lease")


def test_a_lease_that_cannot_be_held_is_logged_once() -> None:
    stage = Stage([], leader=[ClusterError("grant create on leases")])
    stage.fill()

    stage.play(do_nothing, do_nothing, do_nothing)

    assert len(stage.lines) == 1
    assert says(stage.lines, "grant create on leases")


@pytest.mark.parametrize(
    ("error", "facts"),
    [
        (NO_ANSWER, []),
        (StatusError(422, "the name is invalid"), [422]),
        (StatusError(409, "it was modified"), [409]),
        (StatusError(403, "you may not"), [403]),
    ],
    ids=["no answer", "422", "409", "403"],
)
def test_a_watcher_is_a_standby_only_while_it_sees_another_holder(
    error: Exception, facts: list[int]
) -> None:
    leases, stage = Leases(before=failing(error, "POST")), Stage([])
    stage.loop.leader, other = two_contenders(leases, FakeTime())
    answers = []

    def ask() -> None:
        answers.extend(map(str, stage.loop.health.check_readiness()))

    def another_takes_it() -> None:
        leases.before = lambda _: None
        other.hold()

    def it_renews() -> None:
        ask()
        other.hold()

    stage.play(ask, another_takes_it, it_renews, ask)

    assert [it[:9] for it in answers] == ["[-]leader", "[-]leader", "[+]leader"]
    assert says(answers, *facts)
    assert len(stage.lines) == 2
    assert says(stage.lines, "pic/prod", error)


def test_each_held_change_is_logged_once_and_again_after_it_has_gone() -> None:
    stage = Stage([DIFFERS] * 4)
    weak = Held(
        "a.example.com",
        notices.Verdict.WEAKENED,
        "prod",
        old="login",
        new="public",
        ends_as_public=True,
        reason="why",
        digest="11" * 8,
    )
    move = Held(
        "b.example.com",
        notices.Verdict.MOVED,
        "prod",
        old="prod",
        new="team",
        reason="why",
        digest="22" * 8,
    )
    stage.evaluator.held = [(weak,), (weak, move), (), (weak,)]
    up = "pic up --stack prod"
    stage.loop.renderer = Renderer(stack_flags="--stack prod")

    for _ in range(4):
        stage.loop._evaluate_cluster()  # noqa: SLF001

    line, other, both, again = stage.lines
    assert says(both, 2, f"{up} --acknowledge {notices.format_approval_digests((weak, move))}")
    assert says(line, "a.example.com", "weakened", f"{up} --acknowledge {weak.digest}")
    assert says(other, "b.example.com", "moved", f"{up} --acknowledge {move.digest}")
    assert again == line


def test_the_loop_wakes_when_time_alone_changes_the_plan() -> None:
    stage = Stage([IN_SYNC, IN_SYNC])
    stage.evaluator.wake = 7.0

    stage.play(stage.fill, do_nothing, do_nothing)

    assert 7.0 in stage.wakeup.waits


def test_an_awaited_secret_is_asked_for_now_and_then_and_evaluated_once_it_is_there():
    class Awaiting(ScriptedEvaluator):
        awaited_secrets = (("prod", "door"),)

        def poll_secrets(self):
            checks.append(stage.wakeup.now)
            if len(checks) == 3:
                self.awaited_secrets = ()
            return len(checks) == 3

    checks = []
    stage = Stage([IN_SYNC, IN_SYNC])
    stage.loop.evaluator = Awaiting(stage.store, stage.events, stage.results)

    stage.play(stage.fill, *[do_nothing] * 6)

    assert [it - checks[0] for it in checks] == [0, 10, 20]
    # No second refresh: the check is no resync, which would repeat work that has failed.
    assert stage.events == [LEADS, "refresh", *[("evaluate", None), ("ended", 0)] * 2]


def test_a_host_of_another_stack_is_asked_for_every_two_seconds_until_it_is_free():
    class Awaiting(ScriptedEvaluator):
        awaited_hosts = frozenset({"a.example.com"})

        def poll_rival_stacks(self):
            checks.append(stage.wakeup.now)
            if len(checks) == 3:
                self.awaited_hosts = frozenset()
            return len(checks) == 3

    checks = []
    stage = Stage([IN_SYNC, DIFFERS])
    stage.loop.evaluator = Awaiting(stage.store, stage.events, stage.results)
    stage.fill()

    stage.play(*[do_nothing] * 5, stage.end)

    assert [it - 100 for it in checks] == [0, 2, 4]
    assert ("start", pytest.approx(105, abs=1)) in stage.events


@pytest.mark.parametrize("leader", [None, [True], [False]], ids=["alone", "leader", "standby"])
def test_only_a_watcher_that_deploys_says_that_it_is_there(leader):
    class Logging(Presence):
        def announce(self, watcher):
            told.append(bool(watcher))

        def withdraw(self):
            told.append(False)

    told = []
    stage = Stage([], leader=leader)
    stage.loop.presence = Logging(stage.evaluator.transport, stage.evaluator.config)

    stage.play(lambda: setattr(stage.wakeup, "now", 131.0))

    assert told == ([] if leader == [False] else [True, True, False])


def test_a_watcher_that_fails_stops_its_run_first():
    def fail():
        raise ValueError("a defect")

    stage = Stage([DIFFERS])
    stage.fill()

    with pytest.raises(ValueError, match="a defect"):
        stage.play(fail, stage.end)

    assert stage.events[-2:] == [("stop", ANY), ("ended", 0)]
    assert says(stage.stops()[-1])


def test_an_evaluation_without_a_new_plan_reports_the_sites() -> None:
    class Offline(ScriptedEvaluator):
        @property
        def sites_online(self) -> Mapping[str, bool]:
            return {"home": False}

    stage = Stage([])
    stage.loop.evaluator = Offline(stage.store, stage.events, [IN_SYNC])

    stage.play(stage.fill, lambda: None)

    assert stage.loop.health.values.sites == {"home": False}


def test_a_run_starts_although_an_evaluation_outlasts_the_resync_period():
    stage = Stage([DIFFERS])

    def refresh_slowly():
        stage.wakeup.now += stage.loop.intervals.resync + 1

    def stop():
        stage.end()
        stage.stop()

    stage.evaluator.refresh_unwatched = refresh_slowly
    stage.play(stage.fill, stop)

    assert ("start", ANY) in stage.events


def test_a_watcher_that_was_stopped_while_it_started_takes_no_lease():
    leases, stage = Leases(), Stage([DIFFERS])
    stage.loop.leader, _ = two_contenders(leases, FakeTime())
    stage.fill()
    stage.stop()

    stage.loop.run()

    assert (leases.methods, stage.events) == ([], [])


def test_a_stop_during_the_first_evaluation_starts_no_run():
    stage = Stage([DIFFERS])
    stage.evaluator.refresh_unwatched = stage.stop
    stage.fill()

    stage.play()

    assert stage.events == [LEADS, ("evaluate", None), ("evaluated", 0, 0, 3)]
