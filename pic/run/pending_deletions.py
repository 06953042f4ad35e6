"""Waits a few seconds for objects that Kubernetes is deleting, and then plans again.

An object that is going keeps its host from a new one. A deletion usually takes less than a second,
so that the run that finds it can still make the new object.
"""

from collections.abc import Mapping

from pic.cluster.deletions import wait_until_gone
from pic.core.clock import Clock
from pic.model.ingress import Deletion
from pic.planning.sources import deletions
from pic.run import run_context
from pic.run.readers import ClusterReader, DetailReader
from pic.run.run_context import RunContext

SECONDS = 10.0
MOST_NAMED = 5


def wait_and_replan(
    context: RunContext, environment: Mapping[str, str], clock: Clock
) -> RunContext:
    """Return the context once the objects that planned hosts wait for are gone.

    An object that has been going for long is not waited for: its finalizers are stuck.

    Args:
        context: What the run has read and planned.
        environment: Holds the credentials of the targets.
        clock: Passes the time and takes the progress.

    Raises:
        ClusterError: The cluster could not be read completely.
    """
    now = context.snapshot.now
    going = [
        waiting.live
        for waiting in context.changes.waiting
        if waiting.live.going and not deletions.is_overdue(waiting.live.going, now)
    ]
    if not going:
        return context
    for live in going[:MOST_NAMED]:
        clock.tell(deletions.waiting(live, live.going or Deletion()))
    wait_until_gone(context.transport, going, SECONDS, clock)
    detail_reader = DetailReader(
        environment, read_options=context.detail_reader.read_options, deploys=True
    )
    return run_context.gather(context.config, ClusterReader(context.transport, detail_reader))
