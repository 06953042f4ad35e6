"""Measures a bucket of the register, and makes room in one that is nearly full. No I/O."""

from bisect import bisect_left
from collections.abc import Sequence

from pic.model import bucket_data
from pic.model.register import AnyEntry, Bucket, HostEntry, parse_time

# In bytes. Only namespaces with a small share of a bucket may fill it further.
SOFT_LIMIT = 900_000
# Room for the fields that any entry may gain: a login, a block, the time and cause of a removal.
_SPARE_BYTES = 100


def measure_bucket(entries: Sequence[AnyEntry]) -> int:
    """Return the bytes that a bucket with these entries needs."""
    reserved = _SPARE_BYTES * sum(not entry.gone for entry in entries)
    return bucket_data.count_bytes(bucket_data.serialise(Bucket(), entries)) + reserved


def select_fitting_memories(
    needed: Sequence[AnyEntry], memories: Sequence[HostEntry]
) -> Sequence[HostEntry]:
    """Return the entries of long removed hosts that fit beside the others. The oldest go first."""
    if not memories or measure_bucket([*needed, *memories]) <= SOFT_LIMIT:
        return memories
    newest_first = sorted(
        memories, key=lambda entry: (parse_time(entry.gone), entry.host), reverse=True
    )

    def overflows(last: int) -> bool:
        return measure_bucket([*needed, *newest_first[: last + 1]]) > SOFT_LIMIT

    return newest_first[: bisect_left(range(len(newest_first)), 1, key=overflows)]
