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
from pic.run import failing
from pic.run.situation import RunContext

Tell = Callable[[str], None]


def result_if_idle(stack: Stack, situation: RunContext, tell: Tell) -> DeployResult | None:
    """End a run for which the outputs show that it has nothing to deploy; None for any other.

    Raises:
        PicError: The stack is locked, or the backend cannot be read.
    """
    if situation.changes.needs_run or guard.refusals_of(situation.changes, situation.settings):
        return None
    outputs = stack.prefetched_outputs()
    if outputs is None or last_run.register_has_gaps(situation, outputs):
        return None
    if last_run.is_due(situation, outputs) or not last_run.unchanged(situation, outputs):
        return None
    with stack.exclusive():
        return end_idle(situation, outputs, tell)


def end_idle(situation: RunContext, outputs: Raw, tell: Tell) -> DeployResult:
    """Do the bookkeeping of a run that has nothing to deploy."""
    write_back(situation, tell)
    failing.end(situation, {}, (), failing.LOG, is_whole=True)
    due = last_run.full_at(outputs.get(last_run.SINCE), situation.settings)
    return DeployResult(situation.changes, None, situation.unread_targets, full_at=due)


def write_back(situation: RunContext, tell: Tell) -> None:
    """Repair what pic writes to Ingresses; in a deployment the program does that."""
    removed = situation.changes.removed
    if stale := write_backs.stale(situation.snapshot, situation.plan, situation.settings, removed):
        write_backs.write(situation.transport, stale, tell)
