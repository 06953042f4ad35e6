"""Runs the program inside this process when pic itself drives the engine."""

from collections.abc import Callable
from dataclasses import dataclass

from pic.core.errors import EngineError, PicError
from pic.engine.declare import engine_log, finalizers
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.declare.hooks import Hooks
from pic.engine.declare.stack_resources import (
    bind_hook_context,
    declare,
    declare_kept_resources,
    prepare_full_deletion,
)
from pic.engine.drive.automation import PARALLEL
from pic.engine.outcome.events import Outcome
from pic.run.context import RunContext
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
            raise engine_log.make_error(str(error)) from error

    def run(self, operation: Callable[[InlineProgram], Outcome]) -> Outcome:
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


def make_deployment_program(engine_pass: EnginePass) -> InlineProgram:
    """Return the program that declares the plan of a pass."""

    def declare_plan(hooks: Hooks) -> None:
        bind_hook_context(engine_pass, hooks)
        declare(engine_pass, hooks)

    return InlineProgram(declare_plan, _count_parallel_steps(engine_pass.context))


def make_deletion_program(context: RunContext, kept: Declarations | None = None) -> InlineProgram:
    """Return the program that registers the hooks, which the engine needs to delete, and `kept`."""

    def prepare_deletion(hooks: Hooks) -> None:
        prepare_full_deletion(context.config, context.transport, hooks, context.unread_targets)
        finalizers.start_polling_deletions(
            context.transport, context.changes.removed, engine_log.info
        )
        if kept and kept.resources:
            declare_kept_resources(kept, hooks)

    return InlineProgram(prepare_deletion, _count_parallel_steps(context))


def _count_parallel_steps(context: RunContext) -> int:
    """Return how many steps at once suit a run: the usual number, plus each target's extra ones."""
    active = targets.load_active_targets(context.settings)
    wanted = (
        target.choose_parallelism(context.plan, context.changes, PARALLEL) for target in active
    )
    return PARALLEL + sum(count - PARALLEL for count in wanted)
