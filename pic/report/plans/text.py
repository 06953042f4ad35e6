"""Prints plans, changes and reviews as plain text for a terminal."""

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from pic.core import wording
from pic.core.text import format_count, make_visible, render_table
from pic.model.host_kinds import OF_OPERATOR, HostKind
from pic.model.host_status import WAITING, label_hosts
from pic.model.notices import Held, Level, Notice, Reason, SourceAccount, format_approval_digests
from pic.model.plan import OutsideExposure, Plan
from pic.model.read_failures import ReadFailure, are_hosts_unread
from pic.model.resources import Record, Resource
from pic.planning.changes import Changes
from pic.planning.classification import find_newly_public_hosts
from pic.report import troubles as words
from pic.report.layout import blocks, groups
from pic.report.layout.blocks import Block
from pic.report.plans import notice_blocks, possible_holds
lazy from pic.report.advice import pages
lazy from pic.report.plans import accounts, change_blocks, ingress_words, summary, tables
lazy from pic.report.plans.review import Review

# How many fields of an update fit into one line of the history.
MAX_FIELDS = 6
# The engine shows each notice as a warning of its own, so its log has so many of them at most.
SHOWN_NOTICES = 50
STILL_SERVED = "Pangolin may still serve the removed hosts"
HELD = "Held: needs your approval"
REFUSED = "Refused: this plan cannot be deployed"
HELD_LATER = "Held: the deployment will ask for an approval"
WARNINGS = "Warnings"
CHANGES = "Changes"
NOTES = "Notes"

_STILL_SERVED = Block(
    "!",
    STILL_SERVED,
    details=(
        "Some operators leave a host in Pangolin when its PangolinResource is deleted.",
        "Check the Pangolin dashboard, and see docs/operator.md.",
    ),
)


@dataclass(frozen=True, slots=True)
class View:
    """How much a reader wants to see.

    Attributes:
        sources: Whether to show the outcome of each Ingress.
        verbose: Whether to show object names, raw fields, each of many notices, and their pages.
        width: How many columns the screen has; 0 if the text goes elsewhere.
        kind: What the stack makes of a host.
    """

    sources: bool = False
    verbose: bool = False
    width: int = 0
    kind: HostKind = OF_OPERATOR

    @property
    def objects(self) -> bool:
        """Whether to name the PangolinResource of each host."""
        return self.verbose and bool(self.kind.object_kind)


USUAL = View()


def render_plan(plan: Plan, view: View = USUAL) -> str:
    """Return a plan as tables, then its notices, then its counts."""
    # A terminal shows the end of a long text, so what needs attention comes last.
    return _join_sections(
        _render_hosts(plan, view),
        render_table(list(_build_record_rows(plan)), view.width),
        render_sources(plan.sources, view),
        render_notices(_shorten_pihole_notices(plan.notices, plan.unread), view),
        render_read_failures(plan.unread),
        format_counts(plan),
    )


def render_read_failures(read_failures: Sequence[ReadFailure]) -> str:
    """Return a line for each target that was not read; empty if all were."""
    return "\n".join(make_visible(str(read_failure)) for read_failure in read_failures)


def _shorten_pihole_notices(
    notices: Sequence[Notice], read_failures: Sequence[ReadFailure]
) -> tuple[Notice, ...]:
    """Return the notices for a report that says itself why Pi-hole was not read."""
    brief = "pic neither compares nor changes the DNS records"
    return tuple(
        Notice(notice.reason, notice.about, brief)
        if read_failures and notice.reason is Reason.PIHOLE_UNREADABLE
        else notice
        for notice in notices
    )


def render_sources(rows: Sequence[SourceAccount], view: View, *, doubts_holds: bool = False) -> str:
    """Return the outcome of each Ingress as a table; empty unless a reader wants to see it."""
    if not view.sources:
        return ""
    section = accounts.build_section(rows, is_certain=not doubts_holds)
    return render_table(accounts.build_plain_rows(section), view.width)


def format_counts(plan: Plan) -> str:
    """Return the counts of a plan in one line."""
    levels = Counter(notice.level for notice in plan.notices)
    resources = format_count(len(plan.resources), "resource")
    if are_hosts_unread(plan.unread):
        resources = "resources unknown"
    parts = [*summary.describe_unread_targets(plan.unread), resources]
    parts += _format_held_counts(plan.resources, plan)
    if plan.records:
        parts += [
            format_count(len(plan.records), "DNS record"),
            *_format_held_counts(plan.records, plan),
        ]
    parts.append(format_count(levels[Level.WARNING], "warning"))
    parts.append(format_count(levels[Level.NORMAL], "remark"))
    return ", ".join(
        filter(None, [*parts, accounts.describe_left_out(plan.sources, label_hosts(plan.statuses))])
    )


