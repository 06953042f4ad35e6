"""Decides from the last reports whether a watcher is healthy, and counts hosts by state. No I/O."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from datetime import timedelta

from pic.model.host_status import PlanState
from pic.model.plan import Plan
from pic.settings.targets import CAPABILITIES
from pic.watch.runner.faults import RUN, Fault

# The longest wait after a failed run, in seconds, as in `schedule.Intervals`.
LONGEST_BACKOFF = 300.0


@dataclass(frozen=True, slots=True)
class MaxAges:
    """How old the last sign of life may be, in seconds.

    Attributes:
        beat: Of the loop.
        contact: Of the API server.
        run: Of the last evaluation or run.
    """

    beat: float = 60.0
    contact: float = 90.0
    run: float = 1500.0

    @classmethod
    def for_resync(cls, period: timedelta, longest_run: float) -> MaxAges:
        """Return the ages for a resync period, and for the longest run in seconds.

        A watcher may miss one resync, or wait once after a failed run.
        """
        return cls(run=2 * max(period.total_seconds(), LONGEST_BACKOFF) + longest_run)


DEFAULT_MAX_AGES = MaxAges()


@dataclass(frozen=True, slots=True)
class ProbeLine:
    """One line of the response to a probe."""

    name: str
    ok: bool
    reason: str = ""

    def __str__(self) -> str:
        # The form in which the API server answers /readyz?verbose.
        suffix = f": {self.reason}" if self.reason else ""
        return f"[{'+' if self.ok else '-'}]{self.name}{suffix}"


@dataclass(slots=True)
class HealthState:
    """The watcher's last reports about itself. Times are seconds of one clock.

    Attributes:
        beat_at: When the loop last went round.
        contact_at: When the API server last answered.
        leading: None before the first election.
        obstacle: Why the watcher cannot get its Lease, unless another one holds it.
        has_live_leader: Whether this standby has lately seen another watcher renew the Lease.
        synced: For each kind, whether the store has all its objects.
        checked_at: When a run or an evaluation last found out whether there is work.
        run_started_at: When the current run started.
        oldest_change_at: When the oldest change came that waits for a run.
        failing: The faults of the last run; None until a run of this leader has ended.
        is_refused: Whether the guard has refused that run, which then says nothing of its targets.
        unread: The targets that the last evaluation could not read.
        silent: The targets that did not answer the last ping.
    """

    beat_at: float
    contact_at: float | None = None
    leading: bool | None = None
    obstacle: str = ""
    has_live_leader: bool = False
    synced: dict[str, bool] = field(default_factory=dict)
    checked_at: float | None = None
    run_started_at: float | None = None
    oldest_change_at: float | None = None
    failing: dict[str, Fault] | None = None
    is_refused: bool = False
    unread: dict[str, Fault] = field(default_factory=dict)
    silent: dict[str, Fault] = field(default_factory=dict)

    @property
    def faults(self) -> dict[str, Fault]:
        """The faults that keep a leader from working, by target or under `RUN`."""
        # Otherwise a run decides, since it waits longer for a response than an evaluation does.
        unread = self.unread if self.is_refused else {}
        return {**unread, **(self.failing or {}), **self.silent}


def check_readiness(
    state: HealthState, now: float, max_ages: MaxAges, targets: Sequence[str]
) -> Iterator[ProbeLine]:
    """Yield the checks of readiness."""
    if state.obstacle:
        yield _make_failed_line("leader", f"cannot get the Lease: {state.obstacle}; see the log")
        return
    if not state.leading:
        yield _check_standby(state)
        return
    yield ProbeLine("leader", ok=True)
    yield check_age("api", state.contact_at, now, max_ages.contact)
    if not state.synced:
        yield _make_failed_line("caches", "none yet")
    for kind, ok in sorted(state.synced.items()):
        yield ProbeLine(f"cache {kind}", ok, "" if ok else "not synced")
    faults = state.faults
    if RUN in faults:
        yield _make_failed_line("run", faults[RUN].reason)
    elif state.failing is None:
        yield _make_failed_line("run", "none has ended yet")
    else:
        yield check_age("run", state.checked_at, now, max_ages.run)
    for target in targets:
        yield _check_target(
            f"target {target}", faults.get(target), is_tried=state.failing is not None
        )


def _check_target(name: str, fault: Fault | None, *, is_tried: bool) -> ProbeLine:
    if fault:
        return _make_failed_line(name, fault.reason)
    return ProbeLine(name, is_tried, "" if is_tried else "not tried yet")


def _make_failed_line(name: str, reason: str) -> ProbeLine:
    return ProbeLine(name, ok=False, reason=reason)


def _check_standby(state: HealthState) -> ProbeLine:
    if state.leading is None:
        return _make_failed_line("leader", "not known yet")
    # A standby does nothing that could be checked, so it is ready only behind a watcher that lives.
    if state.has_live_leader:
        return ProbeLine("leader", ok=True, reason="standby")
    return _make_failed_line("leader", "waiting for the Lease to be renewed or to expire")


def check_age(name: str, last: float | None, now: float, max_age: float) -> ProbeLine:
    """Check that something happened, and not too long ago."""
    if last is None:
        return _make_failed_line(name, "none yet")
    age = max(0.0, now - last)
    if age <= max_age:
        return ProbeLine(name, ok=True)
    return _make_failed_line(
        name, f"the last one was {age:.0f} s ago, and the limit is {max_age:.0f} s"
    )


def count_hosts(
    plan: Plan, targets: Iterable[str], accepted: Collection[str] = ()
) -> dict[tuple[str, str], int]:
    """Count hosts by target and state.

    The metric calls a kept host `held`. A host whose change waits for an approval is `declared`, if
    the plan has it at all. So is one with an `accepted` finding, which must raise no alert.
    """
    counts: dict[tuple[str, str], int] = {}
    for target in targets:
        if CAPABILITIES[target].hosts:
            states = [it.exposure for host, it in plan.statuses.items() if host not in accepted]
            declared = plan.hosts
        else:
            states = [status.dns for status in plan.statuses.values()]
            declared = {record.host for record in plan.records}
        counts[target, "declared"] = len(declared) - states.count(PlanState.KEPT)
        counts[target, "held"] = states.count(PlanState.KEPT)
        counts[target, "refused"] = states.count(PlanState.REFUSED)
    return counts
