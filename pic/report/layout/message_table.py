"""Sets a table whose rows have their messages below them, where there is room for whole words."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pic.core.text import EMPTY, blank_invisible, render_table
from pic.report.layout.wrapping import wrap_line

_INDENT = "    "
# The state and the host always stay in their row.
_FEWEST_COLUMNS = 2


class MessageRow(NamedTuple):
    """The cells of a row by column, and the messages about it."""

    cells: Mapping[str, str]
    messages: Sequence[str] = ()


def render_rows(rows: Sequence[MessageRow], width: int) -> str:
    """Return the table. No cell is wrapped: a column that does not fit moves below each row."""
    titles = list(rows[0].cells)
    if is_too_wide(_select_cells(rows, titles), width):
        titles = [title for title in titles if any(row.cells[title] not in EMPTY for row in rows)]
    moved: list[str] = []
    while len(titles) > _FEWEST_COLUMNS and is_too_wide(_select_cells(rows, titles), width):
        moved.insert(0, titles.pop())
    header, *row_lines = render_table(_select_cells(rows, titles)).splitlines()
    lines = [header]
    for row, line in zip(rows, row_lines, strict=True):
        lines.append(line)
        filled = (title for title in moved if row.cells[title] not in EMPTY)
        facts = ", ".join(f"{title.lower()}: {row.cells[title]}" for title in filled)
        for message in filter(None, (blank_invisible(facts), *row.messages)):
            lines += wrap_line(f"{_INDENT}{message}", width)
    return "\n".join(lines)


def is_too_wide(cells: Sequence[Mapping[str, str]], width: int) -> bool:
    """Say whether a table needs more than `width` columns. A width of 0 has no limit."""
    return bool(width) and any(len(line) > width for line in render_table(cells).splitlines())


def _select_cells(rows: Sequence[MessageRow], titles: Sequence[str]) -> list[dict[str, str]]:
    return [{title: blank_invisible(row.cells[title]) for title in titles} for row in rows]
