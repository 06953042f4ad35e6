"""Tests how texts and patterns become parts of CEL expressions."""

import re2
from hypothesis import given
from hypothesis import strategies as st

from pic.report.policies import cel


def test_a_text_is_quoted_as_cel_reads_it() -> None:
    assert cel.quote("it's \\d\n") == "'it\\'s \\\\d\\n'"
    assert cel.format_list(["a", "b"]) == "['a', 'b']"


def test_a_pattern_matches_the_whole_text() -> None:
    assert cel.format_full_match("a|b") == "'^(?:a|b)$'"
    assert cel.format_globs(["*.a.com", "b?"]) == "'(?s)^(?:.*\\\\.a\\\\.com|b.)$'"


@given(st.from_regex(r"[a-z0-9.-]{0,20}", fullmatch=True))
def test_a_name_matches_as_rfc_1123_says(name: str) -> None:
    labels = name.split(".")
    right = all(label.strip("-") == label != "" and len(label) < 64 for label in labels)

    assert bool(re2.fullmatch(cel.LABELS, name)) is right
    assert bool(re2.fullmatch(cel.DOMAIN, name)) is (
        (right and len(labels) > 1)
        or (labels[-1] == "" and len(labels) > 2 and bool(re2.fullmatch(cel.LABELS, name[:-1])))
    )
