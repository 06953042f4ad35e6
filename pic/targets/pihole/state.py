"""Finds the live DNS records that the engine's state accounts for. No I/O."""

from collections.abc import Sequence

from pic.backend.state import StackState
from pic.model.plan import Family, LiveRecord
from pic.targets.pihole import live


def own_records(
    state: StackState, records: Sequence[LiveRecord], *, marked: bool = True
) -> list[LiveRecord]:
    """Return our records. Where the marker leaves doubt, or there is none, the state decides."""
    declared = {(record.host, Family.of(record.ip)) for record in state.records.values()}
    return [
        it
        for it in live.judged(records, state.unmarked_hosts)
        if (it.ours and not it.doubt) or ((it.doubt or not marked) and it.key in declared)
    ]
