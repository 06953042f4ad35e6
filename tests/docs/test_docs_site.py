"""Tests what the site makes of a page."""

import pytest

from dev.harness.workspace import ROOT
from dev.manual import docs_site
from dev.manual.docs_site import converted, pages

PAGE = ROOT / "docs" / "tutorial.md"


@pytest.mark.parametrize(
    ("repository", "link"), [("", "b"), ("https://r", "[b](https://r/blob/main/Makefile)")]
)
def test_a_link_leads_to_a_page_or_to_the_repository(
    monkeypatch: pytest.MonkeyPatch, repository: str, link: str
) -> None:
    monkeypatch.setattr(docs_site, "REPOSITORY", repository)

    assert converted("[a](../README.md#verbs) [b](../Makefile) [c](gone.md)", PAGE, pages()) == (
        f"[a](index.md#verbs) {link} [c](gone.md)"
    )


def test_a_block_of_commands_has_no_label() -> None:
    blocks = "```console\n```\n```sh\n```\n"

    assert converted(blocks, PAGE, pages()) == blocks
