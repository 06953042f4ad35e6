"""Reads from the engine's state the entries that the register lacks, and plans again with them.

The state can be trusted, because it has what the stack has made, and tenants cannot write to it.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pic.backend import obstacles
from pic.backend.state import StackState
from pic.core.errors import RefusedError
from pic.core.json_values import Raw
from pic.engine.outcome.events import load_urn_target
from pic.engine.prepare import register_copy
from pic.engine.prepare.last_run import parse_serials
from pic.model.published import Published
from pic.model.register import HostEntry, RecordEntry, StateMemory
from pic.model.resources import make_record_id
from pic.run import run_context
from pic.run.context import RunContext
from pic.snapshot import register

# This output is empty after a run in which the engine may have skipped or failed a step.
DIGEST = "digest"


def replan_with_state(context: RunContext, state: StackState, outputs: Raw) -> RunContext:
    """Plan again with the hosts, the records and the copy of the register in the state.

    Raises:
        RefusedError: The stack was renamed, and would take its own hosts for those of another one.
            Or its register cannot move.
    """
    ownership = context.config.ownership
    former = state.find_former_label(ownership.stack, ownership.earlier)
    if former and former in (context.snapshot.registers or {}):
        cause, remedy = obstacles.describe_rename(ownership.stack.partition(".")[2], former)
        raise RefusedError(f"{cause}: {remedy}. Nothing was changed.")
    published = context.snapshot.published or Published()
    context, carried = register_copy.recover_entries(context, state)
    memory = StateMemory(
        tuple(_build_host_entries(state, published)),
        tuple(_build_record_entries(context, state)),
        _find_written_serials(outputs, state, context.config.label),
        carried,
        moving=frozenset(register_copy.find_moving_buckets(context, state)),
        of_old_cluster=register_copy.find_old_cluster_buckets(context, state),
    )
    context = run_context.with_state_memory(context, memory)
    # The state has roles and users by their ids, and only now has the run read their names.
    read = context.snapshot.published
    if read and read.members != published.members:
        return run_context.with_state_memory(
            context, replace(memory, hosts=tuple(_build_host_entries(state, read)))
        )
    return context


def _find_written_serials(outputs: Raw, state: StackState, label: str) -> Mapping[str, int]:
    """Return the version of each ConfigMap of the register that the last run has really written."""
    planned = parse_serials(outputs)
    # After a complete run, the outputs count, since a refresh may have put an old backup into the
    # state. After `pulumi up --target`, they may be ahead of what was written.
    if outputs.get(DIGEST) != "":
        return planned
    copy = register.read(state.config_maps).get(label)
    buckets = copy.buckets if copy else {}
    return {
        digit: min(planned[digit], buckets[digit].serial) for digit in planned if digit in buckets
    }


def _build_host_entries(state: StackState, published: Published) -> Iterator[HostEntry]:
    for name, resource in state.resources.items():
        # The host comes from the resource's name, which nobody else can change. Its inputs may have
        # an edited or empty host after a refresh.
        host = name.partition("/")[0]
        yield load_urn_target(resource.urn).build_host_entry(host, resource, published)


def _build_record_entries(context: RunContext, state: StackState) -> Iterator[RecordEntry]:
    owners = {make_record_id(record): record.owners for record in context.plan.records}
    for name, record in state.records.items():
        namespace = owners[name][0].namespace if owners.get(name) else ""
        yield RecordEntry(name, record.ip, namespace)
