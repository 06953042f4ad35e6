"""Drives the engine through one run: guards it, keeps it short, and heals interrupted runs.

If nothing has to be done, there is no pass, and Pulumi is not even imported.
"""

from collections.abc import Collection
from dataclasses import replace
from functools import partial

from pic.backend import history, location
from pic.core.errors import EngineError
from pic.engine.declare import taints
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.drive import idle_run, migration
from pic.engine.drive.engine import Engine
from pic.engine.outcome.events import DeployResult
from pic.engine.prepare import last_run, unread, unread_register
from pic.engine.prepare.final_plan import FinalPlan
from pic.model.plan import Plan
from pic.planning.guard import refusals as guard
from pic.run import write_record
from pic.run.context import RunContext
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT, shorten_stack_name
lazy from pic.engine.drive.destruction import Destruction, plan_full_removal, run_until_failure
lazy from pic.engine.drive.passes import Passes, Tell, run_and_collect_result

__all__ = ["deploy", "destroy", "plan_full_removal"]


def deploy(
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
        engine: The engine of the stack. The caller holds `Engine.hold_local_lock`.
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
    state.obstacles.require_none(engine.stack)
    if not final.may_deploy:
        final.raise_refusal()
    full = full or last_run.is_full_pass_due(context, outputs)
    if not full and last_run.is_unchanged(context, outputs):
        return idle_run.finish_idle_run(context, outputs, warn)
    if not final.has_state:
        engine.create()
    if tainted := taints.find_tainted_urns(context, state):
        engine.untaint(tainted)
        warn(taints.describe_removal(tainted))
        state = replace(state, tainted=frozenset())
    migrated_state = migration.forget_operator_resources(engine, context, state, tell)
    try:
        context = write_record.record_unconfirmed_hosts(
            context, write_record.LOG, keeps_reasons=True
        )
        whole = EnginePass(context, state, final)
        result = Passes(engine, whole, tell, full or not settings.full_hours).run(
            migrated_state, outputs
        )
        # After an error, a host may only have been imported.
        done = (
            result.outcome.done - result.unfinished if result.outcome and not result.error else ()
        )
        is_whole = result.is_whole
        write_record.record_outcome(
            context, result.reasons, done, write_record.LOG, is_whole=is_whole
        )
    finally:
        _prune_history(engine, settings, warn)
    if migrated_state.pending and is_whole:
        _drop_pending_creations(engine, warn)
    return result


def _drop_pending_creations(engine: Engine, warn: Tell) -> None:
    """Drop the creations that a killed run had begun, once a run has adopted or repeated them."""
    try:
        # An import of a state leaves out its pending operations.
        engine.forget_resources(())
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
    """Delete all our hosts and records, even the ones that the state does not have.

    Args:
        engine: The engine of the stack.
        context: The snapshot and the settings of the run.
        tell: Gets the progress.
        given_up: The targets that are gone for good. The state only forgets their resources.
        warn: As in `deploy`.

    Raises:
        PicError: The guard refuses, a target was not read, the stack is locked, or the engine
            cannot do its work.
    """
    settings = context.settings
    warn = warn or tell
    migration.refuse(settings)
    engine.read_obstacles().require_none(engine.stack)
    unread.check_given_up(settings, context.unread_targets, given_up)
    unread.check_targets_read(context.unread_targets, given_up)
    removal = plan_full_removal(context)
    approval = partial(unread.format_destroy_command, given_up)
    guard.check_run(removal, settings, approval, is_destroy=True)
    with engine.hold_local_lock():
        if engine.read_outputs() is None:
            engine.create()
        state = engine.read_state()
        state.obstacles.require_none(engine.stack)
        unread.check_targets_read(unread.find_unlisted_targets(settings, state), given_up)
        if state.buckets and unread_register.is_unread(context):
            raise unread_register.make_refusal_error(settings)
        try:
            passes = Destruction(engine, context, tell, given_up).run_passes(removal, state)
            result = run_and_collect_result(removal, context, run_until_failure(passes))
        finally:
            _prune_history(engine, settings, warn)
        is_whole = result.is_whole
        write_record.record_destroy_outcome(
            replace(context, changes=removal), result.reasons, is_whole=is_whole
        )
        if is_whole:
            # A target that was given up has no hosts any more.
            snapshot = replace(context.snapshot, unread={})
            destroyed = replace(context, snapshot=snapshot, plan=Plan(), changes=removal)
            idle_run.write_back_to_ingresses(destroyed, warn)
        return replace(result, unread_targets={})


def _prune_history(engine: Engine, settings: Settings, warn: Tell) -> None:
    """Keep the history short: each run adds a copy of the whole state to it."""
    backend = location.find_backend_url(engine.root, engine.environment)
    history.prune(backend, PROJECT, shorten_stack_name(engine.stack), settings.keep_history, warn)
