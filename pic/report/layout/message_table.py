"""Sets a table whose rows have their messages below them, where there is room for whole words."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pic.core.text import EMPTY, blank_invisible, render_table
from pic.report.layout.wrapping import wrap_line

_INDENT = "    "


class MessageRow(NamedTuple):
    """The cells of a row by column, and the messages about it."""

    cells: Mapping[str, str]
    messages: Sequence[str] = ()


def render_rows(rows: Sequence[MessageRow], width: int) -> str:
    """Return the table. Only messages are wrapped to `width`, so that no name is broken."""
    titles = list(rows[0].cells)
    if is_too_wide(rows, width):
        titles = [title for title in titles if any(row.cells[title] not in EMPTY for row in rows)]
    cells = [{title: blank_invisible(row.cells[title]) for title in titles} for row in rows]
    header, *row_lines = render_table(cells).splitlines()
    lines = [header]
    for row, line in zip(rows, row_lines, strict=True):
        lines.append(line)
        for message in filter(None, row.messages):
            lines += wrap_line(f"{_INDENT}{message}", width)
    return "\n".join(lines)


def is_too_wide(rows: Sequence[MessageRow], width: int) -> bool:
    """Say whether the cells need more than `width` columns. A width of 0 has no limit."""
    if not width:
        return False
    return any(len(line) > width for line in render_table([row.cells for row in rows]).splitlines())
