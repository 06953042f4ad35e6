"""Says which targets a snapshot lacks, although the run was meant to read them."""

from collections.abc import Iterator, Sequence

from pic.core.errors import PangolinError
from pic.model.notices import Notice
from pic.model.plan import Gap, Snapshot
from pic.settings.parse import TargetName


def of(snapshot: Snapshot, notices: Sequence[Notice] = ()) -> tuple[Gap, ...]:
    """Return the gaps of a snapshot; the notices of its plan say which lists a host needs."""
    return tuple(_gaps(snapshot, notices))


def _gaps(snapshot: Snapshot, notices: Sequence[Notice]) -> Iterator[Gap]:
    if not snapshot.silent and (published := snapshot.published):
        # A list that no host of this stack needs is not missed.
        needed = (it.unread for it in notices if it.unread)
        problems = (it.problem for it in published.readings.values() if it.problem)
        if why := next(iter((*problems, *needed)), ""):
            error = PangolinError(f"pic has not read all of Pangolin: {why}")
            yield Gap(str(TargetName.PANGOLIN_API), error, partly=True)
    for target, unread in sorted(snapshot.unread.items()):
        yield Gap(str(target), unread.error)
