"""Drives the engine through one run: guards it, keeps it short, and heals interrupted runs.

If nothing has to be done, there is no pass, and Pulumi is not even imported.
"""

from collections.abc import Collection
from dataclasses import replace

from pic.backend import history, location
from pic.backend.state import StackState
from pic.core.errors import EngineError
from pic.core.json_values import Raw
from pic.engine.declare import scope
from pic.engine.drive import migration
from pic.engine.drive.destruction import Destruction, full_removal
from pic.engine.drive.engine import Engine
from pic.engine.drive.passes import (
    Passes,
    Tell,
    import_ahead,
    preview,
    result_of,
)
from pic.engine.outcome.events import DeployResult
from pic.engine.prepare import final_plan, last_run, state_memory, unread
from pic.engine.prepare.last_run import unchanged
from pic.model.plan import Plan
from pic.planning.guard import refusals as guard
from pic.planning.guard.refusals import UP_AGAIN
from pic.run import failing
from pic.run.situation import Situation
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT, short_name

__all__ = ["UP_AGAIN", "destroy", "full_removal", "preview", "unchanged", "up"]

DESTROY_AGAIN = "pic destroy --acknowledge {}"


def up(
    engine: Engine,
    situation: Situation,
    tell: Tell,
    *,
    full: bool = False,
    warn: Tell | None = None,
) -> DeployResult:
    """Make the cluster and the targets match the plan.

    Args:
        engine: The engine of the stack.
        situation: What the run has read.
        tell: Gets the progress.
        full: Whether the engine gets all resources, however few differ.
        warn: Gets each problem that does not fail the run. By default, `tell` gets those too.

    Raises:
        PicError: The guard refuses, the stack is locked, or the engine cannot do its work.
    """
    warn = warn or tell
    engine.obstacles().refuse(engine.stack)
    guard.check(situation.changes, situation.settings, UP_AGAIN)
    with engine.exclusive():
        outputs = engine.outputs()
        state, situation = _remembering(engine, situation, outputs)
        full = full or last_run.is_due(situation, outputs or {})
        if outputs is not None and not full and unchanged(situation, outputs):
            return last_run.end_idle(situation, outputs, warn)
        if outputs and scope.is_large(situation):
            _ = engine.version
        import_ahead()
        if outputs is None:
            engine.create()
        # An interrupted first run leaves resources, but no outputs.
        if state is None:
            state = StackState() if outputs is None else engine.state()
        state.obstacles.refuse(engine.stack)
        state = migration.released(engine, situation, state, tell)
        try:
            # `_remembering` has merged the state already, for the check for changes.
            complete = final_plan.complete(
                situation, None if outputs is None else state, remembers=False, imports=True
            )
            guard.check(complete.changes, complete.settings, UP_AGAIN)
            result = _recorded(Passes(engine, complete, tell, full), state, outputs or {})
        finally:
            _prune(engine, situation.settings, warn)
        if state.pending and not result.failures and not result.error:
            _drop_pending(engine, warn)
        return result


def _recorded(passes: Passes, state: StackState, outputs: Raw) -> DeployResult:
    """Run the passes between the two updates of the record of writes."""
    situation = replace(passes.situation, reported_warnings=last_run.reported_warnings(outputs))
    situation = failing.begin(situation, failing.LOG, keeps_reasons=True)
    full = passes.full or not situation.settings.full_hours
    result = replace(passes, situation=situation, full=full).run(state, outputs)
    # After an error, a host may only have been imported.
    done = result.outcome.done if result.outcome and not result.error else ()
    is_whole = not (result.failures or result.error)
    failing.end(situation, result.reasons, done, failing.LOG, is_whole=is_whole)
    return result


def _drop_pending(engine: Engine, warn: Tell) -> None:
    """Drop the creations that a killed run had begun, once a run has adopted or repeated them."""
    try:
        # An import of a state leaves out its pending operations.
        engine.forget(())
    except EngineError as error:
        warn(
            "pic could not clear the pending creations of a killed run from the state, and tries"
            f" again in the next run: {error}"
        )


def _remembering(
    engine: Engine, situation: Situation, outputs: Raw | None
) -> tuple[StackState | None, Situation]:
    """Read the state and plan again with it, if the register leaves a question open.

    Raises:
        RefusedError: The guard refuses what the state shows.
    """
    if outputs is None or not last_run.needs_state(situation, outputs):
        return None, situation
    state = engine.state()
    complete = state_memory.with_state(situation, state, outputs)
    guard.check(complete.changes, complete.settings, UP_AGAIN)
    return state, complete


def destroy(
    engine: Engine,
    situation: Situation,
    tell: Tell,
    *,
    given_up: Collection[str] = (),
    warn: Tell | None = None,
) -> DeployResult:
    """Delete everything of ours, even what the state does not have.

    Args:
        engine: The engine of the stack.
        situation: What the run has read.
        tell: Gets the progress.
        given_up: The targets that are gone for good. The state only forgets what it has of them.
        warn: As in `up`.

    Raises:
        PicError: The guard refuses, a target was not read, the stack is locked, or the engine
            cannot do its work.
    """
    settings, warn = situation.settings, warn or tell
    migration.refuse(settings)
    engine.obstacles().refuse(engine.stack)
    unread.check_given_up(settings, situation.unread_targets, given_up)
    unread.refuse(situation.unread_targets, given_up)
    removal = full_removal(situation)
    guard.check(removal, settings, DESTROY_AGAIN.replace(" --", f"{unread.flags(given_up)} --"))
    with engine.exclusive():
        if engine.outputs() is None:
            engine.create()
        state = engine.state()
        state.obstacles.refuse(engine.stack)
        unread.refuse(unread.unlisted(settings, state), given_up)
        try:
            passes = Destruction(engine, situation, tell, given_up).passes(removal, state)
            result = result_of(removal, situation, passes)
        finally:
            _prune(engine, settings, warn)
        is_whole = not (result.failures or result.error)
        failing.end_destroy(replace(situation, changes=removal), result.reasons, is_whole=is_whole)
        if is_whole:
            # A target that was given up has no hosts any more.
            snapshot = replace(situation.snapshot, unread={})
            destroyed = replace(situation, snapshot=snapshot, plan=Plan(), changes=removal)
            last_run.write_back(destroyed, warn)
        return replace(result, unread_targets={})


def _prune(engine: Engine, settings: Settings, warn: Tell) -> None:
    """Keep the history short: each run adds a copy of the whole state to it."""
    backend = location.backend_url(engine.root, engine.environment)
    history.prune(backend, PROJECT, short_name(engine.stack), settings.keep_history, warn)
