"""Tests what the block of a held change says that the host keeps."""

import pytest

from pic.model.notices import Held, Verdict
from pic.report import notice_blocks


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

    [block] = notice_blocks.of_held([held], "")

    assert outcome in block.details[-1]
