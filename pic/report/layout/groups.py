"""Groups many notices by reason, so that a report of them fits a screen."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from pic.core import text
from pic.model.notices import Held, Level, Notice, Reason
from pic.model.serialise import Json

# Up to so many notices are shown one by one.
FEW = 12
FIRST = 3
# The share of their words that two messages with one cause have in common.
_ALIKE = 0.7


@dataclass(frozen=True, slots=True)
class Group:
    """The notices of one level and one reason, in their order."""

    level: Level
    reason: Reason
    notices: tuple[Notice, ...]

    @property
    def objects(self) -> str:
        """The first objects, and how many more there are."""
        return format_first_names(list(dict.fromkeys(map(describe_subject, self.notices))))


def format_first_names(names: Sequence[str]) -> str:
    """Return the first names, and how many more there are."""
    return text.format_first_names(names, FIRST)


def omit_hold_notices(held: Sequence[Held], notices: Iterable[Notice]) -> Iterator[Notice]:
    """Yield the notices that are not about held changes, for a report that lists these itself."""
    hosts = {change.host for change in held}
    reasons = (Reason.HELD, Reason.LEFT_OUTSIDE)
    return (
        notice for notice in notices if notice.reason not in reasons or notice.host not in hosts
    )


def describe_subject(notice: Notice) -> str:
    """Return the title of a notice's object. A stack has one register, which needs no name."""
    if (notice.about.kind, notice.about.name) == ("Flag", "--base"):
        # JSON keeps this name for what is not rendered on both sides, but no flag is at fault.
        return "unchanged objects"
    return "the register" if notice.about.kind == "Register" else notice.about.title


def group_by_reason(notices: Sequence[Notice]) -> list[Group]:
    """Return the notices by level, warnings first, and by reason."""
    by_kind: dict[tuple[Level, Reason], list[Notice]] = {}
    for notice in notices:
        by_kind.setdefault((notice.level, notice.reason), []).append(notice)
    groups = [Group(*kind, tuple(members)) for kind, members in by_kind.items()]
    return sorted(groups, key=lambda group: (group.level is not Level.WARNING, group.reason))


def group_by_cause(notices: Sequence[Notice]) -> list[Group]:
    """Return the groups by reason, split so that the first notice of each speaks for all.

    One reason may have many causes. Notices without a typed cause have the same one if they blame
    the same annotation, and if their messages differ in few other words, such as a Service's name.
    """
    found = []
    for group in group_by_reason(notices):
        causes: dict[object, list[tuple[set[str], list[Notice]]]] = {}
        for notice in group.notices:
            if notice.stands_alone:
                found.append(Group(group.level, group.reason, (notice,)))
                continue
            words = _extract_words(notice)
            alike = causes.setdefault(notice.typed_cause or notice.annotation, [])
            for first_words, members in alike:
                if len(words & first_words) >= _ALIKE * len(words | first_words):
                    members.append(notice)
                    break
            else:
                alike.append((words, [notice]))
        found += [
            Group(group.level, group.reason, tuple(members))
            for alike in causes.values()
            for _, members in alike
        ]
    return found


def _extract_words(notice: Notice) -> set[str]:
    """Return the plain words of a message. Paths, hosts, keys and numbers are none."""
    words = {word.rstrip(".,:;") for word in notice.message.split()}
    return {word for word in words if word.isalpha()} - {notice.about.namespace, notice.about.name}


def as_json(notices: Sequence[Notice]) -> list[Json]:
    """Return how many notices each reason has, warnings first."""
    return [
        {"level": group.level.value, "reason": group.reason.value, "count": len(group.notices)}
        for group in group_by_reason(notices)
    ]
