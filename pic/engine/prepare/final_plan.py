"""Makes the plan of a run final, with the state of its stack.

`pic up`, `pic preview`, a plain `pulumi up` and the component all make a `FinalPlan`. The question
at the terminal, the report and the engine take only that value, so they all see the same changes.
"""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from enum import Enum

from pic.backend.state import StackState
from pic.core.errors import RefusedError
from pic.engine.prepare import (
    credential_ids,
    kept_resources,
    last_run,
    register_copy,
    repair,
    state_memory,
    unread_register,
)
from pic.model.resources import LiveResource
from pic.planning.guard import refusals as guard
from pic.run.context import RunContext
from pic.run.run_context import (
    confirm_missing_resources,
    read_host_settings,
    replan_protection_only,
    with_own_records,
)


class RunMode(Enum):
    """A way to run the engine.

    PIC: pic drives it, and can add a pass that refreshes or imports.
    PULUMI: Plain Pulumi runs pic's program once.
    REFRESHING: The same, and it may refresh everything.
    COMPONENT: A user's program runs once, and has no hook before a deletion.
    """

    PIC = "pic"
    PULUMI = "pulumi"
    REFRESHING = "refreshing"
    COMPONENT = "component"

    @property
    def is_plain(self) -> bool:
        """Whether Pulumi runs pic's program. The stack exists then, even if pic finds no state."""
        return self in (RunMode.PULUMI, RunMode.REFRESHING)


@dataclass(frozen=True, init=False, eq=False, repr=False)
class FinalPlan:
    """A plan that is completed from the state, with the guard's decision on it.

    The constructor asks the guard, and takes no decision from its caller. So no final plan has
    skipped the guard, and `dataclasses.replace` cannot make one.

    Attributes:
        context: The snapshot of the run, with the plan to deploy.
        requested: The context with all changes that the sources ask for. It differs from `context`
            only if `protects_only` is true.
        state: The state that the plan was made with; an empty state without `has_state`.
        is_refused: Whether the guard refuses the requested changes as a whole.
        protects_only: Whether a refused run still deploys changes that keep visitors out.
            Any other refused plan is only for previews.
    """

    context: RunContext
    requested: RunContext
    state: StackState
    has_state: bool
    is_refused: bool
    protects_only: bool

    def __init__(self, context: RunContext, state: StackState | None, mode: RunMode) -> None:
        """Complete a plan from the state, and ask the guard about the result. This writes nothing.

        Args:
            context: The snapshot and the plan of the run.
            state: None if the stack does not exist yet, or if plain Pulumi cannot read it.
            mode: Who runs the engine.

        Raises:
            RefusedError: The stack was renamed, its register cannot move, or neither the register
                nor the state was read.
        """
        context = _with_memory(context, state, mode)
        if state:
            context = confirm_missing_resources(context, state)
        requested = _fit_to_state(context, state, mode)
        protecting = None
        if guard.may_add_protection(requested.changes, requested.settings):
            protecting = _plan_protection_only(context, state, mode)
        # A frozen dataclass rejects assignments, also in its constructor.
        vars(self).update(
            context=protecting or requested,
            requested=requested,
            state=state or StackState(is_unread=mode.is_plain),
            has_state=state is not None,
            is_refused=bool(guard.list_refusals(requested.changes, requested.settings)),
            protects_only=protecting is not None,
        )

    @property
    def may_deploy(self) -> bool:
        """Whether the guard lets the engine write this plan."""
        return not self.is_refused or self.protects_only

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
        if not self.is_refused:
            return
        closed = sorted(self.context.changes.names.intersection(done))
        try:
            guard.check_run(self.requested.changes, self.requested.settings, closed=closed)
        except RefusedError as error:
            if not self.context.kept_register:
                raise
            message = f"{error}\n{unread_register.NO_APPROVAL}"
            raise RefusedError(message, digest=error.digest, remedy=error.remedy) from error


def _plan_protection_only(
    context: RunContext, state: StackState | None, mode: RunMode
) -> RunContext | None:
    """Return the context with only the changes that keep visitors out; None if there are none."""
    protecting = _fit_to_state(replan_protection_only(context), state, mode)
    if state and mode is RunMode.PIC:
        # In the other modes the program fails, after which the engine deletes nothing.
        protecting = kept_resources.with_unplanned(protecting, state)
    return protecting if protecting.changes else None


def _with_memory(context: RunContext, state: StackState | None, mode: RunMode) -> RunContext:
    """Let the state stand in for a register that is unread, lost or stale."""
    is_unread = unread_register.is_unread(context)
    if state is None:
        if is_unread and mode.is_plain:
            raise unread_register.make_refusal_error(context.settings)
        return context
    if is_unread:
        context = unread_register.with_kept_register(context, state)
    if last_run.is_register_incomplete(context, state.outputs):
        return state_memory.replan_with_state(context, state, state.outputs)
    return context


def _fit_to_state(context: RunContext, state: StackState | None, mode: RunMode) -> RunContext:
    """Fit a plan to the engine, which compares it with the state and not with live resources."""
    if state is None and mode.is_plain:
        return kept_resources.without_unread(context, StackState())
    context = with_own_records(context, state)
    state = kept_resources.drop_old_names(context, state or StackState())
    if context.settings.migrates:
        # The stack moves from the operator to the API, and first drops the operator's objects from
        # its state. So they must not count here.
        objects = state.objects
        others = {name: stored for name, stored in state.resources.items() if name not in objects}
        state = replace(state, resources=others)
    # This plans again, so it has to come before the steps that edit the plan.
    untracked = repair.find_untracked_hosts(context.changes, state)
    context = read_host_settings(
        context, (*untracked, *_find_hosts_that_may_lose_block(context, state))
    )
    # This computes the changes again. So it has to come before the steps that take hosts out of
    # the plan, or it would count those hosts as removed.
    context = credential_ids.with_credentials(context, state)
    if unread_register.is_unread(context):
        context = unread_register.without_inferred(context, state)
    refreshes = mode is RunMode.REFRESHING
    context = kept_resources.with_kept_resources(context, state, refreshes=refreshes)
    context = replace(
        context,
        reported_warnings=last_run.parse_reported_warnings(state.outputs),
        unlabelled_buckets=register_copy.find_unlabelled_buckets(context, state),
    )
    return _with_untracked(context, state, mode)


def _with_untracked(context: RunContext, state: StackState, mode: RunMode) -> RunContext:
    """Plan to import each removed resource that the state lacks, so that it can be deleted."""
    untracked = repair.Untracked.from_changes(context.changes, state, context.settings)
    if not untracked or mode is RunMode.PIC:
        return context  # `pic up` imports them first, in a pass of its own.
    # This run imports them, and the next one deletes them.
    config = replace(context.config, remarks=(*context.config.remarks, *untracked.make_notices()))
    return replace(context, config=config, plan=untracked.plan_imports(context.plan, state))


def _find_hosts_that_may_lose_block(
    context: RunContext, state: StackState
) -> Iterator[LiveResource]:
    """Yield the hosts that pic has to read in detail, in case someone has blocked them.

    An import or a refresh would bring such a block into the state. If the plan does not have it,
    the engine would lift it without an approval.
    """
    unblocked = {
        stored.identity
        for stored in state.resources.values()
        if not stored.inputs.get("blockAccess")
    }
    planned = {
        resource.key for resource in context.plan.resources if not resource.spec.http.block_access
    }
    lives = context.snapshot.live
    return (live for live in lives if live.key in planned and live.identity not in unblocked)
