"""Lays out the Markdown tables of the manual for a terminal."""

import re
import textwrap
from collections.abc import Iterator, Sequence
from itertools import groupby

WIDTH = 80
_INDENT = "    "
_RULE = re.compile(r"\|[\s:|-]*-[\s:|-]*")
_BAR = re.compile(r"(?<!\\)\|")


def lay_out_tables(lines: Sequence[str]) -> Iterator[str]:
    """Yield one text for each line of a page, so that a reader can begin at any row of a table."""
    is_code = False
    for is_table, group in groupby(lines, lambda line: line.startswith("|")):
        part = list(group)
        if is_table and not is_code and part[1:] and _RULE.fullmatch(part[1]):
            yield from _format_table(
                _split_cells(part[0]), [_split_cells(line) for line in part[2:]]
            )
        else:
            is_code ^= sum(line.lstrip().startswith("```") for line in part) % 2 == 1
            yield from part


def wrap_paragraph(text: str) -> str:
    """Return a paragraph in lines that are as wide as the tables."""
    return _wrap_text(text, "", "").rstrip("\n")


def _split_cells(line: str) -> list[str]:
    inner = line.strip().removeprefix("|").removesuffix("|")
    return [cell.strip().replace("\\|", "|") for cell in _BAR.split(inner)]


def _format_table(head: Sequence[str], rows: Sequence[Sequence[str]]) -> list[str]:
    """Return columns if they fit, and else a paragraph for each row."""
    widths = [max(map(len, column)) for column in zip(head, *rows, strict=False)]
    if sum(widths) + 2 * (len(widths) - 1) <= WIDTH:
        lines = (head, ["-" * width for width in widths], *rows)
        return [
            "  ".join(map(str.ljust, line, widths, strict=False)).rstrip() + "\n" for line in lines
        ]
    # A single further column needs no label in each paragraph.
    labels = [f"{heading}: " if heading and head[2:] else "" for heading in head[1:]]
    paragraphs = [_format_row_as_paragraph(row, labels) for row in rows]
    return ["", "", *(f"{paragraph}\n" for paragraph in paragraphs[:-1]), *paragraphs[-1:]]


def _format_row_as_paragraph(row: Sequence[str], labels: Sequence[str]) -> str:
    facts = (label + cell for label, cell in zip(labels, row[1:], strict=False) if cell)
    hanging = _INDENT + "  " * any(labels)
    return "".join(
        [_wrap_text(row[0], "", ""), *(_wrap_text(fact, _INDENT, hanging) for fact in facts)]
    )


def _wrap_text(text: str, first: str, further: str) -> str:
    lines = textwrap.fill(
        text,
        WIDTH,
        initial_indent=first,
        subsequent_indent=further,
        break_long_words=False,
        break_on_hyphens=False,
    )
    return f"{lines}\n"
