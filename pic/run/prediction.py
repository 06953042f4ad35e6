"""Predicts what a run would read once its plan is deployed. No I/O."""

from collections.abc import Iterator
from dataclasses import replace

from pic.model.register import RegisterStatus
from pic.model.resources import LiveResource
from pic.model.writes import NO_WRITES, Writes
from pic.run.context import RunContext
from pic.targets import registry as targets

# No reading has this id, so a new host inherits nothing from another resource.
_UNUSED_ID = 2**31 - 1


def assume_deployed(context: RunContext) -> RunContext:
    """Return a context with the same plan, whose hosts and register are as that plan has them."""
    changes = context.changes
    if not (
        changes.written
        or changes.removed
        or changes.register
        or context.memory.writes.has_unconfirmed
    ):
        return context
    label = context.config.label
    snapshot = replace(context.snapshot, live=tuple(_predict_live_hosts(context)))
    if register := context.plan.register:
        credential_ids = snapshot.writes.get(label, NO_WRITES).credential_ids
        snapshot = replace(
            snapshot,
            registers={
                **(snapshot.registers or {}),
                label: replace(register, status=RegisterStatus.READ),
            },
            writes={label: Writes(credential_ids=credential_ids)},
            failures={},
            state=None,
        )
    return replace(context, snapshot=snapshot, changes=changes.filter_writes(lambda _: False))


def _predict_live_hosts(context: RunContext) -> Iterator[LiveResource]:
    changes = context.changes
    settings = context.settings
    target = targets.load_host_target(settings)
    former = (*changes.removed, *(change.live for change in changes.rewritten))
    ended = {live.identity for live in former}
    yield from (live for live in context.snapshot.live if live.identity not in ended)
    for change in changes.rewritten:
        yield target.predict_rewritten_resource(change.live, change.resource, settings)
    for resource in changes.created:
        yield target.predict_live_resource(resource, _UNUSED_ID, settings)
