"""Hands the watcher's readings of Pangolin to the process that publishes its status.

The data travels as that process's standard input, in a file without a name. Both ends are the same
installation of pic and nobody else can write to it, so it needs no format of its own.
"""

import pickle
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import IO, cast

from pic.model.published import HostReading, Published
from pic.model.resource_id import ResourceId

# It is set for a process that gets a handover.
HANDOVER_VARIABLE = "PIC_HANDOVER"


@dataclass(frozen=True, slots=True)
class Handover:
    """The data from Pangolin that the publishing process need not read again.

    Attributes:
        readings: The readings of the audit.
        published: The lists of the watcher's last plan; None if they may be out of date.
    """

    readings: Mapping[ResourceId, HostReading] = field(default_factory=dict)
    published: Published | None = None


@contextmanager
def write_temporary_file(handover: Handover) -> Iterator[IO[bytes]]:
    """Yield a file to start the process with. A pipe would block until that has loaded."""
    with tempfile.TemporaryFile() as file:
        pickle.dump(handover, file)
        file.seek(0)
        yield file


def receive(file: IO[bytes]) -> Handover:
    """Read the handover of the parent process."""
    return cast("Handover", pickle.load(file))  # noqa: S301 - see the top of this module
