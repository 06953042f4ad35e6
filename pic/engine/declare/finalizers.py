"""Names the finalizers that hold up the deletions of a run.

The engine deletes after the program has declared everything, and says nothing while it waits. But
the program's event loop runs until the engine has ended, so timers on it can look and report.
"""

import asyncio
from collections import deque
from collections.abc import Callable, Iterable
from contextlib import suppress

from pic.cluster.deletions import fetch_current_object
from pic.cluster.listing import StatusError, Transport
from pic.core import envelope
from pic.core.errors import ClusterError
from pic.model.resources import LiveResource
from pic.planning.sources import deletions

# An object is named at the second poll that finds it going, since most go within a second.
PAUSE_SECONDS = 3.0
# A run may delete thousands of objects. Those that are gone leave the queue, and the rest rotates.
OBJECTS_A_POLL = 20


def start_polling_deletions(
    transport: Transport, leaving: Iterable[LiveResource], tell: Callable[[str], None]
) -> None:
    """Start to poll the objects that the run deletes, and tell once about each that stays."""
    queue = deque(live for live in leaving if live.kind.object_kind)
    loop = asyncio.get_running_loop()

    def schedule_poll() -> None:
        if queue:
            loop.call_later(PAUSE_SECONDS, start_poll)

    def start_poll() -> None:
        loop.run_in_executor(None, poll_deletions, transport, queue).add_done_callback(finish_poll)

    def finish_poll(polled: asyncio.Future[list[str]]) -> None:
        if not polled.cancelled():
            for message in polled.result():
                tell(message)
            schedule_poll()

    schedule_poll()


def poll_deletions(transport: Transport, queue: deque[LiveResource]) -> list[str]:
    """Read the next objects, and return a message for each that was going at the last poll too."""
    messages = []
    polled = [queue.popleft() for _ in range(min(len(queue), OBJECTS_A_POLL))]
    for before in polled:
        now: LiveResource | None = before
        # The engine reports a cluster that does not answer.
        with suppress(StatusError, ClusterError):
            now = fetch_current_object(transport, before)
        if now is None:
            continue
        if not now.going:
            queue.append(now)
        elif before.going:
            message = deletions.describe_wait(now, now.going)
            messages.append(envelope.pack(message, {envelope.WAITS_FOR: now.host}))
        else:
            queue.appendleft(now)
    return messages
