"""Lets a run start before it is due, so that it loads its modules while the watcher decides.

The run reads neither settings nor cluster before it gets the word on its standard input. If that
ends without the word, so does the run.
"""

from collections.abc import Iterable
from typing import TextIO

from pic.model.resource_id import ResourceId

# It is set for the runs of a watcher.
VARIABLE = "PIC_STANDBY"
_GO = "go"


def go(doubted: Iterable[ResourceId] = ()) -> str:
    """Return the word, with the resources in which the watcher's audit has found a difference."""
    return " ".join([_GO, *(str(int(it)) for it in sorted(doubted))]) + "\n"


def wait(stream: TextIO) -> tuple[ResourceId, ...] | None:
    """Wait for the word, and return its resources; None if the run is not wanted."""
    words = stream.readline().split()
    if not words or words[0] != _GO:
        return None
    return tuple(ResourceId(int(it)) for it in words[1:])
