"""Tests what the blocks of warnings and held changes say about the protection of a host."""

import pytest

from pic.model.notices import Held, Notice, Reason, Ref, Verdict
from pic.report import notice_blocks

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


@pytest.mark.parametrize(
    ("old", "reason", "outcome"),
    [
        ("roles", "more visitors would get in: role Devs added", "lets in no further roles"),
        ("login", "Ingress a/b has no annotation password-secret-ref", "keeps its password"),
        ("login", "Ingress a/b has no annotation sso or password-secret-ref", "keeps its login"),
    ],
)
def test_a_held_change_names_only_what_the_host_has(old: str, reason: str, outcome: str) -> None:
    held = Held("a.example.com", Verdict.WEAKENED, "a", old, "public", reason, "00000000000000a1")

    [block] = notice_blocks.of_held([held])

    assert outcome in block.details[-1]
