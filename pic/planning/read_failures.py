"""Says which targets a snapshot lacks, although the run was meant to read them."""

from collections.abc import Sequence

from pic.core.errors import PangolinError
from pic.model.read_failures import ReadFailure
from pic.model.snapshot import Snapshot
from pic.settings.parse import TargetName


def list_read_failures(
    snapshot: Snapshot, unread_lists: Sequence[str] = ()
) -> tuple[ReadFailure, ...]:
    """Return a read failure for each target that did not answer, or answered only in part.

    Args:
        snapshot: The data that the run has read.
        unread_lists: Why lists of Pangolin that a planned host needs were not read. A list that no
            host needs is no failure.
    """
    failures = [
        ReadFailure(str(name), failure.error) for name, failure in sorted(snapshot.unread.items())
    ]
    # Pangolin has answered with its list, but may have refused the details of some hosts.
    if not snapshot.hosts_unread and (published := snapshot.published):
        reasons = [reading.problem for reading in published.readings.values() if reading.problem]
        reasons += unread_lists
        if reasons:
            error = PangolinError(f"pic has not read all of Pangolin: {reasons[0]}")
            failures.insert(0, ReadFailure(str(TargetName.PANGOLIN_API), error, partly=True))
    return tuple(failures)