def _format_held_counts(items: Sequence[Resource | Record], plan: Plan) -> list[str]:
    tally = Counter(map(plan.get_state, items))
    return [f"{tally[state]} of them {state}" for state in WAITING if tally[state]]


def _render_hosts(plan: Plan, view: View) -> str:
    """Return the hosts of a plan as a table, or as blocks if a table would break its words."""
    rows = [
        {
            "HOST": resource.host,
            "SOURCE": ingress_words.describe_source(resource),
            **({"OBJECT": tables.format_place(resource)} if view.objects else {}),
            view.kind.tunnel.upper(): tables.format_tunnel(resource),
            "ACCESS": tables.describe_access(resource, plan.get_state(resource)),
            "BACKENDS": "\n".join(ingress_words.format_routes(resource)),
        }
        for resource in plan.resources
    ]
    text = render_table(rows)
    if not view.width or all(len(line) <= view.width for line in text.splitlines()):
        return text
    host_blocks = [_build_host_block(row, view.kind) for row in rows]
    return blocks.format_section("Hosts", host_blocks, whole=True)


def _build_host_block(row: Mapping[str, str], kind: HostKind) -> Block:
    columns = (kind.tunnel.upper(), "OBJECT")
    others = (f"{column.lower()}: {row[column]}" for column in columns if row.get(column))
    details = (*row["BACKENDS"].splitlines(), *others)
    return Block("*", row["HOST"], row["ACCESS"], row["SOURCE"], details)


def _build_record_rows(plan: Plan) -> Iterator[dict[str, str]]:
    for record in plan.records:
        yield {
            "HOST": record.host,
            "ADDRESS": tables.format_record_address(record, plan.get_state(record)),
        }


def render_notices(notices: Sequence[Notice], view: View, opened: Collection[str] = ()) -> str:
    """Return the sections of warnings and of notes; empty without notices."""
    warnings = render_warnings(notices, view, opened)
    return _join_sections(
        warnings, _render_notes(notices, view), _render_further_reading(notices, view)
    )


def describe_omitted_notices(count: int) -> str:
    """Return the line for notices that a log leaves out."""
    return f"and {count} more notices: see {wording.format_command('plan')}"


def format_notice_line(notice: Notice) -> str:
    """Return a notice in one line, with its level."""
    return f"{notice.level.value}: {format_notice_text(notice)}"


def format_notice_text(notice: Notice) -> str:
    """Return a notice in one line without its level, for a log that has levels of its own."""
    # A message quotes texts from the cluster, whose control characters could move the cursor.
    about = groups.describe_subject(notice)
    return make_visible(f"{notice.reason.value}: {about}: {notice.text}")


def _join_sections(*parts: str) -> str:
    return "\n\n".join(filter(None, parts))


def _is_each_shown(notices: Sequence[Notice], view: View) -> bool:
    return view.verbose or len(notices) <= groups.FEW


def _build_level_blocks(
    level: Level, notices: Sequence[Notice], view: View, opened: Collection[str] = ()
) -> list[Block]:
    chosen = [notice for notice in notices if notice.level is level]
    return notice_blocks.build_notice_blocks(chosen, opened, each=_is_each_shown(chosen, view))


def render_warnings(
    notices: Sequence[Notice],
    view: View = USUAL,
    opened: Collection[str] = (),
    *,
    still_served: bool = False,
) -> str:
    """Return the section of warnings; empty without any.

    Args:
        notices: The notices, of any level.
        view: How much to show.
        opened: The hosts that become public.
        still_served: Whether Pangolin may keep serving hosts that are removed.
    """
    found = _build_level_blocks(Level.WARNING, notices, view, opened)
    return blocks.format_section(WARNINGS, found + [_STILL_SERVED] * still_served, whole=True)


def _render_notes(notices: Sequence[Notice], view: View) -> str:
    return blocks.format_section(
        NOTES, _build_level_blocks(Level.NORMAL, notices, view), whole=True
    )


def _render_further_reading(notices: Sequence[Notice], view: View) -> str:
    """Return where to read more: the page of each reason, or the flag that shows each notice."""
    if view.verbose:
        return "\n".join(pages.list_reason_pages(notice.reason.value for notice in notices))
    is_grouped = any(
        count > groups.FEW for count in Counter(notice.level for notice in notices).values()
    )
    return f"--verbose shows each of the {len(notices):,} notices." if is_grouped else ""


