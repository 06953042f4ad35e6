"""Says a review in one line, and what stands below it.

Text, Markdown and HTML take these lines from here, so that they agree.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from pic.model.files import Change
from pic.model.notices import Level
from pic.model.plan import Gap, hosts_unread
from pic.model.policy import AccessLevel
from pic.report.review import Review


def counts(review: Review) -> str:
    """Return the review in one line, without the counts that are zero."""
    changes, levels = review.changes, Counter(notice.level for notice in review.notices)
    # With a branch, the review has only the notices that the branch causes.
    new = "" if review.hidden_notices is None else "new "
    opened = Counter(it.after for it in review.openings if not it.is_port)
    taken = sum(update.live.offered for update in changes.updated)
    parts = [
        *incomplete(changes.unread),
        *_unrendered(review),
        _many(len(review.openings) - opened.total(), "port becomes public", "ports become public"),
        _many(opened[AccessLevel.PUBLIC], "host becomes public", "hosts become public"),
        _many(opened[AccessLevel.RULES_ONLY], "host becomes rules-only", "hosts become rules-only"),
        _many(len(review.losses), "host loses protection", "hosts lose protection"),
        _many(len(review.outside), "exposure outside pic", "exposures outside pic"),
        _many(len(changes.removed), "host no longer declared", "hosts no longer declared"),
        _many(len(changes.collected), "host gone", "hosts gone"),
        _many(len(changes.moved), "host moved", "hosts moved"),
        _many(len(changes.created), "new host", "new hosts"),
        _many(taken, "host taken over", "hosts taken over"),
        _many(len(changes.updated) - taken, "host changed", "hosts changed"),
        *_record_counts(review),
        _many(len(changes.held), "change held", "changes held"),
        _many(levels[Level.WARNING], f"{new}warning", f"{new}warnings"),
        _many(levels[Level.NORMAL], f"{new}remark", f"{new}remarks"),
    ]
    shown = [part for part in parts if part]
    # Without changes there may still be notices.
    if not (review.has_changes or changes.unread or changes.collected):
        shown.insert(0, no_changes(review))
    return f"{', '.join(shown)} ({_sizes(review)})"


def no_changes(review: Review) -> str:
    """Return the words for a review without changes, which claim no more than was read."""
    if review.unrendered:
        return "the effect of what is not rendered is unknown"
    return "no changes in what was read" if review.partial else "no changes"


def _unrendered(review: Review) -> Iterator[str]:
    unknown = sum(it.change is Change.UNKNOWN for it in review.unrendered)
    yield _many(len(review.unrendered) - unknown, "change not rendered", "changes not rendered")
    yield _many(unknown, "object not rendered", "objects not rendered")


def incomplete(gaps: Sequence[Gap]) -> list[str]:
    """Return what a line of counts begins with if targets were not read; else nothing."""
    return [f"incomplete without {' and '.join(gap.target for gap in gaps)}"] if gaps else []


def _record_counts(review: Review) -> Iterator[str]:
    changes = review.changes.records
    yield _many(len(changes.removed), "DNS record removed", "DNS records removed")
    yield _many(len(changes.created), "new DNS record", "new DNS records")
    yield _many(len(changes.updated), "DNS record changed", "DNS records changed")
    yield _many(len(review.held_records), "DNS record kept", "DNS records kept")


def _sizes(review: Review) -> str:
    changes, records = review.changes, review.changes.records
    hosts = f"{changes.live_count:,} live, {changes.planned_count:,} planned"
    if hosts_unread(changes.unread):
        hosts = "hosts not compared"
    if not review.has_records:
        return hosts
    live = f"{records.live_count:,} live" if records.compared else "not compared"
    return f"{hosts}; DNS records: {live}, {records.planned_count:,} planned"


def footer(review: Review) -> str:
    """Return the digest and the cluster of a review, and how many notices it hides."""
    # It names only removals, moves and weakenings, so without them it is the same for all reviews.
    changes = review.changes
    is_telling = changes.removed or changes.moved or changes.weakened or changes.records.removed
    parts = [f"digest {changes.digest}"] if is_telling or review.refusals else []
    if review.changes.cluster_id:
        parts.append(f"cluster {review.changes.cluster_id}")
    if review.hidden_notices:
        hidden = _many(
            review.hidden_notices,
            "notice is not shown: it exists without the branch too",
            "notices are not shown: they exist without the branch too",
        )
        parts.append(hidden)
    return " · ".join(parts)


def _many(count: int, one: str, many: str) -> str:
    """Return the count with its words; empty if it is zero."""
    return f"{count:,} {one if count == 1 else many}" if count else ""
