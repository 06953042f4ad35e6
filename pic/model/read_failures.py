"""Names the targets that a run reads, and defines the failures to read them. No I/O."""

from collections.abc import Sequence
from dataclasses import dataclass

from pic.core.errors import TargetError

# As in `pic:targets`: the targets whose contents a snapshot has fields for.
PANGOLIN_API = "pangolin-api"
PIHOLE = "pihole"


@dataclass(frozen=True, slots=True)
class UnresponsiveTarget:
    """A target that did not list its contents, and the reason.

    Attributes:
        url: Its address, without credentials.
    """

    url: str
    error: TargetError


@dataclass(frozen=True, slots=True)
class ReadFailure:
    """A target that a run was meant to read, and has not read, or not all of it.

    Attributes:
        target: Its name in `pic:targets`.
        partly: Whether it answered, and left out only a detail that a host depends on.
    """

    target: str
    error: TargetError
    partly: bool = False

    def __str__(self) -> str:
        extent = "read only in part" if self.partly else "not read"
        return f"{self.target} was {extent}: {self.error}"


def are_hosts_unread(read_failures: Sequence[ReadFailure]) -> bool:
    """Say whether the live hosts are unknown, because their target could not be read at all."""
    return any(
        read_failure.target != PIHOLE and not read_failure.partly for read_failure in read_failures
    )


def require_read(read_failures: Sequence[ReadFailure]) -> None:
    """Fail if a target was not read. A command calls this after showing its partial result.

    Raises:
        TargetError: A target was not read.
    """
    if read_failures:
        raise TargetError("\n".join(map(str, read_failures)), kind=read_failures[0].error.kind)


def serialise_read_failures(read_failures: Sequence[ReadFailure]) -> dict[str, object]:
    """Return the key `unread` of a JSON document, which is absent if all was read."""
    rows = [
        {"target": failure.target, "partly": failure.partly, "message": str(failure.error)}
        for failure in read_failures
    ]
    return {"unread": rows} if rows else {}
