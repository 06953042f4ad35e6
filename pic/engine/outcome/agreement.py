"""Compares the engine's preview with the changes of the plan. No I/O."""

from collections.abc import Collection
from dataclasses import dataclass

from pic.backend.obstacles import is_bookkeeping
from pic.engine.outcome.events import Outcome, parse_resource_name
from pic.model.resources import make_record_id
from pic.run.context import RunContext

_WRITING = ("create", "create-replacement", "import-replacement", "update")


@dataclass(frozen=True, slots=True)
class Preview:
    """The result of the engine's preview of a plan.

    Attributes:
        outcome: Its steps and failures. No deletion or replacement is missing from them.
        skipped: The hosts and records about which it was not asked.
    """

    outcome: Outcome
    skipped: frozenset[str] = frozenset()


@dataclass(frozen=True, slots=True)
class Agreement:
    """Where the engine and the plan differ, each as sorted hosts and records.

    Attributes:
        missed: The plan changes them, and the engine would not make that change.
        unplanned: The engine would create, replace or delete them, and the plan does not say so.
        unchecked: The plan changes them, and the preview cannot tell.
    """

    missed: tuple[str, ...] = ()
    unplanned: tuple[str, ...] = ()
    unchecked: tuple[str, ...] = ()


def compare_with_plan(context: RunContext, preview: Preview, later: Collection[str]) -> Agreement:
    """Compare a preview with a plan. A resource that would fail is not in the result.

    Args:
        context: The plan and its changes.
        preview: The engine's result.
        later: The hosts and records that a deployment changes only in a second pass.
    """
    changes = context.changes
    outcome = preview.outcome
    failed = set(map(parse_resource_name, outcome.failed_urns))
    planned = changes.names - failed
    unchecked = planned & {*preview.skipped, *later, *context.deferred}

    wanted = context.plan.hosts
    wanted.update(map(make_record_id, context.plan.records))
    deleted = _collect_step_names(outcome, "delete")
    missed = (planned & wanted) - _collect_step_names(outcome, *_WRITING)
    missed |= planned - wanted - deleted

    # Other steps only bring the state up to date: an import, an update of a host that is as
    # planned already, and the deletion of something that is gone.
    live = {resource.host for resource in context.snapshot.live}
    live.update(map(make_record_id, context.snapshot.records or ()))
    unplanned = (_collect_step_names(outcome, "create") - live) | (deleted & live)
    unplanned |= _collect_step_names(outcome, "create-replacement")
    return Agreement(
        tuple(sorted(missed - unchecked)),
        tuple(sorted(unplanned - changes.names - failed)),
        tuple(sorted(unchecked)),
    )


def _collect_step_names(outcome: Outcome, *operations: str) -> set[str]:
    urns = (urn for operation in operations for urn in outcome.steps.get(operation, ()))
    return {parse_resource_name(urn) for urn in urns if not is_bookkeeping(urn)}
