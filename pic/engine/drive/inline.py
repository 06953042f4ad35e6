"""Runs the program inside this process when pic itself drives the engine."""

from collections.abc import Callable
from dataclasses import dataclass

import pulumi

from pic.core.errors import EngineError, PicError
from pic.engine.declare import finalizers
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.declare.hooks import Hooks
from pic.engine.declare.stack_resources import bind, declare, keep, release
from pic.engine.drive.automation import PARALLEL
from pic.engine.outcome.events import Outcome
from pic.run.run_context import RunContext
from pic.targets import registry as targets
from pic.targets.base.interface import Declarations


@dataclass
class InlineProgram:
    """The program as the engine runs it inside this process.

    Attributes:
        body: Declares resources that bind these hooks.
        parallel: How many steps the engine takes at the same time.
        error: The expected error that the body raised, if any.
    """

    body: Callable[[Hooks], None]
    parallel: int = PARALLEL
    error: PicError | None = None

    def __call__(self) -> None:
        """Run the body.

        Raises:
            pulumi.RunError: The body failed. The engine reports it without a traceback.
        """
        try:
            self.body(Hooks())
        except PicError as error:
            self.error = error
            raise pulumi.RunError(str(error)) from error

    def run(self, operation: Callable[["InlineProgram"], Outcome]) -> Outcome:
        """Let the engine run the program, and raise the error of the body rather than the engine's.

        Raises:
            PicError: The program or the engine failed.
        """
        try:
            return operation(self)
        except EngineError as error:
            if self.error:
                raise self.error from error
            raise


def declaring(engine_pass: EnginePass) -> InlineProgram:
    """Return the program that declares the plan of a pass."""

    def body(hooks: Hooks) -> None:
        bind(engine_pass, hooks)
        declare(engine_pass, hooks)

    return InlineProgram(body, _parallel(engine_pass.context))


def releasing(context: RunContext, kept: Declarations | None = None) -> InlineProgram:
    """Return the program that registers the hooks, which the engine needs to delete, and `kept`."""

    def body(hooks: Hooks) -> None:
        release(context.config, context.transport, hooks, context.unread_targets)
        finalizers.report(context.transport, context.changes.removed, pulumi.log.info)
        if kept and kept.resources:
            keep(kept, hooks)

    return InlineProgram(body, _parallel(context))


def _parallel(context: RunContext) -> int:
    """Return how many steps at once suit a run: the usual ones, and what each target adds."""
    active = targets.active(context.settings)
    wanted = (target.at_once(context.plan, context.changes, PARALLEL) for target in active)
    return PARALLEL + sum(count - PARALLEL for count in wanted)
