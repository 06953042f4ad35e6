"""Ends a run that has nothing to deploy.

Most scheduled runs end here. They read only the stack outputs, and do not load Pulumi.
"""

from collections.abc import Callable

from pic.cluster import write_backs
from pic.core.json_values import Raw
from pic.engine.drive.stack import Stack
from pic.engine.outcome.events import DeployResult
from pic.engine.prepare import last_run
from pic.planning.guard import refusals as guard
from pic.run import write_record
from pic.run.context import RunContext

type Tell = Callable[[str], None]


def finish_if_idle(stack: Stack, context: RunContext, tell: Tell) -> DeployResult | None:
    """End a run for which the outputs show that it has nothing to deploy; None for any other.

    Raises:
        PicError: The stack is locked, or the backend cannot be read.
    """
    if context.changes.needs_run or guard.list_refusals(context.changes, context.settings):
        return None
    outputs = stack.peek_outputs()
    if outputs is None or last_run.is_register_incomplete(context, outputs):
        return None
    if last_run.is_full_pass_due(context, outputs) or not last_run.is_unchanged(context, outputs):
        return None
    with stack.hold_local_lock():
        return finish_idle_run(context, outputs, tell)


def finish_idle_run(context: RunContext, outputs: Raw, tell: Tell) -> DeployResult:
    """Do the bookkeeping of a run that has nothing to deploy."""
    write_back_to_ingresses(context, tell)
    write_record.record_outcome(context, {}, (), write_record.LOG, is_whole=True)
    due = last_run.compute_full_pass_time(outputs.get(last_run.SINCE), context.settings)
    return DeployResult(context.changes, None, context.unread_targets, full_at=due)


def write_back_to_ingresses(context: RunContext, tell: Tell) -> None:
    """Repair pic's annotation and status of Ingresses; in a deployment the program does that."""
    removed = context.changes.removed
    if stale := write_backs.find_stale_fields(
        context.snapshot, context.plan, context.settings, removed
    ):
        write_backs.write(context.transport, stale, tell)
