"""Waits a few seconds for objects that Kubernetes is deleting, and then plans again.

While a PangolinResource is terminating, no new object can take its host. A deletion usually takes
less than a second, so after a short wait the same run can create the new object.
"""

from collections.abc import Mapping

from pic.cluster.deletions import wait_until_gone
from pic.core.clock import Clock
from pic.model.ingress import Deletion
from pic.planning.sources import deletions
from pic.run.context import RunContext
from pic.run.run_context import read_and_plan

SECONDS = 10.0
MOST_NAMED = 5


def wait_and_replan(
    context: RunContext, environment: Mapping[str, str], clock: Clock
) -> RunContext:
    """Wait until the terminating objects in the way of planned hosts are gone, and plan again.

    pic does not wait for an object that has been terminating for long: its finalizers are stuck.

    Args:
        context: What the run has read and planned.
        environment: Holds the credentials of the targets.
        clock: Sleeps, and shows the progress.

    Raises:
        ClusterError: The cluster could not be read completely.
    """
    # `going` is the deletion of a live object; None if it is not being deleted.
    terminating = [
        waiting.live
        for waiting in context.changes.waiting
        if waiting.live.going and not deletions.is_overdue(waiting.live.going, context.snapshot.now)
    ]
    if not terminating:
        return context
    for live in terminating[:MOST_NAMED]:
        clock.tell(deletions.describe_wait(live, live.going or Deletion()))
    wait_until_gone(context.transport, terminating, SECONDS, clock)
    options = context.detail_reader.read_options
    return read_and_plan(context.config, context.transport, environment, read_options=options)
