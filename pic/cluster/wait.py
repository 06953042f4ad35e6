"""Waits until our PangolinResources are ready, or until a deadline."""

from collections.abc import Callable, Collection
from dataclasses import dataclass, field

from pic.cluster import status
from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusReport, StatusRow
from pic.core.clock import Clock
from pic.core.errors import ClusterError, PicError, TargetError

# The seconds between two listings grow, because a few objects are ready soon and many take longer.
FIRST_PAUSE, LONGEST_PAUSE, GROWTH = 1.0, 10.0, 1.5


def wait_for(
    read: Callable[[], StatusReport],
    keys: Collection[tuple[str, str]],
    deadline_seconds: float,
    clock: Clock,
) -> StatusReport:
    """Wait until objects are ready or the deadline is over, and return their last state.

    An error of the operator does not end the wait, because operators retry. A cluster that does
    not answer for a while does not end it either. Both are reported at once.

    Args:
        read: Returns the present state of all objects.
        keys: The namespaces and names of the objects to wait for.
        deadline_seconds: How long to wait; 0 reads once.
        clock: Passes the time and takes the progress.

    Raises:
        PicError: The first or the last reading failed.
    """
    # An error at the first reading is raised at once: nothing is known about the objects yet.
    wait = _Wait(read, keys, clock)
    end, pause = clock.now() + deadline_seconds, FIRST_PAUSE
    report = wait.poll()
    while not report.is_ready and (remaining := end - clock.now()) > 0:
        clock.sleep(min(pause, remaining))
        pause = min(pause * GROWTH, LONGEST_PAUSE)
        report = wait.poll_again(report)
    # After a failed listing, the last report may be out of date.
    if wait.error:
        raise wait.error
    return report


@dataclass(slots=True)
class _Wait:
    """One wait: what it has reported already, and the error of its last listing."""

    read: Callable[[], StatusReport]
    keys: Collection[tuple[str, str]]
    clock: Clock
    error: PicError | None = None
    counts: str = ""
    failing: set[StatusRow] = field(default_factory=set)

    def poll(self) -> StatusReport:
        report = status.select_rows(self.read(), self.keys)
        self._tell_changes(report)
        return report

    def poll_again(self, last: StatusReport) -> StatusReport:
        """List the objects again; if that fails, keep the last report and remember the error."""
        try:
            report = self.poll()
        except (ClusterError, TargetError) as error:
            self.error = error
            self.clock.tell(str(error))
            return last
        self.error = None
        return report

    def _tell_changes(self, report: StatusReport) -> None:
        # An error that went away and came back is reported again.
        failing = {row for row in report.rows if row.readiness is ReadyState.ERROR}
        for row in sorted(failing - self.failing, key=lambda row: row.order):
            name = "/".join(row.key)
            self.clock.tell(f"{row.host or name} ({name}): {status.short_line(row.message)}")
        if (counts := status.counts_line(report)) != self.counts:
            (self.clock.progress or self.clock.tell)(counts)
        self.counts, self.failing = counts, failing
