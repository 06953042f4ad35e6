"""Tests that a host without the protection it asks for stands out among the warnings."""

import pytest

from pic.model.notices import STILL_OPEN, Notice, Reason, Ref
from pic.report import notice_blocks

WEB = Ref("Ingress", "prod", "web")


@pytest.mark.parametrize("each", [True, False], ids=["few", "grouped"])
def test_a_host_that_is_still_open_says_so_in_the_first_headline(*, each: bool) -> None:
    others = [Notice(Reason.SECRET_UNUSABLE, WEB, "no Secret", f"{it}.example.com") for it in "ab"]
    risk = Notice(Reason.SECRET_UNUSABLE, WEB, f"z.example.com {STILL_OPEN}.", "z.example.com")

    first, *rest = notice_blocks.of_notices([*others, risk], (), each=each)

    assert (first.name, first.label) == ("z.example.com", "is still PUBLIC")
    assert "SecretUnusable" in first.source
    assert {it.label for it in rest} == {"SecretUnusable"}
