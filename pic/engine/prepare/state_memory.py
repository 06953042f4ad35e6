"""Reads from the engine's state what the register does not say, and plans again with it.

The state knows which objects the stack made, and it is where tenants cannot write.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pic.backend import obstacles
from pic.backend.state import StackState
from pic.core.errors import RefusedError
from pic.core.json_values import Raw
from pic.engine.outcome.events import owner_of
from pic.engine.prepare import register_copy
from pic.engine.prepare.last_run import serials
from pic.model.plan import record_id
from pic.model.published import Published
from pic.model.register import HostEntry, RecordEntry, StateMemory
from pic.run import situation as situations
from pic.run.situation import RunContext
from pic.snapshot import register

# This output is empty after a run in which the engine may have skipped or failed a step.
DIGEST = "digest"


def with_state(situation: RunContext, state: StackState, outputs: Raw) -> RunContext:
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
    situation, carried = register_copy.carried(situation, state)
    memory = StateMemory(
        tuple(_hosts(state, published)),
        tuple(_records(situation, state)),
        _written(outputs, state, situation.config.label),
        carried,
        frozenset(register_copy.moving(situation, state)),
    )
    situation = situations.with_memory(situation, memory)
    # The state has roles and users by their ids, and only now has the run read their names.
    read = situation.snapshot.published
    if read and read.members != published.members:
        return situations.with_memory(situation, replace(memory, hosts=tuple(_hosts(state, read))))
    return situation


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


def _records(situation: RunContext, state: StackState) -> Iterator[RecordEntry]:
    owners = {record_id(record): record.owners for record in situation.plan.records}
    for name, record in state.records.items():
        namespace = owners[name][0].namespace if owners.get(name) else ""
        yield RecordEntry(name, record.ip, namespace)
