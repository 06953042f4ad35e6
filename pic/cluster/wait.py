"""Waits until our PangolinResources are ready, or until a deadline."""

from collections.abc import Callable, Collection

from pic.cluster import status
from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusReport
from pic.core.clock import Clock
from pic.core.errors import ClusterError, TargetError

# The seconds between two listings grow, because a few objects are ready soon and many take longer.
FIRST_PAUSE = 1.0
LONGEST_PAUSE = 10.0
GROWTH = 1.5


def wait_until_ready(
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
    end = clock.now() + deadline_seconds
    pause = FIRST_PAUSE
    # An error at the first reading is raised at once: nothing is known about the objects yet.
    report = status.select_rows(read(), keys)
    failure = None
    _report_changes(None, report, clock)
    while not report.is_ready and (remaining := end - clock.now()) > 0:
        clock.sleep(min(pause, remaining))
        pause = min(pause * GROWTH, LONGEST_PAUSE)
        try:
            last = report
            report = status.select_rows(read(), keys)
            failure = None
        except (ClusterError, TargetError) as error:
            failure = error
            clock.tell(str(error))
        else:
            _report_changes(last, report, clock)
    # After a failed listing, the last report may be out of date.
    if failure:
        raise failure
    return report


def _report_changes(last: StatusReport | None, report: StatusReport, clock: Clock) -> None:
    # An error that went away and came back is reported again.
    told = set(last.rows if last else ())
    for row in report.rows:
        if row.readiness is ReadyState.ERROR and row not in told:
            name = "/".join(row.key)
            clock.tell(f"{row.host or name} ({name}): {status.format_short_line(row.message)}")
    counts = status.format_counts(report)
    if last is None or counts != status.format_counts(last):
        (clock.progress or clock.tell)(counts)
