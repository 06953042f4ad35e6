"""Runs the passes of the engine that one deployment needs.

There are up to four: a refresh of what others changed, a preview if the engine may see the plan
differently, an adopting pass for what the state lacks, and the deployment itself. The last one is
targeted if only a few resources of a large stack differ. A host that fails in one pass does not
keep the others from the next.

The deployment does not use `pulumi up --plan`, which is experimental and fails on any change after
the preview.
"""

import importlib
import threading
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from typing import TYPE_CHECKING

from pic.backend.state import StackState
from pic.core.errors import PicError, RefusedError
from pic.core.json_values import Raw, mapping
from pic.engine.declare import scope
from pic.engine.drive.engine import Engine
from pic.engine.drive.preview import preview
from pic.engine.outcome.events import DeployResult, Outcome
from pic.engine.prepare import kept_resources, last_run, repair
from pic.engine.prepare.final_plan import FinalPlan
from pic.model import plan as model
from pic.model.plan import Plan
from pic.planning.changes import Changes
from pic.planning.guard import refusals as guard
from pic.run import fingerprint
from pic.run.run_context import RunContext
from pic.targets.base.interface import Declarations

if TYPE_CHECKING:
    from pic.engine.drive.inline import InlineProgram

Tell = Callable[[str], None]


@dataclass
class Passes:
    """The passes of one deployment.

    Attributes:
        full: Whether the engine gets all resources, however few differ.
    """

    engine: Engine
    context: FinalPlan
    tell: Tell
    full: bool = False
    _since: str = ""
    _refreshed: tuple[str, ...] = ()
    _unexpected: tuple[str, ...] = ()

    def run(self, state: StackState, outputs: Raw) -> DeployResult:
        """Run the passes; raises as `result_of` does."""
        result = result_of(self.context.changes, self.context, self._passes(state, outputs))
        full_at = last_run.full_at(self._since, self.context.settings)
        return replace(result, full_at=full_at, unexpected=self._unexpected)

    def _passes(self, state: StackState, outputs: Raw) -> Iterator[Outcome]:
        if untaken := kept_resources.untaken(self.context, state):
            self.engine.forget(untaken)
            state = self.engine.state()
        yield (refreshed := self._refresh(repair.stale_before_deployment(self.context, state)))
        # The register comes before every host, so its failure ends the run.
        if refreshed.is_unregistered:
            return
        self._preview_first(outputs)
        yield (adopted := self._adopt(state))
        if adopted.is_unregistered:
            return
        self._leave_out_unadopted(state, adopted)
        self.tell("deploying")
        yield (deployed := self._deploy(state, None if adopted.steps else self._scope(state)))
        if repair.pihole_moved(self.context, outputs) and not deployed.is_unregistered:
            # The new Pi-hole lacks the records. The state had them, so the engine only replaced the
            # provider. After a refresh it sees that they are missing, and creates them.
            yield self._refresh(repair.stale_in(self.context, state))
            yield self._declare(self.context.plan, state)

    def _leave_out_unadopted(self, state: StackState, adopted: Outcome) -> None:
        """Create no second resource for a host whose stray could not be imported."""
        strays = {live.host for live in repair.strays(self.context.changes, state)}
        waiting = strays.intersection(it.host for it in adopted.failures) - state.resources.keys()
        if waiting:
            plan = self.context.plan
            others = tuple(it for it in plan.resources if it.host not in waiting)
            self.context = replace(self.context, plan=replace(plan, resources=others))

    def _scope(self, state: StackState) -> scope.Scope | None:
        if not scope.is_large(self.context):
            return None
        differing = scope.of(self.context, state, self._refreshed)
        return differing if differing and state.engine == self.engine.version.result() else None

    def _deploy(self, state: StackState, differing: scope.Scope | None) -> Outcome:
        if differing and not self.full:
            self._since = differing.since
            return self._declare(self.context.plan, state, differing)
        outcome = self._declare(self.context.plan, state)
        self._unexpected = scope.unexpected(differing, outcome) if differing else ()
        return outcome

    def _preview_first(self, outputs: Raw) -> None:
        """Preview first if the conditions differ from those of the last deployment."""
        conditions = fingerprint.conditions(self.context)
        changed = ", ".join(repair.changed_conditions(_deployed(outputs), conditions))
        if changed:
            self.tell(f"asking the engine for a preview first, since {changed}")
            self._check_preview(changed)

    def _adopt(self, state: StackState) -> Outcome:
        """Import what the state does not have, so that the engine can delete it."""
        strays = repair.Strays.of(self.context.changes, state, self.context.settings)
        if not strays:
            return Outcome()
        self.tell(f"importing {counted(len(strays))} that the state does not have")
        return self._declare(strays.imported_by(self.context.plan, state), state)

    def _refresh(self, stale: tuple[str, ...]) -> Outcome:
        if not stale:
            return Outcome()
        self.tell(f"refreshing {counted(len(stale))} that others changed or deleted")
        self._refreshed = stale
        return self.engine.refresh(stale)

    def _check_preview(self, reason: str) -> None:
        """Ask the guard about what the engine would do beyond the plan.

        Raises:
            RefusedError: The guard refuses it.
        """
        context = self.context
        previewed = preview(self.engine, context).outcome
        if removed := repair.unplanned_removals(context.snapshot, context.plan, previewed):
            changes = replace(context.changes, removed=(*context.changes.removed, *removed))
            try:
                guard.check_unplanned(changes, removed, context.settings)
            except RefusedError as error:
                raise RefusedError(
                    f"The engine would do more than the plan says, since {reason}.\n{error}",
                    digest=error.digest,
                    remedy=error.remedy,
                ) from error

    def _declare(self, plan: Plan, state: StackState, only: scope.Scope | None = None) -> Outcome:
        names = {resource.host for resource in plan.resources} - state.resources.keys()
        names |= set(map(model.record_id, plan.records)) - state.records.keys()
        context = replace(self.context, plan=plan, unrecorded=frozenset(names))
        if only:
            return declaring(context, only).run(partial(self.engine.up_targeted, urns=only.urns))
        return declaring(context).run(self.engine.up)


