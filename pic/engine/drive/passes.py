"""Runs the passes of the engine that one deployment needs.

There are up to four: a refresh of the resources that others changed, a preview if the engine may
see the plan differently, an adopting pass for the resources that the state lacks, and the
deployment itself. The last one is targeted if only a few resources of a large stack differ. A host
that fails in one pass does not keep the others from the next.

The deployment does not use `pulumi up --plan`, which is experimental and fails on any change after
the preview.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from functools import partial

from pic.backend.state import StackState
from pic.core.errors import PicError, RefusedError
from pic.core.json_values import Raw, as_map
from pic.core.text import format_count
from pic.engine.declare import scope
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.declare.scope import Scope
from pic.engine.drive.engine import Engine
from pic.engine.drive.preview import run_preview
from pic.engine.outcome.events import AbortedError, DeployResult, Outcome
from pic.engine.prepare import kept_resources, last_run, repair
from pic.model.resources import make_record_id
from pic.planning.changes import Changes
from pic.planning.guard import refusals as guard
from pic.run import fingerprint
from pic.run.context import RunContext
lazy from pic.engine.drive import inline

type Tell = Callable[[str], None]


@dataclass
class Passes:
    """The passes of one deployment.

    Attributes:
        whole: The pass that declares the whole final plan. Each pass here is derived from it.
        full: Whether the engine gets all resources, however few differ.
    """

    engine: Engine
    whole: EnginePass
    tell: Tell
    full: bool = False
    _since: str = ""
    _refreshed: tuple[str, ...] = ()
    _unexpected: tuple[str, ...] = ()

    def run(self, state: StackState, outputs: Raw) -> DeployResult:
        """Run the passes; raises as `run_and_collect_result` does."""
        context = self.whole.context
        result = run_and_collect_result(
            context.changes, context, self._run_in_turn(context, state, outputs)
        )
        full_at = last_run.compute_full_pass_time(self._since, context.settings)
        return replace(result, full_at=full_at, unexpected=self._unexpected)

    def _run_in_turn(
        self, context: RunContext, state: StackState, outputs: Raw
    ) -> Iterator[Outcome]:
        if untaken := kept_resources.find_unmanaged_urns(context, state):
            self.engine.forget_resources(untaken)
            state = self.engine.read_state()
        yield (refreshed := self._refresh_stale(repair.find_urns_to_refresh_first(context, state)))
        # The register comes before every host, so its failure ends the run.
        if refreshed.is_unregistered:
            return
        self._preview_if_conditions_changed(outputs)
        yield (adopted := self._import_untracked(context, state))
        if adopted.is_unregistered:
            return
        context = _without_unadopted(context, state, adopted)
        self.tell("deploying")
        may_target = scope.is_large(context) and not adopted.steps
        differing = scope.compute_scope(context, state, self._refreshed) if may_target else None
        yield self._deploy_plan(context, state, differing)

    def _deploy_plan(
        self, context: RunContext, state: StackState, differing: Scope | None
    ) -> Outcome:
        if differing and not self.full:
            self._since = differing.since
            return self._run_pass(context, state, differing)
        outcome = self._run_pass(context, state)
        self._unexpected = scope.find_unexpected_changes(differing, outcome) if differing else ()
        return outcome

    def _preview_if_conditions_changed(self, outputs: Raw) -> None:
        """Preview first if the conditions have changed since the last deployment.

        Raises:
            RefusedError: The guard refuses removals that the engine would make beyond the plan.
        """
        context = self.whole.context
        deployed = as_map(outputs.get("deployed") or {}, "deployed")
        reason = ", ".join(
            repair.describe_changed_conditions(deployed, fingerprint.collect_conditions(context))
        )
        if not reason:
            return
        self.tell(f"asking the engine for a preview first, since {reason}")
        previewed = run_preview(self.engine, self.whole).outcome
        if removed := repair.find_unplanned_removals(context.snapshot, context.plan, previewed):
            changes = replace(context.changes, removed=(*context.changes.removed, *removed))
            try:
                guard.check_unplanned_removals(changes, removed, context.settings)
            except RefusedError as error:
                raise RefusedError(
                    f"The engine would do more than the plan says, since {reason}.\n{error}",
                    digest=error.digest,
                    remedy=error.remedy,
                ) from error

    def _import_untracked(self, context: RunContext, state: StackState) -> Outcome:
        """Import the resources that the state lacks, so that the engine can delete them."""
        untracked = repair.Untracked.from_changes(context.changes, state, context.settings)
        if not untracked:
            return Outcome()
        self.tell(
            f"importing {format_count(len(untracked), 'resource')} that the state does not have"
        )
        return self._run_pass(
            replace(context, plan=untracked.plan_imports(context.plan, state)), state
        )

    def _refresh_stale(self, stale: tuple[str, ...]) -> Outcome:
        if not stale:
            return Outcome()
        self.tell(
            f"refreshing {format_count(len(stale), 'resource')} that others changed or deleted"
        )
        self._refreshed = stale
        return self.engine.refresh(stale)

    def _run_pass(
        self, context: RunContext, state: StackState, only: Scope | None = None
    ) -> Outcome:
        """Run one pass that declares the plan of a context, or only a scope of it."""
        names = context.plan.hosts - state.resources.keys()
        names |= set(map(make_record_id, context.plan.records)) - state.records.keys()
        engine_pass = replace(self.whole, context=context, unrecorded=frozenset(names), scope=only)
        operation = partial(self.engine.up_targeted, urns=only.urns) if only else self.engine.up
        return inline.make_deployment_program(engine_pass).run(operation)


def _without_unadopted(context: RunContext, state: StackState, adopted: Outcome) -> RunContext:
    """Leave out each host whose old resource was not imported, so that it gets no second one."""
    untracked = {live.host for live in repair.find_untracked_hosts(context.changes, state)}
    waiting = (
        untracked.intersection(failure.host for failure in adopted.failures)
        - state.resources.keys()
    )
    others = tuple(resource for resource in context.plan.resources if resource.host not in waiting)
    return replace(context, plan=replace(context.plan, resources=others))


def run_and_collect_result(
    changes: Changes, context: RunContext, passes: Iterable[Outcome]
) -> DeployResult:
    """Run passes, and return their combined result.

    Raises:
        PicError: A pass could not start, and no earlier pass changed anything.
    """
    done = Outcome()
    error: PicError | None = None
    try:
        for outcome in passes:
            done = outcome.merge_earlier(done)
    except AbortedError as aborted:
        done = aborted.outcome.merge_earlier(done)
        error = aborted
    except PicError as raised:
        if not done.changed:
            raise
        error = raised
    deferred = kept_resources.make_deferral_failures(context.deferred)
    return DeployResult(changes, done, context.unread_targets, error, deferred)
