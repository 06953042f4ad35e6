"""Reads from the engine's state what the register does not say, and plans again with it.

The state knows which objects the stack made, and it is where tenants cannot write. Reading it takes
time, so pic reads it only where the register leaves a question open.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pic.backend import obstacles
from pic.backend.state import StackState
from pic.core.errors import RefusedError
from pic.core.json_values import Raw, integer, mapping
from pic.engine import carrying
from pic.engine.outcome import owner_of
from pic.model.plan import record_id
from pic.model.published import Published
from pic.model.register import HostEntry, RecordEntry, RegisterStatus, StateMemory
from pic.planning.ownership.memory import OwnerKind
from pic.run import situation as situations
from pic.run.situation import Situation
from pic.snapshot import register

OUTPUT = "register"
# This output is empty after a run in which the engine may have skipped or failed a step.
DIGEST = "digest"
_DOUBTFUL = frozenset({OwnerKind.STRANGER, OwnerKind.FOREIGN})


def needs_state(situation: Situation, outputs: Raw) -> bool:
    """Say whether the register leaves open what is ours, so that the state has to say it."""
    snapshot = situation.snapshot
    memory = situation.memory
    stored = memory.stored
    written = serials(outputs)
    if stored.status is RegisterStatus.FORBIDDEN and written:
        return True
    if stored.status is RegisterStatus.ABSENT or stored.unreadable:
        return True
    if any(
        digit not in stored.buckets or stored.buckets[digit].serial < serial
        for digit, serial in written.items()
    ):
        return True
    entries = stored.records
    for record in snapshot.records or ():
        entry = entries.get(record_id(record)) if record.ours else None
        if (record.ours and record.doubt) or (entry and entry.gone):
            return True
    unknown = (live for live in snapshot.live if live.managed and live.key not in memory.hosts)
    return any(memory.kind_of(live) in _DOUBTFUL for live in unknown)


def with_state(situation: Situation, state: StackState, outputs: Raw) -> Situation:
    """Plan again with what the state knows.

    Raises:
        RefusedError: The stack was renamed, and would take its own hosts for those of another one.
            Or its register cannot move.
    """
    ownership = situation.config.ownership
    former = state.former_label(ownership.stack, ownership.earlier)
    if former and former in (situation.snapshot.registers or {}):
        cause, remedy = obstacles.renamed(ownership.stack.partition(".")[2], former)
        raise RefusedError(f"{cause}: {remedy}. Nothing was changed.")
    published = situation.snapshot.published or Published()
    situation, carried = carrying.carried(situation, state)
    memory = StateMemory(
        tuple(_hosts(state, published)),
        tuple(_records(situation, state)),
        _written(outputs, state, situation.config.label),
        carried,
        frozenset(carrying.moving(situation, state)),
    )
    situation = situations.with_memory(situation, memory)
    # The state has roles and users by their ids, and only now has the run read their names.
    read = situation.snapshot.published
    if read and read.members != published.members:
        return situations.with_memory(situation, replace(memory, hosts=tuple(_hosts(state, read))))
    return situation


def serials(outputs: Raw) -> Mapping[str, int]:
    """Return the serial of each bucket that the last deployment wrote, by its digit."""
    written = mapping(outputs.get(OUTPUT) or {}, OUTPUT)
    return {digit: integer(written[digit]) or 0 for digit in written}


def _written(outputs: Raw, state: StackState, label: str) -> Mapping[str, int]:
    """Return the serials without those that a run has only planned, as under `--target`."""
    planned = serials(outputs)
    # Otherwise the outputs count, since a refresh copies a restored backup into the state.
    if outputs.get(DIGEST) != "":
        return planned
    copy = register.read(state.config_maps).get(label)
    buckets = copy.buckets if copy else {}
    return {it: min(planned[it], buckets[it].serial) for it in planned if it in buckets}


def _hosts(state: StackState, published: Published) -> Iterator[HostEntry]:
    for name, resource in state.resources.items():
        # A refresh may have read an object whose host someone edited, or removed: the register has
        # a key for each host, and the API server refuses an empty one. The name stays.
        host = name.partition("/")[0]
        yield owner_of(resource.urn).remember(host, resource, published)


def _records(situation: Situation, state: StackState) -> Iterator[RecordEntry]:
    owners = {record_id(record): record.owners for record in situation.plan.records}
    for name, record in state.records.items():
        namespace = owners[name][0].namespace if owners.get(name) else ""
        yield RecordEntry(name, record.ip, namespace)
