"""Answers whether the watcher is alive and ready, and serves its metrics.

The threads of the watcher report what happens. A response is computed from those reports alone, so
it is cheap and waits for no other system. All times are seconds of one clock that never goes back,
except for the Unix time of the last success.
"""

import threading
import time
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from http import HTTPStatus

from pic.core.errors import TargetError
from pic.model.notices import Notice, Reason, Verdict
from pic.model.plan import Plan
from pic.settings.parse import Settings
from pic.watch.runner import faults
from pic.watch.status import http_server, metrics, probes
from pic.watch.status.http_server import HttpPage, Pages
from pic.watch.status.metrics import HostValues, MetricValues
from pic.watch.status.probes import HealthState, MaxAges, ProbeLine

NO_PAGES: Pages = {}
EXPOSITION = "text/plain; version=0.0.4; charset=utf-8"


class Health:
    """Collects reports from all threads, and answers from them.

    Args:
        max_ages: How old the last sign of life may be.
        targets: The targets of the stack; each has a line in `/readyz`.
        version: The version of pic.
        clock: Seconds that never go back; the clock of every time in a report.
        wall: Returns Unix time.
    """

    def __init__(
        self,
        max_ages: MaxAges = probes.DEFAULT_MAX_AGES,
        targets: Iterable[str] = Settings().targets,
        version: str = "",
        *,
        clock: Callable[[], float] = time.monotonic,
        wall: Callable[[], float] = time.time,
    ) -> None:
        self._max_ages = max_ages
        self._clock = clock
        self._wall = wall
        self._targets = tuple(sorted(str(target) for target in targets))
        self._lock = threading.Lock()
        now = clock()
        self._state = HealthState(beat_at=now)
        self._values = MetricValues(version)
        self._sites_read_at = now

    def record_beat(self, now: float) -> None:
        """Report that the loop has begun another round."""
        with self._lock:
            self._state.beat_at = now

    def record_contact(self, now: float) -> None:
        """Report that the API server has answered."""
        with self._lock:
            self._state.contact_at = now

    def record_sync(self, kind: str, *, ok: bool) -> None:
        """Report whether the store has all objects of a kind."""
        with self._lock:
            self._state.synced[kind] = ok

    def record_leadership(self, *, yes: bool, obstacle: str = "") -> None:
        """Report whether this watcher leads; without an election it does.

        A standby drops the values that it had as the leader, because the new leader reports them.

        Args:
            yes: It holds the Lease.
            obstacle: Why it cannot get the Lease; empty if it has it, or saw another holder.
        """
        with self._lock:
            # What a watcher has found before it lost the Lease says nothing about today.
            if yes and not self._state.leading:
                self._state.failing = None
                self._state.unread = {}
                self._state.silent = {}
            elif not yes:
                self._state.oldest_change_at = None
                self._values = replace(
                    self._values,
                    hosts={},
                    notices={},
                    held={},
                    sites={},
                    live=HostValues(),
                    removals_refused=0,
                    last_success=None,
                )
            self._state.leading = yes
            self._state.obstacle = obstacle
            self._values.leader = yes

    def record_other_leader(self, *, is_live: bool) -> None:
        """Report whether another watcher has lately renewed the Lease."""
        with self._lock:
            self._state.has_live_leader = is_live

    def record_unread_targets(self, unread: Mapping[str, TargetError]) -> None:
        """Report which targets an evaluation could not read."""
        with self._lock:
            self._state.unread = {
                name: faults.make_unresponsive_fault(error) for name, error in unread.items()
            }

    def record_silent_targets(self, silent: Mapping[str, TargetError]) -> None:
        """Report which targets did not answer a ping."""
        with self._lock:
            self._state.silent = {
                name: faults.make_unresponsive_fault(error) for name, error in silent.items()
            }

    def record_oldest_change(self, oldest_change_at: float | None) -> None:
        """Report since when the oldest change waits for a run; None if no change waits."""
        with self._lock:
            self._state.oldest_change_at = oldest_change_at

    def record_run_start(self, now: float) -> None:
        """Report that a run starts."""
        with self._lock:
            self._state.run_started_at = self._state.checked_at = now

    def record_run_end(self, now: float, report: Mapping[str, object]) -> None:
        """Report how a run ended, or that an evaluation found nothing to do.

        Args:
            now: The current time.
            report: What `pic up --report` has written. A report without an exit code, as of a run
                that was killed, counts as an error.
        """
        outcome = metrics.classify_run(report.get("exitCode"), report.get("changed"))
        failing = faults.find_run_faults(report, self._targets)
        with self._lock:
            started_at = self._state.run_started_at
            self._state.run_started_at = None
            self._state.checked_at = now
            self._state.failing = failing
            self._state.is_refused = faults.is_refusal(report)
            values = self._values
            # A new map, since a scrape may be reading the old one.
            values.runs = {**values.runs, outcome: values.runs.get(outcome, 0) + 1}
            # Without a start it was an evaluation that found nothing to do. Those are not timed.
            if started_at is not None:
                values.durations = values.durations.with_duration(max(0.0, now - started_at))
            if isinstance(missed := report.get("unexpected"), list):
                values.unexpected += len(missed)
            if report.get("exitCode") == 0:
                values.last_success = self._wall()

    def record_evaluation(
        self,
        plan: Plan,
        notices: Sequence[Notice],
        refused: int = 0,
        accepted: Collection[str] = (),
    ) -> None:
        """Report a plan, its notices, the refused removals, and hosts with accepted findings."""
        unread = {read_failure.target for read_failure in plan.unread if not read_failure.partly}
        hosts = probes.count_hosts(plan, set(self._targets) - unread, accepted)
        counts = Counter(notice.reason.value for notice in notices)
        held = Counter(change.verdict.value for change in plan.held)
        if not unread:
            # Alerts can compare a 0. It is known only if every target was read.
            counts.update(dict.fromkeys((reason.value for reason in Reason), 0))
            held.update(dict.fromkeys((verdict.value for verdict in Verdict), 0))
        with self._lock:
            self._state.checked_at = self._clock()
            self._values = replace(
                self._values,
                hosts=hosts,
                notices=counts,
                held=held,
                removals_refused=None if unread and not refused else refused,
            )

    def record_site_states(self, online: Mapping[str, bool]) -> None:
        """Report whether each site is online, as Pangolin has just said it."""
        with self._lock:
            self._sites_read_at = self._clock()
            self._values.sites = online

    def record_host_values(self, live: HostValues) -> None:
        """Report the alarms, the hosts in error, and how far the audit has come."""
        with self._lock:
            self._values.live = live

    @property
    def values(self) -> MetricValues:
        """A copy of the current values of the metrics."""
        now = self._clock()
        with self._lock:
            since = self._state.oldest_change_at
            # A watcher that cannot read the cluster does not ask Pangolin either.
            is_recent = now - self._sites_read_at <= self._max_ages.run
            return replace(
                self._values,
                queue_age=0.0 if since is None else max(0.0, now - since),
                sites=self._values.sites if is_recent else {},
            )

    @property
    def causes(self) -> set[str]:
        """The causes that keep this leader from working, each as a message with its remedy."""
        with self._lock:
            return {fault.cause for fault in self._state.faults.values() if self._state.leading}

    def check_liveness(self) -> list[ProbeLine]:
        """Return the checks of liveness; if one fails, the process needs a restart."""
        # A restart helps only if this process hangs. It would not help an API server that is down.
        now = self._clock()
        with self._lock:
            return [probes.check_age("loop", self._state.beat_at, now, self._max_ages.beat)]

    def check_readiness(self) -> list[ProbeLine]:
        """Return the checks of readiness; if one fails, the stack may be out of date."""
        now = self._clock()
        with self._lock:
            return list(probes.check_readiness(self._state, now, self._max_ages, self._targets))


@contextmanager
def serve(address: tuple[str, int], health: Health, more: Pages = NO_PAGES) -> Iterator[int]:
    """Serve `/healthz`, `/readyz` and `/metrics` until the block ends, and yield the port.

    Args:
        address: Host and port; with port 0 the system chooses a free one.
        health: Answers the requests.
        more: Further pages by path.

    Raises:
        SettingsError: The address cannot be used.
    """
    collectors = metrics.build_registry(lambda: health.values)
    pages: Pages = {
        **more,
        "/healthz": lambda: _build_probe_page(health.check_liveness()),
        "/readyz": lambda: _build_probe_page(health.check_readiness()),
        "/metrics": lambda: HttpPage(
            HTTPStatus.OK, metrics.render_exposition(collectors), EXPOSITION
        ),
    }
    with http_server.serve(address, pages) as port:
        yield port


def _build_probe_page(checks: Sequence[ProbeLine]) -> HttpPage:
    ok = all(check.ok for check in checks)
    body = "".join(f"{check}\n" for check in checks).encode()
    return HttpPage(HTTPStatus.OK if ok else HTTPStatus.SERVICE_UNAVAILABLE, body)
