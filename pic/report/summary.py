"""Says a review in one line, and what stands below it.

Text, Markdown and HTML take these lines from here, so that they agree.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from pic.model.files import Change
from pic.model.notices import Level
from pic.model.plan import Gap
from pic.model.policy import AccessLevel
from pic.report import accounts
from pic.report.blocks import sentence
from pic.report.notice_blocks import OPENS, would
from pic.report.review import Review

_RECORDS_UNREAD = "the DNS records were not compared"


def totals(review: Review) -> str:
    """Return the last line of a review, such as `1 to add, 1 held`, and what opens."""
    changes, records = review.changes, review.changes.records
    new = "" if review.hidden_notices is None else "new "
    warnings = sum(it.level is Level.WARNING for it in review.notices) + review.is_still_served
    work = [
        *incomplete(changes.unread),
        *_unrendered(review),
        _many(len(changes.created), "to add"),
        _many(len(changes.updated), "to change"),
        _many(len(changes.moved), "to move"),
        _many(len(changes.removed), "to remove"),
        _many(len(changes.collected), "already deleted"),
        _many(len(records.created), "DNS record to add", "DNS records to add"),
        _many(len(records.updated), "DNS record to change", "DNS records to change"),
        _many(len(records.removed), "DNS record to remove", "DNS records to remove"),
        _many(len(review.outside), "change outside pic", "changes outside pic"),
    ]
    if not any(work):
        work = [no_changes(review)]
    parts = [
        *work,
        _many(len(changes.held), "held"),
        _many(warnings, f"{new}warning", f"{new}warnings"),
    ]
    is_blind = review.has_records and not records.compared
    sentences = [", ".join(filter(None, parts)), *_risks(review), is_blind * _RECORDS_UNREAD]
    return " ".join(map(sentence, filter(None, sentences)))


def _risks(review: Review) -> Iterator[str]:
    """Yield the counts that a reader must see, even if the blocks have left the screen."""
    opened = Counter(it.after for it in review.openings if not it.is_port)
    weakened = {it.host for it in review.losses} - {it.resource.host for it in review.openings}
    yield _many(len(review.openings) - opened.total(), "port becomes PUBLIC", "ports become PUBLIC")
    yield _many(opened[AccessLevel.PUBLIC], "host becomes PUBLIC", "hosts become PUBLIC")
    yield _many(
        opened[AccessLevel.RULES_ONLY], "host becomes RULES-ONLY", "hosts become RULES-ONLY"
    )
    yield _many(len(weakened), "host loses protection", "hosts lose protection")
    waiting = {it.host for it in review.changes.held if would(it) == OPENS}
    yield _many(len(waiting), f"held host {OPENS}", f"held hosts {OPENS}")


def no_changes(review: Review) -> str:
    """Return the words for a review without changes, which claim no more than was read."""
    if review.unrendered:
        return "the effect of what is not rendered is unknown"
    nothing = "no changes to deploy" if review.changes.held else "no changes"
    return f"{nothing} in what was read" if review.partial else nothing


def _unrendered(review: Review) -> Iterator[str]:
    unknown = sum(it.change is Change.UNKNOWN for it in review.unrendered)
    yield _many(len(review.unrendered) - unknown, "change not rendered", "changes not rendered")
    yield _many(unknown, "object not rendered", "objects not rendered")


def incomplete(gaps: Sequence[Gap]) -> list[str]:
    """Return what a line of counts begins with if targets were not read; else nothing."""
    return [f"incomplete without {' and '.join(gap.target for gap in gaps)}"] if gaps else []


def sources(review: Review) -> str:
    """Return what becomes of the Ingresses. A host that is still to be created is not exposed."""
    planned = {it.host: accounts.PLANNED for it in review.changes.created}
    return accounts.line(review.sources, planned)


def footer(review: Review) -> str:
    """Return the digest and the cluster of a review, and how many notices it hides."""
    # It names only removals, moves and weakenings, so without them it is the same for all reviews.
    changes = review.changes
    is_telling = changes.removed or changes.moved or changes.weakened or changes.records.removed
    parts = [f"digest {changes.digest}"] if is_telling or review.refusals else []
    if review.changes.cluster_id:
        parts.append(f"planned for cluster {review.changes.cluster_id}")
    return " · ".join(filter(None, (*parts, hidden(review))))


def hidden(review: Review) -> str:
    """Return how many notices a review of a branch leaves out; empty for none."""
    return _many(
        review.hidden_notices or 0,
        "notice is not shown, because it exists without the branch too",
        "notices are not shown, because they exist without the branch too",
    )


def _many(count: int, one: str, many: str = "") -> str:
    """Return the count with its words; empty if it is zero."""
    return f"{count:,} {one if count == 1 else many or one}" if count else ""
