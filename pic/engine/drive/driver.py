"""Drives the engine through one run: guards it, keeps it short, and heals interrupted runs.

If nothing has to be done, there is no pass, and Pulumi is not even imported.
"""

from collections.abc import Collection
from dataclasses import replace
from functools import partial

from pic.backend import history, location
from pic.core.errors import EngineError
from pic.engine.declare import scope, taints
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.drive import idle_run, migration
from pic.engine.drive.destruction import Destruction, full_removal, until_failure
from pic.engine.drive.engine import Engine
from pic.engine.drive.passes import (
    Passes,
    Tell,
    import_ahead,
    result_of,
)
from pic.engine.outcome.events import DeployResult
from pic.engine.prepare import last_run, unread, unread_register
from pic.engine.prepare.final_plan import FinalPlan
from pic.model.plan import Plan
from pic.planning.guard import refusals as guard
from pic.run import write_record
from pic.run.run_context import RunContext
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT, short_name

__all__ = ["destroy", "full_removal", "up"]


def up(
    engine: Engine,
    final: FinalPlan,
    tell: Tell,
    *,
    full: bool = False,
    warn: Tell | None = None,
) -> DeployResult:
    """Make the cluster and the targets match the plan.

    If the plan only closes hosts, the caller reports the result and then raises the refusal.

    Args:
        engine: The engine of the stack. The caller holds `Engine.exclusive`.
        final: The plan, made with the state as it is now.
        tell: Gets the progress.
        full: Whether the engine gets all resources, however few differ.
        warn: Gets each problem that does not fail the run. By default, `tell` gets those too.

    Raises:
        PicError: The guard refuses, the stack is locked, or the engine cannot do its work.
    """
    warn = warn or tell
    context = final.context
    state = final.state
    outputs = state.outputs
    settings = context.settings
    state.obstacles.refuse(engine.stack)
    if not final.may_deploy:
        final.raise_refusal()
    full = full or last_run.is_due(context, outputs)
    if not full and last_run.unchanged(context, outputs):
        return idle_run.end_idle(context, outputs, warn)
    if outputs and scope.is_large(context):
        _ = engine.version
    import_ahead()
    if not final.has_state:
        engine.create()
    if tainted := taints.of(context, state):
        engine.untaint(tainted)
        warn(taints.removed(tainted))
        state = replace(state, tainted=frozenset())
    migrated_state = migration.released(engine, context, state, tell)
    try:
        context = write_record.begin(context, write_record.LOG, keeps_reasons=True)
        whole = EnginePass(context, state, final)
        result = Passes(engine, whole, tell, full or not settings.full_hours).run(
            migrated_state, outputs
        )
        # After an error, a host may only have been imported.
        done = (
            result.outcome.done - result.unfinished if result.outcome and not result.error else ()
        )
        is_whole = result.is_whole
        write_record.end(context, result.reasons, done, write_record.LOG, is_whole=is_whole)
    finally:
        _prune(engine, settings, warn)
    if migrated_state.pending and is_whole:
        _drop_pending(engine, warn)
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


def destroy(
    engine: Engine,
    context: RunContext,
    tell: Tell,
    *,
    given_up: Collection[str] = (),
    warn: Tell | None = None,
) -> DeployResult:
    """Delete everything of ours, even what the state does not have.

    Args:
        engine: The engine of the stack.
        context: What the run has read.
        tell: Gets the progress.
        given_up: The targets that are gone for good. The state only forgets what it has of them.
        warn: As in `up`.

    Raises:
        PicError: The guard refuses, a target was not read, the stack is locked, or the engine
            cannot do its work.
    """
    settings = context.settings
    warn = warn or tell
    migration.refuse(settings)
    engine.obstacles().refuse(engine.stack)
    unread.check_given_up(settings, context.unread_targets, given_up)
    unread.refuse(context.unread_targets, given_up)
    removal = full_removal(context)
    guard.check(removal, settings, partial(unread.destroy_command, given_up))
    with engine.exclusive():
        if engine.outputs() is None:
            engine.create()
        state = engine.state()
        state.obstacles.refuse(engine.stack)
        unread.refuse(unread.unlisted(settings, state), given_up)
        if state.buckets and unread_register.is_unread(context):
            raise unread_register.refusal(settings)
        try:
            passes = Destruction(engine, context, tell, given_up).passes(removal, state)
            result = result_of(removal, context, until_failure(passes))
        finally:
            _prune(engine, settings, warn)
        is_whole = result.is_whole
        write_record.end_destroy(
            replace(context, changes=removal), result.reasons, is_whole=is_whole
        )
        if is_whole:
            # A target that was given up has no hosts any more.
            snapshot = replace(context.snapshot, unread={})
            destroyed = replace(context, snapshot=snapshot, plan=Plan(), changes=removal)
            idle_run.write_back(destroyed, warn)
        return replace(result, unread_targets={})


def _prune(engine: Engine, settings: Settings, warn: Tell) -> None:
    """Keep the history short: each run adds a copy of the whole state to it."""
    backend = location.backend_url(engine.root, engine.environment)
    history.prune(backend, PROJECT, short_name(engine.stack), settings.keep_history, warn)
