"""Defines what a run knows of what it could not read: an object, or a target. No I/O."""

from collections.abc import Sequence

from pic.core.errors import TargetError
from pic.core.frozen import frozen

# As in `pic:targets`: the targets whose contents a snapshot has fields for.
PANGOLIN_API, PIHOLE = "pangolin-api", "pihole"


@frozen
class Unreadable:
    """An object that could not be parsed.

    pic does not know what such an Ingress asks for, so its live resources are held.

    Attributes:
        problem: The field that is wrong, and why.
        uid: As in `Ingress`, like `created`.
    """

    kind: str
    namespace: str
    name: str
    problem: str
    uid: str = ""
    created: str = ""


@frozen
class Unanswered:
    """A target that did not say what it has, and the reason.

    Attributes:
        url: Its address, without credentials.
    """

    url: str
    error: TargetError


@frozen
class Gap:
    """A target that a run was meant to read, and has not read, or not all of it.

    Attributes:
        target: Its name in `pic:targets`.
        partly: Whether it answered, and withheld only something that a host depends on.
    """

    target: str
    error: TargetError
    partly: bool = False

    def __str__(self) -> str:
        return (
            f"{self.target} was {'read only in part' if self.partly else 'not read'}: {self.error}"
        )


def hosts_unread(gaps: Sequence[Gap]) -> bool:
    """Say whether the target of the hosts has not said which it has."""
    return any(gap.target != PIHOLE and not gap.partly for gap in gaps)


def require_read(gaps: Sequence[Gap]) -> None:
    """End a verb that has shown what it could read.

    Raises:
        TargetError: There is a gap.
    """
    if gaps:
        raise TargetError("\n".join(map(str, gaps)), kind=gaps[0].error.kind)


def gaps_json(gaps: Sequence[Gap]) -> dict[str, object]:
    """Return the key `unread` of a JSON document, which is absent if all was read."""
    rows = [{"target": it.target, "partly": it.partly, "message": str(it.error)} for it in gaps]
    return {"unread": rows} if rows else {}
