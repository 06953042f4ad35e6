"""The tables of CONTRIBUTING.md: every path that they name exists."""

import re

from dev.workspace import ROOT

PAGE = (ROOT / "CONTRIBUTING.md").read_text(encoding="utf-8")
ROWS = [line for line in PAGE.splitlines() if line.startswith("| ")]


def paths(text: str) -> list[str]:
    """Return what stands between backticks and looks like a path of the repository."""
    quoted = re.findall(r"`([^`]+)`", text)
    return [name for name in quoted if "/" in name or name.endswith((".py", ".md"))]


def test_every_path_in_the_tables_exists() -> None:
    named = [path for row in ROWS for path in paths(row)]

    assert [path for path in named if not (ROOT / path).exists()] == []
    assert named
