"""Groups many notices by reason, so that a report of them fits a screen."""

from collections.abc import Iterable, Iterator, Sequence

from pic.core.frozen import frozen
from pic.model.notices import Held, Level, Notice, Reason
from pic.model.serialise import Json

# Up to so many notices are shown one by one.
FEW = 12
FIRST = 3


@frozen
class Group:
    """The notices of one level and one reason, in their order."""

    level: Level
    reason: Reason
    notices: tuple[Notice, ...]

    @property
    def objects(self) -> str:
        """The first objects, and how many more there are."""
        return listed(list(dict.fromkeys(map(subject, self.notices))))


def listed(names: Sequence[str]) -> str:
    """Return the first names, and how many more there are."""
    more = len(names) - FIRST
    return ", ".join(names[:FIRST]) + (f" and {more:,} more" if more > 0 else "")


def besides(held: Sequence[Held], notices: Iterable[Notice]) -> Iterator[Notice]:
    """Yield the notices without those about held changes, for a report that lists these itself."""
    hosts, reasons = {it.host for it in held}, (Reason.HELD, Reason.LEFT_OUTSIDE)
    return (it for it in notices if it.reason not in reasons or it.host not in hosts)


def subject(notice: Notice) -> str:
    """Return what a notice is about. A stack has one register, which needs no name."""
    if (notice.about.kind, notice.about.name) == ("Flag", "--base"):
        # JSON keeps this name for what is not rendered on both sides, but no flag is at fault.
        return "unchanged objects"
    return "the register" if notice.about.kind == "Register" else notice.about.title


def grouped(notices: Sequence[Notice]) -> list[Group]:
    """Return the notices by level, warnings first, and by reason."""
    by_kind: dict[tuple[Level, Reason], list[Notice]] = {}
    for notice in notices:
        by_kind.setdefault((notice.level, notice.reason), []).append(notice)
    groups = [Group(*kind, tuple(members)) for kind, members in by_kind.items()]
    return sorted(groups, key=lambda it: (it.level is not Level.WARNING, it.reason))


def as_json(notices: Sequence[Notice]) -> list[Json]:
    """Return how many notices each reason has, warnings first."""
    return [
        {"level": it.level.value, "reason": it.reason.value, "count": len(it.notices)}
        for it in grouped(notices)
    ]
