"""Drives the engine through one run: guards it, keeps it short, and heals interrupted runs.

If nothing has to be done, there is no pass, and Pulumi is not even imported.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

from pic.backend import history
from pic.backend.command import Command
from pic.backend.state import StackState
from pic.cluster import write_backs
from pic.cluster.pinned import Pinned
from pic.core.errors import EngineError
from pic.core.json_values import Raw, sequence, text
from pic.engine import (
    prepare,
    private_kubeconfig,
    remembering,
    scope,
    selection,
    unread,
)
from pic.engine.destruction import Destruction, full_removal
from pic.engine.engine import Engine
from pic.engine.operator import migrating
from pic.engine.outcome import DeployResult, Outcome
from pic.engine.passes import (
    UP_AGAIN,
    Passes,
    Tell,
    import_ahead,
    preview,
    result_of,
)
from pic.model.plan import Plan
from pic.planning.guard import refusals as guard
from pic.run import failing, fingerprint
from pic.run.situation import Situation
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT, short_name

__all__ = ["UP_AGAIN", "destroy", "engine_for", "full_removal", "preview", "unchanged", "up"]

DESTROY_AGAIN = "pic destroy --acknowledge {}"


def up(engine: Engine, situation: Situation, tell: Tell, *, full: bool = False) -> DeployResult:
    """Make the cluster and the targets match the plan; `full` gives the engine all resources.

    Raises:
        PicError: The guard refuses, the stack is locked, or the engine cannot do its work.
    """
    engine.obstacles().refuse(engine.stack)
    guard.check(situation.changes, situation.settings, UP_AGAIN)
    with engine.exclusive():
        outputs = engine.outputs()
        state, situation = _remembering(engine, situation, outputs)
        full = full or scope.is_due(situation, outputs or {})
        if outputs is not None and not full and unchanged(situation, outputs):
            _write_back(situation, situation.plan, tell)
            full_at = scope.full_at(outputs.get(scope.SINCE), situation.settings)
            failing.end(situation, {}, (), failing.LOG, is_whole=True)
            return DeployResult(situation.changes, None, situation.unread_targets, full_at=full_at)
        if outputs and scope.is_large(situation):
            _ = engine.version
        import_ahead()
        if outputs is None:
            engine.create()
        # An interrupted first run leaves resources, but no outputs.
        if state is None:
            state = StackState() if outputs is None else engine.state()
        state.obstacles.refuse(engine.stack)
        state = migrating.released(engine, situation, state, tell)
        try:
            # `_remembering` has merged the state already, for the check for changes.
            complete = prepare.complete(
                situation, None if outputs is None else state, remembers=False, imports=True
            )
            guard.check(complete.changes, complete.settings, UP_AGAIN)
            result = _recorded(Passes(engine, complete, tell, full), state, outputs or {})
        finally:
            _prune(engine, situation.settings, tell)
        if state.pending and not result.failures and not result.error:
            _drop_pending(engine, tell)
        return result


def _recorded(passes: Passes, state: StackState, outputs: Raw) -> DeployResult:
    """Run the passes between the two updates of the record of writes."""
    situation = replace(passes.situation, reported_warnings=_reported_warnings(outputs))
    situation = failing.begin(situation, failing.LOG, keeps_reasons=True)
    full = passes.full or not situation.settings.full_hours
    result = replace(passes, situation=situation, full=full).run(state, outputs)
    # After an error, a host may only have been imported.
    done = result.outcome.done if result.outcome and not result.error else ()
    is_whole = not (result.failures or result.error)
    failing.end(situation, result.reasons, done, failing.LOG, is_whole=is_whole)
    return result


def _drop_pending(engine: Engine, tell: Tell) -> None:
    """Drop the creations that a killed run had begun, once a run has adopted or repeated them."""
    try:
        # An import of a state leaves out its pending operations.
        engine.forget(())
    except EngineError as error:
        tell(f"the state keeps the pending creations of a killed run until the next one: {error}")


def _remembering(
    engine: Engine, situation: Situation, outputs: Raw | None
) -> tuple[StackState | None, Situation]:
    """Read the state and plan again with it, if the register leaves a question open.

    Raises:
        RefusedError: The guard refuses what the state shows.
    """
    if outputs is None or not remembering.needs_state(situation, outputs):
        return None, situation
    state = engine.state()
    complete = remembering.with_state(situation, state, outputs)
    guard.check(complete.changes, complete.settings, UP_AGAIN)
    return state, complete


def unchanged(situation: Situation, outputs: Raw) -> bool:
    """Say whether everything is as the last deployment declared it, under the same conditions."""
    if situation.changes.needs_run:
        return False
    deployment = {
        "digest": outputs.get("digest"),
        "deployed": outputs.get("deployed"),
        # Only the stack outputs say which warnings were reported.
        "told": sorted(_reported_warnings(outputs)),
    }
    wanted = fingerprint.deployment(situation)
    if situation.lacks_hosts:
        # Without an answer of Pangolin, its hosts are in no plan, and stay as they are.
        return deployment["deployed"] == wanted["deployed"]
    is_repaired = outputs.get(fingerprint.DEEP_READ) == fingerprint.deep_read(situation.plan)
    return is_repaired and deployment == wanted


def destroy(
    engine: Engine, situation: Situation, tell: Tell, *, given_up: Collection[str] = ()
) -> DeployResult:
    """Delete everything of ours, even what the state does not have.

    Args:
        engine: The engine of the stack.
        situation: What the run has read.
        tell: Gets the progress.
        given_up: The targets that are gone for good. The state only forgets what it has of them.

    Raises:
        PicError: The guard refuses, a target was not read, the stack is locked, or the engine
            cannot do its work.
    """
    settings = situation.settings
    migrating.refuse(settings)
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
            _prune(engine, settings, tell)
        is_whole = not (result.failures or result.error)
        failing.end_destroy(replace(situation, changes=removal), result.reasons, is_whole=is_whole)
        if is_whole:
            _write_back(situation, Plan(), tell)
        return replace(result, unread_targets={})


def _write_back(situation: Situation, plan: Plan, tell: Tell) -> None:
    """Repair what pic writes to Ingresses; in a deployment the program does that."""
    ingresses = situation.snapshot.ingresses
    if stale := write_backs.stale(ingresses, plan, situation.settings):
        write_backs.write(situation.transport, stale, tell)


def _prune(engine: Engine, settings: Settings, tell: Tell) -> None:
    """Keep the history short: each run adds a copy of the whole state to it."""
    backend = history.backend_url(engine.root, engine.environment)
    history.prune(backend, PROJECT, short_name(engine.stack), settings.keep_history, tell)


def _reported_warnings(outputs: Raw) -> tuple[str, ...]:
    return tuple(map(text, sequence(outputs.get("told") or [], "told")))


def engine_for(
    stack: str,
    environment: Mapping[str, str],
    on_progress: Callable[[Outcome], None],
    kubeconfig: Pinned,
    *,
    steal_after: timedelta | None = None,
) -> Engine:
    """Return the engine for a stack of the project in the working directory.

    Args:
        stack: The name of the stack.
        environment: The environment of this process.
        on_progress: Gets the outcome so far, during a run.
        kubeconfig: Leads to the cluster that the run has read.
        steal_after: Remove locks of unknown owners that are older than this; None removes none.

    Raises:
        SettingsError: The environment would make the engine skip steps.
    """
    selection.refuse(environment)
    private_kubeconfig.remove_abandoned()
    root, command = Path.cwd(), Command(environment)
    return Engine(
        root, stack, environment, on_progress, command, steal_after, kubeconfig=kubeconfig
    )
