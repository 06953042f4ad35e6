"""Prints plans, changes and reviews as plain text for a terminal."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from pic.core.frozen import frozen
from pic.core.text import table, visible
from pic.model.notices import Held, Level, Notice, Source, Verdict, acknowledging
from pic.model.plan import Gap, LiveResource, OutsideChange, OutsideExposure, Plan, Record, Resource
from pic.planning.changes import Changes, FieldChange, RecordChanges, Update
from pic.report import accounts, commands, groups, summary, tables
from pic.report.advice import pages
from pic.report.groups import Group
from pic.report.review import Review, openings

# An update is one line here. The other forms show all of its fields.
MAX_FIELDS = 6
# The engine shows each notice as a warning of its own, so its log has so many of them at most.
SHOWN_NOTICES = 50
ABSENT = "(absent)"
STILL_SERVED = (
    "Pangolin may still serve the hosts that are no longer declared: see docs/operator.md"
)

_FIRST = "  the first: "
_CHANGED = OutsideChange.CHANGED
_WEAKENINGS = {
    "sso": "no longer requires login (sso)",
    "blockAccess": "no longer blocks access (blockAccess)",
}


@frozen
class View:
    """How much a reader wants to see.

    Attributes:
        sources: Whether to show what became of each Ingress.
        verbose: Whether to show each notice, also where there are many, and the pages on them.
        width: How many columns the screen has; 0 if the text goes elsewhere.
    """

    sources: bool = False
    verbose: bool = False
    width: int = 0

    def clip(self, line: str) -> str:
        """Return a line that fits the screen."""
        fits = not self.width or len(line) <= commands.room(line, self.width)
        return line if fits else f"{line[: self.width - 1]}…"


USUAL = View()


def render_plan(plan: Plan, view: View = USUAL) -> str:
    """Return a plan as tables, then its notices, then its counts."""
    # A terminal shows the end of a long text, so what needs attention comes last.
    parts = [
        table(list(_resources(plan)), view.width),
        table(list(_records(plan)), view.width),
        sources(plan.sources, view),
        _notices(plan.notices, view),
        unread(plan.unread),
        "\n".join(filter(None, (accounts.line(plan.sources), counts(plan)))),
    ]
    return "\n\n".join(filter(None, parts))


def unread(gaps: Sequence[Gap]) -> str:
    """Return a line for each target that was not read; empty if all were."""
    return "\n".join(visible(str(gap)) for gap in gaps)


def sources(rows: Sequence[Source], view: View) -> str:
    """Return what became of each Ingress as a table; empty unless a reader wants to see it."""
    if not view.sources:
        return ""
    return table(accounts.table(accounts.section(rows)), view.width)


def counts(plan: Plan) -> str:
    """Return the counts of a plan in one line."""
    levels = Counter(notice.level for notice in plan.notices)
    parts = [*summary.incomplete(plan.unread), _many(len(plan.resources), "resource")]
    parts += _held_count(plan.resources, plan)
    if plan.records:
        parts += [_many(len(plan.records), "DNS record"), *_held_count(plan.records, plan)]
    parts.append(_many(levels[Level.WARNING], "warning"))
    parts.append(_many(levels[Level.NORMAL], "remark"))
    return ", ".join(parts)


def _held_count(items: Sequence[Resource | Record], plan: Plan) -> list[str]:
    waits = tables.waiting(plan)
    tally = Counter(tables.stays(item, waits) for item in items if item.held)
    return [f"{count} of them {word}" for word, count in sorted(tally.items())]


def _many(count: int, noun: str) -> str:
    return f"{count} {noun}" if count == 1 else f"{count} {noun}s"


def _resources(plan: Plan) -> Iterator[dict[str, str]]:
    waits = tables.waiting(plan)
    for resource in plan.resources:
        yield {
            "HOST": resource.host,
            "OBJECT": tables.place(resource),
            "TUNNEL": tables.tunnel(resource),
            "ACCESS": tables.access_of(resource, waits),
            "BACKENDS": "\n".join(tables.backends(resource)),
        }


def _records(plan: Plan) -> Iterator[dict[str, str]]:
    waits = tables.waiting(plan)
    for record in plan.records:
        yield {"HOST": record.host, "ADDRESS": tables.address(record, waits)}


def _notices(notices: Sequence[Notice], view: View) -> str:
    lines = notice_lines(notices, verbose=view.verbose)
    # A notice of its own is long, because it says what to do: a terminal breaks it.
    are_grouped = not view.verbose and len(notices) > groups.FEW
    return "\n".join(
        view.clip(it) if are_grouped and not it.startswith(_FIRST) else it for it in lines
    )


def notice_lines(notices: Sequence[Notice], *, verbose: bool) -> list[str]:
    """Return the notices, one line each with its level; of many, each reason and its first.

    Args:
        notices: The notices, in their order.
        verbose: Whether to show each of many, too, and which page explains each reason.
    """
    if verbose:
        return [*map(notice_line, notices), *pages.lines(it.reason.value for it in notices)]
    if len(notices) <= groups.FEW:
        return list(map(notice_line, notices))
    lines = (line for group in groups.grouped(notices) for line in _group_lines(group))
    return [*lines, f"--verbose shows each of the {len(notices):,} notices."]


def _group_lines(group: Group) -> list[str]:
    if len(group.notices) == 1:
        return [notice_line(group.notices[0])]
    count = f"{len(group.notices):,} notices"
    head = f"{group.level.value}: {group.reason.value}: {count}: {group.objects}"
    return [visible(head), visible(f"{_FIRST}{group.notices[0].text}")]


def more_notices(count: int) -> str:
    """Return the line for notices that a log leaves out."""
    return f"and {count} more notices: see pic plan"


def notice_line(notice: Notice) -> str:
    """Return a notice in one line, with its level."""
    return f"{notice.level.value}: {notice_text(notice)}"


def notice_text(notice: Notice) -> str:
    """Return a notice in one line without its level, for a log that has levels of its own."""
    # A message quotes texts from the cluster, whose control characters could move the cursor.
    about = groups.subject(notice)
    return visible(f"{notice.reason.value}: {about}: {notice.text}")


def render_changes(
    changes: Changes,
    remarks: Mapping[str, str] | None = None,
    outside: Sequence[OutsideExposure] = (),
    none: str = "no changes",
) -> str:
    """Return the changes, one line each: what becomes public, what is removed, what changes.

    Each line begins with a sign: `-` for no longer declared or moved, `!` for open to more
    visitors, `+` for new, `~` for changed.

    Args:
        changes: What would change.
        remarks: What to say about hosts that become public.
        outside: What the branch exposes past pic.
        none: What to say without changes.
    """
    lines = [
        *_exposures(changes, remarks or {}),
        *map(_outside, outside),
        *_removals(changes),
        *_additions(changes),
        *_record_additions(changes.records),
    ]
    return "\n".join(lines) or ("" if changes.unread else f"{none.capitalize()}.")


def render_review(review: Review, view: View = USUAL) -> str:
    """Return a review: its counts, a refusal, what is held, the changes, then the notices."""
    remarks = {it.resource.host: it.remark for it in review.openings if it.remark}
    none = summary.no_changes(review)
    if review.changes.held:
        none = none.replace("no ", "no other ", 1)
    parts = [
        summary.counts(review),
        unread(review.changes.unread),
        _refusal(review) if review.refusals else "",
        render_held(review.changes.held, f"pic up --stack {review.stack} --acknowledge {{}}"),
        _held(review.held_records),
        render_changes(review.changes, remarks, review.outside, none),
        STILL_SERVED if review.changes.collected else "",
        sources(review.sources, view),
        _notices(review.notices, view),
        "\n".join(filter(None, (accounts.line(review.sources), summary.footer(review)))),
    ]
    return "\n\n".join(filter(None, parts))


def render_held(held: Sequence[Held], command: str) -> str:
    """Return what waits for an acknowledgement, one line each, and the commands that let it go.

    Args:
        held: What waits; the text is empty for nothing.
        command: The command that lets it through, with `{}` for the digest.
    """
    if not held:
        return ""
    lines = [f"{_many(len(held), 'change')} held. Everything else is not affected:"]
    lines += [f"= {visible(_held_line(change))}" for change in held]
    which = "it" if len(held) == 1 else "all of them"
    lines.append(f"If you want {which}: {command.format(acknowledging(held))}")
    return "\n".join(lines)


def _held_line(held: Held) -> str:
    # A host that loses its login may keep its block, so what comes instead says too little.
    instead = f", not {held.new}" if held.new and held.verdict is not Verdict.WEAKENED else ""
    if held.verdict is Verdict.SHADOWING:
        instead = f", not in {held.new}"
    return f"{held.host} {held.outcome}{instead}: {held.reason} ({held.verdict} {held.digest})"


def _outside(exposure: OutsideExposure) -> str:
    """Return one line about a PangolinResource that the branch itself writes."""
    sign = "-" if exposure.change is OutsideChange.REMOVED else "!"
    place = f"{exposure.namespace}/{exposure.name}"
    facts = [
        f"{sign} outside pic: PangolinResource {place} is {exposure.change}",
        f"host: {exposure.host or ABSENT}",
        f"access: {_access(exposure.resource)}",
        *([f"was: {_access(exposure.before)}"] if exposure.change is _CHANGED else []),
        *([exposure.remark] if exposure.remark else []),
    ]
    return visible(", ".join(facts))


def _access(resource: LiveResource | None) -> str:
    return resource.policy.level if resource else "unknown"


def _refusal(review: Review) -> str:
    lines = [f"The guard refuses these changes (digest {review.changes.digest}):"]
    lines += [f"- {visible(refusal.message)}" for refusal in review.refusals]
    if review.stale_acknowledgement:
        stale = visible(review.stale_acknowledgement)
        lines.append(f"The acknowledgement {stale} is for other changes.")
    if review.acknowledgeable:
        lines.append(
            f"If this is intended, acknowledge exactly these changes: set {review.variable} in the"
            f" environment of this check, and deploy with: {review.command}"
        )
    return "\n".join(lines)


def _because(why: str | None) -> str:
    return f": {visible(why)}" if why else ""


def _removals(changes: Changes) -> Iterator[str]:
    for live in changes.removed:
        why = changes.departures.get(live.key)
        yield f"- {live.host} ({tables.place(live)}) is no longer declared{_because(why)}"
    for entry in changes.collected:
        yield visible(f"- {entry.host} ({'/'.join(entry.key)}) is gone: {tables.collected(entry)}")
    for move in changes.moved:
        old, new = tables.place(move.live), tables.place(move.resource)
        yield f"- {move.live.host} moves from {old} to {new}"
    for record in changes.records.removed:
        because = _because(changes.departures.get(record.key))
        yield f"- DNS record {record.host} {record.ip} is removed{because}"


def _exposures(changes: Changes, remarks: Mapping[str, str]) -> Iterator[str]:
    for opening in openings(changes):
        host, because = opening.resource.host, _because(remarks.get(opening.resource.host))
        if opening.before:
            yield f"! {host} becomes {opening.after} (was: {opening.before}){because}"
        else:
            yield f"{_creation(opening.resource)}{because}"
    locks = {it.resource.host: it.live.spec.access.locks for it in changes.updated}
    for weakening in changes.weakened:
        why = changes.weakenings.get(weakening.host)
        field = visible(weakening.field)
        change = _WEAKENINGS.get(field, f"lets more visitors pass: {field}")
        if field == "sso" and locks.get(weakening.host):
            change = "no longer requires login"
        yield f"! {weakening.host} {change}{_because(why)}"


def _creation(resource: Resource) -> str:
    now = tables.access_of(resource)
    return f"+ {resource.host} ({tables.place(resource)}) is created, access: {now}"


def _additions(changes: Changes) -> Iterator[str]:
    public = {opening.resource.host for opening in openings(changes)}
    yield from (_creation(it) for it in changes.created if it.host not in public)
    for update in changes.updated:
        if update.live.offered:
            # Nothing else records how it was, so no field is left out.
            number, changed = (
                update.live.published,
                "; ".join(map(field, tables.all_fields(update))),
            )
            yield f"~ {update.resource.host} is taken over with its id {number}: {changed}"
        else:
            yield f"~ {update.resource.host}: {_fields(update)}"


def _record_additions(changes: RecordChanges) -> Iterator[str]:
    for record in changes.created:
        yield f"+ DNS record {record.host} {record.ip} is created"
    for update in changes.updated:
        yield f"~ DNS record {update.record.host}: {update.live.ip} → {update.record.ip}"


def _held(records: Sequence[Record]) -> str:
    return "\n".join(f"= DNS record {record.host} {record.ip} is kept" for record in records)


def _fields(update: Update) -> str:
    fields = tables.changed_fields(update)
    shown = [f"source moves: {visible(update.source_move)}"] if update.source_move else []
    shown += map(field, fields[:MAX_FIELDS])
    rest = len(fields[MAX_FIELDS:])
    if rest:
        shown.append(f"and {_many(rest, 'more field')}")
    return "; ".join(shown)


def field(field: FieldChange) -> str:
    """Return a field that changed with both of its values."""
    if field == tables.UNREAD:
        return "pic could not read who passes, so it cannot tell whether that differs"
    name, old, new = tables.worded(field)
    return f"{name}: {shown_value(old)} → {shown_value(new)}"


def shown_value(field: object) -> str:
    """Return the value of a field as one safe line."""
    value = tables.value(field)
    return ABSENT if value is None else visible(value)
