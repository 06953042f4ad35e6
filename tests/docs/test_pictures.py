"""Tests the pictures of the manual, and that the site finds them."""

from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from dev.manual.docs_site import IMAGES, converted, pages


@pytest.mark.parametrize(
    ("page", "folder"), [(ROOT / "docs/safety.md", "images"), (ROOT / "README.md", "docs/images")]
)
def test_the_site_finds_a_picture_from_every_page(page: Path, folder: str) -> None:
    text = converted(f"![a]({folder}/request-path.svg)", page, pages())

    assert text == "![a](images/request-path.svg)"


def test_the_pictures_are_small_because_the_wheel_has_them() -> None:
    assert 0 < sum(file.stat().st_size for file in IMAGES.iterdir()) < 400_000


@pytest.mark.parametrize("picture", sorted(it.name for it in IMAGES.iterdir()))
def test_a_page_shows_each_picture(picture: str) -> None:
    assert any(picture in page.read_text(encoding="utf-8") for page in pages())
