"""Protects a register that pic may not list: no run deletes or overwrites it.

The state has a copy of the register. A deployment plans with that copy, and declares it unchanged,
so that the engine writes nothing. If the state cannot be read either, pic refuses the run.
"""

from collections.abc import Sequence
from dataclasses import replace

from pic.backend.state import StackState
from pic.core.errors import RefusedError
from pic.model import names
from pic.model.ingress import Owner
from pic.model.resources import make_record_id
from pic.run.context import RunContext
from pic.settings.kinds import choose_register_namespace
from pic.settings.parse import Settings
from pic.snapshot import register
from pic.targets.base.interface import Declaration

NO_APPROVAL = (
    "pic accepts no approval until it may list the ConfigMaps of its register (docs/permissions.md)"
)


def is_unread(context: RunContext) -> bool:
    """Say whether the settings name a register that the run was not allowed to list."""
    return context.snapshot.registers is None and bool(choose_register_namespace(context.settings))


def with_kept_register(context: RunContext, state: StackState) -> RunContext:
    """Return a context that declares the ConfigMaps of the register as the state has them."""
    declarations = tuple(
        # A refresh may bring newer entries into the state after pic has read it.
        Declaration(names.make_bucket_name(digit), inputs, ignored=("data",))
        for digit, inputs in zip(state.buckets, state.config_maps, strict=True)
    )
    if not declarations:
        return context
    # Only the register records an approval. Without it, the next run would take the change back,
    # and the digest would work again.
    config = replace(context.config, settings=replace(context.settings, acknowledge=""))
    return replace(context, config=config, kept_register=declarations)


def without_inferred(context: RunContext, state: StackState) -> RunContext:
    """Leave out of the plan each host and record that pic knows only by its marker.

    Its owner is a guess, and only the register can note that. If it were in the state, later runs
    would take the guess for a fact.
    """
    plan = context.plan
    memory = context.memory
    changes = context.changes
    # What the state has must stay, or the engine would delete it. A host to write may need a block.
    needed = {*state.resources, *state.records, *(resource.host for resource in changes.written)}

    def is_left_out(name: str, owners: Sequence[Owner]) -> bool:
        return not owners and name not in needed and memory.is_inferred(name)

    resources = tuple(
        resource for resource in plan.resources if not is_left_out(resource.host, resource.owners)
    )
    records = tuple(
        record for record in plan.records if not is_left_out(make_record_id(record), record.owners)
    )
    updated = tuple(change for change in changes.records.updated if change.record in records)
    return replace(
        context,
        plan=replace(plan, resources=resources, records=records),
        changes=replace(changes, records=replace(changes.records, updated=updated)),
    )


def compute_due_serials(declarations: Sequence[Declaration]) -> dict[str, int]:
    """Return the version numbers that the register's ConfigMaps would have after a write.

    The run exports these, although it writes no register. Once pic may list the register again, it
    therefore finds it out of date, and adds from the state what was deployed meanwhile.
    """
    copies = register.read([declaration.inputs for declaration in declarations]).values()
    return {digit: bucket.serial + 1 for copy in copies for digit, bucket in copy.buckets.items()}


def make_refusal_error(settings: Settings) -> RefusedError:
    """Return the error for a run that would delete the register."""
    return RefusedError(
        f"pic may not list ConfigMaps in namespace {choose_register_namespace(settings)},"
        " and does not delete a register that it has not read. Nothing was changed."
        " Grant that permission (docs/permissions.md), and run again."
    )
