"""Prepares texts for a reader: makes characters visible, finds unfilled variables, sets columns.

Texts from the cluster and from Pi-hole reach terminals, logs, Markdown, HTML and Events. A control
character could move the cursor there, and a change of writing direction or a zero-width character
could make one host look like another. The rule is `str.isprintable`: it excludes control, format,
unassigned and private characters, and every space but the ordinary one.
"""

import json
import re
from collections.abc import Callable, Mapping, Sequence

lazy from tabulate import tabulate


def is_visible(text: str) -> bool:
    """Say whether a reader sees every character of a text; a line break is not visible."""
    return text.isprintable()


def make_visible(text: str) -> str:
    """Return a text with the code point of each invisible character in its place."""
    return _replace_invisible(text, lambda char: f"\\u{ord(char):04x}")


def blank_invisible(text: str) -> str:
    """Return a text with a space for each invisible character, for prose in a narrow column."""
    return _replace_invisible(text, lambda _: " ")


def clip_text(text: str, kept: int, *, end: int = 0, gap: str = "…") -> str:
    """Return a long text with `gap` in place of what is left out, and a short text as it is.

    Args:
        text: The text.
        kept: The most characters of it that stay. The gap comes on top.
        end: How many of them may go to its last words, because a message ends with its remedy.
        gap: Shows that something is left out.
    """
    if len(text) <= kept:
        return text
    _, space, words = text[max(0, len(text) - end) :].partition(" ")
    last_words = space + words
    return f"{text[: kept - len(last_words)]}{gap}{last_words}"


def _replace_invisible(text: str, substitute: Callable[[str], str]) -> str:
    # Nearly every text is visible as a whole, and one call for it is fast.
    if is_visible(text):
        return text
    return "".join(char if is_visible(char) else substitute(char) for char in text)


# The forms of envsubst, Flux and Helm, of shells, of Kubernetes and kustomize, and of examples. A
# regular expression names its groups like an example: (?P<name>…).
_VARIABLE = re.compile(
    r"\$\{[^{}]*\}?|\{\{.*?(?:\}\}|$)|\$\([^()]*\)?|(?<!\w)\$[A-Za-z_]\w*|\$[A-Z_][A-Z0-9_]+"
    r"|(?<![?P])<[A-Za-z][^<>]*>",
    re.ASCII,
)
_LONGEST = 80


def join_with_and(phrases: Sequence[str]) -> str:
    """Join one or more phrases as a part of a sentence, such as "a, b and c"."""
    if len(phrases) == 1:
        return phrases[0]
    return f"{', '.join(phrases[:-1])} and {phrases[-1]}"


def format_count(count: int, one: str, many: str = "") -> str:
    """Return a number with its noun, such as `2 hosts`. `many` is any plural but a regular one."""
    regular = f"{one}es" if one.endswith("s") else f"{one}s"
    return f"{count:,} {one if count == 1 else many or regular}"


def format_first_names(names: Sequence[str], most: int = 10) -> str:
    """Join the first few names for a message, and count the rest, as in `a, b and 3 more`."""
    rest = f" and {len(names) - most:,} more" if len(names) > most else ""
    return ", ".join(names[:most]) + rest


def format_duration(seconds: int) -> str:
    """Return a length of time in the largest unit of which it has two."""
    for size, unit in ((86_400, "days"), (3_600, "hours"), (60, "minutes")):
        if seconds >= 2 * size:
            return f"{seconds // size} {unit}"
    return f"{seconds} s"


def format_json(document: object) -> str:
    """Return a document as the indented JSON that the verbs print."""
    return json.dumps(document, indent=2, ensure_ascii=False)


def find_variable(text: str) -> str:
    """Return the first variable in a text as it is written; an empty text if there is none."""
    # The expression is tried at each character, and few texts have one that begins a variable.
    match = ("$" in text or "{" in text or "<" in text) and _VARIABLE.search(text)
    return match.group()[:_LONGEST] if match else ""


def describe_unfilled(text: str) -> str:
    """Return a message about the first variable in a text; an empty text if there is none."""
    variable = find_variable(text)
    return f"variable not filled in: {variable}" if variable else ""


# Two spaces separate columns. A column is never narrower than this, even if the table gets wider.
GAP = 2
NARROWEST = 8
# The padding that tabulate adds to the width of a header.
MIN_PADDING = 2
# The columns that are wrapped last, in this order. Their cells have no spaces to break at.
WHOLE = {"TIME": 1, "HOST": 2}
# Cells that say nothing.
EMPTY = frozenset({"", "-"})
type Row = Mapping[str, str]


def render_table(rows: Sequence[Row], width: int = 0) -> str:
    """Return rows as a plain table whose header is their keys; empty without rows.

    Args:
        rows: The cells of each row by column, with the same columns in each row.
        width: How many characters a line may have. To fit, the table loses columns that say
            nothing, and then the widest columns are wrapped, times and hosts last. With 0
            nothing is left out or wrapped, so that each row is one line for grep and the like.
    """
    if not rows:
        return ""
    limits = None
    if width and _compute_table_width(_measure_columns(rows)) > width:
        rows = _drop_empty_columns(rows)
        limits = _compute_width_limits(rows, width)
    lines = tabulate(
        list(rows),
        headers="keys",
        tablefmt="plain",
        disable_numparse=True,  # or it reformats a text that looks like a number
        maxcolwidths=limits,
    )
    return "\n".join(line.rstrip() for line in lines.splitlines())


def _drop_empty_columns(rows: Sequence[Row]) -> Sequence[Row]:
    """Return the rows without the columns that are empty in each of them."""
    names = [name for name in rows[0] if any(row[name] not in EMPTY for row in rows)]
    return [{name: row[name] for name in names} for row in rows] if names else rows


def _compute_width_limits(rows: Sequence[Row], width: int) -> list[int]:
    least = [max(len(name) + MIN_PADDING, NARROWEST) for name in rows[0]]
    pairs = zip(_measure_columns(rows), least, strict=True)
    widths = [min(natural, max(width, floor)) for natural, floor in pairs]
    while _compute_table_width(widths) > width:
        spare = [at for at, floor in enumerate(least) if widths[at] > floor]
        if not spare:
            break
        # Of the columns that can still be narrower, the widest one. Users copy hosts.
        names = list(rows[0])
        widths[max(spare, key=lambda at: (-WHOLE.get(names[at], 0), widths[at], -at))] -= 1
    return widths


def _measure_columns(rows: Sequence[Row]) -> list[int]:
    return [
        max(len(name) + MIN_PADDING, *(_measure_cell(row[name]) for row in rows))
        for name in rows[0]
    ]


def _measure_cell(cell: str) -> int:
    return max(map(len, cell.splitlines()), default=0)


def _compute_table_width(widths: Sequence[int]) -> int:
    return sum(widths) + GAP * (len(widths) - 1)
