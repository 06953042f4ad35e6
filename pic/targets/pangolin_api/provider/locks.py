"""Keeps in the state which version of a Secret each lock has, and under which id. No I/O.

Pangolin shows of a lock only its id, which each write changes. So a stamp holds for as long as the
id does. One in doubt names just the Secret: the lock stays pic's, and the next update writes it.
"""

from collections.abc import Iterator, Mapping

from pic.core.json_values import Raw, integer, mapping, text
from pic.model.access import LOCKS
from pic.model.plan import LOCK_IDS
from pic.model.secrets import Stamp

STAMPS = "locks"
Ids = Mapping[str, int]


def stamps(properties: Raw) -> dict[str, str]:
    """Return the stamp of each lock; an empty one removes it.

    Raises:
        MalformedError: They are no map.
    """
    return {lock: text(it) for lock, it in sorted(mapping(properties.get(STAMPS), STAMPS).items())}


def problems(value: object) -> Iterator[str]:
    """Yield what is wrong with the stamps, or raise a `MalformedError` if they are no map."""
    for lock, stamp in mapping(value, STAMPS).items():
        if lock not in LOCKS or not isinstance(stamp, str):
            yield f"{lock} is not an authentication method that refers to a version of a Secret"


def _stored_ids(state: Raw) -> dict[str, int | None]:
    return {lock: integer(it) for lock, it in mapping(state.get(LOCK_IDS), LOCK_IDS).items()}


def renewed(state: Raw, properties: Raw, live: Ids) -> frozenset[str]:
    """Return the locks of which nothing proves that they have the value that is asked for."""
    proven = stamps(refreshed(state, live))
    return frozenset(
        lock for lock, stamp in stamps(properties).items() if stamp and proven.get(lock) != stamp
    )


def refreshed(state: Raw, live: Ids) -> dict[str, object]:
    """Return what the state keeps of its locks, now that Pangolin has these."""
    stored_ids = _stored_ids(state)
    kept = {lock: stamp for lock, stamp in stamps(state).items() if stamp and lock in live}
    unchanged_ids = {lock: live[lock] for lock in kept if live[lock] == stored_ids.get(lock)}
    return _outputs(kept, unchanged_ids)


def written(properties: Raw, live: Ids) -> dict[str, object]:
    """Return what the state keeps of the locks of a resource that is as asked."""
    asked = stamps(properties)
    ids = {lock: live[lock] for lock in asked if asked[lock] and lock in live}
    return _outputs(asked, ids)


def unfinished(state: Raw, properties: Raw, new: Ids) -> dict[str, object]:
    """Return what the state keeps after a failure.

    Args:
        state: What it had before. What should have ended stays, so that the next run ends it.
        properties: What was asked for.
        new: The locks that were seen to be written, which a second attempt need not write again.
    """
    before = stamps(state)
    asked = stamps(properties)
    ids = {lock: it for lock, it in _stored_ids(state).items() if it is not None}
    old_stamps = {lock: stamp for lock, stamp in before.items() if stamp}
    written_stamps = {lock: asked[lock] for lock in new}
    return _outputs({**asked, **old_stamps, **written_stamps}, {**ids, **new})


def _outputs(lock_stamps: Mapping[str, str], ids: Ids) -> dict[str, object]:
    stored_stamps = {}
    for lock, stamp in lock_stamps.items():
        is_in_doubt = bool(stamp) and lock not in ids
        stored_stamps[lock] = Stamp.of(stamp).secret if is_in_doubt else stamp
    outputs: dict[str, object] = {}
    if stored_stamps:
        outputs[STAMPS] = stored_stamps
    if ids:
        outputs[LOCK_IDS] = dict(ids)
    return outputs
