"""Tests which page explains what stopped a host; tests/docs checks that the pages exist."""

import pytest

from pic.core import origin
from pic.model.notices import Ignored, Reason, Verdict
from pic.report.advice import pages


def test_each_reason_has_one_line_with_its_page() -> None:
    reasons = [Reason.HOST_CONFLICT, Verdict.MOVED, Ignored.DISABLED, Reason.HOST_CONFLICT]

    assert pages.list_reason_pages(map(str, reasons)) == [
        "HostConflict: pic help HostConflict",
        f"moved: {pages.format_address('held-changes#what-pic-holds')}",
        f"{Ignored.DISABLED}: {pages.format_address('troubleshooting#nothing-is-exposed-at-all')}",
    ]


@pytest.mark.parametrize(
    ("repository", "address"),
    [
        ("", "pic help state#locks"),
        ("https://git.example/a/b", "https://git.example/a/b/blob/main/docs/state.md#locks"),
    ],
)
def test_a_page_is_in_the_repository_or_else_in_the_help(
    monkeypatch: pytest.MonkeyPatch, repository: str, address: str
) -> None:
    monkeypatch.setattr(origin, "REPOSITORY", repository)

    assert pages.format_address("state#locks") == address