def result_of(changes: Changes, context: RunContext, passes: Iterable[Outcome]) -> DeployResult:
    """Run passes, and return what all of them did.

    Raises:
        PicError: A pass could not do its work, and no earlier pass changed anything.
    """
    done, error = Outcome(), None
    try:
        for outcome in passes:
            done = outcome.including(done)
    except PicError as raised:
        if not done.changed:
            raise
        error = raised
    withheld = kept_resources.failures(context.withheld)
    return DeployResult(changes, done, context.unread_targets, error, withheld)


def counted(count: int) -> str:
    """Return a number of resources in words."""
    return "1 resource" if count == 1 else f"{count} resources"


def declaring(context: FinalPlan, only: scope.Scope | None = None) -> "InlineProgram":
    """Return the program that declares a plan, or only a part of it."""
    from pic.engine.drive import inline  # noqa: PLC0415 - a fifth of a second, for Pulumi

    return inline.declaring(context, only)


def releasing(context: RunContext, kept: Declarations | None = None) -> "InlineProgram":
    """Return the program that lets the engine delete everything but `kept`."""
    from pic.engine.drive import inline  # noqa: PLC0415 - as above

    return inline.releasing(context, kept)


def _deployed(outputs: Raw) -> Raw:
    return mapping(outputs.get("deployed") or {}, "deployed")


def import_ahead() -> None:
    """Start to import what a pass of the engine needs, while pic reads the backend."""
    # One thread imports both: two threads could deadlock in modules that import each other.
    threading.Thread(
        target=_import, args=("pic.engine.drive.inline", "pic.engine.drive.operation")
    ).start()


def _import(*names: str) -> None:
    for name in names:
        importlib.import_module(name)
