"""Words the holds that a review cannot promise. JSON keeps the words of the guard."""

from collections.abc import Iterator
from dataclasses import replace

from pic.model.notices import Ending
from pic.planning.changes import Update
from pic.report.layout.sections import Section

TITLE = "May be deployed without an approval"
LABEL = "may be held"
UNAPPROVED = "possibly without approval"
IF_HELD = "if pic holds the change"
_PROMISES = {"until you approve": IF_HELD, "so this waits too": "so a hold would also delay this"}


def reword_reason(reason: str) -> str:
    """Return the guard's reason for a hold, without the clauses that take the hold for granted."""
    for promise, condition in _PROMISES.items():
        reason = reason.replace(promise, condition)
    return reason


def reword_sources(section: Section) -> Section:
    """Return the table of all Ingresses, in which none is called held."""
    rows: list[tuple[str | None, ...]] = []
    for row in section.rows:
        name, ending, hosts, reason, why = row
        if ending == Ending.HELD:
            rows.append((name, LABEL, hosts, reason, reword_reason(why or "")))
        else:
            rows.append(row)
    return replace(section, rows=tuple(rows))


def describe_unseen_loss(update: Update) -> Iterator[str]:
    """Yield a sentence if a host loses its login, and the plan only assumes another one."""
    if update.live.spec.policy.has_login and update.resource.unmanaged.unseen_login:
        yield (
            "The host loses its last login from an annotation. Unless it has one from the"
            " dashboard, the deployment holds this change or blocks the host."
        )
