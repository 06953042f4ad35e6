"""Passes the doubted resources from the watcher to the `pic up` that it starts.

A variable says that a watcher has started the run. One line on the standard input then names the
resources in which the watcher's audit has found a difference.
"""

from collections.abc import Iterable
from typing import TextIO

from pic.model.resource_id import ResourceId

# These two keep their values, because a running watcher may start the `pic up` of a later release.
VARIABLE = "PIC_STANDBY"
_START_COMMAND = "go"


def format_start_line(doubted: Iterable[ResourceId] = ()) -> str:
    """Return the line, such as `go 7 12`, that tells `pic up` which resources to read again.

    `doubted` are the resources in which the watcher's audit has found a difference.
    """
    return (
        " ".join([_START_COMMAND, *(str(int(resource_id)) for resource_id in sorted(doubted))])
        + "\n"
    )


def read_start_line(stream: TextIO) -> tuple[ResourceId, ...] | None:
    """Return the ids of the resources to read again, from the watcher's line such as `go 7 12`.

    Return None if the watcher has closed the stream without that line.
    """
    tokens = stream.readline().split()
    if not tokens or tokens[0] != _START_COMMAND:
        return None
    return tuple(ResourceId(int(token)) for token in tokens[1:])
