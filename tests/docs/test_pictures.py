"""Tests the pictures of the manual, and that the site finds them."""

import re
from pathlib import Path

import pytest

from dev import drawings
from dev.docs_site import IMAGES, converted, pages
from dev.workspace import ROOT


@pytest.mark.parametrize(
    ("page", "folder"), [(ROOT / "docs/safety.md", "images"), (ROOT / "README.md", "docs/images")]
)
def test_the_site_finds_a_picture_from_every_page(page: Path, folder: str) -> None:
    text = converted(f"![a]({folder}/request-path.svg)", page, pages())

    assert text == "![a](images/request-path.svg)"


def test_the_pictures_are_small_because_the_wheel_has_them() -> None:
    assert 0 < sum(file.stat().st_size for file in IMAGES.iterdir()) < 400_000


def test_a_terminal_wraps_colours_and_escapes_its_text() -> None:
    drawn = drawings.terminal("\x1b[1;31m<b>cde\x1b[0m\nf", 4, "title")

    texts = re.findall(r'y="(\d+)" fill="(\S+)"( font-weight="bold")?[^>]*>([^<]*)</text>', drawn)
    rows, colours, bold, words = zip(*texts, strict=True)
    assert words == ("&lt;b&gt;c", "de", "f")
    assert len(set(rows)) == 3
    assert colours[0] == colours[1] != colours[2]
    assert list(map(bool, bold)) == [True, True, False]
