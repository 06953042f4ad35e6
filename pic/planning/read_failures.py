"""Says which targets a snapshot lacks, although the run was meant to read them."""

from collections.abc import Iterator, Sequence

from pic.core.errors import PangolinError
from pic.model.plan import ReadFailure, Snapshot
from pic.settings.parse import TargetName


def of(snapshot: Snapshot, unread_lists: Sequence[str] = ()) -> tuple[ReadFailure, ...]:
    """Return the targets that were not read, or only in part."""
    return tuple(_failures(snapshot, unread_lists))


def _failures(snapshot: Snapshot, unread_lists: Sequence[str]) -> Iterator[ReadFailure]:
    if not snapshot.silent and (published := snapshot.published):
        # A list that no host of this stack needs is not missed.
        problems = (it.problem for it in published.readings.values() if it.problem)
        if why := next(iter((*problems, *unread_lists)), ""):
            error = PangolinError(f"pic has not read all of Pangolin: {why}")
            yield ReadFailure(str(TargetName.PANGOLIN_API), error, partly=True)
    for target, unread in sorted(snapshot.unread.items()):
        yield ReadFailure(str(target), unread.error)
