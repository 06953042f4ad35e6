"""Drives the engine through one run: guards it, keeps it short, and heals interrupted runs.

If nothing has to be done, there is no pass, and Pulumi is not even imported.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

from pic.cluster import write_backs
from pic.cluster.pinned import Pinned
from pic.core.json_values import Raw, sequence, text
from pic.core.model import Plan, Record
from pic.engine import (
    bulk_deletion,
    migrating,
    private_kubeconfig,
    remembering,
    repair,
    scope,
    withholding,
)
from pic.engine.backend import history
from pic.engine.backend.state import StackState
from pic.engine.engine import Engine
from pic.engine.importing import import_ahead
from pic.engine.outcome import Outcome
from pic.engine.passes import (
    UP_AGAIN,
    Passes,
    Tell,
    counted,
    declaring,
    preview,
    releasing,
    result_of,
)
from pic.engine.pulumi_command import Command
from pic.engine.result import DeployResult
from pic.planning import changes as comparing
from pic.planning import guard, record_ownership
from pic.planning.changes import Changes
from pic.planning.memory import recall
from pic.run import fingerprint
from pic.run.situation import Situation, with_details
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT

__all__ = ["destroy", "engine_for", "full_removal", "preview", "unchanged", "up"]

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
        situation = with_details(situation, repair.strays(situation.changes, state))
        try:
            known = None if outputs is None else state
            complete = replace(
                withholding.withhold(_with_records_of_state(situation, known), state),
                reported_warnings=_reported_warnings(outputs or {}),
            )
            return Passes(engine, complete, tell, full or not situation.settings.full_hours).run(
                state, outputs or {}
            )
        finally:
            _prune(engine, situation.settings, tell)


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


def _with_records_of_state(situation: Situation, state: StackState | None) -> Situation:
    """Plan again with the records of the state as ours, if their markers do not say so.

    Args:
        situation: The situation so far.
        state: None if the stack has no state.

    Raises:
        RefusedError: The guard refuses the changes with these records.
    """
    complete = remembering.with_own_records(situation, state)
    guard.check(complete.changes, complete.settings, UP_AGAIN)
    return complete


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
    if situation.snapshot.silent:
        # Without an answer of Pangolin, its hosts are in no plan, and stay as they are.
        return deployment["deployed"] == wanted["deployed"]
    is_repaired = outputs.get(fingerprint.DEEP_READ) == fingerprint.deep_read(situation.plan)
    return is_repaired and deployment == wanted


def destroy(engine: Engine, situation: Situation, tell: Tell) -> DeployResult:
    """Delete everything of ours in the cluster, even what the state does not have.

    Raises:
        PicError: The guard refuses, the stack is locked, or the engine cannot do its work.
    """
    migrating.refuse(situation.settings)
    engine.obstacles().refuse(engine.stack)
    removal = full_removal(situation)
    guard.check(removal, situation.settings, DESTROY_AGAIN)
    with engine.exclusive():
        if engine.outputs() is None:
            engine.create()
        state = engine.state()
        state.obstacles.refuse(engine.stack)
        # Nothing is made here, so no host waits.
        situation = replace(withholding.withhold(situation, state), withheld={})
        try:
            passes = _removing_passes(engine, situation, removal, state, tell)
            result = result_of(removal, situation, passes)
        finally:
            _prune(engine, situation.settings, tell)
        if not result.failures and not result.error:
            _write_back(situation, Plan(), tell)
        return result


def _removing_passes(
    engine: Engine, situation: Situation, removal: Changes, state: StackState, tell: Tell
) -> Iterator[Outcome]:
    if bulk_deletion.suits(situation, removal):
        tell(f"deleting {counted(len(removal.removed))}")
        deleted, removal = bulk_deletion.delete(engine, situation.transport, removal, state)
        yield deleted
        state = engine.state()
    yield _import_unknown(engine, situation, removal, state, tell)
    tell("deleting")
    yield releasing(situation).run(engine.destroy)


def _import_unknown(
    engine: Engine, situation: Situation, removal: Changes, state: StackState, tell: Tell
) -> Outcome:
    """Import what the state does not have, so that the engine can delete it."""
    strays = repair.strays(removal, state)
    records = repair.stray_records(removal, state, situation.settings)
    if not strays and not records:
        return Outcome()
    tell(f"importing {counted(len(strays) + len(records))} that the state does not have")
    situation = with_details(situation, removal.removed)
    if situation.snapshot.silent:
        raise situation.snapshot.silent.error
    # What is deleted already must not come back.
    left = {live.key for live in removal.removed}
    detailed = tuple(live for live in full_removal(situation).removed if live.key in left)
    plan = repair.as_live(replace(removal, removed=detailed), state)
    # What the state has stays declared, or this pass would already delete it.
    recorded = (Record(entry.host, entry.ip, ()) for entry in state.records.values())
    plan = replace(plan, records=(*recorded, *records))
    # Nothing is written to Ingresses about what is about to go.
    settings = replace(situation.settings, pihole_annotate=False, ingress_status="")
    importing = replace(
        situation,
        config=replace(situation.config, settings=settings),
        plan=plan,
        changes=Changes(removal.stack, removal.cluster_id),
    )
    return declaring(importing).run(engine.up)


def _write_back(situation: Situation, plan: Plan, tell: Tell) -> None:
    """Repair what pic writes to Ingresses; in a deployment the program does that."""
    ingresses = situation.snapshot.ingresses
    if stale := write_backs.stale(ingresses, plan, situation.settings):
        write_backs.write(situation.transport, stale, tell)


def full_removal(situation: Situation) -> Changes:
    """Return the changes that remove everything of ours.

    Only the engine knows which of the records with the earlier marker it deletes.
    """
    config, snapshot = situation.config, situation.snapshot
    memory = recall(snapshot, config.ownership, config.settings)
    changes = comparing.between(snapshot, Plan(), config.label, memory)
    unclear = tuple(filter(record_ownership.is_unclear, snapshot.records or ()))
    records = replace(
        changes.records,
        live_count=changes.records.live_count + len(unclear),
        removed=(*changes.records.removed, *unclear),
    )
    return replace(
        changes,
        records=records,
        no_host_survives=bool(changes.removed),
        no_record_survives=bool(records.removed),
    )


def _prune(engine: Engine, settings: Settings, tell: Tell) -> None:
    """Keep the history short: each run adds a copy of the whole state to it."""
    backend = history.backend_url(engine.root, engine.environment)
    history.prune(backend, PROJECT, engine.stack, settings.keep_history, tell)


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
    """
    private_kubeconfig.remove_abandoned()
    root, command = Path.cwd(), Command(environment)
    return Engine(
        root, stack, environment, on_progress, command, steal_after, kubeconfig=kubeconfig
    )
