"""Checks the architecture page against the linter and the folders, and the links of all pages."""

import re
from pathlib import Path

import pytest
from importlinter.api import read_configuration

from dev.harness.workspace import ROOT
from dev.manual import sizes
from tests.support.pages import anchors

ARCHITECTURE = (ROOT / "docs" / "architecture.md").read_text(encoding="utf-8")
PAGES = sorted(
    page for folder in ("docs", "deploy", "dev") for page in (ROOT / folder).rglob("*.md")
)
PAGES += [*sorted(ROOT.glob("*.md")), ROOT / "tests" / "README.md", ROOT / "bench" / "README.md"]
LOCAL_LINK = re.compile(r"\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)")


def is_valid(page: Path, path: str, anchor: str) -> bool:
    """Return whether a link on a page leads to an existing file, and to a heading of it."""
    target = page.parent / path if path else page
    return target.exists() and (not anchor or anchor in anchors(target))


def test_the_page_draws_the_layers_that_the_linter_enforces() -> None:
    contract = read_configuration(str(ROOT / ".importlinter"))["contracts_options"][0]
    drawing = ARCHITECTURE.partition("```text")[2].partition("```")[0]

    assert (contract["type"], [layer.strip() for layer in drawing.split("→")]) == (
        "layers",
        contract["layers"],
    )


def test_the_page_has_the_features_that_the_command_measures() -> None:
    table = sizes.render_table(sizes.count_lines(sizes.PACKAGE))

    # The figures are those of a release, so that not every change has to update them.
    assert re.sub(r"[\d,]", "", table) in re.sub(r"[\d,]", "", ARCHITECTURE)


def test_every_path_of_the_package_exists() -> None:
    text = ARCHITECTURE.partition("## The rest of the repository")[0]
    names = re.findall(r"`(?:pic/)?(\w+/[\w/.]*)`", text)

    assert [name for name in names if not (ROOT / "pic" / name).exists()] == []
    assert "cli/verbs/up.py" in names


def test_every_folder_in_the_last_table_exists() -> None:
    table = ARCHITECTURE.partition("## The rest of the repository")[2]
    rows = re.findall(r"^\| (`.+?`) \|", table, re.MULTILINE)
    names = [name for row in rows for name in re.findall(r"`([^`]+)`", row)]

    assert [name for name in names if not (ROOT / name).exists()] == []
    assert "tests/unit" in names


@pytest.mark.parametrize("page", PAGES, ids=[str(page.relative_to(ROOT)) for page in PAGES])
def test_every_link_of_a_page_is_valid(page: Path) -> None:
    links = LOCAL_LINK.findall(page.read_text(encoding="utf-8"))

    assert [link for link in links if not is_valid(page, *link)] == []
