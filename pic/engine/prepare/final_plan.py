"""Makes the plan of a run final, with the state of its stack.

`pic up`, `pic preview`, a plain `pulumi up` and the component all call `finalize`. The question at
the terminal, the report and the engine take only its result, so they all see the same changes.
"""

from collections.abc import Collection, Iterator
from dataclasses import field, fields, replace
from enum import Enum
from typing import assert_never

from pic.backend.state import StackState
from pic.core.errors import RefusedError
from pic.core.frozen import frozen
from pic.engine.prepare import (
    forced_updates,
    kept_resources,
    last_run,
    repair,
    state_memory,
    unread_register,
)
from pic.model.plan import LiveResource
from pic.planning.guard import refusals as guard
from pic.planning.ownership import registering
from pic.run.situation import RunContext, only_closings, with_details, with_own_records


class RunMode(Enum):
    """A way to run the engine.

    PIC: pic drives it, and can add a pass that refreshes or imports.
    PULUMI: Plain Pulumi runs pic's program once, after a refresh of everything.
    COMPONENT: A user's program runs once, and has no hook before a deletion.
    """

    PIC = "pic"
    PULUMI = "pulumi"
    COMPONENT = "component"


@frozen
class FinalPlan(RunContext):
    """A situation that includes what the state knows, and is not planned again.

    Attributes:
        state: The state that it was planned with; an empty one without `has_state`.
        refused: What the sources ask for, if the guard refuses that as a whole.
        only_closes: Whether this is the plan of a refused run that still blocks hosts, or gives
            them their first login. Any other refused plan is only for previews.
    """

    state: StackState = field(default_factory=StackState, repr=False)
    has_state: bool = False
    refused: RunContext | None = None
    only_closes: bool = False

    @classmethod
    def of(cls, situation: RunContext, state: StackState | None) -> "FinalPlan":
        """Take a situation as it is: for a destroy, or the preview of a refused run."""
        values = {it.name: getattr(situation, it.name) for it in fields(RunContext)}
        return cls(**values, state=state or StackState(), has_state=state is not None)

    @property
    def requested(self) -> RunContext:
        """What a review shows: the changes that the sources ask for, refused or not."""
        return self.refused or self

    @property
    def may_deploy(self) -> bool:
        """Whether the guard lets the engine write this plan."""
        return self.refused is None or self.only_closes

    def is_based_on(self, state: StackState | None) -> bool:
        """Say whether the state is still the one that this plan was made with."""
        if state is None:
            return not self.has_state
        return self.has_state and state == self.state and state.inputs == self.state.inputs

    def raise_refusal(self, done: Collection[str] = ()) -> None:
        """Raise the guard's `RefusedError`, if there is one.

        Args:
            done: The hosts that the engine has written.
        """
        if self.refused is None:
            return
        closed = sorted(self.changes.names.intersection(done))
        try:
            guard.check(self.refused.changes, self.refused.settings, closed=closed)
        except RefusedError as error:
            if not self.kept_register:
                raise
            message = f"{error}\n{unread_register.NO_APPROVAL}"
            raise RefusedError(message, digest=error.digest, remedy=error.remedy) from error


def finalize(situation: RunContext, state: StackState | None, way: RunMode) -> FinalPlan:
    """Complete a plan from the state, and ask the guard about the result. This writes nothing.

    Args:
        situation: What the run has read and planned.
        state: None if the stack does not exist yet, or if plain Pulumi's program cannot read it.
        way: Who runs the engine.

    Raises:
        RefusedError: The stack was renamed, its register cannot move, or neither the register nor
            the state was read.
    """
    situation = _with_memory(situation, state, way)
    requested = _fitted(situation, state, way)
    if not guard.refusals_of(requested.changes, requested.settings):
        return FinalPlan.of(requested, state)
    if guard.allows_closings(requested.changes, requested.settings):
        closings = _fitted(only_closings(situation), state, way)
        if state and way is RunMode.PIC:
            # In the other ways the program fails, after which the engine deletes nothing.
            closings = kept_resources.with_unplanned(closings, state)
        if closings.changes:
            return replace(FinalPlan.of(closings, state), refused=requested, only_closes=True)
    return replace(FinalPlan.of(requested, state), refused=requested)


def _with_memory(situation: RunContext, state: StackState | None, way: RunMode) -> RunContext:
    """Let the state stand in for a register that is unread, lost or stale."""
    is_unread = unread_register.is_unread(situation)
    if state is None:
        if is_unread and way is RunMode.PULUMI:
            raise unread_register.refusal(situation.settings)
        return situation
    if is_unread:
        situation = unread_register.kept(situation, state)
    if last_run.register_has_gaps(situation, state.outputs):
        return state_memory.with_state(situation, state, state.outputs)
    return situation


def _fitted(situation: RunContext, state: StackState | None, way: RunMode) -> RunContext:
    """Fit a plan to the engine, which compares it with the state and not with what is live."""
    if state is None and way is RunMode.PULUMI:
        # A stack that runs a program exists. Its state is unread, which is not empty.
        return kept_resources.without_unread(situation, StackState())
    situation = with_own_records(situation, state)
    state = state or StackState()
    if situation.settings.migrates:
        # The engine forgets the operator's objects before its first pass.
        published = {name: it for name, it in state.resources.items() if it.published}
        state = replace(state, resources=published)
    # This plans again, so it has to come before the steps that edit the plan.
    strays = repair.strays(situation.changes, state)
    situation = with_details(situation, (*strays, *_may_lose_block(situation, state)))
    # This compares again, and would count a host as removed that an edit has left out.
    situation = forced_updates.with_locks(situation, state)
    if unread_register.is_unread(situation):
        situation = unread_register.without_inferred(situation, state)
    situation = kept_resources.withhold(situation, state, refreshes=way is RunMode.PULUMI)
    situation = forced_updates.with_repairs(situation, state)
    if way is not RunMode.PULUMI:
        situation = replace(situation, reported_warnings=last_run.reported_warnings(state.outputs))
    return _with_strays(situation, state, way)


def _with_strays(situation: RunContext, state: StackState, way: RunMode) -> RunContext:
    """Provide for what has to go, and which the engine cannot delete since the state lacks it."""
    strays = repair.Strays.of(situation.changes, state, situation.settings)
    if not strays:
        return situation
    match way:
        case RunMode.PIC:
            # A pass of its own imports them first.
            return situation
        case RunMode.COMPONENT:
            # This run imports them, and the next one deletes them.
            return replace(situation, plan=strays.imported_by(situation.plan, state))
        case RunMode.PULUMI:
            # They stay until `pic up` runs.
            remarks = (*situation.config.remarks, *strays.notices())
            stored = situation.memory.stored
            plan = registering.with_records_left(situation.plan, stored, strays.records)
            return replace(situation, config=replace(situation.config, remarks=remarks), plan=plan)
        case _:
            assert_never(way)


def _may_lose_block(situation: RunContext, state: StackState) -> Iterator[LiveResource]:
    """Yield the hosts in which the engine may find a block that the plan has not read.

    An import or a refresh brings a block from the dashboard into the state. The engine would then
    lift it, unless the guard has seen it too.
    """
    unblocked = {it.identity for it in state.resources.values() if not it.inputs.get("blockAccess")}
    planned = {it.key for it in situation.plan.resources if not it.spec.http.block_access}
    lives = situation.snapshot.live
    return (it for it in lives if it.key in planned and it.identity not in unblocked)
