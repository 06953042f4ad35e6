"""Prints reviews and plans as Markdown, for a comment on a pull request.

The author of a pull request chooses its hosts, paths and annotations. Every such text is printed as
code, where it is neither markup nor a mention, and nothing in it can end the code early.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import accumulate
from operator import itemgetter

from pic.core import wording
from pic.core.frozen import frozen
from pic.core.text import last_words, visible
from pic.model.notices import Held, Source
from pic.model.plan import Gap, Plan
from pic.report import accounts, comment_lists, notice_blocks, shares, summary, tables
from pic.report import text as text_report
from pic.report.blocks import MANY, Block
from pic.report.comment_lists import BlockList
from pic.report.review import Review
from pic.report.sections import Section
from pic.settings.stack_file import short_name

# GitHub accepts 65,536 characters. The rest is room for lines that a pipeline adds.
LIMIT = 64_000
# An annotation may be 256 KiB long. A refusal names up to ten hosts.
MAX_TEXT = 400
MAX_REFUSAL = 4_000
# One host with very many paths must not fill the comment.
MAX_DETAILS = 4_000
_LONGEST_END = 120
ABSENT = "—"
HOW_TO_APPROVE = (
    "> [!WARNING]\n"
    "> A deployment leaves out what is held, and makes all other changes. To approve:\n>"
)

# Matches text that is safe between backticks, in a table as well.
_TAME = re.compile(r"[^\s`|\\]([^`|\\]*[^\s`|\\])?")
_PLAIN = re.compile(r"[A-Za-z0-9 ]")
# Matches the labels that pic itself writes, such as a reason or `will be PUBLIC`.
_LABEL = re.compile(r"[A-Za-z][A-Za-z' -]*")
_LOUD = re.compile(r"\b(PUBLIC|RULES-ONLY)\b")
_VERBS = {**comment_lists.VERBS, "!": "**Risk**"}


def render_review(review: Review) -> str:
    """Return a review. A pipeline finds the comment to replace by the first line."""
    head = [
        f"<!-- pic:review:{review.project}.{short_name(review.stack)} -->",
        f"### Changes to stack {code(review.stack)}{': refused' if review.refusals else ''}",
        *_unread(review.changes.unread),
        *(["", *_refusal(review)] if review.refusals else []),
    ]
    parts = [
        *([_held(review)] if review.changes.held else []),
        *map(_list, comment_lists.lists(review)),
        *map(_table, _sources(review.sources, review.all_sources)),
    ]
    totals = ["", f"**{summary.totals(review)}**"]
    if sum(len(part.rows) for part in parts) > MANY:
        # The end of a long comment is out of sight, and a pipeline may cut it off.
        head += totals
    about = filter(None, (summary.sources(review), summary.footer(review)))
    return _document(head, parts, [*totals, *(line for it in about for line in ("", code(it)))])


def render_plan(plan: Plan, *, everything: bool = False) -> str:
    """Return a plan.

    Args:
        plan: The plan.
        everything: Whether to show what became of each Ingress.
    """
    head = ["### Plan", "", f"**{text_report.counts(plan)}**", *_unread(plan.unread)]
    if plan.sources:
        head += ["", code(accounts.line(plan.sources))]
    sections = [*tables.plan_sections(plan), *_sources(plan.sources, everything)]
    return _document(head, list(map(_table, sections)), [])


def _unread(gaps: Sequence[Gap]) -> list[str]:
    lines = [f"> - {code(str(gap), MAX_REFUSAL)}" for gap in gaps]
    return ["", "> [!CAUTION]", "> This report is incomplete:", ">", *lines] if gaps else []


def _sources(sources: Sequence[Source], everything: bool) -> list[Section]:  # noqa: FBT001 - one use
    return [tables.folding(accounts.section(sources))] if everything and sources else []


def _refusal(review: Review) -> Iterator[str]:
    yield "> [!CAUTION]"
    yield f"> The guard refuses these changes, which have the digest {code(review.changes.digest)}:"
    yield ">"
    for refusal in review.refusals:
        yield f"> - {code(refusal.message, MAX_REFUSAL)}"
    yield ">"
    if review.stale_acknowledgement:
        yield f"> The digest {code(review.stale_acknowledgement)} approves other changes."
        yield ">"
    if review.acknowledgeable:
        if step := wording.current().passing_check(review.changes.digest, code):
            yield f"> To approve exactly these changes, {step}, and deploy with:"
        else:
            yield "> To approve exactly these changes:"
        yield ">"
        # The command needs no escaping: a stack name has only letters, digits, "-", "_" and ".".
        yield "> ```sh"
        yield f"> {review.command}"
        yield "> ```"
    else:
        yield "> These changes cannot be approved."


def code(text: str, limit: int = MAX_TEXT) -> str:
    """Return a text as code that is safe in a paragraph, a list and a table.

    Args:
        text: Any text.
        limit: How many characters of it to show.
    """
    shown = visible(text)
    if not _TAME.fullmatch(shown):
        # Each character may become an entity of up to 18 characters.
        limit = MAX_TEXT
    if len(shown) > limit:
        # The end of a message says what to do.
        end = last_words(shown, _LONGEST_END)
        shown = f"{shown[: limit - len(end)]}… ({len(shown):,} characters){end}"
    if _TAME.fullmatch(shown):
        return f"`{shown}`"
    return f"<code>{''.join(map(_entity, shown))}</code>" if shown else ABSENT


def _entity(char: str) -> str:
    if char == "@":
        # GitHub turns an e-mail address into a link even in code, unless the @ has its own element.
        return "<span>&#64;</span>"
    return char if _PLAIN.match(char) else f"&#{ord(char)};"


def _length(text: str) -> int:
    """Return a length in UTF-16 units; no Git host counts more characters than that."""
    # Two bytes are one unit. The name of the codec has the byte order, so it writes no mark.
    return len(text.encode("utf-16-le")) // 2


@frozen
class _Part:
    """A section as lines of Markdown.

    Attributes:
        title: How many lines of the head stay without rows.
        tail: What ends it.
        folded: Whether a reader opens it. Its rows are the first to be left out.
    """

    head: tuple[str, ...]
    rows: tuple[str, ...]
    namespaces: tuple[str, ...]
    title: int = 2
    tail: tuple[str, ...] = ()
    folded: bool = False

    def lines(self, shown: Collection[int]) -> Iterator[str]:
        """Yield the lines of the section with only these rows, which are given by their index."""
        # Without rows the title stays, and the header of the table goes.
        yield from self.head[: None if shown else self.title]
        yield from (row for index, row in enumerate(self.rows) if index in shown)
        if len(shown) < len(self.rows):
            yield ""
            yield f"_{len(self.rows) - len(shown):,} of {len(self.rows):,} rows are not shown._"
        yield from self.tail


def _document(head: Sequence[str], parts: Sequence[_Part], foot: Sequence[str]) -> str:
    """Return the whole text. If it is too long, leave out the last rows and say so."""
    whole = _text(head, parts, [range(len(part.rows)) for part in parts], foot)
    if _length(whole) < LIMIT:
        return whole
    total = sum(len(part.rows) for part in parts)
    # The longest possible text around the rows: each section says that rows are left out.
    trimmed_head = [*head, "", _trimmed(total, total)]
    around = _length(_text(trimmed_head, parts, [()] * len(parts), foot))
    around += sum(_length("\n".join(part.head)) for part in parts)
    shown = _fitting(parts, LIMIT - 1 - around)
    hidden = total - sum(map(len, shown))
    return _text([*head, "", _trimmed(hidden, total)], parts, shown, foot)


def _trimmed(hidden: int, total: int) -> str:
    return (
        f"**Trimmed: {hidden:,} of {total:,} rows are not shown, the least important ones of each"
        " namespace.** `--output html` and `--output json` show all rows."
    )


def _fitting(parts: Sequence[_Part], room: int) -> list[set[int]]:
    """Return which rows of each part fit, up to the first that does not.

    The namespaces take turns, so that the rows of one do not push out those of another.
    """
    rows = [
        (part.namespaces[index], number, index)
        for number, part in sorted(enumerate(parts), key=lambda it: it[1].folded)
        for index in range(len(part.rows))
    ]
    turns = list(shares.in_turns(rows, itemgetter(0)))
    # Every row also takes a line break.
    sizes = accumulate(_length(parts[number].rows[index]) + 1 for _, number, index in turns)
    fitting = turns[: sum(size <= room for size in sizes)]
    shown: list[set[int]] = [set() for _ in parts]
    for _, number, index in fitting:
        shown[number].add(index)
    return shown


def _text(
    head: Sequence[str],
    parts: Sequence[_Part],
    shown: Sequence[Collection[int]],
    foot: Sequence[str],
) -> str:
    lines = list(head)
    for part, rows in zip(parts, shown, strict=True):
        lines += part.lines(rows)
    return "\n".join([*lines, *foot, ""])


def _part(
    title: str, header: Sequence[str], rows: Iterable[tuple[str, str]], *, folded: bool = False
) -> _Part:
    """Return a section of rows, each of which is given with its namespace."""
    pairs = list(rows)
    title = f"{title} ({len(pairs):,})"
    # Between the tags, Markdown begins after an empty line.
    head = ("", "<details>", f"<summary>{title}</summary>") if folded else ("", f"#### {title}")
    return _Part(
        (*head, "", *header),
        tuple(row for _, row in pairs),
        tuple(namespace for namespace, _ in pairs),
        len(head),
        ("", "</details>") if folded else (),
        folded,
    )


def _table(section: Section) -> _Part:
    rows = (
        _line(
            [
                ABSENT if cell is None else code(cell) if column.literal else cell
                for cell, column in zip(row, section.columns, strict=True)
            ]
        )
        for row in section.rows
    )
    header = _header([column.title for column in section.columns])
    placed = zip(section.namespaces, rows, strict=True)
    return _part(section.title, header, placed, folded=section.folded)


def _held(review: Review) -> _Part:
    """Return the held changes as a table, whose rows `pic.forge.offer` reads."""
    header = _header(("Host", "Verdict", "Now", "If approved", "Why", "Digest"))
    rows = ((it.namespace, _held_row(it)) for it in review.changes.held)
    tail = ("", HOW_TO_APPROVE, "> ```sh", f"> {review.held_command}", "> ```")
    return replace(_part(text_report.HELD, header, rows), tail=tail)


def _held_row(held: Held) -> str:
    [block] = notice_blocks.of_held([held])
    why = f"{_label(block.label)} — {code(' '.join(block.details))}"
    cells = (code(held.host), held.verdict, code(held.old), code(held.new), why, code(held.digest))
    return _line(cells)


def _list(listed: BlockList) -> _Part:
    rows = ((namespace, item(it, signed=listed.signed)) for namespace, it in listed.items)
    return _part(listed.title, (), rows, folded=listed.folded)


def item(block: Block, *, signed: bool) -> str:
    """Return a block as an item of a list, with its details as a list below it."""
    name = f"{_VERBS[block.sign]} {code(block.name)}" if signed else code(block.name)
    cells = (name, _label(block.label), block.source and code(block.source))
    # A reader must see all that a digest would approve.
    limit = MAX_DETAILS if block.remedy else MAX_TEXT
    details = [f"  - {code(it, limit)}" for it in block.details]
    shown = max(1, sum(size <= MAX_DETAILS for size in accumulate(map(len, details))))
    if details[shown:]:
        details[shown:] = [f"  - and {len(details) - shown:,} more, which `--output json` shows"]
    return "\n".join([f"- {' — '.join(filter(None, cells))}", *details])


def _label(label: str) -> str:
    """Return a label as words, in bold if it says that a host needs no login any more."""
    if label and not _LABEL.fullmatch(label):
        return code(label)
    return f"**{label}**" if _LOUD.search(label) else label


def _header(titles: Sequence[str]) -> tuple[str, str]:
    return _line(titles), _line(["---"] * len(titles))


def _line(cells: Sequence[str]) -> str:
    return f"| {' | '.join(cells)} |"
