"""Hands the watcher's readings of the targets to the process that publishes its status.

The data travels as that process's standard input, in a file without a name. Both ends are the same
installation of pic and nobody else can write to it, so it needs no format of its own.
"""

import pickle
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import IO, cast

from pic.core import temporary
from pic.model.published import HostReading
from pic.model.resource_id import ResourceId
from pic.watch.inputs.target_reading import TargetReading

# It is set for a process that gets a handover.
HANDOVER_VARIABLE = "PIC_HANDOVER"


@dataclass(frozen=True, slots=True)
class Handover:
    """The data from the targets that the publishing process need not read again.

    It must not read Pi-hole. The start of a run ends that process, perhaps in the middle of a
    login, and Pi-hole would keep one of its few sessions open for half an hour.

    Attributes:
        readings: The readings of the audit.
        targets: The last reading of the targets. Pangolin's lists are left out if they may be out
            of date.
    """

    readings: Mapping[ResourceId, HostReading] = frozendict()
    targets: TargetReading = field(default_factory=TargetReading)

    def without_lists(self) -> Handover:
        """Return the handover for a process that has to read Pangolin's lists itself."""
        return replace(self, targets=self.targets.without_lists())


@contextmanager
def write_temporary_file(handover: Handover) -> Iterator[IO[bytes]]:
    """Yield a file to start the process with. A pipe would block until that has loaded."""
    with tempfile.TemporaryFile(dir=temporary.choose_folder()) as file:
        pickle.dump(handover, file)
        file.seek(0)
        yield file


def receive(file: IO[bytes]) -> Handover:
    """Read the handover of the parent process."""
    return cast("Handover", pickle.load(file))  # noqa: S301 - see the top of this module
