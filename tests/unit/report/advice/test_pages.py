"""Tests which page explains what stopped a host; tests/docs checks that the pages exist."""

import pytest

from pic.core import origin
from pic.model.notices import Ignored, Reason, Verdict
from pic.report.advice import pages


def test_each_reason_has_one_line_with_its_page() -> None:
    reasons = [Reason.HOST_CONFLICT, Verdict.MOVED, Ignored.DISABLED, Reason.HOST_CONFLICT]

    assert pages.lines(map(str, reasons)) == [
        f"HostConflict: {pages.address('notices#hostconflict')}",
        f"moved: {pages.address('safety#held-changes')}",
        f"{Ignored.DISABLED}: {pages.address('troubleshooting#nothing-is-exposed-at-all')}",
    ]


@pytest.mark.parametrize(
    ("repository", "address"),
    [
        ("", "pic help notices#hostconflict"),
        (
            "https://git.example/a/b",
            "https://git.example/a/b/blob/main/docs/notices.md#hostconflict",
        ),
    ],
)
def test_a_page_is_in_the_repository_or_else_in_the_help(
    monkeypatch: pytest.MonkeyPatch, repository: str, address: str
) -> None:
    monkeypatch.setattr(origin, "REPOSITORY", repository)

    assert pages.of_reason(Reason.HOST_CONFLICT) == address
