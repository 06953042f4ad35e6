"""Checks that each page that lists exit codes lists all of them."""

import re
from collections.abc import Iterator

import pytest

from dev.harness.workspace import ROOT
from pic.core.errors import EXIT_CODES

# A table whose first column has codes, such as `| exit code | meaning |`.
TABLE = re.compile(r"^\| (?:exit )?code \|.*\n\|[-| ]+\|\n((?:\|.*\n)+)", re.MULTILINE)
PAGES = [ROOT / "README.md", *(ROOT / "docs").rglob("*.md"), *(ROOT / "deploy" / "ci").glob("*.md")]


def exit_codes(page: str) -> Iterator[set[int]]:
    """Yield the codes of each table of exit codes; a row may list several."""
    for table in TABLE.findall(page):
        cells = re.findall(r"^\| ([\d, ]+) \|", table, re.MULTILINE)
        yield {int(code) for cell in cells for code in cell.split(",")}


LISTS = {
    f"{path.relative_to(ROOT)} {number}": codes
    for path in PAGES
    for number, codes in enumerate(exit_codes(path.read_text(encoding="utf-8")), 1)
}


@pytest.mark.parametrize("name", sorted({"docs/commands.md 1", *LISTS}))
def test_a_page_lists_every_exit_code(name: str) -> None:
    assert LISTS[name] == set(EXIT_CODES)
