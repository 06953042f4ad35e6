"""Tests what the blocks of warnings and held changes say about the protection of a host."""

import pytest

from pic.model.notices import Notice, Reason, Ref
from pic.report.plans import notice_blocks

WEB = Ref("Ingress", "prod", "web")


@pytest.mark.parametrize("each", [True, False], ids=["few", "grouped"])
def test_a_host_that_is_still_open_says_so_in_the_first_headline(*, each: bool) -> None:
    others = [Notice(Reason.SECRET_UNUSABLE, WEB, "no Secret", f"{it}.example.com") for it in "ab"]
    risk = Notice(
        Reason.SECRET_UNUSABLE,
        WEB,
        "z.example.com is still open to everyone.",
        "z.example.com",
        is_still_open=True,
    )

    first, *rest = notice_blocks.of_notices([*others, risk], (), each=each)

    assert (first.name, first.label) == ("z.example.com", "is still PUBLIC")
    assert "SecretUnusable" in first.source
    assert {it.label for it in rest} == {"SecretUnusable"}