def render_changes(
    changes: Changes,
    remarks: Mapping[str, str] | None = None,
    outside: Sequence[OutsideExposure] = (),
    view: View = USUAL,
) -> str:
    """Return the section of changes, one block for each host and DNS record; empty without any.

    Args:
        changes: What would change.
        remarks: The remarks about hosts that become public.
        outside: The PangolinResources that the branch itself changes.
        view: How much to show. Only a screen gets a count in place of many harmless changes.
    """
    listing = change_blocks.ChangeBlocks(
        changes, remarks or {}, outside, view.verbose, view.objects
    )
    most = groups.FEW if view.width and not view.verbose else 0
    return blocks.format_section(CHANGES, listing.build_blocks(), most=most, whole=view.verbose)


def render_review(review: Review, view: View = USUAL) -> str:
    """Return a review: a refusal, held changes, warnings, changes, notes, findings, and counts."""
    if review.is_wrong_cluster:
        # The rest would compare the stack with Ingresses that are not its own.
        return _render_refusal(review)
    notices = _shorten_pihole_notices(review.further_notices, review.changes.unread)
    return _join_sections(
        make_visible(review.render_failure),
        render_read_failures(review.changes.unread),
        _render_refusal(review) if review.refusals else "",
        _render_review_holds(review),
        _render_warnings_and_changes(replace(review, notices=notices), view),
        _render_kept_records(review.held_records),
        _render_notes(review.further_notices, view),
        _render_further_reading(review.further_notices, view),
        render_sources(review.sources, view, doubts_holds=bool(review.hold_doubt)),
        words.format_prediction(review.findings, _choose_approval(review)),
        "\n".join(
            filter(
                None,
                (
                    summary.format_footer(review)
                    if view.verbose
                    else summary.describe_hidden_notices(review),
                    make_visible(review.caveat),
                    make_visible(summary.describe_refused_on_base(review)),
                    make_visible(words.mention_accepted(review.findings)),
                    summary.format_totals(review),
                ),
            )
        ),
    )


def _render_review_holds(review: Review) -> str:
    held = review.changes.held
    if review.hold_doubt:
        listed = review.with_assumed_logins(notice_blocks.build_grouped_possible_hold_blocks(held))
        section = blocks.format_section(possible_holds.TITLE, listed)
        return f"{section}\n\n  {summary.describe_later_approval(review)}"
    if review.offline:
        listed = review.with_assumed_logins(notice_blocks.build_grouped_held_blocks(held))
        return blocks.format_section(HELD_LATER, listed)
    return render_held(held, _choose_approval(review))


def _choose_approval(review: Review) -> Callable[[str], str]:
    return wording.get_renderer().with_stack(review.stack).advise_approval


def render_proposal(review: Review, view: View, doubts: Sequence[Notice] = ()) -> str:
    """Return the text before a prompt: holds, warnings, changes, doubts and counts."""
    return _join_sections(
        render_held(review.changes.held),
        _render_warnings_and_changes(review, view),
        _render_notes(doubts, view),
        summary.format_totals(review),
    )


def _render_warnings_and_changes(review: Review, view: View) -> str:
    warnings = [notice for notice in review.notices if notice.level is Level.WARNING]
    shown = warnings if _is_each_shown(warnings, view) else ()
    opened = find_newly_public_hosts(review.hosts)
    return _join_sections(
        render_warnings(warnings, view, opened, still_served=review.is_still_served),
        render_changes(review.changes, review.select_unshown_remarks(shown), review.outside, view),
    )


def render_held(
    held: Sequence[Held], approval: Callable[[str], str] = wording.advise_approval
) -> str:
    """Return the section of held changes, with the commands that approve them.

    Args:
        held: The held changes; the text is empty without any.
        approval: Returns the command that approves a digest.
    """
    listed = notice_blocks.build_grouped_held_blocks(held, approval)
    text = blocks.format_section(HELD, listed)
    if len(held) <= 1:
        return text
    text += f"\n\n  To approve all {len(held):,}: {approval(format_approval_digests(held))}"
    if any(block.source for block in listed):
        text += "\n  To approve one change, use the digest in its line instead."
    return text


def _render_refusal(review: Review) -> str:
    lines = [REFUSED, "", *(f"  ! {make_visible(refusal.message)}" for refusal in review.refusals)]
    if review.stale_acknowledgement:
        stale = make_visible(review.stale_acknowledgement)
        lines.append(f"      The digest {stale} approves other changes.")
    if review.acknowledgeable:
        if step := wording.get_renderer().advise_passing_check(review.changes.digest):
            lines.append(f"      If this is intended, {step}.")
            lines.append(f"      Then deploy with: {review.command}")
        else:
            lines.append(f"      To approve: {review.command}")
    return "\n".join(lines)


def _render_kept_records(records: Sequence[Record]) -> str:
    kept = [Block("=", record.host, change_blocks.DNS, record.ip) for record in records]
    return blocks.format_section("Kept as they are", kept)
