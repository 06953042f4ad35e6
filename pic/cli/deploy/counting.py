"""Counts the steps of the engine as a user sees them: changes, and bookkeeping."""

from collections import Counter
from collections.abc import Collection

from pic.backend.obstacles import is_bookkeeping
from pic.engine.outcome.events import DeployResult, Outcome, parse_resource_name
from pic.model.resource_types import RECORD_TYPE

_IMPORT = "import"
_UPDATE = "update"
_DELETE = "delete"


def count_outcome_steps(
    outcome: Outcome, listed: Collection[str]
) -> tuple[dict[str, int], dict[str, int]]:
    """Return how many resources each operation changed, and how many only in the books.

    The engine also updates a host whose declaration differs from the state while the host itself
    is as planned, such as one run after its health check ended. And it deletes a DNS record from
    its state whose line now belongs to someone else. No line of a report names these.

    Args:
        outcome: What the engine did.
        listed: The hosts and records that the report names.
    """
    moved = Counter(operation for operation, _ in _find_unlisted_steps(outcome, listed))
    return dict(Counter(outcome.changed) - moved), dict(Counter(outcome.bookkeeping) + moved)


def _find_unlisted_steps(outcome: Outcome, listed: Collection[str]) -> list[tuple[str, str]]:
    """Return the operation and the URN of each step that has changed only the state."""
    steps = [(_UPDATE, urn) for urn in outcome.find_succeeded_urns(_UPDATE)]
    steps += [(_DELETE, urn) for urn in outcome.find_succeeded_urns(_DELETE) if RECORD_TYPE in urn]
    return [
        (operation, urn)
        for operation, urn in steps
        if not is_bookkeeping(urn) and parse_resource_name(urn) not in listed
    ]


def find_state_only_steps(result: DeployResult) -> set[tuple[str, str]]:
    """Return the operation and the URN of each step on a host or record that is bookkeeping."""
    return set(
        _find_unlisted_steps(
            result.outcome or Outcome(), {*result.changes.names, *result.unexpected}
        )
    )


def count_run_steps(result: DeployResult) -> tuple[dict[str, int], dict[str, int]]:
    """Return the counts of `count_outcome_steps` for a whole run."""
    return count_outcome_steps(
        result.outcome or Outcome(), {*result.changes.names, *result.unexpected}
    )


def count_distinct_changes(result: DeployResult) -> dict[str, int]:
    """Return the changes of a run, in which a host that took two steps counts once.

    An import and an update are one adoption. An import and a deletion are one deletion.
    """
    outcome = result.outcome or Outcome()
    listed = {*result.changes.names, *result.unexpected}
    imported = {urn for urn in outcome.find_succeeded_urns(_IMPORT) if not is_bookkeeping(urn)}
    deleted = imported.intersection(outcome.find_succeeded_urns(_DELETE))
    updated = sum(
        parse_resource_name(urn) in listed
        for urn in imported.intersection(outcome.find_succeeded_urns(_UPDATE))
    )
    return dict(
        Counter(count_run_steps(result)[0]) - Counter({_UPDATE: updated, _IMPORT: len(deleted)})
    )
