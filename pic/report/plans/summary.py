"""Makes the line of totals and the footer of a review.

Text, Markdown and HTML take these lines from here, so that they agree.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from pic.core.text import format_count
from pic.model.access_control.policy import AccessLevel
from pic.model.files import Change
from pic.model.notices import Level, Reason
from pic.model.read_failures import ReadFailure
from pic.report import troubles as words
from pic.report.layout import groups
from pic.report.layout.blocks import format_sentence
from pic.report.plans import accounts, possible_holds
from pic.report.plans.notice_blocks import OPENS, would_open_host
lazy from pic.report.plans.review import Review

_RECORDS_UNREAD = "the DNS records were not compared"
RENDERER_FAILED = "The renderer has failed, so this review is incomplete"
STAYS_HELD = "What is held stays held. Once the refusal is lifted, pic says how to approve it."


def format_totals(review: Review) -> str:
    """Return the last line of a review, such as `1 to add, 1 held`, with the counts of risks."""
    sentences = [
        ", ".join(format_counts(review)),
        *_format_risk_counts(review),
        describe_uncompared_records(review),
    ]
    # Between two commits, the line is only about what the branch changes.
    if not review.offline:
        sentences.append(accounts.describe_left_out(review.sources, review.labels))
    return " ".join(map(format_sentence, filter(None, sentences)))


def format_counts(review: Review) -> list[str]:
    """Return how much a review has of each kind, such as `1 to add` and `1 held`."""
    found = [*describe_unknowns(review), *format_change_counts(review)]
    # Between two commits, a held change is a change of the branch.
    if not (found or (review.offline and review.changes.held)):
        found = [describe_no_changes(review)]
    return [*found, *format_concern_counts(review)]


def format_change_counts(review: Review) -> list[str]:
    """Return how many hosts and DNS records would change, for each kind of change."""
    changes = review.changes
    records = review.changes.records
    parts = [
        _format_count(len(changes.created), "to add"),
        _format_count(len(changes.updated), "to change"),
        _format_count(len(changes.moved), "to move"),
        _format_count(len(changes.removed), "to remove"),
        _format_count(len(changes.collected), "already deleted"),
        _format_count(len(records.created), "DNS record to add", "DNS records to add"),
        _format_count(len(records.updated), "DNS record to change", "DNS records to change"),
        _format_count(len(records.removed), "DNS record to remove", "DNS records to remove"),
        _format_count(len(review.outside), "change outside pic", "changes outside pic"),
        _format_count(
            len(review.lost_logins), "lost filter at the proxy", "lost filters at the proxy"
        ),
    ]
    return list(filter(None, parts))


def format_concern_counts(review: Review) -> list[str]:
    """Return how many changes are held, hosts are newly refused, and warnings there are."""
    # The warnings about what was not read are shown even if the target branch has them too.
    new = "" if review.hidden_notices is None or review.partial else "new "
    uncited = words.omit_cited(review.notices, review.findings)
    warnings = sum(notice.level is Level.WARNING for notice in uncited) + review.is_still_served
    parts = [
        _format_count(
            len(review.changes.held), possible_holds.LABEL if review.hold_doubt else "held"
        ),
        _format_count(len(review.newly_refused), "host refused", "hosts refused"),
        _format_count(
            len(review.failures),
            "host would fail the check",
            "hosts would fail the check",
        ),
        _format_count(warnings, f"{new}warning", f"{new}warnings"),
    ]
    return list(filter(None, parts))


def describe_unknowns(review: Review) -> list[str]:
    """Describe the unread targets, unrendered objects and settings that a review cannot judge."""
    found = [*describe_unread_targets(review.changes.unread), _describe_unreviewed(review)]
    found.append(
        _format_count(len(review.perhaps_removed), "host may be removed", "hosts may be removed")
    )
    if review.changes_settings:
        found.append("settings change with an unknown effect")
    return list(filter(None, found))


def describe_uncompared_records(review: Review) -> str:
    """Return the clause about DNS records whose changes are unknown; else nothing."""
    return _RECORDS_UNREAD if review.has_records and not review.changes.records.compared else ""


def describe_refused_on_base(review: Review) -> str:
    """Return the line about the hosts that the base refuses, and that may be online; else empty."""
    sentences = []
    if hosts := review.perhaps_removed:
        pronoun = "it" if len(hosts) == 1 else "them"
        sentences.append(
            f"The branch no longer asks for {groups.format_first_names(hosts)}, which pic refuses"
            f" on the base. If an earlier commit has published {pronoun}, a deployment removes"
            f" {pronoun}."
        )
    if hosts := review.perhaps_live:
        sentences.append(
            f"pic refuses {groups.format_first_names(hosts)} on the base, but an earlier commit may"
            f" have published {'it' if len(hosts) == 1 else 'them'} already."
        )
    return " ".join(sentences)


def describe_later_approval(review: Review) -> str:
    """Return the sentence that an offline review has in place of a way to approve."""
    changes = _format_count(len(review.changes.held), "change", "changes")
    if review.hold_doubt:
        return (
            f"{changes} may be deployed without an approval. That depends on {review.hold_doubt}."
        )
    return f"The deployment will hold {changes}, and ask for approval."


def _format_risk_counts(review: Review) -> Iterator[str]:
    """Yield the counts that a reader must see, even if the blocks have left the screen."""
    opened = Counter(opening.after for opening in review.openings if not opening.subject.port)
    weakened = [loss for loss in review.losses if not loss.opens]
    yield _format_count(
        len(review.openings) - opened.total(), "port becomes PUBLIC", "ports become PUBLIC"
    )
    yield _format_count(opened[AccessLevel.PUBLIC], "host becomes PUBLIC", "hosts become PUBLIC")
    yield _format_count(
        opened[AccessLevel.RULES_ONLY], "host becomes RULES-ONLY", "hosts become RULES-ONLY"
    )
    # A host that gets a further user, role or rule still has its protection.
    losing = sum("login" in loss.lost or "block" in loss.lost for loss in weakened)
    yield _format_count(losing, "host loses protection", "hosts lose protection")
    yield _format_count(
        len(weakened) - losing, "host lets more visitors in", "hosts let more visitors in"
    )
    waiting = {
        held.host
        for held in review.changes.held
        if would_open_host(held) and not held.only_drops_paths
    }
    opens = f"{OPENS}, {possible_holds.UNAPPROVED}" if review.hold_doubt else f"{OPENS} if approved"
    yield _format_count(len(waiting), f"host {opens}", f"hosts {opens}")


def describe_no_changes(review: Review) -> str:
    """Return the text for a review without changes, which claims no more than was read."""
    if review.unrendered:
        return "the effect of what is not reviewed is unknown"
    if any(notice.reason is Reason.REGISTER_MISSING for notice in review.notices):
        return "no changes that pic can tell without its register"
    nothing = "no changes to deploy" if review.changes.held else "no changes"
    return f"{nothing} in what was read" if review.partial else nothing


def _describe_unreviewed(review: Review) -> str:
    """Return how many changes are not reviewed, and the first of them."""
    found = review.unrendered
    # Without the files of the target branch, pic cannot tell whether anything changes.
    if any(change.change is Change.UNKNOWN for change in found):
        missing = "reviewed" if any(change.why for change in found) else "rendered"
        return _format_count(len(found), f"object not {missing}", f"objects not {missing}")
    count = _format_count(len(found), "change not reviewed", "changes not reviewed")
    return (
        count and f"{count} ({groups.format_first_names([change.about.title for change in found])})"
    )


def describe_unread_targets(read_failures: Sequence[ReadFailure]) -> list[str]:
    """Return the clause that begins a line of counts if targets were not read; else nothing."""
    return (
        [
            "incomplete without"
            f" {' and '.join(read_failure.target for read_failure in read_failures)}"
        ]
        if read_failures
        else []
    )


def format_footer(review: Review) -> str:
    """Return the digest and the cluster of a review, and how many notices it hides."""
    # It names only removals, moves and weakenings, so without them it is the same for all reviews.
    changes = review.changes
    is_telling = changes.removed or changes.moved or changes.weakened or changes.records.removed
    has_digest = (is_telling or review.refusals) and not review.offline
    parts = [f"digest {changes.digest}"] if has_digest else []
    return " · ".join((*parts, *describe_circumstances(review)))


def describe_circumstances(review: Review) -> list[str]:
    """Return the cluster of a review and how many notices it hides, as far as it has them."""
    cluster = "" if review.offline else review.changes.cluster_id
    return list(
        filter(
            None, (cluster and f"planned for cluster {cluster}", describe_hidden_notices(review))
        )
    )


def describe_hidden_notices(review: Review) -> str:
    """Return how many notices a review of a branch leaves out; empty for none."""
    return _format_count(
        review.hidden_notices or 0,
        "notice is not shown, because it exists without the branch too",
        "notices are not shown, because they exist without the branch too",
    )


def _format_count(count: int, one: str, many: str = "") -> str:
    """Return the count with its label; empty if it is zero."""
    return format_count(count, one, many or one) if count else ""
