"""Completes a situation from the engine's state, for every way to run the engine.

`pic up`, `pic preview`, `pic destroy` and a plain `pulumi up` all call `complete` before they
declare, so that they agree on what is ours and on what has to stay.
"""

from collections.abc import Iterator

from pic.backend.state import StackState
from pic.engine.prepare import (
    forced_updates,
    kept_resources,
    last_run,
    repair,
    state_memory,
    unread,
)
from pic.model.plan import LiveResource
from pic.planning.ownership import departures
from pic.run.situation import Situation, with_details, with_own_records


def needs_state(situation: Situation) -> bool:
    """Say whether the state may change what a run declares. Reading it takes time."""
    changes, is_marked = situation.changes, repair.is_marked(situation.settings)
    # Only the state proves a record without a marker whose address the register does not have.
    is_unclear = any(
        departures.is_unclear(record) or record.doubt or not (is_marked or record.ours)
        for record in situation.snapshot.records or ()
    )
    return (
        is_unclear
        or bool(changes.going)
        or any(it.removals for it in changes.parts)
        or situation.lacks_hosts
        or bool(unread.private_hosts(situation))
        or last_run.needs_state(situation, {})
        or forced_updates.needs_state(situation)
        # A program does not have the outputs, which show that the register lacks a bucket.
        or bool(changes.register)
    )


def complete(
    situation: Situation,
    state: StackState | None,
    *,
    remembers: bool = True,
    refreshes: bool = False,
    imports: bool = False,
) -> Situation:
    """Plan again with what only the state says is ours, and keep what must not be touched.

    The changes may differ afterwards, so the guard has to see them again.

    Args:
        situation: What the run has read and planned.
        state: None if the stack has no state.
        remembers: Whether the state stands in for a register that leaves a question open.
        refreshes: As for `kept_resources.withhold`.
        imports: Whether the run imports `repair.Strays`, for which it has to read them in full.

    Raises:
        RefusedError: The stack was renamed.
    """
    if remembers and state and last_run.needs_state(situation, state.outputs):
        situation = state_memory.with_state(situation, state, state.outputs)
    situation, state = with_own_records(situation, state), state or StackState()
    strays = repair.strays(situation.changes, state) if imports else ()
    # This plans again, so it has to come before the steps that edit the plan.
    situation = with_details(situation, (*strays, *_may_lose_block(situation, state)))
    situation = forced_updates.with_locks(situation, state)
    situation = kept_resources.withhold(situation, state, refreshes=refreshes)
    return forced_updates.with_repairs(situation, state)


def _may_lose_block(situation: Situation, state: StackState) -> Iterator[LiveResource]:
    """Yield the hosts in which the engine may find a block that the plan has not read.

    An import or a refresh brings a block from the dashboard into the state. The engine would then
    lift it, unless the guard has seen it too.
    """
    unblocked = {it.identity for it in state.resources.values() if not it.inputs.get("blockAccess")}
    planned = {it.key for it in situation.plan.resources if not it.spec.http.block_access}
    lives = situation.snapshot.live
    return (it for it in lives if it.key in planned and it.identity not in unblocked)
